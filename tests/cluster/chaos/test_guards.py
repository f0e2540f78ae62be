"""Who may order a fault, what is recorded of it, and what is refused."""
import concurrent.futures
import contextlib
import json
import pathlib
import threading
import uuid

import pytest

from tests.cluster.chaos.orders import HEAL, PROCESSES, STRIKE, chaos_fixture  # noqa: F401
from tests.harness import until

pytestmark = pytest.mark.shape(masters=3, nodes=1)
HARMLESS = {"do": "slow-link", "process": "node-1", "by": "1ms", "for": "10ms"}


def urls(verb, *paths):
    return {"verbs": [verb], "nonResourceURLs": list(paths)}


def test_faults_need_their_own_permission_and_are_audited(cluster, chaos, tenant, user):
    callers = [(tenant, 403, 403), (user([urls("*", "*")], cluster_wide=True), 403, 200),
               (user([urls("post", "/troupe/debug/*")], cluster_wide=True), 403, 403),
               (user([urls("post", "/troupe/chaos/*")], cluster_wide=True), 200, 403)]
    sent = {}
    for client, orders, looks in callers:
        audit_id = str(uuid.uuid4())
        assert chaos.ask("master-1", "POST", STRIKE, HARMLESS, client, headers={"Audit-Id": audit_id}).status == orders
        assert chaos.ask("master-1", "POST", HEAL, who=client).status == orders
        assert chaos.ask("master-1", "GET", PROCESSES, who=client).status == looks
        sent[audit_id] = (client.user, orders, "slow the links between node-1 and all others by 1ms for 10ms")

    def recorded():
        lines = pathlib.Path(cluster.path("master-1", "audit.log")).read_text().split("\n")[:-1]
        return {e["auditID"]: (e["user"]["username"], e["responseStatus"]["code"], e["annotations"]["troupe.io/order"])
                for e in map(json.loads, lines) if e["auditID"] in sent}
    until(lambda: len(recorded()) == len(sent), 30, "the audit records")
    assert recorded() == sent


def test_agents_take_orders_from_masters_only(cluster, chaos, admin):
    look = {"order": "look", "id": 0}
    for address in (chaos.addresses["master-1"], (cluster.status()["nodes"][0]["address"], 10250)):
        with contextlib.closing(admin.clone(address)) as client:
            for headers in ({}, {"Impersonate-User": "system:troupe:master:master-1",
                                 "Impersonate-Group": "system:troupe:masters"}):
                assert client.post("/troupe/chaos/agent", look, headers=headers).status == 403


def test_what_cannot_be_done_is_refused_with_the_reason(chaos):
    for body, code, words in (
            (b"\xff{", 400, "no JSON"), (b"[" * 8000 + b"]" * 8000, 400, "a fault is an object"),
            (b" " * 20000, 400, "16 KiB"),
            ({"do": "cut-link", "process": "node-1", "for": "6m"}, 400, "cannot last"),
            ({"do": "cut-link", "process": "node-9"}, 404, "no process is called 'node-9'"),
            ({"do": "cut-link", "process": "node-1", "peers": ["master-9"]}, 404, "master-9"),
            ({"do": "cut-link", "process": "node-1", "peers": ["node-1"]}, 400, "no link to itself"),
            ({"do": "kill-actor", "process": "node-1", "actor": "none"}, 404, "no such actor"),
            ({"do": "pause-actor", "process": "node-1", "actor": "chaos"}, 405, "can only be killed"),
            ({"do": "pause-actor", "process": "master-1", "actor": "chaos-gateway"}, 405, "can only be killed"),
            ({"do": "fill-disk", "process": "node-1"}, 405, "it is a node"),
            ({"do": "power-off", "process": "master-2"}, 405, "it is a master"),
            ({"do": "kill-containerd", "process": "node-1"}, 405, "not containerd"),
            ({"do": "delete-pod", "namespace": "a", "pod": "b"}, 405, "DELETE")):
        answer = chaos.ask("master-1", "POST", STRIKE, body)
        assert answer.status == code and words in answer.json["message"], answer
    assert chaos.ask("master-1", "GET", STRIKE).status == 405
    assert chaos.ask("master-1", "POST", HEAL + "?process=%ff").status == 404


def test_a_majority_is_taken_only_when_told_and_is_healed_without_a_leader(chaos, user):
    operator = user([urls("post", "/troupe/chaos/*")], cluster_wide=True)
    for via in chaos.masters:
        until(lambda: chaos.ask(via, "POST", HEAL, who=operator), 30, f"{via} knows the operator")
    chaos.strike("cut-link", "master-1", "5m").ok()
    for via in chaos.masters:
        for kind, fields in (("kill-process", {}), ("kill-actor", {"actor": "replica"})):
            refused = chaos.strike(kind, "master-2", via=via, **fields)
            assert refused.status == 409 and "master-1 has a fault" in refused.json["message"], refused
    chaos.strike("slow-disk", "master-1", "5m", via="master-3").ok()  # it is lost already
    chaos.strike("cut-link", "master-2", "5m", majority=True).ok()
    until(lambda: not any(chaos.leader(via) for via in chaos.masters), 30, "nobody leads")
    told = chaos.ask("master-1", "POST", HEAL, who=operator).ok()
    assert (sorted(f["process"] for f in told["healed"]), told["unreached"]) == (["master-1"] * 2 + ["master-2"], [])


def test_orders_at_the_same_time_take_no_majority(chaos):
    together = threading.Barrier(3)

    def strike(via, victim):
        together.wait()
        return chaos.strike("slow-disk", victim, "1m", via=via, by="1ms").status
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        for turn in range(9):
            victims = chaos.masters[turn % 3:] + chaos.masters[:turn % 3]
            assert sorted(pool.map(strike, chaos.masters, victims)) == [200, 409, 409]
            assert len(chaos.heal()["healed"]) == 1


@pytest.mark.long
@pytest.mark.destructive
def test_killed_actors_do_not_make_a_master_give_up(chaos):
    life = chaos.seen("master-2")["life"]
    for actor in ("masters", "leadership", "node-watcher", "debugger") * 2:
        until(lambda: chaos.strike("kill-actor", "master-2", actor=actor), 30, f"{actor} is killed")
    refused = chaos.strike("kill-actor", "master-2", actor="scheduler")
    assert refused.status == 409 and "could give up" in refused.json["message"]
    assert chaos.actor("master-2", "scheduler")["vital"] and chaos.seen("master-2")["life"] == life

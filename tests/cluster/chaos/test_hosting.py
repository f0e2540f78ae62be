"""Runs that a master starts for the console: whose rights they have, and that nothing outlives them."""
import contextlib
import glob
import json
import os
import pathlib

import pytest

from tests.harness import until

pytestmark = pytest.mark.shape(masters=3, nodes=1)
RUNS = "/troupe/chaos/runs"
RECORDS = "/api/v1/namespaces/troupe-chaos/configmaps"
HARMLESS = {"text": "faults: [{do: slow-link, process: node-1, by: 1ms, every: 200ms, for: 10ms}]", "for": "10m",
            "confirm": True}


def children(cluster):
    """The process ids of hosted runs, by master."""
    found = {}
    for master in cluster.status()["masters"]:
        for path in glob.glob(f"/proc/{master['pid']}/task/*/children"):
            with contextlib.suppress(OSError):  # the thread has ended
                found.update({master["name"]: int(pid) for pid in pathlib.Path(path).read_text().split()})
    return found


def record(admin, run):
    return admin.get(f"{RECORDS}/run-{run['id']}").ok()["data"]


def stop(admin, run):
    """Gives the summary."""
    until(lambda: '"lane":"fault"' in record(admin, run)["tail"], 60, "a fault")
    admin.patch(f"{RECORDS}/run-{run['id']}", {"metadata": {"annotations": {"troupe.io/stop": "true"}}}).ok()
    until(lambda: "took" in json.loads(record(admin, run)["summary"]), 120, "the run's end")
    return json.loads(record(admin, run)["summary"])


def strikers(cluster, since):
    """Who has ordered faults since a time of the API, by the masters' audit logs."""
    lines = [line for path in glob.glob(cluster.path("master-*", "audit.log"))
             for line in pathlib.Path(path).read_text().split("\n")[:-1] if '"/troupe/chaos/strike"' in line]
    return {e["user"]["username"] for e in map(json.loads, lines) if e["requestReceivedTimestamp"] > since}


def test_what_is_refused_starts_nothing(cluster, admin, user):
    listed = admin.get("/troupe/chaos/scenarios").ok()["scenarios"]
    assert any(s["name"] == "mixed" and "faults:" in s["text"] for s in listed)
    only_faults = user([{"verbs": ["post"], "nonResourceURLs": ["/troupe/chaos/*"]}], cluster_wide=True)
    for answer, code, words in (
            (admin.post(RUNS, {"scenario": "mixed"}), 400, "confirm"),
            (admin.post(RUNS, {**HARMLESS, "text": "faults:\n- {do: nothing}"}), 400, "scenario:2:"),
            (admin.post(RUNS, b"\xff"), 400, "is an object"),
            (admin.get(RUNS), 405, "POST"),
            (admin.post(RUNS, HARMLESS, headers={"Impersonate-User": "ada", "Impersonate-Group": "system:masters"}),
             403, "impersonation"),
            (only_faults.post(RUNS, HARMLESS), 403, "configmaps")):
        assert answer.status == code and words in answer.json["message"], answer
    assert not children(cluster)


def test_one_run_at_a_time_on_a_follower_as_its_user(cluster, admin, user):
    ada = user(role="cluster-admin", cluster_wide=True)
    masters = {m["name"]: (m["address"], m.get("port", 6443)) for m in cluster.status()["masters"]}
    leader = cluster.leader()
    with contextlib.closing(ada.clone(masters[leader])) as client:
        run = client.post(RUNS, HARMLESS).ok()
    assert run["host"] != leader
    child = children(cluster)[run["host"]]
    assert ada.token.encode() not in b"".join(pathlib.Path(f"/proc/{child}/{f}").read_bytes()
                                              for f in ("cmdline", "environ"))
    for address in masters.values():
        with contextlib.closing(admin.clone(address)) as client:
            answer = client.post(RUNS, HARMLESS)
        assert answer.status == 409 and run["id"] in answer.json["message"], answer
    summary = stop(admin, run)
    assert (summary["verdict"], summary["stopped"]) == ("held", True), summary
    assert "/proc/" not in summary["repeat"]
    until(lambda: not children(cluster), 30, "the child is reaped")
    assert until(lambda: strikers(cluster, summary["began"]), 30, "the audit records") == {ada.user}


@pytest.mark.destructive
def test_a_run_dies_with_its_host(cluster, admin):
    run = admin.post(RUNS, HARMLESS).ok()
    child = children(cluster)[run["host"]]
    cluster.troupe("kill", run["host"])
    until(lambda: not os.path.exists(f"/proc/{child}/fd/0"), 30, "the child's end")

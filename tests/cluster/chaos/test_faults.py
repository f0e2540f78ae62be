"""Each kind of fault has its effect on a real process, and ends by itself."""
import calendar
import contextlib
import json
import os
import pathlib
import signal
import time

import pytest

from tests.cluster.chaos.orders import PROCESSES, chaos_fixture  # noqa: F401
from tests.harness import Client, until, within

three_masters = pytest.mark.shape(masters=3, nodes=1)


def write(chaos, via, namespace, **more):
    """The answer to a new ConfigMap, and the seconds that it took."""
    began = time.monotonic()
    answer = chaos.ask(via, "POST", f"/api/v1/namespaces/{namespace}/configmaps",
                       {"metadata": {"generateName": "w-"}}, **more)
    return answer, time.monotonic() - began


def ends(chaos, process, words):
    until(lambda: f"chaos: ends: {words}" in chaos.log(process), 30, f"the end of '{words}' in the log")
    assert f"chaos: begins: {words}" in chaos.log(process)


def start_pod(admin, namespace):
    """Gives a function that reads the states of its two containers."""
    path = f"/api/v1/namespaces/{namespace}/pods"
    containers = [{"name": name, "image": "busybox:1.35", "command": ["sleep", "3600"]} for name in ("z", "a")]
    admin.post(path, {"metadata": {"name": "p"},
                      "spec": {"terminationGracePeriodSeconds": 0, "containers": containers}}).ok()

    def states():
        return {c["name"]: c for c in admin.get(f"{path}/p").ok()["status"]["containerStatuses"]}
    until(lambda: all("running" in c["state"] for c in states().values()), 60, "the pod runs")
    return states


def kill_first_container(chaos, namespace, states):
    struck = chaos.strike("kill-container", "node-1", namespace=namespace, pod="p").ok()
    assert struck["container"] == "z"
    until(lambda: states()["z"]["lastState"]["terminated"]["exitCode"] == 137, 60, "its end is reported")
    assert states()["a"]["restartCount"] == 0


def programs(cluster, process):
    """Name and state ("S", "T") of the process's descendants and itself, by pid."""
    known = {}
    for stat in pathlib.Path("/proc").glob("[0-9]*/stat"):
        try:
            name, rest = stat.read_text().split(" (", 1)[1].rsplit(") ", 1)
        except (OSError, IndexError):
            continue
        known[int(stat.parent.name)] = (int(rest.split()[1]), name, rest[0])
    state = json.loads(pathlib.Path(cluster.path("up.json")).read_text())
    pids = [p["pid"] for p in state["processes"] if p["name"] == process and p["pid"] in known]
    for pid in pids:
        pids.extend(child for child, row in known.items() if row[0] == pid)
    return {pid: known[pid][1:] for pid in pids}


@three_masters
def test_the_survey_tells_open_connections_from_other_descriptors(chaos, cluster):
    master = cluster.status()["masters"][0]

    def clients():
        return chaos.survey()[master["name"]]["clients"]

    with contextlib.ExitStack() as stack:
        for _ in range(100):
            client = Client(cluster, address=(master["address"], master.get("port", 6443)))
            stack.enter_context(contextlib.closing(client)).get("/version").ok()
        assert clients() >= 100
    until(lambda: clients() < 50, 30, "closed connections are no clients")


@three_masters
def test_the_survey_says_what_each_process_has_and_lacks(chaos):
    seen = chaos.survey("master-2", "?actors=true")
    assert list(seen) == ["master-1", "master-2", "master-3", "node-1"]
    assert all(p["memory"] > 1 << 20 and p["threads"] > 3 and p["descriptors"] > 5 for p in seen.values())
    assert set(seen["node-1"]["lacks"]) == {"fill-disk", "slow-disk", "fail-sync", "kill-containerd",
                                            "freeze-containerd"}
    actors = seen["master-1"]["actors"]
    assert {a["path"] for a in actors if a.get("vital")} == {"", "links", "replica"}
    assert {"chaos", "chaos-gateway", "hub"} <= {a["path"] for a in actors if a.get("killOnly")}
    assert "actors" not in chaos.survey()["node-1"]


@three_masters
def test_a_killed_actor_comes_back_and_all_faults_end_with_the_agent(chaos):
    chaos.strike("kill-actor", "node-1", actor="informers/pods").ok()
    until(lambda: (chaos.actor("node-1", "informers/pods") or {}).get("restarts"), 30, "its restart")
    chaos.strike("cut-link", "node-1", "5m").ok()
    chaos.strike("kill-actor", "node-1", actor="chaos").ok()
    until(lambda: "ends with its agent: cut the links" in chaos.log("node-1"), 30, "the cut ends")
    chaos.strike("kill-actor", "master-1", actor="chaos-gateway").ok()  # it answers first
    until(lambda: (chaos.actor("master-1", "chaos-gateway") or {}).get("restarts"), 30, "the gateway's restart")


@three_masters
@pytest.mark.parametrize("kind, fields, least", [
    ("pause-actor", {}, 0.9), ("delay-messages", {"by": "400ms"}, 0.4), ("slow-actor", {"by": "400ms"}, 0.4)])
def test_messages_wait(chaos, kind, fields, least):
    began = time.monotonic()
    chaos.strike(kind, "master-2", "1s", actor="api/front", **fields).ok()
    assert chaos.ask("master-2", "GET", "/version")
    assert time.monotonic() - began >= least
    until(lambda: "faults" not in chaos.seen("master-2"), 30, "it ends")


@three_masters
def test_dropped_and_duplicated_messages(cluster, chaos, namespace):
    workers = [a["path"] for a in cluster.status()["actors"]
               if a["process"] == "master-2" and a["path"].startswith("api/worker-")]

    def count():
        maps = chaos.ask("master-1", "GET", f"/api/v1/namespaces/{namespace}/configmaps").ok()["items"]
        return sum(m["metadata"]["name"].startswith("w-") for m in maps)
    for kind, fields, code, made in (("drop-messages", {}, 503, 0), ("duplicate-messages", {}, 504, 1),
                                     ("duplicate-messages", {"type": "client.call"}, 201, 2)):
        before = count()
        for worker in workers:
            chaos.strike(kind, "master-2", "1m", actor=worker, percent=100, **fields).ok()
        assert write(chaos, "master-2", namespace)[0].status == code
        until(lambda: count() == before + made, 30, f"{made} more objects after {kind}")
        assert [f["actor"] for f in chaos.heal()["healed"]] == workers


@three_masters
def test_a_killed_master_answers_first_and_stays_down(chaos):
    life, began = chaos.seen("master-2")["life"], time.monotonic()
    chaos.strike("kill-process", "master-2", "1500ms", via="master-2").ok()
    until(lambda: chaos.seen("master-2")["life"] != life, 30, "its next life")
    assert time.monotonic() - began >= 1.5
    ends(chaos, "master-2", "kill master-2 and keep it down")


@three_masters
def test_a_frozen_master_is_silent_and_thaws(cluster, chaos):
    life = chaos.seen("master-3")["life"]
    chaos.strike("freeze-process", "master-3", "2500ms").ok()
    until(lambda: [state for _, state in programs(cluster, "master-3").values()] == ["T"], 2, "it is stopped")
    began = time.monotonic()
    seen = chaos.survey()
    within(time.monotonic() - began, 1.1, "a survey with a silent master")
    assert "master-3 does not answer" in seen["master-3"]["silent"] and "life" in seen["master-2"]
    ends(chaos, "master-3", "freeze master-3 for 2.5s")
    assert chaos.seen("master-3")["life"] == life


@three_masters
@pytest.mark.parametrize("ways", ["both", pytest.param("in", marks=pytest.mark.long),
                                  pytest.param("out", marks=pytest.mark.long)])
def test_a_leader_that_is_cut_off_is_replaced_and_still_obeys(chaos, namespace, ways):
    old, other, _ = chaos.roles()
    chaos.strike("cut-link", old, "5m", via=other, ways=ways).ok()
    until(lambda: chaos.leader(other) not in ("", old), 30, "another leader")
    until(lambda: write(chaos, other, namespace)[0], 30, "a write")
    assert not chaos.linked(other, old) and not chaos.linked(old, "node-1")
    for via in (old, other):
        until(lambda: all("life" in p for p in chaos.survey(via).values()), 30, f"all answer {via}")
    assert [f["do"] for f in chaos.heal(other)["healed"]] == ["cut-link"]


@three_masters
def test_cuts_to_named_peers_overlap_and_end_each_at_its_time(chaos):
    chaos.strike("cut-link", "node-1", "5m", peers=["master-1"]).ok()
    chaos.strike("cut-link", "node-1", "1s", peers=["master-1", "master-2"], ways="out").ok()
    assert chaos.linked("master-3", "node-1")
    ends(chaos, "node-1", "cut the links from node-1 to master-1, master-2")
    until(lambda: chaos.linked("master-2", "node-1"), 30, "the second link stands")
    assert not chaos.linked("master-1", "node-1")
    assert chaos.heal(query="?process=master-2") == {"healed": [], "unreached": []}
    assert [f["peers"] for f in chaos.heal(query="?process=node-1")["healed"]] == [["master-1"]]


@three_masters
def test_slow_and_lossy_links_delay_and_lose_nothing(chaos):
    def round_trip():
        began = time.monotonic()
        chaos.ask("master-1", "POST", "/troupe/debug/show?actor=node-1/api").ok()
        return time.monotonic() - began
    chaos.strike("slow-link", "node-1", "1m", by="100ms").ok()
    chaos.strike("slow-link", "node-1", "1m", by="50ms", ways="in").ok()
    assert round_trip() >= 0.25
    chaos.heal()
    chaos.strike("lossy-link", "node-1", "1m", percent=10).ok()
    until(lambda: any(round_trip() >= 0.2 for _ in range(20)), 30, "a retransmission")


@three_masters
def test_a_full_disk_and_a_slow_one(chaos, namespace):
    def store(name):
        return chaos.ask(name, "GET", "/troupe/status").ok()["store"]
    leader, full, slow = chaos.roles()
    chaos.strike("fill-disk", full, "1m").ok()
    until(lambda: store(full)["read_only"], 30, "it has no room")
    assert store(full)["free_bytes"] == 0
    chaos.heal()
    until(lambda: not store(full)["read_only"], 30, "it has room")
    for name in (full, slow):
        chaos.strike("slow-disk", name, "1m", by="300ms", majority=True).ok()
    answer, took = write(chaos, leader, namespace)
    assert answer and took >= 0.3


@three_masters
def test_a_failed_sync_ends_the_master(chaos):
    life = chaos.seen("master-3")["life"]
    chaos.strike("fail-sync", "master-3", via="master-3").ok()
    until(lambda: chaos.seen("master-3")["life"] != life, 30, "its next life")
    assert "a chaos fault made it fail" in chaos.log("master-3")


@three_masters
def test_a_clock_jumps_and_comes_back(chaos, namespace):
    def skew():
        stamp = write(chaos, victim, namespace)[0].ok()["metadata"]["creationTimestamp"]
        return round((calendar.timegm(time.strptime(stamp, "%Y-%m-%dT%H:%M:%SZ")) - time.time()) / 3600)
    victim = chaos.roles()[1]
    chaos.strike("jump-clock", victim, "1m", by="-3h").ok()
    assert skew() == -3
    chaos.strike("jump-clock", victim, "200ms", by="1h").ok()
    ends(chaos, victim, f"move the clock of {victim} by 1h")
    assert skew() == -3
    chaos.heal()
    assert skew() == 0


@three_masters
def test_a_simulated_node_loses_a_container_and_its_power(chaos, admin, namespace):
    kill_first_container(chaos, namespace, start_pod(admin, namespace))
    assert chaos.strike("kill-container", "node-1", namespace=namespace, pod="none").status == 404
    chaos.strike("power-off", "node-1", "5m").ok()
    until(lambda: "stays down" in chaos.log("node-1"), 30, "it waits")
    assert [p["name"] for p in chaos.heal()["unreached"]] == ["node-1"]
    pathlib.Path(chaos.cluster.path("node-1", "chaos-down")).unlink()
    ends(chaos, "node-1", "power off node-1")


@pytest.mark.containers
def test_containerd_and_real_containers(cluster, chaos, admin, namespace):
    def named(name):
        return {pid: state for pid, (program, state) in programs(cluster, "node-1").items() if program == name}
    states = start_pod(admin, namespace)
    assert not {"kill-containerd", "freeze-containerd"} & set(chaos.seen("node-1")["lacks"])
    chaos.strike("freeze-containerd", "node-1", "5m").ok()
    chaos.strike("freeze-containerd", "node-1", "100ms").ok()
    ends(chaos, "node-1", "freeze containerd on node-1 for 100ms")
    assert list(named("containerd").values()) == ["T"]
    chaos.heal()
    assert "T" not in named("containerd").values() and not named("troupe-thaw")

    chaos.strike("freeze-containerd", "node-1", "500ms").ok()
    chaos.strike("freeze-process", "node-1", "3s").ok()
    until(lambda: [name == "containerd" for name, state in programs(cluster, "node-1").values() if state == "T"]
          == [False], 30, "containerd thaws while the node is frozen")
    ends(chaos, "node-1", "freeze node-1")
    chaos.settle()

    before, sleepers = named("containerd").keys(), named("sleep").keys()
    chaos.strike("kill-containerd", "node-1").ok()
    until(lambda: named("containerd").keys() - before, 30, "the next containerd")
    assert len(sleepers) == 2 and named("sleep").keys() == sleepers
    until(lambda: cluster.try_kubectl("-n", namespace, "exec", "p", "-c", "a", "--", "true"), 30, "it serves")
    kill_first_container(chaos, namespace, states)

    # All would die with the first process of the node's PID namespace, which an installed node does not have.
    first = next(iter(programs(cluster, "node-1")))
    os.kill(first, signal.SIGSTOP)
    try:
        chaos.strike("power-off", "node-1", "500ms").ok()
        until(lambda: {pid for pid, (_, state) in programs(cluster, "node-1").items() if state != "Z"} == {first}, 30,
              "the node, containerd, the shims and the containers are dead")
    finally:
        os.kill(first, signal.SIGCONT)
    until(lambda: states()["a"]["restartCount"] == 1, 60, "the pod runs again")


@pytest.mark.long
@pytest.mark.destructive
@pytest.mark.shape(masters=1, nodes=1, sets=("hollowNodes=1000",))
def test_hollow_nodes_do_not_slow_the_survey(chaos, admin):
    until(lambda: admin.get("/api/v1/nodes?limit=1").ok()["metadata"].get("remainingItemCount") == 1000, 200,
          "the hollow nodes")
    began = time.monotonic()
    seen = admin.get(PROCESSES + "?actors=true").ok()["processes"]
    within(time.monotonic() - began, 1, "the survey")
    paths = [a["path"] for a in seen[1]["actors"]]
    assert len(seen) == 2 and len(paths) <= 2000 and "kubelet/engine" in paths

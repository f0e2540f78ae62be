"""Rolling updates fail no request, and a power cut only those in flight (docs/rollouts.md)."""
import asyncio
import contextlib
import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.harness import ROOT, Client, Cluster, Failed, until
from tests.harness.chaos_run import ChaosRun
from tests.harness.packages import released_program
from tests.harness.pod_network import NODE_PORT, Web
from tests.harness.site import Machine, Site

pytestmark = [pytest.mark.root, pytest.mark.timeout(900)]
EXAMPLES = f"{ROOT}/examples/chaos"
ROLL = {"do": "roll-workload", "at": "1s", "every": "6s"}
WAITING, UNCONFIRMED = "WaitingForServiceRules", "ServiceRulesUnconfirmed"
containers, long, alone = pytest.mark.containers, pytest.mark.long, pytest.mark.alone
two_nodes = pytest.mark.shape(masters=1, nodes=2)


@contextlib.contextmanager
def busy_cores() -> Iterator[None]:
    """The kernel may share the CPU by session: in ours, the spinners would use up the client's share."""
    spin = f"import os\nwhile os.getppid() == {os.getpid()}: pass"
    spinners = [subprocess.Popen([sys.executable, "-c", spin], start_new_session=True) for _ in os.sched_getaffinity(0)]
    try:
        yield
    finally:
        for one in spinners:
            one.kill()
            one.wait()


def under_requests(lasts: str, *faults: dict[str, str]) -> dict[str, Any]:
    probe = {"url": "service/web", "every": "2ms", "deadline": "10s", "budget": "0%", "exceptInFlight": True}
    return {"for": lasts, "workload": {"manifests": [f"{EXAMPLES}/abrupt.yaml"]}, "faults": faults,
            "expect": {"ready": "deployment/web", "probes": probe}}


def outcome_of(cluster: Cluster, scenario: str | dict[str, Any]) -> dict[str, Any]:
    """The client stands for other machines: with its priority a busy one cannot lower the rate of requests."""
    usual = os.getpriority(os.PRIO_PROCESS, 0)
    with contextlib.suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, 0, -15)
    try:
        run = ChaosRun(cluster, scenario, "--seed", "1")
    finally:
        os.setpriority(os.PRIO_PROCESS, 0, usual)
    with run:
        return run.outcome(within=600)


def holds(cluster: Cluster, scenario: str | dict[str, Any], faults: int, requests: int) -> None:
    outcome = outcome_of(cluster, scenario)
    assert outcome["verdict"] == "held", outcome["headline"]
    assert sum("skipped" not in one for one in outcome["faults"]) >= faults
    said = outcome["invariants"]["probes"]["sentence"]
    assert "none failed" in said and int(said.split()[1]) >= requests, said


@containers
@two_nodes
def test_a_rolling_update_and_a_power_cut(cluster: Cluster) -> None:
    holds(cluster, under_requests("6s", {"do": "roll-workload", "at": "0s"},
                                  {"do": "power-off", "at": "5s", "for": "1s"}), faults=2, requests=1000)


@containers
@two_nodes
def test_a_slow_node_is_waited_for_and_named(cluster: Cluster, admin: Client, namespace: str) -> None:
    def situation(of: str) -> str:
        try:
            return cluster.troupe("why", of, "-n", namespace)
        except Failed as why:  # it is gone
            return str(why)

    def told(name: str) -> dict[str, str]:
        events = admin.get(f"/api/v1/namespaces/{namespace}/events").ok()["items"]
        return {one["reason"]: one["message"] for one in events if one["involvedObject"]["name"] == name}

    def pause_node_2() -> None:
        admin.post("/troupe/chaos/strike", {"do": "pause-actor", "process": "node-2", "actor": "network",
                                            "for": "5m"}).ok()

    cluster.kubectl("-n", namespace, "apply", "-f", f"{EXAMPLES}/abrupt.yaml")
    cluster.kubectl("-n", namespace, "rollout", "status", "deploy/web", timeout=200)
    pod = cluster.get("pods", "-n", namespace)["items"][0]["metadata"]["name"]
    try:
        pause_node_2()
        admin.delete(f"/api/v1/namespaces/{namespace}/pods/{pod}").ok()
        until(lambda: WAITING in told(pod), 60, "the pod waits")
        said = situation(f"pod/{pod}")
        assert "gets TERM only when" in said or UNCONFIRMED in told(pod), said  # a busy machine may miss the wait
        until(lambda: {UNCONFIRMED, "Killing"} <= told(pod).keys(), 60, "it is stopped at the limit")
        assert "no confirmation from node-2" in told(pod)[UNCONFIRMED]
        cluster.kubectl("-n", namespace, "rollout", "restart", "deploy/web")
        until(lambda: UNCONFIRMED in told("web"), 60, "the rollout goes on, and warns")
    finally:
        admin.post("/troupe/chaos/heal", None).ok()


@long
@alone
@containers
@two_nodes
def test_twenty_rolling_updates_on_busy_cores(cluster: Cluster) -> None:
    with busy_cores():
        holds(cluster, f"{EXAMPLES}/rolling-updates.yaml", faults=20, requests=55_000)


@long
@alone
@containers
@pytest.mark.shape(masters=1, nodes=2, sets=("endpointSyncLimit=0s",))
def test_without_the_wait_requests_fail(cluster: Cluster) -> None:
    """A node is 300 ms behind, as in the next test."""
    outcome = outcome_of(cluster, under_requests("6s", ROLL, lagging("10s")))
    assert outcome["invariants"]["probes"]["is"] == "broken", outcome["headline"]


def lagging(lasts: str) -> dict[str, str]:
    return {"do": "delay-messages", "process": "node-2", "actor": "network", "type": "client.informed", "by": "300ms",
            "at": "0s", "for": lasts}


@long
@alone
@containers
@pytest.mark.shape(masters=3, nodes=2)
def test_a_node_lags_while_leaders_are_killed(cluster: Cluster) -> None:
    kills = {"do": "kill-process", "process": "leader", "at": "2s", "every": "7s..9s"}
    holds(cluster, under_requests("30s", ROLL, lagging("35s"), kills), faults=8, requests=10_000)


@long
@alone
@containers
@two_nodes
@pytest.mark.parametrize("kind, size", [("StatefulSet", "replicas: 2"), ("DaemonSet", "")])
def test_other_workloads_roll_while_a_node_lags(cluster: Cluster, tmp_path: Path, kind: str, size: str) -> None:
    """They take a pod away before its successor is there, so one endpoint is left."""
    manifest = tmp_path / "abrupt.yaml"
    manifest.write_text(
        Path(EXAMPLES, "abrupt.yaml").read_text().replace("Deployment", kind).replace("replicas: 3", size))
    scenario = under_requests("12s", ROLL, lagging("20s"))
    scenario["workload"]["manifests"] = [str(manifest)]
    scenario["expect"]["ready"] = f"{kind.lower()}/web"
    holds(cluster, scenario, faults=3, requests=5000)


@long
@alone
@containers
@pytest.mark.parametrize("mode", [
    pytest.param(mode, marks=pytest.mark.shape(masters=1, nodes=2, sets=(f"proxyMode={mode}",)))
    for mode in ("iptables", "userspace")])
def test_other_proxy_modes(cluster: Cluster, mode: str) -> None:
    holds(cluster, under_requests("12s", ROLL, {"do": "power-off", "at": "11s", "for": "1s"}), faults=3, requests=5000)


@long
@alone
@containers
@two_nodes
def test_three_power_cuts(cluster: Cluster, admin: Client) -> None:
    slices = "/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name%3Dweb"
    since = admin.get(slices).ok()["metadata"]["resourceVersion"]
    holds(cluster, f"{EXAMPLES}/power-cut.yaml", faults=3, requests=25_000)
    was_ready = {}  # by address, when it was last listed
    for line in admin.open("GET", f"{slices}&watch=1&resourceVersion={since}&timeoutSeconds=1"):
        for one in json.loads(line)["object"].get("endpoints") or []:
            was_ready[one["addresses"][0]] = one["conditions"]["ready"]
    assert len(was_ready) >= 6
    assert not any(was_ready.values()), "a dead pod was an endpoint again when its node came back"


async def fate_of_request(address: str) -> tuple[str, float, float]:
    """How it ended, when it was sent, and how long it took."""
    sent, fate = time.monotonic(), "no connection"
    with contextlib.suppress(OSError, asyncio.TimeoutError):
        reader, writer = await asyncio.wait_for(asyncio.open_connection(address, NODE_PORT), 10)
        with contextlib.closing(writer):
            fate = "in flight"
            writer.write(b"GET / HTTP/1.0\r\n\r\n")
            if (await asyncio.wait_for(reader.read(), 10)).startswith(b"HTTP/1.1 200"):
                fate = "served"
    return fate, sent, time.monotonic() - sent


async def requests_around_power_cut(entrance: Machine, victim: Machine) -> list[tuple[str, float, float]]:
    """500 a second, for 1 s before and 4 s after it."""
    began, all_sent = time.monotonic(), []
    for number in range(2500):
        await asyncio.sleep(began + number / 500 - time.monotonic())
        all_sent.append(asyncio.create_task(fate_of_request(entrance.address)))
        if number == 500:  # as a machine's, its link goes first and says nothing
            subprocess.run(["ip", "link", "set", victim.port, "nomaster"], check=True)
    return await asyncio.gather(*all_sent)


@long
@alone
def test_a_machine_that_falls_silent_fails_only_what_was_in_flight(site: Site) -> None:
    """Unlike the fault power-off, it closes no link: the master has to miss its heartbeats."""
    web = Web(site.machine("n1"), site.machine("n2"), words=())
    web.wait_working()
    fates = asyncio.run(requests_around_power_cut(*web.nodes))
    late = [took for fate, _, took in fates if fate == "served" and took > 0.9]
    failed = [(fate, sent - fates[500][1]) for fate, sent, _ in fates if fate != "served"]
    print(f"{len(fates)} requests: {len(failed)} failed, {len(late)} were late, the slowest took {max(late):.2f} s")
    assert len(late) > 50
    assert all(fate == "in flight" and since_cut < 0.5 for fate, since_cut in failed), failed


@long
@pytest.mark.timeout(3600)  # the released program may have to be built
@pytest.mark.parametrize("released", ["n1", "n2"], ids=["released master", "released node"])
def test_nothing_waits_for_a_released_version(site: Site, released: str) -> None:
    machines = [site.machine(name, program=released_program()) if name == released else site.machine(name)
                for name in ("n1", "n2")]
    master = Web(*machines, words=()).master
    master.kubectl("create", "namespace", "abrupt")
    master.kubectl("-n", "abrupt", "apply", "-f", "-", stdin=Path(EXAMPLES, "abrupt.yaml").read_text())
    for verb in ("status", "restart", "status"):
        master.kubectl("-n", "abrupt", "rollout", verb, "deploy/web")
    until(lambda: len(master.get("pods", "-n", "abrupt")["items"]) == 3, 60, "the old pods are gone")
    reasons = {one["reason"] for one in master.get("events", "-n", "abrupt")["items"]}
    assert "Killing" in reasons and UNCONFIRMED not in reasons

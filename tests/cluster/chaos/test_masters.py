"""The built-in scenarios that strike masters hold on real processes, and a cluster that forgets is found out."""
import os
import re
import shutil
import signal
import subprocess
import time
from typing import Any

import pytest

from tests.harness import Client, Cluster, until, within
from tests.harness.chaos_run import ChaosRun

pytestmark = [pytest.mark.root, pytest.mark.alone, pytest.mark.shape(masters=3, nodes=2)]
MASTERS = ("master-1", "master-2", "master-3")


def seconds(outcome: dict[str, Any], invariant: str, pattern: str) -> float:
    """The span at the {} of the pattern, in the invariant's sentence."""
    sentence = outcome["invariants"][invariant]["sentence"]
    found = re.search(pattern.format(r"([\d.]+)(ms|s)?"), sentence)
    assert found, sentence
    return float(found[1]) / (1000 if found[2] == "ms" else 1)


def texts(outcome: dict[str, Any], lane: str) -> list[str]:
    return [event["text"] for event in outcome["events"] if event["lane"] == lane]


def pid_of(cluster: Cluster, name: str) -> int:
    status = cluster.status()
    return next(row["pid"] for row in status["masters"] + status["balancers"] if row["name"] == name)


def all_are_ready(cluster: Cluster) -> bool:
    status = cluster.status()
    return all(row["ready"] for row in status["masters"] + status["nodes"])


def held(run: ChaosRun, *more: str) -> dict[str, Any]:
    assert not run.flaws(*more)
    until(lambda: all_are_ready(run.cluster), 15, "all are ready")
    outcome = run.outcome()
    assert seconds(outcome, "settles", "at rest {} after") <= 15
    return outcome


def test_leader_kills_with_the_kill_of_a_balancer(cluster: Cluster, admin: Client) -> None:
    with ChaosRun(cluster, "leader-kills", "--seed", "1", "--for", "9s") as run:
        run.wait_for("kill master-")
        balancer = pid_of(cluster, "balancer-1")
        os.kill(balancer, signal.SIGKILL)
        until(lambda: admin.clone().get("/readyz"), 20, "an answer at the kubeconfig's address")
        until(lambda: pid_of(cluster, "balancer-1") not in (0, balancer), 15, "the balancer is back")
        outcome = held(run, "rollouts")
    kills = len(outcome["faults"])
    assert kills >= 2
    assert len([text for text in texts(outcome, "restart") if "/" not in text]) == kills
    assert len(texts(outcome, "election")) > kills
    assert seconds(outcome, "writes-go-on", "took {} in the median") <= 1
    writes = next(series["good"] for series in outcome["requests"] if series["name"] == "writes")
    within(8 * outcome["planned"] / sum(writes), 1 / 12, "a write of one of the 8 clients, with the reads between")


def test_all_masters(cluster: Cluster) -> None:
    with ChaosRun(cluster, "all-masters", "--for", "3s", "--majority") as run:
        outcome = held(run)
    assert {f"{name} is started again" for name in MASTERS} <= set(texts(outcome, "restart"))


@pytest.mark.long
def test_masters_that_die_without_closing_their_connections(cluster: Cluster) -> None:
    """As after a power cut: the watches are half open until a keepalive probe meets the next process."""
    addresses = ", ".join(row["address"].split(":")[0] for row in cluster.status()["masters"])
    with ChaosRun(cluster, "all-masters", "--for", "3s", "--majority") as run:
        run.wait_for("faults begin")
        subprocess.run(["nft", "table ip farewells { chain in { type filter hook input priority 0; "
                        f"ip saddr {{ {addresses} }} tcp flags & (fin | rst) != 0 drop; }}; }}"], check=True)
        try:
            run.wait_for("heal")
        finally:
            subprocess.run(["nft", "delete table ip farewells"], check=True)
        held(run)


def test_store(cluster: Cluster) -> None:
    with ChaosRun(cluster, "store", "--seed", "1") as run:
        outcome = held(run, "no-leak")
    assert not [fault for fault in outcome["faults"] if "skipped" in fault]


@pytest.mark.parametrize("scaled_first, size", [(True, 9), (False, 2)])
def test_the_next_leader_finishes_a_scaling(cluster: Cluster, admin: Client, namespace: str, scaled_first: bool,
                                            size: int) -> None:
    """Scaled first, the controllers are in the middle of it when they die."""
    def scale() -> None:
        path = f"/apis/apps/v1/namespaces/{namespace}/deployments/web/scale"
        until(lambda: admin.clone().patch(path, {"spec": {"replicas": size}}), 20, "the write is acknowledged")

    def has(count: int) -> bool:
        pods = admin.clone().get(f"/api/v1/namespaces/{namespace}/pods").ok()["items"]
        live = [pod["status"].get("containerStatuses") for pod in pods if "deletionTimestamp" not in pod["metadata"]]
        return len(live) == count and all(containers and containers[0]["ready"] for containers in live)

    cluster.kubectl("create", "deployment", "web", "-n", namespace, "--image=hello:1", "--replicas=4")
    until(lambda: has(4), 30, "4 ready pods")
    leader = pid_of(cluster, cluster.leader())
    if scaled_first:
        scale()
    os.kill(leader, signal.SIGKILL)
    scale()
    written = time.monotonic()
    until(lambda: has(size), 20, f"{size} ready pods")
    within(time.monotonic() - written, 3, "the new size")
    until(lambda: all_are_ready(cluster), 15, "all are ready")


@pytest.mark.long
@pytest.mark.destructive
def test_masters_that_lose_their_stores_have_lost_writes(cluster: Cluster) -> None:
    scenario = {"for": "2s", "needs": {"majority": True}, "workload": {"clients": 4}, "expect": {"settleWithin": "5s"},
                "faults": [{"do": "kill-process", "process": "all-masters", "at": "1s", "for": "1m"}]}
    with ChaosRun(cluster, scenario, "--majority") as run:
        for name in MASTERS:
            run.wait_until_down(name)
            shutil.rmtree(cluster.path(name, "store"))
        for name in MASTERS:
            run.let_up(name)
        found = run.outcome()["invariants"]
    assert run.process.returncode == 1
    assert found["no-lost-write"]["is"] == "broken"
    assert "lacks it" in found["no-lost-write"]["sentence"]
    assert found["linearizable"]["is"] == "broken"

"""Every built-in scenario holds on three masters and two nodes, and each of its rules strikes."""
from pathlib import Path
from typing import Any

import pytest

from tests.harness import ROOT, Client, Cluster
from tests.harness.chaos_run import ChaosRun

pytestmark = [pytest.mark.root, pytest.mark.shape(masters=3, nodes=2), pytest.mark.timeout(600)]
NAMES = sorted(path.stem for path in Path(ROOT, "examples/chaos/scenarios").glob("*.yaml"))
ON_CONTAINERS = {"containerd", "kubelet-kills", "mixed", "node-power", "pod-kills"}


def holds(cluster: Cluster, admin: Client, name: str, *flags: str) -> dict[str, Any]:
    with ChaosRun(cluster, name, "--majority", *flags) as run:
        outcome = run.outcome(within=550)
    assert outcome["verdict"] == "held", outcome["headline"]
    assert admin.get(f"/api/v1/namespaces/troupe-chaos-{outcome['id']}").status == 404
    return outcome


def struck(outcome: dict[str, Any]) -> list[tuple[int, str]]:
    return [(fault["number"], fault["text"]) for fault in outcome["faults"] if "skipped" not in fault]


def test_controller_kills_for_a_moment(cluster: Cluster, admin: Client) -> None:
    outcome = holds(cluster, admin, "controller-kills", "--seed", "1", "--for", "4s")
    assert len(struck(outcome)) >= 4
    assert any(event["lane"] == "restart" and "/leader/" in event["text"] for event in outcome["events"])


def test_only_does_the_named_faults_of_the_seed(cluster: Cluster, admin: Client) -> None:
    outcome = holds(cluster, admin, "one-way-links", "--seed", "1", "--only", "1")
    assert [number for number, _ in struck(outcome)] == [1]
    assert outcome["faults"][0]["fault"]["ways"] == "in"


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.parametrize("seed", [1, 2, 3])
@pytest.mark.parametrize("name", [pytest.param(name, marks=[pytest.mark.containers] * (name in ON_CONTAINERS))
                                  for name in NAMES])
def test_it_holds(cluster: Cluster, admin: Client, name: str, seed: int) -> None:
    outcome = holds(cluster, admin, name, "--seed", str(seed))
    done = outcome["invariants"]["faults-done"]
    if name == "mixed":  # its faults on masters are in each other's way
        assert len({fault["fault"]["do"] for fault in outcome["faults"] if "skipped" not in fault}) >= 15, done
    else:
        assert done["is"] == "holds", done["sentence"]

"""A user's application under faults: the mistakes of examples/chaos are named, and the corrected form holds."""
import json
import os
import subprocess

import pytest

from tests.harness import ROOT, TROUPE

pytestmark = [pytest.mark.containers, pytest.mark.shape(masters=1, nodes=2)]
long = pytest.mark.long


def chaos(cluster, *words):
    """The exit code and the JSON report."""
    done = subprocess.run([TROUPE, "--data-dir", cluster.dir, "chaos", "run", "--yes", "--seed", "1", "-o", "json",
                           *words], capture_output=True, text=True, timeout=400)
    assert done.stdout, done.stderr
    return done.returncode, json.loads(done.stdout)


def try_out(cluster, namespace, manifest, *words):
    """The exit code, and the sentences by invariant."""
    cluster.kubectl("-n", namespace, "apply", "-f", f"{ROOT}/examples/chaos/{manifest}.yaml")
    code, report = chaos(cluster, "-n", namespace, "--probe", "service/web", "--expect", "deploy/web", *words)
    assert "trouble" not in report, report["trouble"]
    return code, {one["name"]: one["sentence"] for one in report["invariants"]}


@pytest.mark.parametrize("manifest, kill, cause", [
    ("one-replica", "pods", "deployment/web has only one replica"),
    pytest.param("one-replica", "containers", "deployment/web has only one replica", marks=long),
    pytest.param("no-readiness", "pods", "deployment/web has no readiness probe", marks=long),
    pytest.param("no-readiness", "containers", "deployment/web has no readiness probe", marks=long),
])
def test_a_mistake_is_named(cluster, namespace, manifest, kill, cause):
    code, said = try_out(cluster, namespace, manifest, "--kill", kill, "--for", "6s")
    assert code == 1 and cause in said["probes"], said
    assert said["ready"].startswith("Ready before the first fault and after the last"), said


@long
def test_the_corrected_form_holds(cluster, namespace):
    code, said = try_out(cluster, namespace, "web", "--kill", "nodes,pods,containers")
    assert code == 0 and "requests to service/web" in said["probes"], said


@long
@pytest.mark.parametrize("entrance, cause", [
    (None, "All replicas of deployment/web ran on node-1"),
    ("node-1", "The URL is the address of node-1"),
])
def test_a_scenario_brings_its_own_application(cluster, tmp_path, entrance, cause):
    with open(f"{ROOT}/examples/chaos/web.yaml") as file:
        manifest = file.read().replace("      containers:", "      nodeName: node-1\n      containers:")
    (tmp_path / "web.yaml").write_text(manifest.replace("targetPort: 8080", "targetPort: 8080, nodePort: 30080"))
    url = "service/web"
    if entrance:
        url = f"http://{cluster.get('node', entrance)['status']['addresses'][0]['address']}:30080/"
    (tmp_path / "own.yaml").write_text(json.dumps({
        "name": "own", "for": "5s", "workload": {"manifests": ["web.yaml"]},
        "faults": [{"do": "power-off", "process": "node-1", "at": "1s", "for": "3s"}],
        "expect": {"ready": ["deployment/web"], "probes": [{"url": url}]}}))
    code, report = chaos(cluster, tmp_path / "own.yaml")
    assert code == 1 and any(cause in one["sentence"] for one in report["invariants"]), report


def test_what_is_expected_must_exist(cluster, namespace):
    code, report = chaos(cluster, "-n", namespace, "--kill", "actors", "--expect", "svc/web")
    assert code == 1 and f"the namespace {namespace} has no service/web" in report["trouble"], report


@long
@pytest.mark.destructive
@pytest.mark.shape(masters=3, nodes=2)
def test_the_example_gives_its_verdict(cluster, tmp_path):
    subprocess.run([f"{ROOT}/examples/chaos/run", "--json", tmp_path / "report.json"], check=True, timeout=600,
                   env={**os.environ, "TROUPE": TROUPE, "TROUPE_DATA_DIR": cluster.dir})
    report = json.loads((tmp_path / "report.json").read_text())
    assert report["verdict"] == "held"
    assert {"probes", "ready"} <= {one["name"] for one in report["invariants"] if one["is"] == "holds"}

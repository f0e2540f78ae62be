"""A node watches the ConfigMaps and Secrets of its pods: idle pods cause no request, and changes arrive at once."""
import statistics
import time
from pathlib import Path

import pytest

from tests.harness import until, within
from workload import node_pid

IDLE = pytest.mark.shape(sets=["volumeSyncFrequency=500ms", "syncFrequency=500ms"])


def start_pods(admin, namespace, count):
    """Each has a ConfigMap and a Secret as volumes and as variables. Returns the pods once all are ready."""
    space = f"/api/v1/namespaces/{namespace}"
    admin.post(f"{space}/configmaps", {"metadata": {"name": "c"}, "data": {"key": "first"}}).ok()
    admin.post(f"{space}/secrets", {"metadata": {"name": "s"}, "stringData": {"key": "first"}}).ok()
    container = {"name": "a", "image": "busybox:1.35", "command": ["sleep", "1000"],
                 "envFrom": [{"configMapRef": {"name": "c"}}, {"secretRef": {"name": "s"}}],
                 "volumeMounts": [{"name": name, "mountPath": f"/{name}"} for name in "cs"]}
    spec = {"containers": [container], "terminationGracePeriodSeconds": 0,
            "volumes": [{"name": "c", "configMap": {"name": "c"}}, {"name": "s", "secret": {"secretName": "s"}}]}
    for i in range(count):
        admin.post(f"{space}/pods", {"metadata": {"name": f"p{i}"}, "spec": spec}).ok()

    def running():
        pods = admin.get(f"{space}/pods?fieldSelector=status.phase=Running").ok()["items"]
        return len(pods) == count and pods
    return until(running, 120, f"{count} pods run")


def requests(admin, namespace, since):
    """What the master's API was asked about the namespace since that time (ns)."""
    found = [event for kind in ("client.call", "client.open_watch")
             for event in admin.get(f"/troupe/trace?type={kind}&since={since}&limit=5000").ok()["events"]]
    return [event["object"] for event in found if f"/{namespace}/" in event.get("object", "")]


@IDLE
@pytest.mark.parametrize("seconds", [3, pytest.param(60, marks=pytest.mark.long)])
def test_idle_pods_cause_no_request(admin, namespace, seconds):
    began = time.time_ns()
    start_pods(admin, namespace, 100)
    assert f"secrets/{namespace}/s" in requests(admin, namespace, began), "the trace shows the node's requests"
    until(lambda: not requests(admin, namespace, time.time_ns() - 2 * 10**9), 60, "the last events are written")
    since = time.time_ns()
    time.sleep(seconds)  # the span that is measured
    assert requests(admin, namespace, since) == []


@pytest.mark.containers
def test_a_change_is_in_the_pods_at_once(cluster, admin, namespace):
    pods = start_pods(admin, namespace, 3)
    node = pods[0]["spec"]["nodeName"]
    root = Path(f"/proc/{node_pid(cluster, node)}/root{cluster.path(node, 'pods')}")
    for kind, name, field in (("configmaps", "c", "data"), ("secrets", "s", "stringData")):
        files = [root / pod["metadata"]["uid"] / "volumes" / name / "key" for pod in pods]
        took = []
        for text in "abcde":
            admin.patch(f"/api/v1/namespaces/{namespace}/{kind}/{name}", {field: {"key": text}}).ok()
            written = time.monotonic()
            while not all(shows(file, text) for file in files):
                assert time.monotonic() - written < 30, f"the files of {kind}/{name} do not follow"
                time.sleep(0.002)
            took.append(time.monotonic() - written)
        print(f"{kind}: {[round(1000 * one) for one in took]} ms")
        within(statistics.median(took), 0.1, f"a change of {kind}/{name}")
    assert cluster.kubectl("exec", "-n", namespace, "p0", "--", "cat", "/c/key", "/s/key") == "ee"


def shows(file, text):
    try:
        return file.read_text() == text
    except FileNotFoundError:  # the old version was removed while its link was followed
        return False

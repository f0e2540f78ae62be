"""One object, whatever its sizes multiply to, costs the controllers a bounded amount."""
import os
import re
import signal
import threading
from pathlib import Path

import pytest

from tests.harness import until

MOST_MIB = 500
SMALL = {"containers": [{"name": "c", "image": "busybox:1.35"}]}
LARGE = {"containers": [{"name": "c", "image": "busybox:1.35", "args": ["x" * 1_400_000]}]}
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}
PATHS = {"Job": "batch/v1/namespaces/{}/jobs", "StatefulSet": "apps/v1/namespaces/{}/statefulsets",
         "ReplicaSet": "apps/v1/namespaces/{}/replicasets"}


@pytest.fixture
def peak_mib(cluster):
    """The master's peak memory. A master that passes 1 GiB is killed, as its cgroup would do."""
    pid, over = cluster.status()["masters"][0]["pid"], threading.Event()

    def peak():
        found = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())
        return int(found[1]) // 1024

    def watch():
        while not over.wait(0.05):
            if peak() > 1024:
                return os.kill(pid, signal.SIGKILL)

    watcher = threading.Thread(target=watch)
    watcher.start()
    yield peak
    over.set()
    watcher.join()


def make(client, namespace, kind, name, count, pod, **more):
    labels = {"app": name}
    spec = {"template": {"metadata": {"labels": labels}, "spec": dict(pod)}, **more}
    if kind == "Job":
        spec["parallelism"] = count
        spec["template"]["spec"]["restartPolicy"] = "Never"
    else:
        spec.update(replicas=count, selector={"matchLabels": labels})
    if kind == "StatefulSet":
        spec["podManagementPolicy"] = "Parallel"
    client.post("/apis/" + PATHS[kind].format(namespace), {"metadata": {"name": name}, "spec": spec}).ok()


def events(client, namespace, name, reason=None):
    which = f"involvedObject.name={name}" + (f",reason={reason}" if reason else "")
    return client.get(f"/api/v1/namespaces/{namespace}/events?fieldSelector={which}").ok()["items"]


def told(client, namespace, name, reason, words):
    def said():
        return [e for e in events(client, namespace, name, reason) if words in e["message"]]
    return until(said, 60, f"{name} has an event {reason} with '{words}'")[0]


@pytest.mark.destructive
@pytest.mark.shape(nodes=0)
@pytest.mark.parametrize("kind, pod, claims", [
    ("StatefulSet", SMALL, 3000), ("Job", LARGE, 0), ("ReplicaSet", LARGE, 0), ("StatefulSet", LARGE, 0)],
    ids=["claims", "job", "replicaset", "statefulset"])
def test_what_a_quota_refuses_takes_no_memory(admin, tenant, namespace, peak_mib, kind, pod, claims):
    quotas = f"/api/v1/namespaces/{namespace}/resourcequotas"
    admin.post(quotas, {"metadata": {"name": "q"}, "spec": {"hard": {"pods": "5", "persistentvolumeclaims": "5"}}}).ok()
    until(lambda: admin.get(quotas + "/q").ok()["status"]["used"], 30, "the quota is counted")
    templates = [{"metadata": {"name": f"c{i}"}, "spec": CLAIM} for i in range(claims)]
    make(tenant, namespace, kind, "many", 500, pod, **({"volumeClaimTemplates": templates} if claims else {}))
    told(admin, namespace, "many", "FailedCreate", "exceeded quota")
    assert peak_mib() < MOST_MIB


@pytest.mark.destructive
@pytest.mark.shape(nodes=0)
@pytest.mark.parametrize("pod", [LARGE, pytest.param(SMALL, marks=pytest.mark.long)], ids=["large", "small"])
def test_without_a_quota_pending_pods_are_limited(admin, tenant, namespace, peak_mib, pod):
    make(tenant, namespace, "ReplicaSet", "endless", 2**31 - 1, pod)
    told(admin, namespace, "endless", "FailedCreate", "which is the limit")
    make(tenant, namespace, "ReplicaSet", "modest", 1, SMALL)
    told(admin, namespace, "modest", "SuccessfulCreate", "Created pod")
    assert peak_mib() < 1024


def autoscaler(client, namespace, names):
    make(client, namespace, "ReplicaSet", "web", 1, SMALL)
    metrics = [{"type": "External", "external": {"metric": {"name": name}, "target": {"type": "Value", "value": "1"}}}
               for name in names]
    target = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web"}
    client.post(f"/apis/autoscaling/v2/namespaces/{namespace}/horizontalpodautoscalers", {
        "metadata": {"name": "hpa"}, "spec": {"scaleTargetRef": target, "maxReplicas": 2, "metrics": metrics}}).ok()


def test_thousands_of_metrics_make_few_events(admin, tenant, namespace):
    autoscaler(tenant, namespace, [f"m{i}" for i in range(8000)])
    told(admin, namespace, "hpa", "FailedComputeMetricsReplicas", "out of 8000")
    assert len(events(admin, namespace, "hpa")) < 20
    told(admin, namespace, "hpa", "TooManyMetrics", "the first 128")


def test_an_event_may_be_cut_inside_a_character(admin, tenant, namespace):
    autoscaler(tenant, namespace, ["é" * 600, "x" + "é" * 600])
    for name in (" é", " xé"):
        told(admin, namespace, "hpa", "FailedGetExternalMetric", name)


def test_the_scheduler_sets_aside_one_pod_and_schedules_the_next(admin, tenant, namespace):
    pods = f"/api/v1/namespaces/{namespace}/pods"
    terms = [{"topologyKey": f"k{i}", "labelSelector": {}} for i in range(1000)]
    affinity = {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}
    tenant.post(pods, {"metadata": {"name": "picky"}, "spec": {**SMALL, "affinity": affinity}}).ok()
    tenant.post(pods, {"metadata": {"name": "plain"}, "spec": SMALL}).ok()
    until(lambda: tenant.get(pods + "/plain").ok()["spec"]["nodeName"], 30, "the other pod has a node")
    said = until(lambda: events(admin, namespace, "picky", "SetAside"), 30, "the pod is set aside")[0]
    assert said["type"] == "Warning" and "the limit is 128" in said["message"]
    tenant.delete(pods + "/picky").ok()
    until(lambda: tenant.get(pods + "/picky").status == 404, 30, "the pod is gone")


@pytest.mark.long
def test_a_raised_quota_ends_the_pause_after_refusals(admin, tenant, namespace):
    core = f"/api/v1/namespaces/{namespace}"
    admin.post(f"{core}/resourcequotas", {"metadata": {"name": "q"}, "spec": {"hard": {"pods": "0"}}}).ok()
    until(lambda: admin.get(f"{core}/resourcequotas/q").ok().get("status", {}).get("used"), 30, "it is counted")
    make(tenant, namespace, "ReplicaSet", "web", 1, SMALL)
    # The pause doubles from 10 ms: after so many refusals it is 10 s or more.
    until(lambda: sum(e["count"] for e in events(admin, namespace, "web", "FailedCreate")) >= 11, 120, "refusals")
    admin.patch(f"{core}/resourcequotas/q", {"spec": {"hard": {"pods": "1"}}}).ok()
    until(lambda: admin.get(f"{core}/pods").ok()["items"], 5, "the pod is made")

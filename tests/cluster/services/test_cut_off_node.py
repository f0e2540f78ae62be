"""The pods of a node that reports PodsUnreachable get no traffic meanwhile (docs/firewall.md)."""
import pytest

from tests.harness import until


@pytest.mark.shape(masters=1, nodes=0, sets=("nodeMonitorGracePeriod=1h",))
def test_its_endpoints_are_not_ready(cluster, admin, namespace):
    def report(status, reason):
        node = admin.get("/api/v1/nodes/far").ok()
        node["metadata"].pop("resourceVersion")
        node["status"] = {"conditions": [{"type": "Ready", "status": "True"},
                                         {"type": "MachineProblem", "status": status, "reason": reason}]}
        admin.put("/api/v1/nodes/far/status", node).ok()

    def ready():
        slices = admin.get(f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices").ok()["items"]
        legacy = admin.get(f"{core}/endpoints").ok()["items"]
        return ([one["conditions"]["ready"] for part in slices for one in part.get("endpoints") or []],
                ["addresses" in one for part in legacy for one in part.get("subsets") or []])

    core = f"/api/v1/namespaces/{namespace}"
    admin.post("/api/v1/nodes", {"metadata": {"name": "far"}}).ok()
    report("True", "NodesUnreachable")
    admin.post(f"{core}/services", {"metadata": {"name": "web"},
                                    "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}}).ok()
    pod = admin.post(f"{core}/pods", {"metadata": {"name": "web", "labels": {"app": "web"}},
                                      "spec": {"nodeName": "far", "containers": [{"name": "c", "image": "i"}]}}).ok()
    pod["status"] = {"phase": "Running", "podIP": "10.244.9.2", "conditions": [{"type": "Ready", "status": "True"}]}
    admin.put(f"{core}/pods/web/status", pod).ok()
    until(lambda: ready() == ([True], [True]), 60, "another problem leaves the endpoint ready")
    report("True", "PodsUnreachable")
    until(lambda: ready() == ([False], [False]), 60, "the endpoint is not ready")
    assert "troupe why node/far" in cluster.troupe("why", "service/web", "-n", namespace)
    report("False", "NoProblem")
    until(lambda: ready() == ([True], [True]), 60, "the endpoint is ready again")

"""A small pod that names much does not start, and says why. The other cases are in the kubelet's unit tests."""
from tests.harness import until


def outcome(client, namespace, **container):
    """Creates a pod; returns "running", or why its container waits."""
    pods = f"/api/v1/namespaces/{namespace}/pods"
    spec = {"containers": [{"name": "a", "image": "busybox:1.35", **container}]}
    name = client.post(pods, {"metadata": {"generateName": "p-"}, "spec": spec}).ok()["metadata"]["name"]

    def said():
        for status in client.get(f"{pods}/{name}").ok()["status"].get("containerStatuses", []):
            return "running" if "running" in status["state"] else status["state"].get("waiting", {}).get("message")
    return until(said, 60, "the container runs, or says why not")


def test_variables_that_repeat_each_other(namespace, tenant):
    env = [{"name": "V0", "value": "x" * 16}, *({"name": f"V{i + 1}", "value": f"$(V{i})" * 16} for i in range(5))]
    assert outcome(tenant, namespace, env=env[:4]) == "running"
    assert "too large at variable V5" in outcome(tenant, namespace, env=env)


def test_many_large_config_maps(namespace, tenant):
    names = [f"c{i}" for i in range(36)]
    for name in names:
        made = {"metadata": {"name": name}, "data": {"large": "x" * 1_000_000, "small": "x"}}
        tenant.post(f"/api/v1/namespaces/{namespace}/configmaps", made).ok()
    env = [{"name": name, "valueFrom": {"configMapKeyRef": {"name": name, "key": "small"}}} for name in names]
    assert "that a pod names may have 32 MiB" in outcome(tenant, namespace, env=env)


def test_thousands_of_containers(namespace, tenant):
    pods = f"/api/v1/namespaces/{namespace}/pods"
    containers = [{"name": f"c{i}", "image": "busybox:1.35"} for i in range(3000)]
    tenant.post(pods, {"metadata": {"name": "p"}, "spec": {"containers": containers}}).ok()
    until(lambda: tenant.get(pods + "/p").ok()["status"].get("reason") == "TooManyContainers", 60, "it is refused")
    tenant.delete(pods + "/p").ok()
    until(lambda: tenant.get(pods + "/p").status == 404, 60, "it is gone")

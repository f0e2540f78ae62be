"""A new Deployment does not wait for the work that is under way."""
import pytest

from tests.harness import until

BULK = 3000  # pods


def create(client, namespace, name, replicas):
    labels = {"app": name}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "c", "image": "busybox:1.35"}]}}
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template}
    client.post(f"/apis/apps/v1/namespaces/{namespace}/deployments", {"metadata": {"name": name}, "spec": spec}).ok()


@pytest.mark.destructive
@pytest.mark.shape(nodes=0)
def test_a_small_deployment_overtakes_large_ones_of_its_namespace(admin, namespace):
    node = {"allocatable": {"cpu": "1000", "memory": "1Ti", "pods": str(2 * BULK)},
            "conditions": [{"type": "Ready", "status": "True"}]}
    admin.post("/api/v1/nodes", {"metadata": {"name": "roomy"}, "status": node}).ok()
    until(lambda: not admin.get("/api/v1/nodes/roomy").ok()["spec"].get("taints"), 30, "the node takes pods")
    pods = f"/api/v1/namespaces/{namespace}/pods"
    for number in range(3):
        create(admin, namespace, f"large-{number}", BULK // 3)
    create(admin, namespace, "small", 1)

    def bound():
        return [pod for pod in admin.get(f"{pods}?labelSelector=app%3Dsmall").ok()["items"]
                if pod["spec"].get("nodeName")]
    revision = until(bound, 60, "the small one's pod is bound")[0]["metadata"]["resourceVersion"]
    then = admin.get(f"{pods}?limit=1&resourceVersion={revision}").ok()
    assert then["metadata"].get("remainingItemCount", 0) < BULK // 2

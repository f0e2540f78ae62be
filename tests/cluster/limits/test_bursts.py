"""A burst costs no term, and a new leader takes over more pods than fit into one slice (docs/adr/0042, 0043)."""
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest

from tests.harness import until

DEPLOYMENTS, REPLICAS = 120, 25


def deployment(name):
    return {"metadata": {"name": name},
            "spec": {"replicas": REPLICAS, "selector": {"matchLabels": {"app": name}},
                     "template": {"metadata": {"labels": {"app": name}},
                                  "spec": {"containers": [{"name": "app", "image": "app"}]}}}}


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.destructive
@pytest.mark.timeout(900)
@pytest.mark.shape(masters=3, nodes=1, sets=("hollowNodes=100",))
def test_a_burst_costs_no_term_and_the_next_leader_replaces_no_pod(cluster, admin, namespace):
    deployments = f"/apis/apps/v1/namespaces/{namespace}/deployments"

    def create(name):
        with closing(admin.clone()) as client:
            client.post(deployments, deployment(name)).ok()

    def listed(path):
        with closing(admin.clone()) as client:
            answer = client.get(path)
        return answer.json["items"] if answer else []

    def available():
        return sum(one["status"].get("availableReplicas", 0) for one in listed(deployments))

    def pods():
        return {pod["metadata"]["uid"] for pod in listed(f"/api/v1/namespaces/{namespace}/pods")}

    until(lambda: len(listed("/api/v1/nodes")) == 101, 120, "the nodes")
    before = cluster.status()
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(create, (f"app-{number}" for number in range(DEPLOYMENTS))))
    until(lambda: available() == DEPLOYMENTS * REPLICAS, 300, "all pods are available")
    assert cluster.status()["term"] == before["term"]

    standing = pods()
    cluster.troupe("kill", before["leader"])
    until(lambda: cluster.status()["term"] > before["term"], 60, "an election")
    create("late")
    until(lambda: available() == (DEPLOYMENTS + 1) * REPLICAS, 120, "the new leader serves a new Deployment")
    now = pods()
    assert standing < now and len(now) == (DEPLOYMENTS + 1) * REPLICAS

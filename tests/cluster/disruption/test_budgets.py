"""Evictions under a PodDisruptionBudget."""
from tests.harness import until


def test_a_budget_without_a_number_allows_no_eviction(admin, namespace):
    pods = f"/api/v1/namespaces/{namespace}/pods"
    budgets = f"/apis/policy/v1/namespaces/{namespace}/poddisruptionbudgets"
    admin.post(pods, {"metadata": {"name": "a"}, "spec": {"containers": [{"name": "c", "image": "hello:1"}]}}).ok()
    admin.post(budgets, {"metadata": {"name": "all"}, "spec": {"selector": {}}}).ok()
    until(lambda: admin.get(f"{budgets}/all").ok()["status"]["currentHealthy"] == 1, 60, "the pod is counted")
    assert admin.post(f"{pods}/a/eviction", {"metadata": {"name": "a"}}).status == 429
    admin.patch(f"{budgets}/all", {"spec": {"minAvailable": 0}}).ok()
    until(lambda: admin.post(f"{pods}/a/eviction", {"metadata": {"name": "a"}}), 30, "the eviction")

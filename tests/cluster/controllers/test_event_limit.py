"""The number of Events is bounded."""
import pytest

from tests.harness import until

LIMIT = 60


def write(client, namespace, name, kind):
    client.post(f"/api/v1/namespaces/{namespace}/events",
                {"metadata": {"name": name}, "type": kind, "reason": "Test",
                 "involvedObject": {"kind": "Pod", "name": "p", "namespace": namespace}}).ok()


@pytest.mark.destructive
@pytest.mark.shape(masters=1, nodes=0, sets=(f"maxEvents={LIMIT}",))
def test_the_noisiest_namespace_loses_its_oldest_normal_events(cluster, admin, namespace):
    def names():
        return {one["metadata"]["name"] for one in admin.get("/api/v1/events").ok()["items"]}

    write(admin, "default", "quiet", "Normal")
    write(admin, namespace, "warning", "Warning")
    for number in range(300):
        write(admin, namespace, f"noise-{number}", "Normal")
    until(lambda: len(names()) == LIMIT, 60, "only as many Events as the limit are left")
    assert {"quiet", "warning", *(f"noise-{number}" for number in range(260, 300))} <= names()
    until(lambda: "Raise maxEvents" in cluster.logs(), 30, "the log says so")
    metrics = cluster.page(cluster.status()["masters"][0], "/metrics")
    assert "\ntroupe_events_deleted_early_total " in metrics
    assert "\ntroupe_events_deleted_early_total 0" not in metrics
    assert admin.delete("/api/v1/events").status == 405  # the controller's batch is nobody else's

"""Quotas, lists, watches and a node's rights among enough pods for the API to use its indexes."""
import concurrent.futures
import contextlib
import http.client
import json
from typing import Any

import pytest

from tests.harness import Client, until

pytestmark = [pytest.mark.root, pytest.mark.shape(masters=3, nodes=0)]


def pod(name: str, node: str = "", **spec: Any) -> dict[str, Any]:
    container = {"name": "c", "image": "none", "resources": {"requests": {"cpu": "10m"}}}
    return {"metadata": {"name": name, "labels": {"end": name[-1]}},
            "spec": {"containers": [container], "nodeName": node, **spec}}


def event_of(watch: http.client.HTTPResponse) -> tuple[str, str]:
    event = json.loads(watch.readline())
    return event["type"], event["object"]["metadata"].get("name")


def test_a_quota_holds_while_pods_come_and_go_on_three_masters(admin: Client, namespace: str) -> None:
    base = f"/api/v1/namespaces/{namespace}"
    admin.post(f"{base}/resourcequotas", {"metadata": {"name": "q"}, "spec": {"hard": {"cpu": "500m"}}}).ok()

    def churn(who: int) -> None:
        with contextlib.closing(admin.clone()) as client:  # the balancer spreads connections
            for i in range(15):
                made = client.post(f"{base}/pods", pod(f"p{who}-{i}"))
                assert made.status in (201, 403, 409), made
                if made and i % 3 == 0:
                    client.delete(f"{base}/pods/p{who}-{i}").ok()

    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        list(pool.map(churn, range(6)))
    left = len(admin.get(f"{base}/pods").ok()["items"])
    assert 0 < left <= 50  # deletions may be counted out only after the last create
    until(lambda: admin.get(f"{base}/resourcequotas/q").ok()["status"]["used"] == {"cpu": f"{10 * left}m"}, 60,
          "a count of the pods that are left")
    more = [admin.post(f"{base}/pods", pod(f"more-{i}")).status for i in range(left, 51)]
    assert more == [201] * (50 - left) + [403]


def test_a_node_lists_and_watches_its_pods_and_what_they_use(admin: Client, namespace: str) -> None:
    base = f"/api/v1/namespaces/{namespace}"
    admin.post("/api/v1/nodes", {"metadata": {"name": namespace}}).ok()
    node = {"Impersonate-User": f"system:node:{namespace}", "Impersonate-Group": "system:nodes"}
    for i in range(40):
        admin.post(f"{base}/pods", pod(f"p{i}")).ok()
    admin.post(f"{base}/configmaps", {"metadata": {"name": "used"}}).ok()
    own = f"/api/v1/pods?fieldSelector=spec.nodeName%3D{namespace}"
    used = f"{base}/configmaps?fieldSelector=metadata.name%3Dused"
    assert admin.get(used, headers=node).status == 403
    before = admin.get(own, headers=node).ok()
    assert before["items"] == []
    admin.post(f"{base}/pods", pod("mine", namespace, volumes=[{"name": "v", "configMap": {"name": "used"}}])).ok()
    assert [p["metadata"]["name"] for p in admin.get(own, headers=node).ok()["items"]] == ["mine"]
    sevens = admin.get(f"{base}/pods?labelSelector=end%3D7").ok()["items"]
    assert [p["metadata"]["name"] for p in sevens] == ["p17", "p27", "p37", "p7"]
    with contextlib.closing(admin.clone()) as first, contextlib.closing(admin.clone()) as second:
        pods = first.open("GET", f"{own}&watch=1&resourceVersion={before['metadata']['resourceVersion']}", headers=node)
        assert event_of(pods) == ("ADDED", "mine")
        maps = second.open("GET", f"{used}&watch=1", headers=node)
        assert event_of(maps) == ("ADDED", "used")
        admin.post(f"{base}/configmaps", {"metadata": {"name": "other"}}).ok()
        admin.patch(f"{base}/configmaps/used", {"data": {"a": "b"}}).ok()
        assert event_of(maps) == ("MODIFIED", "used")
    admin.delete(f"{base}/pods/mine?gracePeriodSeconds=0").ok()
    assert admin.get(used, headers=node).status == 403
    admin.delete(f"/api/v1/nodes/{namespace}").ok()

"""Requests that are small for what they would make the API allocate, compute or send."""
import concurrent.futures
import contextlib
import json
import time
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from tests.cluster.limits import samples
from tests.cluster.limits.observers import Capped
from tests.harness import APPLY, JSON_PATCH, STRATEGIC, YAML, Answer, Client, Cluster, until, within

pytestmark = pytest.mark.root
PATIENCE = 120  # seconds


@pytest.fixture(autouse=True)
def master(cluster: Cluster) -> Iterator[Capped]:
    row = cluster.status()["masters"][0]
    with contextlib.closing(Capped(row["name"], row["pid"], 2**30)) as process:
        yield process


@pytest.fixture
def accounts(namespace: str, tenant: Client) -> str:
    """The collection of service accounts, with one named `a`: a kind that has lists to merge, and no effect."""
    path = f"/api/v1/namespaces/{namespace}/serviceaccounts"
    tenant.post(path, {"metadata": {"name": "a"}}).ok()
    return path


def secrets(prefix: str, count: int, length: int = 0) -> list[dict[str, str]]:
    return [{"name": f"{prefix}{i}".ljust(length, "x")} for i in range(count)]


def cheaply(master: Capped, request: Callable[[], Answer]) -> Answer:
    before = master.cpu_seconds()
    answer = request()
    within(master.cpu_seconds() - before, 2, f"the master's work for {answer.asked}")
    return answer


def test_patches_cannot_grow_an_object_beyond_the_limit(tenant: Client, accounts: str) -> None:
    tenant.patch(f"{accounts}/a", {"secrets": secrets("a", 2, 2**20)}).ok()
    answer = tenant.patch(f"{accounts}/a", {"imagePullSecrets": secrets("b", 2, 2**20)})
    assert answer.status == 413 and "more than the allowed 3145728" in answer.text


def test_managed_fields_give_way_to_the_object(tenant: Client, accounts: str) -> None:
    large = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "b"}, "secrets": secrets("a", 2, 2**20)}
    assert tenant.patch(f"{accounts}/b?fieldManager=m", large, APPLY).status == 413
    answer = tenant.post(accounts, large)
    assert "managedFields" not in answer.ok()["metadata"] and "left out" in answer.headers["Warning"]
    tenant.patch(f"{accounts}/b", {"metadata": {"finalizers": ["a.b/c"]}}).ok()
    tenant.delete(f"{accounts}/b").ok()
    tenant.patch(f"{accounts}/b", {"metadata": {"finalizers": None}}).ok()
    assert tenant.get(f"{accounts}/b").status == 404


def test_defaults_are_not_made_for_endless_lists(tenant: Client, namespace: str) -> None:
    pod = {"metadata": {"name": "a"}, "spec": {"containers": [{}] * 600_000}}
    answer = tenant.post(f"/api/v1/namespaces/{namespace}/pods", pod, timeout=PATIENCE)
    assert answer.status == 413 and "objects and lists" in answer.text


def test_errors_and_warnings_are_few_and_short(tenant: Client, accounts: str) -> None:
    owners = [{**samples.VALUES["OwnerReference"](i), "controller": True} for i in range(1000)]
    answer = tenant.post(accounts, {"metadata": {"name": "b", "ownerReferences": owners}}, timeout=PATIENCE)
    assert answer.status == 422 and len(answer.body) < 2**18 and "more errors" in answer.text
    twice = ",".join(['"a":1'] * 2000)
    answer = tenant.post(accounts, '{"metadata":{"name":"b"},"' + "k" * 100_000 + '":{' + twice + "}}")
    assert answer.status == 201 and sum(map(len, answer.headers.get_all("Warning", []))) < 2**16


def test_a_json_patch_cannot_nest_without_end(tenant: Client, accounts: str) -> None:
    doublings = [{"op": "copy", "from": "/x", "path": "/x" + "/0" * (2**i - 1) + "/-"} for i in range(19)]
    answer = tenant.patch(f"{accounts}/a", [{"op": "add", "path": "/x", "value": []}, *doublings], JSON_PATCH)
    assert answer.status == 422 and "deeper than" in answer.text


@pytest.mark.parametrize("text", [
    "a: &a " + "x" * 2**20 + "\nb: [" + "*a," * 5000 + "]",
    "a: &a [0,0,0,0,0,0,0,0,0]\n" + "".join(f"{b}: &{b} [{f'*{a},' * 9}]\n" for a, b in zip("abcd", "bcde")) + "---\n",
    "a: [" + "0," * 1_500_000 + "]",
], ids=["text", "documents", "nodes"])
def test_yaml_cannot_multiply(tenant: Client, accounts: str, text: str) -> None:
    body = text * (3000 if text.endswith("---\n") else 1)
    assert tenant.post(accounts, body, YAML, timeout=PATIENCE).status in (400, 413)


def test_deep_objects_are_not_indented_without_end(tenant: Client, namespace: str) -> None:
    deep: Any = [0] * 50_000
    for _ in range(400):
        deep = [deep]
    claims = f"/apis/resource.k8s.io/v1/namespaces/{namespace}/resourceclaims"
    spec = {"devices": {"config": [{"opaque": {"driver": "a", "parameters": {"a": deep}}}]}}
    tenant.post(claims, {"metadata": {"name": "a"}, "spec": spec}).ok()
    for answer in tenant.get(f"{claims}/a?pretty=true"), tenant.get(f"{claims}/a", headers={"Accept": YAML}):
        assert len(answer.body) < 10 * 2**20 and answer.json["spec"] == spec


@pytest.mark.destructive
def test_a_node_hears_of_pods_that_together_exceed_a_frame(cluster: Cluster, tenant: Client, namespace: str) -> None:
    pods = f"/api/v1/namespaces/{namespace}/pods"
    large = samples.pod("a", nodeName="node-1")
    large["spec"]["containers"][0]["args"] = ["x" * 2_500_000]
    for name in "ab":
        tenant.post(pods, {**large, "metadata": {"name": name}}).ok()
    cluster.troupe("kill", "node-1")  # its successor is sent both at once
    tenant.post(pods, {**samples.pod("a", nodeName="node-1"), "metadata": {"name": "small"}}).ok()
    until(lambda: tenant.get(f"{pods}/small").ok()["status"]["phase"] == "Running", 40, "a small pod runs")


@pytest.mark.long
def test_long_lists_are_merged_in_linear_time(master: Capped, tenant: Client, accounts: str) -> None:
    def send(query: str, how: str, **members: Any) -> Answer:
        body = {"apiVersion": "v1", "kind": "ServiceAccount", **members}
        return cheaply(master, lambda: tenant.patch(f"{accounts}/a?{query}", body, how, timeout=PATIENCE))

    first, second = secrets("a", 20_000), secrets("b", 20_000)
    send("fieldManager=m", APPLY, secrets=first).ok()
    assert send("fieldManager=m", APPLY, secrets=second).ok()["secrets"] == second
    order = {"$setElementOrder/secrets": first + second}
    assert send("", STRATEGIC, secrets=first, **order).ok()["secrets"] == first + second
    assert send("", STRATEGIC, secrets=[{**one, "$patch": "delete"} for one in first]).ok()["secrets"] == second
    entry = {"operation": "Update", "apiVersion": "v1", "fieldsType": "FieldsV1"}
    managers = [{**entry, "manager": f"m{i}", "fieldsV1": {f"f:{i}": {}}} for i in range(20_000)]
    kept = send("", STRATEGIC, secrets=None, metadata={"managedFields": managers}).ok()["metadata"]["managedFields"]
    assert len(kept) == 10


@pytest.mark.long
def test_a_flood_of_costly_requests_holds_up_nobody_else(
        admin: Client, tenant: Client, namespace: str) -> None:
    pod = samples.pod("a", tolerations=[{"key": f"k{i}"} for i in range(40_000)])
    body = json.dumps({**pod, "metadata": {"name": "a"}}).encode()

    def costly(_: int) -> int:
        with contextlib.closing(tenant.clone()) as client:
            return client.post(f"/api/v1/namespaces/{namespace}/pods?dryRun=All", body, timeout=120).status

    with concurrent.futures.ThreadPoolExecutor(100) as threads:
        flood = [threads.submit(costly, i) for i in range(100)]
        while concurrent.futures.wait(flood, 0.1).not_done:
            began = time.monotonic()
            admin.patch(f"/api/v1/namespaces/{namespace}", {"metadata": {"annotations": {"a": str(began)}}}).ok()
            within(time.monotonic() - began, 2, "another user's write")
    assert 201 in {request.result() for request in flood} <= {201, 429, 504}


@pytest.mark.long
def test_a_watch_from_far_back_does_not_load_all_large_versions(tenant: Client, accounts: str) -> None:
    start = tenant.patch(f"{accounts}/a", {"imagePullSecrets": secrets("a", 1, 2_900_000)}).ok()["metadata"]
    for i in range(40):
        assert tenant.patch(f"{accounts}/a", {"metadata": {"labels": {"a": str(i)}}})
    with contextlib.closing(tenant.clone()) as client:
        watch = client.open("GET", f"{accounts}?watch=1&resourceVersion={start['resourceVersion']}")
        event = json.loads(watch.readline())
    assert (event["type"], event["object"].get("code")) == ("ERROR", 410)

"""No number in a priority level, and no list in a role, takes a master's memory."""
import resource

import pytest

from tests.harness import until

FLOW = "/apis/flowcontrol.apiserver.k8s.io/v1"
LARGEST = 2**31 - 1
pytestmark = [pytest.mark.destructive, pytest.mark.shape(nodes=0)]


@pytest.fixture(autouse=True)
def little_memory(cluster):
    """The master may allocate 1 GiB more than it has."""
    pid = cluster.status()["masters"][0]["pid"]
    with open(f"/proc/{pid}/status") as status:
        (kibibytes,) = [int(line.split()[1]) for line in status if line.startswith("VmData:")]
    most = (kibibytes << 10) + (1 << 30)
    resource.prlimit(pid, resource.RLIMIT_DATA, (most, most))


def level(queues):
    queuing = {"queues": queues, "handSize": 2, "queueLengthLimit": LARGEST}
    return {"metadata": {"name": "wide"}, "spec": {"type": "Limited", "limited": {
        "nominalConcurrencyShares": LARGEST, "borrowingLimitPercent": LARGEST,
        "limitResponse": {"type": "Queue", "queuing": queuing}}}}


def test_the_largest_priority_level_serves_and_a_larger_one_is_refused(admin, tenant, namespace):
    levels = f"{FLOW}/prioritylevelconfigurations"
    uid = admin.post(levels, level(10_000_000)).ok()["metadata"]["uid"]
    admin.post(f"{FLOW}/flowschemas", {"metadata": {"name": "wide"}, "spec": {
        "priorityLevelConfiguration": {"name": "wide"}, "matchingPrecedence": 2, "rules": [{
            "subjects": [{"kind": "User", "user": {"name": tenant.user}}],
            "resourceRules": [{"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"], "namespaces": ["*"]}]}]}}).ok()
    pods = f"/api/v1/namespaces/{namespace}/pods"
    until(lambda: tenant.get(pods).headers["X-Kubernetes-PF-PriorityLevel-UID"] == uid, 30, "the level serves")
    assert "must not be greater than 10000000" in admin.put(f"{levels}/wide", level(LARGEST)).text
    admin.delete(f"{levels}/wide").ok()


def test_a_role_with_a_trillion_combinations_is_refused(user, namespace):
    many = [f"a{i}" for i in range(1000)]
    answer = user(role="admin").post(f"/apis/rbac.authorization.k8s.io/v1/namespaces/{namespace}/roles", {
        "metadata": {"name": "wide"},
        "rules": [{"verbs": many, "apiGroups": many, "resources": many, "resourceNames": many}]})
    assert answer.status == 403 and "too many combinations" in answer.text

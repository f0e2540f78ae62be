"""`why` shows no Secret, and no question costs the master or other users much."""
import concurrent.futures
import json
import pathlib
import re
import resource
import subprocess
import time
import urllib.parse

import pytest

from tests.harness import TROUPE, until, within

APPLIED = "kubectl.kubernetes.io/last-applied-configuration"


def why(client, subject, field="", timeout=30):
    return client.get("/troupe/why?" + urllib.parse.urlencode({"object": subject, "field": field}), timeout=timeout)


def capped_master(cluster):
    """The master's process id. From now on its heap cannot grow by more than 1 GiB."""
    pid = cluster.status()["masters"][0]["pid"]
    most = (mebibytes(pid, "VmData") + 1024) << 20
    resource.prlimit(pid, resource.RLIMIT_DATA, (most, most))
    return pid


def mebibytes(pid, line):
    return int(re.search(line + r":\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[1]) >> 10


def test_no_field_shows_the_data_of_a_secret(cluster, admin, namespace):
    cluster.apply({"apiVersion": "v1", "kind": "Secret", "stringData": {"word": "xyzzy"}, "data": {"a": "eHl6enk="},
                   "metadata": {"name": "safe", "namespace": namespace, "annotations": {"a.io/copy": "xyzzy"}}})
    subject = f"secret/{namespace}/safe"
    said = cluster.troupe("trace", subject, "-o", "json")
    for field in ("", "data", "data.word", "metadata", "metadata.annotations", f"metadata.annotations['{APPLIED}']",
                  "metadata.managedFields", "metadata.managedFields[0].fieldsV1"):
        said += json.dumps(why(admin, subject, field).ok())
        said += subprocess.run([TROUPE, "why", subject, field, "--kubeconfig", cluster.kubeconfig],
                               capture_output=True, text=True).stdout
    assert said.count("written by kubectl") >= 2
    assert not re.findall("xyzzy|eHl6enk|f:word", said)
    assert why(admin, f"secret/{namespace}/save").ok()["change"] == ["there is safe"]


@pytest.mark.destructive
@pytest.mark.shape(nodes=0)
def test_owners_in_a_circle_are_followed_once(cluster, tenant, namespace):
    capped_master(cluster)
    sets = f"/apis/apps/v1/namespaces/{namespace}/replicasets"
    made = tenant.post(sets, {"metadata": {"name": "r"}, "spec": {
        "replicas": 0, "selector": {"matchLabels": {"a": "b"}},
        "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}}).ok()
    tenant.patch(f"{sets}/r", {"metadata": {"ownerReferences": [
        {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "r", "uid": made["metadata"]["uid"],
         "controller": True}]}}).ok()
    answer = why(tenant, f"replicaset/{namespace}/r", "spec.replicas").ok()
    assert answer["situation"] == "field-written" and len(answer["evidence"]) == 1


@pytest.mark.destructive
@pytest.mark.shape(nodes=0)
def test_large_objects_cost_one_user_a_short_answer_and_others_nothing(cluster, admin, tenant, namespace):
    home = f"/api/v1/namespaces/{namespace}"
    until(lambda: admin.get(f"{home}/serviceaccounts/default").ok(), 30, "the namespace takes pods")
    tenant.post(f"{home}/services", {"metadata": {"name": "web"},
                                     "spec": {"selector": {"a": "b"}, "ports": [{"port": 80}]}}).ok()
    for n in range(12):
        tenant.post(f"{home}/configmaps", {"metadata": {"name": f"c{n}"},
                                           "data": {f"k{i}": "" for i in range(40_000)}}, timeout=120).ok()
    for n in range(8):
        tenant.post(f"{home}/pods", {"metadata": {"name": f"p{n}"}, "spec": {
            "schedulerName": "none", "containers": [{"name": "c", "image": "i", "args": ["a"] * 300_000}]}},
            timeout=120).ok()
    pid = capped_master(cluster)
    pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")  # the peak starts again from here
    before = mebibytes(pid, "VmRSS")
    subjects = [f"configmap/{namespace}/c", f"service/{namespace}/web"] * 4
    with concurrent.futures.ThreadPoolExecutor(len(subjects)) as pool:
        asked = [pool.submit(why, tenant.clone(), subject, timeout=200) for subject in subjects]
        concurrent.futures.wait(asked, return_when=concurrent.futures.FIRST_COMPLETED)
        began = time.monotonic()
        assert why(admin, "service/default/kubernetes").ok()["known"]
        within(time.monotonic() - began, 2, "another user's question")
        waited_for_none = sum(not one.done() for one in asked) > 0
        missing, service = [one.result().ok() for one in asked][:2]
    assert mebibytes(pid, "VmHWM") - before < 150
    assert waited_for_none
    assert "there is c0" in missing["change"][0] and not missing["cutShort"]
    assert service["cutShort"] and service["unread"][0].startswith("pods: ")

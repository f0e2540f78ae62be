"""Pods, their templates, ConfigMaps and Secrets: what needs no real container."""
import contextlib
import http.client
import json
from typing import Any

from cluster import expect, until
from conformance_parts.asking import MERGE, Asking

Tree = dict[str, Any]
SPEC: Tree = {"containers": [{"name": "a", "image": "hello:1"}]}
DATA = {"data": {"key": "b2xk"}}


def is_running(pod: Tree) -> bool:
    return pod["status"]["phase"] == "Running"


def running(a: Asking, **metadata: Any) -> str:
    """Its path."""
    a.post(f"{a.space}/pods", {"metadata": {"name": "p", **metadata}, "spec": SPEC})
    until(lambda: is_running(a.get(f"{a.space}/pods/p")), 60, "it runs")
    return f"{a.space}/pods/p"


def observed(a: Asking, path: str, generation: int) -> None:
    expect(a.get(path)["metadata"]["generation"] == generation, f"generation {generation}")
    until(lambda: a.get(path)["status"]["observedGeneration"] == generation, 60, "the node has seen it")


def n31_and_32_33_podtemplates(a: Asking) -> None:
    a.eight_verbs(f"{a.space}/podtemplates", {"template": {"spec": SPEC}}, "/api/v1/podtemplates")


def n34_generation_delete(a: Asking) -> None:
    path = running(a, generation=100)
    observed(a, path, 1)
    ending = a.delete(path, {"gracePeriodSeconds": 60})["metadata"]
    expect(ending["generation"] == 2 and ending["deletionTimestamp"], str(ending))


def n35_generation_500(a: Asking) -> None:
    path = running(a)
    host, port = a.cluster.endpoint()
    with contextlib.closing(http.client.HTTPSConnection(host, port, context=a.cluster.admin_tls(), timeout=60)) as line:
        for i in range(499):
            line.request("PATCH", path, json.dumps({"spec": {"activeDeadlineSeconds": 5000 - i}}), {"Content-Type": MERGE})
            answer = json.load(line.getresponse())
            expect(answer["kind"] == "Pod", str(answer))
    observed(a, path, 500)


def n36_generation_updates(a: Asking) -> None:
    path = running(a)
    tolerations = [*a.get(path)["spec"]["tolerations"], {"key": "more", "operator": "Exists"}]
    for generation, change in ((1, {}), (1, {"metadata": {"labels": {"a": "b"}}}), (2, {"spec": {"tolerations": tolerations}}),
                               (3, {"spec": {"activeDeadlineSeconds": 5000}}), (4, {"spec": {"containers": [{"name": "a", "image": "hello:2"}]}})):
        a.patch(path, change, "application/strategic-merge-patch+json")
        observed(a, path, generation)


def n37_qos(a: Asking) -> None:
    amounts = {"cpu": "10m", "memory": "10Mi"}
    spec = {"containers": [{**SPEC["containers"][0], "resources": {"requests": amounts, "limits": amounts}}]}
    expect(a.post(f"{a.space}/pods", {"metadata": {"name": "p"}, "spec": spec})["status"]["qosClass"] == "Guaranteed", "its class")


def n39_and_40_42_pods(a: Asking) -> None:
    a.eight_verbs(f"{a.space}/pods", {"spec": SPEC}, "/api/v1/pods")


def n44_and_45_status(a: Asking) -> None:
    path = running(a)
    expect(a.patch(f"{path}/status", {"status": {"message": "m", "reason": "R"}})["status"]["reason"] == "R", "patched")
    now = a.get(path)
    del now["metadata"]["resourceVersion"]
    now["status"]["conditions"] = [{"type": "Ready", "status": "False"}]
    expect(a.put(f"{path}/status", now)["status"]["conditions"][0]["status"] == "False", "updated")


def n65_sysctl_invalid(a: Asking) -> None:
    sysctls = [{"name": name, "value": "1"} for name in ("foo-", "kernel.shmmax", "bar..")]
    said = a.ask("POST", f"{a.space}/pods", {"metadata": {"name": "p"}, "spec": {**SPEC, "securityContext": {"sysctls": sysctls}}}, 422)["message"]
    expect([one["name"] in said for one in sysctls] == [True, False, True], said)


def n70_and_82_empty_key(a: Asking) -> None:
    for kind in ("configmaps", "secrets"):
        a.refused(422, "data", "POST", f"{a.space}/{kind}", {"metadata": {"name": "x"}, "data": {"": "b2xk"}})
        a.gone(f"{a.space}/{kind}/x")


def n71_and_83_lifecycle(a: Asking) -> None:
    for kind in ("configmaps", "secrets"):
        a.eight_verbs(f"{a.space}/{kind}", DATA, f"/api/v1/{kind}")


def n72_and_96_106_update_and_immutable(a: Asking) -> None:
    for kind in ("configmaps", "secrets"):
        path = f"{a.space}/{kind}/x"
        a.put(path, {**a.post(f"{a.space}/{kind}", {"metadata": {"name": "x"}, **DATA}), "data": {"other": "bmV3"}, "immutable": True})
        expect(a.get(path)["data"] == {"other": "bmV3"}, "nothing of the old")
        for change in (DATA, {"immutable": False}):
            a.refused(422, "immutable", "PATCH", path, change, MERGE)
        a.patch(path, {"metadata": {"labels": {"a": "b"}}})
        a.delete(path)

"""ResourceQuota and LimitRange."""
from cluster import expect, until


def pod(name, requests=None, limits=None, **spec):
    resources = {k: v for k, v in (("requests", requests), ("limits", limits)) if v}
    return {"metadata": {"name": name}, "spec": {"containers": [{"name": "a", "image": "hello:1", "resources": resources}], **spec}}


def quota(a, name, hard, **spec):
    a.post(f"{a.space}/resourcequotas", {"metadata": {"name": name, "labels": {"test": a.name}}, "spec": {"hard": hard, **spec}})


def used(a, wanted, name="q"):
    """The quota says so soon, of these resources."""
    def now():
        got = a.get(f"{a.space}/resourcequotas/{name}").get("status", {}).get("used", {})
        expect(all(got.get(k) == v for k, v in wanted.items()), f"{name}: {got}")
        return True
    until(now, 20, f"used: {wanted}")


def follows(a, resource, collection, body, named="x"):
    """`used` goes up by one with a new object, and down when it is deleted."""
    quota(a, "q", {resource: "5"})
    used(a, {resource: "0"}) if resource not in ("configmaps", "secrets") else None
    before = int(a.get(f"{a.space}/resourcequotas/q")["status"]["used"][resource])
    a.post(collection, {"metadata": {"name": named}, **body})
    used(a, {resource: str(before + 1)})
    a.delete(f"{collection}/{named}")
    used(a, {resource: str(before)})


def n292_status(a):
    hard = {"cpu": "500m", "memory": "500Mi"}
    quota(a, "q", hard)
    path = f"{a.space}/resourcequotas/q"
    until(lambda: a.get(path)["status"].get("hard") == hard, 10, "status.hard follows the spec")
    expect(a.patch(path + "/status", {"status": {"hard": {"cpu": "1"}}})["status"]["hard"]["cpu"] == "1", "PATCH is kept")
    got = a.update(path + "/status", lambda now: now["status"]["hard"].update(cpu="2"))
    expect(got["status"]["hard"]["cpu"] == "2" and got["spec"]["hard"] == hard, "PUT is kept, the spec stays")


def n293_update_delete(a):
    quota(a, "q", {"cpu": "1", "memory": "500Mi"})
    path = f"{a.space}/resourcequotas/q"
    a.update(path, lambda now: now["spec"].update(hard={"cpu": "2", "memory": "1Gi"}))
    expect(a.get(path)["spec"]["hard"] == {"cpu": "2", "memory": "1Gi"}, "both are new")
    a.delete(path)
    a.gone(path)


def n294_configmap(a):
    until(lambda: a.get(f"{a.space}/configmaps/kube-root-ca.crt"), 20, "the ConfigMap that every namespace gets")
    follows(a, "configmaps", f"{a.space}/configmaps", {})


def n295_pod(a):
    device = "example.com/device"
    quota(a, "q", {"pods": "5", "cpu": "1", "memory": "500Mi", "ephemeral-storage": "50Gi", f"requests.{device}": "3"})
    asks = {"cpu": "500m", "memory": "252Mi", "ephemeral-storage": "30Gi", device: "2"}
    a.post(f"{a.space}/pods", pod("fits", asks, {device: "2"}))
    used(a, {"pods": "1", "cpu": "500m", "memory": "252Mi", "ephemeral-storage": "30Gi", f"requests.{device}": "2"})
    for name, more in (("cpu", {"cpu": "600m", "memory": "100Mi", "ephemeral-storage": "1Gi"}), (device, {**asks, "memory": "1Mi", "ephemeral-storage": "1Gi"})):
        a.refused(403, "exceeded quota", "POST", f"{a.space}/pods", pod("too-much", more, {device: "2"} if name == device else None))
    now = a.get(f"{a.space}/pods/fits")
    del now["metadata"]["resourceVersion"]  # scheduler and node are writing it
    now["spec"]["containers"][0]["resources"]["requests"]["cpu"] = "100m"
    a.refused(422, "", "PUT", f"{a.space}/pods/fits", now)
    a.delete(f"{a.space}/pods/fits?gracePeriodSeconds=0")
    used(a, {"pods": "0", "cpu": "0", "memory": "0", "ephemeral-storage": "0", f"requests.{device}": "0"})


def template():
    return {"selector": {"matchLabels": {"a": "b"}}, "replicas": 0,
            "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "a", "image": "hello:1"}]}}}


def n296_replicaset(a):
    follows(a, "count/replicasets.apps", a.of("apps/v1") + "/replicasets", {"spec": template()})


def n297_rc(a):
    follows(a, "replicationcontrollers", f"{a.space}/replicationcontrollers", {"spec": {**template(), "selector": {"a": "b"}}})


def n298_secret(a):
    follows(a, "secrets", f"{a.space}/secrets", {"stringData": {"a": "b"}})


def n299_service(a):
    quota(a, "q", {"services": "2", "services.nodeports": "1", "services.loadbalancers": "1"})
    for name, kind in (("c", "ClusterIP"), ("n", "NodePort")):
        a.post(f"{a.space}/services", {"metadata": {"name": name}, "spec": {"type": kind, "ports": [{"port": 80}]}})
    used(a, {"services": "2", "services.nodeports": "1", "services.loadbalancers": "0"})
    a.refused(403, "exceeded quota", "POST", f"{a.space}/services", {"metadata": {"name": "l"}, "spec": {"type": "LoadBalancer", "ports": [{"port": 80}]}})
    for name in ("c", "n"):
        a.delete(f"{a.space}/services/{name}")
    used(a, {"services": "0", "services.nodeports": "0"})


def n300_prompt_status(a):
    quota(a, "q", {"resourcequotas": "1"})
    used(a, {"resourcequotas": "1"})
    expect(a.get(f"{a.space}/resourcequotas/q")["status"]["hard"] == {"resourcequotas": "1"}, "hard as in the spec")


def n301_lifecycle(a):
    quota(a, "q", {"pods": "1"})
    expect(len(a.list("/api/v1/resourcequotas", f"test={a.name}")["items"]) == 1, "found over all namespaces")
    a.patch(f"{a.space}/resourcequotas/q", {"spec": {"hard": {"pods": "2"}}})
    expect(a.get(f"{a.space}/resourcequotas/q")["spec"]["hard"] == {"pods": "2"}, "patched")
    a.delete(f"{a.space}/resourcequotas?labelSelector=test%3D{a.name}")
    a.gone(f"{a.space}/resourcequotas/q")


def by_scope(a, scopes, first, second):
    """Each pod counts in the quota of its scope only, and deletion frees both."""
    for name, scope in scopes.items():
        quota(a, name, {"pods": "5"}, scopes=[scope])
    for name, body, other in ((*first, second[0]), (*second, first[0])):
        a.post(f"{a.space}/pods", body)
        used(a, {"pods": "1"}, name)
        used(a, {"pods": "0"}, other)
        a.delete(f"{a.space}/pods/{body['metadata']['name']}?gracePeriodSeconds=0")
        used(a, {"pods": "0"}, name)


def n302_besteffort(a):
    amounts = {"cpu": "100m", "memory": "10Mi"}
    by_scope(a, {"best": "BestEffort", "not-best": "NotBestEffort"}, ("best", pod("plain")), ("not-best", pod("asks", amounts, amounts)))


def n303_terminating(a):
    by_scope(a, {"ends": "Terminating", "stays": "NotTerminating"}, ("stays", pod("plain")), ("ends", pod("short", activeDeadlineSeconds=3600)))


def n304_limitrange(a):
    path = f"{a.space}/limitranges"
    limit = {"type": "Container", "min": {"cpu": "50m"}, "max": {"cpu": "500m"}, "default": {"cpu": "300m"}, "defaultRequest": {"cpu": "100m"}}
    a.post(path, {"metadata": {"name": "l"}, "spec": {"limits": [limit]}})

    def made(name, *resources):
        return a.post(f"{a.space}/pods", pod(name, *resources))["spec"]["containers"][0]["resources"]
    expect(made("plain") == {"requests": {"cpu": "100m"}, "limits": {"cpu": "300m"}}, "defaults")
    expect(made("partly", {"cpu": "200m"}) == {"requests": {"cpu": "200m"}, "limits": {"cpu": "300m"}}, "filled up")
    a.refused(403, "minimum cpu usage", "POST", f"{a.space}/pods", pod("small", {"cpu": "10m"}))
    a.refused(403, "maximum cpu usage", "POST", f"{a.space}/pods", pod("big", None, {"cpu": "600m"}))
    a.patch(f"{path}/l", {"spec": {"limits": [{**limit, "min": {"cpu": "9m"}}]}})
    made("small", {"cpu": "10m"})


def n305_limitrange_deletecollection(a):
    limits = {"limits": [{"type": "Container", "max": {"cpu": "1"}}]}
    other = type(a)(a.cluster, a.name + "-other")
    for where in (a, other):
        where.post(f"{where.space}/limitranges", {"metadata": {"name": "l", "labels": {"test": a.name}}, "spec": limits})
    expect(len(a.list("/api/v1/limitranges", f"test={a.name}")["items"]) == 2, "two over all namespaces")
    a.patch(f"{a.space}/limitranges/l", {"metadata": {"labels": {"patched": "yes"}}})
    a.delete(f"{a.space}/limitranges?labelSelector=test%3D{a.name}")
    expect([o["metadata"]["namespace"] for o in a.list("/api/v1/limitranges", f"test={a.name}")["items"]] == [other.name], "the other one is left")

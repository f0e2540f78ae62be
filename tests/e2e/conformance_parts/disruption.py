"""PodDisruptionBudgets and eviction."""
from cluster import expect, until

PODS = {"selector": {"matchLabels": {"app": "web"}}}


def budgets(a):
    return a.of("policy/v1") + "/poddisruptionbudgets"


def running(a, count):
    for i in range(count):
        a.post(f"{a.space}/pods", {"metadata": {"name": f"p{i}", "labels": {"app": "web"}}, "spec": {"containers": [{"name": "a", "image": "hello:1"}]}})
    until(lambda: all(p["status"].get("phase") == "Running" for p in a.get(f"{a.space}/pods")["items"]), 60, "the pods run")


def n229_list_deletecollection(a):
    other = type(a)(a.cluster, a.name + "-other")
    for where in (a, other):
        where.post(budgets(where), {"metadata": {"name": "b", "labels": {"test": a.name}}, "spec": {**PODS, "minAvailable": 1}})
    everywhere = "/apis/policy/v1/poddisruptionbudgets"
    expect(len(a.list(everywhere, f"test={a.name}")["items"]) == 2, "two over all namespaces")
    a.delete(f"{budgets(a)}?labelSelector=test%3D{a.name}")
    expect([o["metadata"]["namespace"] for o in a.list(everywhere, f"test={a.name}")["items"]] == [other.name], "the other one is left")


def n230_block_eviction(a):
    running(a, 1)
    a.post(budgets(a), {"metadata": {"name": "b"}, "spec": {**PODS, "minAvailable": 1}})
    until(lambda: a.get(f"{budgets(a)}/b").get("status", {}).get("currentHealthy") == 1, 20, "the pod is counted")
    eviction = {"metadata": {"name": "p0"}}  # the server knows what kind it expects
    a.refused(429, "disruption budget", "POST", f"{a.space}/pods/p0/eviction", eviction)
    a.patch(f"{budgets(a)}/b", {"spec": {"minAvailable": 0}})
    until(lambda: a.plain.ask("POST", f"{a.space}/pods/p0/eviction", '{"metadata":{"name":"p0"}}')[0] == 201, 20, "it is evicted")


def n231_crud(a):
    path = f"{budgets(a)}/b"
    a.post(budgets(a), {"metadata": {"name": "b"}, "spec": {**PODS, "minAvailable": 1}})
    a.update(path, lambda now: now["spec"].update(minAvailable=2))
    expect(a.get(path)["spec"]["minAvailable"] == 2, "updated")
    a.patch(path, {"spec": {"minAvailable": "50%"}})
    expect(a.get(path)["spec"]["minAvailable"] == "50%", "patched")
    a.delete(path)
    a.gone(path)


def n232_status_observed(a):
    running(a, 3)
    a.post(budgets(a), {"metadata": {"name": "b"}, "spec": {**PODS, "minAvailable": 1}})
    status = until(lambda: (s := a.get(f"{budgets(a)}/b").get("status", {})).get("disruptionsAllowed", 0) > 0 and s, 20, "disruptions are allowed")
    expect(status["currentHealthy"] == status["expectedPods"] == 3 and status["observedGeneration"] == 1, status)


def n233_status_patch(a):
    path = f"{budgets(a)}/b"
    a.post(budgets(a), {"metadata": {"name": "b"}, "spec": {**PODS, "minAvailable": 1}})
    until(lambda: a.get(path).get("status", {}).get("observedGeneration") == 1, 20, "the controller has seen it")
    gone = {"disruptedPods": {"gone": "2030-01-01T00:00:00Z"}}
    expect("gone" in a.patch(path + "/status", {"status": gone})["status"]["disruptedPods"], "patched")
    got = a.update(path + "/status", lambda now: now["status"].update(disruptedPods={"other": "2030-01-01T00:00:00Z"}))
    expect("other" in got["status"]["disruptedPods"], "updated")

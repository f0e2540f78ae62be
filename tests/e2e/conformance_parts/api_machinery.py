"""Discovery, lists, watches, validation, priority and fairness."""
import json
import re

from cluster import expect
from extensions import Extension

FLOW = "flowcontrol.apiserver.k8s.io/v1"
DEPLOYMENT = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "d"},
              "spec": {"selector": {"matchLabels": {"a": "b"}},
                       "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "a", "image": "hello:1"}]}}}}


def n306_flowschema_api(a):
    a.served(FLOW, "flowschemas", "flowschemas/status")
    path = f"/apis/{FLOW}/flowschemas"
    body = {"spec": {"matchingPrecedence": 10000, "priorityLevelConfiguration": {"name": "global-default"}}}
    a.eight_verbs(path, body)
    a.post(path, {"metadata": {"name": "n306"}, **body})
    condition = {"type": "Dangling", "status": "False", "reason": "Test", "message": "patched", "lastTransitionTime": None}
    a.patch(f"{path}/n306/status", {"status": {"conditions": [condition]}})
    a.delete(f"{path}/n306")


def n307_prioritylevel_api(a):
    a.served(FLOW, "prioritylevelconfigurations", "prioritylevelconfigurations/status")
    a.eight_verbs(f"/apis/{FLOW}/prioritylevelconfigurations",
                  {"spec": {"type": "Limited", "limited": {"nominalConcurrencyShares": 2, "limitResponse": {"type": "Reject"}}}})


def aggregated(a, path):
    a.plain.fields = {"Accept": "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"}
    answer = a.get(path)
    a.plain.fields = {}
    expect(answer["kind"] == "APIGroupDiscoveryList", f"{path}: {answer['kind']}")
    return {(group["metadata"].get("name", ""), version["version"], r["resource"]): r["verbs"]
            for group in answer["items"] for version in group["versions"] for r in version["resources"]}


def n308_aggregated_discovery(a):
    found = a.cluster.kubectl("api-resources", "--verbs=list,watch,patch", "-o", "name").split()
    expect({"pods", "deployments.apps"} <= set(found), found)


def n309_aggregated_discovery_crd(a):
    with Extension(a) as x:
        x.define()
        row = a.cluster.kubectl("api-resources", "--api-group", x.group, "--no-headers").split()
        expect(row == ["things", x.group + "/v2", "true", "Thing"], row)


def n310_aggregated_discovery_accept(a):
    expect("watch" in aggregated(a, "/api")["", "v1", "pods"], "pods")
    expect("patch" in aggregated(a, "/apis")["apps", "v1", "deployments"], "deployments")


def n311_aggregated_discovery_accept_crd(a):
    with Extension(a) as x:
        x.define()
        expect("watch" in aggregated(a, "/apis")[x.group, "v1", "things"], "things")


def n313_discovery_resources(a):
    for group in a.get("/apis")["groups"]:
        for version in group["versions"]:
            found = a.get("/apis/" + version["groupVersion"])
            expect(found["groupVersion"] == version["groupVersion"] and found["resources"], f"{version}: {found}")


def n314_discovery_preferred(a):
    for group in a.get("/apis")["groups"]:
        expect(group["preferredVersion"] in group["versions"], group)


def strict(a, body, *words):
    code, text = a.plain.text("POST", a.of("apps/v1") + "/deployments?fieldValidation=Strict", body)
    expect(code == 400 and all(w in text for w in ("strict decoding error", *words)), f"{code} {text[:400]}")


def n319_validation_typed(a):
    text = json.dumps({**DEPLOYMENT, "spec": {**DEPLOYMENT["spec"], "unknown": 1}})
    strict(a, text.replace('"selector"', '"paused": true, "paused": false, "selector"'), "unknown field", "duplicate field")


def n321_validation_typed_metadata(a):
    strict(a, json.dumps({**DEPLOYMENT, "metadata": {"name": "d", "unknownMeta": "x"}}), "metadata.unknownMeta")


def n322_chunks(a):
    path = f"{a.space}/podtemplates"
    for i in range(400):
        a.post(path, {"metadata": {"name": f"t{i:04}"}, "template": {"spec": {"containers": [{"name": "a", "image": "hello:1"}]}}})
    seen, versions, token = [], set(), ""
    while True:
        page = a.list(path, limit=17, **{"continue": token})
        versions.add(page["metadata"]["resourceVersion"])
        seen += [o["metadata"]["name"] for o in page["items"]]
        expect(len(page["items"]) <= 17, "no page is longer")
        token = page["metadata"].get("continue", "")
        expect(page["metadata"].get("remainingItemCount", 0) == 400 - len(seen), "what remains is said")
        if not token:
            break
    expect(seen == [f"t{i:04}" for i in range(400)] and len(versions) == 1, f"all, of one version: {len(seen)} {versions}")
    expect(len(a.get(path)["items"]) == 400, "all at once")


def changed_twice(a):
    """A ConfigMap's versions: made, changed, changed; then it is deleted."""
    path = f"{a.space}/configmaps"
    versions = [a.post(path, {"metadata": {"name": "m", "labels": {"watch": "a"}}})["metadata"]["resourceVersion"]]
    versions += [a.patch(f"{path}/m", {"data": {"n": str(n)}})["metadata"]["resourceVersion"] for n in (1, 2)]
    a.delete(f"{path}/m")
    return path, versions


def n326_watch_restart(a):
    path, versions = changed_twice(a)
    events = a.events(path, versions[0], "watch=a")
    expect(events == [("MODIFIED", "m"), ("MODIFIED", "m"), ("DELETED", "m")], events)


def n327_watch_from_version(a):
    path, versions = changed_twice(a)
    events = a.events(path, versions[1], "watch=a")
    expect(events == [("MODIFIED", "m"), ("DELETED", "m")], events)


def n328_watch_selectors(a):
    path = f"{a.space}/configmaps"
    start = a.get(path)["metadata"]["resourceVersion"]
    for name in ("a", "b"):
        a.post(path, {"metadata": {"name": name, "labels": {"watch": name}}})
        a.patch(f"{path}/{name}", {"data": {"n": "1"}})
        a.delete(f"{path}/{name}")

    def life(name):
        return [(what, name) for what in ("ADDED", "MODIFIED", "DELETED")]
    for labels, wanted in (("watch=a", life("a")), ("watch=b", life("b")), ("watch in (a,b)", life("a") + life("b"))):
        events = a.events(path, start, labels)
        expect(events == wanted, f"{labels}: {events}")


def n329_watch_label_change(a):
    path = f"{a.space}/configmaps"
    start = a.post(path, {"metadata": {"name": "m", "labels": {"watch": "a"}}})["metadata"]["resourceVersion"]
    for change in ({"metadata": {"labels": {"watch": "b"}}}, {"data": {"n": "1"}}, {"metadata": {"labels": {"watch": "a"}}}):
        a.patch(f"{path}/m", change)
    a.delete(f"{path}/m")
    events = a.events(path, start, "watch=a")
    expect(events == [("DELETED", "m"), ("ADDED", "m"), ("DELETED", "m")], events)


def n331_version(a):
    version = a.get("/version")
    expect(all(re.fullmatch(r"\d+\+?", version[part]) for part in ("major", "minor")), version)

"""Admission webhooks, conversion webhooks and aggregated APIs, with a server in this process."""
import json
from typing import Any

from cluster import expect, until
from conformance_parts.asking import MERGE, Asking
from extensions import API_SERVICES, DEFINITIONS, REGISTRATION, Extension, Tree, add, allow, convert_things, deny, named, pod, rule
from flunders import Flunders

FRESH = {"metadata": {"generateName": "c-"}, "data": {"start": "yes"}}


def acts(x: Extension) -> bool:
    """Whether a new ConfigMap is refused or changed."""
    code, answer = x.a.plain.ask("POST", x.maps, json.dumps(FRESH))
    expect(code in (201, 403), answer)
    return code == 403 or "added" in answer["data"]


def acting(x: Extension, kind: str, **more: Any) -> Tree:
    return x.hook(lambda _: add({"/data/added": "yes"}) if kind == "mutating" else deny("no"), **more)


def no_marks(request: Tree) -> Tree:
    return deny("it is marked") if "marked" in json.dumps(request["object"] or request["oldObject"]) else allow()


def n312_aggregator_sample_apiserver(a: Asking) -> None:
    with Extension(a) as x:
        kept = Flunders(x)
        local = x.make(API_SERVICES, named("v1.local.example.com", spec={"group": "local.example.com", "version": "v1",
                                                                         "groupPriorityMinimum": 1, "versionPriority": 1}))
        for path in kept.service, local:
            until(lambda: a.get(path)["status"]["conditions"][0]["status"] == "True", 30, f"{path} is available")
        a.post(a.of(x.group + "/v1") + "/flunders", named("one", apiVersion=x.group + "/v1", kind="Flunder"))
        expect(a.cluster.get("flunders", "-n", a.name)["items"][0]["metadata"]["name"] == "one", "kubectl lists it")
        a.cluster.kubectl("delete", "flunders", "one", "-n", a.name, "--wait=false")
        expect(not kept.objects, "deleted")


def n346_conversion_mixed_list(a: Asking) -> None:
    with Extension(a) as x:
        v1, v2 = x.define(convert_things)
        a.post(v1, named("a", spec={"address": "a:1"}))
        x.store_v2()
        a.post(v1, named("b", spec={"address": "b:2"}))
        expect([t["spec"] for t in a.get(v2)["items"]] == [{"host": "a", "port": "1"}, {"host": "b", "port": "2"}], "in v2")
        expect([t["spec"] for t in a.get(v1)["items"]] == [{"address": "a:1"}, {"address": "b:2"}], "in v1")


def n347_conversion_v1_v2(a: Asking) -> None:
    with Extension(a) as x:
        v1, v2 = x.define(convert_things)
        made = a.post(v1, named("a", spec={"address": "a:1"}))
        expect(a.get(v2 + "/a") == {**made, "apiVersion": x.group + "/v2", "spec": {"host": "a", "port": "1"}}, "converted")


def n354_selectable_fields(a: Asking) -> None:
    with Extension(a) as x:
        v1, v2 = x.define(convert_things)
        start = a.get(v1)["metadata"]["resourceVersion"]
        for name in "ab":
            a.post(v1, named(name, spec={"address": name + ":1"}))
        chosen = v2 + "?fieldSelector=spec.host%3Da"
        expect([t["metadata"]["name"] for t in a.get(chosen)["items"]] == ["a"], "listed")
        for name, address in ("a", "a:2"), ("a", "c:2"), ("b", "a:3"):
            a.patch(f"{v1}/{name}", {"spec": {"address": address}})
        with x.open(f"{chosen}&watch=1&resourceVersion={start}") as watch:
            seen = [(e["type"], e["object"]["spec"]["port"]) for e in (json.loads(watch.readline()) for _ in range(4))]
        expect(seen == [("ADDED", "1"), ("MODIFIED", "2"), ("DELETED", "2"), ("ADDED", "3")], seen)
        a.delete(chosen)
        expect([t["metadata"]["name"] for t in a.get(v1)["items"]] == ["a"], "deleted by a field")


def n364_mutating_list_deletecollection(a: Asking, kind: str = "mutating") -> None:
    with Extension(a) as x:
        for _ in range(10):
            x.configure(kind, acting(x, kind))
        labelled = f"{REGISTRATION}/{kind}webhookconfigurations?labelSelector=test%3D{a.name}"
        expect(len(a.get(labelled)["items"]) == 10 and acts(x) and len(x.asked) == 10, "each is asked once")
        a.delete(labelled)
        expect(not acts(x), "none is left")


def n365_validating_list_deletecollection(a: Asking) -> None:
    n364_mutating_list_deletecollection(a, "validating")


def n366_mutating_update_patch(a: Asking, kind: str = "mutating") -> None:
    with Extension(a) as x:
        hook = acting(x, kind)
        path = x.configure(kind, hook)
        expect(acts(x), "at first")
        a.put(path, {**a.get(path), "webhooks": [{**hook, "rules": rule("configmaps", "UPDATE")}]})
        expect(not acts(x), "updated")
        a.patch(path, {"webhooks": [hook]})
        expect(acts(x), "patched")


def n367_validating_update_patch(a: Asking) -> None:
    n366_mutating_update_patch(a, "validating")


def n370_deny_attach(a: Asking) -> None:
    with Extension(a) as x:
        a.post(a.space + "/pods", pod("p"))
        until(lambda: a.get(a.space + "/pods/p")["status"]["phase"] == "Running", 30, "the pod runs")
        x.configure("validating", x.hook(lambda _: deny("nobody attaches"), rules=rule("pods/attach", "CONNECT")))
        done = a.cluster.try_kubectl("attach", "p", "-n", a.name)
        expect(not done and "nobody attaches" in done.err, done.err)
        expect(x.asked[0]["object"] == {"apiVersion": "v1", "kind": "PodAttachOptions", "container": "a", "stdout": True, "stderr": True}, x.asked)


def n371_deny_cr(a: Asking) -> None:
    with Extension(a) as x:
        things, _ = x.define()
        a.post(things, named("marked"))
        x.configure("validating", x.hook(no_marks, rules=rule("things", "*", x.group)))
        a.post(things, named("fine"))
        a.refused(403, "it is marked", "POST", things, named("marked-too"))
        a.refused(403, "it is marked", "PATCH", things + "/fine", {"spec": {"note": "marked"}}, MERGE)
        a.refused(403, "it is marked", "DELETE", things + "/marked")
        a.delete(things + "/fine")


def n372_deny_pod_configmap(a: Asking) -> None:
    with Extension(a) as x:
        x.configure("validating", x.hook(no_marks, rules=rule("pods configmaps", "CREATE UPDATE")))
        a.post(x.maps, named("fine"))
        a.refused(403, "denied the request: it is marked", "POST", a.space + "/pods", pod("marked"))
        for method, path, kind in ("POST", "", "application/json"), ("PUT", "/fine", "application/json"), ("PATCH", "/fine", MERGE):
            a.refused(403, "it is marked", method, x.maps + path, named("fine" if path else "new", data={"is": "marked"}), kind)
        a.post("/api/v1/namespaces/default/configmaps?dryRun=All", named("marked"))
        x.configure("validating", x.hook(x.hang, rules=rule("pods"), timeoutSeconds=1))
        a.refused(500, "context deadline exceeded", "POST", a.space + "/pods", pod("p"))


def n373_deny_crd(a: Asking) -> None:
    with Extension(a) as x:
        x.configure("validating", x.hook(lambda _: deny("no new kinds"), rules=rule("customresourcedefinitions", group="*")))
        a.refused(403, "no new kinds", "POST", DEFINITIONS, x.definition())


def n374_timeout(a: Asking) -> None:
    with Extension(a) as x:
        x.configure("validating", x.hook(x.hang, timeoutSeconds=1))
        a.refused(500, "?timeout=1s", "POST", x.maps, FRESH)
        x.clear()
        x.configure("validating", x.hook(x.hang, timeoutSeconds=1, failurePolicy="Ignore"), x.hook(lambda _: allow(slow=x.over.wait(1.2))))
        a.post(x.maps, FRESH)


def n376_mutate_configmap_ordered(a: Asking) -> None:
    def stage(needs: str, adds: str) -> Tree:
        return x.hook(lambda r: add({"/data/" + adds: "yes"}) if needs in r["object"]["data"] else allow())
    with Extension(a) as x:
        x.configure("mutating", stage("start", "first"), stage("first", "second"))
        expect(set(a.post(x.maps, FRESH)["data"]) == {"start", "first", "second"}, "all three")


def n377_mutate_cr(a: Asking, patch: Tree = {"/spec/note": "seen"}) -> None:
    with Extension(a) as x:
        things, _ = x.define()
        x.configure("mutating", x.hook(lambda _: add(patch), rules=rule("things", group=x.group)))
        a.post(things, named("a", spec={}))
        expect(a.get(things + "/a")["spec"] == {"note": "seen"}, "stored")


def n378_mutate_cr_other_storage_version(a: Asking) -> None:
    with Extension(a) as x:
        v1, v2 = x.define()
        x.configure("mutating", x.hook(lambda r: add({"/spec/note": r["operation"]}), rules=rule("things", "CREATE UPDATE", x.group)))
        a.post(v1, named("a", spec={}))
        x.store_v2()
        expect(a.patch(v2 + "/a", {"spec": {"address": "x"}})["spec"] == {"address": "x", "note": "UPDATE"}, "mutated")


def n379_mutate_cr_pruning(a: Asking) -> None:
    n377_mutate_cr(a, {"/spec/note": "seen", "/spec/unknown": "x"})


def n380_mutate_except_skip_me(a: Asking) -> None:
    with Extension(a) as x:
        x.configure("mutating", acting(x, "mutating", matchConditions=[{"name": "a", "expression": "object.metadata.name != 'skip-me'"}]))
        expect(acts(x) and a.post(x.maps, named("skip-me", data={"a": "b"}))["data"] == {"a": "b"}, "all but one")


def n381_mutate_pod_defaults(a: Asking) -> None:
    with Extension(a) as x:
        x.configure("mutating", x.hook(lambda _: add({"/spec/initContainers": [{"name": "i", "image": "pause"}]}), rules=rule("pods")))
        spec = a.post(a.space + "/pods?dryRun=All", pod("p"))["spec"]
        expect(spec["initContainers"][0]["terminationMessagePolicy"] == "File", spec)
        expect(spec["initContainers"][0]["volumeMounts"] == spec["containers"][0]["volumeMounts"] and len(spec["volumes"]) == 1, spec)


def n382_not_on_webhook_configs(a: Asking) -> None:
    with Extension(a) as x:
        for kind in "mutating", "validating", "mutating":
            x.configure(kind, acting(x, kind, rules=rule("*", "*", "admissionregistration.k8s.io")))
        x.clear()
        expect(not x.asked, x.asked)


def n383_mutating_bad_matchcondition(a: Asking, kind: str = "mutating") -> None:
    with Extension(a) as x:
        hook = x.hook(allow, matchConditions=[{"name": "a", "expression": "... [] bad expression"}])
        a.refused(422, "compilation failed", "POST", f"{REGISTRATION}/{kind}webhookconfigurations", named(a.name, webhooks=[hook]))


def n384_validating_bad_matchcondition(a: Asking) -> None:
    n383_mutating_bad_matchcondition(a, "validating")


def n385_fail_closed(a: Asking) -> None:
    with Extension(a) as x:
        x.configure("validating", x.hook(allow, clientConfig={"service": {**x.service(), "path": "/p0"}}))
        a.refused(500, "certificate", "POST", x.maps, FRESH)
        expect(not x.asked, "nothing is told to a server that is not trusted")

"""Every writing request that discovery lists is accepted as a dry run, and the store's revision stands still."""
import json
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml  # type: ignore[import]

from tests.cluster.dry_run.bodies import as_text, in_each_encoding, merged
from tests.harness import APPLY, JSON, JSON_PATCH, MERGE, PROTOBUF, STRATEGIC, until

SAMPLES = yaml.safe_load(Path(__file__).with_name("samples.yaml").read_text())["kinds"]
WRITES = {"create", "update", "patch", "delete", "deletecollection"}
CONNECTIONS = {"attach", "exec", "portforward", "proxy"}  # they reach a pod or a node, and have no dry run
WITHOUT_PROTOBUF = {"Thing", "CustomResourceDefinition", "InitializerConfiguration"}
NAMESPACE = "dry"
DRY = "?dryRun=All"
LABEL = {"metadata": {"labels": {"changed": "yes"}}}
CONDITION = {"conditions": [{"type": "Dry", "status": "True", "reason": "Dry", "message": "dry",
                             "lastTransitionTime": "2026-01-02T03:04:05Z"}]}
CHANGES = {  # what is written to each subresource
    "approval": {"status": {"conditions": [{"type": "Approved", "status": "True", "reason": "Dry"}]}},
    "ephemeralcontainers": {"spec": {"ephemeralContainers": [{"name": "debug", "image": "hello:1"}]}},
    "finalize": {"spec": {"finalizers": ["example.com/other"]}},
    "resize": {"spec": {"containers": [{"name": "c", "image": "hello:1", "resources": {"requests": {"cpu": "1"}}}]}},
    "scale": {"spec": {"replicas": 7}},
}
POLICIES = [{}, {"propagationPolicy": "Background"}, {"propagationPolicy": "Foreground"},
            {"propagationPolicy": "Orphan"}, {"orphanDependents": True, "gracePeriodSeconds": 0}]


@dataclass
class Resource:
    version: str  # with its group
    plural: str
    subresource: str
    kind: str  # of the object, also for a subresource
    namespaced: bool
    verbs: set[str]

    @property
    def collection(self):
        root = "/apis/" if "/" in self.version else "/api/"
        return f"{root}{self.version}{f'/namespaces/{NAMESPACE}' if self.namespaced else ''}/{self.plural}"

    @property
    def sample(self):
        assert self.kind in SAMPLES, f"samples.yaml has no {self.kind}"
        start = {"apiVersion": self.version, "kind": self.kind, "metadata": {"name": "dry-a", "labels": {"dry": "a"}}}
        return merged(merged(start, SAMPLES[self.kind]), {"status": None})

    @property
    def path(self):
        return f"{self.collection}/{self.sample['metadata']['name']}/{self.subresource}".rstrip("/")


def writable(admin):
    """Every resource and subresource that takes a write, in every version."""
    groups = admin.get("/apis").ok()["groups"]
    found = []
    for version in ["v1", *(one["groupVersion"] for group in groups for one in group["versions"])]:
        listed = admin.get(("/apis/" if "/" in version else "/api/") + version)
        rows = {row["name"]: row for row in listed.ok()["resources"]} if listed.status != 404 else {}
        for name, row in rows.items():
            plural, _, subresource = name.partition("/")
            if WRITES & set(row["verbs"]) and subresource not in CONNECTIONS:
                found.append(Resource(version, plural, subresource, rows[plural]["kind"], row["namespaced"],
                                      set(row["verbs"])))
    return found


def store_samples(admin):
    """One object of each kind, and a running pod under a budget that allows its eviction."""
    admin.post("/api/v1/namespaces", {"metadata": {"name": NAMESPACE}}).ok()
    admin.post(f"/api/v1/namespaces/{NAMESPACE}/serviceaccounts", {"metadata": {"name": "default"}}).ok()

    def store_missing():
        for one in writable(admin):
            if not one.subresource and "get" in one.verbs and admin.get(one.path).status == 404:
                admin.post(one.collection, one.sample).ok()

    store_missing()
    until(lambda: admin.get(f"/apis/dry-a.example.com/v1/namespaces/{NAMESPACE}/things"), 30, "the custom kind")
    store_missing()
    for version in ("v1", "v2"):
        until(lambda: admin.get(f"/apis/apiregistration.k8s.io/v1/apiservices/{version}.dry-a.example.com"), 30,
              "the last write that the definition causes")
    pods = f"/api/v1/namespaces/{NAMESPACE}/pods"
    admin.post(pods, merged(SAMPLES["Pod"], {"metadata": {"name": "running", "labels": {"dry": "a", "guarded": "yes"}},
                                             "spec": {"nodeName": "dry-a"}})).ok()
    admin.patch(f"{pods}/running/status",
                {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}).ok()
    admin.patch(f"/apis/policy/v1/namespaces/{NAMESPACE}/poddisruptionbudgets/dry-a/status",
                {"status": {"observedGeneration": 1, "disruptionsAllowed": 1}}).ok()


class DryRuns:
    """Sends dry runs. Each must be accepted, and leave the revision where it was."""

    def __init__(self, admin):
        self.admin, self.count = admin, 0
        self.revision = self.read_revision()

    def read_revision(self):
        return self.admin.get("/api/v1/namespaces/default/podtemplates").ok()["metadata"]["resourceVersion"]

    def send(self, method, path, body=None, content_type=JSON, accept=JSON):
        answer = self.admin.request(method, path, body, content_type, headers={"Accept": accept})
        assert answer, f"refused: {content_type} {body!r:.600}"
        self.count += 1
        return answer

    def send_object(self, method, path, tree, kind):
        answers = [self.send(method, path + DRY, body, content_type) for content_type, body in as_text(tree)]
        if kind not in WITHOUT_PROTOBUF:
            binary = self.send(method, path + DRY, tree, accept=PROTOBUF).body
            answers.append(self.send(method, path + DRY, binary, PROTOBUF))
        return answers

    def create(self, of):
        if of.kind == "Binding":
            return self.bind(of.collection)
        if "get" not in of.verbs:  # a review
            return self.send_object("POST", of.collection, merged(of.sample, {"metadata": None}), of.kind)
        stored = self.admin.get(of.path).text  # in this version
        tree = json.loads(stored.replace("dry-a", "dry-b").replace("192.0.2.10", "192.0.2.11"))
        tree = merged(tree, {"apiVersion": of.version, "status": None,
                             "metadata": {"uid": None, "resourceVersion": None, "managedFields": None}})
        if of.kind == "Service":
            tree["spec"] = of.sample["spec"]  # without what was allocated
        answers = self.send_object("POST", of.collection, tree, of.kind)
        path = f"{of.collection}/{tree['metadata']['name']}{DRY}&fieldManager=dry"
        answers.append(self.send("PATCH", path, tree, APPLY))
        assert {answer.status for answer in answers} == {201}

    def change(self, of, verb):
        if of.subresource == "status":
            change = {"status": SAMPLES[of.kind].get("status", CONDITION)}
        else:
            change = CHANGES[of.subresource] if of.subresource else LABEL
        before = self.admin.get(of.path if "get" in of.verbs else of.path.rpartition("/")[0]).ok()
        after = merged(before, change)
        if verb == "update":
            answers = self.send_object("PUT", of.path, after, "Scale" if of.subresource == "scale" else of.kind)
        else:
            named = {"apiVersion": before["apiVersion"], "kind": before["kind"],
                     "metadata": {"name": before["metadata"]["name"]}}
            patches = [(JSON_PATCH, [{"op": "add", "path": f"/{key}", "value": after[key]} for key in change]),
                       (MERGE, change), *([(STRATEGIC, change)] if of.kind != "Thing" else [])]
            answers = [self.send("PATCH", of.path + DRY, body, content_type) for content_type, body in patches]
            answers += [self.send("PATCH", f"{of.path}{DRY}&fieldManager=dry&force=true", body, APPLY)
                        for _, body in as_text(merged(named, change))]
        for answer in answers:  # a write that changes nothing would prove nothing
            assert any(answer.json.get(key) != before.get(key) for key in change), answer

    def delete(self, path, selector=""):
        answers = []
        for policy in POLICIES:
            query = "".join(f"&{key}={json.dumps(value).strip(chr(34))}" for key, value in policy.items())
            answers.append(self.send("DELETE", f"{path}{DRY}{query}{selector}"))
            for content_type, body in in_each_encoding("v1", "DeleteOptions", {**policy, "dryRun": ["All"]}):
                answers.append(self.send("DELETE", f"{path}?{selector}", body, content_type))
        for content_type, body in in_each_encoding("v1", "DeleteOptions", {"propagationPolicy": "Foreground"}):
            answers.append(self.send("DELETE", f"{path}{DRY}{selector}", body, content_type))
        assert not selector or all(answer.json["items"] for answer in answers)

    def post(self, path, version, kind, tree):
        for content_type, body in in_each_encoding(version, kind, tree):
            self.send("POST", path, body, content_type)

    def bind(self, path):
        self.post(path + DRY, "v1", "Binding", {"metadata": {"name": "dry-a"}, "target": {"name": "dry-a"}})

    def evict(self, of):
        for pod in ("dry-a", "running"):
            for query, options in ((DRY, {}), (DRY, {"gracePeriodSeconds": 0}), ("", {"dryRun": ["All"]})):
                self.post(f"{of.collection}/{pod}/eviction{query}", "policy/v1", "Eviction",
                          {"metadata": {"name": pod}, "deleteOptions": options})

    def request_token(self, of):
        self.post(of.path + DRY, "authentication.k8s.io/v1", "TokenRequest", {"spec": {"expirationSeconds": 600}})

    def write(self, of, verb):
        if verb == "create":
            {"": self.create, "binding": lambda _: self.bind(of.path), "eviction": self.evict,
             "token": self.request_token}[of.subresource](of)
        elif verb == "delete":
            self.delete(of.path)
        elif verb == "deletecollection":
            self.delete(of.collection, "&labelSelector=dry")
        else:
            self.change(of, verb)
        assert self.read_revision() == self.revision, f"a dry run wrote: {verb} of {of}"


# Without nodes and controllers nothing else writes. The setting must name one, and that one has no work.
@pytest.mark.destructive
@pytest.mark.shape(nodes=0, sets=("controllers=token-cleaner",))
@pytest.mark.timeout(900)
def test_no_dry_run_changes_the_store(admin):
    store_samples(admin)
    resources = writable(admin)
    assert {one.kind for one in resources} == {*SAMPLES, "Binding"}
    dry = DryRuns(admin)
    for one in resources:
        for verb in sorted(WRITES & one.verbs):
            dry.write(one, verb)
    print(f"{dry.count} dry runs on {len(resources)} resources and subresources")
    admin.delete(f"/api/v1/namespaces/{NAMESPACE}/configmaps/dry-a").ok()
    assert dry.read_revision() != dry.revision, "a real write must show"

"""What conformance tests ask of the API, and the life that objects of most kinds are led through."""
import json
import time
from urllib.parse import quote

from cluster import expect, until
from strangers import Api

MERGE = "application/merge-patch+json"


class Asking:
    """The API for one test, with a namespace of its own that is made when it is first named."""

    def __init__(self, cluster, name):
        self.cluster, self.plain, self.name, self.made = cluster, Api(cluster), name, False

    @property
    def space(self):
        """/api/v1/namespaces/NAME"""
        if not self.made:
            self.made = True
            self.post("/api/v1/namespaces", {"metadata": {"name": self.name}})
            until(lambda: self.plain.ask("GET", f"/api/v1/namespaces/{self.name}/serviceaccounts/default")[0] == 200, 10, "the namespace's account")
        return f"/api/v1/namespaces/{self.name}"

    def of(self, group_version):
        """/apis/GROUP/VERSION/namespaces/NAME"""
        return f"/apis/{group_version}/namespaces/{self.space.rsplit('/', 1)[1]}"

    def ask(self, method, path, body=None, code=200, kind="application/json"):
        got, answer = self.plain.ask(method, path, None if body is None else json.dumps(body), kind)
        expect(got == code or (method == "DELETE" and got == 202), f"{method} {path}: {got} instead of {code}: {str(answer)[:400]}")
        return answer

    def get(self, path):
        return self.ask("GET", path)

    def post(self, path, body):
        return self.ask("POST", path, body, 201)

    def put(self, path, body):
        return self.ask("PUT", path, body)

    def update(self, path, change):
        """Reads, changes and PUTs, and returns the answer; anew when a controller wrote in between. Any other refusal fails."""
        deadline = time.monotonic() + 20
        while True:
            now = self.get(path)
            change(now)
            code, answer = self.plain.ask("PUT", path, json.dumps(now), "application/json")
            if code == 200:
                return answer
            overtaken = code == 409 and self.get(path)["metadata"]["resourceVersion"] != now["metadata"]["resourceVersion"]
            expect(overtaken and time.monotonic() < deadline, f"PUT {path}: {code} instead of 200: {str(answer)[:400]}")

    def patch(self, path, body, kind=MERGE):
        return self.ask("PATCH", path, body, kind=kind)

    def delete(self, path, body=None):
        return self.ask("DELETE", path, body)

    def gone(self, path):
        until(lambda: self.plain.ask("GET", path)[0] == 404, 20, f"{path} is gone")

    def refused(self, code, words, method, path, body=None, kind="application/json"):
        got, answer = self.plain.ask(method, path, None if body is None else json.dumps(body), kind)
        text = answer.get("message", "") if isinstance(answer, dict) else answer
        expect(got == code and words in text, f"{method} {path}: wanted {code} with '{words}', got {got}: {text[:400]}")

    def list(self, path, labels="", **options):
        query = "&".join([f"labelSelector={quote(labels)}"] * bool(labels) + [f"{k}={v}" for k, v in options.items()])
        return self.get(f"{path}?{query}")

    def events(self, path, version, labels=""):
        """(type, name) of what happened after a version."""
        code, text = self.plain.text("GET", f"{path}?watch=1&resourceVersion={version}&timeoutSeconds=1&labelSelector={quote(labels)}")
        expect(code == 200, f"a watch of {path} from {version}: {code} {text[:200]}")
        return [(e["type"], e["object"]["metadata"]["name"]) for e in map(json.loads, text.splitlines())]

    def served(self, group_version, *resources):
        root = f"/api/{group_version}" if group_version == "v1" else f"/apis/{group_version}"
        names = {r["name"] for r in self.get(root)["resources"]}
        expect(set(resources) <= names, f"{group_version} serves {set(resources) - names}")

    def eight_verbs(self, collection, body, everywhere=None):
        """create, get, list, watch, update, patch, delete, deletecollection of a kind; `everywhere`: its collection over all namespaces."""
        label = f"test={self.name}"
        start = self.list(collection)["metadata"]["resourceVersion"]

        def make(name):
            metadata = {**body.get("metadata", {}), "name": name, "labels": {"test": self.name}}
            return self.post(collection, {**body, "metadata": metadata})
        names = [body.get("metadata", {}).get("name") or f"{self.name}-{i}" for i in range(3)]
        names = [n if i == 0 or n != names[0] else f"{n}{i}" for i, n in enumerate(names)]
        first = make(names[0])
        path = f"{collection}/{names[0]}"
        expect(self.get(path)["metadata"]["uid"] == first["metadata"]["uid"], "the object is read back")
        expect(self.patch(path, {"metadata": {"annotations": {"patched": "yes"}}})["metadata"]["annotations"]["patched"] == "yes", "patched")
        updated = self.update(path, lambda now: now["metadata"]["annotations"].update(updated="yes"))
        expect(updated["metadata"]["annotations"].items() >= {("patched", "yes"), ("updated", "yes")}, "updated")
        for where in {collection, everywhere or collection}:
            expect([o["metadata"]["name"] for o in self.list(where, label)["items"]] == [names[0]], f"found by label in {where}")
        self.delete(path)
        self.gone(path)
        seen = self.events(collection, start, label)
        for what in ("ADDED", "MODIFIED", "DELETED"):
            expect((what, names[0]) in seen, f"a watch shows {what}: {seen}")
        for name in names[1:]:
            make(name)
        expect(len(self.list(collection, label)["items"]) == 2, "two are there")
        self.delete(f"{collection}?labelSelector={quote(label)}")
        until(lambda: not self.list(collection, label)["items"], 20, "deletecollection leaves none")

    def status_of(self, path, patched, updated):
        """/status is read, patched and updated; each change is in the answer (a controller may undo it at once), and the spec stays."""
        spec = self.get(path).get("spec")
        expect(self.get(path + "/status")["metadata"]["uid"], "the status is read")

        def has(tree, part):
            return all(k in tree and (has(tree[k], v) if isinstance(v, dict) else tree[k] == v) for k, v in part.items())
        got = self.patch(path + "/status", {"status": patched})
        expect(has(got["status"], patched), f"patched: {got['status']}")
        got = self.update(path + "/status", lambda now: now.setdefault("status", {}).update(updated))
        expect(has(got["status"], updated) and got.get("spec") == spec, f"updated: {got['status']}")

"""What the tests of storage share: claims, pods that use them, and how they are watched."""
import json
import os
import subprocess
import tempfile
from typing import Any

from cluster import ROOT, Cluster, until
from strangers import Api

Tree = dict[str, Any]
PATIENCE = 90  # seconds, for anything
PATHS = {"pod": "/api/v1/namespaces/default/pods", "pvc": "/api/v1/namespaces/default/persistentvolumeclaims",
         "event": "/api/v1/namespaces/default/events", "pv": "/api/v1/persistentvolumes", "node": "/api/v1/nodes",
         "csinode": "/apis/storage.k8s.io/v1/csinodes", "attachment": "/apis/storage.k8s.io/v1/volumeattachments"}


def thing(kind: str, name: str, **fields: Any) -> Tree:
    group = "storage.k8s.io/" if kind in ("StorageClass", "CSIDriver") else ""
    return {"apiVersion": group + "v1", "kind": kind, "metadata": {"name": name}, **fields}


def claim(name: str, **spec: Any) -> Tree:
    return thing("PersistentVolumeClaim", name, spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}, **spec})


def volume(name: str, **spec: Any) -> Tree:
    return thing("PersistentVolume", name, spec={"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, **spec})


def on(node: str) -> Tree:
    return {"nodeSelector": {"kubernetes.io/hostname": node}}


def pod(name: str, source: str | Tree, **spec: Any) -> Tree:
    """It waits with a claim, or another source, at /d, and its directory `part` at /part."""
    given = {"persistentVolumeClaim": {"claimName": source}} if isinstance(source, str) else source
    main = {"name": "main", "image": "busybox:1.35", "command": ["sh", "-c", "trap exit TERM; sleep 3600 & wait"],
            "volumeMounts": [{"name": "d", "mountPath": "/d"}, {"name": "d", "mountPath": "/part", "subPath": "part"}]}
    return thing("Pod", name, spec={"terminationGracePeriodSeconds": 2, "containers": [main], "volumes": [{"name": "d", **given}], **spec})


class Storing(Cluster):
    """kubectl acts; what is waited for is polled without it, which costs far less."""

    def __init__(self, **options: Any) -> None:
        if options.get("runtime") == "simulated":  # it takes no images
            super().__init__(**options)
            return
        with tempfile.TemporaryDirectory() as images:
            subprocess.run([os.path.join(ROOT, "examples/images/build"), images], check=True)
            super().__init__(images=[os.path.join(images, "busybox.tar")], **options)

    def up(self) -> "Storing":
        super().up()
        self.api = Api(self)
        for path in ("/apis/storage.k8s.io/v1/storageclasses/troupe-local", "/api/v1/namespaces/default/serviceaccounts/default"):
            until(lambda: self.api.ask("GET", path)[0] == 200, PATIENCE, path)
        return self

    def create(self, *things: Tree) -> None:
        self.kubectl("create", "--validate=false", "-f", "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": things}))

    def change(self, what: str, patch: Tree, *options: str) -> None:
        self.kubectl("patch", what, "--type=merge", "-p", json.dumps(patch), *options)

    def look(self, what: str) -> Tree:
        """Of KIND or KIND/NAME; a Status where there is none."""
        kind, slash, name = what.partition("/")
        return self.api.ask("GET", PATHS[kind] + slash + name)[1]

    def reaches(self, what: str, phase: str = "Running") -> Tree:
        def there() -> Tree | None:
            now = self.look(what)
            return now if now["kind"] != "Status" and now["status"]["phase"] == phase else None
        return until(there, PATIENCE, f"{what} is {phase}")

    def goes(self, what: str) -> None:
        until(lambda: self.look(what).get("code") == 404, PATIENCE, f"{what} is gone")

    def is_told(self, name: str, words: str) -> None:
        path = f"{PATHS['event']}?fieldSelector=involvedObject.name={name}"
        until(lambda: any(words in f"{e['reason']}: {e['message']}" for e in self.api.ask("GET", path)[1]["items"]), PATIENCE, f"{name} is told '{words}'")

    def sh(self, name: str, script: str) -> str:
        return self.kubectl("exec", name, "--", "sh", "-c", script).strip()

    def restarts(self, name: str) -> None:
        def again() -> bool:
            main = self.look(f"pod/{name}")["status"]["containerStatuses"][0]
            return main["restartCount"] > 0 and "running" in main["state"]
        until(again, PATIENCE, f"{name} runs again")

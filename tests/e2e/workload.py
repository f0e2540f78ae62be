"""One StatefulSet, DaemonSet, Job, CronJob or Deployment under test, named "w", in its test's namespace."""
import json
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster import Cluster, Failed, expect, until
from conformance_parts.asking import Asking

Tree = dict[str, Any]
PATIENCE = 120  # seconds
GATE = "example.com/open"
GATED: Tree = {"readinessGates": [{"conditionType": GATE}]}  # pods that are ready when the test says so
STRATEGIC = "application/strategic-merge-patch+json"


def condition(tree: Tree, kind: str) -> Tree:
    """The condition of this type if it is true; else empty."""
    return next((c for c in tree["status"].get("conditions", []) if c["type"] == kind and c["status"] == "True"), {})


def uids(objects: list[Tree]) -> list[str]:
    return [o["metadata"]["uid"] for o in objects]


def node_pid(cluster: Cluster, name: str) -> int:
    """As this machine counts it, found by the node's own file: `troupe status` has the pid within the node's namespace."""
    words = [b"node", b"--config", cluster.path(name, "config.yaml").encode()]
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "cmdline").read_bytes().split(b"\0")[1:4] == words:
                return int(process.name)
    raise Failed(f"{name} has no process")


def laid_out(cluster: Cluster, name: str) -> Tree:
    """What `troupe up` has noted of a master or node; with the `bridge` of all, and the link that is its `cable` there."""
    state = json.loads(Path(cluster.path("up.json")).read_text())
    row = next(p for p in state["processes"] if p["name"] == name)
    return {**row, "bridge": state["bridge"], "cable": f"{state['bridge'][:9]}-{name[0]}{name.split('-')[1]}"}


def spec_of(kind: str, command: list[str], pod: Tree) -> Tree:
    """The least spec of a kind; `pod` goes into its pods' spec, and pod["container"] into their container."""
    more = dict(pod)
    container = {"name": "main", "image": "busybox:1.35", "imagePullPolicy": "IfNotPresent", "command": command, **more.pop("container", {})}
    template = {"metadata": {"labels": {"app": "w"}},
                "spec": {"terminationGracePeriodSeconds": 1, "restartPolicy": "Never" if kind.endswith("Job") else "Always",
                         "containers": [container], **more}}
    if kind == "CronJob":
        return {"jobTemplate": {"spec": {"template": template}}}
    return {"template": template} if kind == "Job" else {"selector": {"matchLabels": {"app": "w"}}, "template": template}


class Workload:
    """Made at once; as a context it is deleted at the end."""

    def __init__(self, a: Asking, kind: str, script: str = "sleep 1000", pod: Tree | None = None, **spec: Any) -> None:
        self.a, self.ref = a, f"{kind.lower()}/w"
        version = "batch/v1" if kind.endswith("Job") else "apps/v1"
        self.everywhere = f"/apis/{version}/{kind.lower()}s"
        self.collection = f"{a.of(version)}/{kind.lower()}s"
        self.path = self.collection + "/w"
        command = [script] if script in ("true", "false") else ["sh", "-c", script]  # simulated nodes know these two
        a.post(self.collection, {"metadata": {"name": "w", "labels": {"test": a.name}}, "spec": {**spec_of(kind, command, pod or {}), **spec}})
        self.born = a.list(self.collection)["metadata"]["resourceVersion"]

    def __enter__(self) -> "Workload":
        return self

    def __exit__(self, *_: object) -> None:
        self.a.plain.ask("DELETE", self.path + "?propagationPolicy=Background")

    def kubectl(self, *words: str) -> str:
        return str(self.a.cluster.kubectl("-n", self.a.name, *words, timeout=PATIENCE))

    def set(self, **spec: Any) -> None:
        self.a.patch(self.path, {"spec": spec})

    def set_image(self, image: str) -> None:
        self.a.patch(self.path, {"spec": {"template": {"spec": {"containers": [{"name": "main", "image": image}]}}}}, STRATEGIC)

    def update(self, change: Callable[[Tree], object], below: str = "") -> Tree:
        """Reads, changes and PUTs, again when the controller wrote in between."""
        return dict(self.a.update(self.path + below, change))

    def read(self, path: str, holds: Callable[[Tree], object], what: str) -> Tree:
        """The answer to a GET, once it is as wanted."""
        def seen() -> Tree:
            now = dict(self.a.get(path))
            if not holds(now):
                time.sleep(0.05)  # several tests poll at once
                expect(False, json.dumps(now.get("status") or [(o["metadata"]["name"], o.get("status", {}).get("phase")) for o in now["items"]]))
            return now
        return dict(until(seen, PATIENCE, what))

    def status(self, **fields: Any) -> Tree:
        """Waits until the controller has seen the spec and reports these fields; an absent one is 0."""
        def fits(now: Tree) -> bool:
            current = "job" in self.ref or now["status"].get("observedGeneration") == now["metadata"]["generation"]
            return current and all(now["status"].get(k, 0) == v for k, v in fields.items())
        return dict(self.read(self.path, fits, f"{self.ref} has {fields}")["status"])

    def ends(self, how: str, reason: str, **fields: Any) -> None:
        """Waits for a Job's end, which has to be this one."""
        job = self.read(self.path, lambda j: condition(j, "Complete") or condition(j, "Failed"), "the Job ends")
        for kind in (how, "SuccessCriteriaMet" if how == "Complete" else "FailureTarget"):
            expect(condition(job, kind).get("reason") == reason, job["status"])
        expect(all(job["status"].get(k, 0) == v for k, v in fields.items()), job["status"])

    def pods(self) -> list[Tree]:
        return list(self.a.list(f"{self.a.space}/pods", "app=w")["items"])

    def running(self, count: int, without: Tree | None = None) -> list[Tree]:
        """Waits until there are so many pods, all running, and that one is not among them."""
        def fits(found: Tree) -> bool:
            pods = found["items"]
            return (len(pods) == count and not (without and without["metadata"]["uid"] in uids(pods))
                    and all(p["status"]["phase"] == "Running" and "deletionTimestamp" not in p["metadata"] for p in pods))
        return list(self.read(f"{self.a.space}/pods?labelSelector=app%3Dw", fits, f"{count} pods run")["items"])

    def path_of(self, pod: Tree) -> str:
        return f"{self.a.space}/pods/{pod['metadata']['name']}"

    def set_gate(self, pod: Tree, is_open: bool) -> None:
        self.a.patch(self.path_of(pod) + "/status", {"status": {"conditions": [{"type": GATE, "status": str(is_open)}]}}, STRATEGIC)

    def check_status_is_writable(self) -> None:
        """A condition of somebody else is updated and patched, and shows in reads and in a watch."""
        before = self.a.get(self.path + "/status")["metadata"]["resourceVersion"]
        self.update(lambda o: o["status"].update(conditions=[{"type": "Updated", "status": "True"}]), "/status")
        expect(condition(self.a.get(self.path), "Updated"), "the updated condition is read")
        self.a.patch(self.path + "/status", {"status": {"conditions": [{"type": "Patched", "status": "True"}]}})
        expect(condition(self.a.get(self.path), "Patched"), "the patched condition is read")
        until(lambda: self.a.events(self.collection, before).count(("MODIFIED", "w")) >= 2, PATIENCE, "a watch shows both")

    def check_found_and_deleted_by_label(self) -> None:
        expect(len(self.a.list(self.everywhere, f"test={self.a.name}")["items"]) == 1, "found over all namespaces")
        self.a.delete(f"{self.collection}?labelSelector=test%3D{self.a.name}&propagationPolicy=Background")
        self.a.gone(self.path)
        self.running(0)

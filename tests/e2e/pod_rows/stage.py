"""The cluster of tests/e2e/pod-features, and the words that its rows are written in."""
import contextlib
import json
import os
import socket
import subprocess
import tempfile
from typing import Any, Callable, Iterator, NamedTuple

from cluster import ROOT, Cluster, expect, until

Tree = dict[str, Any]
PATIENCE = 120  # seconds
STAYS = "trap 'exit 0' TERM; sleep 100000 & wait"


def sh(script: str = STAYS, name: str = "main", **more: Any) -> Tree:
    return {"name": name, "image": "busybox:1.35", "command": ["sh", "-c", script], **more}


def thing(kind: str, name: str, **more: Any) -> Tree:
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **more}


def pod(name: str, *containers: Tree, **spec: Any) -> Tree:
    return thing("Pod", name, spec={"terminationGracePeriodSeconds": 1, "containers": list(containers), **spec})


def mount(volume: str, path: str = "", **more: Any) -> Tree:
    return {"name": volume, "mountPath": path or f"/{volume}", **more}


def with_python(name: str, main: Tree, **spec: Any) -> Tree:
    """A pod whose container has the machine's, at /usr/bin/python3."""
    paths = [p for p in ("usr", "lib", "lib64") if os.path.exists(f"/{p}")]
    return pod(name, {**main, "volumeMounts": [mount(p, readOnly=True) for p in paths]},
               volumes=[{"name": p, "hostPath": {"path": f"/{p}"}} for p in paths], **spec)


def same(got: Any, wanted: Any) -> bool:
    expect(got == wanted, f"{got!r} instead of {wanted!r}")
    return True


class Stage(Cluster):
    def __init__(self, masters: int) -> None:
        super().__init__(masters=masters, nodes=2)
        self.sets += [f"registryConfigDir={self.path('certs.d')}", "maxParallelImagePulls=2", "volumeSyncFrequency=1s"]
        subprocess.run([os.path.join(ROOT, "examples", "images", "build"), self.path("images")], check=True)

    def up(self) -> "Stage":
        """The second node has only pods that name it."""
        super().up()
        self.kubectl("cordon", "node-2")
        return self

    def create(self, *objects: Tree) -> None:
        self.kubectl("create", "--validate=false", "-f", "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))

    def refuses(self, one: Tree, words: str) -> None:
        done = self.try_kubectl("create", "--validate=false", "-f", "-", stdin=json.dumps(one))
        expect(not done and words in done.err, f"refused with '{words}': {done.err}{done.out}")

    def awaits(self, name: str, what: str) -> Tree:
        """The pod's status once `kubectl wait --for` is content."""
        done = self.try_kubectl("wait", f"pod/{name}", f"--for={what}", f"--timeout={PATIENCE}s", "-o", "json", timeout=2 * PATIENCE)
        expect(done, "" if done else f"{name}: {what}: {self.get('pod', name)['status']} {self.events(name)}")
        return json.loads(done.out)["status"]

    def phase(self, name: str, wanted: str) -> Tree:
        return self.awaits(name, "jsonpath={.status.phase}=" + wanted)

    def waiting(self, name: str, reason: str) -> str:
        """The message of a first container that waits."""
        status = self.awaits(name, "jsonpath={.status.containerStatuses[0].state.waiting.reason}=" + reason)
        return status["containerStatuses"][0]["state"]["waiting"].get("message", "")

    def start(self, one: Tree) -> Tree:
        self.create(one)
        return self.awaits(one["metadata"]["name"], "condition=Ready")

    def output(self, one: Tree) -> str:
        """Runs a pod once; its log."""
        self.create({**one, "spec": {**one["spec"], "restartPolicy": "Never"}})
        self.phase(one["metadata"]["name"], "Succeeded")
        return self.kubectl("logs", one["metadata"]["name"]).strip()

    def inside(self, name: str, script: str, container: str = "main") -> str:
        return self.kubectl("exec", name, "-c", container, "--", "sh", "-c", script).strip()

    def events(self, name: str) -> str:
        return "\n".join(f"{e['reason']}: {e['message']}" for e in self.get("events", f"--field-selector=involvedObject.name={name}")["items"])

    def told(self, name: str, words: str) -> None:
        until(lambda: expect(words in (all_of_them := self.events(name)), all_of_them) or True, PATIENCE, f"an event of {name} says '{words}'")

    def allocatable(self, resource: str) -> int:
        """Bytes, or whole processors rounded up."""
        text = self.get("node", "node-1")["status"]["allocatable"][resource]
        digits = text.rstrip("mKMGi")
        return -(-int(digits) // 1000) if text.endswith("m") else int(digits) << {"": 0, "Ki": 10, "Mi": 20, "Gi": 30}[text[len(digits):]]


@contextlib.contextmanager
def pretended_huge_pages() -> Iterator[None]:
    """Within this mount namespace the machine seems to have 8 pages of 2 MiB. None is set aside."""
    count = "/sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages"
    with tempfile.NamedTemporaryFile("w") as file, contextlib.ExitStack() as undo:
        print(8, file=file, flush=True)
        if os.path.exists(count) and [name for _, name in socket.if_nameindex()] == ["lo"]:  # under in-own-host
            whole = tempfile.mkdtemp()  # a user namespace gets its /sys only where one is seen uncovered
            undo.callback(os.rmdir, whole)
            for words in (["--bind", file.name, count], ["-rt", "sysfs", "sysfs", whole]):
                subprocess.run(["mount", *words], check=True)
                undo.callback(subprocess.check_call, ["umount", words[-1]])
        yield


class Row(NamedTuple):
    name: str
    judge: Callable[[Stage], Any]
    alone: bool  # it would disturb others
    long: bool


ROWS: list[Row] = []


def row(name: str, alone: bool = False, long: bool = False) -> Callable[[Callable[[Stage], Any]], None]:
    return lambda judge: ROWS.append(Row(name, judge, alone, long))

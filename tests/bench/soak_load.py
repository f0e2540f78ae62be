"""The clients of tests/bench/soak: requests that are repeated, watches that are opened again, rollouts, a probe."""
import http.client
import json
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from typing import Any

from measuring import SILENCE, rolled_out
from workload import Tree, spec_of

from tests.harness import JSON, MERGE, Client, Cluster, Failed, expect

BROKEN = (OSError, http.client.HTTPException)
Request = tuple[str, str, Any]  # method, path, body
Name = tuple[str, str]  # namespace, name


def deployments(namespace: str) -> str:
    return f"/apis/apps/v1/namespaces/{namespace}/deployments"


def deployment(name: str, replicas: int) -> Tree:
    spec: Tree = {**spec_of("Deployment", ["serve"], {}), "replicas": replicas, "revisionHistoryLimit": 2}
    spec["selector"]["matchLabels"] = {"app": name}
    spec["template"]["metadata"]["labels"] = {"app": name, "round": "0"}
    return {"metadata": {"name": name}, "spec": spec}


class Clients:
    """Threads with a connection each. The first error of any is kept in `error`."""

    def __init__(self, cluster: Cluster) -> None:
        self.admin, self.own, self.pool = Client(cluster), threading.local(), ThreadPoolExecutor(16)
        self.over = threading.Event()
        self.error: Exception | None = None
        self.repeated = 0

    def close(self) -> None:
        self.over.set()
        self.pool.shutdown(wait=False, cancel_futures=True)

    def guarded(self, work: Callable[..., object], *arguments: Any) -> None:
        try:
            work(*arguments)
        except Exception as why:
            self.error = self.error or why

    def send(self, method: str, path: str, body: Any = None) -> bytes:
        """Repeats a request that was refused for load or got no answer, and then accepts that it was carried out."""
        if not hasattr(self.own, "client"):
            self.own.client = self.admin.clone()
        deadline, done_before = time.monotonic() + SILENCE, 0
        while True:
            with suppress(*BROKEN):
                answer = self.own.client.request(method, path, body, MERGE if method == "PATCH" else JSON)
                if answer or answer.status == done_before:
                    return bytes(answer.body)
                expect(answer.status == 429 or answer.status >= 500, repr(answer))
            done_before = {"POST": 409, "DELETE": 404}.get(method, 0)
            self.repeated += 1
            expect(not self.over.wait(0.5) and time.monotonic() < deadline, f"{method} {path} gets no good answer")

    def send_all(self, requests: Iterable[Request]) -> Callable[[], int]:
        """Returns at once. The result tells how many are left."""
        sent = [self.pool.submit(self.guarded, self.send, *request) for request in requests]
        return lambda: sum(not one.done() for one in sent)

    def start(self, work: Callable[[], None]) -> None:
        threading.Thread(target=self.guarded, args=[work], daemon=True).start()

    def follow(self, path: str, take: Callable[[bytes], None]) -> None:
        """Gives `take` each line of a watch. When the watch ends, another starts with all objects as they are."""
        def watch() -> None:
            while not self.over.is_set():
                with suppress(*BROKEN), closing(self.admin.clone()) as watcher:
                    for line in lines_of(watcher, f"{path}?watch=1", SILENCE):
                        take(line)
                self.over.wait(0.5)
        self.start(watch)


def lines_of(client: Client, path: str, timeout: float) -> Iterator[bytes]:
    """Opens a watch at once. It is read in large pieces, since http.client's own lines cost far more."""
    answer = client.open("GET", path, timeout=timeout)
    expect(answer.status in (200, 429) or answer.status >= 500, f"GET {path}: {answer.status}")

    def lines() -> Iterator[bytes]:
        rest = b""
        while answer.status == 200 and (piece := answer.read1(1 << 18)):
            *whole, rest = (rest + piece).split(b"\n")
            yield from whole
    return lines()


class Rollouts:
    """Creates all Deployments, and rolls them in turn when told to. `at_once` of them are under way at any time."""

    def __init__(self, clients: Clients, names: list[Name], replicas: int, at_once: int) -> None:
        self.clients, self.replicas, self.at_once = clients, replicas, at_once
        self.next = dict.fromkeys(names, 0)  # those that wait, in order, with their next round
        self.under_way: dict[Name, int] = {}
        self.rolling, self.created, self.rolled = False, 0, 0
        self.lock = threading.Lock()
        clients.follow("/apis/apps/v1/deployments", self.take)
        self.roll(False)

    def roll(self, rolling: bool) -> None:
        with self.lock:
            self.rolling = rolling
            self.begin_more()

    def begin_more(self) -> None:
        while self.next and len(self.under_way) < self.at_once and not self.clients.over.is_set():
            (namespace, name), number = next(iter(self.next.items()))
            if number > 0 and not self.rolling:
                return
            self.under_way[namespace, name] = self.next.pop((namespace, name))
            change = {"spec": {"template": {"metadata": {"labels": {"round": str(number)}}}}}
            self.clients.send_all([("PATCH", f"{deployments(namespace)}/{name}", change) if number > 0
                                   else ("POST", deployments(namespace), deployment(name, self.replicas))])

    def take(self, line: bytes) -> None:
        if b'"unavailableReplicas"' in line or b'"availableReplicas"' not in line:  # most are not worth parsing
            return
        now = json.loads(line)["object"]
        key = now["metadata"]["namespace"], now["metadata"]["name"]
        number = int(now["spec"]["template"]["metadata"]["labels"]["round"])
        with self.lock:
            if self.under_way.get(key) == number and rolled_out(now):
                self.next[key] = self.under_way.pop(key) + 1
                self.created += number == 0
                self.rolled += number > 0
                self.begin_more()


class Probe:
    """Creates a Deployment again and again, and notes under the current `phase` the seconds until its pod is bound."""
    NAMESPACE, PAUSE, GIVE_UP = "probe", 1, 60

    def __init__(self, clients: Clients) -> None:
        self.clients, self.phase = clients, ""
        self.took: dict[str, list[float]] = defaultdict(list)
        self.waiting: tuple[str, float] | None = None  # the phase and the start of the one under way
        clients.send("POST", "/api/v1/namespaces", {"metadata": {"name": self.NAMESPACE}})
        clients.start(self.run)

    def times(self, phase: str) -> list[float]:
        """With the one under way, if it is the slowest already."""
        waiting, done = self.waiting, list(self.took[phase])
        so_far = time.monotonic() - waiting[1] if waiting and waiting[0] == phase else 0
        return done + [so_far] * (so_far > max(done, default=0))

    def run(self) -> None:
        number = 0
        while not self.clients.over.wait(self.PAUSE):
            if self.phase:
                number += 1
                self.once(f"probe-{number}", self.phase)

    def once(self, name: str, phase: str) -> None:
        pods = f"/api/v1/namespaces/{self.NAMESPACE}/pods?watch=1&labelSelector=app%3D{name}"
        started = time.monotonic()
        self.waiting = phase, started
        self.clients.send("POST", deployments(self.NAMESPACE), deployment(name, 1))
        bound = False
        while not bound and (left := started + self.GIVE_UP - time.monotonic()) > 0:
            with suppress(*BROKEN), closing(self.clients.admin.clone()) as watcher:
                bound = any(b'"nodeName"' in line for line in lines_of(watcher, pods, left))
            if not bound and self.clients.over.wait(0.1):
                raise Failed("the soak is over")
        self.took[phase].append(time.monotonic() - started)
        self.waiting = None
        self.clients.send("DELETE", f"{deployments(self.NAMESPACE)}/{name}?propagationPolicy=Background")

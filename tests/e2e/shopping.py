"""Customers of examples/applications."""
import http.client
import json
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass, field

from claiming import Storing
from cluster import Failed, expect, until
from workload import Tree, laid_out

PATIENCE = 240  # seconds


@dataclass
class Visit:
    began: float  # these three are of time.monotonic()
    connected: float = float("inf")
    ended: float = float("inf")
    answer: Tree = field(default_factory=dict)
    failure: str = ""


class Shop:
    """As it is reached at one node's port. Each request has a connection of its own, and none is repeated."""

    def __init__(self, cluster: Storing, node: str) -> None:
        self.address = laid_out(cluster, node)["address"]
        self.port = cluster.get("service/shop")["spec"]["ports"][0]["nodePort"]

    def visit(self, method: str = "GET", path: str = "/", body: str | None = None) -> Visit:
        out = Visit(time.monotonic())
        try:
            with closing(http.client.HTTPConnection(self.address, self.port, timeout=30)) as link:
                link.connect()
                out.connected = time.monotonic()
                link.request(method, path, body)
                answer = link.getresponse()
                out.answer = json.load(answer)
                expect(answer.status < 300, answer.status)
        except (OSError, http.client.HTTPException, Failed) as why:
            out.failure = repr(why)
        out.ended = time.monotonic()
        return out

    def shows(self, item: str) -> None:
        until(lambda: item in self.visit().answer["orders"], PATIENCE, f"the shop shows {item}")

    def order(self, item: str) -> None:
        until(lambda: self.visit("POST", "/orders", item).answer["id"], PATIENCE, f"{item} is ordered")
        self.shows(item)

    @contextmanager
    def load(self, rate: int) -> Iterator[list[Visit]]:
        """So many visits begin each second, whatever becomes of the others. The list grows as they end."""
        visits: list[Visit] = []
        over = threading.Event()
        with ThreadPoolExecutor(500) as threads:
            def begin() -> None:
                while not over.wait(1 / rate):
                    threads.submit(lambda: visits.append(self.visit()))
            beginning = threads.submit(begin)
            try:
                yield visits
            finally:
                over.set()
                beginning.result()


def more_of(visits: list[Visit], count: int) -> None:
    wanted = len(visits) + count
    until(lambda: len(visits) >= wanted, PATIENCE, f"{count} more requests end")


def all_served(visits: list[Visit]) -> str:
    """Raises Failed unless they were; their figures."""
    failed = [v for v in visits if v.failure]
    expect(visits and not failed, f"{len(failed)} of {len(visits)} requests failed: {failed[:3]}")
    took = [v.ended - v.began for v in visits]
    return f"{len(visits)} requests served, {sum(t > 1 for t in took)} after more than 1 s, the slowest after {max(took):.1f} s"

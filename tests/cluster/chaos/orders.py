"""Chaos faults by plain HTTP, and what tests see of their victims."""
import contextlib
import pathlib
from collections.abc import Iterator
from typing import Any

import pytest

from tests.harness import Answer, Client, Cluster, until

STRIKE, HEAL, PROCESSES = "/troupe/chaos/strike", "/troupe/chaos/heal", "/troupe/chaos/processes"


class Orders:
    """Each request is on a new connection, to one master past the balancer."""

    def __init__(self, cluster: Cluster, admin: Client) -> None:
        self.cluster, self.admin = cluster, admin
        self.addresses = {m["name"]: (m["address"], m.get("port", 6443)) for m in cluster.status()["masters"]}
        self.masters = sorted(self.addresses)

    def ask(self, via: str, method: str, path: str, body: Any = None, who: Client | None = None,
            **more: Any) -> Answer:
        with contextlib.closing((who or self.admin).clone(self.addresses[via])) as client:
            return client.request(method, path, body, **more)

    def strike(self, do: str, process: str, lasts: str = "", via: str = "master-1", **fields: Any) -> Answer:
        return self.ask(via, "POST", STRIKE, {"do": do, "process": process, **({"for": lasts} if lasts else {}),
                                              **fields})

    def heal(self, via: str = "master-1", query: str = "") -> Any:
        return self.ask(via, "POST", HEAL + query).ok()

    def survey(self, via: str = "master-1", query: str = "") -> dict[str, Any]:
        return {p["name"]: p for p in self.ask(via, "GET", PROCESSES + query).ok()["processes"]}

    def seen(self, process: str, via: str = "master-1", query: str = "") -> Any:
        """What the process says of itself, once it answers."""
        return until(lambda: "life" in (p := self.survey(via, query)[process]) and p, 30, f"{process} answers")

    def actor(self, process: str, path: str) -> Any:
        """The actor's row; None while it is being restarted."""
        return next((a for a in self.seen(process, query="?actors=true")["actors"] if a["path"] == path), None)

    def leader(self, via: str = "master-1") -> str:
        return str(self.ask(via, "GET", PROCESSES).ok()["leader"])

    def roles(self) -> list[str]:
        """The masters, the leader first."""
        leader = until(self.leader, 30, "a leader")
        return sorted(self.masters, key=lambda name: name != leader)

    def linked(self, master: str, other: str) -> bool:
        """Whether the debugger's question, which only links carry, is answered."""
        return bool(self.ask(master, "GET", f"/troupe/actors?process={other}").ok()["processes"])

    def log(self, process: str) -> str:
        return pathlib.Path(self.cluster.path(process, "log")).read_text(errors="replace")

    def settle(self) -> None:
        """Waits until all processes answer and are linked, none has a fault, and every master is ready."""
        def calm(via: str) -> bool:
            seen = self.survey(via)
            return (all("life" in p and "faults" not in p for p in seen.values())
                    and all(self.linked(via, name) for name in seen) and bool(self.ask(via, "GET", "/readyz")))
        until(lambda: all(calm(via) for via in self.masters), 60, "the cluster has settled")


@pytest.fixture(name="chaos")
def chaos_fixture(cluster: Cluster, admin: Client, namespace: str) -> Iterator[Orders]:
    """Leaves the cluster as it found it, before the namespace is deleted."""
    orders = Orders(cluster, admin)
    orders.settle()
    yield orders
    until(lambda: orders.heal() is not None, 30, "healing")
    orders.settle()

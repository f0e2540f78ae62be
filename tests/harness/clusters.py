"""The cluster that a test asks for with its markers. A worker has one at a time, and keeps it while it fits."""
import subprocess
from dataclasses import dataclass

import pytest
from cluster import ROOT, Cluster

from .hosts import enter_new_host


@dataclass(frozen=True)
class Shape:
    masters: int = 1
    nodes: int = 1
    runtime: str | None = None
    sets: tuple[str, ...] = ()


def shape_of(item: pytest.Item) -> Shape:
    marker = item.get_closest_marker("shape")
    asked = dict(marker.kwargs) if marker else {}
    asked["sets"] = tuple(asked.get("sets", ()))
    asked["runtime"] = asked.get("runtime") or ("containerd" if item.get_closest_marker("containers") else "simulated")
    return Shape(**asked)


def shared_shape(item: pytest.Item | None) -> Shape | None:
    """The shape of the cluster that the test shares with others, if it does."""
    if item is None or "cluster" not in getattr(item, "fixturenames", ()) or item.get_closest_marker("destructive"):
        return None
    return shape_of(item)


class Keeper:
    def __init__(self) -> None:
        self.cluster: Cluster | None = None

    def prepare_host(self) -> None:
        if self.cluster is None:
            enter_new_host()

    def start(self, shape: Shape) -> Cluster:
        """The running cluster, or else a new one."""
        if self.cluster is None:
            self.cluster = Cluster(shape.masters, shape.nodes, shape.runtime, shape.sets)
            if shape.runtime == "containerd":
                subprocess.run([f"{ROOT}/examples/images/build", self.cluster.path("images")], check=True,
                               stdout=subprocess.DEVNULL)
            self.cluster.up()
        return self.cluster

    def stop(self) -> None:
        if self.cluster is not None:
            cluster, self.cluster = self.cluster, None
            cluster.__exit__(None, None, None)

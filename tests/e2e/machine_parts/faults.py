"""Chaos faults on a node that shares its processes with the machine, as an installed one does."""
import json
from pathlib import Path

from claiming import PATIENCE
from cluster import expect, until
from machine_parts.stage import NODE, Stage, pod


def states(name: str) -> list[str]:
    """Of the machine's living processes whose names begin so: "T" is stopped."""
    rows = [stat.read_text().split(" (", 1)[1].rsplit(") ", 1) for stat in Path("/proc").glob("[0-9]*/stat")]
    return [rest[0] for program, rest in rows if (program + "\n").startswith(name) and rest[0] != "Z"]


def strike(c: Stage, kind: str, lasts: str) -> None:
    order = json.dumps({"do": kind, "process": NODE, "for": lasts})
    until(lambda: c.api.ask("POST", "/troupe/chaos/strike", order)[0] == 200, PATIENCE, kind)


def power_off(c: Stage) -> None:
    """chaos: a frozen containerd does not outlast the node, and a power-off leaves no container and no shim"""
    c.run(pod("victim"))
    strike(c, "freeze-containerd", "5m")
    until(lambda: states("containerd\n") == ["T"], PATIENCE, "containerd is stopped")
    c.kill("node")
    until(lambda: "T" not in states("containerd\n") and not states("troupe-thaw"), PATIENCE, "containerd thaws")
    c.start_node()
    strike(c, "power-off", "1s")
    expect(c.processes.pop("node").wait(PATIENCE) == -9, "the node was killed")
    until(lambda: not states("containerd") + states("sleep\n") + states("pause\n"), PATIENCE, "all is dead")
    if c.given:  # as its unit would
        c.processes.pop("containerd").wait()
        c.start("containerd", "containerd", "--config", "/run/containerd.toml")
    c.start_node()
    c.status_of("victim", '"restartCount": 1')

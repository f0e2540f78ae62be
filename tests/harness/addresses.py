"""For tests of machines whose addresses change."""
import json
import subprocess
from typing import Any

from cluster import until

from .site import PATIENCE, Machine, Site

SIMULATED = ("--set", "runtime=simulated")
QUICK = ("--set", "checkupPeriod=1s")


def masters(site: Site, count: int, *words: str) -> list[Machine]:
    """m1, m2 and so on, all voters. `words` go to the founder."""
    made = [site.machine(f"m{n + 1}") for n in range(count)]
    made[0].found(*QUICK, *words)
    for other in made[1:]:
        other.join("master", made[0], *QUICK)
    wait_members(made[0], made)
    for other in made[1:]:
        other.wait_serving()
    return made


def wait_members(at: Machine, everybody: list[Machine]) -> None:
    """Until Raft has them all as voters, at their present addresses."""
    def listed() -> Any:
        members = json.loads(at.troupe("member", "list", "-o", "json"))["members"]
        return {m["name"]: m["address"] for m in members if m["role"] != "learner"}
    until(lambda: listed() == {m.name: f"{m.address}:7443" for m in everybody}, PATIENCE, "the members' addresses")


def wait_node(at: Machine, node: Machine) -> None:
    """Until its Node has its present address, and is Ready."""
    here = {"type": "InternalIP", "address": node.address}
    until(lambda: at.get("node", node.name)["status"]["addresses"][:-1] == [here], PATIENCE, f"{node.name}'s address")
    at.wait_ready(node.name)


def wait_service(at: Machine, everybody: list[Machine]) -> None:
    """Until the Service `kubernetes` leads to these masters."""
    def hosts() -> Any:
        return {e["addresses"][0] for e in at.get("endpointslice", "kubernetes")["endpoints"]}
    until(lambda: hosts() == {m.address for m in everybody}, PATIENCE, "the Service kubernetes")


def wait_log(machine: Machine, label: str, words: str) -> None:
    until(lambda: words in machine.log(label), PATIENCE, f"{machine.name}: {label} says {words!r}")


def has(machine: Machine, address: str) -> bool:
    shown = ["nsenter", "-t", str(machine.pid), "-n", "ip", "-o", "address", "show", "to", address]
    return bool(machine.pid and subprocess.run(shown, capture_output=True, check=True).stdout)

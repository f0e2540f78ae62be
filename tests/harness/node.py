"""A master and one node on machines of the fixture `site`, for the tests of what a node does with pods."""
from typing import Any

from cluster import TROUPE, until

from .site import PATIENCE, Machine, Site


class OneNode:
    """`node` is on and has not joined yet."""

    def __init__(self, site: Site, root: str = "/", program: str | None = TROUPE) -> None:
        self.master = site.machine("m1")
        self.node: Machine = site.machine("n1", root=root, program=program)
        self.master.found()

    def join(self, *settings: str) -> "OneNode":
        self.node.join("node", self.master, *(word for one in settings for word in ("--set", one)))
        self.master.wait_ready("n1")
        return self

    def events(self, name: str) -> list[str]:
        found = self.master.get("events", f"--field-selector=involvedObject.name={name}")["items"]
        return [f"{one['reason']}: {one['message']}" for one in found]

    def told(self, name: str, words: str) -> Any:
        """Waits for an event of that object with these words, and returns it."""
        return until(lambda: [e for e in self.events(name) if words in e][0], PATIENCE, f"{name} is told '{words}'")

    def reaches(self, name: str, phase: str = "Running") -> Any:
        def there() -> Any:
            pod = self.master.get("pod", name)
            return pod["status"]["phase"] == phase and pod
        return until(there, PATIENCE, f"{name} is {phase}")

    def sh(self, pod: str, script: str) -> str:
        return self.master.kubectl("exec", pod, "--", "sh", "-ec", script)

    def patch(self, what: str, patch: str, *options: str) -> None:
        self.master.kubectl("patch", what, "--type=merge", "-p", patch, *options)

"""`troupe chaos run` in the background, for tests that do something to the cluster meanwhile."""
import json
import os
import signal
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from cluster import TROUPE, Cluster, expect, until

DATA = ("no-lost-write", "linearizable", "watches", "writes-go-on", "no-stray-death", "settles", "faults-done")
# A run needs a fault. This one changes nothing, and leaves the cluster to the test.
IDLE = {"do": "pause-actor", "process": "follower", "actor": "masters", "at": "1s", "for": "1ms"}


class ChaosRun:
    """`scenario` is a built-in one's name, or a whole one. Leaving the `with` ends the program."""

    def __init__(self, cluster: Cluster, scenario: str | dict[str, Any], *flags: str) -> None:
        self.cluster = cluster
        self.folder = Path(tempfile.mkdtemp(prefix="run-", dir=cluster.dir))
        if not isinstance(scenario, str):
            (self.folder / "test.yaml").write_text(json.dumps(scenario))
            scenario = str(self.folder / "test.yaml")
        with open(self.folder / "output", "w") as output:
            self.process = subprocess.Popen(
                [TROUPE, "--data-dir", cluster.dir, "chaos", "run", scenario, "--yes", "--json",
                 str(self.folder / "outcome.json"), *flags], stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def __enter__(self) -> "ChaosRun":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        print(self.output(), flush=True)

    def output(self) -> str:
        return (self.folder / "output").read_text()

    def wait_for(self, words: str) -> None:
        """Until its progress shows them."""
        until(lambda: self.process.poll() is not None or words in self.output(), 120, f"the run says '{words}'")
        expect(words in self.output(), f"the run has ended without saying '{words}'")

    def wait_until_down(self, master: str) -> None:
        """Until the run's kill-process holds it down: its files are closed, and its next process waits."""
        log = Path(self.cluster.path(master, "log"))
        until(lambda: "stays down" in log.read_text(errors="replace").splitlines()[-1], 120, f"{master} is down")

    def let_up(self, master: str) -> None:
        os.remove(self.cluster.path(master, "chaos-down"))

    def stop(self) -> None:
        """No more faults; it settles and judges."""
        self.process.send_signal(signal.SIGINT)

    def outcome(self, within: float = 240) -> dict[str, Any]:
        """Waits for the end. Its invariants are by name."""
        self.process.wait(within)
        out = json.loads((self.folder / "outcome.json").read_text())
        return {**out, "invariants": {one["name"]: one for one in out["invariants"]}}

    def flaws(self, *more: str) -> list[str]:
        """Waits for the end. What is broken, what of DATA and `more` was not checked, and unexpected answers."""
        out = self.outcome()
        found = [] if self.process.returncode == 0 else [out["headline"]]
        checked = {name: out["invariants"].get(name, {"is": "missing", "sentence": ""}) for name in DATA + more}
        found += [f"{name} is {one['is']}: {one['sentence']}" for name, one in checked.items() if one["is"] != "holds"]
        return found + [event["text"] for event in out["events"] if event["text"].startswith("an unexpected answer")]

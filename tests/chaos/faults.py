"""Faults of real masters: each strikes, and can be taken back. What strikes needs the cluster to name processes."""
import os
import random
import signal
import subprocess
import time

from drive import processes, shoot, until
from cluster import Failed


class Fault:
    """strike() returns the time (ns) from which on it holds."""

    what = "nothing"
    hold = 0.0  # seconds between strike and heal

    def __init__(self, cluster, victim, draw):
        self.cluster, self.victim, self.draw = cluster, victim, draw
        self.before = processes(cluster)[victim]
        self.pid = self.before["pid"]

    def strike(self):
        raise NotImplementedError

    def heal(self):
        pass

    def expect(self, verdict, what):
        """What must hold of the victim once everything is ready again."""
        same = processes(self.cluster)[self.victim]["pid"] == self.pid
        verdict.expect(same, f"{what}: {self.victim} is still the same process")


class Kill(Fault):
    what = "kill -9"

    def strike(self):
        return shoot(self.pid)

    def expect(self, verdict, what):
        again = processes(self.cluster)[self.victim]["pid"]
        verdict.expect(again not in (0, self.pid), f"{what}: {self.victim} is a new process")


class Stop(Fault):
    what = "SIGSTOP"
    hold = 5.0

    def strike(self):
        os.kill(self.pid, signal.SIGSTOP)
        return time.monotonic_ns()

    def heal(self):
        try:
            os.kill(self.pid, signal.SIGCONT)
        except ProcessLookupError:
            pass  # the verdict says so


class Partition(Fault):
    """Packets between the victim and the other masters are dropped in the victim's network namespace;
    clients still reach it. `ways`: both, in (it hears nobody), out (nobody hears it)."""

    hold = 3.0

    def __init__(self, cluster, victim, draw, ways="both"):
        super().__init__(cluster, victim, draw)
        self.ways, self.what = ways, f"partition ({ways})"

    def _nft(self, text):
        subprocess.run(["nsenter", "-t", str(self.pid), "-n", "nft", "-f", "-"], input=text, text=True, check=True,
                       capture_output=True, timeout=10)

    def strike(self):
        others = ", ".join(r["address"] for n, r in processes(self.cluster).items()
                           if n.startswith("master-") and n != self.victim)
        chains = ""
        if self.ways in ("both", "in"):
            chains += f"chain in {{ type filter hook input priority 0; ip saddr {{ {others} }} drop; }}\n"
        if self.ways in ("both", "out"):
            chains += f"chain out {{ type filter hook output priority 0; ip daddr {{ {others} }} drop; }}\n"
        self._nft(f"table ip chaos {{\n{chains}}}\n")
        return time.monotonic_ns()

    def heal(self):
        self._nft("delete table ip chaos\n")  # it would go with the namespace, which ends with the process


def leader_of(cluster):
    return until(lambda: cluster.status()["leader"], 20, "a leader")


def follower_of(cluster, draw):
    leader = leader_of(cluster)
    return draw.choice([m["name"] for m in cluster.status()["masters"] if m["name"] != leader])


# name: (whom it strikes, how it is made)
KINDS = {
    "kill-leader": ("leader", Kill),
    "kill-follower": ("follower", Kill),
    "stop-leader": ("leader", Stop),
    "stop-follower": ("follower", Stop),
    "cut-off-leader": ("leader", Partition),
    "deaf-leader": ("leader", lambda c, v, d: Partition(c, v, d, "in")),
    "mute-leader": ("leader", lambda c, v, d: Partition(c, v, d, "out")),
    "cut-off-follower": ("follower", Partition),
    "mute-follower": ("follower", lambda c, v, d: Partition(c, v, d, "out")),
}


def make(kind, cluster, draw):
    if kind not in KINDS:
        raise Failed(f"there is no fault '{kind}': choose among {', '.join(KINDS)}")
    whom, how = KINDS[kind]
    return how(cluster, leader_of(cluster) if whom == "leader" else follower_of(cluster, draw), draw)


def deck(kinds, draw):
    """The kinds again and again, each time in another order."""
    while True:
        yield from draw.sample(kinds, len(kinds))


def seeded(seed):
    return random.Random(seed)

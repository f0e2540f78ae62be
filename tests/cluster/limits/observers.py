"""What watches a cluster while a tenant loads it: memory caps on its processes, and another user who keeps asking."""
import contextlib
import http.client
import os
import re
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path

from dns_mock import ask, ask_at, said

from tests.harness import Client, Cluster, Failed


class Capped:
    """A running process in a memory cgroup of its own, without swap. Children that it has already stay outside."""

    def __init__(self, name: str, pid: int, limit_bytes: int) -> None:
        pid = _program_below(pid)
        self.name, self.pid = name, pid
        own = re.search(r"^\d+:memory:/(.*)$", Path("/proc/self/cgroup").read_text(), re.MULTILINE)
        root = Path("/sys/fs/cgroup")
        if own:  # version 1; in a container the mount begins at the own group
            self._parent = root / "memory" / own[1] if (root / "memory" / own[1]).exists() else root / "memory"
            limit, swap = "memory.limit_in_bytes", ("memory.memsw.limit_in_bytes", limit_bytes)
        else:
            self._parent = root
            (root / "cgroup.subtree_control").write_text("+memory")
            limit, swap = "memory.max", ("memory.swap.max", 0)
        self._group = self._parent / f"troupe-test-{pid}"
        self._group.mkdir()
        (self._group / limit).write_text(str(limit_bytes))
        if (self._group / swap[0]).exists():
            (self._group / swap[0]).write_text(str(swap[1]))
        (self._group / "cgroup.procs").write_text(str(pid))

    def cpu_seconds(self) -> float:
        """Raises OSError if the process has ended, as does `take_peak`."""
        fields = Path(f"/proc/{self.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def take_peak(self) -> int:
        """The most resident memory since the last call, in MiB."""
        peak = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{self.pid}/status").read_text())
        if not peak:
            raise ProcessLookupError(f"{self.name} has ended")
        Path(f"/proc/{self.pid}/clear_refs").write_text("5")
        return int(peak[1]) // 1024

    def close(self) -> None:
        for pid in (self._group / "cgroup.procs").read_text().split():
            with contextlib.suppress(OSError):
                (self._parent / "cgroup.procs").write_text(pid)
        with contextlib.suppress(OSError):  # a child came in meanwhile: an empty group harms nobody
            self._group.rmdir()


def _program_below(pid: int) -> int:
    """A node that has namespaces of its own is a child of the process that `troupe status` names."""
    def command(of: int) -> bytes:
        return Path(f"/proc/{of}/cmdline").read_bytes().split(b"\0")[1]

    if command(pid) != b"enter":
        return pid
    children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True, check=True).stdout.split()
    return next(int(child) for child in children if command(int(child)) == b"node")


def restarts(cluster: Cluster) -> dict[str, int]:
    """Of each process and actor that was started more than once."""
    status = cluster.status()
    rows = [(row["name"], row["restarts"]) for row in status["masters"] + status["nodes"]]
    rows += [(f"{row['process']}/{row['path']}", row["restarts"]) for row in status["actors"]]
    return {name: count for name, count in rows if count}


class Bystander:
    """Reads, writes, resolves a name and asks why, each in a thread of its own, ten times a second."""

    def __init__(self, cluster: Cluster, user: Client, namespace: str) -> None:
        maps = f"/api/v1/namespaces/{namespace}/configmaps"
        user.post(maps, {"metadata": {"name": "small"}}).ok()
        ask_at(cluster.status()["nodes"][0]["address"])
        reader, writer, asker = self._clients = [user.clone() for _ in range(3)]
        self.probes: dict[str, Callable[[], object]] = {
            "a read": lambda: reader.get(f"{maps}/small").ok(),
            "a write": lambda: writer.patch(f"{maps}/small", {"data": {"now": str(time.time())}}).ok(),
            "why": lambda: asker.get(f"/troupe/why?object=configmap/{namespace}/small").ok(),
            "DNS": self._resolve}
        self._lock, self._stopped = threading.Lock(), threading.Event()
        self._slowest: dict[str, float] = {}
        self._asked_at: dict[str, float] = {}
        self._failures: dict[str, str] = {}
        self._threads = [threading.Thread(target=self._repeat, args=(name,), daemon=True) for name in self.probes]

    def start(self) -> None:
        for thread in self._threads:
            thread.start()

    def take(self) -> tuple[dict[str, float], dict[str, str]]:
        """By probe, since the last call: the longest wait in seconds, finished or not, and the last failure."""
        with self._lock:
            slowest, failures, self._slowest, self._failures = self._slowest, self._failures, {}, {}
            for name, began in self._asked_at.items():
                slowest[name] = max(slowest.get(name, 0), time.monotonic() - began)
        return slowest, failures

    def close(self) -> None:
        self._stopped.set()
        for thread in self._threads:
            if thread.is_alive():
                thread.join()
        for client in self._clients:
            client.close()

    @staticmethod
    def _resolve() -> None:
        if (answer := said(ask("kubernetes.default.svc.cluster.local."))) != ["10.96.0.1"]:
            raise Failed(f"the answer is {answer}")

    def _repeat(self, name: str) -> None:
        while not self._stopped.wait(0.1):
            with self._lock:
                self._asked_at[name] = time.monotonic()
            try:
                self.probes[name]()
            except (Failed, OSError, http.client.HTTPException) as why:
                with self._lock:
                    self._failures[name] = repr(why)[:300]
            with self._lock:
                self._slowest[name] = max(self._slowest.get(name, 0), time.monotonic() - self._asked_at.pop(name))

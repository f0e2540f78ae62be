"""A node as on a machine of its own, where its program is started again and its pods go on. (Under `troupe up` they die with it.)"""
import os
import re
import select
import signal
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from drive import TROUPE, until
from cluster import Cluster
from workload import laid_out

NAME = "node-1"
AGAIN = 'while :; do "$@"; done'


@dataclass(frozen=True)
class Process:
    pid: int  # as the test counts it, not as the node does
    born: int  # clock ticks since boot: tells it from a later one with its pid
    parent: int
    words: tuple[str, ...]
    pod: str  # the uid of the pod whose cgroup it is in; empty: none
    container: str  # its id, likewise

    @property
    def role(self) -> str:
        program = os.path.basename(self.words[0])
        if self.pod:
            return program if program in ("pause", "runc") else "application"
        if self.words[:2] == (TROUPE, "node"):
            return "kubelet"
        if self.words[1:2] == ("node-proxy",):
            return "proxy"
        if self.words[1:2] == ("node-dns",):
            return "dns"
        if self.words[:2] == (TROUPE, "enter") or AGAIN in self.words:
            return "init"
        return "shim" if program.startswith("containerd-shim") else program


def read_process(pid: int) -> Process | None:
    """None: it has ended."""
    try:
        stat = Path(f"/proc/{pid}/stat").read_text(errors="replace").rsplit(")", 1)[1].split()
        words = Path(f"/proc/{pid}/cmdline").read_text(errors="replace").split("\0")
        groups = re.findall(r"/pod([0-9a-f-]{36})/(\w+)", Path(f"/proc/{pid}/cgroup").read_text())
    except OSError:
        return None
    return Process(pid, int(stat[19]), int(stat[1]), tuple(words), *(groups[0] if groups else ("", "")))


def descendants(pid: int) -> Iterator[Process]:
    children: list[str] = []
    with suppress(OSError):
        for thread in os.listdir(f"/proc/{pid}/task"):
            with suppress(OSError):
                children += Path(f"/proc/{pid}/task/{thread}/children").read_text().split()
    for child in map(read_process, map(int, children)):
        if child and child.parent == pid:
            yield child
            yield from descendants(child.pid)


def kill(victim: Process) -> bool:
    """kill -9 of this very process, never of an heir of its pid; waits for its end. False: it had ended."""
    with suppress(ProcessLookupError), ExitStack() as stack:
        handle = os.pidfd_open(victim.pid)
        stack.callback(os.close, handle)
        if (now := read_process(victim.pid)) and now.born == victim.born:
            signal.pidfd_send_signal(handle, signal.SIGKILL)
            select.select([handle], [], [], 10)
            return True
    return False


@dataclass
class Machine:
    first: Process  # of its pid namespace: orphans become its children
    address: str
    disk: Path
    cgroup: str

    def processes(self) -> list[Process]:
        return sorted(descendants(self.first.pid), key=lambda p: (p.born, p.pid))

    def cgroups(self) -> list[str]:
        """The deepest first."""
        tops = [Path("/sys/fs/cgroup"), *Path("/sys/fs/cgroup").iterdir()]
        return [folder for top in tops for folder, _, _ in os.walk(top / self.cgroup, topdown=False)]

    def addresses(self) -> set[str]:
        """Those that are given to pods."""
        return {file.name for file in self.disk.glob("cni/addresses/*/[0-9]*")}

    def holdings(self) -> set[str]:
        """All that pods may leave behind. A namespace lives by a process or a mount; one of the network also shows by its link."""
        own = Path(f"/proc/{self.first.pid}")
        rules = subprocess.check_output(["nsenter", f"--net={own}/ns/net", "nft", "list", "ruleset"], text=True, stderr=subprocess.DEVNULL)
        return {*(f"process {p.pid} {' '.join(p.words)}" for p in self.processes() if p.role not in ("init", "kubelet", "dns", "proxy", "containerd")),
                *(f"mount {line.split()[4]}" for line in (own / "mountinfo").read_text().splitlines()),
                *(f"cgroup {group.split(self.cgroup)[1]}" for group in self.cgroups() if re.search("/pod[0-9a-f]", group)),
                *(f"link {name}" for name in re.findall(r"veth\w+", (own / "net/dev").read_text())),
                *(f"address {address}" for address in self.addresses()),
                *(f"host port {chain}" for chain in re.findall(r"CNI-DN-\w+", rules)),
                *(f"file {file.relative_to(self.disk)}" for pattern in ("pods/*", "logs/*/*") for file in self.disk.glob(pattern))}

    def power_off(self) -> None:
        def removed() -> bool:
            for group in self.cgroups():
                os.rmdir(group)
            return True
        kill(self.first)
        until(removed, 60, "the node's cgroups are removed")


@contextmanager
def machine_of(cluster: Cluster) -> Iterator[Machine]:
    """Takes the place of the cluster's first node, with its disk and address."""
    cluster.troupe("kill", NAME, "--stay-down")
    until(lambda: not laid_out(cluster, NAME)["pid"], 60, "the node of `troupe up` ends")
    place, disk = laid_out(cluster, NAME), Path(cluster.path(NAME))
    gateway = place["address"].rsplit(".", 2)[0] + ".0.1"
    command = ["unshare", "--net", "--mount", "--pid", "--kill-child", "sh", "-c", 'read -r plugged && exec "$@"', "sh",
               TROUPE, "enter", "--address", place["address"] + "/16", "--gateway", gateway, "--machine", "--machine-dir", str(disk), "--",
               "/bin/sh", "-c", AGAIN, "sh", TROUPE, "node", "--config", str(disk / "config.yaml")]
    with open(disk / "log", "a") as log, subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log) as outer:
        first = until(lambda: next(descendants(outer.pid), None), 60, "the machine's first process")
        machine = Machine(first, place["address"], disk, f"troupe/{place['bridge']}/{NAME}")
        try:
            subprocess.run(["ip", "link", "add", place["cable"], "up", "master", place["bridge"], "type", "veth",
                            "peer", "name", "eth0", "netns", str(first.pid)], check=True)
            assert outer.stdin
            os.write(outer.stdin.fileno(), b"\n")
            yield machine
        finally:
            machine.power_off()

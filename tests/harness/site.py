"""Machines that share nothing: each has its own files, processes, control groups, host name and network.

    a, b = site.machine("a"), site.machine("b")
    a.found()
    b.join("node", a)
    a.wait_ready("b")

The test's own network is their switch and their router, at the address .1 of each LAN. It leads nowhere."""
import contextlib
import functools
import ipaddress
import json
import os
import shlex
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster import ROOT, SLOWNESS, TROUPE, Cluster, Failed, example_images, until

from .client import Client

LAN = "10.223.0.0/24"
DATA = "/var/lib/troupe"  # on each machine, with master/ and node/
GROUPS = Path("/sys/fs/cgroup")
KUBECTL = "/usr/local/bin/kubectl"
PATIENCE = 120  # seconds
_images = functools.cache(example_images)


def ip(words: str) -> None:
    subprocess.run(["ip", *words.split()], check=True)


def _new_groups() -> Iterator[Path]:
    if (GROUPS / "cgroup.procs").exists():
        (GROUPS / "cgroup.subtree_control").write_text("+cpu +memory +pids")
        yield Path(tempfile.mkdtemp(prefix="troupe-machine-", dir=GROUPS))
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        above = GROUPS / controllers.removeprefix("name=") / path.lstrip("/")
        if (above / "tasks").exists():
            group = Path(tempfile.mkdtemp(prefix="troupe-machine-", dir=above))
            for file in ("cpuset.cpus", "cpuset.mems"):
                if (above / file).exists():
                    (group / file).write_text((above / file).read_text())
            yield group


def _remove_group(group: Path) -> bool:
    for folder, _, _ in os.walk(group, topdown=False):
        os.rmdir(folder)
    return True


class _Running(Cluster):
    """What a Client needs of a master that runs already."""

    def __init__(self, master: "Machine") -> None:
        self.dir, self.kubeconfig = str(master.dir), str(master.path(f"{DATA}/master/kubeconfig"))


class Machine:
    """`environment` is that of all its commands. `root`: the system that it boots, which it does not change.
    `systemd`: that system's systemd is its first process; take a root of tests/harness/packages.py."""

    def __init__(self, site: "Site", name: str, address: str, lan: str, root: str, systemd: bool = False) -> None:
        self.systemd = systemd
        self.site, self.name, self.address, self.lan, self.root = site, name, address, lan, root
        self.dir: Path = Path(tempfile.mkdtemp(prefix="machine-", dir=site.dir))
        self.environment = {"HOME": "/home/admin", "LANG": "C.UTF-8",
                            "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
        self.pid = 0  # of its first process, seen from here; 0: it is off
        self.port = ""  # the switch's end of its cable
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self._first: subprocess.Popen[bytes] | None = None
        self._groups: list[Path] = []

    def boot(self) -> None:
        """Switches it on with today's name, address and lan. Without systemd nothing starts by itself."""
        self._groups.extend(_new_groups())
        self._first = subprocess.Popen(
            ["sh", "-ec", 'for g in $OWN_GROUPS; do echo $$ >$g/cgroup.procs; done; exec "$@"', "boot", "unshare",
             "--net", "--mount", "--pid", "--uts", "--ipc", "--cgroup", "--kill-child",
             f"{ROOT}/tests/harness/boot-machine", self.dir, self.root, self.name, ROOT],
            env=dict(os.environ, OWN_GROUPS=" ".join(map(str, self._groups)),
                     WITH_SYSTEMD="yes" if self.systemd else "no"),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if self._first.stdout is None or self._first.stdout.readline() != b"up\n":
            raise Failed(f"{self.name} did not boot")
        self.pid = int(Path(f"/proc/{self._first.pid}/task/{self._first.pid}/children").read_text())
        if (GROUPS / "cgroup.procs").exists():  # a group with a process passes no controllers on, so unshare leaves
            own = Path("/proc/self/cgroup").read_text().partition("0::/")[2].strip()
            (GROUPS / own / "cgroup.procs").write_text(str(self._first.pid))
        self.port = f"port{self.pid}"
        ip(f"link add {self.port} type veth peer name eth0 netns {self.pid}")
        self.ip("link set lo up")
        self.ip("link set eth0 up")
        self.move(self.address, self.lan)
        if self.systemd and self._first.stdin:
            self._first.stdin.write(b"go\n")
            self._first.stdin.flush()
            until(lambda: self.attempt("systemctl", "is-system-running", "--wait").stdout.strip() in
                  ("running", "degraded"), PATIENCE, f"the systemd of {self.name} has booted")

    def move(self, address: str, lan: str | None = None) -> None:
        """Gives it another address, at once if it is on."""
        self.address, self.lan = address, lan or self.lan
        if self.pid:
            network = ipaddress.ip_network(self.lan)
            ip(f"link set {self.port} master {self.site.switch(self.lan)} up")
            self.ip("address flush dev eth0 scope global")
            self.ip(f"address add {address}/{network.prefixlen} dev eth0")
            self.ip(f"route replace default via {network[1]}")
            until(self._is_plugged, PATIENCE, f"the cable of {self.name} carries packets")

    def _is_plugged(self) -> bool:
        """The kernel takes up to a second to notice a carrier, and drops packets until then."""
        return ("state forwarding" in subprocess.getoutput(f"ip -d link show {self.port}")
                and "state UP" in subprocess.getoutput(f"nsenter -t {self.pid} -n ip link show eth0"))

    def power_off(self) -> None:
        """Nothing in it gets another chance. Its files stay."""
        if self.pid:
            subprocess.run(["ip", "link", "delete", self.port], stderr=subprocess.DEVNULL)
        if self._first:
            self._first.kill()
            self._first.communicate()
        for process in self.processes.values():
            process.wait()
        self.pid, self._first, self.processes = 0, None, {}
        while self._groups:
            until(functools.partial(_remove_group, self._groups.pop()), 30, "its control groups are empty")

    def path(self, path: str) -> Path:
        """A file of the running machine, seen from here. Absolute symbolic links lead out of the machine."""
        return Path(f"/proc/{self.pid}/root{path}")

    def install(self, program: str = TROUPE, name: str = "/usr/local/bin/troupe") -> None:
        shutil.copy(program, self.path(name + ".new"))
        self.path(name + ".new").rename(self.path(name))

    def upload(self, file: str | Path) -> str:
        """Copies it into /var/tmp there, and returns that path."""
        there = f"/var/tmp/{Path(file).name}"
        shutil.copy(file, self.path(there))
        return there

    def inside(self, *command: str) -> list[str]:
        enter = ["nsenter", "-t", str(self.pid), "-n", "-m", "-p", "-u", "-i"]
        if (GROUPS / "cgroup.procs").exists():  # with nsdelegate, a process cannot join from within the namespace
            return [*enter, "--", "sh", "-ec",
                    f'echo $$ >{GROUPS}/init.scope/cgroup.procs; cd; exec nsenter -t 1 -C -- "$@"', "sh", *command]
        return [*enter, "-C", "--", "sh", "-ec",
                f'for g in {GROUPS}/*/cgroup.procs; do echo $$ >$g; done; cd; exec "$@"', "sh", *command]

    def attempt(self, *command: str, stdin: str = "", timeout: float = PATIENCE) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.inside(*command), env=self.environment, input=stdin, capture_output=True,
                              text=True, errors="replace", timeout=timeout * SLOWNESS)

    def run(self, *command: str, **more: Any) -> str:
        """What the command prints. Raises Failed unless it ends with 0."""
        done = self.attempt(*command, **more)
        if done.returncode != 0:
            raise Failed(f"{self.name}: {shlex.join(command)}: exit code {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout.strip()

    def sh(self, script: str, **more: Any) -> str:
        return self.run("bash", "-ec", script, **more)

    def ip(self, words: str) -> None:
        """This system's `ip` in the machine's network: its own root may have none."""
        subprocess.run(["nsenter", "-t", str(self.pid), "-n", "ip", *words.split()], check=True)

    def spawn(self, label: str, *command: str) -> subprocess.Popen[bytes]:
        """Runs it in the background; `log(label)` is what it has printed."""
        with open(self.dir / f"{label}.log", "ab") as log:
            self.processes[label] = subprocess.Popen(self.inside(*command), env=self.environment,
                                                     stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        return self.processes[label]

    def stop(self, label: str, how: signal.Signals = signal.SIGTERM) -> int:
        """Ends what `spawn` or `start` began, and returns its exit code."""
        process = self.processes[label]
        if process.poll() is None:
            for child in Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split():
                os.kill(int(child), how)
        return process.wait(PATIENCE * SLOWNESS)

    def log(self, label: str) -> str:
        return (self.dir / f"{label}.log").read_text(errors="replace")

    def troupe(self, *words: str, role: str = "master", **more: Any) -> str:
        return self.run("troupe", "--data-dir", f"{DATA}/{role}", *words, **more)

    def start(self, role: str, *words: str) -> subprocess.Popen[bytes]:
        """`troupe master` or `troupe node`, in the background."""
        return self.spawn(role, "troupe", "--data-dir", f"{DATA}/{role}", role, *words)

    def found(self, *words: str) -> None:
        self.start("master", "--new-cluster", *words)
        self.wait_serving()

    def join(self, role: str, through: "Machine", *words: str) -> subprocess.Popen[bytes]:
        """Starts the command that the master `through` prints. Does not wait."""
        line = through.troupe("token", "create", "--print-join-command", *(["--master"] if role == "master" else []))
        printed = shlex.split(line)
        return self.start(role, *printed[printed.index(role) + 1:], *words)

    def load_images(self, archives: str = "*.tar") -> None:
        """busybox:1.35, hello:1 and hello:2, or some of them, once its node runs."""
        socket = "/run/troupe/containerd/containerd.sock"
        until(self.path(socket).exists, PATIENCE, f"the containerd of {self.name}")
        for archive in Path(_images()).glob(archives):
            shutil.copy(archive, self.path("/tmp/image.tar"))
            self.run("ctr", "--address", socket, "-n", "k8s.io", "images", "import", "/tmp/image.tar")
            self.path("/tmp/image.tar").unlink()

    def bring_image(self, name: str = "busybox.tar") -> None:
        """That archive, into its administrator's directory."""
        shutil.copy(Path(_images(), name), self.path(self.environment["HOME"]))

    # On a master:
    def admin(self) -> Client:
        return Client(_Running(self), address=(self.address, 6443))

    def kubectl(self, *words: str, **more: Any) -> str:
        return self.run("kubectl", "--kubeconfig", f"{DATA}/master/kubeconfig", *words, **more)

    def get(self, *words: str) -> Any:
        return json.loads(self.kubectl("get", "-o", "json", *words))

    def apply(self, *objects: Any) -> None:
        self.kubectl("apply", "-f", "-", stdin="\n".join(map(json.dumps, objects)))

    def wait_serving(self) -> None:
        until(lambda: self.kubectl("get", "serviceaccount", "default"), PATIENCE, f"the master {self.name} serves")

    def condition(self, node: str, kind: str = "Ready") -> Any:
        return {c["type"]: c for c in self.get("node", node)["status"]["conditions"]}[kind]

    def wait_ready(self, *nodes: str) -> None:
        for node in nodes:
            until(lambda name=node: self.condition(name)["status"] == "True", PATIENCE, f"the Node {node} is Ready")


class Site:
    def __init__(self) -> None:
        self.dir = Path(tempfile.mkdtemp(prefix="troupe-site-"))
        self.machines: list[Machine] = []
        self._switches: dict[str, str] = {}

    def switch(self, lan: str) -> str:
        """The bridge of that network. The router passes packets between all of them."""
        if lan not in self._switches:
            bridge = self._switches[lan] = f"lan{len(self._switches)}"
            network = ipaddress.ip_network(lan)
            ip(f"link add {bridge} address 02:00:00:00:00:{len(self._switches):02x} up type bridge")
            ip(f"address add {network[1]}/{network.prefixlen} dev {bridge}")
            Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        return self._switches[lan]

    def machine(self, name: str, address: str | None = None, lan: str = LAN, root: str = "/",
                program: str | None = TROUPE, systemd: bool = False) -> Machine:
        """A new machine that is on, with kubectl and that program as `troupe`. Addresses are .11, .12 and so on."""
        address = address or str(ipaddress.ip_network(lan)[11 + len(self.machines)])
        made = Machine(self, name, address, lan, root, systemd)
        self.machines.append(made)
        made.boot()
        if program:
            made.install(program)
        if (kubectl := shutil.which("kubectl")) and (root != "/" or not kubectl.startswith("/usr/")):
            made.install(kubectl, KUBECTL)
        return made

    def logs(self) -> str:
        for machine in self.machines:
            if machine.systemd and machine.pid:
                (machine.dir / "journal.log").write_text(machine.attempt("journalctl", "-u", "troupe-*").stdout)
        return "\n".join(f"== {machine.name}: {log.stem}\n" + "\n".join(machine.log(log.stem).splitlines()[-30:])
                         for machine in self.machines for log in sorted(machine.dir.glob("*.log")))

    def close(self) -> None:
        with contextlib.ExitStack() as steps:
            steps.callback(shutil.rmtree, self.dir)
            for machine in self.machines:
                steps.callback(machine.power_off)

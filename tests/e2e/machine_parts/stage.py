"""A master and a node that were started by hand, within tests/e2e/in-own-machine."""
import json
import os
import subprocess
from pathlib import Path
from typing import Any

from claiming import PATIENCE, Tree, thing
from cluster import ROOT, TROUPE, Cluster, expect, until
from strangers import Api

HERE = Path(__file__).parent
NODE = "box"
BUS = "unix:path=/run/dbus/system_bus_socket"
DBUS = f"/usr/bin/dbus-daemon --config-file={HERE}/bus.conf --address="
UNITS = {"default.target": "Wants=dbus.socket dbus.service", "dbus.socket": "[Socket]\nListenStream=/run/dbus/system_bus_socket",
         "dbus.service": f"[Service]\nExecStart={DBUS}systemd:"}


def pod(name: str, script: str = ":", resources: Tree | None = None, **spec: Any) -> Tree:
    """Runs the script and waits; /out is the machine's /run/out."""
    main = {"name": "main", "image": "busybox:1.35", "imagePullPolicy": "Never", "volumeMounts": [{"name": "out", "mountPath": "/out"}],
            "command": ["sh", "-c", f"trap exit TERM; {script}; touch /out/{name}; sleep 9999 & wait"],
            "resources": {"requests": {"cpu": "10m"}} if resources is None else resources}
    return thing("Pod", name, spec={"nodeName": NODE, "hostNetwork": True, "containers": [main],
                                    "volumes": [{"name": "out", "hostPath": {"path": "/run/out"}}], **spec})


class Stage(Cluster):
    """kubectl acts; what is waited for is polled without it. Its processes end with the machine."""

    def __init__(self, given: bool, oci: str) -> None:
        super().__init__()
        self.given, self.oci = given, oci
        self.flags: list[str] = []
        self.kubeconfig = self.path("master", "data", "kubeconfig")
        self.images = "/var/lib/containerd" if given else "/var/lib/node/containerd"
        self.socket = "/run/containerd/containerd.sock" if given else "/run/troupe/containerd/containerd.sock"
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, name: str, *command: str, **environment: str) -> None:
        os.makedirs(self.path(name), exist_ok=True)
        with open(self.path(name, "log"), "ab") as log:
            self.processes[name] = subprocess.Popen(command, stdout=log, stderr=log, env={"PATH": os.environ["PATH"], **environment})

    def kill(self, name: str) -> None:
        self.processes[name].kill()
        self.processes.pop(name).wait()

    def down(self) -> None:
        for name in list(self.processes):
            self.kill(name)

    def start_systemd(self) -> None:
        """As a user's manager it needs no first place and sets nothing up; it knows three units."""
        os.makedirs("/run/systemd/system")
        os.symlink("user.control", "/run/systemd/system.control")
        for name, text in UNITS.items():
            Path("/run/systemd/system", name).write_text(f"[Unit]\nDefaultDependencies=no\n{text}\n")
        self.start("systemd", "/lib/systemd/systemd", "--user", "--log-target=console", HOME="/run", XDG_RUNTIME_DIR="/run",
                   SYSTEMD_UNIT_PATH="/run/systemd/user.control:/run/systemd/transient:/run/systemd/system", DBUS_SESSION_BUS_ADDRESS=BUS,
                   SYSTEMD_GENERATOR_PATH="/run/none", SYSTEMD_ENVIRONMENT_GENERATOR_PATH="/run/none")
        until(lambda: "systemd1" in subprocess.getoutput(f"busctl --address={BUS} --acquired"), PATIENCE, "systemd is on the bus")

    def configure_containerd(self, file: str) -> None:
        """Its defaults with SystemdCgroup, as kubeadm's guide says."""
        text = subprocess.check_output(["containerd", "config", "default"], text=True)
        for old, new in {"SystemdCgroup = false": "SystemdCgroup = true", 'BinaryName = ""': f'BinaryName = "{self.oci}"',
                         "restrict_oom_score_adj = false": "restrict_oom_score_adj = true", "/opt/containerd": "/run/opt",
                         "/opt/cni/bin": "/usr/lib/cni", "/etc/cni/net.d": "/run/net.d"}.items():
            text = text.replace(old, new)
        Path(file).write_text(text)

    def start_containerd(self) -> None:
        self.configure_containerd("/run/containerd.toml")
        self.start("containerd", "containerd", "--config", "/run/containerd.toml")
        self.sets += [f"containerRuntimeEndpoint=unix://{self.socket}", "cniConfDir=/run/net.d"]
        self.load(os.path.join(os.path.dirname(TROUPE), "runtime/image/pause.tar"))

    def load(self, archive: str) -> None:
        until(lambda: os.path.exists(self.socket), PATIENCE, "containerd listens")
        subprocess.check_output(["ctr", "-a", self.socket, "-n", "k8s.io", "images", "import", archive])

    def start_master(self, *more: str) -> None:
        self.start("master", TROUPE, "--data-dir", self.path("master", "data"), "master", *more)
        self.api = until(lambda: Api(self), PATIENCE, "a kubeconfig")
        until(lambda: self.look("serviceaccounts/default")["metadata"]["name"], PATIENCE, "the master serves")

    def start_node(self, *more: str) -> None:
        sets = [f"name={NODE}", "cgroupRoot=/box", f"ociRuntime={self.oci}", *self.sets]
        self.start("node", TROUPE, "--data-dir", "/var/lib/node", "node", *more, *self.flags, *(f"--set={one}" for one in sets))

    def up(self) -> "Stage":
        for folder in ("/run/out", "/run/dbus", "/var/lib/node/kubelet", self.images):
            os.makedirs(folder)
        os.symlink("node/kubelet", "/var/lib/kubelet")
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=100m", "images", self.images], check=True)
        if self.given:
            self.start_systemd()
            self.start_containerd()
        else:
            self.start("bus", *(DBUS + BUS).split())
        self.start_master("--new-cluster")
        join = subprocess.check_output([TROUPE, "--data-dir", self.path("master", "data"), "token", "create", "--print-join-command"], text=True)
        self.start_node(*join.split()[2:])
        subprocess.check_output([os.path.join(ROOT, "examples/images/build"), "/run/images"])
        self.load("/run/images/busybox.tar")
        self.node_is("Ready", "True")
        until(lambda: "pause" in str(self.node()["images"]), PATIENCE, "the image of sandboxes")
        return self

    def look(self, path: str) -> Any:
        return self.api.ask("GET", path if path[0] == "/" else f"/api/v1/namespaces/default/{path}")[1]

    def node(self) -> Any:
        return self.look(f"/api/v1/nodes/{NODE}")["status"]

    def node_is(self, condition: str, status: str) -> Any:
        return until(lambda: [c for c in self.node()["conditions"] if (c["type"], c["status"]) == (condition, status)][0],
                     PATIENCE, f"{condition} is {status}")

    def status_of(self, name: str, has: str) -> Any:
        """The pod's status once that text is in it."""
        def seen() -> Any:
            status = self.look(f"pods/{name}")["status"]
            expect(has in json.dumps(status), status)
            return status
        return until(seen, PATIENCE, f"{name} has {has}")

    def ended(self, name: str, reason: str, why: str, disrupted: bool = True) -> Any:
        status = self.status_of(name, '"phase": "Failed"')
        expect(status["reason"] == reason and why in status["message"] and ("TerminationByKubelet" in str(status)) == disrupted, status)
        return status

    def event(self, text: str) -> None:
        until(lambda: text in str(self.look("events")), PATIENCE, f"an event says {text}")

    def create(self, *objects: Tree) -> None:
        self.kubectl("create", "--validate=false", "-f", "-", stdin="".join(map(json.dumps, objects)))

    def run(self, *pods: Tree) -> None:
        """Creates them and waits for the ends of their scripts."""
        self.create(*pods)
        for name in (one["metadata"]["name"] for one in pods):
            self.status_of(name, "startedAt")
            until(Path("/run/out", name).exists, PATIENCE, f"the script of {name} is through")

    def clear(self) -> None:
        self.kubectl("delete", "pods", "--all", "--wait=false")
        until(lambda: not self.look("pods")["items"], PATIENCE, "all pods go")

    def group(self, controller: str, *below: str) -> Path:
        """The control group of all pods, or one below it."""
        parts = ["box", "kubepods", *below]
        if self.given:
            parts = ["-".join(p.replace("-", "_") for p in parts[:i + 1]) + ".slice" for i in range(len(parts))]
        return Path("/sys/fs/cgroup", "" if os.path.exists("/sys/fs/cgroup/cgroup.procs") else controller, *parts)

"""A node and kube-proxy, as tests/bench/proxies starts them and asks what they have done."""
import abc
import contextlib
import http.client
import re
import signal
import time

from tests.harness.site import DATA, Machine

NODES = "/api/v1/nodes"


class Program(abc.ABC):
    name: str
    label: str  # of its process on the machine

    def __init__(self, machine: Machine, master: Machine, mode: str) -> None:
        self.machine, self.master, self.mode, self.api = machine, master, mode, master.admin()

    @abc.abstractmethod
    def start(self) -> None:
        """Does not wait."""

    @abc.abstractmethod
    def work(self) -> tuple[int, float]:
        """How often it has written rules since its start, and the seconds that this took."""

    def runs(self) -> bool:
        return self.machine.processes[self.label].poll() is None

    def stop(self) -> None:
        """Its rules stay: at SIGTERM a node without pods would remove them."""
        self.machine.stop(self.label, signal.SIGKILL)
        self.api.delete(f"{NODES}/{self.machine.name}").ok()
        self.api.close()


class Node(Program):
    name, label = "Troupe", "node"

    def start(self) -> None:
        """Like kube-proxy, it sets up no pod network."""
        self.began = time.time_ns()
        self.machine.join("node", self.master, "--set", f"proxyMode={self.mode}", "--set", "podNetwork=none")

    def work(self) -> tuple[int, float]:
        found = self.api.get(f"/troupe/trace?everywhere=true&actor=network&since={self.began}").ok()["events"]
        own = [e for e in found if e["receiver"] == "network" and "work_on_pods" not in e["type"]]
        return sum("work_on_rules" in e["type"] for e in own), sum(e["ended"] - e["started"] for e in own) / 1e9


class KubeProxy(Program):
    name = label = "kube-proxy"

    def __init__(self, machine: Machine, master: Machine, mode: str, program: str) -> None:
        super().__init__(machine, master, mode)
        machine.install(program, "/usr/local/bin/kube-proxy")
        machine.path("/etc/kube-proxy.conf").write_text(re.sub(
            r'https://[^\s"]+', f"https://{master.address}:6443", master.path(f"{DATA}/master/kubeconfig").read_text()))

    def start(self) -> None:
        """It changes no setting of the kernel that the machines share."""
        self.api.post(NODES, {"metadata": {"name": self.machine.name},
                              "status": {"addresses": [{"type": "InternalIP", "address": self.machine.address}]}}).ok()
        self.machine.spawn(self.label, "kube-proxy", "--kubeconfig=/etc/kube-proxy.conf", f"--proxy-mode={self.mode}",
                           "--cluster-cidr=10.244.0.0/16", f"--metrics-bind-address={self.machine.address}:10249",
                           "--iptables-min-sync-period=0", "--ipvs-min-sync-period=0", "--conntrack-max-per-core=0",
                           "--oom-score-adj=0")

    def work(self) -> tuple[int, float]:
        with contextlib.closing(http.client.HTTPConnection(self.machine.address, 10249, timeout=60)) as connection:
            connection.request("GET", "/metrics")
            metrics = connection.getresponse().read().decode()
        found = dict(re.findall(r'^kubeproxy_sync_proxy_rules_duration_seconds_(\w+){ip_family="IPv4"} (.*)', metrics,
                                re.M))
        return int(found.get("count", 0)), float(found.get("sum", 0))

"""Three nodes, one of them behind a router, with a server in every pod, on every node and outside.

    outside, stranger ---- router ---- far: d, e
                             |
                   n1: a, b ---- n2: c, and h in the node's network"""
import contextlib
import itertools
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster import TROUPE, Cluster, expect, until

from tests.harness import JSON, MERGE, Client
from tests.harness.site import DATA, PATIENCE, Machine, Site, ip
from tests.harness.traces import traces
from tests.harness.traffic import MOMENT, Place, ask, held

from .modes import Mode
from .router import PODS, Router

HOMES = {"a": "n1", "b": "n1", "c": "n2", "h": "n2", "d": "far", "e": "far"}
OUTSIDE = {"outside": "198.51.100.1", "stranger": "198.51.100.2"}
LED_TO = {"n1": "192.0.2.0/24", "n2": "198.18.0.0/24", "far": "203.0.113.0/24"}  # by the router, as by a load balancer
SERVICES = "/api/v1/namespaces/default/services"
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
STATES = {"": {"ready": True}, "unready": {"ready": False, "serving": False},
          "leaving": {"ready": False, "serving": True, "terminating": True}}


class _Access(Cluster):
    """What a Client needs of a master that runs already."""

    def __init__(self, master: Machine) -> None:
        self.dir, self.kubeconfig = str(master.dir), str(master.path(f"{DATA}/master/kubeconfig"))


def _ports(**more: Any) -> list[dict[str, Any]]:
    return [{"name": over.lower(), "protocol": over, **more} for over in ("TCP", "UDP")]


class Stage:
    """A pod answers as itself at port 8080, and as `NAME2` at 8081. Machines answer at 9000."""

    def __init__(self, site: Site, released: str | None = None) -> None:
        """With a `released` program its nodes have no settings, and the router carries the pods."""
        self.mode = Mode("routes" if released else "vxlan")
        self.master = site.machine("master", program=released or TROUPE)
        self.nodes = {name: site.machine(name, lan=lan, program=released or TROUPE) for name, lan in (
            ("n1", "10.223.0.0/24"), ("n2", "10.223.0.0/24"), ("far", "10.224.0.0/24"))}
        for node in self.nodes.values():
            node.sh("echo 0 >/proc/sys/net/ipv4/icmp_ratemask")  # many rows are refused at once
        self.untouched = {node: traces(node) for node in self.nodes.values()}
        self.addresses = {name: node.address for name, node in self.nodes.items()} | OUTSIDE
        self.places: dict[str, Place] = {}
        self._numbers = itertools.count()
        self.master.found("--set", "linkDeadAfter=30s")  # on a busy machine, a slow node keeps its endpoints
        self._admin = Client(_Access(self.master), address=(self.master.address, 6443))
        self._idle: list[Client] = []
        self.tls = self._admin.tls
        for node in self.nodes.values():
            node.join("node", self.master, *([] if released else self.mode.words(node)))
        self.subnets = {node: until(lambda n=name: self.api("GET", f"/api/v1/nodes/{n}")["spec"]["podCIDR"], PATIENCE,
                                    f"{name} has a subnet") for name, node in self.nodes.items()}
        self.router = Router(site, self.subnets)
        self.router.carry(self.mode)

    def api(self, method: str, path: str, body: Any = None) -> Any:
        """For any thread."""
        try:
            client = self._idle.pop()
        except IndexError:
            client = self._admin.clone()
        answer = client.request(method, path, body, MERGE if method == "PATCH" else JSON)
        self._idle.append(client)
        return answer.ok()

    def start_pods(self) -> None:
        for name, node in self.nodes.items():
            node.load_images("busybox.tar")
            zone = {"topology.kubernetes.io/zone": "remote" if name == "far" else "home"}
            self.api("PATCH", f"/api/v1/nodes/{name}", {"metadata": {"labels": zone}})
            ip(f"route add {LED_TO[name]} via {node.address}")
            self._serve(name, Path(f"/proc/{node.pid}/ns/net"), {name: 9000})
        for name, address in OUTSIDE.items():
            ip(f"address add {address} dev lo")
            self._serve(name, Path("/proc/thread-self/ns/net"), {name: 9000}, address)
        self.master.wait_ready(*self.nodes)
        for name, home in HOMES.items():
            ports = [{"name": "second", "containerPort": 8081}]
            ports += _ports(containerPort=8080, hostPort=8090) if name in "bd" else []
            self.api("POST", "/api/v1/namespaces/default/pods", {
                "metadata": {"name": name},
                "spec": {"nodeName": home, "hostNetwork": name == "h", "terminationGracePeriodSeconds": 0,
                         "containers": [{"name": "main", "image": "busybox:1.35", "ports": ports,
                                         "command": ["sleep", f"{ord(name)}d"]}]}})
        self.master.kubectl("wait", "--for=condition=Ready", "pods", "--all", f"--timeout={PATIENCE}s")
        for name in "abcde":
            node = self.nodes[HOMES[name]]
            self.addresses[name] = self.api("GET", f"/api/v1/namespaces/default/pods/{name}")["status"]["podIP"]
            pid = node.run("pgrep", "-xf", f"sleep {ord(name)}d")
            self._serve(name, node.path(f"/proc/{pid}/ns/net"), {name: 8080, f"{name}2": 8081})
        self.add_service("remote", "d", node_port=30072)
        self.settle_services()

    def _serve(self, name: str, namespace: Path, ports: dict[str, int], source: str = "") -> None:
        self.places[name] = Place(namespace, source)
        for answer, port in ports.items():
            self.places[name].serve(answer, (self.addresses[name], port))

    def close(self) -> None:
        """Lets go of the pods' networks."""
        while self.places:
            self.places.popitem()[1].close()
        while self._idle:
            self._idle.pop().close()
        self.router.close()

    def named(self, said: str) -> str:
        """A greeting with the client's name for its address. A node's is also the address of its pods' gateway."""
        server, colon, address = said.partition(":")
        names = {at: name for name, at in self.addresses.copy().items()}  # other threads add Services
        names |= {subnet.replace("0/24", "1"): node.name for node, subnet in self.subnets.items()}
        return server + colon + names.get(address, address)

    def add_service(self, name: str, pods: str = "", node_port: int | None = None, to: int | str = 8080,
                    balancer: tuple[Any, ...] = (), labels: dict[str, str] | None = None, **spec: Any) -> Any:
        """Port 80 leads to `to` of those pods, over TCP and UDP. Without pods it has no selector."""
        spec["ports"] = _ports(port=80, targetPort=to, nodePort=node_port) + spec.get("ports", [])
        spec.setdefault("type", "LoadBalancer" if balancer else "ClusterIP" if node_port is None else "NodePort")
        for pod in pods:
            self.api("PATCH", f"/api/v1/namespaces/default/pods/{pod}", {"metadata": {"labels": {f"in-{name}": "yes"}}})
        made = self.api("POST", SERVICES, {"metadata": {"name": name, "labels": labels},
                                           "spec": spec | {"selector": {f"in-{name}": "yes"} if pods else None}})
        if balancer:
            ingress = [{"ip": one} if isinstance(one, str) else one for one in balancer]
            self.api("PATCH", f"{SERVICES}/{name}/status", {"status": {"loadBalancer": {"ingress": ingress}}})
        self.addresses[name] = made["spec"]["clusterIP"]
        until(lambda: len(pods) == sum(len(one.get("endpoints") or []) for one in self.api(
            "GET", f"{SLICES}?labelSelector=kubernetes.io/service-name={name}")["items"]), PATIENCE, f"{name}'s slices")
        return made

    def set_endpoints(self, service: str, endpoints: str, port: int = 8080) -> None:
        """By hand: "b c/unready d/leaving". Each port number has a slice of its own."""
        listed = [{"addresses": [self.addresses[name]], "conditions": STATES[state], "nodeName": HOMES.get(name)}
                  for name, _, state in (one.partition("/") for one in endpoints.split())]
        name = f"{service}-{port}"
        if self.api("GET", f"{SLICES}?fieldSelector=metadata.name={name}")["items"]:
            self.api("PATCH", f"{SLICES}/{name}", {"endpoints": listed})
        else:
            self.api("POST", SLICES, {"metadata": {"name": name, "labels": {"kubernetes.io/service-name": service}},
                                      "addressType": "IPv4", "endpoints": listed, "ports": _ports(port=port)})

    @contextlib.contextmanager
    def passing_service(self, endpoints: str, port: int = 8080, **more: Any) -> Iterator[Any]:
        """A Service with a new name, for the time being."""
        made = self.add_service(name := f"passing-{next(self._numbers)}", **more)
        self.set_endpoints(name, endpoints, port)
        yield made
        del self.addresses[name]
        self.api("DELETE", f"{SERVICES}?fieldSelector=metadata.name={name}")
        self.api("DELETE", f"{SLICES}?labelSelector=kubernetes.io/service-name={name}")

    def settle_services(self, *nodes: str) -> None:
        """Waits until the nodes serve a new Service, and so all earlier ones."""
        with self.passing_service("outside", 9000) as made:
            for name in nodes or self.nodes:
                until(lambda n=name: ask(self.places[n], (made["spec"]["clusterIP"], 80), patience=MOMENT / 4)
                      .startswith("outside:"), PATIENCE, f"{name} serves a new Service")

    def settle(self) -> None:
        """Waits until every node has the mode and nothing of another, and reports no problem."""
        def has_it(node: Machine) -> bool:
            told = self.api("GET", f"/api/v1/nodes/{node.name}")
            offer = json.loads(told["metadata"]["annotations"]["troupe.io/pod-network"])
            expect(offer["mode"] == mode.carrier and offer["directRouting"] == mode.direct, offer)
            expect({key for key in offer if key.endswith("Port")} == {f"{mode.carrier}Port"} - {"routesPort"}, offer)
            for other, subnet in self.subnets.items():
                if other is not node:
                    way = node.run("ip", "route", "get", subnet.replace("0/24", "9"))
                    expect(f" dev {mode.device(other.lan != node.lan)} " in way, way)
                    expect(("table 8479" in way) == (mode.carrier == "bgp"), way)
            conditions = {one["type"]: one for one in told["status"]["conditions"]}
            expect(conditions["MachineProblem"]["status"] == "False", conditions["MachineProblem"])
            return conditions["Ready"]["status"] == "True" and mode.is_the_only_proxy_of(node)

        mode = self.mode
        for node in self.nodes.values():
            until(lambda one=node: has_it(one), PATIENCE, f"{node.name} has settled on {mode}")
        if mode.carrier == "bgp":
            until(self.router.has_learned_all, PATIENCE, "the router knows all subnets")
        until(self._all_pods_serve, PATIENCE, "all pods are in their Services")
        self.settle_services()

    def _all_pods_serve(self) -> bool:
        """Those of a node that was away for long have left them."""
        pods = self.api("GET", "/api/v1/namespaces/default/pods")["items"]
        slices = self.api("GET", SLICES)["items"]
        ready = [one["conditions"]["ready"] for its in slices for one in its.get("endpoints") or []
                 if "targetRef" in one]
        return sum(ready) == sum(label.startswith("in-") for pod in pods for label in pod["metadata"].get("labels", {}))

    @contextlib.contextmanager
    def connections(self, to_services: bool = True, masqueraded: bool = True) -> Iterator[None]:
        """None of them may break meanwhile. `masqueraded`: also those that a node masquerades to a far pod."""
        ways = [("a", "c", 8080), ("a", "d", 8080), ("n2", "e", 8080), ("e", "outside", 9000), ("outside", "far", 8090)]
        if to_services:
            ways += [("a", "remote", 80), ("e", "remote", 80), ("outside", "far", 30072)]
            ways += [("n2", "remote", 80), ("outside", "n1", 30072)] if masqueraded else []
        with contextlib.ExitStack() as all_of_them:
            for client, host, port in ways:
                all_of_them.enter_context(
                    held(f"from {client} to {host}:{port}", self.places[client], (self.addresses[host], port)))
            yield

    def restart(self, node: Machine, *words: str) -> None:
        assert node.stop("node") == 0
        node.start("node", *words)
        self.settle_services(node.name)

    def roll_to(self, mode: Mode) -> None:
        """One node after the other, as docs/networks.md and docs/proxies.md say."""
        ends_connections = self.mode.proxy in ("ipvs", "userspace") and mode.proxy != self.mode.proxy
        with self.connections(not ends_connections, masqueraded=self.mode.device(far=True) == mode.device(far=True)):
            self.router.carry(self.mode, mode, any_source=True)
            for node in self.nodes.values():
                self.restart(node, *mode.words(node))
            self.mode = mode
            self.settle()
            self.router.carry(mode, any_source=True)
        self.router.carry(mode)

    def start_kube_proxy(self, program: str, its_mode: str) -> None:
        """Beside the nodes' own proxies. It changes no setting of the kernel that the machines share."""
        config = re.sub(r'https://[^\s"]+', f"https://{self.master.address}:6443",
                        Path(self._admin.cluster.kubeconfig).read_text())
        for node in self.nodes.values():
            node.install(program, "/usr/local/bin/kube-proxy")
            node.path("/etc/kube-proxy.conf").write_text(config)
            node.sh(f"nft 'add table ip mine; add chain ip mine pods {{ type nat hook postrouting priority 110; }}; "
                    f"add rule ip mine pods ip saddr {PODS} ip daddr != {PODS} masquerade'")
            node.spawn("kube-proxy", "kube-proxy", "--kubeconfig=/etc/kube-proxy.conf", f"--proxy-mode={its_mode}",
                       f"--cluster-cidr={PODS}", "--conntrack-max-per-core=0", "--oom-score-adj=0", "--v=2",
                       "--iptables-min-sync-period=0")
        for node in self.nodes.values():
            until(lambda one=node: "SyncProxyRules complete" in one.log("kube-proxy"), PATIENCE, "kube-proxy has rules")


@contextlib.contextmanager
def staged(site: Site, released: str | None = None) -> Iterator[Stage]:
    with contextlib.closing(Stage(site, released)) as stage:
        stage.start_pods()
        yield stage

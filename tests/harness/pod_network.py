"""A cluster on machines of `site` with a web server on each node, and what must work between them."""
import contextlib
import socket
import threading
import urllib.request
from collections.abc import Iterator
from typing import Any

from cluster import until

from .site import PATIENCE, Machine

QUICK = ("--set", "checkupPeriod=500ms")
NODE_PORT, HOST_PORT = 30080, 8081


def fetch(address: str, port: int) -> str:
    """From the router: the name of the pod that answers."""
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{address}:{port}/hostname",
                                                                           timeout=2) as answer:
        return str(answer.read().decode().strip())


@contextlib.contextmanager
def name_server(at: str, answer: str) -> Iterator[None]:
    """On the router. Every name has the address `answer`."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind((at, 53))

        def serve() -> None:
            while (got := server.recvfrom(512))[0]:
                query, client = got
                question = query[12:query.index(b"\0", 12) + 5]
                record = b"\xc0\x0c\0\1\0\1\0\0\0\0\0\4" + socket.inet_aton(answer)
                server.sendto(query[:2] + b"\x81\x80\0\1\0\1\0\0\0\0" + question + record, client)

        thread = threading.Thread(target=serve)
        thread.start()
        try:
            yield
        finally:
            server.sendto(b"", (at, 53))
            thread.join()


class Web:
    """The first machine is also the master. The Service `web` leads to the pod web-NODE of each node."""

    def __init__(self, *nodes: Machine, words: tuple[str, ...] = QUICK) -> None:
        self.master, self.nodes = nodes[0], nodes
        self.master.found("--set", "name=master")
        for node in nodes:
            node.join("node", self.master, *words)
            self.master.wait_ready(node.name)  # in turn: the first is the oldest, and has the first subnet
        for node in nodes:
            node.load_images()
        self.master.apply(*map(self.pod, nodes), {
            "apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"},
            "spec": {"type": "NodePort", "selector": {"app": "web"},
                     "ports": [{"port": 80, "targetPort": 8080, "nodePort": NODE_PORT}]}})
        self.master.kubectl("wait", "--for=condition=Ready", "pods", "--all", f"--timeout={PATIENCE}s")
        self.address = self.master.get("service", "web")["spec"]["clusterIP"]
        self.pods = {pod["spec"]["nodeName"]: pod["status"]["podIP"] for pod in self.master.get("pods")["items"]}

    @staticmethod
    def pod(node: Machine) -> Any:
        return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"web-{node.name}", "labels": {"app": "web"}},
                "spec": {"nodeName": node.name, "terminationGracePeriodSeconds": 0, "containers": [{
                    "name": "tools", "image": "busybox:1.35", "command": ["sleep", "1d"],
                    "startupProbe": {"exec": {"command": ["mkdir", "/tmp/passes-only-once"]}, "periodSeconds": 1,
                                     "timeoutSeconds": 30}}, {
                    "name": "web", "image": "hello:1", "ports": [{"containerPort": 8080, "hostPort": HOST_PORT}],
                    "readinessProbe": {"tcpSocket": {"port": 8080}, "periodSeconds": 1, "timeoutSeconds": 5}}]}}

    @staticmethod
    def entering(node: Machine, *namespaces: str) -> list[str]:
        return ["nsenter", "-t", node.run("pgrep", "-o", "-x", "sleep"), *namespaces]

    def in_pod(self, node: Machine, script: str) -> str:
        return node.run(*self.entering(node, "-n", "-m"), "/bin/timeout", "5", "/bin/sh", "-ec", script)

    def works(self) -> bool:
        """Raises unless pods meet, and names, the API, node ports, host ports and masquerading work."""
        for node in self.nodes:
            asked = [*(f"{pod}:8080" for pod in self.pods.values()), "web.default.svc.cluster.local.",
                     *(f"{other.address}:{HOST_PORT}" for other in self.nodes)]
            with socket.create_server((node.lan.replace("0/24", "1"), 0)) as outside:  # it has no route to pods
                self.in_pod(node, "".join(f"wget -qO- http://{one}/hostname; " for one in asked)
                            + "nc kubernetes.default.svc.cluster.local. 443 -e true; nc %s %d -e true"
                            % outside.getsockname())
            assert fetch(node.address, HOST_PORT) == f"web-{node.name}"
            until(lambda at=node: fetch(at.address, NODE_PORT) != f"web-{at.name}" or len(self.nodes) == 1, 5,
                  "a node port leads to another node")
        return True

    def wait_working(self) -> None:
        until(self.works, 60, "the pod network works")

    def problem(self, node: Machine, reason: str) -> str:
        """Waits until that is the Node's worst problem; its message."""
        return str(until(lambda: (c := self.master.condition(node.name, "MachineProblem"))["status"] == "True"
                         and c["reason"] == reason and c["message"], 60, f"{node.name} reports {reason}"))

    def wait_sound(self, *nodes: Machine) -> None:
        for node in nodes:
            until(lambda name=node.name: self.master.condition(name, "MachineProblem")["status"] == "False", 60,
                  f"{node.name} reports no problem")
            self.master.wait_ready(node.name)

    def wait_unready(self, node: Machine) -> None:
        until(lambda: self.master.condition(node.name)["status"] == "False", 60, f"{node.name} is not Ready")

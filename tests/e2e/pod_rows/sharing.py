"""What a pod shares with its node: ports, namespaces, the kernel's capabilities and calls."""
from pathlib import Path

from cluster import expect, until
from pod_rows.stage import PATIENCE, Stage, Tree, pod, row, same, sh, with_python

PORT = 54322
SAYS_ITS_NAME = """
import socket, socketserver, threading
name = socket.gethostname().encode()
udp = socketserver.UDPServer(("", 8081), lambda request, to, _: request[1].sendto(name, to))
threading.Thread(target=udp.serve_forever).start()
socketserver.TCPServer(("", 8081), lambda request, *_: request.sendall(name)).serve_forever()
"""
ASKS = """
import socket, sys
s = socket.socket(type=getattr(socket, sys.argv[1]))
s.settimeout(2)
s.connect((sys.argv[2], int(sys.argv[3])))
if sys.argv[1] == "SOCK_DGRAM": s.send(b"?")
print(s.recv(99).decode())
"""


def server(name: str, ports: list[Tree], **spec: object) -> Tree:
    return with_python(name, sh(command=["/usr/bin/python3", "-c", SAYS_ITS_NAME], ports=[{"containerPort": 8081, **p} for p in ports]), **spec)


def answers(c: Stage, asker: str, kind: str, address: str, port: int, name: str) -> None:
    until(lambda: same(c.kubectl("exec", asker, "--", "/usr/bin/python3", "-c", ASKS, kind, address, str(port)).strip(), name),
          PATIENCE, f"{name} answers {asker} at {address}:{port}, {kind}")


def address_of(c: Stage, node: str) -> str:
    return next(a["address"] for a in c.get("node", node)["status"]["addresses"] if a["type"] == "InternalIP")


@row("271 host-ports, 286 hostport-conflict")
def host_ports(c: Stage) -> None:
    node = address_of(c, "node-1")
    ways = {"at-loopback": ("127.0.0.1", "TCP"), "at-node": (node, "TCP"), "by-udp": (node, "UDP")}
    c.create(*(server(name, [{"hostPort": PORT, "hostIP": ip, "protocol": protocol}]) for name, (ip, protocol) in ways.items()),
             server("everywhere", [{"hostPort": PORT + 1}]))
    c.start(with_python("beside", sh(), hostNetwork=True))
    for name, (ip, protocol) in ways.items():
        answers(c, "beside", "SOCK_STREAM" if protocol == "TCP" else "SOCK_DGRAM", ip, PORT, name)
    answers(c, "beside", "SOCK_STREAM", node, PORT + 1, "everywhere")
    c.create(server("too-late", [{"hostPort": PORT + 1, "hostIP": node}]))
    c.told("too-late", "free ports")
    c.kubectl("delete", "pod", "everywhere")
    answers(c, "beside", "SOCK_STREAM", node, PORT + 1, "too-late")


@row("namespaces: a container's own, its pod's, the node's")
def namespaces(c: Stage) -> None:
    def spaces(name: str, **spec: object) -> list[list[str]]:
        """Of each of two containers: processes, IPC, network."""
        c.start(pod(name, sh(), sh(name="other"), **spec))
        return [c.inside(name, "for n in pid ipc net; do readlink /proc/self/ns/$n; done", one).split() for one in ("main", "other")]
    apart, shared = spaces("apart"), spaces("shared", shareProcessNamespace=True)
    hosts, more = (spaces(name, hostPID=True, hostIPC=True, hostNetwork=True)[0] for name in ("of-host", "of-host-too"))
    same([a == b for a, b in zip(*apart)], [False, True, True])
    same((shared[0], c.inside("shared", "cat /proc/1/comm")), (shared[1], "pause"))
    same(hosts, more)
    expect(not set(hosts) & {*apart[0], *shared[0]} and "containerd" in c.inside("of-host", "cat /proc/*/comm 2>&-; :").split(), hosts)


@row("capabilities, privileges and seccomp profiles")
def kernel_rights(c: Stage) -> None:
    profiles = Path(c.path("node-1", "seccomp"))
    profiles.mkdir(exist_ok=True)
    (profiles / "no-mkdir.json").write_text('{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": ["mkdir", "mkdirat"], "action": "SCMP_ACT_ERRNO"}]}')
    status, tries = "awk '/^(CapEff|Seccomp):/ { print $2 }' /proc/self/status", "{} 2>&- && echo may || echo refused"
    rows: dict[str, tuple[str, Tree, str]] = {
        "usual": (status, {}, "00000000a80425fb 0"),
        "one": (status, {"capabilities": {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]}}, "0000000000000400 0"),
        "filtered": (status, {"seccompProfile": {"type": "RuntimeDefault"}}, "00000000a80425fb 2"),
        "profile": (tries.format("mkdir /d"), {"seccompProfile": {"type": "Localhost", "localhostProfile": "no-mkdir.json"}}, "refused"),
        "plain": (tries.format("mount -t tmpfs t /tmp"), {}, "refused"),
        "privileged": (tries.format("mount -t tmpfs t /tmp"), {"privileged": True}, "may")}
    c.start(pod("rights", *(sh(name=name, securityContext=context) for name, (_, context, _) in rows.items())))
    same({name: " ".join(c.inside("rights", one[0], name).split()) for name, one in rows.items()}, {name: one[2] for name, one in rows.items()})


@row("274 pod-to-pod-http, 275 pod-to-pod-udp, 276 node-to-pod-http, 277 node-to-pod-udp")
def between_nodes(c: Stage) -> None:
    c.create(*(server(f"on-{node}", [], nodeName=node) for node in ("node-1", "node-2")))
    c.start(with_python("of-node", sh(), hostNetwork=True))
    for name in ("on-node-1", "on-node-2"):
        address = c.awaits(name, "condition=Ready")["podIP"]
        for asker in ("on-node-1", "of-node"):
            for kind in ("SOCK_STREAM", "SOCK_DGRAM"):
                answers(c, asker, kind, address, 8081, name)

"""A DNS server that plays the world outside a cluster, and questions as a client puts them."""
import collections
import socket
import socketserver
import subprocess
import threading

import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rrset

CLUSTER_DNS = "10.96.0.10"
WORLD = "192.0.2.53"  # given to the test's own host by `play_the_world`


def play_the_world() -> None:
    """Only within tests/e2e/in-own-host."""
    if [name for _, name in socket.if_nameindex() if name.startswith(("eth", "en", "wl"))]:
        raise SystemExit("this changes addresses and routes: run it by tests/e2e/in-own-host")
    subprocess.run(["ip", "address", "replace", f"{WORLD}/32", "dev", "lo"], check=True)


def ask_at(node_address: str) -> None:
    """From now on this host's questions to the cluster's DNS address reach that node."""
    subprocess.run(["ip", "route", "replace", f"{CLUSTER_DNS}/32", "via", node_address], check=True)


def ask(name: str, kind: str = "A", tcp: bool = False, edns: bool = False) -> dns.message.Message:
    """Raises OSError when nobody answers within 10 s."""
    query = dns.message.make_query(name, kind, use_edns=0 if edns else None, payload=4096 if edns else None)
    with socket.socket(type=socket.SOCK_STREAM if tcp else socket.SOCK_DGRAM) as s:
        s.settimeout(10)
        s.connect((CLUSTER_DNS, 53))
        if not tcp:
            s.send(query.to_wire())
            return dns.message.from_wire(s.recv(65535))
        dns.query.send_tcp(s, query)
        return dns.query.receive_tcp(s)[0]


def said(reply: dns.message.Message) -> list[str]:
    """The data of the answers, sorted; or the name of the error."""
    if reply.rcode() != dns.rcode.NOERROR:
        return [dns.rcode.to_text(reply.rcode())]
    return sorted(str(data) for records in reply.answer for data in records)


class Upstream:
    """Every name in .test and .local has `address`, but by their first label: `none` does not exist, `many` has 200 addresses and
    needs TCP, `old` is refused with EDNS, `held` is answered once `release` is set."""

    def __init__(self, port: int, address: str):
        self.address = address
        self.asked: collections.Counter[str] = collections.Counter()
        self.release = threading.Event()

        def datagram(request, client, _server) -> None:
            request[1].sendto(self.answer(dns.message.from_wire(request[0]), False), client)

        def stream(request, _client, _server) -> None:
            dns.query.send_tcp(request, self.answer(dns.query.receive_tcp(request)[0], True))

        for kind, serve in (socketserver.ThreadingUDPServer, datagram), (socketserver.ThreadingTCPServer, stream):
            server = kind((WORLD, port), serve)  # type: ignore
            server.daemon_threads = True  # type: ignore
            threading.Thread(target=server.serve_forever, daemon=True).start()

    def answer(self, query: dns.message.Message, tcp: bool) -> bytes:
        name = query.question[0].name.to_text()
        self.asked[name] += 1
        first = name.split(".")[0]
        reply = dns.message.make_response(query)
        if first == "held":
            self.release.wait()
        if first == "none" or not name.endswith((".test.", ".local.")):
            reply.set_rcode(dns.rcode.NXDOMAIN)
            reply.authority.append(dns.rrset.from_text("test.", 900, "IN", "SOA", "ns.test. root.test. 1 1 1 1 900"))
        elif first == "old" and query.edns >= 0:
            reply.set_rcode(dns.rcode.FORMERR)
        elif first == "many" and not tcp:
            reply.flags |= dns.flags.TC
        elif query.question[0].rdtype == 1:
            addresses = [f"198.51.100.{i}" for i in range(200)] if first == "many" else [self.address]
            reply.answer.append(dns.rrset.from_text(name, 900, "IN", "A", *addresses))
        return reply.to_wire(max_size=65535)

"""Who asks where, who answers, and whom that one sees. The places are those of stage.py."""
from dataclasses import dataclass, field

from cluster import expect

from tests.harness.traffic import MOMENT, PATIENCE, SILENT, ask

from .stage import OUTSIDE, Stage


def add_services(stage: Stage) -> None:
    """The node ports are among the first 86, which no Service gets by chance."""
    add = stage.add_service
    add("web", "bcd", 30070, ports=[{"name": "second", "port": 81, "targetPort": "second", "nodePort": 30071}])
    add("near", "b")
    add("host", "h", 30078, to=9000)
    add("external", "bcd", externalIPs=["192.0.2.10", "203.0.113.10"])
    add("balanced", "bcd", balancer=("192.0.2.11",))
    add("guarded", "d", 30077, balancer=("192.0.2.12",), loadBalancerSourceRanges=[OUTSIDE["outside"] + "/32"])
    add("empty", "", 30073, balancer=("192.0.2.13",))
    add("local", "bd", 30074, balancer=("192.0.2.14", "198.18.0.14", "203.0.113.14"), externalTrafficPolicy="Local",
        healthCheckNodePort=30069, externalIPs=["203.0.113.15"])
    add("inner", "bd", 30075, internalTrafficPolicy="Local")
    add("sticky", "bcd", 30076, sessionAffinity="ClientIP")
    add("proxied", "b", balancer=({"ip": OUTSIDE["stranger"], "ipMode": "Proxy"},),
        ports=[{"name": "own", "port": 9000, "targetPort": 8080}])
    add("zoned", "bcd", trafficDistribution="PreferSameZone")
    add("closest", "bd", trafficDistribution="PreferSameNode")
    add("headless", "bd", clusterIP="None")
    for name, endpoints, port, spec in (
            ("abroad", "outside", 9000, {}), ("partly", "b c/unready d/leaving", 8080, {}),
            ("leaving", "b/unready d/leaving", 8080, {}), ("unready", "b/unready", 8080, {}),
            ("draining", "b/leaving d", 8080, {"node_port": 30079, "externalTrafficPolicy": "Local"}),
            ("deaf", "d", 8099, {}), ("half-deaf", "d", 8099, {}), ("sliced", "d", 8081, {})):
        add(name, **spec)
        stage.set_endpoints(name, endpoints, port)
    stage.set_endpoints("half-deaf", "b")
    stage.set_endpoints("sliced", "b")
    stage.settle_services()


@dataclass
class Row:
    """`to`: HOST:PORT, and a kind of traffic.KINDS unless it is tcp. `outcomes`: all that occur, each SERVER:CLIENT or
    a failure. `but`: those of the proxies whose names begin so, where docs/proxies.md says that they differ."""
    name: str
    client: str
    to: str
    outcomes: str
    but: dict[str, str] = field(default_factory=dict)

    def __call__(self, stage: Stage) -> None:
        where, _, kind = self.to.partition(" ")
        host, _, port = where.partition(":")
        to = (stage.addresses.get(host, host), int(port or 0))
        wanted = set(next((it for proxy, it in self.but.items() if stage.mode.proxy.startswith(proxy)),
                          self.outcomes).split())
        least = 10 if any(":" in one for one in wanted) and kind not in ("megabyte", "fragments") else 1
        seen: list[str] = []
        while set(seen) <= wanted and len(seen) < (least if set(seen) == wanted else 200):
            seen.append(stage.named(ask(stage.places[self.client], to, kind or "tcp",
                                        MOMENT if SILENT in wanted else PATIENCE)))
        expect(set(seen) == wanted, f"{self.client} to {self.to}: {sorted(set(seen))}, not {sorted(wanted)}")


KUBE, KUBE_IPTABLES, KUBE_NFTABLES = "kube-proxy", "kube-proxy iptables", "kube-proxy nftables"
ROWS = [
    # The pod network
    Row("pod to pod on its node", "a", "b:8080", "b:a"),
    Row("pod to pod on the link", "a", "c:8080", "c:a"),
    Row("pod to pod behind the router", "a", "d:8080", "d:a"),
    Row("pod behind the router to pod", "e", "c:8080", "c:e"),
    Row("datagrams on the link", "c", "b:8080 udp", "b:c"),
    Row("datagrams across the router", "c", "e:8080 udp", "e:c"),
    Row("a megabyte on the link", "a", "c:8080 megabyte", "c:a"),
    Row("a megabyte across the router", "a", "d:8080 megabyte", "d:a"),
    Row("fragments on the link", "a", "c:8080 fragments", "c:a"),
    Row("fragments across the router", "e", "b:8080 fragments", "b:e"),
    Row("a pod answers pings", "a", "d ping", "pong"),
    Row("a pod's closed port", "a", "d:8099", "refused"),
    Row("a pod's closed UDP port", "a", "d:8099 udp", "refused"),
    Row("node to its own pod", "n1", "b:8080", "b:n1"),
    Row("node to a pod on the link", "n1", "c:8080", "c:n1"),
    Row("node to a pod behind the router", "n1", "d:8080 megabyte", "d:n1"),
    Row("pod to its own node", "a", "n1:9000", "n1:a"),
    Row("pod to a node on the link", "a", "n2:9000", "n2:n1"),
    Row("pod to a node behind the router", "a", "far:9000", "far:n1"),
    Row("a pod leaves with its node's address", "d", "outside:9000", "outside:far"),
    Row("so do its datagrams", "a", "outside:9000 udp", "outside:n1"),
    Row("and its pings", "c", "outside ping", "pong"),

    # Cluster IPs
    Row("pod to cluster IP", "a", "web:80", "b:a c:a d:a"),
    Row("pod behind the router to cluster IP", "e", "web:80", "b:e c:e d:e"),
    Row("cluster IP over UDP", "a", "web:80 udp", "b:a c:a d:a"),
    Row("a second port, with a named target", "e", "web:81", "b2:e c2:e d2:e"),
    Row("node to cluster IP", "n2", "web:80", "b:n2 c:n2 d:n2"),
    Row("node behind the router to cluster IP over UDP", "far", "web:80 udp", "b:far c:far d:far"),
    Row("an endpoint on the client's bridge", "a", "near:80", "b:a"),
    Row("a pod is sent to itself", "b", "near:80", "b:n1"),
    Row("a pod is sent to itself over UDP", "b", "near:80 udp", "b:n1"),
    Row("a pod is sent to itself and others", "d", "web:80", "b:d c:d d:far"),
    Row("a megabyte through a Service", "a", "remote:80 megabyte", "d:a"),
    Row("fragments through a Service", "c", "remote:80 fragments", "d:c"),
    Row("a client that has closed its half", "a", "remote:80 half-closed", "d:a"),
    Row("an endpoint in the network of the client's node", "c", "host:80", "n2:c"),
    Row("an endpoint in the network of a far node", "e", "host:80", "n2:far"),
    Row("a node is sent to itself", "n2", "host:80", "n2:n2"),
    Row("an endpoint outside the cluster", "a", "abroad:80", "outside:n1"),
    Row("slices with different ports", "a", "sliced:80", "b:a d2:a"),
    Row("only ready endpoints serve", "a", "partly:80", "b:a"),
    Row("without those, the terminating ones", "a", "leaving:80", "d:a"),
    Row("never those that do not serve", "a", "unready:80", "refused"),
    Row("no endpoints", "a", "empty:80", "refused"),
    Row("no endpoints, over UDP", "d", "empty:80 udp", "refused"),
    Row("no endpoints, for a node", "n1", "empty:80", "refused"),
    Row("an endpoint that refuses", "a", "deaf:80", "refused"),
    Row("one of two endpoints refuses", "a", "half-deaf:80", "b:a refused", {"userspace": "b:a"}),
    Row("another port of a cluster IP", "a", "web:8080", "refused", {KUBE_IPTABLES: "unreachable"}),
    Row("a cluster IP answers no ping", "a", "web ping", "silent", {KUBE_NFTABLES: "refused"}),
    Row("internal policy Local", "a", "inner:80", "b:a"),
    Row("internal policy Local, for a node", "far", "inner:80", "d:far"),
    Row("internal policy Local without a local endpoint", "c", "inner:80", "silent"),
    Row("internal policy Local does not bind the node port", "outside", "n2:30075", "b:n2 d:n2"),
    Row("the same zone is preferred", "a", "zoned:80", "b:a c:a"),
    Row("the other zone has its own", "e", "zoned:80", "d:e"),
    Row("the same node is preferred", "a", "closest:80", "b:a"),
    Row("or else the same zone", "c", "closest:80", "b:c"),

    # Node ports
    Row("node port", "outside", "n1:30070", "b:n1 c:n1 d:n1"),
    Row("node port behind the router", "outside", "far:30070", "b:far c:far d:far"),
    Row("node port over UDP", "outside", "n2:30070 udp", "b:n2 c:n2 d:n2"),
    Row("a megabyte through a node port", "outside", "n1:30072 megabyte", "d:n1"),
    Row("fragments through a node port", "outside", "n1:30072 fragments", "d:n1"),
    Row("pod to its node's port", "a", "n1:30070", "b:n1 c:n1 d:n1"),
    Row("pod to a far node's port", "a", "far:30070", "b:far c:far d:far"),
    Row("node to its own port", "n1", "n1:30070", "b:n1 c:n1 d:n1"),
    Row("node to a far node's port", "n2", "far:30071", "b2:far c2:far d2:far"),
    Row("node port to a node's network", "outside", "far:30078", "n2:far"),
    Row("node port without endpoints", "outside", "n1:30073", "refused"),
    Row("node port with the other protocol", "outside", "n1:30071 udp", "refused"),
    Row("no node port at loopback", "n1", "127.0.0.1:30072", "refused", {KUBE_IPTABLES: "d:n1"}),
    Row("external policy Local keeps the client's address", "outside", "n1:30074", "b:outside"),
    Row("also over UDP, behind the router", "outside", "far:30074 udp", "d:outside"),
    Row("external policy Local without a local endpoint", "outside", "n2:30074", "silent"),
    Row("external policy Local does not bind the node's pods", "c", "n2:30074", "b:c d:c"),
    Row("nor the node", "n2", "n2:30074", "b:n2 d:n2"),
    Row("nor the cluster IP", "c", "local:80", "b:c d:c"),
    Row("but another node's pods", "a", "far:30074", "d:n1"),
    Row("a local endpoint that terminates goes before none", "outside", "n1:30079", "b:outside"),
    Row("but not before a ready one, for pods", "a", "draining:80", "d:a"),

    # External and load balancer addresses
    Row("external IP", "outside", "192.0.2.10:80", "b:n1 c:n1 d:n1"),
    Row("external IP behind the router, over UDP", "outside", "203.0.113.10:80 udp", "b:far c:far d:far"),
    Row("pod to external IP", "e", "192.0.2.10:80", "b:far c:far d:far"),
    Row("external IP with policy Local", "outside", "203.0.113.15:80", "d:outside"),
    Row("load balancer", "outside", "192.0.2.11:80", "b:n1 c:n1 d:n1"),
    Row("node to load balancer", "n2", "192.0.2.11:80", "b:n2 c:n2 d:n2"),
    Row("load balancer without endpoints", "outside", "192.0.2.13:80", "refused"),
    Row("load balancer with policy Local", "outside", "203.0.113.14:80", "d:outside"),
    Row("the same without a local endpoint", "outside", "198.18.0.14:80", "silent"),
    Row("pod to load balancer with policy Local", "c", "198.18.0.14:80", "b:c d:c"),
    Row("node to load balancer with policy Local", "n2", "198.18.0.14:80", "b:n2 d:n2"),
    Row("a client within the source ranges", "outside", "192.0.2.12:80", "d:n1"),
    Row("one outside them", "stranger", "192.0.2.12:80", "silent"),
    Row("a pod outside them", "a", "192.0.2.12:80", "silent"),
    Row("a node outside them", "n1", "192.0.2.12:80", "d:n1", {KUBE: "silent"}),
    Row("source ranges do not guard the node port", "stranger", "n1:30077", "d:n1"),
    Row("a load balancer that is a proxy gets its packets", "a", "stranger:9000", "stranger:n1"),

    # Host ports
    Row("host port", "outside", "n1:8090", "b:outside"),
    Row("host port over UDP", "outside", "far:8090 udp", "d:outside"),
    Row("pod to a far host port", "c", "far:8090", "d:n2"),
    Row("node to its own host port", "n1", "n1:8090", "b:n1"),
    Row("pod to its own host port", "b", "n1:8090", "b:n1"),
    Row("a host port is on its pod's node only", "outside", "n2:8090", "refused"),
]

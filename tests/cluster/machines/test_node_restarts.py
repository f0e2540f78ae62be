"""While the nodes' program restarts or is upgraded, pods lose no request and no look-up, and stay ready."""
import contextlib
import json
import signal
import time

import pytest

from tests.harness import ROOT, until
from tests.harness.packages import released_program
from tests.harness.pod_network import Web, name_server

pytestmark = [pytest.mark.root, pytest.mark.timeout(900)]
ROUTER = "10.223.0.1"


def machines(site, count, **more):
    made = [site.machine(f"n{n + 1}", **more) for n in range(count)]
    for one in made:
        one.sh(f"echo nameserver {ROUTER} >/etc/resolv.conf")
    return made


def dns_servers(node):
    return node.attempt("pgrep", "-r", "R,S,D", "-x", "troupe-dns").stdout.split()


def restart(node, how):
    """Returns when the new program has its own DNS server."""
    before = dns_servers(node)
    node.stop("node", how)
    node.start("node")
    until(lambda: len(now := dns_servers(node)) == 1 and now != before, 60, "one new DNS server is left")


@contextlib.contextmanager
def under_load(web):
    """The dictionary gets each node's counts at the end. No pod may change meanwhile."""
    def states():
        return [(pod["status"]["conditions"], pod["status"]["containerStatuses"])
                for pod in web.master.get("pods")["items"]]

    counts = {}
    web.wait_working()
    before = states()
    with name_server(ROUTER, "192.0.2.80"):
        for node in web.nodes:
            node.spawn("load", *web.entering(node, "-n"), "python3", f"{ROOT}/tests/harness/steady_load.py",
                       web.address, "10.96.0.10")
            until(lambda at=node: "running" in at.log("load"), 60, "the load runs")
        yield counts
        for node in web.nodes:  # its kubelet has taken the pod over
            until(lambda at=node: web.master.kubectl("exec", f"web-{at.name}", "--", "hostname"), 60, "exec")
        for node in web.nodes:
            assert node.stop("load") == 0
            counts[node.name] = json.loads(node.log("load").splitlines()[-1])
    print(counts)
    assert all(one["requests"] > 100 and one["look-ups"] > 100 for one in counts.values())
    assert states() == before


def lost(counts):
    return {(node, what): n for node, one in counts.items() for what, n in one.items() if what.startswith("lost")}


@pytest.mark.parametrize("nodes, rounds", [(2, 1), pytest.param(3, 5, marks=pytest.mark.long)])
def test_restarts_lose_nothing(site, nodes, rounds):
    web = Web(*machines(site, nodes), words=())
    with under_load(web) as counts:
        for how in (signal.SIGTERM, signal.SIGKILL) * rounds:
            for node in web.nodes:
                restart(node, how)
    assert not lost(counts)


@pytest.mark.long
def test_a_single_machine_resolves_names_without_its_master_and_node(site):
    web = Web(*machines(site, 1), words=())
    node = web.master
    with under_load(web) as counts:
        node.stop("master", signal.SIGKILL)
        node.stop("node", signal.SIGKILL)
        node.start("node")
        until(lambda: len(dns_servers(node)) == 2, 60, "the new DNS server waits for a master")
        node.stop("node", signal.SIGKILL)
        until(lambda: len(dns_servers(node)) == 1, 60, "it has given up")
        node.start("master")
        node.wait_serving()
        restart(node, signal.SIGKILL)
    assert not lost(counts)

    node.run("kill", "-KILL", *dns_servers(node))
    until(lambda: "DNSRestarted" in node.log("node"), 60, "the node reports the server's end")
    web.wait_working()
    node.kubectl("delete", "pods", "--all")
    until(lambda: not node.sh("ctr --address /run/troupe/containerd/containerd.sock -n k8s.io containers list -q"), 60,
          "the pod's sandbox is gone")
    assert node.stop("node") == 0
    until(lambda: not dns_servers(node), 60, "without pods the DNS server ends with its node")


def upgrade(web):
    """The master first. Returns for each node when its program was told to stop, and when names resolved again."""
    for node in web.nodes:
        node.install()
    web.master.stop("master")
    web.master.start("master")
    web.master.wait_serving()
    times = {}
    for node in web.nodes:
        stopped = time.monotonic()
        restart(node, signal.SIGTERM)
        until(lambda at=node: web.in_pod(at, "wget -qO- http://web.default.svc.cluster.local./hostname"), 60, "a name")
        times[node] = (stopped, time.monotonic())
    return times


@pytest.mark.long
def test_an_upgrade_loses_nothing(site):
    web = Web(*machines(site, 2), words=())
    with under_load(web) as counts:
        upgrade(web)
    assert not lost(counts)


@pytest.mark.long
@pytest.mark.timeout(3600)  # the released program may have to be built
def test_an_upgrade_from_the_released_version_loses_only_look_ups_while_the_node_is_stopped(site):
    """That version answers look-ups from the node's own process."""
    web = Web(*machines(site, 2, program=released_program()), words=())
    with under_load(web) as counts:
        times = upgrade(web)
    assert all(what == "lost look-ups" for _, what in lost(counts))
    for node, (stopped, resolved) in times.items():
        sent = [float(line.split()[0]) for line in node.log("load").splitlines()[1:-1]]
        assert all(stopped - 1 < one < resolved for one in sent)  # a query may wait in the socket that is closed

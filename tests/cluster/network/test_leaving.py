"""`troupe down` and `troupe reset` leave no rule, link, route or table in any mode. The example runs in each."""
import os
import signal
import subprocess

import pytest

from tests.harness import ROOT, TROUPE, Cluster, until
from tests.harness.pod_network import QUICK, Web
from tests.harness.traces import assert_as_before, network_traces, traces

from .modes import Mode, need_ipvs

pytestmark = [pytest.mark.root, pytest.mark.timeout(900)]
MODES = [pytest.param(mode, marks=pytest.mark.long, id=f"{mode.carrier}-{mode.proxy}") for mode in (
    Mode("vxlan everywhere", "iptables"), Mode("udp everywhere", "userspace"), Mode("bgp", "nftables"),
    Mode("routes", "ipvs"))]


@pytest.mark.parametrize("mode", [pytest.param(Mode(), id="default"), *MODES])
def test_three_addresses_runs_and_down_leaves_nothing(mode):
    if mode.proxy == "ipvs":
        need_ipvs()
    host = os.path.realpath("/proc/thread-self") + "/ns/net"
    before = network_traces(host)
    with Cluster(masters=1, nodes=2, sets=mode.settings()) as cluster:
        done = subprocess.run([f"{ROOT}/examples/three-addresses/run"], stdout=subprocess.PIPE, text=True,
                              env=dict(os.environ, TROUPE=TROUPE, TROUPE_DATA_DIR=cluster.dir))
        print(done.stdout)
        assert done.returncode == 0
        client, server = (cluster.get("-n", "three-addresses", "pod", name)["status"] for name in ("client", "server"))
        said = [line.partition(" => ")[2] for line in done.stdout.splitlines() if " => " in line]
        gateway = server["podIP"].rpartition(".")[0] + ".1"
        assert [line.replace(gateway, server["hostIP"]) for line in said] == [
            f"server sees {client['podIP']}", f"node sees {client['hostIP']}", f"server sees {client['podIP']}",
            *[f"server sees {server['hostIP']}"] * 3, "refused", "no answer"]
    assert network_traces(host) == before
    assert subprocess.run(["pgrep", "-af", cluster.dir]).returncode == 1


@pytest.mark.parametrize("mode", MODES)
def test_reset_leaves_nothing_of_a_running_node_or_a_killed_one(site, mode):
    if mode.proxy == "ipvs":
        need_ipvs()
    before = {node: traces(node) for node in (site.machine("n1"), site.machine("n2"))}
    web = Web(*before, words=(*QUICK, *(word for one in mode.settings() for word in ("--set", one))))
    web.wait_working()
    running, killed = web.nodes
    until(lambda: mode.is_the_only_proxy_of(killed), 60, "n2 has the mode's rules")
    killed.stop("node", signal.SIGKILL)
    for node in (killed, running):
        node.run("troupe", "reset", "--yes")
        assert_as_before(node, before[node])

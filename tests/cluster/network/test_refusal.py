"""A node does not start in a proxy mode that its kernel lacks."""
import pytest

from cluster import SLOWNESS

from tests.harness.site import PATIENCE
from tests.harness.traces import network_traces

pytestmark = [pytest.mark.root]


def test_ipvs_is_refused_with_the_reason_and_the_fix(site):
    master, node = site.machine("master"), site.machine("n1")
    node.sh("if modprobe -q ip_vs; then mount -t tmpfs none /proc/sys/net/ipv4/vs; fi")  # as if it had none
    before = network_traces(f"/proc/{node.pid}/ns/net")
    master.found()
    assert node.join("node", master, "--set", "proxyMode=ipvs").wait(PATIENCE * SLOWNESS) != 0
    assert ("proxyMode ipvs: this kernel has no IPVS, or the module ip_vs cannot be loaded; "
            "install a kernel with CONFIG_IP_VS, or use proxyMode nftables") in node.log("node")
    assert network_traces(f"/proc/{node.pid}/ns/net") == before
    node.start("node", "--set", "proxyMode=nftables")
    master.wait_ready("n1")

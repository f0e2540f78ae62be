"""Where VXLAN is blocked, nodes on different segments are Ready exactly when the routers carry their pods' packets."""
import subprocess

import pytest

from tests.harness import until
from tests.harness.pod_network import QUICK, Web
from tests.harness.site import DATA, ip

pytestmark = [pytest.mark.root, pytest.mark.timeout(900)]


@pytest.mark.long
def test_routers_carry_the_pods_until_they_lose_a_route(site):
    first, far = site.machine("n1"), site.machine("far", lan="10.224.0.0/24")
    ip(f"route add 10.244.0.0/24 via {first.address}")
    ip(f"route add 10.244.1.0/24 via {far.address}")
    # A firewall between them keeps pods from the kubelets, counts those probes, and blocks VXLAN.
    router = ["nft", "add table ip t; add chain ip t c { type filter hook forward priority 0; }; "
              "add rule ip t c ip saddr 10.244.0.0/16 tcp dport 10250 counter drop; "
              "add rule ip t c udp dport 8472 drop"]
    subprocess.run(router, check=True)
    web = Web(first, far)
    web.wait_working()

    def dropped():
        rules = subprocess.run(["nft", "list", "table", "ip", "t"], check=True, capture_output=True, text=True).stdout
        return int(rules.split("packets ")[1].split()[0])

    since = [first.condition(node.name) for node in web.nodes]
    seen = dropped()
    until(lambda: dropped() >= seen + 10, 60, "both have probed several times")
    assert not [node.name for node in web.nodes if "Unreachable" in node.log("node")]

    ip("route delete 10.244.1.0/24")
    assert f"n1 ({first.address})" in web.problem(far, "PodsUnreachable")
    web.wait_unready(far)
    web.wait_sound(first)
    ip(f"route add 10.244.1.0/24 via {far.address}")
    web.wait_sound(far)
    assert first.condition("n1")["lastTransitionTime"] == since[0]["lastTransitionTime"]

    # The router knows no way to a new node's pods: it is never Ready, and so gets none.
    new = site.machine("new", lan="10.225.0.0/24")
    new.join("node", first, *QUICK)
    web.problem(new, "PodsUnreachable")
    assert not new.path(f"{DATA}/node/cni/net.d/10-troupe.conflist").exists()
    ip(f"route add 10.244.2.0/24 via {new.address}")
    web.wait_sound(new, first, far)

"""A node keeps its machine's own networks, follows its resolv.conf, and says when its pods cannot be reached."""
import socket
import subprocess

import pytest

from tests.harness import ROOT, until
from tests.harness.pod_network import QUICK, Web, name_server
from tests.harness.site import ip

pytestmark = [pytest.mark.root, pytest.mark.timeout(900)]


def reaches(machine, address, port=0):
    """A connection from the machine arrives at that address of the router."""
    with socket.create_server((address, port)) as server:
        server.settimeout(2)
        machine.run("timeout", "2", "bash", "-c", ": </dev/tcp/%s/%d" % server.getsockname())
        server.accept()[0].close()
    return True


def plug(site, machine, lan, address):
    """Gives it an address in one more network."""
    ip(f"link add second{machine.pid} master {site.switch(lan)} up type veth peer name eth1 netns {machine.pid}")
    machine.sh(f"ip address add {address} dev eth1; ip link set eth1 up")


def test_networks_that_appear_later_stay_the_machine_s(site):
    web = Web(site.machine("n1"), site.machine("n2"))
    first, second = web.nodes

    # A LAN in the Service range. Its router has the address of the Service `kubernetes`.
    plug(site, second, "10.96.0.0/24", "10.96.0.7/24")
    assert "10.96.0.0/24 on eth1" in web.problem(second, "ServiceRangeCollision")
    assert reaches(second, "10.96.0.1") and reaches(second, "10.96.0.1", 443)
    socket.create_connection(("10.96.0.7", 10250), 2).close()
    web.wait_working()
    second.ip("link delete eth1")

    # Without a route there, the machine still answers a client in that range.
    web.wait_sound(second)
    socket.create_connection((second.address, 10250), 2, ("10.96.0.1", 0)).close()

    # A VPN that leads to the node's own subnet and to the other's.
    site.switch("10.244.1.0/25")
    second.ip("route add 10.244.0.0/20 via 10.223.0.1")
    assert "10.244.0.0/20 on eth0" in web.problem(second, "PodRangeCollision")
    web.wait_unready(second)
    assert reaches(second, "10.244.1.1") and "10.244.0.0/24" not in second.sh("ip route")
    assert first.condition("n1")["status"] == "True"
    second.ip("route delete 10.244.0.0/20")
    ip(f"link delete {site.switch('10.244.1.0/25')}")
    web.wait_sound(second)
    web.wait_working()

    second.ip("route delete default")
    until(lambda: second.run("curl", "-sm2", f"http://{web.address}/hostname"), 30, "Services without a default route")


@pytest.mark.long
def test_a_node_behind_a_router_that_blocks_vxlan_is_not_ready_and_the_others_are(site):
    web = Web(site.machine("n1"), site.machine("n2"))
    first, second = web.nodes
    since = [first.condition(node.name)["lastTransitionTime"] for node in web.nodes]
    far = site.machine("far")
    far.join("node", first, *QUICK)
    first.wait_ready("far")
    assert far.stop("node") == 0
    far.move("10.224.0.5", "10.224.0.0/24")
    subprocess.run(["nft", "add table ip t; add chain ip t c { type filter hook forward priority 0; }; "
                    "add rule ip t c udp dport 8472 drop"], check=True)
    far.start("node", *QUICK, "--set", "nodeIP=10.224.0.5")
    assert "n1 (10.223.0.11)" in web.problem(far, "PodsUnreachable")
    web.wait_unready(far)
    web.wait_sound(first, second)
    subprocess.run(["nft", "delete table ip t"], check=True)
    web.wait_sound(far, first, second)

    # The address of n2, on an interface that leads nowhere: what Vagrant's NAT does.
    assert far.stop("node") == 0
    far.sh(f"ip link add nat up type bridge; ip address add {second.address}/32 dev nat")
    far.start("node", *QUICK, "--set", f"nodeIP={second.address}")
    assert "the Node n2 has the address" in web.problem(far, "AddressTaken")
    web.wait_unready(far)
    web.wait_working()
    assert [first.condition(node.name)["lastTransitionTime"] for node in web.nodes] == since


@pytest.mark.long
def test_a_link_that_drops_pods_addresses_is_reported_and_the_fix_helps(site):
    web = Web(site.machine("n1"), site.machine("n2"))
    subprocess.run(["nft", "add table bridge t; add chain bridge t c { type filter hook forward priority 0; }; "
                    "add rule bridge t c ip saddr 10.244.0.0/16 drop"], check=True)
    for node in web.nodes:
        assert "directRouting: false" in web.problem(node, "NodesUnreachable")
        assert web.master.condition(node.name)["status"] == "True"
    for node in web.nodes:
        assert node.stop("node") == 0
        node.start("node", *QUICK, "--set", "directRouting=false")
    web.wait_sound(*web.nodes)
    web.wait_working()
    subprocess.run(["nft", "delete table bridge t"], check=True)


@pytest.mark.long
@pytest.mark.parametrize("proxy", ["nftables", "iptables"])
def test_a_far_node_in_the_service_range_is_reached(site, proxy):
    words = (*QUICK, "--set", f"proxyMode={proxy}")
    web = Web(site.machine("n1"), far := site.machine("far"), words=words)
    assert far.stop("node") == 0
    far.move("10.100.0.5", "10.100.0.0/24")  # from there it could not have joined
    far.start("node", *words, "--set", "nodeIP=10.100.0.5")
    assert "the nodes in 10.100.0.0/24" in web.problem(web.master, "ServiceRangeCollision")
    web.wait_working()
    assert web.master.kubectl("exec", "web-far", "--", "hostname") == "web-far"


@pytest.mark.long
def test_resolv_conf_is_followed(site):
    node = site.machine("n1")
    site.switch("10.100.0.0/24")
    web = Web(node)

    def own_resolv_conf(name):
        node.apply({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": {
            "dnsPolicy": "Default", "containers": [{"name": "c", "image": "busybox:1.35", "command": ["sleep", "1d"]}]}})
        text = until(lambda: node.kubectl("exec", name, "--", "cat", "/etc/resolv.conf"), 60, "the pod runs")
        return sorted(text.splitlines())

    def resolves(address):
        until(lambda: address in web.in_pod(node, "nslookup -type=a some.example."), 30, f"the answer is {address}")

    with name_server("10.223.0.1", "192.0.2.1"), name_server("10.100.0.1", "192.0.2.2"):
        node.path("/etc/resolv.conf").write_bytes(b"domain lan.\r\nnameserver 10.223.0.1 # set by hand\r\n")
        resolves("192.0.2.1")
        assert own_resolv_conf("one") == ["nameserver 10.223.0.1", "search lan"]

        # systemd-resolved's stub, with a server in the Service range behind it.
        node.sh("""mkdir -p /run/systemd/resolve; echo nameserver 10.100.0.1 >/run/systemd/resolve/resolv.conf
                   echo nameserver 127.0.0.53 >/etc/resolv.conf""")
        resolves("192.0.2.2")
        assert "the name server 10.100.0.1" in web.problem(node, "ServiceRangeCollision")
        assert own_resolv_conf("two") == ["nameserver 10.100.0.1"]

    # No file: a server on the machine itself is asked, for pods by way of the node's DNS.
    node.sh("rm /etc/resolv.conf")
    node.spawn("dns", "env", f"PYTHONPATH={ROOT}:{ROOT}/tests/e2e", "/usr/bin/python3", "-c",
               "import signal; from tests.harness.pod_network import name_server\n"
               "with name_server('127.0.0.1', '192.0.2.3'): signal.pause()")
    resolves("192.0.2.3")
    assert own_resolv_conf("three") == ["nameserver 10.96.0.10"]

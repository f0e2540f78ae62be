"""A machine neither founds nor joins with an address or a range that cannot work on it."""
import json

import pytest

from tests.cluster.machines.test_names import SIMULATED, address_of, refusal
from tests.harness import until
from tests.harness.site import DATA

pytestmark = pytest.mark.root


def add_nat(machine):
    """The first interface of every VirtualBox guest, with the default route."""
    for words in ("link add nat type veth peer name outside", "link set nat up", "link set outside up",
                  "address add 10.0.2.15/24 dev nat", "route replace default via 10.0.2.2"):
        machine.ip(words)


def test_founding_avoids_the_lan_and_a_snapshot_keeps_the_ranges(site):
    first, other = site.machine("a", lan="10.100.7.0/24"), site.machine("b")
    first.sh("echo nameserver 10.244.0.53 >/etc/resolv.conf")
    found = json.loads(first.attempt("troupe", "--data-dir", DATA, "preflight", "master", "-o", "json").stdout)
    assert [one["verdict"] for one in found["findings"] if one["check"] == "ranges"] == ["warn"]
    first.start("master", "--new-cluster", "--set", "serviceClusterIPRange=10.96.0.0/12", "--set", "clusterDNS=10.96.0.10")
    assert f"10.96.0.0/12 collides with the address {first.address} of eth0" in refusal(first, "master")
    assert not first.path(f"{DATA}/master").exists()

    first.found()
    assert "clusterCIDR is 10.42.0.0/16, because" in first.log("master")
    first.join("node", first, *SIMULATED)
    until(lambda: first.get("node", "a")["spec"]["podCIDR"].startswith("10.42."), 60, "the Node has a pod range")
    assert first.get("service", "kubernetes")["spec"]["clusterIP"] == "10.43.0.1"
    first.troupe("snapshot", "save", "/tmp/saved")
    other.path("/tmp/saved").write_bytes(first.path("/tmp/saved").read_bytes())
    other.troupe("snapshot", "restore", "/tmp/saved")
    settings = other.path(f"{DATA}/master/config.yaml").read_text()
    assert all(value in settings for value in ("10.42.0.0/16", "10.43.0.0/16", "10.43.0.10"))


def test_a_machine_inside_the_ranges_does_not_join(site):
    master, inside = site.machine("a"), site.machine("b", lan="10.100.7.0/24")
    master.found()
    for role in ("node", "master"):
        inside.join(role, master)
        assert f"10.96.0.0/12 collides with the address {inside.address} of eth0" in refusal(inside, role)
    assert not inside.path(DATA).exists()
    assert [one["name"] for one in json.loads(master.kubectl("get", "--raw", "/troupe/status"))["masters"]] == ["a"]


def test_the_address_that_all_guests_have_is_not_taken(site):
    master, node, third = site.machine("a"), site.machine("b"), site.machine("c")
    add_nat(master)
    add_nat(node)
    master.found()
    assert f"goes by the address {master.address}" in master.log("master")
    node.join("node", master, *SIMULATED)
    master.wait_ready("b")
    assert address_of(master, "b") == node.address
    for sets, words in ((["nodeIP=127.0.0.1"], "loopback"), (["nodeIP=10.223.0.99"], "not an address of this machine"),
                        (["iface=eth7"], "iface is eth7"),
                        ([f"nodeIP={node.address}", "followAddress=false"], "the node b has the address")):
        third.join("node", master, *(word for one in sets for word in ("--set", one)))
        assert words in refusal(third)
    third.ip("link add second type veth peer name outside")
    third.ip("link set second up")
    third.ip("address add 192.168.56.3/24 dev second")
    third.join("node", master, *SIMULATED, "--set", "iface=second")
    until(lambda: address_of(master, "c") == "192.168.56.3", 60, "the address of that interface")


def test_a_public_address_that_a_nat_forwards_is_taken(site):
    master = site.machine("a")
    master.start("master", "--new-cluster", "--set", "advertiseAddress=203.0.113.7")
    until(lambda: master.kubectl(f"--server=https://{master.address}:6443", "--tls-server-name=203.0.113.7",
                                 "get", "serviceaccount", "default"), 120, "the master serves")
    assert "203.0.113.7 is not an address of this machine" in master.log("master")


@pytest.mark.long
def test_a_master_at_the_address_of_all_guests_is_not_joined(site):
    master, node = site.machine("a"), site.machine("b")
    add_nat(master)
    add_nat(node)
    master.found("--set", "advertiseAddress=10.0.2.15")
    words = master.troupe("token", "create", "--print-join-command").split()
    node.start("node", "--join", master.address, *words[words.index("--token"):])
    assert "the master a goes by 10.0.2.15" in refusal(node)


@pytest.mark.long
def test_no_default_route_is_needed_and_a_missing_link_is_explained(site):
    master, node = site.machine("a"), site.machine("b")
    master.ip("route delete default")
    master.found()
    master.sh("nft add table ip wall; nft add chain ip wall input '{ type filter hook input priority 0; }';"
              "nft add rule ip wall input tcp dport 7443 reject with tcp reset")
    node.join("node", master, *SIMULATED)
    line = f"no link to the master a at {master.address}:7443"
    until(lambda: line in node.log("node"), 60, "the node says why")
    master.sh("nft delete table ip wall")
    master.wait_ready("b")
    assert node.log("node").count("Connection refused; see that") == 1

"""Pods work behind the machine's firewall, and what others remove of the node's network comes back."""
import socket
from pathlib import Path

import pytest

from tests.harness import ROOT, until
from tests.harness.pod_network import QUICK, Web
from tests.harness.site import DATA

pytestmark = [pytest.mark.root, pytest.mark.timeout(900)]
UNPACKED = Path(ROOT, ".cache/firewalls")
UFW = f"iptables-restore <{ROOT}/tests/fuzz/corpus/firewalls/ufw"  # as `ufw enable` leaves it
NFTABLES = """sed -E '/hook (input|forward)/s/;/; policy drop; iif lo accept; ct state established,related accept;/' \
  /etc/nftables.conf | nft -f -"""
LEGACY = """iptables-legacy -A INPUT -i lo -j ACCEPT; iptables-legacy -A OUTPUT -o lo -j ACCEPT
for chain in INPUT FORWARD OUTPUT; do iptables-legacy -A $chain -j REJECT; done"""
OPEN = "nft flush ruleset; iptables-legacy -F"


def pair(site, *words):
    return Web(site.machine("n1"), site.machine("n2"), words=(*QUICK, *words))


def everywhere(web, script):
    for node in web.nodes:
        node.sh(script)


def connects(address, port):
    with socket.socket() as one:
        one.settimeout(0.5)
        return one.connect_ex((address, port)) == 0


def bring(machine):
    if not UNPACKED.is_dir():
        pytest.skip("ufw and firewalld are not unpacked: run scripts/unpack-firewalls")
    machine.sh(f"cp -a {UNPACKED}/. /")


def enable_ufw(machine):
    bring(machine)
    machine.sh("cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw; ufw --force enable")


def enable_firewalld(machine):
    bring(machine)
    machine.sh("mkdir -p /run/dbus; dbus-daemon --system --fork")
    machine.spawn("firewalld", "firewalld", "--nofork", "--nopid")
    until(lambda: machine.run("firewall-cmd", "--state") == "running", 60, "firewalld runs")


def test_pods_work_behind_firewalls_and_after_their_flush(site):
    web = pair(site)
    first, second = web.nodes
    for firewall in ("iptables -P FORWARD DROP", UFW, "iptables -F; iptables -t nat -F; " + UFW, NFTABLES):
        everywhere(web, firewall)
        web.wait_working()
    assert web.master.kubectl("exec", "web-n2", "--", "hostname") == "web-n2"
    assert not any(connects(first.address, port) for port in (6443, 7443, 10250)), "only members get in"
    assert "tcp dport { 6443,7443,10250 } accept" in first.log("node"), "the log says how to let others in"
    assert "6443" not in second.sh("nft list table inet filter")

    second.sh(f"""{OPEN}; ip link delete cbr0; ip route flush proto 84; rm {DATA}/node/cni/net.d/*
                  sysctl -w net.ipv4.ip_forward=0 net.bridge.bridge-nf-call-iptables=0""")
    web.wait_working()
    for repaired in ("the bridge cbr0", "the route to 10.244.0.0/24", "10-troupe.conflist", "ip_forward", "bridge-nf",
                     "the rules for Services", "the rules for host ports"):
        until(lambda what=repaired: what in second.log("node"), 30, f"the log names {repaired}")
    web.wait_sound(first, second)


@pytest.mark.long
def test_legacy_rules_and_the_operator_s_own_decisions(site):
    web = pair(site)
    first, second = web.nodes
    everywhere(web, LEGACY)
    web.wait_working()
    late = site.machine("n3")
    first.sh(f"iptables-legacy -I INPUT -s {late.address} -p tcp -m multiport --dports 6443,7443 -j ACCEPT")
    first.sh(f"iptables-legacy -I OUTPUT -d {late.address} -j ACCEPT")
    late.join("node", first)
    first.wait_ready("n3")
    first.sh("iptables-legacy -D INPUT 1; iptables-legacy -D OUTPUT 1")
    until(lambda: late.sh(f"timeout 2 bash -c ': </dev/tcp/{first.address}/7443'; echo in"), 30, "a new member gets in")

    second.sh("iptables-legacy -I INPUT -p udp --dport 10053 -j DROP")
    assert "DNS queries of pods" in web.problem(second, "FirewallRuleInTheWay")
    assert "10053" in second.sh("iptables-legacy -S INPUT 1")
    second.sh("iptables-legacy -D INPUT 1; ip link set cbr0 down; ip address flush dev cbr0")
    web.wait_sound(second)
    web.wait_working()


@pytest.mark.long
@pytest.mark.parametrize("enable, again", [(enable_ufw, "ufw reload"), (enable_firewalld, "firewall-cmd --reload")],
                         ids=["ufw", "firewalld"])
def test_pods_work_behind_the_real_programs(site, enable, again):
    web = pair(site)
    for node in web.nodes:
        enable(node)
    web.wait_working()
    everywhere(web, again)
    web.wait_working()
    assert web.master.kubectl("exec", "web-n2", "--", "hostname") == "web-n2"
    assert not connects(web.master.address, 6443)
    web.wait_sound(*web.nodes)


@pytest.mark.long
@pytest.mark.parametrize("enable", [lambda m: m.sh("iptables -P FORWARD DROP"), lambda m: m.sh(NFTABLES), enable_ufw,
                                    enable_firewalld], ids=["docker", "nftables", "ufw", "firewalld"])
def test_without_manage_firewall_the_reported_commands_are_enough(site, enable):
    web = pair(site, "--set", "manageFirewall=false")
    node = web.nodes[1]
    enable(node)
    assert "manageFirewall is false" in web.problem(node, "FirewallDropsPods")
    web.wait_unready(node)
    assert "troupe-" not in node.sh("nft list chains").lower()
    for commands in {line.partition("run: ")[2] for line in node.log("node").splitlines() if "DropsPods" in line}:
        node.run("sh", "-c", commands)
    web.wait_sound(node)
    web.wait_working()


@pytest.mark.long
def test_a_master_without_a_node_says_how_to_open_its_ports(site):
    master = site.machine("m1")
    master.sh(UFW.replace("iptables-restore", "sed s/ufw-/own-/g") + " | iptables-restore")
    master.found(*QUICK)
    until(lambda: "FirewallDropsMembers" in master.log("master"), 30, "the finding")
    assert not connects(master.address, 6443)
    master.sh(master.log("master").partition("FirewallDropsMembers")[2].partition("run: ")[2].splitlines()[0])
    assert connects(master.address, 6443) and connects(master.address, 7443)
    until(lambda: "resolved: FirewallDropsMembers" in master.log("master"), 30, "the finding ends")

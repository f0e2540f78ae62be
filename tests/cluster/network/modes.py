"""The pod networks and proxy modes that a node can have, and what shows in its kernel that it has one."""
import os
import subprocess
from dataclasses import dataclass

import pytest
from cluster import SLOWNESS

from tests.harness.site import Machine

ROUTER_ASN = 65000
NETWORKS = ("vxlan", "routes", "vxlan everywhere", "udp", "bgp", "udp everywhere")
PROXIES = ("nftables", "iptables", "userspace")  # those of every kernel
DEVICES = {"vxlan": "cbr0-vxlan", "udp": "troupe-udp"}


@dataclass(frozen=True)
class Mode:
    network: str = "vxlan"  # "everywhere": without direct routing
    proxy: str = "nftables"  # or kube-proxy in one of its modes, as "kube-proxy iptables"

    def __str__(self) -> str:
        return f"{self.network}, {self.proxy}"

    @property
    def carrier(self) -> str:
        return self.network.split()[0]

    @property
    def direct(self) -> bool:
        return not self.network.endswith("everywhere")

    @property
    def judged(self) -> bool:
        return self.proxy.startswith("kube-proxy")

    def settings(self) -> list[str]:
        return [f"podNetwork={self.carrier}", f"directRouting={str(self.direct).lower()}",
                f"proxyMode={'none' if self.judged else self.proxy}"]

    def words(self, node: Machine) -> list[str]:
        """For `troupe node`."""
        router = node.lan.replace("0/24", "1")
        more = f"bgpPeers={router}={ROUTER_ASN}", f"checkupPeriod={500 * SLOWNESS:.0f}ms"
        return [word for one in (*self.settings(), *more) for word in ("--set", one)]

    def device(self, far: bool) -> str:
        """By which a node sends to the pods of another."""
        return DEVICES.get(self.carrier, "eth0") if far or not self.direct else "eth0"

    def is_the_only_proxy_of(self, node: Machine) -> bool:
        rules = node.run("iptables-save", "-t", "nat")
        if "table ip troupe" in node.run("nft", "list", "tables").splitlines():
            rules += node.run("nft", "--terse", "list", "table", "ip", "troupe")
        signs = {"iptables": ":TROUPE_", "table": "table ip troupe",
                 "userspace": "chain userspace", "ipvs": "chain ipvs"}
        wanted = set() if self.judged else {"iptables"} if self.proxy == "iptables" else {"table", self.proxy}
        return {name for name, sign in signs.items() if sign in rules} == wanted - {"nftables"}


def need_ipvs() -> None:
    if not os.path.exists("/proc/net/ip_vs") and subprocess.getstatusoutput("modprobe --dry-run ip_vs")[0] != 0:
        pytest.skip("this kernel has no IPVS")

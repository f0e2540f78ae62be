"""The site's router, which is the test's own network. It passes only what the pod network in use needs."""
import subprocess

from tests.harness.site import Machine, Site, ip

from .modes import ROUTER_ASN, Mode

PODS = "10.244.0.0/16"


class Router:
    def __init__(self, site: Site, subnets: dict[Machine, str]) -> None:
        self._dir, self._subnets = site.dir, subnets
        self._bird: subprocess.Popen[bytes] | None = None
        self._routes = False

    def carry(self, *modes: Mode, any_source: bool = False) -> None:
        """Those modes work from now on, and no other does. Unless `any_source`, it drops what has a pod's address as
        its source and needs none, as clouds do. That ends the connections that nodes made to pods by routes."""
        carriers = {mode.carrier for mode in modes}
        self._route("routes" in carriers)
        self._speak("bgp" in carriers)
        rules = [f"udp dport {port} drop" for name, port in (("vxlan", 8472), ("udp", 8285)) if name not in carriers]
        if not carriers & {"routes", "bgp"}:
            rules += [f'iifname "lan{n}" oifname "lan{n}" accept' for n in range(2) if any(m.direct for m in modes)]
            rules += [f"ip daddr {PODS} drop", *([] if any_source else [f"ip saddr {PODS} drop"])]
        subprocess.run(["nft", "-f", "-"], check=True, text=True, input="\n".join([
            "add table ip router", "add chain ip router pass { type filter hook forward priority 0; }",
            "flush chain ip router pass", *(f"add rule ip router pass {rule}" for rule in rules), ""]))

    def has_learned_all(self) -> bool:
        known = subprocess.getoutput("ip route show proto bird")
        return all(f"{subnet} via {node.address} " in known for node, subnet in self._subnets.items())

    def close(self) -> None:
        self._speak(False)

    def _route(self, wanted: bool) -> None:
        if wanted != self._routes:
            for node, subnet in self._subnets.items():
                ip(f"route {'add' if wanted else 'delete'} {subnet} via {node.address} proto static")
        self._routes = wanted

    def _speak(self, wanted: bool) -> None:
        """With the sessions of docs/networks.md."""
        if self._bird and not wanted:
            self._bird.terminate()
            self._bird.wait()
            self._bird = None
        if wanted and not self._bird:
            sessions = "".join(f"""protocol bgp {node.name} {{
  local {node.lan.replace("0/24", "1")} as {ROUTER_ASN};
  neighbor {node.address} as 64512;
  graceful restart on;
  ipv4 {{ import where net ~ [ {PODS}+ ]; export where net ~ [ {PODS}+ ]; }};
}}
""" for node in self._subnets)
            (self._dir / "bird.conf").write_text(
                "router id 10.223.0.1;\nprotocol device {}\nprotocol kernel { ipv4 { export all; }; }\n" + sessions)
            self._bird = subprocess.Popen(["bird", "-f", "-c", "bird.conf", "-s", "bird.ctl"], cwd=self._dir)

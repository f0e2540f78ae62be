"""IPv6 and dual stack with real pods (docs/dual-stack.md)."""
import contextlib
import ipaddress
import json
import subprocess
import urllib.request

import pytest

from tests.harness import TROUPE, until
from tests.harness.pod_network import QUICK, fetch
from tests.harness.site import DATA, PATIENCE, ip

pytestmark = [pytest.mark.root, pytest.mark.timeout(900)]
PODS = {4: "10.244.0.0/16", 6: "fd00:10:244::/56"}
SERVICES = {4: "10.96.0.0/12", 6: "fd00:10:96::/112"}
DOMAIN = "default.svc.cluster.local."


def ranges(*families):
    return ("clusterCIDR=" + ",".join(PODS[f] for f in families),
            "serviceClusterIPRange=" + ",".join(SERVICES[f] for f in families))


def versions(addresses):
    return tuple(ipaddress.ip_network(one).version for one in addresses)


def host(address):
    return f"[{address}]" if ":" in address else address


def pod(name, node, **more):
    fields = [{"name": f, "valueFrom": {"fieldRef": {"fieldPath": f"status.{f}"}}} for f in ("podIPs", "hostIPs")]
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {"app": "web"}},
            "spec": {"nodeName": node, "terminationGracePeriodSeconds": 0, "hostname": name, "subdomain": "all", **more,
                     "containers": [{"name": "tools", "image": "busybox:1.35", "command": ["sleep", "1d"], "env": fields},
                                    {"name": "web", "image": "hello:1", "readinessProbe": {
                                        "httpGet": {"port": 8080}, "periodSeconds": 1, "timeoutSeconds": 5}}]}}


def service(name, **spec):
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": {
        "selector": {"app": "web"}, "ipFamilyPolicy": "PreferDualStack", "ports": [{"port": 80, "targetPort": 8080}],
        **spec}}


def sliced(api, name):
    """The family and address of each endpoint in the Service's slices."""
    slices = api.get("endpointslices", "-l", f"kubernetes.io/service-name={name}")["items"]
    return {(int(s["addressType"][-1]), e["addresses"][0]) for s in slices for e in s.get("endpoints") or ()}


class Shop:
    """A pod on each of two nodes, behind the Services `web` and `all` (headless). `api`: a Cluster or a master."""

    def __init__(self, api, nodes, families, prefix="web"):
        self.api, self.nodes, self.families = api, nodes, families
        self.names = [f"{prefix}-{i}" for i in range(len(nodes))]
        self.apply(service("web", type="NodePort"), service("all", clusterIP="None"))
        self.apply(*map(pod, self.names, nodes))
        api.kubectl("wait", "--for=condition=Ready", f"--timeout={PATIENCE}s", "pods", *self.names, timeout=2 * PATIENCE)

    def apply(self, *objects):
        self.api.kubectl("apply", "-f", "-", stdin="\n".join(map(json.dumps, objects)))

    def run(self, script, name=None):
        return self.api.kubectl("exec", name or self.names[0], "-c", "tools", "--", "timeout", "10", "sh", "-ec", script)

    def addresses(self, name, field="podIPs"):
        return [one["ip"] for one in self.api.get("pod", name)["status"][field]]

    def of_node(self, name):
        return [a["address"] for a in self.api.get("node", name)["status"]["addresses"] if a["type"] == "InternalIP"]

    def resolved(self, name):
        said = self.run(f"nslookup -type=a {name}; nslookup -type=aaaa {name}")
        return {line.split()[1] for line in said.splitlines() if line.startswith("Address: ")}

    def check_addresses(self):
        for name, node in zip(self.names, self.nodes):
            own, of_node = self.addresses(name), self.of_node(node)
            assert versions(own) == versions(of_node) == self.families
            assert self.addresses(name, "hostIPs") == of_node
            subnets = self.api.get("node", node)["spec"]["podCIDRs"]
            assert all(ipaddress.ip_address(a) in ipaddress.ip_network(s) for a, s in zip(own, subnets, strict=True))
            assert self.run(f"echo $podIPs $hostIPs; grep {name} /etc/hosts | cut -f1", name).split() == [
                ",".join(own), ",".join(of_node), *own]
        assert versions(self.api.get("service", "web")["spec"]["clusterIPs"]) == self.families
        assert self.api.get("servicecidr", "kubernetes")["spec"]["cidrs"] == [SERVICES[f] for f in self.families]

    def check_names(self):
        pods = {a for name in self.names for a in self.addresses(name)}
        cluster_ips = self.api.get("service", "web")["spec"]["clusterIPs"]
        until(lambda: sliced(self.api, "web") == {(*versions([a]), a) for a in pods}, 60, "slices of each family")
        until(lambda: {a["ip"] for a in self.api.get("endpoints", "web")["subsets"][0]["addresses"]}
              == {self.addresses(name)[0] for name in self.names}, 60, "Endpoints of the primary family")
        until(lambda: self.resolved(f"web.{DOMAIN}") == set(cluster_ips), 60, "the Service's name")
        until(lambda: self.resolved(f"all.{DOMAIN}") == pods, 60, "the headless Service's name")
        until(lambda: self.resolved(f"{self.names[1]}.all.{DOMAIN}") == set(self.addresses(self.names[1])), 60,
              "a pod's name")
        for address in cluster_ips:
            until(lambda a=address: f"name = web.{DOMAIN}"[:-1] in self.run(f"nslookup {a}"), 60, "its name")
            until(lambda a=address: self.api.get("ipaddress", a)["spec"]["parentRef"]["name"] == "web", 60, "its object")

    def check_traffic(self):
        far, web = self.names[1], self.api.get("service", "web")["spec"]
        for address in self.addresses(far):
            until(lambda a=address: self.run(f"wget -qO- http://{host(a)}:8080").strip() == far, 60, f"the pod {address}")
        for address in web["clusterIPs"]:
            until(lambda a=address: set(self.names) <= set(
                self.run(f"for i in $(seq 12); do wget -qO- http://{host(a)}; done").split()), 60, f"the Service {address}")
        for address in self.of_node(self.nodes[0]):
            until(lambda a=address: fetch(host(a), web["ports"][0]["nodePort"]) == far, 60, f"the node port at {address}")
        until(lambda: self.run("nc $KUBERNETES_SERVICE_HOST 443 -e true; echo reached"), 60, "the API from a pod")
        for way in (f"pods/{far}:8080", "services/web:80"):
            assert self.api.kubectl("get", "--raw", f"/api/v1/namespaces/default/{way}/proxy/").strip() in self.names
        assert "serves on port" in self.api.kubectl("logs", far, "-c", "web")

    def check(self):
        self.check_addresses()
        self.check_names()
        self.check_traffic()


@contextlib.contextmanager
def forwarded(cluster, name):
    """The local port of `kubectl port-forward`."""
    with subprocess.Popen([cluster.kubectl_program, "--kubeconfig", cluster.kubeconfig, "port-forward", name, ":8080"],
                          stdout=subprocess.PIPE, text=True) as process:
        try:
            yield int(process.stdout.readline().split()[2].rpartition(":")[2])
        finally:
            process.terminate()


def up(*families, long=False):
    shape = pytest.mark.shape(masters=1, nodes=2, sets=ranges(*families))
    return pytest.param(families, id="-".join(f"ipv{f}" for f in families), marks=[shape] + [pytest.mark.long] * long)


@pytest.mark.containers
@pytest.mark.destructive
@pytest.mark.parametrize("families", [up(4, 6), up(6), up(6, 4, long=True)])
def test_troupe_up_has_addresses_names_and_traffic_in_each_family(cluster, families):
    shop = Shop(cluster, ["node-1", "node-2"], families)
    shop.check()
    with forwarded(cluster, shop.names[0]) as port:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                f"http://127.0.0.1:{port}/hostname", timeout=PATIENCE) as answer:
            assert answer.read().decode().strip() == shop.names[0]

    cluster.kubectl("patch", "service", "web", "-p", '{"spec": {"ipFamilyPolicy": "SingleStack"}}')
    until(lambda: {f for f, _ in sliced(cluster, "web")} == {families[0]}, 60, "the second family's slices go")
    until(lambda: versions(shop.resolved(f"web.{DOMAIN}")) == families[:1], 60, "and so does its record")

    shop.apply(pod("on-host", "node-1", hostNetwork=True, dnsPolicy="ClusterFirstWithHostNet"))
    until(lambda: shop.run(f"wget -qO- http://web.{DOMAIN}", "on-host"), PATIENCE, "a Service from the node's network")
    until(lambda: shop.addresses("on-host") == shop.of_node("node-1"), 60, "it has its node's addresses")
    web = cluster.get("service", "web")["spec"]["clusterIP"]  # which its node knew before this pod
    assert shop.run("echo $WEB_PORT", "on-host").strip() == f"tcp://{host(web)}:80"


@pytest.mark.shape(masters=1, nodes=1, runtime="simulated", sets=ranges(6, 4))
def test_a_tenant_gets_none_of_the_cluster_s_own_addresses_in_either_family(tenant, namespace):
    def create(**spec):
        return tenant.post(f"/api/v1/namespaces/{namespace}/services", service("s", **spec)).status

    assert create(clusterIP="FD00:10:96:0::A") == 403
    assert create(clusterIP="10.96.0.77", clusterIPs=["10.96.0.77", "fd00:10:96::a"]) == 403
    for address in ("fd00:10:244::5", "10.244.0.5", "fd00:10:96::5", "10.96.0.5", "::ffff:10.96.0.5"):
        assert create(externalIPs=[address]) == 403, address
    assert create(externalIPs=["2001:db8::5"]) == 201


@pytest.mark.shape(masters=1, nodes=1, runtime="simulated", sets=ranges(6, 4))
def test_a_restore_says_when_its_settings_lack_a_family(cluster, tmp_path):
    until(lambda: cluster.get("servicecidr", "kubernetes"), 60, "the ServiceCIDR")
    cluster.troupe("snapshot", "save", str(tmp_path / "saved"))

    def restore(into, *sets):
        return subprocess.run([TROUPE, "--data-dir", tmp_path / into, "snapshot", "restore", tmp_path / "saved",
                               "--for-up", *(f"--set={one}" for one in sets)],
                              check=True, capture_output=True, text=True).stderr

    assert SERVICES[6] in restore("one")
    assert "dual-stack" not in restore("two", *ranges(6, 4))


@pytest.mark.destructive
@pytest.mark.shape(masters=1, nodes=0, runtime="simulated", sets=ranges(6, 4))
def test_a_later_up_keeps_the_primary_family_and_says_when_the_second_goes(cluster):
    def again(*sets):
        cluster.down()
        return subprocess.run([TROUPE, "--data-dir", cluster.dir, "up", "--detach", "--masters", "1", "--nodes", "0",
                               *(f"--set={one}" for one in sets)], capture_output=True, text=True)

    as_before = " ".join(f"--set {one}" for one in ranges(6, 4))
    refused, narrowed = again(), again(*ranges(6))
    assert refused.returncode != 0 and as_before in refused.stderr
    assert narrowed.returncode == 0 and as_before in narrowed.stderr
    until(lambda: cluster.get("servicecidr", "kubernetes")["spec"]["cidrs"] == [SERVICES[6]], 60, "one range is left")


def join_all(master, *machines):
    for machine in machines:
        machine.join("node", master, *QUICK)
        master.wait_ready(machine.name)
        machine.load_images()


@pytest.mark.long
def test_machines_with_nothing_but_ipv6_need_no_setting(site):
    a, b, c = (site.machine(name, lan="fd00:223::/64") for name in "abc")
    for machine in (a, b, c):
        until(lambda m=machine: not m.sh("ip -6 address show tentative"), 30, "its address can be used")
    said = a.run("troupe", "init")
    b.sh("shopt -s failglob; "  # as zsh, which refuses bare brackets
         + next(line for line in said.splitlines() if "troupe join" in line and "--master" not in line))
    a.wait_ready("a", "b")
    for machine in (a, b):
        machine.load_images()
    Shop(a, ["a", "b"], (6,)).check()
    a.run("curl", "-sS", "--cacert", f"{DATA}/master/pki/ca.crt", "https://[fd00:10:96::1]/healthz")
    c.join("master", a)
    until(lambda: sliced(a, "kubernetes") == {(6, a.address), (6, c.address)}, PATIENCE,
          "the Service `kubernetes` leads to both masters")


@pytest.mark.long
def test_a_standing_cluster_gains_ipv6_and_no_pod_restarts(site):
    a, b = site.machine("a"), site.machine("b")
    a.found("--set", "name=master")
    join_all(a, a, b)
    old = Shop(a, ["a", "b"], (4,), "old")
    before = [(p["status"]["podIPs"], p["status"]["containerStatuses"]) for p in a.get("pods")["items"]]

    ip(f"address add fd00:223::1/64 dev {site.switch(a.lan)} nodad")
    a.ip("address add fd00:223::11/64 dev eth0 nodad")
    for machine, role in ((a, "master"), (a, "node"), (b, "node")):
        assert machine.stop(role) == 0
        machine.sh(f"sed -i -e 's|^clusterCIDR:.*|clusterCIDR: {PODS[4]},{PODS[6]}|' -e 's|^serviceClusterIPRange:.*|"
                   f"serviceClusterIPRange: {SERVICES[4]},{SERVICES[6]}|' {DATA}/{role}/config.yaml")
        machine.start(role)
        a.wait_serving()
    until(lambda: versions(old.of_node("a")) == (4, 6), PATIENCE, "a has its second address")
    until(lambda: b.sh("ip -6 address show dev cbr0 scope global"), PATIENCE, "b has its second subnet")
    b.ip("address add fd00:223::12/64 dev eth0 nodad")  # as by a late advertisement
    until(lambda: old.of_node("b") == [b.address, "fd00:223::12"], PATIENCE, "b has its second address")
    until(lambda: old.run(f"wget -qO- http://web.{DOMAIN}").strip() == "old-1", PATIENCE, "the old pods still meet")
    assert [(p["status"]["podIPs"], p["status"]["containerStatuses"]) for p in a.get("pods")["items"]] == before
    assert versions(a.get("service", "web")["spec"]["clusterIPs"]) == (4,)

    a.kubectl("delete", "pods", "--all")
    for name in ("web", "all"):
        a.kubectl("patch", "service", name, "-p", '{"spec": {"ipFamilies": ["IPv4", "IPv6"]}}')
    Shop(a, ["a", "b"], (4, 6)).check()

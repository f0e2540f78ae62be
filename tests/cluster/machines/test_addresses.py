"""Masters and nodes follow their machine's address, and find masters that have moved (docs/addresses.md)."""
import pytest

from tests.harness import until
from tests.harness.addresses import QUICK, SIMULATED, masters, wait_log, wait_members, wait_node, wait_service
from tests.harness.site import DATA, PATIENCE

pytestmark = pytest.mark.root


def web(name, node, **spec):
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {"app": name}},
            "spec": {"nodeName": node, **spec, "containers": [{
                "name": "web", "image": "busybox:1.35",
                "command": ["sh", "-c", f"mkdir /www; echo {name} >/www/index.html; exec httpd -f -p 8080 -h /www"]}]}}


def service(name):
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name},
            "spec": {"selector": {"app": name}, "ports": [{"port": 80, "targetPort": 8080}]}}


def test_a_running_node_takes_a_new_address_and_its_pods_stay(site):
    (master,) = masters(site, 1)
    mover, other = site.machine("n1"), site.machine("n2")
    mover.join("node", master, *QUICK, "--set", f"nodeIP={mover.address}")
    other.join("node", master)
    for node in (mover, other):
        node.load_images()
    master.apply(web("plain", "n1"), web("host", "n1", hostNetwork=True), web("far", "n2"),
                 *map(service, ("plain", "host", "far")))

    def all_meet():
        for client, server in (("far", "plain"), ("far", "host"), ("plain", "far")):
            get = ("exec", client, "--", "timeout", "3", "wget", "-qO-", f"http://{server}")
            until(lambda: master.kubectl(*get) == server, PATIENCE, f"{client} reaches {server} by name")

    def containers():
        return [p["status"]["containerStatuses"][0]["containerID"] for p in master.get("pods")["items"]]

    all_meet()
    before = containers()
    mover.ip("link add docker0 up type bridge")
    mover.ip("address add 172.17.0.1/16 dev docker0")
    mover.move("10.223.0.77")
    wait_node(master, mover)
    all_meet()
    assert master.get("pod", "host")["status"]["podIP"] == mover.address
    assert master.get("pod", "plain")["status"]["hostIP"] == mover.address
    assert containers() == before
    assert mover.address in mover.sh(f"grep ^nodeIP: {DATA}/node/config.yaml")
    assert mover.stop("node") == 0


@pytest.mark.long
def test_an_address_that_is_away_is_waited_for_and_reported(site):
    (master,) = masters(site, 1)
    node = site.machine("n1")
    node.join("node", master, *QUICK, *SIMULATED)
    wait_node(master, node)
    node.ip("address flush dev eth0")
    wait_log(node, "node", f"no longer has {node.address}")
    node.move(node.address)
    wait_node(master, node)
    assert "starts again" not in node.log("node")
    node.stop("node")
    node.ip("address flush dev eth0")  # the link comes up after the program
    node.start("node")
    until(lambda: node.log("node").count("no longer has") > 1, PATIENCE, "it misses its address again")
    node.move(node.address)
    wait_log(node, "node", "starts again")
    wait_node(master, node)
    assert "changes from" not in node.log("node")


@pytest.mark.long
def test_addresses_that_are_given_later_or_are_not_to_be_followed(site):
    (master,) = masters(site, 1)
    node = site.machine("n1")
    node.join("node", master, *QUICK, *SIMULATED)
    wait_node(master, node)
    for machine, role, key, address in ((master, "master", "advertiseAddress", "10.223.0.51"),
                                        (node, "node", "nodeIP", "10.223.0.52")):
        machine.stop(role)
        machine.ip(f"address add {address}/24 dev eth0")
        machine.address = address
        machine.start(role, "--set", f"{key}={address}")
    wait_members(master, [master])
    wait_service(master, [master])
    wait_node(master, node)
    assert master.address in master.sh(f"grep server: {DATA}/master/kubeconfig")

    node.stop("node")
    node.start("node", "--set", "followAddress=false")
    node.move("10.223.0.53")
    until(lambda: master.condition("n1", "MachineProblem")["reason"] == "AddressLost", PATIENCE, "the finding")
    assert master.condition("n1")["status"] == "False"

    node.stop("node")
    node.start("node", "--set", "nodeIP=203.0.113.7")  # of a NAT
    until(lambda: master.get("node", "n1")["status"]["addresses"][0]["address"] == "203.0.113.7", PATIENCE, "it stays")
    master.wait_ready("n1")


@pytest.mark.long
def test_masters_that_move_are_found_through_the_one_that_stays(site):
    everybody = m1, m2, m3 = masters(site, 3)
    node = site.machine("n1")
    node.join("node", m1, *SIMULATED)
    wait_node(m1, node)
    m3.move("10.223.0.63")
    wait_members(m1, everybody)
    m1.move("10.223.0.61")
    m3.move("10.223.0.11")  # the address that m1 had
    wait_members(m2, everybody)
    wait_service(m2, everybody)
    listed = node.path(f"{DATA}/node/masters")
    until(lambda: set(listed.read_text().split()) == {f"{m.name}={m.address}:7443" for m in everybody}, PATIENCE,
          "the node's list")
    m2.power_off()  # the two that moved are a majority, and the node's balancer leads to them
    until(lambda: m1.kubectl("label", "--overwrite", "namespace", "default", "a=b"), PATIENCE, "a write")
    ready = ("curl", "-sf", "--cacert", f"{DATA}/node/pki/ca.crt", "https://127.0.0.1:6443/readyz")
    until(lambda: node.run(*ready), PATIENCE, "the balancer")


@pytest.mark.long
@pytest.mark.parametrize("through", ["virtualIP", "publicEndpoint"])
def test_a_node_finds_its_only_master_through_the_common_address(site, through):
    value = "10.223.0.100"
    if through == "publicEndpoint":
        balancer = site.machine("balancer", value)
        value += ":6443"
        master = site.machine("m1")
        master.start("master", "--new-cluster", "--set", f"{through}={value}")
        ca = until(master.path(f"{DATA}/master/pki/ca.crt").read_text, PATIENCE, "the CA")
        balancer.path("/tmp/ca.crt").write_text(ca)
        balancer.spawn("balancer", "troupe", "balancer", "--listen", value, "--ca", "/tmp/ca.crt",
                       "--backend", f"{master.address}:6443", "--backend", "10.223.0.61:6443")
        master.wait_serving()
    else:
        (master,) = masters(site, 1, "--set", f"{through}={value}")
    node = site.machine("n1")
    node.join("node", master, *SIMULATED)
    wait_node(master, node)
    master.move("10.223.0.61")
    until(lambda: node.sh(f"cat {DATA}/node/masters") == "m1=10.223.0.61:7443", PATIENCE, "the node's list")
    wait_node(master, node)


@pytest.mark.long
def test_one_running_machine_needs_no_step(site):
    (machine,) = masters(site, 1)
    machine.join("node", machine, *SIMULATED)
    wait_node(machine, machine)
    machine.move("10.224.0.5", "10.224.0.0/24")
    wait_node(machine, machine)
    wait_members(machine, [machine])
    wait_service(machine, [machine])
    assert machine.stop("node") == machine.stop("master") == 0

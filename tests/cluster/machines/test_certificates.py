"""Certificates and kubeconfigs on day 366, after new settings, and under wrong clocks."""
import base64
import glob
import json

import pytest

from tests.harness import until

pytestmark = pytest.mark.root
MASTER, NODE = "/var/lib/troupe/master", "/var/lib/troupe/node"
QUICK = ("--set", "checkupPeriod=200ms")
SIMULATED = ("--set", "runtime=simulated", *QUICK)
PATIENCE = 120


def set_clock(machine, offset):
    """For the commands that are started from now on, as "-400d"; None: the true time. Go programs ignore it."""
    faked = {"LD_PRELOAD": glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0], "FAKETIME": offset,
             "FAKETIME_DONT_FAKE_MONOTONIC": "1", "NO_FAKE_STAT": "1"}
    for key, value in faked.items():
        machine.environment.pop(key, None)
        if offset:
            machine.environment[key] = value


def unchecked(master, *words, **more):
    """kubectl has the true time, by which the master's certificate may have expired."""
    return master.kubectl("--insecure-skip-tls-verify", *words, **more)


def found(master, *words):
    master.start("master", "--new-cluster", *QUICK, *words)
    until(lambda: unchecked(master, "get", "serviceaccount", "default"), PATIENCE, "the master serves")


def wait_heard(master, node):
    """Until the node has renewed its Lease once more: a condition may be left from before."""
    def lease():
        return unchecked(master, "get", "lease", "-n", "kube-node-lease", node, "--ignore-not-found",
                         "-o", "jsonpath={.spec.renewTime}") or "none"
    before = until(lease, PATIENCE, "the master serves")
    until(lambda: lease() != before, PATIENCE, f"{node} renews its Lease")


def listed(machine, directory=MASTER):
    printed = machine.attempt("troupe", "--data-dir", directory, "certificates", "list", "-o", "json").stdout
    return {row["name"]: row for row in json.loads(printed)["certificates"]}


def states(machine, directory=MASTER):
    return {name: row["state"] for name, row in listed(machine, directory).items()}


def wait_log(machine, role, *parts):
    until(lambda: any(all(part in line for part in parts) for line in machine.log(role).splitlines()), PATIENCE,
          f"a line with {parts} in the log of {machine.name}")


def server_of(master):
    return master.kubectl("config", "view", "-o", "jsonpath={.clusters[0].cluster.server}")


def restart(machine, role, *words):
    machine.stop(role)
    machine.start(role, *words)


def test_a_cluster_that_was_off_for_400_days_comes_back_by_itself(site):
    a, b = site.machine("a"), site.machine("b")
    for machine in (a, b):
        set_clock(machine, "-400d")
    found(a)
    b.join("node", a, *QUICK)
    b.load_images()
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"},
           "spec": {"volumes": [{"name": "v", "emptyDir": {}}], "containers": [{
               "name": "c", "image": "busybox:1.35", "volumeMounts": [{"name": "v", "mountPath": "/v"}],
               "command": ["sh", "-c", "cat /var/run/secrets/kubernetes.io/serviceaccount/token >>/v/tokens; "
                                       "echo >>/v/tokens; sync /v/tokens; exec sleep 9999"]}]}}
    unchecked(a, "create", "-f", "-", stdin=json.dumps(pod))

    def tokens():
        return unchecked(a, "exec", "p", "--", "cat", "/v/tokens").split()
    until(tokens, PATIENCE, "the pod has noted its token")
    for machine in (a, b):
        machine.power_off()
        set_clock(machine, None)
        machine.boot()
    assert states(a) == {"ca": "valid", "front-proxy-ca": "valid", "apiserver": "expired", "peer": "expired",
                         "front-proxy-client": "expired", "kubeconfig": "expired"}
    assert a.attempt("troupe", "--data-dir", MASTER, "certificates", "list").returncode == 1

    b.start("node")
    wait_log(b, "node", "certificate node expired at")  # while no master runs
    a.start("master")
    a.wait_serving()
    assert a.troupe("token", "create") and a.troupe("snapshot", "save", "/tmp/snapshot") and a.troupe("status")
    for name in ("certificate apiserver", "certificate peer", "certificate front-proxy-client", "/kubeconfig"):
        wait_log(a, "master", f"{name} expired at")
    until(lambda: len(tokens()) == 2, PATIENCE, "the pod runs again, with its data")
    assert set(states(a).values()) == set(states(b, NODE).values()) == {"valid"}
    reviews = [json.loads(a.kubectl("create", "-f", "-", "-o", "json", stdin=json.dumps(
        {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": token}})))
        for token in tokens()]
    assert [bool(one["status"].get("authenticated")) for one in reviews] == [False, True]


def test_later_settings_reach_the_certificate_and_the_kubeconfig_and_are_remembered(site):
    a = site.machine("a")
    found(a)
    a.sh(f"echo '{a.address} api.example old.example' >>/etc/hosts")
    a.kubectl("config", "set-credentials", "colleague", "--token=precious")
    a.stop("master")
    refused = a.attempt("troupe", "--data-dir", MASTER, "master", "--set", "certSANs=https://x")
    assert refused.returncode == 2 and "'https://x' is no host name" in refused.stderr
    a.start("master", "--set", "certSANs=old.example,192.0.2.7", "--set", "publicEndpoint=api.example:6443")
    until(lambda: server_of(a) == "https://api.example:6443", PATIENCE, "the kubeconfig follows")
    a.wait_serving()
    assert "precious" in a.run("cat", f"{MASTER}/kubeconfig.1")
    wait_log(a, "master", "certificate apiserver lacks", "old.example", "192.0.2.7")

    restart(a, "master", "--set", "certSANs=")
    a.wait_serving()
    assert server_of(a) == "https://api.example:6443"
    a.kubectl("--server=https://old.example:6443", "get", "namespaces")
    a.troupe("certificates", "renew", "--drop-old-names")
    until(lambda: "not old.example" in a.attempt("kubectl", "--kubeconfig", f"{MASTER}/kubeconfig", "get", "namespaces",
                                                 "--server=https://old.example:6443").stderr,
          PATIENCE, "the running master shows the new certificate")
    a.run("rm", f"{MASTER}/kubeconfig")
    a.wait_serving()


def test_kubeconfigs_for_the_administrator_and_for_users(site):
    a, laptop = site.machine("a"), site.machine("laptop")
    found(a)
    a.stop("master")
    laptop.run("sh", "-c", "mkdir -p .kube; cat >.kube/config", stdin=a.troupe("kubeconfig"))
    made = a.attempt("troupe", "--data-dir", MASTER, "kubeconfig", "--user", "jane o'neil", "--group", "devs",
                     "--ttl", "1h", "--namespace", "kube-public", "--server", a.address, "--output", "/tmp/jane")
    assert made.stdout == "" and "cannot be revoked" in made.stderr
    assert a.run("stat", "-c", "%a", "/tmp/jane") == "600"
    for words, said in [(["--user", ""], "1 to 64 bytes"), (["--ttl", "0"], "--ttl"), (["--group", "g"], "--user"),
                        (["--server", "http://a"], "--server"), (["--output", "/tmp/jane"], "is there already"),
                        (["--user", "x", "--output", f"{MASTER}/kubeconfig"], "is there already")]:
        refused = a.attempt("troupe", "--data-dir", MASTER, "kubeconfig", *words)
        assert refused.returncode != 0 and said in refused.stderr and not refused.stdout, refused
    assert "certSANs" in a.attempt("troupe", "--data-dir", MASTER, "kubeconfig", "--server", "new.example").stderr
    a.start("master")
    a.wait_serving()

    jane = ("kubectl", "--kubeconfig", "/tmp/jane")
    assert "devs" in a.run(*jane, "auth", "whoami")
    assert "Forbidden" in a.attempt(*jane, "get", "pods").stderr
    laptop.sh(made.stderr.splitlines()[-1])
    until(lambda: a.attempt(*jane, "get", "pods").returncode == 0, PATIENCE, "the printed command gives rights")

    laptop.run("troupe", "kubeconfig", "--user", "joe", "--ttl", "1h", "--output", "joe")
    assert "joe" in laptop.run("kubectl", "--kubeconfig", "joe", "auth", "whoami")
    assert "forbidden" in laptop.attempt("troupe", "kubeconfig", "--user", "eve", "--kubeconfig", "joe").stderr
    assert "made on a master" in laptop.attempt("troupe", "kubeconfig").stderr


def test_a_join_command_brings_back_a_node_that_cannot_come_by_itself(site):
    a, b = site.machine("a"), site.machine("b")
    found(a, "--set", "certificateDuration=10s")
    b.join("node", a, *SIMULATED, "--set", "name=worker")
    a.wait_ready("worker")
    b.stop("node")
    b.sh(f"echo precious >{NODE}/data")
    a.kubectl("delete", "node", "worker")
    until(lambda: states(b, NODE)["node"] == "expired", PATIENCE, "its certificate has ended")
    b.start("node")
    wait_log(b, "node", "there is no Node worker")
    b.stop("node")
    b.join("node", a)
    a.wait_ready("worker")
    assert b.run("cat", f"{NODE}/data") == "precious"
    b.stop("node")
    refused = b.attempt("troupe", "--data-dir", NODE, "node", "--join", a.address,
                        "--token", a.troupe("token", "create"), "--ca-hash", "sha256:" + "0" * 64)
    assert refused.returncode == 1 and "another CA" in refused.stderr


@pytest.mark.long
def test_a_nodes_certificate_follows_its_address_and_renews_beside_a_master(site):
    a, b = site.machine("a"), site.machine("b")
    found(a, "--set", "certificateDuration=10s")
    a.join("node", a, *SIMULATED, "--set", "name=beside")
    b.join("node", a, *SIMULATED)
    a.wait_ready("beside", "b")
    first = listed(a, NODE)["node"]["notAfter"]
    b.ip("address add 10.223.0.77/24 dev eth0")
    restart(b, "node", "--set", "nodeIP=10.223.0.77")
    until(lambda: listed(b, NODE)["node"]["names"] == ["b", "10.223.0.77"], PATIENCE, "the new address alone")
    until(lambda: a.kubectl("get", "--raw", "/api/v1/nodes/b/proxy/stats/summary"), PATIENCE, "the master reaches it")
    until(lambda: listed(a, NODE)["node"]["notAfter"] > first, PATIENCE, "a node at a master's address is renewed")


@pytest.mark.long
def test_wrong_clocks_are_named_and_destroy_nothing(site):
    a, b = site.machine("a"), site.machine("b")
    found(a)
    b.join("node", a, *SIMULATED)
    a.wait_ready("b")
    before = listed(a), listed(b, NODE)
    for offset, year in [("@1970-01-02 00:00:00", "1970-"), ("@2080-01-01 00:00:00", "2080-")]:
        set_clock(b, offset)
        restart(b, "node")
        wait_log(b, "node", f"clock said {year}", "the master a said 20")
    set_clock(b, None)
    restart(b, "node")
    for offset, said in [("@1970-01-02 00:00:00", "is not valid before"), ("@2080-01-01 00:00:00", "expired at")]:
        set_clock(a, offset)
        restart(a, "master")
        wait_log(a, "master", "ca.crt " + said, "clock says " + offset[1:11])
        assert a.attempt("troupe", "--data-dir", MASTER, "certificates", "renew").returncode == 1
    set_clock(a, None)
    assert (listed(a), listed(b, NODE)) == before

    set_clock(a, "+1000d")  # the CA is still valid then, so the master renews its own
    restart(a, "master")
    wait_log(a, "master", "certificate apiserver expired at")
    set_clock(a, None)
    assert set(states(a).values()) == {"valid"} and listed(b, NODE) == before[1]
    restart(a, "master")
    wait_heard(a, "b")


@pytest.mark.long
def test_a_cluster_that_was_founded_under_a_clock_years_ahead_is_repaired(site):
    a, b = site.machine("a"), site.machine("b")
    for machine in (a, b):
        set_clock(machine, "+1000d")
    found(a)
    b.join("node", a, *SIMULATED)
    wait_heard(a, "b")
    for machine, role in ((b, "node"), (a, "master")):
        machine.stop(role)
        set_clock(machine, None)
    a.start("master")
    wait_log(a, "master", "ca.crt is not valid before")
    a.troupe("certificates", "renew", "--ca")
    restart(a, "master")
    a.wait_serving()
    b.start("node")
    wait_heard(a, "b")
    assert set(states(b, NODE).values()) == {"valid"}


@pytest.mark.long
def test_the_renewed_ca_reaches_masters_nodes_kubeconfigs_and_pods(site):
    a, b, c = site.machine("a"), site.machine("b"), site.machine("c")
    set_clock(a, "-3500d")
    found(a)
    set_clock(a, None)
    restart(a, "master")
    a.wait_serving()
    wait_log(a, "master", "ca.crt ends at")
    b.join("master", a, *QUICK)
    c.join("node", a, *SIMULATED)
    a.wait_ready("c")
    b.wait_serving()
    assert states(c, NODE)["ca"] == "ends soon"
    assert "on the masters" in c.attempt("troupe", "--data-dir", NODE, "certificates", "renew", "--ca").stderr
    a.run("cp", f"{MASTER}/kubeconfig", "/tmp/earlier")

    a.troupe("certificates", "renew", "--ca")
    renewed = a.run("cat", f"{MASTER}/pki/ca.crt")
    for machine, role in ((a, "master"), (b, "master"), (c, "node")):
        wait_log(machine, role, "is renewed, and this process still uses")
        assert machine.run("cat", f"/var/lib/troupe/{role}/pki/ca.crt") == renewed
    for machine, role in ((a, "master"), (b, "master"), (c, "node")):
        restart(machine, role)
    until(lambda: a.get("configmap", "kube-root-ca.crt")["data"]["ca.crt"].strip() == renewed, PATIENCE, "pods get it")
    assert base64.b64encode(f"{renewed}\n".encode()).decode() in b.run("cat", f"{MASTER}/kubeconfig")
    assert set(states(b).values()) == {"valid"}
    a.run("kubectl", "--kubeconfig", "/tmp/earlier", "get", "nodes")
    before = c.run("cat", f"{NODE}/pki/node.crt")
    c.troupe("certificates", "renew", role="node")
    assert c.run("cat", f"{NODE}/pki/node.crt") != before

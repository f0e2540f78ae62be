"""`troupe init` and `troupe join`, and what keeps their processes running."""
import re
import shlex
import signal

import pytest

from tests.harness import until
from tests.harness.packages import system
from tests.harness.site import DATA, PATIENCE
from tests.harness.traces import assert_as_before, traces

pytestmark = pytest.mark.root


def pid_of(machine, role):
    return machine.attempt("pgrep", "-f", f"troupe --data-dir {DATA}/{role} {role}").stdout.strip()


def saved(machine, role, key):
    return re.search(rf'^{key}: "?(.*?)"? #', machine.path(f"{DATA}/{role}/config.yaml").read_text(), re.M)[1]


def refusal(machine, *words):
    done = machine.attempt("troupe", *words)
    assert done.returncode in (1, 2), done
    return done.stdout + done.stderr


def test_what_cannot_work_is_refused_and_leaves_nothing(site):
    a = site.machine("a")
    a.sh("echo 'maxPods: many' >bad.yaml; echo '[1' >torn.yaml")
    before = traces(a)
    door = ("join", "127.0.0.1", "--ca-hash", "sha256:" + 64 * "0")
    for words, said in {("init", "--set", "maxPod=3"): 'did you mean "maxPods"',
                        ("init", "--set", "dataDir=/srv"): "/var/lib/troupe",
                        ("init", "--set", "name=no_name"): "name",
                        ("init", "--config", "bad.yaml"): "bad.yaml: maxPods",
                        ("init", "--config", "torn.yaml"): "--config",
                        ("init", "--no-node", "--set", "maxPods=3"): "a setting of nodes",
                        ("init", "--set", "containerRuntimeEndpoint=unix:///run/none.sock"): "nothing was changed",
                        ("init", "--data-dir", "/srv"): "troupe master",
                        door: "--token",
                        (*door, "--master", "--token", "short"): "abcdef.0123456789abcdef",
                        ("innit",): 'unknown command "innit", did you mean "init"?',
                        ("member", "lst"): 'did you mean "member list"?',
                        ("status",): "`troupe init` or `troupe join`",
                        ("support-bundle", "--timeout", "2h"): "like 20, 20s or 5m",
                        ("restart",): "troupe init"}.items():
        assert said in refusal(a, *words), words
    assert "only root" in a.attempt("setpriv", "--reuid=65534", "troupe", "init").stderr
    assert_as_before(a, before)


def test_init_goes_on_after_an_interruption_and_keeps_its_processes(site):
    a = site.machine("a")
    a.sh("printf 'clusterName: shop\\nnode:\\n  nodeLabels: {size: \"1.10\"}\\n' >both.yaml")
    line = ("troupe", "init", "--config", "both.yaml", "--set", "maxPods=20", "--set", "master.ioThreads=2")
    a.spawn("init", *line)
    until(a.path(f"{DATA}/master/config.yaml").exists, PATIENCE, "the master is founded")
    a.stop("init", signal.SIGKILL)
    a.run(*line)
    node = a.get("node", "a")
    assert (node["status"]["capacity"]["pods"], node["metadata"]["labels"]["size"]) == ("20", "1.10")
    assert [saved(a, role, key) for role in ("master", "node") for key in ("clusterName", "ioThreads")] \
        == ["shop", "2", "shop", "1"]

    master, first = pid_of(a, "master"), pid_of(a, "node")
    assert "troupe join" in a.run(*line)
    assert (pid_of(a, "master"), pid_of(a, "node")) == (master, first)
    assert "config.yaml" in refusal(a, "init", "--set", "maxPods=21")
    assert "another cluster" in refusal(a, "join", a.address, "--ca-hash", "sha256:" + 64 * "0")
    assert "another `troupe run`" in refusal(a, "run")
    assert "leader a" in a.run("troupe", "status")
    for words in ("status", "kubeconfig", "certificates list", "snapshot list"):
        assert "run this as root" in a.attempt("setpriv", "--reuid=65534", "troupe", *words.split()).stderr, words
    for verb in ("list", "renew"):
        said = a.run("troupe", "certificates", verb)
        assert "master a" in said and "node a" in said
    for role in ("master", "node"):
        a.sh(f"cp {DATA}/{role}/config.yaml good.yaml; echo 'snapshotRetension: 4' >>{DATA}/{role}/config.yaml")
        said = refusal(a, "restart")
        a.sh(f"cat good.yaml >{DATA}/{role}/config.yaml")
        assert "nothing was restarted" in said and "snapshotRetension" in said and "reset" not in said
    assert (pid_of(a, "master"), pid_of(a, "node")) == (master, first)
    ca_hash = re.search(r"sha256:\w+", a.run("troupe", "token", "create", "--print-join"))[0]
    for port, said in ((7443, "not the port of its API"), (6443, "troupe token create --print-join")):
        assert said in refusal(a, "--data-dir", "other", "node", "--join", f"{a.address}:{port}", "--ca-hash", ca_hash,
                               "--token", "abcdef.0123456789abcdef", "--set", "runtime=simulated")

    a.bring_image()
    a.sh(f"mkdir {DATA}/node/images; mv busybox.tar {DATA}/node/images; echo no >{DATA}/node/images/a.tar")
    a.sh("head -c 10M /dev/zero >>/var/log/troupe/node.log")
    a.run("kill", "-9", first)
    a.kubectl("run", "one", "--image=busybox:1.35", "--image-pull-policy=Never", "--", "sleep", "1d")
    a.kubectl("wait", "--for=condition=Ready", "pod/one", "--timeout=100s")
    log = a.path("/var/log/troupe/node.log").read_text()
    assert "ended with signal 9" in log and "a.tar: ctr ended with" in log and len(log) < 100_000

    a.run("troupe", "stop")
    assert not pid_of(a, "master") and not pid_of(a, "node") and a.run("pgrep", "-x", "sleep")
    a.run("troupe", "stop", "--pods")
    of_pods = r"link cbr0|rule |process .* (sleep|pause)|mount /(run|var/lib)/troupe"
    assert not [one for one in traces(a) if re.match(of_pods, one)]
    a.spawn("run", "troupe", "run")
    until(lambda: a.kubectl("exec", "one", "--", "hostname") == "one", PATIENCE, "the pod runs again")
    assert a.stop("run") == 0 and not pid_of(a, "master")
    assert "start it: troupe start" in a.run("troupe", "member", "recover", "--yes")


@pytest.mark.long
def test_a_node_becomes_a_master_and_outlives_it(site):
    a, b, c = (site.machine(name) for name in "abc")
    a.run("troupe", "init", "--no-node")
    assert not a.path(f"{DATA}/node").exists()
    for_node = a.run("troupe", "token", "create", "--print-join")
    b.sh(for_node)
    assert re.search("run this on a master.*node.log", refusal(b, "status"))
    assert "node of a cluster already" in refusal(b, "init")
    for_master = shlex.split(a.run("troupe", "token", "create", "--print-join", "--master"))
    token = for_master.pop(4)
    for_master.remove("--token")
    for machine in (b, c):
        machine.environment["TROUPE_TOKEN"] = token
        machine.run(*for_master)
        del machine.environment["TROUPE_TOKEN"]
        # The store holds it as a Secret.
        found = machine.attempt("sh", "-c", "grep -rlsFf - --exclude-dir=store /var/lib/troupe /var/log/troupe "
                                "/etc/troupe /proc/[0-9]*/environ /proc/[0-9]*/cmdline",
                                stdin=f"{token}\n{for_node.split()[4]}\n")
        assert found.stdout == ""
    until(lambda: a.run("troupe", "member", "list").count("voter") == 2, PATIENCE, "three masters vote")

    a.run("troupe", "member", "remove", "b")
    until(lambda: "stays down" in b.path("/var/log/troupe/master.log").read_text(), PATIENCE, "it is not restarted")
    until(lambda: "starts again as b\n" in b.path("/var/log/troupe/node.log").read_text(), PATIENCE,
          "the node takes the name that its master had")
    until(lambda: b.kubectl("--server=https://127.0.0.1:6444", "--tls-server-name=kubernetes", "get", "node", "b"),
          PATIENCE, "the node's balancer leads to the other masters")
    b.load_images()
    a.kubectl("run", "one", "--image=hello:1", '--overrides={"spec": {"nodeName": "b"}}')
    a.kubectl("wait", "--for=condition=Ready", "pod/one", "--timeout=100s")
    assert not pid_of(b, "master")
    assert "The Node b is deleted" in b.run("troupe", "reset", "--yes")


@pytest.mark.long
def test_a_master_that_does_not_start_is_told_with_its_log(site):
    a = site.machine("a")
    before = traces(a)
    said = refusal(a, "init", "--set", "auditPolicyFile=/etc/none.yaml")
    assert "/etc/none.yaml" in said and "troupe reset" in said
    a.run("troupe", "reset", "--yes")
    assert_as_before(a, before)


@pytest.mark.long
def test_settings_of_a_process_that_was_started_by_hand_are_not_lost(site):
    a = site.machine("a")
    a.found("--set", "ioThreads=2")
    a.stop("master")
    a.start("master", "--set", "ioThreads=3")
    a.wait_serving()
    assert "a restart would lose" in refusal(a, "restart")
    a.sh(f"sed -i 's/^ioThreads: 2/ioThreads: 3/' {DATA}/master/config.yaml; troupe restart")
    assert a.processes["master"].wait(PATIENCE) == 0 and pid_of(a, "master")


@pytest.mark.long
def test_a_copied_program_writes_its_units_and_starts_at_boot(site):
    a = site.machine("a", root=system(), systemd=True)
    a.run("troupe", "init")
    assert a.sh("systemctl is-enabled troupe-master troupe-node").split() == ["enabled", "enabled"]
    a.bring_image()
    a.run("troupe", "image", "busybox.tar")
    a.kubectl("run", "one", "--image=busybox:1.35", "--", "sleep", "1d")
    a.kubectl("wait", "--for=condition=Ready", "pod/one", "--timeout=100s")
    before = [pid_of(a, "master"), pid_of(a, "node"), a.run("pgrep", "-x", "sleep")]
    a.run("troupe", "restart")
    after = [pid_of(a, "master"), pid_of(a, "node"), a.run("pgrep", "-x", "sleep")]
    assert [x == y for x, y in zip(before, after)] == [False, False, True]
    a.power_off()
    a.boot()
    until(lambda: a.kubectl("exec", "one", "--", "hostname") == "one", PATIENCE, "the pod runs again")
    a.run("troupe", "reset", "--yes")
    assert [line for line in traces(a) if re.search("troupe|containerd-shim|cbr0", line)] \
        == ["file /usr/local/bin/troupe"]
    assert a.sh("systemctl list-units --all --no-legend 'troupe*'") == ""

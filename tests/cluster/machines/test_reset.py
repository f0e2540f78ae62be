"""`troupe reset` gives a machine back as it was, and takes nothing that is not Troupe's."""
import json

import pytest

from tests.harness import until
from tests.harness.site import DATA, PATIENCE
from tests.harness.traces import assert_as_before, traces

pytestmark = pytest.mark.root
AGENT = {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "agent"}, "spec": {
    "selector": {"matchLabels": {"app": "agent"}},
    "template": {"metadata": {"labels": {"app": "agent"}}, "spec": {
        "containers": [{"name": "main", "image": "busybox:1.35", "ports": [{"containerPort": 80, "hostPort": 8099}],
                        "command": ["sh", "-c", "trap 'echo bye >/host/last; exit' TERM; sleep 1d & wait"],
                        "volumeMounts": [{"name": "host", "mountPath": "/host", "subPath": "inner"},
                                         {"name": "memory", "mountPath": "/memory"}]}],
        "volumes": [{"name": "host", "hostPath": {"path": "/home/admin/precious"}},
                    {"name": "memory", "emptyDir": {"medium": "Memory"}}]}}}}


def run_agent(master, node):
    node.sh("mkdir -p precious/inner; echo kept >precious/inner/file")
    master.apply(AGENT)
    master.kubectl("rollout", "status", "daemonset/agent")


def installed(site, *words):
    machine = site.machine("a")
    before = traces(machine)
    machine.run("troupe", "init", *words)
    machine.bring_image()
    machine.run("troupe", "image", "busybox.tar")
    run_agent(machine, machine)
    return machine, before


def test_it_lists_asks_and_leaves_no_trace(site):
    a, before = installed(site, "--set", "virtualIP=10.223.0.200")
    a.apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data"},
             "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}},
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "keeper"}, "spec": {
                "containers": [dict(AGENT["spec"]["template"]["spec"]["containers"][0], ports=[],
                                    volumeMounts=[{"name": "data", "mountPath": "/host"}])],
                "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}})
    a.kubectl("wait", "--for=condition=Ready", "pod/keeper", "--timeout=100s")
    a.sh(f"mount --mkdir --bind precious {DATA}/node/kubelet/plugins/server")
    a.sh(f"mount --mkdir --bind precious {DATA}/node/own; ln -s ~/precious {DATA}/node/link")

    for answer in ("", "no\n"):
        asked = a.attempt("troupe", "reset", stdin=answer)
        assert asked.returncode == 1 and "nothing was changed" in asked.stderr
    for line in ("DELETE THE CLUSTER", "its 2 pods", "DELETE THE DATA of 1 local", f"delete {DATA}/master/store"):
        assert line in asked.stdout
    assert a.kubectl("exec", "keeper", "--", "hostname") == "keeper"

    a.run("troupe", "reset", "--yes")
    assert_as_before(a, before)
    assert a.sh("cat precious/inner/file precious/inner/last") == "kept\nbye"
    assert "No master or node" in a.run("troupe", "reset", "--yes")


@pytest.mark.long
@pytest.mark.parametrize("damage", [
    "kill -9 $(pgrep -f 'troupe run$')",
    f"troupe stop; rm -r {DATA}/master {DATA}/node/config.yaml {DATA}/node/containerd/config.toml",
    f"troupe stop; mv {DATA} /var/lib/moved; cut -d' ' -f5 /proc/self/mountinfo | grep ^/var/lib/moved | sort -r "
    "| xargs umount; rm -r /var/lib/moved",
    None], ids=["killed", "files", "all data", "power cut"])
def test_half_is_gone_already(site, damage):
    a, before = installed(site)
    if damage:
        a.sh(damage)
    else:
        a.power_off()
        a.boot()
    a.run("troupe", "reset", "--yes")
    assert_as_before(a, before, apart_from=("setting",))  # their former values may be among what is gone
    assert a.sh("cat precious/inner/file") == "kept"
    a.run("troupe", "init")


@pytest.mark.long
def test_a_node_by_hand_on_a_containerd_that_is_not_its_own(site):
    master, node = site.machine("m"), site.machine("n")
    untouched = traces(master)
    master.spawn("master", "troupe", "master", "--new-cluster")  # in ~/.troupe
    master.sh(f"mkdir {DATA}; ln -s ~/.troupe {DATA}/master")  # for the harness
    master.wait_serving()
    node.path("/etc/theirs.toml").write_text("""version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/hello:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni.bin_dir = "/usr/lib/cni"
""")
    node.spawn("containerd", "containerd", "--config", "/etc/theirs.toml")
    for image in ("hello.tar", "busybox.tar"):
        node.bring_image(image)
        until(lambda name=image: node.run("ctr", "-n", "k8s.io", "images", "import", name), PATIENCE, "the import")
    node.sh("ctr -n k8s.io run -d --null-io docker.io/library/busybox:1.35 theirs sleep 1d")
    node.sh("mkdir -p /var/lib/mine/logs /var/log/pods/x_y_z; echo mine | tee /var/lib/mine/notes /var/lib/mine/logs/a")
    before = traces(node)
    line = master.run("troupe", "token", "create", "--print-join-command").split()
    node.spawn("node", *line, "--data-dir", "/var/lib/mine", "--set", "podLogsDir=/var/log/pods",
               "--set", "containerRuntimeEndpoint=unix:///run/containerd/containerd.sock")
    master.wait_ready("n")
    run_agent(master, node)

    assert "no master or node is in /var/lib;" in node.attempt("troupe", "--data-dir", "/var/lib", "reset", "-y").stderr
    node.path("/home/admin/admin.conf").write_text(master.path(f"{DATA}/master/kubeconfig").read_text())
    said = node.run("env", "KUBECONFIG=admin.conf", "troupe", "--data-dir", "/var/lib/mine/", "reset", "--yes")
    assert "/var/lib/mine/notes stays" in said
    assert master.get("nodes")["items"] == []
    assert node.run("ctr", "-n", "k8s.io", "containers", "list", "-q") == "theirs"
    assert_as_before(node, before, apart_from=("file /var/lib/containerd/", "file /run/containerd/", "file /run/netns",
                                               "mount /run/netns"))
    master.sh(f"rm -r {DATA}; troupe reset --yes")
    assert not master.path("/home/admin/.troupe").exists()
    assert_as_before(master, untouched)


@pytest.mark.long
def test_a_master_does_not_take_the_majority_along(site):
    a, b, c = machines = [site.machine(name) for name in "abc"]
    a.run("troupe", "init", "--no-node")
    for machine in machines[1:]:
        machine.sh(a.run("troupe", "token", "create", "--print-join", "--master") + " --no-node")
    until(lambda: a.run("troupe", "member", "list").count("voter") == 2, PATIENCE, "three masters vote")
    c.run("troupe", "stop")
    until(lambda: max(m["last_contact_ms"] or 10**6 for m in json.loads(a.run("troupe", "member", "list", "-o", "json"))
                      ["members"]) > 5000, PATIENCE, "c is missed")
    refused = a.attempt("troupe", "reset", "--yes")
    assert refused.returncode == 1 and "bring another one back" in refused.stderr and "--force" in refused.stderr
    a.kubectl("create", "configmap", "still")
    assert "The master c has left" in c.run("troupe", "reset", "--yes")
    a.run("troupe", "stop")  # the founder's settings name no other master
    assert "The master a has left" in a.run("troupe", "reset", "--yes")
    until(lambda: b.kubectl("delete", "configmap", "still"), PATIENCE, "b goes on alone")

    a.sh(b.run("troupe", "token", "create", "--print-join", "--master") + " --no-node")
    b.power_off()
    assert "troupe member remove a" in a.run("troupe", "reset", "--yes", "--force")
    assert not a.path(DATA).exists()


@pytest.mark.long
def test_a_deleted_node_comes_back_with_its_cordon(site):
    a = site.machine("a")
    a.run("troupe", "init", "--set", "nodeStatusUpdateFrequency=1s")

    def comes_back_cordoned():
        return until(lambda: a.get("node", "a"), PATIENCE, "the Node is back")["spec"].get("unschedulable", False)

    a.sh(f"export KUBECONFIG={DATA}/master/kubeconfig; kubectl cordon a; kubectl delete node a")
    assert comes_back_cordoned()
    until(a.path(f"{DATA}/node/cordoned").exists, PATIENCE, "the cordon is saved")
    a.run("troupe", "stop")
    a.start("master")
    a.wait_serving()
    a.kubectl("delete", "node", "a")
    a.run("troupe", "start")
    assert comes_back_cordoned()
    a.kubectl("uncordon", "a")
    until(lambda: not a.path(f"{DATA}/node/cordoned").exists(), PATIENCE, "the cordon is forgotten")
    a.kubectl("delete", "node", "a")
    assert not comes_back_cordoned()

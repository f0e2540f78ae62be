"""What masters and nodes are called, and that two machines never become one."""
import json
import subprocess

import pytest

from tests.harness import until
from tests.harness.site import DATA

pytestmark = pytest.mark.root
SIMULATED = ("--set", "runtime=simulated")


def processes(master):
    """Their names, by everything that lists processes."""
    status = json.loads(master.troupe("status", "-o", "json"))
    actors = json.loads(master.kubectl("get", "--raw", "/troupe/actors"))
    chaos = json.loads(master.kubectl("get", "--raw", "/troupe/chaos/processes"))
    return [sorted(row["name"] for row in status["masters"] + status["nodes"] if row["ready"]),
            sorted({actor["process"] for actor in status["actors"]}),
            sorted(process["name"] for process in actors["processes"]),
            sorted(process["name"] for process in chaos["processes"] if not process.get("silent"))]


def wait_for_processes(master, *names):
    until(lambda: processes(master) == [sorted(names)] * 4, 90, f"the processes are {names}")


def test_a_master_and_a_node_have_the_name_of_their_host(site):
    a, b = site.machine("a"), site.machine("b")
    a.found()
    a.join("node", a, *SIMULATED)
    b.join("node", a, *SIMULATED)
    a.wait_ready("a", "b")
    wait_for_processes(a, "a", "a_node", "b")
    assert a.troupe("kill", "a_node/network") == "killed a_node/network"
    until(lambda: "a " in a.kubectl("top", "node", "a"), 60, "the Node's figures")
    events = json.loads(a.kubectl("get", "--raw", "/troupe/trace?everywhere=1&limit=5000"))["events"]
    assert {event["process"] for event in events} == {"a", "a_node", "b"}

    b.join("master", a)
    wait_for_processes(a, "a", "a_node", "b", "b_node")
    wait_for_processes(b, "a", "a_node", "b", "b_node")
    a.troupe("member", "remove", "b")
    wait_for_processes(a, "a", "a_node", "b")
    assert b.processes["node"].poll() is None


def refusal(machine, role="node", code=None):
    """The log of a process that must end by itself, with a failure."""
    ended = machine.processes[role].wait(120)
    assert ended == code if code else ended != 0
    return machine.log(role)


def address_of(master, node):
    return master.get("node", node)["status"]["addresses"][0]["address"]


def claimed(master, node):
    return until(lambda: master.get("node", node)["metadata"]["annotations"]["troupe.io/machine"], 60, "the claim")


def copy_data(source, target, role):
    target.sh(f"mkdir -p {DATA}")
    subprocess.run(["cp", "-a", source.path(f"{DATA}/{role}"), target.path(DATA)], check=True)


@pytest.mark.long
def test_whole_host_names_and_the_longest_name(site):
    first, east, west = (site.machine(name) for name in ("M1.Example", "w1.east.example", "w1.west.example"))
    longest = ".".join(["a" * 63] * 4)[:253]
    first.found()
    east.join("node", first, *SIMULATED)
    west.join("node", first, *SIMULATED)
    first.sh("mkdir /tmp/static")
    first.path("/tmp/static/one.json").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Pod", "metadata": {"name": "one"},
        "spec": {"containers": [{"name": "one", "image": "busybox:1.35", "command": ["sh", "-c", "echo hi; sleep 1d"]}]}}))
    first.join("node", first, "--set", f"name={longest}", "--set", "staticPodPath=/tmp/static")
    first.wait_ready("w1.east.example", "w1.west.example", longest)
    first.load_images()
    wait_for_processes(first, "m1.example", "w1.east.example", "w1.west.example", longest)
    pod = until(lambda: first.get("pods")["items"][0]["metadata"]["name"], 60, "the mirror pod")
    until(lambda: first.kubectl("logs", pod) == "hi", 90, "the static pod runs")
    assert len(first.get("node", longest)["metadata"]["labels"]["kubernetes.io/hostname"]) <= 63
    assert first.get("lease", "-n", "kube-node-lease", longest)["spec"]["holderIdentity"] == longest
    assert first.get("events", "--field-selector", f"involvedObject.name={longest}")["items"]


@pytest.mark.parametrize("name", ["old_box", "localhost"])
def test_an_unusable_host_name_is_refused_before_anything_is_written(site, name):
    machine = site.machine(name)
    machine.start("master", "--new-cluster")
    machine.start("node", "--join", machine.address, "--token", "abcdef.0123456789abcdef",
                  "--ca-hash", "sha256:" + "0" * 64)
    for role in ("master", "node"):
        assert f'"{name}"' in refusal(machine, role) and "--set name=NAME" in machine.log(role)
    assert not machine.path(DATA).exists()


def test_another_machine_gets_a_name_only_after_the_node_is_deleted(site):
    master, old, new = site.machine("m1"), site.machine("n1"), site.machine("n1")
    master.found()
    old.join("node", master, *SIMULATED)
    before = claimed(master, "n1")
    old.power_off()
    until(lambda: not any(link["up"] for link in json.loads(master.kubectl("get", "--raw", "/troupe/status"))["links"]),
          60, "the link is down")
    new.join("node", master, *SIMULATED)
    assert "another machine's" in refusal(new) and "kubectl delete node n1" in new.log("node")
    assert not new.path(DATA).exists()

    master.kubectl("delete", "node", "n1")
    new.join("node", master, *SIMULATED)
    assert claimed(master, "n1") != before
    master.wait_ready("n1")
    new.stop("node")
    old.boot()
    old.start("node")
    assert "the Node n1 is another machine's now" in refusal(old, code=3)
    assert "The Node n1 stays" in old.run("troupe", "reset", "--yes")
    assert not old.path(DATA).exists() and not master.get("node", "n1")["spec"].get("unschedulable")
    assert address_of(master, "n1") == new.address


@pytest.mark.long
def test_a_copy_of_a_member_does_not_run(site):
    master, node, copy = site.machine("m1"), site.machine("n1"), site.machine("n1")
    master.found()
    node.join("node", master, *SIMULATED)
    before = claimed(master, "n1")
    for source, role in ((master, "master"), (node, "node")):
        copy_data(source, copy, role)
        copy.start(role)
        assert "comes from another machine" in refusal(copy, role, code=3)
        copy.sh(f"rm {DATA}/{role}/machine-ids")  # as if even the ids were the same
        copy.start(role)
    for role in ("master", "node"):
        assert "another machine is running as" in refusal(copy, role, code=3)
    assert claimed(master, "n1") == before

    node.power_off()  # now the copy is the machine, moved
    copy.start("node")
    until(lambda: claimed(master, "n1") != before, 60, "the copy has the Node")
    node.boot()
    node.start("node")
    assert "another machine is running as n1" in refusal(node, code=3)
    assert "The Node n1 stays" in node.run("troupe", "reset", "--yes")
    assert "The master m1 stays a member" in copy.troupe("reset", "--yes")

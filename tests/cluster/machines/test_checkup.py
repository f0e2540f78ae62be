"""What a master or node finds wrong with its machine reaches the log, the Node, events, status, metrics and why."""
import json

import pytest

from tests.harness import until
from tests.harness.site import DATA, PATIENCE

pytestmark = pytest.mark.root
OFTEN = ("--set", "checkupPeriod=300ms")
SIMULATED = ("--set", "runtime=simulated")


def events(master, reason):
    return [e for e in master.get("events", "-A")["items"] if e["reason"] == reason]


def findings(master, role):
    status = json.loads(master.troupe("status", "-o", "json"))
    return {f["reason"]: f for row in status[role + "s"] for f in row["findings"]}


def pair(site, *of_node):
    master, node = site.machine("m1"), site.machine("n1")
    master.found(*OFTEN)
    node.join("node", master, *OFTEN, *of_node)
    master.wait_ready("n1")
    return master, node


def test_an_unfit_node_says_so_everywhere_until_it_is_fixed(site):
    master, node = pair(site)
    assert master.condition("n1", "MachineProblem")["status"] == "False"
    ready = master.condition("n1")
    node.stop("node")
    node.start("node", *OFTEN)
    until(lambda: findings(master, "node") == {} and master.troupe("kill", "n1/checkup"), PATIENCE, "it runs again")
    assert master.condition("n1")["lastTransitionTime"] == ready["lastTransitionTime"]

    shim = node.sh("command -v containerd-shim-runc-v2")
    node.run("mount", "--bind", "/dev/null", shim)
    until(lambda: master.condition("n1")["status"] == "False", PATIENCE, "the Node is not Ready")
    problem = master.condition("n1", "MachineProblem")
    assert (problem["status"], problem["reason"]) == ("True", "RuntimeIncomplete")
    assert "containerd-shim-runc-v2; fix: apt-get install" in problem["message"]
    assert node.log("node").count("problem: RuntimeIncomplete") == 1
    event, = until(lambda: events(master, "RuntimeIncomplete"), PATIENCE, "the event")
    assert (event["type"], event["involvedObject"]["kind"]) == ("Warning", "Node")
    assert "RuntimeIncomplete" in master.kubectl("describe", "node", "n1").partition("Events:")[2]
    assert "UNFIT node n1: RuntimeIncomplete" in master.troupe("status")
    assert 'troupe_finding{reason="RuntimeIncomplete",severity="unfit"} 1' in master.kubectl(
        "get", "--raw", "/api/v1/nodes/n1/proxy/metrics")
    assert "on n1: apt-get install" in master.troupe("why", "node/n1")
    master.kubectl("run", "waits", "--image=busybox:1.35")
    until(lambda: "on n1: apt-get install" in master.troupe("why", "pod/waits"), PATIENCE, "why names the fix")

    unready = master.condition("n1")
    node.stop("node")
    node.start("node", *OFTEN)
    until(lambda: len(events(master, "RuntimeIncomplete")) == 2, PATIENCE, "it is found again")
    assert master.condition("n1")["lastTransitionTime"] == unready["lastTransitionTime"]

    node.run("umount", shim)
    master.wait_ready("n1")
    assert master.condition("n1", "MachineProblem")["status"] == "False"
    assert "resolved: RuntimeIncomplete" in node.log("node")
    until(lambda: events(master, "RuntimeIncompleteResolved"), PATIENCE, "the event of its end")


def test_what_is_found_without_a_master_is_told_later(site):
    master, node = pair(site, *SIMULATED)
    master.stop("master")
    node.run("hostname", "other")
    until(lambda: "problem: HostNameChanged" in node.log("node"), PATIENCE, "the line in the log")
    node.run("rm", f"{DATA}/node/host-name")
    until(lambda: "resolved: HostNameChanged" in node.log("node"), PATIENCE, "the fix works")
    master.start("master", *OFTEN)
    until(lambda: events(master, "HostNameChanged") and events(master, "HostNameChangedResolved"), PATIENCE,
          "both events")

    node.stop("node")
    node.start("node", *OFTEN, "--set", "linkDeadAfter=3s", "--set", "clusterDomain=other.local")
    until(lambda: master.condition("n1", "MachineProblem")["message"].count("SettingDiffers") == 2, PATIENCE,
          "both settings are found")
    assert "linkDeadAfter is 3s here, but 1s on the masters" in master.troupe("why", "node/n1")
    master.wait_ready("n1")


def test_a_master_tells_of_itself_and_on_the_node_of_its_name(site):
    master = site.machine("m1")
    master.found(*OFTEN, "--set", "snapshotEntries=555")
    event, = until(lambda: events(master, "SettingHasNoEffect"), PATIENCE, "the event")
    assert event["involvedObject"] == {"kind": "Master", "name": "m1"}
    assert "PROBLEM master m1: SettingHasNoEffect: the setting snapshotEntries" in master.troupe("status")
    assert "troupe_findings 1" in master.kubectl("get", "--raw", "/metrics")

    master.apply({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "m1"}})
    master.sh(f"sed -i s/555/100000/ {DATA}/master/config.yaml")
    event, = until(lambda: events(master, "SettingsNotInEffect"), PATIENCE, "the edit is found")
    assert event["involvedObject"]["kind"] == "Node"
    until(lambda: "snapshotEntries; fix: restart" in master.condition("m1", "MasterProblem")["message"], PATIENCE,
          "the condition")
    master.stop("master")
    master.start("master", *OFTEN)
    until(lambda: master.condition("m1", "MasterProblem")["status"] == "False", PATIENCE, "the condition ends")
    master.sh(f"echo 'noSuchKey: 1' >>{DATA}/master/config.yaml")
    until(lambda: list(findings(master, "master")) == ["SettingsUnreadable"], PATIENCE, "the mistake is found")


@pytest.mark.long
def test_a_check_that_hangs_is_a_finding_and_holds_nothing_up(site):
    master = site.machine("m1")
    master.found(*OFTEN)
    master.sh(f"cd {DATA}/master; mv config.yaml kept; mkfifo config.yaml")
    until(lambda: "problem: CheckHangs: the check settings" in master.log("master"), PATIENCE, "the finding")
    master.run("hostname", "other")
    until(lambda: events(master, "HostNameChanged"), PATIENCE, "the other checks go on")
    assert master.stop("master") == 0

"""What masters and nodes are called, and that two machines never become one."""
import json

import pytest

from tests.harness import until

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
    b.join("node", a, *SIMULATED, "--set", "balancerAddress=")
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

"""The machines of the fixture `site` share nothing, run pods, and keep their files through a power cut."""
import pytest

from tests.harness import until

pytestmark = pytest.mark.root


def test_machines_run_a_pod_and_keep_their_files(site):
    master, node = site.machine("m1"), site.machine("n1")
    master.sh("echo mine >/etc/mine")
    assert not node.path("/etc/mine").exists()
    master.found()
    node.join("node", master)
    master.wait_ready("n1")
    node.load_images()
    master.kubectl("run", "one", "--image=busybox:1.35", "--", "sleep", "1d")
    until(lambda: master.kubectl("exec", "one", "--", "hostname") == "one", 60, "the pod runs")
    master.power_off()
    master.boot()
    master.start("master")
    master.wait_serving()
    assert master.sh("cat /etc/mine") == "mine"
    assert master.get("pod", "one")["spec"]["nodeName"] == "n1"
    assert node.stop("node") == 0

"""Claims that are directories of a node: their use, their size, their modes, and the class of k3s."""
import json

import pytest

from claiming import claim, pod
from tests.harness import until
from tests.harness.node import OneNode
from tests.harness.site import DATA, PATIENCE

pytestmark = pytest.mark.root
SMALL = {"requests": {"storage": "1Mi"}}


def start(site, *settings):
    """The node has a disk of 400 MiB."""
    c = OneNode(site)
    c.node.sh(f"mkdir -p {DATA}/node; mount -t tmpfs -o size=400m,mode=700 disk {DATA}/node")
    c.join("checkupPeriod=1s", "nodeStatusUpdateFrequency=1s", *settings)
    c.node.load_images()
    return c


def page(c, path):
    return c.master.kubectl("get", "--raw", f"/api/v1/nodes/n1/proxy/{path}")


def why(c, what):
    return c.master.run("troupe", "why", what, "--kubeconfig", f"{DATA}/master/kubeconfig")


def test_claims_are_measured_keep_their_modes_and_are_named_when_they_fill_the_disk(site):
    c = start(site, "evictionHard=nodefs.available=250Mi")
    database = pod("database", "rows", securityContext={"runAsUser": 999, "fsGroup": 999})
    c.master.apply(claim("data", resources=SMALL), pod("writer", "data", priorityClassName="system-node-critical"),
                   claim("rows"), database, claim("k3s", storageClassName="local-path"), pod("k3s", "k3s"))
    c.reaches("database")
    c.sh("database", "umask 077; mkdir /d/pgdata; touch /d/pgdata/table /d/key; chmod g-s /d/pgdata")
    c.master.kubectl("delete", "pod", "database")
    c.master.apply(database)

    uid = c.reaches("writer")["metadata"]["uid"]
    c.sh("writer", "head -c 3145728 /dev/zero >/d/file")
    c.told("data", "ClaimOverSize: The claim default/data uses")
    assert "uses more than its 1Mi" in why(c, "pvc/data")
    until(lambda: "default/data (1Mi)" in c.master.condition("n1", "MachineProblem")["message"], PATIENCE, "a finding")
    labels = '{namespace="default",persistentvolumeclaim="data"}'
    until(lambda: f"kubelet_volume_stats_used_bytes{labels} {3 << 20}\n" in page(c, "metrics") + "\n", PATIENCE, "metrics")
    [volume] = next(p for p in json.loads(page(c, "stats/summary"))["pods"] if p["podRef"]["uid"] == uid)["volume"]
    assert volume.items() >= {"name": "d", "pvcRef": {"name": "data", "namespace": "default"}, "usedBytes": 3 << 20,
                              "capacityBytes": 1 << 20, "availableBytes": 0, "inodesUsed": 3}.items()
    c.patch("pvc/data", '{"spec": {"resources": {"requests": {"storage": "10Mi"}}}}')
    c.told("data", "ClaimWithinSize")
    until(lambda: "is bound to volume" in why(c, "pvc/data"), PATIENCE, "nothing is wrong with it")

    c.reaches("database")
    assert c.sh("database", "stat -c %a /d/pgdata /d/pgdata/table /d/key").split() == ["700", "600", "600"]
    c.reaches("k3s")
    assert "annotations" not in c.master.get("storageclass", "local-path")["metadata"], "it is not the default"

    c.sh("writer", "head -c 209715200 /dev/zero >/d/file")
    assert "The claim default/data uses" in c.reaches("database", "Failed")["status"]["message"]
    c.told("data", "ClaimFillsDisk: The disk of n1 is nearly full")
    assert "default/data" in c.told("n1", "ClaimFillsDisk")

"""A CSI driver (tests/e2e/csi_driver.py) that refuses calls, and where its volumes are mounted."""
import json
import subprocess

import pytest

from claiming import claim, pod, thing, volume
from tests.harness import ROOT, TROUPE, packages, until
from tests.harness.node import OneNode
from tests.harness.site import DATA, PATIENCE

pytestmark = pytest.mark.root
DRIVER = "files.example.com"
KUBELET = "/var/lib/kubelet"


def start(site, program=TROUPE):
    c = OneNode(site, program=program)
    c.node.sh(f"mkdir -p {DATA}/node/kubelet /store; ln -sT {DATA}/node/kubelet {KUBELET}")
    c.join("syncFrequency=1s", "volumeSyncFrequency=500ms")
    subprocess.run(["protoc", f"--python_out={c.node.path('/store')}", "csi.proto", "registration.proto"],
                   cwd=f"{ROOT}/runtime/csi", check=True)
    c.node.spawn("driver", "env", "PYTHONPATH=/store", "/usr/bin/python3", f"{ROOT}/tests/e2e/csi_driver.py", "n1")
    c.node.load_images()
    c.master.apply(thing("Secret", "key", stringData={"key": "open"}),
                   thing("CSIDriver", DRIVER, spec={"podInfoOnMount": True, "requiresRepublish": True,
                                                    "tokenRequests": [{"audience": "vault"}]}))
    return c


def provide(c, name, **spec):
    """The claim NAME with the volume pv-NAME."""
    c.node.path(f"/store/{name}").mkdir()
    source = {"driver": DRIVER, "volumeHandle": name, "fsType": "ext4",
              "nodeStageSecretRef": {"namespace": "default", "name": "key"}}
    c.master.apply(volume(f"pv-{name}", csi=source, **spec), claim(name, storageClassName="", volumeName=f"pv-{name}"))


def attach(c):
    [asked] = until(lambda: c.master.get("volumeattachments")["items"], PATIENCE, "an attachment is asked for")
    c.patch(f"volumeattachment/{asked['metadata']['name']}",
            '{"status": {"attached": true, "attachmentMetadata": {"attached-to": "n1"}}}', "--subresource=status")
    return asked["metadata"]["name"]


def count(c, file, call):
    return c.node.path(f"/store/{file}").read_text().count(call)


def mounts(c):
    return sorted(at[at.index("kubelet/"):] for at in c.node.sh("findmnt -rno TARGET").split() if "kubelet/" in at)


def is_clean(c):
    return not mounts(c) and not c.node.sh(f"find {KUBELET}/pods/ -mindepth 1; find {KUBELET}/ -name vol_data.json")


def test_refused_calls_are_not_repeated_and_paths_are_those_of_kubernetes(site):
    c = start(site)
    c.node.path("/store/refuse.NodeStageVolume").write_text("INVALID_ARGUMENT")
    c.node.path("/store/refuse.NodeExpandVolume").write_text("FAILED_PRECONDITION")
    provide(c, "data", accessModes=["ReadOnlyMany", "ReadWriteOnce"])
    until(lambda: c.master.get("pvc", "data")["status"]["phase"] == "Bound", PATIENCE, "it is bound")
    c.patch("pv/pv-data", '{"spec": {"capacity": {"storage": "2Gi"}}}')
    c.patch("pvc/data", '{"status": {"conditions": [{"type": "FileSystemResizePending", "status": "True"}]}}',
            "--subresource=status")
    app = pod("app", "data", securityContext={"fsGroup": 2000})
    c.master.apply(app)
    attachment = attach(c)

    def tries():
        events = c.master.get("events", "--field-selector=reason=FailedMount")["items"]
        return sum(one["count"] for one in events if "the driver says no (CSI forbids" in one["message"])
    until(lambda: tries() >= 2, PATIENCE, "the pod has tried again")
    assert count(c, "refused", "NodeStageVolume") == 1
    c.node.path("/store/refuse.NodeStageVolume").unlink()
    c.master.apply(thing("Secret", "key", stringData={"key": "open", "other": "arguments"}))

    uid = c.reaches("app")["metadata"]["uid"]
    c.told("app", "VolumeResizeFailed")
    until(lambda: count(c, "calls", "NodePublishVolume") >= 4, PATIENCE, "the volume was looked after again")
    assert count(c, "refused", "NodeExpandVolume") == 1
    status = c.master.get("pvc", "data")["status"]
    assert [one["type"] for one in status["conditions"]] == ["FileSystemResizePending", "NodeResizeError"]

    place = f"pods/{uid}/volumes/kubernetes.io~csi/pv-data"
    assert f"kubelet/{place}/mount" in mounts(c)
    assert json.loads(c.node.run("cat", f"{KUBELET}/{place}/vol_data.json")) == {
        "specVolID": "pv-data", "volumeHandle": "data", "driverName": DRIVER, "nodeName": "n1",
        "attachmentID": attachment, "volumeLifecycleMode": "Persistent"}
    assert c.sh("app", "stat -c %g /d") == "2000"

    c.node.path("/store/refuse.NodeExpandVolume").unlink()
    c.master.kubectl("delete", "pod", "app")
    until(lambda: is_clean(c) and not c.master.get("volumeattachments")["items"], PATIENCE, "nothing is left")
    c.master.apply(app)
    attach(c)
    until(lambda: c.master.get("pvc", "data")["status"]["capacity"] == {"storage": "2Gi"}, PATIENCE, "it grows now")
    assert "conditions" not in c.master.get("pvc", "data")["status"]


@pytest.mark.long
def test_mounts_last_through_an_upgrade_and_a_downgrade(site):
    def change_to(program):
        c.node.stop("node")
        c.node.install(program)
        before = count(c, "calls", "NodePublishVolume")
        c.node.start("node", "--set", "syncFrequency=1s", "--set", "volumeSyncFrequency=500ms")
        until(lambda: count(c, "calls", "NodePublishVolume") > before, PATIENCE, "it has taken the mounts over")

    c = start(site, packages.released_program())
    provide(c, "data")
    c.master.apply(pod("old", "data"))
    attach(c)
    c.reaches("old")
    c.sh("old", "echo kept >/d/row")
    before = mounts(c)
    change_to(TROUPE)
    assert mounts(c) == before
    c.master.apply(pod("new", "data"))
    uid = c.reaches("new")["metadata"]["uid"]
    assert set(mounts(c)) - set(before) == {f"kubelet/pods/{uid}/volumes/kubernetes.io~csi/pv-data/mount"}
    assert c.sh("old", "cat /d/row") == c.sh("new", "cat /d/row") == "kept"
    assert c.master.get("pod", "old")["status"]["containerStatuses"][0]["restartCount"] == 0
    old = c.master.get("pod", "old")["metadata"]["uid"]
    c.master.kubectl("delete", "pod", "old")
    until(lambda: old not in c.node.run("ls", f"{KUBELET}/pods/"), PATIENCE, "the old place is gone")

    change_to(packages.released_program())
    assert c.sh("new", "cat /d/row") == "kept"
    c.master.kubectl("delete", "pod", "new")
    until(lambda: not mounts(c), PATIENCE, "the released version unmounts it")

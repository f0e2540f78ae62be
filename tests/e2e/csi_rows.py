"""A CSI driver in pods (csi_driver.py, run by the machine's Python). The test plays its provisioner, attacher and resizer."""
import json
import os
import shutil
import stat
import subprocess
from pathlib import Path
from typing import Any, Callable

from claiming import PATIENCE, Storing, Tree, claim, on, pod, thing, volume
from cluster import ROOT, expect, until
from strangers import Api, trusting_none

DRIVER = "files.example.com"


class CsiRows:
    def __init__(self, c: Storing) -> None:
        self.c, self.store = c, Path(c.path("store"))

    def rows(self) -> list[tuple[str, Callable[[], Any]]]:
        return [("CSI: a driver registers", self.registers), ("CSI: made, attached, staged, published, grown", self.mounted),
                ("CSI: a volume moves only when its node has let go", self.moves), ("CSI: a volume within a pod", self.inline),
                ("CSI: a block device", self.block)]

    def calls(self, call: str) -> list[Tree]:
        return [one for one in map(json.loads, (self.store / "calls").read_text().split("\n")[:-1]) if one["call"] == call]

    def plugin(self, node: str) -> Tree:
        paths = {"/store": str(self.store), **{p: p for p in ("/usr", "/lib", "/lib64", "/var/lib/kubelet") if os.path.exists(p)}}
        mounts = [{"name": f"v{i}", "mountPath": p, "readOnly": p.startswith(("/usr", "/lib"))} for i, p in enumerate(paths)]
        mounts[-1]["mountPropagation"] = "Bidirectional"
        main = {"name": "main", "image": "busybox:1.35", "command": ["/usr/bin/python3", "/store/csi_driver.py", node],
                "securityContext": {"privileged": True}, "volumeMounts": mounts}
        return thing("Pod", f"driver-{node}", spec={"nodeName": node, "containers": [main],
                                                    "volumes": [{"name": f"v{i}", "hostPath": {"path": p}} for i, p in enumerate(paths.values())]})

    def provision(self, name: str, **spec: Any) -> None:
        c = self.c
        until(lambda: c.look(f"pvc/{name}")["metadata"]["annotations"]["volume.kubernetes.io/storage-provisioner"] == DRIVER, PATIENCE, "it is asked for")
        (self.store / name).mkdir()
        c.create(volume(name, storageClassName="files", claimRef={k: c.look(f"pvc/{name}")["metadata"][k] for k in ("namespace", "name", "uid")},
                        csi={"driver": DRIVER, "volumeHandle": name, "nodeStageSecretRef": {"namespace": "default", "name": "key"}}, **spec))

    def attach(self, name: str, node: str) -> None:
        wanted = {"attacher": DRIVER, "nodeName": node, "source": {"persistentVolumeName": name}}
        asked = until(lambda: [a for a in self.c.look("attachment")["items"] if a["spec"] == wanted], PATIENCE, f"{name} is to be attached to {node}")
        self.c.change("volumeattachment/" + asked[0]["metadata"]["name"], {"status": {"attached": True, "attachmentMetadata": {"attached-to": node}}},
                      "--subresource=status")

    def registers(self) -> None:
        c = self.c
        self.store.mkdir()
        shutil.copy(os.path.join(ROOT, "tests/e2e/csi_driver.py"), self.store)
        subprocess.run(["protoc", f"--python_out={self.store}", "csi.proto", "registration.proto"], cwd=os.path.join(ROOT, "runtime/csi"), check=True)
        c.create(self.plugin("node-1"), self.plugin("node-2"), thing("Secret", "key", stringData={"key": "open"}),
                 thing("StorageClass", "files", provisioner=DRIVER, volumeBindingMode="WaitForFirstConsumer", allowVolumeExpansion=True),
                 thing("CSIDriver", DRIVER, spec={"podInfoOnMount": True, "volumeLifecycleModes": ["Persistent", "Ephemeral"], "tokenRequests": [{"audience": "vault"}]}))
        for node in ("node-1", "node-2"):
            listed = until(lambda: c.look(f"csinode/{node}")["spec"]["drivers"], PATIENCE, f"{node} lists the driver")
            expect(listed == [{"name": DRIVER, "nodeID": f"id-{node}", "topologyKeys": [f"{DRIVER}/rack"], "allocatable": {"count": 1}}], listed)
            expect(c.look(f"node/{node}")["metadata"]["labels"][f"{DRIVER}/rack"] == "a", "the node has its topology")

    def mounted(self) -> None:
        c = self.c
        c.create(claim("files", storageClassName="files"), pod("one", "files", **on("node-1")), pod("two", "files", **on("node-1")))
        self.provision("files", mountOptions=["noatime"])
        self.attach("files", "node-1")
        c.reaches("pod/one")
        c.reaches("pod/two")
        c.sh("one", "echo kept >/part/row")
        expect((self.store / "files/part/row").exists(), "it writes to the driver's files")
        other = Api(c, trusting_none(c.path("node-2", "pki", "node.crt"), c.path("node-2", "pki", "node.key")))
        expect(other.ask("GET", "/api/v1/namespaces/default/secrets/key")[0] == 403, "only its node reads the volume's Secret")
        how = self.calls("NodePublishVolume")[0]["volumeCapability"]
        expect(how["mount"] == {"mountFlags": ["noatime"]}, how)
        c.create(claim("extra", storageClassName="files"), pod("extra", "extra", **on("node-1")))
        c.is_told("extra", "1 node(s) exceed max volume count")
        c.kubectl("delete", "pod/extra", "pod/two")
        expect(not self.calls("NodeUnstageVolume"), "it stays staged for the other pod")
        c.change("pvc/files", {"spec": {"resources": {"requests": {"storage": "2Gi"}}}})
        c.change("pv/files", {"spec": {"capacity": {"storage": "2Gi"}}})
        c.change("pvc/files", {"status": {"conditions": [{"type": "FileSystemResizePending", "status": "True"}]}}, "--subresource=status")
        until(lambda: c.look("pvc/files")["status"]["capacity"] == {"storage": "2Gi"}, PATIENCE, "it grows while it is in use")
        expect(self.calls("NodeExpandVolume")[0]["capacityRange"] == {"requiredBytes": str(2 << 30)}, "by the driver")

    def moves(self) -> None:
        c = self.c
        (self.store / "stuck").touch()
        c.kubectl("delete", "pod/one", "--force")
        c.create(pod("moved", "files", **on("node-2")))
        c.is_told("one", "the disk does not answer")
        c.is_told("moved", "Multi-Attach error")
        c.troupe("kill", "node-1/kubelet/disks/mounter")
        expect([a["spec"]["nodeName"] for a in c.look("attachment")["items"]] == ["node-1"], "it stays where it is mounted")
        (self.store / "stuck").unlink()
        self.attach("files", "node-2")
        expect({one["node"] for one in self.calls("NodeUnstageVolume")} == {"node-1"}, "it was unstaged before")
        c.reaches("pod/moved")
        expect(c.sh("moved", "cat /part/row") == "kept", "its data came along")

    def inline(self) -> None:
        c = self.c
        brief = pod("brief", {"csi": {"driver": DRIVER, "volumeAttributes": {"csi.storage.k8s.io/pod.name": "another"}}}, restartPolicy="Never")
        brief["spec"]["containers"][0]["command"] = ["touch", "/d/row"]
        c.create(brief)
        c.reaches("pod/brief", "Succeeded")
        asked = self.calls("NodePublishVolume")[-1]
        expect((self.store / asked["volumeId"] / "row").exists() and asked["volumeContext"]["csi.storage.k8s.io/pod.name"] == "brief", "it was the pod's")
        expect(json.loads(asked["volumeContext"]["csi.storage.k8s.io/serviceAccount.tokens"])["vault"]["token"], "the driver got its token")
        until(lambda: self.calls("NodeUnpublishVolume")[-1]["volumeId"] == asked["volumeId"], PATIENCE, "a pod that has ended lets go")

    def block(self) -> str:
        c = self.c
        image = self.store / "image"
        image.write_bytes(b"blocks".ljust(1 << 20, b"\0"))
        loop = subprocess.run(["losetup", "--find", "--show", image], capture_output=True, text=True).stdout.strip()
        if not loop:
            return "skipped: this machine gives no loop device"
        try:
            raw = pod("raw", "raw", **on("node-1"))
            raw["spec"]["containers"][0].update(volumeMounts=[], volumeDevices=[{"name": "d", "devicePath": "/dev/raw"}])
            c.create(claim("raw", storageClassName="files", volumeMode="Block"), raw)
            self.provision("raw", volumeMode="Block")
            os.mknod(self.store / "raw/device", stat.S_IFBLK | 0o600, os.stat(loop).st_rdev)
            self.attach("raw", "node-1")
            c.reaches("pod/raw")
            expect(c.sh("raw", "head -c 6 /dev/raw") == "blocks", "the pod reads the device")
            c.kubectl("delete", "pod/raw")
        finally:
            subprocess.run(["losetup", "--detach", loop], check=True)
        return ""

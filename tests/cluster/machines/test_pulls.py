"""Pulls from a registry that hangs or is slow."""
import hashlib
import http.server
import json
import os
import select
import threading

import pytest

from claiming import thing
from pod_rows.registry import OCI, layer, pack_image
from tests.harness import packages, until
from tests.harness.node import OneNode
from tests.harness.site import LAN, PATIENCE

pytestmark = pytest.mark.root
DEADLINE = 3  # seconds
TICK = 0.05  # seconds between the pieces of a slow answer
OWN_SOCKET = "/run/troupe/containerd/containerd.sock"


class Blob:
    def __init__(self, kind, data):
        self.kind, self.data, self.digest = OCI + kind, data, "sha256:" + hashlib.sha256(data).hexdigest()
        self.pace = None  # bytes for each tick; 0: it hangs; None: at once
        self.asked = self.open = self.ticks = 0

    def described(self):
        return {"mediaType": self.kind, "digest": self.digest, "size": len(self.data)}


class Answer(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        blob = self.server.blobs[self.path.rsplit("/", 1)[1]]
        blob.asked += 1
        blob.open += 1
        try:
            self.send(blob)
        except OSError:
            self.close_connection = True
        finally:
            blob.open -= 1

    do_HEAD = do_GET

    def send(self, blob):
        if blob.pace == 0:  # this request hangs for good, whatever becomes of the later ones
            self.connection.recv(1)
            raise ConnectionError
        self.send_response(200)
        self.send_header("Content-Type", blob.kind)
        self.send_header("Content-Length", str(len(blob.data)))
        self.send_header("Docker-Content-Digest", blob.digest)
        self.end_headers()
        left = memoryview(blob.data if self.command == "GET" else b"")
        while left:
            piece = blob.pace or len(left)
            self.wfile.write(left[:piece])
            left = left[piece:]
            blob.ticks += 1
            if left and select.select([self.connection], [], [], TICK)[0]:
                raise ConnectionError

    def log_message(self, *_):
        pass


class Registry(http.server.ThreadingHTTPServer):
    """On the router of the machines' network."""

    def __init__(self):
        super().__init__((LAN.replace("0/24", "1"), 0), Answer, bind_and_activate=False)
        self.socket.bind(self.server_address)  # without a look-up of its name
        self.server_activate()
        self.name, self.blobs = "%s:%d" % self.socket.getsockname(), {}

    def layer(self, size, pace):
        made = Blob("layer.v1.tar", layer({"/id": os.urandom(8), "/large": bytes(size)}))
        made.pace = pace
        return made

    def pod(self, name, *layers):
        """A pod with an image of its own. The manifest is `blobs[name]`."""
        config = Blob("config.v1+json", json.dumps({
            "architecture": pack_image.ARCHITECTURES[os.uname().machine], "os": "linux", "config": {"Cmd": [name]},
            "rootfs": {"type": "layers", "diff_ids": [one.digest for one in layers]}}).encode())
        self.blobs[name] = Blob("manifest.v1+json", json.dumps({
            "schemaVersion": 2, "mediaType": OCI + "manifest.v1+json", "config": config.described(),
            "layers": [one.described() for one in layers]}).encode())
        self.blobs.update({one.digest: one for one in (self.blobs[name], config, *layers)})
        return thing("Pod", name, spec={"containers": [{"name": "main", "image": f"{self.name}/app:{name}"}]})


def start_containerd(node):
    """With its defaults, as a service of the machine."""
    config = node.run("containerd", "config", "default")
    for old, new in {"restrict_oom_score_adj = false": "restrict_oom_score_adj = true", "/opt/cni/bin": "/usr/lib/cni",
                     'config_path = ""': 'config_path = "/etc/containerd/certs.d"'}.items():
        config = config.replace(old, new)
    node.path("/etc/given.toml").write_text(config)
    node.spawn("containerd", "containerd", "--config", "/etc/given.toml")
    pause = node.upload(os.path.join(os.path.dirname(packages.TROUPE), "runtime/image/pause.tar"))
    until(lambda: node.run("ctr", "-n", "k8s.io", "images", "import", pause), PATIENCE, "it has the pause image")
    return "/run/containerd/containerd.sock"


@pytest.fixture(params=["own", pytest.param("given", marks=pytest.mark.long),
                        pytest.param("debian-13", marks=pytest.mark.long)])
def stage(request, site):
    if request.param == "debian-13":  # containerd 1.7
        c = OneNode(site, packages.system(13), program=None)
        c.node.run("tar", "-C", "/opt", "-xzf", c.node.upload(packages.archive()))
        c.node.run("ln", "-s", "/opt/troupe/bin/troupe", "/usr/local/bin/")
    else:
        c = OneNode(site)
    with Registry() as registry:
        threading.Thread(target=registry.serve_forever, args=(TICK,), daemon=True).start()
        try:
            hosts = c.node.path(f"/etc/containerd/certs.d/{registry.name}/hosts.toml")
            hosts.parent.mkdir(parents=True)
            hosts.write_text(f'server = "http://{registry.name}"\n[host."http://{registry.name}"]\n')
            given = request.param == "given" and start_containerd(c.node)
            c.join(f"imagePullProgressDeadline={DEADLINE}s", *([f"containerRuntimeEndpoint={given}"] if given else []))
            yield c, registry, given or OWN_SOCKET
        finally:
            registry.shutdown()


def test_only_a_stalled_or_unwanted_pull_is_given_up(stage):
    c, registry, socket = stage
    stuck, steady = registry.layer(1000, pace=0), registry.layer(100 << 20, pace=80 << 10)
    pods = [registry.pod("stuck", stuck), registry.pod("steady", steady), registry.pod("mute", registry.layer(1, None))]
    registry.blobs["mute"].pace = 0
    c.master.apply(*pods)
    for name in ("stuck", "mute"):
        c.told(name, f"sent nothing for {DEADLINE}s (imagePullProgressDeadline)")
    assert steady.open == 1, "the progress of one pull does not keep another alive"
    stuck.pace = steady.pace = registry.blobs["mute"].pace = None

    # Far less than containerd writes at once; the second image waits for the same layer.
    trickle = registry.layer(1 << 20, pace=100)
    c.master.apply(registry.pod("trickle", trickle), registry.pod("behind", trickle))
    until(lambda: trickle.ticks > 3 * DEADLINE / TICK, PATIENCE, "three deadlines have passed")
    for name in ("stuck", "mute"):
        c.told(name, "Successfully pulled")
    assert stuck.asked > 1 and stuck.open == 0

    deleted, changed = registry.layer(1 << 20, pace=10), registry.layer(1 << 20, pace=10)
    c.master.apply(registry.pod("deleted", deleted), registry.pod("changed", changed))
    until(lambda: deleted.open and changed.open, PATIENCE, "both are pulled")
    c.master.kubectl("delete", "pod", "deleted", "--wait=false")
    c.master.kubectl("set", "image", "pod/changed", f"main={registry.name}/app:stuck")
    until(lambda: not deleted.open and not changed.open, PATIENCE, "their pulls end")

    trickle.pace = None
    for name in ("steady", "trickle", "behind"):
        c.told(name, "Successfully pulled")
        assert not [one for one in c.events(name) if "Failed to pull" in one]
    assert steady.asked == trickle.asked == 1
    until(lambda: "troupe" not in c.node.run("ctr", "-a", socket, "-n", "k8s.io", "leases", "list"), PATIENCE,
          "no lease is left")

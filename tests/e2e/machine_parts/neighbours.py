"""The node and the programs around it: a device plugin, a server of manifests, the login manager."""
import json
import os
import shutil
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from unittest import mock

from claiming import PATIENCE, Tree, thing
from cluster import ROOT, TROUPE, expect, until
from machine_parts.stage import BUS, HERE, NODE, Stage, pod

ZERO = "example.com/zero"
PYTHON = "/usr/bin/python3"  # the one with Debian's packages


class Manifests(BaseHTTPRequestHandler):
    answer = (200, "")

    def do_GET(self) -> None:
        code, body = self.answer if (self.path, self.headers["X-Key"]) == ("/pods/?of=box", "open") else (403, "")
        self.send_response_only(code)
        self.end_headers()
        self.wfile.write(body.encode())


def prepare(c: Stage) -> None:
    server = HTTPServer(("127.0.0.1", 0), Manifests)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    Path("/run/manifests").mkdir()
    c.flags += ["--config" if c.given else "--pod-manifest-path", "/run/manifests", "--file-check-frequency=1h", "--fail-swap-on=false",
                f"--manifest-url=http://127.0.0.1:{server.server_port}/pods/?of=box", "--http-check-frequency=200ms"]
    c.sets += ["staticPodURLHeader=X-Key=open", "shutdownGracePeriodByPodPriority=0=1s,100=1000s,2000000000=1000s"]


def says(file: str, words: str) -> None:
    def holds() -> bool:
        seen = Path("/run/out", file).read_text().split()
        expect(seen == words.split(), seen)
        return True
    until(holds, PATIENCE, f"{file} says {words}")


def devices(c: Stage) -> None:
    """a plugin's devices are counted and given to one pod each, also after the node's restart"""
    def counted(*wanted: str) -> None:
        until(lambda: (c.node()["capacity"][ZERO], c.node()["allocatable"][ZERO]) == wanted, PATIENCE, f"the Node has {wanted}")

    def user(name: str) -> Tree:
        script = f"test -c /dev/zero-$ZEROS -a -e /zeros/a -a -e /out/prepared-$ZEROS && echo $ZEROS >/out/{name}"
        return pod(name, script, {"limits": {ZERO: 1}}, nodeName="")
    zeros = Path("/run/zeros")
    zeros.mkdir()
    for name, health in {"a": "Healthy", "b": "Healthy", "c": "Unhealthy"}.items():
        (zeros / name).write_text(health)
    subprocess.run(["protoc", "--python_out=/run", "device_plugin.proto"], cwd=Path(ROOT, "runtime/devices"), check=True)
    c.start("plugin", PYTHON, str(HERE / "plugin.py"), PYTHONPATH="/run")
    counted("3", "2")
    expect(Path(c.path("plugin", "log")).read_text().count("INVALID_ARGUMENT") == 2, "another version and a name without a domain are refused")
    c.run(user("one"))
    says("one", "b")
    c.kill("node")
    (zeros / "d").write_text("Unhealthy")
    c.start_node()
    counted("4", "2")
    c.run(user("two"))
    says("two", "a")
    c.create(user("three"))
    c.event(f"Insufficient {ZERO}")
    c.kubectl("delete", "pod", "one", "--wait=false")
    says("three", "b")
    c.kill("plugin")
    counted("4", "0")
    c.kill("node")
    Path("/var/lib/node/devices.json").write_text("{")
    c.start_node()
    c.create(pod("four", resources={"limits": {ZERO: 1}}))
    c.status_of("four", "devices.json is damaged")
    Path("/var/lib/node/devices.json").unlink()


def from_a_url(c: Stage) -> None:
    """static pods from a URL outlive bad answers, and a start without server and master; the master gets its port back"""
    def static(name: str) -> Tree:
        return pod(name, f"trap 'echo -{name} >>/out/statics; exit' TERM; echo +{name} >>/out/statics")
    Manifests.answer = (200, json.dumps({"apiVersion": "v1", "kind": "PodList", "items": [static("far")]}))
    c.status_of(f"far-{NODE}", "startedAt")
    says("statics", "+far")
    expect(c.get("pod", f"far-{NODE}")["metadata"]["annotations"]["kubernetes.io/config.source"] == "http", "its mirror says where it is from")
    Manifests.answer = (200, "<html>Sign in</html>")
    c.event("staticPodURL: object 1")
    Manifests.answer = (503, "")
    c.event("HTTP code 503")
    c.kill("node")
    c.kill("master")
    file = Path("/run/manifests/near.json")
    file.write_text(json.dumps(static("near")))
    c.start_node()
    says("statics", "+far +near")
    Manifests.answer = (200, "")
    says("statics", "+far +near -far")
    file.unlink()
    says("statics", "+far +near -far -near")
    c.start_master()


def failed_import(c: Stage) -> str:
    """the image of sandboxes is imported again when that has failed"""
    if c.given:
        return "skipped: a given containerd has its own image of sandboxes"
    images = ["ctr", "-a", c.socket, "-n", "k8s.io", "images"]
    subprocess.check_output([*images, "remove", *(name for name in subprocess.check_output([*images, "list", "-q"], text=True).split() if "pause" in name)])
    c.kill("node")
    flaky = Path("/run/flaky/ctr")
    flaky.parent.mkdir()
    flaky.write_text(f'#!/bin/sh\nmkdir /run/flaky/failed 2>&- && exit 1\nexec {shutil.which("ctr")} "$@"\n')
    flaky.chmod(0o755)
    with mock.patch.dict(os.environ, PATH=f"{flaky.parent}:{os.environ['PATH']}"):
        c.start_node()
    until(lambda: Path("/run/flaky/failed").exists() and b"pause" in subprocess.check_output([*images, "list", "-q"]), PATIENCE, "the image is back")
    return ""
    c.run(pod("starts"))


def wrong_settings(c: Stage) -> None:
    """a wrong setting is one line that names it"""
    for wrong in ("evictionSoft=memory.available=1Gi", "evictionSoft=memory=1", "evictionSoftGracePeriod=pid.available=soon", "staticPodURL=x",
                  "shutdownGracePeriodCriticalPods=1s", "shutdownGracePeriodByPodPriority=high=1s"):
        Path("/run/wrong.yaml").write_text("{dataDir: /run/wrong, failSwapOn: false}")
        done = subprocess.run([TROUPE, "node", "--config=/run/wrong.yaml", "--set", wrong], capture_output=True, text=True, timeout=PATIENCE)
        expect(done.returncode > 0 and done.stderr.count("\n") == 1 and wrong.split("=")[0] in done.stderr, done)


def shutdown(c: Stage) -> None:
    """the machine's shutdown waits for pods, the important ones last"""
    c.start("logind", PYTHON, str(HERE / "logind.py"), BUS)
    says("diary", "locked")
    c.event("set InhibitDelayMaxSec=2001")
    c.create({**thing("PriorityClass", "middle", value=150), "apiVersion": "scheduling.k8s.io/v1"})
    c.run(pod("stubborn", "trap '' TERM", terminationGracePeriodSeconds=9999),
          pod("middle", "trap 'until [ -e /out/go ]; do sleep 0.1; done; echo middle >>/out/diary; exit' TERM",
              priorityClassName="middle", terminationGracePeriodSeconds=9999),
          pod("last", "trap 'echo last >>/out/diary; exit' TERM", priorityClassName="system-node-critical"))
    Path("/run/shutdown").touch()
    expect("node is shutting down" in c.node_is("Ready", "False")["message"], "the Node says why")
    c.create(pod("comes"))
    c.ended("comes", "NodeShutdown", "shutting down", disrupted=False)
    c.ended("stubborn", "Terminated", "imminent node shutdown")
    Path("/run/out/go").touch()
    says("diary", "locked middle last released")
    c.ended("last", "Terminated", "imminent node shutdown")
    Path("/run/shutdown").unlink()
    says("diary", "locked middle last released locked")
    c.node_is("Ready", "True")

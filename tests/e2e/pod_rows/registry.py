"""Debian's docker-registry with TLS and a password, behind a relay that can hold downloads half way."""
import base64
import contextlib
import gzip
import hashlib
import http.client
import json
import os
import select
import socket
import socketserver
import ssl
import subprocess
import sys
import tempfile
import threading
from pathlib import Path
from typing import Iterator

from cluster import ROOT, expect, until
from pod_rows.stage import PATIENCE, Stage, Tree

sys.path.insert(0, os.path.join(ROOT, "runtime", "image"))
import pack_image  # noqa: E402

USER, PASSWORD, PASSWORD_HASH = "robot", "sesame", "$2b$04$Z6P155oj.k.YRF9/EWZ7/.g4H/1nq30IEJALFCZ4nckD5LO/gZvzm"
OCI = "application/vnd.oci.image."


def layer(files: dict[str, bytes]) -> bytes:
    return pack_image.make_layer({path: (data, 0o755) for path, data in files.items()}, {}, {})


def digest(data: bytes) -> str:
    return "sha256:" + hashlib.sha256(data).hexdigest()


class Relay(socketserver.BaseRequestHandler):
    server: "Registry"

    def handle(self) -> None:
        with socket.socket(socket.AF_UNIX) as behind, contextlib.suppress(OSError):
            behind.connect(str(self.server.folder / "socket"))
            sent = 0
            while data := (source := select.select([self.request, behind], [], [])[0][0]).recv(1 << 16):
                (self.request if source is behind else behind).sendall(data)
                sent += len(data) * (source is behind)
                if sent > 2 << 20:
                    self.server.flows.wait()


class Registry(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, folder: Path, address: str) -> None:
        super().__init__((address, 0), Relay)
        self.folder, self.name = folder, f"{address}:{self.server_address[1]}"
        self.flows = threading.Event()  # cleared: no connection gets more than 2 MiB
        self.flows.set()

    def ask(self, method: str, path: str, body: bytes = b"", kind: str = "application/octet-stream") -> http.client.HTTPResponse:
        tls = ssl.create_default_context(cafile=self.folder / "ca.crt")
        with contextlib.closing(http.client.HTTPSConnection(self.name, context=tls, timeout=PATIENCE)) as line:
            line.request(method, path, body, {"Content-Type": kind, "Authorization": "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()})
            answer = line.getresponse()
            expect(answer.status < 300, f"{method} {path}: {answer.status} {answer.read()!r}")
            return answer

    def push(self, repository: str, *layers: bytes) -> str:
        """The lowest layer first. Answers the image's name."""
        def blob(kind: str, data: bytes) -> Tree:
            place = self.ask("POST", f"/v2/{repository}/blobs/uploads/").headers["Location"]
            self.ask("PUT", f"{place}&digest={digest(data)}", data)
            return {"mediaType": OCI + kind, "digest": digest(data), "size": len(data)}
        config = {"architecture": pack_image.ARCHITECTURES[os.uname().machine], "os": "linux", "config": {},
                  "rootfs": {"type": "layers", "diff_ids": [digest(one) for one in layers]}}
        manifest = {"schemaVersion": 2, "mediaType": OCI + "manifest.v1+json", "config": blob("config.v1+json", json.dumps(config).encode()),
                    "layers": [blob("layer.v1.tar+gzip", gzip.compress(one, 1, mtime=0)) for one in layers]}
        self.ask("PUT", f"/v2/{repository}/manifests/1", json.dumps(manifest).encode(), OCI + "manifest.v1+json")
        return f"{self.name}/{repository}:1"

    def trusted_by(self, c: Stage) -> None:
        os.makedirs(c.path("certs.d", self.name))
        Path(c.path("certs.d", self.name, "ca.crt")).write_bytes((self.folder / "ca.crt").read_bytes())

    def secret(self, c: Stage, name: str, password: str = PASSWORD) -> list[Tree]:
        """Makes one; answers imagePullSecrets."""
        c.kubectl("create", "secret", "docker-registry", name, f"--docker-server={self.name}", f"--docker-username={USER}", f"--docker-password={password}")
        return [{"name": name}]


@contextlib.contextmanager
def registry(c: Stage) -> Iterator[Registry]:
    """On the address that the cluster's host has towards its node."""
    address = json.loads(subprocess.check_output(["ip", "-j", "route", "get", c.status()["nodes"][0]["address"]]))[0]["prefsrc"]
    folder = Path(tempfile.mkdtemp(dir=c.dir))
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=registry",
                    "-addext", f"subjectAltName=IP:{address}", "-keyout", "key", "-out", "ca.crt"], cwd=folder, check=True, capture_output=True)
    (folder / "users").write_text(f"{USER}:{PASSWORD_HASH}\n")
    (folder / "config").write_text(json.dumps({
        "version": "0.1", "storage": {"filesystem": {"rootdirectory": str(folder)}}, "auth": {"htpasswd": {"realm": "test", "path": "users"}},
        "http": {"net": "unix", "addr": "socket", "relativeurls": True, "tls": {"certificate": "ca.crt", "key": "key"}}}))
    with open(folder / "output", "w") as log, Registry(folder, address) as out, \
            subprocess.Popen(["docker-registry", "serve", "config"], cwd=folder, stdout=log, stderr=log) as process:
        threading.Thread(target=out.serve_forever, args=(0.05,), daemon=True).start()
        try:
            until(lambda: out.ask("GET", "/v2/"), PATIENCE, "the registry answers")
            yield out
        finally:
            process.kill()
            out.flows.set()
            out.shutdown()

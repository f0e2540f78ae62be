"""The smallest of meshes.

    mesh.py webhook        adds the sidecar to pods that the API shows it
    mesh.py initializer    the same for pods that wait for it
    mesh.py proxy          the sidecar: logs each connection to its pod, and passes it on
"""
import base64
import http.client
import http.server
import json
import os
import select
import signal
import socket
import socketserver
import ssl
import sys
from typing import Any

NAME = "sidecar.mesh.example.com"
PROXY_PORT = 15006
SO_ORIGINAL_DST = 80
ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
REDIRECT = ("add table ip mesh; add chain ip mesh inbound { type nat hook prerouting priority -100; }; "
            f"add rule ip mesh inbound tcp dport != 0 redirect to :{PROXY_PORT}")


def injection(pod: dict[str, Any]) -> list[dict[str, Any]]:
    """The JSON patch that adds the sidecar, and the init container that leads traffic to it."""
    if any(c["name"] == "proxy" for c in pod["spec"]["containers"]):
        return []
    redirect = {"name": "redirect", "image": "mesh:1", "command": ["/usr/sbin/nft", REDIRECT],
                "securityContext": {"capabilities": {"add": ["NET_ADMIN"]}}}
    return [{"op": "add", "path": "/spec/initContainers", "value": [*pod["spec"].get("initContainers", []), redirect]},
            {"op": "add", "path": "/spec/containers/-", "value": {"name": "proxy", "image": "mesh:1", "args": ["proxy"]}}]


class Review(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self) -> None:
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        patch = base64.b64encode(json.dumps(injection(request["object"])).encode()).decode()
        body = json.dumps({**review, "response": {"uid": request["uid"], "allowed": True, "patchType": "JSONPatch", "patch": patch}})
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


def webhook() -> None:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain("/tls/tls.crt", "/tls/tls.key")
    server = socketserver.ThreadingTCPServer(("", 8443), Review)
    server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.serve_forever()


def ask(method: str, path: str, patch: Any = None) -> http.client.HTTPResponse:
    tls = ssl.create_default_context(cafile=ACCOUNT + "/ca.crt")
    api = http.client.HTTPSConnection(os.environ["KUBERNETES_SERVICE_HOST"], context=tls, timeout=5)
    with open(ACCOUNT + "/token") as token:
        fields = {"Authorization": "Bearer " + token.read(), "Content-Type": "application/json-patch+json"}
    api.request(method, path, patch and json.dumps(patch), fields)
    answer = api.getresponse()
    if answer.status != 200:
        raise http.client.HTTPException(answer.read())
    return answer


def initializer() -> None:
    first = "/metadata/initializers/pending/0"
    while True:
        try:
            for line in ask("GET", "/api/v1/pods?watch=true&includeUninitialized=true&timeoutSeconds=4"):
                pod = json.loads(line)["object"]
                meta = pod["metadata"]
                if meta.get("initializers", {}).get("pending", [])[:1] == [{"name": NAME}]:
                    done = [{"op": "test", "path": first + "/name", "value": NAME}, {"op": "remove", "path": first}]
                    ask("PATCH", f"/api/v1/namespaces/{meta['namespace']}/pods/{meta['name']}", injection(pod) + done).close()
        except (OSError, ValueError, http.client.HTTPException) as why:
            print("watching again:", why)
            select.select([], [], [], 0.2)


class Relay(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        port = int.from_bytes(self.request.getsockopt(socket.SOL_IP, SO_ORIGINAL_DST, 16)[2:4], "big")
        if port == PROXY_PORT:
            return
        print(f"{self.client_address[0]} -> port {port}")
        with socket.create_connection(("127.0.0.1", port)) as application:
            ways = {self.request: application, application: self.request}
            while ways:
                for source in select.select(list(ways), [], [])[0]:
                    if data := source.recv(65536):
                        ways[source].sendall(data)
                    else:
                        ways.pop(source).shutdown(socket.SHUT_WR)


def proxy() -> None:
    socketserver.ThreadingTCPServer(("", PROXY_PORT), Relay).serve_forever()


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))  # the first process of a container has no default
    {"webhook": webhook, "initializer": initializer, "proxy": proxy}[sys.argv[1]]()

"""A server that masters call, as webhook or as aggregated API, and the objects that name it.

    with Extension(a) as x:
        x.configure("validating", x.hook(lambda request: deny("no")))
"""
import base64
import functools
import http.client
import http.server
import json
import os
import ssl
import subprocess
import tempfile
import threading
from typing import Any, Callable, Optional

from cluster import Cluster, until
from conformance_parts.asking import Asking

Tree = dict[str, Any]
REGISTRATION = "/apis/admissionregistration.k8s.io/v1"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
HOST = "10.222.0.1" if os.geteuid() == 0 else "127.0.0.1"  # as the masters see this machine


@functools.cache
def masters_of(c: Cluster) -> list[Tree]:
    return c.status()["masters"]


def allow(_: Optional[Tree] = None, **more: Any) -> Tree:
    return {"allowed": True, **more}


def deny(why: str, code: int = 403) -> Tree:
    return {"allowed": False, "status": {"message": why, "code": code}}


def add(values: Tree) -> Tree:
    """Allows, and sets each JSON pointer to its value."""
    patch = [{"op": "add", "path": path, "value": value} for path, value in values.items()]
    return allow(patchType="JSONPatch", patch=base64.b64encode(json.dumps(patch).encode()).decode())


def rule(resources: str, operations: str = "CREATE", group: str = "", version: str = "*") -> list[Tree]:
    return [{"apiGroups": [group], "apiVersions": [version], "operations": operations.split(), "resources": resources.split()}]


def named(name: str, **more: Any) -> Tree:
    return {"metadata": {"name": name}, **more}


def pod(name: str) -> Tree:
    return named(name, spec={"containers": [{"name": "a", "image": "pause"}]})


class Call(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = -1
    server: "Extension"

    def do_GET(self) -> None:
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.peers.add(self.client_address)
        self.server.pages[self.path.split("?")[0].split("/")[1]](self)

    do_POST = do_DELETE = do_PATCH = do_GET

    def answer(self, body: Any, code: int = 200, **fields: str) -> None:
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response_only(code)
        for key, value in {"Content-Type": "application/json", "Content-Length": str(len(data)), **fields}.items():
            self.send_header(key, value)
        self.end_headers()
        self.wfile.write(data)
        self.wfile.flush()


class Extension(http.server.ThreadingHTTPServer):
    """Serves while its `with` lasts; then deletes what was made through it."""
    request_queue_size = 256

    def __init__(self, a: Asking) -> None:
        super().__init__((HOST, 0), Call)
        self.a, self.group = a, f"{a.name}.example.com"
        self.maps = a.space + "/configmaps"
        self.pages: dict[str, Callable[[Call], Any]] = {}  # by the first part of the path
        self.asked: list[Tree] = []  # requests of reviews
        self.swagger: Tree = {}  # OpenAPI v2 of an aggregated API
        self.peers: set[Any] = set()
        self.made: list[str] = []
        self.over = threading.Event()
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        with tempfile.TemporaryDirectory() as keys:
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
                            "-addext", f"subjectAltName=IP:{HOST},DNS:server.{a.name}.svc", "-keyout", "key", "-out", "crt"],
                           cwd=keys, check=True, capture_output=True)
            self.tls.load_cert_chain(keys + "/crt", keys + "/key")
            with open(keys + "/crt", "rb") as f:
                self.bundle = base64.b64encode(f.read()).decode()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def finish_request(self, request: Any, address: Any) -> None:
        try:
            with self.tls.wrap_socket(request, server_side=True) as secured:
                super().finish_request(secured, address)
        except OSError:
            pass  # a master that gave up

    def __exit__(self, *_: Any) -> None:
        self.over.set()
        try:
            self.clear()
        finally:
            self.shutdown()
            self.server_close()

    def clear(self) -> None:
        while self.made:
            self.a.plain.ask("DELETE", self.made[-1])
            self.a.gone(self.made.pop())

    def everywhere(self, path: str) -> None:
        """Until each master answers it; a read has all that was written before."""
        c = self.a.cluster
        for master in masters_of(c):
            until(lambda: c.page(master, path), 30, f"{path} on {master['name']}")

    def make(self, collection: str, body: Tree) -> str:
        self.made.append(collection + "/" + self.a.post(collection, body)["metadata"]["name"])
        self.everywhere(self.made[-1])
        return self.made[-1]

    def open(self, path: str, **fields: str) -> http.client.HTTPResponse:
        """The answer to a GET of the API, to be read as it comes."""
        host, port = self.a.cluster.endpoint()
        connection = http.client.HTTPSConnection(host, port, context=self.a.plain.context, timeout=60)
        connection.request("GET", path, headers=fields)
        return connection.getresponse()

    def hang(self, _: Any) -> Tree:
        self.over.wait()
        return allow()

    def page(self, serve: Callable[[Call], Any]) -> Tree:
        """The clientConfig of a new path."""
        name = f"p{len(self.pages)}"
        self.pages[name] = serve
        return {"url": f"https://{HOST}:{self.server_port}/{name}", "caBundle": self.bundle}

    def reviews(self, decide: Callable[[Tree], Tree]) -> Tree:
        def serve(call: Call) -> None:
            review = json.loads(call.body)
            request = review.pop("request")
            self.asked.append(request)
            call.answer({**review, "response": {"uid": request["uid"], **decide(request)}})
        return self.page(serve)

    def hook(self, decide: Callable[[Tree], Tree], **more: Any) -> Tree:
        """A webhook; by default for new ConfigMaps of the test's namespace."""
        return {"name": f"h{len(self.pages)}.example.com", "clientConfig": self.reviews(decide), "sideEffects": "None",
                "admissionReviewVersions": ["v1"], "rules": rule("configmaps"),
                "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": self.a.name}}, **more}

    def configure(self, kind: str, *hooks: Tree) -> str:
        until(lambda: self.a.get(self.maps + "/kube-root-ca.crt"), 30, "the namespace's own ConfigMap")
        metadata = {"name": f"{self.a.name}-{len(self.made)}", "labels": {"test": self.a.name}}
        return self.make(f"{REGISTRATION}/{kind}webhookconfigurations", {"metadata": metadata, "webhooks": hooks})

    def service(self) -> Tree:
        """A reference to a Service that leads here."""
        if HOST.startswith("127."):  # endpoints on loopback are never called
            self.a.post(self.a.space + "/services", named("server", spec={"type": "ExternalName", "externalName": HOST}))
        else:
            self.a.post(self.a.space + "/services", named("server", spec={"ports": [{"port": self.server_port}]}))
            self.a.post(self.a.of("discovery.k8s.io/v1") + "/endpointslices",
                        {"metadata": {"name": "server", "labels": {"kubernetes.io/service-name": "server"}}, "addressType": "IPv4",
                         "ports": [{"port": self.server_port}], "endpoints": [{"addresses": [HOST]}]})
        return {"namespace": self.a.name, "name": "server", "port": self.server_port}

    def definition(self, convert: Optional[Callable[[Tree], Tree]] = None) -> Tree:
        """Things. With a conversion, v2 has spec.host and spec.port where v1 has spec.address."""
        def version(name: str, *fields: str) -> Tree:
            spec = {"type": "object", "properties": {f: {"type": "string"} for f in (*fields, "note")}}
            return {"name": name, "served": True, "storage": name == "v1", "selectableFields": [{"jsonPath": ".spec." + fields[0]}],
                    "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}}}
        spec: Tree = {"group": self.group, "scope": "Namespaced", "names": {"plural": "things", "kind": "Thing"},
                      "versions": [version("v1", "address"), version("v2", "host", "port") if convert else version("v2", "address")]}
        if convert:
            spec["conversion"] = {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": self.reviews(convert)}}
        return named("things." + self.group, spec=spec)

    def define(self, convert: Optional[Callable[[Tree], Tree]] = None) -> tuple[str, str]:
        """The collections of v1 and v2."""
        self.make(DEFINITIONS, self.definition(convert))
        v1, v2 = (self.a.of(f"{self.group}/{v}") + "/things" for v in ("v1", "v2"))
        self.everywhere(v1)
        return v1, v2

    def store_v2(self) -> None:
        patch = [{"op": "replace", "path": f"/spec/versions/{i}/storage", "value": i == 1} for i in (0, 1)]
        self.a.patch(f"{DEFINITIONS}/things.{self.group}", patch, "application/json-patch+json")

    def aggregate(self, serve: Callable[[Call], Any]) -> str:
        """Serves flunders in v1 of the test's group, to the front proxy alone; returns the APIService's path."""
        root = f"/apis/{self.group}/v1"
        flunders = {"name": "flunders", "kind": "Flunder", "namespaced": True, "verbs": ["create", "delete", "get", "list", "watch"]}
        resources = {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": self.group + "/v1", "resources": [flunders]}
        self.pages["apis"] = lambda call: call.answer(resources) if call.path.split("?")[0] == root else serve(call)
        v3 = {"openapi": "3.0.0", "info": {"title": "flunders", "version": "1"}, "paths": {}}
        self.pages["openapi"] = lambda call: call.answer(self.swagger if call.path == "/openapi/v2" else v3)
        published = until(lambda: self.a.get("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication"), 30, "whom to trust")
        self.tls.load_verify_locations(cadata=published["data"]["requestheader-client-ca-file"])
        self.tls.verify_mode = ssl.CERT_REQUIRED
        spec = {"group": self.group, "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 10,
                "service": self.service(), "caBundle": self.bundle}
        path = self.make(API_SERVICES, named("v1." + self.group, spec=spec))
        self.everywhere(root)
        return path


def convert_things(request: Tree) -> Tree:
    out = json.loads(json.dumps(request["objects"]))
    for thing in out:
        thing["apiVersion"], spec = request["desiredAPIVersion"], thing.get("spec", {})
        if "address" in spec:
            spec["host"], spec["port"] = spec.pop("address").split(":")
        elif "host" in spec:
            spec["address"] = spec.pop("host") + ":" + spec.pop("port", "")
    return {"result": {"status": "Success"}, "convertedObjects": out}

"""A raw HTTPS client of the API: any method, body and content type, over one connection that stays open."""
import base64
import http.client
import json
import re
import select
import ssl
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from cluster import Cluster, Failed

JSON = "application/json"
YAML = "application/yaml"
PROTOBUF = "application/vnd.kubernetes.protobuf"
MERGE = "application/merge-patch+json"
STRATEGIC = "application/strategic-merge-patch+json"
JSON_PATCH = "application/json-patch+json"
APPLY = "application/apply-patch+yaml"


@dataclass(repr=False)
class Answer:
    """A whole response. It is true when its status is 2xx."""
    asked: str
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    @property
    def text(self) -> str:
        return self.body.decode(errors="replace")

    @cached_property
    def json(self) -> Any:
        return json.loads(self.body)

    def ok(self) -> Any:
        """The body, parsed if it is JSON. Raises Failed unless the status is 2xx."""
        __tracebackhide__ = True
        if not self:
            raise Failed(repr(self))
        return self.json if self.headers.get_content_type() == JSON else self.text

    def __bool__(self) -> bool:
        return 200 <= self.status < 300

    def __repr__(self) -> str:
        return f"<{self.asked[:200]}: {self.status} {self.body[:600].decode(errors='replace')}>"


class Client:
    """One user's connection: the administrator's, or that of a bearer token ("" is anonymous).

    It is for one thread; `clone` makes another. No request is ever sent twice."""

    def __init__(self, cluster: Cluster, token: str | None = None, user: str = "",
                 address: tuple[str, int] | None = None) -> None:
        self.cluster, self.token, self.user = cluster, token, user
        self.address = address or cluster.endpoint()
        self.tls = cluster.admin_tls() if token is None else _without_certificate(cluster)
        self._connection = http.client.HTTPSConnection(*self.address, context=self.tls)

    def clone(self, address: tuple[str, int] | None = None) -> "Client":
        """The same user on a new connection; with an address, to one master past the balancer."""
        return Client(self.cluster, self.token, self.user, address or self.address)

    @property
    def flags(self) -> list[str]:
        """Flags that make kubectl act as this user."""
        if self.token is None:
            return []
        return ["--kubeconfig=/dev/null", "--server=https://%s:%d" % self.address, f"--token={self.token}",
                "--certificate-authority=" + self.cluster.path("pki", "ca.crt")]

    def open(self, method: str, path: str, body: Any = None, content_type: str = JSON,
             headers: dict[str, str] | None = None, timeout: float = 30) -> http.client.HTTPResponse:
        """Sends a request and returns the unread response, as for a watch. Read it all or `close` before the next.

        Bytes and text are sent as they are, any other body as JSON. `timeout` is in seconds, for each read."""
        fields = dict(headers or {})
        if self.token:
            fields.setdefault("Authorization", f"Bearer {self.token}")
        if body is not None:
            fields.setdefault("Content-Type", content_type)
            if not isinstance(body, bytes):
                body = (body if isinstance(body, str) else json.dumps(body, separators=(",", ":"))).encode()
        connection = self._connection
        if connection.sock and select.select([connection.sock], [], [], 0)[0]:
            connection.close()  # an idle connection is readable only when the server has closed it
        connection.timeout = timeout
        if connection.sock:
            connection.sock.settimeout(timeout)
        try:
            connection.request(method, path, body, fields)
            return connection.getresponse()
        except BaseException:
            connection.close()
            raise

    def request(self, method: str, path: str, body: Any = None, content_type: str = JSON, **more: Any) -> Answer:
        """Like `open`, and reads the response. Raises OSError or HTTPException if none comes."""
        response = self.open(method, path, body, content_type, **more)
        try:
            return Answer(f"{method} {path}", response.status, response.headers, response.read())
        except BaseException:
            self.close()
            raise

    def get(self, path: str, **more: Any) -> Answer:
        return self.request("GET", path, **more)

    def post(self, path: str, body: Any, content_type: str = JSON, **more: Any) -> Answer:
        return self.request("POST", path, body, content_type, **more)

    def put(self, path: str, body: Any, content_type: str = JSON, **more: Any) -> Answer:
        return self.request("PUT", path, body, content_type, **more)

    def patch(self, path: str, body: Any, content_type: str = MERGE, **more: Any) -> Answer:
        return self.request("PATCH", path, body, content_type, **more)

    def delete(self, path: str, body: Any = None, content_type: str = JSON, **more: Any) -> Answer:
        return self.request("DELETE", path, body, content_type, **more)

    def close(self) -> None:
        self._connection.close()


def _without_certificate(cluster: Cluster) -> ssl.SSLContext:
    with open(cluster.kubeconfig) as file:
        authority = re.findall(r'certificate-authority-data: *"?([A-Za-z0-9+/=]+)', file.read())[0]
    context = ssl.create_default_context(cadata=base64.b64decode(authority).decode())
    context.check_hostname = False
    return context

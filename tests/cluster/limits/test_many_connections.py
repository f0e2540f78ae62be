"""What a tenant's connections make a master hold is bounded in sum, and other users are served beside them."""
import contextlib
import json
import socket
from collections.abc import Iterator

import pytest

from tests.cluster.limits.observers import Capped
from tests.harness import Client, Cluster

pytestmark = [pytest.mark.root, pytest.mark.destructive, pytest.mark.shape(masters=1, nodes=0)]
MOST_MIB = 450


@pytest.fixture
def master(cluster: Cluster) -> Iterator[Capped]:
    row = cluster.status()["masters"][0]
    with contextlib.closing(Capped(row["name"], row["pid"], 2**30)) as process:
        yield process


def connect(client: Client, held: contextlib.ExitStack) -> socket.socket:
    return held.enter_context(client.tls.wrap_socket(socket.create_connection(client.address, 60)))


def large(name: str, size: int) -> dict[str, object]:
    return {"metadata": {"name": name}, "imagePullSecrets": [{"name": "x" * size}]}


@pytest.mark.parametrize("tokens", [1, 200])
def test_bodies_that_never_end(master: Capped, admin: Client, tenant: Client, namespace: str, tokens: int) -> None:
    accounts = f"/api/v1/namespaces/{namespace}/serviceaccounts"
    with contextlib.ExitStack() as held:
        for i in range(200):
            token = tenant.token if tokens == 1 else f"made-up-{i}"
            head = f"POST {accounts} HTTP/1.1\r\nAuthorization: Bearer {token}\r\nContent-Length: 3000000\r\n\r\n"
            with contextlib.suppress(ConnectionError):  # it was refused, and closed before all was sent
                connect(tenant, held).sendall(head.encode() + b" " * 2_999_999)
        admin.post(accounts, large("of-another", 2_900_000)).ok()
        assert master.take_peak() < MOST_MIB


def test_watches_from_far_back_that_nobody_reads(master: Capped, admin: Client, tenant: Client, namespace: str) -> None:
    accounts = f"/api/v1/namespaces/{namespace}/serviceaccounts"
    others = "/api/v1/namespaces/default/serviceaccounts"
    start = admin.post(others, large("a", 2_000_000)).ok()["metadata"]["resourceVersion"]
    admin.patch(f"{others}/a", {"metadata": {"labels": {"a": "b"}}}).ok()
    tenant.post(accounts, large("a", 2_900_000)).ok()
    versions = [tenant.patch(f"{accounts}/a", {"metadata": {"labels": {"a": str(i)}}}).ok()["metadata"]
                for i in range(10)]
    with contextlib.ExitStack() as held:
        watches = [connect(tenant, held) for _ in range(120)]
        for i, watch in enumerate(watches):
            target = f"{accounts}?watch=1&resourceVersion={versions[i % 3]['resourceVersion']}"
            watch.sendall(f"GET {target} HTTP/1.1\r\nAuthorization: Bearer {tenant.token}\r\n\r\n".encode())
        other = held.enter_context(contextlib.closing(admin.clone()))
        event = json.loads(other.open("GET", f"{others}?watch=1&resourceVersion={start}").readline())
        assert (event["type"], event["object"]["metadata"].get("labels")) == ("MODIFIED", {"a": "b"})
        for watch in watches:
            seen = b""
            while b'"type"' not in seen:  # its first event, or the error that tells it to list again
                seen += watch.recv(1000) or pytest.fail(f"a watch ended after {seen!r}")
        assert master.take_peak() < MOST_MIB

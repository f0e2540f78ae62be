"""Fixtures and markers of all tests (HACKING.md, "Writing a cluster test")."""
import contextlib
import http.client
import os
import signal
from collections.abc import Generator, Iterator
from typing import Any

import pytest

from tests.harness import Client, Cluster, Users, until
from tests.harness.clusters import Keeper, shape_of, shared_shape
from tests.harness.hosts import leave_host
from tests.harness.site import Site

pytest_plugins = ["tests.runner.plugin"]
signal.signal(signal.SIGTERM, signal.default_int_handler)  # ends the session, and so its clusters
keeper = Keeper()
failed = pytest.StashKey[bool]()


@pytest.fixture
def cluster(request: pytest.FixtureRequest) -> Cluster:
    """A running cluster of the test's shape."""
    return keeper.start(shape_of(request.node))


@pytest.fixture
def admin(cluster: Cluster) -> Iterator[Client]:
    """The administrator's client."""
    with contextlib.closing(Client(cluster)) as client:
        yield client


@pytest.fixture
def namespace(request: pytest.FixtureRequest, admin: Client) -> Iterator[str]:
    """The name of a new namespace that has its default service account. Its deletion is not waited for."""
    name = admin.post("/api/v1/namespaces", {"metadata": {"generateName": "test-"}}).ok()["metadata"]["name"]
    until(lambda: admin.get(f"/api/v1/namespaces/{name}/serviceaccounts/default"), 30, "the default service account")
    yield name
    if shared_shape(request.node):
        with contextlib.closing(admin.clone()) as client:
            client.delete(f"/api/v1/namespaces/{name}")


@pytest.fixture
def user(admin: Client, namespace: str) -> Iterator[Users]:
    """user(rules) or user(role="view") makes the client of a new user."""
    users = Users(admin, namespace)
    yield users
    with contextlib.suppress(OSError, http.client.HTTPException):  # the test may have stopped its cluster
        users.close()


@pytest.fixture
def tenant(user: Users) -> Client:
    """The client of a user who has the role `edit` in the namespace."""
    return user(role="edit")


@pytest.fixture
def site(request: pytest.FixtureRequest) -> Iterator[Site]:
    """Machines that share nothing. The test's own network is their router. Mark the test `root`."""
    with contextlib.closing(Site()) as made:
        yield made
        if request.node.stash.get(failed, False):
            print(made.logs())


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    if os.geteuid() != 0 and (item.get_closest_marker("root") or item.get_closest_marker("containers")):
        pytest.skip("needs root")
    if isinstance(item, pytest.Function):
        keeper.prepare_host()
    else:
        leave_host()  # scripts make their own


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if report.failed:
        item.stash[failed] = True
        if keeper.cluster is not None:
            with contextlib.suppress(OSError):  # the test may have removed them
                report.sections.append(("the cluster's logs", keeper.cluster.logs()))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_teardown(item: pytest.Item, nextitem: pytest.Item | None) -> Generator[None, Any, None]:
    yield
    shape = shared_shape(item)
    if shape is None or shape != shared_shape(nextitem) or item.stash.get(failed, False):
        keeper.stop()


def pytest_sessionfinish() -> None:
    keeper.stop()

"""One table of real traffic holds on every pod network and with every proxy, and with kube-proxy in its place.

One cluster goes from mode to mode, so the changes are tested too: connections are held across each."""
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.harness.packages import kubernetes_programs, released_program
from tests.harness.traces import assert_as_before

from .modes import NETWORKS, PROXIES, Mode, need_ipvs
from .stage import Stage, staged
from .stories import NAMES, STORIES
from .table import ROWS, add_services

pytestmark = [pytest.mark.root, pytest.mark.timeout(3000)]


def failed_rows(stage: Stage) -> list[str]:
    """Runs all rows side by side."""
    began = time.monotonic()
    stories = STORIES if stage.mode.judged else STORIES + NAMES
    rows = {row.name: row for row in ROWS} | {story.__name__.replace("_", " "): story for story in stories}
    assert len(rows) == len(ROWS) + len(stories) >= 60
    with ThreadPoolExecutor(32) as pool:
        running = {name: pool.submit(row, stage) for name, row in rows.items()}
    failed = [f"{stage.mode}: {name}: {one.exception()!r}" for name, one in running.items() if one.exception()]
    print(f"{stage.mode}: {len(rows) - len(failed)} of {len(rows)} rows in {time.monotonic() - began:.1f} s", *failed,
          sep="\n")
    return failed


def go_through(stage: Stage, modes: Iterable[Mode]) -> None:
    add_services(stage)
    stage.settle()
    failed = []
    for mode in modes:
        if mode != stage.mode:
            stage.roll_to(mode)
        failed += failed_rows(stage)
    assert not failed, "\n".join(failed)


def assert_no_repairs(stage: Stage) -> None:
    """Nobody has damaged anything, however many programs have changed rules."""
    assert not [line for node in stage.nodes.values() for line in node.log("node").splitlines() if "Repaired" in line]


def reset(stage: Stage, apart_from: tuple[str, ...] = ()) -> None:
    stage.close()
    for node, before in stage.untouched.items():
        node.run("troupe", "reset", "--yes")
        assert_as_before(node, before, apart_from)


def test_every_network_and_every_proxy_once(site):
    with staged(site) as stage:
        go_through(stage, [Mode(), Mode("udp", "iptables"), Mode("routes", "iptables"), Mode("bgp", "userspace")])
        reset(stage)


@pytest.mark.long
@pytest.mark.parametrize("backwards", [False, True], ids=["proxies change", "networks change"])
def test_every_network_with_every_proxy(site, backwards):
    modes = ([Mode(network, proxy) for proxy in PROXIES for network in reversed(NETWORKS)] if backwards else
             [Mode(network, proxy) for n, network in enumerate(NETWORKS) for proxy in PROXIES[::-1 if n % 2 else 1]])
    with staged(site) as stage:
        go_through(stage, modes)
        assert_no_repairs(stage)
        reset(stage)


@pytest.mark.long
def test_every_network_with_ipvs(site):
    need_ipvs()
    with staged(site) as stage:
        go_through(stage, [*(Mode(network, "ipvs") for network in NETWORKS), Mode(), Mode(proxy="ipvs")])
        reset(stage)


@pytest.mark.long
@pytest.mark.parametrize("its_mode", ["iptables", "nftables"])
def test_kube_proxy_gives_the_same_answers(site, its_mode):
    program = f"{kubernetes_programs()}/kube-proxy"
    with staged(site) as stage:
        stage.start_kube_proxy(program, its_mode)
        modes = [Mode(network, f"kube-proxy {its_mode}") for network in ("vxlan", "routes")]
        stage.roll_to(modes[0])  # before both proxies want a health check's port
        go_through(stage, modes)
        assert_no_repairs(stage)


@pytest.mark.long
def test_an_upgrade_keeps_connections_and_routers_until_they_are_gone(site):
    with staged(site, released_program()) as stage:
        pods = [pod["status"]["containerStatuses"] for pod in stage.master.get("pods")["items"]]
        with stage.connections():
            stage.master.install()
            stage.master.stop("master")
            stage.master.start("master")
            stage.master.wait_serving()
            for node in stage.nodes.values():
                node.install()
                stage.restart(node, "--set", "checkupPeriod=500ms")
            add_services(stage)
            assert not failed_rows(stage)  # the router passes no VXLAN
        with stage.connections(masqueraded=False):
            stage.mode = Mode()
            stage.router.carry(stage.mode, any_source=True)
            stage.settle()
            assert not failed_rows(stage)  # with pods whose MTU is too large for it
        assert [pod["status"]["containerStatuses"] for pod in stage.master.get("pods")["items"]] == pods
        reset(stage, apart_from=("setting ",))  # released versions did not note the kernel's earlier ones

"""One address for all masters, which moves when its holder fails (docs/addresses.md)."""
import os
import signal
import subprocess
import time
from pathlib import Path

import pytest

from tests.harness import until, within
from tests.harness.addresses import SIMULATED, has, masters, wait_log, wait_members, wait_node
from tests.harness.site import DATA, PATIENCE

pytestmark = pytest.mark.root
VIRTUAL = "10.223.0.100"
SET = ("--set", f"virtualIP={VIRTUAL}")
CUT = """table inet cut { chain in { type filter hook input priority 0; tcp dport 7443 drop; tcp sport 7443 drop; }; }"""


def holder(everybody):
    def one():
        found = [m for m in everybody if has(m, VIRTUAL)]
        assert len([m for m in found if has(m, VIRTUAL)]) <= 1, "two masters hold the address"
        return found
    return until(one, PATIENCE, "a master holds the address")[-1]


def serves():
    """Seen from the router, whose ARP cache must follow."""
    get = ["curl", "-skf", "--connect-timeout", "0.2", "-m", "1", f"https://{VIRTUAL}:6443/readyz"]
    return subprocess.run(get, capture_output=True).returncode == 0


def send(machine, how):
    pid = machine.processes["master"].pid
    os.kill(int(Path(f"/proc/{pid}/task/{pid}/children").read_text()), how)


def thaw(machine):
    """nsenter has stopped with its child, and continues it."""
    machine.processes["master"].send_signal(signal.SIGCONT)


def again(machine):
    if machine.pid:
        machine.processes["master"].wait(PATIENCE)
    else:
        machine.boot()
    machine.start("master")


def assert_no_majority_is_told(left, lost):
    until(lambda: not has(left, VIRTUAL), PATIENCE, "the last master gives the address up")
    for words in ("status", "member list", "why namespace/default"):
        done = left.attempt("troupe", "--data-dir", f"{DATA}/master", *words.split())
        assert done.returncode == 1 and "no majority" in done.stderr and "member recover" in done.stderr, done
        assert all(m.address in done.stderr for m in lost)
        assert words.startswith("why") or left.address in done.stdout


FAULTS = {  # how it begins, how it ends, and the seconds within which another master serves at the address
    "stop": (lambda m: send(m, signal.SIGTERM), again, 1.5),
    "power": (lambda m: m.power_off(), again, 5),
    "kill": (lambda m: send(m, signal.SIGKILL), again, 6),
    "freeze": (lambda m: send(m, signal.SIGSTOP), thaw, 6),
    "cut": (lambda m: m.run("nft", "-f", "-", stdin=CUT), lambda m: m.sh("nft delete table inet cut"), 6),
}


@pytest.mark.parametrize("faults", [("stop", "kill"), pytest.param(tuple(FAULTS) * 2, marks=pytest.mark.long)],
                         ids=["short", "all"])
@pytest.mark.timeout(900)
def test_the_address_moves(site, faults):
    everybody = masters(site, 3, *SET)
    assert f" {VIRTUAL}:6443 " in everybody[1].troupe("token", "create", "--print-join-command")
    for fault in faults:
        begin, end, bar = FAULTS[fault]
        first = holder(everybody)
        others = [m for m in everybody if m is not first]
        until(serves, PATIENCE, "the address serves")
        began = time.monotonic()
        begin(first)
        until(lambda: holder(everybody) in others and serves(), PATIENCE, f"another master after {fault}")
        took = time.monotonic() - began
        print(f"{fault}: {took:.2f} s")
        within(took, bar, f"the move after {fault}")
        end(first)
        until(lambda: first.kubectl("--server", f"https://{first.address}:6443", "get", "ns"), PATIENCE, "it is back")
    for machine in everybody:
        if machine is everybody[-1]:
            assert_no_majority_is_told(machine, everybody[:-1])
        assert machine.stop("master") == 0
        assert not has(machine, VIRTUAL)


def test_an_address_that_cannot_be_used_is_refused(site):
    machine, other = site.machine("m1"), site.machine("other")
    for address, why in (("10.9.9.9", "not on a network of this machine"), (other.address, "is in use"),
                         (machine.address, "own address")):
        done = machine.attempt("troupe", "--data-dir", f"{DATA}/master", "master", "--new-cluster",
                               "--set", f"virtualIP={address}")
        assert done.returncode == 1 and why in done.stderr and "choose a free address" in done.stderr
        assert not machine.path(f"{DATA}/master/pki").exists()


@pytest.mark.long
def test_it_is_added_to_a_running_cluster_and_machines_join_by_it(site):
    everybody = masters(site, 3)
    for machine in everybody:
        machine.stop("master")
        machine.start("master", *SET)
        until(lambda: VIRTUAL in machine.troupe("token", "create", "--print-join-command"), PATIENCE, "it is printed")
        wait_members(machine, everybody)
    first = holder(everybody)
    first.join("node", first, *SIMULATED)
    wait_node(first, first)  # with the machine's address, not the virtual one
    first.stop("master")
    first.start("master")  # the node's balancer has left it the port
    until(lambda: first.kubectl("--server", f"https://{first.address}:6443", "get", "ns"), PATIENCE, "it is back")


@pytest.mark.long
def test_what_goes_wrong_later_is_reported(site):
    (master,) = masters(site, 1, *SET)
    master.stop("master")
    master.spawn("master", "setpriv", "--bounding-set=-net_admin", "troupe", "--data-dir", f"{DATA}/master", "master")
    wait_log(master, "master", "CAP_NET_ADMIN")
    master.stop("master")
    other = site.machine("other", VIRTUAL)
    master.start("master")
    wait_log(master, "master", "is in use")
    assert not has(master, VIRTUAL)
    other.power_off()
    master.wait_serving()
    master.move("10.224.0.5", "10.224.0.0/24")
    wait_log(master, "master", "not on a network of this machine")

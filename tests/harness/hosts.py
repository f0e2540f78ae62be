"""A network namespace for each test or shared cluster, as tests/e2e/in-own-host gives one to a script.

Namespaces belong to the calling thread. Threads and processes that it starts afterwards inherit them."""
import contextlib
import ctypes
import functools
import os
import subprocess
from collections.abc import Iterator

from cluster import ROOT

CLONE_NEWNS, CLONE_NEWNET = 0x00020000, 0x40000000
RESOLVER, NO_SERVERS = "/etc/resolv.conf", f"{ROOT}/tests/e2e/resolv.conf"
_libc = ctypes.CDLL(None, use_errno=True)


def enter_new_host() -> None:
    """Moves into a network that has only its loopback device. Does nothing for users other than root."""
    if os.geteuid() != 0:
        return
    leave_host()
    _machine_network()
    _check(_libc.unshare(CLONE_NEWNET))
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    if os.path.exists(RESOLVER):  # its nodes pass no query on to this machine's DNS servers
        subprocess.run(["mount", "--bind", "-o", "ro", NO_SERVERS, RESOLVER], check=True)


def leave_host() -> None:
    """Returns to the machine's own network."""
    if _machine_network.cache_info().currsize:
        _check(_libc.setns(_machine_network(), CLONE_NEWNET))
        if os.path.exists(RESOLVER) and os.path.samefile(RESOLVER, NO_SERVERS):
            subprocess.run(["umount", RESOLVER], check=True)


@contextlib.contextmanager
def network_of(descriptor: int) -> Iterator[None]:
    """Meanwhile this thread is in the network namespace that the descriptor names."""
    with open("/proc/thread-self/ns/net", "rb") as own:
        _check(_libc.setns(descriptor, CLONE_NEWNET))
        try:
            yield
        finally:
            _check(_libc.setns(own.fileno(), CLONE_NEWNET))


@functools.cache
def _machine_network() -> int:
    """A descriptor of the network that this process began in. From the first call on, its mounts are its own."""
    _check(_libc.unshare(CLONE_NEWNS))
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    return os.open("/proc/thread-self/ns/net", os.O_RDONLY)


def _check(result: int) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), f"change the test's namespaces: {os.strerror(ctypes.get_errno())}")

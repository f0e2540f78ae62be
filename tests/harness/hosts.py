"""A network namespace for each test or shared cluster, as tests/e2e/in-own-host gives one to a script.

Namespaces belong to the calling thread. Threads and processes that it starts afterwards inherit them."""
import ctypes
import functools
import os
import subprocess

from cluster import ROOT

CLONE_NEWNS, CLONE_NEWNET = 0x00020000, 0x40000000
_libc = ctypes.CDLL(None, use_errno=True)


def enter_new_host() -> None:
    """Moves into a network that has only its loopback device. Does nothing for users other than root."""
    if os.geteuid() != 0:
        return
    _forget_dns_servers()
    _unshare(CLONE_NEWNET)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


@functools.cache
def _forget_dns_servers() -> None:
    _unshare(CLONE_NEWNS)
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    if os.path.exists("/etc/resolv.conf"):
        subprocess.run(["mount", "--bind", "-o", "ro", f"{ROOT}/tests/e2e/resolv.conf", "/etc/resolv.conf"], check=True)


def _unshare(flags: int) -> None:
    if _libc.unshare(flags) != 0:
        raise OSError(ctypes.get_errno(), f"make a namespace for the test: {os.strerror(ctypes.get_errno())}")

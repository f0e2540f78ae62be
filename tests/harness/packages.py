"""Troupe as users get it, and systems to install it on. What cannot be had skips the test.

    a = site.machine("a", root=system(13), program=None)
    a.sh(f"tar -C /opt -xzf {a.upload(archive())}")
    b = site.machine("b", root=system(), program=None, systemd=True)
    b.sh(f"apt-get install {b.upload(released_package(released_program()))}")

Packages are kept in build/packages, so that a run in tests/e2e/in-virtual-machine finds those of an earlier run."""
import fcntl
import hashlib
import os
import platform
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

import pytest

from cluster import ROOT, TROUPE
from released import build_released

from .hosts import enter_new_host, leave_host

RELEASED = "7f46e51"
KEPT = Path(ROOT, "build/packages")


def system(version: int | None = None) -> str:
    """The root of that Debian version. Without one: of this machine's, which alone can install the package."""
    number = version or platform.freedesktop_os_release().get("VERSION_ID")
    root = Path(ROOT, f".cache/roots/debian-{number}")
    if not root.is_dir():
        pytest.skip(f"there is no root of Debian {number}: run scripts/make-root {number}")
    return str(root)


def package(program: str = TROUPE) -> Path:
    return _kept("deb", program, lambda to: _pack(ROOT, "--deb", "--program", program, to))


def archive(program: str = TROUPE) -> Path:
    return _kept("archive", program, lambda to: _pack(ROOT, "--archive", "--program", program, to))


def released_program() -> str:
    """The one that TROUPE_BEFORE names, or else one that is built once from that commit."""
    program = os.environ.get("TROUPE_BEFORE") or build_released(RELEASED)
    if not program:
        pytest.skip(f"this clone lacks commit {RELEASED}")
    return program


def kubernetes_programs() -> str:
    """The folder that KUBE_BIN names, or else one into which they are installed once. Call it before the test has a
    network of its own making: it may get a new one."""
    if folder := os.environ.get("KUBE_BIN"):
        return folder
    leave_host()
    installed = subprocess.run([f"{ROOT}/scripts/install-kubernetes"], capture_output=True, text=True)
    enter_new_host()
    if installed.returncode == 3:
        pytest.skip(installed.stderr.strip().splitlines()[-1])
    assert installed.returncode == 0, installed.stderr
    return installed.stdout.strip()


def released_package(program: str) -> Path:
    """As that commit's own script made it, with its units and maintainer scripts."""
    def make(to: str) -> None:
        with tempfile.TemporaryDirectory() as clone:
            subprocess.run(["git", "clone", "--quiet", "--shared", "--no-checkout", ROOT, clone], check=True)
            if subprocess.run(["git", "-C", clone, "checkout", "--quiet", RELEASED]).returncode != 0:
                pytest.skip(f"this clone lacks commit {RELEASED}")
            _pack(clone, "--program", program, to)
    return _kept(RELEASED, program, make)


def _pack(checkout: str, *words: str) -> None:
    subprocess.run([f"{checkout}/scripts/package", *words], check=True, stdout=subprocess.DEVNULL)


def _kept(kind: str, program: str, make: Callable[[str], None]) -> Path:
    """The one file that `make` writes. It is made again when the program or the packaging has changed."""
    scripts = [Path(ROOT, "scripts/package"), Path(ROOT, "cmake/install.cmake"), *Path(ROOT, "packaging").rglob("*")]
    inputs = hashlib.sha256(f"{os.stat(program).st_size} {int(os.stat(program).st_mtime)}".encode())
    for file in sorted(filter(Path.is_file, scripts if kind != RELEASED else [])):
        inputs.update(file.read_bytes())
    slot = KEPT / f"{kind}-{hashlib.sha256(os.path.realpath(program).encode()).hexdigest()[:8]}"
    folder = slot / inputs.hexdigest()[:16]
    KEPT.mkdir(parents=True, exist_ok=True)
    with open(f"{slot}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.is_dir():
            shutil.rmtree(slot, ignore_errors=True)
            make(str(slot / "new"))
            (slot / "new").rename(folder)
    return next(folder.iterdir())

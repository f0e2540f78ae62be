"""Runs the programs of console/test, which drive headless Chromium, before a cluster."""
import os
import shutil
import subprocess

from cluster import ROOT, TROUPE, Cluster


def lacking() -> str:
    """What the browser's programs need and do not have; empty: nothing."""
    if not shutil.which("chromium"):
        return "there is no chromium (scripts/install-packages)"
    if not os.path.isdir(os.path.join(ROOT, "console", "node_modules", "playwright-core")):
        return "the browser's driver is not installed (console/install --tools)"
    return ""


def in_browser(c: Cluster, program: str, arguments: list[str]) -> int:
    """The program's exit code."""
    environment = dict(os.environ, TROUPE=os.path.abspath(TROUPE), TROUPE_DATA_DIR=c.dir, KUBECONFIG=c.kubeconfig,
                       HOME=c.dir, KUBECTL=c.kubectl_program, CHROMIUM=shutil.which("chromium") or "")
    return subprocess.run([os.path.join(ROOT, "console", "test", "run"), program, *arguments], env=environment).returncode

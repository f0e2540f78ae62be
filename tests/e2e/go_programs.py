"""What scripts/install-go-client has built, and how it is run."""
import os
import shutil
import subprocess

from cluster import ROOT, Cluster, expect

BUILT = os.path.join(ROOT, ".cache", "go-client")


def lacking(*names: str) -> str:
    """Why these programs cannot be run in containers; empty if they can."""
    if os.geteuid() != 0:
        return "needs root"
    if all(os.path.exists(f"{BUILT}/{name}") for name in names):
        return ""
    return f"scripts/install-go-client has not built {', '.join(names)}" if shutil.which("go") else "there is no go"


def output(*command: str, cwd: str = ROOT, **variables: str) -> str:
    """Of a command that must succeed."""
    done = subprocess.run(command, cwd=cwd, env=dict(os.environ, **variables), capture_output=True, text=True, timeout=600)
    expect(done.returncode == 0, f"{command[0]}: {done.stdout[-3000:]} {done.stderr[-3000:]}")
    return done.stdout


def against(c: Cluster, *command: str) -> str:
    return output(*command, KUBECONFIG=c.kubeconfig, HOME=c.dir)

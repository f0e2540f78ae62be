"""What scripts/install-go-client has built, and how it is run."""
import os
import subprocess

from cluster import ROOT, Cluster, expect

BUILT = os.path.join(ROOT, ".cache", "go-client")


def can_run(*names: str) -> bool:
    """Whether these programs are built and containers can run. Else it says that the test is skipped."""
    if os.geteuid() == 0 and all(os.path.exists(f"{BUILT}/{name}") for name in names):
        return True
    print("skipped: it needs root, and scripts/install-go-client", *names)
    return False


def output(*command: str, cwd: str = ROOT, **variables: str) -> str:
    """Of a command that must succeed."""
    done = subprocess.run(command, cwd=cwd, env=dict(os.environ, **variables), capture_output=True, text=True, timeout=600)
    expect(done.returncode == 0, f"{command[0]}: {done.stdout[-3000:]} {done.stderr[-3000:]}")
    return done.stdout


def against(c: Cluster, *command: str) -> str:
    return output(*command, KUBECONFIG=c.kubeconfig, HOME=c.dir)

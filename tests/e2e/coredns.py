"""The CoreDNS that is on the PATH, on one core, following a cluster's Services from outside of it."""
import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import dns.message
import dns.query

from cluster import Cluster, until
from dns_mock import WORLD, said

PORT = 1053  # at WORLD
OWN_NAME, OWN_ADDRESS = "coredns.example.", "198.51.100.53"  # nobody else knows it


def is_installed() -> bool:
    return shutil.which("coredns") is not None


def version() -> str:
    return subprocess.check_output(["coredns", "-version"], text=True).split()[0]


def knows(name: str) -> bool:
    return said(dns.query.udp(dns.message.make_query(name, "A"), WORLD, port=PORT, timeout=10))[0].startswith("10.")


@contextmanager
def serving(c: Cluster) -> Iterator[int]:
    """With the plugins that kubeadm gives it for answering. Yields its pid once it knows the cluster."""
    Path(c.path("Corefile")).write_text(f""".:{PORT} {{
    bind {WORLD}
    kubernetes cluster.local in-addr.arpa ip6.arpa {{
        kubeconfig {c.kubeconfig} {c.kubectl("config", "current-context").strip()}
        pods insecure
        ttl 30
    }}
    forward . {WORLD}
    cache 30
    loadbalance
}}
{OWN_NAME}:{PORT} {{
    bind {WORLD}
    hosts /dev/null {{
        {OWN_ADDRESS} {OWN_NAME}
    }}
}}
""")
    with subprocess.Popen(["coredns", "-conf", c.path("Corefile")], env={**os.environ, "GOMAXPROCS": "1"}, stdout=subprocess.PIPE, text=True) as server:
        try:
            next(line for line in server.stdout or () if line.startswith("CoreDNS-"))  # it listens
            until(lambda: knows("kubernetes.default.svc.cluster.local."), 60, "CoreDNS knows the cluster")
            yield server.pid
        finally:
            server.kill()

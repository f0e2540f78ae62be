"""The benchmarks of proxies and pod networks, for moments: each figure is there. None is judged."""
import os
import re
import subprocess

import pytest

from tests.harness import ROOT
from tests.harness.packages import kubernetes_programs

pytestmark = [pytest.mark.root, pytest.mark.long, pytest.mark.timeout(1800)]


def printed(name, *words, **environment):
    done = subprocess.run([f"{ROOT}/tests/bench/{name}", *words], env={**os.environ, **environment},
                          capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_each_proxy_is_measured_beside_kube_proxy():
    said = printed("proxies", "--services=3", "--changes=1", "--connections=5", KUBE_BIN=kubernetes_programs())
    assert re.findall(r"^(\w+), 3 Services, ms +Troupe +kube-proxy", said, re.M) == ["nftables", "iptables"]
    rows = re.findall(r"^  \D+ ([\d.]+) +([\d.]+) +[\d.]+$", said, re.M)
    assert len(rows) == 16 and all(float(ms) > 0 for row in rows for ms in row), said


def test_each_pod_network_is_measured_against_its_link():
    said = printed("pod-networks", "--seconds=1", "--rounds=1")
    speeds = dict(re.findall(r"^(\w+): pods ([\d.]+) Gbit/s", said, re.M))
    assert list(speeds) == ["routes", "bgp", "vxlan", "udp"] and all(float(one) > 0 for one in speeds.values()), said

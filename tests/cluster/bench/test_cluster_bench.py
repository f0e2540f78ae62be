"""`troupe bench cluster` at a tiny size: every case is measured, and nothing is left behind. No speed is judged."""
import json
import os
import signal
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest

from tests.harness import TROUPE, until
from tests.harness.packages import kubernetes_programs

# The operations that each case wants at a scale of 0.004; get_pods runs for a time.
CASES = {"rest": 0, "failover": 1, "create_pod": 2, "create_pods": 40, "memory_pods": 0, "get_pods": None,
         "list_pods": 6, "bind_pod": 40, "bind_pods": 40, "anti_affinity": 8, "deployment_small": 4,
         "deployment_large": 40}
TINY = ["--scale", "0.004", "--seconds", "0.2", "--runs", "1"]
PROGRAMS = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"]


def servers_in(directory):
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if f"{directory}/bench-".encode() in (process / "cmdline").read_bytes():
                found.append(process.name)
    return found


@pytest.fixture
def data(tmp_path):
    """The data directory; the benchmark must leave it empty."""
    directory = tmp_path / "data"
    directory.mkdir()
    yield directory
    assert not list(directory.iterdir()) and not servers_in(directory)


def bench(data, *words, **environment):
    return subprocess.run([TROUPE, "--data-dir", data, "bench", *words], capture_output=True, text=True, timeout=800,
                          env={**os.environ, **environment})


def rows_of(done):
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def check_complete(rows, systems):
    assert [(r["case"], r["system"]) for r in rows] == [(case, system) for case in CASES for system in systems]
    for r in rows:
        wanted = CASES[r["case"]]
        assert r["cut_off"] == 0 and r["version"].startswith("v1.") and r["pss_bytes"] > 1 << 20, r
        assert wanted is None or r["operations"] == r["operations_wanted"] == wanted, r
        if wanted:
            assert r["ops_per_s"] > 0 and r["p50_ms"] > 0 and r["cpu_ms_per_op"] > 0, r


def test_every_case_is_measured_on_troupe_alone(data):
    rows = rows_of(bench(data, "cluster", *TINY, "--limit", "120", "-o", "json"))
    check_complete(rows, ["troupe"])
    assert not any("times" in r for r in rows)


def test_a_slow_case_is_cut_off_and_the_next_one_runs(data):
    done = bench(data, "cluster", "--case", "create_pod,list_pods", "--scale", "0.1", "--seconds", "0.1", "--runs", "1",
                 "--limit", "0.001")
    assert done.returncode == 0, done.stderr
    lines = {line.split()[0]: line for line in done.stdout.splitlines() if line}
    assert list(lines) == ["troupe", "CASE", "create_pod", "list_pods"]
    assert "cut off in 1 of 1 runs" in lines["create_pod"] and " of 50 in " in lines["create_pod"]


def test_sigint_ends_the_servers(data):
    command = [TROUPE, "--data-dir", data, "bench", "cluster", "--case", "rest", "--seconds", "600"]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as running:
        try:
            until(lambda: len(servers_in(data)) >= 3, 60, "the masters start")
        finally:
            running.send_signal(signal.SIGINT)
        assert "interrupted" in running.communicate(timeout=60)[1] and running.returncode == 1


@pytest.mark.parametrize("words, message", [
    ("cluster --case rest,nonsense", "no case 'nonsense'; the cases are rest, failover"),
    ("cluster --peer etcd", "use --peer kubernetes"),
    ("store --peer kubernetes", "use --peer etcd"),
    ("cluster --scale 0", "--scale must be"),
    ("cluster --limit nan", "--limit must be"),
    ("cluster --clients 3", "use --scale"),
])
def test_wrong_usage_is_explained(data, words, message):
    done = bench(data, *words.split())
    assert done.returncode == 2 and message in done.stderr


@pytest.mark.parametrize("missing, etcd, message", [
    *[(name, "3.6.5", f"no program '{name}'") for name in PROGRAMS],
    (None, "3.4.23", "is etcd 3.4.23"),
])
def test_an_unfit_peer_is_named_with_the_fix(data, tmp_path, missing, etcd, message):
    for name in set(PROGRAMS) - {missing}:
        (tmp_path / name).write_text(f"#!/bin/sh\necho 'etcd Version: {etcd}'\n")
        (tmp_path / name).chmod(0o755)
    done = bench(data, "cluster", "--peer", "kubernetes", KUBE_BIN=str(tmp_path), PATH=str(data))
    assert done.returncode == 1 and message in done.stderr and "scripts/install-kubernetes" in done.stderr


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.timeout(1800)
def test_every_case_is_measured_beside_kubernetes(data):
    folder = kubernetes_programs()
    done = bench(data, "cluster", "--peer", "kubernetes", *TINY, "--limit", "120", "-o", "json", KUBE_BIN=folder)
    print(done.stderr, done.stdout)
    rows = rows_of(done)
    check_complete(rows, ["troupe", "kubernetes"])
    for ours, theirs in zip(rows[::2], rows[1::2]):
        assert " on etcd 3." in theirs["version"]
        assert ours["memory_times"] == pytest.approx(theirs["pss_bytes"] / ours["pss_bytes"], abs=0.001)
        assert not CASES[ours["case"]] or min(ours["times"], ours["cpu_times"]) > 0, ours

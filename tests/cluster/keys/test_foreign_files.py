"""No command replaces or removes a file that Troupe did not make."""
import contextlib
import shutil
import socket
import ssl
from pathlib import Path

import pytest

from tests.cluster.keys.machine import Machine, contents, make_pki
from tests.harness import ROOT, until

UP = ("up", "--masters", "1", "--nodes", "1", "--runtime", "simulated")


def put(file, text="precious\n"):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)
    file.chmod(0o600)


def test_founding_and_renewal_use_the_keys_that_are_there(tmp_path):
    pki = make_pki(tmp_path / "pki")
    before = contents(pki)
    with Machine(tmp_path) as master:
        master.serve("--new-cluster", sets=(f"pkiDir={pki}", "certificateDuration=10s"))
        assert before.items() <= contents(pki).items()
        own = [pki / "troupe-apiserver.crt", pki / "peer.crt"]
        first = [file.read_bytes() for file in own]
        until(lambda: all(file.read_bytes() not in first for file in own), 60, "its certificates are renewed")
        assert before.items() <= contents(pki).items()
        old_client = ssl.create_default_context(cadata=before[pki / "ca.crt"].decode())

        def shown():
            with socket.create_connection((master.address, 6443)) as connection:
                with contextlib.suppress(ssl.SSLCertVerificationError):
                    with old_client.wrap_socket(connection, server_hostname="api.example") as secured:
                        return ssl.DER_cert_to_PEM_cert(secured.getpeercert(True)).encode()
        until(lambda: shown() not in (None, first[0]), 60, "the renewed one is served, with the old name")


@pytest.mark.parametrize("command", ["master", "up"])
@pytest.mark.parametrize("lacks", ["ca.key", "ca.crt", "front-proxy-ca.key", "sa.key"])
def test_half_a_pair_is_refused_before_anything_is_written(tmp_path, command, lacks):
    machine = Machine(tmp_path)
    (make_pki(machine.dir / "pki") / lacks).unlink()
    before = contents(machine.dir)
    words = UP if command == "up" else ("master", "--new-cluster", *machine.sets("master"))
    assert f"without {lacks}" in machine.refusal(*words)
    assert contents(machine.dir) == before


@pytest.mark.parametrize("command, name", [
    ("master", "kubeconfig"), ("master", "pki/sa.key"), ("master", "store/notes"), ("master", "trace/1.trace"),
    ("up", "kubeconfig"), ("up", "pki/sa.key"), ("up", "up.json"), ("up", "up.sock"), ("up", "master-1/config.yaml"),
    ("up", "node-1/pki/ca.crt")])
def test_a_data_directory_that_holds_something_else_is_refused(tmp_path, command, name):
    machine = Machine(tmp_path)
    put(machine.dir / name)
    before = contents(machine.dir)
    words = UP if command == "up" else ("master", "--new-cluster", *machine.sets("master"))
    assert str(machine.dir / name.split("/")[0]) in machine.refusal(*words)
    assert contents(machine.dir) == before


def test_joining_keeps_the_files_of_another_cluster(tmp_path):
    with Machine(tmp_path) as master, Machine(tmp_path, 3) as other:
        master.serve("--new-cluster")
        invitation = master.invitation("--master")
        for role, name in [("master", "pki"), ("master", "kubeconfig"), ("node", "pki"), ("node", "masters"),
                           ("node", "pods/0a1b-2c/volume"), ("node", "containerd/config.toml")]:
            (make_pki if name == "pki" else put)(other.dir / name)
            before = contents(other.dir)
            assert "is there already" in other.refusal(role, *invitation, *other.sets(role))
            assert contents(other.dir) == before
            shutil.rmtree(other.dir)
        assert other.name not in master.troupe("member", "list")


def test_a_node_joins_another_cluster_over_its_own_files(tmp_path):
    with Machine(tmp_path, 4) as node:
        for number in (2, 3):
            with Machine(tmp_path, number) as master:
                master.serve("--new-cluster")
                node.start("node", *master.invitation(), *node.sets("node"))
                until(lambda: master.kubectl("get", "node", node.name), 60, "the node has joined")
                node.stop()
                (node.dir / "config.yaml").unlink()


def test_snapshots_replace_only_snapshots_and_restore_keeps_keys(tmp_path):
    nightly, notes, link = tmp_path / "nightly", tmp_path / "notes", tmp_path / "link"
    with Machine(tmp_path) as master:
        master.serve("--new-cluster")
        nightly.touch()  # as mktemp does
        master.troupe("snapshot", "save", nightly)
        first = nightly.read_bytes()
        master.troupe("snapshot", "save", nightly)
        assert nightly.read_bytes() != first
        put(notes)
        put(tmp_path / "next.part")
        link.symlink_to(notes)
        for file in (notes, link, tmp_path / "next"):
            assert "is not a snapshot" in master.refusal("snapshot", "save", file)
        assert notes.read_text() == link.read_text() == (tmp_path / "next.part").read_text() == "precious\n"
    new = Machine(tmp_path, 3)
    before = contents(make_pki(new.dir / "pki"))
    assert "ca.crt is there already" in new.refusal("snapshot", "restore", nightly, "--pki", master.dir / "pki",
                                                    *new.sets("master"))
    assert contents(new.dir) == before
    new.troupe("snapshot", "restore", nightly, *new.sets("master"))
    assert before.items() <= contents(new.dir).items()


def test_replay_replaces_only_its_own_test(tmp_path):
    recording = Path(ROOT, "tests/unit/actors/debug/recordings/node-gets-a-range.recording")
    machine = Machine(tmp_path)
    for _ in range(2):
        machine.troupe("replay", recording, "--as-test", tmp_path / "test")
    put(tmp_path / "notes")
    assert "is not a recording" in machine.refusal("replay", recording, "--as-test", tmp_path / "notes")
    assert (tmp_path / "notes").read_text() == "precious\n"


@pytest.mark.destructive
@pytest.mark.shape(nodes=0)
def test_the_directory_of_up_keeps_its_keys_and_an_edited_kubeconfig(cluster, tmp_path):
    cluster.kubectl("config", "set-cluster", "troupe", "--server=https://elsewhere.example")
    edited = Path(cluster.kubeconfig).read_text()
    cluster.down()
    machine = Machine(tmp_path)
    machine.dir = Path(cluster.dir)
    assert "troupe up" in machine.refusal("master", "--new-cluster", *machine.sets("master"))
    cluster.up()
    assert Path(cluster.kubeconfig + ".1").read_text() == edited
    cluster.kubectl("get", "namespaces")

"""scripts/install-kubectl on a machine whose /usr/local, PATH and mirror are the test's. It uses no network."""
import os
import subprocess

import pytest

from tests.runner.programs import ROOT

pytestmark = pytest.mark.root
OURS = "lib/troupe/kubectl"


def write_kubectl(path, minor):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f'#!/bin/sh\necho \'"minor": "{minor}"\'\n')
    path.chmod(0o755)
    return path.read_text()


@pytest.fixture
def local(tmp_path):
    """What the script sees as /usr/local."""
    (tmp_path / "local/bin").mkdir(parents=True)
    return tmp_path / "local"


@pytest.fixture
def install(tmp_path, local):
    tools, mirror = tmp_path / "tools", tmp_path / "mirror"
    tools.mkdir()
    for name in set(os.listdir("/usr/bin")) - {"kubectl"}:
        (tools / name).symlink_to(f"/usr/bin/{name}")
    (mirror / "dists/trixie").mkdir(parents=True)
    (mirror / "dists/trixie/Release").write_text("Suite: trixie\nComponents: main\n")
    (tmp_path / "sources.list").write_text(f"deb [trusted=yes] file:{mirror} bookworm main\n")
    (tmp_path / "apt.conf").write_text(
        f'Dir::Etc {{ SourceList "{tmp_path}/sources.list"; SourceParts "/dev/null"; }};\nDir::Cache "{tmp_path}";\n'
        f'Dir::State::Lists "{tmp_path}";\nAPT::Sandbox::User "root";\n')
    return lambda: subprocess.run(
        ["unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /usr/local; exec "$1"', local,
         ROOT / "scripts/install-kubectl"],
        env={"PATH": f"/usr/local/bin:{tools}", "APT_CONFIG": tmp_path / "apt.conf"}, capture_output=True, text=True)


def test_a_current_one_on_the_path_is_used(install, local):
    write_kubectl(local / "bin/kubectl", "33+")
    assert install().stdout == "/usr/local/bin/kubectl\n"
    assert not (local / "lib").exists()


def test_ours_gets_on_the_path_when_there_is_none(install, local):
    write_kubectl(local / OURS, 32)
    assert install().stdout == "/usr/local/bin/kubectl\n"
    assert os.readlink(local / "bin/kubectl") == f"/usr/local/{OURS}"


@pytest.mark.parametrize("mode", [0o755, 0o644], ids=["old", "not-executable"])
def test_another_file_of_that_name_stays(install, local, mode):
    write_kubectl(local / OURS, 32)
    theirs = write_kubectl(local / "bin/kubectl", 20)
    (local / "bin/kubectl").chmod(mode)
    done = install()
    assert done.stdout == f"/usr/local/{OURS}\n" and "export PATH=/usr/local/lib/troupe:" in done.stderr
    assert (local / "bin/kubectl").read_text() == theirs


def test_a_mirror_without_debians_signature_is_refused(install, local):
    done = install()
    assert done.returncode == 1 and "is not signed" in done.stderr, done.stderr
    assert not (local / "lib").exists()

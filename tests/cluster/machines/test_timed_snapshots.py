"""A master saves snapshots by itself, keeps the newest, and says when it cannot."""
import json

import pytest

from tests.harness import until
from tests.harness.site import DATA, PATIENCE

pytestmark = pytest.mark.root
OFTEN = ("--set", "checkupPeriod=200ms")
DIR = f"{DATA}/master/snapshots"


def listed(master, *words):
    return json.loads(master.troupe("snapshot", "list", "-o", "json", *words))["snapshots"]


def own(master):
    return [s for s in listed(master) if "/auto-m1-" in s["file"] and s["file"].endswith("Z.snapshot")]


def test_the_newest_are_kept_and_one_is_restored(site):
    master = site.machine("m1")
    master.found(*OFTEN, "--set", "snapshotInterval=1s", "--set", "snapshotRetention=2")
    first = until(lambda: own(master), PATIENCE, "a snapshot")[0]["file"]
    lookalike = first.rpartition("-")[0] + "-20200101T000000Z.snapshot"
    others = [f"{DIR}/mine.snapshot", f"{DIR}/auto-m2-00000000-20200101T000000Z.snapshot"]
    for file in others:
        master.troupe("snapshot", "save", file)
    master.path(lookalike).write_text("notes\n")
    master.kubectl("create", "configmap", "kept", "--from-literal=a=b")
    revision = int(master.get("configmap", "kept")["metadata"]["resourceVersion"])
    until(lambda: own(master)[0]["revision"] >= revision and not master.path(first).exists(), PATIENCE, "two newer")
    master.stop("master")

    kept = own(master)
    assert len(kept) == 2 and all(master.path(file).exists() for file in [lookalike, *others])
    assert master.sh(f"stat -c %a {DIR} {kept[0]['file']}").split() == ["700", "600"]
    assert master.sh(f"find {DIR} -name '*.part'") == ""
    assert kept[1]["file"] in master.troupe("snapshot", "list", DIR)

    master.sh(f"mv {DATA}/master {DATA}/old")
    master.troupe("snapshot", "restore", kept[1]["file"].replace("/master/", "/old/"))
    master.start("master")
    master.wait_serving()
    assert master.get("configmap", "kept")["data"] == {"a": "b"}


def test_the_age_of_the_newest_decides_and_a_full_disk_is_a_finding(site):
    master = site.machine("m1")
    master.found(*OFTEN)

    def restart():
        master.stop("master")
        name = f"round-{len(master.log('master'))}"  # a chore that starts after the snapshots' does
        master.path(f"{DATA}/master/manifests/round.json").write_text(
            json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}))
        master.start("master")
        until(lambda: master.get("namespace", name), PATIENCE, "a round of chores")

    until(master.path(f"{DATA}/master/manifests").exists, PATIENCE, "the first round")
    restart()
    assert listed(master) == []  # a new master has none

    master.sh(f"touch -d '2 hours ago' {DATA}/master/pki/ca.crt; mkdir {DIR}; mount -t tmpfs -o size=8m none {DIR}")
    restart()
    until(lambda: "SnapshotFailed: timed snapshots fail: another one would leave" in master.troupe("status"),
          PATIENCE, "the finding")
    until(lambda: master.sh(f"ls {DIR}") == "", PATIENCE, "nothing is left of it")
    master.sh(f"mount -o remount,size=1g {DIR}")
    until(lambda: "resolved: SnapshotFailed" in master.log("master"), PATIENCE, "its end")
    only, = own(master)
    restart()
    assert own(master) == [only]

    master.run("mv", only["file"], only["file"].rpartition("-")[0] + "-20250101T000000Z.snapshot")
    until(lambda: len(own(master)) == 2, PATIENCE, "one that is overdue")

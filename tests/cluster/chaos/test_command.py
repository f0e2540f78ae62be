"""`troupe chaos` as a user types it (docs/chaos.md)."""
import contextlib
import json
import os
import pty
import re
import shlex
import subprocess
from xml.etree import ElementTree

import pytest

from tests.harness import ROOT, TROUPE, until

three_masters = pytest.mark.shape(masters=3, nodes=1)
SHORT = """# für alle: a comment that is not ASCII
for: 3s
workload: {clients: 2, applications: [deployment, statefulset, services], changeEvery: 1s}
faults:
  - {do: kill-actor, actor: "leader/*", every: 1s}
  - {do: delete-pod, at: 1s}
"""
# Only the kill of all masters, which is the third fault, stops writes for 3 s.
NEEDLE = """for: 5s
needs: {masters: 3, majority: true}
workload: {clients: 1}
faults:
  - {do: kill-actor, actor: leader/deployment, at: 0s, every: 1s}
  - {do: kill-process, process: all-masters, at: 1500ms, for: 4s}
expect: {writeWithin: 3s}
"""


def words(data_dir, *more):
    return [TROUPE, "--data-dir", str(data_dir), "chaos", *map(str, more)]


def chaos(data_dir, *more, stdin=subprocess.DEVNULL):
    return subprocess.run(words(data_dir, *more), stdin=stdin, capture_output=True, text=True, timeout=900,
                          env={**os.environ, "KUBECONFIG": "", "HOME": str(data_dir)})


def troubled(cluster):
    """The processes that have a fault or do not answer."""
    seen = json.loads(chaos(cluster.dir, "status", "-o", "json").stdout)["processes"]
    return [one["name"] for one in seen if one.get("faults") or one.get("silent")]


def test_list_and_show_need_no_cluster(tmp_path):
    folder = os.path.join(ROOT, "examples/chaos/scenarios")
    names = sorted(name.removesuffix(".yaml") for name in os.listdir(folder))
    listed = chaos(tmp_path, "list").stdout.split("\n\n")[0].splitlines()[1:]
    assert [line.split()[0] for line in listed] == names and len(names) >= 15
    with open(f"{folder}/mixed.yaml") as file:
        assert chaos(tmp_path, "show", "mixed").stdout == file.read()


@pytest.mark.parametrize("line, says", [
    ("run", "either a scenario"), ("run mixed --kill actors", "either a scenario"), ("run mixd", "chaos list"),
    ("run --kill cats", "--kill"), ("run mixed --for 10", "30s"), ("run mixed --for 0", "1s to"),
    ("run mixed --only 3", "add --seed"), ("run mixed --seed 1 --only 3,x", "not 'x'"), ("run mixed --id A/B", "--id"),
    ("show nothing", "chaos list"), ("cut master-1 --for 1h", "5m"), ("strike melt master-1", "kill-actor"),
    ("strike pause-actor master-1", "needs an actor"), ("run wrong.yaml", "wrong.yaml:3")])
def test_wrong_usage_is_told_without_a_cluster(tmp_path, monkeypatch, line, says):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "wrong.yaml").write_text("faults:\n- do: kill-actor\n  evry: 1s\n")
    done = chaos(tmp_path, *line.split())
    assert (done.returncode, done.stdout) == (2, "") and says in done.stderr


@three_masters
def test_faults_by_hand_keep_a_majority_and_can_be_healed(cluster):
    leader = cluster.leader()
    other = "master-2" if leader == "master-1" else "master-1"
    assert leader in chaos(cluster.dir, "cut", "leader", "--for", "5m").stdout
    refused = chaos(cluster.dir, "freeze", other)
    assert refused.returncode == 1 and "--majority" in refused.stderr
    assert chaos(cluster.dir, "freeze", "node-1", "--for", "5m").returncode == 0
    until(lambda: troubled(cluster) == [leader, "node-1"], 30, "both faults show")
    assert chaos(cluster.dir, "heal").stdout.count("ended: freeze node-1") == 1
    until(lambda: not troubled(cluster), 30, "no fault is left")


@three_masters
def test_elsewhere_it_needs_the_role_and_a_confirmation(cluster, user, tmp_path):
    def kubeconfig_of(client):
        file = tmp_path / client.user.rsplit(":", 1)[1]
        file.write_text(json.dumps({
            "current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
            "users": [{"name": "u", "user": {"token": client.token}}],
            "clusters": [{"name": "c", "cluster": {"server": "https://%s:%d" % client.address,
                                                   "certificate-authority": cluster.path("pki", "ca.crt")}}]}))
        return ["--kubeconfig", file]

    def typing(answer, *more):
        terminal, its_end = pty.openpty()
        with open(terminal, "wb", 0) as keys, open(its_end, "rb") as typed:
            keys.write(answer)
            return chaos(tmp_path, *more, stdin=typed)

    scenario = tmp_path / "short.yaml"
    scenario.write_bytes(SHORT.replace("\n", "\r\n").encode("utf-16"))
    refused = chaos(tmp_path, "run", scenario, "--yes", *kubeconfig_of(user(role="admin", cluster_wide=True)))
    assert refused.returncode == 1 and "role.yaml" in refused.stderr

    cluster.kubectl("apply", "-f", f"{ROOT}/examples/chaos/role.yaml")
    allowed = kubeconfig_of(user(role="chaos", cluster_wide=True))
    for asked in ["run", scenario], ["cut", "master-1"]:
        unasked = chaos(tmp_path, *asked, *allowed)
        assert unasked.returncode == 2 and "--yes" in unasked.stderr
        assert "nothing was done" in typing(b"y\n", *asked, *allowed).stderr
    assert not troubled(cluster)

    reports = [f"--{form}={tmp_path / form}" for form in ("json", "junit", "html")]
    done = typing(b"yes\n", "run", scenario, "--seed", 7, *reports, *allowed)
    assert done.returncode == 0 and "forbidden" not in done.stdout + done.stderr, done.stdout + done.stderr
    assert json.loads((tmp_path / "json").read_text())["seed"] == 7
    assert len(ElementTree.parse(tmp_path / "junit").findall(".//testcase")) >= 8
    assert "<svg" in (tmp_path / "html").read_text()


@three_masters
def test_a_fault_ends_though_its_command_is_killed(cluster, tmp_path):
    (tmp_path / "cut.yaml").write_text("faults: [{do: cut-link, process: follower, at: 0s, for: 4s}]")
    with subprocess.Popen(words(cluster.dir, "run", tmp_path / "cut.yaml", "--kubeconfig", cluster.kubeconfig),
                          stderr=subprocess.PIPE, text=True) as run, contextlib.ExitStack() as end:
        end.callback(run.kill)
        assert any("cut the links" in line for line in run.stderr)
    assert troubled(cluster)
    until(lambda: not troubled(cluster), 30, "the cut ends")


@three_masters
def test_a_run_that_was_not_what_its_user_meant_does_not_pass(cluster, tmp_path):
    spared = chaos(cluster.dir, "run", "mixed", "--spare", "mastr-1")
    assert spared.returncode == 2 and "mastr-1" in spared.stderr
    file = tmp_path / "scenario.yaml"
    good = "for: 1m\nfaults:\n- {do: kill-actor, actor: leader/job, at: 0s, every: 1s}\n"
    mistyped = "workload: {manifests: [{apiVersion: v1, kind: ConfigMap, metadata: {name: x}, dta: 1}]}"
    for more, says in [("- {do: kill-actor, process: worker-*, at: 0s}", "never done"), (mistyped, "dta")]:
        file.write_text(good + more)
        done = chaos(cluster.dir, "run", file, "--for", "1s")
        assert done.returncode == 1 and done.stdout.startswith("Undecided") and says in done.stdout, done.stdout
    file.write_text(good)
    with subprocess.Popen(words(cluster.dir, "run", file, "--kubeconfig", cluster.kubeconfig), text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE) as run:
        assert any("kill the actor" in line for line in run.stderr)
        run.terminate()
        assert "SIGTERM" in run.communicate(timeout=120)[0] and run.returncode == 1


@pytest.mark.long
@pytest.mark.destructive
@three_masters
def test_a_failure_is_shrunk_and_its_command_repeats_it(cluster, tmp_path):
    (tmp_path / "a needle.yaml").write_text(NEEDLE)
    done = chaos(cluster.dir, "run", tmp_path / "a needle.yaml", "--majority", "--shrink")
    assert done.returncode == 1 and "/console" in done.stdout, done.stdout + done.stderr
    repeat = shlex.split(re.search(r"troupe --data-dir .*", done.stdout)[0])
    assert repeat[-2:] == ["--only", "3"]
    again = chaos(cluster.dir, *repeat[4:], "--times", 2)
    assert again.returncode == 1 and "2 of 2 runs failed" in again.stdout
    assert chaos(cluster.dir, *repeat[4:-1], "1,2,4").returncode == 0

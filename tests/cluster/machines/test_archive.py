"""The archive on systems that have none of Troupe's libraries."""
import pytest

from tests.harness import packages, until

pytestmark = [pytest.mark.root, pytest.mark.long, pytest.mark.timeout(1800)]


def unpacked(site, version, folder="/opt"):
    machine = site.machine("a", root=packages.system(version), program=None)
    machine.run("mkdir", "-p", folder)
    machine.run("tar", "-C", folder, "-xzf", machine.upload(packages.archive()))
    machine.run("ln", "-s", f"{folder}/troupe/bin/troupe", "/usr/local/bin/")
    return machine


def cron_job(zone):
    pod = {"restartPolicy": "Never", "containers": [{"name": "c", "image": "busybox:1.35", "command": ["true"]}]}
    return {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "old"},
            "spec": {"schedule": "@every 1s", "timeZone": zone, "jobTemplate": {"spec": {"template": {"spec": pod}}}}}


def test_it_runs_pods_with_its_own_libraries_and_children_with_the_systems(site):
    machine = unpacked(site, 13, "/srv/any: $folder")
    machine.sh("rm -rf /usr/lib/*/gconv /usr/share/zoneinfo/US")
    machine.path("/etc/master.yaml").write_text("name: m\n", encoding="utf-16")
    machine.found("--config", "/etc/master.yaml")
    token = machine.troupe("token", "create", "--print-join-command").split()
    machine.start("node", "--join", f"{machine.address}:6443", *token[token.index("--token"):])
    machine.wait_ready("a")
    machine.load_images()

    machine.apply(cron_job("US/Eastern"))
    until(lambda: machine.get("cronjob", "old")["status"]["lastSuccessfulTime"], 120, "a Job has run")

    for pid in machine.run("pgrep", "-x", "troupe").split():
        mapped = machine.sh(f"grep -o '/.*\\.so.*' /proc/{pid}/maps").splitlines()
        assert mapped and all(file.startswith("/srv/any") for file in mapped)
    containerd = machine.run("pgrep", "-x", "containerd")
    assert "/srv/any" not in machine.run("cat", f"/proc/{containerd}/maps")
    assert "LD_" not in machine.run("cat", f"/proc/{containerd}/environ")
    assert token[token.index("--token") + 1] not in machine.run("ps", "-ww", "-C", "troupe", "-o", "args")

    platform = machine.run("dpkg", "--print-architecture")
    assert machine.get("node", "a")["status"]["nodeInfo"]["architecture"] == platform
    assert f'"linux/{platform}"' in machine.kubectl("get", "--raw", "/version")


def test_a_master_runs_on_an_older_c_library_and_an_old_containerd_is_named(site):
    machine = unpacked(site, 11)
    machine.found()
    machine.apply(cron_job("Europe/Berlin"))
    until(lambda: machine.get("pods")["items"], 120, "the controllers make a Job and its pod")
    checked = machine.attempt("troupe", "--data-dir", "/var/lib/troupe/node", "preflight", "node")
    assert checked.returncode == 1 and "does not serve version 1 of the CRI" in checked.stdout


def test_it_starts_itself_again(site):
    machine = unpacked(site, 13)
    kubeconfig = machine.run("troupe", "up", "--detach", "--masters", "1", "--nodes", "1")
    assert " Ready " in machine.run("kubectl", "--kubeconfig", kubeconfig, "get", "nodes")
    machine.run("troupe", "down")


def test_a_part_of_it_says_what_is_missing(site):
    machine = unpacked(site, 13)
    for damage in ("cp /opt/troupe/bin/troupe /tmp/; /tmp/troupe version",
                   "truncate -s 9000 /opt/troupe/lib/ld-linux*; troupe version"):
        done = machine.attempt("sh", "-c", damage)
        assert done.returncode == 127 and "unpack all of it" in done.stderr

"""The Debian package under systemd: installation, upgrade, removal and purge."""
import pytest

from tests.harness import packages, until

pytestmark = [pytest.mark.root, pytest.mark.long, pytest.mark.timeout(1800)]
UNITS = ("troupe-master", "troupe-node")


@pytest.fixture
def machine(site):
    made = site.machine("a", root=packages.system(), program=None, systemd=True)
    made.environment["DEBIAN_FRONTEND"] = "noninteractive"
    return made


def install(machine, package):
    return machine.sh(f"dpkg --install {machine.upload(package)} 2>&1")


def pids(machine):
    return [int(machine.run("systemctl", "show", "--value", "-p", "MainPID", unit)) for unit in UNITS]


def traces(machine):
    """All that is named after Troupe or names it, but for the package managers' logs and backups."""
    return machine.sh("find /etc /usr /var/lib /var/log -name '*troupe*'; "
                      "grep -l troupe /var/cache/debconf/*.dat /var/lib/dpkg/status || [ $? = 1 ]").split()


def run_cluster_with_pod(machine):
    """By the units' settings files, which every version reads. Returns the process of the pod."""
    machine.sh("echo ARGS=--new-cluster >/etc/troupe/master.env; systemctl enable --now troupe-master")
    machine.wait_serving()
    words = machine.troupe("token", "create", "--print-join-command").partition(" --join ")[2]
    machine.path("/etc/troupe/node.env").write_text(f"TROUPE_NAME=n\nARGS=--join {words}\n")
    machine.run("systemctl", "enable", "--now", "troupe-node")
    machine.wait_ready("n")
    machine.sh("echo >/etc/troupe/master.env; echo TROUPE_NAME=n >/etc/troupe/node.env")
    machine.load_images()
    machine.kubectl("run", "one", "--image=busybox:1.35", "--", "sleep", "86400")
    return until(lambda: pod_process(machine), 120, "the pod runs")


def pod_process(machine):
    return machine.run("pgrep", "-fx", "sleep 86400")


def pod_goes_on(machine, process):
    until(lambda: machine.kubectl("exec", "one", "--", "hostname") == "one", 120, "the node serves the pod")
    assert pod_process(machine) == process
    assert machine.get("pod", "one")["status"]["containerStatuses"][0]["restartCount"] == 0


def test_an_installation_starts_nothing_and_a_purge_leaves_nothing(machine):
    assert "troupe init" in install(machine, packages.package())
    install(machine, packages.package())
    assert pids(machine) == [0, 0]
    assert machine.attempt("systemctl", "is-enabled", *UNITS).stdout.split() == ["disabled"] * 2
    assert machine.run("dpkg", "--verify", "troupe") == ""
    machine.run("systemctl", "enable", *UNITS)
    machine.run("dpkg", "--purge", "troupe")
    assert traces(machine) == []


@pytest.mark.timeout(3600)  # the released program may have to be built
def test_an_upgrade_from_the_released_package_restarts_the_services_and_no_pod(machine):
    install(machine, packages.released_package(packages.released_program()))
    process = run_cluster_with_pod(machine)
    before = pids(machine)
    install(machine, packages.package())  # which asks nothing about the edited settings
    pod_goes_on(machine, process)
    for unit, old, new in zip(UNITS, before, pids(machine)):
        assert new not in (0, old)
        assert machine.run("readlink", f"/proc/{new}/exe") == "/usr/bin/troupe"
        assert machine.run("systemctl", "show", "--value", "-p", "StartLimitIntervalUSec", unit) == "0"


def test_the_life_of_a_machine_with_a_pod(machine):
    package = packages.package()
    install(machine, package)
    process = run_cluster_with_pod(machine)

    before = pids(machine)
    machine.sh(r"printf '#!/bin/sh\nexit 101\n' | install /dev/stdin /usr/sbin/policy-rc.d")
    install(machine, package)
    assert pids(machine) == before, "the administrator's policy forbids restarts"
    machine.sh("rm /usr/sbin/policy-rc.d; systemctl stop troupe-node")
    install(machine, package)
    master, node = pids(machine)
    assert master not in (0, before[0]) and node == 0, "what was stopped stays stopped"
    machine.run("systemctl", "start", "troupe-node")

    said = machine.run("dpkg", "--remove", "troupe")
    assert "/var/lib/troupe" in said and "pods" in said
    assert machine.attempt("pgrep", "-x", "troupe").stdout == ""
    assert pod_process(machine) == process
    install(machine, package)
    pod_goes_on(machine, process)

    machine.run("debconf-set-selections", stdin="troupe troupe/purge-data boolean true\n")
    assert "is mounted" in machine.sh("dpkg --purge troupe 2>&1"), "its pod still runs"
    assert machine.path("/var/lib/troupe/master/config.yaml").exists()
    assert not machine.path("/etc/troupe").exists()


@pytest.mark.parametrize("answer, prepare, says, kept", [
    ("", ":", "Delete that folder", True),
    ("true", "mount --mkdir --bind /srv '/var/lib/troupe/node/a volume'", "a volume is mounted", True),
    ("true", "ln -s /srv /var/lib/troupe/node/link", "is deleted", False)], ids=["unasked", "mount", "agreed"])
def test_a_purge_deletes_data_only_when_told_to_and_never_through_a_mount(machine, answer, prepare, says, kept):
    install(machine, packages.package())
    machine.sh(f"mkdir /var/lib/troupe/node; touch /var/lib/troupe/node/key /srv/precious; {prepare}")
    if answer:
        machine.run("debconf-set-selections", stdin=f"troupe troupe/purge-data boolean {answer}\n")
    assert says in machine.sh("dpkg --purge troupe 2>&1")
    assert machine.path("/srv/precious").exists()
    assert machine.path("/var/lib/troupe/node/key").exists() == kept
    assert traces(machine) == (["/var/lib/troupe"] if kept else [])


def test_a_removal_stops_the_services_without_systemd_too(site):
    machine = site.machine("a", root=packages.system(), program=None)
    install(machine, packages.package())
    machine.run("troupe", "init", "--no-node")
    machine.run("dpkg", "--remove", "troupe")
    until(lambda: machine.attempt("pgrep", "-x", "troupe").returncode == 1, 30, "no process is left")

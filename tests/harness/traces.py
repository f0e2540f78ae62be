"""What is on a machine of the fixture `site`, to compare before and after."""
import os
import re
import subprocess
from pathlib import Path

from cluster import Failed, until

from tests.harness.site import Machine

# The test's own files, what kubectl keeps, and systemd's journal.
OWN = re.compile(r"file (/home/admin|/mnt|/var/log/journal|/run/systemd/journal)\b")
SETTINGS = ("ip_forward", "conf/all/rp_filter")


def traces(machine: Machine) -> set[str]:
    """Its files, control groups, mounts, links, addresses, routes, rules, kernel settings and processes: a line each."""
    written = [f"/{path.relative_to(machine.dir / 'upper')}" for path in (machine.dir / "upper").rglob("*")]
    # The overlay copies a directory up when something is written into it, and marks one that is removed.
    files = [path for path in written if not os.path.isdir(machine.root + path)
             or not machine.path(path).is_dir() and os.listdir(machine.root + path)]
    files += machine.run("find", "/var/lib", "/run", "/tmp", "/dev/shm", "-xdev").splitlines()
    seen = {
        "file": files,
        "group": machine.run("find", "/sys/fs/cgroup", "-type", "d").splitlines(),
        "mount": [line.split()[4] for line in Path(f"/proc/{machine.pid}/mountinfo").read_text().splitlines()],
        "process": [f"{comm.parent.name} {name}" for comm in machine.path("/proc").glob("[0-9]*/comm")
                    if (name := _text(comm))],
    }
    return network_traces(f"/proc/{machine.pid}/ns/net") | {
        line for kind, all in seen.items() for one in all if not OWN.match(line := f"{kind} {one}")}


def network_traces(namespace: str) -> set[str]:
    """Those of a network namespace. What IPv6 gives each link by itself is left out."""
    def lines(*command: str) -> list[str]:
        done = subprocess.run(["nsenter", f"--net={namespace}", *command], check=True, capture_output=True, text=True)
        return [line.strip() for line in done.stdout.splitlines() if not re.search("fe80:|ff00::", line)]

    def of_both(*words: str) -> list[str]:
        return lines("ip", "-4", *words) + (lines("ip", "-6", *words) if os.path.exists("/proc/net/if_inet6") else [])

    seen = {
        "link": [re.split("[:@]", line)[1].strip() for line in lines("ip", "-o", "link")],
        "address": [" ".join(line.split()[1:4]) for line in of_both("-o", "address")],
        "route": of_both("route", "show", "table", "all") + of_both("rule"),
        "rule": lines("nft", "--stateless", "list", "ruleset"),
        "virtual server": lines("sh", "-c", "[ ! -e /proc/net/ip_vs ] || tail -n +4 /proc/net/ip_vs"),
        "setting": lines("grep", "", *(f"/proc/sys/net/ipv4/{name}" for name in SETTINGS)),
    }
    return {f"{kind} {one}" for kind, all in seen.items() for one in all}


def _text(file: Path) -> str:
    try:
        return file.read_text().strip()
    except OSError:  # the process has ended
        return ""


def assert_as_before(machine: Machine, before: set[str], apart_from: tuple[str, ...] = ()) -> None:
    """Waits a little: the kernel takes a pod's network apart after its end."""
    def same() -> bool:
        now = traces(machine)
        if any(not line.startswith(apart_from) for line in now ^ before):
            raise Failed(f"left: {sorted(now - before)}; lost: {sorted(before - now)}")
        return True

    until(same, 20, f"{machine.name} is as before")

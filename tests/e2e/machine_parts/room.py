"""What the node has, keeps back and shares out; and what it does when that runs short."""
import json
import os
import re
import subprocess
from pathlib import Path

from claiming import PATIENCE, Tree, thing
from cluster import expect, until
from machine_parts.stage import NODE, Stage, pod

FOR_PODS = 200 << 20
HARD = 20 << 20
PIDS = 300
PAGES = Path("/sys/kernel/mm/hugepages")
CRITICAL = "system-node-critical"


def prepare(c: Stage) -> None:
    """The node is shown two pages of 2 MiB; the kernel sets none aside."""
    subprocess.run(["mount", "-t", "tmpfs", "pages", PAGES.parent], check=True)
    (PAGES / "hugepages-2048kB").mkdir(parents=True)
    (PAGES / "hugepages-2048kB/nr_hugepages").write_text("2")
    memory = int(re.findall(r"MemTotal: *(\d+)", Path("/proc/meminfo").read_text())[0]) << 10
    pids = min(int(Path("/proc/sys/kernel", name).read_text()) for name in ("pid_max", "threads-max"))
    c.sets += [f"systemReserved=memory={memory - FOR_PODS - (104 << 20)},cpu={len(os.sched_getaffinity(0)) - 1},pid={pids - PIDS}",
               "kubeReserved=memory=100Mi,cpu=100m", f"evictionHard=memory.available={HARD},imagefs.available=50%",
               "evictionSoft=memory.available=100Mi", "evictionSoftGracePeriod=memory.available=500ms", "evictionMaxPodGracePeriod=60",
               "evictionPressureTransitionPeriod=0s", "podLogsDir=/var/log/pods"]


def hog(mebibytes: int) -> str:
    return f"(dd if=/dev/zero bs={mebibytes}M count=1 | sleep 9999 &)"


def allocatable(c: Stage) -> None:
    """74, 117, 118, 160, 161: allocatable is what reserves and huge pages leave; 20: logs, also where collectors look"""
    has = c.get("node", NODE)["status"]["allocatable"]
    expect((has["cpu"], has["memory"], has["hugepages-2Mi"]) == ("900m", f"{(FOR_PODS - HARD) >> 20}Mi", "4Mi"), has)
    asks = pod("asks", "echo $cpu $memory $(grep -h . /plain/* /projected/*)", hostNetwork=False)
    refs: Tree = {name: {"resourceFieldRef": {"containerName": "main", "resource": f"limits.{name}"}} for name in ("cpu", "memory")}
    files: Tree = {"downwardAPI": {"items": [{"path": name, **ref} for name, ref in refs.items()]}}
    asks["spec"]["volumes"] += [{"name": "plain", **files}, {"name": "projected", "projected": {"sources": [files]}}]
    main = asks["spec"]["containers"][0]
    main["env"] = [{"name": name, "valueFrom": ref} for name, ref in refs.items()]
    main["volumeMounts"] += [{"name": name, "mountPath": f"/{name}"} for name in ("plain", "projected")]
    c.run(asks)
    line = " ".join([f"1 {FOR_PODS - HARD}"] * 3) + "\n"
    until(lambda: c.kubectl("logs", "asks") == line, PATIENCE, f"its log is {line}")
    log = until(lambda: list(Path("/var/log/containers").glob("asks_default_main-*.log")), PATIENCE, "a link")[0].resolve()
    expect(log.match("/var/log/pods/default_asks_*/main/0.log") and log.read_text().endswith(f" stdout F {line}"), log)
    state = "status" if c.oci == "crun" else "state.json"
    expect(list(Path("/run/containerd/runc").glob(f"*/*/{state}")), f"{c.oci} runs it")
    c.create(pod("pages", resources={"limits": {"hugepages-2Mi": "6Mi", "cpu": "10m"}}))
    c.ended("pages", "OutOfhugepages-2Mi", "capacity: 4194304", disrupted=False)


def weights(c: Stage) -> None:
    """283: running pods weigh what they ask of the CPU, and no more than the node has is given"""
    c.create(pod("done", "exit", {"requests": {"cpu": "800m"}}, restartPolicy="Never"))
    c.status_of("done", "Succeeded")
    until(lambda: not list(c.group("cpu", "burstable").glob("*/*/cgroup.procs")), PATIENCE, "its sandbox has stopped")
    c.run(pod("light", resources={"requests": {"cpu": "125m"}}), pod("heavy", resources={"requests": {"cpu": "500m"}}), pod("idle", resources={}))
    if c.given:
        subprocess.run(["systemctl", "--user", "daemon-reload"], env={"XDG_RUNTIME_DIR": "/run"}, check=True)
    light, heavy = ("pod" + c.look(f"pods/{name}")["metadata"]["uid"] for name in ("light", "heavy"))
    for below, shares, weight in (("", 921, 36), ("besteffort", 2, 1), ("burstable", 640, 24), (f"burstable {light}", 128, 5), (f"burstable {heavy}", 512, 20)):
        group = c.group("cpu", *below.split())
        file, wanted = (group / "cpu.shares", shares) if (group / "cpu.shares").exists() else (group / "cpu.weight", weight)
        until(lambda: int(file.read_text()) == wanted, PATIENCE, f"{file} is {wanted}")
    more = {"requests": {"cpu": "300m"}}
    c.create(pod("forced", resources=more), pod("waits", resources=more, nodeName=""))
    c.ended("forced", "OutOfcpu", "used: 625", disrupted=False)
    c.event("Insufficient cpu")


def extended(c: Stage) -> None:
    """287: what is added to the Node's capacity is given out, by priority"""
    def capacity(amount: str | None) -> None:
        c.kubectl("patch", "node", NODE, "--subresource=status", "--type=merge", "-p", json.dumps({"status": {"capacity": {"example.com/seat": amount}}}))
        until(lambda: c.node()["allocatable"].get("example.com/seat") == amount, PATIENCE, f"{amount} is allocatable")
    capacity("1")
    c.create({**thing("PriorityClass", "first", value=4), "apiVersion": "scheduling.k8s.io/v1"})
    seat = {"limits": {"example.com/seat": 1}}
    c.run(pod("low", resources=seat, nodeName=""))
    c.run(pod("high", resources=seat, nodeName="", priorityClassName="first"))
    until(lambda: c.look("pods/low")["code"] == 404, PATIENCE, "the lower one has gone")
    capacity(None)


def reserves(c: Stage) -> None:
    """a pod without limits gets neither reserved memory nor reserved process ids"""
    c.run(pod("takes", "dd if=/dev/zero of=/dev/null bs=250M count=1; echo $? >/out/dd", priorityClassName=CRITICAL))
    expect(Path("/run/out/dd").read_text() == "137\n", "the kernel killed it")
    expect(int((c.group("pids") / "pids.max").read_text()) == PIDS, "process ids are limited")


def soft_eviction(c: Stage) -> None:
    """below a soft threshold goes who exceeds its request, with its grace"""
    c.run(pod("modest", resources={"requests": {"memory": "30Mi"}}))
    c.create(pod("greedy", f"trap 'sleep 2; touch /out/in-peace; exit' TERM; {hog(110)}"))
    c.ended("greedy", "Evicted", "memory. Threshold quantity: 102400Ki")
    expect(os.path.exists("/run/out/in-peace"), "it had its time")
    c.node_is("MemoryPressure", "False")
    expect("reason" not in c.get("pod", "modest")["status"], "the other one stays")


def under_pressure(c: Stage) -> None:
    """under memory pressure a pod that asks for nothing is refused"""
    c.run(pod("needed", hog(110), priorityClassName=CRITICAL))
    c.node_is("MemoryPressure", "True")
    c.create(pod("late", resources={}))
    c.ended("late", "Evicted", "[MemoryPressure]", disrupted=False)


def image_disk(c: Stage) -> None:
    """a pod that fills the images' file system is evicted without its grace"""
    c.create(pod("writes", "head -c 55000000 /dev/zero >/f; trap '' TERM", terminationGracePeriodSeconds=9999))
    c.ended("writes", "Evicted", "ephemeral-storage. Threshold quantity: 50Mi")
    c.node_is("DiskPressure", "False")


def nothing_left(c: Stage) -> None:
    """nothing is left of pods, not even of one that was deleted while the node was down"""
    c.run(pod("orphan"))
    c.kill("node")
    c.kubectl("delete", "pod", "orphan", "--force")
    c.start_node()

    def clean() -> bool:
        left = [*Path("/sys/fs/cgroup").rglob("*pod????????[-_]????[-_]*/cgroup.procs"), *Path("/var/log").glob("*/*"), *Path("/var/lib/node/pods").iterdir(),
                *Path("/run/systemd").rglob("*-pod*")]
        expect(not left, left)
        return True
    until(clean, PATIENCE, "all is removed")

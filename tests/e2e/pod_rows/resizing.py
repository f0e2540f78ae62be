"""In-place resize, and the resources of a pod as a whole."""
import json
import time
from typing import Any

from cluster import expect, until
from pod_rows.stage import PATIENCE, Stage, Tree, mount, pod, row, same, sh, thing

LIMITS = "cd /sys/fs/cgroup; cat cpu/cpu.cfs_quota_us memory/memory.limit_in_bytes 2>/dev/null || cut -d' ' -f1 cpu.max memory.max"


def size(cpu: int, memory: int, asks: int = 10) -> Tree:
    """Limits in thousandths and MiB; it asks for `asks` of both."""
    return {"limits": {"cpu": f"{cpu}m", "memory": f"{memory}Mi"}, "requests": {"cpu": f"{asks}m", "memory": f"{asks}Mi"}}


def patch(name: str, spec: Tree) -> list[str]:
    return ["patch", "pod", name, "--subresource=resize", "-p", json.dumps({"spec": spec})]


def of(**containers: Tree) -> Tree:
    return {"containers": [{"name": name, "resources": to} for name, to in containers.items()]}


def conditions(status: Tree) -> Tree:
    return {one["type"]: one.get("reason") for one in status["conditions"] if "Resize" in one["type"]}


def is_resized(now: Tree) -> dict[str, int]:
    """Fails unless the status shows the spec; the restarts, by container."""
    spec, status = now["spec"], now["status"]
    same((status["observedGeneration"], conditions(status), status.get("resources")), (now["metadata"]["generation"], {}, spec.get("resources")))
    said = {one["name"]: one for one in status["containerStatuses"] + status.get("initContainerStatuses", [])}
    for one in spec["containers"] + spec.get("initContainers", []):
        has = said[one["name"]]
        same((has["resources"], has.get("allocatedResources"), has["ready"]), (one["resources"], one["resources"].get("requests"), True))
    return {name: one["restartCount"] for name, one in said.items()}


def resized(c: Stage, name: str) -> dict[str, int]:
    return until(lambda: is_resized(c.get("pod", name)), PATIENCE, f"{name} is resized")


def stuck(c: Stage, name: str, **wanted: Any) -> Tree:
    def look() -> Tree:
        now = c.get("pod", name)
        same((conditions(now["status"]), now["status"]["observedGeneration"]), (wanted, now["metadata"]["generation"]))
        return now["status"]["containerStatuses"][0]
    return until(look, PATIENCE, f"{name} has {wanted}")


def kernel_has(c: Stage, name: str, cpu: int, memory: int, container: str = "main") -> None:
    same(c.inside(name, LIMITS, container).split(), [str(cpu * 100), str(memory << 20)])


@row("27 28 29 resize: several containers and a sidecar; equivalents; by PUT; refusals")
def several(c: Stage) -> None:
    c.start(pod("several", sh(resources=size(500, 64)), sh(name="bare"), initContainers=[sh(name="side", restartPolicy="Always", resources=size(500, 96))]))
    c.kubectl(*patch("several", {**of(main=size(700, 128, 2), bare=size(400, 80)), "initContainers": [{"name": "side", "resources": size(300, 72)}]}))
    same(resized(c, "several"), {"main": 0, "bare": 0, "side": 0})
    for container, cpu, memory in (("main", 700, 128), ("bare", 400, 80), ("side", 300, 72)):
        kernel_has(c, "several", cpu, memory, container)
    path = "/api/v1/namespaces/default/pods/several"

    def whole() -> Tree:
        read: Tree = json.loads(c.kubectl("get", "--raw", f"{path}/resize"))
        same(read, json.loads(c.kubectl("get", "--raw", path)))
        return read
    now = until(whole, PATIENCE, "the subresource is the pod")
    del now["metadata"]["resourceVersion"]  # the node may write its status meanwhile
    now["spec"]["containers"][0]["resources"]["requests"]["cpu"] = "1m"
    c.kubectl("replace", "--raw", f"{path}/resize", "-f", "-", stdin=json.dumps(now))
    same(resized(c, "several")["main"], 0)
    for change, words in (({"limits": None}, "cannot be removed"), ({"limits": {"ephemeral-storage": "1Gi"}}, "only cpu and memory")):
        expect(words in c.try_kubectl(*patch("several", of(main=change))).err, words)


@row("26 30 resize: a pod as a whole, up and down")
def whole(c: Stage) -> None:
    same(c.start(pod("whole", sh(), resources=size(200, 200, 200)))["qosClass"], "Guaranteed")
    for to in (300, 150):  # the kernel lets no container have more time than its pod
        c.kubectl(*patch("whole", {"resources": size(to, to, to)}))
        same(resized(c, "whole"), {"main": 0})
        kernel_has(c, "whole", to, to)
    expect("QOS Class" in c.try_kubectl(*patch("whole", {"resources": size(200, 200)})).err, "its class stays")
    c.refuses(pod("beyond", sh(resources=size(300, 64)), resources=size(200, 200)), "pod limits of 200m")


@row("resize: a restart only for what the resizePolicy names")
def policy(c: Stage) -> None:
    c.start(pod("policy", sh(resources=size(500, 64), resizePolicy=[{"resourceName": "memory", "restartPolicy": "RestartContainer"}]), restartPolicy="OnFailure"))
    for memory, restarts in ((64, 0), (96, 1)):
        c.kubectl(*patch("policy", of(main=size(600, memory))))
        same(resized(c, "policy"), {"main": restarts})
    kernel_has(c, "policy", 600, 96)


@row("resize: no limit below the memory in use; the quota counts what is still held")
def in_use(c: Stage) -> None:
    scope = {"scopes": ["Terminating"], "hard": {"limits.memory": "200Mi"}}  # this pod alone has a deadline
    c.create(thing("ResourceQuota", "full", spec=scope))
    until(lambda: c.get("quota", "full")["status"]["used"], PATIENCE, "the quota is counted")
    c.start(pod("full", sh(resources=size(900, 160), volumeMounts=[mount("m")]), volumes=[{"name": "m", "emptyDir": {"medium": "Memory"}}], activeDeadlineSeconds=9999))
    expect("exceeded quota" in c.try_kubectl(*patch("full", of(main=size(900, 300)))).err, "not beyond the quota")
    c.inside("full", "dd if=/dev/zero of=/m/f bs=1M count=80")
    c.kubectl(*patch("full", of(main=size(900, 64))))
    same(stuck(c, "full", PodResizeInProgress="Error")["resources"], size(900, 160))
    until(lambda: same(c.get("quota", "full")["status"]["used"], {"limits.memory": "160Mi"}), PATIENCE, "it is still counted")
    c.inside("full", "rm /m/f")
    same(resized(c, "full"), {"main": 0})
    until(lambda: same(c.get("quota", "full")["status"]["used"], {"limits.memory": "64Mi"}), PATIENCE, "it is given back")


@row("resize: infeasible; deferred, also through a kubelet's restart; the scheduler sees room", alone=True)
def room(c: Stage) -> None:
    most = c.allocatable("memory") * 6 // 10 >> 20 | 1

    def asks(memory: int) -> Tree:
        return {"requests": {"memory": f"{memory}Mi"}}
    c.start(pod("grows", sh(resources=asks(10))))
    c.kubectl(*patch("grows", of(main=asks(3 * most))))
    stuck(c, "grows", PodResizePending="Infeasible")
    c.start(pod("large", sh(resources=asks(most))))  # what can never be is not held for it
    c.kubectl(*patch("grows", of(main=asks(most))))
    stuck(c, "grows", PodResizePending="Deferred")
    c.troupe("kill", "node-1/kubelet/work/manager")
    c.kubectl(*patch("grows", of(main=asks(most - 2))))
    same(stuck(c, "grows", PodResizePending="Deferred")["allocatedResources"], {"memory": "10Mi"})
    expect("waits for room" in c.troupe("why", "pod/grows"), "troupe why says so")
    c.kubectl(*patch("large", of(main=asks(10))))
    same(resized(c, "grows"), {"main": 0})
    c.create(pod("late", sh(resources=asks(most))))
    c.told("late", "Insufficient memory")
    c.kubectl(*patch("grows", of(main=asks(10))))
    c.phase("late", "Running")
    c.kubectl("delete", "pod", "late", "--wait=false")


@row("resize: 30 pods at once while the leader, and then the node, lose power", alone=True, long=True)
def many(c: Stage) -> str:
    pods = [{**pod("", sh(resources=size(500, 64, 2))), "metadata": {"name": f"many-{i}", "labels": {"many": "1"}}} for i in range(30)]

    def restarts() -> set[int]:
        return {is_resized(one)["main"] for one in c.get("pods", "-l", "many")["items"]}
    c.create(*pods)
    until(lambda: same(restarts(), {0}), 3 * PATIENCE, "all run")
    began = time.monotonic()
    c.kubectl(*patch("many-0", of(main=size(700, 96, 3))), *(one["metadata"]["name"] for one in pods[1:]))
    c.troupe("kill", c.leader())
    until(lambda: same(restarts(), {0}), PATIENCE, "all are resized")
    took = time.monotonic() - began
    c.troupe("kill", "node-1")
    until(lambda: 0 not in restarts(), 3 * PATIENCE, "all run again")
    kernel_has(c, "many-29", 700, 96)
    c.kubectl("delete", "pods", "-l", "many", "--wait=false")
    return f"resized in {took:.1f} s"

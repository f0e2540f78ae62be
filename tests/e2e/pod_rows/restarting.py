"""Restart rules, probes that restart or do not, and containers that join a pod."""
from cluster import expect, until
from pod_rows.stage import PATIENCE, STAYS, Stage, Tree, mount, pod, row, same, sh, with_python

KEPT = [{"name": "k", "emptyDir": {}}]
HEALTH = """
import concurrent.futures, grpc
def check(request, _):
    print("ill" if request else "well", flush=True)
    return b"\\x08\\x02" if request else b"\\x08\\x01"
server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [
    grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": grpc.unary_unary_rpc_method_handler(check)})])
server.add_insecure_port("0.0.0.0:5000")
server.start()
server.wait_for_termination()
"""


def rules(action: str, operator: str, *codes: int) -> list[Tree]:
    return [{"action": action, "exitCodes": {"operator": operator, "values": codes}}]


def counts(status: Tree) -> dict[str, int]:
    return {one["name"]: one["restartCount"] for one in status["containerStatuses"] + status.get("initContainerStatuses", [])}


@row("restart rules: one exit code restarts, another ends the pod")
def by_code(c: Stage) -> None:
    c.create(pod("by-code", sh("mkdir /k/once && exit 42; exit 7", volumeMounts=[mount("k")], restartPolicy="Never",
                               restartPolicyRules=rules("Restart", "In", 42)), volumes=KEPT))
    one = c.phase("by-code", "Failed")["containerStatuses"][0]
    same((one["restartCount"], one["lastState"]["terminated"]["exitCode"], one["state"]["terminated"]["exitCode"]), (1, 42, 7))


@row("restart rules: all containers start over, in the same sandbox")
def start_over(c: Stage) -> None:
    shared: Tree = {"volumeMounts": [mount("k")]}
    watcher = sh("until rm /k/go 2>/dev/null; do sleep 0.1; done; exit 88", "watcher", restartPolicy="Always",
                 restartPolicyRules=rules("RestartAllContainers", "NotIn", 0), **shared)
    main = sh(f"cat /k/inits; [ $(wc -l </k/inits) = 2 ] && exit 0; touch /k/go; {STAYS}", **shared)
    log = c.output(pod("over", main, initContainers=[sh("hostname -i >>/k/inits", "first", **shared), watcher], volumes=KEPT))
    status = c.get("pod", "over")["status"]
    same((log.split(), counts(status)), ([status["podIP"]] * 2, {"first": 1, "watcher": 1, "main": 1}))


@row("50 grpc-liveness-ok; a service that does not serve is not ready")
def grpc_probes(c: Stage) -> None:
    probe: Tree = {"grpc": {"port": 5000}, "periodSeconds": 1, "timeoutSeconds": 30}
    c.create(with_python("grpc", sh(command=["/usr/bin/python3", "-c", HEALTH],
                                    startupProbe={**probe, "failureThreshold": PATIENCE}, livenessProbe={**probe, "failureThreshold": 1},
                                    readinessProbe={**probe, "grpc": {"port": 5000, "service": "ill"}})))
    c.awaits("grpc", "jsonpath={.status.containerStatuses[0].started}=true")
    until(lambda: c.kubectl("logs", "grpc").count("well") >= 3, PATIENCE, "it was probed three times")
    c.told("grpc", "NOT_SERVING")
    one = c.get("pod", "grpc")["status"]["containerStatuses"][0]
    same((one["restartCount"], one["ready"]), (0, False))


@row("56 restarts-grow", long=True)
def restarts_grow(c: Stage) -> None:
    c.create(pod("ill", sh(livenessProbe={"httpGet": {"port": 80}, "initialDelaySeconds": 1, "failureThreshold": 1})))
    for count in range(2, 6):  # the second comes after 10 s, the fifth after 80
        c.awaits("ill", "jsonpath={.status.containerStatuses[0].restartCount}=" + str(count))


@row("48 prestop-on-delete")
def pre_stop(c: Stage) -> None:
    address = c.start(pod("hears", sh("mkdir /w; touch /w/bye; httpd -f -vv -h /w", readinessProbe={"tcpSocket": {"port": 80}, "periodSeconds": 1})))["podIP"]
    c.start(pod("leaves", sh(lifecycle={"preStop": {"exec": {"command": ["wget", "-O-", f"http://{address}/bye"]}}}), terminationGracePeriodSeconds=30))
    c.kubectl("delete", "pod", "leaves")
    until(lambda: same(c.kubectl("logs", "hears").count("url:/bye"), 1), PATIENCE, "the server has heard it")


@row("kubectl debug: sees its target's processes, and leaves a termination message")
def debug(c: Stage) -> None:
    c.start(pod("debugged", sh()))
    c.kubectl("debug", "debugged", "--image=busybox:1.35", "--target=main", "--profile=general", "--", "sh", "-c", "ps >/dev/termination-log")
    end = until(lambda: c.get("pod", "debugged")["status"]["ephemeralContainerStatuses"][0]["state"]["terminated"], PATIENCE, "it ends")
    expect("sleep 100000" in end["message"], str(end))

"""What kubectl tells of pods: the words of its column STATUS, and logs."""
import re

from cluster import expect, until
from pod_rows.stage import PATIENCE, Stage, Tree, pod, row, same, sh


@row("the column STATUS has Kubernetes' words")
def status_words(c: Stage) -> None:
    never: Tree = {"restartPolicy": "Never"}
    missing = {"valueFrom": {"secretKeyRef": {"name": "none", "key": "k"}}}
    rows: dict[str, tuple[Tree, Tree]] = {
        "Running": (sh(), {}),
        "Completed": (sh("true"), never),
        "Error": (sh("false"), never),
        "CrashLoopBackOff": (sh("false"), {}),
        "OOMKilled": (sh("sleep 1; dd if=/dev/zero of=/dev/null bs=100M count=1; sleep 2; exit 137", resources={"limits": {"memory": "40Mi"}}), never),
        "StartError": (sh(command=["/none"]), never),
        "InvalidImageName": (sh(image="No:Such:Name"), {}),
        "ErrImageNeverPull": (sh(image="none:1", imagePullPolicy="Never"), {}),
        "CreateContainerConfigError": (sh(env=[{"name": "A", **missing}]), {}),
        "ContainerCreating": (sh(volumeMounts=[{"name": "s", "mountPath": "/s"}]), {"volumes": [{"name": "s", "secret": {"secretName": "none"}}]}),
        "Init:1/2": (sh(), {"initContainers": [sh("true", "first"), sh(name="second")]}),
        "Init:Error": (sh(), {"initContainers": [sh("false", "first")], **never}),
        "Init:CrashLoopBackOff": (sh(), {"initContainers": [sh("false", "first")]})}
    names = {word: "is-" + re.sub(r"\W", "-", word.lower()) for word in rows}
    c.create(*(pod(names[word], main, **spec) for word, (main, spec) in rows.items()))
    unseen = dict(names)

    def all_seen() -> bool:
        shown = dict(line.split()[:3:2] for line in c.kubectl("get", "pods", "--no-headers", *unseen.values()).splitlines())
        for word in [word for word, name in unseen.items() if shown[name] == word]:
            del unseen[word]
        return same({word: shown[name] for word, name in unseen.items()}, {})
    until(all_seen, PATIENCE, "each pod has had its word")
    c.kubectl("delete", "pod", *names.values(), "--wait=false")


@row("459 logs")
def logs(c: Stage) -> None:
    def shown(*options: str) -> list[str]:
        return c.kubectl("logs", "talks", *options).splitlines()
    c.start(pod("talks", sh("seq 3; sleep 100000")))
    until(lambda: same(shown("--since=24h"), ["1", "2", "3"]), PATIENCE, "all lines")
    same((shown("--tail=1"), c.kubectl("logs", "talks", "--limit-bytes=1")), (["3"], "1"))
    expect(re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d) 1", first := shown("--timestamps")[0]), first)
    until(lambda: same(shown("--since=1s"), []), PATIENCE, "none of them is new any more")

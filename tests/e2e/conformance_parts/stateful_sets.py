"""StatefulSets."""
from cluster import expect, until
from conformance_parts.asking import Asking
from workload import GATED, PATIENCE, Tree, Workload


def images(pods: list[Tree]) -> list[str]:
    return [p["spec"]["containers"][0]["image"] for p in pods]


def came_and_went(a: Asking, since: str, story: str) -> None:
    """The pods since a version, as "-w-1 +w-1"."""
    signs = {"ADDED": "+", "DELETED": "-"}
    until(lambda: " ".join(signs[what] + name for what, name in a.events(f"{a.space}/pods", since) if what in signs) == story, PATIENCE, story)


def n194_burst(a: Asking) -> None:
    with Workload(a, "StatefulSet", pod=GATED, podManagementPolicy="Parallel") as w:
        for replicas in (3, 0):
            w.set(replicas=replicas)
            w.status(replicas=replicas, readyReplicas=0)


def n195_ordered(a: Asking) -> None:
    with Workload(a, "StatefulSet", pod=GATED, replicas=3) as w:
        for count in (1, 2, 3):
            w.set_gate(w.running(count)[-1], True)
        w.status(readyReplicas=3)
        w.set_gate(w.pods()[0], False)
        w.status(readyReplicas=2)
        since = a.get(w.path)["metadata"]["resourceVersion"]
        w.set(replicas=1)
        w.status(replicas=3)
        w.set_gate(w.running(3)[0], True)
        w.set(replicas=0)
        w.running(0)
        came_and_went(a, since, "-w-2 -w-1 -w-0")


def n196_recreate_evicted(a: Asking) -> None:
    port: Tree = {"ports": [{"containerPort": 80, "hostPort": 21017}]}
    container: Tree = {"name": "a", "image": "a:1", **port}
    a.post(f"{a.space}/pods", {"metadata": {"name": "first"}, "spec": {"nodeName": "node-1", "containers": [container]}})
    until(lambda: a.get(f"{a.space}/pods/first")["status"]["phase"] == "Running", PATIENCE, "the port is taken")
    with Workload(a, "StatefulSet", pod={"nodeName": "node-1", "container": port}) as w:
        w.read(f"{a.space}/events?fieldSelector=reason%3DRecreatingFailedPod", lambda found: found["items"], "the pod is made anew")
        a.delete(f"{a.space}/pods/first")
        expect(w.running(1)[0]["metadata"]["name"] == "w-0", "under the same name")


def n197_scale(a: Asking) -> None:
    with Workload(a, "StatefulSet") as w:
        expect(a.get(w.path + "/scale")["spec"]["replicas"] == 1, "one at first")
        w.update(lambda scale: scale["spec"].update(replicas=2), "/scale")
        w.status(readyReplicas=2)
        a.patch(w.path + "/scale", {"spec": {"replicas": 4}})
        w.status(readyReplicas=4)


def n198_list_deletecollection(a: Asking) -> None:
    with Workload(a, "StatefulSet") as w:
        w.set(replicas=2)
        w.set_image("a:2")
        w.status(updatedReplicas=2, readyReplicas=2)
        w.check_found_and_deleted_by_label()


def n199_partition(a: Asking) -> None:
    with Workload(a, "StatefulSet", pod={"container": {"image": "a:1"}}, replicas=3, updateStrategy={"rollingUpdate": {"partition": 2}}) as w:
        w.status(readyReplicas=3)
        w.set_image("a:2")
        w.status(updatedReplicas=1, currentReplicas=2, readyReplicas=3)
        for pod in w.running(3)[::2]:
            a.delete(w.path_of(pod))
            expect(images(w.running(3, without=pod)) == ["a:1", "a:1", "a:2"], "each on its side")
        w.set(updateStrategy={"rollingUpdate": {"partition": 0}})
        w.status(updatedReplicas=3, readyReplicas=3)


def n200_rolling_update(a: Asking) -> None:
    with Workload(a, "StatefulSet", replicas=3) as w:
        first = w.status(readyReplicas=3)["currentRevision"]
        since = a.get(w.path)["metadata"]["resourceVersion"]
        w.set_image("a:2")
        second = w.status(updatedReplicas=3, readyReplicas=3)
        expect(second["currentRevision"] == second["updateRevision"] != first, second)
        came_and_went(a, since, "-w-2 +w-2 -w-1 +w-1 -w-0 +w-0")
        w.kubectl("rollout", "undo", w.ref)
        w.status(currentRevision=first, updateRevision=first, readyReplicas=3)


def n201_status(a: Asking) -> None:
    with Workload(a, "StatefulSet") as w:
        w.check_status_is_writable()

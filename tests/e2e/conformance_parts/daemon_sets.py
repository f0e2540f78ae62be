"""DaemonSets and ControllerRevisions. 205 needs a real runtime: tests/e2e/workloads."""
from cluster import expect, until
from conformance_parts.asking import MERGE, Asking
from workload import PATIENCE, Tree, Workload


def nodes_of(pods: list[Tree]) -> list[str]:
    return sorted(p["spec"]["nodeName"] for p in pods)


def n202_controllerrevision(a: Asking) -> None:
    revisions = a.of("apps/v1") + "/controllerrevisions"
    with Workload(a, "DaemonSet") as w:
        w.status(numberReady=2)
        first, = a.list(revisions, "app=w")["items"]
        expect(first["revision"] == 1, first)
        path = f"{revisions}/{first['metadata']['name']}"
        a.patch(path, {"metadata": {"labels": {"patched": "yes"}}})
        metadata = {"name": "second", "labels": first["metadata"]["labels"], "ownerReferences": first["metadata"]["ownerReferences"]}
        a.post(revisions, {"metadata": metadata, "data": first["data"], "revision": 2})
        a.delete(path)
        a.update(f"{revisions}/second", lambda now: now["metadata"]["labels"].update(updated="yes"))
        w.set_image("a:2")
        w.status(updatedNumberScheduled=2)
        a.delete(f"{revisions}?labelSelector=updated%3Dyes")
        expect([r["revision"] for r in a.list(revisions)["items"]] == [3], "the current one is left")


def n203_list_deletecollection(a: Asking) -> None:
    with Workload(a, "DaemonSet") as w:
        w.running(2)
        w.check_found_and_deleted_by_label()


def n204_failed_pod(a: Asking) -> None:
    with Workload(a, "DaemonSet") as w:
        w.status(numberReady=2)
        pod = w.running(2)[0]
        failed = '{"status":{"phase":"Failed"}}'  # said until it is heard: its kubelet may contradict
        until(lambda: a.plain.ask("PATCH", w.path_of(pod) + "/status", failed, MERGE)[0] == 404, PATIENCE, "it is deleted")
        expect(nodes_of(w.running(2, without=pod)) == ["node-1", "node-2"], "a new one on that node")


def n206_node_selector(a: Asking) -> None:
    with Workload(a, "DaemonSet", pod={"nodeSelector": {a.name: "blue"}}) as w:
        w.status(desiredNumberScheduled=0)
        for colour, count in (("blue", 1), ("green", 0)):
            a.patch("/api/v1/nodes/node-2", {"metadata": {"labels": {a.name: colour}}})
            expect(nodes_of(w.running(count)) == ["node-2"] * count, colour)
        w.set(template={"spec": {"nodeSelector": {a.name: "green"}}})
        w.running(1)


def n207_simple(a: Asking) -> None:
    with Workload(a, "DaemonSet") as w:
        pod = w.running(2)[0]
        a.delete(w.path_of(pod))
        expect(nodes_of(w.running(2, without=pod)) == ["node-1", "node-2"], "one on each node")


def n208_rolling_update(a: Asking) -> None:
    with Workload(a, "DaemonSet") as w:
        old = w.running(2)[0]["metadata"]["labels"]["controller-revision-hash"]
        w.set_image("a:2")
        w.kubectl("rollout", "status", w.ref)
        for pod in w.running(2):
            expect(pod["spec"]["containers"][0]["image"] == "a:2" and pod["metadata"]["labels"]["controller-revision-hash"] != old, pod)


def n209_status(a: Asking) -> None:
    with Workload(a, "DaemonSet") as w:
        w.check_status_is_writable()

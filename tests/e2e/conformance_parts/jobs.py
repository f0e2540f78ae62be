"""Jobs and CronJobs. Those whose containers have to do something are in tests/e2e/workloads.

No test waits for a minute to pass: a CronJob is told that its last run was long ago.
"""
import time

from cluster import expect, until
from conformance_parts.asking import Asking
from workload import PATIENCE, Tree, Workload, spec_of

LONG_AGO = "2020-01-01T00:00:00Z"


def n210_adopt_release(a: Asking) -> None:
    with Workload(a, "Job", parallelism=2, completions=4) as w:
        pod = w.running(2)[0]
        a.patch(w.path_of(pod), {"metadata": {"ownerReferences": None}})
        w.read(w.path_of(pod), lambda p: p["metadata"].get("ownerReferences"), "it is adopted")
        a.patch(w.path_of(pod), {"metadata": {"labels": None}})
        w.read(w.path_of(pod), lambda p: not p["metadata"].get("ownerReferences"), "it is released")
        w.running(2, without=pod)
        a.delete(w.path_of(pod))
        a.gone(w.path_of(pod))


def n213_status(a: Asking) -> None:
    with Workload(a, "Job") as w:
        w.status(ready=1)
        a.patch(w.path + "/status", {"status": {"startTime": LONG_AGO}})
        w.check_status_is_writable()
        w.status(startTime=LONG_AGO)


def n215_delete(a: Asking) -> None:
    with Workload(a, "Job", parallelism=2, completions=4) as w:
        w.status(active=2)
        w.kubectl("delete", w.ref)
        w.running(0)


def n217_lifecycle(a: Asking) -> None:
    with Workload(a, "Job", suspend=True) as w:
        a.patch(w.path, {"metadata": {"labels": {"patched": "yes"}}})
        w.update(lambda job: job["metadata"].update(annotations={"updated": "yes"}))
        w.check_found_and_deleted_by_label()
        steps = [("MODIFIED", "w"), ("MODIFIED", "w"), ("DELETED", "w")]
        until(lambda: a.events(w.collection, w.born)[-3:] == steps, PATIENCE, "a watch shows each step")


def n220_max_failed_indexes(a: Asking) -> None:
    with Workload(a, "Job", "false", completionMode="Indexed", completions=4, backoffLimitPerIndex=0, maxFailedIndexes=0) as w:
        w.ends("Failed", "MaxFailedIndexesExceeded", failedIndexes="0", failed=1)


def n221_success_policy_all(a: Asking) -> None:
    with Workload(a, "Job", "true", completionMode="Indexed", completions=2, successPolicy={"rules": [{"succeededCount": 2}]}) as w:
        w.ends("Complete", "SuccessPolicy", succeeded=2)


def daily(hours_ago: int) -> str:
    return f"0 {(time.gmtime().tm_hour - hours_ago) % 24} * * *"


def jobs(a: Asking) -> list[Tree]:
    return list(a.list(a.of("batch/v1") + "/jobs")["items"])


def due_twice(w: Workload) -> str:
    """Lets one time pass and then a later one; answers the name of the first Job."""
    w.a.patch(w.path + "/status", {"status": {"lastScheduleTime": LONG_AGO}})
    first, = w.read(w.path, lambda c: c["status"].get("active"), "the first Job")["status"]["active"]
    w.set(schedule=daily(6))
    return str(first["name"])


def n224_suspend(a: Asking) -> None:
    with Workload(a, "CronJob", schedule="* * * * *", suspend=True) as w:
        a.patch(w.path + "/status", {"status": {"lastScheduleTime": LONG_AGO, "active": [{"name": "none", "uid": "1"}]}})
        w.status(active=0, lastScheduleTime=LONG_AGO)  # the controller has looked at it
        expect(not jobs(a), "no Job")
        w.set(suspend=False)
        until(lambda: jobs(a), PATIENCE, "a Job, once it is resumed")


def n225_forbid(a: Asking) -> None:
    with Workload(a, "CronJob", schedule=daily(12), concurrencyPolicy="Forbid") as w:
        due_twice(w)
        w.read(f"{a.space}/events?fieldSelector=reason%3DJobAlreadyActive", lambda found: found["items"], "the second waits")
        expect(len(jobs(a)) == 1, "one Job")


def n226_replace(a: Asking) -> None:
    with Workload(a, "CronJob", schedule=daily(12), concurrencyPolicy="Replace") as w:
        first = due_twice(w)
        w.read(w.path, lambda c: c["status"]["active"][0]["name"] != first, "another is active")
        expect(len(jobs(a)) == 1, "the first is gone")


def n227_allow(a: Asking) -> None:
    with Workload(a, "CronJob", schedule=daily(12)) as w:
        due_twice(w)
        w.read(w.path, lambda c: len(c["status"]["active"]) == 2, "two are active")
        w.running(2)


def n228_api(a: Asking) -> None:
    a.eight_verbs(a.of("batch/v1") + "/cronjobs", {"spec": {**spec_of("CronJob", ["true"], {}), "schedule": daily(12)}}, "/apis/batch/v1/cronjobs")
    with Workload(a, "CronJob", schedule=daily(12), suspend=True) as w:
        a.status_of(w.path, {"lastScheduleTime": LONG_AGO}, {"lastSuccessfulTime": LONG_AGO})
        w.set(schedule="@weekly")
        expect(a.get(w.path)["metadata"]["generation"] == 2, "the generation is raised")

"""Takes one case through its life in a cluster, and says what went wrong for others meanwhile."""
import contextlib
import http.client
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from tests.cluster.limits import samples
from tests.cluster.limits.generator import Case, encode
from tests.cluster.limits.observers import Bystander, Capped, restarts
from tests.harness import APPLY, PROTOBUF, STRATEGIC, YAML, Answer, Client, Cluster, Failed, Users, allowed, until

CAP_BYTES = 2**30
BAR_SECONDS = 2
QUOTA = {"pods": "6", "persistentvolumeclaims": "5"}  # one of the pods is the standing one
LARGE_BYTES = 2**16
TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io"


@dataclass
class Outcome:
    name: str
    size: int = 0  # 0: the API accepted none
    sent_bytes: int = 0
    refusal: str = ""
    faults: list[str] = field(default_factory=list)
    costs: str = ""

    def __str__(self) -> str:
        took = f"{self.size} ({self.sent_bytes} bytes)" if self.size else f"not grown: {self.refusal}"
        return f"{self.name}: {took}; {self.costs}" + "".join(f"\n    FAULT {fault}" for fault in self.faults)


class Trial:
    """A tenant under a quota, another user in the namespace `default`, and capped processes."""

    def __init__(self, cluster: Cluster, admin: Client, tenant: Client, namespace: str,
                 cleanup: contextlib.ExitStack) -> None:
        self.cluster, self.tenant, self.namespace = cluster, tenant, namespace
        self.core = f"/api/v1/namespaces/{namespace}"
        self.standing = f"/apis/apps/v1/namespaces/{namespace}/deployments/{samples.STANDING}"
        admin.post(f"{self.core}/resourcequotas", {"metadata": {"name": "few"}, "spec": {"hard": QUOTA}}).ok()
        self.tenant.post(self.standing.rpartition("/")[0],
                         {"metadata": {"name": samples.STANDING}, **samples.workload(samples.STANDING)}).ok()
        until(lambda: self.tenant.get(self.standing).ok()["status"]["readyReplicas"], 120, "the standing pod")
        users = cleanup.enter_context(contextlib.closing(Users(admin, "default")))
        self.bystander = cleanup.enter_context(contextlib.closing(Bystander(cluster, users(role="edit"), "default")))
        for name, probe in self.bystander.probes.items():
            until(lambda: probe() or True, 60, f"{name}, before any load")
        status = cluster.status()
        self.processes = [cleanup.enter_context(contextlib.closing(Capped(row["name"], row["pid"], CAP_BYTES)))
                          for row in status["masters"] + status["nodes"]]
        self.restarts = restarts(cluster)
        self.large_fields: dict[str, int] = {}  # sizes, by "Type.field"
        self.bystander.start()

    def observe(self, name: str, load: Callable[[Outcome], None]) -> Outcome:
        """Runs a load. Raises Failed if a process died of it: what follows would prove nothing."""
        outcome, began = Outcome(name), time.monotonic()
        before = [process.cpu_seconds() for process in self.processes]
        try:
            load(outcome)
        except (Failed, OSError, http.client.HTTPException) as why:
            outcome.faults.append(f"for the tenant: {why!r}")
        try:
            outcome.costs = f"{time.monotonic() - began:.1f} s, " + ", ".join(
                f"{process.name} {process.cpu_seconds() - cpu:.1f} s {process.take_peak()} MiB"
                for process, cpu in zip(self.processes, before))
        except OSError as why:
            raise Failed(f"a process died of {outcome}\n{self.cluster.logs()}") from why
        waits, failures = self.bystander.take()
        outcome.faults += [f"{probe} failed: {why}" for probe, why in failures.items()]
        outcome.faults += [f"{probe} took {wait:.1f} s" for probe, wait in waits.items() if wait > allowed(BAR_SECONDS)]
        outcome.costs += f", others waited {max(waits.values(), default=0):.1f} s"
        known, self.restarts = self.restarts, restarts(self.cluster)
        outcome.faults += [f"{who} was restarted" for who, count in self.restarts.items() if count > known.get(who, 0)]
        return outcome

    def run(self, case: Case) -> Outcome:
        return self.observe(case.name, lambda outcome: self._live(case, outcome))

    def _live(self, case: Case, outcome: Outcome) -> None:
        known = self.large_fields.get(case.steps[-1].field, 0)
        outcome.size, refusal = case.largest(self.tenant, known)
        if refusal is not None:
            outcome.refusal = refusal.json["message"][:200]
            return
        tree = case.build(outcome.size, samples.MOST if case.shape != "count" else 1)
        body, path = encode(tree), f"{case.collection}/{samples.NAME}"
        created = self.tenant.post(case.collection, body, timeout=120)
        if created.status in (413, 422):  # it does not go with such counts
            created = self.tenant.post(case.collection, body := encode(case.build(outcome.size)), timeout=120)
        outcome.sent_bytes = len(body)
        try:
            _expect(created, 201)
            if case.name.startswith("Pod/spec.containers.") and case.shape != "text":
                with contextlib.suppress(Failed):  # probes and hooks act once it starts; many such pods never do
                    until(lambda: b'"startedAt"' in self.tenant.get(path).body, 2, "the container starts")
            self.settle()
            _expect(self.tenant.get(f"/troupe/why?object={tree['kind'].lower()}/{self.namespace}/{samples.NAME}"), 200)
            if len(body) > LARGE_BYTES and not known:  # the API treats a field alike in all kinds
                self.large_fields[case.steps[-1].field] = outcome.size
                self.read_and_change(path, body)
        finally:
            self.remove(path)

    def read_and_change(self, path: str, body: bytes) -> None:
        """404: the garbage collector was quicker. 413: the object has no room for the record of who applied it."""
        for accept in (YAML, PROTOBUF, TABLE):
            _expect(self.tenant.get(path, headers={"Accept": accept}, timeout=120), 200, 404)
        _expect(self.tenant.patch(path, {"metadata": {"labels": {"changed": ""}}}, timeout=120), 200, 404)
        # Sent again, a list may lose what the server put into it, which some kinds forbid (422).
        _expect(self.tenant.patch(path, body, STRATEGIC, timeout=120), 200, 404, 413, 422)
        _expect(self.tenant.patch(path + "?fieldManager=test&force=true", body, APPLY, timeout=120),
                200, 201, 400, 413, 422)  # 400: apply takes no list with equal items

    def remove(self, path: str) -> None:
        """Deletes an object, and the pods and claims that were made of it."""
        def delete(what: str) -> bool:
            answer = self.tenant.delete(what, {"gracePeriodSeconds": 0, "propagationPolicy": "Background"}, timeout=120)
            _expect(answer, 200, 404)
            if answer and b'"finalizers":[' in answer.body:
                _expect(self.tenant.patch(what, {"metadata": {"finalizers": None}}, timeout=120), 200, 404)
            return answer.status == 404

        def nothing_left() -> bool:
            rows = {"Accept": TABLE}
            left = [f"{self.core}/{plural}/{row['cells'][0]}" for plural in QUOTA
                    for row in self.tenant.get(f"{self.core}/{plural}?includeObject=None", headers=rows).ok()["rows"]
                    if not row["cells"][0].startswith(samples.STANDING)]
            return not [delete(what) for what in left]

        until(lambda: delete(path), 60, "the object is deleted")
        if "/horizontalpodautoscalers/" in path:
            self.tenant.patch(self.standing, {"spec": {"replicas": 1}}).ok()
        self.settle()
        until(nothing_left, 60, "its pods and claims are deleted")

    def settle(self) -> None:
        """Until master and node have nothing more to do. No object says so; one that is worked on for good gets 3 s."""
        deadline, used = time.monotonic() + 3, -1.0
        while time.monotonic() < deadline:
            before, used = used, sum(process.cpu_seconds() for process in self.processes)
            if used - before < 0.025:
                return
            time.sleep(0.12)  # controllers gather changes for 0.1 s


def _expect(answer: Answer, *statuses: int) -> None:
    if answer.status not in statuses:
        raise Failed(repr(answer))

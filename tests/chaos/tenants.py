"""The pods of `node-kills`, and what their specs promise whatever is killed."""
import http.client
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path

from machine import Machine, Process
from cluster import expect
from workload import Tree, condition

POLICIES = {"server": "Always", "laden": "Always", "once": "Never", "retried": "OnFailure"}  # by sort
SERVE = "hostname >/tmp/index.html; exec httpd -f -p 8080 -h /tmp"
WORK = "echo began >>/notes/$HOSTNAME; sleep 1; echo ended >>/notes/$HOSTNAME"


def container(name: str, script: str, **more: object) -> Tree:
    return {"name": name, "image": "busybox:1.35", "command": ["sh", "-ec", script], **more}


@dataclass
class Tenant:
    sort: str
    number: int
    notes: Path  # a folder where those that end write down their runs
    uid: str = ""
    hit: bool = False  # a process of its own was killed
    shaken: bool = False  # the runtime was killed, which may fail a start
    containers: list[str] = field(default_factory=list)  # their ids at the last rest; empty: it had none, or was hit since

    @property
    def name(self) -> str:
        return f"{self.sort}-{self.number}"

    @property
    def serves(self) -> bool:
        return POLICIES[self.sort] == "Always"

    @property
    def port(self) -> int:
        return 10300 + self.number

    def manifest(self) -> Tree:
        ports = [{"containerPort": 8080, "hostPort": self.port}]
        spec: Tree = {"containers": [container("main", SERVE, ports=ports)]}
        if self.sort == "laden":
            mounts = [{"name": "memory", "mountPath": "/part", "subPath": "part"}]
            spec = {"volumes": [{"name": "memory", "emptyDir": {"medium": "Memory"}}],
                    "initContainers": [container("first", "touch /part/made", volumeMounts=mounts),
                                       container("beside", "exec sleep 100000", restartPolicy="Always")],
                    "containers": [container("main", "test -e /part/made; " + SERVE, ports=ports, volumeMounts=mounts,
                                             resources={"limits": {"memory": "64Mi"}},
                                             readinessProbe={"httpGet": {"port": 8080}, "periodSeconds": 1, "timeoutSeconds": 10})]}
        if not self.serves:
            spec = {"volumes": [{"name": "notes", "hostPath": {"path": str(self.notes), "type": "DirectoryOrCreate"}}],
                    "containers": [container("main", WORK, volumeMounts=[{"name": "notes", "mountPath": "/notes"}])]}
        return {"metadata": {"name": self.name}, "spec": {"restartPolicy": POLICIES[self.sort], "terminationGracePeriodSeconds": 1, **spec}}

    def ask(self, machine: Machine) -> None:
        with closing(http.client.HTTPConnection(machine.address, self.port, timeout=20)) as link:
            try:
                link.request("GET", "/")
                answer = link.getresponse().read().decode().strip()
            except (OSError, http.client.HTTPException) as why:
                answer = repr(why)
        expect(answer == self.name, f"{self.name} answers at its host port: {answer}")

    def judge(self, pod: Tree, machine: Machine, processes: list[Process]) -> None:
        """Raises Failed unless it is as its spec says, in the API and on the machine."""
        status = pod["status"]
        shown = f"{self.name} is {status['phase']}: {[c['state'] for c in statuses(pod)]}"
        own = {p.pid: p for p in processes if p.pod == self.uid}
        firsts = sorted(Path(p.words[0]).name for p in own.values() if p.parent not in own)
        if self.serves:
            expect(condition(pod, "Ready"), shown)
            expect(firsts == ["httpd", "pause"] + ["sleep"] * (self.sort == "laden"), f"{self.name} has the processes {firsts}")
            told = {c["containerID"].split("//")[1] for c in statuses(pod) if "running" in c["state"]}
            expect(told == {p.container for p in own.values() if p.role != "pause"}, f"{shown}, but other containers run")
            expect(self.containers in ([], ids(pod)), f"{self.name} was restarted, and nothing of it had been killed")
            return self.ask(machine)
        may_fail = self.sort == "once" and (self.hit or self.shaken)
        expect(status["phase"] == "Succeeded" or (may_fail and status["phase"] == "Failed"), shown)
        expect(not firsts, f"{self.name} is over and has the processes {firsts}")
        file = self.notes / self.name
        runs = file.read_text().split() if file.exists() else []
        expect(status["phase"] == "Failed" or "ended" in runs, f"{self.name} succeeded after {runs}")
        expect(self.sort != "once" or runs.count("began") <= 1, f"{self.name} must not be restarted: {runs}, {statuses(pod)}")


def statuses(pod: Tree) -> list[Tree]:
    return [*pod["status"].get("initContainerStatuses", []), *pod["status"].get("containerStatuses", [])]


def ids(pod: Tree) -> list[str]:
    return [c.get("containerID", "") for c in statuses(pod)]

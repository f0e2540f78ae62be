"""Variables from files, and those of containers that join a pod."""
import json

from cluster import expect, until
from pod_rows.stage import PATIENCE, Stage, Tree, mount, pod, row, same, sh, thing


def variable(key: str, path: str = "env", optional: bool = False) -> Tree:
    return {"name": key, "valueFrom": {"fileKeyRef": {"volumeName": "k", "path": path, "key": key, "optional": optional}}}


def written(name: str, script: str, *variables: Tree) -> Tree:
    return pod(name, sh('echo "$A|${B-unset}|${C-unset}|$D"', env=list(variables)), volumes=[{"name": "k", "emptyDir": {}}],
               initContainers=[sh(f"cd /k; {script}", "writer", volumeMounts=[mount("k")])])


@row("variables from a file: taken as written, and unset where they are optional")
def from_a_file(c: Stage) -> None:
    script = r"""printf "# first\nA='ä \044(X)\nb'\n" >real; ln -s real env"""
    wanted = [{"name": "X", "value": "x"}, variable("A"), variable("B", optional=True), variable("C", "none", True), {"name": "D", "value": "<$(A)>"}]
    same(c.output(written("from-file", script, *wanted)), "ä $(X)\nb|unset|unset|<ä $(X)\nb>")


@row("variables from a file: what is wrong with it is said")
def from_a_wrong_file(c: Stage) -> None:
    cases = {"true": "no such file", "echo B=1 >env": "no key A", "echo A >env": "line 1", "mkfifo env": "no plain file",
             "ln -s ../../etc-hosts env": "leads out of its volume", "truncate -s 5M env": "more than"}
    c.create(*(written(f"wrong-file-{i}", script, variable("A")) for i, script in enumerate(cases)))
    for i, words in enumerate(cases.values()):
        expect(words in (said := c.waiting(f"wrong-file-{i}", "CreateContainerConfigError")), said)


@row("variables of an ephemeral container come from a Secret that it alone names")
def of_a_debugger(c: Stage) -> None:
    c.create(thing("Secret", "late", stringData={"A": "b"}))
    c.start(pod("joined", sh()))
    whole = c.get("pod", "joined")
    del whole["metadata"]["resourceVersion"]
    whole["spec"]["ephemeralContainers"] = [sh("echo $A", "late", envFrom=[{"secretRef": {"name": "late"}}])]
    c.kubectl("replace", "--raw", "/api/v1/namespaces/default/pods/joined/ephemeralcontainers", "-f", "-", stdin=json.dumps(whole))
    until(lambda: same(c.kubectl("logs", "joined", "-c", "late").strip(), "b"), PATIENCE, "it prints the value")

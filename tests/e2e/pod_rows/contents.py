"""What containers find in their variables and volumes. A table's row: numbers, what is given, a script, what it prints."""
import base64
import json
import os
from typing import Any

from cluster import ROOT, until
from pod_rows.stage import PATIENCE, STAYS, Stage, Tree, mount, pod, row, same, sh, thing

AMOUNTS = {"limits": {"cpu": "1250m", "memory": "64Mi"}, "requests": {"cpu": "250m", "memory": "32Mi"}}
SHOWN = {"limits.cpu": "2", "requests.cpu": "1", "limits.memory": "67108864", "requests.memory": "33554432"}
Table = list[tuple[str, Tree, str, str]]


def sources(name: str, **data: str) -> list[Tree]:
    return [thing("ConfigMap", name, data=data), thing("Secret", name, stringData=data)]


def volume(kind: str, source: Tree, projected: bool, **more: Any) -> Tree:
    if projected:
        return {"projected": {"sources": [{kind: source}], **more}}
    return {kind: {**{"secretName" if (kind, key) == ("secret", "name") else key: value for key, value in source.items()}, **more}}


def field(path: str) -> Tree:
    return {"fieldRef": {"fieldPath": path}}


def shows(what: Tree, **more: Any) -> Tree:
    return {"items": [{"path": "key", **what, **more}]}


def mounting(name: str, table: Table, **spec: Any) -> Tree:
    main = sh(volumeMounts=[mount(f"v{i}") for i in range(len(table))], resources=spec.pop("amounts", {}))
    return pod(name, main, volumes=[{"name": f"v{i}", **one[1]} for i, one in enumerate(table)], **spec)


def judge(c: Stage, name: str, table: Table) -> bool:
    said = c.inside(name, "".join(f"cd /v{i}; echo :$({one[2]} 2>&1);" for i, one in enumerate(table))).split("\n")
    return same([(one[0], line) for one, line in zip(table, said, strict=True) if line != f":{one[3]}"], [])


def file(path: str = "key") -> str:
    return f"stat -Lc %a {path}; cat {path}"


def keyed(name: str) -> Table:
    out: Table = []
    for kind, projected, (plain, mode, items, item_mode) in (
            ("configMap", False, ("89 90 95 140", "91", "92 94", "93")), ("secret", False, ("99 100 105 140", "102", "103", "104")),
            ("configMap", True, ("148 149 154", "150", "151 153", "152")), ("secret", True, ("168 173", "170", "171", "172"))):
        item = {"key": "key", "path": "path/to/it"}
        out += [(plain, volume(kind, {"name": name}, projected), file(), "644 value"),
                (mode, volume(kind, {"name": name}, projected, defaultMode=0o400), file(), "400 value"),
                (items, volume(kind, {"name": name, "items": [item]}, projected), file("path/to/it"), "644 value"),
                (item_mode, volume(kind, {"name": name, "items": [{**item, "mode": 0o400}]}, projected), file("path/to/it"), "400 value")]
    return out


def empty(on_disk: str, in_memory: str) -> Table:
    script = "stat -c %a .; for m in 644 666 777; do echo x >$m; chmod $m $m; stat -c %a $m; cat $m; done"
    return [(on_disk, {"emptyDir": {}}, script, "777 644 x 666 x 777 x"),
            (in_memory, {"emptyDir": {"medium": "Memory"}}, f"stat -fc %T .; {script}", "tmpfs 777 644 x 666 x 777 x")]


def downward(numbers: str, source: Tree, wanted: str, **more: Any) -> Table:
    """As a volume of its own, and projected."""
    return [(number, volume("downwardAPI", source, bool(i), **more), file(), wanted) for i, number in enumerate(numbers.split())]


def amount(resource: str) -> Tree:
    return {"resourceFieldRef": {"containerName": "main", "resource": resource}}


@row("87 89-95 99-105 113-121 125-138 140 146 148-154 156-164 168-173 files and their modes")
def files(c: Stage) -> None:
    c.create(*sources("files", key="value"), thing("ConfigMap", "bytes", data={"text": "x"}, binaryData={"key": base64.b64encode(b"\xde\xca\xff").decode()}),
             {**thing("Secret", "", stringData={"key": "other"}), "metadata": {"name": "files", "namespace": "kube-public"}})
    name = field("metadata.name")
    parts = [{kind: {"name": "files", "items": [{"key": "key", "path": kind}]}} for kind in ("configMap", "secret")]
    root: Table = [*keyed("files"), *empty("131 133 135 137", "132 134 136 138"),
                   ("87", {"configMap": {"name": "bytes"}}, "cat key text | xxd -p", "decaff78"),
                   ("146", {"projected": {"sources": [*parts, {"downwardAPI": shows(name)}]}}, "cat configMap key secret", "valuerootvalue"),
                   *downward("119 162", shows(name), "644 root"), *downward("120 163", shows(name), "400 root", defaultMode=0o400),
                   *downward("121 164", shows(name, mode=0o400), "400 root")]
    for numbers, (resource, text) in zip(("113 156", "114 157", "115 158", "116 159"), SHOWN.items()):
        root += downward(numbers, shows(amount(resource)), f"644 {text}")
    user = [*(one for one in keyed("files") if one[3] == "644 value"), *empty("125 127 129", "126 128 130"),
            *downward("117 160", shows(amount("limits.cpu")), f"644 {c.allocatable('cpu')}"),
            *downward("118 161", shows(amount("limits.memory")), f"644 {c.allocatable('memory')}")]
    group = [(number, volume("secret", {"name": "files"}, number == "169", defaultMode=0o440), file(), "440 value") for number in ("101", "169")]
    c.create(mounting("root", root, amounts=AMOUNTS), mounting("user", user, securityContext={"runAsUser": 1001}),
             mounting("group", group, securityContext={"runAsUser": 1000, "fsGroup": 1001}))
    for who, table in (("root", root), ("user", user), ("group", group)):
        c.phase(who, "Running")
        judge(c, who, table)


@row("88 97 98 122 123 147 155 165 166 167 files follow their sources")
def follows(c: Stage) -> None:
    def table(mark: str, **texts: str) -> Table:
        return [*((f"{kind} {name}", volume(kind, {"name": name, "optional": True}, projected), "[ ! -e key ] || cat key", text)
                  for kind in ("configMap", "secret") for projected in (False, True) for name, text in texts.items()),
                *downward("122 165", shows(field("metadata.annotations")), f'644 mark="{mark}"'),
                *downward("123 166", shows(field("metadata.labels")), f'644 mark="{mark}"')]

    def marked(mark: str) -> Tree:
        return {"metadata": {"name": "follows", "labels": {"mark": mark}, "annotations": {"mark": mark}}}
    before = table("1", comes="", changes="old", goes="old")
    c.create(*sources("changes", key="old"), *sources("goes", key="old"))
    c.start({**mounting("follows", before), **marked("1")})
    judge(c, "follows", before)
    c.apply({"apiVersion": "v1", "kind": "List", "items": sources("changes", key="new") + sources("comes", key="new")})
    c.kubectl("delete", "configmap,secret", "goes")
    c.kubectl("patch", "pod", "follows", "-p", json.dumps(marked("2")))
    until(lambda: judge(c, "follows", table("2", comes="new", changes="new", goes="")), PATIENCE, "all files follow")


@row("67 68 69 73-81 84 85 86 variables")
def variables(c: Stage) -> None:
    fields = ("metadata.name", "metadata.namespace", "metadata.uid", "status.podIP", "status.hostIP", "status.hostIPs")
    prefixes = [(kind, prefix and prefix + kind) for kind in ("configMap", "secret") for prefix in ("", "p-", "1-", "$_-", "a.")]
    taken = {**{path: field(path) for path in fields}, **{name: amount(name) for name in SHOWN},
             **{name: {"resourceFieldRef": {"containerName": "words", "resource": f"limits.{name}"}} for name in ("cpu", "memory")},
             **{kind: {f"{kind}KeyRef": {"name": "variables", "key": "key"}} for kind in ("configMap", "secret")}}
    plain = [{"name": "A", "value": "a"}, {"name": "B", "value": "$(A);;$(A)"}]
    c.create(*sources("variables", key="value"))
    log = c.output(pod("variables", sh(command=["env"], resources=AMOUNTS, env=[*plain, *({"name": k, "valueFrom": v} for k, v in taken.items())],
                                       envFrom=[{f"{kind}Ref": {"name": "variables"}, "prefix": prefix} for kind, prefix in prefixes]),
                       sh(name="words", command=["echo", "$(A)"], args=["$(B)"], env=plain)))
    now = c.get("pod", "variables")
    wanted = {**dict(zip(fields, ("variables", "default", now["metadata"]["uid"], now["status"]["podIP"], *[now["status"]["hostIP"]] * 2))),
              **SHOWN, **{name: c.allocatable(name) for name in ("cpu", "memory")}, **{f"{prefix}key": "value" for _, prefix in prefixes},
              "configMap": "value", "secret": "value", "B": "a;;a"}
    same({f"{name}={value}" for name, value in wanted.items()} - set(log.split("\n")), set())
    same(c.kubectl("logs", "variables", "-c", "words"), "a a;;a\n")


@row("124 141-145 subPaths of each kind, also after a restart; a shared emptyDir")
def sub_paths(c: Stage) -> None:
    kinds = {"/etc/group": {"configMap": {"name": "parts"}}, "/s": {"secret": {"secretName": "parts"}},
             "/p": volume("configMap", {"name": "parts"}, True), "/d": {"downwardAPI": shows(field("metadata.name"))}}
    main = sh(f"cat {' '.join(kinds)} >>/k/read; mkdir /k/once && exit 1; touch /k/done",
              volumeMounts=[mount("k"), *(mount(f"v{i}", path, subPath="key") for i, path in enumerate(kinds))])
    c.create(*sources("parts", key="#"),
             pod("parts", sh("until [ -e /k/done ]; do sleep 0.1; done; cat /k/read", "reads", volumeMounts=[mount("k")]), main, restartPolicy="OnFailure",
                 volumes=[{"name": "k", "emptyDir": {}}, *({"name": f"v{i}", **one} for i, one in enumerate(kinds.values()))]))
    c.phase("parts", "Succeeded")
    same(c.kubectl("logs", "parts"), "###parts" * 2)


@row("108-112 subPathExpr", long=True)
def expressions(c: Stage) -> None:
    env = [{"name": "WHERE", "valueFrom": field("metadata.annotations['where']")}, {"name": "POD", "valueFrom": field("metadata.name")}]
    main = sh(STAYS, env=env, volumeMounts=[mount("k"), mount("k", "/part", subPathExpr="$(WHERE)/$(POD)")])
    for name, where, words in (("absolute", {"where": "/tmp"}, "absolute"), ("upwards", {"where": ".."}, "'..'"), ("later", {}, "missing value")):
        c.create({**pod(name, main, volumes=[{"name": "k", "emptyDir": {}}]), "metadata": {"name": name, "annotations": where}})
        same(words in c.waiting(name, "CreateContainerConfigError"), True)
    c.kubectl("annotate", "pod", "later", "where=here")
    c.phase("later", "Running")
    c.kubectl("annotate", "--overwrite", "pod", "later", "where=there")
    same(c.inside("later", "echo x >/k/here/later/f; cat /part/f"), "x")
    c.kubectl("delete", "pod", "absolute", "upwards", "later")


@row("139 wrapper-race", alone=True, long=True)
def race(c: Stage) -> None:
    c.create(*(thing("ConfigMap", f"race-{i}", data={"key": str(i)}) for i in range(50)))
    table = [("139", {"configMap": {"name": f"race-{i}"}}, "cat key", str(i)) for i in range(50)]
    for turn in range(3):
        names = [f"race-{turn}-{i}" for i in range(5)]
        c.create(*(mounting(name, table) for name in names))
        for name in names:
            c.phase(name, "Running")
            judge(c, name, table)
        c.kubectl("delete", "pod", *names)


@row("examples/reload: a sidecar tells its server of a changed ConfigMap")
def reloads(c: Stage) -> None:
    def greets(word: str) -> None:
        until(lambda: same(c.inside("greeter", "wget -qO- http://127.0.0.1:8080"), word), PATIENCE, f"it says {word}")
    c.kubectl("create", "--validate=false", "-f", os.path.join(ROOT, "examples/reload/pod.yaml"))
    greets("Hello")
    c.kubectl("patch", "configmap", "greeter", "-p", '{"data": {"greeting": "Salve"}}')
    greets("Salve")
    until(lambda: same(c.kubectl("logs", "greeter", "-c", "reload").count("reloaded"), 2), PATIENCE, "once for each content")

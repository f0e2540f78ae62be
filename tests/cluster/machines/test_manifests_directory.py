"""A master applies the files of its manifests directory."""
import json

import pytest

from tests.harness import until
from tests.harness.site import DATA, PATIENCE

pytestmark = pytest.mark.root
DIR = f"{DATA}/master/manifests"

WIDGET = """# needs the namespace and the definition of later files
apiVersion: example.com/v1
kind: Widget
metadata: {name: one, namespace: shop}
spec: {size: 3}
---
apiVersion: v1
kind: Pod
metadata: {name: one, namespace: shop}
spec: {containers: [{name: main, image: "hello:1"}]}
"""
DEFINITION = """apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
"""


def config_map(name, **data):
    return json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data})


def test_files_are_applied_at_the_start_and_when_they_change(site):
    master = site.machine("m1")

    def write(name, text):
        master.path(f"{DIR}/{name}").parent.mkdir(parents=True, exist_ok=True)
        master.path(f"{DIR}/{name}").write_text(text)

    def found():
        return [f["found"] for f in json.loads(master.troupe("status", "-o", "json"))["masters"][0]["findings"]]

    def data(name):
        return master.get("configmap", name).get("data")

    write("a.yaml", WIDGET)
    write("b/c/definition.YML", DEFINITION)
    write("z.json", json.dumps({"apiVersion": "v1", "kind": "List", "items": [
        json.loads(config_map("listed", a="1", b="2")),
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop", "resourceVersion": "1", "uid": "u"}}]}))
    write("empty.yaml", "# nothing yet\n---\n")
    ignored = ["skipped.yaml", ".hidden.yaml", "x.yaml~", "#x.yaml#", "x.yaml.swp", "off/x.yaml", "x.txt"]
    for number, name in enumerate(ignored):
        write(name, config_map(f"ignored-{number}"))
    write("skipped.yaml.skip", "")
    write("off.skip", "")
    master.sh(f"cd {DIR}; ln -s . loop; mkfifo pipe.yaml")
    master.found("--set", "checkupPeriod=200ms")
    until(lambda: master.get("-n", "shop", "widget/one", "pod/one"), PATIENCE, "all of the first file")
    assert data("listed") == {"a": "1", "b": "2"}
    assert "ignored" not in master.kubectl("get", "configmaps")
    assert "problem:" not in master.log("master")

    write("broken.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: broken\n data: {}\n")
    write("typo.yaml", config_map("good") + "\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: t}\ndate: {}\n")
    write("later.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: later, namespace: later}\n")
    write("zz.yaml", config_map("listed", twice="yes"))
    master.kubectl("patch", "configmap", "listed", "-p", '{"data": {"a": "by hand", "mine": "stays"}}')
    write("z.json", config_map("listed", a="3"))
    until(lambda: len(found()) == 4 and data("listed") == {"a": "3", "mine": "stays"}, PATIENCE, "the changes")
    broken, later, typo, twice = sorted(found())
    assert broken.startswith(f"{DIR}/broken.yaml: ") and "line 5" in broken
    assert later.startswith(f"{DIR}/later.yaml: line 1: ConfigMap later: ")
    assert typo.startswith(f"{DIR}/typo.yaml: line 3: ConfigMap t: ") and "date" in typo
    assert twice.endswith(f"it is defined before, in {DIR}/z.json, line 1")
    assert master.get("configmap", "good")

    master.path(f"{DIR}/leak-1.yaml").write_bytes(b"apiVersion: v1\nkind: Secret\nstringData:\n  pw: CANARYgr\xfcn\n")
    write("leak-2.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: l, labels: {pw: CANARY!}}\n")
    until(lambda: len(found()) == 6, PATIENCE, "two more findings")
    latin, label = sorted(one for one in found() if "/leak-" in one)
    assert "line 4, column 15" in latin and "metadata.labels: Invalid value" in label
    assert "CANARY" not in latin + label + master.log("master") + master.kubectl("get", "events", "-o", "json")

    master.kubectl("create", "namespace", "later")
    master.sh(f"cd {DIR}; rm leak-* broken.yaml typo.yaml z.json a.yaml skipped.yaml.skip")
    until(lambda: found() == [] and master.get("configmap", "ignored-0"), PATIENCE, "all is applied")
    assert master.get("-n", "later", "configmap", "later")
    assert data("listed") == {"twice": "yes", "mine": "stays"}
    assert master.get("-n", "shop", "widget", "one")["spec"] == {"size": 3}  # nothing is deleted

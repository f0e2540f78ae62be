"""No text that an object or a client chose steers a terminal or forges a line of a log."""
import json
import pathlib
import re
import subprocess
import urllib.parse

import yaml  # type: ignore

from tests.harness import TROUPE, until

HOSTILE = "<\x1b]0;title\x07\r\x08\x7f\x9b2J\x85\u202e\u2066\nforged>"
CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]|^forged", re.MULTILINE)


def printed(*words, stdin=b""):
    """Both streams of the command, which must be harmless UTF-8."""
    done = subprocess.run([TROUPE, *words], input=stdin, capture_output=True, timeout=60)
    out, err = done.stdout.decode(), done.stderr.decode()
    assert not CONTROL.findall(out + "\n" + err), (words, out, err)
    return out, err


def test_why_and_trace_spell_out_what_objects_and_clients_say(cluster, admin, namespace):
    pods = f"/api/v1/namespaces/{namespace}/pods"
    pod = {"metadata": {"name": "p"}, "spec": {"nodeName": "none", "restartPolicy": "Never",
                                               "containers": [{"name": "c", "image": "i"}]}}
    until(lambda: admin.post(pods, pod).ok(), 30, "the namespace takes pods")
    admin.patch(f"{pods}/p/status", {"status": {"phase": "Failed", "containerStatuses": [
        {"name": "c", "image": "i", "state": {"terminated": {"exitCode": 1, "message": HOSTILE}}}]}}).ok()
    ask = ("--data-dir", cluster.dir, "why", f"pod/{namespace}/p", "--kubeconfig", cluster.kubeconfig)
    assert r"<\u001b]0;title\u0007" in printed(*ask)[0]
    assert HOSTILE in " ".join(json.loads(printed(*ask, "-o", "json")[0])["evidence"])

    roles = "/apis/rbac.authorization.k8s.io/v1/clusterroles"
    admin.post(roles, {"metadata": {"name": HOSTILE}}, headers={"User-Agent": "a\x9b\xff"}).ok()
    admin.delete(f"{roles}/{urllib.parse.quote(HOSTILE)}").ok()
    for form in ("text", "mermaid", "json", "otlp", "jaeger"):
        assert "title" in printed("--data-dir", cluster.dir, "trace", f"clusterrole/{HOSTILE}", "-o", form)[0]

    def audited():
        log = pathlib.Path(cluster.path("master-1", "audit.log")).read_bytes().decode()
        return [line for line in log.split("\n")[:-1] if "title" in line]
    lines = until(audited, 30, "the role is in the audit log")
    assert not CONTROL.findall("\n".join(lines))
    assert json.loads(lines[0])["objectRef"]["name"] == HOSTILE


def test_error_messages_are_harmless():
    for words in (("convert", "-f", HOSTILE), ("convert", "-f", b"\xff\x9b"), ("trace", HOSTILE)):
        assert printed(*words)[1].startswith("troupe: ")


def test_json_yaml_and_protobuf_lose_nothing():
    data = {f"k{n}": text for n, text in enumerate([HOSTILE, *HOSTILE, "two\nlines \u202e\n", "'\x9b: "])}
    source = json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}, "data": data}).encode()
    binary = subprocess.run([TROUPE, "convert", "-f", "-", "-o", "protobuf"], input=source, capture_output=True).stdout
    assert binary.startswith(b"k8s\0") and HOSTILE.encode() in binary
    for form, read in (("json", json.loads), ("yaml", yaml.safe_load)):
        assert read(printed("convert", "-f", "-", "-o", form, stdin=binary)[0])["data"] == data

"""`troupe support-bundle` gathers what there is, says what it lacks, and holds no secret."""
import base64
import json
import re
import tarfile
from pathlib import Path

import pytest

from tests.harness import until
from tests.harness.site import DATA, PATIENCE

MARK = "M4RKER"


def marker(place):
    return f"{MARK}x{place}x0123"


def unpacked(archive):
    assert archive.stat().st_mode & 0o777 == 0o600
    with tarfile.open(archive) as tar:
        return {m.name.removeprefix("troupe-support/"): tar.extractfile(m).read().decode() for m in tar}


def spellings(secret):
    """As it is, and in base64 at each of the three offsets."""
    yield secret
    for offset in range(3):
        yield base64.b64encode(b"-" * offset + secret.encode()).decode()[4 if offset else 0:][:len(secret) * 4 // 3 - 4]


def assert_clean(files, secrets):
    for name, text in files.items():
        for secret in secrets:
            for spelled in spellings(secret):
                assert spelled not in text, (name, [line for line in text.splitlines() if spelled in line][:3])


def credentials(*dirs):
    """A line of each key, and the kubeconfigs' key."""
    for folder in dirs:
        yield from (key.read_text().splitlines()[1][-24:] for key in folder.glob("pki/*.key"))
        for config in folder.glob("kubeconfig"):
            yield re.search(r"client-key-data: (\S+)", config.read_text())[1][100:140]


def pod(name, **container):
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "annotations": {"note": marker("note")}},
            "spec": {"containers": [{"name": "main", "image": "busybox:1.35", **container}]}}


@pytest.mark.root
def test_a_bundle_of_a_master_and_of_a_node_up_and_down(site):
    master, node = site.machine("m1"), site.machine("n1")
    master.found()
    token = master.troupe("token", "create")
    node.join("node", master, "--set", f"staticPodURLHeader=X-Key={marker('header')}",
              "--set", f"staticPodURL=http://127.0.0.1:1/pods?key={marker('query')}")
    master.wait_ready("n1")
    node.load_images()
    master.apply(
        {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s"}, "stringData": {"a": marker("secret")}},
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}, "data": {"a": "k: " + marker("map")}},
        pod("runs", command=["sh", "-c", "sleep 1d", marker("argument")],
            env=[{"name": "PLAIN", "value": marker("env")},
                 {"name": "S", "valueFrom": {"secretKeyRef": {"name": "s", "key": "a"}}}],
            readinessProbe={"periodSeconds": 1, "exec": {"command": ["sh", "-c", "echo $S $PLAIN; exit 1"]}}),
        pod("lost", command=["/" + marker("program")]),
        pod("ends", command=["sh", "-c", f"echo {MARK}$((1+1)) >/dev/termination-log; exit 1"],
            readinessProbe={"httpGet": {"port": 1, "path": "/?a=" + marker("path"),
                                        "httpHeaders": [{"name": "A", "value": marker("probe")}]}}))
    until(lambda: marker("secret") in master.kubectl("get", "events"), PATIENCE, "the probe prints the Secret")
    until(lambda: MARK + "2" in master.kubectl("get", "pod", "ends", "-o", "json"), PATIENCE, "a last message")
    master.kubectl("exec", "runs", "--", "echo", marker("exec"))
    bearer = master.kubectl("create", "token", "default")
    shaped = f"join with {token}\nAuthorization: Bearer {bearer}\n" + master.sh(f"cat {DATA}/master/pki/ca.key")
    valued = " ".join(f"{marker(place)} {base64.b64encode(marker(place).encode()).decode()}"
                      for place in ("secret", "env", "argument")) + " " + marker("map")
    secrets = [MARK, token[7:], bearer[-30:], *credentials(master.path(f"{DATA}/master"), node.path(f"{DATA}/node"))]

    def bundle(machine, role, log):
        machine.sh(f"rm -f bundle.tgz; mkdir -p /var/log/troupe; cat >/var/log/troupe/{role}.log",
                   stdin=f"{machine.log(role)}\n{log}\nthe last line\n")
        assert machine.troupe("support-bundle", "bundle.tgz", role=role) == "bundle.tgz"
        files = unpacked(machine.path("/home/admin/bundle.tgz"))
        assert_clean(files, secrets)
        assert files[f"logs/{role}.log"].endswith("the last line\n")
        assert machine.address in files["machine/addresses.txt"] and "default via" in files["machine/routes.txt"]
        assert "ok clock" in files["machine/preflight.txt"] or "warn clock" in files["machine/preflight.txt"]
        assert f"name: {machine.name} " in files[f"{role}s/{machine.name}/settings.yaml"].replace('"', "")
        assert json.loads(files[f"{role}s/{machine.name}/certificates.json"])["ca.crt"]["authority"]
        return files

    files = bundle(master, "master", shaped + "\n" + valued)
    for process in ("masters/m1", "nodes/n1"):
        assert json.loads(files[f"{process}/status.json"])["actors"]
        assert json.loads(files[f"{process}/trace.json"])["events"]
        assert "troupe_findings" in files[f"{process}/metrics.txt"]
        assert process in json.loads(files["findings.json"])
    assert "PLAIN" in files["cluster/pods.json"] and "Readiness probe failed" in files["cluster/events.json"]
    assert "n1" in files["cluster/nodes.json"] and "m1" in files["cluster/members.json"]
    refused = master.attempt("troupe", "--data-dir", f"{DATA}/master", "support-bundle", "bundle.tgz")
    assert refused.returncode == 1 and "it exists" in refused.stderr

    files = bundle(node, "node", shaped)
    assert "runs" in files["cluster/pods.json"] and "StartContainer" in files["nodes/n1/containerd.log"]
    assert "table" in files["machine/nftables.txt"]

    master.stop("master")
    for machine, role in ((master, "master"), (node, "node")):
        files = bundle(machine, role, shaped)
        assert "the API does not answer" in files["missing.txt"] and "cluster/pods.json" not in files


@pytest.mark.shape(masters=1, nodes=1)
def test_a_bundle_under_troupe_up(cluster, tmp_path):
    cluster.troupe("support-bundle", str(tmp_path / "bundle.tgz"), timeout=120)
    files = unpacked(tmp_path / "bundle.tgz")
    for process in ("masters/master-1", "nodes/node-1"):
        assert {f"{process}/{name}" for name in ("log", "settings.yaml", "status.json", "trace.json")} <= set(files)
    assert "node-1" in files["cluster/nodes.json"]
    top = Path(cluster.path("kubeconfig")).parent
    assert_clean(files, list(credentials(top, top / "master-1", top / "node-1")))

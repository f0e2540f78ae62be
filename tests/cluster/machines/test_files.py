"""Settings and kubeconfigs as people write them."""
import base64
import json

import pytest
import yaml  # type: ignore[import]

from tests.harness.site import DATA

pytestmark = pytest.mark.root
PLUGIN = "client.authentication.k8s.io/v1"


def test_settings_take_ordinary_yaml(site):
    master, node = site.machine("a"), site.machine("b")
    master.sh(": >/tmp/empty.yaml")
    master.found("--config", "/tmp/empty.yaml")
    node.path("/tmp/node.yaml").write_bytes(
        "\ufeff---\r\n# mine\r\nruntime: simulated\r\nfailSwapOn: no\r\nfollowAddress: False\r\n"
        "containerLogMaxSize: 5Mi\r\nfileCheckFrequency: 1.5m\r\nclusterDNS:\r\n- 10.96.0.11\r\n".encode())
    node.join("node", master, "--config", "/tmp/node.yaml")
    master.wait_ready("b")
    kept = yaml.safe_load(node.path(f"{DATA}/node/config.yaml").read_text())
    wanted = {"failSwapOn": False, "followAddress": False, "containerLogMaxSize": 5 << 20,
              "fileCheckFrequency": "1m30s", "clusterDNS": "10.96.0.11"}
    assert {key: kept[key] for key in wanted} == wanted


def test_kubeconfigs_are_merged_and_credentials_come_from_plugins_and_files(site):
    master = site.machine("a")
    master.found()
    whole = yaml.safe_load(master.path(f"{DATA}/master/kubeconfig").read_text())
    admin = whole.pop("users")[0]
    master.sh("mkdir /tmp/users; : >/tmp/empty")
    master.path("/tmp/cluster").write_text(yaml.safe_dump(whole))

    def attempt(user):
        master.path("/tmp/users/config").write_text(yaml.safe_dump(
            {"current-context": "overridden", "users": [{"name": admin["name"], "user": user}]}))
        return master.attempt("env", "KUBECONFIG=/tmp/missing:/tmp/empty:/tmp/cluster::/tmp/users/config",
                              "troupe", "chaos", "status")

    def plugin(script):
        master.path("/tmp/users/plugin").write_text(f"#!/bin/sh\n{script}\n")
        master.path("/tmp/users/plugin").chmod(0o755)
        return {"exec": {"apiVersion": PLUGIN, "command": "./plugin", "interactiveMode": "Never", "args": ["/tmp"],
                         "env": [{"name": "FILE", "value": "credential"}]}}

    cert, key = (base64.b64decode(admin["user"][f"client-{part}-data"]).decode() for part in ("certificate", "key"))
    master.path("/tmp/credential").write_text(json.dumps(
        {"apiVersion": PLUGIN, "kind": "ExecCredential", "status": {"clientCertificateData": cert, "clientKeyData": key}}))
    master.kubectl("create", "clusterrolebinding", "all", "--clusterrole=cluster-admin", "--serviceaccount=default:default")
    master.path("/tmp/users/token").write_text(master.kubectl("create", "token", "default") + "\r\n")
    for user in (admin["user"], {"tokenFile": "token"}, plugin('cat "$1/$FILE"')):
        done = attempt(user)
        assert done.returncode == 0, done.stderr
    assert "exit code 7" in attempt(plugin("exit 7")).stderr
    assert "must print an ExecCredential" in attempt(plugin("echo hello")).stderr
    assert "get it here" in attempt({"exec": {"apiVersion": PLUGIN, "command": "absent", "installHint": "get it here"}}).stderr
    assert "does not support auth-provider" in attempt({"auth-provider": {"name": "oidc"}}).stderr

"""A cluster that was founded three years ago, and has been off for 400 days, comes back in another LAN.

Only Troupe lives in the past, by libfaketime. containerd and kubectl keep today's clock, so kubectl cannot verify
the masters' certificates until the cluster has come back."""
import base64
import glob
import re
import shlex

import pytest

from tests.harness import ROOT, until
from tests.harness.addresses import QUICK, SIMULATED, wait_members, wait_node, wait_service
from tests.harness.site import DATA, PATIENCE

pytestmark = pytest.mark.root
FOUNDED, JUMPS, SWITCHED_OFF = 1095, (760, 425), 400  # days ago; a certificate is due after 329 of its 365
NEW_LAN = "10.224.0.0/24"
APPLICATION = [
    {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "word"}, "stringData": {"word": "sesame"}},
    {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "diary"},
     "spec": {"selector": {"app": "diary"}, "ports": [{"port": 80}]}},
    {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "diary"}, "spec": {
        "selector": {"matchLabels": {"app": "diary"}},
        "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": {
            "storageClassName": "troupe-local", "accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "10Mi"}}}}],
        "template": {"metadata": {"labels": {"app": "diary"}}, "spec": {
            "volumes": [{"name": "word", "secret": {"secretName": "word"}}],
            "containers": [{"name": "web", "image": "busybox:1.35", "command": ["httpd", "-f", "-h", "/data"],
                            "volumeMounts": [{"name": "data", "mountPath": "/data"},
                                             {"name": "word", "mountPath": "/word"}]}]}}}}]


def set_clocks(machines, days_ago):
    for machine in machines:
        machine.path("/etc/clock.new").write_text(f"-{days_ago}d\n")
        machine.path("/etc/clock.new").rename(machine.path("/etc/clock"))


def enter_the_past(machine):
    (library,) = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
    scripts = {
        "troupe": f"LD_PRELOAD=/tmp/past/futex.so:{library} FAKETIME_TIMESTAMP_FILE=/etc/clock "
                  'FAKETIME_CACHE_DURATION=1 DONT_FAKE_MONOTONIC=1 exec /usr/local/bin/troupe "$@"',
        "containerd": 'unset LD_PRELOAD; PATH=${PATH#*:} exec containerd "$@"',
        "kubectl": 'PATH=${PATH#*:} exec kubectl --insecure-skip-tls-verify "$@"'}
    machine.path("/tmp/past").mkdir()  # gone with the next boot
    machine.run("gcc", "-shared", "-fPIC", "-o", "/tmp/past/futex.so", f"{ROOT}/tests/harness/futex_deadlines.c")
    for name, script in scripts.items():
        machine.path(f"/tmp/past/{name}").write_text(f"#!/bin/sh\n{script}\n")
        machine.path(f"/tmp/past/{name}").chmod(0o755)
    machine.environment["PATH"] = "/tmp/past:" + machine.environment["PATH"]
    set_clocks([machine], FOUNDED)


def live(masters, nodes, real):
    """Returns what was written on the way, in order."""
    first = masters[0]
    files = [m.path(f"{DATA}/master/{name}") for m in masters for name in ("pki/peer.crt", "kubeconfig")]
    files += [n.path(f"{DATA}/node/pki/node.crt") for n in nodes]
    written = []
    for days_ago in (FOUNDED, *JUMPS, SWITCHED_OFF):
        before = {file: file.read_text() for file in files}
        set_clocks(nodes, days_ago)
        if days_ago in JUMPS:
            until(lambda: all(f.read_text() != before[f] for f in files), PATIENCE, "all certificates are renewed")
        written.append(f"day-{days_ago}")
        secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": written[-1]},
                  "stringData": {"word": written[-1]}}
        until(lambda: first.apply(secret) or True, PATIENCE, "a write")
        if real:
            note = f"touch /data/{written[-1]}; ls /data | grep day >/data/index.html; sync /data /data/*; echo ok"
            until(lambda: first.kubectl("exec", "diary-0", "--", "sh", "-c", note), PATIENCE, "the application writes")
    return written


def documented(start):
    """The command of the page's steps that begins so."""
    steps = open(f"{ROOT}/docs/addresses.md").read().split("## When all masters have moved")[1].split("\n## ")[0]
    return re.search(f"`({start}[^`]*)`", steps)[1]


@pytest.mark.timeout(900)
@pytest.mark.parametrize("count, real", [
    pytest.param(3, False, id="short"),
    pytest.param(1, True, id="one-machine", marks=pytest.mark.long),
    pytest.param(3, True, id="whole", marks=pytest.mark.long)])
def test_it_comes_back_with_all_its_data(site, count, real):
    masters = [site.machine(f"m{n + 1}") for n in range(count)]
    nodes = [*masters, site.machine("n1")] if count > 1 else masters
    first, virtual = masters[0], real and count > 1
    for machine in nodes:
        enter_the_past(machine)
    first.found(*QUICK, *(("--set", "virtualIP=10.223.0.100") if virtual else ()))
    for machine in masters[1:]:
        machine.join("master", first, *QUICK)
    wait_members(first, masters)
    for machine in nodes:
        machine.join("node", first, *QUICK, *(() if real else SIMULATED))
    first.wait_ready(*(n.name for n in nodes))
    if real:
        for machine in nodes:
            machine.load_images()
        first.apply(*APPLICATION)
    written = live(masters, nodes, real)
    uids = {n["metadata"]["uid"] for n in first.get("nodes,pvc,secrets")["items"] if "token" not in n.get("type", "")}

    for number, machine in enumerate(nodes):
        machine.power_off()
        machine.move(f"10.224.0.{50 - number}", NEW_LAN)
    for machine in nodes:
        machine.boot()
        if machine in masters:
            if virtual:
                machine.sh(documented("sed").replace("ADDRESS", "10.224.0.100"))
            machine.start("master")
        machine.start("node")
    for machine in nodes[1:]:
        locate = shlex.split(documented("troupe member locate").replace("ADDRESS", first.address))
        said = until(lambda: machine.run(*locate), PATIENCE, "the first master answers")
        assert said == f"the master m1 is at {first.address}:7443"

    wait_members(first, masters)
    wait_service(first, masters)
    for machine in nodes:
        wait_node(masters[-1], machine)
    assert uids <= {n["metadata"]["uid"] for n in first.get("nodes,pvc,secrets")["items"]}
    for name in written:
        assert base64.b64decode(first.get("secret", name)["data"]["word"]).decode() == name
    if real:
        home = first.get("pod", "diary-0")["spec"]["nodeName"]
        far = next((n.name for n in nodes if n.name != home), home)
        first.kubectl("run", "reader", "--image=busybox:1.35", f'--overrides={{"spec":{{"nodeName":"{far}"}}}}',
                      "--", "sleep", "1d")
        read = ("exec", "reader", "--", "timeout", "3", "wget", "-qO-", "http://diary")
        assert sorted(until(lambda: first.kubectl(*read), PATIENCE, "the application serves").split()) == sorted(written)
        assert first.kubectl("exec", "diary-0", "--", "cat", "/word/word") == "sesame"

"""Pulls from a real registry, and images as volumes."""
import os
import random
import shutil
from pathlib import Path

from cluster import expect, until
from pod_rows.registry import layer, registry
from pod_rows.stage import PATIENCE, Stage, Tree, mount, pod, row, same, sh


def shell() -> bytes:
    return layer({"/cat": Path(shutil.which("busybox") or "busybox").read_bytes()})


def reads(name: str, image: str, secrets: list[Tree], policy: str = "IfNotPresent") -> Tree:
    return pod(name, sh(image=image, command=["/cat", "/text"], imagePullPolicy=policy), imagePullSecrets=secrets, restartPolicy="Never")


@row("registry: an unknown CA and a wrong password back off; the pod runs once it is mended; pull policies")
def pulls(c: Stage) -> None:
    with registry(c) as r:
        image, secrets = r.push("app", shell(), layer({"/text": b"one"})), r.secret(c, "app")
        c.create(reads("untrusted", image, secrets, "Always"), reads("never", f"{r.name}/absent:1", secrets, "Never"))
        expect("certificate" in c.waiting("untrusted", "ImagePullBackOff"), "it says what is wrong")
        c.waiting("never", "ErrImageNeverPull")
        r.trusted_by(c)
        c.create(reads("wrong", image, [{"name": "nowhere"}, *r.secret(c, "wrong", "guess")], "Always"))
        expect("401" in c.waiting("wrong", "ImagePullBackOff"), "the registry's answer")
        c.told("wrong", "secret nowhere is not there")
        same(c.output(reads("first", image, [{"name": "wrong"}, *secrets])), "one")
        c.phase("untrusted", "Succeeded")
        r.push("app", shell(), layer({"/text": b"two"}))
        same((c.output(reads("present", image, secrets)), c.output(reads("always", image, secrets, "Always"))), ("one", "two"))
        c.kubectl("delete", "pod", "wrong", "never", "--wait=false")


@row("registry: two pulls at once and no third; one for all pods of an image; progress in events", alone=True, long=True)
def limited(c: Stage) -> None:
    with registry(c) as r:
        r.trusted_by(c)
        secrets = r.secret(c, "slow")
        images = [r.push(f"slow{i}", shell(), layer({"/text": b"", "/large": random.Random(i).randbytes(6 << 20)})) for i in range(3)]
        r.flows.clear()
        c.create(reads("slow-0", images[0], secrets), reads("slow-twin", images[0], secrets), reads("slow-1", images[1], secrets))
        for name in ("slow-0", "slow-twin", "slow-1"):
            c.told(name, "MiB of the node's unfinished layers")
        c.create(reads("slow-2", images[2], secrets))
        c.told("slow-2", "pulls before it: 2")
        r.flows.set()
        for name in ("slow-0", "slow-twin", "slow-1", "slow-2"):
            c.phase(name, "Succeeded")


@row("107 image volumes: layers, subPath, read-only; the same after a restart; nothing is left")
def volumes(c: Stage) -> None:
    with registry(c) as r:
        r.trusted_by(c)
        image = r.push("data", layer({"/a": b"old", "/gone": b"", "/d/b": b"below"}), layer({"/a": b"new", "/.wh.gone": b""}))
        secrets = r.secret(c, "data")
        main = sh("until [ -e /end ]; do sleep 0.2; done", volumeMounts=[mount("v"), mount("v", "/part", subPath="d")])
        c.create(pod("no-data", main, volumes=[{"name": "v", "image": {"reference": f"{r.name}/absent:1"}}], imagePullSecrets=secrets))
        c.start(pod("data", main, volumes=[{"name": "v", "image": {"reference": image, "pullPolicy": "Always"}}], imagePullSecrets=secrets))
        same(c.inside("data", "ls /v; cat /v/a /part/b; echo; touch /v/x 2>&1; true"), "a\nd\nnewbelow\ntouch: /v/x: Read-only file system")
        r.push("data", layer({"/a": b"newer"}))
        c.try_kubectl("exec", "data", "--", "touch", "/end")
        c.awaits("data", "jsonpath={.status.containerStatuses[0].restartCount}=1")
        until(lambda: same(c.inside("data", "cat /v/a"), "new"), PATIENCE, "the volume stays")
        expect(c.waiting("no-data", "ImagePullBackOff").startswith(f'Back-off pulling image "{r.name}/absent:1"'), "the volume's image is named")
        folder = c.path("node-1", "pods", c.get("pod", "data")["metadata"]["uid"])
        expect(os.path.exists(folder), folder)
        c.kubectl("delete", "pod", "data", "no-data", "--wait=false")
        until(lambda: not os.path.exists(folder), PATIENCE, "its files go")


@row("image volumes: 100 layers", long=True)
def deep(c: Stage) -> None:
    with registry(c) as r:
        r.trusted_by(c)
        volume = {"name": "v", "image": {"reference": r.push("deep", *(layer({f"/{i}": b""}) for i in range(100)))}}
        same(c.output(pod("deep", sh("ls /v | wc -l", volumeMounts=[mount("v")]), volumes=[volume], imagePullSecrets=r.secret(c, "deep"))), "100")

"""What containers find of their ServiceAccount."""
import base64
import itertools
import json

from pod_rows.stage import Stage, Tree, mount, pod, row, same, sh, thing

FILES = "/var/run/secrets/kubernetes.io/serviceaccount"


def automount(value: bool | None) -> Tree:
    return {} if value is None else {"automountServiceAccountToken": value}


@row("395 automount, 398 mounted-token")
def mounted(c: Stage) -> None:
    choices = {"yes": True, "no": False, "unsaid": None}
    c.create(*(thing("ServiceAccount", f"mounts-{word}", **automount(value)) for word, value in choices.items()))
    cases = list(itertools.product(choices, repeat=2))
    c.create(*(pod(f"{account}-{own}", sh(), serviceAccountName=f"mounts-{account}", **automount(choices[own])) for account, own in cases))
    for account, own in cases:
        c.phase(f"{account}-{own}", "Running")
        wanted = "nothing" if own == "no" or (own, account) == ("unsaid", "no") else "ca.crt namespace token default"
        found = c.inside(f"{account}-{own}", f"cd {FILES} 2>&- && echo * $(cat namespace) || echo nothing")
        same((account, own, found), (account, own, wanted))


@row("399 projected-token")
def projected(c: Stage) -> None:
    source = {"serviceAccountToken": {"path": "token", "expirationSeconds": 3600, "audience": "mesh"}}
    c.start(pod("bearer", sh(volumeMounts=[mount("t")]), volumes=[{"name": "t", "projected": {"sources": [source]}}]))
    claims = json.loads(base64.urlsafe_b64decode(c.inside("bearer", "cat /t/token").split(".")[1] + "=="))
    same((claims["aud"], claims["sub"], claims["exp"] - claims["iat"]), (["mesh"], "system:serviceaccount:default:default", 3600))

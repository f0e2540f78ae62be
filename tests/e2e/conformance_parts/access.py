"""ServiceAccounts, tokens, certificates on request: what the API alone shows."""
import base64
import subprocess

from cluster import expect, until


def n396_token_review(a):
    a.post(f"{a.space}/serviceaccounts", {"metadata": {"name": "s"}})
    token = a.post(f"{a.space}/serviceaccounts/s/token", {"spec": {"audiences": []}})["status"]["token"]
    status = a.post("/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}})["status"]
    expect(status["authenticated"] and not status.get("error"), status)


def n397_root_ca(a):
    path = f"{a.space}/configmaps/kube-root-ca.crt"
    text = until(lambda: a.get(path)["data"]["ca.crt"], 10, "the CA is there")
    a.delete(path)
    until(lambda: a.plain.ask("GET", path)[0] == 200, 10, "it comes back")
    a.patch(path, {"data": {"ca.crt": ""}})
    until(lambda: a.get(path)["data"]["ca.crt"] == text, 10, "it is set right")


def n400_serviceaccount_lifecycle(a):
    path = f"{a.space}/serviceaccounts"
    a.eight_verbs(path, {}, "/api/v1/serviceaccounts")
    a.post(path, {"metadata": {"name": "s"}})
    expect(a.patch(f"{path}/s", {"automountServiceAccountToken": False})["automountServiceAccountToken"] is False, "patched")


def n401_serviceaccount_update(a):
    path = f"{a.space}/serviceaccounts"
    a.post(path, {"metadata": {"name": "s"}, "automountServiceAccountToken": False})
    a.update(f"{path}/s", lambda now: now.update(automountServiceAccountToken=True))
    expect(a.get(f"{path}/s")["automountServiceAccountToken"] is True, "a read shows true")


def n402_subject_access_review(a):
    name = a.space.rsplit("/", 1)[1]
    who = f"system:serviceaccount:{name}:s"
    a.post(f"{a.space}/serviceaccounts", {"metadata": {"name": "s"}})

    def may():
        asked = {"spec": {"user": who, "resourceAttributes": {"verb": "list", "resource": "configmaps", "namespace": name}}}
        said = {a.post(path, asked)["status"]["allowed"] for path in
                ("/apis/authorization.k8s.io/v1/subjectaccessreviews", a.of("authorization.k8s.io/v1") + "/localsubjectaccessreviews")}
        a.plain.fields = {"Impersonate-User": who}
        done = a.plain.ask("GET", f"{a.space}/configmaps")[0]
        a.plain.fields = {}
        expect(said == {done == 200}, f"what is said is what happens: {said} {done}")
        return done == 200
    expect(not may(), "nothing yet")
    roles = a.of("rbac.authorization.k8s.io/v1")
    a.post(f"{roles}/rolebindings", {"metadata": {"name": "b"}, "subjects": [{"kind": "ServiceAccount", "name": "s", "namespace": name}],
                                     "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "view"}})
    until(may, 10, "the binding holds")


def n403_csr_api(a):
    words = ["openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "/dev/null", "-subj", "/CN=e2e"]
    pem = base64.b64encode(subprocess.run(words, check=True, capture_output=True).stdout).decode()
    body = {"spec": {"request": pem, "signerName": "example.com/e2e", "usages": ["digital signature"]}}
    path = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
    a.served("certificates.k8s.io/v1", "certificatesigningrequests", "certificatesigningrequests/approval", "certificatesigningrequests/status")
    a.eight_verbs(path, body)
    a.post(path, {"metadata": {"name": a.name}, **body})
    now = a.get(f"{path}/{a.name}/approval")
    now["status"] = {"conditions": [{"type": "Approved", "status": "True", "reason": "Test", "message": "yes"}]}
    a.put(f"{path}/{a.name}/approval", now)
    expect(a.get(f"{path}/{a.name}")["status"]["conditions"][0]["type"] == "Approved", "approved")
    a.delete(f"{path}/{a.name}")

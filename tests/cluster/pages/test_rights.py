"""Who may have each page that masters and nodes serve outside the resource API, and what is recorded of it."""
import json
import pathlib
import re
import uuid

from tests.harness import ROOT, Client, until

ANYBODY, SIGNED_IN, BY_PATH, POWERFUL = range(4)  # who gets past the gate: see `callers`
# method, target, who may, whether it is audited, the answer to those who may. None of them changes anything.
PAGES = [
    ("GET", "/metrics", BY_PATH, False, 200),
    ("GET", "/troupe/status", BY_PATH, False, 200),
    ("GET", "/troupe/members", BY_PATH, False, 200),
    ("GET", "/troupe/actors", BY_PATH, False, 200),
    ("GET", "/troupe/unknown", BY_PATH, False, 404),
    ("GET", "/troupe/import", BY_PATH, False, 404),  # a node's
    ("GET", "/troupe/trace?object=pod/none", BY_PATH, True, 200),
    ("GET", "/troupe/why?object=pod/default/none", SIGNED_IN, True, 200),
    ("GET", "/troupe/why?object=none", SIGNED_IN, True, 400),
    ("GET", "/troupe/snapshot", POWERFUL, True, 200),
    ("GET", "/troupe/snapshot/", POWERFUL, True, 200),
    ("POST", "/troupe/record?on=true", POWERFUL, True, 200),
    ("POST", "/troupe/kill?actor=none", POWERFUL, True, 404),
    ("POST", "/troupe/member/remove", POWERFUL, True, 400),
    ("POST", "/troupe/debug/show?actor=node-1/kubelet/recorder", POWERFUL, True, 200),
    ("GET", "/troupe/chaos/processes", BY_PATH, False, 200),
    ("POST", "/troupe/chaos/strike", POWERFUL, True, 400),
    ("POST", "/troupe/chaos/heal", POWERFUL, True, 200),
    ("POST", "/troupe/chaos/runs", POWERFUL, True, 400),
    ("GET", "/troupe/chaos/scenarios", BY_PATH, False, 200),
    ("POST", "/troupe/chaos/agent", ANYBODY, False, 403),  # a master's certificate
    ("GET", "/troupe/console/code", BY_PATH, True, 405),
    ("GET", "/troupe/console/session", ANYBODY, True, 405),
    ("GET", "/troupe/join", ANYBODY, True, 405),
    ("GET", "/troupe/certificate", ANYBODY, True, 405),
    ("GET", "/troupe/authorities", ANYBODY, False, 200),
]


def urls(verb, *paths):
    return {"verbs": [verb], "nonResourceURLs": list(paths)}


def test_the_table_has_every_page():
    source = "".join(path.read_text() for path in pathlib.Path(ROOT, "actors").rglob("*.?pp"))
    served = set(re.findall(r'"(/troupe/[a-z][a-z/]*)"', re.sub("// .*", "", source)))
    assert len(served) > 10
    assert not [path for path in served if not any(row[1].startswith(path) for row in PAGES)]


def test_each_page_asks_for_what_it_is_worth_and_is_audited(cluster, admin, tenant, user):
    callers = {"anonymous": (Client(cluster, token=""), ANYBODY),
               "tenant": (tenant, SIGNED_IN),
               "monitoring": (user([urls("get", "*")], cluster_wide=True), BY_PATH),
               "every verb on every URL": (user([urls("*", "*")], cluster_wide=True), BY_PATH),
               "cluster-admin": (user(role="cluster-admin", cluster_wide=True), POWERFUL),
               "administrator": (admin, POWERFUL)}
    wrong, sent = [], {}
    for name, (client, rank) in callers.items():
        for method, target, needs, audited, code in PAGES:
            audit_id = str(uuid.uuid4())
            status = client.request(method, target, headers={"Audit-Id": audit_id}).status
            if status != (code if rank >= needs else 401 if rank == ANYBODY else 403):
                wrong.append(f"{name}: {method} {target}: {status}")
            if audited:
                sent[audit_id] = (target, status)

    def recorded():
        lines = pathlib.Path(cluster.path("master-1", "audit.log")).read_text().split("\n")[:-1]
        return {e["auditID"]: (e["requestURI"], e["responseStatus"]["code"]) for e in map(json.loads, lines)
                if e["auditID"] in sent}
    last = str(uuid.uuid4())
    sent[last] = (f"/api/v1/namespaces/default/secrets/{last}", 404)
    admin.get(sent[last][0], headers={"Audit-Id": last})
    until(lambda: last in recorded(), 30, "the last request is in the audit log")
    unrecorded = {request for _, request in sent.items() - recorded().items()}
    assert (unrecorded, wrong) == (set(), [])


def test_an_access_review_says_what_the_gate_does(user):
    reviews = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
    for rules in ([urls("get", "*")], [urls("*", "*")], [urls("get", "/troupe/*")], [urls("post", "/troupe/*")]):
        client = user(rules, cluster_wide=True)
        for method, target, *_ in (row for row in PAGES if row[2] != ANYBODY):
            asked = {"verb": method.lower(), "path": target.partition("?")[0]}
            said = client.post(reviews, {"spec": {"nonResourceAttributes": asked}}).ok()["status"]["allowed"]
            assert said == (client.request(method, target).status != 403), (rules, asked)


def test_the_trace_finds_an_impersonation_by_either_user(cluster, admin, user):
    mark = uuid.uuid4().hex
    proxy = user([{"verbs": ["impersonate"], "apiGroups": [""], "resources": ["users"]}], cluster_wide=True)
    proxy.get("/version", headers={"Impersonate-User": f"a-{mark[:4]}"})
    admin.get("/version", headers={"Impersonate-User": mark})
    for name, shown in ((mark, f"as {mark}"), (proxy.user, f"{proxy.user} as "[:64])):
        assert shown in cluster.troupe("trace", "--user", name, "-o", "json")


def test_a_backup_user_needs_a_rule_that_names_the_snapshot_or_may_list_everything(user):
    everything = {"verbs": ["list"], "apiGroups": ["*"], "resources": ["*"]}
    for rules in ([urls("get", "/troupe/snapshot")], [urls("get", "*"), everything]):
        assert user(rules, cluster_wide=True).get("/troupe/snapshot")
    refused = user([urls("get", "/troupe/*")], cluster_wide=True).get("/troupe/snapshot")
    assert refused.status == 403 and "a rule that names /troupe/snapshot" in refused.json["message"]


def test_a_node_keeps_its_own_pages_for_administrators_and_logs_their_use(cluster, admin, tenant, user):
    node = (cluster.status()["nodes"][0]["address"], 10250)
    monitoring = user([urls("*", "*"), {"verbs": ["*"], "apiGroups": [""], "resources": ["nodes/proxy"]}],
                      cluster_wide=True)
    mark = uuid.uuid4().hex
    for method, target in (("GET", "/troupe/status?"), ("GET", "/troupe/trace?limit=1"), ("POST", "/troupe/import?"),
                           ("POST", "/troupe/kill?actor=none"), ("POST", "/troupe/record?on=true")):
        for client, codes in ((Client(cluster, token=""), {401}), (tenant, {403}), (monitoring, {403}),
                              (admin, {200, 400, 404})):
            assert client.clone(node).request(method, f"{target}&{mark}").status in codes, (client.user, target)
        assert monitoring.request(method, "/api/v1/nodes/node-1/proxy" + target).status == 404
    log = pathlib.Path(cluster.path("node-1", "log")).read_text()
    assert f"POST /troupe/record?on=true&{mark}: 200" in log


def test_the_trace_tells_nothing_of_an_object_that_the_reader_may_not_see(admin, namespace, user):
    reader = user([urls("get", "/troupe/trace"), {"verbs": ["get"], "apiGroups": [""], "resources": ["configmaps"]}],
                  cluster_wide=True)
    for kind in ("secrets", "configmaps"):
        path = f"/api/v1/namespaces/{namespace}/{kind}"
        admin.post(path, {"metadata": {"name": "there"}}).ok()
        for turn in range(3):
            admin.patch(f"{path}/there", {"metadata": {"labels": {"turn": str(turn)}}}).ok()

    def search(client, kind, name, options):
        found = client.get(f"/troupe/trace?everywhere=true&object={kind}/{namespace}/{name}{options}").ok()
        return {key: value for key, value in found.items() if key not in ("since", "lost")}
    assert search(admin, "secret", "there", "&limit=1")["more"]
    for options in ("", "&limit=1", "&chain=causes", "&limit=1&chain=causes", "&x%3D%26limit=1"):
        assert search(reader, "secret", "there", options) == search(reader, "secret", "never", options)
    own = search(reader, "configmap", "there", "&limit=1")
    assert own["more"] and own["events"]

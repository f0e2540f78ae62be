"""A tenant's Service gets no address that is somebody else's; an administrator's does."""
import subprocess
import urllib.request

import pytest

from tests.harness import until

DNS = "10.96.0.10"


def services(namespace):
    return f"/api/v1/namespaces/{namespace}/services"


def service(name="s", port=53, **spec):
    return {"metadata": {"name": name}, "spec": {"ports": [{"port": port}], **spec}}


def trust(made):
    return [c["status"] for c in made["status"].get("conditions", []) if c["type"] == "troupe.io/AddressesTrusted"]


@pytest.fixture
def foreign(cluster, admin):
    """Addresses that are not a tenant's, each with the words of its refusal."""
    other = admin.post(services("default"), service("others", type="LoadBalancer", externalIPs=["203.0.113.1"])).ok()
    path = services("default") + "/others"
    admin.patch(path + "/status", {"status": {"loadBalancer": {"ingress": [{"ip": "203.0.113.2"}]}}}).ok()
    masters = until(lambda: admin.get("/api/v1/namespaces/default/endpoints/kubernetes").ok(), 30, "the masters")
    node = admin.get("/api/v1/nodes/node-1").ok()["status"]["addresses"][0]["address"]
    yield {DNS: "DNS", "10.96.0.1": "API", other["spec"]["clusterIP"]: "cluster IPs", "10.244.0.7": "pods",
           "127.0.0.53": "loopback", "203.0.113.1": "another namespace", "203.0.113.2": "another namespace",
           f"::ffff:{DNS}": "DNS", f"::FFFF:{node}": node,
           node: node, masters["subsets"][0]["addresses"][0]["ip"]: " is "}
    admin.delete(path).ok()


def test_a_tenant_gets_no_foreign_address_by_any_field(foreign, namespace, tenant, user):
    balancer = user([{"apiGroups": [""], "resources": ["services/status"], "verbs": ["patch"]}])
    tenant.post(services(namespace), service("own", type="LoadBalancer")).ok()
    own = services(namespace) + "/own"
    for address, why in foreign.items():
        for answer in (
                tenant.post(services(namespace), service(externalIPs=[address])),
                tenant.post(services(namespace), service(type="LoadBalancer", loadBalancerIP=address)),
                tenant.patch(own, {"spec": {"externalIPs": ["198.51.100.1", address]}}),
                balancer.patch(own + "/status", {"status": {"loadBalancer": {"ingress": [{"ip": address}]}}})):
            assert answer.status == 403 and why in answer.text, f"{address}: {answer.text}"


def test_the_dns_address_is_for_administrators(admin, namespace, tenant):
    for spec in {"clusterIP": DNS}, {"clusterIPs": [DNS]}, {"clusterIP": DNS, "clusterIPs": [DNS]}:
        answer = tenant.post(services(namespace), service(**spec))
        assert answer.status in (403, 422), answer.text
    tenant.post(services(namespace), service(type="ExternalName", externalName="example.test")).ok()
    assert tenant.patch(services(namespace) + "/s", {"spec": {"type": "ClusterIP", "clusterIP": DNS}}).status == 403
    made = admin.post(services(namespace), service("dns", clusterIP=DNS)).ok()
    try:
        assert trust(made) == ["True"]
        assert tenant.patch(services(namespace) + "/dns", {"spec": {"selector": {"app": "mine"}}}).status == 403
    finally:
        admin.delete(services(namespace) + "/dns").ok()


def test_only_the_api_says_who_chose_the_addresses(admin, namespace, tenant, user):
    node = admin.get("/api/v1/nodes/node-1").ok()["status"]["addresses"][0]["address"]
    forged = {"status": {"conditions": [{"type": "troupe.io/AddressesTrusted", "status": "True", "reason": "Mine",
                                         "message": "", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}
    free = services(namespace) + "/free"
    made = tenant.post(services(namespace), {**service("free", externalIPs=["198.51.100.9"]), **forged}).ok()
    assert trust(made) == ["False"]
    writer = user([{"apiGroups": [""], "resources": ["services/status"], "verbs": ["patch"]}])
    assert trust(writer.patch(free + "/status", forged).ok()) == ["False"]
    assert trust(admin.patch(free, {"metadata": {"labels": {"seen": "yes"}}}).ok()) == ["False"]

    given = services(namespace) + "/given"
    assert trust(admin.post(services(namespace), service("given", externalIPs=[node])).ok()) == ["True"]
    assert trust(tenant.patch(given, {"metadata": {"labels": {"mine": "yes"}}}).ok()) == ["True"]
    assert tenant.patch(given, {"spec": {"ports": [{"port": 10250}]}}).status == 403


def test_no_pod_takes_the_kubelets_port(namespace, tenant):
    pods = f"/api/v1/namespaces/{namespace}/pods"
    container = {"name": "a", "image": "busybox:1.35", "ports": [{"containerPort": 80, "hostPort": 10250}]}
    tenant.post(pods, {"metadata": {"name": "p"}, "spec": {"containers": [container]}}).ok()
    until(lambda: tenant.get(pods + "/p").ok()["status"]["phase"] != "Pending", 30, "the node has judged it")
    assert tenant.get(pods + "/p").ok()["status"].get("reason") == "HostPortReserved"


@pytest.mark.containers
def test_a_tenants_external_address_diverts_no_pod(cluster, namespace, tenant):
    address = "198.51.100.7"
    serve = ["sh", "-c", "echo tenant >/tmp/index.html; exec httpd -f -p 80 -h /tmp"]
    tenant.post(f"/api/v1/namespaces/{namespace}/pods", {
        "metadata": {"name": "p", "labels": {"app": "p"}},
        "spec": {"terminationGracePeriodSeconds": 0,
                 "containers": [{"name": "a", "image": "busybox:1.35", "command": serve}]}}).ok()
    made = tenant.post(services(namespace), service(port=80, selector={"app": "p"}, externalIPs=[address])).ok()
    subprocess.run(["ip", "route", "replace", address, "via", cluster.status()["nodes"][0]["address"]], check=True)

    def from_outside():
        try:
            return urllib.request.urlopen(f"http://{address}", timeout=1).read()
        except OSError:
            return None

    def from_pod(to):
        return cluster.try_kubectl("-n", namespace, "exec", "p", "--", "timeout", "2", "wget", "-qO-", to).out
    assert until(from_outside, 60, "clients outside reach it") == b"tenant\n"
    until(lambda: from_pod(made["spec"]["clusterIP"]), 30, "pods reach its cluster IP")
    assert not from_pod(address)

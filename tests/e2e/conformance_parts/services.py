"""Services, Endpoints, EndpointSlices and ingress, as far as the API alone shows them."""
from cluster import expect, until

PORTS = {"ports": [{"port": 80}]}


def n234_kubernetes(a):
    expect(a.get("/api/v1/namespaces/default/services/kubernetes")["spec"]["clusterIP"], "it has an address")


def n244_status(a):
    path = f"{a.space}/services/s"
    a.post(f"{a.space}/services", {"metadata": {"name": "s"}, "spec": {"type": "LoadBalancer", **PORTS}})
    a.patch(path + "/status", {"status": {"loadBalancer": {"ingress": [{"ip": "203.0.113.1"}]}}})
    expect(a.get(path)["status"]["loadBalancer"]["ingress"][0]["ip"] == "203.0.113.1", "patched")
    conditions = [{"type": "E2E", "status": "True", "reason": "Test", "message": "updated", "lastTransitionTime": "2030-01-01T00:00:00Z"}]
    got = a.update(path + "/status", lambda now: now["status"].update(conditions=conditions))
    expect(got["status"]["conditions"][0]["message"] == "updated", "updated")
    a.patch(path, {"metadata": {"labels": {"patched": "yes"}}})


def n245_deletecollection(a):
    for name, labels in (("one", {"x": "y"}), ("two", {"x": "y"}), ("three", {})):
        a.post(f"{a.space}/services", {"metadata": {"name": name, "labels": labels}, "spec": PORTS})
    a.delete(f"{a.space}/services?labelSelector=x%3Dy")
    expect([s["metadata"]["name"] for s in a.get(f"{a.space}/services")["items"]] == ["three"], "exactly the third is left")


def n246_list_all(a):
    found = [s for s in a.get("/api/v1/services")["items"] if s["metadata"]["name"] == "kubernetes"]
    expect([s["metadata"]["namespace"] for s in found] == ["default"], found)


def n252_apiserver(a):
    endpoints = a.get("/api/v1/namespaces/default/endpoints/kubernetes")["subsets"][0]
    slices = a.get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes")
    expect(endpoints["ports"][0]["name"] == slices["ports"][0]["name"] == "https", f"{endpoints} {slices}")
    expect([e["ip"] for e in endpoints["addresses"]] == [x for e in slices["endpoints"] for x in e["addresses"]], "the same addresses")


def n254_slices_empty_service(a):
    a.post(f"{a.space}/services", {"metadata": {"name": "s"}, "spec": {"selector": {"a": "b"}, **PORTS}})
    path = a.of("discovery.k8s.io/v1") + "/endpointslices"
    of = "kubernetes.io/service-name=s"
    until(lambda: [s.get("endpoints") or [] for s in a.list(path, of)["items"]] == [[]], 20, "one slice without endpoints")
    a.delete(f"{a.space}/services/s")
    until(lambda: not a.list(path, of)["items"], 20, "it goes with the Service")


def n257_slices_api(a):
    a.served("discovery.k8s.io/v1", "endpointslices")
    a.eight_verbs(a.of("discovery.k8s.io/v1") + "/endpointslices", {"addressType": "IPv4", "endpoints": [{"addresses": ["10.1.2.3"]}], "ports": []},
                  "/apis/discovery.k8s.io/v1/endpointslices")


def n259_endpoints_lifecycle(a):
    a.eight_verbs(f"{a.space}/endpoints", {"subsets": [{"addresses": [{"ip": "10.1.2.3"}], "ports": [{"port": 80}]}]}, "/api/v1/endpoints")


def n261_endpoints_empty_service(a):
    a.post(f"{a.space}/services", {"metadata": {"name": "s"}, "spec": {"selector": {"a": "b"}, **PORTS}})
    until(lambda: not a.get(f"{a.space}/endpoints/s").get("subsets"), 20, "Endpoints without subsets")
    a.delete(f"{a.space}/services/s")
    a.gone(f"{a.space}/endpoints/s")


def n272_ingress_api(a):
    a.served("networking.k8s.io/v1", "ingresses", "ingresses/status")
    path = a.of("networking.k8s.io/v1") + "/ingresses"
    body = {"spec": {"defaultBackend": {"service": {"name": "s", "port": {"number": 80}}}}}
    a.eight_verbs(path, body, "/apis/networking.k8s.io/v1/ingresses")
    a.post(path, {"metadata": {"name": "i"}, **body})
    a.status_of(f"{path}/i", {"loadBalancer": {"ingress": [{"ip": "203.0.113.1"}]}}, {"loadBalancer": {"ingress": [{"ip": "203.0.113.2"}]}})


def n273_ingressclass_api(a):
    a.served("networking.k8s.io/v1", "ingressclasses")
    a.eight_verbs("/apis/networking.k8s.io/v1/ingressclasses", {"spec": {"controller": "example.com/e2e"}})

"""Beside a tenant's largest Services a node answers DNS and follows the Services of others."""
import socket
import subprocess
import time
from pathlib import Path

import dns.exception
import dns.message
import dns.query
import pytest

from dns_mock import CLUSTER_DNS
from tests.harness import allowed, until, within

pytestmark = [pytest.mark.containers, pytest.mark.destructive]
PORTS = [{"name": f"p{i}", "port": i} for i in range(1, 20_001)]


def put_service(admin, namespace, name, ports, endpoints, to=None, **spec):
    admin.post(f"/api/v1/namespaces/{namespace}/services",
               {"metadata": {"name": name}, "spec": {"ports": ports, **spec}}, timeout=120).ok()
    admin.post(f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices", {
        "metadata": {"name": name, "labels": {"kubernetes.io/service-name": name}}, "addressType": "IPv4",
        "ports": to or ports, "endpoints": [{"addresses": [one]} for one in endpoints]}, timeout=120).ok()


def addresses(count):
    return [f"198.18.{i // 250}.{i % 250 + 1}" for i in range(count)]


def reach(cluster, address):
    """From now on the test's packets for the address go to the node, which is returned."""
    node = cluster.status()["nodes"][0]
    subprocess.run(["ip", "route", "replace", f"{address}/32", "via", node["address"]], check=True)
    return node


def resolves(server, name="kubernetes.default.svc.cluster.local.", timeout=1):
    try:
        return dns.query.udp(dns.message.make_query(name, "A"), server, timeout=timeout).answer
    except (dns.exception.Timeout, OSError):
        return None


def test_dns_answers_beside_queries_for_many_ports(cluster, admin, namespace):
    reach(cluster, CLUSTER_DNS)
    put_service(admin, namespace, "many", PORTS, addresses(10), clusterIP="None")
    many = f"many.{namespace}.svc.cluster.local."
    until(lambda: resolves(CLUSTER_DNS, many), 60, "the node knows the Service")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as flood:
        for _ in range(60):
            flood.sendto(dns.message.make_query(many, "SRV").to_wire(), (CLUSTER_DNS, 53))
        assert resolves(CLUSTER_DNS, timeout=allowed(2))


@pytest.mark.long
def test_rules_follow_others_beside_ports_times_endpoints(cluster, admin, namespace):
    put_service(admin, namespace, "ports", PORTS, addresses(100))
    put_service(admin, namespace, "external", PORTS[:1000], addresses(10), externalIPs=addresses(5000))
    put_service(admin, namespace, "more", PORTS[:1000], addresses(1000))

    def too_large():
        events = admin.get(f"/api/v1/namespaces/{namespace}/events").ok()["items"]
        return {event["involvedObject"]["name"] for event in events if event["reason"] == "TooLarge"}
    until(lambda: too_large() == {"ports", "external", "more"}, 120, "each is told what is left out")

    def served_after(name, address):
        """Seconds until a new Service, which leads to the node's own DNS server, answers."""
        node = reach(cluster, address)
        began = time.monotonic()
        put_service(admin, "default", name, [{"port": 53, "protocol": "UDP"}], [node["address"]],
                    to=[{"port": 10053, "protocol": "UDP"}], clusterIP=address)
        until(lambda: resolves(address), 120, "another Service is served")
        return time.monotonic() - began
    served_after("first", "10.96.0.53")
    within(served_after("second", "10.96.0.54"), 2, "a change beside the large Services")
    status = Path(f"/proc/{cluster.status()['nodes'][0]['pid']}/status").read_text()
    assert int(status.partition("VmHWM:")[2].split()[0]) < 600 * 1024, status

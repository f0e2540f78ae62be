"""The rows of the table that take more than one kind of question, or change a Service meanwhile."""
import http.client
import json
import socket
import struct
from collections.abc import Callable

from cluster import expect, until

from tests.harness.traffic import MOMENT, PATIENCE, REFUSED, ask, echoes, exchange, greeting, outcome

from .stage import SERVICES, Stage


def _at(service: dict) -> tuple[str, int]:
    return service["spec"]["clusterIP"], 80


def _who(stage: Stage, client: str, to: tuple[str, int], kind: str = "tcp") -> str:
    return ask(stage.places[client], to, kind, MOMENT).partition(":")[0]


def _becomes(wanted: str, fact: Callable[[], str]) -> None:
    def holds() -> bool:
        expect((seen := fact().partition(":")[0]) == wanted, seen)
        return True
    until(holds, PATIENCE, f"the answer is {wanted}")


def _sticks(stage: Stage, client: str, to: tuple[str, int], kind: str = "tcp") -> str:
    seen = {ask(stage.places[client], to, kind).partition(":")[0] for _ in range(20)}
    expect(len(seen) == 1 and seen <= set("bcd"), f"{client} was answered by {sorted(seen)}")
    return seen.pop()


def affinity_at_the_cluster_ip(stage: Stage) -> None:
    for client, kind in (("a", "tcp"), ("e", "udp"), ("n2", "tcp")):
        _sticks(stage, client, (stage.addresses["sticky"], 80), kind)


def affinity_at_the_node_port(stage: Stage) -> None:
    _sticks(stage, "outside", (stage.addresses["far"], 30076))


def affinity_ends_with_its_endpoint(stage: Stage) -> None:
    with stage.passing_service("b d", sessionAffinity="ClientIP") as made:
        until(lambda: _who(stage, "a", _at(made)) in ("b", "d"), PATIENCE, "it answers")
        other = "d" if _sticks(stage, "a", _at(made)) == "b" else "b"
        stage.set_endpoints(made["metadata"]["name"], other)
        _becomes(other, lambda: _who(stage, "a", _at(made)))


def a_connection_outlives_its_endpoint_and_new_ones_go_elsewhere(stage: Stage) -> None:
    with stage.passing_service("d") as made:
        _becomes("d", lambda: _who(stage, "a", _at(made)))
        with stage.places["a"].connected(_at(made)) as connection:
            expect(greeting(connection).startswith("d:"), "d answers")
            stage.set_endpoints(made["metadata"]["name"], "c")
            _becomes("c", lambda: _who(stage, "a", _at(made)))
            echoes(connection)
            stage.set_endpoints(made["metadata"]["name"], "")
            _becomes(REFUSED, lambda: _who(stage, "a", _at(made)))
            echoes(connection)


def _flow_follows(stage: Stage, client: str, node: str | None) -> None:
    with stage.passing_service("", node_port=0) as made:
        to = (stage.addresses[node], made["spec"]["ports"][1]["nodePort"]) if node else _at(made)
        with stage.places[client].connected(to, socket.SOCK_DGRAM, MOMENT) as flow:
            # When the last endpoint goes, kube-proxy leaves the flow with it.
            for endpoints, answer in (("", REFUSED), ("d", "d"), ("c", "c"),
                                      ("", "c" if stage.mode.judged else REFUSED), ("b", "b")):
                stage.set_endpoints(made["metadata"]["name"], endpoints)
                if not endpoints:
                    stage.settle_services("n1")
                _becomes(answer, lambda: outcome(lambda: exchange(flow)))


def a_udp_flow_follows_the_endpoints(stage: Stage) -> None:
    _flow_follows(stage, "a", None)


def a_udp_flow_to_a_node_port_follows_the_endpoints(stage: Stage) -> None:
    _flow_follows(stage, "outside", "n1")


def a_node_port_goes_with_the_type_and_the_cluster_ip_stays(stage: Stage) -> None:
    with stage.passing_service("d", node_port=0) as made:
        to = (stage.addresses["n2"], made["spec"]["ports"][0]["nodePort"])
        _becomes("d", lambda: _who(stage, "outside", to))
        stage.api("PATCH", f"{SERVICES}/{made['metadata']['name']}", {"spec": {"type": "ClusterIP"}})
        _becomes(REFUSED, lambda: _who(stage, "outside", to))
        expect(ask(stage.places["c"], _at(made)).startswith("d:"), "the cluster IP answers")


def a_deleted_service_answers_no_more(stage: Stage) -> None:
    with stage.passing_service("b", externalIPs=["203.0.113.20"]):
        _becomes("b", lambda: _who(stage, "e", ("203.0.113.20", 80)))
    until(lambda: _who(stage, "e", ("203.0.113.20", 80)) != "b", PATIENCE, "b answers no more")


def health_checks_count_a_node_s_endpoints(stage: Stage) -> None:
    for node, wanted in (("n1", (200, 1)), ("n2", (503, 0)), ("far", (200, 1))):
        with stage.places["outside"].connected((stage.addresses[node], 30069)) as connection:
            connection.sendall(b"GET /healthz HTTP/1.0\r\n\r\n")
            with http.client.HTTPResponse(connection) as answer:
                answer.begin()
                seen = (answer.status, json.load(answer)["localEndpoints"])
        expect(seen == wanted, f"{node} says {seen}")


def the_api_answers_at_its_cluster_ip(stage: Stage) -> None:
    for client in ("a", "e", "n2"):
        with stage.places[client].connected(("10.96.0.1", 443)) as plain, stage.tls.wrap_socket(plain) as connection:
            connection.sendall(b"GET /version HTTP/1.1\r\nHost: kubernetes\r\n\r\n")
            expect(b" 200 " in connection.recv(4096), f"{client} gets no version")


def names_resolve_over_udp_and_tcp(stage: Stage) -> None:
    for client, kind, name, addresses in (("a", socket.SOCK_DGRAM, "web", ["web"]),
                                          ("e", socket.SOCK_STREAM, "headless", "bd")):
        labels = b"".join(bytes([len(one)]) + one.encode() for one in (name, "default", "svc", "cluster", "local"))
        query = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + labels + b"\0\0\1\0\1"
        with stage.places[client].connected(("10.96.0.10", 53), kind) as connection:
            connection.sendall(query if kind == socket.SOCK_DGRAM else struct.pack("!H", len(query)) + query)
            answer = connection.recv(4096)
        expect(all(socket.inet_aton(stage.addresses[one]) in answer for one in addresses), f"{name} is {answer!r}")


STORIES = [affinity_at_the_cluster_ip, affinity_at_the_node_port, affinity_ends_with_its_endpoint,
           a_connection_outlives_its_endpoint_and_new_ones_go_elsewhere, a_udp_flow_follows_the_endpoints,
           a_udp_flow_to_a_node_port_follows_the_endpoints, a_node_port_goes_with_the_type_and_the_cluster_ip_stays,
           a_deleted_service_answers_no_more, health_checks_count_a_node_s_endpoints, the_api_answers_at_its_cluster_ip]
NAMES = [names_resolve_over_udp_and_tcp]  # proxyMode none has no DNS

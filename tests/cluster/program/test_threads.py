"""A master's API workers follow its threads, and `troupe status` says how each actor is doing."""
import pytest

from tests.harness import until


@pytest.mark.shape(masters=3, nodes=1, sets=("master.actorThreads=5", "hollowNodes=20"))
def test_nodes_and_controllers_are_spread_over_the_workers(cluster, admin):
    leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
    until(lambda: len(admin.get(leases).json["items"]) == 21, 120, "a lease for each node")
    status = cluster.status()
    leading = {a["path"]: a for a in status["actors"] if a["process"] == status["leader"]}
    assert [p for p in leading if p.startswith("api/worker-")] == [f"api/worker-{i}" for i in range(4)]
    assert all(leading[f"api/worker-{i}"]["parsed_bytes"] > 0 for i in range(4))
    assert sum(a["parsed_bytes"] for a in status["actors"] if a["path"] == "api/leases") > 0
    assert [a["process"] for a in status["actors"] if a["path"].split("/")[-1].startswith("leases")
            and a["path"] != "api/leases"] == [status["leader"]]


def test_status_says_how_far_each_actor_is_behind(cluster):
    status = cluster.status()
    assert all(a[key] >= 0 for a in status["actors"] for key in ("mailbox", "behind_ms", "visited", "parsed_bytes"))
    late = [a for a in status["actors"] if a["behind_ms"] >= 250]
    assert status["behind"] == sorted(late, key=lambda a: -a["behind_ms"])
    heading, *rows = ("PROCESS" + cluster.troupe("status").split("\nPROCESS")[1].split("\n\n")[0]).splitlines()
    assert max(len(row.split()[1]) for row in rows) >= 40 and {len(row.split()) for row in rows} == {8}
    assert heading.split() == "PROCESS ACTOR RESTARTS MAILBOX MESSAGES BEHIND ms VISITED PARSED BYTES".split()

"""A cluster with one simulated node that plays many hollow ones."""
from cluster import Cluster, until
from conformance_parts.asking import Asking

LABEL = "troupe.io/hollow"
TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io"


def hollow_cluster(count: int, masters: int, *sets: str) -> Cluster:
    """The usual range of pods' addresses has subnets for 256 nodes; this one for 16,384."""
    return Cluster(masters=masters, nodes=1, runtime="simulated", sets=[f"hollowNodes={count}", "clusterCIDR=100.64.0.0/10", *sets])


def states(a: Asking) -> dict[str, str]:
    """The STATUS of each hollow node, as kubectl shows it."""
    a.plain.fields["Accept"] = TABLE
    try:
        rows = a.list("/api/v1/nodes", LABEL, includeObject="None")["rows"]
    finally:
        del a.plain.fields["Accept"]
    return {row["cells"][0]: row["cells"][1] for row in rows}


def all_are(a: Asking, count: int, state: str, within: float) -> None:
    """`within`: seconds."""
    until(lambda: list(states(a).values()) == [state] * count, within, f"{count} hollow nodes are {state}")

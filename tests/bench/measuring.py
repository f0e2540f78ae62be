"""What the benchmarks of workloads share: the processes of a cluster, what they use, and the end of a rollout."""
import os
import re
from pathlib import Path

from cluster import Cluster
from workload import Tree, node_pid

SILENCE = 600  # seconds after which a phase is given up


def processes(cluster: Cluster) -> dict[str, list[int]]:
    """The pids of the "masters" and of the "nodes"."""
    status = cluster.status()
    return {"masters": [m["pid"] for m in status["masters"]],
            "nodes": [node_pid(cluster, node["name"]) for node in status["nodes"]]}


def cpu_seconds(pids: list[int]) -> float:
    ticks = [Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[11:13] for pid in pids]
    return sum(int(user) + int(system) for user, system in ticks) / os.sysconf("SC_CLK_TCK")


def mebibytes(pid: int, field: str) -> int:
    """`field` of /proc/PID/status: VmHWM is the peak of resident memory, RssAnon what it has now without files."""
    return int(re.findall(field + r":\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) // 1024


def rolled_out(deployment: Tree) -> bool:
    status = deployment.get("status", {})
    counts = {status.get(k) for k in ("replicas", "updatedReplicas", "availableReplicas")}
    current = status.get("observedGeneration") == deployment["metadata"]["generation"]
    return current and counts == {deployment["spec"]["replicas"]}

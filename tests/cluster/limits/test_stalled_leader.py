"""In a large cluster an election costs more than a short stall (docs/adr/0043)."""
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.harness import until

OBJECTS, WRITERS = 80_000, 16
STALL = 0.6  # seconds: three times electionTimeout


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.destructive
@pytest.mark.timeout(900)
@pytest.mark.shape(masters=3, nodes=0)
def test_a_short_stall_costs_no_term_and_a_long_one_does(cluster, admin, namespace):
    def write(first):
        client = admin.clone()
        for number in range(first, OBJECTS, WRITERS):
            client.post(f"/api/v1/namespaces/{namespace}/configmaps", {"metadata": {"name": f"c{number}"}}).ok()

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(write, range(WRITERS)))
    before = cluster.status()
    leader = next(m for m in before["masters"] if m["name"] == before["leader"])
    other = next(m for m in before["masters"] if m is not leader)
    try:
        for turn in range(3):
            os.kill(leader["pid"], signal.SIGSTOP)
            time.sleep(STALL)  # the fault itself
            os.kill(leader["pid"], signal.SIGCONT)
            admin.post(f"/api/v1/namespaces/{namespace}/configmaps", {"metadata": {"name": f"after-{turn}"}}).ok()
            assert cluster.status()["term"] == before["term"]
        os.kill(leader["pid"], signal.SIGSTOP)
        until(lambda: cluster.page(other, "/troupe/status")["term"] > before["term"], 30, "an election")
    finally:
        os.kill(leader["pid"], signal.SIGCONT)

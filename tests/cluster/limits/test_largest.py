"""A tenant with the role `edit` sends objects with each list, count and text at its largest accepted size.

Master and node have 1 GiB each. No process or actor may die, and another user's reads, writes, DNS queries and `why`
must be answered within 2 s throughout (four times that unless TROUPE_BARS=strict).

Assumptions:
- A quota allows the tenant five pods and five claims. All objects are in the master's memory, so an administrator
  must bound the number of objects of any kind; here the tenant has one large object at a time.
- The caps hold for the two troupe processes, not for containerd and the containers.
- A field that many kinds have is created in each, but patched and applied only in the first.
- A CronJob is deleted before its minute comes, mostly; what it would make is covered by the Job.

TROUPE_CASES='^Service.*ports' selects cases of the long test by a regular expression; -s shows the cost of each."""
import contextlib
import os
import re
from collections.abc import Iterator

import pytest

from tests.cluster.limits.generator import cases, writable
from tests.cluster.limits.trial import LARGE_BYTES, Outcome, Trial
from tests.harness import Client, Cluster

pytestmark = [pytest.mark.containers, pytest.mark.destructive]

# Each of these once stopped a process or kept others waiting.
FOUND_FAULTS = ("Pod/metadata.ownerReferences", "Pod/spec.readinessGates", "Pod/spec.topologySpreadConstraints",
                "ServiceAccount/secrets")


@pytest.fixture
def trial(cluster: Cluster, admin: Client, tenant: Client, namespace: str) -> Iterator[Trial]:
    with contextlib.ExitStack() as cleanup:
        yield Trial(cluster, admin, tenant, namespace, cleanup)


def run_cases(trial: Trial, wanted: str) -> list[Outcome]:
    outcomes = []
    for case in cases(trial.tenant, trial.namespace):
        if re.search(wanted, case.name):
            outcomes.append(trial.run(case))
            print(outcomes[-1], flush=True)
    assert outcomes, f"no case matches {wanted}"
    faulty = [str(outcome) for outcome in outcomes if outcome.faults]
    assert not faulty, "\n".join(faulty)
    return outcomes


def test_the_fields_that_once_did_harm(trial: Trial) -> None:
    outcomes = run_cases(trial, "|".join(f"^{re.escape(name)}$" for name in FOUND_FAULTS))
    assert {outcome.name for outcome in outcomes if outcome.sent_bytes > 2**20} == set(FOUND_FAULTS)


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.timeout(3600)
def test_every_field_of_every_kind(trial: Trial) -> None:
    wanted = os.environ.get("TROUPE_CASES", "")
    outcomes = run_cases(trial, wanted)
    refused = [outcome for outcome in outcomes if not outcome.size]
    print(f"{len(refused)} of {len(outcomes)} fields could not be grown:", *refused, sep="\n")
    if wanted:
        return
    large = {re.split("[:/]", outcome.name)[0] for outcome in outcomes if outcome.sent_bytes > 2**20}
    assert large == {kind for _, _, kind, _ in writable(trial.tenant, trial.namespace)}, "samples.py lacks a kind"
    assert len(refused) < len(outcomes) / 8, "samples.py lacks valid values"
    assert sum(outcome.sent_bytes > LARGE_BYTES for outcome in outcomes) > len(outcomes) / 2

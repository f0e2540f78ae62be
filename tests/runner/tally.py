"""The count of a whole run, and its last lines."""
import contextlib
import re
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from .output import Outcome


def _like(text: str, pattern: str) -> bool:
    return bool(re.fullmatch(".*".join(map(re.escape, pattern.strip().split("*"))), text))


class Tally:
    def __init__(self, accepted_skips: Path | None) -> None:
        """With a file of accepted skips, any other skip counts as a failure."""
        lines = accepted_skips.read_text().splitlines() if accepted_skips else []
        self.accepted = [line.split(" | ") for line in lines if line and not line.startswith("#")]
        self.strict = accepted_skips is not None
        self.outcomes: list[Outcome] = []
        self.seconds: dict[str, float] = {}  # of each test
        self.stages: list[str] = []

    def add(self, outcome: Outcome) -> None:
        if self.strict and outcome.result == "skipped" and not any(
                _like(outcome.test, test) and _like(outcome.reason, reason) for test, reason in self.accepted):
            outcome = Outcome(outcome.test, "failed", f"a skip that tests/skips.txt does not list: {outcome.reason}")
        self.outcomes.append(outcome)

    def count(self, result: str) -> int:
        return sum(outcome.result == result for outcome in self.outcomes)

    @contextlib.contextmanager
    def stage(self, name: str) -> Iterator[None]:
        print(f"== {name}")
        started = time.monotonic()
        yield
        self.stages.append(f"{time.monotonic() - started:6.0f} s  {name}")

    def finish(self) -> int:
        """Prints the summary and returns the exit code."""
        if len(self.seconds) > 1:
            files: Counter[str] = Counter()
            for test, seconds in self.seconds.items():
                files[test.partition(".py::")[0]] += round(1000 * seconds)
            print("== the slowest", *(f"{ms / 1000:6.0f} s  {name}" for name, ms in files.most_common(15)), sep="\n")
            print("== the stages", *self.stages, sep="\n")
        for result in ("skipped", "failed"):
            for (test, _, reason), times in Counter(one for one in self.outcomes if one.result == result).items():
                first_line = reason.partition("\n")[0][:300]
                print(f"{result}: {test}{first_line and ': ' + first_line}" + f" ({times} times)" * (times > 1))
        print(f"{self.count('passed')} passed, {self.count('failed')} failed, {self.count('skipped')} skipped")
        return int(self.count("failed") > 0)

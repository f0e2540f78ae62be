"""What a test program's output and exit code say."""
import re
from typing import NamedTuple

SKIPPED = 77  # the exit code of a program that tested nothing
ROW = re.compile(r"(ok|FAIL|skip) +(.*?) \(\d+\.\d s\)(?:: (.*))?")  # as tests/e2e/rows.py prints it
SKIP = re.compile(r"(?:.*: MESSAGE: )?skipped: (.*)", re.I)  # by itself, or as doctest prints a message
RESULTS = {"ok": "passed", "FAIL": "failed", "skip": "skipped"}


class Outcome(NamedTuple):
    test: str
    result: str  # passed, failed or skipped
    reason: str = ""


def read_outcomes(test: str, code: int, output: str) -> list[Outcome]:
    """One for each row and each skip; one for the whole program if it has no rows, or failed outside of them."""
    rows, skips = [], []
    for line in output.splitlines():
        if row := ROW.fullmatch(line):
            rows.append(Outcome(f"{test}::{row[2]}", RESULTS[row[1]], row[3] or ""))
        elif skip := SKIP.fullmatch(line):
            skips.append(Outcome(test, "skipped", skip[1].strip()))
    if code == SKIPPED:
        return rows + (skips or [Outcome(test, "skipped", "it gave no reason")])
    if code != 0 and not any(row.result == "failed" for row in rows):
        rows.append(Outcome(test, "failed", f"exit code {code}"))
    return (rows or [Outcome(test, "passed")]) + skips

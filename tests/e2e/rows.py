"""Runs the rows of a script, which are (name, function) pairs, and prints one line for each.

A row fails when it raises or returns False. It is skipped when it returns "skipped: REASON". Anything else that it
returns is a figure to show. tests/run counts these lines.

TROUPE_ROW=WORDS selects the rows whose names contain the words. Since a row often builds on those before it, they run
too, unless the script says that its rows are independent."""
import os
import sys
import time
import traceback
from collections.abc import Callable, Iterable
from typing import Any, Protocol

SKIPPED = 77  # the exit code of a script that tested nothing
Row = tuple[str, Callable[[], Any]]


class Logging(Protocol):
    def logs(self) -> str: ...


watched: list[Logging] = []  # clusters whose logs a failure shows
_counts = {"ok": 0, "FAIL": 0, "skip": 0}
_found: list[str] = []  # names that TROUPE_ROW has matched so far


def skip(reason: str) -> int:
    """Says why a whole script cannot run here, and returns its exit code."""
    print(f"skipped: {reason}", flush=True)
    return SKIPPED


def show_logs() -> None:
    for one in watched:
        try:
            print(one.logs(), flush=True)
        except OSError as why:
            print(f"no logs: {why}", flush=True)


def run(rows: Iterable[Row], independent: bool = False, more: bool = False) -> int:
    """Returns the exit code: 1 if a row failed or none was selected. `more`: the script has other rows after these."""
    rows = list(rows)
    chosen = _select(rows, independent, more)
    if not chosen and not _found:
        print("FAIL  no row is selected (0.0 s)", *(f"      there is: {name}" for name, _ in rows), sep="\n")
        return 1
    outcomes = [_run_one(name, row) for name, row in chosen]
    if not more:
        print("{ok} passed, {FAIL} failed, {skip} skipped".format(**_counts), flush=True)
    return int("FAIL" in outcomes)


def _select(rows: list[Row], independent: bool, more: bool) -> list[Row]:
    words = os.environ.get("TROUPE_ROW", "")
    matches = [i for i, (name, _) in enumerate(rows) if words in name]
    if not matches:
        return rows if more and not _found else []
    _found.extend(rows[i][0] for i in matches)
    return [rows[i] for i in matches] if independent else rows[:matches[-1] + 1]


def _run_one(name: str, row: Callable[[], Any]) -> str:
    started, trace = time.monotonic(), ""
    try:
        figure = row()
        outcome, said = "ok", str(figure) if figure else ""
        if figure is False:
            code = getattr(getattr(row, "func", row), "__code__", None)
            place = f" ({code.co_filename}:{code.co_firstlineno})" if code else ""
            outcome, said = "FAIL", "it returned False" + place
        elif said.startswith("skipped"):
            outcome, said = "skip", said.removeprefix("skipped").lstrip(": ")
    except Exception as why:
        outcome, said, trace = "FAIL", str(why) or repr(why), "".join(traceback.format_tb(why.__traceback__)[1:])
    _counts[outcome] += 1
    # One write, so that the lines of other threads do not get into it.
    took = time.monotonic() - started
    sys.stdout.write(f"{outcome:5} {' '.join(name.split())} ({took:.1f} s){said and ': ' + said}\n{trace}")
    sys.stdout.flush()
    if outcome == "FAIL":
        show_logs()
    return outcome

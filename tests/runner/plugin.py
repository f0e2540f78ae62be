"""pytest's side of tests/run: collects programs, lists all tests, runs those that it is given, records outcomes."""
import dataclasses
import json
from pathlib import Path
from typing import Any

import pytest

from tests.harness.clusters import shared_shape

from .programs import ROOT, Program, Scripts, Traits, Units

_outcomes: Path | None = None


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--all", action="store_true", help="scripts run all their rounds")
    parser.addoption("--list-to", type=Path, help="write what is known of each test to this file")
    parser.addoption("--chosen", type=Path, help="run only the tests in this file: {name: words that select rows}")
    parser.addoption("--outcomes-to", type=Path, help="append each test's outcomes to this file")


def pytest_configure(config: pytest.Config) -> None:
    global _outcomes
    _outcomes = None if hasattr(config, "workerinput") else config.getoption("outcomes_to")


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.File | None:
    kind = {ROOT / "tests/scripts.toml": Scripts, ROOT / "tests/CMakeLists.txt": Units}.get(file_path)
    return kind.from_parent(parent, path=file_path) if kind else None


def _traits(item: pytest.Item) -> Traits:
    if isinstance(item, Program):
        return item.traits
    return Traits() if item.path.is_relative_to(ROOT / "tests/cluster") else Traits(cluster=False, targets=[])


@pytest.hookimpl(tryfirst=True)  # before xdist appends the groups to the names
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if file := config.getoption("chosen"):
        chosen = json.loads(file.read_text())
        items[:] = [item for item in items if item.nodeid in chosen]
        for item in items:
            if isinstance(item, Program):
                item.row = chosen[item.nodeid]
    # The longest first. Tests of one shape follow each other, and those of one file go to one worker and its cluster.
    items.sort(key=lambda item: (-_traits(item).seconds, repr(shared_shape(item))))
    groups: dict[Any, int] = {}
    for item in items:
        item.user_properties.append(("test", item.nodeid))
        if shape := shared_shape(item):
            item.add_marker(pytest.mark.xdist_group(str(groups.setdefault((item.path, shape), len(groups)))))


def pytest_collection_finish(session: pytest.Session) -> None:
    if file := session.config.getoption("list_to"):
        file.write_text(json.dumps([{
            "name": item.nodeid, "file": str(item.path), "has_rows": isinstance(item, Program),
            **{marker: bool(item.get_closest_marker(marker)) for marker in ("alone", "long")},
            **dataclasses.asdict(_traits(item))} for item in session.items]))


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    if _outcomes is None:
        return
    told: dict[str, Any] = dict(report.user_properties)
    test = told.get("test", report.nodeid)
    if report.when == "call" and "outcomes" in told:
        outcomes = told["outcomes"]
    elif report.failed:
        crash = getattr(report.longrepr, "reprcrash", None)
        reason = f"{crash.path}:{crash.lineno}: {crash.message}" if crash else str(report.longrepr)
        outcomes = [(test, "failed", reason)]
    elif report.skipped:
        reason = report.longrepr[2] if isinstance(report.longrepr, tuple) else "it is expected to fail"
        outcomes = [(test, "skipped", reason.removeprefix("Skipped: "))]
    else:
        outcomes = [(test, "passed", "")] if report.when == "call" else []
    with open(_outcomes, "a") as file:
        print(json.dumps({"test": test, "seconds": report.duration, "outcomes": outcomes}), file=file)

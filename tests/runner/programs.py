"""Tests that are programs, as pytest items: the scripts of tests/scripts.toml and the programs that ctest knows."""
import contextlib
import functools
import json
import os
import re
import shlex
import signal
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest

from .output import read_outcomes

ROOT = Path(__file__).parents[2]


def build_folder() -> Path:
    return ROOT / "build" / os.environ.get("TROUPE_PRESET", "release")


@dataclass
class Traits:
    """What the runner must know to prepare and place a test."""
    cluster: bool = True
    seconds: float = 25
    targets: list[str] = field(default_factory=lambda: ["troupe"])  # "asan:NAME" is in the sanitizers' build
    needs: list[str] = field(default_factory=list)  # commands


class ProgramFailed(Exception):
    pass


class Program(pytest.Item):
    def __init__(self, *, traits: Traits, **more: Any) -> None:
        super().__init__(**more)
        self.traits = traits
        self.row = ""  # words that select among its rows or cases

    def command(self) -> tuple[list[str], Path]:
        """What to run, and where."""
        raise NotImplementedError

    def judge(self, code: int, output: str) -> int:
        """The exit code, corrected by what the program printed."""
        return code

    def runtest(self) -> None:
        command, folder = self.command()
        log = ROOT / "build" / "logs" / (re.sub(r"\W+", "-", self.name) + ".log")
        code = _run(command, folder, log, {**os.environ, "TROUPE_ROW": self.row})
        output = log.read_text(errors="replace")
        code = self.judge(code, output)
        outcomes = read_outcomes(self.name, code, output)
        self.user_properties.append(("outcomes", [list(outcome) for outcome in outcomes]))
        if failures := [f"{one.test}: {one.reason}" for one in outcomes if one.result == "failed"]:
            raise ProgramFailed("\n".join([*failures, f"command: {shlex.join(command)}", f"output: {log}"]))
        if all(one.result == "skipped" for one in outcomes):
            pytest.skip(outcomes[0].reason)

    def repr_failure(self, excinfo: Any, style: Any = None) -> Any:
        return str(excinfo.value) if excinfo.errisinstance(ProgramFailed) else super().repr_failure(excinfo, style)

    def reportinfo(self) -> tuple[Path, int, str]:
        return ROOT / self.name.partition("::")[0], 0, self.name


def _run(command: list[str], folder: Path, log: Path, environment: dict[str, str]) -> int:
    """Runs the command and copies its output. A file takes it, since a daemon that inherits a pipe holds it open."""
    log.parent.mkdir(parents=True, exist_ok=True)
    with open(log, "wb") as written, open(log, errors="replace") as read:
        process = subprocess.Popen(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=written,
                                   stderr=written, start_new_session=True)
        try:
            while process.returncode is None:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(0.5)
                sys.stdout.write(read.read())
            return process.returncode
        finally:
            for ending in signal.SIGTERM, signal.SIGKILL:  # out of time, or interrupted: first it may clean up
                if process.poll() is None:
                    os.killpg(process.pid, ending)
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        process.wait(60)
            sys.stdout.write(read.read())


class Script(Program):
    def __init__(self, *, row: dict[str, Any], needs: dict[str, str], **more: Any) -> None:
        known = {"seconds", "args", "all", "alone", "long", "needs", "targets", "path", "cluster", "network"}
        if unknown := set(row) - known:
            raise ValueError(f"{more['name']} has unknown keys: {', '.join(sorted(unknown))}")
        super().__init__(traits=Traits(row.get("cluster", True), row["seconds"], ["troupe", *row.get("targets", ())],
                                       [needs[name] for name in row.get("needs", ())]), **more)
        whole = self.config.getoption("all")
        self.program = ROOT / row.get("path", self.name)
        self.arguments = row["all"] if whole and "all" in row else row.get("args", "")
        self.own_host = self.traits.cluster and not row.get("network")
        for marker in ("alone", "long"):
            if row.get(marker):
                self.add_marker(marker)
        if self.traits.cluster:
            self.add_marker("root")
        self.add_marker(pytest.mark.timeout(7200 if whole or row.get("long") else 900))

    def command(self) -> tuple[list[str], Path]:
        if self.row and not re.search(r"\bimport .*\brun\b", "".join(
                line for line in self.program.read_text().splitlines(True) if line.startswith("from cluster "))):
            raise ProgramFailed(f"{self.name} has no rows to select: name it without '::'")
        host = [str(ROOT / "tests/e2e/in-own-host")] if self.own_host else []
        words = [word.format(root=ROOT, build=build_folder()) for word in self.arguments.split()]
        return [*host, str(self.program), *words], ROOT


class Scripts(pytest.File):
    def collect(self) -> Iterator[Script]:
        table = tomllib.loads(self.path.read_text())
        for name, row in table["tests"].items():
            yield Script.from_parent(self, name=name, nodeid=name, row=row, needs=table["needs"])


@functools.cache
def _ctest(folder: Path) -> dict[str, dict[str, Any]]:
    """Each test of a configured build: its properties, its `command` once it is built, and its `target`."""
    if not (folder / "CTestTestfile.cmake").exists():
        return {}
    done = subprocess.run(["ctest", "--show-only=json-v1"], cwd=folder, capture_output=True, check=True)
    listing = json.loads(done.stdout)
    tests = {}
    for test in listing["tests"]:
        found = {one["name"]: one["value"] for one in test["properties"]}
        found["folder"] = Path(found["WORKING_DIRECTORY"]).resolve().relative_to(folder.resolve()).parts
        graph = listing["backtraceGraph"]
        by_troupe_test = graph["files"][graph["nodes"][test["backtrace"]]["file"]].endswith("module.cmake")
        found["target"] = test["name"] if by_troupe_test else "/".join([*found["folder"], "all"])
        found["doctest"] = by_troupe_test or test["name"].startswith("unit_")
        tests[test["name"]] = {**found, "command": test.get("command")}
    return tests


class Unit(Program):
    def __init__(self, *, test: str, sanitized: bool = False, **more: Any) -> None:
        self.test, self.known = test, _ctest(build_folder())[test]
        self.folder = ROOT / "build/asan" if sanitized else build_folder()
        super().__init__(traits=Traits(cluster=False, seconds=30 if sanitized else 10,
                                       targets=[f"asan:{test}" if sanitized else self.known["target"]]), **more)
        if self.known.get("RUN_SERIAL"):
            self.add_marker("alone")
        self.add_marker(pytest.mark.timeout(2 * self.known.get("TIMEOUT", 600)))

    def command(self) -> tuple[list[str], Path]:
        command = _ctest(self.folder).get(self.test, {}).get("command")
        if not command:
            raise ProgramFailed(f"{self.test} is not built in {self.folder}")
        if self.row and not self.known["doctest"]:
            raise ProgramFailed(f"{self.test} has no cases to select: name it without '::'")
        selection = ["--test-case=*" + self.row.replace(",", r"\,") + "*"] if self.row else []
        return [*command, *selection], self.folder.joinpath(*self.known["folder"])

    def judge(self, code: int, output: str) -> int:
        if code == 0 and re.search(r"^\[doctest\] test cases: +0 \|", output, re.M):
            raise ProgramFailed(f"no case of {self.test} is selected")
        return code


class DeliberateError(Program):
    """Unless the sanitizers find a use after free, their clean runs prove nothing."""

    def command(self) -> tuple[list[str], Path]:
        return [str(ROOT / "build/asan/tests/use_after_free")], ROOT

    def judge(self, code: int, output: str) -> int:
        return int(code == 0 or "heap-use-after-free" not in output)


class Units(pytest.File):
    def collect(self) -> Iterator[Program]:
        tests = _ctest(build_folder())
        for test, known in tests.items():
            name = "/".join(known["folder"]) + "::" + test
            yield Unit.from_parent(self, name=name, nodeid=name, test=test)
            labels = set(known.get("LABELS", ()))
            if labels & {"sanitized", "sanitized_long"}:
                name = f"tests/sanitizers::asan_{test}"
                item = Unit.from_parent(self, name=name, nodeid=name, test=test, sanitized=True)
                if "sanitized_long" in labels:
                    item.add_marker("long")
                yield item
        if tests:
            name = "tests/sanitizers::use_after_free"
            yield DeliberateError.from_parent(self, name=name, nodeid=name,
                                              traits=Traits(cluster=False, seconds=1, targets=["asan:use_after_free"]))

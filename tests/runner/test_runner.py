"""tests/run itself, on a copy of it that has small tests with known outcomes."""
import json
import os
import re
import shutil
import subprocess
import tomllib

import pytest

from tests.runner.programs import ROOT

SCRIPT = "#!/usr/bin/env python3\nimport sys\nfrom cluster import Cluster, expect, run, skip\nsys.exit({})\n"
SCRIPTS = {
    "good": 'run([("first", lambda: None), ("second: b", lambda: "7 ms"), ("third", lambda: None)])',
    "apart": 'run([("first", lambda: 1 / 0), ("second", lambda: None)], independent=True)',
    "false": 'run([("says no", lambda: False)])',
    "empty": "run([])",
    "raises": 'run([("breaks", lambda: expect(not Cluster().up(), "as planned"))])',
    "late": 'run([("fine", lambda: None)]) or 3',
    "partly": 'run([("fine", lambda: None), ("lacks", lambda: "skipped: no tool")])',
    "absent": 'skip("no data")',
    "slow": 'run([("fine", lambda: None)])',
}
PYTHON_TESTS = """import pytest
def test_passes(): pass
def test_skips(): pytest.skip("no reason")
def test_returns_false(): return False
def test_fails(cluster): assert 1 == 2
"""
PROGRAM = """#!/bin/sh
mkdir -p "$2/master-1" && echo "the master's last words" >"$2/master-1/log"
"""
UNITS = """
add_test(NAME unit_fails COMMAND sh -c "exit 1")
add_test(NAME unit_lacks COMMAND echo "a.cpp:7: MESSAGE: skipped: no folder")
add_test(NAME unit_empty COMMAND echo "[doctest] test cases: 0 | 0 passed | 0 failed | 3 skipped")
"""


@pytest.fixture(scope="module")
def run(tmp_path_factory):
    """run(ARGUMENT..., VARIABLE=value) gives the exit code, the last line and the whole output."""
    root = tmp_path_factory.mktemp("runner")
    for folder in ("tests/runner", "tests/harness"):
        shutil.copytree(ROOT / folder, root / folder, ignore=shutil.ignore_patterns("test_*"))
    files = {name: (ROOT / name).read_text() for name in (
        "pytest.ini", "tests/run", "tests/conftest.py", "tests/e2e/cluster.py", "tests/e2e/rows.py",
        "tests/e2e/resolv.conf")}
    files.update({f"tests/e2e/{name}": SCRIPT.format(body) for name, body in SCRIPTS.items()})
    files.update({
        "tests/scripts.toml": "[needs]\n[tests]\n" + "".join(
            f'"tests/e2e/{name}" = {{seconds = 1, cluster = false, long = {str(name == "slow").lower()}}}\n'
            for name in SCRIPTS),
        "tests/skips.txt": "# Why.\ntests/e2e/partly::lacks | no t*\n",
        "tests/cluster/test_sample.py": PYTHON_TESTS, "tests/CMakeLists.txt": UNITS,
        "CMakeLists.txt": "cmake_minimum_required(VERSION 3.25)\nproject(sample NONE)\nenable_testing()\n"
                          "add_subdirectory(tests)\n",
        "CMakePresets.json": json.dumps({"version": 4, "configurePresets": [
            {"name": "release", "generator": "Ninja", "binaryDir": "build/release"}]}),
        "scripts/build": '#!/bin/sh\necho "builds $*"\n[ "$2" != "$BROKEN" ]\n',
        "scripts/install-packages": "#!/bin/sh\n", "scripts/install-kubectl": "#!/bin/sh\ncommand -v kubectl\n",
        "bin/troupe": PROGRAM, "bin/kubectl": ""})
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
        (root / name).chmod(0o755)
    subprocess.run(["cmake", "--preset", "release"], cwd=root, check=True, capture_output=True)

    def run(*arguments, built=True, **variables):
        environment = {"PATH": f"{root}/bin:{os.environ['PATH']}", "TROUPE": f"{root}/bin/troupe", "TMPDIR": str(root)}
        done = subprocess.run([root / "tests/run", *["--built"] * built, *arguments], env={**environment, **variables},
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, done.stdout.splitlines()[-1], done.stdout
    return run


@pytest.mark.parametrize("name, code, last_line", [
    ("e2e/good", 0, "3 passed, 0 failed, 0 skipped"),
    ("good::second", 0, "2 passed, 0 failed, 0 skipped"),
    ("apart::second", 0, "1 passed, 0 failed, 0 skipped"),
    ("good::fourth", 1, "0 passed, 1 failed, 0 skipped"),
    ("test_sample::test_passes", 0, "1 passed, 0 failed, 0 skipped"),
    ("slow", 0, "1 passed, 0 failed, 0 skipped"),
    ("goo", 2, "tests/run: no test is called 'goo'; tests/run --list shows the names"),
], ids=["script", "row", "independent-row", "no-row", "function", "long", "nothing"])
def test_a_name_selects(run, name, code, last_line):
    ended, last, output = run(name)
    assert (ended, last) == (code, last_line), output


def test_every_kind_of_failure_and_skip_is_counted(run):
    code, last, output = run("-j2", "e2e", "cluster", "unit_fails", "unit_lacks", "unit_empty")
    assert sorted(re.findall(r"^failed: \S*?([\w.]+(?:::[\w ]+)?)(?:: |$)", output, re.M)) == [
        "apart::first", "empty::no row is selected", "false::says no", "late", "raises::breaks",
        "test_sample.py::test_fails", "test_sample.py::test_returns_false", "tests::unit_empty",
        "tests::unit_fails"], output
    assert (code, last) == (1, "8 passed, 9 failed, 4 skipped"), output
    assert "1 long tests of that name are left out" in output


@pytest.mark.parametrize("name, place", [("raises", 'e2e/raises", line 4'), ("test_fails", "test_sample.py:5")],
                         ids=["script", "pytest"])
def test_a_failure_shows_its_line_and_the_clusters_logs(run, name, place):
    _, _, output = run(name)
    assert place in output and "the master's last words" in output


def test_ci_accepts_only_listed_skips(run):
    code, last, output = run("-j1", "partly", "absent", CI="true")
    assert (code, last) == (1, "1 passed, 1 failed, 1 skipped"), output
    assert "failed: tests/e2e/absent: a skip that tests/skips.txt does not list: no data" in output


@pytest.mark.parametrize("broken, builds, last_line", [
    ("", ["troupe", "tests/all"], "2 passed, 0 failed, 1 skipped"),
    ("troupe", ["troupe"], "0 passed, 1 failed, 0 skipped"),
    ("tests/all", ["troupe", "tests/all"], "1 passed, 1 failed, 0 skipped"),
], ids=["whole", "program", "unit-tests"])
def test_it_builds_what_is_needed_and_runs_nothing_that_did_not_build(run, broken, builds, last_line):
    code, last, output = run("test_passes", "unit_lacks", built=False, BROKEN=broken)
    assert re.findall(r"^builds release (.*) -- ", output, re.M) == builds, output
    assert (code, last) == (int(bool(broken)), last_line), output


def test_the_table_has_every_script():
    table = tomllib.loads((ROOT / "tests/scripts.toml").read_text())["tests"]
    listed = {ROOT / row.get("path", name) for name, row in table.items()}
    scripts = {path for folder in ("e2e", "chaos") for path in (ROOT / "tests" / folder).iterdir()
               if path.is_file() and not path.suffix and not path.name.startswith("in-")}
    assert scripts - listed == {ROOT / "tests/e2e/webhook-figures"}  # a benchmark
    assert all(os.access(path, os.X_OK) for path in listed)

"""Installs what is missing, builds what the tests need, and runs them. Without a name: all that CI runs.

A name is a folder (tests/cluster, chaos), a script (e2e/pods), a file or one of its tests (test_fixtures), a unit test
program (unit_store_raft), or PROGRAM::WORDS for the rows or cases whose names contain the words."""
import argparse
import json
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from . import prepare
from .choice import NoMatch, Test, choose
from .output import Outcome
from .programs import ROOT, build_folder
from .tally import Tally

PYTEST = [sys.executable, "-m", "pytest", "--no-header"]
CORES = len(os.sched_getaffinity(0))
CONSOLE_TOOLS = "console/install --tools"


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tests/run", description=__doc__, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME")
    parser.add_argument("--list", action="store_true", help="print the tests' names and run nothing")
    parser.add_argument("--quick", action="store_true", help="use the dev build; without a name: only unit tests")
    parser.add_argument("--all", action="store_true", help="also the long tests, and all rounds of the others")
    parser.add_argument("--built", action="store_true", help="install and build nothing; TROUPE may name the program")
    parser.add_argument("-j", type=int, metavar="N", help="tests side by side; by default one more cluster than cores")
    parser.add_argument("-k", default="", metavar="EXPRESSION", help="only tests whose names match, as in pytest")
    parser.add_argument("-s", action="store_true", help="run one test at a time and show its output as it comes")
    parser.add_argument("-x", action="store_true", help="stop at the first failure")
    return parser.parse_intermixed_args()


class Run:
    def __init__(self, asked: argparse.Namespace, work: Path) -> None:
        self.asked, self.work = asked, work
        self.preset = os.environ["TROUPE_PRESET"] = "dev" if asked.quick else "release"
        if not asked.built or "TROUPE" not in os.environ:
            os.environ["TROUPE"] = str(build_folder() / "troupe")
        os.environ["TROUPE"] = os.path.abspath(os.environ["TROUPE"])
        self.tally = Tally(ROOT / "tests/skips.txt" if os.environ.get("CI") == "true" else None)

    def choose(self) -> list[Test]:
        """Raises NoMatch, also if a file of tests cannot be loaded."""
        listing = self.work / "listing"
        done = subprocess.run([*PYTEST, "--collect-only", "-qq", f"--list-to={listing}", "-k", self.asked.k],
                              capture_output=True, text=True)
        if done.returncode not in (0, 5):  # 5: there is no test
            raise NoMatch(f"the tests cannot be collected:\n{done.stdout}{done.stderr}")
        tests = sorted((Test(**one) for one in json.loads(listing.read_text())), key=lambda test: test.name)
        names = [name.removeprefix(f"{ROOT}/") for name in self.asked.names]
        if self.asked.quick and not names:
            tests = [test for test in tests if not test.cluster and not test.needs and not test.name.startswith(
                ("tests/sanitizers", "tests/lint", "tests/simulation/"))]
        chosen, left_out = choose(names, tests, self.asked.all or self.asked.list)
        if not chosen:
            raise NoMatch("no test matches; tests/run --list shows the names")
        if names and left_out:
            print(f"{len(left_out)} long tests of that name are left out: add --all")
        return chosen

    def test(self, tests: list[Test]) -> None:
        """Clusters wait much of their time, and meanwhile the unit tests are compiled at the lowest priority."""
        clusters, units = [one for one in tests if one.cluster], [one for one in tests if not one.cluster]
        first = {target for test in clusters or units for target in test.targets}
        later = {target for test in units for target in test.targets} - first
        if self.asked.all and not self.asked.names:
            later.add("all")  # the benchmarks, too, must compile
        if not self.asked.built and not self.prepare(tests, first):
            return
        builds = [] if self.asked.built else prepare.build_commands(self.preset, later)
        with prepare.beside(self.tally, "build the unit tests", builds, spare_time_only=True):
            self.stage("clusters, one at a time", [test for test in clusters if test.alone], 1)
            self.stage("clusters, side by side", [test for test in clusters if not test.alone], min(CORES + 1, 8))
            failed = self.tally.count("failed")
        if self.tally.count("failed") == failed:  # else the build failed, and programs may be outdated
            self.stage("without a cluster, side by side", [test for test in units if not test.alone], CORES)
            self.stage("without a cluster, one at a time", [test for test in units if test.alone], 1)

    def prepare(self, tests: list[Test], targets: set[str]) -> bool:
        if any(test.cluster for test in tests) and not prepare.use_current_kubectl():
            self.tally.add(Outcome("scripts/install-kubectl", "failed"))
            return False
        needs = [need for test in tests if os.geteuid() == 0 or not test.cluster for need in test.needs]
        if CONSOLE_TOOLS in needs:  # first, since the program's build reads the folder that this replaces
            prepare.run(self.tally, "fetch the console's tools", prepare.fetch_commands([CONSOLE_TOOLS]))
        with prepare.beside(self.tally, "fetch other projects' clients",
                            prepare.fetch_commands(need for need in needs if need != CONSOLE_TOOLS)):
            return prepare.run(self.tally, "build", prepare.build_commands(self.preset, targets))

    def stage(self, name: str, tests: list[Test], workers: int) -> None:
        """One session of pytest."""
        if not tests or (self.asked.x and self.tally.count("failed")):
            return
        chosen, outcomes = self.work / "chosen", self.work / "outcomes"
        chosen.write_text(json.dumps({test.name: test.row for test in tests}))
        outcomes.write_text("")
        if workers > 1:
            workers = min(self.asked.j or workers, len(tests))
        command = [*PYTEST, "-v", "-rN", f"--chosen={chosen}", f"--outcomes-to={outcomes}", *["--all"] * self.asked.all,
                   *["-x"] * self.asked.x, *sorted({test.file for test in tests})]
        if self.asked.s or (self.asked.names and len(tests) == 1):
            command.append("-s")
        elif workers > 1:
            command += ["-n", str(workers), "--dist=loadgroup"]
        with self.tally.stage(name), subprocess.Popen(command, start_new_session=True) as process:
            try:
                code = process.wait()
            except KeyboardInterrupt:
                os.killpg(process.pid, signal.SIGTERM)  # each worker, too, so that it ends its cluster
                process.wait()
                raise
        self.count(name, tests, code, [json.loads(line) for line in outcomes.read_text().splitlines()])

    def count(self, stage: str, tests: list[Test], code: int, records: list[dict]) -> None:
        for record in records:
            self.tally.seconds[record["test"]] = self.tally.seconds.get(record["test"], 0) + record["seconds"]
            for outcome in record["outcomes"]:
                self.tally.add(Outcome(*outcome))
        if any(outcome[1] == "failed" for record in records for outcome in record["outcomes"]):
            return
        judged = {record["test"] for record in records if record["outcomes"]}
        missing = [test.name for test in tests if test.name not in judged]
        if code != 0 or missing:
            self.tally.add(Outcome(stage, "failed", f"pytest's exit code is {code}; not run: {missing}"))


def main() -> int:
    asked = parse()
    for ending in signal.SIGTERM, signal.SIGHUP:
        signal.signal(ending, signal.default_int_handler)
    prepare.use_debians_python()
    with tempfile.TemporaryDirectory(prefix="troupe-tests-") as work:
        run = Run(asked, Path(work))
        if not asked.built and not prepare.configure(run.preset):  # the build knows the unit tests
            return 1
        try:
            tests = run.choose()
            if asked.list:
                print(*(test.name + " (long)" * test.long for test in tests), sep="\n")
                return 0
            run.test(tests)
        except NoMatch as why:
            print(f"tests/run: {why}", file=sys.stderr)
            return 2
        except KeyboardInterrupt:
            run.tally.add(Outcome("tests/run", "failed", "interrupted"))
        return run.tally.finish()


if __name__ == "__main__":
    sys.exit(main())

"""What must be there before tests run: tools, other projects' clients, and builds."""
import contextlib
import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator

from .output import Outcome
from .programs import ROOT
from .tally import Tally

# Niceness counts among the processes of a session, autogroup's among sessions.
LOWEST_PRIORITY = "renice -n 19 $$ >/dev/null; echo 19 2>/dev/null >/proc/self/autogroup"


def use_debians_python() -> None:
    """Scripts say `env python3`. Whichever Python leads the PATH, they get the one that has Debian's packages."""
    folder = ROOT / ".cache" / "python"
    folder.mkdir(parents=True, exist_ok=True)
    with contextlib.suppress(FileExistsError):
        (folder / "python3").symlink_to(sys.executable)
    _put_first(str(folder))


def use_current_kubectl() -> bool:
    done = subprocess.run(["scripts/install-kubectl"], stdout=subprocess.PIPE, text=True)
    if done.returncode == 0:
        kubectl = done.stdout.strip()
        print(f"kubectl is {kubectl}")
        if shutil.which("kubectl") != kubectl:
            _put_first(os.path.dirname(kubectl))
    return done.returncode == 0


def _put_first(folder: str) -> None:
    os.environ["PATH"] = f"{folder}:{os.environ['PATH']}"


def configure(preset: str) -> bool:
    done = subprocess.run(["cmake", "--preset", preset, "-DTROUPE_TESTS=ON"], capture_output=True, text=True)
    if done.returncode != 0:
        print(done.stdout, done.stderr, file=sys.stderr)
    return done.returncode == 0


def build_commands(preset: str, targets: Iterable[str]) -> list[str]:
    by_preset: dict[str, list[str]] = {}
    for target in sorted(set(targets), key=lambda target: (":" in target, target)):
        other, _, name = target.rpartition(":")
        by_preset.setdefault(other or preset, []).append(name)
    return [shlex.join(["scripts/build", name, *its, "--", "-DTROUPE_TESTS=ON"]) for name, its in by_preset.items()]


def fetch_commands(needs: Iterable[str]) -> list[str]:
    """What is not to be had (3), or not in time (124), fails nothing here: the tests that need it skip, and say so."""
    return [f"{{ {need} || [[ $? =~ ^(3|124)$ ]]; }}" for need in dict.fromkeys(needs)]


def run(tally: Tally, name: str, commands: list[str]) -> bool:
    """Runs the commands until one fails, which is counted."""
    if not commands:
        return True
    with tally.stage(name):
        return _counted(tally, name, subprocess.run(["bash", "-c", " && ".join(commands)]).returncode)


@contextlib.contextmanager
def beside(tally: Tally, name: str, commands: list[str], spare_time_only: bool = False) -> Iterator[None]:
    """Like `run`, while the block runs. Its end waits for the commands and prints their output."""
    if not commands:
        yield
        return
    script = f"{LOWEST_PRIORITY if spare_time_only else ':'}; {' && '.join(commands)}"
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        process = subprocess.Popen(["bash", "-c", script], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                   start_new_session=True)
        try:
            yield
            with tally.stage(f"{name}: the rest"):
                process.wait()
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGTERM)
        output.seek(0)
        print(output.read(), end="")
        _counted(tally, name, process.returncode)


def _counted(tally: Tally, name: str, code: int) -> bool:
    if code != 0:
        tally.add(Outcome(name, "failed", f"exit code {code}"))
    return code == 0

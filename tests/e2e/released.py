"""The programs of released versions, from this repository's history."""
import os
import shutil
import subprocess

from cluster import ROOT


def build_released(commit: str) -> str | None:
    """Its path; it is built once. None: this is a shallow clone."""
    to = os.path.join(ROOT, "build", f"released-{commit}")
    program = os.path.join(to, "build", "release", "troupe")
    if not os.path.exists(program):
        if subprocess.run(["git", "-C", ROOT, "cat-file", "-e", f"{commit}^{{commit}}"],
                          capture_output=True).returncode != 0:
            return None
        shutil.rmtree(to, ignore_errors=True)
        for command in (["git", "clone", "--quiet", "--shared", "--no-checkout", ROOT, to],
                        ["git", "-C", to, "-c", "advice.detachedHead=false", "checkout", "--quiet", commit],
                        ["cmake", "-S", to, "--preset", "release", "-DTROUPE_TESTS=OFF"],
                        ["ninja", "-C", os.path.join(to, "build", "release"), "--quiet", "troupe"]):
            subprocess.run(command, check=True, stdout=subprocess.DEVNULL, cwd=to if command[0] == "cmake" else ROOT)
    return program

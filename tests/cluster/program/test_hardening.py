"""The release program is built with Debian's hardening."""
import subprocess

import pytest

from tests.harness import TROUPE


@pytest.mark.parametrize("option, mark", [
    ("--dyn-syms", "__stack_chk_fail"),
    ("--dyn-syms", "printf_chk"),
    ("--dynamic", "BIND_NOW"),
    ("--program-headers", "GNU_RELRO"),
    ("--file-header", "Position-Independent"),
])
def test_the_program_is_hardened(option, mark):
    assert mark in subprocess.run(["readelf", "--wide", option, TROUPE], capture_output=True, text=True,
                                  check=True).stdout

"""The commands of a page of docs/, run as its reader would run them."""
import re
from pathlib import Path
from typing import Any

from cluster import ROOT

from tests.harness.site import Machine


class Page:
    def __init__(self, name: str) -> None:
        self.blocks: dict[str, list[str]] = {}  # by heading
        self.followed: set[str] = set()
        heading = ""
        for found in re.finditer(r"^#+ ([^\n]+)|^```\n(.*?)^```", Path(ROOT, "docs", name).read_text(), re.M | re.S):
            if found[1]:
                heading = found[1]
            else:
                self.blocks.setdefault(heading, []).append(found[2])

    def follow(self, heading: str, machine: Machine, block: int = 0, **more: Any) -> str:
        """What that code block prints. The variables that it sets stay, as in a terminal."""
        self.followed.add(heading)
        commands = self.blocks[heading][block]
        names = re.findall(r"^(?:export )?([A-Z]+)=", commands, re.M)
        printed, *values = machine.sh(commands + "".join(f'printf "\\0%s" "${name}"\n' for name in names),
                                      **more).split("\0")
        machine.environment.update(zip(names, values))
        return printed.strip()

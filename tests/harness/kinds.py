"""Kinds of machine that get Troupe as docs/install.md says. test_install_page.py describes their methods."""
import shutil
from pathlib import Path

from cluster import until

from tests.harness import packages
from tests.harness.pages import Page
from tests.harness.site import DATA, PATIENCE, Machine, Site


def _download(machine: Machine, file: Path) -> None:
    """Into its administrator's directory, in the place of earlier versions."""
    machine.sh("rm -f troupe_*")
    shutil.copy(file, machine.path(machine.environment["HOME"]))


class Archived:
    """Debian 13 without systemd and without Troupe's libraries."""

    def boot(self, site: Site, name: str) -> Machine:
        return site.machine(name, root=packages.system(13), program=None)

    def install(self, machine: Machine, page: Page) -> None:
        _download(machine, packages.archive())
        page.follow("The archive", machine)

    def start_released(self, machine: Machine, program: str, role: str, *words: str) -> None:
        """That version had no archive, so its program is packed as today's is."""
        if not machine.processes:
            _download(machine, packages.archive(program))
            Page("install.md").follow("The archive", machine)
        machine.start(role, *words)


class Packaged:
    """This machine's version of Debian, with systemd."""

    def boot(self, site: Site, name: str) -> Machine:
        return site.machine(name, root=packages.system(), program=None, systemd=True)

    def install(self, machine: Machine, page: Page) -> None:
        _download(machine, packages.package())
        page.follow("The package", machine)

    def start_released(self, machine: Machine, program: str, role: str, *words: str) -> None:
        if not machine.path("/usr/bin/troupe").exists():
            _download(machine, packages.released_package(program))
            Page("install.md").follow("The package", machine)
        settings = machine.path(f"/etc/troupe/{role}.env")
        settings.write_text(f"ARGS={' '.join(words)}\n")
        machine.run("systemctl", "enable", "--now", f"troupe-{role}")
        until(machine.path(f"{DATA}/{role}/config.yaml").exists, PATIENCE, f"the {role} of {machine.name} is a member")
        settings.write_text("")

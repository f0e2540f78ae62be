"""Which tests a command line means."""
import re
from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Test:
    name: str
    file: str  # from which pytest collects it
    has_rows: bool
    alone: bool
    long: bool
    cluster: bool
    seconds: float
    targets: list[str]
    needs: list[str]
    row: str = ""


class NoMatch(Exception):
    pass


def _matches(name: str, test: Test) -> bool:
    """A name is any run of whole parts of the test's name; `.py` and parameters may be left out."""
    pattern = rf"(^|/|::){re.escape(name)}($|/|::|\[)"
    return any(re.search(pattern, form) for form in (test.name, test.name.replace(".py::", "::")))


def named(name: str, tests: list[Test]) -> list[Test]:
    """The tests of that name; or for PROGRAM::WORDS the programs, with the words that select their rows."""
    name = name.removeprefix("./").rstrip("/")
    if found := [test for test in tests if _matches(name, test)]:
        return found
    program, _, row = name.rpartition("::")
    found = [replace(test, row=row) for test in tests
             if row and test.has_rows and re.search(rf"(^|/|::){re.escape(program)}$", test.name)]
    if not found:
        raise NoMatch(f"no test is called '{name}'; tests/run --list shows the names")
    return found


def choose(names: list[str], tests: list[Test], long: bool) -> tuple[list[Test], list[Test]]:
    """The tests to run, and the long ones that are left out. A name that means only long tests gets them."""
    chosen: dict[str, Test] = {}
    meant: dict[str, Test] = {}
    for found in [named(name, tests) for name in names] or [tests]:
        short = [test for test in found if long or not test.long]
        for test in short or (found if names else []):
            known = chosen.setdefault(test.name, test)
            if known.row != test.row:
                chosen[test.name] = replace(test, row="")  # several of its rows are asked for: it runs whole
        meant.update((test.name, test) for test in found)
    return list(chosen.values()), [test for test in meant.values() if test.name not in chosen]

"""Each promise in docs/internals/guarantees.md names a check, and each of those checks exists."""

import re

import pytest

from chaoskit.product.judge import RULES
from roostkit.nodes import ROOT

PAGE = ROOT / "docs/internals/guarantees.md"
# A folder, the files in it, and the declaration of a check's name.
DECLARATIONS = [
    ("Tests/System", "test_*.py", r"^(?:async )?def (test_\w+)"),
    ("Tests", "*.swift", r"\bstruct (\w+Tests)\b"),
    ("Tests", "*.swift", r"\bfunc `([^`]+)`"),
    ("Sources/Testing/Simulation", "*.swift", r'"([MRZ]\d+[a-z]?)", '),
    ("Sources/Testing/HistoryChecker", "Violation.swift", r'case \w+ = "(C\d+)"'),
]


@pytest.fixture(scope="module")
def checks() -> set[str]:
    names = {rule.__name__ for rule in RULES}
    for folder, files, pattern in DECLARATIONS:
        for file in (ROOT / folder).rglob(files):
            names.update(re.findall(pattern, file.read_text(), re.M))
    return names


def rows(page: str) -> list[list[str]]:
    """The cells of every table's rows, without the headers."""
    lines = [line.strip().strip("|") for line in page.splitlines() if line.lstrip().startswith("|")]
    cells = [[cell.strip() for cell in line.split("|")] for line in lines]
    return [row for row in cells if row not in (["Promise", "Checks"], ["---", "---"])]


def problems(page: str, checks: set[str]) -> list[str]:
    found = []
    for promise, *rest in rows(page):
        if len(rest) != 1 or not re.fullmatch(r"`[^`]+`(, `[^`]+`)*", rest[0]):
            found.append(f"no list of checks: {promise}")
        else:
            found += [f"no such check: {name}" for name in re.findall(r"`([^`]+)`", rest[0]) if name not in checks]
    return found


def test_every_promise_names_checks_that_exist(checks: set[str]) -> None:
    page = PAGE.read_text()
    assert len(rows(page)) > 30
    assert problems(page, checks) == []


@pytest.mark.parametrize("name", ["test_absent", "AbsentTests", "an absent test", "M999", "C13", "absent_rule", "near"])
def test_a_check_that_does_not_exist_is_reported(checks: set[str], name: str) -> None:
    assert problems(f"| It holds. | `C2`, `{name}` |", checks) == [f"no such check: {name}"]


@pytest.mark.parametrize("rest", ["", " |", " Later |", " `C2`, M999 |"])
def test_a_promise_without_a_list_of_checks_is_reported(checks: set[str], rest: str) -> None:
    assert problems(f"| It holds. |{rest}", checks) == ["no list of checks: It holds."]

"""docs/internals/security-tests.md names checks; they are there, and each check of an attack stands on the page."""
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PAGE = (ROOT / "docs" / "internals" / "security-tests.md").read_text()


def test_every_check_that_the_page_names_is_there():
    defined = set()
    for file in (ROOT / "Tests" / "System").rglob("test_*.py"):
        defined |= set(re.findall(r"^def (test_\w+)", file.read_text(), re.M))
    named = set(re.findall(r"`(test_\w+)`", PAGE))
    assert len(named) > 50
    assert named - defined == set()


def test_every_unit_test_that_the_page_names_is_there():
    defined = set()
    for file in (ROOT / "Tests").rglob("*.swift"):
        defined |= set(re.findall(r"func `([^`]+)`", file.read_text()))
    named = set(re.findall(r"\*([a-z][^*]+)\*", PAGE))
    # Explanations of the page itself; "*unit tests…*" stands for all of them.
    named = {name for name in named if len(name.split()) > 4}
    assert len(named) > 4
    assert named - defined - {"unit tests of the part that decides"} == set()


def test_every_security_test_is_on_the_page():
    defined = set()
    for file in set((ROOT / "Tests" / "System").rglob("test_security_*.py")) - {Path(__file__).resolve()}:
        defined |= set(re.findall(r"^def (test_\w+)", file.read_text(), re.M))
    assert len(defined) > 40
    assert defined - set(re.findall(r"`(test_\w+)`", PAGE)) == set()

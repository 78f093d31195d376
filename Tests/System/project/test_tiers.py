"""The tiers of `scripts/test` together run every test once, and the first needs nothing special."""

import re
import subprocess
import sys
from collections import Counter

import pytest
from roostkit.nodes import ROOT
from roostkit.tiers import BASIC_FILES

from scripts.suite import execution
from scripts.suite.__main__ import STEPS
from scripts.suite.steps import SystemTests

SYSTEM = ROOT / "Tests/System"


def output(*command):
    return subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True, timeout=600).stdout


@pytest.fixture(scope="module")
def counts():
    return execution.list_tests(ROOT, ["Tests/System"])


def test_the_steps_have_exactly_the_system_tests_that_pytest_finds(counts):
    listing = output(sys.executable, "-m", "pytest", "--collect-only", "-qq", "Tests/System")
    found = {file: int(count) for file, count in re.findall(r"^(\S+\.py): (\d+)$", listing, re.M)}
    planned = Counter()
    for step in (step for step in STEPS if isinstance(step, SystemTests)):
        planned.update({unit.file: count for unit, count in counts.items() if unit.step == step.name})
    assert planned == found
    assert set(found) == {str(file.relative_to(SYSTEM)) for file in SYSTEM.glob("*/test_*.py")}


def test_the_first_tier_has_tests_of_every_listed_file_and_every_folder(counts):
    assert {unit.file for unit in counts if unit.step == "basic"} == BASIC_FILES
    assert {file.split("/")[0] for file in BASIC_FILES} == {unit.file.split("/")[0] for unit in counts}


def test_the_two_tiers_have_exactly_the_swift_tests_that_exist():
    every, basic, slow = (output("scripts/test-swift", *tier, "--list").splitlines()
                          for tier in ([], ["--basic"], ["--full-only"]))
    assert len(every) > 3000 and sorted(basic + slow) == sorted(every)
    patterns = re.findall(r"^[^#\n].*", (ROOT / "Tests/swift-full-only.txt").read_text(), re.M)
    assert [pattern for pattern in patterns if not any(re.match(pattern, test) for test in slow)] == []


def test_the_readme_of_the_scripts_names_each_once():
    names = [each.name for each in (ROOT / "scripts").iterdir() if each.name not in ("README.md", "__pycache__")]
    listed = re.findall(r"^\| `([\w.-]+)/?` \|", (ROOT / "scripts/README.md").read_text(), re.M)
    assert sorted(listed) == sorted(names)


def test_the_tests_that_the_upgrade_script_names_exist():
    named = re.findall(r"(Tests/System/\S+\.py)::(\w+)", (ROOT / "scripts/upgrade-test").read_text())
    assert named and [name for file, name in named if f"def {name}(" not in (ROOT / file).read_text()] == []

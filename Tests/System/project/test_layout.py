"""The rules of this folder: what may be imported, how files are named, and how a test asks for a browser."""

import ast
from collections import Counter

from roostkit.nodes import ROOT

SYSTEM = ROOT / "Tests" / "System"
TEST_FILES = sorted(SYSTEM.rglob("test_*.py"))


def imported_names(file):
    """Every part of every dotted name that the file imports."""
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import | ast.ImportFrom):
            for alias in node.names:
                yield from f"{getattr(node, 'module', None) or ''}.{alias.name}".split(".")


def test_nothing_imports_a_test_file_or_a_conftest():
    forbidden = {file.stem for file in TEST_FILES} | {"conftest"}
    files = [*SYSTEM.rglob("*.py"), *ROOT.glob("bench/*.py"), *ROOT.glob("sample/*.py")]
    found = [(file.name, name) for file in files for name in imported_names(file) if name in forbidden]
    assert not found, "move shared helpers to roostkit, and shared fixtures to a conftest.py"


def test_every_test_file_is_in_a_subject_folder_and_has_a_unique_name():
    assert len(TEST_FILES) > 100
    assert [file.name for file in TEST_FILES if file.parent.parent != SYSTEM] == []
    assert [name for name, count in Counter(file.name for file in TEST_FILES).items() if count > 1] == []


def test_every_file_of_the_web_client_is_named_for_one_of_its_folders():
    folders = [each.name.replace("-", "_") for each in (ROOT / "Web" / "source" / "ui").iterdir() if each.is_dir()]
    prefixes = tuple(f"test_page_{subject}_" for subject in [*folders, "state", "client"])
    names = [file.stem for file in TEST_FILES if file.parent.name == "web"]
    assert [name for name in names if not f"{name}_".startswith(prefixes)] == []


def test_a_file_that_opens_a_browser_uses_its_fixture():
    fixtures = {"Browser": "chromium", "Desk": "chromium", "Firefox": "firefox"}
    found = [
        (file.name, fixtures[name])
        for file in TEST_FILES
        for name in imported_names(file)
        if name in fixtures and f'usefixtures("{fixtures[name]}")' not in file.read_text()
    ]
    assert not found, "the fixture skips the test where the browser is missing, and gives it the mark `browser`"


def test_the_tests_that_test_degradation_refers_to_exist():
    statements = ast.parse((SYSTEM / "cluster/test_degradation.py").read_text()).body
    [table] = [each.value for each in statements if ast.unparse(each).startswith("ELSEWHERE = ")]
    for file, test in ast.literal_eval(table).values():
        assert f"def {test}(" in (SYSTEM / file).read_text()

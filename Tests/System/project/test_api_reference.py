"""scripts/api-reference: its pages are current and complete, and it notices when they are not."""

import re
import shutil
import subprocess

import pytest

from roostkit.nodes import ROOT
from roostkit.routes import ROUTES

PAGES = sorted((ROOT / "docs/api/reference").glob("*.md"))
WORDS_MAX = 4000


def run(root, *arguments):
    return subprocess.run([root / "scripts/api-reference", *arguments], capture_output=True, text=True, timeout=60)


@pytest.fixture
def copy(tmp_path):
    for folder in ("scripts/apidocs", "docs/api", "Tests/Edge/recorded", "Tests/System/api/transcripts"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    shutil.copy(ROOT / "scripts/api-reference", tmp_path / "scripts")
    return tmp_path


def replace(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def test_the_api_reference_is_current():
    done = run(ROOT, "--check")
    assert done.returncode == 0, done.stdout + done.stderr


def test_every_route_has_one_section():
    headings = [found for page in PAGES for found in re.findall(r"^## ([A-Z]+ /.*)$", page.read_text(), re.M)]
    # The page of Slack's methods says once that they also take GET.
    routes = [route for route in ROUTES if not (route.method == "GET" and route.path.startswith("/api/"))]
    assert sorted(headings) == sorted(f"{route.method} {route.path}" for route in routes)


def test_no_page_of_the_api_reference_is_huge():
    assert [page.name for page in PAGES if len(page.read_text().split()) > WORDS_MAX] == [], "split the subject"


def test_no_example_shows_a_placeholder_of_the_transcripts():
    assert [page.name for page in PAGES if "{{" in page.read_text()] == []


def test_every_workspace_setting_is_described():
    table = (ROOT / "docs/api/reference/workspace.md").read_text().partition("## WorkspaceSettings")[2]
    rows = dict(re.findall(r"^\| `(\w+)` \|[^|]*\| ?(.*)\|$", table, re.M))
    assert "retention_days" in rows
    assert [name for name, text in rows.items() if not text or text.startswith("One of")] == ["icon_url"]


def test_a_changed_text_and_a_surplus_page_are_noticed_and_corrected(copy):
    replace(copy / "Tests/Edge/recorded/openapi.txt", '"Post a message."', '"Say something."')
    (copy / "docs/api/reference/gone.md").write_text("# Gone\n")
    done = run(copy, "--check")
    assert (done.returncode, re.findall(r"reference/(\w+)\.md", done.stdout)) == (1, ["messages", "gone"])
    assert run(copy).returncode == 0
    assert "Say something." in (copy / "docs/api/reference/messages.md").read_text()
    assert run(copy, "--check").returncode == 0


def test_a_route_without_a_subject_is_an_error(copy):
    replace(copy / "Tests/Edge/recorded/openapi.txt", "paths /v1/dms ", "paths /v1/whispers ")
    done = run(copy)
    assert done.returncode == 1
    assert "POST /v1/whispers is on no page" in done.stderr

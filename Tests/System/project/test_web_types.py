"""The web client's types: they follow the API, the lint enforces them, and no browser downloads them."""

import os
import re
import shutil
import subprocess

import pytest

from roostkit.nodes import ROOT

FRAMES = (ROOT / "Web/types/socket.js").read_text()
CHECKED = """// @ts-check
/** @import { ServerFrame } from "../types/socket.js" */

/** @param {ServerFrame} frame */
export const authorOf = (frame) => frame.type === "message.created" && frame.message.%s
"""


@pytest.fixture
def copy(tmp_path):
    for folder in ("Web", "scripts", "Tests/Web", "Tests/Edge/recorded"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    (tmp_path / ".venv").symlink_to(ROOT / ".venv")
    return tmp_path


def lint(root):
    done = subprocess.run([root / "scripts/lint-web", "--types"], env={**os.environ, "NO_COLOR": "1"},
                          capture_output=True, text=True, timeout=300)
    return done.returncode, done.stderr


@pytest.mark.long
def test_a_wrong_field_fails_the_lint(copy):
    (copy / "Web/source/right.js").write_text(CHECKED % "user_id")
    (copy / "Web/source/wrong.js").write_text(CHECKED % "author_id")
    status, errors = lint(copy)
    assert status == 1 and "Property 'author_id' does not exist on type 'Message'" in errors
    assert "right.js" not in errors


@pytest.mark.parametrize(("changes", "message"), [
    ({"Web/source/new.js": "export {}\n"}, "Web/source/new.js must start with // @ts-check"),
    ({"Web/source/new.js": "export {}\n", "scripts/web-untyped.txt": "Web/source/new.js\n"}, "may not grow"),
    ({"Web/source/new.js": "// @ts-check\n/** @type {number} */ export const one = 1\n"}, "a line of its own"),
    ({"Web/types/api.js": "// Edited.\n"}, "differs from the OpenAPI document"),
], ids=["unchecked", "listed", "inline", "edited"])
def test_the_lint_refuses(copy, changes, message):
    for name, text in changes.items():
        with (copy / name).open("a") as file:
            file.write(text)
    status, errors = lint(copy)
    assert status == 1 and message in errors


def test_a_change_of_the_api_needs_new_types(copy):
    document = copy / "Tests/Edge/recorded/openapi.txt"
    document.write_text(document.read_text().replace('"pinned_at"', '"pinned_since"'))
    assert subprocess.run([copy / "scripts/web-types", "--check"], capture_output=True, timeout=60).returncode == 1
    subprocess.run([copy / "scripts/web-types"], check=True, timeout=60)
    assert " *   pinned_since: string | null,\n" in (copy / "Web/types/api.js").read_text()


def field_names(text):
    """The outermost names in `a, b?: { c, d }` or `a, b ≤ 1,000`."""
    return set(re.findall(r"(?:^|, )([a-z_]+)", re.sub(r"\{[^}]*\}|<[^>]*>", "", text)))


def documented_frames():
    """The fields of each frame in the tables of the socket's page. Frames that share a cell share its fields."""
    page = (ROOT / "docs/api/socket.md").read_text().partition("## Liveness")[0]
    tables = page + (ROOT / "docs/api/slack-blocks.md").read_text().partition("## Frames")[2].partition("\n## ")[0]
    frames = {}
    for cell in re.findall(r"^\| (`.*?`) \|", tables, re.M):
        for name, fields in re.findall(r"`([a-z.]+)(?: \{(.*?)\})?`", cell):
            frames.setdefault(name, set()).update(field_names(fields))
    for name, fields in re.findall(r"`([a-z]+\.[a-z]+) \{(.*?)\}`", page):
        frames.setdefault(name, set()).update(field_names(fields))
    return frames


def test_the_frames_have_the_documented_names_and_fields():
    typed = {}
    for names, fields in re.findall(r'^ \*   \| \{ type: ("[a-z." |]+")(.*) \}', FRAMES, re.M):
        typed |= dict.fromkeys(re.findall(r"[a-z.]+", names), field_names(fields))
    documented = documented_frames()
    assert len(documented) > 45
    # The page shows these in examples.
    assert typed.keys() - documented.keys() == {"auth", "ok", "error", "pong", "channel.reset", "members.changed"}
    for name, fields in documented.items():
        assert typed[name] == (fields or typed[name]), name


def test_the_types_are_not_in_the_program():
    assert "types/" not in (ROOT / "Sources/Edge/CPage/files.c").read_text()

"""The settings that the manual gives for files, mail, push, calls and the outgoing proxy are valid."""

import re
import shlex
import subprocess
import textwrap

import pytest
from roostkit.manual import FENCE
from roostkit.nodes import ROOT, binary


@pytest.mark.parametrize("page", ["files", "mail", "push", "calls", "restricted-network"])
def test_the_settings_of_a_page_pass_the_check(page, tmp_path):
    blocks = [textwrap.dedent(block) for _, block in FENCE.findall((ROOT / f"docs/admin/{page}.md").read_text())]
    # Settings that name key files need the package, so test_package.py runs those.
    examples = [re.findall(r"^(?:echo )?(ROOST_\w+=[^|\n]+)", block, re.M) for block in blocks if "_FILE=" not in block]
    assert any(examples)
    for lines in filter(None, examples):
        settings = dict(word.split("=", 1) for word in shlex.split("\n".join(lines)))
        command = [binary(), "config", "check", "--data", tmp_path / "data"]
        done = subprocess.run(command, env=settings, capture_output=True, text=True, timeout=60)
        assert (done.returncode, done.stdout, done.stderr) == (0, "ok\n", ""), lines

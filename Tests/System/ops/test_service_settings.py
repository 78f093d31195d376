"""The settings that the manual gives for files, mail, push, calls and the outgoing proxy are valid."""

import re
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
        settings = tmp_path / "roost.env"
        settings.write_text("\n".join([f"ROOST_DATA={tmp_path}/data", *lines, ""]))
        command = [binary(), "config", "check", "--env-file", settings]
        done = subprocess.run(command, env={}, capture_output=True, text=True, timeout=60)
        assert (done.returncode, done.stdout, done.stderr) == (0, "ok\n", ""), lines

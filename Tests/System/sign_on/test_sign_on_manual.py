"""The files of providers in the manual are valid. `roost config check` contacts none of them."""

import json
import re
import subprocess

from roostkit.nodes import ROOT, binary
from roostkit.oidc import providers_option


def test_every_example_passes_the_configuration_check(tmp_path):
    examples = re.findall(r"```json\n(.*?)```", (ROOT / "docs/admin/sign-on.md").read_text(), re.S)
    providers = {name: fields for example in examples for name, fields in json.loads(example).items()}
    assert len(providers) == len(examples) >= 7
    command = [binary(), "config", "check", "--data", tmp_path / "data", *providers_option(tmp_path, providers)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stdout + done.stderr

"""The working day of the company benchmark runs, and counts what it should."""

import json
import subprocess
import sys

import pytest
from roostkit.nodes import ROOT


@pytest.mark.long
@pytest.mark.release
def test_the_day_has_few_syncs_and_typing_frames(tmp_path):
    size = ["--sizes", "100", "--messages", "1000", "--chat-seconds", "20"]
    command = [sys.executable, ROOT / "bench/company.py", "--rows", "day,steps", "--json", tmp_path / "table", *size]
    subprocess.run(command, check=True, timeout=600)
    [figures] = json.loads((tmp_path / "table").read_text()).values()
    assert 0.5 < figures["typing frames for each viewer"] < 1.5
    assert 1 < figures["a message with its markers: log syncs"] / figures["a message alone: log syncs"] < 3
    assert figures["a message with its day, all nodes: packets"] > figures["a message alone: packets"] > 0

"""The crowd of real clients still runs the web client, and notifications cost it no requests."""

import json
import subprocess
import sys

import pytest
from roostkit.nodes import ROOT


@pytest.mark.long
@pytest.mark.release
def test_replies_and_alerts_reach_a_crowd_without_counts():
    size = ["--clients", "12", "--inbox", "20", "--messages", "1000", "--seconds", "2"]
    command = [sys.executable, ROOT / "bench/overload.py", "--json", *size]
    scenes = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True, timeout=600).stdout)
    assert [figures["wrong badges"] for figures in scenes.values()] == [0] * 6
    assert scenes["monday"]["sent"]["auth"] >= 12
    for name in "thread", "alerts":
        assert "GET /v1/notifications" not in scenes[name]["sent"], name

"""The whole product on five real nodes, as `scripts/chaos --mix product` runs it."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from chaoskit import sandbox

pytestmark = [pytest.mark.long, pytest.mark.heavy]


def passes(out: Path, *arguments: str) -> list[dict]:
    """Returns the operations. Without namespaces, the faults of the network are left out."""
    world = "auto" if sandbox.missing() is None else "loopback"
    command = [sys.executable, "-m", "chaoskit", *arguments, "--world", world, "--out", str(out)]
    done = subprocess.run(command, cwd=Path(__file__).parents[1], capture_output=True, text=True, timeout=1200)
    if done.returncode == 3:
        pytest.skip(done.stdout.strip().splitlines()[-1])
    assert done.returncode == 0, done.stdout[-12_000:] + done.stderr[-2000:]
    return json.loads((out / "record.json").read_text())["operations"]


def test_the_product_holds_with_a_paused_relay_and_a_stopped_shard(tmp_path: Path) -> None:
    plan = "--load product --faults F21,F22 --single --every 6-6 --seconds 12 --heal 0 --seed 64"
    operations = passes(tmp_path / "short", *plan.split())
    assert {"post", "change role", "redact"} <= {operation["kind"] for operation in operations}


def test_the_product_holds_under_its_mix_of_faults(tmp_path: Path) -> None:
    operations = passes(tmp_path / "mix", "--mix", "product", "--seconds", "60", "--heal", "2", "--seed", "1692")
    assert any(len(operation["attempts"]) > 1 for operation in operations)

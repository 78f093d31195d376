"""The benchmark of capacity finds the rate, says when it cannot tell, and leaves no cgroup."""

import os
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from roostkit.nodes import ROOT

from bench.capacity_search import Step, bounds, conclusions, doubts, next_rate

PASSED = Step(rate=100, p50=10, p99=200, failed_share=0, quota=0.9, replication=0.3, foreign_cores=0)
FAILED = replace(PASSED, p99=300)


@pytest.mark.parametrize("capacity", [20, 119, 121, 2_000])
def test_the_search_ends_near_the_capacity(capacity):
    steps, rate = [], 120
    while rate and len(steps) < 12:
        steps.append(replace(PASSED if rate <= capacity else FAILED, rate=rate, quota=min(1, rate / capacity)))
        rate = next_rate(steps)
    assert rate is None and capacity / 1.04 <= bounds(steps)[0] <= capacity
    assert doubts(steps) == []


@pytest.mark.parametrize("change", [{"p99": 251}, {"failed_share": 0.02}])
def test_what_fails_a_rate(change):
    assert PASSED.has_passed and not replace(PASSED, **change).has_passed


@pytest.mark.parametrize("change", [{"foreign_cores": 0.5}, {"quota": 0.5}, {"collapse": "a node closed a socket"}])
def test_only_a_failure_on_a_busy_machine_is_doubted(change):
    assert [len(doubts([replace(step, **change)])) for step in (PASSED, FAILED)] == [0, 1]


def test_a_collapse_is_not_blamed_on_the_machine():
    collapsed = replace(FAILED, collapse="a node closed a socket")
    assert doubts([collapsed]) == ["the search ended at 100 a second: a node closed a socket"]
    assert "ratio" not in " ".join(conclusions({3: [PASSED, FAILED], 9: [PASSED, collapsed]}))


def test_a_search_that_time_has_ended_claims_no_exact_ratio():
    def steps(good, bad):
        return [replace(PASSED, rate=good), replace(FAILED, rate=bad)]

    assert conclusions({3: steps(500, 650), 9: steps(1_000, 1_030)}) == [
        "3 nodes carry 500 messages a second; 650 failed",
        "The time for 3 nodes ended before the search did; raise --minutes.",
        "9 nodes carry 1000 messages a second; 1030 failed",
        "The ratio is between 1.54 and 2.06.",
    ]
    assert "ratio" not in " ".join(conclusions({3: [PASSED], 9: [replace(PASSED, rate=200)]}))


@pytest.mark.long
@pytest.mark.release
@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_a_model_of_three_nodes_carries_a_low_rate():
    size = ["--nodes", "3", "--people", "100", "--share", "0.25", "--cores", "2", "--first", "20", "--minutes", "0"]
    run = subprocess.run(
        [sys.executable, ROOT / "bench/capacity.py", *size], capture_output=True, text=True, timeout=600
    )
    assert run.returncode == 0, run.stdout + run.stderr
    assert "3 nodes carry 20 messages a second; no rate failed" in run.stdout
    assert list(Path("/sys/fs/cgroup").rglob("roost-capacity-*")) == []

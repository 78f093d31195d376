"""Limits on time, which only the `release` tests check.

A test under `@also_timed` runs twice. `[untimed]` checks what happens, on any machine and beside other tests.
`[timed]` is marked `release` and `long`, and also checks how fast it happens.
"""

from dataclasses import dataclass

import pytest

# What an untimed test adds to each deadline, in seconds.
ALLOWANCE = 30


@dataclass(frozen=True)
class Speed:
    is_checked: bool

    def deadline(self, seconds: float) -> float:
        """How long to wait for something that is promised within `seconds`."""
        return seconds if self.is_checked else seconds + ALLOWANCE

    def assert_under(self, seconds: float, limit: float, what: object = "it") -> None:
        if self.is_checked:
            assert seconds < limit, f"{what} took {seconds:.3f} s, and the limit is {limit} s"


SPEEDS = [
    pytest.param(Speed(is_checked=False), id="untimed"),
    pytest.param(Speed(is_checked=True), id="timed", marks=[pytest.mark.release, pytest.mark.long]),
]
also_timed = pytest.mark.parametrize("speed", SPEEDS)

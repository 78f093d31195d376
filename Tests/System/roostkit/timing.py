"""Timestamps in the future, and polling with a deadline."""

import time
from datetime import UTC, datetime, timedelta


def ahead(seconds):
    moment = datetime.now(UTC) + timedelta(seconds=seconds)
    return moment.strftime("%Y-%m-%dT%H:%M:%S.") + f"{moment.microsecond // 1000:03d}Z"


def within(seconds, look):
    """What `look` gives once it is true, asked again for so long at most."""
    end = time.monotonic() + seconds
    while True:
        found = look()
        if found or time.monotonic() > end:
            return found
        time.sleep(0.05)


def ahead_rounded(seconds):
    """As `ahead`, rounded down to a second."""
    return (datetime.now(UTC) + timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%S.000Z")


def assert_within(seconds, ask, what):
    """Asks until the answer is true; the bound is the promise that is checked."""
    end = time.monotonic() + seconds
    while not ask():
        assert time.monotonic() < end, f"not within {seconds} s: {what}"

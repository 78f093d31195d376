#!/usr/bin/env python3
"""What age costs: the sample workspace on one node each, with the same activity and ten times the history.

A million messages are one year. Both nodes run at the same time and take turns, so the ratio is the result.
README.md describes the rows."""

import argparse
import contextlib
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "Tests" / "System")]

import history_jobs  # noqa: E402
import history_requests  # noqa: E402
from company_data import say  # noqa: E402
from history_data import aged  # noqa: E402

PARTS = {
    "start": history_jobs.start,
    "reads": history_requests.reads,
    "searches": history_requests.searches,
    "client": history_requests.client,
    "erasure": history_jobs.erasure,
    "expiry": history_jobs.expiry,
    "backup": history_jobs.backup,
    "export": history_jobs.export,
    "scrub": history_jobs.scrub,
    "snapshot": history_jobs.snapshot,
}


def figure(value: float) -> str:
    return f"{value:,.0f}" if value >= 10 else f"{value:.2g}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--messages", type=int, default=1_000_000, help="the smaller size (default: 1000000)")
    parser.add_argument("--parts", default=",".join(PARTS), help="default: %(default)s")
    parser.add_argument("--keep", type=Path, help="a folder that saves the filled workspaces for later runs")
    options = parser.parse_args()
    parts = options.parts.split(",")
    if unknown := set(parts) - set(PARTS):
        parser.error(f"unknown parts: {', '.join(sorted(unknown))}")
    sizes = options.messages, 10 * options.messages
    with contextlib.ExitStack() as stack:
        kept = options.keep or Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="roost-")))
        workspaces = [stack.enter_context(aged(size, kept / str(size))) for size in sizes]
        print(f"| Measurement | {sizes[0]:,} messages | {sizes[1]:,} messages | Ratio |\n| --- | ---: | ---: | ---: |")
        for part in (each for each in PARTS if each in parts):
            say(part)
            for name, unit, (young, old) in PARTS[part](workspaces):
                ratio = f"{old / young:.1f}" if young > 0 and old > 0 else ""
                cells = [f"{figure(value)} {unit}".strip() for value in (young, old)]
                print(f"| {name} | {cells[0]} | {cells[1]} | {ratio} |", flush=True)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""What age costs: two nodes with the same daily activity, one with ten times the messages, files and conversations.

Both run at the same time and take turns, so the ratios are the result.

Each is a single node with 200 people and 100 channels. A year has a million messages, their files, and 20,000
silent direct conversations with former colleagues. A twentieth of these are Ben's, whose requests are measured. The
second node has ten times the age of the first.

--parts:
  routes                   Each reading route, and a connect of a web client that has its channels stored
  start                    A restart, with the files in the page cache. Memory is `RssAnon`.
  client                   A reaction, a message, an edit and a draft. One node has no hops: see `company.py`.
  erasure, expiry          One change, and the five minutes until its checkpoint. "Written" counts all write calls,
                           also those of the log.
  backup                   The first backup, and one more restore point
  export, scrub, snapshot  Jobs that must read everything. Somebody posts ten messages a second meanwhile.

The first three are the default. A request's row has the node's CPU time for a *first look*, and the median of five
repeats. Before a first look, the benchmark moves the node's monotonic clock until old pages have left memory. That
needs `cc`; `--wait` really waits. Each new GET route needs a request in `history_routes.py`.

The default size needs about 4 GB of disk.
"""

import argparse
import contextlib
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "Tests" / "System")]

import history_jobs  # noqa: E402
import history_requests  # noqa: E402
from company_data import say  # noqa: E402
from history_data import Aged, Size, aged, kept_or_temporary  # noqa: E402
from history_looks import Looks, routes  # noqa: E402
from history_table import Row, folded, heading, line  # noqa: E402

PARTS = {
    "start": history_jobs.start,
    "client": history_requests.client,
    "erasure": history_jobs.erasure,
    "expiry": history_jobs.expiry,
    "backup": history_jobs.backup,
    "export": history_jobs.export,
    "scrub": history_jobs.scrub,
    "snapshot": history_jobs.snapshot,
}


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--messages", type=int, default=100_000, help="the smaller size, at least 5000 (default: %(default)s)")
    add("--parts", default="routes,start,client", help=f"of routes,{','.join(PARTS)} (default: %(default)s)")
    add("--routes", default="/", help="only requests that contain one of these words, such as threads,/ws")
    add("--samples", type=int, default=3, help="first looks of each request (default: %(default)s)")
    add("--wait", action="store_true", help="wait out each pause, instead of moving the node's clock")
    add("--brief", action="store_true", help="print one row for all cheap requests without a mark")
    add("--keep", type=Path, help="a folder that saves the filled workspaces for later runs")
    options = parser.parse_args()
    options.parts = options.parts.split(",")
    if unknown := set(options.parts) - {"routes", *PARTS}:
        parser.error(f"unknown parts: {', '.join(sorted(unknown))}")
    if options.messages < 5000 or options.samples < 1:
        parser.error("--messages must be at least 5000, and --samples at least 1")
    return options


def rows(workspaces: Sequence[Aged], options: argparse.Namespace) -> Iterator[Row]:
    if "routes" in options.parts:
        say("routes")
        measured = routes(Looks(workspaces, options.samples, options.wait), options.routes.split(","))
        yield from folded(measured) if options.brief else measured
    for part in (each for each in PARTS if each in options.parts):
        say(part)
        yield from PARTS[part](workspaces)


def main() -> None:
    options = arguments()
    sizes = options.messages, 10 * options.messages
    with contextlib.ExitStack() as stack:
        kept = stack.enter_context(kept_or_temporary(options.keep))
        workspaces = [stack.enter_context(aged(Size.of(size), kept)) for size in sizes]
        print(heading(*sizes))
        for row in rows(workspaces, options):
            print(line(row), flush=True)


if __name__ == "__main__":
    main()

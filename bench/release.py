#!/usr/bin/env python3
"""The headline figures of this build (ROOST_BIN) and of the previous release, measured in turns.

It marks what is more than a tenth worse.

--rows:
  idle                   CPU and memory of three nodes with 1,000 channels, and of NATS with one stream
  delivery               From a send until a reader on each node has it, at 20 a second with random gaps. CPU includes
                         idle use.
  sends                  The case `a16k`, for long enough to include the search index. It needs `roost-load` beside
                         the program, or `ROOST_LOAD`.
  threads, ready, start  One node with the sample and 1,000 silent conversations, measured as in `history.py`
  size                   The program's file

The default form reports the median of three runs. `--form short` makes one shorter run, so repeat a marked row before
you believe it. Keep the nodes on a disk: on a tmpfs, fsync costs them nothing.
"""

import argparse
import hashlib
import os
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "Tests" / "System")]

import compare  # noqa: E402
import delivery  # noqa: E402
from company_data import in_parallel, say  # noqa: E402
from history_data import OPTIONS, PERSON, Size, aged, cpu_seconds, kept_or_temporary  # noqa: E402
from history_looks import Looks, reconnect  # noqa: E402
from history_routes import THREADS  # noqa: E402
from peerlib import rss_kb, tool  # noqa: E402
from release_table import NATS, Figure, table  # noqa: E402
from roostkit.nodes import Cluster, binary  # noqa: E402
from roostkit.rest import register  # noqa: E402

ROWS = ("sends", "delivery", "idle", "start", "threads", "ready", "size")
IDLE_CHANNELS, SILENT_CONVERSATIONS, STARTS = 1000, 1000, 3


@dataclass(frozen=True)
class Form:
    runs: int
    idle_seconds: float
    delivery_seconds: float
    send_seconds: float
    messages: int


FORMS = {"full": Form(3, 60, 120, 90, 100_000), "short": Form(1, 20, 30, 60, 50_000), "trial": Form(1, 1, 2, 2, 5000)}


def idle(pids: list[int], seconds: float) -> Iterator[Figure]:
    before = cpu_seconds(pids)
    time.sleep(seconds)
    yield Figure("Three idle nodes: CPU", "% of a core", 100 * (cpu_seconds(pids) - before) / seconds)
    yield Figure("Three idle nodes: resident memory", "MB", rss_kb(pids) * 1024 / 1e6)


def delivered(clients: delivery.Clients, pids: list[int], seconds: float) -> Iterator[Figure]:
    before = cpu_seconds(pids)
    times = delivery.latencies(clients, seconds)
    used = cpu_seconds(pids) - before
    name = f"Delivery at {delivery.RATE} a second"
    yield Figure(f"{name}: p50", "ms", statistics.median(times))
    yield Figure(f"{name}: p99", "ms", statistics.quantiles(times, n=100, method="inclusive")[98])
    yield Figure("CPU of such a message", "ms", used * 1000 / len(times))


def sends(cluster: Cluster, load: str, seconds: float) -> Figure:
    sockets, window, channels, _ = compare.CASES["a16k"]
    servers = ",".join(f"127.0.0.1:{node.http_port}" for node in cluster.nodes)
    shape = ["--sockets", sockets, "--window", window, "--channels", channels]
    report = tool([load, "measure", "--servers", servers, *shape, "--duration", seconds], timeout=300 + seconds)
    if report["refused"]:
        say(f"{report['refused']} sends were refused: {report['first_refusal']}")
    return Figure(f"Sends for {seconds:g} s", "a second", report["acked_per_s"], more_is_better=True)


def three_nodes(rows: set[str], form: Form, load: str) -> Iterator[Figure]:
    """One cluster serves all its rows, the quietest first, because its leaders take half a minute to spread."""
    with Cluster(3, OPTIONS) as cluster:
        admin = register(cluster.start().nodes[0])
        pids = [node.pid for node in cluster.nodes]
        cluster.wait_replicated(admin.token)
        in_parallel(lambda _: admin.channel(), range(IDLE_CHANNELS))
        cluster.wait_leaders_settled(admin.token)
        compare.settle(pids)
        if "idle" in rows:
            yield from idle(pids, form.idle_seconds)
        if "delivery" in rows:
            with delivery.of_roost(cluster) as clients:
                yield from delivered(clients, pids, form.delivery_seconds)
        if "sends" in rows:
            yield sends(cluster, load, form.send_seconds)


def one_node(rows: set[str], form: Form, kept: Path) -> Iterator[Figure]:
    """Each program fills its own workspace, and so uses its own data version."""
    folder = kept / hashlib.sha256(Path(binary()).read_bytes()).hexdigest()[:12]
    with aged(Size(form.messages, SILENT_CONVERSATIONS, 1), folder) as workspace:
        if "threads" in rows:
            look = Looks([workspace]).row("", lambda each: each.call(PERSON, "GET", THREADS))
            yield Figure(f"CPU of the first look at Threads, {form.messages:,} messages", "ms", look.values[0])
        if "ready" in rows:
            yield Figure(
                f"`ready` with {SILENT_CONVERSATIONS:,} silent conversations", "kB", reconnect(workspace) / 1000
            )
        if "start" in rows:
            used = []
            for _ in range(STARTS):
                workspace.restart()
                used.append(workspace.cpu())
            yield Figure(f"CPU of a start, {form.messages:,} messages", "s", statistics.median(used))


def roost(program: str, rows: set[str], form: Form, load: str, kept: Path) -> Iterator[Figure]:
    os.environ["ROOST_BIN"] = program
    if rows & {"sends", "delivery", "idle"}:
        yield from three_nodes(rows, form, load)
    if rows & {"start", "threads", "ready"}:
        yield from one_node(rows, form, kept)
    if "size" in rows:
        yield Figure("The program", "MB", Path(program).stat().st_size / 1e6)


def nats(rows: set[str], form: Form) -> Iterator[Figure]:
    with compare.nats_cluster("always") as (ports, processes):
        compare.settle(processes.pids())
        if "idle" in rows:
            yield from idle(processes.pids(), form.idle_seconds)
        if "delivery" in rows:
            with delivery.of_nats(ports) as clients:
                yield from delivered(clients, processes.pids(), form.delivery_seconds)


def version(program: str) -> str:
    printed = subprocess.run([program, "version"], check=True, capture_output=True, text=True, timeout=60).stdout
    return printed.strip()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("previous", help="the program of the previous release")
    add("--form", choices=FORMS, default="full", help="40, 10 or 3 minutes; a trial only shows that all rows work")
    add("--rows", default=",".join(ROWS), help="default: %(default)s")
    add("--roost-only", action="store_true", help="without NATS")
    add("--keep", type=Path, help="a folder that saves the filled workspaces for later runs")
    options = parser.parse_args()
    rows, form = set(options.rows.split(",")), FORMS[options.form]
    if unknown := rows - set(ROWS):
        parser.error(f"unknown rows: {', '.join(sorted(unknown))}")
    programs = {"This build": binary(), "Previous": options.previous}
    load = os.environ.get("ROOST_LOAD", str(Path(binary()).with_name("roost-load")))
    for needed in (options.previous, *([load] if "sends" in rows else [])):
        if not os.access(needed, os.X_OK):
            parser.error(f"{needed} is not a program")
    results: dict[str, list[Figure]] = {side: [] for side in programs}
    if rows & {"idle", "delivery"} and not options.roost_only:
        results[NATS] = []
    with kept_or_temporary(options.keep) as kept:
        for run in range(form.runs):
            # Every second run is reversed, so that a machine that slows down favours nobody.
            for side in list(results)[:: -1 if run % 2 else 1]:
                for figure in nats(rows, form) if side == NATS else roost(programs[side], rows, form, load, kept):
                    say(f"{side}: {figure.name}: {figure.value:,.2f} {figure.unit}")
                    results[side].append(figure)
    print(*(f"{side}: {version(program)}" for side, program in programs.items()), "", table(results), sep="\n")


if __name__ == "__main__":
    main()

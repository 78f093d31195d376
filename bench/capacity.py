#!/usr/bin/env python3
"""How many messages a second, each with its share of a working day, three nodes and nine nodes carry.

Two cores cannot hold nine machines, so each node gets a scale model of one: an eighth of a core, and a monotonic clock
that runs eight times slower. In its own time the node has one core, and its heartbeats, polls and waits have their true
weight. All rates and times are in the nodes' time. The data and the day are those of company.py.

With --cores, the clock is slower still, and a second quota keeps the replication thread to one of those cores.
The rate rises until more than 1% of the sends take over 250 ms, or 1% of all requests fail. Then it is bisected.

The model is not exact. The disk and the network seem faster, so fewer writes share a sync. The nodes share caches.
There are 640 people at any rate, so what idle sockets cost is missing. Clients use no TLS.

Run it as root on a quiet machine. It makes a cgroup for each node, removes them at the end, and changes no other.
The exit status is 2 if the machine was too busy to tell or a cluster collapsed, and 1 if a cluster passed no rate.
"""

import argparse
import contextlib
import math
import os
import resource
import signal
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "Tests" / "System")]

from capacity_clients import Clients, Collapse  # noqa: E402
from capacity_day import Day  # noqa: E402
from capacity_model import Quotas, SlowClock, machine_seconds, replication_seconds  # noqa: E402
from capacity_search import Step, bounds, conclusions, doubts, next_rate  # noqa: E402
from company_data import Company, company_of, say  # noqa: E402
from company_day import packets  # noqa: E402
from history_data import kept_or_temporary  # noqa: E402

# Before this, a step still lacks the markers and reactions that follow its messages.
LEAD_SECONDS, PATIENCE_SECONDS = 1.5, 15
REST_SECONDS, IDLE_QUOTA = 0.5, 0.25
MESSAGES = 20_000


class Counters(NamedTuple):
    """CPU is in real seconds. The lists have an entry for each node."""

    nodes: list[float]
    replication: list[float]
    others: float
    packets: int


def count(company: Company) -> Counters:
    nodes = [company.cpu([node]) for node in company.cluster.nodes]
    replication = [replication_seconds(node) for node in company.cluster.nodes]
    others = machine_seconds() - time.process_time() - sum(nodes)
    return Counters(nodes, replication, others, sum(packets(company).values()))


def rest(company: Company, clients: Clients, share: float) -> None:
    """Overloaded nodes defer work such as indexing, which must not count against the next rate."""
    real = REST_SECONDS * clients.slow
    for _ in range(round(PATIENCE_SECONDS / REST_SECONDS)):
        before = company.cpu(company.cluster.nodes)
        clients.run(time.monotonic() + real)
        if company.cpu(company.cluster.nodes) - before < IDLE_QUOTA * share * real * len(company.cluster.nodes):
            return


def play(company: Company, day: Day, rate: float, options: argparse.Namespace) -> Step:
    clients, seconds = day.clients, options.seconds
    began, real = time.monotonic() + 0.3, seconds * clients.slow
    measured = began + LEAD_SECONDS * clients.slow
    day.plan(began, LEAD_SECONDS, rate)
    day.plan(measured, seconds, rate)
    # Counting starts a program, which would hold up the load.
    with ThreadPoolExecutor(1) as aside:
        clients.run(measured)
        clients.failures.clear()
        clients.requests = 0
        first = aside.submit(count, company)
        clients.run(measured + real)
        last = aside.submit(count, company)
        clients.run(time.monotonic() + PATIENCE_SECONDS * clients.slow, lambda: last.done() and clients.is_answered)
    if not clients.is_answered:
        raise Collapse(f"some requests got no response in {PATIENCE_SECONDS} s")
    before, after = first.result(), last.result()
    used = [end - start for start, end in zip(before.nodes, after.nodes, strict=True)]
    replication = [end - start for start, end in zip(before.replication, after.replication, strict=True)]
    sends = sorted(took for at, took in day.sends if at >= measured)
    # A send that failed counts as slow.
    sends += [math.inf] * (round(rate * seconds) - len(sends))
    step = Step(
        rate=rate,
        p50=1000 * sends[len(sends) // 2],
        p99=1000 * sends[int(0.99 * len(sends))],
        failed_share=clients.failures.total() / clients.requests,
        quota=max(used) / real / options.share,
        replication=max(replication) / seconds,
        foreign_cores=(after.others - before.others) / real,
    )
    cells = [f"{len(used)}", *(f"{each:.0f}" for each in (rate, step.p50, step.p99))]
    cells += [f"{each:.0%}" for each in (step.quota, step.replication, sum(replication) / sum(used))]
    cells += [f"{each / rate / seconds:.0f}" for each in (1000 * sum(used), after.packets - before.packets)]
    cells += [f"{step.foreign_cores:.2f}", "passed" if step.has_passed else "failed"]
    print("| " + " | ".join(cells) + " |", dict(clients.failures) or "", flush=True)
    return step


def search(size: int, first: float, end: float, folder: Path, options: argparse.Namespace) -> list[Step]:
    slow, steps = round(options.cores / options.share), list[Step]()
    quotas, clock = Quotas(options.share, options.cores), SlowClock(folder, slow)
    kept = folder / f"company-{options.people}-{MESSAGES}-{size}"
    with company_of(options.people, options.people, MESSAGES, kept, size, environment=clock.environment) as company:
        company.spread_leaders()
        company.finalize()
        day = Day(company)
        company.wait_stored()
        clock.begin()
        day.clients.slow = slow
        rate: float | None = first
        with contextlib.closing(day.clients), quotas.limiting(company.cluster.nodes):
            while rate and (not steps or time.monotonic() + (LEAD_SECONDS + options.seconds) * slow < end):
                try:
                    rest(company, day.clients, options.share)
                    steps.append(play(company, day, rate, options))
                except Collapse as collapse:
                    ended = [f"{node.name} has ended" for node in company.cluster.nodes if not node.is_running()]
                    reason = ", and ".join([str(collapse), *ended])
                    return [*steps, Step(rate, math.inf, math.inf, 1, 1, 0, 0, collapse=reason)]
                rate = next_rate(steps)
    return steps


def processor() -> str:
    lines = Path("/proc/cpuinfo").read_text().splitlines()
    return next((line.partition(": ")[2] for line in lines if line.startswith("model name")), "an unknown processor")


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--nodes", type=lambda text: list(map(int, text.split(","))), default=[3, 9], help="as in 3,9")
    parser.add_argument("--cores", type=int, default=1, help="that a node has in its own time")
    parser.add_argument("--share", type=float, default=1 / 8, help="of a real core, for each node")
    parser.add_argument("--first", type=float, help="the first rate; by default 120 for each core")
    parser.add_argument("--seconds", type=float, default=5, help="of each step, in the nodes' time")
    parser.add_argument("--minutes", type=float, default=14, help="of the whole run")
    parser.add_argument("--people", type=int, default=640)
    parser.add_argument("--keep", type=Path, help="a folder that keeps the companies for the next run")
    return parser.parse_args()


def main() -> int:
    options = parse()
    # It refuses before the companies are made.
    Quotas(options.share, options.cores)
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    # The nodes have sessions of their own, so only an orderly exit removes them and their cgroups.
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, lambda *_: sys.exit(1))
    # A tmpfs would make syncs free.
    os.environ.setdefault("ROOST_TEST_DATA", "/var/tmp")
    print("| Nodes | Messages a second | Send: p50, ms | p99, ms | Busiest node's quota | ", end="")
    print("Busiest replication thread | Replication's share | CPU for a message, ms | Packets | Others' cores | |")
    print("|" + " ---: |" * 10 + " --- |", flush=True)
    end, first, found = time.monotonic() + 60 * options.minutes, options.first or 120 * options.cores, {}
    with kept_or_temporary(options.keep) as folder:
        folder.mkdir(parents=True, exist_ok=True)
        for place, size in enumerate(options.nodes):
            now = time.monotonic()
            found[size] = search(size, first, now + (end - now) / (len(options.nodes) - place), folder, options)
            first = 2 * bounds(found[size])[0] or first
    print(f"\nIn a scale model on {processor()}, with {options.cores} of its cores for each node:")
    print(*conclusions(found), sep="\n")
    reasons = [f"{size} nodes: {reason}" for size, steps in found.items() for reason in doubts(steps)]
    for reason in reasons:
        say(reason)
    return 2 if reasons else 0 if all(bounds(steps)[0] for steps in found.values()) else 1


if __name__ == "__main__":
    sys.exit(main())

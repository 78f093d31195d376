#!/usr/bin/env python3
"""What one node on one core does with five times the reads that it can serve, and how soon it is calm again.

The flood lasts 12 seconds. The node is calm when all reads have their response and it uses under a quarter of the
core.
"""

import argparse
import os
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Tests" / "System"))

from roostkit.flood import Flood, keep_to_one_core
from roostkit.inbox import notifications
from roostkit.load import until
from roostkit.nodes import Cluster, Node
from roostkit.rest import register

PEOPLE, ENTRIES, SECONDS, CALM_CORES = 40, 1000, 12, 0.25


def cores_in_use(node: Node) -> float:
    def ticks() -> int:
        return sum(map(int, Path(f"/proc/{node.pid}/stat").read_text().split()[13:15]))

    before = ticks()
    time.sleep(0.2)
    return (ticks() - before) / os.sysconf("SC_CLK_TCK") / 0.2


def measure(name: str, node: Node, flood: Flood, factor: float) -> None:
    capacity = flood.capacity(400)
    began = time.monotonic()
    flood.offer(factor * capacity, SECONDS)
    until(lambda: cores_in_use(node) < CALM_CORES, 300, "a calm node")
    took = time.monotonic() - began
    served = flood.outcomes.pop("ok", 0) / took / capacity
    refused = ", ".join(f"{count:,} `{code}`" for code, count in flood.outcomes.most_common())
    print(f"| {name} | {capacity:.0f} | {served:.2f} | {refused} | {took - SECONDS:.1f} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--factor", type=float, default=5, help="the offered rate as a multiple of the capacity")
    factor = parser.parse_args().factor
    with Cluster(1) as cluster:
        node = cluster.nodes[0]
        keep_to_one_core(node)
        author, *readers = (register(node) for _ in range(PEOPLE + 1))
        room = author.channel()["id"]
        for reader in readers:
            reader.post(f"/v1/channels/{room}/join").raise_for_status()
        for number in range(ENTRIES):
            author.say(room, f"@channel Notice {number}")
        until(lambda: all(notifications(each, node)["unread"] == ENTRIES for each in readers), 300, "the entries")
        print("| Read | Capacity, a second | Served, share of the capacity | Refused | Calm after, s |")
        print("| --- | ---: | ---: | --- | ---: |")
        for name, path in {
            "An inbox with 1,000 unread entries": "/v1/notifications?limit=100&unread=true",
            "200 messages": f"/v1/messages?channel_id={room}&limit=200",
        }.items():
            measure(name, node, Flood(node, path, [each.token for each in readers]), factor)


if __name__ == "__main__":
    main()

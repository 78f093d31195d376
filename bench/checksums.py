#!/usr/bin/env python3
"""The cost of page checksums for a send and for a page of history.

  checksums.py [--messages 20000] [--rounds 10] [--requests 200]

Two single nodes of the same program get the sample workspace. One stays at data version 4, which has no checksums.
Short rounds alternate between them, so that other load on the machine affects both alike. Each send is read back,
which forces a SQLite transaction for every message: the worst case.
"""

import argparse
import random
import statistics
import sys
from collections.abc import Callable
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "Tests" / "System")]

from roostkit.nodes import Cluster  # noqa: E402

from sample import Plan, fill  # noqa: E402

OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]


class Side:
    def __init__(self, cluster: Cluster, messages: int) -> None:
        self.pid: int = cluster.start().nodes[0].pid
        self.workspace = fill([cluster.nodes[0].http], Plan(messages=messages, busiest=0.9), passwords=4)
        self.channel = self.workspace.channel_ids["engineering"]
        self.head = int(self.workspace.call("ada", "GET", f"/v1/channels/{self.channel}")["seq"])
        self.random = random.Random(1)

    def send(self) -> None:
        body = {"channel_id": self.channel, "text": "The route planner is slow again this morning. " * 5}
        sent = self.workspace.call("ada", "POST", "/v1/messages", body)
        self.workspace.call("ada", "GET", f"/v1/messages/{sent['id']}")

    def page(self) -> None:
        after = self.random.randrange(self.head)
        self.workspace.call("ada", "GET", f"/v1/messages?channel_id={self.channel}&after={after}&limit=50")

    def usage(self) -> tuple[int, int]:
        """Nanoseconds of CPU, and bytes passed to write calls."""
        process = Path(f"/proc/{self.pid}")
        time = sum(int(file.read_text().split()[0]) for file in process.glob("task/*/schedstat"))
        counters = dict(line.split(": ") for line in (process / "io").read_text().splitlines())
        return time, int(counters["wchar"])

    def cost(self, action: Callable[["Side"], None], count: int) -> tuple[float, float]:
        """Milliseconds and kilobytes for one action."""
        before = self.usage()
        for _ in range(count):
            action(self)
        after = self.usage()
        return (after[0] - before[0]) / count / 1e6, (after[1] - before[1]) / count / 1e3


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--messages", type=int, default=20_000)
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--requests", type=int, default=200)
    options = parser.parse_args()
    with Cluster(1, [*OPTIONS, "--feature-versions", "1-4"]) as without, Cluster(1, OPTIONS) as checked:
        sides = Side(without, options.messages), Side(checked, options.messages)
        for name, action in (("A page of 50 messages", Side.page), ("A send, read back", Side.send)):
            rounds = [[side.cost(action, options.requests) for side in sides] for _ in range(options.rounds)]
            ratios = sorted(new[0] / old[0] for old, new in rounds)
            cpu, written = (
                [statistics.median(each[side][figure] for each in rounds) for side in (0, 1)] for figure in (0, 1)
            )
            print(
                f"{name}: CPU {cpu[0]:.2f} ms without, {cpu[1]:.2f} ms with; ratio {statistics.median(ratios):.3f} "
                f"({ratios[0]:.2f} to {ratios[-1]:.2f}); written {written[0]:.1f} kB and {written[1]:.1f} kB"
            )


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""How reading grows with what is kept: three nodes, the sample workspace with 400 people and 1,000 channels.

  million.py [--counts 10000,100000,1000000] [--shards 32] [--requests 400] [--json FILE]

For each count a fresh cluster is filled with a year of history (sample/README.md); then one client, one request at a
time over one kept connection, asks one node: pages of 50 at random places of random channels, the newest 20 that have a
frequent, a rarer and a rare word, a page of 200 joined channels. At last that node is stopped with SIGTERM and started
again. Times are the client's, in milliseconds: Python and loopback are in them (a request that the node answers from
nothing, /health, is timed too, to be compared). `at_node` is the node's own figure: the bound of its histogram of
requests, in milliseconds, that 99 of 100 stay below; the bounds are 1, 2 and 5 times powers of ten."""
import argparse
import http.client
import itertools
import json
import random
import re
import sys
import time
import urllib.parse
from collections import Counter
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent), str(HERE.parent / "Tests" / "System")]

from roostkit.lived_in import lived_in  # noqa: E402
from roostkit.nodes import Cluster  # noqa: E402
from sample.history import history  # noqa: E402

PEOPLE, CHANNELS, DAYS = 400, 1000, 365


def words(plan):
    """Eight words each: the most frequent ones, those of middle rank, and ticket numbers, which few messages share."""
    entries = itertools.chain.from_iterable(itertools.islice(history(plan, each), 500) for each in plan.all_channels[:25])
    text = " ".join(entry.message.text for entry in entries if not entry.message.is_deleted)
    ranked = [word for word, _ in Counter(re.findall(r"\b[a-z]{3,}\b", text)).most_common()]
    return {"frequent": ranked[:8], "rarer": ranked[len(ranked) // 2:][:8], "rare": re.findall(r"HAR-(\d+)", text)[:8]}


class Client:
    def __init__(self, node, token):
        self.connection = http.client.HTTPConnection("127.0.0.1", node.http_port, timeout=60)
        self.headers = {"Authorization": f"Bearer {token}"}

    def get(self, path, **parameters):
        if parameters:
            path += "?" + urllib.parse.urlencode(parameters)
        began = time.perf_counter()
        self.connection.request("GET", path, headers=self.headers)
        answer = self.connection.getresponse()
        body = answer.read()
        took = (time.perf_counter() - began) * 1000
        if answer.status != 200:
            sys.exit(f"GET {path}: {answer.status} {body[:300]}")
        return took, json.loads(body) if body.startswith(b"{") else None


def figures(times):
    times = sorted(times)
    return {"p50": times[len(times) // 2], "p99": times[min(len(times) - 1, len(times) * 99 // 100)], "max": times[-1]}


def spread(client):
    """How many requests the node has answered within each bound of its histogram, in seconds."""
    client.connection.request("GET", "/metrics", headers=client.headers)
    answer = client.connection.getresponse()
    text = answer.read().decode()
    rows = re.findall(r'^roost_http_request_seconds_bucket\{le="([^"]+)"\} (\d+)$', text, re.M)
    if answer.status != 200 or not rows:
        sys.exit(f"GET /metrics: {answer.status} {text[:300]}")
    return {float(bound): int(count) for bound, count in rows}


def at_node(before, after):
    count = after[float("inf")] - before[float("inf")]
    return next(bound * 1000 for bound in sorted(after) if (after[bound] - before[bound]) * 100 >= count * 99)


def searched(client, requests, words):
    """Searches for each of the words in turn."""
    times, found = [], 0
    before = spread(client)
    for i in range(requests):
        took, page = client.get("/v1/search/messages", q=words[i % len(words)], limit=20)
        times.append(took)
        found += len(page["items"])
    return {**figures(times), "found": found / requests, "at_node": at_node(before, spread(client))}


def settle(cluster):
    """Until the nodes have done what filling left behind: index, merges, checkpoints. A minute at most."""
    def used():
        return sum(sum(map(int, Path(f"/proc/{n.process.pid}/stat").read_text().rsplit(")", 1)[1].split()[11:13]))
                   for n in cluster.nodes)
    for _ in range(30):
        before = used()
        time.sleep(2)
        # Hundredths of a second: less than a tenth of one core.
        if used() - before < 20:
            return


def measure(count, shards, requests):
    options = ["--registration", "open", "--rate-limits", "off", "--shards", str(shards), "--log-level", "warning"]
    with Cluster(3, options=options) as cluster:
        cluster.start()
        began = time.monotonic()
        workspace = lived_in(cluster, people=PEOPLE, channels=CHANNELS, messages=count, days=DAYS)
        filled = time.monotonic() - began
        cluster.wait_replicated(workspace.token("ada"))
        node = cluster.nodes[1]
        client = Client(node, workspace.token("ada"))
        channels, cursor = [], None
        while True:
            _, page = client.get("/v1/users/me/channels", limit=200, **({"cursor": cursor} if cursor else {}))
            channels += page["items"]
            cursor = page["next_cursor"]
            if not cursor:
                break
        # A place is an event of the whole history, so busy channels are read more often.
        places = [(channel["id"], random.randint(2, max(channel["seq"], 2)))
                  for channel in random.choices(channels, [each["seq"] for each in channels], k=3 * requests)]
        # The index follows; what is measured is a search beside nothing else.
        behind = time.monotonic()
        while time.monotonic() - behind < 600:
            _, _ = client.get("/health")
            client.connection.request("GET", "/v1/search/messages?q=nothing", headers=client.headers)
            answer = client.connection.getresponse()
            answer.read()
            if answer.status == 200:
                break
            time.sleep(0.5)
        behind = time.monotonic() - behind
        settle(cluster)
        client = Client(node, workspace.token("ada"))
        rows = {"count": count, "filled_s": filled, "index_behind_s": behind}
        rows["health"] = figures([client.get("/health")[0] for _ in range(requests)])

        def pages(**parameters):
            before = spread(client)
            row = figures([
                client.get("/v1/messages", channel_id=channel, before=seq, **parameters)[0]
                for channel, seq in (places.pop() for _ in range(requests))])
            return {**row, "at_node": at_node(before, spread(client))}

        rows["page"] = pages(limit=50)
        rows["page_local"] = pages(limit=50, consistency="local")
        rows["page_of_one"] = pages(limit=1)
        for kind, chosen in words(workspace.plan).items():
            rows[kind] = searched(client, requests // 4, chosen)
        rows["sidebar"] = figures([client.get("/v1/users/me/channels", limit=200)[0] for _ in range(requests // 4)])
        rows["rss_mb"] = node.rss_kb() / 1024
        rows["stop_s"] = node.terminate()
        rows["disk_mb"] = sum(file.stat().st_size for file in (node.data / "shards").rglob("*") if file.is_file()) / 1e6
        began = time.monotonic()
        node.start().wait_ready()
        rows["start_s"] = time.monotonic() - began
        return rows


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--counts", default="10000,100000,1000000")
    parser.add_argument("--shards", type=int, default=32)
    parser.add_argument("--requests", type=int, default=400)
    parser.add_argument("--json", type=Path)
    options = parser.parse_args()
    table = []
    for count in options.counts.split(","):
        table.append(measure(int(count), options.shards, options.requests))
        print(json.dumps(table[-1]), flush=True)
    if options.json:
        options.json.write_text(json.dumps(table, indent=1))
    print("\n| messages | page of 50 p50 / p99 | newest 20, frequent word | rarer | rare | 200 channels p99 | start s | memory MB | SQLite MB |")
    print("| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |")
    for row in table:
        cells = [f"{row['count']:,}"]
        cells += [f"{row[key]['p50']:.1f} / {row[key]['p99']:.1f} (node {row[key]['at_node']:.1f})" for key in ("page", "frequent", "rarer", "rare")]
        cells += [f"{row['sidebar']['p99']:.1f}", f"{row['start_s']:.1f}", f"{row['rss_mb']:.0f}", f"{row['disk_mb']:.0f}"]
        print("| " + " | ".join(cells) + " |")


if __name__ == "__main__":
    main()

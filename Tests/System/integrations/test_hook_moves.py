"""Outgoing webhooks while the nodes that post for them change: one dies, two join, one is drained."""
import subprocess
import time
from collections import Counter

import pytest

from roostkit.hook_load import Arrivals, make
from roostkit.load import Writers, until
from roostkit.nodes import Cluster, binary
from roostkit.receiver import Receiver
from roostkit.rest import login, register
from roostkit.speed import also_timed

pytestmark = [pytest.mark.long, pytest.mark.heavy]

CHANNELS = 24
# From an event to its arrival, in seconds.
PAUSE = 2.0


class Watch:
    """Posts that come while something happens, and the longest time that one of them took."""

    def __init__(self, arrivals):
        self.arrivals = arrivals
        self.longest = {}

    def during(self, name, act, rest=4):
        self.arrivals.collect()
        self.arrivals.delays.clear()
        act()
        time.sleep(rest)
        until(lambda: self.arrivals.collect() or len(self.arrivals.delays) > 50, 30, f"50 deliveries during {name}")
        self.longest[name] = max(self.arrivals.delays)


def active(cluster, person, count):
    """Whether so many nodes are active and every shard has its voters."""
    report = cluster.report(person.token)
    return sum(node["state"] == "active" for node in report["nodes"]) == count and all(
        shard["leader"] and sum(each["role"] == "voter" for each in shard["replicas"]) == 3
        for shard in report["shards"])


def busiest(cluster, person):
    """The node that leads the most shards, and so posts the most."""
    report = cluster.report(person.token)
    [(leader, _)] = Counter(shard["leader"] for shard in report["shards"]).most_common(1)
    address = next(node["address"] for node in report["nodes"] if node["id"] == leader)
    return next(node for node in cluster.nodes if node.peer == address)


@also_timed
def test_deliveries_pause_for_two_seconds_at_most(tmp_path, speed):
    with Receiver() as receiver:
        options = ["--registration", "open", "--rate-limits", "off", "--shards", "16",
                   "--webhook-allow", receiver.allowed]
        with Cluster(3, options) as cluster:
            cluster.start()
            person = register(cluster.nodes[0], "admin")
            cluster.wait_replicated(person.token)
            asked = list(cluster.nodes)
            writers = Writers(person, lambda: list(asked), CHANNELS, pause=0.5)
            hooks = {}
            for channel in writers.channels:
                path, hook = make(person, receiver, "live", channel)
                hooks[path] = channel, hook
            watch = Watch(Arrivals(receiver, hooks))
            token = tmp_path / "token"
            token.write_text(person.token)
            token.chmod(0o600)

            def kill():
                asked.remove(victim := busiest(cluster, person))
                victim.kill()

            def revive():
                [victim] = [node for node in cluster.nodes if node not in asked]
                victim.start().wait_ready()
                asked.append(victim)

            def grow():
                for node in [cluster.add([cluster.nodes[0].peer]).start() for _ in range(2)]:
                    node.wait_ready()
                until(lambda: active(cluster, person, 5), 60, "placement on five nodes")

            def drain():
                drained = busiest(cluster, person)
                asked[:] = [node for node in cluster.nodes if node is not drained]
                subprocess.run(
                    [binary(), "ctl", "drain", drained.peer, "--wait", "--server", asked[0].http,
                     "--token-file", str(token)], check=True, timeout=90, stdout=subprocess.DEVNULL)

            with writers:
                watch.during("nothing", lambda: None)
                watch.during("kill", kill, 8)
                watch.during("return", revive)
                watch.during("growth", grow)
                watch.during("drain", drain)
            person = login(asked[0], "admin")
            told = {channel: [message["text"] for message in person.history(channel)] for channel in writers.channels}
            until(lambda: watch.arrivals.has(told), 30, "the last delivery")
            for path, (channel, _) in hooks.items():
                assert watch.arrivals.texts[path] == told[channel]
            print({name: round(seconds, 2) for name, seconds in watch.longest.items()})
            for name, seconds in watch.longest.items():
                speed.assert_under(seconds, PAUSE, f"a delivery during {name}")

"""Outgoing webhooks under load: nodes die, and receivers are gone, silent, broken, slow or hang up."""
import itertools
import json
import threading
import time

import pytest

from roostkit.hook_load import Arrivals, deliveries, make
from roostkit.load import Writers, until
from roostkit.nodes import Cluster
from roostkit.receiver import Receiver
from roostkit.rest import register

CHANNELS, LIVE, DEAD, MESSAGES = 20, 70, 30, 5_000
KILL_SECONDS = 10
WRITING_SECONDS = 600


@pytest.fixture(scope="module")
def receiver():
    with Receiver() as running:
        yield running


@pytest.fixture(scope="module")
def hooked(receiver):
    options = ["--registration", "open", "--rate-limits", "off", "--webhook-allow", receiver.allowed]
    with Cluster(3, options) as running:
        running.start()
        running.admin = register(running.nodes[0], "admin")
        running.wait_replicated(running.admin.token)
        yield running


class Restless:
    """Kills the nodes in turn and starts each again at once. A context manager: leaving it waits for the last one."""

    def __init__(self, nodes):
        self.nodes, self.down, self.kills, self.error = nodes, None, 0, None
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)

    def up(self):
        return [node for node in self.nodes if node is not self.down]

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._stop.set()
        self._thread.join(90)
        assert self.error is None, self.error

    def _run(self):
        try:
            for node in itertools.cycle(self.nodes):
                if self._stop.wait(KILL_SECONDS):
                    return
                self.down = node
                node.kill()
                node.start().wait_ready()
                self.down = None
                self.kills += 1
        except AssertionError as error:
            self.error = error


def run(cluster, receiver, dead):
    """Returns the 99th percentile of the time from an event to its arrival, in seconds."""
    restless = Restless(cluster.nodes)
    writers = Writers(cluster.admin, restless.up, CHANNELS, pause=0.3)
    hooks = {}
    for number in range(LIVE):
        channel = writers.channels[number % CHANNELS]
        path, hook = make(cluster.admin, receiver, "live", channel)
        hooks[path] = channel, hook
    gone = [make(cluster.admin, receiver, ("silent", "slow", "closed", "failing")[number % 4],
                 writers.channels[number % CHANNELS]) for number in range(dead)]
    arrivals = Arrivals(receiver, hooks)
    with restless, writers:
        end = time.monotonic() + WRITING_SECONDS
        while writers.count < MESSAGES:
            assert time.monotonic() < end, f"{writers.count} of {MESSAGES} messages were taken"
            time.sleep(0.5)
            arrivals.collect()
    told = {channel: [message["text"] for message in cluster.admin.history(channel)] for channel in writers.channels}
    assert sum(map(len, told.values())) >= MESSAGES and restless.kills > 0
    until(lambda: arrivals.has(told), 60, "the last delivery")
    for path, (channel, _) in hooks.items():
        assert arrivals.texts[path] == told[channel]
        assert len(set(arrivals.ids[path].values())) == len(told[channel])
    for hook in [hook for _, hook in [*hooks.values(), *gone]]:
        assert cluster.admin.delete(f"/v1/webhooks/outgoing/{hook['id']}").status_code == 204
    delays = sorted(arrivals.delays)
    middle, high = delays[len(delays) // 2], delays[len(delays) * 99 // 100]
    print(f"{dead} dead: {len(delays)} deliveries, {arrivals.repeats} repeated, {restless.kills} kills, "
          f"p50 {middle * 1000:.0f} ms, p99 {high * 1000:.0f} ms")
    return high


@pytest.mark.long
@pytest.mark.serial
@pytest.mark.release
def test_dead_receivers_do_not_delay_the_others(hooked, receiver):
    usual = run(hooked, receiver, 0)
    assert run(hooked, receiver, DEAD) <= 2 * usual


def test_silent_addresses_do_not_delay_another_on_their_host(hooked, receiver):
    channel = hooked.admin.channel()["id"]
    silent = [make(hooked.admin, receiver, "silent", channel)[1] for _ in range(DEAD)]
    _, live = make(hooked.admin, receiver, "live", channel)
    for number in range(2):
        hooked.admin.say(channel, f"{number}")
    until(lambda: len(deliveries(hooked.admin, live)) == 2, 60, "the second delivery")
    # No silent post has timed out yet, so the live ones have waited for none.
    assert not any(deliveries(hooked.admin, hook) for hook in silent)
    for hook in silent:
        assert hooked.admin.delete(f"/v1/webhooks/outgoing/{hook['id']}").status_code == 204


@pytest.mark.parametrize("kind, count", [("closing", 100), ("slow", 2)])
def test_a_difficult_receiver_gets_each_message_at_the_first_attempt(hooked, receiver, kind, count):
    channel = hooked.admin.channel()["id"]
    _, hook = make(hooked.admin, receiver, kind, channel)
    for number in range(count):
        hooked.admin.say(channel, f"{number}")
    log = until(lambda: len(found := deliveries(hooked.admin, hook)) == count and found, 60, "the last delivery")
    assert [(entry["state"], len(entry["attempts"])) for entry in log] == [("delivered", 1)] * count

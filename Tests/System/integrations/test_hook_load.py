"""Outgoing webhooks under load: nodes die, and receivers are gone, silent, broken, slow or hang up."""
import contextlib
import itertools
import statistics
import threading
import time

import pytest

from roostkit.hook_load import Arrivals, deliveries, make
from roostkit.load import Writers, until
from roostkit.nodes import Cluster
from roostkit.receiver import Receiver
from roostkit.rest import register

CHANNELS, LIVE, DEAD = 20, 70, 30
DEAD_KINDS = ("silent", "slow", "closed", "failing")
# The requests that a node has open for one webhook: HookScheduler.openMax.
OPEN_MAX = 16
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


def run(cluster, receiver, dead, messages, restless=None):
    """Checks that the live webhooks get every message in order. Returns the p50 and p99 of their delays, in seconds."""
    writers = Writers(cluster.admin, restless.up if restless else lambda: cluster.nodes, CHANNELS, pause=0.3)
    hooks = {}
    for number in range(LIVE):
        channel = writers.channels[number % CHANNELS]
        path, hook = make(cluster.admin, receiver, "live", channel)
        hooks[path] = channel, hook
    gone = [make(cluster.admin, receiver, DEAD_KINDS[number % 4], writers.channels[number % CHANNELS])
            for number in range(dead)]
    arrivals = Arrivals(receiver, hooks)
    with restless or contextlib.nullcontext(), writers:
        end = time.monotonic() + WRITING_SECONDS
        while writers.count < messages:
            assert time.monotonic() < end, f"{writers.count} of {messages} messages were taken"
            time.sleep(0.5)
            arrivals.collect()
    told = {channel: [message["text"] for message in cluster.admin.history(channel)] for channel in writers.channels}
    assert sum(map(len, told.values())) >= messages
    until(lambda: arrivals.has(told), 60, "the last delivery")
    for path, (channel, _) in hooks.items():
        assert arrivals.texts[path] == told[channel]
        assert len(set(arrivals.ids[path].values())) == len(told[channel])
    for hook in [hook for _, hook in [*hooks.values(), *gone]]:
        assert cluster.admin.delete(f"/v1/webhooks/outgoing/{hook['id']}").status_code == 204
    delays = sorted(arrivals.delays)
    middle, high = delays[len(delays) // 2], delays[len(delays) * 99 // 100]
    print(f"{dead} dead: {len(delays)} deliveries, {arrivals.repeats} repeated, "
          f"p50 {middle * 1000:.0f} ms, p99 {high * 1000:.0f} ms")
    return middle, high


@pytest.mark.long
@pytest.mark.release
def test_every_message_arrives_in_order_while_nodes_die(hooked, receiver):
    restless = Restless(hooked.nodes)
    run(hooked, receiver, DEAD, 5_000, restless)
    assert restless.kills > 0


@pytest.mark.long
@pytest.mark.release
def test_deliveries_beside_dead_receivers_are_as_fast_as_without(hooked, receiver):
    """No node is killed here, or the p99 would measure restarts. The runs alternate, so noise affects both kinds."""
    runs = {0: [], DEAD: []}
    for dead in [0, DEAD] * 3:
        runs[dead].append(run(hooked, receiver, dead, 1_200))
    (usual_p50, usual_p99), (p50, p99) = (map(statistics.median, zip(*runs[dead])) for dead in (0, DEAD))
    # The margins cover the scheduler's noise. A wait for a dead receiver would take seconds.
    assert p50 <= 2 * usual_p50 + 0.005
    assert p99 <= 2 * usual_p99 + 0.1


@pytest.mark.long
def test_dead_receivers_do_not_delay_the_others(receiver):
    """A live webhook gets its events while the silent ones hold every request that the node may open for them."""
    with Cluster(1, ["--registration", "open", "--rate-limits", "off", "--webhook-allow", receiver.allowed]) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        # More channels than slots: a webhook has one request open for each channel.
        channels = [ada.channel()["id"] for _ in range(OPEN_MAX + 1)]
        kinds = [DEAD_KINDS[number % 4] for number in range(DEAD)]
        for kind in kinds:
            make(ada, receiver, kind, *channels)
        live, _ = make(ada, receiver, "live", *channels)
        held, posts = kinds.count("silent") * OPEN_MAX, []

        def posts_with(text, prefix):
            posts.extend(receiver.take())
            return [post for post in posts if post.path.startswith(prefix) and text in post.body]

        for channel in channels:
            ada.say(channel, "Fills the slots")
        until(lambda: len(posts_with(b"Fills the slots", "silent")) >= held, 60, "every silent request")
        for channel in channels:
            ada.say(channel, "Passes them")
        until(lambda: len(posts_with(b"Passes them", live)) == len(channels), 60, "the last delivery")
        assert [post.held for post in posts_with(b"Passes them", live)] == [held] * len(channels)
        # No silent request has ended and been replaced by another.
        assert len(posts_with(b"Fills the slots", "silent")) == held


@pytest.mark.long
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


@pytest.mark.long
@pytest.mark.parametrize("kind, count", [("closing", 100), ("slow", 2)])
def test_a_difficult_receiver_gets_each_message_at_the_first_attempt(hooked, receiver, kind, count):
    channel = hooked.admin.channel()["id"]
    _, hook = make(hooked.admin, receiver, kind, channel)
    for number in range(count):
        hooked.admin.say(channel, f"{number}")
    log = until(lambda: len(found := deliveries(hooked.admin, hook)) == count and found, 60, "the last delivery")
    assert [(entry["state"], len(entry["attempts"])) for entry in log] == [("delivered", 1)] * count

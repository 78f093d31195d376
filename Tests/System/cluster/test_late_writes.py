"""A deactivation or redaction also holds for writes that were in flight, and for shards that were stopped."""

import contextlib
import itertools
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import pytest
from roostkit import cleartext, erasing
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD, check_problem, login, register
from roostkit.rights import ok
from roostkit.shards import SHARDS, shard_of

pytestmark = [pytest.mark.long, pytest.mark.heavy]

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", str(SHARDS))


class Five:
    """Five nodes, an administrator, and public channels on most shards."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.admin = register(cluster.nodes[0])
        self.channels = [self.admin.channel()["id"] for _ in range(20)]

    def stopped_by(self):
        """For each pair of nodes, the shards that have no majority without it."""
        def settled():
            shards = self.cluster.wait_replicated(self.admin.token)["shards"]
            voters = {s["id"]: {r["node_id"] for r in s["replicas"] if r["role"] == "voter"} for s in shards}
            return all(voters[s["id"]] == set(s["ideal"]) for s in shards) and voters

        voters = until(settled, 120, "the final placement")
        ids = {node: node.ready_line().group(1) for node in self.cluster.nodes}
        return {
            pair: {shard for shard, nodes in voters.items() if {ids[node] for node in pair} <= nodes}
            for pair in itertools.combinations(self.cluster.nodes, 2)
        }

    def newcomer(self):
        """A person, two nodes without which their shard stops but not the directory, and the shards that stop."""
        pairs = self.stopped_by()
        for _ in range(30):
            person = register(self.cluster.nodes[0])
            for pair, stopped in pairs.items():
                if shard_of(person.id) in stopped and not stopped & {0, shard_of(self.admin.id)}:
                    return person, pair, stopped
        raise AssertionError(f"no pair of nodes stops only a person's shard: {list(pairs.values())}")

    @contextlib.contextmanager
    def without(self, pair):
        """Yields a node that is still running."""
        for node in pair:
            node.kill()
        try:
            yield next(node for node in self.cluster.nodes if node not in pair)
        finally:
            for node in pair:
                node.start()
            for node in pair:
                node.wait_ready()
        self.cluster.wait_replicated(self.admin.token)

    def texts(self, channels, node=None):
        admin = self.admin.on(node or self.admin.node)
        return [m["text"] for channel in channels for m in admin.history(channel) if not m["deleted_at"]]

    def deactivate(self, person, policy, node):
        repeat(self.admin.on(node), f"/v1/admin/users/{person.id}/deactivate", {"policy": policy})


def repeat(person, path, body=None):
    """Shards elect their leaders meanwhile."""
    until(lambda: person.post(path, body).is_success, 60, path)


def in_seconds(seconds):
    return datetime.now(UTC) + timedelta(seconds=seconds)


@pytest.fixture(scope="module")
def five():
    with Cluster(5, OPTIONS) as cluster:
        yield Five(cluster.start())


def test_a_redaction_finds_the_channels_that_a_stopped_shard_has_not_heard_of(five):
    person, pair, stopped = five.newcomer()
    served = [channel for channel in five.channels if shard_of(channel) not in stopped]
    reactivate = f"/v1/admin/users/{person.id}/reactivate"
    with five.without(pair) as node:
        for channel in served:
            repeat(person.on(node), f"/v1/channels/{channel}/join")
            repeat(person.on(node), "/v1/messages", {"channel_id": channel, "text": "unheard", "client_id": "one"})
        assert five.texts(served, node).count("unheard") == len(served) > 0
        five.deactivate(person, "redact", node)
        until(lambda: "unheard" not in five.texts(served, node), 60, "the redaction")
        check_problem(five.admin.on(node).post(reactivate), 503, "unavailable")

    repeat(five.admin, reactivate)
    credentials = {"username": person.name, "password": PASSWORD}
    until(lambda: cleartext.post(node.http + "/auth/login", json=credentials).is_success, 60, "signing in")
    back = login(node, person.name)
    for channel in served:
        repeat(back, "/v1/messages", {"channel_id": channel, "text": "back", "client_id": "two"})
    assert five.texts(served).count("back") == len(served)


def test_a_reactivation_brings_back_no_session_of_a_stopped_shard(five):
    person, pair, stopped = five.newcomer()
    reactivate = f"/v1/admin/users/{person.id}/reactivate"
    channel = next(channel for channel in five.channels if shard_of(channel) not in stopped)
    read = f"/v1/channels/{channel}?consistency=local"
    with five.without(pair) as node:
        until(lambda: person.on(node).get(read).is_success, 60, "a read without the person's shard")
        five.deactivate(person, "keep", node)
        until(lambda: person.on(node).get(read).status_code == 401, 30, "the deactivation")
        check_problem(five.admin.on(node).post(reactivate), 503, "unavailable")
        check_problem(person.on(node).get(read), 401, "session_ended")

    repeat(five.admin.on(node), reactivate)
    for each in five.cluster.nodes:
        until(lambda each=each: five.admin.on(each).get(read).is_success, 60, "a node that accepts tokens")
        check_problem(person.on(each).get(read), 401, "session_ended")
    refresh = cleartext.post(node.http + "/auth/refresh", json={"refresh_token": person.grant["refresh_token"]})
    check_problem(refresh, 401, "invalid_refresh_token")
    assert login(node, person.name).get(read).status_code == 200


@pytest.mark.parametrize("how", ["redact", "erase"])
def test_posts_through_a_paused_node_are_refused_or_deleted(five, how):
    paused, node = five.cluster.nodes[4], five.admin.node
    person, channels, text = register(paused), five.channels[:8], f"paused during {how}"
    for channel in channels:
        ok(person.post(f"/v1/channels/{channel}/join"))
    with ThreadPoolExecutor(len(channels)) as pool:
        paused.process.send_signal(signal.SIGSTOP)
        try:
            posts = [pool.submit(person.post, "/v1/messages", {"channel_id": channel, "text": text}, timeout=180)
                     for channel in channels]
            if how == "redact":
                five.deactivate(person, "redact", node)
            else:
                until(lambda: erasing.begin(five.admin, person.id, "delete").is_success, 60, "the erasure")
                erasing.finished(five.admin, person.id)
        finally:
            paused.process.send_signal(signal.SIGCONT)
        statuses = {post.result().status_code for post in posts}
    # After `done` every shard refuses. After a redaction's 204, a shard may still accept what it then deletes.
    assert statuses <= ({202, 401, 403, 503} if how == "redact" else {401, 403, 503})
    five.cluster.wait_replicated(five.admin.token)
    until(lambda: text not in five.texts(channels), 60, "the deletion")


def test_a_stopped_shard_does_not_post_the_scheduled_messages_of_a_deactivated_author(five):
    person, pair, _ = five.newcomer()
    for channel in five.channels:
        ok(person.post(f"/v1/channels/{channel}/join"))
    due = in_seconds(20)
    for channel in five.channels:
        ok(person.post("/v1/scheduled", {"channel_id": channel, "text": "scheduled", "send_at": due.isoformat()}))
    with five.without(pair) as node:
        five.deactivate(person, "keep", node)
        time.sleep(max(0, (due - in_seconds(-3)).total_seconds()))

    # By the time this one is posted, the overdue ones have had their turn.
    marker = {"channel_id": five.channels[0], "text": "marker", "send_at": in_seconds(5).isoformat()}
    ok(five.admin.post("/v1/scheduled", marker))
    until(lambda: "marker" in five.texts(five.channels[:1]), 60, "the marker")
    assert "scheduled" not in five.texts(five.channels)

"""Nodes call each other's PersistenceActor for file chunks and snapshots."""
import os
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from roostkit import cleartext
from roostkit.files import chunks, download, upload
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import register

pytestmark = pytest.mark.heavy
OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


def calls(node):
    """How many calls from other nodes the node's PersistenceActor has accepted."""
    text = cleartext.get(node.http + "/metrics", timeout=5).text
    return int(float(re.search(r'^roost_actor_calls_total\{actor="persistence"\} (\S+)', text, re.M)[1]))


def outgrow_the_log(person, channel):
    """Posts more than a shard keeps in its log, so that a new replica needs a snapshot."""
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda _: person.say(channel, "." * 16_000), range(1_200)))


def test_peers_write_and_read_chunks_through_the_actor():
    with Cluster(3, OPTIONS) as cluster:
        first, *others = cluster.start().nodes
        ada = register(first)
        cluster.wait_replicated(ada.token)
        before = [calls(node) for node in others]
        data = os.urandom(1_200_000)
        file = upload(ada, ada.channel()["id"], "noise.bin", data)
        until(lambda: all(len(chunks(node)) == 3 for node in cluster.nodes), 30, "three copies")
        assert all(calls(node) >= count + 3 for node, count in zip(others, before, strict=True))

        before = calls(first)
        for node in others:
            for path in chunks(node).values():
                path.unlink()
        assert download(ada.on(others[0]), file).content == data
        assert calls(first) >= before + 3


@pytest.mark.long
def test_a_new_node_receives_a_snapshot_through_the_actor():
    with Cluster(1, OPTIONS) as cluster:
        first, = cluster.start().nodes
        ada = register(first)
        outgrow_the_log(ada, ada.channel()["id"])
        second = cluster.add([first.peer]).start()
        second.wait_ready(90)
        until(lambda: metric(second, "roost_snapshots_installed_total") > 0, 90, "a snapshot")
        assert calls(second) > metric(second, "roost_snapshot_received_bytes_total") // (256 << 10) > 0

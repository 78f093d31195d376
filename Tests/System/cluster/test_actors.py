"""The four actors of a node serve calls from other nodes in ordinary use."""
import re

import pytest
from roostkit import cleartext
from roostkit.files import upload
from roostkit.listener import Listener
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.sockets import run


@pytest.fixture(scope="module")
def four():
    """With four nodes and three replicas, every shard has a node that must ask a peer for its events."""
    with Cluster(4, ["--rate-limits", "off", "--shards", "16"]) as cluster:
        cluster.start()
        cluster.admin = register(cluster.nodes[0], "admin")
        # The directory, shard 0, has a replica on every node.
        until(lambda: all(shard["id"] == 0 or len(shard["replicas"]) == 3
                          for shard in cluster.wait_replicated(cluster.admin.token)["shards"]),
              60, "three replicas of each shard")
        yield cluster


def calls(cluster, actor):
    """The remote calls that this actor has accepted, on all nodes together."""
    line = re.compile(rf'^roost_actor_calls_total{{actor="{actor}"}} (\d+)$', re.M)
    found = [line.search(cleartext.get(node.http + "/metrics").text) for node in cluster.nodes]
    assert all(found), f"/metrics counts no calls to the {actor} actor"
    return sum(int(match[1]) for match in found)


def test_routing_actor_takes_commands_for_the_shards_it_leads(four):
    channel = four.admin.channel()
    before = calls(four, "routing")
    for node in four.nodes:
        four.admin.on(node).say(channel["id"], "hello")
    assert calls(four, "routing") > before


def test_connection_actor_feeds_a_node_without_a_replica(four):
    channel = four.admin.channel()
    before = calls(four, "connection")

    async def listen():
        listeners = [await Listener([node], four.admin.token).start() for node in four.nodes]
        message = four.admin.say(channel["id"], "hello")
        for listener in listeners:
            await listener.wait_seq(channel["id"], message["seq"])
            await listener.stop()

    run(listen())
    assert calls(four, "connection") > before


def test_persistence_actor_stores_the_chunks_of_an_upload(four):
    channel = four.admin.channel()
    before = calls(four, "persistence")
    assert upload(four.admin, channel["id"], "notes.txt", b"three copies")["state"] == "clean"
    assert calls(four, "persistence") > before


def test_webhook_actor_reports_its_queues(four):
    # The channel gets no message, so nothing is sent to this URL.
    new = {"url": "https://ci.invalid/", "channel_ids": [four.admin.channel()["id"]]}
    hook = four.admin.post("/v1/webhooks/outgoing", new).json()
    before = calls(four, "webhook")
    until(lambda: four.admin.get(f"/v1/webhooks/outgoing/{hook['id']}").json()["queue"]["complete"])
    assert calls(four, "webhook") > before

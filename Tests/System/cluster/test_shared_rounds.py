"""Read markers share rounds and their notices share packets, and none is lost or overtaken."""

import contextlib
import json
import time

import pytest
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.releases import PREVIOUS, needs_previous
from roostkit.rest import register
from roostkit.rights import ok
from roostkit.sync_sockets import frame, socket_of

pytestmark = pytest.mark.heavy
OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]


def tell(socket, kind, **fields):
    socket.send(json.dumps({"type": kind, "ref": 1, **fields}))


def unread_channel(author, reader, messages):
    channel = author.channel()["id"]
    ok(reader.post(f"/v1/channels/{channel}/join"))
    until(lambda: channel in reader.get("/v1/users/me/channels").text)
    return channel, [author.say(channel, "unread")["seq"] for _ in range(messages)]


def test_markers_from_all_nodes_share_syncs():
    with Cluster(3, OPTIONS) as cluster, contextlib.ExitStack() as stack:
        ada, ben = (register(node) for node in cluster.start().nodes[:2])
        cluster.wait_replicated(ada.token)
        channel, seqs = unread_channel(ada, ben, 60)
        sockets = [stack.enter_context(socket_of(ben, node)) for node in cluster.nodes]
        before = metric(ada.node, "roost_log_syncs_total")
        for seq in seqs:
            tell(sockets[seq % 3], "read", channel_id=channel, seq=seq)
            time.sleep(0.015)
        markers = [frame(sockets[seq % 3], "ok")["read_seq"] for seq in seqs]
        assert metric(ada.node, "roost_log_syncs_total") - before < len(seqs) / 2
        assert max(markers) == seqs[-1]
        for node in cluster.nodes:
            node.kill()
        cluster.start()
        counts = until(lambda: ben.put(f"/v1/channels/{channel}/read", {"seq": 0}).raise_for_status().json())
        assert (counts["read_seq"], counts["unread"]) == (seqs[-1], 0)


@pytest.mark.long
@pytest.mark.parametrize("old", [0, pytest.param(2, marks=needs_previous), pytest.param(3, marks=needs_previous)])
def test_every_node_gets_every_marker_and_presence(old):
    """Of five nodes, two have no replica of a shard and get its notices from a peer."""
    with Cluster(5, OPTIONS) as cluster, contextlib.ExitStack() as stack:
        for node in cluster.nodes if old else []:
            node.program = PREVIOUS
        ada, ben = (register(node) for node in cluster.start().nodes[:2])
        for node in cluster.nodes[old:] if old else []:
            cluster.wait_replicated(ada.token)
            node.terminate()
            node.program = None
            node.start().wait_ready()
        cluster.wait_leaders_settled(ada.token)
        channels = [unread_channel(ada, ben, 5) for _ in range(8)]
        devices = [stack.enter_context(socket_of(ben, node)) for node in cluster.nodes]
        for place, node in enumerate(cluster.nodes):
            with socket_of(ben, node) as reader:
                for channel, seqs in channels:
                    tell(reader, "read", channel_id=channel, seq=seqs[place])
                expected = {(channel, seqs[place], 4 - place) for channel, seqs in channels}
                for socket, kind in [(reader, "ok"), *((device, "read.updated") for device in devices)]:
                    frames = [frame(socket, kind) for _ in channels]
                    assert {(each["channel_id"], each["read_seq"], each["unread"]) for each in frames} == expected

        def watch(device):
            tell(device, "presence.watch", user_ids=[ada.id], channel_ids=[])
            return frame(device, "ok")["items"][0]["status"]

        def everybody_sees(status):
            for device in devices:
                until(lambda device=device: frame(device, "presence.changed")["status"] == status)
                assert watch(device) == status

        assert [watch(device) for device in devices] == ["offline"] * 5
        for node in cluster.nodes:
            with socket_of(ada, node):
                everybody_sees("online")
            everybody_sees("offline")


@pytest.mark.long
def test_a_marker_does_not_hide_the_message_that_takes_it_along():
    with Cluster(5, OPTIONS) as cluster:
        ada, ben = (register(node) for node in cluster.start().nodes[:2])
        cluster.wait_leaders_settled(ada.token)
        channel, [seq] = unread_channel(ada, ben, 1)
        for node in cluster.nodes:
            with socket_of(ben, node) as socket:
                for _ in range(15):
                    tell(socket, "read", channel_id=channel, seq=seq)
                    time.sleep(0.03)
                    seq, unread, kinds = ada.say(channel, "unread")["seq"], 1, []
                    while not {"ok", "message.created"} <= set(kinds):
                        received = json.loads(socket.recv(20))
                        kinds.append(received["type"])
                        unread = received.get("unread", unread + (received["type"] == "message.created"))
                    assert unread >= 1, kinds


@pytest.mark.long
def test_a_typing_note_does_not_wait_behind_its_message(ada, ben):
    # If the reader's node led the shard, the post itself would take the note along.
    channels = [unread_channel(ada, ben, 0)[0] for _ in range(20)]
    first = []
    with socket_of(ben, ben.node) as reader:
        for channel in channels:
            with socket_of(ada, ada.node) as typist:
                tell(typist, "typing.start", channel_id=channel)
                frame(typist, "ok")
                ada.say(channel, "typed")
                kinds = []
                while len(kinds) < 2:
                    kinds += {json.loads(reader.recv(20))["type"]} & {"typing", "message.created"}
            first.append(kinds[0])
    # The two take different connections, so the order is likely and not guaranteed.
    assert first.count("typing") >= 15

"""SIGTERM ends a node with status 0, whatever its peers do."""
import signal

import pytest

from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register

pytestmark = pytest.mark.heavy

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


def stop_together(nodes):
    for node in nodes:
        node.process.send_signal(signal.SIGTERM)
    for node in nodes:
        assert node.process.wait(30) == 0, node.tail()
        assert "Leadership transfer timed out" not in node.tail(200)


@pytest.mark.long
def test_nodes_stop_together_and_without_a_majority():
    with Cluster(3, OPTIONS) as cluster:
        cluster.start()
        first = cluster.nodes[0]
        ada = register(first)
        cluster.wait_replicated(ada.token)
        channel = ada.channel()["id"]
        ada.say(channel, "kept")
        stop_together(cluster.nodes)
        # Alone, each of the reads with which a node checks its files after a start waits for a majority in vain.
        first.start()
        until(lambda: "peer.failure" in first.tail(200).rpartition("--- start")[2], 30, "the start")
        stop_together([first])
        cluster.start()
        assert [message["text"] for message in ada.history(channel)] == ["kept"]
        stop_together(cluster.nodes)


@pytest.mark.long
def test_a_node_stops_while_its_peers_are_frozen():
    with Cluster(3, OPTIONS) as cluster:
        cluster.start()
        first, *others = cluster.nodes
        cluster.wait_replicated(register(first).token)
        for node in others:
            node.process.send_signal(signal.SIGSTOP)
        first.terminate(30)
        assert first.process.returncode == 0, first.tail()

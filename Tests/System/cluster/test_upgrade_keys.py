"""Rotation and a second cluster key wait for `finalize`, and then keep what was signed at data version 4."""
import signal

import pytest
from roostkit.archives import roost
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.releases import at_data_version
from roostkit.rest import check_problem, refresh, register
from roostkit.rights import create_bot, ok

pytestmark = pytest.mark.long


def test_keys_are_replaced_only_after_finalize():
    with Cluster(3, ("--registration", "open", "--rate-limits", "off", "--shards", "16")) as cluster:
        for node in cluster.nodes:
            node.program = at_data_version(4)
        first = cluster.start().nodes[0]
        ada = register(first, "ada")
        cluster.wait_replicated(ada.token)
        bot, one_key = create_bot(ada), cluster.key_file.read_text()

        def upgrade(node):
            node.terminate()
            node.program = None
            node.start().wait_ready()

        def add_key():
            cluster.key_file.write_text(one_key + roost("key", "new").stdout)
            first.process.send_signal(signal.SIGHUP)

        def key_counts():
            return sorted(len(node["cluster_keys"]) for node in ok(ada.get("/v1/cluster"))["nodes"])

        upgrade(first)
        check_problem(ada.post("/v1/cluster/keys/rotate"), 409, "unsupported_version")
        add_key()
        until(lambda: "a second cluster key requires" in first.tail(200), 30, "the refusal")
        assert key_counts() == [0, 0, 1]
        cluster.key_file.write_text(one_key)

        for node in cluster.others(first):
            upgrade(node)
        until(lambda: ada.post("/v1/cluster/upgrade/finalize").is_success, 60, "finalize")
        until(lambda: ada.post("/v1/cluster/keys/rotate").is_success, 30, "the rotation")
        add_key()
        until(lambda: key_counts() == [1, 1, 2], 30, "the second key")
        for holder in ada, bot:
            ok(holder.get("/v1/users/me"))
        ok(refresh(first, ada.grant["refresh_token"]))

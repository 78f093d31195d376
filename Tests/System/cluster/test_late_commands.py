"""A command that waits in a paused relay, and arrives after its answer and after the opposite command."""
import os
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from roostkit import cleartext
from roostkit.hosts import separate_hosts
from roostkit.load import until
from roostkit.rest import register

pytestmark = [pytest.mark.heavy, pytest.mark.long]


def relayed(node):
    lines = cleartext.get(node.http + "/metrics", timeout=10).text.splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith("roost_peers_relayed "))


def test_a_promotion_in_a_paused_relay_does_not_undo_the_demotion():
    with separate_hosts(5, ("--registration", "open", "--rate-limits", "off", "--shards", "16")) as cluster:
        ada = register(cluster.start().nodes[0])
        ben = register(cluster.nodes[0])
        cluster.wait_replicated(ada.token)
        cluster.wait_leaders_settled(ada.token)
        directory = cluster.report(ada.token)["shards"][0]
        nodes = {node.ready_line().group(1): node for node in cluster.nodes}
        leader = nodes[directory["leader"]]
        voters = {replica["node_id"] for replica in directory["replicas"] if replica["role"] == "voter"}
        far = next(node for id, node in nodes.items() if id not in voters)

        def set_role(node, role):
            return ada.on(node).put(f"/v1/admin/users/{ben.id}/role", {"role": role}).status_code

        def role():
            return ada.on(leader).get(f"/v1/users/{ben.id}").json()["role"]

        cluster.network.cut(leader.name, far.name, "drop")
        answered = 0
        # The node does not say which relay it uses, so each is paused in turn.
        for relay in (node for node in cluster.nodes if node not in (leader, far)):
            until(lambda: relayed(far) >= 1 and set_role(far, "member") == 200, 60, "a way through a relay")
            os.kill(relay.pid, signal.SIGSTOP)
            try:
                with ThreadPoolExecutor(4) as pool:
                    statuses = list(pool.map(lambda _: set_role(far, "admin"), range(4)))
                # A promotion with an unknown outcome may arrive late, but not after a later command of its node.
                until(lambda: set_role(far, "member") == 200, 60, "the demotion")
            finally:
                os.kill(relay.pid, signal.SIGCONT)
            answered += statuses.count(200)
            # The relay has passed on what it held by the time it has caught up.
            cluster.wait_replicated(ada.token, node=relay)
            until(lambda relay=relay: ada.on(relay).get("/v1/users/me").status_code == 200, 60, "the relay")
            ada.on(relay).channel()
            assert role() == "member"
        assert answered > 0

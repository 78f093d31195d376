"""A node with more reads than it can serve refuses some, says why, and loses nothing."""

from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from roostkit import cleartext
from roostkit.bots import make, slack
from roostkit.flood import Flood, keep_to_one_core
from roostkit.inbox import joined
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster, free_ports
from roostkit.operating import ctl
from roostkit.rest import register
from roostkit.rights import ok

pytestmark = [pytest.mark.heavy, pytest.mark.long]


def test_an_overload_is_reported_with_its_cause_and_ends_by_itself():
    monitoring = f"127.0.0.1:{free_ports(1)[0]}"
    options = ["--registration", "open", "--rate-limits", "off", "--metrics-listen", monitoring]
    with Cluster(1, options) as cluster, ThreadPoolExecutor() as threads:
        node, probe = cluster.nodes[0], SimpleNamespace(http=f"http://{monitoring}")
        keep_to_one_core(node)
        ada, ben = register(node, "ada"), register(node, "ben")
        room, aside = ben.channel()["id"], ada.channel()["id"]
        for number in range(200):
            ben.say(room, f"A secret with the number {number}")
        flood, said = Flood(node, f"/v1/messages?channel_id={room}&limit=200", [ben.token]), []

        def warnings():
            ok(cleartext.get(f"{probe.http}/ready"))
            said.append(ada.say(aside, "Still here")["id"])
            return ok(ada.get("/v1/cluster"))["warnings"]

        flooding = threads.submit(flood.offer, 5 * flood.capacity(80), 25)
        [warning] = until(warnings, 25, "the warning")
        check = ctl(cluster, ada, "status", "--check")
        assert metric(probe, "roost_overloaded") == 1
        flooding.result()

        assert warning["code"] == "overloaded" and "seconds: GET /v1/messages (" in warning["message"]
        assert check.returncode == 1 and f"not healthy: {node.peer} is overloaded" in check.stderr
        assert flood.outcomes["ok"] and flood.outcomes.most_common()[0][0] == "overloaded", flood.outcomes
        assert "disconnected" not in flood.outcomes
        until(lambda: not warnings(), 60, "the end of the warning")
        assert [message["id"] for message in ada.history(aside)] == said
        log, metrics = node.tail(500), cleartext.get(f"{probe.http}/metrics").text
        [line] = [line for line in log.splitlines() if "The node is overloaded" in line]
        assert ben.id in line and "The node is no longer overloaded" in log
        assert metric(probe, 'roost_route_requests_total{route="GET /v1/messages"}') >= flood.outcomes.total()
        assert metric(probe, "roost_shard_slowdowns_total") == 0
        assert ben.id not in metrics and room not in metrics + line and "A secret" not in log


def test_senders_that_never_retry_lose_no_reply_while_their_shard_refuses_reads():
    with Cluster(1, ["--registration", "open", "--rate-limits", "off"]) as cluster, ThreadPoolExecutor() as threads:
        node = cluster.nodes[0]
        keep_to_one_core(node)
        ada, ben = register(node, "ada"), register(node, "ben")
        room, bot = joined(ada, ben), slack(make(ada))
        hook = ada.post("/v1/webhooks/incoming", {"channel_id": room, "name": "Tool"}).json()["url"]
        root, *_ = (ada.say(room, f"@ben {number}")["id"] for number in range(500))
        # Counting reads many rows and writes little JSON, so it is the shard that refuses.
        flood, sent = Flood(node, "/v1/notifications?limit=1", [ben.token]), 0
        flooding = threads.submit(flood.offer, 4 * flood.capacity(80), 15)
        while not flooding.done():
            assert bot.chat_postMessage(channel=room, text="From a bot", thread_ts=root)["ok"]
            assert cleartext.post(hook, json={"text": "From a hook", "thread_ts": root}, timeout=60).text == "ok"
            sent += 2
        flooding.result()
        assert metric(node, "roost_reads_refused_total") > 0 and "disconnected" not in flood.outcomes
        assert ok(ada.get(f"/v1/messages/{root}"))["reply_count"] == sent


def test_a_sender_is_deactivated_by_a_request_with_a_json_header_and_no_body(alone):
    ada, ben = register(alone, "ada"), register(alone, "ben")
    headers = {"Authorization": f"Bearer {ada.token}", "Content-Type": "application/json"}
    response = cleartext.post(f"{alone.http}/v1/admin/users/{ben.id}/deactivate", headers=headers, timeout=30)
    assert response.status_code == 204
    until(lambda: ben.get("/v1/users/me").status_code == 401, 10, "the end of his session")

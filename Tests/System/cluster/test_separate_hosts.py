"""Five nodes with their own network namespaces and host names."""

import pytest

from roostkit.hosts import separate_hosts
from roostkit.load import until
from roostkit.rest import register

pytestmark = pytest.mark.heavy

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


def reaches(node, other, seconds=20):
    url = f"http://{other.host_name}:{other.http_port}/health"
    command = f"curl -s --noproxy '*' -m {seconds} -o /dev/null -w '%{{http_code}}' {url}; true"
    return node.run("sh", "-c", command) == "200"


def test_nodes_find_each_other_by_name_and_a_cut_off_node_catches_up():
    with separate_hosts(5, OPTIONS) as cluster:
        first, second, *_, last = cluster.start().nodes
        admin = register(first, "admin")
        report = cluster.wait_replicated(admin.token)
        assert {node["address"] for node in report["nodes"]} == {f"n{n}.roost.test:7400" for n in range(1, 6)}
        assert last.run("hostname") == "n5.roost.test\n"
        channel = admin.channel()["id"]

        with cluster.cut([last], [first]):
            assert not reaches(last, first, seconds=2)
            assert reaches(last, second) and reaches(second, first)

        def gossip():
            return next(n["gossip"] for n in cluster.report(admin.token)["nodes"] if n["address"] == last.peer)

        with cluster.cut([last], cluster.others(last)):
            until(lambda: gossip() != "alive", 60, "the others to miss the node")
            body = {"channel_id": channel, "text": "during the cut", "client_id": "once"}
            until(lambda: admin.post("/v1/messages", body).status_code == 202, 60, "a write without the node")

        def texts():
            response = admin.on(last).get("/v1/messages", params={"channel_id": channel})
            return response.is_success and [message.get("text") for message in response.json()["items"]]

        until(lambda: gossip() == "alive", 60, "the node to return")
        assert until(texts, 60, "a read on the node").count("during the cut") == 1

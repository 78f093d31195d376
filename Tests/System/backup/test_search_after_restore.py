"""A restored node serves while it builds its search index."""

from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from roostkit import rot
from roostkit.archives import OPTIONS, Archive, take_point
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.releases import at_data_version
from roostkit.rest import Person, check_problem, login, register
from roostkit.rights import add, create_bot, ok
from roostkit.workday import listed

pytestmark = pytest.mark.long

# More than a search waits for.
TEXTS = {f"needle {number}" for number in range(2_100)}
QUERY = "needle in:#haystack"


@pytest.fixture(scope="module")
def old(tmp_path_factory: pytest.TempPathFactory) -> SimpleNamespace:
    """An archive of data version 5, with all messages in one channel."""
    archive = Archive(tmp_path_factory.mktemp("search"))
    with archive.cluster(1) as cluster:
        cluster.nodes[0].program = at_data_version(5)
        ada = register(cluster.start().nodes[0], "ada")
        room, bot = ada.channel("haystack")["id"], create_bot(ada)
        add(ada, room, bot)
        erased = ada.say(room, "needle to delete")["id"]

        def post(part: int) -> None:
            # A client that threads share may close a connection that one of them reads.
            own = ada.on(ada.node)
            for text in sorted(TEXTS)[part::8]:
                own.say(room, text)

        with ThreadPoolExecutor(8) as pool:
            list(pool.map(post, range(8)))
        take_point(ada)
    return SimpleNamespace(archive=archive, room=room, bot=bot, erased=erased)


def found(person: Person) -> set[str]:
    until(lambda: person.get("/v1/search/messages", params={"q": QUERY}).is_success, 120, "the search index")
    return {hit["message"]["text"] for hit in listed(person, "/v1/search/messages", q=QUERY)}


def indexes_behind(admin: Person) -> int:
    return sum(
        replica["index_behind"] for shard in ok(admin.get("/v1/cluster"))["shards"] for replica in shard["replicas"]
    )


def test_a_restored_node_serves_while_search_says_that_it_is_behind(old: SimpleNamespace) -> None:
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.nodes[0]
        old.archive.restore(node)
        node.environment["ROOST_FAILPOINTS"] = "search.index.before=sleep:120000"
        try:
            node.start().wait_ready()
        except AssertionError as error:
            if "no chaos control" in str(error):
                pytest.skip("this build has no failpoints")
            raise
        ada = login(node, "ada")
        assert TEXTS < {message["text"] for message in ada.history(old.room)}
        ada.say(old.room, "needle after the restore")
        ok(ada.delete(f"/v1/messages/{old.erased}"))

        check_problem(ada.get("/v1/search/messages", params={"q": QUERY}), 503, "search_behind")
        call = {"name": "search_messages", "arguments": {"query": QUERY}}
        bot = Person(node, {"access_token": old.bot.token})
        result = ok(bot.post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}))["result"]
        assert result["isError"] and "catching up" in result["content"][0]["text"]
        assert metric(node, "roost_search_lag_rows") >= len(TEXTS)
        assert indexes_behind(ada) == 1
        assert "search indexes behind 1" in rot.ctl(ada, "status").stdout

        node.kill()
        del node.environment["ROOST_FAILPOINTS"]
        ada = login(node.start().wait_ready(), "ada")
        until(lambda: metric(node, "roost_search_lag_rows") == 0, 120, "the index, without a search")
        assert found(ada) == TEXTS | {"needle after the restore"}
        assert indexes_behind(ada) == 0


def test_the_previous_release_builds_the_index_of_a_restored_node(old: SimpleNamespace) -> None:
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.nodes[0]
        old.archive.restore(node)
        node.program = at_data_version(5)
        assert found(login(node.start().wait_ready(), "ada")) == TEXTS | {"needle to delete"}

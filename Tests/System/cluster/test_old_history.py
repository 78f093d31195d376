"""Old messages stay on disk. A start loads none of them, and they behave as recent ones do."""

import pytest
from roostkit import rot
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import login, register
from roostkit.rights import ok
from roostkit.sample_import import START, send

pytestmark = pytest.mark.heavy

OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
FETCHED = "roost_history_pages_fetched_total"
# With their reactions these fill more than two pages of 1,024 events.
MESSAGES = 1200


def fill(ada, ben):
    """Ada wrote roots with a reaction each, and Ben one reply."""
    room = send(ada, "channels", key="old", name="old", type="public", created_at=START)["id"]
    messages = [
        {"at": START + number, "user_id": ada.id, "text": f"old {number}",
         "reactions": [{"emoji": "🎉", "user_ids": [ben.id]}]}
        for number in range(1, MESSAGES + 1)
    ] + [{"at": START + MESSAGES + 1, "user_id": ben.id, "text": "late", "root": {"at": START + 1}}]
    for start in range(0, len(messages), 200):
        send(ada, f"channels/{room}/messages", messages=messages[start:start + 200])
    send(ada, f"channels/{room}/members", members=[{"user_id": ada.id}, {"user_id": ben.id}])
    send(ada, f"channels/{room}/finish")
    ids = [message["id"] for message in ada.history(room)]
    return room, ids


def stored_file(node):
    """Waits until the channel's first two pages have their summaries."""
    def find():
        files = (node.data / "shards").glob("*.sqlite")
        return next((file for file in files if len(rot.query(file, "SELECT id FROM page_summary")) >= 2), None)
    return until(find, 60, "the summaries")


def restart(node):
    node.terminate()
    node.start().wait_ready()


def unread(person, room):
    return next(item["unread"] for item in ok(person.get("/v1/users/me/channels"))["items"] if item["id"] == room)


def change_and_check(ada, ben, room, ids):
    first, middle = ids[0], ids[MESSAGES // 2]
    ok(ada.put(f"/v1/messages/{first}/reactions/🎉"))
    ok(ada.patch(f"/v1/messages/{middle}", {"text": "edited"}))
    ok(ben.put(f"/v1/messages/{middle}/pin"))
    assert ben.post(f"/v1/threads/{first}/replies", {"text": "again"}).status_code == 202
    assert ada.delete(f"/v1/messages/{ids[1]}").status_code == 204
    check(ada, ben, room, ids)


def check(ada, ben, room, ids):
    root, middle = (ok(ben.get(f"/v1/messages/{ids[place]}")) for place in (0, MESSAGES // 2))
    assert (root["reactions"][0]["count"], root["reply_count"]) == (2, 2)
    assert middle["text"] == "edited" and middle["pinned_at"]
    threads = ok(ada.get("/v1/threads"))
    assert [(thread["root"]["id"], thread["unread"]) for thread in threads["items"]] == [(ids[0], 1)]
    assert ben.put(f"/v1/messages/{ids[1]}/reactions/🎉").status_code == 404


def test_old_messages_are_fetched_when_somebody_changes_them():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        ada, ben = register(node, "ada"), register(node, "ben")
        room, ids = fill(ada, ben)
        stored_file(node)
        restart(node)
        assert unread(ben, room) == 0
        assert metric(node, FETCHED) == 0
        change_and_check(ada, ben, room, ids)
        assert 2 <= metric(node, FETCHED) <= 3
        node.kill()
        node.start().wait_ready()
        check(ada, ben, room, ids)
        assert metric(node, "roost_shard_damage_total") == 0


@pytest.mark.long
def test_a_single_node_rebuilds_a_stored_page_that_a_command_finds_damaged():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        ada, ben = register(node, "ada"), register(node, "ben")
        room, ids = fill(ada, ben)
        file = stored_file(node)
        node.terminate()
        rot.flip_in(file, "page_marks")
        node.start().wait_ready()
        for message in ids[2], ids[MESSAGES // 2], ids[-2]:
            path = f"/v1/messages/{message}/reactions/👍"
            until(lambda path=path: ada.put(path).status_code == 200, 60, "the reaction")
        assert metric(node, "roost_shard_damage_total") == 1
        change_and_check(ada, ben, room, ids)


@pytest.mark.long
def test_replicas_agree_and_one_that_cannot_read_a_page_gets_a_snapshot():
    with Cluster(3, OPTIONS) as cluster:
        nodes = cluster.start().nodes
        ada, ben = register(nodes[0], "ada"), register(nodes[0], "ben")
        cluster.wait_replicated(ada.token)
        room, ids = fill(ada, ben)
        files = [stored_file(node) for node in nodes]
        restart(nodes[1])
        nodes[2].terminate()
        rot.flip_in(files[2], "page_marks")
        nodes[2].start().wait_ready()
        cluster.wait_replicated(ada.token)
        change_and_check(ada, ben, room, ids)
        until(lambda: metric(nodes[2], "roost_projections_rebuilt_total") == 1, 60, "a new file")
        assert rot.scrub(login(nodes[0], "ada"))["ok"] == 17
        for node in nodes:
            check(ada.on(node), ben.on(node), room, ids)

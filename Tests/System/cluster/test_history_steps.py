"""Work on much of a channel's old history goes in steps. `PageBudgetTests` bounds the pages of each."""

import pytest
from roostkit import rot
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.rights import ok
from roostkit.sample_import import START, send

pytestmark = [pytest.mark.heavy, pytest.mark.long]

OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
# More than the 16 pages of one step. Each batch is about a page.
BATCHES = 20
BATCH = 1000
FOLLOWS = "SELECT key FROM record WHERE kind = 38"


def fill(ada, ben):
    """Ben follows one thread in each page, and has replied to each at the end."""
    room = send(ada, "channels", key="old", name="old", type="public", created_at=START)["id"]
    for start in range(0, BATCHES * BATCH, BATCH):
        messages = [{"at": START + start + number, "user_id": ada.id, "text": "old"} for number in range(1, BATCH + 1)]
        send(ada, f"channels/{room}/messages", messages=messages)
    # One command cannot take all of these, because their roots are in too many pages.
    replies = [
        {"at": START + BATCHES * BATCH + 1 + page, "user_id": ben.id, "text": "late",
         "root": {"at": START + page * BATCH + 1}}
        for page in range(BATCHES)
    ]
    assert send(ada, f"channels/{room}/messages", messages=replies)["imported"] == BATCHES
    send(ada, f"channels/{room}/members", members=[{"user_id": ben.id}])
    send(ada, f"channels/{room}/finish")
    roots = [message["id"] for message in ben.history(room) if message["text"] == "old"][::BATCH]
    for root in roots:
        ok(ben.put(f"/v1/threads/{root}/follow"))
    return room, roots


def file_with_follows(node):
    files = (node.data / "shards").glob("*.sqlite")
    return next((file for file in files if len(rot.query(file, FOLLOWS)) == BATCHES), None)


def followed(person):
    return [thread["root"]["id"] for thread in ok(person.get("/v1/threads"))["items"]]


def test_the_follows_of_a_member_who_left_end_at_once_and_are_deleted_despite_a_crash():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        ada, ben = register(node, "ada"), register(node, "ben")
        room, roots = fill(ada, ben)
        assert len(roots) == BATCHES and followed(ben)
        file = until(lambda: file_with_follows(node), 120, "the follows in the shard's file")
        node.terminate()
        node.start().wait_ready()

        ok(ben.post(f"/v1/channels/{room}/leave"))
        ok(ben.post(f"/v1/channels/{room}/join"))
        ok(ben.put(f"/v1/threads/{roots[-1]}/follow"))
        assert followed(ben) == roots[-1:]
        node.kill()
        node.start().wait_ready()
        until(lambda: len(rot.query(file, FOLLOWS)) == 1, 120, "the deletion of the old follows")
        assert followed(ben) == roots[-1:]

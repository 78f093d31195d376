"""What is unread, and what ends it: channels, threads, the inbox, reactions and drafts, as a client sees them."""
from urllib.parse import quote

import pytest

from roostkit.inbox import counts, notifications, read, reply
from roostkit.load import until
from roostkit.rest import check_problem


def wait_for_entries(person, count):
    """Entries come from the channel's shard, and a post's response waits only briefly for them."""
    until(lambda: len(notifications(person, person.node)["items"]) >= count, what=f"{count} entries of the inbox")


@pytest.mark.parametrize("how", ["message", "reply", "reply to a call"])
def test_writing_is_not_reading(ada, ben, room, how):
    root = ada.say(room, "old")
    read(ben, root)
    call = ada.say(room, f"@{ben.name} urgent")
    ada.say(room, "@channel lunch")
    ada.say(room, "one")
    reply(ada, root, f"@{ben.name} in the thread")
    wait_for_entries(ben, 3)
    if how == "message":
        ben.say(room, "yes")
    else:
        reply(ben, root if how == "reply" else call, "yes")
    assert counts(ben, room) == (3, 2)
    assert notifications(ben, ben.node)["unread"] == 3


@pytest.mark.parametrize("text, kind", [("@{} look", "mention"), ("@channel look", "mention"), ("hello", "direct")])
@pytest.mark.parametrize("end", ["read", "delete"])
def test_an_entry_of_the_inbox_ends_with_its_message(cluster, ada, ben, room, text, kind, end):
    if kind == "direct":
        room = ada.post("/v1/dms", {"user_ids": [ben.id]}).json()["id"]
    first, second = (ada.say(room, text.format(ben.name)) for _ in range(2))
    wait_for_entries(ben, 2)
    assert notifications(ben, cluster.nodes[1])["unread"] == 2
    read(ben, first) if end == "read" else ada.delete(f"/v1/messages/{first['id']}")
    for node in cluster.nodes:
        inbox = notifications(ben, node)
        assert (inbox["unread"], [(i["type"], i["read"]) for i in inbox["items"]]) == (1, [(kind, False), (kind, True)])
        assert [i["message_id"] for i in notifications(ben, node, unread="true")["items"]] == [second["id"]]
    assert ben.put("/v1/notifications/read", {"ids": ["ntf_99"]}).json() == {"unread": 1}


def test_a_reply_is_read_with_its_thread(cluster, ada, ben, room):
    root = ada.say(room, "root")
    answer = reply(ada, root, f"@{ben.name} here")
    wait_for_entries(ben, 1)
    read(ben, answer)
    assert notifications(ben, cluster.nodes[1])["unread"] == 1
    assert ben.put(f"/v1/threads/{root['id']}/read", {"seq": answer["seq"]}).json()["unread"] == 0
    assert notifications(ben, cluster.nodes[2])["unread"] == 0


@pytest.mark.parametrize("spellings", [
    ["👍", "+1"], ["thumbsup", "👍\ufe0f"], ["❤", ":heart:"], ["👋🏽", "wave::skin-tone-4"], ["1\u20e3", "1️⃣"]])
def test_all_spellings_are_one_reaction(ada, ben, room, spellings):
    path = f"/v1/messages/{ada.say(room, 'vote')['id']}/reactions"
    for person, spelling in zip((ada, ben), spellings):
        assert person.put(f"{path}/{quote(spelling)}").status_code == 200
        assert person.put(f"{path}/{quote(spellings[0])}").status_code == 200
    assert [g["user_ids"] for g in ada.get(path).json()["items"]] == [[ada.id, ben.id]]
    for person, spelling in zip((ben, ada), spellings):
        assert person.delete(f"{path}/{quote(spelling)}").status_code == 204
    assert ada.get(path).json()["items"] == []


def test_names_of_everybody_are_listed_and_not_given_away(ada):
    names = {name: entry["emoji"] for entry in ada.get("/v1/emoji").json()["standard"] for name in entry["names"]}
    assert names["+1"] == names["thumbsup"] == "👍"
    check_problem(ada.post("/v1/emoji", {"name": "thumbsup", "alias": "👎"}), 409, "name_taken")


@pytest.mark.parametrize("emptied", ["", "  \n", "\u3000"])
@pytest.mark.parametrize("in_thread", [True, False])
def test_a_blank_draft_is_gone(ada, ben, room, emptied, in_thread):
    root = ada.say(room, "root")
    path = f"/v1/users/me/drafts/{room}" + (f"?thread_id={root['id']}" if in_thread else "")
    assert ben.put(path, {"text": "half"}).status_code == 200
    ada.delete(f"/v1/messages/{root['id']}")
    assert len(ben.get("/v1/users/me/drafts").json()["items"]) == 1
    answer = ben.put(path, {"text": emptied})
    assert (answer.status_code, answer.json()["text"]) == (200, "")
    assert ben.get("/v1/users/me/drafts").json()["items"] == []


def test_a_draft_in_a_channel_out_of_sight_is_not_listed(ada, ben, room):
    assert ben.put(f"/v1/users/me/drafts/{room}", {"text": "half"}).status_code == 200
    ada.patch(f"/v1/channels/{room}", {"type": "private"})
    assert ada.delete(f"/v1/channels/{room}/members/{ben.id}").status_code == 204
    assert ben.get("/v1/users/me/drafts").json()["items"] == []
    assert ada.put(f"/v1/channels/{room}/members/{ben.id}", {}).status_code < 300
    assert [d["text"] for d in ben.get("/v1/users/me/drafts").json()["items"]] == ["half"]

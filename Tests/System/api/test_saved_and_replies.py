"""Saved messages, replies that are also sent to the channel, thread pages and previews, through the API."""
import pytest
from roostkit.nodes import Cluster
from roostkit.rest import register

pytestmark = pytest.mark.neighbours


def shared_room(owner, other, kind="public"):
    room = owner.channel(kind=kind)["id"]
    assert owner.put(f"/v1/channels/{room}/members/{other.id}").status_code == 200
    return room


def reply(person, root, text, **fields):
    return person.post(f"/v1/threads/{root['id']}/replies", {"text": text, **fields})


def wrong_fields(answer):
    assert answer.status_code == 422, answer.text
    return [error["field"] for error in answer.json()["errors"]]


def test_saved_messages_are_paged_and_read_with_the_present_rights(ada, ben):
    room = shared_room(ada, ben, "private")
    ids = [ada.say(room, text)["id"] for text in ("a", "b", "c")]
    for each in (*ids, ids[0]):
        assert ben.put(f"/v1/saved/{each}").status_code == 204
    ada.patch(f"/v1/messages/{ids[2]}", {"text": "c, edited"})
    ada.delete(f"/v1/messages/{ids[1]}")
    first = ben.get("/v1/saved", params={"limit": 2}).json()
    rest = ben.get("/v1/saved", params={"limit": 2, "cursor": first["next_cursor"]}).json()
    texts = [item["message"] and item["message"]["text"] for item in first["items"] + rest["items"]]
    assert (texts, rest["next_cursor"]) == (["c, edited", None, "a"], None)
    assert ada.get("/v1/saved").json()["items"] == []
    assert wrong_fields(ada.get("/v1/saved", params={"cursor": first["next_cursor"]})) == ["cursor"]
    assert ben.put(f"/v1/saved/{ids[1]}").status_code == 404

    ada.delete(f"/v1/channels/{room}/members/{ben.id}")
    assert [item["message"] for item in ben.get("/v1/saved").json()["items"]] == [None] * 3
    assert [ben.delete(f"/v1/saved/{ids[0]}").status_code for _ in range(2)] == [204, 204]
    assert ben.put(f"/v1/saved/{ids[0]}").status_code == 404
    assert ben.get("/v1/saved-ids").json() == {"message_ids": [ids[2], ids[1]]}


def test_a_reply_in_the_channel_and_saved_messages_survive_changes_and_a_restart():
    with Cluster(1) as running:
        running.start()
        [node] = running.nodes
        ada, ben = register(node), register(node)
        room = shared_room(ada, ben)
        root = ada.say(room, "root")
        reply(ada, root, "only in the thread")
        kept, gone = (reply(ada, root, text, also_in_channel=True).json() for text in ("kept", "gone"))
        assert ada.patch(f"/v1/messages/{kept['id']}", {"text": "edited"}).json()["also_in_channel"] is True
        ada.delete(f"/v1/messages/{gone['id']}")
        ben.put(f"/v1/saved/{kept['id']}")

        def check():
            items = ben.get("/v1/messages", params={"channel_id": room, "replies": "false"}).json()["items"]
            assert [(each.get("text"), each["thread_id"], each.get("also_in_channel")) for each in items] == [
                ("root", None, None), ("edited", root["id"], True), (None, root["id"], True)]
            assert items[0]["reply_count"] == 2
            assert ben.put(f"/v1/channels/{room}/read", {"seq": 0}).json()["unread"] == 2
            assert ben.get("/v1/saved-ids").json()["message_ids"] == [kept["id"]]

        check()
        node.terminate()
        node.start()
        node.wait_ready(60)
        check()


def test_only_a_reply_can_also_be_in_the_channel(ada):
    room = ada.channel()["id"]
    root = ada.say(room, "root")
    top_level = {"channel_id": room, "text": "x", "also_in_channel": True}
    assert wrong_fields(ada.post("/v1/messages", top_level)) == ["also_in_channel"]
    assert wrong_fields(reply(ada, root, "x", also_in_channel="yes")) == ["also_in_channel"]
    assert reply(ada, root, "x", client_id="once").status_code == 202
    assert reply(ada, root, "x", client_id="once", also_in_channel=True).json()["code"] == "idempotency_key_reused"


def test_a_thread_is_paged_in_both_directions(ada):
    root = ada.say(ada.channel()["id"], "root")
    seqs = [reply(ada, root, "x").json()["seq"] for _ in range(5)]
    path = f"/v1/threads/{root['id']}"

    def page(**position):
        body = ada.get(path, params={"limit": 2, **position}).json()
        return [each["seq"] for each in body["items"]], body["has_more"]

    assert page(before=2**53) == (seqs[3:], True)
    assert page(before=seqs[2]) == (seqs[:2], False)
    assert page(after=seqs[0]) == (seqs[1:3], True)
    assert page(after=seqs[2]) == (seqs[3:], False)
    assert wrong_fields(ada.get(path, params={"before": 9, "after": 1})) == ["before"]


def test_a_preview_is_parsed_like_the_message_and_shows_a_guest_no_strangers(ada, ben, person):
    room = shared_room(ada, ben)
    body = {"channel_id": room, "text": f"**hello** @{ben.name}"}
    preview = ada.post("/v1/markdown", body).json()
    assert ada.history(room) == []
    assert preview["parsed"] == ada.say(room, body["text"])["parsed"] and preview["parsed"]["mentions"] == [ben.id]
    assert person("guest").post("/v1/markdown", body).json()["parsed"]["mentions"] == []
    assert wrong_fields(ada.post("/v1/markdown", {**body, "text": "x" * 16385})) == ["text"]

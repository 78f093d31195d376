"""What people write: whom it reaches, and whom it does not."""
import json
from datetime import datetime, timedelta, timezone

import pytest

from roostkit.rest import check_problem, register
from roostkit.sockets import connect, frame, run, signed_in
from roostkit.timing import ahead, assert_within

pytestmark = pytest.mark.neighbours


@pytest.mark.parametrize("text", ["({})", "done...{}, look", "thanks -{}", "{}-san", "{}.please look", "谢谢{}看看", "{}님"])
def test_a_name_reaches_its_person_on_every_node(cluster, ada, ben, room, text):
    name = "@" + ben.name
    for node in cluster.nodes:
        parsed = ada.on(node).say(room, text.format(name))["parsed"]
        assert parsed["mentions"] == [ben.id]
        [entity] = parsed["entities"]
        assert (entity["offset"], entity["length"]) == (text.index("{"), len(name))


def test_the_longest_name_is_meant_on_every_node_at_once(cluster, ada, ben, room):
    longer = register(cluster.nodes[2], ben.name + ".x")
    assert longer.post(f"/v1/channels/{room}/join").status_code == 204
    for node in cluster.nodes:
        assert ada.on(node).say(room, f"@{longer.name}.please, @{ben.name}.y")["parsed"]["mentions"] == [longer.id, ben.id]


@pytest.mark.parametrize("text", ["> {} please review\nDone.", "`{}`", "```\n{}", "x{}.example", "~~~\n{}\n~~~ no\n"])
def test_quotes_code_and_addresses_call_nobody(ada, ben, room, text):
    for name in ("@" + ben.name, "@channel"):
        parsed = ada.say(room, text.format(name))["parsed"]
        assert parsed["mentions"] == [] and not parsed["mentions_channel"]


def test_the_sender_is_told_who_is_not_in_the_channel(cluster, ada, ben, person):
    room = ada.channel()["id"]
    carl = person()
    text = f"@{ben.name} @{carl.name} @{ada.name} @nobody-here @{ben.name}"
    for node in cluster.nodes:
        sent = ada.on(node).say(room, text)
        assert sent["not_in_channel"] == [ben.id, carl.id] and sent["parsed"]["mentions"] == [ada.id]
    assert "not_in_channel" not in ada.get(f"/v1/messages/{sent['id']}").json()
    assert "not_in_channel" not in ada.say(room, f"@{ada.name} `@{ben.name}`")
    reply = ada.post(f"/v1/threads/{sent['id']}/replies", {"text": f"and @{carl.name}?"})
    assert reply.status_code == 202 and reply.json()["not_in_channel"] == [carl.id]
    edited = ada.patch(f"/v1/messages/{sent['id']}", {"text": f"@{ben.name}"})
    assert edited.status_code == 200 and edited.json()["not_in_channel"] == [ben.id]

    async def check():
        async with connect(cluster.nodes[1]) as socket:
            await signed_in(socket, ada.token)
            for request in ({"type": "send", "channel_id": room, "text": f"@{ben.name}"},
                            {"type": "edit", "message_id": sent["id"], "text": f"hi @{ben.name}"}):
                await socket.send(json.dumps(request | {"ref": 1}))
                assert (await frame(socket, "ok"))["message"]["not_in_channel"] == [ben.id]
            await socket.send(json.dumps({"type": "send", "channel_id": room, "text": "hi", "ref": 2}))
            assert "not_in_channel" not in (await frame(socket, "ok"))["message"]
    run(check())


def test_a_guest_is_told_only_of_people_whom_it_may_know(cluster, ada, ben, person):
    room, other, guest = ada.channel()["id"], ada.channel()["id"], person("guest")
    for channel in (room, other):
        assert ada.put(f"/v1/channels/{channel}/members/{guest.id}").status_code in (200, 204)
    assert ben.post(f"/v1/channels/{other}/join").status_code == 204
    text = f"@{person().name} @{ben.name}"
    assert guest.say(room, text)["not_in_channel"] == [ben.id]

    async def check():
        async with connect(cluster.nodes[0]) as socket:
            await signed_in(socket, guest.token)
            await socket.send(json.dumps({"type": "send", "channel_id": room, "text": text, "ref": 1}))
            assert (await frame(socket, "ok"))["message"]["not_in_channel"] == [ben.id]
    run(check())


@pytest.mark.parametrize("text", [" ", "\n\t", "\u200b", "\u3000\u2800\ufeff"])
def test_a_blank_message_is_refused_and_the_refusal_says_so(cluster, ada, room, text):
    def check(answer):
        check_problem(answer, 422, "invalid")
        [error] = answer.json()["errors"]
        assert (error["field"], error["code"]) == ("text", "blank") and "blank" in error["detail"]

    root = ada.say(room, "root")["id"]
    later = (datetime.now(timezone.utc) + timedelta(hours=1)).isoformat()
    check(ada.post("/v1/messages", {"channel_id": room, "text": text}))
    check(ada.post(f"/v1/threads/{root}/replies", {"text": text}))
    check(ada.patch(f"/v1/messages/{root}", {"text": text}))
    check(ada.post("/v1/scheduled", {"channel_id": room, "text": text, "send_at": later}))
    # What is being written may be.
    assert ada.put(f"/v1/users/me/drafts/{room}", {"text": text}).status_code == 200

    async def socket():
        async with connect(cluster.nodes[0]) as socket:
            await signed_in(socket, ada.token)
            for request in ({"type": "send", "channel_id": room}, {"type": "edit", "message_id": root}):
                await socket.send(json.dumps(request | {"text": text, "ref": 1}))
                answer = await frame(socket, "error")
                assert answer["code"] == "invalid" and answer["errors"][0]["code"] == "blank"
    run(socket())


def test_a_scheduled_message_reaches_whom_it_names(ada, ben, room, soon):
    text = f"good morning @{ben.name}"
    answer = soon(lambda seconds: ada.post("/v1/scheduled", dict(channel_id=room, text=text, send_at=ahead(seconds))))
    assert answer.status_code == 201, answer.text

    def sent():
        return [m for m in ada.history(room) if m["text"] == text]

    assert_within(30, sent, "the scheduled message is posted")
    assert sent()[0]["parsed"]["mentions"] == [ben.id]

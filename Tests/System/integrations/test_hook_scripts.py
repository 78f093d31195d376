"""Webhooks and Slack's methods as scripts and tools call them: mentions, odd bodies, direct messages and forms."""
import os

import pytest

from roostkit import cleartext
from roostkit.bots import make, refused, slack
from roostkit.load import until
from roostkit.rest import register, unique
from roostkit.sockets import connect, frame, run, signed_in


@pytest.fixture(scope="module")
def owner(cluster):
    return register(cluster.nodes[0], unique("owner"))


@pytest.fixture(scope="module")
def member(cluster):
    return register(cluster.nodes[0], unique("member"))


@pytest.fixture(scope="module")
def bot(owner):
    return make(owner)


@pytest.fixture
def room(owner, member):
    channel = owner.channel()["id"]
    assert owner.put(f"/v1/channels/{channel}/members/{member.id}").status_code == 200
    return channel


@pytest.fixture
def send(owner, room):
    """Posts to a new webhook and returns the message."""
    token = owner.post("/v1/webhooks/incoming", {"channel_id": room, "name": "Tool"}).json()["token"]

    def post(path="/api/v1/hooks.incoming", **request):
        answer = cleartext.post(f"{owner.node.http}{path}/{token}", timeout=30, **request)
        assert (answer.status_code, answer.text) == (200, "ok"), answer.headers.get("roost-hook-error")
        return max(owner.history(room), key=lambda message: message["seq"])
    return post


def replies(person, root):
    return person.get(f"/v1/threads/{root}").json()["items"]


def test_a_webhook_mentions_only_whom_it_means(owner, member, send):
    for reference in (member.id, member.name):
        message = send(json={"text": f"<@{reference}> look, thanks to @{owner.name}"})
        assert message["text"] == f"@{member.name} look, thanks to @{owner.name}"
        assert message["parsed"]["mentions"] == [member.id]
    until(lambda: message["id"] in member.get("/v1/notifications").text, 20)
    for path, more in (("/api/v1/hooks.incoming", {"link_names": 1}), ("/hooks", {})):
        parsed = send(path, json={"text": f"@channel @{member.name}", **more})["parsed"]
        assert parsed["mentions"] == [member.id] and parsed["mentions_channel"]
    assert send(json={"text": f"`<@{member.id}>` <@U0123|{member.name}>"})["parsed"]["mentions"] == []


def test_a_webhook_mentions_a_user_group(admin, member, send):
    handle = unique("oncall")
    group = admin.post("/v1/groups", {"handle": handle, "name": handle, "user_ids": [member.id]})
    assert group.status_code == 201, group.text
    message = send(json={"text": f"<!subteam^{handle}> db1 is down"})
    assert message["text"] == f"@{handle} db1 is down"
    until(lambda: message["id"] in member.get("/v1/notifications").text, 20)


def test_bodies_of_scripts(send):
    for request in (
        {"content": '{"text": "Sicherung\nläuft"}'.encode("latin-1")},
        {"content": '{"text": "Sicherung\r\nläuft"}'.encode("utf-16")},
        {"data": {"payload": '{"text": "Sicherung\nläuft"}'}},
        {"files": {"payload": (None, '{"text": "Sicherung\\nläuft"}')}},
        {"data": {"text": "Sicherung\nläuft"}},
    ):
        assert send(**request)["text"] == "Sicherung\nläuft"


def test_mattermosts_url_keeps_markdown(send):
    text = "#### Results\n*All* [green](https://ci.example/7)"
    assert send("/hooks", json={"text": text})["text"] == text


def test_a_long_text_continues_in_its_thread_once(owner, room, send):
    lines = [f"line {number} of the log" for number in range(2000)]
    for _ in range(2):
        send(json={"text": "\n".join(lines)}, headers={"idempotency-key": "k" * 128})
    [root] = [message for message in owner.history(room) if not message["thread_id"]]
    posted = "\n".join(message["text"] for message in [root, *replies(owner, root["id"])]).splitlines()
    assert [line for line in posted if line.startswith("line")] == lines


def test_a_long_update_is_shortened(room, bot):
    posted = slack(bot).chat_postMessage(channel=room, text="Deploying")
    updated = slack(bot).chat_update(channel=room, ts=posted["ts"], text="word " * 5_000)
    assert updated["text"].endswith("word\n\n_Shortened: the text was too long_")


def test_a_mention_does_not_reach_outside_a_private_channel(owner, member, room):
    private = owner.channel(kind="private")["id"]
    # The second post shows that the first one's notification would have come.
    for channel, text in ((private, "secret"), (room, "open")):
        url = owner.post("/v1/webhooks/incoming", {"channel_id": channel, "name": "Tool"}).json()["url"]
        assert cleartext.post(url, json={"text": f"<@{member.id}> <!channel> {text}"}, timeout=30).text == "ok"
    until(lambda: room in member.get("/v1/notifications").text, 20)
    assert private not in member.get("/v1/notifications").text


def test_a_reply_as_thread_means_its_thread(owner, room, bot, send):
    root = owner.say(room, "Deploying")["id"]
    reply = slack(bot).chat_postMessage(channel=room, text="one", thread_ts=root)["ts"]
    assert slack(bot).chat_postMessage(channel=room, text="two", thread_ts=reply, reply_broadcast=True)["ok"]
    send(json={"text": "three", "thread_ts": reply})
    assert [(each["text"], "also_in_channel" in each) for each in replies(owner, root)] == [
        ("one", False), ("two", True), ("three", False)]


def test_messages_say_when_a_bot_wrote_them(owner, room, bot, send):
    async def check():
        async with connect(owner.node) as socket:
            await signed_in(socket, owner.token)
            owner.say(room, "person")
            slack(bot).chat_postMessage(channel=room, text="bot")
            send(json={"text": "webhook"})
            return [(await frame(socket, "message.created", 20))["message"] for _ in range(3)]
    for messages in (run(check()), owner.history(room)):
        assert {each["text"]: each.get("is_bot") for each in messages} == {"person": None, "bot": True, "webhook": True}


def test_a_user_as_channel_is_a_direct_message(member, bot):
    client = slack(bot)
    first = client.chat_postMessage(channel=member.id, text="one")
    assert client.chat_postMessage(channel=f"@{member.name}", text="two")["channel"] == first["channel"]
    assert client.chat_update(channel=member.id, ts=first["ts"], text=f"<@{member.id}>")["ok"]
    assert member.post("/v1/dms", {"user_ids": [bot.id]}).json()["id"] == first["channel"]
    assert {each["text"]: each["parsed"]["mentions"] for each in member.history(first["channel"])} == {
        f"@{member.name}": [member.id], "two": []}
    for nobody in ("@" + unique("nobody"), "usr_" + "0" * 26):
        assert refused(client.chat_postMessage, channel=nobody, text="a") == "channel_not_found"


def test_arguments_in_the_query(owner, room, bot):
    query = {"channel": room, "text": "hello"}
    # A link checker's HEAD posts nothing.
    cleartext.request("HEAD", f"{bot.node.http}/api/chat.postMessage", params=query | {"token": bot.token}, timeout=30)
    posted = bot.get("/api/chat.postMessage", params=query).json()
    assert [message["text"] for message in owner.history(room)] == ["hello"]
    assert bot.post("/api/chat.delete", params={"channel": room, "ts": posted["ts"]}).json()["ok"]
    assert refused(slack(bot).api_call, api_method="calls.add") == "unknown_method"


def test_a_file_is_uploaded_as_a_multipart_form(owner, room, bot):
    content = os.urandom(1_200_000)
    begun = bot.get("/api/files.getUploadURLExternal", params={"filename": "cpu.bin", "length": len(content)}).json()

    def upload(data):
        return cleartext.post(begun["upload_url"], files={"filename": ("cpu.bin", data)}, timeout=60,
                              headers={"authorization": f"Bearer {bot.token}"})
    for wrong in (content[:-1], content + b"x"):
        answer = upload(wrong)
        assert answer.status_code == 400 and "declared 1200000 bytes" in answer.text
    assert upload(content).status_code == 200
    [file] = slack(bot).files_completeUploadExternal(files=[{"id": begun["file_id"]}], channel_id=room)["files"]
    until(lambda: owner.get(f"/v1/files/{file['id']}").json()["state"] == "clean", 30)
    url = owner.get(f"/v1/files/{file['id']}/download").headers["location"]
    assert cleartext.get(url, timeout=30).content == content

"""Bots as programs use them: their tokens on every node, Slack's own client, and the example of the documentation."""
import os
import re
import subprocess
import sys
import time
from pathlib import Path

import pytest
import websockets
from slack_sdk import WebClient
from slack_sdk.models.attachments import Attachment

from roostkit import cleartext
from roostkit.bots import make, refused, slack
from roostkit.load import until
from roostkit.rest import Person, check_problem, unique
from roostkit.sockets import ask, closed_code, connect, run, signed_in
from roostkit.speed import also_timed

PAGE = Path(__file__).parents[3] / "docs" / "api" / "bots.md"


def test_a_bot_is_marked_wherever_people_are_listed(cluster, owner):
    bot = make(owner, display_name="Builds")
    mark = {"is_bot": True, "owner_id": owner.id}
    for node in cluster.nodes:
        there = owner.on(node)
        # A node's own copy of the directory may be a moment old.
        until(lambda: mark.items() <= there.get(f"/v1/users/{bot.id}").json().items(), 30)
        assert mark.items() <= there.get("/v1/users", params={"ids": bot.id}).json()["items"][0].items()
        [found] = there.get("/v1/users", params={"query": bot.name}).json()["items"]
        assert mark.items() <= found.items() and found["display_name"] == "Builds"
        assert "is_bot" not in there.get("/v1/users/me").json()
        assert bot.on(node).get("/v1/users/me").json()["is_bot"]


@also_timed
def test_a_token_is_good_at_once_and_ends_within_a_second_everywhere(cluster, owner, speed):
    old = make(owner)
    assert [old.on(node).get("/v1/users/me").status_code for node in cluster.nodes] == [200] * 3

    async def check():
        sockets = [await connect(node).__aenter__() for node in cluster.nodes]
        for socket in sockets:
            await signed_in(socket, old.token)
        renewed = owner.on(cluster.nodes[1]).post(f"/v1/bots/{old.id}/token").json()
        began = time.monotonic()
        new = Person(old.node, {"user": renewed["user"], "access_token": renewed["token"]})
        assert [new.on(node).get("/v1/users/me").status_code for node in cluster.nodes] == [200] * 3
        assert [await closed_code(socket, speed.deadline(5)) for socket in sockets] == [4403] * 3
        speed.assert_under(time.monotonic() - began, 2.5)
        for node in cluster.nodes:
            check_problem(old.on(node).get("/v1/users/me"), 401, "session_ended")
        return new
    new = run(check())
    assert owner.on(cluster.nodes[2]).delete(f"/v1/bots/{new.id}").status_code == 204
    until(lambda: all(new.on(node).get("/v1/users/me").status_code == 401 for node in cluster.nodes),
          speed.deadline(1))
    assert owner.get("/v1/bots").json()["items"] == []


def test_a_repeated_creation_makes_one_bot(cluster, owner):
    new = {"username": unique("once")}
    made = [owner.on(node).post("/v1/bots", new, headers={"Idempotency-Key": "a"}).json() for node in cluster.nodes]
    assert made[0]["token"] == made[1]["token"] == made[2]["token"]
    assert [item["user"]["id"] for item in owner.get("/v1/bots").json()["items"]] == [made[0]["user"]["id"]]


def test_scopes_hold_over_rest_and_the_socket(cluster, owner):
    channel = owner.channel()["id"]
    reader, writer = make(owner, scopes=["read"]), make(owner, scopes=["write"])
    message = {"channel_id": channel, "text": "a"}
    check_problem(reader.post("/v1/messages", message), 403, "forbidden")
    check_problem(writer.get("/v1/users/me"), 403, "forbidden")
    room = {"name": unique("room"), "type": "public"}
    check_problem(make(owner).post("/v1/channels", room), 403, "forbidden")
    assert make(owner, scopes=["manage"]).post("/v1/channels", room).status_code == 201

    async def check():
        async with connect(cluster.nodes[1]) as socket:
            await signed_in(socket, reader.token)
            answer = await ask(socket, type="send", **message)
            assert answer["code"] == "forbidden" and "write" in answer["detail"]
        async with connect(cluster.nodes[1]) as socket:
            await socket.send('{"type":"auth","token":"%s"}' % writer.token)
            assert "read" in await socket.recv()
            with pytest.raises(websockets.ConnectionClosed):
                await socket.recv()
    run(check())


def test_slacks_client_posts_changes_and_deletes(cluster, owner):
    room, bot = owner.channel(), make(owner)
    who = slack(bot).auth_test()
    assert (who["user_id"], who["user"], who["bot_id"]) == (bot.id, bot.name, bot.id)
    first = slack(bot, cluster.nodes[1]).chat_postMessage(channel=f"#{room['name']}", text="*disk* full @everyone")
    assert first["channel"] == room["id"] and first["message"]["text"] == "**disk** full @everyone"
    reply = slack(bot, cluster.nodes[2]).chat_postMessage(
        channel=room["id"], thread_ts=first["ts"], attachments=[Attachment(text="db1", color="danger")])
    assert slack(bot).chat_update(channel=first["channel"], ts=first["ts"], text="*disk* has room")["ok"]
    [root] = [m for m in owner.history(room["id"]) if m["id"] == first["ts"]]
    assert root["text"] == "**disk** has room" and root["user_id"] == bot.id and root["parsed"]["mentions"] == []
    assert owner.get(f"/v1/threads/{first['ts']}").json()["items"][0]["text"] == "🔴 db1"
    assert slack(bot).chat_delete(channel=room["name"], ts=reply["ts"])["ts"] == reply["ts"]
    assert owner.get(f"/v1/messages/{reply['ts']}").json()["deleted_at"]


def test_slacks_client_gets_slacks_words(cluster, owner):
    room, hidden, bot = owner.channel(), owner.channel(kind="private"), make(owner)
    client = slack(bot)
    said = owner.say(room["id"], "mine")["id"]
    for channel in (hidden["id"], hidden["name"], "#" + unique("none"), "", "chn_1"):
        assert refused(client.chat_postMessage, channel=channel, text="a") == "channel_not_found"
        assert refused(client.chat_update, channel=channel, ts=said, text="a") == "message_not_found"
    assert refused(client.chat_postMessage, channel=room["id"], text=" ") == "no_text"
    assert refused(client.chat_postMessage, channel=room["id"], text="a", thread_ts="1700000000.000001") == "channel_not_found"
    assert client.chat_postMessage(channel=room["id"], text="a")["ok"]
    assert refused(client.chat_update, channel=room["id"], ts=said, text="a") == "cant_update_message"
    assert refused(client.chat_delete, channel=room["id"], ts=said) == "cant_delete_message"
    assert refused(WebClient(token="xoxb-1", base_url=client.base_url).auth_test) == "invalid_auth"
    assert refused(slack(make(owner, scopes=["read"])).chat_postMessage, channel=room["id"], text="a") == "missing_scope"
    assert owner.post(f"/v1/channels/{room['id']}/archive").status_code == 204
    assert refused(client.chat_postMessage, channel=room["id"], text="a") == "is_archived"


def test_the_title_of_a_file_is_a_line_of_its_message(owner):
    client, room = slack(make(owner)), owner.channel()["id"]
    client.files_upload_v2(channel=room, content="a", title="Weekly sales")
    titles = ["a.csv", "a", f"*Q3*\n<!channel> @{owner.name}"]
    client.files_upload_v2(channel=room, initial_comment="Done",
                           file_uploads=[{"content": "a", "filename": "a.csv", "title": title} for title in titles])
    first, second = owner.history(room)
    assert first["text"] == "Weekly sales"
    assert second["text"].replace("\\", "") == f"Done\n*Q3* <!channel> @{owner.name}" and "\\*Q3" in second["text"]
    assert second["parsed"]["mentions"] == []
    [hit] = owner.get("/v1/search/messages", params={"q": "weekly", "channel_id": room}).json()["items"]
    assert hit["message"]["id"] == first["id"]


def test_slacks_client_sends_files(cluster, owner):
    bot = make(owner)
    log, picture = os.urandom(9_000_000), b"what it said"
    # Several channels, since a file is copied only where its channel is in another shard than the bot's own.
    for node in cluster.nodes:
        room = owner.channel()
        root = owner.say(room["id"], "what happened?")["id"]
        sent = slack(bot, node).files_upload_v2(
            channel=room["id"], thread_ts=root, initial_comment="*db1* is down",
            file_uploads=[{"content": log, "filename": "db1.bin"}, {"content": picture, "filename": "last.txt"}])
        [reply] = owner.get(f"/v1/threads/{root}").json()["items"]
        assert reply["text"] == "**db1** is down" and reply["user_id"] == bot.id
        assert [(f["id"], f["name"], f["size"]) for f in reply["files"]] == [
            (sent["files"][0]["id"], "db1.bin", len(log)), (sent["files"][1]["id"], "last.txt", len(picture))]
        for file, data in zip(reply["files"], (log, picture)):
            until(lambda: owner.get(f"/v1/files/{file['id']}").json()["state"] == "clean", 20)
            url = owner.get(f"/v1/files/{file['id']}/download").headers["location"]
            assert cleartext.get(url, timeout=20).content == data


def test_slacks_client_is_told_why_a_file_is_not_posted(cluster, owner):
    room, hidden, bot, other = owner.channel(), owner.channel(kind="private"), make(owner), make(owner)
    client = slack(bot)
    begun = client.files_getUploadURLExternal(filename="a.txt", length=3)
    files = [{"id": begun["file_id"]}]
    complete = client.files_completeUploadExternal
    assert refused(complete, files=files, channel_id=room["id"]) == "file_not_found"
    assert cleartext.post(begun["upload_url"], content=b"four").status_code == 400
    assert cleartext.post(begun["upload_url"], content=b"abc").status_code == 200
    assert refused(complete, files=files) == "channel_not_found"
    assert refused(complete, files=files, channel_id=hidden["id"]) == "channel_not_found"
    assert refused(complete, files=[], channel_id=room["id"]) == "invalid_arguments"
    assert refused(complete, files=[], channel_id=hidden["id"]) == "invalid_arguments"
    assert refused(slack(other).files_completeUploadExternal, files=files, channel_id=room["id"]) == "file_not_found"
    assert owner.get(f"/v1/files/{begun['file_id']}").status_code == 404
    assert complete(files=files, channel_id=room["id"])["ok"]
    assert refused(complete, files=files, channel_id=room["id"]) == "file_not_found"
    assert refused(client.files_getUploadURLExternal, filename="a.txt", length=-1) == "invalid_arguments"
    assert refused(client.files_getUploadURLExternal, filename="", length=1) == "invalid_arguments"
    assert refused(client.files_getUploadURLExternal, filename="a", length=1 << 40) == "file_upload_size_restricted"


def test_slacks_arguments_come_as_a_form_too(cluster, owner):
    room, bot = owner.channel(), make(owner)
    form = {"token": bot.token, "channel": room["name"], "attachments": '[{"text": "from a script"}]'}
    answer = cleartext.post(f"{cluster.nodes[0].http}/api/chat.postMessage", data=form, timeout=20).json()
    assert answer["ok"] and answer["message"]["text"] == "from a script"
    assert cleartext.post(f"{cluster.nodes[0].http}/api/auth.test", timeout=20).json()["error"] == "not_authed"


def test_the_example_of_the_documentation_answers(cluster, owner, tmp_path):
    """As it stands there, with the address and the token that its first lines ask for."""
    [code] = re.findall(r"```python\n(.*?)```", PAGE.read_text(), re.DOTALL)
    (tmp_path / "bot.py").write_text(code)
    room, bot = owner.channel(), make(owner, "echo")
    assert owner.put(f"/v1/channels/{room['id']}/members/{bot.id}").status_code == 200
    environment = {**os.environ, "ROOST": cluster.nodes[1].http, "TOKEN": bot.token, "no_proxy": "*"}
    process = subprocess.Popen([sys.executable, tmp_path / "bot.py"], env=environment, stdout=subprocess.PIPE, text=True)
    try:
        assert "ready" in process.stdout.readline()
        owner.say(room["id"], "nobody is asked")
        other = slack(make(owner)).chat_postMessage(channel=room["id"], text=f"<@{bot.id}> from another bot")
        asked = owner.say(room["id"], f"@{bot.name} are you there?")
        until(lambda: owner.get(f"/v1/threads/{asked['id']}").json()["items"], 10)
        [reply] = owner.get(f"/v1/threads/{asked['id']}").json()["items"]
        assert reply["user_id"] == bot.id and "are you there?" in reply["text"]
        assert owner.get(f"/v1/threads/{other['ts']}").json()["items"] == []
    finally:
        process.terminate()
        process.wait(10)

"""Events that concern many people: joins of a large channel, an @channel, and many clients that connect at once."""

import asyncio
import json
import re

import pytest
import websockets
from roostkit.browser import Browser
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import login, register, unique
from roostkit.sample_import import START, send
from roostkit.sockets import run


@pytest.fixture(scope="module")
def admin():
    with Cluster(1, ["--registration", "open", "--rate-limits", "off", "--shards", "16"]) as cluster:
        yield register(cluster.start().nodes[0], "boss")


@pytest.fixture(scope="module")
def people(admin):
    return import_people(admin, 60)


def import_people(admin, count):
    ids = []
    for first in range(0, count, 200):
        names = [unique(f"p{number}") for number in range(first, min(first + 200, count))]
        ids += [item["id"] for item in send(admin, "users", users=[{"key": n, "username": n} for n in names])["items"]]
    return ids


@pytest.fixture(scope="module")
def host(admin):
    """Another administrator, who adds and removes people."""
    host = register(admin.node)
    admin.put(f"/v1/admin/users/{host.id}/role", {"role": "admin"}).raise_for_status()
    return login(admin.node, host.name)


def import_channel(admin, members):
    """Returns once the administrator's own shard knows of it."""
    name, members = unique("all"), [admin.id, *members]
    channel = send(admin, "channels", key=name, name=name, type="public", created_at=START)["id"]
    for first in range(0, len(members), 200):
        send(admin, f"channels/{channel}/members", members=[{"user_id": user} for user in members[first : first + 200]])
    send(admin, f"channels/{channel}/finish")
    until(lambda: channel in admin.get("/v1/users/me/channels").text)
    return channel


def add(host, channel, users):
    for user in users:
        host.put(f"/v1/channels/{channel}/members/{user}", {}).raise_for_status()


async def enter(person, **fields):
    socket = await websockets.connect(person.node.ws, proxy=None, open_timeout=60, max_queue=None)
    await socket.send(json.dumps({"type": "auth", "token": person.token, **fields}))
    assert json.loads(await asyncio.wait_for(socket.recv(), 60))["type"] == "ready"
    return socket


async def events(socket, channel, through="message.created"):
    """The channel's frames up to the first of a type. Closes the socket."""
    seen = []
    async with socket:
        while not seen or seen[-1]["type"] != through:
            frame = json.loads(await asyncio.wait_for(socket.recv(), 90))
            if frame.get("channel_id") == channel and "seq" in frame:
                seen.append(frame)
    return seen


def kinds(frames):
    """Without the summaries that a heartbeat may have put before another."""
    types = [frame["type"] for frame in frames]
    return [kind for kind, then in zip(types, [*types[1:], None], strict=True) if not kind == then == "members.changed"]


def test_a_client_that_asks_gets_one_frame_for_many_joins(admin, host, people):
    channel = import_channel(admin, [host.id, *people[:7]])
    start = admin.get(f"/v1/channels/{channel}").json()["seq"]

    async def check():
        plain, brief = await enter(admin), await enter(admin, summarize_members_above=10)
        add(host, channel, people[7:])
        for user in people[:5]:
            host.delete(f"/v1/channels/{channel}/members/{user}").raise_for_status()
        head = admin.say(channel, "Welcome")["seq"]

        every = await events(plain, channel)
        assert [frame["seq"] for frame in every] == list(range(start + 1, head + 1))
        assert kinds(every) == ["member.joined"] * 53 + ["member.left"] * 5 + ["message.created"]

        # Nine members become eleven before the channel counts as large.
        few = await events(brief, channel)
        assert kinds(few) == ["member.joined", "member.joined", "members.changed", "message.created"]
        assert few[-2] == {"type": "members.changed", "channel_id": channel, "seq": head - 1, "member_count": 57}

        resumed = await events(await enter(admin, summarize_members_above=10, resume={channel: start}), channel)
        assert kinds(resumed) == ["members.changed", "message.created"]
        assert resumed[-2] == few[-2]

    run(check())


def test_a_resume_that_ends_with_joins_does_not_wait_for_the_heartbeat(admin, host, people):
    channel = import_channel(admin, [host.id])
    start = admin.get(f"/v1/channels/{channel}").json()["seq"]
    add(host, channel, people[:3])

    async def check():
        socket = await enter(admin, summarize_members_above=0, resume={channel: start})
        # The summary of a live join would stand for the missed ones too, if they were still owed.
        await asyncio.to_thread(add, host, channel, people[3:4])
        [summary] = await events(socket, channel, through="members.changed")
        assert (summary["seq"], summary["member_count"]) == (start + 3, 5)

    run(check())


def test_what_people_do_themselves_is_not_summarized(admin, host, people):
    channel = import_channel(admin, [host.id, *people[:2]])

    async def check():
        socket = await enter(admin, summarize_members_above=0)
        add(host, channel, people[3:6])
        add(admin, channel, [people[6]])
        admin.post(f"/v1/channels/{channel}/leave").raise_for_status()
        seen = await events(socket, channel, through="member.left")
        assert kinds(seen) == ["members.changed", "member.joined", "member.left"]
        assert seen[-3]["member_count"] == 7 and seen[-3]["seq"] + 1 == seen[-2]["seq"]

    run(check())


def test_clients_that_connect_at_once_all_get_in_and_strangers_hold_up_nobody(admin):
    async def answer(token):
        async with websockets.connect(admin.node.ws, proxy=None, open_timeout=60) as socket:
            await socket.send(json.dumps({"type": "auth", "token": token}))
            try:
                return json.loads(await asyncio.wait_for(socket.recv(), 60))["type"]
            except websockets.ConnectionClosed as closed:
                return closed.rcvd.code

    async def check():
        assert await asyncio.gather(*map(answer, [admin.token, "nonsense"] * 40)) == ["ready", 4401] * 40

    run(check())


@pytest.mark.long
def test_a_summary_comes_with_the_heartbeat_in_a_silent_channel(admin, host, people):
    channel = import_channel(admin, [host.id])

    async def check():
        socket = await enter(admin, summarize_members_above=0)
        add(host, channel, people[:1])
        [summary] = await events(socket, channel, through="members.changed")
        assert summary["member_count"] == 3

    run(check())


@pytest.mark.long
def test_paced_notifications_all_arrive_once_and_in_order(admin):
    readers = [register(admin.node) for _ in range(8)]
    channel = import_channel(admin, [reader.id for reader in readers] + import_people(admin, 2400))
    texts = ["@channel one", "@channel two", f"@{readers[0].name} three"]
    sent = [admin.say(channel, text)["id"] for text in texts]

    def notified(reader):
        return [item["message_id"] for item in reversed(reader.get("/v1/notifications").json()["items"])]

    for reader, expected in zip(readers, [sent] + [sent[:2]] * 7, strict=True):
        until(lambda reader=reader, expected=expected: notified(reader) == expected, seconds=120)


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_the_page_asks_for_summaries_and_counts_the_members(admin, host, people):
    channel = import_channel(admin, [host.id, *import_people(admin, 209)])
    record = """
        window.frames_seen = []
        const parse = JSON.parse
        JSON.parse = (text) => { const value = parse(text); frames_seen.push(value?.type); return value }"""
    with Browser(f"{admin.node.http}/#/c/{channel}") as page:
        page.sign_in(admin.name)

        def shows(count):
            return page.execute_script(f"return Boolean(document.querySelector('[aria-label^=\"{count} \"]'))")

        page.until(lambda: shows(211))
        start = admin.get(f"/v1/channels/{channel}").json()["seq"]
        page.execute_script(record + "; performance.clearResourceTimings()")
        add(host, channel, people)
        admin.say(channel, "Welcome")
        page.until(lambda: shows(271))
        # The joins begin new pages of the log, which need no request.
        page.sees("Welcome", ".channel .message")
        requests = page.execute_script("return performance.getEntriesByType('resource').map(({name}) => name)")
        assert all(int(after) < start for after in re.findall(r"/v1/messages\?\S*after=(\d+)", " ".join(requests)))
        seen = page.execute_script("return frames_seen")
        assert "members.changed" in seen and "member.joined" not in seen

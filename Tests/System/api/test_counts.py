"""A `read` with `seq` 0 gives the counts and writes nothing to the log, so an edit costs no entry for each member."""

import asyncio
import contextlib

import pytest
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.sockets import ask, connect, run, signed_in
from roostkit.sockets import frame as next_frame

READS = 20


@pytest.fixture(scope="module")
def people():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        yield register(node, "ada"), register(node, "ben")


def read(person, channel, seq, times=1):
    """The last responses over REST and over the socket."""

    async def over_socket():
        async with connect(person.node) as socket:
            await signed_in(socket, person.token)
            return [await ask(socket, type="read", channel_id=channel, seq=seq) for _ in range(times)][-1]

    frame = run(over_socket())
    del frame["ref"]
    return [person.put(f"/v1/channels/{channel}/read", {"seq": seq}) for _ in range(times)][-1], frame


def test_counts_need_no_log_entry(people):
    ada, ben = people
    room = ada.channel()["id"]
    ben.post(f"/v1/channels/{room}/join")
    ada.say(room, "one")
    ada.say(room, "two, @ben")

    def entries(seq):
        before = metric(ada.node, "roost_raft_entries_applied_total")
        read(ben, room, seq, READS)
        return metric(ada.node, "roost_raft_entries_applied_total") - before

    # The node also writes by itself now and then.
    until(lambda: entries(0) == 0, what="reads without a log entry")
    # Seq 1 is behind the marker too, but takes the way of a command.
    assert entries(1) >= READS
    (counted, frame), (commanded, commanded_frame) = read(ben, room, 0), read(ben, room, 1)
    assert (counted.content, list(frame.items())) == (commanded.content, list(commanded_frame.items()))
    assert (frame["unread"], frame["mentions"]) == (2, 1)


@pytest.mark.parametrize(("kind", "code"), [("public", "forbidden"), ("private", "not_found")])
def test_a_non_member_gets_the_error_of_the_command(people, kind, code):
    ada, ben = people
    room = ada.channel(kind=kind)["id"]
    (counted, frame), (commanded, commanded_frame) = read(ben, room, 0), read(ben, room, 1)
    assert frame == commanded_frame and frame["code"] == code
    for field in ("status", "code", "title", "detail"):
        assert counted.json().get(field) == commanded.json().get(field)
    assert counted.json()["code"] == code


def test_a_change_of_a_message_costs_at_most_twice_the_entries_of_that_message(people):
    """Each member does the most that the web client does after an edit or a deletion: it asks for its counts."""
    ada, ben = people
    members = [ben, *(register(ada.node) for _ in range(4))]
    room = ada.channel()["id"]
    for member in members:
        member.post(f"/v1/channels/{room}/join")

    def applied():
        return metric(ada.node, "roost_raft_entries_applied_total")

    def inbox(member):
        return len(member.get("/v1/notifications").json()["items"])

    async def costs(sockets, first, second):
        """The entries of a message with the first text, of its edit to the second, and of its deletion."""
        found, path = [], None
        for event, text in (("created", first), ("edited", second), ("deleted", "")):
            named = members if "@channel" in text else [ben] if "@ben" in text else []
            listed = [(member, inbox(member)) for member in named]
            before = applied()
            if event == "created":
                path = f"/v1/messages/{ada.say(room, text)['id']}"
            else:
                assert (ada.patch(path, {"text": text}) if text else ada.delete(path)).is_success
            for socket in sockets:
                await next_frame(socket, f"message.{event}")
            counts = await asyncio.gather(*(ask(socket, type="read", channel_id=room, seq=0) for socket in sockets))
            assert counts[0]["mentions"] == bool(named)
            for member, count in listed:
                until(lambda member=member, count=count: inbox(member) > count, what="the notification")
            found.append(applied() - before)
        return found

    async def check():
        async with contextlib.AsyncExitStack() as stack:
            sockets = [await stack.enter_async_context(connect(ada.node)) for _ in members]
            for socket, member in zip(sockets, members, strict=True):
                await signed_in(socket, member.token)

            async def least(first, second):
                # The node also writes by itself now and then.
                tries = [await costs(sockets, first, second) for _ in range(3)]
                return [min(each) for each in zip(*tries, strict=True)]

            plain, typo, deletion = await least("a tpyo", "a typo")
            assert max(typo, deletion) <= 2 * plain < len(members)
            for mention in ("@ben", "@channel"):
                posted, removed, _ = await least(mention, "nobody")
                _, added, deleted = await least("nobody", mention)
                assert max(removed, added, deleted) <= 2 * posted, mention

    run(check())

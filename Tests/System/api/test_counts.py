"""A `read` with `seq` 0 gives the counts and writes nothing to the log."""

import pytest
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.sockets import ask, connect, run, signed_in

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

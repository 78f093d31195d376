"""The judge of the product load: a correct record passes, and each rule finds a wrong one that is planted for it."""

import copy
import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import httpx
import pytest

from chaoskit import series
from chaoskit.product.client import outcome_of
from chaoskit.product.judge import RULES, judge
from chaoskit.product.load import disturbances
from chaoskit.product.record import (
    ACKNOWLEDGED,
    REFUSED,
    UNKNOWN,
    Attempt,
    Channel,
    Connection,
    Disturbance,
    Message,
    Operation,
    Record,
    Snapshot,
)
from chaoskit.product.watcher import ChannelFollower

Change = Callable[[Record], object]


def ok(time: float, node: str = "n1") -> Attempt:
    return Attempt(node, time, time + 0.5, ACKNOWLEDGED)


def lost(time: float) -> Attempt:
    return Attempt("n1", time, time + 0.5, UNKNOWN, "outcome_unknown")


def refused(time: float, code: str) -> Attempt:
    return Attempt("n1", time, time + 0.5, REFUSED, code)


def correct() -> Record:
    """Ada mentions Ben, who is promoted and demoted. Cleo schedules a message, posts, and is redacted."""
    posted = {"channel_id": "room", "seq": 3}
    operations = [
        Operation("post", attempts=[lost(1), ok(2)], writes={"message/a": "a"}, response=posted, creates=True),
        Operation("promote", attempts=[ok(3)], writes={"admin/ben": True}),
        Operation("demote", attempts=[refused(4, "unavailable"), ok(5)], writes={"admin/ben": None}),
        Operation("administer", attempts=[refused(6, "forbidden")], reads={"admin/ben": None}, may=("forbidden",)),
        Operation("rename", attempts=[refused(7, "name_taken")], writes={"topic/room": "b"}, may=("name_taken",)),
        Operation("mark", user="ben", attempts=[ok(8)], response={"channel_id": "room", "read_seq": 2}),
        Operation("schedule", user="cleo", attempts=[ok(9)], writes={"message/c": "c"}, creates=True, due=30),
        Operation("farewell", user="cleo", session="s", attempts=[ok(10)], writes={"message/d": "d"}, creates=True),
        Operation("redact", attempts=[ok(11)], ends_session="s", deactivates="cleo", redacts=True),
        Operation("read", session="s", attempts=[refused(20, "session_ended")], may=("session_ended",)),
        Operation("save", attempts=[lost(21)], writes={"saved/a": True}),
        Operation("delete", attempts=[ok(22)], writes={"saved/a": None}, deletes=True),
    ]
    messages = [Message("room.3", 3, "ada", "a", mentions=["ben"]), Message("room.4", 4, "cleo", None)]
    snapshot = Snapshot(
        "n1",
        values={"message/a": "a"},
        channels={"room": Channel("general", "public", ["ada", "ben"], 2, messages)},
        sidebars={"ben": {"room": {"read_seq": 2, "unread": 1, "mentions": 1}}},
        inboxes={"ben": ["room.3"]},
        searches={"ben": ["room.3"]},
    )
    other = copy.deepcopy(snapshot)
    other.node = "n2"
    view = {"channels": {"room": {"seq": 4}}, "inbox": {"ntf": True}, "saved": {}}
    socket = Connection("ben", "n1", 0, arrivals={"room": [(0, 2), (2.6, 3)]}, view=view, fresh=copy.deepcopy(view))
    return Record(operations, [], [socket], [snapshot, other], {"room": ["room.3", "room.3"]})


def change(kind: str, **fields: Any) -> Change:
    return lambda record: vars(next(each for each in record.operations if each.kind == kind)).update(fields)


def everywhere(edit: Callable[[Snapshot], object]) -> Change:
    return lambda record: [edit(snapshot) for snapshot in record.snapshots]


def value(key: str, shown: object) -> Change:
    return everywhere(lambda snapshot: snapshot.values.update({key: shown}))


def room(**fields: Any) -> Change:
    return everywhere(lambda snapshot: vars(snapshot.channels["room"]).update(fields))


def message(index: int, **fields: Any) -> Change:
    return everywhere(lambda snapshot: vars(snapshot.channels["room"].messages[index]).update(fields))


def of_ben(part: str, shown: object) -> Change:
    return everywhere(lambda snapshot: getattr(snapshot, part).update(ben=shown))


def socket(**fields: Any) -> Change:
    return lambda record: vars(record.connections[0]).update(fields)


def fault(effect: str, node: str, begin: float, end: float) -> Change:
    return lambda record: record.disturbances.append(Disturbance(effect, node, begin, end))


def judged(*changes: Change) -> dict[str, list[str]]:
    record = correct()
    for each in changes:
        each(record)
    return judge(record)


LATE_EVENT = socket(arrivals={"room": [(0, 2), (20, 3)]})
LATE_ACCESS = change("read", attempts=[ok(20, "n2")])
EXPIRED_TOKEN = change("promote", attempts=[refused(2, "invalid_token"), ok(3)])
TWIN = Channel("general", "private", [], 0, [])
PLANTED: dict[str, tuple[str, list[Change]]] = {
    "a write is applied again after its opposite": ("final_values", [value("admin/ben", True)]),
    "an acknowledged write is lost": ("final_values", [value("message/a", None)]),
    "a retry is applied twice": ("final_values", [value("message/a", "twice: a and a")]),
    "a refused write is visible": ("final_values", [value("topic/room", "b")]),
    "a lost write undoes a deletion": ("final_values", [value("saved/a", True)]),
    "one node has another value": ("final_values", [lambda record: record.snapshots[1].values.clear()]),
    "a timer never fires": ("final_values", [change("schedule", user="ada")]),
    "a right outlasts its removal": ("read_values", [change("administer", reads={"admin/ben": True})]),
    "a read sees the future": ("read_values", [change("administer", attempts=[ok(1)], reads={"admin/ben": True})]),
    "a retry is aborted": ("refusals", [change("save", attempts=[lost(21), refused(21.5, "aborted")])]),
    "a repeated request never succeeds": ("refusals", [change("save", must_succeed=True)]),
    "a good token is refused": ("refusals", [EXPIRED_TOKEN, fault("clock", "n1", 40, 50)]),
    "a marker moves back": ("markers", [change("mark", response={"channel_id": "room", "read_seq": 3})]),
    "a replica differs": ("replicas", [lambda record: record.snapshots[1].channels["room"].messages.pop()]),
    "a sidebar keeps a channel": ("sidebars", [room(members=["ada", "cleo"])]),
    "members are miscounted": ("counts", [room(member_count=3)]),
    "replies are miscounted": ("counts", [message(0, reply_count=1)]),
    "unread is miscounted": ("counts", [of_ben("sidebars", {"room": {"read_seq": 2, "unread": 2, "mentions": 1}})]),
    "a notification is missing": ("inboxes", [of_ben("inboxes", [])]),
    "a notification comes twice": ("inboxes", [of_ben("inboxes", ["room.3", "room.3"])]),
    "a search misses a message": ("search", [of_ben("searches", [])]),
    "a search finds a deleted message": ("search", [of_ben("searches", ["room.3", "room.4"])]),
    "a delivery is missing": ("webhooks", [lambda record: record.deliveries["room"].clear()]),
    "a delivery has no event": ("webhooks", [lambda record: record.deliveries["room"].append("room.9")]),
    "a name stays reserved": ("names", [lambda record: record.reserved.append("ada")]),
    "two channels have one name": ("names", [everywhere(lambda snapshot: snapshot.channels.update(twin=TWIN))]),
    "a socket misses a channel": ("open_sockets", [lambda record: record.connections[0].view["channels"].clear()]),
    "a socket misses a notification": ("open_sockets", [lambda record: record.connections[0].view["inbox"].clear()]),
    "a socket misses a notice": ("open_sockets", [lambda record: record.connections[0].fresh["saved"].update(a=True)]),
    "a socket skips an event": ("event_order", [socket(disorder=["4 where 3 was due"])]),
    "a hung peer silences a socket": ("event_delays", [LATE_EVENT, fault("down", "n2", 0, 20)]),
    "an ended session works": ("access", [LATE_ACCESS]),
    "it works at a node that has just started": ("access", [LATE_ACCESS, fault("down", "n2", 10, 20)]),
    "it works long after a cut": ("access", [LATE_ACCESS, fault("cut", "n2", 10, 12)]),
    "it works where it was ended": ("access", [change("read", attempts=[ok(20)]), fault("cut", "n2", 10, 30)]),
    "a deactivated author's timer fires": ("leftovers", [value("message/c", "c")]),
    "a redaction leaves a message": (
        "leftovers",
        [
            message(1, text="d", thread="room.1"),
            of_ben("searches", ["room.3", "room.4"]),
            lambda record: record.deliveries["room"].append("room.4"),
        ],
    ),
}
ALLOWED: dict[str, list[Change]] = {
    "nothing": [],
    "a lost write lands late": [change("promote", attempts=[lost(2), ok(3)]), value("admin/ben", True)],
    "overlapping writes land in any order": [change("promote", attempts=[ok(5.2)]), value("admin/ben", True)],
    "a node that is cut off accepts an ended session": [LATE_ACCESS, fault("cut", "n2", 10, 30)],
    "a session ends within a moment": [change("read", attempts=[ok(12, "n2")])],
    "a shard without a majority delays events": [LATE_EVENT, fault("down", "n2", 3, 20), fault("down", "n3", 3, 20)],
    "a closed socket gets no event": [LATE_EVENT, socket(end=5, fresh=None)],
    "a wrong clock refuses a token": [EXPIRED_TOKEN, fault("clock", "n1", 0, 9)],
    "a wrong clock fires a timer early": [value("message/c", "c"), fault("clock", "n1", 0, 10)],
}


@pytest.mark.parametrize("name", PLANTED)
def test_a_wrong_record_is_found_by_its_rule_alone(name: str) -> None:
    rule, changes = PLANTED[name]
    assert list(judged(*changes)) == [rule]


def test_every_rule_has_a_planted_record() -> None:
    assert {rule for rule, _ in PLANTED.values()} == {rule.__name__ for rule in RULES}


@pytest.mark.parametrize("name", ALLOWED)
def test_what_the_manual_allows_is_no_violation(name: str) -> None:
    assert judged(*ALLOWED[name]) == {}


@pytest.mark.parametrize(
    "status, code, outcome",
    [(202, None, ACKNOWLEDGED), (503, "unavailable", REFUSED), (503, "outcome_unknown", UNKNOWN), (503, None, UNKNOWN)],
)
def test_only_an_error_that_says_so_counts_as_not_applied(status: int, code: str | None, outcome: str) -> None:
    headers = {"content-type": "application/problem+json" if code else "text/plain"}
    assert outcome_of(httpx.Response(status, headers=headers, text=json.dumps({"code": code})))[0] == outcome


@pytest.mark.parametrize(
    "opening, seqs, faults",
    [
        ("channel.joined", [6, 7], 0),
        ("channel.joined", [7], 1),
        ("channel.joined", [5], 1),
        ("channel.available", [4, 5, 6], 0),
        ("channel.available", [4, 4], 1),
        ("channel.left", [6], 1),
    ],
)
def test_a_watcher_records_events_that_are_out_of_order(opening: str, seqs: list[int], faults: int) -> None:
    connection = Connection("ben", "n1", 0, view={"channels": {}})
    follower = ChannelFollower(connection, has_markers=False)
    channel = {"seq": 5, "name": "general", "topic": "", "archived_at": None}
    follower.take({"type": opening, "channel_id": "room", "channel": channel}, 1)
    for seq in seqs:
        follower.take({"type": "message.created", "channel_id": "room", "seq": seq}, 2)
    assert len(connection.disorder) == faults


def test_maintenance_and_faults_that_did_not_begin_excuse_nothing() -> None:
    journal = [
        {"number": number, "fault": name, "target": "n1", "phase": phase, "t_us": time * 10**6, "detail": detail}
        for number, (name, detail) in enumerate([("F5 a", None), ("F24 b", None), ("F21 c", "did not begin")])
        for phase, time in [("begin", 1), ("end", 3)]
    ]
    assert disturbances(journal) == [Disturbance("cut", "n1", 1, 3)]


@pytest.mark.parametrize(
    "statuses, status, runs", [([0, 0, 0], 0, 3), ([4, 1, 0], 1, 3), ([0, 4, 0], 4, 3), ([0, 130, 0], 130, 2)]
)
def test_a_series_goes_on_after_a_failure(monkeypatch, statuses: list[int], status: int, runs: int) -> None:
    commands = []
    monkeypatch.setattr(series, "run_one", lambda argv: (commands.append(argv), (statuses[len(commands) - 1], ""))[1])
    argv = ["--mix", "product", "--seeds", "7-9", "--out=all"]
    assert series.run_series(argv, series.seed_range("7-9"), Path("all")) == status
    expected = [["--mix", "product", "--seed", str(seed), "--out", f"all/seed-{seed}"] for seed in (7, 8, 9)]
    assert commands == expected[:runs]

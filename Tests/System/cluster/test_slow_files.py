"""A shard's file that hangs delays only that shard, and the node says so."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import pytest
from roostkit import cleartext, rot
from roostkit.file_faults import FileFaults
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster, Node
from roostkit.rest import Person, check_problem, register
from roostkit.rights import ok
from roostkit.sample_import import START, send
from roostkit.shards import shard_of

pytestmark = [pytest.mark.heavy, pytest.mark.long]

OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]


@dataclass
class Room:
    id: str
    old_message: str
    file: Path


def old_room(ada: Person, name: str) -> Room:
    """Its first page of 1,024 events is full, so no new message keeps it in memory."""
    room = send(ada, "channels", key=name, name=name, type="public", created_at=START)["id"]
    messages = [{"at": START + number, "user_id": ada.id, "text": f"old {number}"} for number in range(1, 1101)]
    for start in range(0, len(messages), 200):
        send(ada, f"channels/{room}/messages", messages=messages[start : start + 200])
    send(ada, f"channels/{room}/members", members=[{"user_id": ada.id}])
    send(ada, f"channels/{room}/finish")
    return Room(room, ada.history(room)[0]["id"], rot.shard_file(ada.node, shard_of(room)))


@dataclass
class Scene:
    node: Node
    faults: FileFaults
    ada: Person
    slow: Room
    other: Room

    def read(self, room: Room) -> int:
        return self.ada.get("/v1/messages", params={"channel_id": room.id, "after": 0}).status_code

    def warnings(self) -> list[str]:
        return [warning["message"] for warning in ok(self.ada.get("/v1/cluster"))["warnings"]]

    def slow_in_ready(self) -> int:
        return ok(cleartext.get(self.node.http + "/ready"))["shards"]["slow"]


@pytest.fixture(scope="module")
def workspace() -> Iterator[Scene]:
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.nodes[0]
        faults = FileFaults.of(node)
        ada = register(node.start().wait_ready(), "ada")
        rooms = (old_room(ada, f"old-{number}") for number in range(20))
        slow = next(room for room in rooms if shard_of(room.id) != shard_of(ada.id))
        other = next(room for room in rooms if room.file != slow.file)
        yield Scene(node, faults, ada, slow, other)


@pytest.fixture
def scene(workspace: Scene) -> Scene:
    """After a restart, no old page is in the machine or in SQLite's cache."""
    for room in workspace.slow, workspace.other:
        until(lambda room=room: rot.query(room.file, "SELECT id FROM page_summary"), 60, "the summaries")
    workspace.node.terminate()
    for room in workspace.slow, workspace.other:
        rot.checkpoint(room.file)
    workspace.node.start().wait_ready()
    return workspace


def test_a_slow_file_delays_only_its_shard(scene: Scene) -> None:
    ada, node, slow, other = scene.ada, scene.node, scene.slow, scene.other
    with scene.faults.delay_reads(slow.file), ThreadPoolExecutor(8) as threads:
        reads = [threads.submit(scene.read, slow) for _ in range(6)]
        reaction = threads.submit(ada.put, f"/v1/messages/{slow.old_message}/reactions/👍")
        search = threads.submit(ada.get, "/v1/search/messages", params={"q": "old"})
        assert [read.result() for read in reads] == [503] * 6
        check_problem(reaction.result(), 503, "outcome_unknown")
        check_problem(search.result(), 503)

        assert scene.read(other) == 200
        ok(ada.put(f"/v1/messages/{other.old_message}/reactions/👍"))
        ada.say(other.id, "unhindered")
        assert ada.history(other.id)[-1]["text"] == "unhindered"

        until(lambda: scene.slow_in_ready() == 1, 30, "the report in /ready")
        assert any(f"has a slow file for shard {shard_of(slow.id)}." in warning for warning in scene.warnings())
        assert metric(node, "roost_shards_slow") == 1
        assert node.tail(200).count("A shard's file is slow") == 1
    until(lambda: scene.slow_in_ready() == 0, 60, "the end of the report")
    assert "A shard's file is no longer slow" in node.tail()
    assert ok(ada.get(f"/v1/messages/{slow.old_message}"))["reactions"][0]["count"] == 1
    assert (metric(node, "roost_shard_slowdowns_total"), metric(node, "roost_shard_damage_total")) == (1, 0)


def test_a_committed_entry_does_not_wait_for_a_read_that_hangs(scene: Scene) -> None:
    ada, slow = scene.ada, scene.slow
    # Indexing could otherwise take the one read that hangs.
    until(lambda: metric(scene.node, "roost_search_lag_rows") == 0, 60, "the index")
    with scene.faults.delay_reads(slow.file, times=1) as fault:
        assert (scene.read(slow), fault.hits) == (503, 1)
        ok(ada.put(f"/v1/messages/{slow.old_message}/reactions/🎉"))
        ada.say(slow.id, "unhindered")
    until(lambda: scene.read(slow) == 200, 30, "the history")
    assert ada.history(slow.id)[-1]["text"] == "unhindered"

"""Damage to old history costs only that history, and a read error that passes costs nothing."""

import contextlib
import functools
import itertools
import shutil
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from roostkit import cleartext, erasing, rot
from roostkit.archives import OPTIONS, Archive, roost, take_point
from roostkit.file_faults import UNLIMITED, FileFaults
from roostkit.load import until
from roostkit.nodes import Cluster, Node
from roostkit.rest import Person, check_problem, login, register
from roostkit.rights import ok
from roostkit.sample_import import START, send
from roostkit.shards import shard_of

pytestmark = [pytest.mark.heavy, pytest.mark.long]

# With their reactions they fill three pages of 1,024 events.
MESSAGES = 1600
REACTION, MEMBER = 36, 13
RESTORE = "restore from a backup"


class Workspace:
    """Ada wrote old messages, and Ben reacted to each. After a restore, they are only in the shard's file."""

    def __init__(self, folder: Path) -> None:
        self.data = folder / "data"
        archive = Archive(folder)
        with archive.cluster(1) as cluster:
            node = cluster.start().nodes[0]
            ada, ben = register(node, "ada"), register(node, "ben")
            rooms = (
                send(ada, "channels", key=f"old-{number}", name=f"old-{number}", type="public", created_at=START)["id"]
                for number in range(20)
            )
            self.room = next(room for room in rooms if shard_of(room) not in (shard_of(ada.id), shard_of(ben.id)))
            self.shard, self.ben = shard_of(self.room), ben.id
            reactions = [{"emoji": "🎉", "user_ids": [ben.id]}]
            for start in range(0, MESSAGES, 200):
                messages = [
                    {"at": START + number + 1, "user_id": ada.id, "text": f"old {number}", "reactions": reactions}
                    for number in range(start, start + 200)
                ]
                send(ada, f"channels/{self.room}/messages", messages=messages)
            send(ada, f"channels/{self.room}/members", members=[{"user_id": ada.id}, {"user_id": ben.id}])
            send(ada, f"channels/{self.room}/finish")
            self.ids = {message["seq"]: message["id"] for message in ada.history(self.room)}
            take_point(ada)
            node.terminate()
        archive.run("restore", "--data", self.data)
        seqs = sorted(self.ids)
        # Both are in the second page, and more than one page of the file apart.
        self.lost, self.neighbour = (next(seq for seq in seqs if seq > start) for start in (1800, 1100))
        self.apart = [*(next(seq for seq in seqs if seq > start) for start in (300, 800)), self.lost]

    @contextlib.contextmanager
    def stopped(self, size: int = 1, *options: str) -> Iterator[tuple[Cluster, Person]]:
        """Nodes that have stored their pages' summaries, so that their next start reads no old reaction."""
        with Cluster(size, [*OPTIONS, *options], seeds="first") as cluster:
            shutil.copytree(self.data, cluster.nodes[0].data)
            ada = login(cluster.start().nodes[0], "ada")
            cluster.wait_replicated(ada.token, voters=size)
            for node in cluster.nodes:
                file = self.file(node)
                until(lambda file=file: len(rot.query(file, "SELECT id FROM page_summary")) >= 3, 60, "the summaries")
            for node in cluster.nodes:
                self.stop(node)
            yield cluster, ada

    def file(self, node: Node) -> Path:
        return rot.shard_file(node, self.shard)

    def stop(self, node: Node) -> None:
        node.terminate()
        rot.checkpoint(self.file(node))

    def leaf(self, node: Node, kind: int = REACTION, seq: int | None = None) -> int:
        """The offset of the file's page with the reaction to `seq` or `lost`, or with the channel's members."""
        file = self.file(node)
        keys = [key for (key,) in rot.query(file, "SELECT key FROM record WHERE kind = ? ORDER BY key", kind)]
        if kind == REACTION:
            # An interior page may have that key. The next one is then in a leaf, whose gap includes both.
            keys = [key for key in keys if int.from_bytes(key[16:24], "big") >= (seq or self.lost)]
        data = file.read_bytes()
        pages = rot.query(file, "SELECT pageno FROM dbstat WHERE name = 'record' AND pagetype = 'leaf'")
        starts = [(page - 1) * rot.PAGE for (page,) in pages]
        return next(start for key in keys for start in starts if bytes([kind]) + key in data[start : start + rot.PAGE])

    def flip(self, node: Node, kind: int = REACTION, seq: int | None = None) -> None:
        rot.flip(self.file(node), self.leaf(node, kind, seq) + rot.PAGE - 20)

    def reactions_in_file(self, node: Node) -> int:
        return rot.query(self.file(node), "SELECT count(*) FROM record WHERE kind = ?", REACTION)[0][0]

    def react(self, person: Person, seq: int) -> int:
        return person.put(f"/v1/messages/{self.ids[seq]}/reactions/👍").status_code

    def emoji(self, person: Person, seq: int) -> list[str]:
        return [group["emoji"] for group in ok(person.get(f"/v1/messages/{self.ids[seq]}"))["reactions"]]

    def wait_for_advice(self, ada: Person) -> None:
        until(lambda: "give up the damaged history" in rot.ctl(ada, "status").stderr, 120, "the advice")

    def give_up(self, node: Node, status: int | None = 0) -> int:
        words = "--data", node.data, "--shards", self.shard, "--accept-data-loss", "--give-up-history"
        return roost("node", "force-quorum", *words, status=status).returncode


@pytest.fixture(scope="module")
def old(tmp_path_factory: pytest.TempPathFactory) -> Workspace:
    return Workspace(tmp_path_factory.mktemp("old"))


def log_of(node: Node) -> str:
    return node.tail(100_000)


def shards_in_ready(node: Node) -> dict[str, int]:
    return ok(cleartext.get(node.http + "/ready"))["shards"]


@pytest.mark.parametrize("is_known", [True, False], ids=["after a scrub", "found by the click"])
def test_a_click_near_a_damaged_reaction_stops_nothing(old: Workspace, is_known: bool) -> None:
    with old.stopped() as (cluster, ada):
        node = cluster.nodes[0]
        old.flip(node)
        node.start().wait_ready()
        if is_known:
            rot.ctl(ada, "scrub", "--wait", status=1)
        for _ in range(2):
            assert old.react(ada, old.lost) == 503
            until(lambda: old.react(ada, old.neighbour) == 200, 60, "the reaction in the same page")
            old.wait_for_advice(ada)
            refusal = check_problem(ada.put(f"/v1/messages/{old.ids[old.lost]}/reactions/👍"), 503, "unavailable")
            assert "damaged" in refusal["detail"]
            assert ada.get(f"/v1/messages/{old.ids[old.lost]}").status_code == 503
            assert old.emoji(ada, old.neighbour) == ["🎉", "👍"]
            ada.say(old.room, "The channel still works")
            assert rot.shard_status(ada, old.shard)["leader"]
            node.kill()
            node.start().wait_ready()
        assert RESTORE not in log_of(node)


@pytest.mark.parametrize("needs_lost_rows", [False, True], ids=["near the damage", "in the damage"])
def test_a_logged_command_that_needs_a_damaged_page_has_a_way_on(old: Workspace, needs_lost_rows: bool) -> None:
    """The log has a reaction that the file lacks, as the previous release leaves it when it stops a shard."""
    seq = old.lost if needs_lost_rows else old.neighbour
    with old.stopped() as (cluster, ada):
        node = cluster.nodes[0]
        before = shutil.copy(old.file(node), cluster.folder / "before")
        node.start().wait_ready()
        assert old.react(ada, seq) == 200
        later = ada.say(old.room, "Acknowledged after the reaction")
        old.stop(node)
        shutil.copy(before, old.file(node))
        old.flip(node)
        node.start().wait_ready()
        if needs_lost_rows:
            until(lambda: any("stopped; this history" in text for text in rot.damage(ada, old.shard)), 60, "the stop")
            assert "without leader 1" in rot.ctl(ada, "status").stdout
            until(lambda: shards_in_ready(node)["unavailable"] == 1, 30, "/ready")
            old.give_up(node)
        until(lambda: ada.get(f"/v1/messages/{later['id']}").status_code == 200, 60, "the shard")
        assert ok(ada.get(f"/v1/messages/{later['id']}"))["text"] == later["text"]
        assert "👍" in old.emoji(ada, seq)
        assert RESTORE not in log_of(node)


def test_an_erasure_is_incomplete_until_the_history_is_given_up(old: Workspace, tmp_path: Path) -> None:
    archive = Archive(tmp_path)
    with old.stopped() as (cluster, ada):
        node = cluster.nodes[0]
        node.start().wait_ready()
        old.give_up(node, status=1)
        old.stop(node)
        old.flip(node)
        # A backup from before the damage would repair it.
        node.options += archive.serve_options()
        node.start().wait_ready()
        ok(erasing.begin(ada, old.ben, "delete"))

        def progress() -> tuple[object, ...]:
            found = ok(ada.get(f"/v1/admin/users/{old.ben}/erase"))
            return found["state"], found["channels_left"], found["incomplete_channels"]

        until(lambda: progress() == ("running", 0, 1), 120, "the end of what can be erased")
        old.wait_for_advice(ada)
        assert old.emoji(ada, min(old.ids)) == old.emoji(ada, max(old.ids)) == []
        due = (datetime.now(UTC) + timedelta(seconds=3)).isoformat()
        ok(ada.post("/v1/scheduled", {"channel_id": old.room, "text": "On time", "send_at": due}))
        newest = {"channel_id": old.room, "limit": 1}
        until(lambda: "On time" in ada.get("/v1/messages", params=newest).text, 60, "the scheduled message")

        old.give_up(node)
        assert erasing.finished(ada, old.ben)["incomplete_channels"] == 0
        history = ada.history(old.room)
        assert len(history) == MESSAGES + 1 and not any(message["reactions"] for message in history)
        assert old.react(ada, old.lost) == 200
        until(lambda: not list(old.file(node).parent.glob("*.damage*")), 30, "the removal of the damaged file")
        audit = "/v1/admin/audit?action=group.accept_loss"
        noted = until(lambda: ada.get(audit).json().get("items"), 30, "the audit log")
        assert "the reactions of events" in noted[0]["details"]["lost"]
        assert rot.scrub(ada)["conflict"] == 0
        take_point(ada)
        archive.run("verify")


def test_an_erasure_that_finds_damaged_messages_by_itself_is_incomplete(old: Workspace) -> None:
    with old.stopped() as (cluster, ada):
        node = cluster.nodes[0]
        ben = login(node.start().wait_ready(), "ben")
        ben.say(old.room, rot.SECRET)
        for number in range(60):
            ada.say(old.room, f"Filler {number}. " + "It fills the page. " * 10)
        rot.history(ben, old.room)
        # The machine has today's events in memory, so only the deletion's write meets the damage.
        rot.flip_secret(old.file(node))
        ok(erasing.begin(ada, old.ben, "delete"))
        old.wait_for_advice(ada)
        progress = f"/v1/admin/users/{old.ben}/erase"
        until(lambda: ok(ada.get(progress))["incomplete_channels"] == 1, 120, "the report")
        assert ok(ada.get(progress))["state"] == "running"
        old.give_up(node)
        erasing.finished(ada, old.ben)
        until(lambda: not old.file(node).with_suffix(".damaged").exists(), 30, "the removal of the damaged file")
        assert b"pay 9000" not in old.file(node).read_bytes()


def test_unreadable_rights_stop_the_shard(old: Workspace) -> None:
    with old.stopped() as (cluster, ada):
        node = cluster.nodes[0]
        old.flip(node, MEMBER)
        node.start().wait_ready()
        assert shards_in_ready(node)["refused"] == 1
        assert ada.get(f"/v1/channels/{old.room}").status_code == 503
        status = rot.ctl(ada, "status")
        assert "without leader 1" in status.stdout and RESTORE in status.stderr


def test_three_replicas_with_the_same_damage_go_on_and_agree_after_giving_it_up(old: Workspace) -> None:
    with old.stopped(3) as (cluster, ada):
        for node in cluster.nodes:
            old.flip(node)
        cluster.start()
        rot.ctl(ada, "scrub", "--wait", status=1)
        old.wait_for_advice(ada)
        assert old.react(ada, old.lost) == 503
        until(lambda: old.react(ada, old.neighbour) == 200, 60, "the reaction in the same page")
        until(lambda: any(old.give_up(node, status=None) == 0 for node in cluster.nodes), 120, "the leader's order")
        cluster.wait_replicated(ada.token)
        assert old.react(ada, old.lost) == 200
        assert rot.scrub(ada)["conflict"] == 0
        assert [old.emoji(ada.on(node), old.neighbour) for node in cluster.nodes] == [["🎉", "👍"]] * 3


@pytest.mark.parametrize("where", ["the whole file", "one page", "at the start"])
def test_read_errors_that_pass_leave_no_damage(old: Workspace, where: str) -> None:
    with old.stopped() as (cluster, ada):
        node = cluster.nodes[0]
        faults, file, leaf = FileFaults.of(node), old.file(node), old.leaf(node)
        offsets = {"one page": range(leaf, leaf + rot.PAGE), "at the start": range(rot.PAGE, UNLIMITED)}
        if where != "at the start":
            node.start().wait_ready()
        with faults.fail_reads(file, offsets=offsets.get(where, range(UNLIMITED))):
            if where == "at the start":
                node.start().wait_ready()
            assert old.react(ada, old.lost) == 503
            until(lambda: log_of(node).count("trying again") >= 2, 60, "two attempts")
            assert "Wait for it to end" in rot.ctl(ada, "status").stderr
            old.give_up(node, status=1)
        until(lambda: old.react(ada, old.lost) == 200, 60, "the repair")
        assert old.emoji(ada, old.lost) == ["🎉", "👍"]
        until(lambda: not rot.damage(ada, old.shard) and not list(file.parent.glob("*.damage*")), 60, "a whole file")
        assert RESTORE not in log_of(node)


def test_a_bad_sector_costs_its_rows_once_the_error_has_lasted(old: Workspace) -> None:
    with old.stopped() as (cluster, ada):
        node = cluster.nodes[0]
        faults, leaf = FileFaults.of(node), old.leaf(node)
        node.start().wait_ready()
        # The salvaged file takes the path of the damaged one, but not its sector.
        with faults.fail_reads(old.file(node), offsets=range(leaf, leaf + rot.PAGE)):
            assert old.react(ada, old.lost) == 503
            ada.say(old.room, "The channel still works")
            until(lambda: old.file(node).with_suffix(".damaged").exists(), 400, "the salvage")
        old.wait_for_advice(ada)
        until(lambda: old.react(ada, old.neighbour) == 200, 120, "the reaction in the same page")
        assert old.react(ada, old.lost) == 503


@pytest.mark.parametrize("case", ["a scrub", "clicks", "a node is down", "members too"])
def test_replicas_with_different_damage_repair_each_other(old: Workspace, case: str) -> None:
    with old.stopped(3) as (cluster, ada):
        running = cluster.nodes[:2] if case == "a node is down" else cluster.nodes
        for node, seq in zip(running, old.apart, strict=False):
            old.flip(node, MEMBER if case == "members too" and seq != old.lost else REACTION, seq)
        for node in running:
            node.start()
        for node in running:
            node.wait_ready()
        is_clicked = case in ("clicks", "a node is down")
        # A click can stop the replica that lacks its page, so the files end at different log indexes.
        for seq in old.apart if is_clicked else []:
            until(lambda seq=seq: old.react(ada, seq) == 200, 120, "the reaction")
        if case == "a scrub":
            assert rot.scrub(ada)["conflict"] == 0
        until(lambda: all("Damaged shard file replaced" in log_of(node) for node in running), 120, "the repairs")
        assert any("Copied a damaged file's missing rows" in log_of(node) for node in running)
        if case == "a node is down":
            cluster.nodes[2].start().wait_ready()

        def scrubbed() -> str | None:
            status = rot.shard_status(ada, old.shard)
            return not status["scrub_pending"] and status["scrub"] and status["scrub"]["result"]

        assert until(scrubbed, 120, "the scrub that follows by itself") in ("ok", "repaired")
        for node in cluster.nodes:
            until(lambda node=node: old.reactions_in_file(node) == MESSAGES + 3 * is_clicked, 30, "all reactions")
            assert RESTORE not in log_of(node)
        assert [old.emoji(ada, seq) for seq in old.apart] == [["🎉", "👍"] if is_clicked else ["🎉"]] * 3


def test_a_follower_answers_a_read_that_the_leader_cannot(old: Workspace) -> None:
    # One replica must answer the whole read, which loads up to two pages of events. So each loses another page.
    lost = [next(seq for seq in sorted(old.ids) if seq > start) for start in (500, 1500, 2500)]
    with old.stopped(3) as (cluster, ada):
        for node, seq in zip(cluster.nodes, lost, strict=True):
            old.flip(node, REACTION, seq)
        cluster.start()
        # No repair can create its file while a folder has that name.
        obstacles = [old.file(node).with_suffix(".merged") for node in cluster.nodes]
        for folder in obstacles:
            folder.mkdir()
        rot.ctl(ada, "scrub")
        until(lambda: len(rot.damage(ada, old.shard)) == 3, 60, "the scrub's findings")
        for node in cluster.nodes:
            assert len(ada.on(node).history(old.room)) == MESSAGES
            assert [old.emoji(ada.on(node), seq) for seq in lost] == [["🎉"]] * 3
        assert len(rot.damage(ada, old.shard)) == 3
        for folder in obstacles:
            folder.rmdir()
        until(lambda: not rot.damage(ada, old.shard), 180, "the repairs")


def test_a_follower_answers_a_search_that_the_leader_cannot(old: Workspace) -> None:
    seqs = sorted(old.ids)
    numbers = (250, 750, 1250)

    def finds(person: Person, number: int, **options: str) -> bool:
        response = person.get("/v1/search/messages", params={"q": f"old {number}", **options})
        assert response.status_code == 503 or old.ids[seqs[number]] in response.text, response.text
        return response.status_code == 200

    with old.stopped(3) as (cluster, ada):
        # A busy node puts off indexing, and could not finish it with a damaged file.
        for node in cluster.start().nodes:
            until(lambda node=node: len(rot.query(old.file(node), "SELECT 1 FROM search_entry")) == MESSAGES, 180)
        for node in cluster.nodes:
            old.stop(node)
        # Whichever node leads cannot read one of the three messages.
        for node, number in zip(cluster.nodes, numbers, strict=True):
            file, text = old.file(node), f"old {number}"
            before = "id < (SELECT min(id) FROM run WHERE instr(body, CAST(? AS BLOB)))"
            [(rank,)] = rot.query(file, f"SELECT count(*) FROM run WHERE {before}", text)
            rot.flip(file, rot.leaf(file, "run", rank)[-20])
        cluster.start()
        # No repair can create its file while a folder has that name.
        for node in cluster.nodes:
            old.file(node).with_suffix(".merged").mkdir()
        rot.ctl(ada, "scrub")
        until(lambda: len(rot.damage(ada, old.shard)) == 3, 60, "the scrub's findings")
        for person, number in itertools.product([ada.on(node) for node in cluster.nodes], numbers):
            for options in ({}, {"consistency": "local"}):
                until(functools.partial(finds, person, number, **options), 60, "the hit")
        assert len(rot.damage(ada, old.shard)) == 3


def test_history_is_not_given_up_after_a_borrowing_that_may_yet_succeed(old: Workspace) -> None:
    with old.stopped(3) as (cluster, ada):
        with contextlib.ExitStack() as faults:
            for node, seq in zip(cluster.nodes, old.apart, strict=True):
                old.flip(node, REACTION, seq)
                faults.enter_context(FileFaults.of(node).fail_reads(old.file(node).with_suffix(".merged")))
            cluster.start()
            rot.ctl(ada, "scrub")
            until(lambda: all("waiting for a whole replica" in log_of(node) for node in cluster.nodes), 90, "salvages")
            assert [text.endswith("a repair is in progress") for text in rot.damage(ada, old.shard)] == [True] * 3
            assert old.give_up(cluster.nodes[0], status=None) != 0
        until(lambda: not rot.damage(ada, old.shard), 240, "the repairs")
        assert [old.emoji(ada, seq) for seq in old.apart] == [["🎉"]] * 3


def test_only_the_rows_that_every_replica_has_lost_stay_lost(old: Workspace) -> None:
    with old.stopped(3) as (cluster, ada):
        own = old.apart[0]
        offsets = [(node, old.leaf(node)) for node in cluster.nodes]
        offsets.append((cluster.nodes[0], old.leaf(cluster.nodes[0], REACTION, own)))
        for node, offset in offsets:
            rot.flip(old.file(node), offset + rot.PAGE - 20)
        cluster.start()
        rot.ctl(ada, "scrub")

        def same_gap() -> bool:
            reasons = rot.damage(ada, old.shard)
            return len(reasons) == 3 and len(set(reasons)) == 1 and reasons[0].endswith("can be given up")

        until(same_gap, 120, "the same gap on all replicas")
        assert old.react(ada, own) == 200
        assert old.react(ada, old.lost) == 503

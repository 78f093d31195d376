"""Each fault of a shard's file, followed by commands that need the old history in it.

With a backup or with peers, every run heals without an operator. Without them, only what is unreadable is lost.
"""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from roostkit import cleartext, rot
from roostkit.file_faults import WHOLE_FILE
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.paged import (
    ESSENTIAL,
    EXPENDABLE,
    HISTORY,
    NEAR,
    REBUILT,
    REBUILT_STATE,
    RESTORE,
    SHARED,
    TARGET,
    Paged,
    PagedWithLibrary,
    Run,
    SingleNode,
)
from roostkit.rights import ok

pytestmark = [pytest.mark.heavy, pytest.mark.long]

RECORDS = [place for place, (table, _) in HISTORY.items() if table == "record"]
either_moment = pytest.mark.parametrize("moment", ["stopped", "running"])
either_backup = pytest.mark.parametrize("has_backup", [True, False], ids=["backup", "no backup"])


@pytest.fixture(scope="module")
def paged(tmp_path_factory: pytest.TempPathFactory) -> Paged:
    return PagedWithLibrary(tmp_path_factory.mktemp("paged"))


@pytest.fixture(scope="module")
def copies(paged: Paged) -> Iterator[SingleNode]:
    with paged.single() as single:
        yield single


@pytest.fixture
def single(copies: SingleNode) -> Iterator[SingleNode]:
    yield copies
    copies.node.kill()
    print(copies.node.tail(200))


def damage_and_use(run: Run, place: str, moment: str) -> None:
    if moment == "running":
        run.start()
        run.post()
    run.flip(place)
    if moment == "stopped":
        run.start()
    run.try_commands()
    if place in RECORDS:
        assert metric(run.node, "roost_shard_damage_total"), "no command needed the damaged page"
    run.unreadable()
    run.check_other_shards()


def test_the_matrix_has_every_table(single: SingleNode) -> None:
    tables = {name for (name,) in rot.query(single.run(has_backup=False).file, "SELECT name FROM dbstat")}
    assert tables == {*REBUILT, *ESSENTIAL, *(table for table, _ in HISTORY.values())} - {"members"}


@pytest.mark.parametrize(
    ("place", "moment"),
    [(place, moment) for place in [*HISTORY, *ESSENTIAL, *REBUILT_STATE] for moment in ("stopped", "running")]
    + [(place, "stopped") for place in rot.DERIVED],
)
def test_a_single_node_with_a_backup_heals_a_flipped_bit(single: SingleNode, place: str, moment: str) -> None:
    run = single.run(has_backup=True)
    damage_and_use(run, place, moment)
    run.check_whole()
    assert RESTORE not in run.log()


@pytest.mark.parametrize("place", HISTORY)
def test_a_single_node_with_a_backup_heals_what_its_logged_commands_need(single: SingleNode, place: str) -> None:
    run = single.run(has_backup=True)
    run.log_commands()
    run.flip(place)
    run.node.start().wait_ready()
    run.check_whole()
    assert RESTORE not in run.log()


@either_moment
@pytest.mark.parametrize("place", REBUILT)
def test_derived_tables_heal_without_a_backup(single: SingleNode, place: str, moment: str) -> None:
    run = single.run(has_backup=False)
    damage_and_use(run, place, moment)
    run.check_whole()
    assert RESTORE not in run.log()


@either_moment
@pytest.mark.parametrize("place", HISTORY)
def test_without_a_backup_damaged_history_costs_only_itself(single: SingleNode, place: str, moment: str) -> None:
    run = single.run(has_backup=False)
    damage_and_use(run, place, moment)
    assert run.wait_for_repairs().endswith("this history can be given up")
    until(lambda: "leave" not in run.try_commands(), 120, "the command that needs no damaged page")
    run.check_rest_of_shard()
    run.give_up()
    run.check_whole(lost=NEAR)
    assert RESTORE not in run.log()


@pytest.mark.parametrize("place", EXPENDABLE)
def test_without_a_backup_lost_mentions_and_files_cost_only_themselves(single: SingleNode, place: str) -> None:
    run = single.run(has_backup=False)
    run.log_commands()
    run.flip(place)
    run.node.start().wait_ready()
    until(lambda: run.damage().endswith("the replica is stopped; this history can be given up"), 120, "the advice")
    assert "give up the damaged history" in rot.ctl(run.ada, "status").stderr
    counts = cleartext.get(run.node.http + "/ready").json()["shards"]
    assert (counts["damaged"], counts["refused"]) == (1, 0)
    run.check_other_shards()
    run.give_up()
    run.check_whole()
    run.check_library(lost_mentions=place == "mentions")
    assert RESTORE not in run.log()


@pytest.mark.parametrize(
    ("place", "moment", "has_backup"),
    [("mentions", "running", False), ("files", "running", False), ("files", "stopped", True)],
)
def test_memory_or_a_backup_heals_mentions_and_files(
    single: SingleNode, place: str, moment: str, has_backup: bool
) -> None:
    run = single.run(has_backup)
    damage_and_use(run, place, moment)
    assert run.wait_for_repairs() == ""
    run.check_whole()
    run.check_library()
    assert "Damaged shard file replaced" in run.log() and RESTORE not in run.log()


@pytest.mark.parametrize(
    ("place", "moment"), [*((place, "stopped") for place in SHARED), ("before the files", "running")]
)
def test_without_a_backup_a_leaf_with_settings_costs_none_of_them(single: SingleNode, place: str, moment: str) -> None:
    run = single.run(has_backup=False)
    select = f"SELECT key, value FROM record WHERE kind = {SHARED[place]}"
    settings = rot.query(run.file, select)
    if moment == "running":
        damage_and_use(run, place, moment)
        assert run.wait_for_repairs() == ""
    else:
        run.log_commands()
        run.flip(place)
        run.node.start().wait_ready()
        until(lambda: run.damage().endswith("this history can be given up"), 120, "the advice")
        run.give_up()
    run.check_whole()
    run.check_files()
    assert settings and rot.query(run.file, select) == settings
    assert RESTORE not in run.log()


def test_giving_up_renumbers_nothing_in_the_tail_of_the_log(single: SingleNode) -> None:
    run = single.run(has_backup=False)
    before = shutil.copy(run.file, run.cluster.folder / "before")
    run.start()
    ada, ben, room = run.ada, run.ben, run.paged.room
    # Without Ben's reactions, the first of these commands would lose its event, and the second would gain one.
    ok(ben.delete(f"/v1/messages/{run.target['id']}/reactions/🎉"))
    posted = [ada.say(room, text)["id"] for text in ("one", "two")]
    ok(ben.put(f"/v1/messages/{run.ids[3]}/reactions/🎉"))
    posted += [ada.say(room, text)["id"] for text in ("three", "four")]
    for message, text in ((posted[0], "first"), (posted[3], "last")):
        ok(ada.patch(f"/v1/messages/{message}", {"text": text}))
    # As after a crash, only the log has them.
    run.node.terminate()
    rot.checkpoint(run.file)
    shutil.copy(before, run.file)
    run.flip("reactions")
    run.node.start().wait_ready()
    until(lambda: run.damage().endswith("the replica is stopped; this history can be given up"), 120, "the advice")
    run.give_up()
    run.post()
    assert [ok(ada.get(f"/v1/messages/{message}"))["text"] for message in posted] == ["first", "two", "three", "last"]
    assert "A logged command is not applied" not in run.log()


def test_a_channel_whose_last_page_is_damaged_has_a_way_on(single: SingleNode) -> None:
    run = single.run(has_backup=False)
    run.target = run.paged.roots[600]
    assert (run.target["seq"] - 1) // 1024 == (max(run.paged.history) - 1) // 1024
    run.flip("threads")
    run.start()
    assert run.wait_for_repairs().endswith("this history can be given up")
    body = {"channel_id": run.paged.room, "text": "After the damage", "client_id": "after"}
    assert run.ada.post("/v1/messages", body).status_code in (202, 503)
    run.post()
    run.give_up()
    until(lambda: run.ada.post("/v1/messages", body).is_success, 60, "a post in the channel")
    history = run.ada.history(run.paged.room)
    assert [message["text"] for message in history[len(run.paged.history) :]] == [body["text"]]
    assert run.unreadable(lost=range(2000, 3000)) == []


@either_moment
@pytest.mark.parametrize("place", ESSENTIAL)
def test_without_a_backup_unreadable_rights_discard_nothing(single: SingleNode, place: str, moment: str) -> None:
    run = single.run(has_backup=False)
    damage_and_use(run, place, moment)
    if run.wait_for_repairs():
        until(lambda: RESTORE in rot.ctl(run.ada, "status").stderr, 30, "the advice")
        assert moment == "running" or len(run.unreadable()) == len(run.paged.history)
        run.check_other_shards()
        run.node.terminate()
        run.flip_back()
        run.node.start().wait_ready()
    else:
        assert moment == "running", "only a page in SQLite's cache can be written again"
    run.check_whole()


@either_backup
@pytest.mark.parametrize("place", ["the whole file", "reactions", "messages"])
def test_read_errors_that_pass_cost_nothing(single: SingleNode, place: str, has_backup: bool) -> None:
    run = single.run(has_backup)
    offsets = run.leaf(place, run.file) if place in HISTORY else WHOLE_FILE
    run.start()
    run.post()
    with single.faults.fail_reads(run.file, offsets=offsets) as fault:
        run.try_commands()
        run.unreadable()
        run.check_other_shards()
        assert fault.hits
    run.check_whole()
    assert RESTORE not in run.log()


@either_backup
@pytest.mark.parametrize("place", ["the whole file", "reactions"])
def test_slow_reads_cost_nothing(single: SingleNode, place: str, has_backup: bool) -> None:
    run = single.run(has_backup)
    offsets = run.leaf(place, run.file) if place in HISTORY else WHOLE_FILE
    run.start()
    run.post()
    with single.faults.delay_reads(run.file, offsets=offsets):
        assert "react" in run.try_commands()
        run.check_other_shards()
    run.check_whole()
    assert metric(run.node, "roost_shard_damage_total") == 0


@either_backup
@pytest.mark.parametrize("suffix", ["", "-wal"])
def test_a_failed_sync_costs_a_restart(single: SingleNode, suffix: str, has_backup: bool) -> None:
    run = single.run(has_backup)
    run.start()
    run.post()
    with single.faults.fail_syncs(Path(f"{run.file}{suffix}")) as fault:
        run.try_commands()
        # SQLite syncs at a checkpoint, which a full WAL starts.
        texts = (f"{number:04} " + "long " * 700 + "." for number in range(3000))

        def has_failed() -> bool:
            if not fault.hits and run.try_post(next(texts)):
                run.ada.get("/v1/messages", params={"channel_id": run.paged.sibling, "limit": 1})
            return bool(fault.hits)

        until(has_failed, 300, "a sync")
    assert run.node.process.wait(60) == 1
    run.node.start().wait_ready()
    run.check_whole()
    assert RESTORE not in run.log()


@pytest.fixture(scope="module")
def three(paged: Paged) -> Iterator[tuple[Cluster, Iterator[int]]]:
    """The cluster, and a new target for each run."""
    with paged.cluster(3) as (cluster, _):
        yield cluster, iter(range(TARGET, TARGET + 100, 5))


@pytest.mark.parametrize("role", ["leader", "follower"])
@pytest.mark.parametrize("place", HISTORY)
def test_three_nodes_heal_old_history_that_commands_need(
    paged: Paged, three: tuple[Cluster, Iterator[int]], place: str, role: str
) -> None:
    cluster, targets = three
    run = Run(paged, cluster, target=next(targets))
    paged.stop(cluster.nodes)
    run.start()
    until(lambda: run.ben.post(f"/v1/channels/{paged.room}/join").is_success, 60, "Ben's return")
    leader = until(lambda: rot.shard_status(run.ada, run.shard)["leader"], 30, "a leader")
    node = next(node for node in cluster.nodes if (node.ready_line().group(1) == leader) == (role == "leader"))
    run.flip(place, node)
    run.check_whole()
    assert metric(node, "roost_shard_damage_total") >= 1
    assert RESTORE not in node.tail(100_000)

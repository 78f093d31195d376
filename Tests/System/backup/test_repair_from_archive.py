"""A node rebuilds a damaged shard from its own archive and log, and only if the two join."""

import contextlib
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from roostkit import cleartext, rot
from roostkit.archives import OPTIONS, Archive, flip_bit, roost, take_point
from roostkit.cases import sampled
from roostkit.file_faults import FileFaults
from roostkit.load import until
from roostkit.nodes import Cluster, Node
from roostkit.rest import login
from roostkit.rights import ok
from roostkit.shards import shard_of

pytestmark = pytest.mark.heavy

REBUILT = "Rebuilt a shard's file from the backup archive"
WAITING = "waiting for the backup archive"
UNUSABLE = "the backup archive cannot repair it"
BAD_ADVICE = ("restore from a backup", "history is lost")


class Site:
    """A workspace whose history is only in its shard files, and an archive that gets points only on request."""

    def __init__(self, aged: rot.Aged, cluster: Cluster, archive: Archive) -> None:
        self.aged, self.cluster, self.archive = aged, cluster, archive
        self.node, self.shard = cluster.nodes[0], shard_of(aged.channel)
        self.ada = login(self.node.start().wait_ready(), "ada")
        self.history = aged.history

    def write_more(self, text: str = "Only the log has this") -> None:
        """Adds a message, and deletes one that the base has."""
        doomed = self.history[self.aged.secret + 140]
        assert self.ada.delete(f"/v1/messages/{doomed['id']}").is_success
        self.ada.say(self.aged.channel, text)
        self.history = rot.history(self.ada, self.aged.channel)

    def damage(self, node: Node, how: str = "a flipped bit", shard: int | None = None) -> None:
        """Kills the node, so that it adds no final point."""
        node.kill()
        file = rot.shard_file(node, self.shard if shard is None else shard)
        rot.checkpoint(file)
        if how == "a flipped bit":
            rot.flip_secret(file)
        elif how == "a destroyed file":
            file.write_bytes(b"\xa5" * file.stat().st_size)
        else:
            file.unlink()

    def find_damage(self) -> None:
        """The request may fail for a shard that is stopped, whose damage is known."""
        assert self.ada.post("/v1/cluster/scrub", timeout=60).status_code in (200, 202, 204, 503)

    def wait_until_whole(self) -> None:
        until(lambda: any(REBUILT in log_of(node) for node in self.cluster.nodes), 180, "the rebuild")
        self.check_whole()

    def check_whole(self) -> None:
        """With the session from before the damage."""
        for node in self.cluster.nodes:
            node.wait_ready()
            folder = node.data / "shards"
            until(lambda folder=folder: not leftovers(folder), 120, "a whole file and nothing else")
            assert not any(advice in log_of(node) for advice in BAD_ADVICE)
        until(lambda: not rot.readable(self.ada, self.aged.channel, self.history), 60, "all of the history")
        assert rot.history(self.ada, self.aged.channel) == self.history
        self.ada.say(self.aged.channel, "The shard takes writes")

    def wait_for_status(self, text: str) -> None:
        until(lambda: text in rot.ctl(self.ada, "status", status=None).stderr, 120, text)


def log_of(node: Node) -> str:
    return node.tail(100_000)


def leftovers(folder: Path) -> list[Path]:
    return [*folder.glob("*.damage*"), *folder.glob("*.rebuilt*")]


@pytest.fixture(scope="module")
def aged(tmp_path_factory: pytest.TempPathFactory) -> rot.Aged:
    return rot.Aged(tmp_path_factory.mktemp("aged"), messages=300)


def backup_options(archive: Archive) -> list[str]:
    return ["--backup-to", archive.location, "--backup-key-file", str(archive.key), "--backup-every", "1h"]


@contextlib.contextmanager
def running(aged: rot.Aged, archive: Archive, size: int = 1, *, has_backup: bool = True) -> Iterator[Site]:
    """Only the first node is started."""
    with Cluster(size, [*OPTIONS, *(backup_options(archive) if has_backup else [])], seeds="first") as cluster:
        shutil.copytree(aged.folder / "data", cluster.nodes[0].data)
        yield Site(aged, cluster, archive)


@pytest.fixture
def site(aged: rot.Aged, tmp_path: Path) -> Iterator[Site]:
    """One node, with writes after its last point."""
    with running(aged, Archive(tmp_path)) as site:
        take_point(site.ada)
        site.write_more()
        yield site


@pytest.mark.parametrize("how", sampled(["a flipped bit", "a destroyed file", "a missing file"]))
def test_one_node_rebuilds_a_shard_and_loses_nothing(site: Site, how: str) -> None:
    site.damage(site.node, how)
    site.node.start().wait_ready()
    site.find_damage()
    site.wait_until_whole()
    rot.wait_for_search(site.ada)
    assert rot.scrub(site.ada)["conflict"] == 0
    take_point(site.ada)
    site.archive.run("verify")


@pytest.mark.long
def test_a_running_node_rebuilds_a_shard_again_and_again(site: Site) -> None:
    file = rot.shard_file(site.node, site.shard)
    for count in range(1, 5):
        rot.flip_secret(file)
        site.find_damage()
        until(lambda count=count: log_of(site.node).count(REBUILT) == count, 120, "the rebuild")
        until(lambda: not leftovers(file.parent), 60, "the switch")
        assert rot.scrub(site.ada)["conflict"] == 0
    site.check_whole()
    assert site.node.starts == 1


@pytest.mark.long
def test_the_directory_is_rebuilt_with_its_latest_revocations(site: Site) -> None:
    ended = login(site.node, "ada")
    assert ended.post("/auth/logout").is_success
    until(lambda: ended.get("/v1/users/me").status_code == 401, 30, "the revocation")
    site.damage(site.node, "a destroyed file", shard=0)
    site.node.start()
    site.wait_until_whole()
    assert ended.get("/v1/users/me").status_code == 401


@pytest.mark.long
@pytest.mark.parametrize("failpoint", ["repair.archive.loaded", "snapshot.record.after", "snapshot.adopt"])
def test_a_node_that_is_killed_during_the_repair_goes_on(site: Site, failpoint: str) -> None:
    site.damage(site.node, "a destroyed file")
    site.node.environment["ROOST_FAILPOINTS"] = f"{failpoint}=crash"
    assert site.node.start().process.wait(120) != 0
    del site.node.environment["ROOST_FAILPOINTS"]
    site.node.start()
    site.check_whole()


@pytest.mark.long
@pytest.mark.parametrize("fault", ["down", "hung"])
def test_the_repair_waits_for_the_archive_and_the_rest_serves(site: Site, fault: str) -> None:
    site.damage(site.node)
    faults = FileFaults.of(site.node)
    pieces = site.archive.path / f"*/bases/{site.shard:04}/*-00000000"
    with site.archive.unreachable() if fault == "down" else faults.delay_reads(pieces):
        site.node.start().wait_ready()
        site.find_damage()
        until(lambda: WAITING in log_of(site.node), 120, "the end of the other sources")
        site.wait_for_status("damage_waiting_for_archive" if fault == "down" else "damage_repairing")
        words = "--data", site.node.data, "--shards", site.shard, "--accept-data-loss", "--give-up-history"
        roost("node", "force-quorum", *words, status=1)
        site.ada.say(site.aged.other, "Other channels work")
        later = site.ada.say(site.aged.channel, "And so does this one")
        site.history[later["seq"]] = rot.content(ok(site.ada.get(f"/v1/messages/{later['id']}")))
    site.wait_until_whole()


@pytest.mark.long
@pytest.mark.parametrize("how", ["a flipped bit", "a destroyed file"])
def test_a_damaged_base_changes_nothing_and_the_status_says_why(site: Site, how: str) -> None:
    site.damage(site.node, how)
    for piece in site.archive.path.glob(f"*/bases/{site.shard:04}/*-00000000"):
        flip_bit(piece)
    site.node.start().wait_ready()
    site.find_damage()
    site.wait_for_status(UNUSABLE)
    if how == "a flipped bit":
        site.wait_for_status("give up the damaged history")
    else:
        until(lambda: ok(cleartext.get(site.node.http + "/ready"))["shards"]["refused"] == 1, 60, "the refusal")
        assert set(rot.shard_file(site.node, site.shard).read_bytes()) == {0xA5}
    assert REBUILT not in log_of(site.node) and not list((site.node.data / "shards").glob("*.rebuilt*"))


@pytest.mark.long
def test_the_archive_of_a_clone_is_not_used(aged: rot.Aged, tmp_path: Path) -> None:
    archive = Archive(tmp_path)
    with running(aged, archive) as clone:
        clone.write_more("Written by the clone")
        take_point(clone.ada)
        clone.node.terminate()
    with running(aged, archive, has_backup=False) as site:
        site.write_more()
        site.damage(site.node)
        site.node.options += backup_options(archive)
        site.node.start().wait_ready()
        site.find_damage()
        site.wait_for_status(UNUSABLE)
        assert aged.secret in rot.readable(site.ada, aged.channel, site.history)
        assert REBUILT not in log_of(site.node)


@pytest.mark.long
@pytest.mark.parametrize("how", ["a flipped bit", "a destroyed file"])
def test_a_cluster_without_a_whole_replica_heals(aged: rot.Aged, tmp_path: Path, how: str) -> None:
    """The later nodes get snapshots, so their logs lack the first entries after the base."""
    with running(aged, Archive(tmp_path), 3) as site:
        take_point(site.ada)
        site.write_more()
        for node in site.cluster.nodes[1:]:
            node.start().wait_ready()
        site.cluster.wait_replicated(site.ada.token)
        site.cluster.wait_leaders_settled(site.ada.token)
        take_point(site.ada)
        for node in site.cluster.nodes:
            node.kill()
        for node in site.cluster.nodes:
            site.damage(node, how)
        site.cluster.start()
        site.find_damage()
        site.wait_until_whole()
        assert rot.scrub(site.ada)["conflict"] == 0

"""A failed sync is final. A second one could succeed without the pages that the kernel has dropped."""

import errno
import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest
from roostkit import cleartext, files, rot
from roostkit.file_faults import Fault, FileFaults, build_vfs
from roostkit.nodes import Cluster, Node
from roostkit.rest import Person, register
from roostkit.shards import shard_of

OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
# Each transaction starts an automatic checkpoint. Prints how many succeeded, and the error of an explicit checkpoint.
WRITER = """
import ctypes, json, sqlite3, sys
assert ctypes.CDLL(sys.argv[1]).page_checksums_register() == 0
database = sqlite3.connect(sys.argv[2], isolation_level=None)
database.executescript("PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 1")
written, error = 0, None
try:
    while written < 10:
        database.execute("INSERT INTO numbers VALUES (?)", [written])
        written += 1
    database.execute("PRAGMA wal_checkpoint(TRUNCATE)")
except sqlite3.Error as failure:
    error = failure.sqlite_errorname
database.close()
print(json.dumps([written, error]))
"""


@pytest.fixture(scope="module")
def vfs(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return build_vfs(tmp_path_factory.mktemp("vfs"))


@pytest.mark.parametrize(
    ("name", "skip", "written"),
    [("shard/file", 0, 10), ("shard/file-wal", 1, 10), ("shard/file-wal", 0, 0), ("shard", 0, 0)],
)
def test_sqlite_keeps_its_wal_after_one_failed_sync(
    vfs: Path, tmp_path: Path, name: str, skip: int, written: int
) -> None:
    file = tmp_path / "shard/file"
    file.parent.mkdir()
    rot.query(file, "PRAGMA journal_mode = WAL")
    rot.query(file, "CREATE TABLE numbers (number)")
    faults = FileFaults(tmp_path)
    with faults.fail_syncs(tmp_path / name, skip=skip) as fault:
        output = subprocess.check_output([sys.executable, "-S", "-c", WRITER, vfs, file], env=faults.environment)
    assert fault.hits == 1
    assert json.loads(output) == [written, "SQLITE_IOERR_FSYNC"]
    if written:
        assert Path(f"{file}-wal").stat().st_size > written * rot.PAGE
    assert rot.query(file, "SELECT count(*) FROM numbers") == [(written,)]


@pytest.fixture
def node() -> Iterator[Node]:
    """Not started."""
    with Cluster(1, OPTIONS) as cluster:
        yield cluster.nodes[0]


def assert_stops(node: Node, reason: str) -> None:
    assert node.process.wait(60) == 1
    assert "Fatal error; the node is stopping" in node.tail() and reason in node.tail(), node.tail()


def post_until_it_hits(fault: Fault, ada: Person, room: str) -> list[str]:
    """Fills SQLite's WAL until it starts a checkpoint. Returns the acknowledged texts."""
    acknowledged = []
    for number in range(3000):
        text = f"{number} " + "long " * 700 + "."
        try:
            if ada.post("/v1/messages", {"channel_id": room, "text": text}).status_code == 202:
                acknowledged.append(text)
            # A read makes the node write the rows.
            ada.get("/v1/messages", params={"channel_id": room, "limit": 1})
        except httpx.TransportError:
            break
        if fault.hits:
            break
    return acknowledged


@pytest.mark.long
@pytest.mark.parametrize("suffix", ["", "-wal"])
def test_a_failed_sync_of_a_shard_file_stops_the_node_and_loses_nothing(node: Node, suffix: str) -> None:
    faults = FileFaults.of(node)
    ada = register(node.start().wait_ready(), "ada")
    room = ada.channel()["id"]
    with faults.fail_syncs(Path(f"{rot.shard_file(node, shard_of(room))}{suffix}")) as fault:
        acknowledged = post_until_it_hits(fault, ada, room)
    assert fault.hits == 1
    assert_stops(node, f"{shard_of(room):04}.sqlite")
    node.start().wait_ready()
    assert [message["text"] for message in ada.history(room)][: len(acknowledged)] == acknowledged
    assert rot.scrub(ada)["ok"] == 17


@pytest.mark.long
@pytest.mark.parametrize("name", ["wal", "wal/*.new"])
def test_a_failed_sync_for_a_spare_segment_of_the_log_stops_the_node(node: Node, name: str) -> None:
    faults = FileFaults.of(node)
    ada = register(node.start().wait_ready(), "ada")
    room = ada.channel()["id"]
    ada.say(room, "before")
    node.terminate()
    spare = max((node.data / "wal").glob("*.wal"))
    if not any(spare.read_bytes()[: rot.PAGE]):
        spare.unlink()
    with faults.fail_syncs(node.data / name):
        assert_stops(node.start(), f"errorNumber: {errno.EIO}")
    node.start().wait_ready()
    assert [message["text"] for message in ada.history(room)] == ["before"]


@pytest.mark.long
def test_a_failed_sync_of_an_upload_leaves_nothing_that_counts_as_stored(node: Node) -> None:
    faults = FileFaults.of(node)
    ada = register(node.start().wait_ready(), "ada")
    room, root = ada.channel()["id"], node.data / "files"
    # In the order of a chunk's syncs. Each has a pattern for what must be gone after its failure.
    steps = [("incoming/*", "incoming/*"), (".", "0*"), ("0*", "0*/*"), ("0*/*", "0*/*/*")]
    for synced, leftovers in steps:
        url = files.announce(ada, room, "a.txt", 4)["upload"]["url"]
        with faults.fail_syncs(root / synced, times=100) as fault:
            assert cleartext.request("PUT", url, content=b"text", timeout=60).status_code >= 500
        assert fault.hits and not list(root.glob(leftovers)), synced
    assert files.download(ada, files.upload(ada, room, "a.txt", b"text")).content == b"text"

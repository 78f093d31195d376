"""Bit rot in shard files, in a lived-in workspace whose log no longer has its history."""

import contextlib
import itertools
import json
import shutil
import sqlite3
from pathlib import Path

from roostkit.archives import OPTIONS, Archive, roost, take_point
from roostkit.lived_in import lived_in
from roostkit.load import until
from roostkit.nodes import Cluster, Node
from roostkit.rest import login

PAGE = 4096
# The field of a log block's header that has the number of blocks in its batch.
BATCH_BLOCKS = slice(28, 32)
SECRET = "Please pay 1000 euros"
STATE = ["sqlite_schema", "mark", "channel", "run", "record", "item"]
DERIVED = ["page_summary", "page_marks", "mark_copy", "record_copy", "sqlite_autoindex_channel_1",
           "search_entry", "sqlite_autoindex_search_entry_1", "search_todo", "search_block",
           "search_key", "search_former", "grdb_migrations", "sqlite_autoindex_grdb_migrations_1"]


class Aged:
    """A restored node has the history only in its shard files, as every node does after twelve hours."""

    def __init__(self, folder, messages=1200):
        self.folder = Path(folder)
        archive = Archive(self.folder)
        with archive.cluster(1) as cluster:
            take_point(self.fill(cluster.start(), messages))
            cluster.nodes[0].terminate()
        archive.run("restore", "--data", self.folder / "data")

    def fill(self, cluster, messages):
        """Returns the administrator."""
        workspace = lived_in(cluster, people=12, channels=6, messages=messages, busiest=0.6)
        ada = login(cluster.nodes[0], "ada")
        self.channel = workspace.channel_ids["engineering"]
        self.secret = ada.say(self.channel, SECRET)["seq"]
        for number in range(150):
            ada.say(self.channel, f"Later message {number}. " + "It fills the page. " * 10)
        self.history = history(ada, self.channel)
        self.other = workspace.channel_ids["general"]
        self.other_history = history(ada, self.other)
        return ada

    @contextlib.contextmanager
    def cluster(self, size):
        """Yields the running cluster and its administrator. Nodes after the first get their files by snapshot."""
        with Cluster(size, OPTIONS, seeds="first") as cluster:
            shutil.copytree(self.folder / "data", cluster.nodes[0].data)
            cluster.start()
            ada = login(cluster.nodes[0], "ada")
            cluster.wait_replicated(ada.token, voters=size)
            wait_for_search(ada)
            yield cluster, ada

    def shard(self, node):
        """The number of the shard that has the busy channel."""
        files = [file for file in sorted((node.data / "shards").glob("*.sqlite")) if query(
            file, "SELECT 1 FROM run WHERE instr(body, CAST(? AS BLOB))", SECRET)]
        return int(files[0].stem)


def wait_for_search(person):
    until(lambda: person.get("/v1/search/messages", params={"q": "euros"}).status_code == 200, 60, "the search index")


def history(person, channel):
    """seq -> what a reader sees of each message."""
    return {message["seq"]: content(message) for message in person.history(channel)}


def content(message):
    """Without the links to files, which are signed."""
    return {name: value for name, value in message.items() if name != "files"}


def shard_file(node, shard):
    return node.data / "shards" / f"{shard:04}.sqlite"


def active_segment(node: Node) -> Path:
    """The file of the log that is being written. The later ones are spares, which have only zeros."""
    def is_used(segment: Path) -> bool:
        with segment.open("rb") as opened:
            return any(opened.read(PAGE))

    return max(filter(is_used, (node.data / "wal").glob("*.wal")))


def flip_logged_message(segment: Path, start: int) -> None:
    """Flips a bit in the batch of a long message, about halfway between the offset `start` and the end of the log."""
    data = segment.read_bytes()
    # The log masks its payload. A long message takes two blocks; a marker takes one, and its loss damages no shard.
    blocks = [
        offset
        for offset in range(start - start % PAGE + PAGE, len(data), PAGE)
        if int.from_bytes(data[offset : offset + PAGE][BATCH_BLOCKS], "little") > 1
    ]
    flip(segment, blocks[len(blocks) // 2] + PAGE // 2)


def query(file, sql, *arguments):
    with contextlib.closing(sqlite3.connect(file)) as database:
        return database.execute(sql, arguments).fetchall()


def checkpoint(file):
    """Moves SQLite's WAL into the file, where the damage is to be."""
    until(lambda: query(file, "PRAGMA wal_checkpoint(TRUNCATE)")[0][0] == 0, 20, "a checkpoint")


def flip(file, offset, bit=3):
    with open(file, "r+b") as opened:
        opened.seek(offset)
        byte = opened.read(1)[0]
        opened.seek(offset)
        opened.write(bytes([byte ^ 1 << bit]))


def flip_secret(file, text=SECRET):
    """Turns 1000 into 9000 in the message's row."""
    checkpoint(file)
    data = file.read_bytes()
    for (page,) in query(file, "SELECT pageno FROM dbstat WHERE name = 'run'"):
        if (offset := data.find(text.encode(), (page - 1) * PAGE, page * PAGE)) >= 0:
            return flip(file, offset + text.index("1000"))
    raise AssertionError(f"{file} lacks the message")


def leaf(file, name, row=None):
    """The bytes of the page that has a table's or an index's row of that rank, or else of its middle page."""
    pages = query(file, "SELECT pageno, ncell FROM dbstat WHERE name = ? AND pagetype = 'leaf' ORDER BY path", name)
    page = pages[len(pages) // 2][0]
    if row is not None:
        # A table without rowids has one row between two leaves, in an interior page.
        ends = itertools.accumulate(cells + (name in ("record", "item")) for _, cells in pages)
        page = next(page for (page, _), end in zip(pages, ends, strict=True) if row < end)
    return range((page - 1) * PAGE, page * PAGE)


def flip_in(file, name):
    """Flips a bit in the content of a table's or an index's middle page."""
    checkpoint(file)
    flip(file, leaf(file, name)[-20])


def ctl(person, *words, status=0):
    token = person.node.folder / "token"
    token.touch(0o600)
    token.write_text(person.token)
    return roost("ctl", *words, "--server", person.node.http, "--token-file", token, status=status)


def scrub(person, status=0):
    return json.loads(ctl(person, "scrub", "--wait", "--wait-seconds", "120", "--json", status=status).stdout)


def shard_status(person, shard):
    return next(found for found in person.get("/v1/cluster").json()["shards"] if found["id"] == shard)


def damage(person, shard):
    return [replica["damage"] for replica in shard_status(person, shard)["replicas"] if replica["damage"]]


def readable(person, channel, expected):
    """Reads pages of 25 messages, and returns the messages that were refused. What is served must be right."""
    refused, seqs = [], sorted(expected)
    for start in range(0, len(seqs), 25):
        page = seqs[start:start + 25]
        answer = person.get("/v1/messages", params={"channel_id": channel, "after": page[0] - 1, "limit": len(page)})
        if answer.status_code == 503:
            refused += page
        else:
            assert answer.status_code == 200, answer.text
            assert {m["seq"]: content(m) for m in answer.json()["items"]} == {seq: expected[seq] for seq in page}
    return refused

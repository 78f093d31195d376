"""The archive's format, checked with a second implementation of docs/internals/backup-format.md, and `backup list`."""
import hashlib
import hmac
import io
import os
import zlib
from concurrent.futures import ThreadPoolExecutor

import pytest
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from roostkit.archives import Archive, BucketArchive, archive_in, roost, take_point
from roostkit.files import upload
from roostkit.rest import register

CLUSTER, OTHER = "a" * 32, "b" * 32
START = 1_800_000_000_000   # 2027-01-15T08:00:00Z
TIME_MAX = 9_999_999_999_999


class Cipher:
    def __init__(self, key_file, cluster):
        def derive(purpose):
            kdf = HKDF(SHA256(), 32, cluster.encode(), f"roost backup 1 {purpose}".encode())
            return kdf.derive(key_file.read_bytes().strip())
        self.content, self.names = AESGCM(derive("content")), derive("names")
        self.header = b"ROOSTBAK\x01" + roost("key", "fingerprint", key_file).stdout.strip().encode()

    def seal(self, name, content):
        nonce = os.urandom(12)
        return self.header + nonce + self.content.encrypt(nonce, b"\0" + content, self.header + name.encode())

    def open(self, name, sealed):
        assert sealed[:25] == self.header
        plain = self.content.decrypt(sealed[25:37], sealed[37:], self.header + name.encode())
        return zlib.decompress(plain[5:]) if plain[0] else plain[1:]


class Fields(io.BytesIO):
    def fixed(self, size):
        return int.from_bytes(self.read(size), "little")

    def var(self):
        byte = self.fixed(1)
        return byte if byte < 0x80 else byte & 0x7F | self.var() << 7


def put(archive, name, content):
    if isinstance(archive, BucketArchive):
        archive.s3.put_object(Bucket=archive.BUCKET, Key=f"{archive.PREFIX}/{name}", Body=content)
    else:
        (archive.path / name).parent.mkdir(parents=True, exist_ok=True)
        (archive.path / name).write_bytes(content)


def add_cluster(archive, cluster, key, ranges):
    """A marker, and empty points at the given seconds: `list` reads only their names."""
    put(archive, f"clusters/{cluster}", Cipher(key, cluster).seal(f"clusters/{cluster}", bytes.fromhex(cluster)))
    names = [f"{cluster}/points/{TIME_MAX - START - second * 1000:013}-{START + seconds[0] * 1000:013}"
             for seconds in ranges for second in seconds]
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda name: put(archive, name, b""), names))


@pytest.mark.parametrize("store", ["folder", pytest.param("s3", marks=pytest.mark.long)])
def test_list_shows_the_ranges_of_the_clusters_that_the_key_opens(tmp_path, store):
    other_key = tmp_path / "other.key"
    roost("key", "new", "--out", other_key)
    with archive_in(store, tmp_path) as archive:
        put(archive, "README", b"not an object of Roost")
        assert archive.clusters() == []
        add_cluster(archive, OTHER, other_key, [[0]])
        assert "wrong key" in archive.run("list", status=1).stderr

        # More points than one page of an S3 listing holds.
        add_cluster(archive, CLUSTER, archive.key, [range(0, 1021), [3600]])
        put(archive, f"{CLUSTER}/points/{0:013}-{START:013}.0123456789abcdef.part", b"")
        assert archive.clusters() == [{"id": CLUSTER, "ranges": [
            {"from": "2027-01-15T08:00:00.000Z", "to": "2027-01-15T08:17:00.000Z"},
            {"from": "2027-01-15T09:00:00.000Z", "to": "2027-01-15T09:00:00.000Z"}]}]
        table = archive.run("list")
        assert [line.split()[-1] for line in table.stdout.splitlines()] == ["POINTS", "1021", "1"]
        assert f"skipped cluster {OTHER}" in table.stderr

        # The points are empty, so the error shows which one a time selects.
        for time, second in [("08:00:07Z", 7), ("08:00:07.999Z", 7), ("09:59:59+01:00", 1020), ("23:00:00Z", 3600)]:
            failed = archive.run("verify", "--cluster", CLUSTER, "--at", f"2027-01-15T{time}", status=1)
            assert f"points/{TIME_MAX - START - second * 1000:013}-" in failed.stderr, (time, failed.stderr)


def test_list_names_what_is_wrong(tmp_path):
    archive = Archive(tmp_path)
    exposed, junk = tmp_path / "exposed.key", tmp_path / "junk.key"
    exposed.write_bytes(archive.key.read_bytes())
    exposed.chmod(0o644)
    junk.touch(0o600)
    for location, key, status, complaint in [
        (archive.path, archive.key, 1, "No such file or directory"),
        (archive.key, archive.key, 1, "Not a directory"),
        (tmp_path, tmp_path / "none.key", 1, "does not exist"),
        (tmp_path, exposed, 1, "chmod 600"),
        (tmp_path, junk, 1, "does not contain a key"),
        ("", archive.key, 2, "--from"),
        ("s3:/backups", archive.key, 2, "is not a directory or s3://"),
        ("gs://backups", archive.key, 2, "is not a directory or s3://"),
    ]:
        failed = roost("backup", "list", "--from", location, "--key-file", key, status=status)
        assert complaint in failed.stderr, (location, key, failed.stderr)
    assert not archive.path.exists()


def read_shard(point, cluster, read, names):
    """Reads one shard of a point, and returns its base and the bytes of its segments."""
    shard, time, random, head = (point.fixed(size) for size in (2, 8, 4, 8))
    _, base_index, base_length, last, _, _, index = (point.var() for _ in range(7))
    point.fixed(8)
    assert point.var() == 0 and base_index <= index <= last
    chain = f"{shard:04}/{time:013}{random:08x}"

    description = Fields(read(f"{cluster}/bases/{chain}-base"))
    assert description.var() == base_index
    description.fixed(8)
    assert description.var() == base_length
    digest, _, _ = description.read(description.var()), description.fixed(2), description.var()
    base = b"".join(read(f"{cluster}/bases/{chain}-{piece:08}") for piece in range(description.fixed(4)))
    assert base.startswith(b"SQLite format 3") and hashlib.sha256(base).digest() == digest

    segments = b""
    while head:
        name, = (name for name in names
                 if name.startswith(f"{cluster}/entries/{chain}-") and f"-{last:016x}-{head:016x}-" in name)
        first, _, _, head = (int(number, 16) for number in name.split("-")[-4:])
        segment = Fields(read(name))
        assert (segment.var(), segment.var()) == (last - first + 1, first)
        segments, last = segment.read() + segments, first - 1
    assert last == base_index
    return base, segments


def test_the_documented_format_reads_what_a_node_writes(tmp_path):
    archive, content = Archive(tmp_path), os.urandom(1000)
    with archive.cluster(1) as nodes:
        ada = register(nodes.start().nodes[0])
        room = ada.channel()["id"]
        take_point(ada)
        ada.say(room, "the launch is on Tuesday")
        upload(ada, room, "plan.bin", content)
        take_point(ada)
    objects = archive.objects()
    cluster = archive.clusters()[0]["id"]
    cipher = Cipher(archive.key, cluster)

    def read(name):
        return cipher.open(name, objects[name])

    newest = min(name for name in objects if "/points/" in name and not name.endswith(".part"))
    point = Fields(read(newest))
    assert newest == f"{cluster}/points/{TIME_MAX - point.fixed(8):013}-{point.fixed(8):013}"
    shards = [read_shard(point, cluster, read, objects) for _ in range(point.var())]
    assert point.read() == b""
    assert any(b"the launch is on Tuesday" in segments for _, segments in shards)

    chunk = hmac.digest(cipher.names, hashlib.sha256(content).digest(), "sha256")[:16]
    assert [read(name) for name in objects if name.endswith(f"/{chunk.hex()}")] == [content]
    assert any(chunk in read(name) for name in objects if "/chunk-lists/" in name and not name.endswith(".part"))

"""A restore saves what it can: from a damaged archive, through an outage, on a small disk, and in several runs."""
import contextlib
import json
import os
import random
import re
import subprocess
import threading
import time
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from roostkit import clock, rot
from roostkit.archives import OPTIONS, Archive, BucketArchive, download, flip_bit, seconds, take_point
from roostkit.faulty_proxy import FaultyProxy, response
from roostkit.load import until
from roostkit.nodes import ROOT, Cluster
from roostkit.rest import login, register
from roostkit.rights import ok
from roostkit.team import picture, upload
from roostkit.tls import Certificate

CHUNK = 512 << 10
CONTENTS = {"large.bin": os.urandom(40 * CHUNK), "small.bin": os.urandom(1_000), "photo.png": picture(1200, 900)}
# Of a restored workspace without files: the log, and small shards.
BARE_MIB = 128 + 12


@pytest.fixture(scope="module")
def old(tmp_path_factory):
    """A stopped cluster's archive. An `early` point has one message, and the last has two."""
    old = SimpleNamespace(archive=Archive(tmp_path_factory.mktemp("salvage")))
    with old.archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        take_point(ada)
        old.room, old.files, old.chunks = ada.channel()["id"], {}, {}
        for name, content in CONTENTS.items():
            before = set(old.archive.objects())
            old.files[name] = upload(ada, name, content, channel_id=old.room)
            take_point(ada)
            old.chunks[name] = sorted(each for each in set(old.archive.objects()) - before if "/chunks/" in each)
        ok(ada.post("/v1/messages", {"channel_id": old.room, "text": "pay 1000", "file_ids": [*old.files.values()]}))
        old.early = take_point(ada)
        ada.say(old.room, "done")
        take_point(ada)
        node.terminate()
    return old


@pytest.fixture
def node():
    """A node that is not started, to restore into."""
    with Cluster(1, OPTIONS) as cluster:
        yield cluster.nodes[0]


def assert_serves(old, node, texts=("pay 1000", "done"), without=()):
    ada = login(node.start().wait_ready(), "ada")
    assert [message["text"] for message in ada.history(old.room)] == list(texts)
    rot.wait_for_search(ada)
    assert len(ok(ada.get("/v1/search/messages", params={"q": "pay"}))["items"]) == 1
    for name, file in old.files.items():
        if name in without:
            assert ada.get(f"/v1/files/{file}").status_code == 404
        else:
            assert download(ada, file) == CONTENTS[name]
    return ada


# Damage

@pytest.mark.long
def test_a_damaged_file_costs_only_that_file(old, tmp_path, node):
    copy, file = old.archive.copy_to(tmp_path), old.files["large.bin"]
    flip_bit(copy.path / old.chunks["large.bin"][7])
    verified = copy.run("verify", status=1)
    assert "can be restored" not in verified.stdout and f'{file}  "large.bin"' in verified.stdout
    assert old.chunks["large.bin"][7] in verified.stderr and "goes on without" in verified.stderr
    report = copy.restore(node)
    assert report["files_missing"] == [file]
    assert [(each["id"], each["name"]) for each in report["files_damaged"]] == [(file, "large.bin")]
    assert_serves(old, node, without=["large.bin"])


@pytest.mark.long
def test_a_missing_chunk_counts_as_damage_and_a_damaged_preview_costs_no_file(old, tmp_path, node):
    copy = old.archive.copy_to(tmp_path)
    contents = copy.decrypted()
    [preview] = [name for name in old.chunks["photo.png"] if contents[name] != CONTENTS["photo.png"]]
    flip_bit(copy.path / preview)
    (copy.path / old.chunks["small.bin"][0]).unlink()
    for report in json.loads(copy.run("verify", "--json", status=1).stdout), copy.restore(node):
        assert report["files_missing"] == [old.files["small.bin"]]
        assert [each["name"] for each in report["previews_damaged"]] == ["photo.png"]
    assert_serves(old, node, without=["small.bin"])


def last_object(archive, pattern):
    return max(archive.path.glob(pattern), key=lambda file: file.stat().st_mtime_ns)


# The object, and what a restore does about its damage.
KINDS = {
    "marker": ("clusters/*", "restores"),
    "chunk list": ("*/chunk-lists/*/*", "restores"),
    "chunk": ("*/chunks/*/*", "lists a file"),
    "point": ("*/points/*", "names a point"),
    "segment": ("*/entries/*/*", "names a point"),
    "base": ("*/bases/*/*-base", "has no point"),
    "piece": ("*/bases/*/*-00000000", "has no point"),
}
# Magic, format, key fingerprint, nonce, ciphertext and tag.
OFFSETS = 0, 8, 12, 30, 38, -1


@pytest.mark.long
@pytest.mark.parametrize("kind", KINDS)
def test_a_flipped_bit_in_any_object_yields_no_wrong_byte(old, tmp_path, node, kind):
    copy, (pattern, outcome) = old.archive.copy_to(tmp_path), KINDS[kind]
    damaged = last_object(copy, pattern)
    name = str(damaged.relative_to(copy.path))
    for offset in OFFSETS:
        flip_bit(damaged, offset)
        said = copy.run("verify", status=0 if outcome == "restores" else 1).stderr
        assert outcome == "restores" or f"{name} is damaged" in said
        flip_bit(damaged, offset)

    flip_bit(damaged)
    done = copy.run("restore", "--data", node.data, "--json", status=int("point" in outcome))
    if outcome == "has no point":
        assert name in done.stderr and "no good point" in done.stderr and "copy of the archive" in done.stderr
        flip_bit(damaged)
        done = copy.run("restore", "--data", node.data, "--json")
    elif outcome == "names a point":
        good = re.search(r"use it with --at (\S+)", done.stderr)[1]
        assert seconds(good) >= seconds(old.early)
        done = copy.run("restore", "--data", node.data, "--json", "--at", good)
    report = json.loads(done.stdout)
    assert len(report["files_damaged"] + report["previews_damaged"]) == (outcome == "lists a file")
    ada = login(node.start().wait_ready(), "ada")
    texts = [message["text"] for message in ada.history(old.room)]
    assert texts == ["pay 1000", "done"] or outcome == "names a point" and texts == ["pay 1000"]
    for name, file in old.files.items():
        assert file in report["files_missing"] or download(ada, file) == CONTENTS[name]


@pytest.mark.long
def test_a_damaged_file_does_not_hide_the_last_good_point(old, tmp_path):
    copy = old.archive.copy_to(tmp_path)
    flip_bit(copy.path / old.chunks["large.bin"][0])
    flip_bit(last_object(copy, "*/points/*"))
    good = re.search(r"use it with --at (\S+)", copy.run("verify", status=1).stderr)[1]
    assert seconds(good) >= seconds(old.early)


# Buckets and outages

@pytest.fixture(scope="module")
def store(old, tmp_path_factory):
    """The archive in MinIO, which also has a bucket for files."""
    with BucketArchive(tmp_path_factory.mktemp("store"), key=old.archive.key) as store:
        store.fill_from(old.archive)
        store.s3.create_bucket(Bucket="files")
        yield store


@pytest.fixture
def proxy(store):
    """Stands between the commands and the store."""
    direct = store.store_options
    with FaultyProxy(SimpleNamespace(http_port=int(store.address.partition(":")[2]))) as proxy:
        store.store_options = ("--s3-endpoint", proxy.url)
        yield proxy
    store.store_options = direct


def is_chunk_read(head):
    return bool(re.match(r"GET /[^?]*/chunks/", head))


def is_chunk_write(head):
    return head.startswith("PUT /files/")


def fail_after(count, matches):
    """A rule for an outage that begins after `count` matching requests."""
    passed, lock = [], threading.Lock()

    def rule(head):
        with lock:
            if len(passed) == count:
                return response(503)
            if matches(head):
                passed.append(head)
        return None
    return rule


def with_files_in_bucket(store, node):
    node.options += ["--files-store", "s3://files/team", "--s3-endpoint", store.endpoint]
    node.environment.update(store.environment)
    return "--files-store", "s3://files/team"


@pytest.mark.long
@pytest.mark.parametrize("target", ["disk", "bucket"])
def test_a_killed_restore_is_continued(old, store, proxy, node, target):
    options = with_files_in_bucket(store, node) if target == "bucket" else ()
    proxy.rule = fail_after(30, is_chunk_read)
    with store.running("restore", "--data", node.data, *options) as first:
        until(lambda: "retrying" in first.said(), 120, "the outage")
    assert node.start().process.wait(60) == 2

    proxy.rule, proxy.heads = lambda _: None, []
    done = store.run("restore", "--data", node.data, *options)
    assert "Continuing" in done.stderr
    assert not any("/bases/" in head or "/entries/" in head for head in proxy.heads)
    # Eight were in flight when the outage began.
    assert 0 < sum(map(is_chunk_read, proxy.heads)) <= sum(map(len, old.chunks.values())) - (30 - 8)
    assert any(node.data.glob("files/0*/*/*")) == (target == "disk")
    assert_serves(old, node)


@pytest.mark.long
def test_a_later_run_checks_what_it_keeps_and_takes_another_point(old, store, proxy, node):
    proxy.rule = fail_after(20, is_chunk_read)
    said = store.run("restore", "--data", node.data, "--retry-for", "1s", status=1).stderr
    assert "--retry-for" in said and "continues where it stopped" in said
    proxy.rule = lambda _: None
    flip_bit(next(node.data.glob("files/0*/*/*")))
    flip_bit(node.data / "roost-restore.incomplete/shard-1")
    os.truncate(node.data / "shards/0000.sqlite", 8192)
    (node.data / "shards/0002.sqlite").unlink()
    store.restore(node, "--at", old.early)
    assert_serves(old, node, texts=["pay 1000"])


@pytest.mark.long
@pytest.mark.parametrize(("command", "matches"), [
    ("verify", is_chunk_read), ("restore", is_chunk_read), ("restore", is_chunk_write), ("verify", None),
], ids=["verify", "reading", "writing", "at the start"])
def test_an_outage_of_the_store_is_waited_out(old, store, proxy, node, command, matches):
    options = ["--data", node.data, *with_files_in_bucket(store, node)] if command == "restore" else []
    proxy.rule = fail_after(10 if matches else 0, matches)
    with store.running(command, *options, "--json") as process:
        until(lambda: "retrying" in process.said(), 120, "the outage")
        proxy.rule = lambda _: None
        assert process.wait(120) == 0, process.said()
        assert json.loads(process.stdout.read())["files_missing"] == []
        assert "available again" in process.said()
    if command == "restore":
        assert_serves(old, node)


@pytest.mark.long
def test_an_archive_that_disappears_costs_no_file(old, store, proxy, node):
    listing = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"

    def empty_from_the_first_chunk(head):
        if not any(map(is_chunk_read, proxy.heads)):
            return None
        return response(200, listing) if "list-type" in head else response(404, "<Error><Code>NoSuchKey</Code></Error>")

    proxy.rule = empty_from_the_first_chunk
    with store.running("restore", "--data", node.data, "--json") as process:
        until(lambda: "has disappeared" in process.said(), 120, "the warning")
        proxy.rule = lambda _: None
        assert process.wait(120) == 0, process.said()
        assert json.loads(process.stdout.read())["files_missing"] == []


@pytest.mark.long
@pytest.mark.parametrize("hours", [0, 13])
def test_a_killed_verification_is_continued_while_it_is_recent(old, store, proxy, tmp_path, monkeypatch, hours):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    count = sum(map(len, old.chunks.values()))
    proxy.rule = fail_after(30, is_chunk_read)
    with store.running("verify") as first:
        until(lambda: "retrying" in first.said(), 120, "the outage")
        [folder] = tmp_path.glob("roost-verify-*")
        assert "Continuing" not in old.archive.run("verify").stderr
        assert folder.exists()
    [start] = tmp_path.glob("roost-verified-*/start")
    start.write_bytes((int.from_bytes(start.read_bytes(), "little") - hours * 3_600_000).to_bytes(8, "little"))

    proxy.rule, proxy.heads = lambda _: None, []
    done = store.run("verify")
    assert "3 files" in done.stdout and ("Continuing" in done.stderr) == (hours == 0)
    reads = sum(map(is_chunk_read, proxy.heads))
    assert reads == count if hours else count - 30 <= reads <= count - (30 - 8)
    assert not any(tmp_path.glob("roost-*"))


@pytest.mark.long
def test_a_restore_survives_a_kill_in_each_step(old, node):
    for sign in "shards/*.sqlite", "*/shard-9", "files/0*/*/*", "wal":
        with old.archive.running("restore", "--data", node.data) as process:
            # `until` polls too slowly for a small restore.
            while not any(node.data.glob(sign)):
                assert process.poll() is None, process.said()
                time.sleep(0.001)
        assert (node.data / "roost-restore.incomplete").exists()
    old.archive.restore(node)
    ada = assert_serves(old, node)
    assert len(ok(ada.get("/v1/admin/audit", params={"action": "cluster.restore"}))["items"]) == 1


@pytest.mark.long
def test_mistakes_with_buckets_fail_at_once(store, node, monkeypatch):
    said = store.run("restore", "--data", node.data, "--files-store", "s3://typo", status=1).stderr
    assert "bucket typo does not exist" in said and "retrying" not in said
    monkeypatch.setattr(store, "environment", {**store.environment, "ROOST_S3_SECRET_ACCESS_KEY": "wrong"})
    said = store.run("verify", status=1).stderr
    assert "credentials are wrong" in said and "retrying" not in said


@pytest.mark.long
def test_a_rehearsal_with_the_settings_of_a_node_leaves_its_bucket_alone(store, proxy, node, monkeypatch):
    monkeypatch.setattr(store, "environment", {**store.environment, "ROOST_FILES_STORE": "s3://files/team"})
    assert "add --files-store s3://files/team" in store.run("restore", "--data", node.data).stderr
    assert not any(map(is_chunk_write, proxy.heads))


@pytest.mark.long
def test_a_private_authority_is_trusted_by_option_variable_and_file(old, tmp_path):
    certificate, config = Certificate(tmp_path), tmp_path / "roost.json"
    config.write_text(json.dumps({"ca-file": str(certificate.file)}))
    with BucketArchive(tmp_path, key=old.archive.key, certificate=certificate) as store:
        store.fill_from(old.archive)
        said = store.run("verify", status=1).stderr
        assert "not trusted" in said and "retrying" not in said
        assert "--ca-file" in store.run("list", "--ca-file", config, status=2).stderr
        assert "POINTS" in store.run("list", "--ca-file", certificate.file).stdout
        assert "can be restored" in store.run("verify", "--config", config).stdout
        store.environment = {**store.environment, "ROOST_CA_FILE": str(certificate.file)}
        assert "Restored" in store.run("restore", "--data", tmp_path / "data").stdout


# Space

@contextlib.contextmanager
def disk(path, mebibytes):
    path.mkdir(parents=True)
    if subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={mebibytes}m", "tmpfs", path]).returncode:
        pytest.skip("needs the right to mount a tmpfs")
    try:
        yield path
    finally:
        subprocess.run(["umount", "--lazy", path], check=True)


@pytest.mark.long
def test_a_disk_that_is_too_small_is_refused_early_and_suffices_with_a_bucket(old, store, proxy, node):
    with disk(node.data, 100):
        said = store.run("restore", "--data", node.data, status=1).stderr
        assert "not enough space" in said and not any("/bases/" in head for head in proxy.heads)
        subprocess.run(["mount", "-o", f"remount,size={BARE_MIB}m", node.data], check=True)
        said = store.run("restore", "--data", node.data, status=1).stderr
        assert re.search(r"needs up to about \d+ MB of space .* and 21 MB for files", said)
        assert "not enough space" in said and "--files-store" in said
        assert not any(map(is_chunk_read, proxy.heads))
        store.restore(node, *with_files_in_bucket(store, node))
        subprocess.run(["mount", "-o", "remount,size=1g", node.data], check=True)
        assert_serves(old, node)


@pytest.mark.long
def test_files_of_other_points_do_not_count_against_the_disk(old, tmp_path):
    first = old.archive.clusters()[0]["ranges"][0]["from"]
    with disk(tmp_path / "data", BARE_MIB) as data:
        assert "may not fit" in old.archive.run("restore", "--data", data, "--at", first).stderr


@pytest.mark.long
def test_the_estimate_covers_the_search_index(tmp_path, node):
    archive, words = Archive(tmp_path), (ROOT / "RUNBOOK.md").read_text().split()
    with archive.cluster(1) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        room = ada.channel()["id"]
        for _ in range(500):
            ada.say(room, " ".join(random.choices(words, k=300)))
        take_point(ada)
    said = archive.run("restore", "--data", node.data).stderr
    used = sum(file.stat().st_size for file in node.data.rglob("*") if file.suffix != ".sqlite")
    rot.wait_for_search(login(node.start().wait_ready(), "ada"))
    node.terminate()
    used += sum(file.stat().st_size for file in node.data.rglob("*.sqlite"))
    assert used <= int(re.search(r"up to about (\d+) MB", said)[1]) * 10**6 <= used * 1.2


# Times

@pytest.mark.long
def test_verify_states_the_age_and_fails_on_it_only_if_asked(old, tmp_path, monkeypatch):
    monkeypatch.setattr(old.archive, "environment", clock.ahead(tmp_path, 90 * 24))
    assert "It is 90 days old." in old.archive.run("verify").stdout
    done = old.archive.run("verify", "--max-age", "2d", "--json", status=1)
    assert json.loads(done.stdout)["age_seconds"] // 86_400 == 90 and "--max-age 2d" in done.stderr
    assert "omit --at" in old.archive.run("verify", "--max-age", "2d", "--at", old.early, status=2).stderr


@pytest.mark.long
def test_a_point_in_the_future_does_not_pass_for_a_fresh_one(old, tmp_path, monkeypatch):
    monkeypatch.setattr(old.archive, "environment", clock.ahead(tmp_path, -72))
    assert all("in the future" in old.archive.run(command).stderr for command in ("list", "verify"))
    assert "cannot be checked" in old.archive.run("verify", "--max-age", "2d", status=1).stderr


@pytest.mark.long
def test_a_point_long_before_the_time_asked_for_is_a_warning_if_later_ones_exist(old, tmp_path, monkeypatch):
    copy = old.archive.copy_to(tmp_path)
    [cluster] = copy.clusters()
    last = seconds(cluster["ranges"][-1]["to"])
    at = datetime.fromtimestamp(last + 3 * 3600, UTC).isoformat()
    monkeypatch.setattr(copy, "environment", clock.ahead(tmp_path, 24))
    assert "warning" not in copy.run("verify", "--at", at).stderr

    # Only its name is read before the warning.
    later = int((last + 5 * 3600) * 1000)
    (copy.path / cluster["id"] / f"points/{9_999_999_999_999 - later:013}-{later:013}").touch()
    done = copy.run("restore", "--data", tmp_path / "data", "--at", at, "--json")
    assert "3 hours older than --at" in done.stderr
    assert any("3 hours older than --at" in warning for warning in json.loads(done.stdout)["warnings"])

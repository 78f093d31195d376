"""The archive looks after itself: damaged objects, a wrong clock, a clone of the machine, and a lost archive."""
import json
import os
import shutil
import signal
import subprocess
import time
from datetime import UTC, datetime

import pytest

from roostkit import clock
from roostkit.archives import (
    OPTIONS,
    Archive,
    BucketArchive,
    archive_in,
    ctl_backup,
    download,
    roost,
    seconds,
    take_point,
)
from roostkit.files import upload
from roostkit.load import until
from roostkit.manual import runs
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.releases import at_data_version
from roostkit.rest import login, register
from roostkit.rights import ok
from roostkit.volumes import volume

long = pytest.mark.long


def status(admin):
    return ok(admin.get("/v1/admin/backup"))


def codes(admin):
    return [problem["code"] for problem in status(admin)["problems"]]


def wait_for(admin, code, state):
    def shows():
        found = status(admin)
        return found["state"] == state and next((each for each in found["problems"] if each["code"] == code), None)
    problem = until(shows, 90, f"the problem {code}")
    assert metric(admin.node, f"roost_backup_{code}") > 0
    return problem["message"]


def ctl(admin, *command, status=0):
    token = admin.node.folder / "token"
    token.touch(0o600)
    token.write_text(admin.token)
    return roost("ctl", "backup", *command, "--server", admin.node.http, "--token-file", token, status=status)


@runs("roost ctl backup scrub")
def start_scrub(admin):
    assert "a new scrub begins" in ctl(admin, "scrub").stdout


def doctor(node):
    done = roost("doctor", "--json", *node.command()[2:], status=None, environment=node.environment)
    report = json.loads(done.stdout)
    return [(each["status"], each["message"]) for each in report["findings"] if each["check"] == "backup"]


def restart(node):
    node.terminate()
    return login(node.start().wait_ready(), "ada")


def restored_texts(archive, room, *options):
    with Cluster(1, OPTIONS) as cluster:
        archive.restore(cluster.nodes[0], *options)
        return [message["text"] for message in login(cluster.start().nodes[0], "ada").history(room)]


def points(archive):
    return {name for name in archive.objects() if "/points/" in name and not name.endswith(".part")}


# Damage

def put(archive, name, content):
    if isinstance(archive, BucketArchive):
        archive.s3.put_object(Bucket=archive.BUCKET, Key=f"{archive.PREFIX}/{name}", Body=content)
    else:
        (archive.path / name).write_bytes(content)


def remove(archive, name):
    if isinstance(archive, BucketArchive):
        archive.s3.delete_object(Bucket=archive.BUCKET, Key=f"{archive.PREFIX}/{name}")
    else:
        (archive.path / name).unlink()


def flip(archive, name):
    content = bytearray(archive.objects()[name])
    content[len(content) // 2] ^= 4
    put(archive, name, bytes(content))


KINDS = {
    "chunk": lambda name: "/chunks/" in name,
    "piece": lambda name: "/bases/0000/" in name and name.endswith("-00000000"),
    "base": lambda name: "/bases/0000/" in name and name.endswith("-base"),
    "segment": lambda name: "/entries/0000/" in name,
    "list": lambda name: "/chunk-lists/" in name,
    "point": lambda name: "/points/" in name,
    "marker": lambda name: name.startswith("clusters/"),
    "notes": lambda name: name.endswith("/notes"),
    "claim": lambda name: "/claims/" in name,
}
MATRIX = [(kind, "flipped", when, "folder") for kind in KINDS for when in ("running", "stopped")]
MATRIX += [(kind, "removed", "running", "folder") for kind in KINDS]
MATRIX += [(kind, "flipped", "running", "s3") for kind in ("chunk", "segment")]


@pytest.mark.parametrize(("kind", "fault", "when", "store"),
                         [MATRIX[0], *(pytest.param(*case, marks=long) for case in MATRIX[1:])])
def test_the_writer_heals_a_damaged_object(tmp_path, kind, fault, when, store):
    content = os.urandom(600_000)
    with archive_in(store, tmp_path) as archive:
        # A pass follows every ten seconds. New bases by age would hide the repair, but are not due within a pass.
        with archive.cluster(1, "--backup-keep", "20s" if when == "running" and kind == "chunk" else "1h") as cluster:
            node = cluster.start().nodes[0]
            until(archive.clusters, 60, "the first point")
            ada = register(node, "ada")
            room = ada.channel()["id"]
            file = upload(ada, room, "old.bin", content)
            take_point(ada)
            until(lambda: status(ada)["scrub"]["finished_at"] and status(ada)["lag_seconds"] == 0, 60, "a scrub")
            if when == "stopped":
                node.terminate()
            name = min(name for name in archive.objects() if KINDS[kind](name) and not name.endswith(".part"))
            flip(archive, name) if fault == "flipped" else remove(archive, name)
            damaged_at = time.time()
            if when == "stopped":
                ada = restart(node)
            elif kind != "chunk":
                start_scrub(ada)

            def is_healed():
                found = status(ada)
                is_scrubbed = seconds((found["scrub"] or {}).get("finished_at") or "2000-01-01T00:00:00Z") > damaged_at
                is_counted = fault == "flipped" and kind not in ("notes", "claim")
                is_found = not is_counted or metric(node, "roost_backup_damage_found_total")
                return is_scrubbed and is_found and found["state"] == "ok"
            until(is_healed, 90, "the repair")
            if kind in ("chunk", "piece", "base", "segment"):
                until(lambda: status(ada)["scrub"]["repaired"] or when == "stopped", 60, "the count of repairs")
            # Earlier points need an object that nobody can write again.
            is_lost = kind in ("piece", "base", "segment") or (kind, when) == ("point", "stopped")
            assert codes(ada) == (["damaged_old_objects"] if is_lost else [])
            assert ("warning: some earlier points" in ctl(ada, "status").stdout) == is_lost
            node.terminate()
        if is_lost and fault == "flipped":
            remove(archive, name)
        archive.decrypted()
        with Cluster(1, OPTIONS) as cluster:
            assert archive.restore(cluster.nodes[0])["files_missing"] == []
            assert download(login(cluster.start().nodes[0], "ada"), file["id"]) == content


@long
def test_the_scrub_takes_no_expired_or_new_object_for_damage(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1, "--backup-keep", "3s") as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        room = ada.channel()["id"]
        contents, passes = [os.urandom(100_000) for _ in range(3)], set()

        def work():
            for content in contents:
                file = upload(ada, room, "again.bin", content)
                take_point(ada)
                assert ada.delete(f"/v1/files/{file['id']}").status_code == 204
            passes.add(status(ada)["scrub"]["finished_at"])
            return len(passes) > 10
        until(work, 180, "ten passes")
        assert metric(node, "roost_backup_damage_found_total") == 0 and codes(ada) == [], node.tail()


@long
def test_a_shard_that_cannot_be_copied_is_a_fault(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1, "--backup-keep", "8s") as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        take_point(ada)
        obstacle = node.data / "shards" / "0000.backup"   # Where the leader puts its copy.
        until(lambda: subprocess.run(["mkdir", obstacle], check=False).returncode == 0, 30, "a free name")
        ada.channel()
        assert "cannot read shard 0" in wait_for(ada, "unreadable_shards", "failing")
        obstacle.rmdir()
        until(lambda: status(ada)["state"] == "ok", 60, "a new base")


# A store that refuses

@long
@pytest.mark.parametrize("restarted", [False, True])
def test_expiry_makes_room_on_a_full_backup_disk(tmp_path, restarted):
    archive = Archive(tmp_path)
    with volume(archive.path, 64) as disk, archive.cluster(1, "--backup-keep", "20s") as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        room = ada.channel()["id"]
        for number in range(10):
            ada.say(room, f"message {number}")
            take_point(ada)
        if restarted:
            node.terminate()
        before = points(archive)
        disk.fill()
        if restarted:
            # Room for the claim, but not for a point.
            os.truncate(disk.folder / "ballast", (disk.folder / "ballast").stat().st_size - 4096)
            ada = restart(node)
        upload(ada, room, "large.bin", os.urandom(1_000_000))
        until(lambda: status(ada)["state"] == "failing", 60, "the full disk")
        # The writer's attempts must not leave room for a claim.
        disk.fill()
        until(lambda: len(before - points(archive)) > 5, 60, "an expiry")


@long
def test_points_go_on_if_an_old_claim_cannot_be_removed(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        take_point(register(node, "ada"))
        node.terminate()
        # As in a bucket that denies deletions.
        (next(archive.path.glob("*/claims")) / "fffffffffffffffe.stuck").mkdir()
        ada = restart(node)
        until(lambda: status(ada)["state"] == "ok", 30, "a point")
        ada.channel()
        take_point(ada)


# The clock

@long
@pytest.mark.parametrize("hours", [720, 1, -1, -720])
def test_a_wrong_clock_deletes_no_point_and_misdates_none_after_it(tmp_path, hours):
    archive = Archive(tmp_path)
    # Expiry runs every four seconds.
    with archive.cluster(1, "--backup-keep", "128s", "--log-level", "debug") as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        room = ada.channel()["id"]

        def say(text):
            ada.say(room, text)
            take_point(ada)
            return datetime.now(UTC).isoformat()
        first = say("first")
        say("second")
        before = points(archive)

        node.environment = clock.ahead(tmp_path, hours)
        ada = restart(node)
        say("wrong")
        expiries = node.tail(100_000).count("Expired old backups")
        until(lambda: node.tail(100_000).count("Expired old backups") > expiries, 60, "an expiry")
        assert before <= points(archive)
        if hours < 0:
            wait_for(ada, "future_points", "ok")

        node.environment = {}
        ada = restart(node)
        corrected = say("corrected")
        say("last")
        assert abs(seconds(status(ada)["point"]) - time.time()) < 60
        if hours > 0:
            assert "in the future" in wait_for(ada, "future_points", "ok")
            assert "dated in the future" in node.tail(100_000) and "in the future" in ctl(ada, "status").stdout
            assert [level for level, message in doctor(node) if "in the future" in message] == ["warning"]
        node.terminate()
    assert restored_texts(archive, room, "--at", first) == ["first"]
    assert restored_texts(archive, room, "--at", corrected) == ["first", "second", "wrong", "corrected"]
    assert json.loads(archive.run("verify", "--json").stdout)["point"] > corrected[:19]


# Clones

def copy_of(cluster, node):
    """A node that is not started, with a copy of the data and the same options."""
    clone = cluster.add(None)
    clone.environment = node.environment
    shutil.copytree(node.data, clone.data)
    return clone


@pytest.mark.long
@pytest.mark.parametrize("store", ["folder", "s3"])
def test_a_clone_leaves_the_archive_alone(tmp_path, store):
    with archive_in(store, tmp_path) as archive:
        with archive.cluster(1) as cluster:
            node = cluster.start().nodes[0]
            ada = register(node, "ada")
            room = ada.channel()["id"]
            take_point(ada)
            node.terminate()
            clone = copy_of(cluster, node)
            clone.options += ["--backup-keep", "2s"]
            ada = restart(node)
            ada.say(room, "live")
            take_point(ada)
            node.terminate()

            before = archive.objects()
            other = login(clone.start().wait_ready(), "ada")
            other.say(room, "clone")
            assert "another copy of this cluster" in wait_for(other, "other_writer", "failing")
            assert "another copy" in ctl_backup(other, "now", status=1).stderr
            assert [level for level, message in doctor(clone) if "another copy" in message] == ["failure"]
            clone.terminate()
            assert archive.objects() == before
            take_point(restart(node))
        assert restored_texts(archive, room) == ["live"]


@long
@pytest.mark.parametrize("store", ["folder", "s3"])
def test_a_snapshot_of_an_idle_machine_does_not_displace_it(tmp_path, store):
    with archive_in(store, tmp_path) as archive:
        with archive.cluster(1) as cluster:
            node = cluster.start().nodes[0]
            ada = register(node, "ada")
            room = ada.channel()["id"]
            take_point(ada)
            until(lambda: status(ada)["lag_seconds"] == 0, 60, "an idle writer")
            node.process.send_signal(signal.SIGSTOP)
            clone = copy_of(cluster, node)
            # On one machine, the clone would find the original at its old peer address, and exit.
            clone.start().wait_ready()
            node.process.send_signal(signal.SIGCONT)

            other = login(clone, "ada")
            other.say(room, "clone")
            wait_for(other, "other_writer", "failing")
            assert "another copy of this cluster is writing" in ctl(other, "accept", status=1).stderr
            assert "Another copy of this cluster tried" in node.tail(100_000)
            ada.say(room, "live")
            take_point(ada)
            assert status(ada)["state"] == "ok" and metric(clone, "roost_backup_points_total") == 0
        assert restored_texts(archive, room) == ["live"]


@long
def test_of_two_copies_that_start_together_one_writes(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        take_point(register(node, "ada"))
        node.terminate()
        copy_of(cluster, node)
        admins = [login(each, "ada") for each in cluster.start().nodes]
        until(lambda: sorted(status(admin)["state"] for admin in admins) == ["failing", "ok"], 90, "one writer")
        assert sorted(bool(metric(each, "roost_backup_points_total")) for each in cluster.nodes) == [False, True]


@long
def test_a_writer_that_is_killed_again_and_again_is_no_clone(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        room = ada.channel()["id"]
        for number in range(4):
            take_point(ada)
            before = set(os.listdir(folder := next(archive.path.glob("*/points"))))
            ada.say(room, f"message {number}")
            # As soon after the point as possible, and so often before the directory has recorded it.
            end = time.monotonic() + 60
            while not [name for name in set(os.listdir(folder)) - before if "." not in name]:
                assert time.monotonic() < end
            node.kill()
            ada = restart(node)
        take_point(ada)
        assert "another copy" not in node.tail(100_000)
        archive.run("verify")


# A lost archive

@long
def test_a_missing_folder_is_not_created_again(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        take_point(ada)
        # The cluster is idle, so no failed point shows it.
        away = archive.path.rename(tmp_path / "away")
        wait_for(ada, "archive_lost", "failing")
        ada = restart(node)
        assert "is missing" in wait_for(ada, "archive_lost", "failing")
        assert not archive.path.exists() and metric(node, "roost_backup_failing") == 1
        assert [level for level, _ in doctor(node)] == ["failure"]
        away.rename(archive.path)
        until(lambda: status(ada)["state"] == "ok", 90, "the archive is back")
        assert len(archive.clusters()[0]["ranges"]) == 1

        shutil.rmtree(archive.path.rename(away))
        wait_for(ada, "archive_lost", "failing")
        assert "backup ok" in ctl(ada, "accept").stdout
        archive.run("verify")


@long
@pytest.mark.parametrize("store, keeps_marker", [("folder", False), ("folder", True), ("s3", False)])
def test_an_emptied_archive_is_filled_but_fails_until_the_loss_is_accepted(tmp_path, store, keeps_marker):
    with archive_in(store, tmp_path) as archive, archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        take_point(register(node, "ada"))
        node.terminate()
        for name in archive.objects():
            if not (keeps_marker and "clusters/" in str(name)):
                remove(archive, name)
        for _ in range(2):
            ada = restart(node)
            take_point(ada)
            assert "was found empty" in wait_for(ada, "archive_lost", "failing")
        assert [level for level, _ in doctor(node)] == ["failure"]
        archive.run("verify")
        assert "backup ok" in ctl(ada, "accept").stdout
        assert [level for level, _ in doctor(node)] == ["ok"]


@long
def test_another_place_begins_a_new_archive(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        take_point(register(node, "ada"))
        node.options = [f"{option}-new" if option == archive.location else option for option in node.options]
        ada = restart(node)
        take_point(ada)
        assert status(ada)["state"] == "ok" and "Beginning a new archive" in node.tail(100_000)


@long
@pytest.mark.heavy
def test_any_node_shows_problems_and_passes_orders_on(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(3) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        cluster.wait_replicated(ada.token)
        take_point(ada)
        writer, = (node for node in cluster.nodes if metric(node, "roost_backup_writer"))
        ada = ada.on(cluster.others(writer)[0])
        flip(archive, min(name for name in archive.objects() if KINDS["piece"](name)))
        assert ada.post("/v1/admin/backup/scrub").status_code == 202
        wait_for(ada.on(writer), "damaged_old_objects", "ok")
        assert codes(ada) == ["damaged_old_objects"]

        writer.kill()
        take_point(ada)
        assert codes(ada) == ["damaged_old_objects"] and status(ada)["state"] == "ok"
        archive.run("verify")


# The previous release

@long
def test_the_writer_continues_and_repairs_an_archive_of_the_previous_release(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node = cluster.nodes[0]
        node.program = at_data_version(4)
        ada = register(cluster.start().nodes[0], "ada")
        room = ada.channel()["id"]
        upload(ada, room, "old.bin", os.urandom(1_000))
        ada.say(room, "old")
        take_point(ada)
        node.terminate()
        flip(archive, min(name for name in archive.objects() if KINDS["chunk"](name)))

        node.program = None
        ada = restart(node)
        until(lambda: (status(ada)["scrub"] or {}).get("repaired"), 90, "the repair")
        assert metric(node, "roost_backup_bases_total") == 0
        assert not [name for name in archive.objects() if KINDS["claim"](name) or KINDS["notes"](name)]
        assert not (node.data / "backup-place").exists()

        node.program = at_data_version(4)
        take_point(restart(node))
        assert len(archive.clusters()[0]["ranges"]) == 1
        node.program = None
        ada = restart(node)
        until(lambda: ada.post("/v1/cluster/upgrade/finalize").status_code == 204, 30, "the upgrade")
        until(lambda: any(map(KINDS["notes"], archive.objects())), 60, "the notes")
        ada.say(room, "new")
        take_point(ada)
    assert restored_texts(archive, room) == ["old", "new"]

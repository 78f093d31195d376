"""An operator's slips with keys, times, cluster ids and locations, and what the backup commands say about them."""
import json
import socketserver
import threading
from datetime import UTC, datetime, timedelta, timezone
from types import SimpleNamespace

import pytest
from roostkit.archives import Archive, BucketArchive, archive_in, ctl_backup, roost, take_point
from roostkit.load import until
from roostkit.rest import login, register
from roostkit.rights import ok
from roostkit.team import upload

pytestmark = pytest.mark.long


@pytest.mark.parametrize("store", ["folder", "s3"])
def test_a_restored_node_adds_nothing_under_another_key(tmp_path, store):
    other = tmp_path / "other.key"
    roost("key", "new", "--out", other)
    with archive_in(store, tmp_path) as archive:
        with archive.cluster(1) as cluster:
            take_point(register(cluster.start().nodes[0], "ada"))
            cluster.nodes[0].terminate()
        names = set(archive.objects())
        with archive.cluster(1) as cluster:
            node = cluster.nodes[0]
            archive.restore(node)
            right = list(node.options)
            node.options = [str(other) if option == str(archive.key) else option for option in right]
            ada = login(node.start().wait_ready(), "ada")
            until(lambda: ok(ada.get("/v1/admin/backup"))["state"] == "failing", 60, "a failing backup")
            status = ctl_backup(ada, "status")
            assert "wrong key" in json.loads(status.stdout)["error"]
            assert "warning: the backup is failing: wrong key" in status.stderr
            assert "wrong key" in ctl_backup(ada, "now", status=1).stderr
            node.terminate()
            assert set(archive.objects()) == names

            node.options = right
            take_point(login(node.start().wait_ready(), "ada"))
            assert len(archive.clusters()) == 2


@pytest.fixture(scope="module")
def two(tmp_path_factory):
    """An archive with an `old` cluster, and a `new` one that was restored from its `point`."""
    archive = Archive(tmp_path_factory.mktemp("mistakes"))
    with archive.cluster(1) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        room = ada.channel()
        upload(ada, "plan.txt", b"beans", channel_id=room["id"])
        hook = ok(ada.post("/v1/webhooks/incoming", {"channel_id": room["id"], "name": "Builds"}))["id"]
        point = take_point(ada)
        ok(ada.delete(f"/v1/webhooks/incoming/{hook}"))
        take_point(ada)
        cluster.nodes[0].terminate()
    with archive.cluster(1) as cluster:
        node = cluster.nodes[0]
        said = archive.run("restore", "--data", node.data, "--at", point).stdout
        take_point(login(node.start().wait_ready(), "ada"))
    old, new = (cluster["id"] for cluster in archive.clusters())
    return SimpleNamespace(archive=archive, old=old, new=new, point=point, said=said, room=room)


def test_the_restore_names_the_keys_and_options_to_start_with(two):
    assert all(words in two.said for words in ("--backup-key-file", "--cluster-key-file", "/cluster.key"))


def test_the_restore_names_a_webhook_as_the_client_does(two):
    assert 'incoming webhook "Builds" (whk_' in two.said and f"in #{two.room['name']} (" in two.said


def test_clusters_are_offered_in_time_order_and_chosen_by_prefix(two):
    assert two.new in two.archive.run("verify").stdout
    for options in ["--cluster", "0" * 32], ["--cluster", "0" * 12]:
        said = two.archive.run("verify", *options, status=1).stderr
        assert said.index(two.old) < said.index(two.new) and two.point[:10] in said
    assert f"{two.new} has the newest point" in two.archive.run("list").stdout
    said = two.archive.run("verify", "--cluster", two.old[:8].upper()).stdout
    assert two.old in said and "1 file." in said
    assert "--cluster" in two.archive.run("verify", "--cluster", "live", status=2).stderr
    said = two.archive.run("verify", "--cluster", two.new, "--at", two.point, status=1).stderr
    assert f"--cluster {two.old}" in said


def test_times_as_date_prints_them_and_a_future_time(two):
    def verify(time, status=0):
        return two.archive.run("verify", "--cluster", two.old, "--json", "--at", time, status=status)

    local = datetime.fromisoformat(two.point).astimezone(timezone(timedelta(hours=-3)))
    for time in local.isoformat(" "), local.strftime("%Y-%m-%dT%H:%M:%S.%f%z"):
        done = verify(time)
        assert json.loads(done.stdout)["point"] == two.point and "future" not in done.stderr
    assert "no time zone" in verify(two.point.removesuffix("Z"), status=2).stderr
    assert "--at is in the future" in verify((datetime.now(UTC) + timedelta(hours=1)).isoformat()).stderr


def test_a_folder_beside_the_archive_is_not_taken_for_an_empty_archive(two):
    for folder in two.archive.folder, two.archive.path / "clusters", two.archive.path / two.old:
        for command, status in ("list", 0), ("verify", 1):
            done = roost("backup", command, "--from", folder, "--key-file", two.archive.key, status=status)
            assert f"there is no archive at {folder}" in done.stderr and done.stdout == ""


def test_a_wrong_secret_is_explained(tmp_path):
    with BucketArchive(tmp_path) as archive:
        archive.environment = {**archive.environment, "ROOST_S3_SECRET_ACCESS_KEY": "not the secret"}
        said = archive.run("list", status=1).stderr
        assert "credentials are wrong" in said and "node" not in said


def test_https_to_a_plain_store_is_explained(tmp_path):
    class Plain(socketserver.BaseRequestHandler):
        def handle(self):
            self.request.recv(4096)
            self.request.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")

    with socketserver.TCPServer(("127.0.0.1", 0), Plain) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        said = roost("backup", "list", "--from", "s3://backups", "--key-file", Archive(tmp_path).key, "--s3-endpoint",
                     f"https://127.0.0.1:{server.server_address[1]}", status=1,
                     environment=BucketArchive.environment).stderr
        server.shutdown()
    assert "use http://" in said and "BoringSSL" not in said

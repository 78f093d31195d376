"""A shard's base is renewed in the background while points go on."""
import os

import pytest

from roostkit.archives import OPTIONS, Archive, download, seconds, take_point
from roostkit.files import upload
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import login, register

FIRST_BASES = 17   # 16 shards and the directory.


@pytest.mark.long
def test_points_go_on_while_a_base_is_renewed(tmp_path):
    archive, content = Archive(tmp_path), os.urandom(700_000)
    with archive.cluster(1, "--backup-keep", "16s") as cluster:
        node, = cluster.nodes
        node.environment["ROOST_FAILPOINTS"] = f"base.make.before=sleep:25000@{FIRST_BASES + 1}"
        cluster.start()
        ada = register(node, "ada")
        room = ada.channel()["id"]
        files = [upload(ada, room, "before.bin", content)]
        take_point(ada)
        said = []

        def say():
            said.append(f"message {len(said)}")
            ada.say(room, said[-1])
            return seconds(take_point(ada))

        # The first base is due after 14 seconds. A point that is later has begun its renewal.
        due = min(base.stat().st_mtime for base in archive.path.glob("*/bases/*/*-base")) + 18
        until(lambda: say() > due, 60, "a base that is due")
        files.append(upload(ada, room, "during.bin", content[::-1]))
        for _ in range(3):
            say()
        assert metric(node, "roost_backup_bases_total") == FIRST_BASES, "the renewal is still waiting"
        archive.run("verify")

        until(lambda: metric(node, "roost_backup_bases_total") > FIRST_BASES + 1, 90, "the renewed bases")
        say()
        assert metric(node, "roost_backup_failures_total") == 0, node.tail()
        node.terminate()
    assert len(archive.clusters()[0]["ranges"]) == 1
    with Cluster(1, OPTIONS) as cluster:
        assert archive.restore(cluster.nodes[0])["files_missing"] == []
        ada = login(cluster.start().nodes[0], "ada")
        assert [download(ada, file["id"]) for file in files] == [content, content[::-1]]
        assert [message["text"] for message in ada.history(room)] == said

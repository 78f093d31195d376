"""Webhooks of a node whose disk is full: who posts learns the cause, and nothing that was taken is lost."""
import ctypes
import os
import subprocess

import pytest

from chaoskit.disks import LoopDisk, loop_devices_missing
from roostkit import cleartext
from roostkit.hook_load import Arrivals, deliveries, make
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.receiver import Receiver
from roostkit.rest import register

pytestmark = [pytest.mark.long, pytest.mark.serial]

CLONE_NEWNS = 0x00020000


@pytest.fixture
def disk(tmp_path):
    reason = os.geteuid() != 0 and "only root may mount" or loop_devices_missing(tmp_path)
    if reason:
        pytest.skip(reason)
    # Mounts that nobody else sees, and that go with this process.
    assert ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    made = LoopDisk(tmp_path / "disk.img", tmp_path / "disk", 512)
    yield made
    # The kernel lets go of a killed process's files a moment after its end.
    until(lambda: subprocess.run(["umount", str(made.folder)]).returncode == 0, 10, "unmounting")


def test_a_full_disk_loses_no_post(disk):
    with Receiver() as receiver:
        options = ["--registration", "open", "--rate-limits", "off", "--shards", "16",
                   "--webhook-allow", receiver.allowed]
        with Cluster(1, options) as cluster:
            [node] = cluster.nodes
            node.folder.mkdir()
            (disk.folder / "data").mkdir(mode=0o700)
            node.data.symlink_to(disk.folder / "data")
            cluster.start()
            ada = register(node)
            channel = ada.channel()["id"]
            path, hook = make(ada, receiver, "live", channel)
            arrivals = Arrivals(receiver, {path: (channel, hook)})
            incoming = ada.post("/v1/webhooks/incoming", {"channel_id": channel, "name": "builds"}).json()
            address = f"{node.http}/api/v1/hooks.incoming/{incoming['token']}"
            taken = []

            def post():
                text = f"build {len(taken)}"
                answer = cleartext.post(address, json={"text": text}, timeout=20)
                if answer.status_code == 200:
                    taken.append(text)
                return answer

            assert post().text == "ok"
            disk.fill()
            refusal = until(lambda: (answer := post()).status_code != 200 and answer, 60, "a refusal")
            assert refusal.status_code == 507 and refusal.json()["code"] == "disk_full", refusal.text
            assert "disk" in refusal.json()["detail"].lower()
            disk.free()
            until(lambda: post().status_code == 200, 60, "room again")
            until(lambda: arrivals.collect() or len(arrivals.ids[path]) >= len(taken), 30, "the last delivery")
            assert arrivals.texts[path] == taken
            assert [message["text"] for message in ada.history(channel)] == taken
            log = until(lambda: len(found := deliveries(ada, hook)) == min(len(taken), 200) and found, 30, "the log")
            assert {entry["state"] for entry in log} == {"delivered"}

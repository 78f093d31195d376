"""A node with one message an hour runs for a week on a volume of 1 GiB. Its clocks move in steps of 20 minutes."""

import subprocess
import time
from pathlib import Path

import pytest
from roostkit import folders
from roostkit.c_programs import COMPILER
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.releases import PREVIOUS
from roostkit.rest import login, register
from roostkit.rights import ok
from roostkit.volumes import volume

MIB = 1 << 20


def written(node):
    return int(dict(line.split(": ") for line in Path(f"/proc/{node.pid}/io").read_text().splitlines())["write_bytes"])


@pytest.mark.long
def test_a_quiet_node_needs_little_disk(tmp_path):
    clock, library = tmp_path / "ahead", tmp_path / "clock.so"
    clock.write_bytes(bytes(8))
    source = Path(__file__).parents[1] / "roostkit/stepped_clock.c"
    subprocess.run([COMPILER, "-shared", "-fPIC", "-o", library, source], check=True)
    # The previous release can open the log only before the upgrade is finalized.
    options = ["--registration", "open", "--rate-limits", "off", "--feature-versions", "1-7"]
    small_volume = volume(tmp_path / "volume", 1024, "ext4")
    with small_volume as disk, Cluster(1, options) as cluster, clock.open("r+b", 0) as file:
        node = cluster.nodes[0]
        (disk.folder / "data").mkdir(0o700)
        node.folder.mkdir(exist_ok=True)
        node.data.symlink_to(disk.folder / "data")
        node.environment |= {"LD_PRELOAD": str(library), "STEPPED_CLOCK": str(clock)}
        room = register(cluster.start().nodes[0], "ada").channel()["id"]
        sizes = []
        for step in range(1, 7 * 72 + 1):
            file.seek(0)
            file.write((step * 1_200).to_bytes(8, "little"))
            time.sleep(0.4)
            if step % 3 == 0:
                login(node, "ada").say(room, f"Hour {step // 3}")
                sizes.append(sum(folders.sizes(node.data / "wal").values()))
            if step == 72:
                first_day = written(node)
        daily = (written(node) - first_day) / 6
        print(f"log after the first day: {max(sizes[24:]) / MIB:.0f} MiB; written a day: {daily / MIB:.0f} MiB")
        assert max(sizes[24:]) < 100 * MIB and daily < 100 * MIB
        assert ok(login(node, "ada").get("/v1/cluster"))["healthy"]

        node.kill()
        node.program = PREVIOUS or node.program
        ada = login(node.start().wait_ready(), "ada")
        until(lambda: ada.say(room, "x" * 4_000))
        assert len(ada.history(room)) == 7 * 24 + 1

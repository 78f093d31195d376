"""Many files, and large ones: what was acknowledged outlives the end of a node and the loss of a disk, and what goes
through a node does not stay in its memory."""
import concurrent.futures
import hashlib
import random
import shutil
import threading
import time
from dataclasses import dataclass

import httpx
import pytest

from roostkit import cleartext
from roostkit.files import chunks
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import login, register

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "32")

pytestmark = [pytest.mark.serial, pytest.mark.long]

CHUNK = 512 << 10
PORTION = 1 << 20


@dataclass
class Sent:
    id: str
    size: int
    sha256: str
    chunks: frozenset


def sizes(count, largest):
    """Most are below a megabyte, one in thirteen is between a tenth of the largest and the largest. The same every time."""
    generator = random.Random(count)
    low = [int(10 ** generator.uniform(0, 6)) for _ in range(count)]
    high = [int(largest * 10 ** generator.uniform(-1, 0)) for _ in range(count)]
    made = [high[i] if i % 13 == 0 else min(low[i], largest) for i in range(count)]
    made[0], made[1] = largest, 1
    return made


def portions(data):
    return (data[start:start + PORTION] for start in range(0, len(data), PORTION))


def attempt(person, channel, name, data, known):
    """One attempt to get the file to one node, behind what has come of it. Returns whether it is complete."""
    if known:
        answer = person.post(f"/v1/files/{known[0]}/upload")
    else:
        answer = person.post("/v1/files", {"name": name, "size": len(data), "channel_id": channel})
    # A conflict: the file is complete, and the answer that said so was lost.
    if answer.status_code != 409:
        answer.raise_for_status()
        begun = answer.json()
        known[:] = [begun["file"]["id"]]
        first = begun["file"]["received"]
        if first < len(data):
            headers = {"Content-Length": str(len(data) - first)}
            if first:
                headers["Content-Range"] = f"bytes {first}-{len(data) - 1}/{len(data)}"
            cleartext.request("PUT", begun["upload"]["url"], content=portions(data[first:]), headers=headers,
                              timeout=60).raise_for_status()
    person.post(f"/v1/files/{known[0]}/complete").raise_for_status()


def send(people, channel, number, size):
    """Uploads a file as a patient client does: each attempt is made at the next node."""
    data = random.Random(number).randbytes(size)
    known, problems = [], []
    for turn in range(number, number + 30):
        try:
            attempt(people[turn % len(people)], channel, f"{number}.bin", data, known)
        except httpx.HTTPError as error:
            problems.append(f"{turn % len(people)}: {error!r} {getattr(error, 'response', None) and error.response.text}")
            time.sleep(0.5)
            continue
        names = frozenset(hashlib.sha256(data[i:i + CHUNK]).hexdigest() for i in range(0, size, CHUNK))
        return Sent(known[0], size, hashlib.sha256(data).hexdigest(), names)
    raise AssertionError(f"{number}.bin of {size} bytes was not taken: {problems[-5:]}")


def hash_of(person, file):
    """The SHA-256 of what the node gives for the file, once it was looked through."""
    answer = until(lambda: (found := person.get(f"/v1/files/{file}/download", params={"redirect": "false"}))
                   .status_code != 409 and found, 120, "the look through the file")
    assert answer.status_code == 200, answer.text
    found = hashlib.sha256()
    with cleartext.Client(timeout=60) as http, http.stream("GET", answer.json()["url"]) as answer:
        assert answer.status_code == 200
        for part in answer.iter_raw(PORTION):
            found.update(part)
    return found.hexdigest()


def check(node, name, files):
    """Every file comes back identical from the node."""
    person = login(node, name)
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        found = pool.map(lambda file: hash_of(person, file.id), files)
        changed = [file for file, sha256 in zip(files, found) if sha256 != file.sha256]
    assert not changed, f"{node.name}: {changed[:3]}"


def has_all(node, names):
    return metric(node, "roost_files_chunks") >= len(names) and names <= chunks(node).keys()


@pytest.mark.parametrize("count, largest", [(100, 4_000_000), (1_000, 100_000_000)])
def test_acknowledged_files_outlive_a_kill_and_a_wiped_disk(count, largest):
    with Cluster(3, OPTIONS) as cluster:
        cluster.start()
        ada = register(cluster.nodes[0])
        cluster.wait_replicated(ada.token)
        channels = [ada.channel()["id"] for _ in range(12)]
        people = [ada.on(node) for node in cluster.nodes]
        _, second, third = cluster.nodes
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            sent = [pool.submit(send, people, channels[number % len(channels)], number, size)
                    for number, size in enumerate(sizes(count, largest))]
            until(lambda: sum(one.done() for one in sent) >= count // 4, 600, "a quarter of the files")
            third.kill()
            until(lambda: sum(one.done() for one in sent) >= count // 2, 600, "half of the files")
            third.start().wait_ready()
            files = [one.result() for one in sent]
        names = frozenset().union(*(file.chunks for file in files))
        began = time.monotonic()
        # Not only with the next regular comparison, which comes after ten minutes.
        until(lambda: all(has_all(node, names) for node in cluster.nodes), 300, "three copies after the kill")
        print(f"{len(names)} chunks: three copies {time.monotonic() - began:.0f} s after the last upload")
        for node in cluster.nodes:
            check(node, ada.name, files)

        second.kill()
        shutil.rmtree(second.data)
        second.start().wait_ready()
        began = time.monotonic()
        until(lambda: has_all(second, names), 900, "the wiped node's copies")
        print(f"the wiped node has its copies after {time.monotonic() - began:.0f} s")
        assert all(has_all(node, names) for node in cluster.nodes)
        check(second, ada.name, files)


class Memory:
    """The most that each node has had resident, while it is watched."""

    def __init__(self, nodes):
        self.nodes = nodes
        self.first = [node.rss_kb() for node in nodes]
        self.most = list(self.first)
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._watch, daemon=True)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._stop.set()
        self._thread.join()

    def _watch(self):
        while not self._stop.wait(0.2):
            self.most = [max(most, node.rss_kb()) for most, node in zip(self.most, self.nodes)]

    @property
    def growth(self):
        """In MB, by node."""
        return [round((most - first) / 1024, 1) for first, most in zip(self.first, self.most)]


def test_a_gigabyte_goes_through_a_node_and_not_into_its_memory():
    size = 1_000_000_000
    with Cluster(3, OPTIONS) as cluster:
        cluster.start()
        ada = register(cluster.nodes[0])
        cluster.wait_replicated(ada.token)
        channel = ada.channel()["id"]
        generator = random.Random(1)
        expected = hashlib.sha256()

        def content():
            for start in range(0, size, PORTION):
                part = generator.randbytes(min(PORTION, size - start))
                expected.update(part)
                yield part

        # The first file also brings in what a node needs for any: code, threads and tables.
        small = send([ada], channel, 0, 1_000_000)
        assert hash_of(ada, small.id) == small.sha256
        with Memory(cluster.nodes) as uploading:
            begun = ada.post("/v1/files", {"name": "large.bin", "size": size, "channel_id": channel}).json()
            answer = cleartext.request("PUT", begun["upload"]["url"], content=content(), timeout=60,
                                       headers={"Content-Length": str(size)})
            assert answer.status_code == 200, answer.text
            assert ada.post(f"/v1/files/{begun['file']['id']}/complete", timeout=60).status_code == 200
        with Memory(cluster.nodes) as downloading:
            assert hash_of(ada, begun["file"]["id"]) == expected.hexdigest()
        print(f"MB more in each node: uploading {uploading.growth}, downloading {downloading.growth}")
        most = [max(up, down) - first for up, down, first in zip(uploading.most, downloading.most, uploading.first)]
        assert max(most) < 50 * 1024, f"KB more: {most}"

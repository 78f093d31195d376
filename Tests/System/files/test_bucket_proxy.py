"""A bucket behind a proxy that answers in the store's place, stalls or is slow."""
import hashlib
import os
from concurrent.futures import ThreadPoolExecutor

import pytest

from roostkit import cleartext
from roostkit.bucket import Bucket, BucketProxy
from roostkit.files import announce, download, upload
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register

pytestmark = pytest.mark.long

CHUNK = 512 << 10


@pytest.fixture(scope="module")
def bucket():
    with Bucket() as running:
        yield running


@pytest.fixture(scope="module")
def shared_proxy(bucket):
    with BucketProxy(bucket) as running:
        yield running


@pytest.fixture(scope="module")
def owner(shared_proxy):
    options = ["--registration", "open", "--rate-limits", "off", "--shards", "16",
               "--files-store", f"s3://{Bucket.NAME}", "--s3-endpoint", shared_proxy.url]
    with Cluster(1, options) as cluster:
        cluster.nodes[0].environment = Bucket.ENVIRONMENT
        yield register(cluster.start().nodes[0])


@pytest.fixture
def proxy(shared_proxy, owner):
    until(lambda: condition(owner) == "ok", 30, "a working bucket")
    yield shared_proxy
    shared_proxy.recover()
    shared_proxy.bytes_per_second = None


@pytest.fixture(scope="module")
def channel(owner):
    return owner.channel()["id"]


def condition(person):
    return cleartext.get(person.node.http + "/ready").json()["bucket"]


def missing_chunks(bucket, data):
    hashes = {hashlib.sha256(data[start:start + CHUNK]).hexdigest() for start in range(0, len(data), CHUNK)}
    return hashes - {key.rpartition("/")[2] for key in bucket.keys()}


def put(person, channel, data):
    url = announce(person, channel, "noise.bin", len(data))["upload"]["url"]
    return cleartext.request("PUT", url, content=data, timeout=90)


@pytest.mark.parametrize("fault", [*BucketProxy.RESPONSES, "closed"])
def test_a_put_that_did_not_reach_the_store_is_retried(bucket, proxy, owner, channel, fault):
    data = os.urandom(3 * CHUNK)
    proxy.fail("PUT", fault, times=2)
    assert put(owner, channel, data).status_code == 200
    assert proxy.faulted == 2
    assert not missing_chunks(bucket, data)


@pytest.mark.parametrize("fault", [*BucketProxy.RESPONSES, "closed", "truncated"])
def test_a_get_that_did_not_return_the_chunk_is_retried(proxy, owner, channel, fault):
    data = os.urandom(100_000)
    file = upload(owner, channel, "noise.bin", data)
    proxy.fail("GET", fault, times=1)
    assert download(owner, file).content == data
    assert proxy.faulted == 1


def test_an_upload_fails_and_is_logged_while_the_proxy_answers_404(proxy, owner, channel):
    proxy.fail("PUT", "not found")
    assert put(owner, channel, os.urandom(1_000)).status_code == 503
    log = owner.node.tail(1_000)
    assert "S3 bucket unavailable" in log and "404 without an S3 error document" in log


def test_a_slow_link_to_the_bucket_carries_an_upload(bucket, proxy, owner, channel):
    data = os.urandom(6 * CHUNK)
    proxy.bytes_per_second = 4_000_000 // 8
    assert put(owner, channel, data).status_code == 200
    assert not missing_chunks(bucket, data)


def test_downloads_that_stall_in_the_body_time_out(proxy, owner, channel):
    data = os.urandom(CHUNK)
    file = upload(owner, channel, "noise.bin", data)
    url = owner.get(f"/v1/files/{file['id']}/download", params={"redirect": "false"}).json()["url"]
    proxy.fail("GET", "stalled")
    with ThreadPoolExecutor(4) as pool:
        statuses = set(pool.map(lambda _: cleartext.get(url, timeout=45).status_code, range(4)))
    assert statuses == {503}
    assert "no progress for" in owner.node.tail(1_000)
    proxy.recover()
    until(lambda: cleartext.get(url, timeout=20).content == data, 30, "a download")

"""Files, as programs send and load them: with one PUT, and with boto3, the client that others of S3 are measured by."""
import concurrent.futures
import hashlib
import io
import os
import re
import socket
from urllib.parse import quote, unquote, urlsplit

import httpx
import pytest
from boto3.s3.transfer import TransferConfig
from botocore.exceptions import ClientError

from roostkit import cleartext
from roostkit.files import announce, client, complete, download, place, settled, upload
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import check_problem, register, unique
from roostkit.timing import ahead

pytestmark = pytest.mark.neighbours
PIECE = 8 << 20


@pytest.fixture
def channel(ada):
    return ada.channel()["id"]


def test_what_was_sent_to_one_node_is_had_from_all(cluster, ada, channel):
    data = os.urandom(3 * (1 << 20) + 17)
    file = upload(ada, channel, "noise.bin", data, sha256=hashlib.sha256(data).hexdigest())
    assert file["size"] == file["received"] == len(data)
    for node in cluster.nodes:
        answer = download(ada.on(node), file)
        assert answer.status_code == 200 and answer.content == data
        assert answer.headers["content-disposition"] == "attachment; filename=\"noise.bin\"; filename*=UTF-8''noise.bin"


def test_boto3_puts_and_gets_an_object(ada, channel):
    data = os.urandom(700_000)
    begun = announce(ada, channel, "object.bin", len(data))
    put = client(begun).put_object(**place(begun), Body=data)
    assert put["ETag"] == f'"{hashlib.md5(data).hexdigest()}"'
    assert complete(ada, begun["file"])["state"] in ("scanning", "clean")
    file = settled(ada, begun["file"])
    # The address that a download leads to is a presigned one.
    url = ada.get(f"/v1/files/{file['id']}/download").headers["location"]
    assert cleartext.get(url).content == data
    part = cleartext.get(url, headers={"Range": "bytes=600000-600009"})
    assert part.status_code == 206 and part.content == data[600_000:600_010]
    assert part.headers["content-range"] == "bytes 600000-600009/700000"
    assert cleartext.get(url, headers={"If-None-Match": put["ETag"]}).status_code == 304


def test_boto3_sends_the_parts_of_a_file_at_the_same_time(cluster, ada, channel):
    data = os.urandom(23 * (1 << 20) + 5)
    begun = announce(ada, channel, "film.bin", len(data))
    config = TransferConfig(multipart_threshold=5 << 20, multipart_chunksize=5 << 20, max_concurrency=4)
    s3 = client(begun)
    s3.upload_fileobj(io.BytesIO(data), Config=config, **place(begun))
    assert s3.head_object(**place(begun))["ContentLength"] == len(data)
    file = settled(ada, begun["file"])
    assert download(ada.on(cluster.nodes[2]), file).content == data


def test_the_parts_are_listed_and_an_upload_is_given_up(ada, channel):
    begun = announce(ada, channel, "half.bin", 6 << 20)
    s3 = client(begun)
    key = s3.create_multipart_upload(**place(begun))["UploadId"]
    sent = s3.upload_part(**place(begun), UploadId=key, PartNumber=1, Body=b"x" * (5 << 20))
    part, = s3.list_parts(**place(begun), UploadId=key)["Parts"]
    assert (part["PartNumber"], part["Size"], part["ETag"]) == (1, 5 << 20, sent["ETag"])
    with pytest.raises(ClientError, match=f"declared as {6 << 20}, but {5 << 20} bytes"):
        s3.complete_multipart_upload(
            **place(begun), UploadId=key, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": sent["ETag"]}]})
    s3.abort_multipart_upload(**place(begun), UploadId=key)
    s3.put_object(**place(begun), Body=b"y" * (6 << 20))
    assert complete(ada, begun["file"])["size"] == 6 << 20


def test_an_upload_goes_on_where_its_connection_broke(cluster, ada, channel):
    data = os.urandom(2 * PIECE + 12_345)
    begun = announce(ada, channel, "long.bin", len(data))
    url = urlsplit(begun["upload"]["url"])
    with socket.create_connection((url.hostname, url.port), timeout=20) as line:
        line.sendall((f"PUT {url.path}?{url.query} HTTP/1.1\r\nHost: {url.netloc}\r\n"
                      f"Content-Length: {len(data)}\r\n\r\n").encode())
        line.sendall(data[:PIECE + 1_000_000])
        until(lambda: ada.get(f"/v1/files/{begun['file']['id']}").json()["received"] == PIECE, 20)
    # It goes on at another node.
    there = ada.on(cluster.nodes[1])
    again = there.post(f"/v1/files/{begun['file']['id']}/upload").json()
    received = again["file"]["received"]
    assert received == PIECE
    answer = cleartext.request(
        "PUT", again["upload"]["url"], content=data[received:], timeout=60,
        headers={"Content-Range": f"bytes {received}-{len(data) - 1}/{len(data)}"})
    assert answer.status_code == 200, answer.text
    complete(there, begun["file"])
    assert download(ada, settled(ada, begun["file"])).content == data


@pytest.mark.parametrize("name, kept", [
    ("Bericht für Łódź.pdf", None), ("会議の議事録.txt", None), ("تقرير.docx", None), ("a \"b\" 'c' %41;=.txt", None),
    ("backup.tar.gz", None), ("x" * 251 + ".txt", None), ("../../etc/passwd", "passwd"), (r"C:\Users\ada\plan.txt", "plan.txt"),
    (".hidden", None), ("no ending", None), ("🐓.png", None),
])
def test_a_name_comes_back_as_it_was(ada, channel, name, kept):
    file = upload(ada, channel, name, b"some text")
    assert file["name"] == (kept or name)
    field = download(ada, file).headers["content-disposition"]
    assert unquote(re.search(r"filename\*=UTF-8''(\S+)$", field)[1]) == (kept or name)
    assert re.search(r'filename="[ -~]+"; ', field)


def test_an_empty_file(ada, channel):
    begun = announce(ada, channel, "empty.txt", 0)
    client(begun).put_object(**place(begun), Body=b"")
    complete(ada, begun["file"])
    answer = download(ada, settled(ada, begun["file"]))
    assert answer.status_code == 200 and answer.content == b""


@pytest.mark.parametrize("name, data", [
    ("cat.png", b"<!DOCTYPE html><script>alert(1)</script>"), ("cat.svg", b"<svg xmlns='http://www.w3.org/2000/svg'/>"),
    ("cat.jpg", b"alert(document.cookie)"),
])
def test_what_says_that_it_is_a_picture_and_is_a_page_is_only_saved(ada, channel, name, data):
    file = upload(ada, channel, name, data, content_type="image/png")
    assert not file["content_type"].startswith("image/png")
    answer = download(ada, file)
    assert answer.headers["content-type"] == "application/octet-stream"
    assert answer.headers["content-disposition"].startswith("attachment;")
    assert answer.headers["x-content-type-options"] == "nosniff"
    assert answer.headers["content-security-policy"] == "sandbox; default-src 'none'"


def test_what_is_wrong_is_said_before_the_bytes_are_sent(ada, channel):
    """A client that asks first (`Expect: 100-continue`) sends nothing for a refusal."""
    begun = announce(ada, channel, "big.bin", 50 << 20)
    url = urlsplit(begun["upload"]["url"])
    for query, size, expected in ((url.query + "0", 50 << 20, b"SignatureDoesNotMatch"), (url.query, 51 << 20, b"EntityTooLarge")):
        with socket.create_connection((url.hostname, url.port), timeout=20) as line:
            line.sendall((f"PUT {url.path}?{query} HTTP/1.1\r\nHost: {url.netloc}\r\n"
                          f"Content-Length: {size}\r\nExpect: 100-continue\r\n\r\n").encode())
            answer = b""
            while part := line.recv(65_536):
                answer += part
        assert b" 100 " not in answer and expected in answer
    with socket.create_connection((url.hostname, url.port), timeout=20) as line:
        line.sendall((f"PUT {url.path}?{url.query} HTTP/1.1\r\nHost: {url.netloc}\r\n"
                      f"Content-Length: {50 << 20}\r\nExpect: 100-continue\r\n\r\n").encode())
        assert line.recv(100).startswith(b"HTTP/1.1 100 ")


def test_other_bytes_than_were_announced(ada, channel):
    data = b"these bytes"
    begun = announce(ada, channel, "a.txt", len(data), sha256=hashlib.sha256(b"other bytes").hexdigest())
    answer = cleartext.request("PUT", begun["upload"]["url"], content=data)
    assert answer.status_code == 400 and hashlib.sha256(data).hexdigest() in answer.text
    assert ada.post(f"/v1/files/{begun['file']['id']}/complete").json()["errors"][0]["field"] == "size"


def test_many_files_at_once(cluster, ada, channel):
    def one(number):
        data = os.urandom(100_000 + number)
        person = ada.on(cluster.nodes[number % 3])
        return download(person, upload(person, channel, f"{number}.bin", data)).content == data

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        assert all(pool.map(one, range(24)))


def test_files_are_posted_listed_and_found(ada, ben, channel):
    word = unique("report").replace("-", "")
    files = [upload(ada, channel, f"{word} {number}.txt", b"text") for number in range(3)]
    assert ben.post(f"/v1/channels/{channel}/join").status_code == 204
    assert ben.get(f"/v1/files/{files[0]['id']}").status_code == 404
    answer = ada.post("/v1/messages", {"channel_id": channel, "text": "", "file_ids": [file["id"] for file in files]})
    assert answer.status_code == 202, answer.text
    assert [file["name"] for file in answer.json()["files"]] == [file["name"] for file in files]
    assert ben.get(f"/v1/files/{files[0]['id']}").json()["message_id"] == answer.json()["id"]
    assert download(ben, files[1]).content == b"text"
    page = ben.get(f"/v1/channels/{channel}/files", params={"limit": 2}).json()
    rest = ben.get(f"/v1/channels/{channel}/files", params={"limit": 2, "cursor": page["next_cursor"]}).json()
    assert [file["id"] for file in page["items"] + rest["items"]] == [file["id"] for file in files[::-1]]
    # The search covers Ben's channel list, which follows his joining.
    found = until(lambda: ben.get("/v1/search/files", params={"q": word.upper()}).json()["items"])
    assert [hit["file"]["id"] for hit in found] == [file["id"] for file in files[::-1]]
    assert found[0]["highlight"] == f"<mark>{word}</mark> 2.txt"
    for filters, count in (({"from": ada.name}, 3), ({"from": "me"}, 0), ({"from": "nobody"}, 0), ({"limit": 2}, 2),
                           ({"before": found[1]["file"]["created_at"]}, 1), ({"after": "2100-01-01"}, 0),
                           ({"after": "2020-01-01", "channel_id": channel}, 3)):
        assert len(ben.get("/v1/search/files", params={"q": word, **filters}).json()["items"]) == count, filters
    check_problem(ben.get("/v1/search/files"), 422, "invalid")
    url = ben.get(f"/v1/files/{files[0]['id']}/download").headers["location"]
    assert ada.delete(f"/v1/messages/{answer.json()['id']}").status_code == 204
    assert cleartext.get(url).status_code == 404


def test_a_scheduled_message_brings_its_file(cluster, ada, channel, soon):
    begun = announce(ada, channel, "plan.txt", 4)
    assert cleartext.request("PUT", begun["upload"]["url"], content=b"plan").status_code == 200
    complete(ada, begun["file"])
    body = {"channel_id": channel, "text": "", "file_ids": [begun["file"]["id"]]}
    answer = soon(lambda seconds: ada.post("/v1/scheduled", body | {"send_at": ahead(seconds)}))
    assert answer.status_code == 201 and answer.json()["files"][0]["name"] == "plan.txt", answer.text
    message = until(lambda: (ada.on(cluster.nodes[1]).history(channel) or [None])[-1], 30)
    assert [file["id"] for file in message["files"]] == [begun["file"]["id"]]


def test_nobody_keeps_more_than_the_quota():
    options = ["--registration", "open", "--rate-limits", "off", "--file-quota", "1M", "--workspace-file-quota", "1500K"]
    with Cluster(1, options) as small:
        small.start()
        people = [register(small.nodes[0], name) for name in ("admin", "ben")]
        for person in people:
            channel = person.channel()["id"]
            files = [announce(person, channel, "a.bin", 400 << 10)["file"] for _ in range(2 if person is people[0] else 1)]
            body = {"name": "b.bin", "size": 400 << 10, "channel_id": channel}
            refused = person.post("/v1/files", body)
            check_problem(refused, 403, "quota")
            assert ("Your files" if person is people[0] else "All files") in refused.json()["detail"]
        assert people[1].get("/v1/files/usage").json() == {"used": 400 << 10, "quota": 1 << 20, "workspace": None}
        whole = people[0].get("/v1/files/usage").json()["workspace"]
        assert whole == {"used": 1200 << 10, "quota": 1500 << 10}
        assert people[1].delete(f"/v1/files/{files[0]['id']}").status_code == 204
        assert people[1].post("/v1/files", body).status_code == 201

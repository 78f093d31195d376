"""Names and types of files: how they are shortened, found and erased, and uploads by rclone and the AWS CLI."""
import json
import os
import subprocess
from pathlib import Path

import pytest

from roostkit.files import announce, complete, download, settled, upload
from roostkit.rest import check_problem
from roostkit.sockets import connect, frame, run, signed_in

pytestmark = pytest.mark.neighbours
TOOLS = Path(__file__).parents[3] / ".build" / "tools"


@pytest.fixture
def channel(ada):
    return ada.channel()["id"]


def post(person, channel, *names, text=""):
    files = [upload(person, channel, name, b"some words\n")["id"] for name in names]
    answer = person.post("/v1/messages", {"channel_id": channel, "text": text, "file_ids": files})
    assert answer.is_success, answer.text
    return answer.json()


def search(person, **query):
    answer = person.get("/v1/search/files", params=query)
    assert answer.status_code == 200, answer.text
    return answer.json()


async def events(person, channel):
    async with connect(person.node) as socket:
        await signed_in(socket, person.token)
        await socket.send(json.dumps({"type": "fetch", "ref": 1, "channel_id": channel, "after": 0, "limit": 100}))
        return json.dumps((await frame(socket, "ok"))["events"])


def test_a_long_name_keeps_its_extension(ada, channel):
    name = announce(ada, channel, "会議" * 100 + ".tar.gz", 1)["file"]["name"]
    assert name.startswith("会議" * 40) and name.endswith("….tar.gz") and len(name.encode()) <= 255


def test_tables_are_text_in_any_encoding(ada, channel):
    for encoding in ("cp1252", "utf-16", "utf-8-sig"):
        assert upload(ada, channel, "a.csv", "ID3;Größe\r\n".encode(encoding))["content_type"] == "text/csv"


def test_names_are_found_as_messages_are(ada, channel):
    post(ada, channel, "U\u0308bersicht_<Q3>_final.pdf", "План.txt", "other.txt")
    for query, marked in [("FINAL übers", "<mark>U\u0308bersicht</mark>_&lt;Q3&gt;_<mark>final</mark>.pdf"),
                          ("пла", "<mark>Пла</mark>н.txt")]:
        assert [item["highlight"] for item in search(ada, q=query, channel_id=channel)["items"]] == [marked]


def test_the_search_pages_through_several_channels(ada, channel):
    stem = f"minutes{channel}"
    messages = [post(ada, room, f"{stem}-1.txt", f"{stem}-2.txt") for room in (channel, ada.channel()["id"])]
    first = search(ada, q=stem, limit=3)
    second = search(ada, q=stem, limit=3, cursor=first["next_cursor"])
    assert second["next_cursor"] is None
    found = [item["file"]["id"] for item in first["items"] + second["items"]]
    assert sorted(found) == sorted(file["id"] for message in messages for file in message["files"])
    check_problem(ada.get("/v1/search/files", params={"q": "other", "cursor": first["next_cursor"]}), 422, "invalid")


def test_a_deleted_file_leaves_its_name_nowhere(ada, channel):
    message = post(ada, channel, "salaries.txt", "menu.txt", text="first")
    path = f"/v1/messages/{message['id']}"
    assert ada.patch(path, {"text": "second"}).is_success and ada.put(f"{path}/pin").is_success
    assert ada.delete(f"/v1/files/{message['files'][0]['id']}").status_code == 204
    places = (path, f"/v1/messages?channel_id={channel}", f"/v1/channels/{channel}/pins")
    for text in (*(ada.get(place).text for place in places), run(events(ada, channel))):
        assert "menu.txt" in text and "salaries" not in text
    assert [file.get("deleted") for file in ada.get(path).json()["files"]] == [True, None]
    assert ada.delete(path).is_success
    assert "second" not in run(events(ada, channel))


def test_only_a_message_with_a_file_can_lose_its_text(ada, channel):
    message = post(ada, channel, "plan.txt", text="wrong words")
    assert ada.patch(f"/v1/messages/{message['id']}", {"text": ""}).json()["text"] == ""
    check_problem(ada.patch(f"/v1/messages/{ada.say(channel, 'words')['id']}", {"text": ""}), 422, "invalid")


def long(*values):
    return pytest.param(*values, marks=pytest.mark.long)


# The sizes lie on both sides of Roost's pieces, and of where each client turns to multipart uploads.
@pytest.mark.parametrize(("tool", "size"), [
    ("rclone", 1_000), long("rclone", 0), long("rclone", 9 << 20), long("rclone", 201 << 20),
    long("awscli", 0), long("awscli", 1_000), long("awscli", 20 << 20),
])
def test_s3_clients_upload_with_their_defaults(ada, channel, tmp_path, tool, size):
    program = TOOLS / tool / "bin" / {"rclone": "rclone", "awscli": "aws"}[tool]
    if not program.exists():
        pytest.skip(f"needs {tool}; scripts/setup --long installs it")
    data, source = os.urandom(size), tmp_path / "source"
    source.write_bytes(data)
    begun = announce(ada, channel, "noise.bin", size)
    s3 = begun["upload"]["s3"]
    target = f"{s3['bucket']}/{s3['key']}"
    arguments = {
        "rclone": ["copyto", source, f":s3:{target}", "--s3-provider", "Other", "--s3-env-auth", "--s3-endpoint"],
        "awscli": ["s3", "cp", source, f"s3://{target}", "--endpoint-url"],
    }[tool]
    environment = {
        "HOME": str(tmp_path), "AWS_ACCESS_KEY_ID": s3["access_key_id"],
        "AWS_SECRET_ACCESS_KEY": s3["secret_access_key"],
        # Otherwise both look for a region on the network.
        "AWS_EC2_METADATA_DISABLED": "true",
    }
    command = [program, *arguments, s3["endpoint"]]
    # A script that is run again finds the object there.
    for _ in range(2 if size < 10 << 20 else 1):
        done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=300)
        assert done.returncode == 0 and "ERROR" not in done.stderr, done.stderr
    complete(ada, begun["file"])
    assert download(ada, settled(ada, begun["file"])).content == data

"""`roost ctl import`: its options, and the rules that hold for every format of export."""
import csv
import time

import pytest
from roostkit import cleartext
from roostkit.archives import OPTIONS, roost
from roostkit.exports import DAY, MINUTE, MattermostExport, SlackExport, milliseconds, run_import
from roostkit.file_origin import TOKEN, FileServer
from roostkit.files import settled
from roostkit.nodes import Cluster
from roostkit.rest import register, unique


@pytest.fixture(scope="module")
def admin():
    with Cluster(1, (*OPTIONS, "--file-size-max", "1M")) as cluster:
        yield register(cluster.start().nodes[0], "admin")


def small_export():
    export = SlackExport()
    ada = export.user(unique("ada"))
    return export, ada, export.channel(unique("room"), [ada])


def texts(history):
    return [message["text"] for message in history]


def test_a_dry_run_reports_the_same_and_writes_nothing(admin, tmp_path):
    export, ada, room = small_export()
    export.say(room, ada, "hello", files=[export.file("lost.txt")])
    export.say(room, "U0STRANGER", "a reply", thread_ts="1000000000.000000")
    export.say(export.channel(None, [ada, export.user("x")], "dms"), ada, "psst")
    path = export.write(tmp_path / "export.zip")

    dry = run_import(admin, "slack", path, "--dry-run", links=True)
    assert "Would import 3 of 3 records." in dry.process.stdout
    assert not dry.links
    assert admin.get(f"/v1/users/{dry.user_id(ada)}").status_code == 404
    assert admin.get(f"/v1/channels/{dry.channel_id(room)}").status_code == 404
    assert run_import(admin, "slack", path).report == dry.report
    assert dry.report["changed"] == {
        "file_missing": 1, "reply_without_root": 1, "unknown_user_added": 1, "user_renamed": 1}


def test_names_are_repaired_and_never_merged(admin, tmp_path):
    export = SlackExport()
    repaired = {"kit_": "kit-2", "kit": "kit", "Zoë Öz": "zoe-oz", "here": "here-user", "n" * 40: "n" * 32}
    keys = {name: export.user(name) for name in repaired}
    impostor = export.user("admin", is_admin=True)
    taken = admin.channel()
    twin, neighbour = export.channel(taken["name"], []), export.channel(taken["name"] + "-2", [])
    path = export.write(tmp_path / "export.zip")

    result = run_import(admin, "slack", path)
    assert {name: result.username(key) for name, key in keys.items()} == repaired
    assert result.user_id(impostor) != admin.id
    assert [result.channel(key)["name"] for key in (twin, neighbour)] == [taken["name"] + "-3", taken["name"] + "-2"]
    again = run_import(admin, "slack", path).report
    assert (again["users"], again["channels"]) == (result.report["users"], result.report["channels"])


def test_map_uses_an_existing_account(admin, tmp_path):
    export, ada, room = small_export()
    export.say(room, ada, "mine")
    notes = export.channel(None, [ada], "dms")
    export.say(notes, ada, "a note from before")
    begun = admin.post("/v1/dms", {"user_ids": [admin.id]}).raise_for_status().json()
    admin.say(begun["id"], "a note of today")
    path = export.write(tmp_path / "export.zip")

    for wrong, cause in ((f"{ada}=nobody", "no user named nobody"), ("U0NONE=admin", "no user with the key U0NONE")):
        assert cause in run_import(admin, "slack", path, "--map", wrong, status=1).process.stderr
    result = run_import(admin, "slack", path, "--map", f"{ada}=admin")
    assert [message["user_id"] for message in result.history(room)] == [admin.id]
    # The direct channel is in use, and cannot take older messages.
    assert (result.channel(notes)["type"], texts(result.history(notes))) == ("private", ["a note from before"])
    assert texts(admin.history(begun["id"])) == ["a note of today"]


def test_limits_split_a_record(admin, tmp_path):
    export, ada, room = small_export()
    lines = [f"line {n:04} of a long text" for n in range(800)]
    names = [f"file-{n}.txt" for n in range(11)]
    files = [export.file(name, name.encode()) for name in names] + [export.file("huge.bin", bytes(2_000_000))]
    root = export.say(room, ada, "\n".join(lines), files=files, reactions=[{"name": "tada", "users": [ada]}])
    export.say(room, ada, "a reply", thread_ts=root["ts"])

    result = run_import(admin, "slack", export.write(tmp_path / "export"))
    *parts, reply = result.history(room)
    assert (result.report["imported"], result.report["changed"]) == (2, {"message_split": 1, "file_too_large": 1})
    assert "\n".join(texts(parts)).splitlines() == [*lines, "huge.bin (file not imported)"]
    assert [file["name"] for part in parts for file in part["files"]] == names
    assert {milliseconds(part["created_at"]) for part in parts} == {milliseconds(root["ts"])}
    assert [len(part["reactions"]) for part in parts] == [1, 0, 0]
    assert reply["thread_id"] == parts[0]["id"]


def test_odd_times_cost_only_their_record(admin, tmp_path):
    export = MattermostExport(unique("team"))
    ada = export.user(unique("ada"))
    room = export.channel("times", [ada])
    at = export.next_time()
    for text in ("twin a", "twin b"):
        export.reply(export.say(room, ada, text, at), ada, f"before {text}", at - MINUTE)
    export.say(room, ada, "from the future", round(time.time() * 1000) + 400 * DAY)

    result = run_import(admin, "mattermost", export.write(tmp_path / "export"), status=1)
    assert (result.report["imported"], sum(result.report["skipped"].values())) == (4, 1)
    assert len(result.report["errors"]) == 1
    history = result.history(room)
    text_of = {message["id"]: message["text"] for message in history}
    assert {message["text"]: text_of.get(message.get("thread_id")) for message in history} == {
        "twin a": None, "twin b": None, "before twin a": "twin a", "before twin b": "twin b"}
    assert {milliseconds(message["created_at"]) for message in history} == {at}


def test_direct_channels_of_the_same_people_are_one(admin, tmp_path):
    export = SlackExport()
    ada, ben = export.user("ada"), export.user(unique("ben"))
    first, second = export.channel(None, [ada, ben], "dms"), export.channel("mpdm-ada--ben-1", [ben, ada], "mpims")
    for channel, text in ((second, "one"), (first, "two"), (second, "three")):
        record = export.say(channel, ben, text)
    export.messages[second].append(record)
    export.say(export.channel(None, [], "dms"), ben, "for nobody")

    result = run_import(admin, "slack", export.write(tmp_path / "export.zip"), "--map", f"{ada}=admin")
    assert result.channel_id(first) == result.channel_id(second)
    assert texts(result.history(first)) == ["one", "two", "three"]
    assert result.report["skipped"] == {"repeated": 1, "unknown_members": 1}


def test_retention_stops_an_import_before_it_writes(admin, tmp_path):
    export, ada, room = small_export()
    export.say(room, ada, "old")
    admin.put("/v1/admin/settings", {"retention_days": 30}).raise_for_status()
    try:
        result = run_import(admin, "slack", export.write(tmp_path / "export.zip"), status=1)
    finally:
        admin.put("/v1/admin/settings", {"retention_days": None}).raise_for_status()
    assert "retention of 30 days" in result.process.stderr
    assert admin.get("/v1/users", params={"query": export.users[ada]["name"]}).json()["items"] == []


def test_the_links_file_is_private_and_holds_no_formula(admin, tmp_path):
    export = SlackExport()
    name = unique("eve")
    export.user(name, {"email": "=1+1@example.org"})
    export.user(unique("gone"), deleted=True)
    links = tmp_path / "links.csv"
    links.touch(0o644)

    run_import(admin, "slack", export.write(tmp_path / "export.zip"), "--links", links)
    assert links.stat().st_mode & 0o777 == 0o600
    (row,) = csv.DictReader(links.read_text().splitlines())
    assert (row["username"], row["email"]) == (name, "'=1+1@example.org")


@pytest.mark.parametrize("words", [
    ["import"], ["import", "teams", "x"], ["import", "slack"], ["status", "--dry-run"],
    ["import", "slack", "x", "--map", "U1"], ["import", "slack", "x", "--files-origin", "http://127.0.0.1/path"]])
def test_wrong_usage(admin, words):
    roost("ctl", *words, "--server", admin.node.http, status=2)


def test_files_are_fetched_from_one_origin_only(admin, tmp_path):
    export, ada, room = small_export()
    with FileServer() as files, FileServer() as other:
        good = (200, {}, b"content")
        export.say(room, ada, "", files=[
            files.link(export, "busy.txt", (429, {"Retry-After": 0}, b""), (200, {"Content-Length": 99}, b"cut"), good),
            files.link(export, "moved.txt", (302, {"Location": f"/busy.txt?t={TOKEN}"}, b"")),
            files.link(export, "gone.txt", (404, {}, b"")),
            files.link(export, "page.txt", (200, {"Content-Type": "text/html"}, b"<p>Sign in")),
            files.link(export, "away.txt", (302, {"Location": f"{other.origin}/foreign.txt?t={TOKEN}"}, b"")),
            other.link(export, "foreign.txt", good)])
        path = export.write(tmp_path / "export.zip")
        options = ("--fetch-files", "--files-origin", files.origin)
        run_import(admin, "slack", path, *options, "--dry-run")
        assert files.asked == []
        result = run_import(admin, "slack", path, *options, status=1)
        assert other.asked == []

    (message,) = result.history(room)
    assert [file["name"] for file in message["files"]] == ["busy.txt", "moved.txt"]
    for file in message["files"]:
        settled(admin, file)  # The import does not wait for the scan.
        url = admin.get(f"/v1/files/{file['id']}/download", params={"redirect": "false"}).json()["url"]
        assert cleartext.get(url).content == b"content"
    assert {line.split()[0] for line in message["text"].splitlines()} == {
        "gone.txt", "page.txt", "away.txt", "foreign.txt"}
    assert len(result.report["errors"]) == 2
    assert TOKEN not in f"{result.report} {result.process.stdout} {result.process.stderr} {message}"


@pytest.mark.long
def test_an_unreachable_origin_stops_the_import_so_that_no_file_is_lost(admin, tmp_path):
    export, ada, room = small_export()
    with FileServer() as closed:
        export.say(room, ada, "see", files=[closed.link(export, "plan.txt")])
    path = export.write(tmp_path / "export.zip")

    result = run_import(admin, "slack", path, "--fetch-files", "--files-origin", closed.origin, status=1)
    assert f"cannot connect to {closed.origin}" in result.process.stderr
    assert (result.report["imported"], result.report["skipped"]) == (0, {"not_reached": 1})
    assert texts(run_import(admin, "slack", path).history(room)) == ["see\nplan.txt (file not imported)"]

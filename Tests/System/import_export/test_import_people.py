"""An import loses no name, finds people's accounts, fills the default channels, and adds files later."""

import pytest

from roostkit import cleartext
from roostkit.archives import OPTIONS
from roostkit.exports import MattermostExport, SlackExport, rich_text, run_import, section, shown, slack_time
from roostkit.file_origin import FileServer
from roostkit.nodes import Cluster
from roostkit.rest import register, unique
from roostkit.rights import ok
from roostkit.sample_import import send
from roostkit.slack_app import eventually


@pytest.fixture(scope="module")
def admin():
    with Cluster(1, OPTIONS) as cluster:
        yield register(cluster.start().nodes[0], "admin")


def test_slacks_names_are_kept(admin, tmp_path):
    export, surname = SlackExport(), unique("Birch")
    bo = export.user(unique("rb"), {"display_name": "bo", "real_name": f"Robert {surname}"})
    long = export.user(unique("long"), {"real_name": "Wolfe " * 12 + "Senior"})
    invited = export.user(unique("invited"), is_invited_user=True)
    room = export.channel(unique("room"), [bo, invited])
    export.say(room, bo, "<!subteam^S01> ping <!subteam^S02>")
    export.say(room, bo, "<!subteam^S01|@ops> again")
    elements = [{"type": "emoji", "name": "loudspeaker"}, {"type": "text", "text": "Join us"},
                {"type": "emoji", "name": "our_logo"}]
    export.say(room, bo, ":loudspeaker:Join us:our_logo:", blocks=[rich_text(section(*elements))])
    result = run_import(admin, "slack", export.write(tmp_path / "export.zip"), links=True)

    [found] = ok(admin.get("/v1/users", params={"query": surname}))["items"]
    assert found["id"] == result.user_id(bo)
    assert result.user(bo)["display_name"] == f"bo · Robert {surname}"
    profile = ok(admin.get("/api/users.info", params={"user": bo}))["user"]["profile"]
    assert [profile[name] for name in ("display_name", "first_name", "last_name")] == ["bo", "Robert", surname]
    assert result.report["details"]["name_shortened"] == [f"{result.username(long)}: {'Wolfe ' * 12}Senior"]
    assert [message["text"] for message in result.history(room)] == [
        "@ops ping @S02", "@ops again", "📢Join us :our_logo:"]
    assert result.user(invited)["deactivated_at"] and result.username(invited) not in result.links
    assert result.report["details"]["user_only_invited"] == [result.username(invited)]

    del export.users[invited]["is_invited_user"]
    later = run_import(admin, "slack", export.write(tmp_path / "later.zip"))
    assert later.report["details"]["user_not_reactivated"] == [result.username(invited)]


def test_mattermosts_names_are_kept(admin, tmp_path):
    export = MattermostExport(unique("team"))
    ann = export.user(unique("ann"), nickname="Nan", first_name="Ann", last_name="Alder")
    bo = export.user(unique("bo"))
    renamed = export.channel("q3-planning", [ann], display_name="Q4 Planning")
    plain = export.channel("town-square", [ann], display_name="Town Square")
    direct = export.direct(ann, bo)
    export.lines["direct_channel"][-1]["header"] = "Fridays at ten"
    export.say(direct, ann, "see ~q3-planning")
    result = run_import(admin, "mattermost", export.write(tmp_path / "export.zip"), links=True)
    assert [result.channel(key)["name"] for key in (renamed, plain)] == ["Q4 Planning", "town-square"]
    assert result.report["details"]["channel_renamed"] == ["#q3-planning is #Q4 Planning"]
    assert result.user(ann)["display_name"] == "Nan · Ann Alder"
    assert result.channel(direct, result.person(ann))["topic"] == "Fridays at ten"


def accounts(admin, count, **fields):
    names = [unique("here") for _ in range(count)]
    users = [{"key": name, "username": name, "email": f"{name}@example.org", **fields} for name in names]
    return send(admin, "users", users=users)["items"]


def test_a_file_maps_people_by_key_name_or_address(admin, tmp_path):
    export, here = SlackExport(), accounts(admin, 25)
    keys = [export.user(unique("there"), {"email": f"{unique('old')}@example.org"}) for _ in here]
    rows = [[key, account["username"]] for key, account in zip(keys, here, strict=True)]
    rows[0][0], rows[1][0] = export.users[keys[0]]["name"], export.users[keys[1]]["profile"]["email"].upper()
    rows[2][1] += "@example.org"
    export.say(export.channel(unique("room"), keys), keys[0], "hello")
    path, table = export.write(tmp_path / "export.zip"), tmp_path / "people.csv"

    def run(rows, status=0):
        table.write_text("Key;Username\r\n" + "".join(";".join(row) + "\r\n" for row in rows), "utf-8-sig")
        return run_import(admin, "slack", path, "--map-file", table, status=status)

    for row, cause in [(["U0", admin.name], "the export has no user with the key U0"),
                       ([keys[3], "nobody"], "Roost has no user named nobody"),
                       ([keys[3], admin.name], f"{keys[3]} has another account in {table}, line 5")]:
        result = run([*rows, row], status=1)
        assert f"{table}, line 27: {cause}" in result.process.stderr and result.report is None
    result = run(rows)
    assert [result.user_id(key) for key in keys] == [account["id"] for account in here]


def test_people_are_mapped_only_by_addresses_that_both_sides_have_verified(admin, tmp_path):
    export = SlackExport()
    here = accounts(admin, 3) + accounts(admin, 1, email_verified=False)
    traits = [{}, {"is_email_confirmed": False}, {"deleted": True}, {}]
    keys = [export.user(unique("there"), {"email": f"{account['username'].upper()}@example.org"}, **fields)
            for account, fields in zip(here, traits, strict=True)]
    export.say(export.channel(unique("room"), keys), keys[0], "hello")
    path = export.write(tmp_path / "export.zip")
    assert "addresses of 1 of the export's people" in run_import(admin, "slack", path, "--dry-run").process.stderr
    result = run_import(admin, "slack", path, "--map-by-email")
    assert [result.user_id(key) == account["id"] for key, account in zip(keys, here, strict=True)] == [
        True, False, False, False]
    assert result.report["details"]["user_mapped"] == [f"{keys[0]} is {here[0]['username']}"]
    assert run_import(admin, "slack", path, "--map-by-email").report["users"] == result.report["users"]


def test_members_join_the_default_channels_once(admin, tmp_path):
    export = SlackExport()
    ann = export.user(unique("ann"))
    room = export.channel(unique("room"), [ann])
    export.say(room, ann, "first")
    first = run_import(admin, "slack", export.write(tmp_path / "first.zip"))
    news = ok(admin.post("/v1/channels", {"name": unique("news"), "type": "public"}))["id"]
    defaults = [first.channel_id(room), news]
    ok(admin.put("/v1/admin/settings", {"default_channels": defaults}))
    try:
        bo, guest = export.user(unique("bo")), export.user(unique("guest"), is_restricted=True)
        export.say(room, ann, "second")
        path = export.write(tmp_path / "second.zip")
        second = run_import(admin, "slack", path, links=True)

        def joined(key):
            return {channel["id"] for channel in ok(second.person(key).get("/v1/users/me/channels"))["items"]}

        eventually(lambda: joined(bo) == set(defaults), "the default channels")
        assert joined(guest) == set()
        assert [message["text"] for message in second.history(room)] == ["first", "second"]
        ok(second.person(bo).post(f"/v1/channels/{defaults[1]}/leave"))
        run_import(admin, "slack", path)
        assert joined(bo) == {defaults[0]}
    finally:
        ok(admin.put("/v1/admin/settings", {"default_channels": []}))


def test_a_later_file_goes_only_to_its_own_message(admin, tmp_path):
    export = SlackExport()
    ann, bo = export.user(unique("ann")), export.user(unique("bo"))
    room, at, late = export.channel(unique("room"), [ann, bo]), export.next_time(), export.file("image.png")
    export.say(room, ann, "", ts=slack_time(at, 100), files=[export.file("image.png", b"hers")])
    export.say(room, bo, "", ts=slack_time(at, 200), files=[late])
    run_import(admin, "slack", export.write(tmp_path / "first.zip"))
    export.extra[f"__uploads/{late['id']}/image.png"] = b"his"
    result = run_import(admin, "slack", export.write(tmp_path / "second.zip"))
    assert [[file["size"] for file in message["files"]] for message in result.history(room)] == [[4], [3]]


def test_a_later_run_adds_the_files_that_were_skipped_or_failed(admin, tmp_path):
    export = SlackExport()
    ann = export.user(unique("ann"))
    room = export.channel(unique("room"), [ann], "groups")
    with FileServer() as origin:
        twin = origin.link(export, "twin.txt", (403, {}, b""), (200, {}, b"the other one"))
        export.say(room, ann, "see", files=[origin.link(export, "my_plan.txt", (200, {}, b"walrus")),
                                            twin | {"name": "my_plan.txt"}])
        export.say(room, ann, "", files=[origin.link(export, "gone.txt", (200, {}, b"x"))])
        export.say(room, ann, "", files=[origin.link(export, f"{n}.txt", (200, {}, b"x")) for n in range(11)])
        path, fetch = export.write(tmp_path / "export.zip"), ("--fetch-files", "--files-origin", origin.origin)
        first = run_import(admin, "slack", path, links=True)
        author = first.person(ann)
        ok(author.delete(f"/v1/messages/{first.history(room, author)[1]['id']}"))

        assert run_import(admin, "slack", path, *fetch, "--dry-run").report["changed"] == {"file_added": 13}
        assert origin.asked == []
        second = run_import(admin, "slack", path, *fetch, status=1)
        assert second.report["changed"] == {"file_added": 11, "file_missing": 1, "file_without_room": 1}
        assert shown(first.history(room, author)[0]) == "see\nmy_plan.txt (file not imported)"
        assert run_import(admin, "slack", path, *fetch).report["changed"] == {"file_added": 1, "file_without_room": 1}
        origin.asked.clear()
        run_import(admin, "slack", path, *fetch)
        assert origin.asked == []

    message, *_, many = first.history(room, author)
    assert (message["text"], message["edited_at"], many["text"]) == ("see", None, "10.txt (file not imported)")
    urls = [ok(author.get(f"/v1/files/{file['id']}/download", params={"redirect": "false"}))["url"]
            for file in message["files"]]
    assert [cleartext.get(url).content for url in urls] == [b"walrus", b"the other one"]
    assert admin.get(f"/v1/files/{message['files'][0]['id']}").status_code == 404
    eventually(lambda: ok(author.get("/v1/search/messages", params={"q": "walrus"}))["items"], "the file's text")
    probe = {"amendments": [{"at": export.clock, "note": "see"}]}
    assert admin.post(f"/v1/admin/import/channels/{first.channel_id(room)}/amendments", probe).status_code == 422

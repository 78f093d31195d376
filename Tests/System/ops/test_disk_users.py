"""An administrator sees who fills the disk, and only that person sees with what."""

import pytest
from roostkit.browser import Browser
from roostkit.files import upload
from roostkit.inbox import joined
from roostkit.rest import register
from roostkit.rights import ok


def share(person, size, room=None):
    room = room or person.channel(kind="private")["id"]
    file = upload(person, room, f"file-{size}.bin", bytes(size))
    ok(person.post("/v1/messages", {"channel_id": room, "text": "Here", "file_ids": [file["id"]]}))


def rows(person, path, **query):
    for _ in range(10):
        page = ok(person.get(path, params={"limit": 2, **query}))
        yield from page["items"]
        if not page["next_cursor"]:
            return
        query["cursor"] = page["next_cursor"]


def test_people_and_their_own_files_are_listed_by_size(alone):
    ada, ben, kim = (register(alone, name) for name in ("ada", "ben", "kim"))
    for size in 300, 100, 500, 200, 400:
        share(ben, size)
    room = ben.channel(kind="private")["id"]
    ok(ben.put(f"/v1/channels/{room}/members/{kim.id}", {"role": "member"}))
    share(kim, 700, room)
    share(kim, 50, joined(ada, kim))
    ok(kim.post(f"/v1/channels/{room}/leave"))
    people = rows(ada, "/v1/admin/users", sort="file_bytes", descending="true")
    assert [(row["user"]["id"], row["file_bytes"]) for row in people] == [(ben.id, 1500), (kim.id, 750), (ada.id, 0)]
    sizes = [[file["size"] for file in rows(person, "/v1/users/me/files")] for person in (ada, ben, kim)]
    assert sizes == [[], [500, 400, 300, 200, 100], [50]]
    assert ok(kim.get("/v1/users/me/files"))["counts"] == {"hidden_bytes": 700}


@pytest.mark.usefixtures("chromium")
def test_the_overview_leads_to_the_person_who_then_deletes_a_file(alone):
    zoe = register(alone, "zoe")
    register(alone, "ben")
    for size in 2_000, 900_000:
        share(zoe, size)
    with Browser(alone.http) as page:
        page.sign_in("zoe")
        page.go("#/admin/overview")
        page.find(".findings a", "Storage").click()
        page.sees("902", "tbody tr:first-child")
        page.go("#/settings/files")
        page.sees("file-900000.bin", ".own-files tbody tr:first-child")
        page.find(".own-files td.row-menu button").click()
        page.click("Delete file", "[role=menuitem]")
        page.click("Delete", "dialog button")
        page.sees("file-2000.bin", ".own-files tbody tr:first-child")
    assert ok(zoe.get("/v1/files/usage"))["used"] == 2_000

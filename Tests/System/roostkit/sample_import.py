"""The part of a stored sample that an import writes."""

from roostkit import mail
from roostkit.rest import PASSWORD, login
from roostkit.rights import ok

START = 1_551_434_400_000
CHANNEL = {"key": "sample/C1", "type": "public", "name": "moved-in", "created_at": START}
MAPPED = {"key": "sample/U2", "username": "importer"}


def send(admin, path, **body):
    return ok(admin.post(f"/v1/admin/import/{path}", body))


def messages(author):
    root = {"at": START + 1, "user_id": author, "text": "from before", "edited_at": START + 5, "pin": {}}
    return [root, {"at": START + 2, "sender": {"name": "Builder"}, "text": "built", "root": {"at": START + 1}}]


def fill(admin):
    [jo] = send(admin, "users", users=[{"key": "sample/U1", "username": "jo", "email": "jo@example.org"}])["items"]
    send(admin, "users", users=[{**MAPPED, "user_id": admin.id}])
    channel = send(admin, "channels", **CHANNEL)["id"]
    send(admin, f"channels/{channel}/messages", messages=messages(jo["id"]))
    send(admin, f"channels/{channel}/members", members=[{"user_id": jo["id"]}])
    send(admin, f"channels/{channel}/finish")
    return {"user": jo["id"], "channel": channel, "mapped": admin.id}


def check(admin, kept):
    assert send(admin, "users", dry_run=True, users=[MAPPED])["items"][0]["id"] == kept["mapped"]
    assert send(admin, "channels", **CHANNEL)["position"] == {"at": START + 2, "n": 0}
    assert send(admin, f"channels/{kept['channel']}/messages", messages=messages(kept["user"]))["repeated"] == 2
    [link] = send(admin, "links", user_ids=[kept["user"]])["items"]
    ok(mail.call(admin.node, "/auth/password/reset", token=link["url"].rpartition("/")[2], new_password=PASSWORD))
    assert [message["text"] for message in login(admin.node, "jo").history(kept["channel"])] == ["from before", "built"]

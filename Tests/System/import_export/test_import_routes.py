"""The routes of docs/api/reference/import.md, and how imported people get in."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from roostkit import cleartext, sample_import
from roostkit.factors import refusal
from roostkit.load import until
from roostkit.mail import Folder, call, mail_options
from roostkit.nodes import Cluster
from roostkit.oidc import Provider, Visitor, providers_option, sign_in
from roostkit.rest import PASSWORD, login, register, unique
from roostkit.rights import ok
from roostkit.sample_import import START, send
from roostkit.sample_sign_on import CORE, scim

RESET = "/auth/password/reset"
CHECK = "/auth/links/check"


@pytest.fixture(scope="module")
def admin(tmp_path_factory):
    folder = tmp_path_factory.mktemp("import")
    with Provider() as idp:
        options = ["--registration", "open", "--rate-limits", "off", "--shards", "16", *mail_options(f"file://{folder}/mail")]
        with Cluster(1, options + providers_option(folder, {"acme": idp.settings(sign_up=False)})) as cluster:
            admin = register(cluster.start().nodes[0], "boss")
            admin.idp, admin.mailbox = idp, Folder(folder / "mail")
            ok(admin.put("/v1/admin/settings", {"public_url": "https://chat.example.org"}))
            yield admin


def person(admin, **fields):
    name = unique("moved")
    user = {"key": name, "username": name, "email": f"{name}@example.org", **fields}
    return user | send(admin, "users", users=[user])["items"][0]


def channel(admin, kind="public"):
    name = unique("old")
    return send(admin, "channels", key=name, name=name, type=kind, created_at=START)["id"]


def link_token(admin, user):
    [link] = send(admin, "links", user_ids=[user["id"]])["items"]
    assert link["url"].startswith("https://chat.example.org/#/reset/")
    return link["url"].rpartition("/")[2]


def enter(admin, user):
    ok(call(admin.node, RESET, token=link_token(admin, user), new_password=PASSWORD))
    return login(admin.node, user["username"])


def test_each_user_gets_a_status(admin):
    name = unique("ann")
    users = [
        {"key": name, "username": name, "display_name": "Ann\nAlder", "email": "no address", "time_zone": "Mars/Base"},
        {"key": "taken", "username": "boss"},
        {"key": "reserved", "username": "everyone"},
        {"key": "wrong", "username": "two words"},
    ]
    planned = send(admin, "users", users=users, dry_run=True)["items"]
    assert admin.get(f"/v1/users/{planned[0]['id']}").status_code == 404
    assert send(admin, "users", users=users)["items"] == planned
    assert [item["status"] for item in planned] == ["created", "name_taken", "name_taken", "invalid"]
    user = ok(admin.get(f"/v1/users/{planned[0]['id']}"))
    assert (user["display_name"], user["email"]) == ("Ann Alder", None)
    [again] = send(admin, "users", users=[{"key": name, "username": "everyone"}])["items"]
    assert (again["status"], again["username"]) == ("exists", name)


def test_a_private_history_with_a_file_is_read_and_found(admin):
    ann, gone, room = person(admin), person(admin, deactivated=True), channel(admin, "private")
    begun = send(admin, "files", channel_id=room, name="plan.txt", size=4, created_at=START)
    url = begun["upload"]["url"]
    assert cleartext.request("PUT", url, content=b"plan").status_code == 200
    file = send(admin, f"files/{begun['file']['id']}/complete")["id"]
    first = {
        "at": START + 1, "user_id": gone["id"], "text": f"marigolds for @{ann['username']}", "files": [file],
        "mentions": [{"user_id": ann["id"], "name": ann["username"]}], "edited_at": START + 9, "pin": {},
        "reactions": [{"emoji": "🎉", "user_ids": [ann["id"], "usr_" + "0" * 26]}],
    }
    messages = [
        first,
        {"at": START + 2, "user_id": "usr_" + "0" * 26, "text": "by nobody"},
        {"at": START + 3, "user_id": ann["id"], "text": "x" * 16_385},
        {"at": START + 4, "sender": {"name": "Builder"}, "text": "done", "root": {"at": START + 1}},
        {"at": int(time.time() + 86_400) * 1000, "user_id": ann["id"], "text": "tomorrow"},
        {"at": START + 5, "user_id": ann["id"], "text": ""},
    ]
    result = send(admin, f"channels/{room}/messages", messages=messages)
    assert (result["imported"], result["reactions_dropped"]) == (2, 1)
    rejected = {item["index"]: item["detail"].split()[0] for item in result["rejected"]}
    assert rejected == {1: "user_id", 2: "text", 4: "at", 5: "text"}
    send(admin, f"channels/{room}/members", members=[{"user_id": ann["id"], "owner": True}])
    send(admin, f"channels/{room}/finish")
    assert admin.get(f"/v1/channels/{room}").status_code == 404

    reader = enter(admin, ann)
    root, reply = reader.history(room)
    assert (root["created_at"], root["edited_at"]) == ("2019-03-01T10:00:00.001Z", "2019-03-01T10:00:00.009Z")
    assert root["parsed"]["mentions"] == [ann["id"]] and root["pinned_at"] and root["reactions"][0]["count"] == 1
    assert (reply["thread_id"], reply["attachments"][0]["name"]) == (root["id"], "Builder")
    assert ok(reader.get(f"/v1/files/{file}"))["user_id"] == gone["id"]
    search = {"q": "marigolds before:2020-01-01"}
    until(lambda: root["id"] in reader.get("/v1/search/messages", params=search).text, what="search")
    [entry] = until(lambda: ok(reader.get("/v1/users/me/channels"))["items"], what="the sidebar")
    assert entry["unread"] == 0 and ok(reader.get("/v1/notifications"))["items"] == []
    ok(reader.put(f"/v1/messages/{reply['id']}/pin"))
    until(lambda: room in admin.get("/v1/admin/audit", params={"action": "import.channel"}).text,
          what="the audit entry")


def test_a_direct_channel_is_the_one_that_its_people_open(admin):
    ann, bo = person(admin), person(admin)
    direct = send(admin, "channels", type="direct", user_ids=[ann["id"], bo["id"]], created_at=START)["id"]
    messages = [{"at": START + n, "user_id": bo["id"], "text": "hi"} for n in (1, 2)]
    send(admin, f"channels/{direct}/messages", messages=messages)
    members = [{"user_id": ann["id"], "read_until": START + 1}, {"user_id": admin.id}]
    assert send(admin, f"channels/{direct}/members", members=members)["refused"] == 1
    send(admin, f"channels/{direct}/finish")
    reader = enter(admin, ann)
    assert ok(reader.post("/v1/dms", {"user_ids": [bo["id"]]}))["id"] == direct
    assert until(lambda: ok(reader.get("/v1/users/me/channels"))["items"], what="the sidebar")[0]["unread"] == 1

    begun = ok(reader.post("/v1/dms", {"user_ids": [admin.id]}))["id"]
    taken = send(admin, "channels", type="direct", user_ids=[ann["id"], admin.id], created_at=START)
    assert taken["status"] == "in_use"
    assert admin.post(f"/v1/admin/import/channels/{begun}/messages", {"messages": []}).status_code == 404
    assert reader.post("/v1/admin/import/users", {"users": []}).status_code == 403


def test_a_link_works_once_and_only_for_an_unclaimed_account(admin):
    ann, bo = person(admin), person(admin)
    others = [admin.id, person(admin, bot=True)["id"], person(admin, deactivated=True)["id"]]
    token, voided = link_token(admin, ann), link_token(admin, bo)
    ok(call(admin.node, RESET, token=token, new_password=PASSWORD))
    assert call(admin.node, RESET, token=token, new_password=PASSWORD + "!").status_code == 410
    assert send(admin, "links", user_ids=[ann["id"], *others])["items"] == []
    ok(admin.post(f"/v1/admin/users/{bo['id']}/deactivate"))
    assert call(admin.node, RESET, token=voided, new_password=PASSWORD).status_code == 410


@pytest.mark.parametrize("loss", ["role", "account"])
def test_links_end_for_good_with_their_issuers_right(admin, loss):
    leaver, ann, bo = enter(admin, person(admin, role="admin")), person(admin), person(admin)
    path = f"/v1/admin/users/{leaver.id}"
    token, kept = link_token(leaver, ann), link_token(admin, bo)
    ok(call(admin.node, CHECK, kind="reset", token=token))
    ok(admin.put(f"{path}/role", {"role": "moderator"}) if loss == "role" else admin.post(f"{path}/deactivate"))
    assert refusal(call(admin.node, RESET, token=token, new_password=PASSWORD)) == (410, "link_invalid")
    ok(admin.put(f"{path}/role", {"role": "admin"}) if loss == "role" else admin.post(f"{path}/reactivate"))
    assert refusal(call(admin.node, RESET, token=token, new_password=PASSWORD)) == (410, "link_invalid")
    ok(call(admin.node, RESET, token=kept, new_password=PASSWORD))
    assert enter(admin, ann).id == ann["id"]


def test_a_mail_gives_the_first_password(admin):
    ann = person(admin)
    ok(call(admin.node, "/auth/password/forgot", login=ann["email"]))
    ok(call(admin.node, RESET, token=admin.mailbox.wait(ann["email"], "reset").token("reset"), new_password=PASSWORD))
    assert login(admin.node, ann["username"]).id == ann["id"]


def test_a_provider_must_vouch_for_the_address(admin):
    ann, visitor = person(admin), Visitor()
    token, claims = link_token(admin, ann), {"sub": unique("sub"), "email": ann["email"].upper()}
    refused = visitor.come_back(admin.node, "acme", admin.idp.approving(email_verified=False, **claims))
    assert "link_required" in refused.headers.get("location", "") + refused.text
    assert sign_in(admin.node, "acme", admin.idp.approving(email_verified=True, **claims)).id == ann["id"]
    # The provider now decides who gets in, so an earlier link must not add a password.
    assert refusal(call(admin.node, RESET, token=token, new_password=PASSWORD)) == (410, "link_invalid")


def test_scim_adopts_an_imported_account(admin):
    ann, token = person(admin), ok(admin.post("/v1/admin/scim/token"))["token"]
    user = scim(admin.node, token, "POST", "Users", schemas=[f"{CORE}:User"], userName=ann["email"])
    scim(admin.node, token, "DELETE", f"Users/{user['id']}")
    until(lambda: ok(admin.get(f"/v1/users/{ann['id']}"))["deactivated_at"], what="the deactivation")


def test_progress_survives_a_crash_and_the_rate_limit_does_not_apply():
    with Cluster(1, ["--registration", "open", "--shards", "16"]) as cluster:
        node = cluster.start().nodes[0]
        admin = register(node, "boss")
        kept = sample_import.fill(admin)
        assert "ratelimit" in admin.get("/v1/users/me").headers
        assert "ratelimit" not in admin.post("/v1/admin/import/users", {"users": []}).headers
        node.kill()
        node.start()
        node.wait_ready()
        sample_import.check(admin.on(node), kept)


@pytest.mark.long
def test_ten_thousand_accounts_join_one_channel(admin):
    room = channel(admin)

    def create(batch):
        users = [{"key": f"many/{batch}/{n}", "username": f"many.{batch}x{n}"} for n in range(500)]
        return [{"user_id": item["id"]} for item in send(admin, "users", users=users)["items"]]

    with ThreadPoolExecutor(4) as pool:
        batches = list(pool.map(create, range(20)))
    assert sum(send(admin, f"channels/{room}/members", members=members)["added"] for members in batches) == 10_000
    send(admin, f"channels/{room}/finish")
    assert ok(admin.get(f"/v1/channels/{room}"))["member_count"] == 10_000

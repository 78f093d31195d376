"""Nothing that a person created gives them a right that they do not have now.

The table crosses everything that acts or reads for a person (the functions marked `@row`) with every way to lose a
right (`LOSSES` in roostkit/rights.py). A feature that acts for a person adds a row here and in docs/admin/security.md.
The SCIM token and deactivation through SCIM have their rows in test_scim.py.
"""

import contextlib
import json
import tarfile
import time
from urllib.parse import parse_qsl

import pytest
from botocore.exceptions import ClientError
from roostkit import cleartext, mail, samples
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.push import DEVICES, Subscription
from roostkit.rest import PASSWORD, Person, login, register, unique
from roostkit.rights import LOSSES, Scene, add, create_bot, deactivate, deactivate_and_reactivate, ok
from test_files import client, place
from test_outgoing_hooks import Receiver
from test_rest import check_problem

ROLES = ["member", "moderator", "admin"]
OUTGOING = "/v1/webhooks/outgoing"
INCOMING = "/v1/webhooks/incoming"

SESSION = {"deactivated", "reactivated", "signed out", "password changed"}
ACCOUNT = {"deactivated", "reactivated", "made a guest"}
ROLE = ACCOUNT | {"administrator demoted", "moderator demoted"}
MEMBERSHIP = {"removed", "left"}
OWNERSHIP = MEMBERSHIP | {"ownership lost"}
BOT = ACCOUNT | {"bot ended", "bot token replaced"}

ROWS = []


def row(ends_with, role="member"):
    """Adds a row. The function creates the thing and returns a probe that tells whether it still works.

    It must stop working with the losses in `ends_with` and keep working with all others. Creating it takes `role`.
    It returns None if the cluster's data version does not have the feature.
    """
    assert ends_with <= LOSSES.keys()
    return lambda create: ROWS.append((create, ends_with, role))


@row(SESSION)
def access_token(scene):
    return lambda: scene.person.get("/v1/users/me").is_success


@row(SESSION)
def refresh_token(scene):
    body = {"refresh_token": scene.person.grant["refresh_token"]}
    return lambda: scene.person.post("/auth/refresh", body).is_success


@row(SESSION | MEMBERSHIP)
def socket(scene):
    return scene.listen(scene.person)


@row(SESSION | MEMBERSHIP)
def message_in_a_notification(scene):
    return lambda: "the plan" in scene.person.get("/v1/notifications").text


@row(SESSION | MEMBERSHIP)
def push_device(scene):
    path = unique("push")
    subscription = Subscription(scene.receiver.url(path))
    response = scene.person.post(DEVICES, subscription.body)
    if response.json().get("code") == "unsupported_version":
        return None
    ok(response)
    ok(scene.person.patch("/v1/users/me/settings", {"notifications": {"channels": {scene.private: {"level": "all"}}}}))
    return lambda: any(scene.news.encode() in subscription.decrypt(post["body"]) for post in scene.receiver.of(path, 0))


@row(SESSION | MEMBERSHIP)
def download_url(scene):
    url = ok(scene.person.get(f"{scene.file}/download", params={"redirect": "false"}))["url"]
    return lambda: cleartext.get(url).is_success


@row(SESSION | MEMBERSHIP)
def upload_url(scene):
    url = scene.begin_upload()["upload"]["url"]
    return lambda: cleartext.request("PUT", url, content=b"plan").is_success


@row(SESSION | MEMBERSHIP)
def s3_credentials(scene):
    begun = scene.begin_upload()

    def works():
        try:
            return bool(client(begun).put_object(Body=b"plan", **place(begun)))
        except ClientError as error:
            assert error.response["ResponseMetadata"]["HTTPStatusCode"] in (403, 404)
            return False

    return works


@row(SESSION | {"made a guest"})
def preview_of_a_private_address(scene):
    return lambda: scene.person.get("/v1/links/preview", params={"url": scene.receiver.url()}).status_code == 200


@row(ROLE, role="admin")
def invite(scene):
    body = {
        "username": scene.boss.name,
        "password": PASSWORD,
        "invite": ok(scene.person.post("/v1/admin/invites"))["invite"],
    }
    # The invite is checked before the name.
    return lambda: (
        cleartext.post(scene.boss.node.http + "/auth/register", json=body, timeout=30).json()["code"] == "name_taken"
    )


@row(ACCOUNT | OWNERSHIP)
def outgoing_webhook(scene):
    return scene.outgoing_webhook(scene.person, scene.private)[1]


@row(ROLE | {"channel made private"}, role="moderator")
def outgoing_webhook_of_a_moderator(scene):
    return scene.outgoing_webhook(scene.person, scene.public)[1]


@row(ROLE, role="admin")
def outgoing_webhook_for_all_channels(scene):
    return scene.outgoing_webhook(scene.person, None)[1]


@row(ACCOUNT | OWNERSHIP)
def webhook_response(scene):
    scene.outgoing_webhook(scene.person, scene.private, post_answers=True, events=["message.created"])

    def works():
        history = scene.boss.history(scene.private)
        news = next(message["id"] for message in history if message["text"] == scene.news)
        return any(message["thread_id"] == news for message in history)

    return works


@row(SESSION | ACCOUNT | OWNERSHIP)
def delivery_log(scene):
    path, _ = scene.outgoing_webhook(scene.person, scene.private, events=["channel.archived"])
    return lambda: scene.person.get(f"{path}/deliveries").is_success


@row(SESSION | ACCOUNT | OWNERSHIP)
def redelivery(scene):
    path, _ = scene.outgoing_webhook(scene.person, scene.private, events=["channel.archived"])
    return lambda: scene.person.post(f"{path}/deliveries/{event_id(scene.secret)}/redeliver").is_success


def incoming(creator, channel):
    url = ok(creator.post(INCOMING, {"channel_id": channel, "name": "alerts"}))["url"]
    return lambda: cleartext.post(url, json={"text": "alert"}, timeout=20).is_success


# An incoming webhook works again when its creator has the right again.
@row((ACCOUNT | OWNERSHIP) - {"reactivated"})
def incoming_webhook(scene):
    return incoming(scene.person, scene.private)


@row(BOT)
def bot_token(scene):
    return lambda: scene.bot.get("/v1/users/me").is_success


@row(BOT | MEMBERSHIP)
def bot_in_a_private_channel(scene):
    return lambda: scene.bot.get("/v1/messages", params={"channel_id": scene.private}).is_success


@row(BOT | {"channel made private"})
def bot_in_a_public_channel(scene):
    return lambda: scene.bot.get("/v1/messages", params={"channel_id": scene.public}).is_success


@row(BOT | OWNERSHIP)
def bot_as_channel_owner(scene):
    return lambda: scene.bot.get(INCOMING, params={"channel_id": scene.private}).is_success


@row(BOT | MEMBERSHIP)
def mcp_tool(scene):
    params = {"name": "read_messages", "arguments": {"channel": scene.private}}
    body = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params}
    return lambda: "the plan" in scene.bot.post("/mcp", body).text


@row(BOT | MEMBERSHIP)
def bot_socket(scene):
    return scene.listen(scene.bot)


@row(BOT | MEMBERSHIP)
def bot_download_url(scene):
    url = ok(scene.bot.get(f"{scene.file}/download", params={"redirect": "false"}))["url"]
    return lambda: cleartext.get(url).is_success


@row(BOT | OWNERSHIP)
def bot_outgoing_webhook(scene):
    return scene.outgoing_webhook(scene.bot, scene.private)[1]


@row((BOT | OWNERSHIP) - {"reactivated", "bot token replaced"})
def bot_incoming_webhook(scene):
    return incoming(scene.bot, scene.private)


@row({"deactivated", "made a guest", "bot ended"})
def slash_command(scene):
    name = scene.command
    return lambda: name in scene.boss.get("/v1/commands").text


@row(BOT | MEMBERSHIP)
def slash_command_response(scene):
    body = {"channel_id": scene.private, "text": f"/{scene.command}"}
    # The bot counts as connected a moment after its socket, from the row above, is ready.
    invoked = until(lambda: (response := scene.boss.post("/v1/commands", body)).is_success and response.json())
    return lambda: scene.bot.post(f"/v1/commands/{invoked['id']}/answer", {"text": "Done."}).is_success


@row(BOT | MEMBERSHIP)
def app_bot_token(scene):
    app = scene.app
    body = {"channel": scene.private}
    return app and (lambda: "the plan" in app["bot"].post("/api/conversations.history", body).text)


@row(BOT)
def app_level_token(scene):
    app = scene.slack_app()
    return app and (lambda: slack_call(scene, "apps.connections.open", app["app_token"])["ok"])


@row(BOT | MEMBERSHIP)
def app_events(scene):
    return scene.app and (lambda: has_news(scene, scene.news))


@row(ROLE, role="admin")
def app_secrets_for_another_person(scene):
    app = scene.slack_app(scene.colleague)
    token = app and ok(scene.person.post(f"{app['path']}/rotate"))["bot_token"]
    return app and (lambda: slack_call(scene, "auth.test", token)["ok"])


@row(ROLE, role="admin")
def app_url_for_another_person(scene):
    app, path = scene.slack_app(scene.colleague, events=["message"]), unique("app")
    if not app:
        return None
    ok(scene.person.patch(app["path"], {"request_url": scene.receiver.url(path)}))
    return lambda: has_news(scene, path)


@row(ROLE, role="admin")
def app_reading_email(scene):
    app = scene.slack_app(scene.colleague)
    if not app:
        return None
    ok(scene.person.patch(app["path"], {"read_email": True}))
    body = {"email": "nobody@example.org"}
    return lambda: ok(app["bot"].post("/api/users.lookupByEmail", body))["error"] == "users_not_found"


def command_payload(scene, owner, asker):
    """Has `asker` run a command of a new app of `owner`. Returns the app and the form that it got, or None."""
    name = unique("run")
    app = scene.slack_app(owner, request_url=scene.receiver.url(name), commands=[{"name": name}])
    if not app:
        return None
    until(lambda: asker.post("/v1/commands", {"channel_id": scene.private, "text": f"/{name}"}).is_success)
    return app, dict(parse_qsl(scene.receiver.of(name, 1)[-1]["body"].decode()))


def response_url(scene, owner, asker):
    found = command_payload(scene, owner, asker)
    return found and (lambda: cleartext.post(found[1]["response_url"], json={"text": "Done."}, timeout=20).is_success)


@row(BOT | MEMBERSHIP)
def app_response_url(scene):
    return response_url(scene, None, scene.colleague)


# It shows nothing that a reactivated person may not see.
@row({"deactivated"} | MEMBERSHIP)
def app_response_url_for_the_person(scene):
    return response_url(scene, scene.colleague, scene.person)


def slack_call(scene, method, token):
    return ok(Person(scene.boss.node, {"user": {}, "access_token": token}).post(f"/api/{method}"))


def has_news(scene, path):
    return any(scene.news.encode() in post["body"] for post in scene.receiver.of(path, 0))


@row(SESSION | MEMBERSHIP)
def message_in_a_reminder(scene):
    message = scene.boss.say(scene.private, "remember the password")
    due = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 10))
    ok(scene.person.post("/v1/reminders", {"message_id": message["id"], "text": "Reminder", "at": due}))
    return lambda: "remember the password" in scene.person.get("/v1/notifications").text


# Keep these last: their time runs from here.
@row({"deactivated", "reactivated"} | MEMBERSHIP)
def scheduled_message(scene):
    return scene.schedule(scene.person)


@row(ACCOUNT | MEMBERSHIP | {"bot ended"})
def bot_scheduled_message(scene):
    return scene.schedule(scene.bot)


def event_id(message):
    return f"evt_{message['channel_id'].removeprefix('chn_')}_{message['seq']}"


def violations(boss, receiver, losses):
    """Plays each loss with a person of its own, and lists the cells that differ from the table."""
    cells, scenes = [], []
    with contextlib.ExitStack() as stack:
        for loss in losses:
            role, lose = LOSSES[loss]
            scene = Scene(boss, receiver, role)
            stack.enter_context(scene.sockets)
            scenes.append(scene)
            cells += [
                (create.__name__, loss, loss not in ends_with, probe)
                for create, ends_with, needed in ROWS
                if ROLES.index(role) >= ROLES.index(needed) and (probe := create(scene))
            ]
            lose(scene)
        # Sockets follow a changed account within a second.
        time.sleep(1)
        for scene in scenes:
            scene.announce()
        found, deadline = [], time.monotonic() + 60
        # What must work is awaited first, so that what must not has had the time to show.
        for name, loss, must_work, works in sorted(cells, key=lambda cell: not cell[2]):
            while not (is_working := works()) and must_work and time.monotonic() < deadline:
                time.sleep(0.2)
            if is_working != must_work:
                found.append(f"{name} {'still works' if is_working else 'has stopped'} after: {loss}")
        return found


@pytest.fixture(scope="module")
def receiver():
    """Takes webhooks, answers each in a thread, and serves a page for link previews."""
    with Receiver() as running:

        class WithPage(running.RequestHandlerClass):
            def do_GET(self):
                page = b"<title>Intranet</title>"
                self.send_response(200)
                self.send_header("content-type", "text/html")
                self.send_header("content-length", str(len(page)))
                self.end_headers()
                self.wfile.write(page)

        running.RequestHandlerClass = WithPage
        running.words = json.dumps({"text": "Seen.", "response_type": "comment"}).encode()
        yield running
        running.shutdown()


@contextlib.contextmanager
def one_node(receiver):
    options = [
        "--registration",
        "open",
        "--rate-limits",
        "off",
        "--shards",
        "16",
        "--push-delay",
        "0",
        "--webhook-allow",
        f"127.0.0.1:{receiver.server_port}",
    ]
    with Cluster(1, options) as cluster:
        cluster.nodes[0].environment["ROOST_LINK_PREVIEWS"] = "on"
        yield cluster.nodes[0]


@pytest.fixture(scope="module")
def boss(receiver):
    with one_node(receiver) as node:
        yield register(node.start().wait_ready(), "boss")


@pytest.fixture(scope="module")
def people(boss):
    """Two members for the tests that take no account-wide right away."""
    return register(boss.node, unique("ada")), register(boss.node, unique("ben"))


def test_the_table_of_rights(boss, receiver):
    found = violations(boss, receiver, LOSSES)
    assert not found, "\n".join(found)


@pytest.mark.long
def test_the_table_holds_before_an_upgrade_is_finalized(receiver):
    with one_node(receiver) as node:
        with tarfile.open(samples.FOLDER / "format-3.tar.xz") as archive:
            archive.extractall(node.folder, filter="data")
        node.data.chmod(0o700)
        node.key_file = node.folder / "cluster.key"
        boss = login(node.start().wait_ready(), "ada")
        assert ok(boss.get("/v1/cluster"))["versions"]["active"] == 3
        # Version 3 stores no pause, so these work again for someone who has the right again.
        revived = [
            "invite",
            "outgoing_webhook",
            "outgoing_webhook_of_a_moderator",
            "outgoing_webhook_for_all_channels",
            "webhook_response",
        ]
        assert violations(boss, receiver, LOSSES) == [f"{name} still works after: reactivated" for name in revived]

        scene = Scene(boss, receiver, "member")
        scene.set_role("guest")
        deactivate_and_reactivate(scene)
        scene.set_role("member")
        assert scene.bot.get("/v1/users/me").status_code == 401


@pytest.mark.long
def test_the_table_of_rights_for_trigger_ids(boss, receiver):
    """These have their own rows, because a trigger works once and only for 30 seconds."""
    view = {"type": "modal", "title": {"type": "plain_text", "text": "Form"}, "blocks": []}
    found = []
    for loss, (role, lose) in LOSSES.items():
        scene = Scene(boss, receiver, role)
        rows = [
            ("the app's trigger", BOT, command_payload(scene, None, scene.colleague)),
            ("the person's trigger", {"deactivated"}, command_payload(scene, scene.colleague, scene.person)),
        ]
        lose(scene)
        for name, ends_with, (app, payload) in rows:
            opened = ok(app["bot"].post("/api/views.open", {"trigger_id": payload["trigger_id"], "view": view}))
            if opened["ok"] == (loss in ends_with):
                found.append(f"{name} is wrong after: {loss}")
    assert not found, "\n".join(found)


# Mail has its own rows, because each needs a verified address and probing a link uses it up.
MAIL_LOSSES = {
    **LOSSES,
    "address changed": ("admin", lambda scene: ok(scene.person.patch("/v1/users/me", {"email": "new@example.org"}))),
}
ADDRESS = {"deactivated", "reactivated", "address changed"}


def digest(scene, folder):
    address = mail.verify(scene.person, folder).address
    ok(scene.person.patch("/v1/users/me/settings", {"notifications": {"channels": {scene.private: {"level": "all"}}}}))
    return lambda: any(scene.news in each.text for each in folder.to(address))


def unsubscribe_link(scene, folder):
    scene.boss.say(scene.private, f"@{scene.person.name} hello")
    path = "/auth/unsubscribe/" + folder.wait(scene.person.address, "unsubscribe").token("unsubscribe")
    return lambda: cleartext.post(scene.boss.node.http + path, data={"List-Unsubscribe": "One-Click"}).is_success


def reset_link(scene, folder):
    token = mail.reset_token(scene.person, folder)
    return lambda: mail.call(scene.boss.node, "/auth/password/reset", token=token, new_password=PASSWORD).is_success


def verification_link(scene, folder):
    token = folder.wait(mail.ask_to_verify(scene.person)).token("verify")
    return lambda: mail.call(scene.boss.node, "/auth/email/confirm", token=token).is_success


def mailed_invite(scene, folder):
    if scene.role != "admin":
        return None
    address = f"{unique('new')}@example.org"
    ok(scene.person.post("/v1/admin/invites", {"email": address}))
    invite = folder.wait(address).token("join")
    return lambda: mail.call(scene.boss.node, "/auth/invites/check", invite=invite).is_success


@pytest.mark.long
@pytest.mark.parametrize(
    "rows",
    [
        {
            digest: MEMBERSHIP | ADDRESS - {"reactivated"},
            unsubscribe_link: ADDRESS,
            reset_link: ADDRESS | {"password changed"},
        },
        {verification_link: ADDRESS | {"password changed"}, mailed_invite: ROLE},
    ],
    ids=["verified", "unverified"],
)
def test_the_table_of_rights_for_mail(tmp_path, rows):
    folder, found = mail.Folder(tmp_path), []
    with mail.workspace(folder.url, delay=0) as cluster:
        for loss, (role, lose) in MAIL_LOSSES.items():
            scene = Scene(cluster.admin, None, role)
            probes = {create: create(scene, folder) for create in rows}
            lose(scene)
            time.sleep(0.5)  # The loss and the level reach other shards.
            scene.announce()
            mail.settle(cluster.nodes[0])
            found += [
                f"{create.__name__} is wrong after: {loss}"
                for create, works in probes.items()
                if works and works() == (loss in rows[create])
            ]
    assert not found, "\n".join(found)


def test_a_webhook_that_stays_paused_says_to_resume_it(boss, receiver):
    scene = Scene(boss, receiver, "member")
    path, _ = scene.outgoing_webhook(scene.person, scene.private)
    scene.set_role("guest")
    scene.set_role("member")
    expected = "The webhook was paused when its creator became a guest. Resume it to send events again."
    until(lambda: ok(boss.get(path))["disabled_reason"] == expected, 10, "the reason for the pause")
    assert ok(boss.patch(path, {"enabled": True}))["enabled"]


def test_a_channels_owner_sees_why_webhooks_are_paused_and_deletes_them(boss, receiver, people):
    ada, _ = people
    scene = Scene(boss, receiver, "member")
    add(boss, scene.private, ada, "owner")
    path, _ = scene.outgoing_webhook(scene.person, scene.private)
    ok(scene.person.post(INCOMING, {"channel_id": scene.private, "name": "alerts"}))
    deactivate(scene)

    [outgoing] = ok(ada.get(OUTGOING, params={"channel_id": scene.private}))["items"]
    [paused] = ok(ada.get(INCOMING, params={"channel_id": scene.private}))["items"]
    for hook in (outgoing, paused):
        assert (hook["enabled"], hook["disabled_reason"]) == (False, "The webhook's creator is deactivated.")
    assert (outgoing["url"], outgoing["can_edit"]) == (receiver.url(), False)
    check_problem(ada.patch(path, {"enabled": True}), 404, "not_found")
    check_problem(boss.patch(path, {"enabled": True}), 409, "conflict")
    ok(ada.delete(path))
    check_problem(boss.get(path), 404, "not_found")

    rotated = ok(ada.post(f"{INCOMING}/{paused['id']}/rotate"))
    assert cleartext.post(rotated["url"], json={"text": "back"}).is_success

    # An administrator takes the bot over, and it keeps its channels.
    adopted = ok(boss.post(f"/v1/bots/{scene.bot.id}/token"))
    bot = Person(boss.node, {"user": adopted["user"], "access_token": adopted["token"]})
    assert bot.history(scene.private)


def test_a_webhook_keeps_the_channels_that_its_creator_keeps(receiver, people):
    ada, ben = people
    lost, kept, path = ben.channel(kind="private")["id"], ada.channel()["id"], unique("hook")
    add(ben, lost, ada, "owner")
    hook = ok(ada.post(OUTGOING, {"url": receiver.url(path), "channel_ids": [lost, kept]}))
    add(ben, lost, ada, "member")
    ben.say(lost, "lost")
    ada.say(kept, "kept")
    assert [json.loads(post["body"])["channel"]["id"] for post in receiver.of(path, 1)] == [kept]
    seen = ok(ben.get(f"{OUTGOING}/{hook['id']}"))
    assert (seen["enabled"], seen["paused_channel_ids"]) == (True, [lost])
    ok(ben.delete(f"{OUTGOING}/{hook['id']}"))
    assert ok(ada.get(f"{OUTGOING}/{hook['id']}"))["channel_ids"] == [kept]


def test_an_administrator_outside_a_private_channel_can_only_stop_its_webhook(boss, receiver, people):
    ada, _ = people
    channel = ada.channel(kind="private")["id"]
    path = f"{OUTGOING}/" + ok(ada.post(OUTGOING, {"url": receiver.url("ada"), "channel_ids": [channel]}))["id"]
    event = event_id(ada.say(channel, "private"))
    for response in (
        boss.patch(path, {"url": receiver.url("boss")}),
        boss.post(f"{path}/deliveries/{event}/redeliver"),
        boss.post(f"{path}/redeliver", {"since": "2020-01-01T00:00:00Z"}),
        boss.get(f"{path}/deliveries"),
        boss.post(f"{path}/rotate"),
        boss.post(f"{path}/ping"),
    ):
        check_problem(response, 404, "not_found")
    assert ok(boss.patch(path, {"enabled": False}))["url"] == receiver.url("ada")
    ok(boss.delete(path))


def test_a_redirected_webhook_stops_with_the_rights_of_whoever_redirected_it(boss, receiver, people):
    ada, _ = people
    channel = ada.channel(kind="private")["id"]
    add(ada, channel, boss)
    path = f"{OUTGOING}/" + ok(ada.post(OUTGOING, {"url": receiver.url("ada"), "channel_ids": [channel]}))["id"]
    assert ok(boss.patch(path, {"url": receiver.url("boss")}))["created_by"] == boss.id
    ok(ada.delete(f"/v1/channels/{channel}/members/{boss.id}"))
    assert ok(ada.get(path))["disabled_reason"] == "The webhook's creator no longer manages the channel."


def test_redelivery_reveals_nothing_about_other_channels(receiver, people):
    ada, ben = people
    # Many channels, so that the webhook is known in the shards of some foreign ones.
    own = [ada.channel()["id"] for _ in range(12)]
    hook = ok(ada.post(OUTGOING, {"url": receiver.url(), "channel_ids": own}))
    for _ in range(8):
        event = event_id(ben.say(ben.channel(kind="private")["id"], "private"))
        check_problem(ada.post(f"{OUTGOING}/{hook['id']}/deliveries/{event}/redeliver"), 404, "not_found")


def test_a_bot_needs_the_scopes_that_its_webhooks_use(receiver, people):
    def statuses(*scopes):
        bot = create_bot(people[0], ["manage", *scopes])
        channel = bot.channel()["id"]
        outgoing = {"url": receiver.url(), "channel_ids": [channel]}
        return [
            response.status_code
            for response in (
                bot.post(OUTGOING, outgoing),
                bot.post(OUTGOING, {**outgoing, "post_answers": True}),
                bot.post(INCOMING, {"channel_id": channel, "name": "alerts"}),
            )
        ]

    assert statuses() == [403, 403, 403]
    assert statuses("read") == [201, 403, 403]
    assert statuses("write") == [403, 403, 201]
    assert statuses("read", "write") == [201, 201, 201]


def test_a_bot_stays_where_others_added_it_and_leaves_where_it_was_left_behind(people):
    ada, ben = people
    bot, invited = create_bot(ada), ben.channel(kind="private")["id"]
    add(ben, invited, bot)
    talk = ok(ben.post("/v1/dms", {"user_ids": [bot.id]}))["id"]
    # The bot cannot leave with its owner while it is the channel's last owner. Older versions left every bot so.
    behind = bot.channel(kind="private")["id"]
    for person in people:
        add(bot, behind, person)
    ok(ada.post(f"/v1/channels/{behind}/leave"))
    second = create_bot(ada)
    add(bot, behind, second)
    add(bot, behind, ben, "owner")
    # A new leader checks at once.
    ada.node.kill()
    ada.node.start().wait_ready()
    until(lambda: bot.get(f"/v1/channels/{behind}").status_code == 404, 60, "the bot's removal")
    until(lambda: second.get(f"/v1/channels/{behind}").status_code == 404, 60, "the removal of the bot that it added")
    assert all(bot.get(f"/v1/channels/{channel}").is_success for channel in (invited, talk))
    add(ben, behind, bot)
    assert bot.get(f"/v1/channels/{behind}").is_success


def manages(person, channel):
    return person.get(INCOMING, params={"channel_id": channel}).is_success


def test_a_demoted_moderator_manages_no_channel_through_a_bot(boss, receiver):
    scene = Scene(boss, receiver, "moderator")
    ok(scene.person.post(f"/v1/channels/{scene.public}/join"))
    add(scene.person, scene.public, scene.bot, "owner")
    created = scene.bot.channel()["id"]
    add(scene.bot, created, boss, "owner")
    scene.set_role("member")
    assert [manages(scene.bot, channel) for channel in (scene.public, scene.private, created)] == [False, True, True]


def test_a_bot_cannot_become_the_last_owner_and_reinstate_its_owner(boss, people):
    ada, _ = people
    bot, public, private = create_bot(ada), ada.channel()["id"], ada.channel(kind="private")["id"]
    for channel in (public, private):
        add(ada, channel, bot, "owner")
    ok(boss.delete(f"/v1/channels/{public}/members/{ada.id}"))
    assert not manages(bot, public)
    add(ada, private, boss)
    check_problem(boss.put(f"/v1/channels/{private}/members/{ada.id}", {"role": "member"}), 409, "last_owner")
    add(boss, private, boss, "owner")
    add(boss, private, ada, "member")
    assert not manages(bot, private)


def test_a_token_for_another_persons_bot_ends_with_its_issuer(boss, receiver, people):
    scene, bot = Scene(boss, receiver, "admin"), create_bot(people[0])
    issued = ok(scene.person.post(f"/v1/bots/{bot.id}/token"))
    holder = Person(boss.node, {"user": issued["user"], "access_token": issued["token"]})
    ok(holder.get("/v1/users/me"))
    deactivate(scene)
    until(lambda: holder.get("/v1/users/me").status_code == 401, 10, "the end of the token")


def test_an_administrators_token_cannot_replace_their_own_password(boss):
    response = boss.put(f"/v1/admin/users/{boss.id}/password", {"new_password": "the thief's password"})
    check_problem(response, 403, "forbidden")
    assert login(boss.node, boss.name).id == boss.id

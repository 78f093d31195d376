"""A rolling upgrade from the previous release, whose binary ROOST_OLD_BIN names. scripts/upgrade-test runs it."""

import contextlib
import json
import os
import re
import sqlite3
import time
from urllib.parse import quote

import pytest
from roostkit import factors, mail, sample_fourth
from roostkit.archives import Archive, ctl_backup, roost, take_point
from roostkit.browser import DRIVER
from roostkit.load import Writers, until
from roostkit.nodes import ROOT, Cluster
from roostkit.push import DEVICES, Phone, PushService, Subscription
from roostkit.rest import PASSWORD, Person, login, register, unique
from roostkit.rights import ok
from roostkit.views import MENU, Tour
from websockets.sync.client import connect

OLD = os.environ.get("ROOST_OLD_BIN")
pytestmark = [
    pytest.mark.long,
    pytest.mark.heavy,
    pytest.mark.skipif(not OLD, reason="ROOST_OLD_BIN does not name the binary of the previous release"),
]
OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
ALARMING = re.compile(r"^\S+ (error|critical) |WireError|decod|malformed|unknown(Kind|Case|Target)", re.I)
CARD = {"color": "danger", "title": "Frost", "fields": [{"title": "Low", "value": "-3", "short": True}]}
WATCH_NOTICES = """
window.refusals = []
new MutationObserver(() => {
  for (const each of document.querySelectorAll(".refusal")) if (each.textContent) window.refusals.push(each.textContent)
}).observe(document, { childList: true, subtree: true })
"""


class Workspace:
    """Nodes of the old release. Ada is the administrator, Ben has the level `all`, and Carl is a moderator."""

    def __init__(self, cluster, service):
        self.cluster, self.service = cluster, service
        self.archive, self.loads = Archive(cluster.folder), []
        for node in cluster.nodes:
            node.program = OLD
        cluster.start()
        self.ada = register(cluster.nodes[0], "ada")
        cluster.wait_replicated(self.ada.token, voters=len(cluster.nodes))
        self.ben, self.carl = (register(cluster.nodes[-1], name) for name in ("ben", "carl"))
        ok(self.ada.put(f"/v1/admin/users/{self.carl.id}/role", {"role": "moderator"}))
        ok(self.ada.put("/v1/admin/settings", {"public_url": factors.PUBLIC_URL}))
        ok(self.ben.put("/v1/users/me/settings", {"notifications": {"level": "all"}}))
        self.room = self.channel()
        self.root = self.ada.say(self.room, "turnips from the old release")
        self.reply = ok(self.ben.post(f"/v1/threads/{self.root['id']}/replies", {"text": "and swedes"}))

    def on(self, node):
        return [person.on(node) for person in (self.ada, self.ben, self.carl)]

    def channel(self):
        channel = self.ada.channel()["id"]
        for person in (self.ben, self.carl):
            ok(person.post(f"/v1/channels/{channel}/join"))
        return channel

    @contextlib.contextmanager
    def under_load(self, step):
        """Clients post through all nodes before, during and after the step. A failed request is retried once."""
        with Writers(self.ada, lambda: self.cluster.nodes) as writers:
            until(lambda: writers.count >= 30, 60, "messages before the step")
            yield
            count = writers.count
            until(lambda: writers.count >= count + 30, 60, "messages after the step")
        assert not writers.failed, writers.failed[:5]
        self.loads.append(writers)
        print(f"{step}: {writers.count} messages, {writers.retries} retried, "
              f"longest pause {max(writers.gaps.values()):.1f} s")

    def check_messages(self, admin):
        for writers in self.loads:
            writers.judge(admin)

    def restart(self, node, program):
        new_options = sample_fourth.options(self.cluster.folder) + self.archive.serve_options()
        with self.under_load(f"{'Rolling back' if program else 'Upgrading'} {node.name}"):
            node.terminate()
            node.program = program
            node.options = self.cluster.options + ([] if program else new_options)
            node.start().wait_ready()
            self.cluster.wait_replicated(self.ada.token)
        self.check_messages(self.ada.on(node))

    def leaders(self):
        """The node that leads each shard, beginning with the directory."""
        report = self.cluster.report(self.ada.token)
        by_address = {node.peer: node for node in self.cluster.nodes}
        by_id = {node["id"]: by_address[node["address"]] for node in report["nodes"]}
        return [by_id.get(shard["leader"]) for shard in sorted(report["shards"], key=lambda shard: shard["id"])]

    def wait_for_leaders(self, directory):
        """Until every node leads shards, and that one the directory."""
        def are_spread():
            leaders = self.leaders()
            return leaders[0] is directory and set(leaders) == set(self.cluster.nodes)

        until(are_spread, 90, "leaders on every node")


def receive(socket, kind):
    for _ in range(500):
        frame = json.loads(socket.recv(timeout=20))
        if frame["type"] == kind:
            return frame
        assert frame["type"] != "error", frame
    raise AssertionError(f"no frame of the type {kind}")


def use_accounts(workspace, node, other):
    ada, ben, _ = workspace.on(node)
    invite = ok(ada.post("/v1/admin/invites", {"max_uses": 1}))["invite"]
    name, password = unique("p"), "a spade and a rake"
    joined = Person(node, ok(mail.call(node, "/auth/register", username=name, password=PASSWORD, invite=invite)))
    ok(joined.put("/v1/users/me/password", {"current_password": PASSWORD, "new_password": password}))
    person = login(other, name, password)
    ok(joined.patch("/v1/users/me", {"display_name": name, "status_text": "digging", "email": f"{name}@example.org"}))
    ok(joined.patch("/v1/users/me", {"email": None}))
    assert ok(person.get("/v1/users/me"))["status_text"] == "digging"
    ok(person.post("/auth/logout"))
    ok(ada.put(f"/v1/admin/users/{joined.id}/role", {"role": "guest"}))
    ok(ada.post(f"/v1/admin/users/{joined.id}/deactivate", {"policy": "anonymise"}))

    # Clients send back what they have read, which on a new node includes the defaults of the new fields.
    ok(ben.put("/v1/users/me/settings", {**ok(ben.get("/v1/users/me/settings")), "theme": name}))
    settings = ok(ben.on(other).get("/v1/users/me/settings"))
    assert (settings["theme"], settings["notifications"]["level"]) == (name, "all")
    ok(ada.put("/v1/admin/settings", {**ok(ada.get("/v1/admin/settings")), "name": name}))
    assert ok(ada.on(other).get("/v1/admin/settings"))["name"] == name
    for path in ("/auth/options", "/auth/sessions", "/v1/admin/invites", "/v1/admin/audit", "/v1/users", "/v1/emoji"):
        ok(ada.get(path))


def use_messages(workspace, node, other, channel):
    ada, ben, carl = workspace.on(node)
    word = unique("w").replace("-", "")
    with connect(other.ws, proxy=None) as theirs, connect(node.ws, proxy=None) as ours:
        for socket, person in ((theirs, ben), (ours, ada)):
            socket.send(json.dumps({"type": "auth", "token": person.token}))
            receive(socket, "ready")
        ours.send(json.dumps({"type": "send", "ref": 1, "channel_id": channel, "text": f"@ben @nobody {word}"}))
        root = receive(ours, "ok")["message"]
        assert receive(theirs, "message.created")["message"]["id"] == root["id"]
        until(lambda: sample_fourth.notified(ben, root) == "mention", what="the mention")
        reply = ok(ben.post(f"/v1/threads/{root['id']}/replies", {"text": "a reply"}))
        ok(ben.put(f"/v1/messages/{root['id']}/reactions/{quote('👍')}"))
        ok(ada.patch(f"/v1/messages/{root['id']}", {"text": f"{word} @carl"}))
        assert reply["id"] in ada.on(other).get(f"/v1/threads/{root['id']}").text
        assert root["id"] in ada.get("/v1/threads").text
        ok(ada.put(f"/v1/threads/{root['id']}/read", {"seq": reply["seq"]}))
        newest = ok(ben.get("/v1/notifications"))["items"][0]["id"]
        ok(ben.put("/v1/notifications/read", {"ids": [newest]}))
        ok(ben.put(f"/v1/channels/{channel}/read", {"seq": reply["seq"]}))
        until(lambda: root["id"] in carl.get(f"/v1/search/messages?q={word}").text, what="a search result")

        hook = ok(ada.post("/v1/webhooks/incoming", {"channel_id": channel, "name": "weather"}))
        assert mail.call(node, f"/api/v1/hooks.incoming/{hook['token']}", attachments=[CARD]).text == "ok"
        assert "Frost" in ben.on(other).history(channel)[-1]["text"]
        for path in ("/v1/messages", "/v1/admin/messages"):
            ok(carl.delete(f"{path}/{ben.say(channel, 'spam')['id']}"))
            receive(theirs, "message.deleted")
        # The level `all` waits for the new version.
        assert sample_fourth.notified(ben, ada.say(channel, "nothing special")) is None


def use_new_routes(workspace, node):
    """Returns those whose response is not the expected one."""
    ada, ben, _ = workspace.on(node)
    room, root, nothing = workspace.room, workspace.root["id"], "0" * 26
    shared = {"channel_id": room, "thread_id": root, "text": "x", "also_in_channel": True}
    tomorrow = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 86_400))
    switches = ({"keywords": ["slugs"]}, {"push": False}, {"mail": False})
    options = ({"default_channels": [room]}, {"second_factor": "admins"}, {"push_text": "never"})
    passkey = factors.Passkey()
    challenge = {"challenge": "AAAA", "rpId": "chat.example.org"}
    credential = passkey.create({**challenge, "user": {"id": "AAAA"}}, rp_id=challenge["rpId"])
    refused = [
        *(ben.put("/v1/users/me/settings", {"notifications": switch}) for switch in switches),
        *(ada.put("/v1/admin/settings", option) for option in options),
        *(ben.patch("/v1/users/me", fields) for fields in ({"title": "Gardener"}, {"time_zone": "Europe/Oslo"})),
        ben.patch("/v1/users/me/sidebar", {"sort": "name"}),
        ben.put(f"/v1/channels/{room}/unread", {"seq": workspace.root["seq"]}),
        ben.put(f"/v1/threads/{root}/unread", {"seq": workspace.reply["seq"]}),
        ben.get(f"/v1/threads/{root}?before=99"),
        ben.post("/v1/messages", shared),
        ben.post(f"/v1/threads/{root}/replies", {"text": "x", "also_in_channel": True}),
        ben.post("/v1/scheduled", {**shared, "send_at": tomorrow}),
        ben.put(f"/v1/saved/{root}"),
        ben.delete(f"/v1/saved/{root}"),
        ada.post("/v1/groups", {"handle": "diggers", "name": "Diggers"}),
        ben.post(DEVICES, Subscription(workspace.service.origin + "/x").body),
        ada.post("/v1/admin/invites", {"email": "gus@example.org"}),
        ben.post("/v1/users/me/email/verify", {"password": PASSWORD}),
        mail.call(node, "/auth/password/forgot", login="ben"),
        mail.call(node, "/auth/invites/check", invite=f"inv_{nothing}"),
        *(ben.post(f"/auth/{path}", {"password": PASSWORD}) for path in ("totp", "recovery-codes", "passkeys/options")),
        ben.post("/auth/totp/confirm", {"code": "123456"}),
        mail.call(node, "/auth/login/options"),
        factors.attempt(node, passkey=passkey.get(challenge)),
        ben.post("/auth/passkeys", {"name": "Laptop", "credential": credential}),
        ada.post("/v1/admin/import/users", {"users": [{"key": "k", "username": "moved"}]}),
        ada.delete(f"/v1/admin/users/{ben.id}/second-factor"),
    ]
    working = [
        *(ben.get(f"/v1/{path}") for path in ("saved", "saved-ids", "groups", "users/me/sidebar", "push/devices")),
        *(ben.get(f"/v1/channels/{room}/{path}") for path in ("permissions", f"members/{ada.id}")),
        *(ben.get(path) for path in ("/auth/second-factor", "/auth/passkeys", "/v1/push/key")),
        ben.get(f"/v1/threads/{root}?after=0"),
        ben.post("/v1/markdown", {"channel_id": room, "text": "@diggers *dig*"}),
        ada.get("/v1/admin/mail"),
    ]
    # Nothing of these kinds can exist yet, so "not found" is a clear error too.
    missing = [
        *(ada.get(f"/v1/groups/grp_{nothing}{path}") for path in ("", "/members")),
        ada.patch(f"/v1/groups/grp_{nothing}", {"name": "x"}),
        ada.delete(f"/v1/groups/grp_{nothing}"),
        ben.delete(f"{DEVICES}/dev_{nothing}"),
        ben.post(f"{DEVICES}/dev_{nothing}/test"),
        ben.delete("/auth/passkeys/AAAA"),
        ben.http.request("DELETE", "/auth/totp", json={"code": "123456"}),
        mail.call(node, "/auth/email/confirm", token="x"),
        mail.call(node, "/auth/password/reset", token="x", new_password=PASSWORD),
        ben.http.post("/auth/unsubscribe/x", data={"List-Unsubscribe": "One-Click"}),
    ]
    with connect(node.ws, proxy=None) as socket:
        socket.send(json.dumps({"type": "auth", "token": ben.token}))
        socket.send(json.dumps({"type": "send", "ref": 1, **shared}))
        assert receive(socket, "error")["code"] == "unsupported_version"

    def code(response):
        return None if response.is_success else response.json()["code"]

    return [
        f"{response.request.method} {response.request.url.path} {response.request.content}: {response.text}"
        for responses, codes in (
            (refused, {"unsupported_version"}),
            (working, {None}),
            (missing, {"unsupported_version", "not_found", "link_invalid"}),
        )
        for response in responses
        if code(response) not in codes
    ]


def check_backup_waits(workspace):
    """Nodes of the new release have `--backup-to`, but the version is not finalized."""
    for node in workspace.cluster.nodes:
        ada = workspace.ada.on(node)
        refused = ctl_backup(ada, "now", status=1).stderr
        ctl = ("--server", node.http, "--token-file", node.folder / "token")
        status = roost("ctl", "status", *ctl).stdout
        assert "without leader" in status
        if node.program:
            assert ada.get("/v1/admin/backup").status_code == 404
            assert "upgrade" in refused and "upgrade" in ctl_backup(ada, "status", status=1).stderr, refused
            continue
        assert ok(ada.get("/v1/admin/backup"))["state"] == "upgrade_required"
        response = ada.post("/v1/admin/backup/now")
        assert (response.status_code, response.json()["code"]) == (409, "unsupported_version")
        for text in (refused, status, roost("ctl", "backup", "status", *ctl, status=None).stdout, node.tail(100_000)):
            assert "'roost ctl upgrade finalize'" in text, text
    assert workspace.archive.objects() == {}


def check_backup_works(workspace):
    """It starts without a restart, and holds what the old release wrote."""
    take_point(workspace.ada)
    workspace.archive.run("verify")
    with Cluster(1, OPTIONS) as restored:
        workspace.archive.restore(restored.nodes[0])
        ada = login(restored.start().nodes[0], "ada")
        assert ada.history(workspace.room)[0]["text"] == "turnips from the old release"
        workspace.check_messages(ada)


def check_old_release_is_refused(workspace, node):
    node.terminate()
    node.program, node.options = OLD, workspace.cluster.options
    assert node.start().process.wait(60) != 0
    assert "version" in node.tail(3), node.tail()
    node.program = None
    node.start().wait_ready()
    workspace.check_messages(workspace.ada.on(node))


def use_web_client(workspace, node):
    with Tour(node.http, {}) as page:
        page.execute_script(WATCH_NOTICES)
        page.enter("ada")
        page.go(f"#/c/{workspace.room}")
        page.write("from the browser")
        page.find(MENU).click()
        page.click("Channel settings")
        page.find("dialog [name=retention_days]")
        page.fill("topic", "roots\n")
        page.sees("roots", ".channel .head")
        page.go(f"#/c/{workspace.room}/t/{workspace.root['seq']}")
        page.sees("and swedes", ".thread")
        page.write("into the thread", ".thread")
        views = {"directory": "carl", "threads": "turnips", "search?q=turnips": "old release", "admin/people": "carl"}
        new_views = [] if node.program else ["saved", "groups", "admin/mail"]
        for view in [*views, *new_views, "inbox", "admin/invites", "admin/audit", "admin/cluster", "settings"]:
            page.go(f"#/{view}")
            page.settle()
            page.sees(views.get(view, ""), "main")
            assert page.execute_script("return window.refusals") == [], view
        if not node.program:
            page.go("#/admin/cluster")
            page.sees("Backup is waiting for the upgrade", "main")
            page.go("#/settings")
        page.press("[name=isQuiet]")
        page.fill("keywords", "\n")
        until(lambda: ok(workspace.ada.get("/v1/users/me/settings"))["notifications"]["quiet_hours"])
        page.go("#/admin/settings")
        page.find("[name=allowed_origins]")
        page.fill("name", "Allotment\n")
        until(lambda: ok(workspace.ada.get("/v1/admin/settings"))["name"] == "Allotment", what="the new name")
        assert page.execute_script("return window.refusals") == []


def stored_state(node, name):
    with contextlib.closing(sqlite3.connect(f"file:{node.data / 'shards' / name}?mode=ro", uri=True)) as database:
        database.execute("BEGIN")
        tables = ("mark", "record", "item")
        return [database.execute(f"SELECT * FROM {table} ORDER BY 1, 2").fetchall() for table in tables]


def check_nodes(cluster):
    for node in cluster.nodes:
        assert node.is_running(), node.tail()
        assert [line for line in node.tail(100_000).splitlines() if ALARMING.search(line)] == [], node.name
    names = sorted(file.name for file in (cluster.nodes[0].data / "shards").glob("*.sqlite"))
    assert len(names) >= 16
    for name in names:

        def at_one_index(name=name):
            states = [stored_state(node, name) for node in cluster.nodes]
            return states if len({state[0][0][2] for state in states}) == 1 else None

        first, *others = until(at_one_index, what=f"the same applied index in {name}")
        assert others == [first, first], name


def use_mixed_cluster(workspace, rolled_back=None):
    nodes = workspace.cluster.nodes
    new, old = (next(node for node in nodes if node.program == program) for program in (None, OLD))
    old = rolled_back or old
    for node, other in ((new, old), (old, new)):
        use_accounts(workspace, node, other)
        # New channels fall on shards at random, so a few of them meet leaders of both releases.
        for _ in range(3):
            use_messages(workspace, node, other, workspace.channel())
    assert use_new_routes(workspace, new) == []
    check_backup_waits(workspace)
    assert workspace.ada.on(new).post("/v1/cluster/upgrade/finalize").status_code == 409
    check_nodes(workspace.cluster)


def use_new_features(workspace):
    node, other, _ = workspace.cluster.nodes
    ada, ben, carl = workspace.on(node)
    room, root = workspace.room, workspace.root["id"]
    until(lambda: sample_fourth.notified(ben, ada.say(room, "for the level all")) == "message", what="the level `all`")
    for each in workspace.cluster.nodes:
        until(lambda each=each: root in ada.on(each).get("/v1/search/messages?q=turnips").text, what="the index")
    phone = Phone(workspace.service, ben)
    ada.say(room, "to the phone")
    phone.wait_for("to the phone")

    ok(carl.put("/v1/users/me/settings", {"notifications": {"keywords": ["slugs"]}}))
    until(lambda: sample_fourth.notified(carl, ada.say(room, "slugs")) == "keyword", what="a keyword alert")
    ok(ada.post("/v1/groups", {"handle": "diggers", "name": "Diggers", "user_ids": [carl.id]}))
    until(lambda: sample_fourth.notified(carl, ada.say(room, "@diggers")) == "mention", what="a group's mention")
    assert ok(ben.patch("/v1/users/me", {"title": "Gardener", "time_zone": "Europe/Oslo"}))["title"] == "Gardener"
    ok(ben.patch("/v1/users/me/sidebar", {"channels": {room: {"section": "favorites"}}}))
    ok(ben.put(f"/v1/saved/{root}"))
    assert ok(ben.on(other).get("/v1/saved-ids"))["message_ids"] == [root]
    shared = ok(ada.post("/v1/messages", {"channel_id": room, "thread_id": root, "text": "x", "also_in_channel": True}))
    assert shared["also_in_channel"]
    ok(ben.put(f"/v1/channels/{room}/read", {"seq": shared["seq"]}))
    ok(ben.put(f"/v1/channels/{room}/unread", {"seq": workspace.root["seq"]}))

    ok(ada.put("/v1/admin/settings", {"default_channels": [room]}))
    gus = mail.invited(ada)
    until(lambda: room in gus.get("/v1/users/me/channels").text, what="joining the default channel")
    mail.verify(carl, sample_fourth.mailbox(workspace.cluster.folder))
    assert ok(carl.get("/v1/users/me"))["email_verified"]
    app = factors.App.enrol(ben)
    assert factors.refusal(factors.sign_in(ben, node=other)) == (401, "totp_required")
    ok(factors.sign_in(ben, app.code(), other))
    ok(factors.Passkey().enrol(carl).sign_in(other))


def test_a_rolling_upgrade_from_the_previous_release():
    with PushService() as service, Cluster(3, [*OPTIONS, "--webhook-allow", service.allowed]) as cluster:
        workspace = Workspace(cluster, service)
        until(lambda: set(workspace.leaders()) == set(cluster.nodes), 90, "leaders on every node")
        directory = workspace.leaders()[0]
        first, last = cluster.others(directory)

        workspace.restart(first, None)
        workspace.wait_for_leaders(directory)
        use_mixed_cluster(workspace)
        if DRIVER:
            use_web_client(workspace, first)

        workspace.restart(directory, None)
        workspace.wait_for_leaders(directory)
        use_mixed_cluster(workspace)

        workspace.restart(first, OLD)
        workspace.wait_for_leaders(directory)
        use_mixed_cluster(workspace, rolled_back=first)

        for node in (first, last):
            workspace.restart(node, None)
        check_backup_waits(workspace)
        with workspace.under_load("Finalizing"):
            until(lambda: workspace.ada.post("/v1/cluster/upgrade/finalize").status_code == 204, what="finalizing")
        use_new_features(workspace)
        for node in cluster.nodes:
            workspace.check_messages(workspace.ada.on(node))
        check_backup_works(workspace)
        check_nodes(cluster)
        check_old_release_is_refused(workspace, last)


@pytest.mark.usefixtures("chromium")
def test_the_new_web_client_works_with_an_old_node():
    """A proxy or a failover brings the two together."""
    with Cluster(1, [*OPTIONS, "--web", str(ROOT / "Web")]) as cluster:
        use_web_client(Workspace(cluster, None), cluster.nodes[0])

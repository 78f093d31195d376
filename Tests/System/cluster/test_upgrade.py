"""A rolling upgrade from the previous release, whose binary ROOST_OLD_BIN names. scripts/upgrade-test runs it."""

import contextlib
import json
import re
import sqlite3
from unittest import mock
from urllib.parse import quote

import pytest
from roostkit import factors, mail, rot, sample_fourth
from roostkit.archives import Archive, take_point
from roostkit.lived_in import lived_in
from roostkit.load import Writers, until
from roostkit.metrics import metric
from roostkit.nodes import ROOT, Cluster
from roostkit.push import Phone, PushService
from roostkit.releases import PREVIOUS as OLD
from roostkit.releases import data_version, needs_previous
from roostkit.rest import PASSWORD, Person, login, register, unique
from roostkit.rights import ok
from roostkit.views import TITLE, Tour
from sample.live import live
from websockets.sync.client import connect

pytestmark = [pytest.mark.long, pytest.mark.heavy, needs_previous]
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
    """The sample workspace on nodes of the old release. Ada is the administrator, and Carl is a moderator."""

    def __init__(self, cluster, service):
        self.cluster, self.service = cluster, service
        self.archive, self.loads, self.traffic = Archive(cluster.folder), [], []
        options = cluster.options + sample_fourth.options(cluster.folder) + self.archive.serve_options()
        for node in cluster.nodes:
            node.program, node.options = OLD, options
        self.sample = lived_in(cluster.start())
        cluster.wait_replicated(self.sample.token("ada"), voters=len(cluster.nodes))
        ok(self.ada.put("/v1/admin/settings", {"public_url": factors.PUBLIC_URL}))
        self.room = self.channel()
        self.root = self.ada.say(self.room, "turnips from the old release")
        ok(self.person("ben").post(f"/v1/threads/{self.root['id']}/replies", {"text": "and swedes"}))

    @property
    def ada(self):
        return self.person("ada")

    def person(self, name, node=None):
        user = {"id": self.sample.user_ids[name], "username": name}
        return Person(node or self.cluster.nodes[0], {"user": user, "access_token": self.sample.token(name)})

    def on(self, node):
        return [self.person(name, node) for name in ("ada", "ben", "carl")]

    def channel(self):
        channel = self.ada.channel()["id"]
        for name in ("ben", "carl"):
            ok(self.person(name).post(f"/v1/channels/{channel}/join"))
        return channel

    @contextlib.contextmanager
    def under_load(self, step):
        """The sample's people talk before, during and after the step. Other clients post, and retry only once."""
        with live(self.sample, rate=5) as traffic, Writers(self.ada, lambda: self.cluster.nodes) as writers:
            traffic.wait(10)
            until(lambda: writers.count >= 30, 60, "messages before the step")
            yield
            count = writers.count
            traffic.wait(10)
            until(lambda: writers.count >= count + 30, 60, "messages after the step")
        assert not writers.failed, writers.failed[:5]
        self.loads.append(writers)
        self.traffic.append(traffic)
        print(f"{step}: {writers.count + traffic.counts['messages']} messages, {writers.retries} retried, "
              f"longest pause {max(writers.gaps.values()):.1f} s")

    def check_messages(self, admin):
        """The sample's history and everything that was sent since, as the administrator's node has them."""
        for writers in self.loads:
            writers.judge(admin)
        with mock.patch.object(self.sample.api, "urls", [admin.node.http]):
            self.sample.check()
            for traffic in self.traffic:
                traffic.check()

    def restart(self, node, program):
        with self.under_load(f"{'Rolling back' if program else 'Upgrading'} {node.name}"):
            node.terminate()
            node.program = program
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


class OldTab(Tour):
    """A tab that loaded the previous release's web client, and that nobody reloads during the upgrade."""

    def open_channel(self, workspace):
        self.workspace, self.channel, self.texts = workspace, workspace.channel(), []
        name = unique("tab")
        ok(register(workspace.cluster.nodes[0], name).post(f"/v1/channels/{self.channel}/join"))
        self.enter(name)
        self.go(f"#/c/{self.channel}")
        self.execute_script("window.isFirstLoad = true")
        self.converse()

    def converse(self):
        received, sent = unique("to the tab "), unique("from the tab ")
        self.workspace.ada.say(self.channel, received)
        self.sees(received, "[role=log]")
        self.write(sent)
        self.texts += [received, sent]
        assert [message["text"] for message in self.workspace.ada.history(self.channel)] == self.texts

    def reload_with_draft(self):
        assert self.execute_script("return window.isFirstLoad")
        field = ".channel .composer textarea"
        self.find(field).send_keys("half a thought")
        self.driver.refresh()
        self.until(lambda: self.find(field).get_property("value") == "half a thought", "the draft is back")
        self.sees(self.texts[-1], "[role=log]")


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
    assert settings["theme"] == name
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


def check_backup(workspace):
    """The archive, which the old release began, restores everything."""
    take_point(workspace.ada)
    workspace.archive.run("verify")
    with Cluster(1, OPTIONS) as restored:
        workspace.archive.restore(restored.nodes[0])
        ada = login(restored.start().nodes[0], "ada")
        assert ada.history(workspace.room)[0]["text"] == "turnips from the old release"
        workspace.sample.forget_sessions()
        workspace.check_messages(ada)
        workspace.sample.forget_sessions()


def check_old_release_is_refused(workspace, node):
    node.terminate()
    node.program = OLD
    assert node.start().process.wait(60) != 0
    # 0.2.0 opens the shard files first, and misses its search index in one that has migrated.
    assert any(cause in node.tail(3) for cause in ("version", "no such table: searchable")), node.tail()
    node.program = None
    node.start().wait_ready()
    workspace.check_messages(workspace.ada.on(node))


def use_web_client(workspace, node):
    with Tour(node.http, {}) as page:
        page.execute_script(WATCH_NOTICES)
        page.enter("ada")
        page.go(f"#/c/{workspace.room}")
        page.write("from the browser")
        page.press(TITLE)
        page.click("Edit topic")
        page.fill("topic", "roots\n")
        page.sees("roots", "dialog .full-topic")
        page.press("[data-part=settings]")
        page.find("dialog [name=retention_days]")
        page.click("Close", "dialog button")
        page.sees("roots", ".channel .head")
        page.go(f"#/c/{workspace.room}/t/{workspace.root['seq']}")
        page.sees("and swedes", ".thread")
        page.write("into the thread", ".thread")
        views = {"directory": "carl", "threads": "turnips", "search?q=turnips": "old release", "admin/people": "carl"}
        others = ["saved", "groups", "inbox", "unreads", "admin/overview", "admin/channels", "admin/mail"]
        others += ["admin/invites", "admin/audit", "admin/cluster"]
        others += ["settings/profile", "settings/appearance", "settings/notifications"]
        for view in [*views, *others]:
            page.go(f"#/{view}")
            page.settle()
            page.sees(views.get(view, ""), "main")
            assert page.execute_script("return window.refusals") == [], view
        page.press("[name=isQuiet]")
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
    use_other_features(workspace, new, old)
    take_point(workspace.ada.on(old))
    assert workspace.ada.on(new).post("/v1/cluster/upgrade/finalize").status_code == 409
    assert workspace.cluster.report(workspace.ada.token, new)["versions"]["active"] == data_version(OLD)
    if data_version(OLD) < 5:
        assert workspace.ada.on(new).post("/v1/cluster/scrub").json()["code"] == "unsupported_version"
        assert workspace.ada.on(new).post("/v1/cluster/keys/rotate").json()["code"] == "unsupported_version"
        assert not any(has_checksums(file) for node in nodes for file in (node.data / "shards").glob("*.sqlite"))
    check_nodes(workspace.cluster)


def has_checksums(file):
    """By the reserved bytes in SQLite's header."""
    with open(file, "rb") as opened:
        return opened.read(21)[20] != 0


def use_other_features(workspace, node, other):
    """With new people each time, because they end with second factors."""
    ada, ben, carl = workspace.person("ada", node), register(node), register(node)
    room, root, handle = workspace.room, workspace.root["id"], unique("diggers")
    for person in (ben, carl):
        ok(person.post(f"/v1/channels/{room}/join"))
    ok(ben.put("/v1/users/me/settings", {"notifications": {"level": "all"}}))
    until(lambda: sample_fourth.notified(ben, ada.say(room, "for the level all")) == "message", what="the level `all`")
    for each in workspace.cluster.nodes:
        until(lambda each=each: root in ada.on(each).get("/v1/search/messages?q=turnips").text, what="the index")
    phone = Phone(workspace.service, ben)
    ada.say(room, "to the phone")
    phone.wait_for("to the phone")

    ok(carl.put("/v1/users/me/settings", {"notifications": {"keywords": ["slugs"]}}))
    until(lambda: sample_fourth.notified(carl, ada.say(room, "slugs")) == "keyword", what="a keyword alert")
    ok(ada.post("/v1/groups", {"handle": handle, "name": "Diggers", "user_ids": [carl.id]}))
    until(lambda: sample_fourth.notified(carl, ada.say(room, f"@{handle}")) == "mention", what="a group's mention")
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


@pytest.mark.usefixtures("chromium")
def test_a_rolling_upgrade_from_the_previous_release():
    with contextlib.ExitStack() as stack:
        service = stack.enter_context(PushService())
        cluster = stack.enter_context(Cluster(3, [*OPTIONS, "--webhook-allow", service.allowed]))
        workspace = Workspace(cluster, service)
        until(lambda: set(workspace.leaders()) == set(cluster.nodes), 90, "leaders on every node")
        directory = workspace.leaders()[0]
        first, last = cluster.others(directory)
        tab = stack.enter_context(OldTab(first.http, {}))
        tab.open_channel(workspace)

        workspace.restart(first, None)
        workspace.wait_for_leaders(directory)
        use_mixed_cluster(workspace)
        tab.converse()
        use_web_client(workspace, first)

        workspace.restart(directory, None)
        workspace.wait_for_leaders(directory)
        use_mixed_cluster(workspace)

        workspace.restart(first, OLD)
        workspace.wait_for_leaders(directory)
        use_mixed_cluster(workspace, rolled_back=first)
        tab.converse()

        for node in (first, last):
            workspace.restart(node, None)
        with workspace.under_load("Finalizing"):
            until(lambda: workspace.ada.post("/v1/cluster/upgrade/finalize").status_code == 204, what="finalizing")
            # Replicas that both releases have written must have the same content.
            scrub = rot.scrub(workspace.ada)
            assert scrub["ok"] > 0 and scrub["repaired"] == scrub["conflict"] == scrub["pending"] == 0, scrub
        assert all(has_checksums(file) for node in cluster.nodes for file in (node.data / "shards").glob("*.sqlite"))
        assert sum(metric(node, "roost_scrub_mismatches_total") for node in cluster.nodes) == 0
        tab.converse()
        tab.reload_with_draft()
        use_other_features(workspace, first, last)
        for node in cluster.nodes:
            workspace.check_messages(workspace.ada.on(node))
        check_backup(workspace)
        check_nodes(cluster)
        check_old_release_is_refused(workspace, last)


@pytest.mark.usefixtures("chromium")
def test_the_new_web_client_works_with_an_old_node():
    """A proxy or a failover brings the two together."""
    with Cluster(1, [*OPTIONS, "--web", str(ROOT / "Web")]) as cluster:
        use_web_client(Workspace(cluster, None), cluster.nodes[0])

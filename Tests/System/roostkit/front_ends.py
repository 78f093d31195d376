"""One adapter for each front end, and the scenes that `api/test_front_ends.py` runs them in.

An adapter has one method for each operation that its front end offers. It returns `ALLOWED`, or the front end's word
for the refusal.
"""

import contextlib
import json
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, datetime

from websockets.exceptions import ConnectionClosed
from websockets.sync.client import connect

from roostkit import cleartext, incoming_hooks
from roostkit.load import until
from roostkit.rest import Person, register, unique
from roostkit.rights import add, create_bot, ok

ALLOWED = "allowed"
# A list or a search succeeded, and left the thing out.
HIDDEN = "hidden"


@dataclass(frozen=True)
class Situation:
    # member, guest, moderator, admin, deactivated, app, or a bot by its scopes: reader, writer, bot
    who: str = "member"
    # The channel: public, private or direct.
    kind: str = "public"
    # The caller's role in the channel: member, owner, demoted (an owner until just now) or None.
    role: str | None = "member"
    archived: bool = False
    # The channel's rights that only its owners have: some of post, reply and add.
    restricted: str = ""
    is_poster: bool = False
    # The message to act on: foreign, own, deleted (the caller's), missing, reply, pinned or reacted (by the caller).
    message: str = "foreign"
    # The user to act on: outsider, colleague (in the channel), deactivated or unknown.
    user: str = "outsider"
    text: str = "Hello"
    # A channel's new name: None for a free one, or "taken", or the name itself.
    name: str | None = None
    # A workspace setting and its value during the operation.
    setting: tuple | None = None


class Workspace:
    """The accounts that all scenes share. `boss` creates and owns every channel."""

    def __init__(self, boss):
        self.boss, self.node = boss, boss.node
        self.exits = contextlib.ExitStack()
        self.sockets = {}
        with ThreadPoolExecutor() as pool:
            member, guest, gone = pool.map(lambda name: register(self.node, unique(name)), ("member", "guest", "gone"))
        ok(boss.put(f"/v1/admin/users/{guest.id}/role", {"role": "guest"}))
        ok(boss.post(f"/v1/admin/users/{gone.id}/deactivate"))
        app = create_bot(boss)
        token = ok(boss.post(f"/v1/bots/{app.id}/app", {"events": []}))["bot_token"]
        self.callers = {
            "member": member,
            "guest": guest,
            "bot": create_bot(boss),
            "reader": create_bot(boss, ["read"]),
            "writer": create_bot(boss, ["write"]),
            "app": Person(self.node, {**app.grant, "access_token": token}),
        }
        self.colleague = create_bot(boss)
        self.users = {
            "outsider": create_bot(boss).id,
            "colleague": self.colleague.id,
            "deactivated": gone.id,
            "unknown": "usr_" + "0" * 25 + "1",
        }
        self.taken_name = boss.channel()["name"]
        self.group = ok(boss.post("/v1/groups", {"handle": "crew", "name": "Crew", "user_ids": [member.id]}))["id"]

    @contextlib.contextmanager
    def configured(self, setting):
        if not setting:
            yield
            return
        name, value = setting
        before = ok(self.boss.get("/v1/admin/settings"))[name]
        ok(self.boss.put("/v1/admin/settings", {name: value}))
        try:
            yield
        finally:
            ok(self.boss.put("/v1/admin/settings", {name: before}))

    def caller(self, who):
        if who == "deactivated":
            return register(self.node, unique("leaver"))
        if who in ("admin", "moderator") and who not in self.callers:
            self.callers[who] = register(self.node, unique(who))
            ok(self.boss.put(f"/v1/admin/users/{self.callers[who].id}/role", {"role": who}))
        return self.callers[who]


class Scene:
    """A new channel in the given situation."""

    def __init__(self, workspace, situation):
        self.workspace, self.situation = workspace, situation
        boss = self.boss = workspace.boss
        self.caller = workspace.caller(situation.who)
        self.user, self.text = workspace.users[situation.user], situation.text
        self.new_name = {None: unique("name"), "taken": workspace.taken_name}.get(situation.name, situation.name)
        self.word = unique("word").replace("-", "")
        self.make_channel()
        self.message = self.make_message(situation.message)
        if Hook.applies(situation):
            creator = self.caller if situation.role == "owner" else boss
            self.hook = ok(creator.post("/v1/webhooks/incoming", {"channel_id": self.channel, "name": "alerts"}))
        if situation.restricted:
            rights = {f"{name}_right": "owners" for name in situation.restricted.split()}
            posters = [self.caller.id] if situation.is_poster else []
            ok(boss.patch(f"/v1/channels/{self.channel}", {**rights, "poster_ids": posters}))
        if situation.role == "demoted":
            add(boss, self.channel, self.caller, "member")
        if situation.archived:
            ok(boss.post(f"/v1/channels/{self.channel}/archive"))
        if situation.who == "deactivated":
            ok(boss.post(f"/v1/admin/users/{self.caller.id}/deactivate"))
        self.seq = self.head()

    def make_channel(self):
        boss, situation, colleague = self.boss, self.situation, self.workspace.colleague
        if situation.kind == "direct":
            channel = ok(boss.post("/v1/dms", {"user_ids": [self.caller.id if situation.role else colleague.id]}))
        else:
            channel = boss.channel(kind=situation.kind)
            if situation.role:
                add(boss, channel["id"], self.caller, "owner" if situation.role == "demoted" else situation.role)
            if situation.user == "colleague":
                add(boss, channel["id"], colleague)
        self.channel, self.name = channel["id"], channel["name"]

    def make_message(self, kind):
        author = self.caller if kind in ("own", "deleted") else self.boss
        message = self.root = author.say(self.channel, self.word)["id"]
        if kind == "missing":
            self.root = None
            return f"{self.channel}.999999"
        if kind == "reply":
            return ok(self.boss.post(f"/v1/threads/{message}/replies", {"text": "A reply"}))["id"]
        if kind == "deleted":
            ok(author.delete(f"/v1/messages/{message}"))
        if kind == "pinned":
            ok(self.boss.put(f"/v1/messages/{message}/pin"))
        if kind == "reacted":
            ok(self.caller.put(f"/v1/messages/{message}/reactions/tada"))
        return message

    def head(self):
        return ok(self.boss.get(f"/v1/channels/{self.channel}"))["seq"]

    def newest(self):
        return ok(self.boss.get("/v1/messages", params={"channel_id": self.channel}))["items"][-1]

    def has_changed(self):
        """Whether the channel has had an event since the scene was made."""
        return self.head() != self.seq

    def cancel_scheduled(self):
        """Returns whether the caller had scheduled a message."""
        response = self.caller.get("/v1/scheduled")
        items = response.json()["items"] if response.is_success else []
        for item in items:
            ok(self.caller.delete(f"/v1/scheduled/{item['id']}"))
        return bool(items)

    def await_index(self):
        until(lambda: ok(self.boss.get("/v1/search/messages", params={"q": self.word}))["items"])


class FrontEnd:
    # The front end's usual word for a problem's code, where it has its own.
    words = {}

    def __init__(self, scene):
        self.scene = scene

    @staticmethod
    def applies(situation):
        return True


def listed(outcome, is_listed):
    return outcome if outcome != ALLOWED or is_listed() else HIDDEN


def in_an_hour():
    return int(time.time()) + 3600


class Rest(FrontEnd):
    def call(self, method, path, body=None, **query):
        scene = self.scene
        path = path.format(channel=scene.channel, message=scene.message, user=scene.user)
        self.response = scene.caller.http.request(method, path, json=body, params=query)
        return ALLOWED if self.response.is_success else self.response.json()["code"]

    def post(self, **more):
        return self.call("POST", "/v1/messages", {"channel_id": self.scene.channel, "text": self.scene.text, **more})

    def reply(self):
        return self.post(thread_id=self.scene.message)

    def schedule(self, **more):
        due = datetime.fromtimestamp(in_an_hour(), UTC).isoformat()
        body = {"channel_id": self.scene.channel, "text": self.scene.text, "send_at": due, **more}
        return self.call("POST", "/v1/scheduled", body)

    def schedule_reply(self):
        return self.schedule(thread_id=self.scene.message)

    def edit(self):
        return self.call("PATCH", "/v1/messages/{message}", {"text": self.scene.text})

    def delete(self):
        return self.call("DELETE", "/v1/messages/{message}")

    def react(self):
        return self.call("PUT", "/v1/messages/{message}/reactions/tada")

    def unreact(self):
        return self.call("DELETE", "/v1/messages/{message}/reactions/tada")

    def pin(self):
        return self.call("PUT", "/v1/messages/{message}/pin")

    def unpin(self):
        return self.call("DELETE", "/v1/messages/{message}/pin")

    def upload(self):
        scene = self.scene
        outcome = self.call("POST", "/v1/files", {"name": "a.txt", "size": 2, "channel_id": scene.channel})
        if outcome != ALLOWED:
            return outcome
        begun = self.response.json()
        cleartext.request("PUT", begun["upload"]["url"], content=b"hi", timeout=20).raise_for_status()
        ok(scene.caller.post(f"/v1/files/{begun['file']['id']}/complete"))
        return self.post(file_ids=[begun["file"]["id"]])

    def join(self):
        return self.call("POST", "/v1/channels/{channel}/join")

    def leave(self):
        return self.call("POST", "/v1/channels/{channel}/leave")

    def invite(self):
        return self.call("PUT", "/v1/channels/{channel}/members/{user}")

    def kick(self):
        return self.call("DELETE", "/v1/channels/{channel}/members/{user}")

    def create(self):
        return self.call("POST", "/v1/channels", {"name": self.scene.new_name, "type": "public"})

    def rename(self):
        return self.call("PATCH", "/v1/channels/{channel}", {"name": self.scene.new_name})

    def archive(self):
        return self.call("POST", "/v1/channels/{channel}/archive")

    def unarchive(self):
        return self.call("POST", "/v1/channels/{channel}/unarchive")

    def set_topic(self):
        return self.call("PATCH", "/v1/channels/{channel}", {"topic": self.scene.text})

    def open_direct(self):
        return self.call("POST", "/v1/dms", {"user_ids": [self.scene.user]})

    def mark_read(self):
        return self.call("PUT", "/v1/channels/{channel}/read", {"seq": 1})

    def history(self):
        return self.call("GET", "/v1/messages", channel_id=self.scene.channel)

    def thread(self):
        return self.call("GET", "/v1/threads/{message}")

    def pins(self):
        return self.call("GET", "/v1/channels/{channel}/pins")

    def reactions(self):
        return self.call("GET", "/v1/messages/{message}/reactions")

    def channel(self):
        return self.call("GET", "/v1/channels/{channel}")

    def members(self):
        return self.call("GET", "/v1/channels/{channel}/members")

    def profile(self):
        return self.call("GET", "/v1/users/{user}")

    def search(self):
        self.scene.await_index()
        return self.finds(self.scene.message, "/v1/search/messages", q=self.scene.word)

    def find_channel(self):
        return self.finds(self.scene.channel, "/v1/channels", query=self.scene.name)

    def find_user(self):
        return self.finds(f'"id":"{self.scene.user}"', "/v1/users")

    def find_group(self):
        return self.finds(self.scene.workspace.group, "/v1/groups")

    def finds(self, text, path, **query):
        return listed(self.call("GET", path, **query), lambda: text in self.response.text)


class Socket(FrontEnd):
    def call(self, kind, **fields):
        workspace, token, ref = self.scene.workspace, self.scene.caller.token, unique("ref")
        try:
            if token not in workspace.sockets:
                socket = connect(workspace.node.ws, proxy=None, max_queue=None, close_timeout=1)
                workspace.exits.enter_context(socket)
                socket.send(json.dumps({"type": "auth", "token": token}))
                if (hello := json.loads(socket.recv(timeout=20)))["type"] != "ready":
                    return hello["code"]
                workspace.sockets[token] = socket
            socket = workspace.sockets[token]
            socket.send(json.dumps({"type": kind, "ref": ref, **fields}))
            end = time.monotonic() + 20
            while (frame := json.loads(socket.recv(timeout=end - time.monotonic()))).get("ref") != ref:
                pass
        except ConnectionClosed as closed:
            return f"closed with {closed.rcvd.code}"
        return ALLOWED if frame["type"] == "ok" else frame["code"]

    def post(self, **more):
        return self.call("send", channel_id=self.scene.channel, text=self.scene.text, **more)

    def reply(self):
        return self.post(thread_id=self.scene.message)

    def edit(self):
        return self.call("edit", message_id=self.scene.message, text=self.scene.text)

    def delete(self):
        return self.call("delete", message_id=self.scene.message)

    def react(self):
        return self.call("react", message_id=self.scene.message, emoji="tada")

    def unreact(self):
        return self.call("unreact", message_id=self.scene.message, emoji="tada")

    def mark_read(self):
        return self.call("read", channel_id=self.scene.channel, seq=1)

    def history(self):
        return self.call("fetch", channel_id=self.scene.channel)


class Slack(FrontEnd):
    words = {
        "not_found": "channel_not_found",
        "forbidden": "restricted_action",
        "posting_restricted": "restricted_action",
        "channel_archived": "is_archived",
        "user_deactivated": "user_disabled",
    }

    def call(self, method, **arguments):
        self.response = self.scene.caller.post(f"/api/{method}", {"channel": self.scene.channel, **arguments})
        return ALLOWED if ok(self.response)["ok"] else self.response.json()["error"]

    def post(self, **more):
        return self.call("chat.postMessage", text=self.scene.text, **more)

    def reply(self):
        return self.post(thread_ts=self.scene.message)

    def schedule(self, **more):
        return self.call("chat.scheduleMessage", text=self.scene.text, post_at=in_an_hour(), **more)

    def schedule_reply(self):
        return self.schedule(thread_ts=self.scene.message)

    def edit(self):
        return self.call("chat.update", ts=self.scene.message, text=self.scene.text)

    def delete(self):
        return self.call("chat.delete", ts=self.scene.message)

    def react(self):
        return self.call("reactions.add", timestamp=self.scene.message, name="tada")

    def unreact(self):
        return self.call("reactions.remove", timestamp=self.scene.message, name="tada")

    def pin(self):
        return self.call("pins.add", timestamp=self.scene.message)

    def unpin(self):
        return self.call("pins.remove", timestamp=self.scene.message)

    def upload(self):
        outcome = self.call("files.getUploadURLExternal", filename="a.txt", length=2)
        if outcome != ALLOWED:
            return outcome
        begun = self.response.json()
        cleartext.post(begun["upload_url"], content=b"hi", timeout=20).raise_for_status()
        files = [{"id": begun["file_id"]}]
        return self.call("files.completeUploadExternal", files=files, channel_id=self.scene.channel)

    def join(self):
        return self.call("conversations.join")

    def leave(self):
        return self.call("conversations.leave")

    def invite(self):
        return self.call("conversations.invite", users=self.scene.user)

    def kick(self):
        return self.call("conversations.kick", user=self.scene.user)

    def create(self):
        return self.call("conversations.create", name=self.scene.new_name)

    def rename(self):
        return self.call("conversations.rename", name=self.scene.new_name)

    def archive(self):
        return self.call("conversations.archive")

    def unarchive(self):
        return self.call("conversations.unarchive")

    def set_topic(self):
        return self.call("conversations.setTopic", topic=self.scene.text)

    def open_direct(self):
        return self.call("conversations.open", users=self.scene.user)

    def mark_read(self):
        return self.call("conversations.mark", ts=self.scene.message)

    def history(self):
        return self.call("conversations.history")

    def thread(self):
        return self.call("conversations.replies", ts=self.scene.message)

    def pins(self):
        return self.call("pins.list")

    def reactions(self):
        return self.call("reactions.get", timestamp=self.scene.message)

    def channel(self):
        return self.call("conversations.info")

    def members(self):
        return self.call("conversations.members")

    def profile(self):
        return self.call("users.info", user=self.scene.user)

    def find_channel(self):
        return self.finds(self.scene.channel, "conversations.list")

    def find_user(self):
        return self.finds(self.scene.user, "users.list")

    def find_group(self):
        return self.finds(self.scene.workspace.group, "usergroups.list")

    def finds(self, roost_id, method, **arguments):
        # An app's ids have another prefix, and are in upper case.
        return listed(self.call(method, **arguments), lambda: roost_id[4:] in self.response.text.lower())


class Mcp(FrontEnd):
    # A tool's error is a sentence without a code.
    PHRASES = {
        "does not exist": "not_found",
        "must be a member": "forbidden",
        "lacks the scope": "forbidden",
        "Only some people": "posting_restricted",
        "is archived": "channel_archived",
        "The argument": "invalid",
    }

    def call(self, tool, **arguments):
        body = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
        response = self.scene.caller.post("/mcp", body)
        if not response.is_success:
            return response.json()["code"]
        result = response.json()["result"]
        self.text = result["content"][0]["text"]
        if not result["isError"]:
            return ALLOWED
        return next((code for phrase, code in self.PHRASES.items() if phrase in self.text), self.text)

    def post(self, **more):
        return self.call("post_message", channel=self.scene.channel, text=self.scene.text, **more)

    def reply(self):
        return self.post(thread=self.scene.message)

    def history(self):
        return self.call("read_messages", channel=self.scene.channel)

    def thread(self):
        return self.call("read_messages", channel=self.scene.channel, thread=self.scene.message)

    def search(self):
        self.scene.await_index()
        return listed(self.call("search_messages", query=self.scene.word), lambda: self.scene.message in self.text)

    def find_channel(self):
        return listed(self.call("list_channels", query=self.scene.name), lambda: self.scene.channel in self.text)


class Hook(FrontEnd):
    """An incoming webhook. The caller creates it if they own the channel, and `boss` does otherwise."""

    words = {"channel_archived": "channel_is_archived"}

    @staticmethod
    def applies(situation):
        # A webhook has no token with scopes, and no guest, outsider or direct message has one.
        return situation.who in ("member", "deactivated") and bool(situation.role) and situation.kind != "direct"

    def post(self, **more):
        scene = self.scene
        response = incoming_hooks.post(scene.workspace.node, scene.hook, json={"text": scene.text, **more})
        return ALLOWED if response.is_success else response.text

    def reply(self):
        return self.post(thread_ts=self.scene.message)


FRONT_ENDS = {"rest": Rest, "socket": Socket, "slack": Slack, "mcp": Mcp, "hook": Hook}

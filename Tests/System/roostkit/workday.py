"""People who sign up, join, leave, post, delete and upload at once, and a check of a restored cluster against them."""
import hashlib
import itertools
import math
import os
import threading
import time
from dataclasses import dataclass

import httpx

from roostkit import cleartext
from roostkit.archives import download
from roostkit.load import until
from roostkit.rest import PASSWORD, login, register, unique

# Part of every text, name and file, so that a search of the archive's bytes finds any of them.
MARKER = "kingfisher"
# A point's time has milliseconds.
PRECISION = 0.001


@dataclass
class Span:
    """When a request began and when it was acknowledged. Infinity means never."""

    begun: float = math.inf
    acknowledged: float = math.inf

    def is_before(self, point):
        return self.acknowledged < point - PRECISION

    def is_after(self, point):
        return self.begun > point + PRECISION


class Fact:
    """Something that one request makes true and another may undo."""

    def __init__(self):
        self.made, self.undone = Span(), Span()

    def expected(self, point):
        """Whether it holds at the point, or None if a request was in flight then or had no clear outcome."""
        if self.made.is_after(point) or self.undone.is_before(point):
            return False
        return True if self.made.is_before(point) and self.undone.is_after(point) else None


class Workday:
    """A context manager: the people work until it is left. Requests go to the nodes in `nodes` in turn."""

    def __init__(self, admin, nodes):
        self.nodes = list(nodes)
        self.people = [admin, register(admin.node, "ben"), register(admin.node, "kim")]
        self.channels = [admin.channel(unique(MARKER))["id"] for _ in range(4)]
        # (kind, …) -> Fact
        self.facts = {}
        self.digests = {}
        self._turn = itertools.count()
        self._stop = threading.Event()
        self._errors = []
        self._http = cleartext.Client(timeout=20)
        steps = {self._post: 0.05, self._delete: 0.1, self._join: 0.2, self._upload: 0.3, self._sign_up: 4}
        self._threads = [threading.Thread(target=self._repeat, args=each, daemon=True) for each in steps.items()]

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self._stop.set()
        for thread in self._threads:
            thread.join(90)
        self._http.close()
        assert not self._errors, self._errors

    def work(self):
        """Waits until a request of every kind has begun and succeeded since the call."""
        since = time.time()

        def kinds():
            assert not self._errors, self._errors
            return {(key[0], name) for key, fact in list(self.facts.items()) for name, span in vars(fact).items()
                    if since < span.begun and span.acknowledged < math.inf}
        # Accounts, files and messages are made; messages are deleted; members come and go.
        until(lambda: len(kinds()) == 6, 120, "requests of every kind")

    def _repeat(self, step, pause):
        while not self._stop.wait(pause):
            try:
                step()
            except httpx.HTTPError:
                continue  # A node is down or a shard has no leader. The fact stays undecided.
            except Exception as error:
                self._errors.append(error)
                return

    def _request(self, span, person, method, path, body=None):
        nodes = self.nodes
        node = nodes[next(self._turn) % len(nodes)]
        headers = {"Authorization": f"Bearer {person.token}"} if person else {}
        span.begun = time.time()
        response = self._http.request(method, node.http + path, json=body, headers=headers)
        assert response.is_success or response.status_code == 503, f"{method} {path}: {response.text}"
        response.raise_for_status()
        span.acknowledged = time.time()
        return response.json() if response.content else None

    def _fact(self, *key):
        return self.facts.setdefault(key, Fact())

    def _post(self):
        channel, text = self.channels[len(self.facts) % len(self.channels)], unique(MARKER)
        fact = self._fact("message", text)
        return fact, self._request(fact.made, self.people[0], "POST", "/v1/messages",
                                   {"channel_id": channel, "text": text})

    def _delete(self):
        fact, message = self._post()
        self._stop.wait(0.3)
        self._request(fact.undone, self.people[0], "DELETE", f"/v1/messages/{message['id']}")

    def _join(self):
        admin, ben, kim = self.people
        body = {"name": unique(MARKER), "type": "public"}
        channel = self._request(Span(), admin, "POST", "/v1/channels", body)["id"]
        for person in (ben, kim):
            fact = self._fact("member", channel, person.id)
            self._request(fact.made, person, "POST", f"/v1/channels/{channel}/join", {})
        self._request(fact.undone, kim, "POST", f"/v1/channels/{channel}/leave", {})

    def _upload(self):
        admin, channel = self.people[0], self.channels[0]
        content = MARKER.encode() * 100 + os.urandom(600_000)
        body = {"name": f"{MARKER}.bin", "size": len(content), "channel_id": channel}
        begun = self._request(Span(), admin, "POST", "/v1/files", body)
        file = begun["file"]["id"]
        self.digests[file] = hashlib.sha256(content).hexdigest()
        self._http.put(begun["upload"]["url"], content=content).raise_for_status()
        self._request(Span(), admin, "POST", f"/v1/files/{file}/complete", {})
        while self._request(Span(), admin, "GET", f"/v1/files/{file}")["state"] != "clean":
            if self._stop.wait(0.1):
                return
        self._request(self._fact("file", file).made, admin, "POST", "/v1/messages",
                      {"channel_id": channel, "text": "", "file_ids": [file]})

    def _sign_up(self):
        name = unique(MARKER)
        self._request(self._fact("account", name).made, None, "POST", "/auth/register",
                      {"username": name, "password": PASSWORD})

    def check(self, node, point):
        """Checks a cluster that was restored to the point, in seconds since 1970. Returns the facts that hold."""
        people = [login(node, person.name) for person in self.people]
        admin = people[0]
        messages = [message for channel in self.channels for message in admin.history(channel)]
        texts = [message["text"] for message in messages if message.get("text")]
        assert len(set(texts)) == len(texts)
        files = [file["id"] for message in messages for file in message.get("files") or []]
        found = {*(("message", text) for text in texts), *(("file", file) for file in files),
                 *(("account", user["username"]) for user in listed(admin, "/v1/users")),
                 *agreed_memberships(people)}
        wrong = {key: (vars(fact), point) for key, fact in self.facts.items()
                 if fact.expected(point) not in (None, key in found)}
        assert not wrong
        for file in files:
            assert hashlib.sha256(download(admin, file)).hexdigest() == self.digests[file]
        until(lambda: searched(admin) == set(texts), 120, "a search that finds exactly the restored messages")
        newest = [key[1] for key, fact in self.facts.items() if key[0] == "account" and fact.expected(point)][-1]
        newcomer, channel = login(node, newest), self.channels[0]
        message = {"channel_id": channel, "text": "after the restore", "client_id": "after"}
        until(lambda: newcomer.post(f"/v1/channels/{channel}/join").is_success, 30, "a join after the restore")
        until(lambda: newcomer.post("/v1/messages", message).is_success, 30, "a message after the restore")
        return found & self.facts.keys()


def listed(person, path, **parameters):
    """The items of all pages."""
    items, cursor = [], {}
    while True:
        page = person.get(path, params={"limit": 50, **parameters, **cursor}).raise_for_status().json()
        items += page["items"]
        if not page.get("next_cursor"):
            return items
        cursor = {"cursor": page["next_cursor"]}


def searched(person):
    return {item["message"]["text"] for item in listed(person, "/v1/search/messages", q=MARKER)} - {""}


def agreed_memberships(people):
    """Waits until the channels' member lists and the people's sidebars agree. Effects in flight may still arrive."""
    def agreed():
        channels = [channel["id"] for channel in listed(people[0], "/v1/channels")]
        members = {("member", channel, member["user_id"]) for channel in channels
                   for member in listed(people[0], f"/v1/channels/{channel}/members")
                   if member["user_id"] in {person.id for person in people}}
        sidebars = {("member", channel["id"], person.id) for person in people
                    for channel in listed(person, "/v1/users/me/channels")}
        return members == sidebars and members
    return until(agreed, 60, "member lists and sidebars that agree")

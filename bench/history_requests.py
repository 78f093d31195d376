"""The rows of history.py that are the CPU time of one request, or of one action in the web client."""

import contextlib
import itertools
import json
import random
import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any
from urllib.parse import quote

from history_data import Aged, Row
from rawsocket import dial
from roostkit.receiver import Receiver
from websockets.sync.client import connect

from sample.people import ADMIN, GUEST
from sample.web_client import AUTH, WATCHED, after_ready

ROUNDS, TURNS = 5, 20
DELIVERIES = 200
# Each sign-in hashes a password, so few people have many sockets.
READERS, SOCKETS_A_READER = 8, 10
SEARCHES = {
    "a frequent word": "the",
    "a word that no message has": "zugzwang",
    "a frequent word `in:` a quiet channel": "the in:#watercooler",
    "`from:` a quiet person": f"from:@{GUEST}",
    "`has:pin`": "has:pin",
    "a frequent word and `has:file`": "the has:file",
}
LISTS = {
    "The channels of a person, with unread counts": "/v1/users/me/channels?limit=200",
    "The Threads view": "/v1/threads",
    "The inbox": "/v1/notifications",
    "The pins of a channel": "/v1/channels/{general}/pins",
    "The files of a channel": "/v1/channels/{engineering}/files",
    "200 people": "/v1/users?limit=200",
    "The audit log": "/v1/admin/audit",
    "The cluster's status": "/v1/cluster",
}


def cpu(name: str, workspaces: Sequence[Aged], action: Callable[[Aged], object]) -> Row:
    """The median of several rounds, in which the workspaces take turns."""

    def a_round(workspace: Aged) -> float:
        before = workspace.usage()
        for _ in range(TURNS):
            action(workspace)
        return (workspace.usage() - before).cpu * 1000 / TURNS

    rounds = [[a_round(each) for each in workspaces] for _ in range(ROUNDS)]
    return Row(name, "ms", [statistics.median(each) for each in zip(*rounds, strict=True)])


def get(path: str) -> Callable[[Aged], object]:
    return lambda workspace: workspace.call(ADMIN, "GET", path.format_map(workspace.channel_ids))


def reads(workspaces: Sequence[Aged]) -> Iterator[Row]:
    newest = {
        each: each.call(ADMIN, "GET", f"/v1/channels/{each.channel_ids['engineering']}")["seq"] for each in workspaces
    }

    def any_page(workspace: Aged, limit: int = 50) -> Any:
        before = random.randint(100, newest[workspace])
        return get(f"/v1/messages?channel_id={{engineering}}&limit={limit}&before={before}")(workspace)

    yield cpu("A page of 50 messages of any age", workspaces, any_page)
    targets = {each: [pick_standing(each, any_page) for _ in range(ROUNDS * TURNS)] for each in workspaces}

    def react(workspace: Aged) -> None:
        workspace.call(ADMIN, "PUT", f"/v1/messages/{targets[workspace].pop()}/reactions/{quote('🦉')}")

    yield cpu("A reaction to a message of any age", workspaces, react)
    for name, path in LISTS.items():
        yield cpu(name, workspaces, get(path))
    yield webhook_log(workspaces)


def pick_standing(workspace: Aged, page: Callable[[Aged, int], Any]) -> str:
    return str(next(each["id"] for each in page(workspace, 10)["items"] if each.get("text")))


def webhook_log(workspaces: Sequence[Aged]) -> Row:
    with Receiver() as receiver:
        paths = {}
        for each in workspaces:
            each.restart("--webhook-allow", receiver.allowed)
            fields = {"url": receiver.url("live", "history"), "channel_ids": [each.channel_ids["deploys"]]}
            paths[each] = f"/v1/webhooks/outgoing/{each.call(ADMIN, 'POST', '/v1/webhooks/outgoing', fields)['id']}"
            for number in range(DELIVERIES):
                each.say(ADMIN, "deploys", f"Build {number} is out")
            each.settle()
        row = cpu(
            "A webhook's delivery log", workspaces, lambda each: each.call(ADMIN, "GET", f"{paths[each]}/deliveries")
        )
        for each in workspaces:
            each.call(ADMIN, "DELETE", paths[each])
        return row


def searches(workspaces: Sequence[Aged]) -> Iterator[Row]:
    for name, query in SEARCHES.items():
        yield cpu(f"Search: {name}", workspaces, get(f"/v1/search/messages?limit=20&q={quote(query)}"))


def reconnect(workspace: Aged, username: str) -> None:
    watched = list(workspace.user_ids.values())[:WATCHED]
    with connect(workspace.node.ws, proxy=None, max_size=None, max_queue=None, compression=None) as socket:
        socket.send(json.dumps({"type": "auth", "token": workspace.token(username), **AUTH}))
        ready = json.loads(socket.recv(60))
        socket.send(json.dumps({"type": "presence.watch", "ref": 1, "user_ids": watched, "profiles": True}))
        for path in after_ready(ready):
            workspace.call(username, "GET", path)
        next(frame for frame in (json.loads(socket.recv(60)) for _ in range(1000)) if frame.get("ref") == 1)


def client(workspaces: Sequence[Aged]) -> Iterator[Row]:
    """Members of #engineering are connected for the rows of messages. Their sockets buffer what they get."""
    yield cpu("A reconnect of the web client", workspaces, lambda each: reconnect(each, "ben"))
    members = workspaces[0].plan.channel("engineering").members[:READERS] * SOCKETS_A_READER
    sent: dict[Aged, list[str]] = {each: [] for each in workspaces}
    numbers = itertools.count()

    def send(workspace: Aged) -> None:
        sent[workspace].append(
            workspace.say(ADMIN, "engineering", f"The build of teh release {next(numbers)} is green")
        )

    def edit(workspace: Aged) -> None:
        workspace.call(ADMIN, "PATCH", f"/v1/messages/{sent[workspace].pop()}", {"text": "The build is green"})

    def draft(workspace: Aged) -> None:
        path = f"/v1/users/me/drafts/{workspace.channel_ids['engineering']}"
        workspace.call(ADMIN, "PUT", path, {"text": f"The build of release {next(numbers)}"})
        workspace.call(ADMIN, "DELETE", path)

    with contextlib.ExitStack() as sockets:
        tokens = [(each, each.token(name)) for each in workspaces for name in members]
        for each, token in tokens:
            sockets.enter_context(dial(each.node.http_port, token, **AUTH))
        time.sleep(2)
        yield cpu(f"A message to {len(members)} sockets", workspaces, send)
        yield cpu("Its edit", workspaces, edit)
        yield cpu("A draft that is shared and deleted", workspaces, draft)

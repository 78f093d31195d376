"""The people and channels that the scenarios share, and the steps that several of them take."""

import asyncio
import itertools
import random
import time
from datetime import UTC, datetime, timedelta
from typing import Any

from roostkit.nodes import Node
from roostkit.rest import PASSWORD

from .client import Client, Session
from .record import JSON, Operation

WORKERS = 4
READERS = 3
ROOMS = 4
NEWCOMERS = 3
# Every message has this word, so one search must find them all.
COMMON_WORD = "chaos"
# None of these looks like another, so no two words count as the same username.
LETTERS = "abcdefghjkpqstuxyz"


def needed(operation: Operation) -> JSON:
    if not operation.ok:
        raise RuntimeError(f"cannot prepare the workspace: {operation}")
    return operation.response


class Office:
    def __init__(self, client: Client, generator: random.Random) -> None:
        self.client, self.call, self.generator = client, client.call, generator
        self._words = ("w" + "".join(letters) for letters in itertools.product(LETTERS, repeat=4))
        self.admin: Session
        # Workers post. Readers are in the same rooms, and only mark, save and draft.
        self.workers: list[Session] = []
        self.readers: list[Session] = []
        # Newcomers wait for a scenario that ends their access. Candidates get roles and names.
        self.newcomers: list[Session] = []
        self.candidates: list[Session] = []
        self.departed: list[Session] = []
        self.rooms: list[str] = []
        # Posts in the rooms that nobody deletes.
        self.posts: list[JSON] = []
        self.groups: list[str] = []
        self.mentioned_group = ""
        self.hook_path = ""
        # The invite of each sign-up, by username.
        self.invites: dict[str, str] = {}
        # The namespace of each name that was asked for: "channel" or "user".
        self.names: dict[str, str] = {}
        # Registers that a scenario is changing, or that a lost request may still change.
        self.busy: set[str] = set()

    @property
    def staff(self) -> list[Session]:
        return self.workers + self.readers

    def word(self, name_of: str | None = None) -> str:
        word = next(self._words)
        if name_of:
            self.names[word] = name_of
        return word

    async def open(self, admin_name: str, receiver_url: str) -> None:
        body = {"username": admin_name, "password": PASSWORD}
        self.admin = Session(needed(await self.call("sign in", None, "POST /auth/login", body)))
        # One at a time: with real password hashes, a burst outlasts the client's time-out on a busy machine.
        people = [Session(needed(await self.sign_up())) for _ in range(WORKERS + READERS + NEWCOMERS)]
        self.workers, self.readers, self.newcomers = people[:WORKERS], people[WORKERS:-NEWCOMERS], people[-NEWCOMERS:]
        self.candidates = list(self.readers)
        owner = self.workers[0]
        self.rooms = [needed(each)["id"] for each in await self.several(ROOMS, self.create_channel, owner, "public")]
        joins = [self.join(person, room) for person in self.staff[1:] for room in self.rooms]
        for join in await asyncio.gather(*joins):
            needed(join)
        body = {"url": receiver_url, "channel_ids": self.rooms}
        needed(await self.call("create webhook", owner, "POST /v1/webhooks/outgoing", body))
        body = {"channel_id": self.rooms[0], "name": "Builds"}
        hook = needed(await self.call("create webhook", owner, "POST /v1/webhooks/incoming", body))
        self.hook_path = f"/api/v1/hooks.incoming/{hook['token']}"
        mentioned, *others = map(needed, await self.several(3, self.create_group))
        self.mentioned_group, self.groups = mentioned["handle"], [group["id"] for group in others]
        self.posts = [needed(await self.post(owner, room)) for room in self.rooms]

    @staticmethod
    async def several(count: int, step: Any, *arguments: Any) -> list[Operation]:
        return await asyncio.gather(*[step(*arguments) for _ in range(count)])

    async def sign_up(self) -> Operation:
        invitation = await self.call("invite", self.admin, "POST /v1/admin/invites", {"max_uses": 1})
        if not invitation.ok:
            return invitation
        name = self.word("user")
        self.invites[name] = invitation.response["invite"]
        body = {"username": name, "password": PASSWORD, "invite": self.invites[name]}
        writes = {f"account/{name}": True}
        return await self.call("sign up", None, "POST /auth/register", body, writes=writes, creates=True)

    async def create_channel(self, owner: Session, kind: str) -> Operation:
        name = self.word("channel")
        body, writes = {"name": name, "type": kind}, {f"channel/{name}": name}
        return await self.call("create channel", owner, "POST /v1/channels", body, writes=writes, creates=True)

    async def create_group(self) -> Operation:
        handle = self.word("user")
        body, writes = {"handle": handle, "name": handle}, {f"group/{handle}": True}
        return await self.call("create group", self.admin, "POST /v1/groups", body, writes=writes, creates=True)

    async def join(self, person: Session, room: str, **meaning: Any) -> Operation:
        return await self.call("join", person, f"POST /v1/channels/{room}/join", **meaning)

    def text(self, more: str = "") -> tuple[str, str]:
        """A new message's register, and its text."""
        word = self.word()
        return f"message/{word}", f"{word} {COMMON_WORD} {more}".strip()

    async def post(
        self, author: Session, channel: str, more: str = "", fields: JSON | None = None, **meaning: Any
    ) -> Operation:
        key, text = self.text(more)
        body = {"channel_id": channel, "text": text, **(fields or {})}
        meaning["writes"] = {key: text, **meaning.get("writes", {})}
        return await self.call("post", author, "POST /v1/messages", body, creates=True, **meaning)

    async def schedule(self, author: Session, channel: str, seconds: float, **more: Any) -> Operation:
        key, text = self.text()
        body = {"channel_id": channel, "text": text, "send_at": self.after(seconds)}
        return await self.set_timer("schedule", author, "POST /v1/scheduled", body, seconds, writes={key: text}, **more)

    async def set_timer(
        self, kind: str, person: Session, request: str, body: JSON, seconds: float, **more: Any
    ) -> Operation:
        # A retry is invalid once the time has passed, and timers pile up while their shard is stopped.
        more["may"] = (*more.get("may", ()), "invalid", "quota")
        return await self.call(kind, person, request, body, creates=True, due=time.monotonic() + seconds, **more)

    @staticmethod
    def after(seconds: float) -> str:
        return (datetime.now(UTC) + timedelta(seconds=seconds)).isoformat(timespec="milliseconds")

    async def flip(
        self,
        kind: str,
        person: Session,
        key: str,
        steps: list[tuple[str, JSON | None, Any]],
        via: Node | None = None,
        may: tuple[str, ...] = (),
    ) -> None:
        """Follows a write with its opposite. Each step is a request, its body and the register's new value."""
        is_certain = key not in self.busy
        # In a burst, a second flip of the same register would excuse the first.
        if via and not is_certain:
            return
        self.busy.add(key)
        # Some flips stop halfway, or a lost write would look the same as an undone one.
        for request, body, value in steps if via or self.generator.random() < 0.7 else steps[:1]:
            # A repeated DELETE may get 404.
            allowed = (*may, "not_found") if request.startswith("DELETE") else may
            write = await self.call(kind, person, request, body, via=via, writes={key: value}, may=allowed)
            is_certain &= write.is_certain
        if is_certain:
            self.busy.discard(key)

    def idle(self, keys: dict[str, Any]) -> tuple[str, Any]:
        """A register and its subject. One that only the next write can change tells the most."""
        key = self.generator.choice([key for key in keys if key not in self.busy] or list(keys))
        return key, keys[key]

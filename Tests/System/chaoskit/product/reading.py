"""Reads the whole state through one node, as registers and as the copies that must follow from the channels."""

import asyncio
import hashlib
from typing import Any

import httpx

from roostkit.nodes import Node

from .client import TIMEOUT_SECONDS, Session, Unsettled
from .office import COMMON_WORD, Office
from .record import JSON, Channel, Message, Snapshot


class Reading:
    def __init__(self, office: Office, node: Node) -> None:
        self.office, self.client, self.node = office, office.client, node
        self.snapshot = Snapshot(node.name)
        self.creations = [each for each in self.client.operations if each.creates and each.ok]
        self.taken_names: set[str] = set()

    async def read(self) -> Snapshot:
        readers = {each.response["id"]: each.user for each in self.creations if each.kind == "create channel"}
        await asyncio.gather(self._accounts(), self._groups(), self._holds(), *map(self._person, self.office.staff))
        for user, sidebar in self.snapshot.sidebars.items():
            readers = dict.fromkeys(sidebar, user) | readers
        sessions = {person.id: person for person in self.office.staff}
        for id, user in readers.items():
            await self._channel(id, sessions[user])
        searcher = self.office.generator.choice(self.office.workers)
        hits = await self._items(searcher, "/v1/search/messages", q=COMMON_WORD, limit=50)
        self.snapshot.searches[searcher.id] = [hit["message"]["id"] for hit in hits]
        return self.snapshot

    def _set(self, key: str, value: Any) -> None:
        """Each word was used once, so a second object with it is a value that nobody wrote."""
        if value:
            values = self.snapshot.values
            values[key] = f"twice: {values[key]} and {value}" if key in values else value

    async def _items(self, person: Session, path: str, **query: Any) -> list[JSON]:
        return await self.client.items(person, self.node, path, **query)

    async def _accounts(self) -> None:
        rows = await self._items(self.office.admin, "/v1/admin/users", status="any", limit=1000)
        users = {row["user"]["id"]: row["user"] for row in rows}
        self.taken_names |= {user["username"] for user in users.values()}
        for id, user in users.items():
            self._set(f"admin/{id}", user["role"] == "admin")
            self._set(f"renamed/{id}", user["username"].endswith("-b"))
            self._set(f"deactivated/{id}", user["deactivated_at"] is not None)
        # An account may have been renamed or erased since its sign-up was acknowledged.
        signed_up = [each.response["user"] for each in self.creations if each.kind == "sign up"]
        existing = self.taken_names | {user["username"] for user in signed_up if user["id"] in users}
        for name, invite in self.office.invites.items():
            exists, is_used = name in existing, await self._is_used(invite)
            self._set(f"account/{name}", exists if exists == is_used else f"exists: {exists}, invite used: {is_used}")

    async def _is_used(self, invite: str) -> bool:
        url = f"{self.node.http}/auth/invites/check"
        try:
            response = await self.client.http.post(url, json={"invite": invite}, timeout=TIMEOUT_SECONDS)
        except httpx.TransportError as error:
            raise Unsettled(f"POST {url}: {error!r}") from error
        if response.status_code not in (200, 403):
            raise Unsettled(f"POST {url}: {response.status_code} {response.text[:200]}")
        return response.status_code == 403

    async def _groups(self) -> None:
        for group in await self._items(self.office.admin, "/v1/groups", limit=200):
            self.taken_names.add(group["handle"])
            self._set(f"group/{group['handle']}", True)
            for member in await self._items(self.office.admin, f"/v1/groups/{group['id']}/members"):
                self._set(f"grouped/{group['id']}/{member['user_id']}", True)

    async def _holds(self) -> None:
        for hold in await self._items(self.office.admin, "/v1/admin/holds"):
            self._set(f"hold/{hold['name']}", hold["state"] != "pending" or "pending")
            self._set(f"releasing/{hold['name']}", hold["state"] == "releasing")

    async def _person(self, person: Session) -> None:
        entries = await self._items(person, "/v1/users/me/channels", limit=200)
        self.snapshot.sidebars[person.id] = {
            entry["id"]: {name: entry[name] for name in ("read_seq", "unread", "mentions")} for entry in entries
        }
        inbox = await self._items(person, "/v1/notifications", limit=200)
        self.snapshot.inboxes[person.id] = [entry["message_id"] for entry in inbox if entry["message_id"]]
        for entry in inbox:
            if entry["type"] == "reminder":
                self._set(f"reminder/{entry['text']}", True)
        for saved in await self._items(person, "/v1/saved"):
            self._set(f"saved/{person.id}/{saved['message_id']}", True)
        for draft in await self._items(person, "/v1/users/me/drafts"):
            self._set(f"draft/{person.id}/{draft['channel_id']}", draft["text"])
        for bot in await self._items(person, "/v1/bots"):
            if bot["user"]["owner_id"] == person.id:
                self.taken_names.add(bot["user"]["username"])
                self._set(f"bot/{bot['user']['username']}", True)

    async def _channel(self, id: str, reader: Session) -> None:
        response = await self.client.read(reader, self.node, f"/v1/channels/{id}")
        if response is None:
            return
        channel = response.json()
        members = sorted(each["user_id"] for each in await self._items(reader, f"/v1/channels/{id}/members", limit=200))
        messages = [await self._message(each, reader) for each in await self._history(id, reader)]
        self.snapshot.channels[id] = Channel(
            channel["name"], channel["type"], members, channel["member_count"], messages
        )
        self.taken_names.add(channel["name"])
        # Only a channel whose creation was acknowledged is ever renamed.
        first = next((each.response["name"] for each in self.creations if each.response.get("id") == id), None)
        if channel["type"] in ("direct", "group"):
            self._set(f"direct/{'/'.join(members)}", True)
        else:
            self._set(f"channel/{first or channel['name']}", channel["name"])
        self._set(f"topic/{id}", channel["topic"])
        self._set(f"archived/{id}", channel["archived_at"] is not None)
        for member in members:
            self._set(f"member/{id}/{member}", True)

    async def _history(self, id: str, reader: Session) -> list[JSON]:
        """From the node's own replica, if it has one."""
        messages: list[JSON] = []
        while True:
            after = messages[-1]["seq"] if messages else 0
            page = await self._items(reader, "/v1/messages", channel_id=id, after=after, limit=200, consistency="local")
            if not page:
                return messages
            messages += page

    async def _message(self, message: JSON, reader: Session) -> Message:
        text = None if message["deleted_at"] else message["text"]
        if text:
            self._set(f"message/{text.split()[0]}", text)
        for reaction in message["reactions"]:
            self._set(f"reaction/{reaction['emoji']}", True)
        for file in message["files"]:
            download = await self.client.read(reader, self.node, f"/v1/files/{file['id']}/download")
            self._set(f"file/{file['name']}", download and hashlib.sha256(download.content).hexdigest())
        mentions = (message.get("parsed") or {}).get("mentions", [])
        return Message(
            message["id"],
            message["seq"],
            message["user_id"],
            text,
            message["thread_id"],
            message["reply_count"],
            mentions,
        )

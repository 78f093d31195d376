"""A socket at one node. Its client reads the state once, and then learns of changes only from frames."""

import asyncio
import json
import time
from collections.abc import Awaitable, Callable

import websockets

from roostkit.listener import EVENTS
from roostkit.nodes import Node

from .client import TIMEOUT_SECONDS, Client, Session, Unsettled
from .record import JSON, Connection

LOST = (OSError, EOFError, TimeoutError, websockets.WebSocketException)


class Watcher:
    def __init__(
        self, client: Client, session: Session, node: Node, connections: list[Connection], has_markers: bool
    ) -> None:
        """`has_markers` is for a person who never posts, because a post can move the marker without a notice."""
        self.client, self.session, self.node, self.has_markers = client, session, node, has_markers
        self.connections = connections
        # The open connection, once it has read its lists.
        self.current: Connection | None = None

    async def run(self) -> None:
        """After a disconnect it begins again as a new client."""
        while True:
            try:
                await self._connect()
            except* LOST:
                self.current = None
            await asyncio.sleep(1)

    async def fresh_view(self) -> JSON:
        """What a client knows that connects now."""
        try:
            async with self._open() as socket:
                view = self._view_of(await self._sign_in(socket))
        except LOST as error:
            raise Unsettled(f"no new socket at {self.node.name}: {error!r}") from error
        return view | await self._lists()

    def _open(self) -> websockets.connect:
        # Without pings of its own, the socket outlasts a pause of its node.
        return websockets.connect(
            self.node.ws, proxy=None, max_size=None, open_timeout=TIMEOUT_SECONDS, close_timeout=1, ping_interval=None
        )

    async def _sign_in(self, socket: websockets.ClientConnection) -> JSON:
        await socket.send(json.dumps({"type": "auth", "token": self.session.token}))
        ready = json.loads(await asyncio.wait_for(socket.recv(), TIMEOUT_SECONDS))
        if ready["type"] != "ready":
            raise ConnectionError(f"expected ready, got {ready}")
        return ready

    async def _connect(self) -> None:
        async with self._open() as socket:
            ready = await self._sign_in(socket)
            connection = Connection(self.session.id, self.node.name, time.monotonic(), view=self._view_of(ready))
            for entry in ready["channels"]:
                connection.arrivals[entry["id"]] = [(connection.begin, entry["seq"])]
            self.connections.append(connection)
            # Reads can hang during a fault, and must not delay the times of the events.
            notices: asyncio.Queue[JSON] = asyncio.Queue()
            try:
                async with asyncio.TaskGroup() as tasks:
                    tasks.create_task(self._follow_lists(connection, notices))
                    channels = ChannelFollower(connection, self.has_markers)
                    while True:
                        frame = json.loads(await socket.recv())
                        if not channels.take(frame, time.monotonic()):
                            notices.put_nowait(frame)
            finally:
                connection.end = time.monotonic()

    def _view_of(self, ready: JSON) -> JSON:
        channels = {entry["id"]: entry_of(entry, self.has_markers) for entry in ready["channels"]}
        return {"user": profile_of(ready["user"]), "channels": channels}

    async def _lists(self) -> JSON:
        saved = await self.client.read(self.session, self.node, "/v1/saved-ids")
        inbox = await self.client.items(self.session, self.node, "/v1/notifications", limit=200)
        groups = await self.client.items(self.session, self.node, "/v1/groups", limit=200)
        return {
            "saved": dict.fromkeys(saved.json()["message_ids"], True),
            "inbox": {notification["id"]: True for notification in inbox},
            "groups": {group["id"]: group["member_count"] for group in groups},
            "drafts": await self._drafts(),
        }

    async def _drafts(self) -> JSON:
        drafts = await self.client.items(self.session, self.node, "/v1/users/me/drafts")
        return {draft["channel_id"]: draft["text"] for draft in drafts}

    async def _follow_lists(self, connection: Connection, notices: asyncio.Queue[JSON]) -> None:
        view = connection.view
        view |= await until_read(self._lists)
        self.current = connection
        while True:
            match await notices.get():
                case {"type": "user.updated", "user": user}:
                    view["user"] = profile_of(user)
                case {"type": "notification.created", "notification": notification}:
                    view["inbox"][notification["id"]] = True
                case {"type": "saved.updated", "message_id": id, "saved": is_saved}:
                    put(view["saved"], id, is_saved or None)
                case {"type": "group.updated", "group": group}:
                    view["groups"][group["id"]] = group["member_count"]
                case {"type": "group.removed", "group_id": id}:
                    put(view["groups"], id, None)
                case {"type": "draft.updated", "channel_id": id}:
                    put(view["drafts"], id, (await until_read(self._drafts)).get(id))


class ChannelFollower:
    """Applies the frames about channels to a connection's view."""

    def __init__(self, connection: Connection, has_markers: bool) -> None:
        self.connection, self.channels, self.has_markers = connection, connection.view["channels"], has_markers
        # Channels that were unavailable at `ready`: their events may begin before the `seq` that they return with.
        self.unanchored: set[str] = set()

    def take(self, frame: JSON, now: float) -> bool:
        kind, id = frame["type"], frame.get("channel_id")
        if kind == "channel.joined" or (kind == "channel.available" and id not in self.channels):
            self.channels[id] = entry_of(frame["channel"], self.has_markers)
            (self.unanchored.add if kind == "channel.available" else self.unanchored.discard)(id)
        elif kind == "channel.left":
            self.channels.pop(id, None)
            self.connection.arrivals.pop(id, None)
        elif kind == "channel.reset" and id in self.channels:
            # A client would now read the channel again, so only its position is still known.
            self.channels[id] = {"seq": frame["seq"]}
        elif kind == "read.updated":
            if "read_seq" in (entry := self.channels.get(id, {})):
                entry["read_seq"] = max(entry["read_seq"], frame["read_seq"])
            return True
        elif kind in EVENTS:
            self._take_event(frame)
        else:
            return False
        if id in self.channels:
            self.connection.arrivals.setdefault(id, []).append((now, self.channels[id]["seq"]))
        return True

    def _take_event(self, event: JSON) -> None:
        id, seq = event["channel_id"], event["seq"]
        entry = self.channels.get(id)
        if entry is None:
            self.connection.disorder.append(f"{event['type']} {seq} of {id}, which it has not joined")
            return
        if seq > entry["seq"] + 1 or (seq <= entry["seq"] and id not in self.unanchored):
            self.connection.disorder.append(f"{event['type']} {seq} of {id} where {entry['seq'] + 1} was due")
        self.unanchored.discard(id)
        entry["seq"] = seq
        if "channel" in event:
            entry |= entry_of(event["channel"] | {"seq": seq}, has_markers=False)


def profile_of(user: JSON) -> JSON:
    return {name: user[name] for name in ("username", "role")}


def entry_of(channel: JSON, has_markers: bool) -> JSON:
    return {name: channel[name] for name in ("seq", "name", "topic", "archived_at", *["read_seq"] * has_markers)}


def put(values: JSON, key: str, value: object) -> None:
    if value is None:
        values.pop(key, None)
    else:
        values[key] = value


async def until_read(read: Callable[[], Awaitable[JSON]]) -> JSON:
    while True:
        try:
            return await read()
        except Unsettled:
            await asyncio.sleep(1)

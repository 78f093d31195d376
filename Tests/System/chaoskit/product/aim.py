"""The requests that an aimed fault is for. Faults call these methods from their own threads."""

import asyncio
import contextlib
import time
from collections.abc import Callable, Coroutine
from typing import Any

from roostkit.nodes import Node

from . import scenarios
from .client import Session
from .office import Office

Work = Coroutine[Any, Any, None]


class Aim:
    def __init__(self, office: Office, begin: Callable[[Work], object]) -> None:
        """`begin` runs a scenario on the load's thread."""
        self.office, self._begin = office, begin

    def subject(self, who: str) -> str:
        """The id of a "room", a "worker" or a "newcomer" who is at work."""
        office = self.office
        if who == "room":
            return office.generator.choice(office.rooms)
        return next(iter(office.newcomers if who == "newcomer" else []), office.generator.choice(office.workers)).id

    def relay_stops(self, sender: Node) -> None:
        """Writes that are followed by their opposites."""
        for flip in scenarios.change_role, scenarios.change_group, scenarios.react, scenarios.save, scenarios.draft:
            self._begin(flip(self.office, sender))

    def shard_stops(self, user: str | None, ending: str, reachable: list[Node], seconds: float) -> None:
        """After `seconds`, a newcomer loses access and accounts are created, of which some fall on stopped shards."""
        self._begin(self._depart(user, ending, reachable, seconds))
        for scenario in [scenarios.sign_up, scenarios.create_bot] * 2:
            self._begin(after(seconds, scenario(self.office)))

    def node_hangs(self, node: Node, reachable: list[Node], seconds: float) -> None:
        """The node misses a refresh and the end of a session. Its shards get news after `seconds`."""
        office = self.office
        self._begin(office.client.refresh(office.generator.choice(office.staff), via=node))
        self._begin(self._depart(None, office.generator.choice(scenarios.ENDINGS), reachable, 0))
        self.open_conversations()
        for other in reachable:
            self._begin(after(seconds, scenarios.post_in_every_room(office, other)))

    def node_returns(self, node: Node) -> None:
        self._begin(self._try_ended_sessions(node, self.office.departed[-3:]))

    def open_conversations(self) -> None:
        for _ in range(4):
            self._begin(scenarios.open_direct(self.office))

    async def _depart(self, user: str | None, ending: str, reachable: list[Node], seconds: float) -> None:
        """With `user`, if that is a newcomer, or else with any."""
        newcomers = self.office.newcomers
        if newcomers:
            person = next((each for each in newcomers if each.id == user), newcomers[-1])
            newcomers.remove(person)
            await scenarios.depart(self.office, person, ending, reachable, seconds)

    async def _try_ended_sessions(self, node: Node, people: list[Session]) -> None:
        """From the moment that the node listens."""
        deadline = time.monotonic() + 10
        while time.monotonic() < deadline and not await listens(node):
            await asyncio.sleep(0.02)
        for _ in range(5):
            await asyncio.gather(*[scenarios.try_nodes(self.office, person, [node]) for person in people])
            await asyncio.sleep(0.1)


async def listens(node: Node) -> bool:
    with contextlib.suppress(OSError):
        _, writer = await asyncio.open_connection(node.host, node.http_port)
        writer.close()
        return True
    return False


async def after(seconds: float, work: Work) -> None:
    await asyncio.sleep(seconds)
    await work

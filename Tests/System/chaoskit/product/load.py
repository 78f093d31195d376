"""Runs the scenarios in a thread of their own while faults go on, and then reads and judges the state."""

import asyncio
import dataclasses
import json
import random
import threading
import time
import traceback
from collections import Counter
from pathlib import Path
from typing import Any

from roostkit.outgoing_hooks import Receiver

from ..faults import FAULTS
from ..network import CLIENTS
from ..sandbox import is_inside
from ..world import World
from . import scenarios
from .aim import Aim, Work
from .client import RETRY_SECONDS, TIMEOUT_SECONDS, Client, Unsettled
from .judge import STATE_RULES, judge
from .office import Office
from .reading import Reading
from .record import EXPIRED, RETRIED, UNKNOWN, Disturbance, Record
from .watcher import Watcher

SCENARIOS_A_SECOND = 4
SCENARIOS_AT_ONCE = 16
# For copies to follow their sources. A node takes back an abandoned reservation after 30 s.
SETTLE_SECONDS = 60
LINES_OF_A_RULE = 4


def disturbances(journal: list[dict[str, Any]]) -> list[Disturbance]:
    begins = {(line["number"], line["target"]): line["t_us"] for line in journal if line["phase"] == "begin"}
    return [
        Disturbance(effect, line["target"], begins[line["number"], line["target"]] / 1e6, line["t_us"] / 1e6)
        for line in journal
        if line["phase"] == "end" and line.get("detail") != "did not begin"
        if (effect := FAULTS[line["fault"].split()[0]].effect)
    ]


class ProductLoad:
    least_rate = 5

    def __init__(self, world: World, out: Path, seed: int) -> None:
        self.world, self.out, self.generator = world, out, random.Random(seed)
        self.client = Client(world.founders, self.generator)
        self.office = Office(self.client, self.generator)
        self.record = Record(self.client.operations)
        self.problems: list[str] = []
        self.receiver = Receiver(CLIENTS if is_inside() else "127.0.0.1")
        self._address = "{}:{}".format(*self.receiver.server_address)
        world.add_options("--webhook-allow", self._address, "--link-previews", "off", "--dead-after", "30")
        self._watchers: list[Watcher] = []
        self._running: set[asyncio.Task[None]] = set()
        self._began, self._over = threading.Event(), threading.Event()
        self._thread = threading.Thread(target=self._main, name="load", daemon=True)

    # For the runner

    def start(self) -> "ProductLoad":
        self._thread.start()
        self._began.wait()
        if self.problems:
            raise RuntimeError(self.problems[0])
        self.world.aim = Aim(self.office, lambda work: self._loop.call_soon_threadsafe(self._begin, work))
        return self

    def acked(self) -> int:
        return sum(operation.ok for operation in list(self.client.operations))

    def stop(self) -> None:
        self._over.set()

    def finish(self, seconds: float) -> None:
        self._over.set()
        self._thread.join(seconds + 2 * SETTLE_SECONDS)
        if self._thread.is_alive():
            self.problems.append(f"the load did not end within {seconds + 2 * SETTLE_SECONDS} s")
        (self.out / "record.json").write_text(json.dumps(dataclasses.asdict(self.record)))

    def counts(self) -> dict[str, int]:
        operations = self.client.operations
        outcomes = Counter(attempt.outcome for operation in operations for attempt in operation.attempts)
        kinds = len({operation.kind for operation in operations if operation.ok})
        return {"operations": len(operations), "kinds": kinds, **outcomes, "sockets": len(self.record.connections)}

    def share(self) -> float:
        """Of the operations that got a definite result."""
        lasts = [operation.attempts[-1] for operation in self.client.operations if operation.attempts]
        return sum(last.outcome != UNKNOWN and last.code not in RETRIED | EXPIRED for last in lasts) / len(lasts)

    def verdict(self) -> list[str]:
        found = {} if self._thread.is_alive() else judge(self.record)
        (self.out / "verdict.json").write_text(json.dumps(found, indent=1))
        return self.problems + [f"{rule}: {line}" for rule, lines in found.items() for line in lines[:LINES_OF_A_RULE]]

    def gaps(self, _journal: list[dict[str, Any]]) -> dict[str, Any]:
        """This load writes too seldom to measure the pauses of a shard."""
        return {}

    def picture(self) -> None:
        """Only roost-load draws a timeline."""

    # The load's thread

    def _main(self) -> None:
        try:
            asyncio.run(self._play())
        except Exception:
            self.problems.append(f"the load broke down: {traceback.format_exc(limit=-4)}")
        finally:
            self._began.set()

    def _begin(self, work: Work) -> None:
        task = asyncio.create_task(self._reporting(work))
        self._running.add(task)
        task.add_done_callback(self._running.discard)

    async def _reporting(self, work: Work) -> None:
        try:
            await work
        except Exception:
            self.problems.append(f"a client broke down: {traceback.format_exc(limit=-4)}")

    async def _play(self) -> None:
        self._loop, office = asyncio.get_running_loop(), self.office
        await office.open(self.world.admin.name, f"http://{self._address}/")
        self._watchers = [
            Watcher(self.client, person, node, self.record.connections, has_markers=person in office.readers)
            for person in office.staff
            for node in self.client.nodes
        ]
        watching = [asyncio.create_task(self._reporting(watcher.run())) for watcher in self._watchers]
        self.client.may_give_up = True
        self._began.set()
        await self._work()
        self.client.may_give_up = False
        await self._conclude()
        self.record.disturbances = disturbances(self.world.journal.records)
        deadline = time.monotonic() + SETTLE_SECONDS
        taken = await self._settle(deadline)
        for task in watching:
            task.cancel()
        await asyncio.gather(*watching, return_exceptions=True)
        await asyncio.gather(*[scenarios.try_nodes(office, person, self.client.nodes) for person in office.departed])
        # Last, because it creates channels and groups.
        if taken is not None:
            await self._take_names([name for name in office.names if name not in taken], deadline)

    async def _work(self) -> None:
        bag: list[Any] = []
        while not self._over.is_set():
            if len(self._running) < SCENARIOS_AT_ONCE:
                # Drawing without replacement lets a short run meet every scenario.
                if not bag:
                    bag = [scenario for scenario, weight in scenarios.WEIGHTS.items() for _ in range(weight)]
                    self.generator.shuffle(bag)
                self._begin(bag.pop()(self.office))
            await asyncio.sleep(self.generator.uniform(0, 2 / SCENARIOS_A_SECOND))
        while self._running:
            await asyncio.wait(self._running)

    async def _conclude(self) -> None:
        """The requests that nothing can excuse any more."""
        client, office = self.client, self.office
        await asyncio.gather(*map(client.refresh, [office.admin, *office.staff]))
        # The other half stays abandoned, and must leave no name reserved.
        repeated = [pair for pair in client.abandoned[::2] if not (pair[1].session and pair[1].session.is_ending)]
        for operation, _ in repeated:
            operation.must_succeed = True
        # Repeating a sign-up that was applied takes two password hashes instead of one.
        timeout = 2 * TIMEOUT_SECONDS
        await asyncio.gather(*[client.send(*pair, None, timeout, 3 * RETRY_SECONDS) for pair in repeated])
        await asyncio.gather(*[scenarios.read_role(office, person) for person in office.candidates])
        due = max((operation.due or 0 for operation in client.operations), default=0)
        await asyncio.sleep(max(0, due + 1 - time.monotonic()))

    async def _settle(self, deadline: float) -> set[str] | None:
        """Reads the state until the rules hold. Returns the names that are in use, or None if it cannot read."""
        while True:
            try:
                taken = await self._read()
                if not judge(self.record, STATE_RULES) or time.monotonic() > deadline:
                    return taken
            except Unsettled as error:
                if time.monotonic() > deadline:
                    self.problems.append(f"the state cannot be read {SETTLE_SECONDS} s after the last fault: {error}")
                    return None
            await asyncio.sleep(1)

    async def _take_names(self, unused: list[str], deadline: float) -> None:
        while (unused := [name for name in unused if not await self._take(name)]) and time.monotonic() < deadline:
            await asyncio.sleep(1)
            # A node may finish an abandoned creation instead of taking it back.
            await (reading := Reading(self.office, self.client.nodes[0])).read()
            unused = [name for name in unused if name not in reading.taken_names]
        self.record.reserved = unused

    async def _read(self) -> set[str]:
        """Fills the record with the present state. Returns the names that are in use."""
        record = self.record
        for connection in record.connections:
            connection.fresh = None
        readings = [Reading(self.office, node) for node in self.client.nodes]
        record.snapshots = await asyncio.gather(*[reading.read() for reading in readings])
        await asyncio.gather(*map(self._compare, self._watchers))
        with self.receiver.lock:
            messages = [json.loads(post["body"])["data"]["message"] for post in self.receiver.posts]
        record.deliveries = {
            room: [message["id"] for message in messages if message["channel_id"] == room] for room in self.office.rooms
        }
        return readings[0].taken_names

    @staticmethod
    async def _compare(watcher: Watcher) -> None:
        if (connection := watcher.current) is None:
            raise Unsettled(f"{watcher.session.name} has no socket at {watcher.node.name}")
        connection.fresh = await watcher.fresh_view()

    async def _take(self, name: str) -> bool:
        """Usernames and the handles of groups share a namespace."""
        if self.office.names[name] == "channel":
            request, body = "POST /v1/channels", {"name": name, "type": "private"}
        else:
            request, body = "POST /v1/groups", {"handle": name, "name": name}
        return (await self.client.call("take a name", self.office.admin, request, body, may=("name_taken",))).ok

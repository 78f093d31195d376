"""Faults that choose their nodes by what the people are doing. Random ones seldom meet a request in flight.

With the product load, `world.aim` names a person or a channel at work, and starts the requests that the fault is for.
"""

import random
import re
import signal
import time
from typing import Any

from roostkit.shards import shard_of

from ..node import ChaosNode
from ..world import World
from .base import Fault, Skip, running
from .network import NetworkFault, both_ways

DIRECTORY = 0


class Placement:
    """Where one shard is now."""

    def __init__(self, world: World, who: str) -> None:
        self.subject = world.aim.subject(who) if world.aim and who != "directory" else None
        self.shard = shard_of(self.subject) if self.subject else DIRECTORY
        report = world.report()
        if report is None:
            raise Skip("no node reports on the cluster")
        self.nodes: dict[str, ChaosNode] = world.ids(report)
        self._shards = {shard["id"]: shard for shard in report["shards"]}
        self.leader = self.nodes.get(self._shards[self.shard]["leader"])
        if self.leader is None:
            raise Skip(f"shard {self.shard} has no leader")

    def voters(self, shard: int) -> list[ChaosNode]:
        ids = [replica["node_id"] for replica in self._shards[shard]["replicas"] if replica["role"] == "voter"]
        return [self.nodes[id] for id in ids if id in self.nodes]


class PausedRelay(NetworkFault):
    id, name = "F21", "cut with a paused relay"
    about = "a node reaches a leader through a relay, which stops with commands in its buffer and delivers them late"
    seconds = (6.0, 10.0)
    least_nodes = 3

    @classmethod
    def draw(cls, rng: random.Random, names: list[str]) -> dict[str, Any]:
        return {"who": rng.choice(["directory", "directory", "worker", "room"]), "place": rng.random()}

    def targets(self, world: World) -> list[ChaosNode]:
        # The sender chooses its relay.
        return list(world.founders)

    def claims(self, nodes: list[ChaosNode]) -> list[tuple[str, str]]:
        return [(node.name, "process") for node in nodes]

    def begin(self, world: World, nodes: list[ChaosNode]) -> str:
        running(nodes)
        placement = Placement(world, self.params["who"])
        leader = placement.leader
        others = [node for node in nodes if node is not leader]
        sender = others[int(self.params["place"] * len(others))]
        start = sender.log.stat().st_size
        self.cut(world, both_ways([sender.name], [leader.name]))
        self._relay = self._find_relay(sender, start, placement)
        if self._relay is None:
            super().end(world, nodes)
            raise Skip(f"{sender.name} found no relay to {leader.name}")
        # Some requests read before they write, so they must be under way when the relay stops.
        for turn in range(6):
            if turn == 3:
                self._relay.send_signal(signal.SIGSTOP)
            if world.aim:
                world.aim.relay_stops(sender)
            time.sleep(0.02)
        return f"{sender.name} reaches {leader.name}, the leader of shard {placement.shard}, through {self._relay.name}"

    @staticmethod
    def _find_relay(sender: ChaosNode, start: int, placement: Placement) -> ChaosNode | None:
        deadline = time.monotonic() + 5
        while time.monotonic() < deadline:
            time.sleep(0.2)
            for line in reversed(sender.log.read_bytes()[start:].decode(errors="replace").splitlines()):
                member, relay = (re.search(rf"\b{name}=(\w+)", line) for name in ("member", "relay"))
                if member and relay and member[1] in placement.leader.known_id:
                    # The leader needs a moment to turn to a relay too.
                    time.sleep(0.5)
                    return next((node for id, node in placement.nodes.items() if relay[1] in id), None)
        return None

    def end(self, world: World, nodes: list[ChaosNode]) -> None:
        self._relay.send_signal(signal.SIGCONT)
        # The link stays broken while the relay empties its buffer.
        time.sleep(1)
        super().end(world, nodes)


class StoppedShard(NetworkFault):
    id, name = "F22", "a person's shard stopped"
    about = "two voters of the directory or of a person's shard are cut off, each alone or together, while access ends"
    seconds = (6.0, 16.0)
    least_nodes = 3

    @classmethod
    def draw(cls, rng: random.Random, names: list[str]) -> dict[str, Any]:
        who = rng.choice(["newcomer", "newcomer", "newcomer", "worker", "directory"])
        endings = ["sign out"] if who == "directory" else ["redact", "redact", "erase", "deactivate"]
        return {"who": who, "together": rng.random() < 0.2, "ending": rng.choice(endings)}

    def targets(self, world: World) -> list[ChaosNode]:
        placement = self._placement = Placement(world, self.params["who"])
        # Keep the directory's majority if possible, so that an administrator can still act.
        directory = placement.voters(DIRECTORY)
        return sorted(placement.voters(placement.shard), key=lambda node: node in directory)[:2]

    def begin(self, world: World, nodes: list[ChaosNode]) -> str:
        if world.aim:
            # The person schedules before the cut, and goes on when the other shards have elected their leaders.
            reachable = [node for node in world.founders if node not in nodes]
            world.aim.shard_stops(self._placement.subject, self.params["ending"], reachable, 4)
            time.sleep(1)
        names = [node.name for node in nodes]
        pairs = both_ways(names, [node.name for node in world.nodes if node not in nodes])
        self.cut(world, pairs if self.params["together"] else pairs + both_ways(names[:1], names[1:]))
        return f"shard {self._placement.shard}, {'together' if self.params['together'] else 'each alone'}"


class Hang(Fault):
    id, name = "F23", "a leader hangs"
    about = "the leader of a person's or a channel's shard hangs with its connections open, then continues or dies"
    seconds = (12.0, 16.0)
    least_nodes = 3

    @classmethod
    def draw(cls, rng: random.Random, names: list[str]) -> dict[str, Any]:
        return {"who": rng.choice(["worker", "room"]), "dies": rng.random() < 0.5}

    def targets(self, world: World) -> list[ChaosNode]:
        return [Placement(world, self.params["who"]).leader]

    def begin(self, world: World, nodes: list[ChaosNode]) -> str:
        running(nodes)[0].send_signal(signal.SIGSTOP)
        if world.aim:
            # The planned time begins after the elections, so that events fall due while the node still hangs.
            world.aim.node_hangs(nodes[0], [node for node in world.founders if node not in nodes], 3)
            time.sleep(3)
        return "will be killed" if self.params["dies"] else "will continue"

    def end(self, world: World, nodes: list[ChaosNode]) -> None:
        if self.params["dies"]:
            nodes[0].halt()
            nodes[0].start()
        if world.aim:
            world.aim.node_returns(nodes[0])
        if not self.params["dies"]:
            # These requests wait in its buffers, beside what it has missed.
            time.sleep(0.3)
            nodes[0].send_signal(signal.SIGCONT)

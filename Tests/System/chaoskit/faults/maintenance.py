"""What an operator does to a running cluster."""

import contextlib
import random
import signal
import subprocess
import time
from collections.abc import Callable
from typing import Any

import httpx

from roostkit.nodes import binary

from ..node import ChaosNode
from ..world import World
from .base import Fault, Skip, running


def wait_for(condition: Callable[[], object], seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.3)
    return True


def status_of(world: World, node: ChaosNode, path: str, body: dict[str, Any] | None = None) -> int | None:
    """Of an administrator's POST. None without a response."""
    with contextlib.suppress(httpx.TransportError):
        return world.admin.on(node).post(path, body).status_code
    return None


class WholeCluster(Fault):
    """Nothing else may stop a process meanwhile. The manual promises that users notice none of these."""

    effect = None
    seconds = (0.2, 1.0)

    @classmethod
    def draw(cls, rng: random.Random, names: list[str]) -> dict[str, Any]:
        return {}

    def targets(self, world: World) -> list[ChaosNode]:
        return list(world.founders)


class RollingRestart(WholeCluster):
    id, name = "F24", "rolling restart"
    about = "SIGTERM for one node after the other, each as soon as the one before has started"
    least_nodes = 3

    def begin(self, world: World, nodes: list[ChaosNode]) -> None:
        for node in running(nodes):
            node.halt(signal.SIGTERM)
            node.start()
            if world.aim:
                world.aim.open_conversations()
            # Another fault may keep it from becoming ready.
            wait_for(node.ready_line, 30)


class RotateKeys(WholeCluster):
    id, name = "F26", "keys rotated"
    about = "new signing keys, or a new cluster key in the manual's three passes"

    @classmethod
    def draw(cls, rng: random.Random, names: list[str]) -> dict[str, Any]:
        return {"keys": rng.choice(["signing", "cluster"])}

    def begin(self, world: World, nodes: list[ChaosNode]) -> str:
        # SIGHUP ends a process that has not yet installed its handler.
        if not all(node.ready_line() for node in running(world.nodes)):
            raise Skip("a node is still starting")
        if self.params["keys"] == "signing":
            return f"signing keys: {status_of(world, nodes[0], '/v1/cluster/keys/rotate', {'now': False})}"
        draft = world.work / "next.key"
        subprocess.run([binary(), "key", "new", "--out", str(draft)], check=True, stdout=subprocess.DEVNULL)
        old, new = world.key_file.read_text().strip(), draft.read_text().strip()
        for keys in [old, new], [new, old], [new]:
            before = self._fingerprints(world)
            draft.touch(0o600)
            draft.write_text("".join(f"{key}\n" for key in keys))
            draft.replace(world.key_file)
            for node in world.nodes:
                node.send_signal(signal.SIGHUP)
            # A cut hides a node from the status, but the signal has reached it by then.
            wait_for(lambda before=before: len(now := self._fingerprints(world)) == 1 and now != before, 5)
        return "cluster key"

    @staticmethod
    def _fingerprints(world: World) -> set[tuple[str, ...]]:
        rows = (world.report() or {"nodes": []})["nodes"]
        return {tuple(row["cluster_keys"] or ()) for row in rows if row["state"] == "active"}


class Lost(Fault):
    id, name = "F25", "node lost"
    about = "a node stays down until it is marked dead and then returns, or is removed and replaced by an empty one"
    destroys = True
    least_nodes = 3
    seconds = (1.0, 4.0)

    @classmethod
    def draw(cls, rng: random.Random, names: list[str]) -> dict[str, Any]:
        return {"target": rng.choice(names), "fate": rng.choice(["dead", "replaced"])}

    def begin(self, world: World, nodes: list[ChaosNode]) -> str:
        node = running(nodes)[0]
        other = next(each for each in world.founders if each is not node)
        id = node.known_id
        node.halt()
        if self.params["fate"] == "dead":
            # The cluster limits how many nodes it marks dead, and most mixes keep the default of five minutes.
            is_dead = wait_for(lambda: self._state(world, id) == "dead", 45)
            return "marked dead" if is_dead else "not marked dead within 45 s"
        if not wait_for(lambda: status_of(world, other, f"/v1/cluster/nodes/{id}/remove") == 204, 20):
            # An attempt without a response may have removed it, so its data is of no use either way.
            node.wipe()
            return "not removed within 20 s; came back with an empty disk"
        node.wipe()
        return "removed and replaced"

    @staticmethod
    def _state(world: World, id: str) -> str | None:
        return next((row["state"] for row in (world.report() or {"nodes": []})["nodes"] if row["id"] == id), None)

    def end(self, world: World, nodes: list[ChaosNode]) -> str:
        nodes[0].start()
        if ailment := world.wait_whole(120, quiet=True):
            world.find(f"120 s after {nodes[0].name} was lost: {ailment}")
        return "whole again"

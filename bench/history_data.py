"""The sample workspace at a given age on one node, for history.py: how it is made, kept and observed."""

import contextlib
import json
import shutil
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from company_data import say
from roostkit.nodes import Cluster, Node, binary, free_ports

from sample import Plan, Workspace
from sample.api import Api
from sample.filling import fill
from sample.people import ADMIN
from sample.workspace import PASSWORD

PEOPLE, CHANNELS, MESSAGES_A_YEAR = 200, 100, 1_000_000
OPTIONS = ["--registration", "open", "--rate-limits", "off", "--log-level", "warning"]


class Row(NamedTuple):
    """A measurement, with a value for each workspace."""

    name: str
    unit: str
    values: list[float]


@dataclass(frozen=True)
class Usage:
    """CPU seconds, and the bytes of all read and write calls, including those that the page cache served."""

    cpu: float
    read: int
    written: int

    def __sub__(self, other: "Usage") -> "Usage":
        return Usage(self.cpu - other.cpu, self.read - other.read, self.written - other.written)


def plan_of(messages: int) -> Plan:
    """Every size has the same people, channels and daily activity. Only the age differs."""
    return Plan(PEOPLE, CHANNELS, messages, days=max(1, 365 * messages // MESSAGES_A_YEAR))


class Aged(Workspace):
    cluster: Cluster

    def __init__(self, node: Node, messages: int) -> None:
        super().__init__(Api([node.http]), plan_of(messages))
        self.node = node

    def say(self, username: str, channel: str, text: str) -> str:
        """Returns the message's id."""
        body = {"channel_id": self.channel_ids[channel], "text": text}
        return str(self.call(username, "POST", "/v1/messages", body)["id"])

    def _field(self, file: str, name: str) -> int:
        lines = Path(f"/proc/{self.node.pid}/{file}").read_text().splitlines()
        return next(int(line.split()[1]) for line in lines if line.startswith(f"{name}:"))

    def usage(self) -> Usage:
        # The clock of a process is finer than the ticks in /proc.
        cpu = time.clock_gettime(~self.node.pid << 3 | 2)
        return Usage(cpu, self._field("io", "rchar"), self._field("io", "wchar"))

    def memory(self) -> int:
        """Bytes of anonymous memory. The kernel can drop the mapped files."""
        return self._field("status", "RssAnon") * 1024

    def disk(self) -> int:
        return sum(file.stat().st_size for file in (self.node.data / "shards").rglob("*") if file.is_file())

    def settle(self, seconds: int = 3600) -> None:
        """Until the node has used less than a twentieth of a core for five seconds, longer than indexing waits."""
        for _ in range(seconds // 5):
            before = self.usage()
            time.sleep(5)
            if (self.usage() - before).cpu < 0.25:
                return
        raise SystemExit(f"the node is still busy after {seconds} s")

    def restart(self, *options: str) -> None:
        self.node.terminate(300)
        self.node.options = [*OPTIONS, *options]
        self.node.start().wait_ready(900)

    def ctl(self, *words: str) -> list[str]:
        """That command of `roost ctl`, which signs in by itself because a job can outlast a token."""
        password = self.node.folder / "password"
        password.touch(0o600)
        password.write_text(PASSWORD)
        return [binary(), "ctl", *words, "--server", self.node.http, "--user", ADMIN, "--password-file", str(password)]


def make(messages: int, folder: Path) -> None:
    say(f"importing {messages:,} messages")
    http_port, peer_port = free_ports(2)
    node = Node(folder, folder.name, http_port, peer_port, OPTIONS).start()
    try:
        workspace = Aged(node.wait_ready(), messages)
        filled = fill([node.http], workspace.plan, passwords=0)
        workspace.settle()
    finally:
        node.terminate(300)
    (folder / "ids.json").write_text(json.dumps([filled.user_ids, filled.channel_ids]))


@contextlib.contextmanager
def aged(messages: int, folder: Path) -> Iterator[Aged]:
    """Makes the workspace in `folder` unless it is there. Each run changes only a copy."""
    if not (folder / "ids.json").exists():
        shutil.rmtree(folder / "data", ignore_errors=True)
        make(messages, folder)
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.nodes[0]
        shutil.copytree(folder / "data", node.data)
        shutil.copy(node.data / "cluster.key", cluster.key_file)
        workspace = Aged(node.start().wait_ready(900), messages)
        workspace.cluster = cluster
        workspace.user_ids, workspace.channel_ids = json.loads((folder / "ids.json").read_text())
        workspace.settle()
        yield workspace

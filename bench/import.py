#!/usr/bin/env python3
"""Imports a generated export into three nodes, and kills one of them in the middle.

  import.py [--records 1000000] [--kind slack|mattermost] [--channels 100] [--people 1000] [--no-kill] [--export]

Prints the rate, the peak memory of `roost ctl`, and how long it takes to post a message before and during the import.
The killed node is the one that `ctl` talks to, and it starts again after five seconds. Afterwards every channel must
have exactly its messages. With --export, the result is exported again.
"""

import argparse
import json
import subprocess
import sys
import threading
import time
import uuid
from dataclasses import dataclass
from pathlib import Path

import httpx

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Tests" / "System"))

from roostkit.exports import MattermostExport, SlackExport
from roostkit.nodes import Cluster, Node, binary
from roostkit.rest import PASSWORD, Person, login, register

OPTIONS = ["--registration", "open", "--log-level", "warning"]
DOWN_SECONDS = 5


class Session:
    """Signs in again before the access token expires."""

    def __init__(self, person: Person) -> None:
        self.current, self.since = person, time.monotonic()

    def person(self) -> Person:
        if time.monotonic() - self.since > 600:
            self.current, self.since = login(self.current.node, self.current.name), time.monotonic()
        return self.current

    def items(self, path: str, **query: object) -> tuple[list[dict[str, int]], str | None]:
        for _ in range(100):
            answer = self.person().get(path, params={"limit": 200, **query})
            if answer.status_code not in (429, 503, 504):
                break
            time.sleep(0.1)
        page = answer.raise_for_status().json()
        return page["items"], page["next_cursor"]


class Chat(threading.Thread):
    """Posts five messages a second. A latency includes the retries that a client would make."""

    def __init__(self, session: Session, channel: str) -> None:
        super().__init__(daemon=True)
        self.session, self.channel = session, channel
        self.stopped = threading.Event()
        self.seconds: list[float] = []
        self.failures = 0

    def post(self) -> None:
        body = {"channel_id": self.channel, "text": "still here", "client_id": uuid.uuid4().hex}
        began = time.monotonic()
        while time.monotonic() - began < 60:
            try:
                if self.session.person().post("/v1/messages", body).status_code == 202:
                    self.seconds.append(time.monotonic() - began)
                    return
            except httpx.TransportError as error:
                print(f"posting again: {error!r}", file=sys.stderr)
            time.sleep(0.1)
        self.failures += 1

    def run(self) -> None:
        while not self.stopped.wait(0.2):
            self.post()

    def summary(self) -> str:
        self.stopped.set()
        self.join()
        ordered = sorted(self.seconds) or [float("nan")]
        p50, p99, worst = (1000 * ordered[int(share * (len(ordered) - 1))] for share in (0.5, 0.99, 1))
        counts = f"{len(self.seconds)} posted, {self.failures} failed"
        return f"p50 {p50:.0f} ms, p99 {p99:.0f} ms, worst {worst:.0f} ms; {counts}"


@dataclass
class Run:
    seconds: float = 0
    megabytes: float = 0


def peak_megabytes(pid: int) -> float:
    """0 for a process that has ended."""
    lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    return next((int(line.split()[1]) * 1024 / 1e6 for line in lines if line.startswith("VmHWM:")), 0)


def ctl(cluster: Cluster, *words: object) -> Run:
    password = cluster.folder / "password"
    password.touch(0o600)
    password.write_text(PASSWORD)
    servers = [word for node in cluster.nodes for word in ("--server", node.http)]
    argv = [binary(), "ctl", *map(str, words), *servers, "--user", "admin", "--password-file", str(password)]
    run, began = Run(), time.monotonic()
    with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=sys.stderr) as process:
        while process.poll() is None:
            run.megabytes = max(run.megabytes, peak_megabytes(process.pid))
            time.sleep(0.05)
    if process.returncode:
        raise SystemExit(f"roost ctl {words[0]} exited with {process.returncode}")
    run.seconds = time.monotonic() - began
    return run


class Killer(threading.Thread):
    """Kills a node once the public channels have a number of events, and starts it again."""

    def __init__(self, node: Node, session: Session, events: int) -> None:
        super().__init__(daemon=True)
        self.node, self.session, self.events = node, session, events
        self.stopped = threading.Event()
        self.killed_at: int | None = None

    def count(self) -> int:
        total = 0
        # A channel is archived while it is imported.
        for archived in ("false", "true"):
            query = {"archived": archived}
            while True:
                channels, cursor = self.session.items("/v1/channels", **query)
                total += sum(channel["seq"] for channel in channels)
                if not cursor:
                    break
                query["cursor"] = cursor
        return total

    def run(self) -> None:
        while not self.stopped.wait(0.5):
            if (events := self.count()) >= self.events and not self.stopped.is_set():
                self.killed_at = events
                self.node.kill()
                time.sleep(DOWN_SECONDS)
                self.node.start().wait_ready(300)
                return


def count_messages(session: Session, channel: str) -> int:
    count = after = 0
    while page := session.items("/v1/messages", channel_id=channel, after=after)[0]:
        count, after = count + len(page), page[-1]["seq"]
    return count


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--records", type=int, default=1_000_000)
    parser.add_argument("--kind", choices=["slack", "mattermost"], default="slack")
    parser.add_argument("--channels", type=int, default=100)
    parser.add_argument("--people", type=int, default=1000)
    parser.add_argument("--no-kill", action="store_true")
    parser.add_argument("--export", action="store_true")
    options = parser.parse_args()

    with Cluster(3, OPTIONS) as cluster:
        source = SlackExport() if options.kind == "slack" else MattermostExport()
        expected = source.fill(options.records, people=options.people, channels=options.channels)
        path = source.write(cluster.folder / "source.zip")
        print(f"export: {options.kind}, {options.records:,} records, {path.stat().st_size / 1e6:.1f} MB", flush=True)
        victim, survivor, _ = cluster.start().nodes
        admin, writer = Session(register(survivor, "admin")), Session(register(survivor, "writer"))
        cluster.wait_replicated(admin.person().token)
        room = writer.person().channel("chat")["id"]

        calm = Chat(writer, room)
        calm.start()
        time.sleep(5)
        print(f"chat before: {calm.summary()}", flush=True)

        chat, killer = Chat(writer, room), Killer(victim, admin, options.records // 2)
        chat.start()
        if not options.no_kill:
            killer.start()
        report_file = cluster.folder / "report.json"
        try:
            run = ctl(cluster, "import", options.kind, path, "--report", report_file)
        finally:
            killer.stopped.set()
            print(f"chat meanwhile: {chat.summary()}")
            if killer.is_alive():
                killer.join()
        print(
            f"import: {run.seconds:.1f} s, {options.records / run.seconds:,.0f} records/s, ctl {run.megabytes:.0f} MB"
        )
        print("nodes: " + ", ".join(f"{peak_megabytes(node.pid):.0f} MB" for node in cluster.nodes), flush=True)
        if not options.no_kill:
            if killer.killed_at is None:
                raise SystemExit("the import ended before a node was killed: use more records")
            print(f"killed: {victim.name}, at {killer.killed_at:,} events", flush=True)

        report = json.loads(report_file.read_bytes())
        found = {key: count_messages(admin, report["channels"][key]["id"]) for key in expected}
        wrong = {key: (found[key], count) for key, count in expected.items() if found[key] != count}
        if wrong or report["imported"] != options.records:
            raise SystemExit(f"{report['imported']} imported; (found, expected) by channel: {wrong}")
        print(f"verified: {sum(found.values()):,} messages in {len(found)} channels", flush=True)
        if options.export:
            run = ctl(cluster, "export", "--out", cluster.folder / "result.zip")
            rate = options.records / run.seconds
            print(f"export again: {run.seconds:.1f} s, {rate:,.0f} messages/s, ctl {run.megabytes:.0f} MB")


if __name__ == "__main__":
    main()

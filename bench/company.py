#!/usr/bin/env python3
"""What everyday work costs in a company of 1,000, 10,000 and 100,000 people, and what more nodes give.

  company.py [--sizes 1000,10000,100000] [--rows join,history] [--connected 15000] [--messages 100000] [--keep DIR]
  company.py --sizes 640 --rows day,steps --nodes 1,3,6,9 [--against PROGRAM]

The data is the sample workspace (sample/README.md). Everybody is in #general. Up to --connected people have signed in,
and each of them is in about 30 channels of 80. CPU is that of all nodes, for one request at a time. With --keep,
the data is made once in DIR, and later runs start from a copy of it.

The history is a year of 100,000 messages (`--messages`). The people who connect sign in through an OpenID provider of
its own, so a sign-up is a whole sign-on flow and hashes no password. Requests and sockets use that provider's access
tokens.

Each connected person watches the presence of 30 others. A connect includes the lists that
the web client asks for. The row "as the web client sends it" is the sample's live traffic outside #general, so it
includes a message's share of reactions, edits, deletions and files.

Both rows of messages count until SQLite and the search index have every message. A `--chat-seconds` below the default
of 50 overstates the cost. During each large event, ten other people post 20 messages a second, and the rows show the
slowest.

--rows:
  mention  One `@channel` in #general.
  bulk     1,000 people sign up, 16 at a time, and join the default channel.
  imports  2,000 accounts, and a channel with 20,000 messages and every connected person.
  storm    All sockets break at once. Each client gives an attempt four seconds, and repeats it with the web client's
           pauses.

The rows day and steps show what more nodes give. With `--against PROGRAM`, an earlier release makes the data and runs
first, so both programs have the same placement of shards. It needs `ss` from iproute2.

The people are spread over all nodes, and send five messages a second (`--day-rate`) at random times. Of these, 60%
are replies, 80% get a reaction and 8% are edited. Each message brings nine read markers, half a second later and 8 ms
apart. For each there are also five typing notes, one token renewal, two opened channels, 0.3 connects and 0.1
searches. These last numbers are estimates.

`day` has the costs for each message, until SQLite has every row. `steps` runs some of the parts alone, subtracts the
cost of silence, and does not wait for their rows. Packets are TCP segments with data between nodes. Written bytes
omit the zeros of new log segments.
"""

import argparse
import itertools
import json
import random
import resource
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from functools import cached_property
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Tests" / "System"))

from company_crowd import Bystanders, Crowd
from company_data import Company, company_of, in_parallel, person, say
from company_day import Day
from company_storm import Storm

from sample.filling import account
from sample.history import texts
from sample.people import ADMIN
from sample.traffic import Traffic
from sample.web_client import FIRST_VIEW
from sample.workspace import PASSWORD

MESSAGES_A_SECOND = 20
BULK_JOINS, IMPORTED_PEOPLE, IMPORTED_MESSAGES = 1000, 2000, 20_000
HELD_PEOPLE, ERASED_MESSAGES = 1000, 100_000

Figures = Iterator[tuple[str, float]]


class Run:
    """Each method in ROWS yields the figures of one or more rows, with the unit in the row's name."""

    def __init__(self, company: Company, options: argparse.Namespace) -> None:
        self.company, self.records = company, company.records
        self.requests: int = min(options.requests, self.records.active - 1)
        self.seconds: float = options.seconds
        self.chat_seconds: float = options.chat_seconds
        self.day_rate: float = options.day_rate
        self.connected: int = min(options.connected, self.records.active)
        self.general_id = company.channel_ids["general"]
        self.general = f"/v1/channels/{self.general_id}"
        self.crowd: Crowd | None = None

    def cost(self, request: Callable[[int], object]) -> tuple[float, float]:
        """The CPU and the median time of a request, in milliseconds. The CPU includes what the nodes do later."""
        numbers = range(1, self.requests + 1)
        # A node checks a token's signature once, which is not the request's cost.
        for number in numbers:
            self.company.request(number, "GET", "/v1/users/me")
        self.company.settle()
        before, times = self.company.cpu(), []
        for number in numbers:
            began = time.perf_counter()
            request(number)
            times.append(time.perf_counter() - began)
        self.company.settle()
        return 1000 * (self.company.cpu() - before) / self.requests, 1000 * statistics.median(times)

    def read(self, name: str, *paths: str) -> Figures:
        cpu, median = self.cost(lambda number: [self.company.request(number, "GET", path) for path in paths])
        yield f"{name}: CPU, ms", cpu
        yield f"{name}: time, ms", median

    def history(self) -> Figures:
        path = f"/v1/messages?channel_id={self.general_id}&limit=50"
        if len(self.company.request(1, "GET", path)["items"]) != 50:
            raise SystemExit("the page of history is not full")
        yield from self.read("a page of #general's history", path)

    def lists(self) -> Figures:
        yield from self.read("a page of #general's members", f"{self.general}/members?limit=100")
        yield from self.read("one's channels with unread counts", "/v1/users/me/channels")
        yield from self.read("the lists of the first view", *FIRST_VIEW)

        def search(number: int) -> None:
            """As someone types a name."""
            for length in 1, 2, 4:
                self.company.request(number, "GET", f"/v1/users?limit=50&query={person(number).username[:length]}")

        yield "a search for people: CPU, ms", self.cost(search)[0] / 3

    def join(self) -> Figures:
        for verb in "leave", "join":
            yield f"one {verb} of #general: CPU, ms", self.change_membership(verb)

    def change_membership(self, verb: str) -> float:
        return self.cost(lambda number: self.company.request(number, "POST", f"{self.general}/{verb}", {}))[0]

    def signup(self) -> Figures:
        yield "one sign-up: CPU, ms", self.cost(lambda number: self.company.sign_in(self.records.size + number))[0]

    def people(self) -> Crowd:
        """Connects them for the first row that needs them."""
        if not self.crowd:
            self.crowd = Crowd(self.company)
            self.crowd.connect_all(self.connected)
            self.crowd.wait_quiet()
        return self.crowd

    def connect(self) -> Figures:
        self.company.settle()
        before = self.company.cpu()
        self.people()
        yield "one connect: CPU, ms", 1000 * (self.company.cpu() - before) / self.connected

    def frames(self) -> Figures:
        crowd = self.people()
        before = crowd.counts["bytes"]
        self.company.sign_in(self.records.size + self.requests + 1)
        crowd.wait_heartbeat()
        yield "sent to all clients when one person joins #general, MB", (crowd.counts["bytes"] - before) / 1e6

    def chat(self) -> Figures:
        for name, talk in ("a message alone", self.send_alone), ("a message as the web client sends it", self.converse):
            crowd = self.people()
            self.company.wait_stored()
            cpu, written, received = self.company.cpu(), self.company.written(), crowd.counts["messages"]
            count = talk(int(self.chat_seconds * MESSAGES_A_SECOND))
            crowd.wait_quiet()
            self.company.wait_stored()
            yield f"20 a second, {name}: CPU, ms", 1000 * (self.company.cpu() - cpu) / count
            yield f"20 a second, {name}: written to disk, kB", (self.company.written() - written) / 1000 / count
            yield f"20 a second, {name}: readers", (crowd.counts["messages"] - received) / count

    def send_alone(self, count: int) -> int:
        teams, chance, began = self.company.teams(self.connected), random.Random(0), time.monotonic()
        for number in range(count):
            channel, members = chance.choice(teams)
            fields = {"channel_id": self.company.channel_ids[channel.name], "text": next(self.company.texts)}
            time.sleep(max(0, began + number / MESSAGES_A_SECOND - time.monotonic()))
            self.people().send(chance.choice(members), "send", client_id=f"alone-{number}", **fields)
        return count

    def converse(self, count: int) -> int:
        """The sample's mix, with typing, drafts and read markers. Returns how many messages were sent."""
        channels = [channel for channel, _ in self.company.teams(self.connected)]
        with Traffic(self.company, self.people(), MESSAGES_A_SECOND, channels) as traffic:
            traffic.wait(count, 120 + 2 * self.chat_seconds)
        return traffic.counts["messages"]

    @cached_property
    def working_day(self) -> Day:
        return Day(self.company, self.people(), self.chat_seconds, self.day_rate)

    def day(self) -> Figures:
        return self.working_day.whole()

    def steps(self) -> Figures:
        return self.working_day.parts()

    def beside(self, name: str, event: Callable[[], object]) -> Figures:
        """What a large event does to other people's messages, and to the nodes' opinion of each other."""
        self.people()
        self.company.settle(10)
        suspicions = self.company.suspicions()
        with Bystanders(self.company) as others:
            time.sleep(1)
            began = time.monotonic()
            event()
            say(f"{name} took {time.monotonic() - began:.1f} s")
            time.sleep(self.seconds)
        self.people().wait_quiet()
        yield f"during {name}: slowest other message, s", others.slowest
        yield f"during {name}: times that a node was suspected", self.company.suspicions() - suspicions

    def mention(self) -> Figures:
        body = {"channel_id": self.general_id, "text": "@channel Hello"}
        yield from self.beside("an @channel", lambda: self.company.request(0, "POST", "/v1/messages", body))

    def bulk(self) -> Figures:
        """New people sign up on 16 connections at once, and each joins the default channel."""
        crowd, first = self.people(), self.records.size + self.requests + 2
        before = crowd.counts["member frames"]
        newcomers = range(first, first + BULK_JOINS)
        yield from self.beside(f"{BULK_JOINS:,} joins", lambda: in_parallel(self.company.sign_in, newcomers, 16))
        crowd.wait_heartbeat()
        yield "frames that each client gets for those joins", (crowd.counts["member frames"] - before) / self.connected

    def imports(self) -> Figures:
        """New accounts, and a channel with a history that every connected person becomes a member of."""
        members, start = self.company.active_ids[: self.connected], int(time.time() - 86_400) * 1000
        said = texts(self.company.plan, self.company.plan.channel("product"))

        def send(path: str, body: object) -> Any:
            return self.company.request(0, "POST", "/v1/admin/import" + path, body)

        def work() -> None:
            for first in range(0, IMPORTED_PEOPLE, 500):
                send("/users", {"users": [account(person(10_000_000 + n)) for n in range(first, first + 500)]})
            fields = {"key": "imported", "type": "public", "name": "imported", "created_at": start}
            path = "/channels/" + send("/channels", fields)["id"]
            for first in range(0, IMPORTED_MESSAGES, 1000):
                numbers = range(first, first + 1000)
                old = [{"at": start + n, "user_id": members[n % len(members)], "text": next(said)} for n in numbers]
                send(f"{path}/messages", {"messages": old})
            for first in range(0, len(members), 1000):
                send(f"{path}/members", {"members": [{"user_id": user} for user in members[first : first + 1000]]})
            send(f"{path}/finish", {})

        yield from self.beside("an import", work)

    def session_token(self) -> str:
        """Of the administrator. A provider's token may not erase or place a hold."""
        grant = self.company.api.call("POST", "/auth/login", {"username": ADMIN, "password": PASSWORD})
        return str(grant["access_token"])

    def wait_for(self, state: str, token: str, path: str) -> None:
        """At most as long as the token is valid."""
        end = time.monotonic() + 800
        while self.company.api_of(0).call(token, "GET", path)["state"] != state:
            if time.monotonic() > end:
                raise SystemExit(f"{path} did not become {state}")
            time.sleep(0.2)

    def erasure(self) -> Figures:
        """An author of many messages in one channel is erased with them."""
        start, said = (
            int(time.time() - 86_400 * 7) * 1000,
            texts(self.company.plan, self.company.plan.channel("product")),
        )

        def send(path: str, body: object) -> Any:
            return self.company.request(0, "POST", "/v1/admin/import" + path, body)

        author = send("/users", {"users": [account(person(20_000_000))]})["items"][0]["id"]
        fields = {"key": "erased", "type": "public", "name": "erased", "created_at": start}
        channel = "/channels/" + send("/channels", fields)["id"]
        for first in range(0, ERASED_MESSAGES, 1000):
            old = [{"at": start + n, "user_id": author, "text": next(said)} for n in range(first, first + 1000)]
            send(f"{channel}/messages", {"messages": old})
        send(f"{channel}/finish", {})
        self.company.wait_stored()
        token, api, path = self.session_token(), self.company.api_of(0), f"/v1/admin/users/{author}/erase"

        def erase() -> None:
            api.call(token, "POST", path, {"messages": "delete"})
            self.wait_for("done", token, path)

        yield from self.beside(f"the erasure of {ERASED_MESSAGES:,} messages", erase)

    def hold(self) -> Figures:
        """A legal hold on connected people and all their channels, until it is active."""
        people = self.company.active_ids[:HELD_PEOPLE]
        token, api = self.session_token(), self.company.api_of(0)

        def place() -> None:
            body = {"name": "Benchmark", "user_ids": people, "public_channels": True}
            path = "/v1/admin/holds/" + api.call(token, "POST", "/v1/admin/holds", body)["id"]
            self.wait_for("active", token, path)

        yield from self.beside(f"a hold on {len(people):,} people", place)

    def storm(self) -> Figures:
        """Every socket breaks in the same moment, as when a load balancer restarts."""
        times = []

        def reconnect() -> None:
            began = time.monotonic()
            self.disconnect()
            self.crowd = Crowd(self.company)
            Storm(self.crowd, self.connected).run()
            times.append(time.monotonic() - began)

        yield from self.beside("a reconnect storm", reconnect)
        yield "until everybody is connected again, s", times[0]

    def memory(self) -> Figures:
        self.people()
        yield "memory of a node, people connected, MB", max(n.rss_kb() for n in self.company.cluster.nodes) / 1000

    def restart(self) -> Figures:
        self.disconnect()
        node = self.company.cluster.nodes[:2][-1]
        self.company.settle()
        node.terminate()
        began = time.monotonic()
        node.start().wait_ready(600)
        yield "a node restarts: time, s", time.monotonic() - began
        yield "a node restarts: its CPU, s", self.company.cpu([node])

    def disconnect(self) -> None:
        if self.crowd:
            self.crowd.close()
            if self.crowd.counts["errors"] or self.crowd.counts["closed"]:
                raise SystemExit(f"the sockets had trouble: {dict(self.crowd.counts)} {self.crowd.last_error!r}")
            self.crowd = None


# In the order in which they run. People are connected from `connect` to `storm`.
ROWS = ["history", "lists", "join", "signup", "connect", "frames", "chat", "day", "steps", "mention", "memory"]
ROWS += ["bulk", "imports", "erasure", "hold", "storm", "restart"]


def measure(size: int, nodes: int, program: str | None, folder: Path, options: argparse.Namespace) -> dict[str, float]:
    figures = {}
    kept = folder / f"company-{size}-{options.messages}-{nodes}"
    with company_of(size, options.connected, options.messages, kept, nodes, program) as company:
        company.spread_leaders()
        company.finalize()
        run = Run(company, options)
        for row in (row for row in ROWS if row in options.rows):
            for name, value in getattr(run, row)():
                figures[name] = value
                say(f"{size:,}: {name}: {value:.2f}")
        run.disconnect()
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sizes", type=lambda text: list(map(int, text.split(","))), default=[1000, 10_000, 100_000])
    parser.add_argument("--rows", type=lambda text: text.split(","), default=ROWS, help=",".join(ROWS))
    parser.add_argument("--nodes", type=lambda text: list(map(int, text.split(","))), default=[3])
    parser.add_argument("--against", metavar="PROGRAM", help="an earlier release, which runs first on the same data")
    parser.add_argument("--connected", type=int, default=15_000)
    parser.add_argument("--messages", type=int, default=100_000, help="in the history")
    parser.add_argument("--requests", type=int, default=300, help="for each row that measures one request")
    parser.add_argument("--seconds", type=float, default=10, help="of other people's messages after each large event")
    parser.add_argument("--chat-seconds", type=float, default=50, help="for each row that measures a stream")
    parser.add_argument("--day-rate", type=float, default=5, help="messages a second in the rows day and steps")
    parser.add_argument("--keep", type=Path)
    parser.add_argument("--json", type=Path)
    options = parser.parse_args()
    if unknown := set(options.rows) - set(ROWS):
        parser.error(f"unknown rows: {', '.join(sorted(unknown))}")
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    if min(options.connected, max(options.sizes)) + 1000 > limit:
        parser.error(f"the limit of {limit} open files is too low for --connected {options.connected}")

    table, programs = {}, [options.against, None] if options.against else [None]
    with tempfile.TemporaryDirectory() as scratch:
        for size, nodes, program in itertools.product(options.sizes, options.nodes, programs):
            column = f"{size:,} people on {nodes}" + (", before" if program else "")
            table[column] = measure(size, nodes, program, options.keep or Path(scratch), options)
    if options.json:
        options.json.write_text(json.dumps(table, indent=1))
    print("| | " + " | ".join(table) + " |")
    print("| --- |" + " ---: |" * len(table))
    for name in next(iter(table.values())):
        cells = (f"{row[name]:.{2 if row[name] < 10 else 0}f}" for row in table.values())
        print(f"| {name} | " + " | ".join(cells) + " |")


if __name__ == "__main__":
    main()

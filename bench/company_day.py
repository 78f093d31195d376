"""The working day of company.py: a stream of messages, each with what people do around a message."""

import itertools
import re
import subprocess
import time
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from random import Random

from company_crowd import Crowd
from company_data import Company, in_parallel
from rawsocket import dial_ready, frame

from sample.web_client import AUTH

# For each message. The first three are from public Slack archives, and the others are estimates.
REPLIES, REACTIONS, EDITS = 0.6, 0.8, 0.08
MARKERS, TYPING_NOTES, RENEWALS, OPENED, CONNECTS, SEARCHES = 9, 5, 1, 2, 0.3, 0.1
MARKER_DELAY, MARKER_SPACING = 0.5, 0.008
SESSIONS = 50
WORDS = ["release", "customer", "meeting", "review", "budget"]

# By unit, for each node.
Costs = dict[str, list[float]]
Step = Callable[[Random], None]
Figures = Iterator[tuple[str, float]]


def packets(company: Company) -> dict[tuple[int, str], int]:
    """The TCP segments with data that the nodes have sent to peers, by process and open connection."""
    ports = " or ".join(f"sport = :{node.peer_port} or dport = :{node.peer_port}" for node in company.cluster.nodes)
    listed = subprocess.run(["ss", "-tinpHO", ports], capture_output=True, text=True, check=True).stdout
    found = re.findall(r"(\S+) +(\S+) +users:.*pid=(\d+).* data_segs_out:(\d+)", listed)
    return {(int(pid), f"{local} {peer}"): int(count) for local, peer, pid, count in found}


class Day:
    def __init__(self, company: Company, crowd: Crowd, seconds: float, rate: float) -> None:
        self.company, self.crowd, self.seconds, self.rate = company, crowd, seconds, rate
        self.people = sorted(crowd.sockets)
        teams = company.teams(len(self.people))
        self.teams = [(company.channel_ids[each.name], members) for each, members in teams if len(members) > MARKERS]
        self.texts = list(itertools.islice(company.texts, 1000))
        self.viewers: list[int] = []
        self.shown: dict[int, str] = {}
        self.roots: dict[str, str] = {}
        self.renewing = itertools.cycle(self.people[:SESSIONS])
        self.grants = in_parallel(company.sign_in, self.people[:SESSIONS])
        random = Random(0)
        for channel, members in self.teams:
            self.roots[channel] = self.send(random, channel, random.choice(members))[0]
        for number in self.people:
            if own := [channel for channel, members in self.teams if number in members]:
                self.show(number, random.choice(own))
        crowd.wait_quiet()
        company.wait_stored()
        self.connections = set(packets(company))
        self.segments: list[dict[str, int]] = [{} for _ in company.apis]
        self.silence: Costs = {}
        self.silence = self.cost(partial(time.sleep, seconds / 5), seconds / 5)

    def send(self, random: Random, channel: str, author: int, **more: str) -> tuple[str, int]:
        fields = {"channel_id": channel, "text": random.choice(self.texts), "client_id": uuid.uuid4().hex, **more}
        sent = self.crowd.ask(self.company.usernames[author], "send", **fields)["message"]
        return sent["id"], sent["seq"]

    def show(self, number: int, channel: str) -> None:
        self.shown[number] = channel
        self.crowd.watch(number, channel)

    def message(self, random: Random, markers: int = 0, is_mixed: bool = False) -> None:
        channel, members = random.choice(self.teams)
        author, *readers = random.sample(members, 1 + markers)
        thread = {"thread_id": self.roots[channel]} if is_mixed and random.random() < REPLIES else {}
        message, seq = self.send(random, channel, author, **thread)
        if not thread:
            self.roots[channel] = message
        time.sleep(MARKER_DELAY)
        for reader in readers:
            self.crowd.send(reader, "read", channel_id=channel, seq=seq)
            time.sleep(MARKER_SPACING)
        # A reaction that came with the markers would share their round.
        time.sleep(0.3 + random.random() if is_mixed else 0)
        if is_mixed and random.random() < REACTIONS:
            self.crowd.send(readers[0], "react", message_id=message, emoji="👍")
        if is_mixed and random.random() < EDITS:
            self.crowd.send(author, "edit", message_id=message, text=random.choice(self.texts))

    def type(self, random: Random) -> None:
        channel, members = random.choice(self.teams)
        author = random.choice(members)
        self.viewers.append(sum(self.shown[member] == channel for member in members if member != author))
        self.crowd.send(author, "typing.start", channel_id=channel)

    def open(self, random: Random) -> None:
        channel, members = random.choice(self.teams)
        number = random.choice(members)
        self.show(number, channel)
        page = self.company.request(number, "GET", f"/v1/messages?channel_id={channel}&limit=50")
        self.crowd.send(number, "read", channel_id=channel, seq=page["items"][-1]["seq"])

    def renew(self, _: Random) -> None:
        number = next(self.renewing)
        body = {"refresh_token": self.grants[number]["refresh_token"]}
        self.grants[number] = self.company.api_of(number).exchange("POST", "/auth/refresh", {}, body)[1]
        self.crowd.send(number, "auth", token=self.grants[number]["access_token"])

    def connect(self, random: Random) -> None:
        number = random.choice(self.people)
        connection, _ = dial_ready(self.company.api_of(number).node.http_port, self.company.token_of(number), **AUTH)
        with connection:
            connection.sendall(frame({"type": "presence.watch", "ref": 1, **self.crowd.watch_fields(number)}))
            time.sleep(MARKER_DELAY)

    def search(self, random: Random) -> None:
        self.company.request(random.choice(self.people), "GET", f"/v1/search/messages?q={random.choice(WORDS)}")

    def counters(self) -> Costs:
        sent, nodes = packets(self.company), self.company.cluster.nodes
        if self.connections - set(sent):
            raise SystemExit("a connection between the nodes broke, and its count of packets is lost")
        return {
            "CPU, ms": [1000 * self.company.cpu([node]) for node in nodes],
            "packets": [sum(count for (pid, _), count in sent.items() if pid == node.pid) for node in nodes],
            "log syncs": self.company.metric("roost_log_syncs_total"),
        }

    def written(self) -> list[float]:
        """In kB, without the zeros with which a log fills its new segments."""
        written = []
        for node, sizes in zip(self.company.cluster.nodes, self.segments, strict=True):
            sizes |= {file.name: file.stat().st_size for file in (node.data / "wal").iterdir()}
            written.append((self.company.written([node]) - sum(sizes.values())) / 1000)
        return written

    def play(self, name: str, steps: dict[Step, float], seconds: float) -> None:
        """Runs each step that often for a message, at random times."""
        random, count = Random(name), seconds * self.rate
        plan = [(random.uniform(0, seconds), step) for step, rate in steps.items() for _ in range(round(rate * count))]
        began = time.monotonic()
        with ThreadPoolExecutor(round(10 * max(5, self.rate))) as pool:
            running = []
            for at, step in sorted(plan, key=lambda each: each[0]):
                time.sleep(max(0, began + at - time.monotonic()))
                running.append(pool.submit(step, Random(at)))
            for each in running:
                each.result()
        time.sleep(max(MARKER_DELAY, began + seconds - time.monotonic()))

    def cost(self, work: Callable[[], None], count: float, counted_seconds: float = 0) -> Costs:
        """For each of `count` messages. What the nodes do in silence counts only for `counted_seconds`."""
        before, began = self.counters(), time.monotonic()
        work()
        after, silent = self.counters(), time.monotonic() - began - counted_seconds
        for unit, rates in self.silence.items():
            before[unit] = [start + rate * silent for start, rate in zip(before[unit], rates, strict=True)]
        return {unit: difference(before[unit], after[unit], count) for unit in after}

    def whole(self) -> Figures:
        steps: dict[Step, float] = {partial(self.message, markers=MARKERS, is_mixed=True): 1, self.type: TYPING_NOTES}
        steps |= {self.open: OPENED, self.renew: RENEWALS, self.connect: CONNECTS, self.search: SEARCHES}

        def work() -> None:
            self.play("day", steps, self.seconds)
            self.company.wait_stored()

        written, frames, count = self.written(), self.crowd.counts["typing"], self.seconds * self.rate
        costs = self.cost(work, count, self.seconds)
        costs["written, kB"] = difference(written, self.written(), count)
        for unit, values in costs.items():
            yield f"a message with its day, busiest node: {unit}", max(values)
            yield f"a message with its day, all nodes: {unit}", sum(values)
        yield "typing frames for each viewer", (self.crowd.counts["typing"] - frames) / max(1, sum(self.viewers))

    def parts(self) -> Figures:
        """Each step by itself, on all nodes together. Pages come first, or they would write the others' rows."""
        yield from ((f"a second of silence: {unit}", sum(rates)) for unit, rates in self.silence.items())
        steps: dict[str, Step] = {
            "opening a channel": self.open,
            "a token's renewal": self.renew,
            "a message alone": self.message,
            "a message with its markers": partial(self.message, markers=MARKERS),
        }
        seconds = self.seconds / 5
        for name, step in steps.items():
            costs = self.cost(partial(self.play, name, {step: 1}, seconds), seconds * self.rate)
            yield from ((f"{name}: {unit}", sum(values)) for unit, values in costs.items())


def difference(before: list[float], after: list[float], count: float) -> list[float]:
    return [(end - start) / count for start, end in zip(before, after, strict=True)]

"""The connected people of company.py. They send what the web client sends, and count what they receive."""

import itertools
import json
import random
import select
import socket
import threading
import time
from collections import Counter
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Any

from company_data import Company, in_parallel
from rawsocket import dial_ready, frame

from sample import SampleError
from sample.history import texts
from sample.web_client import AUTH, WATCHED, after_ready

HEARTBEAT_SECONDS, NODE_HEARTBEAT_SECONDS = 25, 30
PONG = b"\x8a\x80" + bytes(4)
# Events are not parsed. A mark that two reads split is missed, which is rare.
MARKS = {"errors": b'"type":"error"', "messages": b'"type":"message.created"', "member frames": b'"type":"member'}
MARKS["typing"] = b'"type":"typing"'


@dataclass
class Question:
    """A frame whose response is awaited, and what its socket has received since it was sent."""

    connection: socket.socket
    seen: bytes = b""
    response: Future[dict[str, Any]] = field(default_factory=Future)


class Crowd(threading.Thread):
    """One socket for each person, read by one thread. `counts` has `bytes`, `closed` and the keys of MARKS."""

    def __init__(self, company: Company) -> None:
        super().__init__(daemon=True)
        self.company = company
        self.sockets: dict[int, socket.socket] = {}
        self.by_descriptor: dict[int, socket.socket] = {}
        self.poll = select.epoll()
        self.counts: Counter[str] = Counter()
        self.last_error = b""
        self.stopped = threading.Event()
        self.usernames: list[str] = []
        self.call, self.upload = company.call, company.upload
        self.refs = itertools.count(2)
        self.questions: dict[int, Question] = {}
        self.loaders = ThreadPoolExecutor(8)
        self.loading: list[Future[None]] = []
        self.start()

    def connect(self, number: int) -> None:
        port, token = self.company.api_of(number).node.http_port, self.company.token_of(number)
        self.adopt(number, *dial_ready(port, token, **AUTH))

    def adopt(self, number: int, connection: socket.socket, ready: dict[str, Any]) -> None:
        """Takes a socket that has got its `ready`."""
        connection.settimeout(None)
        self.sockets[number] = self.by_descriptor[connection.fileno()] = connection
        self.poll.register(connection, select.EPOLLIN)
        self.watch(number)
        self.usernames.append(self.company.usernames[number])
        self.loading.append(self.loaders.submit(self.load_lists, number, after_ready(ready)))

    def watch_fields(self, number: int, channel: str | None = None) -> dict[str, object]:
        """Half of the watched people are the person's partners, and half the open channel's last authors."""
        users, watched = self.company.active_ids, [self.company.active_ids[number]]
        for seed in number, channel or f"first view of {number}":
            watched += random.Random(seed).sample(users, min(WATCHED // 2, len(users)))
        shown = channel or self.company.channel_ids["general"]
        return {"user_ids": list(dict.fromkeys(watched)), "profiles": True, "channel_ids": [shown]}

    def watch(self, number: int, channel: str | None = None) -> None:
        self.send(number, "presence.watch", **self.watch_fields(number, channel))

    def load_lists(self, number: int, paths: list[str]) -> None:
        for path in paths:
            self.company.request(number, "GET", path)

    def wait_loaded(self) -> None:
        """Until everybody has made the requests that follow `ready`."""
        while self.loading:
            self.loading.pop().result()

    def connect_all(self, count: int) -> None:
        in_parallel(self.connect, range(count))
        self.wait_loaded()

    def send(self, number: int, kind: str, **fields: object) -> None:
        self.sockets[number].sendall(frame({"type": kind, "ref": 1, **fields}))

    def tell(self, username: str, kind: str, **fields: object) -> None:
        self.send(self.company.numbers[username], kind, **fields)

    def ask(self, username: str, kind: str, **fields: object) -> dict[str, Any]:
        ref = next(self.refs)
        question = self.questions[ref] = Question(self.sockets[self.company.numbers[username]])
        self.tell(username, kind, ref=ref, **fields)
        try:
            return question.response.result(60)
        except TimeoutError:
            raise SampleError(f"no `ok` for {kind}; the last error was {self.last_error!r}") from None

    def find_responses(self, connection: socket.socket, data: bytes) -> None:
        for ref, question in list(self.questions.items()):
            if question.connection is not connection:
                continue
            question.seen += data
            if (start := question.seen.find(b'{"type":"ok","ref":%d,' % ref)) >= 0:
                try:
                    response, _ = json.JSONDecoder().raw_decode(question.seen[start:].decode(errors="replace"))
                except json.JSONDecodeError:
                    continue  # The rest of the frame comes with the next read.
                self.questions.pop(ref).response.set_result(response)

    def run(self) -> None:
        second = int(time.monotonic())
        while not self.stopped.is_set():
            for descriptor, _ in self.poll.poll(0.2):
                self.receive(descriptor)
            # A browser answers the node's pings. Here a share of the sockets sends a pong each second.
            while second < int(time.monotonic()):
                second += 1
                for descriptor, connection in list(self.by_descriptor.items()):
                    if descriptor % HEARTBEAT_SECONDS == second % HEARTBEAT_SECONDS:
                        try:
                            connection.send(PONG)
                        except OSError:
                            self.drop(descriptor)

    def receive(self, descriptor: int) -> None:
        try:
            data = self.by_descriptor[descriptor].recv(1 << 16)
        except OSError:
            data = b""
        if not data:
            return self.drop(descriptor)
        self.counts["bytes"] += len(data)
        self.find_responses(self.by_descriptor[descriptor], data)
        for name, mark in MARKS.items():
            self.counts[name] += data.count(mark)
        if (place := data.find(MARKS["errors"])) >= 0:
            self.last_error = data[place : place + 200]

    def drop(self, descriptor: int) -> None:
        self.poll.unregister(descriptor)
        del self.by_descriptor[descriptor]
        self.counts["closed"] += 1

    def wait_quiet(self, seconds: int = 60) -> None:
        """Until nothing but pings has arrived for a second."""
        for _ in range(seconds):
            before = self.counts["bytes"]
            time.sleep(1)
            if self.counts["bytes"] - before <= len(self.sockets):
                return

    def wait_heartbeat(self) -> None:
        """Until every socket has had the node's next heartbeat, which brings its summaries of joins."""
        time.sleep(NODE_HEARTBEAT_SECONDS + 1)
        self.wait_quiet()

    def close(self) -> None:
        self.stopped.set()
        self.join()
        self.loaders.shutdown()
        for connection in self.sockets.values():
            connection.close()
        self.poll.close()


class Bystanders:
    """While the context is open, people post in small channels, 20 times a second. `slowest` is in seconds.

    Their channels lie on different shards and they use all nodes, so that a stall anywhere shows."""

    COUNT = 10

    def __init__(self, company: Company) -> None:
        self.company = company
        self.teams = company.teams(company.records.active)
        self.slowest = 0.0
        self.stopped = threading.Event()
        self.threads = [threading.Thread(target=self.post, args=(number,)) for number in range(self.COUNT)]

    def post(self, number: int) -> None:
        teams = self.teams[number :: self.COUNT]
        said = texts(self.company.plan, teams[0][0])
        self.stopped.wait(number / 20)
        while not self.stopped.is_set():
            channel, members = random.choice(teams)
            author = next((member for member in members if member % 3 == number % 3), members[0])
            body = {"channel_id": self.company.channel_ids[channel.name], "text": next(said)}
            began = time.monotonic()
            self.company.request(author, "POST", "/v1/messages", body)
            took = time.monotonic() - began
            self.slowest = max(self.slowest, took)
            self.stopped.wait(self.COUNT / 20 - took)

    def __enter__(self) -> "Bystanders":
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopped.set()
        for thread in self.threads:
            thread.join()

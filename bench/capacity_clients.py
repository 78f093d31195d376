"""The clients of capacity.py. They share their cores with the nodes, so they use one thread and parse little.

An activity is a generator. It yields seconds to sleep, a socket to wait for, or None until `ask` has its response.
"""

import collections
import contextlib
import hashlib
import heapq
import itertools
import json
import re
import select
import socket
import time
from collections.abc import Callable, Generator
from typing import Any, TypeAlias, TypeVar

from company_data import Company, in_parallel
from rawsocket import dial_ready, frame

from sample.web_client import AUTH

Result = TypeVar("Result")
Activity: TypeAlias = Generator[float | socket.socket | None, Any, Result]

PONG, PONG_SECONDS = b"\x8a\x80" + bytes(4), 25
READ_BYTES, RESPONSE_BYTES_MAX = 1 << 17, 20_000
# A node closes a connection that is idle for longer.
KEPT_SECONDS = 5


class Collapse(Exception):
    """A node has ended, or is so overloaded that these clients cannot go on."""


class Clients:
    """Everybody has a socket. `slow` is the number of real seconds in one of the nodes'."""

    def __init__(self, company: Company) -> None:
        self.slow = 1
        self.ports: list[int] = [node.http_port for node in company.cluster.nodes]
        self.people = range(company.records.active)
        self.tokens = [company.token_of(number) for number in self.people]
        self.requests = 0
        self.failures: collections.Counter[str] = collections.Counter()
        self.poll, self.order = select.epoll(), itertools.count(2)
        self.timers: list[tuple[float, int, Activity[object]]] = []
        # By descriptor.
        self.waiting: dict[int, Activity[object]] = {}
        # By person, and then by `ref`.
        self.asked: dict[int, dict[int, Activity[object]]] = {}
        self.unparsed: dict[int, bytes] = {}
        # For each node, with the time of the last use.
        self.kept: list[list[tuple[socket.socket, float]]] = [[] for _ in self.ports]
        self.sockets: list[socket.socket] = in_parallel(self.connect, self.people)
        self.numbers = {link.fileno(): number for number, link in enumerate(self.sockets)}
        self.current: Activity[object] = self.sweep()
        self.start(time.monotonic(), self.current)

    def connect(self, number: int) -> socket.socket:
        link: socket.socket = dial_ready(self.ports[number % len(self.ports)], self.tokens[number], **AUTH)[0]
        link.settimeout(None)
        return link

    def close(self) -> None:
        for link in [*self.sockets, *(link for kept in self.kept for link, _ in kept)]:
            link.close()
        self.poll.close()

    @property
    def is_answered(self) -> bool:
        return not self.asked and not self.waiting

    def start(self, at: float, activity: Activity[object]) -> None:
        heapq.heappush(self.timers, (at, next(self.order), activity))

    def resume(self, activity: Activity[object], value: object = None) -> None:
        self.current = activity
        try:
            wish = activity.send(value)
        except StopIteration:
            return
        except OSError as error:
            self.failures[type(error).__name__] += 1
            return
        if isinstance(wish, socket.socket):
            self.waiting[wish.fileno()] = activity
            self.poll.register(wish, select.EPOLLIN)
        elif wish is not None:
            self.start(time.monotonic() + wish * self.slow, activity)

    def run(self, end: float, is_done: Callable[[], bool] = lambda: False) -> None:
        while (now := time.monotonic()) < end and not is_done():
            for descriptor, _ in self.poll.poll(max(0, min(self.timers[0][0], end) - now)):
                if activity := self.waiting.pop(descriptor, None):
                    self.poll.unregister(descriptor)
                    self.resume(activity)
                elif descriptor in self.numbers:
                    self.receive(self.numbers[descriptor])
            now = time.monotonic()
            while self.timers[0][0] <= now:
                self.resume(heapq.heappop(self.timers)[2])

    # Sockets

    def tell(self, number: int, kind: str, **fields: object) -> None:
        self.requests += 1
        self.write(number, frame({"type": kind, "ref": 1, **fields}))

    def write(self, number: int, data: bytes) -> None:
        try:
            self.sockets[number].sendall(data)
        except ConnectionError as error:
            raise Collapse(f"a node reset a socket: {error}") from error

    def ask(self, number: int, kind: str, **fields: object) -> Activity[Any]:
        if number not in self.asked:
            self.poll.register(self.sockets[number], select.EPOLLIN)
        ref = next(self.order)
        self.asked.setdefault(number, {})[ref] = self.current
        self.tell(number, kind, ref=ref, **fields)
        return (yield None)

    def receive(self, number: int) -> None:
        try:
            data = self.sockets[number].recv(READ_BYTES, socket.MSG_DONTWAIT)
        except BlockingIOError:
            return
        except ConnectionError as error:
            raise Collapse(f"a node reset a socket: {error}") from error
        if not data:
            raise Collapse("a node closed a socket")
        if b'{"type":"error"' in data:
            self.failures.update(code.decode() for code in re.findall(rb'{"type":"error"[^{}]*?"code":"(\w+)"', data))
        if not (asked := self.asked.get(number)):
            return
        seen, responses = self.unparsed.get(number, b"") + data, []
        for ref in list(asked):
            if found := re.search(rb'{"type":"(?:ok|error)","ref":' + b"%d," % ref, seen):
                text = seen[found.start() :][:RESPONSE_BYTES_MAX].decode(errors="replace")
                # The rest of the frame comes with the next read.
                with contextlib.suppress(json.JSONDecodeError):
                    response, _ = json.JSONDecoder().raw_decode(text)
                    responses.append((asked.pop(ref), response))
        self.unparsed[number] = seen[-RESPONSE_BYTES_MAX:] if asked else b""
        if not asked:
            del self.asked[number]
            self.poll.unregister(self.sockets[number])
        for activity, response in responses:
            self.resume(activity, response)

    def sweep(self) -> Activity[None]:
        """A tenth of the sockets at a time. Each is read once a second, and sends a pong when a browser would."""
        for turn in itertools.count():
            for number in self.people[turn % 10 :: 10]:
                self.receive(number)
                if number // 10 % PONG_SECONDS == turn // 10 % PONG_SECONDS:
                    self.write(number, PONG)
            yield 0.1

    # HTTP

    def dial(self, number: int) -> socket.socket:
        link = socket.socket()
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        link.connect(("127.0.0.1", self.ports[number % len(self.ports)]))
        return link

    def read(self, link: socket.socket) -> Activity[bytes]:
        yield link
        if not (data := link.recv(READ_BYTES)):
            raise ConnectionResetError
        return data

    def connection(self, number: int) -> socket.socket:
        """Connections are kept, as a proxy keeps them."""
        kept = self.kept[number % len(self.ports)]
        while kept:
            link, used = kept.pop()
            if time.monotonic() - used < KEPT_SECONDS * self.slow:
                return link
            link.close()
        return self.dial(number)

    def request(self, number: int, line: str, body: bytes = b"") -> Activity[bytes | None]:
        """The response's body, or None for an error. A request with a body has no token."""
        fields = f"Authorization: Bearer {self.tokens[number]}"
        if body:
            # With its key, a renewal that failed in an overload can be repeated.
            fields = f"Content-Type: application/json\r\nIdempotency-Key: {hashlib.sha256(body).hexdigest()[:32]}"
        head = f"{line} HTTP/1.1\r\nHost: 127.0.0.1\r\n{fields}\r\nContent-Length: {len(body)}\r\n\r\n"
        link, seen = self.connection(number), b""
        self.requests += 1
        link.sendall(head.encode() + body)
        while b"\r\n\r\n" not in seen:
            seen += yield from self.read(link)
        headers, _, content = seen.partition(b"\r\n\r\n")
        length = int(re.findall(rb"(?i)content-length: (\d+)", headers)[0])
        while len(content) < length:
            content += yield from self.read(link)
        self.kept[number % len(self.ports)].append((link, time.monotonic()))
        if (status := headers[9:12].decode()) == "200":
            return content
        self.failures[f"{line.partition('?')[0]} {status}"] += 1
        return None

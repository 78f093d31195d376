"""The reconnect storm of company.py: everybody connects in the same moment, and retries as the web client does."""

import heapq
import random
import select
import socket
import time
from dataclasses import dataclass

from company_crowd import Crowd
from rawsocket import frame, handshake, ready_in

from sample.web_client import AUTH

PATIENCE_SECONDS, PAUSES, GIVE_UP_SECONDS = 4.0, [0.1, 0.4, 1, 2, 5, 10], 300


@dataclass
class Attempt:
    number: int
    connection: socket.socket
    deadline: float
    awaited: bytes = b""
    seen: bytes = b""


class Storm:
    """One thread drives all sockets without blocking. Those that get their `ready` go to the crowd."""

    def __init__(self, crowd: Crowd, count: int) -> None:
        self.crowd, self.company = crowd, crowd.company
        self.poll = select.epoll()
        # By descriptor, in the order of their deadlines.
        self.attempts: dict[int, Attempt] = {}
        self.starts = [(0.0, number) for number in range(count)]
        self.failures = [0] * count

    def run(self) -> None:
        end = time.monotonic() + GIVE_UP_SECONDS
        with self.poll:
            while self.starts or self.attempts:
                now = time.monotonic()
                if now > end:
                    raise SystemExit(f"{len(self.starts) + len(self.attempts)} people did not get back in")
                for _ in range(100):
                    if self.starts and self.starts[0][0] <= now:
                        self.begin(heapq.heappop(self.starts)[1])
                for descriptor, _ in self.poll.poll(0.005):
                    self.advance(self.attempts[descriptor])
                while (oldest := next(iter(self.attempts.values()), None)) and oldest.deadline <= now:
                    self.fail(oldest)
        self.crowd.wait_loaded()

    def begin(self, number: int) -> None:
        connection = socket.socket()
        connection.setblocking(False)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.connect_ex(("127.0.0.1", self.company.api_of(number).node.http_port))
        self.attempts[connection.fileno()] = Attempt(number, connection, time.monotonic() + PATIENCE_SECONDS)
        self.poll.register(connection, select.EPOLLOUT)

    def advance(self, attempt: Attempt) -> None:
        connection = attempt.connection
        try:
            if not attempt.awaited:
                connection.sendall(handshake())
                self.poll.modify(connection, select.EPOLLIN)
                attempt.awaited = b"\r\n\r\n"
                return
            if not (data := connection.recv(1 << 16)):
                return self.fail(attempt)
            attempt.seen += data
            if attempt.awaited != b'"ready"':
                if attempt.awaited not in attempt.seen:
                    return
                token = self.company.token_of(attempt.number)
                connection.sendall(frame({"type": "auth", "token": token, **AUTH}))
                attempt.awaited, attempt.seen = b'"ready"', b""
                return
        except OSError:
            return self.fail(attempt)
        if not (ready := ready_in(attempt.seen)):
            return
        if ready["type"] != "ready":
            return self.fail(attempt)
        self.forget(attempt)
        self.crowd.adopt(attempt.number, connection, ready)

    def fail(self, attempt: Attempt) -> None:
        self.forget(attempt)
        attempt.connection.close()
        pause = PAUSES[min(self.failures[attempt.number], len(PAUSES) - 1)] * random.uniform(0.75, 1.25)
        self.failures[attempt.number] += 1
        heapq.heappush(self.starts, (time.monotonic() + pause, attempt.number))

    def forget(self, attempt: Attempt) -> None:
        self.poll.unregister(attempt.connection)
        del self.attempts[attempt.connection.fileno()]

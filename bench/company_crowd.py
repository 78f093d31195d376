"""The connected people of company.py. They send what the web client sends, and count what they receive."""

import random
import select
import socket
import threading
import time
from collections import Counter

from company_data import Company, in_parallel
from rawsocket import dial, frame

HEARTBEAT_SECONDS, NODE_HEARTBEAT_SECONDS, WATCHED = 25, 30, 30
AUTH = {"summarize_members_above": 200}
PONG = b"\x8a\x80" + bytes(4)
# Frames are not parsed. A mark that two reads split is missed, which is rare.
MARKS = {"errors": b'"type":"error"', "messages": b'"type":"message.created"', "member frames": b'"type":"member'}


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
        self.start()

    def connect(self, number: int) -> None:
        self.adopt(number, dial(self.company.api(number).node.http_port, self.company.token(number), **AUTH))

    def adopt(self, number: int, connection: socket.socket) -> None:
        """Takes a socket that has got its `ready`."""
        connection.settimeout(None)
        self.sockets[number] = self.by_descriptor[connection.fileno()] = connection
        self.poll.register(connection, select.EPOLLIN)
        users = self.company.records.user_ids
        watched = [users[number], *random.Random(number).sample(users, min(WATCHED, len(users)))]
        self.send(number, "presence.watch", user_ids=list(dict.fromkeys(watched)), profiles=True)

    def connect_all(self, count: int) -> None:
        in_parallel(self.connect, range(count))

    def send(self, number: int, kind: str, **fields: object) -> None:
        self.sockets[number].sendall(frame({"type": kind, "ref": 1, **fields}))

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
        for connection in self.sockets.values():
            connection.close()
        self.poll.close()


class Bystanders:
    """While the context is open, people post in small channels, 20 times a second. `slowest` is in seconds.

    Their channels lie on different shards and they use all nodes, so that a stall anywhere shows."""

    COUNT = 10

    def __init__(self, company: Company) -> None:
        self.company = company
        self.slowest = 0.0
        self.stopped = threading.Event()
        self.threads = [threading.Thread(target=self.post, args=(number,)) for number in range(self.COUNT)]

    def post(self, number: int) -> None:
        teams = list(self.company.records.teams.items())[number :: self.COUNT]
        self.stopped.wait(number / 20)
        while not self.stopped.is_set():
            channel, members = random.choice(teams)
            author = next((member for member in members if member % 3 == number % 3), members[0])
            began = time.monotonic()
            self.company.call(author, "POST", "/v1/messages", {"channel_id": channel, "text": "Still here"})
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

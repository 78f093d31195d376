"""A receiver of webhooks that is faster than the nodes: one event loop in a process of its own, on loopback."""
import asyncio
import multiprocessing
import re
import socket
import time
from collections import namedtuple

# `at` is in seconds since 1970; `headers` has lower-case names; `held` counts the silent requests that were open then.
Post = namedtuple("Post", "at path headers body held")


class Receiver:
    """One port, as a service that many webhooks post to. An address begins with the way to answer:

    live      200 at once
    closing   200, and the connection ends without a word about it
    slow      200 after nine seconds
    failing   500
    silent    nothing, ever
    closed    another port: nobody listens, and nobody else can have it

    A context manager: leaving it ends the process.
    """
    SLOW_SECONDS = 9

    def __enter__(self):
        context = multiprocessing.get_context("spawn")
        self._pipe, theirs = context.Pipe()
        self._process = context.Process(target=_serve, args=(theirs,), daemon=True)
        self._process.start()
        theirs.close()
        self._closed = socket.socket()
        self._closed.bind(("127.0.0.1", 0))
        self._port, self._closed_port = self._pipe.recv(), self._closed.getsockname()[1]
        return self

    def __exit__(self, *_):
        self._pipe.close()
        self._process.join(5)
        if self._process.is_alive():
            self._process.kill()
        self._closed.close()

    @property
    def allowed(self):
        """For `--webhook-allow`."""
        return f"127.0.0.1:{self._port},127.0.0.1:{self._closed_port}"

    def url(self, kind, path):
        return f"http://127.0.0.1:{self._closed_port if kind == 'closed' else self._port}/{kind}/{path}"

    def take(self):
        """The posts that came since the last call, in their order."""
        self._pipe.send(None)
        return [_post(*arrival) for arrival in self._pipe.recv()]


def _post(at, head, body, held):
    request, *lines = head.decode().split("\r\n")
    path = request.split(" ")[1].split("/", 2)[2]
    headers = {name.lower(): value for name, value in (line.split(": ", 1) for line in lines)}
    return Post(at, path, headers, body, held)


class _Connection(asyncio.BufferedProtocol):
    """Does as little as it can while posts arrive: it shares its cores with the nodes."""
    INPUT = memoryview(bytearray(1 << 16))
    LENGTH = re.compile(rb"\r\ncontent-length: (\d+)", re.I)

    def __init__(self, posts, held):
        self.posts, self.held = posts, held
        self.buffer = b""

    def connection_made(self, transport):
        self.transport = transport

    def connection_lost(self, _):
        self.held.discard(self)

    def get_buffer(self, _):
        return self.INPUT

    def buffer_updated(self, count):
        self.buffer += self.INPUT[:count]
        while (end := self.buffer.find(b"\r\n\r\n")) >= 0:
            length = end + 4 + int(self.LENGTH.search(self.buffer, 0, end)[1])
            if len(self.buffer) < length:
                return
            self.posts.append((time.time(), self.buffer[:end], self.buffer[end + 4:length], len(self.held)))
            kind = self.buffer.split(b"/", 2)[1].decode()
            self.buffer = self.buffer[length:]
            self.answer(kind)

    def answer(self, kind):
        if kind == "failing":
            self.transport.write(b"HTTP/1.1 500 Internal Server Error\r\ncontent-length: 0\r\n\r\n")
        elif kind == "slow":
            asyncio.get_running_loop().call_later(Receiver.SLOW_SECONDS, self.accept)
        elif kind == "silent":
            self.held.add(self)
        else:
            self.accept()
            if kind == "closing":
                self.transport.close()

    def accept(self):
        self.transport.write(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n")


def _serve(pipe):
    asyncio.run(_run(pipe))


async def _run(pipe):
    loop, posts, held, ended = asyncio.get_running_loop(), [], set(), asyncio.Event()

    def asked():
        try:
            pipe.recv()
        except EOFError:
            ended.set()
            return loop.remove_reader(pipe.fileno())
        pipe.send(posts)
        posts.clear()

    server = await loop.create_server(lambda: _Connection(posts, held), "127.0.0.1", 0, backlog=1024)
    pipe.send(server.sockets[0].getsockname()[1])
    loop.add_reader(pipe.fileno(), asked)
    await ended.wait()

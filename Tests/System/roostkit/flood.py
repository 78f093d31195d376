"""More reads than a node can serve. They arrive on time, however many earlier ones are still waiting."""

import asyncio
import json
import os
import re
import resource
import time
from collections import Counter
from collections.abc import Sequence

from roostkit.nodes import Node


def keep_to_one_core(node: Node) -> None:
    """Starts the node on one core, which it then takes for the whole machine."""
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(cores)})
    try:
        node.start()
    finally:
        os.sched_setaffinity(0, cores)
    node.wait_ready()


class Flood:
    """`outcomes` counts `ok`, `disconnected` and the codes of refusals."""

    def __init__(self, node: Node, path: str, tokens: Sequence[str]) -> None:
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        self.port, self.path, self.tokens = node.http_port, path, tokens
        self.outcomes: Counter[str] = Counter()
        # Browsers and proxies keep their connections too.
        self._idle: list[tuple[asyncio.StreamReader, asyncio.StreamWriter]] = []

    def _close(self) -> None:
        while self._idle:
            self._idle.pop()[1].close()

    async def _get(self, number: int) -> None:
        reader, writer = self._idle.pop() if self._idle else await asyncio.open_connection("127.0.0.1", self.port)
        token = self.tokens[number % len(self.tokens)]
        writer.write(f"GET {self.path} HTTP/1.1\r\nHost: roost\r\nAuthorization: Bearer {token}\r\n\r\n".encode())
        head = (await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), 300)).decode().lower()
        body = await reader.readexactly(int(re.findall(r"content-length: (\d+)", head)[0]))
        self._idle.append((reader, writer))
        is_served = head.startswith("http/1.1 200")
        assert is_served or "retry-after: " in head, head
        self.outcomes["ok" if is_served else json.loads(body)["code"]] += 1

    def capacity(self, requests: int) -> float:
        """Reads a second, with eight at a time."""

        async def serve_all() -> None:
            for first in range(0, requests, 8):
                await asyncio.gather(*map(self._get, range(first, min(first + 8, requests))))
            self._close()

        began = time.monotonic()
        asyncio.run(serve_all())
        self.outcomes.clear()
        return requests / (time.monotonic() - began)

    def offer(self, rate: float, seconds: float) -> None:
        """Returns when all have their response."""

        async def get_on_time(number: int) -> None:
            await asyncio.sleep(number / rate)
            try:
                await self._get(number)
            except (ConnectionError, asyncio.IncompleteReadError):
                self.outcomes["disconnected"] += 1

        async def offer_all() -> None:
            await asyncio.gather(*map(get_on_time, range(int(rate * seconds))))
            self._close()

        asyncio.run(offer_all())

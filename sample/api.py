"""A REST client for a cluster. It repeats a request where the API allows that, on the next node."""

import http.client
import json
import socket
import threading
import time
import uuid
from collections.abc import Callable, Sequence
from typing import Any
from urllib.parse import urlsplit

TIMEOUT_SECONDS = 20


class SampleError(Exception):
    """`code` is the API's error code, if a node refused a request."""

    def __init__(self, message: str, code: str | None = None) -> None:
        super().__init__(message)
        self.code = code


def _address(url: str) -> tuple[str, int]:
    try:
        parts = urlsplit(url)
        if parts.scheme in ("http", "https") and parts.hostname and not any(map(str.isspace, url)):
            return parts.hostname.encode("idna").decode(), parts.port or (443 if parts.scheme == "https" else 80)
        cause = ""
    except ValueError as error:
        cause = f" ({error})"
    raise SampleError(f"{url!r} is not a node's URL, such as http://127.0.0.1:8080{cause}")


def require_listener(urls: Sequence[str]) -> None:
    """Fails at once if no node accepts a connection. A request would be repeated in silence."""
    problems = []
    for url, address in [(url, _address(url)) for url in urls]:
        try:
            socket.create_connection(address, TIMEOUT_SECONDS).close()
            return
        except OSError as error:
            problems.append(f"{url} ({error.strerror or error})")
    raise SampleError(f"cannot connect to {', '.join(problems)}. Is the cluster running?")


class Api:
    """Each thread keeps its own connections. A request is repeated for `patience` seconds."""

    def __init__(self, urls: Sequence[str], patience: float = 120) -> None:
        for url in urls:
            _address(url)
        self.urls, self.patience = [url.rstrip("/") for url in urls], patience
        self._local = threading.local()
        self._failed_at: dict[str, float] = {}

    def call(
        self, method: str, path: str, body: object = None, token: Callable[[], str] | None = None, node: int = 0
    ) -> Any:
        """Returns the response's JSON. `body` is sent as JSON unless it is bytes. `node` is the one to try first."""
        headers = {"Content-Type": "application/json"}
        # Sign-ins take no key. Imports are repeatable without one, and a key would store each response.
        if method == "POST" and not path.startswith(("/auth/", "/v1/admin/import/")):
            headers["Idempotency-Key"] = uuid.uuid4().hex
        payload = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        return self._repeat(method, path, payload, headers, token, node)

    def upload(self, url: str, content: bytes) -> None:
        """The URL's signature covers its host, but any node takes the bytes."""
        target = urlsplit(url)
        self._repeat("PUT", f"{target.path}?{target.query}", content, {"Host": target.netloc}, None, 0)

    def pick(self, node: int) -> str:
        """That node's URL, or the next one that has not failed lately."""
        urls = [self.urls[(node + step) % len(self.urls)] for step in range(len(self.urls))]
        recent = time.monotonic() - 2 * TIMEOUT_SECONDS
        return min(urls, key=lambda url: max(self._failed_at.get(url, recent), recent))

    def avoid(self, url: str) -> None:
        self._failed_at[url] = time.monotonic()

    def _repeat(
        self,
        method: str,
        path: str,
        payload: bytes | None,
        headers: dict[str, str],
        token: Callable[[], str] | None,
        node: int,
    ) -> Any:
        deadline, pause = time.monotonic() + self.patience, 0.02
        while True:
            url = self.pick(node)
            if token:
                headers["Authorization"] = f"Bearer {token()}"
            connection = self._connection(url)
            was_open, retry_after = connection.sock is not None, 0
            try:
                connection.request(method, path, payload, headers)
                response = connection.getresponse()
                content = response.read()
            except (OSError, http.client.HTTPException) as error:
                connection.close()
                problem = f"{url}: {error}"
                # A node closes idle connections, which is no failure.
                if not was_open or isinstance(error, TimeoutError):
                    self.avoid(url)
            else:
                result = json.loads(content) if "json" in response.headers.get("Content-Type", "") else None
                if response.status < 300:
                    return result
                detail = result.get("detail") if isinstance(result, dict) else None
                problem = f"{response.status} {detail or response.reason}"
                if response.status not in (429, 502, 503, 504):
                    raise SampleError(f"{method} {path}: {problem}", result and result.get("code"))
                if response.status == 429:
                    retry_after = int(response.headers.get("Retry-After", 0))
                else:
                    self.avoid(url)
            if time.monotonic() > deadline:
                raise SampleError(f"{method} {path} still fails after {self.patience:g} s: {problem}")
            time.sleep(max(pause, min(retry_after, deadline - time.monotonic())))
            pause = min(2 * pause, 1)

    def _connection(self, url: str) -> http.client.HTTPConnection:
        connections: dict[str, http.client.HTTPConnection] = self._local.__dict__
        if url not in connections:
            kind = http.client.HTTPSConnection if url.startswith("https:") else http.client.HTTPConnection
            connections[url] = kind(urlsplit(url).netloc, timeout=TIMEOUT_SECONDS)
        return connections[url]

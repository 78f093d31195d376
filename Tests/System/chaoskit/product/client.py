"""A REST client that retries as docs/api/README.md says, sometimes gives up, and records every attempt."""

import asyncio
import random
import time
import uuid
from dataclasses import dataclass, field
from typing import Any

import httpx

from roostkit.nodes import Node
from roostkit.rest import PASSWORD

from .record import ACKNOWLEDGED, JSON, REFUSED, RETRIED, UNKNOWN, Attempt, Operation

# Longer than a node takes to find another route and send a command again.
TIMEOUT_SECONDS = 8
IMPATIENT_TIMEOUT_SECONDS = 2
RETRY_SECONDS = 15
GIVE_UP_SHARE = 0.15
# An access token expires after 15 minutes.
TOKEN_SECONDS = 480


class Unsettled(Exception):
    """A read failed that will succeed once the cluster has recovered."""


@dataclass(eq=False)
class Session:
    grant: JSON
    label: str = field(default_factory=lambda: uuid.uuid4().hex[:8])
    since: float = field(default_factory=time.monotonic)
    # Stored before a refresh is sent, and kept until one succeeds.
    refresh_key: str | None = None
    # A scenario will end it, so nothing renews it.
    is_ending: bool = False
    lock: asyncio.Lock = field(default_factory=asyncio.Lock)

    @property
    def id(self) -> str:
        return self.grant["user"]["id"]

    @property
    def name(self) -> str:
        return self.grant["user"]["username"]

    @property
    def token(self) -> str:
        return self.grant["access_token"]


@dataclass
class Request:
    session: Session | None
    method: str
    # A path, or a signed URL of one node.
    path: str
    body: JSON | bytes | None
    key: str


def outcome_of(response: httpx.Response) -> tuple[str, str | None]:
    if response.is_success:
        return ACKNOWLEDGED, None
    if response.headers.get("content-type", "").startswith("application/problem+json"):
        code = response.json()["code"]
        return UNKNOWN if code == "outcome_unknown" else REFUSED, code
    # The errors of incoming webhooks and of S3 do not say whether something was applied.
    return UNKNOWN if response.status_code in (503, 507) else REFUSED, f"http_{response.status_code}"


class Client:
    def __init__(self, nodes: list[Node], generator: random.Random) -> None:
        self.nodes, self.generator = nodes, generator
        self.operations: list[Operation] = []
        # Creations that were given up, and that can be repeated later.
        self.abandoned: list[tuple[Operation, Request]] = []
        self.may_give_up = False
        self.http = httpx.AsyncClient(verify=False, trust_env=False, limits=httpx.Limits(max_connections=None))

    async def call(
        self,
        kind: str,
        session: Session | None,
        request: str,
        body: JSON | bytes | None = None,
        *,
        via: Node | None = None,
        once: bool = False,
        key: str | None = None,
        timeout: float | None = None,
        **meaning: Any,
    ) -> Operation:
        """`request` is a method and a path. The first attempt goes through `via`. `meaning` is for `Operation`."""
        operation = Operation(kind, request.partition("?X-Amz")[0], **meaning)
        if session:
            operation.user, operation.session = session.id, session.label
            if time.monotonic() - session.since > TOKEN_SECONDS and not session.is_ending:
                await self.refresh(session)
        self.operations.append(operation)
        sent = Request(session, *request.split(" "), body, key or uuid.uuid4().hex)
        gives_up = self.may_give_up and via is None and self.generator.random() < GIVE_UP_SHARE
        timeout = timeout or (IMPATIENT_TIMEOUT_SECONDS if gives_up else TIMEOUT_SECONDS)
        await self.send(operation, sent, via, timeout, 0 if once or gives_up else RETRY_SECONDS)
        if operation.creates and not operation.ok and self._is_worth_a_retry(operation):
            self.abandoned.append((operation, sent))
        return operation

    async def send(
        self, operation: Operation, request: Request, via: Node | None, timeout: float, retry_seconds: float
    ) -> None:
        deadline = time.monotonic() + retry_seconds
        node, session = via or self.generator.choice(self.nodes), request.session
        while True:
            token = session and session.token
            await self._attempt(operation, request, node, timeout)
            if session and not session.is_ending and operation.code in ("invalid_token", "session_ended"):
                await self.refresh(session, unless_after=token)
            if not self._is_worth_a_retry(operation) or time.monotonic() >= deadline:
                return
            await asyncio.sleep(self.generator.uniform(0.1, 1))
            node = self.generator.choice(self.nodes)

    @staticmethod
    def _is_worth_a_retry(operation: Operation) -> bool:
        last = operation.attempts[-1]
        return last.outcome == UNKNOWN or last.code in RETRIED or last.code == "invalid_token"

    async def _attempt(self, operation: Operation, request: Request, node: Node, timeout: float) -> None:
        headers = {"Authorization": f"Bearer {request.session.token}"} if request.session else {}
        if request.method == "POST":
            headers["Idempotency-Key"] = request.key
        url = node.http + request.path if request.path.startswith("/") else request.path
        content = {"content" if isinstance(request.body, bytes) else "json": request.body}
        begin = time.monotonic()
        try:
            response = await self.http.request(request.method, url, headers=headers, timeout=timeout, **content)
        except (httpx.ConnectError, httpx.ConnectTimeout):
            outcome, code = REFUSED, "unreachable"
        except httpx.TransportError as error:
            outcome, code = UNKNOWN, type(error).__name__
        else:
            outcome, code = outcome_of(response)
            if response.is_success and response.headers.get("content-type", "").startswith("application/json"):
                operation.response = response.json()
        operation.attempts.append(Attempt(node.name, begin, time.monotonic(), outcome, code))

    async def refresh(self, session: Session, unless_after: str | None = None, via: Node | None = None) -> None:
        """`unless_after` is a token that failed. Nothing is sent if another request has replaced it already."""
        async with session.lock:
            if unless_after not in (None, session.token):
                return
            session.refresh_key = session.refresh_key or uuid.uuid4().hex
            body = {"refresh_token": session.grant["refresh_token"]}
            # A chosen node hangs. The retry must be done long before that node continues.
            timeout = IMPATIENT_TIMEOUT_SECONDS if via else None
            request, key = "POST /auth/refresh", session.refresh_key
            renewal = await self.call("refresh", None, request, body, via=via, key=key, timeout=timeout)
            if renewal.code in ("invalid_refresh_token", "session_ended"):
                # The judge reports that. A new session lets the run go on.
                body = {"username": session.name, "password": PASSWORD}
                renewal = await self.call("sign in", None, "POST /auth/login", body)
            if renewal.ok:
                session.grant, session.since, session.refresh_key = renewal.response, time.monotonic(), None

    async def read(self, session: Session | None, node: Node, path: str, **query: Any) -> httpx.Response | None:
        """One read that is not recorded. None stands for 404."""
        headers = {"Authorization": f"Bearer {session.token}"} if session else {}
        try:
            response = await self.http.get(
                node.http + path, params=query, headers=headers, timeout=TIMEOUT_SECONDS, follow_redirects=True
            )
        except httpx.TransportError as error:
            raise Unsettled(f"GET {path} at {node.name}: {error!r}") from error
        if response.status_code not in (200, 404):
            raise Unsettled(f"GET {path} at {node.name}: {response.status_code} {response.text[:200]}")
        return response if response.is_success else None

    async def items(self, session: Session, node: Node, path: str, **query: Any) -> list[JSON]:
        """All pages of a list."""
        items: list[JSON] = []
        while response := await self.read(session, node, path, **query):
            page = response.json()
            items += page["items"]
            if not page.get("next_cursor"):
                return items
            query["cursor"] = page["next_cursor"]
        raise Unsettled(f"GET {path} at {node.name}: 404")

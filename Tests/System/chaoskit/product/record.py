"""What a run did and saw, as plain data. Times are seconds of the monotonic clock, as in the journal of faults.

State is a set of registers, such as `message/WORD` or `member/CHANNEL/USER`. Each begins as None.
"""

import math
from dataclasses import dataclass, field
from typing import Any

JSON = dict[str, Any]
ACKNOWLEDGED, REFUSED, UNKNOWN = "acknowledged", "refused", "unknown"
# Refusals that tell the client to try again. "unreachable" is a connection that never opened.
RETRIED = {"unreachable", "unavailable", "overloaded", "not_ready", "rate_limited", "disk_full", "search_behind"}
# A node with a wrong clock misjudges when tokens and signed URLs expire.
EXPIRED = {"invalid_token", "http_403"}


@dataclass
class Attempt:
    node: str
    begin: float
    end: float
    outcome: str
    code: str | None = None


@dataclass
class Operation:
    """One request with all its attempts, and what it means."""

    kind: str
    request: str = ""
    user: str | None = None
    session: str | None = None
    attempts: list[Attempt] = field(default_factory=list)
    response: JSON = field(default_factory=dict)
    writes: JSON = field(default_factory=dict)
    # The values that its response showed.
    reads: JSON = field(default_factory=dict)
    # The refusals that the scenario may have caused.
    may: tuple[str, ...] = ()
    # It creates something under an idempotency key, so all attempts together take effect once.
    creates: bool = False
    # It deletes something, and no write brings that back.
    deletes: bool = False
    # It was repeated after the last fault, when nothing may stop it.
    must_succeed: bool = False
    ends_session: str | None = None
    deactivates: str | None = None
    redacts: bool = False
    # When its timer fires.
    due: float | None = None

    @property
    def acknowledgement(self) -> Attempt | None:
        return next((attempt for attempt in self.attempts if attempt.outcome == ACKNOWLEDGED), None)

    @property
    def ok(self) -> bool:
        return self.acknowledgement is not None

    @property
    def is_certain(self) -> bool:
        return all(attempt.outcome != UNKNOWN for attempt in self.attempts)

    @property
    def code(self) -> str | None:
        return self.attempts[-1].code

    def __str__(self) -> str:
        tries = ", ".join(f"{each.node} {each.code or each.outcome} at {each.end:.2f}" for each in self.attempts[-4:])
        return f"{self.kind} ({self.request}: {tries})"


@dataclass
class Disturbance:
    """A fault at one node. `effect` is that of its class."""

    effect: str
    node: str
    begin: float
    end: float


@dataclass
class Connection:
    """One socket, from `ready` until it closed."""

    user: str
    node: str
    begin: float
    end: float = math.inf
    # By channel: the time and the `seq` of each step forward.
    arrivals: dict[str, list[tuple[float, int]]] = field(default_factory=dict)
    disorder: list[str] = field(default_factory=list)
    # What its client knows, and at the end of the run what a new socket knows.
    view: JSON = field(default_factory=dict)
    fresh: JSON | None = None


@dataclass
class Message:
    id: str
    seq: int
    user: str
    # None once it is deleted.
    text: str | None
    thread: str | None = None
    reply_count: int = 0
    mentions: list[str] = field(default_factory=list)


@dataclass
class Channel:
    name: str
    type: str
    members: list[str]
    member_count: int
    messages: list[Message]


@dataclass
class Snapshot:
    """What one node answers after the last fault."""

    node: str
    values: JSON = field(default_factory=dict)
    channels: dict[str, Channel] = field(default_factory=dict)
    # By user and channel: `read_seq`, `unread` and `mentions`.
    sidebars: dict[str, dict[str, JSON]] = field(default_factory=dict)
    # By user: the message of each notification.
    inboxes: dict[str, list[str]] = field(default_factory=dict)
    # By user: the hits for a word that every message has.
    searches: dict[str, list[str]] = field(default_factory=dict)


@dataclass
class Record:
    operations: list[Operation] = field(default_factory=list)
    disturbances: list[Disturbance] = field(default_factory=list)
    connections: list[Connection] = field(default_factory=list)
    snapshots: list[Snapshot] = field(default_factory=list)
    # By channel that has an outgoing webhook: the ids of the messages that the receiver got.
    deliveries: dict[str, list[str]] = field(default_factory=dict)
    # Names that nothing has, and that cannot be taken.
    reserved: list[str] = field(default_factory=list)

"""Which values a register may show, given the writes to it."""

import math
from collections import defaultdict
from dataclasses import dataclass
from typing import Any

from .record import ACKNOWLEDGED, REFUSED, Operation


@dataclass(frozen=True)
class Write:
    """It took effect between `begin` and `end`. Without an end it may do so at any later time, or never."""

    value: Any
    begin: float
    end: float = math.inf
    is_last: bool = False


def writes_of(operation: Operation, value: Any) -> list[Write]:
    attempts = [attempt for attempt in operation.attempts if attempt.outcome != REFUSED]
    writes = [
        Write(value, each.begin, each.end if each.outcome == ACKNOWLEDGED else math.inf, operation.deletes)
        for each in attempts
    ]
    if operation.creates and writes:
        return [Write(value, writes[0].begin, min(write.end for write in writes))]
    return writes


def registers(operations: list[Operation]) -> dict[str, list[Write]]:
    found: dict[str, list[Write]] = defaultdict(list)
    for operation in operations:
        for key, value in operation.writes.items():
            found[key] += writes_of(operation, value)
    for ending in (operation for operation in operations if operation.deactivates):
        # These may vanish in the background. The rules of rights say when they must.
        for own in operations:
            if own.user == ending.deactivates and (ending.redacts or own.due is not None):
                for key in own.writes:
                    found[key] += [Write(None, write.begin) for write in writes_of(ending, None)]
    return found


def possible(writes: list[Write], begin: float = math.inf, end: float = math.inf) -> list[Any]:
    """The values that a read between `begin` and `end` may show. By default it is after everything."""
    done = [write for write in writes if write.end < begin]
    if last := [write.value for write in done if write.is_last]:
        return last
    newest = max((write.begin for write in done), default=-math.inf)
    values = [write.value for write in writes if write.begin <= end and write.end >= newest]
    return values if done else [None, *values]

"""The history of a channel, as a stream in order of time. It holds only the open conversations."""

import bisect
import functools
import heapq
import itertools
from collections.abc import Iterator
from dataclasses import dataclass, field

from sample import scripts
from sample.people import ADMIN, DEACTIVATED
from sample.plan import Channel, Plan
from sample.writing import Message, Writer

HOUR = 3_600_000
# Moments are shares of all working time, from 0 to 1. By this one, Marta has left and the old project is over.
DEPARTURE = 0.4
WORKING_MINUTES_A_DAY = 480


@dataclass(slots=True)
class Entry:
    """A message with its position: `at` in milliseconds, and `n` among the messages of that millisecond."""

    message: Message
    root: "Entry | None"
    at: int = 0
    n: int = 0
    # Replies that are posted after the import.
    new_replies: list[Message] = field(default_factory=list)


class Calendar:
    """Maps moments to times, so that nights and weekends (in UTC) are quiet."""

    def __init__(self, days: int, end: float) -> None:
        # The margin allows for a server whose clock is a little behind.
        self.end = int(end * 1000) - 60_000
        self.start = self.end - days * 24 * HOUR
        self.sums = [0.0, *itertools.accumulate(map(self._weight, range(self.start, self.end, HOUR)))]

    @staticmethod
    def _weight(at: int) -> float:
        day, hour = divmod((at + HOUR // 2) // HOUR, 24)
        is_weekend = (day + 3) % 7 >= 5
        return (0.1 if is_weekend else 1.0) * (1.0 if 8 <= hour < 18 else 0.02)

    def time(self, moment: float) -> int:
        target = moment * self.sums[-1]
        hour = min(bisect.bisect_right(self.sums, target), len(self.sums) - 1) - 1
        return self.start + int(HOUR * (hour + (target - self.sums[hour]) / (self.sums[hour + 1] - self.sums[hour])))


@functools.lru_cache(maxsize=4)
def calendar(plan: Plan) -> Calendar:
    return Calendar(plan.days, plan.end)


def unread_from(plan: Plan) -> float:
    """The moment at which the administrator left for the weekend, about one working day before the end."""
    return 1 - min(0.2, 1.3 / plan.days)


def new_conversations(plan: Plan, channel: Channel) -> list[list[Message]]:
    """The scenes that are posted after the import."""
    writer = Writer(plan, channel, plan.random(f"monday/{channel.name}"))
    return [writer.scene(script) for when, script in scripts.scenes(channel.name) if when == "monday"]


def history(plan: Plan, channel: Channel) -> Iterator[Entry]:
    random, clock = plan.random(f"times/{channel.name}"), calendar(plan)
    # In a busy channel replies come sooner, which bounds the number of open conversations.
    pause = min(12 / (plan.days * WORKING_MINUTES_A_DAY), 10 / max(channel.messages, 1))
    waiting: list[tuple[float, int, Entry]] = []
    order = itertools.count()
    at, n = 0, 0

    def until(limit: float) -> Iterator[Entry]:
        nonlocal at, n
        while waiting and waiting[0][0] <= limit:
            moment, _, entry = heapq.heappop(waiting)
            time = max(clock.time(moment), at)
            n = n + 1 if time == at else 0
            at = time
            entry.at, entry.n = at, n
            yield entry

    conversations = heapq.merge(_scenes(plan, channel), _everyday(plan, channel), key=lambda each: each[0])
    for moment, messages in conversations:
        yield from until(moment)
        root = Entry(messages[0], None, new_replies=[each for each in messages if each.is_new])
        heapq.heappush(waiting, (moment, next(order), root))
        for message in messages[1 : len(messages) - len(root.new_replies)]:
            moment += min(pause * random.uniform(0.1, 1), (1 - moment) / 4)
            heapq.heappush(waiting, (moment, next(order), Entry(message, None if channel.is_direct else root)))
    yield from until(1)


def _scenes(plan: Plan, channel: Channel) -> list[tuple[float, list[Message]]]:
    """A scene with a time from 0 to 1 is in what the administrator has read. One from 1 to 2 is unread."""
    writer, read = Writer(plan, channel, plan.random(f"scenes/{channel.name}")), unread_from(plan)
    timed = [(float(when), script) for when, script in scripts.scenes(channel.name) if when != "monday"]
    return [
        (when * read if when <= 1 else read + (when - 1) * (1 - read), writer.scene(script))
        for when, script in sorted(timed, key=lambda each: each[0])
    ]


def _everyday(plan: Plan, channel: Channel) -> Iterator[tuple[float, list[Message]]]:
    random = plan.random(f"history/{channel.name}")
    writer, read = Writer(plan, channel, random), unread_from(plan)
    early = [*channel.members, DEACTIVATED] if channel.type == "public" else channel.members
    late = [each for each in channel.members if each != ADMIN]
    end = DEPARTURE if channel.is_archived else 1
    # Stop when the administrator leaves, if only scenes should be unread or if a direct channel would lack a speaker.
    if channel.is_direct or any(moment > read for moment, _ in _scenes(plan, channel)):
        end = read
    written = 0
    while written < channel.messages:
        moment = end * (written + random.random()) / channel.messages
        people = early if moment < DEPARTURE else channel.members if moment < read else late
        messages = writer.conversation(people, channel.messages - written)
        written += len(messages)
        yield moment, messages


def texts(plan: Plan, channel: Channel) -> Iterator[str]:
    """More of what that channel talks about, without end."""
    writer = Writer(plan, channel, plan.random(f"texts/{channel.name}"))
    while True:
        yield from (message.text for message in writer.conversation(channel.members))

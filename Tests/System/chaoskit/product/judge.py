"""The rules of a run. Each is a pure function from the record to lines about what must not be."""

from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any

from roostkit.model import difference

from .record import ACKNOWLEDGED, EXPIRED, REFUSED, RETRIED, Attempt, Disturbance, Record, Snapshot
from .registers import possible, registers

Rule = Callable[[Record], Iterator[str]]

# The manual's second, and the one more that it allows on a busy machine.
ACCESS_SECONDS = 2
# A silent peer counts as disconnected after five seconds. The same time is allowed to find it again.
CATCH_UP_SECONDS = 5
# That silence, an election, and a new subscription.
EVENT_SECONDS = 10


def near(record: Record, begin: float, end: float) -> list[Disturbance]:
    return [each for each in record.disturbances if each.begin <= end and begin <= each.end + CATCH_UP_SECONDS]


def may_be_cut_off(faults: list[Disturbance]) -> bool:
    """Whether a node may have had no way to hear from a shard's majority."""
    down = {fault.node for fault in faults if fault.effect == "down"}
    return len(down) > 1 or any(fault.effect == "cut" for fault in faults)


def clock_was_wrong(record: Record, time: float) -> bool:
    """A token outlives the wrong clock that dated it, so the fault's end does not count."""
    return any(fault.effect == "clock" and fault.begin <= time for fault in record.disturbances)


# Values


def wrong_value(record: Record, key: str, value: Any, allowed: list[Any]) -> str:
    writers = [str(each) for each in record.operations if key in each.writes]
    return f"{key} is {value!r}, but can only be one of {allowed!r}, after {'; '.join(writers[-3:])}"


def final_values(record: Record) -> Iterator[str]:
    """A value comes from a write that was not refused, and that no acknowledged write certainly followed."""
    for key, writes in registers(record.operations).items():
        allowed = possible(writes)
        for snapshot in record.snapshots:
            if snapshot.values.get(key) not in allowed:
                yield f"at {snapshot.node}, {wrong_value(record, key, snapshot.values.get(key), allowed)}"
                break


def read_values(record: Record) -> Iterator[str]:
    """The same holds for what a response showed. Access to a private channel shows a membership."""
    writes = registers(record.operations)
    for operation in record.operations:
        for key, value in operation.reads.items():
            allowed = possible(writes.get(key, []), operation.attempts[0].begin, operation.attempts[-1].end)
            if value not in allowed:
                yield f"for {operation}, {wrong_value(record, key, value, allowed)}"


def refusals(record: Record) -> Iterator[str]:
    """A fault causes only errors that can be retried, and the same request succeeds in the end."""
    for operation in record.operations:
        for attempt in operation.attempts:
            if attempt.outcome != REFUSED or attempt.code in RETRIED or attempt.code in operation.may:
                continue
            if attempt.code not in EXPIRED or not clock_was_wrong(record, attempt.end):
                yield f"{operation} got {attempt.code}"
                break
        else:
            if operation.must_succeed and not operation.ok and operation.code not in operation.may:
                yield f"{operation} still fails after the last fault"


def markers(record: Record) -> Iterator[str]:
    """A read marker never moves back."""
    for operation in record.operations:
        if operation.kind == "mark" and operation.ok:
            channel, seq = operation.response["channel_id"], operation.response["read_seq"]
            for snapshot in record.snapshots:
                if snapshot.sidebars[operation.user].get(channel, {}).get("read_seq", 0) < seq:
                    yield f"at {snapshot.node}, the marker is before {seq} after {operation}"


# Copies


def of_each_node(rule: Callable[[Snapshot], Iterator[str]]) -> Rule:
    def check(record: Record) -> Iterator[str]:
        nodes: dict[str, list[str]] = {}
        for snapshot in record.snapshots:
            for line in rule(snapshot):
                nodes.setdefault(line, []).append(snapshot.node)
        return (f"at {', '.join(names)}, {line}" for line, names in nodes.items())

    check.__name__ = rule.__name__
    return check


def replicas(record: Record) -> Iterator[str]:
    """All nodes agree. The next five rules require each copy to follow from the channels' messages and members."""
    for other in record.snapshots[1:]:
        first = record.snapshots[0]
        for id in sorted({*first.channels, *other.channels}):
            if first.channels.get(id) != other.channels.get(id):
                yield f"{first.node} and {other.node} differ in {id}"


@of_each_node
def sidebars(snapshot: Snapshot) -> Iterator[str]:
    for user, sidebar in snapshot.sidebars.items():
        joined = {id for id, channel in snapshot.channels.items() if user in channel.members}
        if joined != set(sidebar):
            yield f"the sidebar of {user} and the lists of members differ in {sorted(joined ^ set(sidebar))}"


@of_each_node
def counts(snapshot: Snapshot) -> Iterator[str]:
    for id, channel in snapshot.channels.items():
        live = [message for message in channel.messages if message.text is not None]
        if channel.member_count != len(channel.members):
            yield f"{id} counts {channel.member_count} members and lists {len(channel.members)}"
        replies = Counter(message.thread for message in live)
        for message in live:
            if message.reply_count != replies[message.id]:
                yield f"{message.id} counts {message.reply_count} replies and has {replies[message.id]}"
        for user, sidebar in snapshot.sidebars.items():
            if entry := sidebar.get(id):
                unread = [each for each in live if each.seq > entry["read_seq"] and each.user != user]
                unread = [each for each in unread if not each.thread]
                due = len(unread), sum(user in message.mentions for message in unread)
                if (shown := (entry["unread"], entry["mentions"])) != due:
                    yield f"{user} has {shown} unread messages and mentions in {id}, not {due}"


@of_each_node
def inboxes(snapshot: Snapshot) -> Iterator[str]:
    for user, inbox in snapshot.inboxes.items():
        times = Counter(inbox)
        yield from (f"{user} was notified {count} times of {id}" for id, count in times.items() if count > 1)
        for channel in snapshot.channels.values():
            for message in channel.messages if user in channel.members else []:
                is_due = user in message.mentions or channel.type in ("direct", "group")
                if is_due and message.user != user and message.text is not None and not times[message.id]:
                    yield f"{user} was not notified of {message.id}"


@of_each_node
def search(snapshot: Snapshot) -> Iterator[str]:
    for user, hits in snapshot.searches.items():
        visible = [each for each in snapshot.channels.values() if each.type == "public" or user in each.members]
        due = Counter(message.id for channel in visible for message in channel.messages if message.text is not None)
        if (found := Counter(hits)) != due:
            yield f"a search of {user} lacks {sorted(due - found)[:5]} and adds {sorted(found - due)[:5]}"


def webhooks(record: Record) -> Iterator[str]:
    for snapshot in record.snapshots[:1]:
        for id, delivered in record.deliveries.items():
            posted = {message.id for message in snapshot.channels[id].messages}
            # Deleting a message erases its event, also from a webhook's queue.
            live = {message.id for message in snapshot.channels[id].messages if message.text is not None}
            if missing := live - set(delivered):
                yield f"the receiver never got {sorted(missing)[:5]}"
            if invented := set(delivered) - posted:
                yield f"the receiver got {sorted(invented)[:5]}, which the channel lacks"


def names(record: Record) -> Iterator[str]:
    """No two channels have one name, and a name that nothing has can be taken."""
    yield from (f"nothing has the name {name}, but it cannot be taken" for name in record.reserved)
    for snapshot in record.snapshots[:1]:
        holders = Counter(channel.name for channel in snapshot.channels.values() if channel.name)
        yield from (f"{count} channels have the name {name}" for name, count in holders.items() if count > 1)


# Sockets


def open_sockets(record: Record) -> Iterator[str]:
    """A socket that never reconnected equals a fresh one."""
    for connection in record.connections:
        if connection.fresh is not None:
            view, fresh = connection.view, connection.fresh
            # A notification can leave the list without a notice, when its channel does.
            inbox = {id: True for id in view["inbox"] if id in fresh["inbox"]}
            # After `channel.reset` the client reads all but the position again.
            channels = {id: fresh["channels"].get(id, {}) | entry for id, entry in view["channels"].items()}
            for line in difference(view | {"inbox": inbox, "channels": channels}, fresh)[:3]:
                yield f"the socket of {connection.user} at {connection.node} differs from a fresh one: {line}"


def event_order(record: Record) -> Iterator[str]:
    """A socket gets each event once and in order."""
    for connection in record.connections:
        yield from (f"the socket of {connection.user} at {connection.node}: {line}" for line in connection.disorder)


def event_delays(record: Record) -> Iterator[str]:
    """A node that acknowledged a post has reached its leader, so its sockets get the event soon."""
    posts = [each for each in record.operations if each.kind == "post" and each.ok]
    for connection in record.connections:
        for post in posts:
            attempt, message = post.acknowledgement, post.response
            arrivals, deadline = connection.arrivals.get(message["channel_id"]), attempt.end + EVENT_SECONDS
            if attempt.node != connection.node or not arrivals or arrivals[0][0] > attempt.begin:
                continue
            if connection.end < deadline or any(time <= deadline and seq >= message["seq"] for time, seq in arrivals):
                continue
            faults = near(record, attempt.end, deadline)
            if not may_be_cut_off(faults) and all(fault.node != attempt.node for fault in faults):
                yield f"the socket of {connection.user} at {connection.node} waited over {EVENT_SECONDS} s for {post}"
                break


# Rights


def could_not_know(record: Record, ending: Attempt, attempt: Attempt) -> bool:
    faults = near(record, attempt.begin, attempt.end)
    was_harmed = any(fault.node == attempt.node and fault.begin > ending.begin for fault in faults)
    return may_be_cut_off(faults) and (attempt.node != ending.node or was_harmed)


def access(record: Record) -> Iterator[str]:
    """No request of a session succeeds after its end was acknowledged, except at a node that cannot know."""
    endings = {each.ends_session: each for each in record.operations if each.ends_session and each.ok}
    for operation in record.operations:
        if ending := endings.get(operation.session):
            ended = ending.acknowledgement
            for attempt in operation.attempts:
                is_late = attempt.outcome == ACKNOWLEDGED and attempt.begin > ended.end + ACCESS_SECONDS
                if is_late and not could_not_know(record, ended, attempt):
                    yield f"{operation} succeeded after {ending}"


def leftovers(record: Record) -> Iterator[str]:
    """A redaction leaves no message, and a deactivated author's scheduled message is not posted."""
    for ending in (each for each in record.operations if each.deactivates and each.ok):
        for snapshot in record.snapshots[:1]:
            messages = [message for channel in snapshot.channels.values() for message in channel.messages]
            left = [each.id for each in messages if each.user == ending.deactivates and each.text is not None]
            if ending.redacts and left:
                yield f"{len(left)} messages, such as {left[0]}, are left after {ending}"
            # The rights that count are those at the time of posting.
            if any(each.kind == "reactivate" and each.writes.keys() & ending.writes for each in record.operations):
                continue
            for timer in record.operations:
                if timer.user != ending.deactivates or timer.due is None or clock_was_wrong(record, timer.due):
                    continue
                is_posted = any(snapshot.values.get(key) for key in timer.writes)
                if is_posted and ending.acknowledgement.end + ACCESS_SECONDS < timer.due:
                    yield f"{timer} was posted after {ending}"


HISTORY_RULES: list[Rule] = [read_values, refusals, event_order, event_delays, access]
# What these find may still go away, because copies follow their sources a moment later.
STATE_RULES: list[Rule] = [
    final_values,
    markers,
    replicas,
    sidebars,
    counts,
    inboxes,
    search,
    webhooks,
    names,
    open_sockets,
    leftovers,
]
RULES = HISTORY_RULES + STATE_RULES


def judge(record: Record, rules: list[Rule] = RULES) -> dict[str, list[str]]:
    """The violations, by the name of their rule."""
    return {rule.__name__: lines for rule in rules if (lines := list(rule(record)))}

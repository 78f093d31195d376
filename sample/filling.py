"""Fills an empty cluster. The history goes through the import routes, which accept old times."""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from typing import Any, TypeVar

from sample import monday
from sample.api import Api, SampleError
from sample.history import DEPARTURE, Entry, calendar, history, unread_from
from sample.people import ADMIN, BOT, DEACTIVATED, WEBHOOK, Person
from sample.plan import COMPANY, GROUPS, Channel, Plan
from sample.workspace import PASSWORD, Workspace

USERS_A_BATCH, MEMBERS_A_BATCH, MESSAGES_A_BATCH, BYTES_A_BATCH = 500, 1000, 1000, 900_000
THREADS = 4
PASSWORDS = 50
HALF_FILLED = "The workspace is half filled. Erase the cluster's data (scripts/cluster wipe) before you fill it again."
# The web client first opens a person's oldest channel. These are older than the others, by so many milliseconds.
HEAD_START = {"engineering": 120_000, "general": 60_000}

Item = TypeVar("Item")


def fill(urls: Sequence[str], plan: Plan, passwords: int = PASSWORDS, patience: float = 120) -> Workspace:
    """The first `passwords` people can sign in with PASSWORD at once. `Workspace.token` serves all others."""
    workspace = Workspace(Api(urls, patience), plan)
    if not _is_empty(workspace):
        raise SampleError("the cluster already has people, and the sample needs an empty one")
    _register_admin(workspace)
    try:
        _populate(workspace, passwords)
    except SampleError as error:
        raise SampleError(f"{error}\n{HALF_FILLED}", error.code) from error
    return workspace


def _populate(workspace: Workspace, passwords: int) -> None:
    plan = workspace.plan
    _import_people(workspace)
    roots: list[tuple[Channel, Entry]] = []
    by_size = sorted(plan.all_channels, key=lambda channel: -channel.messages)
    _in_parallel(lambda channel: roots.extend(_import_channel(workspace, channel)), by_size)
    _in_parallel(workspace.give_password, [name for name in list(plan.roster)[:passwords] if name != DEACTIVATED])
    settings = {"name": COMPANY, "default_channels": [workspace.channel_ids["general"]]}
    workspace.call(ADMIN, "PUT", "/v1/admin/settings", settings)
    for handle, (name, members) in GROUPS.items():
        group = {"handle": handle, "name": name, "user_ids": [workspace.user_ids[each] for each in members]}
        workspace.call(ADMIN, "POST", "/v1/groups", group)
    monday.begin(workspace, roots)


def attach(urls: Sequence[str], plan: Plan, patience: float = 120) -> Workspace:
    """Finds the ids of a workspace that was filled with the same plan. It changes nothing."""
    workspace = Workspace(Api(urls, patience), plan)
    if _is_empty(workspace):
        raise SampleError("the cluster is empty. Fill it first: python3 -m sample fill URL")
    try:
        workspace.user_ids[ADMIN] = workspace.call(ADMIN, "GET", "/v1/users/me")["id"]
    except SampleError as error:
        raise SampleError(f"cannot sign in as {ADMIN}. Is this the sample workspace? {error}", error.code) from error
    _import_people(workspace, dry_run=True)
    for channel in plan.all_channels:
        _create_channel(workspace, channel, dry_run=True)
    return workspace


def _in_parallel(work: Callable[[Item], None], items: Iterable[Item]) -> None:
    pool = ThreadPoolExecutor(THREADS)
    try:
        list(pool.map(work, items))
    finally:
        pool.shutdown(cancel_futures=True)


def _batches(items: Sequence[Item], size: int) -> Iterator[Sequence[Item]]:
    return (items[first : first + size] for first in range(0, len(items), size))


def _send(workspace: Workspace, path: str, body: object) -> Any:
    return workspace.call(ADMIN, "POST", f"/v1/admin/import{path}", body)


def _is_empty(workspace: Workspace) -> bool:
    options = workspace.api.call("GET", "/auth/options")
    if not isinstance(options, dict) or "first_account" not in options:
        raise SampleError(f"{workspace.api.pick(0)} does not respond as a Roost node")
    return bool(options["first_account"])


def _register_admin(workspace: Workspace) -> None:
    admin = workspace.plan.roster[ADMIN]
    fields = {"username": ADMIN, "password": PASSWORD, "display_name": admin.display_name, "email": admin.email}
    workspace.user_ids[ADMIN] = workspace.api.call("POST", "/auth/register", fields)["user"]["id"]
    workspace.call(ADMIN, "PATCH", "/v1/users/me", {"title": admin.title, "time_zone": admin.time_zone})
    bot = workspace.call(ADMIN, "POST", "/v1/bots", {"username": BOT, "display_name": "Deploy bot"})
    workspace.user_ids[BOT], workspace.bot_token = bot["user"]["id"], bot["token"]


def account(person: Person) -> dict[str, object]:
    """The person as the import route takes them."""
    name = person.username
    return {"key": f"sample/{name}", "email": person.email, "deactivated": name == DEACTIVATED, **asdict(person)}


def _check_status(name: str, item: dict[str, Any], dry_run: bool) -> str:
    if dry_run and item["status"] != "exists":
        raise SampleError(f"the cluster lacks {name}: it was filled with other sizes or another seed")
    if item["status"] not in ("created", "exists"):
        raise SampleError(f"cannot import {name}: {item}")
    return str(item["id"])


def _import_people(workspace: Workspace, dry_run: bool = False) -> None:
    def send(people: Sequence[Person]) -> None:
        items = _send(workspace, "/users", {"users": list(map(account, people)), "dry_run": dry_run})["items"]
        for person, item in zip(people, items, strict=True):
            workspace.user_ids[person.username] = _check_status(person.username, item, dry_run)

    others = [each for each in workspace.plan.roster.values() if each.username != ADMIN]
    _in_parallel(send, _batches(others, USERS_A_BATCH))


def _create_channel(workspace: Workspace, channel: Channel, dry_run: bool = False) -> str:
    created_at = calendar(workspace.plan).start - HEAD_START.get(channel.name, 0)
    fields: dict[str, object] = {"type": channel.type, "created_at": created_at, "dry_run": dry_run}
    if channel.is_direct:
        fields["user_ids"] = [workspace.user_ids[each] for each in channel.members]
    else:
        creator = workspace.user_ids[channel.members[0]]
        fields.update(key=f"sample/{channel.name}", name=channel.name, topic=channel.topic, created_by=creator)
    workspace.channel_ids[channel.name] = _check_status(channel.name, _send(workspace, "/channels", fields), dry_run)
    return workspace.channel_ids[channel.name]


def _import_channel(workspace: Workspace, channel: Channel) -> list[tuple[Channel, Entry]]:
    """Returns the messages that still get replies."""
    channel_id = _create_channel(workspace, channel)
    path, roots = f"/channels/{channel_id}", []
    batch: list[bytes] = []
    size = 0

    def flush() -> None:
        result = _send(workspace, f"{path}/messages", b'{"messages":[%b]}' % b",".join(batch))
        if result["imported"] + result["repeated"] != len(batch) or result["roots_missing"]:
            raise SampleError(f"{channel.name} did not take all of {len(batch)} messages: {result}")
        batch.clear()

    for entry in history(workspace.plan, channel):
        encoded = json.dumps(_record(workspace, channel_id, entry)).encode()
        if len(batch) == MESSAGES_A_BATCH or size + len(encoded) > BYTES_A_BATCH:
            flush()
            size = 0
        batch.append(encoded)
        size += len(encoded)
        if entry.new_replies:
            roots.append((channel, entry))
    if batch:
        flush()
    for members in _batches(_members(workspace, channel), MEMBERS_A_BATCH):
        _send(workspace, f"{path}/members", {"members": members})
    _send(workspace, f"{path}/finish", {"archived": channel.is_archived})
    return roots


def _record(workspace: Workspace, channel_id: str, entry: Entry) -> dict[str, object]:
    message, ids = entry.message, workspace.user_ids
    record: dict[str, object] = {"at": entry.at, "n": entry.n}
    if message.author == WEBHOOK:
        record["sender"] = {"name": monday.WEBHOOK_NAME}
    else:
        record["user_id"] = ids[message.author]
    if entry.root:
        record["root"] = {"at": entry.root.at, "n": entry.root.n}
    if message.is_deleted:
        return {**record, "text": "", "deleted": True}
    record["text"] = message.text
    if message.is_edited:
        record["edited_at"] = entry.at + 30_000
    if message.is_pinned:
        record["pin"] = {"user_id": ids[message.author]}
    if message.mentions:
        record["mentions"] = [{"name": name, "user_id": ids[name]} for name in message.mentions]
    if message.reactions:
        record["reactions"] = [
            {"emoji": emoji, "user_ids": [ids[each] for each in users]} for emoji, users in message.reactions.items()
        ]
    if message.file:
        record["files"] = [workspace.upload(ADMIN, channel_id, message.file, entry.at)]
    return record


def _members(workspace: Workspace, channel: Channel) -> list[dict[str, object]]:
    """The administrator has been away. Of the others, most are up to date, and a few stopped reading long ago."""
    plan = workspace.plan
    random, clock = plan.random(f"markers/{channel.name}"), calendar(plan)
    members = []
    for name in channel.members:
        member: dict[str, object] = {"user_id": workspace.user_ids[name], "owner": name == channel.members[0]}
        draw = random.random()
        if name == ADMIN or draw < 0.3:
            member["read_until"] = clock.time(DEPARTURE if name != ADMIN and draw < 0.03 else unread_from(plan))
        members.append(member)
    return members

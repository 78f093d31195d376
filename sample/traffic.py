"""Live traffic: the mix of the history, sent with the requests that the web client makes for each message.

Each connected person has a socket, and connects as the web client does (web_client.py). A message comes with a typing
notice, and one in five with a shared draft. One member in nine marks it as read, and so do the followers of its thread.
Unlike a person, an author does not pause between these steps.
"""

import itertools
import threading
import time
import uuid
from collections import Counter
from collections.abc import Callable, Sequence
from random import Random
from typing import Any, Protocol

from sample import scripts
from sample.api import SampleError
from sample.plan import Channel
from sample.workspace import Workspace
from sample.writing import Message, Writer, with_typo

DRAFTS = "/v1/users/me/drafts"
# The share of a channel's connected members who have it open.
READER_SHARE = 1 / 9
# The share of messages whose author pauses for ten seconds or turns away, which shares the draft. An estimate.
DRAFT_SHARE = 1 / 5
THREADS = 8
REMEMBERED_MAX = 200_000


class Clients(Protocol):
    """The connected people. A benchmark brings its own, cheaper sockets."""

    @property
    def usernames(self) -> Sequence[str]: ...

    def ask(self, username: str, kind: str, **fields: object) -> dict[str, Any]:
        """Sends a frame and returns its response."""

    def tell(self, username: str, kind: str, **fields: object) -> None:
        """Sends a frame whose loss would not matter."""

    def call(self, username: str, method: str, path: str, body: object = None) -> Any: ...

    def upload(self, username: str, channel_id: str, mark: str) -> str: ...


class Traffic:
    """Sends while the context is open. Leaving it raises the first request that was refused or never answered.

    `counts` has the acknowledged `messages`, `replies`, `reactions`, `edits`, `deletions` and `files`."""

    def __init__(self, workspace: Workspace, clients: Clients, rate: float, channels: Sequence[Channel]) -> None:
        if rate <= 0:
            raise SampleError(f"the rate must be above 0, not {rate}")
        self.workspace, self.clients, self.rate = workspace, clients, rate
        self.counts: Counter[str] = Counter()
        self.longest_wait = 0.0
        # By channel and seq: the author, and the text that the message must have now.
        self._acknowledged: dict[str, dict[int, tuple[str, str]]] = {}
        self._random = workspace.plan.random("live")
        self._places = self._find_places(channels)
        self._weights = list(itertools.accumulate(writer.channel.weight for writer, _ in self._places))
        self._lock, self._stopped = threading.Lock(), threading.Event()
        self._failure: Exception | None = None
        self._next_at = 0.0
        self._threads = [threading.Thread(target=self._work, daemon=True) for _ in range(THREADS)]

    def __enter__(self) -> "Traffic":
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        self._stopped.set()
        # After an error in the context the cluster may be down, and its requests would take their whole patience.
        if kind is None:
            for thread in self._threads:
                thread.join()
            self._raise_failure()

    def wait(self, messages: int, seconds: float = 120) -> None:
        """Until that many more messages are acknowledged."""
        goal, deadline = self.counts["messages"] + messages, time.monotonic() + seconds
        while self.counts["messages"] < goal:
            self._stopped.wait(0.02)
            self._raise_failure()
            if time.monotonic() > deadline:
                raise SampleError(f"fewer than {messages} messages were acknowledged in {seconds} s")

    def check(self) -> None:
        """After the context: raises a SampleError unless each acknowledged message is there once, in its last form."""
        for name, expected in self._acknowledged.items():
            last, missing = max(expected), dict(expected)
            texts = {(author, form) for author, text in expected.values() if text for form in (text, with_typo(text))}
            for found in self.workspace.messages(name, min(expected) - 1):
                if found["seq"] > last:
                    break
                actual = (found["user_id"], found.get("text", ""))
                if found["seq"] in missing:
                    if actual != (wanted := missing.pop(found["seq"])):
                        raise SampleError(f"{found['id']} in {name} is {actual}, but should be {wanted}")
                elif actual in texts and self.counts["messages"] <= REMEMBERED_MAX:
                    raise SampleError(f"{found['id']} in {name} repeats an acknowledged message")
            if missing:
                raise SampleError(f"{name} has lost {len(missing)} acknowledged messages, from seq {min(missing)}")

    def _find_places(self, channels: Sequence[Channel]) -> list[tuple[Writer, list[str]]]:
        """The channels in which connected people can talk, each with those people."""
        connected, places = set(self.clients.usernames), []
        for channel in channels:
            members = [each for each in channel.members if each in connected]
            named = {name for script in scripts.subject(channel.subject).scripts for name in script.usernames}
            if len(members) > 1 and not channel.is_archived and named <= connected:
                places.append((Writer(self.workspace.plan, channel, self._random), members))
        if not places:
            raise SampleError("live traffic needs at least two connected people who share a channel")
        return places

    def _raise_failure(self) -> None:
        if self._failure:
            raise self._failure

    def _work(self) -> None:
        try:
            while not self._stopped.is_set():
                with self._lock:
                    [(writer, members)] = self._random.choices(self._places, cum_weights=self._weights)
                    messages, random = writer.conversation(members), Random(self._random.random())
                self._converse(writer.channel, members, messages, random)
        except Exception as error:
            self._failure = self._failure or error
            self._stopped.set()

    def _converse(self, channel: Channel, members: list[str], messages: list[Message], random: Random) -> None:
        root, followers = None, set[str]()
        for message in messages:
            with self._lock:
                self._next_at = at = max(self._next_at + 1 / self.rate, time.monotonic())
            if self._stopped.wait(at - time.monotonic()):
                return
            sent = self._send(channel, message, root, shares_draft=random.random() < DRAFT_SHARE)
            others = [each for each in members if each != message.author]
            readers = {each for each in others if random.random() < READER_SHARE}
            # A reply does not show in the channel, so those who have that open write no marker.
            for reader in set() if root else readers:
                self.clients.tell(reader, "read", channel_id=sent["channel_id"], seq=sent["seq"])
            for follower in followers - {message.author}:
                self.clients.call(follower, "PUT", f"/v1/threads/{root}/read", {"seq": sent["seq"]})
            self._change(message, sent)
            self._record(channel, message, sent)
            if message.is_deleted and not root:
                return
            if not channel.is_direct:
                root = root or sent["id"]
                followers.add(message.author)

    def _send(self, channel: Channel, message: Message, root: str | None, shares_draft: bool) -> dict[str, Any]:
        clients, author, channel_id = self.clients, message.author, self.workspace.channel_ids[channel.name]
        text = with_typo(message.text) if message.is_edited else message.text
        draft = f"{DRAFTS}/{channel_id}{f'?thread_id={root}' if root else ''}"
        fields = {"channel_id": channel_id, "text": text, "client_id": uuid.uuid4().hex}
        if root:
            fields["thread_id"] = root
        clients.tell(author, "typing.start", channel_id=channel_id)
        if shares_draft:
            clients.call(author, "PUT", draft, {"text": text[: len(text) // 2 + 1]})
        began = time.monotonic()
        if message.file:
            files = [clients.upload(author, channel_id, message.file)]
            sent = clients.call(author, "POST", "/v1/messages", {**fields, "file_ids": files})
        else:
            sent = clients.ask(author, "send", **fields)["message"]
        self.longest_wait = max(self.longest_wait, time.monotonic() - began)
        if shares_draft:
            _unless_gone(lambda: clients.call(author, "DELETE", draft))
        return dict(sent)

    def _change(self, message: Message, sent: dict[str, Any]) -> None:
        for emoji, users in message.reactions.items():
            for user in users:
                self.clients.ask(user, "react", message_id=sent["id"], emoji=emoji)
        if message.is_edited:
            self.clients.ask(message.author, "edit", message_id=sent["id"], text=message.text)
        elif message.is_deleted:
            _unless_gone(lambda: self.clients.ask(message.author, "delete", message_id=sent["id"]))

    def _record(self, channel: Channel, message: Message, sent: dict[str, Any]) -> None:
        with self._lock:
            if self.counts["messages"] < REMEMBERED_MAX:
                text = "" if message.is_deleted else message.text
                self._acknowledged.setdefault(channel.name, {})[sent["seq"]] = (sent["user_id"], text)
            self.counts.update(
                messages=1,
                replies=int(bool(sent["thread_id"])),
                reactions=sum(map(len, message.reactions.values())),
                edits=int(message.is_edited),
                deletions=int(message.is_deleted),
                files=int(bool(message.file)),
            )


def _unless_gone(delete: Callable[[], object]) -> None:
    """A deletion that was repeated after a lost response finds nothing."""
    try:
        delete()
    except SampleError as error:
        if error.code != "not_found":
            raise

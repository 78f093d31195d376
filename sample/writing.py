"""Turns scripts into messages, with the mix of replies, reactions, edits and deletions that real chat has."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from random import Random

from sample import scripts, slots
from sample.media import FILES
from sample.people import BOT, GUEST, WEBHOOK
from sample.plan import Channel, Plan
from sample.scripts import Line, Script

EDITED_SHARE, DELETED_SHARE, REACTIONS_A_MESSAGE = 0.08, 0.015, 0.8
REACTED_SHARE = 0.35


@dataclass(slots=True)
class Message:
    author: str
    text: str
    mentions: list[str]
    file: str | None = None
    # The usernames for each emoji.
    reactions: dict[str, list[str]] = field(default_factory=dict)
    is_edited: bool = False
    is_deleted: bool = False
    is_pinned: bool = False
    # It is posted after the import, so that it notifies people.
    is_new: bool = False


class Writer:
    """Writes the conversations of one channel. In a direct channel they are not threads."""

    def __init__(self, plan: Plan, channel: Channel, random: Random) -> None:
        self.plan, self.channel, self.random = plan, channel, random
        self.subject = scripts.subject(channel.subject)
        self.deck: list[Script] = []
        # It grows with each pass through the scripts, and selects their variants.
        self.edition = random.randrange(1000)
        # How far the channel is behind the mix.
        self.replies_due = self.reactions_due = self.edits_due = 0.0

    def conversation(self, people: Sequence[str], limit: int | None = None) -> list[Message]:
        """The next conversation among some of `people`, with at most `limit` messages."""
        if not self.deck:
            self.edition += 1
            self.deck = self.random.sample(self.subject.scripts, len(self.subject.scripts))
        script = self.deck.pop()
        lines = script.lines[:limit]
        if not self.channel.is_direct:
            share = self.plan.reply_share
            # A thread is cut short while the channel has too many replies.
            lines = lines[: 1 + max(0, round((self.replies_due + share) / (1 - share)) + 2)]
            self.replies_due += share * len(lines) - (len(lines) - 1)
        named = script.usernames
        drawn = self.random.sample(people, min(len(people), 6))
        speakers = [each for each in drawn if each not in named and each not in (BOT, GUEST)] or drawn
        messages = self._render(lines, {role: speakers[i % len(speakers)] for i, role in enumerate("ABCD")})
        for message in messages:
            self._change(message, people)
        return messages

    def scene(self, script: Script) -> list[Message]:
        return self._render(script.lines, {})

    def _render(self, lines: Sequence[Line], roles: dict[str, str]) -> list[Message]:
        chosen: dict[str, str] = {}
        messages = []
        for line in lines:
            parts, mentions = list(line.parts), []
            rest, choice = self.edition, 0
            for index in range(1, len(parts), 2):
                slot = parts[index]
                if slot[0] == "@":
                    mentions.append(roles.get(slot[1:], slot[1:]))
                    parts[index] = f"@{mentions[-1]}"
                elif "|" in slot:
                    # Counting through the variants gives every combination before one repeats.
                    variants = slot.split("|")
                    rest, digit = divmod(rest, len(variants))
                    choice += digit
                    parts[index] = variants[choice % len(variants)]
                elif slot in roles:
                    parts[index] = self.plan.roster[roles[slot]].display_name.split()[0]
                else:
                    parts[index] = slots.value(slot, self.random, chosen)
            message = Message(roles.get(line.speaker, line.speaker), "".join(parts), mentions)
            for mark in line.marks:
                _apply(mark, message)
            messages.append(message)
        return messages

    def _change(self, message: Message, people: Sequence[str]) -> None:
        random = self.random
        self.reactions_due += REACTIONS_A_MESSAGE
        self.edits_due += EDITED_SHARE
        is_by_person = message.author not in (BOT, WEBHOOK)
        if is_by_person and not message.file and random.random() < DELETED_SHARE:
            message.is_deleted = True
            return
        # The chance grows with what is due, so that a small workspace has the mix too.
        if is_by_person and random.random() < (self.edits_due + 0.5) / 6:
            message.is_edited = True
            self.edits_due -= 1
        if random.random() < REACTED_SHARE:
            count = min(max(1, round(self.reactions_due + random.uniform(0, 3))), len(people), 12)
            emoji = random.choices(self.subject.emoji, k=2)
            for user in random.sample(people, count):
                if user not in (message.author, BOT):
                    message.reactions.setdefault(emoji[random.random() < 0.25], []).append(user)
                    self.reactions_due -= 1


def _apply(mark: str, message: Message) -> None:
    match mark.split():
        case ["pin"]:
            message.is_pinned = True
        case ["edited"]:
            message.is_edited = True
        case ["deleted"]:
            message.is_deleted = True
        case ["monday"]:
            message.is_new = True
        case [name] if name in FILES:
            message.file = name
        case [emoji, *users] if users:
            message.reactions[emoji] = users
        case _:
            raise ValueError(f"a script has the unknown mark {mark!r}")


def with_typo(text: str) -> str:
    """The text of an edited message as it was first sent."""
    return text + text[-1] if text[-1].isalpha() or text[-1] in ".?!" else f"Hm. {text}"

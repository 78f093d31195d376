"""Reads the scripts in conversations/.

Each file has the scripts for one kind of channel. A channel uses all of them before it repeats one, and then takes the
next variant of each `{slow|down}`. At the default size, at least 80% of a channel's texts are distinct, and no text of
more than 40 characters occurs more than three times in it. Larger workspaces repeat more.

    ===
    A [chart]: `{service}` was {slow|down} for {5-20} minutes. {@B}, could you look?
      An indented line continues the message.
    B: A reply.

`A` to `D` are any members of the channel, and a username is that person. slots.py lists the slots. The scripts in
scenes.txt occur once, and their headings name the channel and the time.
"""

import functools
import re
from dataclasses import dataclass
from pathlib import Path

FOLDER = Path(__file__).parent / "conversations"
LINE = re.compile(r"([A-D]|[a-z][a-z0-9.]+)(?: \[(.+?)\])?: (.*)", re.S)
SLOT = re.compile(r"\{([^{}\n]+)\}")


@dataclass(frozen=True)
class Line:
    """`parts` alternates between literal text and slots. A speaker is a username, or a letter for anybody."""

    speaker: str
    marks: tuple[str, ...]
    parts: tuple[str, ...]


@dataclass(frozen=True)
class Script:
    heading: str
    lines: tuple[Line, ...]

    @property
    def usernames(self) -> list[str]:
        return [line.speaker for line in self.lines if line.speaker.islower()]


@dataclass(frozen=True)
class Subject:
    emoji: tuple[str, ...]
    scripts: tuple[Script, ...]


@functools.cache
def subject(name: str) -> Subject:
    head, *blocks = re.split(r"^===", (FOLDER / f"{name}.txt").read_text(encoding="utf-8"), flags=re.M)
    return Subject(tuple(head.split()[1:]), tuple(_script(name, block) for block in blocks))


def _script(name: str, block: str) -> Script:
    heading, *entries = re.split(r"\n(?=\S)", block.rstrip())
    lines = []
    for entry in entries:
        if not (match := LINE.fullmatch(entry.replace("\n  ", "\n"))):
            raise ValueError(f"{name}.txt: expected 'speaker: text', found {entry[:60]!r}")
        speaker, marks, text = match.groups()
        lines.append(Line(speaker, tuple(marks.split(", ")) if marks else (), tuple(SLOT.split(text))))
    return Script(heading.strip(), tuple(lines))


def scenes(channel: str) -> list[tuple[str, Script]]:
    """The scripts that occur once in that channel, each with its time."""
    headed = ((script.heading.split(), script) for script in subject("scenes").scripts)
    return [(when, script) for (where, when), script in headed if where == channel]

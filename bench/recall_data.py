"""Reads the test set in `recall_set/`.

It has one file for each language, with one message on each line, oldest first. Indented lines belong to the message
above:

  ? KIND QUERY       A query that means this message or its file.
  @ NAME [ENCODING]  A file, which is made when the benchmark runs
  | TEXT             A line, row or slide of that file. `;` separates cells, `{…}` is bold, and `...` is 430 kB of a
                     log.
"""

from dataclasses import dataclass, field
from pathlib import Path

FOLDER = Path(__file__).resolve().parent / "recall_set"
LANGUAGES = ("en", "de", "fr", "es", "pt-BR", "ja", "zh-Hans")
KINDS = {
    "exact": "whole words, as a control",
    "form": "another form of a word",
    "beginning": "the beginning of a word",
    "hidden": "a beginning that is a whole word in a newer message",
    "compound": "the last part of a compound",
    "camel": "a later part of a name in camel case",
    "digits": "the digits of an id",
    "spelling": "ue for ü and the reverse, no accents, other widths or scripts",
    "link": "words in an escaped link",
    "mixture": "two words, remembered in different ways",
    "lookalike": "a whole word that newer, unrelated words end in or contain",
    "crowded": "a whole word that newer, unrelated words begin with",
    "digraph": "a whole word whose ue, oe or ae is no umlaut",
    "office": "in a Word, Excel, PowerPoint or OpenDocument file",
    "pdf": "in a PDF, also across the end of a line",
    "escaped": "escaped in HTML, JSON or mail",
    "codepage": "in a table in a Windows code page",
    "text": "plain in a text file, also at the end of a long log",
    "typo": "misspelled (not expected)",
    "synonym": "another word for it (not expected)",
    "middle": "the middle of a compound (not expected)",
}


@dataclass
class File:
    name: str
    encoding: str  # A table's code page, or a mail's transfer encoding.
    lines: list[str] = field(default_factory=list)


@dataclass(eq=False)
class Message:
    language: str
    text: str
    file: File | None = None


@dataclass(frozen=True)
class Query:
    kind: str
    text: str
    meant: Message


def read_set() -> tuple[list[Message], list[Query]]:
    """The messages of each language come oldest first."""
    messages: list[Message] = []
    queries: list[Query] = []
    for language in LANGUAGES:
        for number, line in enumerate((FOLDER / f"{language}.txt").read_text("utf-8").splitlines(), 1):
            mark, rest = line[:4], line[4:]
            first, _, others = rest.partition(" ")
            if line[:1].strip():
                messages.append(Message(language, line))
            elif mark == "  ? " and first in KINDS and others:
                queries.append(Query(first, others, messages[-1]))
            elif mark == "  @ " and not messages[-1].file:
                messages[-1].file = File(first, others)
            elif mark == "  | " and (file := messages[-1].file):
                file.lines.append(rest)
            else:
                raise ValueError(f"{language}.txt:{number}: not a message, a query or a part of a file: {line!r}")
    return messages, queries

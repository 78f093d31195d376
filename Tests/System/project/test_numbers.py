"""The tables of numbers: schema.md lists what the source defines, and every table has room to grow."""
import re

import pytest

from roostkit.nodes import ROOT

SCHEMA = (ROOT / "docs/internals/schema.md").read_text()
SOURCES = {path: path.read_text() for path in (ROOT / "Sources").rglob("*.swift")}
# Bytes of fixed layouts, of other people's protocols, or only in memory.
ONE_BYTE = {
    "HandshakeRefusal.HandshakeRefusal", "MailLinks.Purpose", "PeerFrame.Kind", "PeerHello.ConnectionKind",
    "RecordFormat.RecordKind", "RelayMessage.RelayMessage", "WALTypes.WALDamage", "WebSocketDecoder.Opcode",
}


def cases(source, name):
    body = re.search(rf"^( *)(?:\w+ )?enum {name}: UInt.*?^\1}}", source, re.MULTILINE | re.DOTALL)[0]
    return sorted(int(number, 0) for number in re.findall(r"case `?\w+`? = (\w+)", body))


def defined(file, name):
    [source] = [text for path, text in SOURCES.items() if path.stem == file and "Core" in path.parts]
    return cases(source, name)


def listed(table):
    """The numbers of a section's first column, or of a row of the small enumerations."""
    if row := re.search(rf"^\| {table} \|(.*)", SCHEMA, re.MULTILINE):
        return sorted(map(int, re.findall(r"(?:^|·) (\d+) (?!\(reserved)", row[1])))
    section = SCHEMA.split(f"\n## {table}\n")[1].split("\n## ")[0]
    cells = re.findall(r"^\| ([\d, ]+) \|", section, re.MULTILINE)
    return sorted(int(number) for cell in cells for number in cell.split(","))


@pytest.mark.parametrize(("table", "file", "name"), [
    ("Commands", "CommandKind", "CommandKind"),
    ("Events", "Events+Wire", "EventKind"),
    ("Effects between shards", "Outbox+Wire", "Kind"),
    ("Records of a projection", "RowChange", "RecordKind"),
    ("Items of a projection", "RowChange", "ItemKind"),
    ("user notice", "Events+Wire", "Kind"),
    ("query", "QueryKind", "QueryKind"),
    ("query answer", "QueryAnswers+Wire", "Kind"),
    ("command result", "Results+Wire", "Kind"),
    ("refusal", "Results", "Refusal"),
])
def test_the_schema_lists_exactly_the_numbers_in_use(table, file, name):
    assert listed(table) == defined(file, name) != []


def test_reserved_numbers_are_not_in_use():
    commands = re.search(r"Numbers (.*?) are reserved", SCHEMA)[1]
    assert set(map(int, re.findall(r"\d+", commands))).isdisjoint(defined("CommandKind", "CommandKind"))
    queries = re.search(r"^\| query \|.*", SCHEMA, re.MULTILINE)[0]
    assert set(map(int, re.findall(r"(\d+) \(reserved", queries))).isdisjoint(defined("QueryKind", "QueryKind"))


def test_only_fixed_layouts_have_tables_of_one_byte_and_none_uses_the_escape():
    tables = {f"{path.stem}.{name}": cases(text, name)
              for path, text in SOURCES.items() for name in re.findall(r"enum (\w+): UInt8\b", text)}
    assert set(tables) == ONE_BYTE, "Use UInt16 and ByteCoded for a table that is stored or sent."
    assert [name for name, numbers in tables.items() if 255 in numbers] == []

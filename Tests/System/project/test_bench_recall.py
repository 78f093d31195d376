"""The test set of half-remembered queries is well-formed, and search does no worse on it than the previous release."""

import json
import re
import shutil
from collections import Counter
from pathlib import Path

import pytest
from roostkit.nodes import ROOT, binary

from bench.recall import FIRST, ORDERS, RECORDED, by_kind, measure
from bench.recall_data import KINDS, LANGUAGES, Message, read_set
from bench.recall_files import OFFICE, plain_file

MESSAGES, QUERIES = read_set()
FILES = [message.file for message in MESSAGES if message.file]
SPACED = [query for query in QUERIES if query.meant.language not in ("ja", "zh-Hans")]


def words(text: str) -> list[str]:
    return re.findall(r"[^\W_]+", text.lower())


def newer(message: Message) -> list[Message]:
    return [each for each in MESSAGES[MESSAGES.index(message) + 1 :] if each.language == message.language]


def test_the_set_covers_every_language_kind_and_type_of_file() -> None:
    assert set(LANGUAGES) == {file.stem for file in (ROOT / "Web/languages").glob("*.js") if "en-" not in file.stem}
    assert len(MESSAGES) >= 700 and len(QUERIES) >= 250
    assert len({file.name for file in FILES}) == len(FILES) >= 35
    assert len({(query.meant.language, query.text) for query in QUERIES}) == len(QUERIES)
    assert all(sum(query.meant.language == language for query in QUERIES) >= 25 for language in LANGUAGES)
    assert {Path(file.name).suffix for file in FILES} == {*OFFICE, ".pdf", ".html", ".eml", ".json", ".csv", ".log"}
    assert all(file.lines and (Path(file.name).suffix in OFFICE or plain_file(file)) for file in FILES)
    recorded = {kind: row["queries"] for kind, row in json.loads(RECORDED.read_text()).items()}
    assert recorded == Counter(query.kind for query in QUERIES), "run bench/recall.py PREVIOUS --record"
    assert set(recorded) == set(KINDS)


def test_each_query_is_of_its_kind() -> None:
    for query in SPACED:
        asked, has = words(query.text), words(query.meant.text)
        first = asked[0]
        if query.kind in ("exact", "lookalike", "crowded", "digraph"):
            assert set(asked) <= set(has), query
        elif query.kind != "spelling":
            assert not set(asked) <= set(has), query
        if query.kind in ("beginning", "hidden"):
            assert any(word.startswith(first) for word in has), query
        if query.kind in ("compound", "camel", "digits", "middle"):
            assert any(first in word and word != first for word in has), query


def test_distractors_are_newer_than_the_meant_message() -> None:
    for query in SPACED:
        asked, later = query.text.lower(), [words(each.text) for each in newer(query.meant)]
        if query.kind == "hidden":
            assert any(asked in each for each in later), query
        if query.kind in ("lookalike", "crowded"):
            resembles = str.startswith if query.kind == "crowded" else str.endswith
            assert sum(any(resembles(word, asked) for word in each) for each in later) >= FIRST, query


def test_a_query_for_a_file_is_answered_only_by_the_text_inside() -> None:
    for query in QUERIES:
        if query.kind in ("office", "pdf", "escaped", "codepage", "text"):
            assert (file := query.meant.file), query
            inside = "".join(words(" ".join(file.lines)))
            outside = f"{query.meant.text} {file.name}".lower()
            assert all(word in inside and word not in outside for word in words(query.text)), query


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("soffice"), reason="LibreOffice is not installed")
def test_search_finds_all_controls_and_no_less_than_the_previous_release() -> None:
    [results] = measure([binary()])
    now, before = by_kind(results), json.loads(RECORDED.read_text())
    assert [now["exact"][order] for order in ORDERS] == [now["exact"]["queries"]] * len(ORDERS)
    worse = {(kind, order) for kind in KINDS for order in ORDERS if now[kind][order] < before[kind][order]}
    assert worse == set(), "bench/recall.py --misses lists them"
    assert [kind for kind in KINDS if now[kind]["newest"] < before[kind]["relevance"]] == []

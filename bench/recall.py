#!/usr/bin/env python3
"""How often search puts the message that someone meant among its first five hits.

  ROOST_BIN=CURRENT recall.py [PREVIOUS ...] [--misses] [--record]

Each program gets the set in recall_set/ on a node of its own, and is asked as the web client asks.
A model wrote the set and labelled it. No person has checked the labels.

The set is small and mostly made of hard cases, so it compares programs. It does not predict how often real searches
succeed. It includes typos and synonyms, which Roost does not match. Exact matches count as rows. Making the files
needs LibreOffice.

A long test compares each kind with `previous.json`. After a release or a change of the set, run `recall.py PREVIOUS
--record`.
"""

import argparse
import json
import sys
import time
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "Tests" / "System")]

from roostkit.files import upload  # noqa: E402
from roostkit.load import until  # noqa: E402
from roostkit.metrics import metric  # noqa: E402
from roostkit.nodes import Cluster, binary  # noqa: E402
from roostkit.rest import Person, register  # noqa: E402

from bench.recall_data import FOLDER, KINDS, LANGUAGES, Message, Query, read_set  # noqa: E402
from bench.recall_files import make_files  # noqa: E402

OPTIONS = ["--registration", "open", "--rate-limits", "off", "--link-previews", "off", "--shards", "16"]
ORDERS = ("newest", "relevance")
FILES_TAB = "files"
FIRST = 5
PAGES_MAX = 50
RECORDED = FOLDER / "previous.json"


@dataclass
class Result:
    query: Query
    hits: dict[str, list[Message]]  # For each order, and for the Files tab if the query means a file.

    def is_found(self, view: str) -> bool:
        return self.query.meant in self.hits[view]


def load(person: Person, messages: list[Message], files: dict[str, bytes]) -> dict[str, Message]:
    """Posts each language to its own channel. Returns the messages by their ids and those of their files."""
    channels = {language: person.channel(f"office-{language.lower()}")["id"] for language in LANGUAGES}
    # The languages take turns, so that none is newer than the others.
    lists = [[message for message in messages if message.language == language] for language in LANGUAGES]
    ages = {message: index / len(own) for own in lists for index, message in enumerate(own)}
    posted: dict[str, Message] = {}
    for message in sorted(messages, key=ages.__getitem__):
        channel, file = channels[message.language], message.file
        file_ids = [upload(person, channel, file.name, files[file.name])["id"]] if file else []
        answer = person.post("/v1/messages", {"channel_id": channel, "text": message.text, "file_ids": file_ids})
        posted |= dict.fromkeys([answer.raise_for_status().json()["id"], *file_ids], message)
        time.sleep(0.002)  # Messages of different shards within one millisecond have no fixed order.
    return posted


def wait_until_files_are_read(person: Person) -> None:
    """One zero may be older than the last message, so the figures must also stand still."""
    names = ("files_text_waiting", "search_lag_rows", "files_text_extracted_total", "files_text_unreadable_total")

    def is_settled() -> bool:
        before = [metric(person.node, f"roost_{name}") for name in names]
        time.sleep(2)
        return before[:2] == [0, 0] and before == [metric(person.node, f"roost_{name}") for name in names]

    until(is_settled, 180, "the text of all files")


def first_hits(person: Person, text: str, view: str) -> list[str]:
    kind, more = ("file", {}) if view == FILES_TAB else ("message", {"sort": view, "exact_matches": "true"})
    more["fallback"] = "prefix"
    ids: list[str] = []
    for _ in range(PAGES_MAX):
        page = person.get(f"/v1/search/{kind}s", params={"q": text, "limit": FIRST, **more}).raise_for_status().json()
        # The page shows exact matches first, and not again below.
        ids = list(dict.fromkeys(ids + [item[kind]["id"] for item in page.get("exact_matches", []) + page["items"]]))
        if len(ids) >= FIRST or not page["next_cursor"]:
            return ids[:FIRST]
        more["cursor"] = page["next_cursor"]
    raise RuntimeError(f"the search for {text!r} did not end within {PAGES_MAX} pages")


def measure(programs: list[str]) -> list[list[Result]]:
    messages, queries = read_set()
    files = make_files([message.file for message in messages if message.file])
    sides = []
    for program in programs:
        with Cluster(1, OPTIONS) as cluster:
            cluster.nodes[0].program = program
            person = register(cluster.start().nodes[0], "ada")
            posted = load(person, messages, files)
            wait_until_files_are_read(person)
            results = []
            for query in queries:
                views = (*ORDERS, FILES_TAB) if query.meant.file else ORDERS
                hits = {view: [posted[hit] for hit in first_hits(person, query.text, view)] for view in views}
                results.append(Result(query, hits))
            sides.append(results)
    return sides


def counts(results: list[Result]) -> dict[str, int]:
    return {"queries": len(results)} | {order: sum(each.is_found(order) for each in results) for order in ORDERS}


def by_kind(results: list[Result]) -> dict[str, dict[str, int]]:
    return {kind: counts([each for each in results if each.query.kind == kind]) for kind in KINDS}


def by_language(results: list[Result]) -> dict[str, dict[str, int]]:
    return {code: counts([each for each in results if each.query.meant.language == code]) for code in LANGUAGES}


def print_table(names: list[str], sides: list[list[Result]]) -> None:
    print(f"The meant hit is among the first {FIRST}. The set is written and labelled by a model.\n")
    print(" " * 19 + "".join(f"{name:>24}" for name in names))
    print(f"{'queries':>19}" + "".join(f"{order:>12}" for order in ORDERS) * len(sides))
    for group in (lambda results: {"all": counts(results)}, by_kind, by_language):
        tables = [group(results) for results in sides]
        for row, first in tables[0].items():
            found = [table[row][order] for table in tables for order in ORDERS]
            cells = "".join(f"{count:>7}{count / first['queries']:>5.0%}" for count in found)
            print(f"{row:<12}{first['queries']:>7}{cells}  {KINDS.get(row, '')}".rstrip())
        print()
    for name, results in zip(names, sides, strict=True):
        in_tab = [each.is_found(FILES_TAB) for each in results if FILES_TAB in each.hits]
        others = sum(hit is not each.query.meant for each in results for hit in each.hits["newest"])
        print(f"{name}: the Files tab finds {sum(in_tab)} of {len(in_tab)}; {others} of the newest hits were not meant")


def print_misses(results: list[Result]) -> None:
    for result in results:
        query = result.query
        if views := [view for view in result.hits if not result.is_found(view)]:
            meant = query.meant.file.name if query.meant.file else query.meant.text
            print(f"{query.meant.language} {query.kind} [{query.text}] misses ({', '.join(views)}): {meant}")
            for hit in result.hits[views[0]]:
                print(f"    instead: {hit.text}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("previous", nargs="*", help="programs to compare with, such as the previous release")
    parser.add_argument("--misses", action="store_true", help="list what ROOST_BIN misses, and what it finds instead")
    parser.add_argument("--record", action="store_true", help="keep the first program's results for the long test")
    options = parser.parse_args()
    sides = measure([*(str(Path(program).resolve()) for program in options.previous), binary()])
    if options.misses:
        print_misses(sides[-1])
    print_table([*(Path(program).name[:22] for program in options.previous), "ROOST_BIN"], sides)
    if options.record:
        rows = ",\n".join(f'  "{kind}": {json.dumps(row)}' for kind, row in by_kind(sides[0]).items())
        RECORDED.write_text(f"{{\n{rows}\n}}\n")


if __name__ == "__main__":
    main()

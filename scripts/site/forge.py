"""Rewrites Markdown that was written for a forge, so that Python-Markdown renders it in the same way."""

import re
from collections.abc import Callable, Iterator

FENCE = re.compile(r" *(`{3,})[^`]*$")
ITEM = re.compile(r" *([-*]|\d+\.) +")
CODE = r"(?P<ticks>`+)(?:(?!\n\n).)+?(?P=ticks)"
CODE_OR_LINK = re.compile(CODE + r"|\[(?P<text>(?:[^\[\]]|\[[^\[\]]*\])*)\]\((?P<target>[^)\s]+)\)", re.S)


def marked_lines(markdown: str) -> Iterator[tuple[str, bool]]:
    """Each line, and whether it follows the opening line of a fence that is still open."""
    ticks = ""
    for line in markdown.split("\n"):
        yield line, bool(ticks)
        if fence := FENCE.match(line):
            if not ticks:
                ticks = fence[1]
            elif line.strip().startswith(ticks):
                ticks = ""


def with_links(markdown: str, rewrite: Callable[[str, str], str]) -> str:
    """Replaces each relative link outside code by `rewrite(text, target)`."""

    def replace(found: re.Match[str]) -> str:
        if found["ticks"] or re.match(r"[a-z]+:|#", found["target"]):
            return found[0]
        return rewrite(found["text"], found["target"])

    parts, prose = [], ""
    for line, fenced in marked_lines(markdown):
        if fenced or FENCE.match(line):
            parts += [CODE_OR_LINK.sub(replace, prose), line + "\n"]
            prose = ""
        else:
            prose += line + "\n"
    return "".join(parts) + CODE_OR_LINK.sub(replace, prose)


def with_regular_blocks(markdown: str) -> str:
    """Indents lists by four spaces, sets lists and fences off by blank lines, and unescapes bars in tables' code."""
    lines: list[str] = []
    columns: list[int] = []  # Where the text of each open list item starts.
    margin, after_block = 0, False
    for line, fenced in marked_lines(markdown):
        indent = len(line) - len(line.lstrip(" "))
        if fenced:
            lines.append("    " * len(columns) + line[min(indent, margin) :])
            continue
        if not line.strip():
            lines.append("")
            after_block = True
            continue
        item, fence, depth = ITEM.match(line), FENCE.match(line), len(columns)
        # Only the number 1 can start a list in the middle of a paragraph.
        if item and not columns and lines and lines[-1] and item[1] not in ("-", "*", "1."):
            item = None
        if item or fence or after_block or line.startswith("#"):
            columns = [column for column in columns if column <= indent]
        if fence or (item and (not depth or after_block)) or (lines and FENCE.match(lines[-1])):
            lines.append("")
        margin = indent if fence or item else min(indent, columns[-1] if columns else 0)
        if line.lstrip().startswith("|"):
            line = re.sub(CODE, lambda code: code[0].replace("\\|", "|"), line)
        lines.append("    " * len(columns) + line[margin:])
        if item:
            columns.append(item.end())
            after_block = False
        elif fence:
            after_block = True
    return "\n".join(lines)


class Anchors:
    """Gives the headings of one page the ids that a forge gives them."""

    def __init__(self) -> None:
        self.taken: set[str] = set()

    def __call__(self, heading: str, separator: str) -> str:
        anchor = slug = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", separator)
        repeats = 0
        while anchor in self.taken:
            repeats += 1
            anchor = f"{slug}-{repeats}"
        self.taken.add(anchor)
        return anchor

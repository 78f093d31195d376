"""Tables, anchors and paragraphs."""

import re
import textwrap

# A list item that explains one or more values, as in "- `keep`, `drop`: What they mean."
MEANING = re.compile(r"^- (`[^`]+`(?:, `[^`]+`)*): (.+)$", re.M)


def table(header: list[str], rows: list[list[str]]) -> str:
    lines = [header, ["---"] * len(header), *rows]
    return "\n".join("|" + "|".join(f" {escaped(cell)} " if cell else " " for cell in line) + "|" for line in lines)


def escaped(cell: str) -> str:
    return cell.replace("|", "\\|")


def anchor(heading: str) -> str:
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


def meanings(description: str) -> list[list[str]]:
    return [list(found) for found in MEANING.findall(description)]


def blocks(description: str) -> list[str]:
    """The paragraphs of a description, with a table for each list of values."""
    paragraphs = filter(None, description.split("\n\n"))
    return [table(["Value", "Meaning"], rows) if (rows := meanings(each)) else each for each in paragraphs]


def wrapped(block: str) -> str:
    """Breaks the lines of a paragraph outside code and links, and before nothing that would start a list."""
    if "\n" in block or block.startswith(("#", "|", "- ", "<!--")):
        return block
    kept = re.sub(r"\[[^\]]*\]\(|`[^`]*`| (?=[-+*#>]|\d+[.)] )", lambda found: found[0].replace(" ", "\0"), block)
    return textwrap.fill(kept, 120, break_on_hyphens=False, break_long_words=False).replace("\0", " ")

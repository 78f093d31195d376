"""Reads the Markdown pages of the manual."""

import re

FENCE = re.compile(r"^ *```(\w[\w-]*)?\n(.*?)^ *```$", re.M | re.S)


def prose(page):
    return FENCE.sub("", page.read_text())


def anchors(page):
    """The ids that GitHub gives to the page's headings."""
    found = set()
    for heading in re.findall(r"^#{1,6} (.+)$", prose(page), re.M):
        anchor = slug = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{slug}-{repeats}"
        found.add(anchor)
    return found

#!/usr/bin/env python3
"""Makes pictures of the page: a cluster of three nodes, a conversation, a browser.

    .venv/bin/python Tests/System/pictures.py [FOLDER]           the one in README.md (docs)
    .venv/bin/python Tests/System/pictures.py --views FOLDER     every view: wide and narrow, light and dark, each
                                                                     language, and from right to left

Japanese and emoji need fonts, such as Debian's fonts-noto-cjk and fonts-noto-color-emoji.
"""
import argparse
import time
from pathlib import Path

from roostkit.browser import Browser
from roostkit.nodes import ROOT, Cluster
from roostkit.rest import login
from roostkit.team import converse, furnished
from roostkit.views import VIEWS, Tour

WIDE, NARROW = (1440, 900), (390, 844)
LOOKS = {
    "wide-light": (WIDE, "light", "en", "ltr"), "wide-dark": (WIDE, "dark", "de", "ltr"),
    "narrow-light": (NARROW, "light", "ja", "ltr"), "narrow-dark": (NARROW, "dark", "de", "ltr"),
    "right-to-left": (WIDE, "light", "en", "rtl"),
}


def picture_of_readme(folder):
    with Cluster(3) as cluster:
        channel = converse(cluster.start())
        login(cluster.nodes[0], "ada").put("/v1/admin/settings", {"name": "Harbor Labs"}).raise_for_status()
        with Browser(f"{cluster.nodes[1].http}/#/c/{channel}", size=(1200, 750)) as page:
            page.sign_in("ada")
            page.sees("biscuits", ".channel .message")
            page.find(".brand strong").click()  # The pointer leaves the messages.
            time.sleep(1)   # until faces, presence and the caret are where they stay
            page.picture(folder / "page.png")


def pictures_of_views(folder):
    with furnished() as (address, places):
        for look, (size, theme, language, direction) in LOOKS.items():
            with Tour(address, places, language, size=size, theme=theme) as page:
                for view in page.doors():
                    page.picture(folder / look / f"{view}.png")
                page.enter("ada")
                page.driver.execute_script("document.documentElement.dir = arguments[0]", direction)
                for view in VIEWS:
                    page.visit(view)
                    page.picture(folder / look / f"{view}.png")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", nargs="?", type=Path, default=ROOT / "docs")
    parser.add_argument("--views", action="store_true")
    options = parser.parse_args()
    (pictures_of_views if options.views else picture_of_readme)(options.folder)


if __name__ == "__main__":
    main()

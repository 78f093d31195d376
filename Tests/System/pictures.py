#!/usr/bin/env python3
"""Takes screenshots of the web client.

    .venv/bin/python Tests/System/pictures.py [FOLDER]           the one in README.md (docs)
    .venv/bin/python Tests/System/pictures.py --views FOLDER     every view: wide and narrow, light and dark, each
                                                                     language, and from right to left

Japanese and emoji need fonts, such as Debian's fonts-noto-cjk and fonts-noto-color-emoji.
"""
import argparse
import time
from datetime import UTC, datetime
from pathlib import Path

from roostkit.browser import Browser
from roostkit.clock import ahead
from roostkit.lived_in import lived_in
from roostkit.nodes import ROOT, Cluster
from roostkit.team import furnished
from roostkit.views import VIEWS, Tour

MONDAY_MORNING = datetime(2026, 11, 16, 10, tzinfo=UTC)
SHIFT_DATE = """
const shift = %d * 3_600_000, now = Date.now
Date = class extends Date {
  constructor(...parts) { parts.length ? super(...parts) : super(now() + shift) }
  static now() { return now() + shift }
}
"""
WIDE, NARROW = (1440, 900), (390, 844)
LOOKS = {
    "wide-light": (WIDE, "light", "en", "ltr"), "wide-dark": (WIDE, "dark", "de", "ltr"),
    "narrow-light": (NARROW, "light", "ja", "ltr"), "narrow-dark": (NARROW, "dark", "de", "ltr"),
    "right-to-left": (WIDE, "light", "en", "rtl"),
}


def picture_of_readme(folder):
    hours = round((MONDAY_MORNING.timestamp() - time.time()) / 3600)
    with Cluster(1) as cluster:
        (node,) = cluster.nodes
        node.environment = ahead(cluster.folder, hours)
        lived_in(cluster.start(), end=time.time() + hours * 3600)
        with Browser("about:blank", size=(1280, 860)) as page:
            page.driver.execute_cdp_cmd("Emulation.setTimezoneOverride", {"timezoneId": "UTC"})
            page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": SHIFT_DATE % hours})
            page.driver.get(node.http)
            page.sign_in("ada")
            page.sees("Northwind", ".channel .message")
            page.point_at(".channel .head", "")  # The pointer leaves the messages.
            time.sleep(2)   # until faces, pictures, presence and the caret are where they stay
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

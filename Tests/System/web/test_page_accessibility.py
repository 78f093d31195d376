"""axe-core on every view: light and dark, desktop and phone, each language. `scripts/setup --tests` brings axe."""
import importlib.util
from pathlib import Path

import pytest
from roostkit.bringing import drop, paste, png, uploaded
from roostkit.browser import DRIVER
from roostkit.team import furnished
from roostkit.views import VIEWS, Tour

SPEC = importlib.util.find_spec("axe_playwright_python")
AXE = Path(SPEC.origin).with_name("axe.min.js") if SPEC and SPEC.origin else None
pytestmark = [pytest.mark.skipif(not DRIVER, reason="needs Debian's chromium and chromium-driver"),
              pytest.mark.skipif(not AXE, reason="needs axe_playwright_python, which scripts/setup --tests installs")]

RUN = """
axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) => arguments[0](
  violations.map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 160)} (${nodes.length})`)))
"""
TOO_WIDE = """
return [...document.querySelectorAll(".column, .scroller, dialog[open]")]
  .filter((each) => each.scrollWidth > each.clientWidth + 1).map((each) => `scrolls sideways: ${each.className}`)
"""
LOOKS = [((1440, 900), "light", "en"), ((1440, 900), "dark", "de"), ((390, 844), "light", "ja"), ((390, 844), "dark", "en")]


@pytest.fixture(scope="module")
def team():
    """A team that has talked: the address of its page, and what stands in the places of the views."""
    with furnished() as made:
        yield made


def violations(page):
    page.driver.execute_script(AXE.read_text())
    return page.driver.execute_async_script(RUN) + page.execute_script(TOO_WIDE)


def tour(team, look, views):
    """What axe finds, by view."""
    (address, places), (size, theme, language) = team, look
    with Tour(address, places, language, size=size, theme=theme) as page:
        found = {view: violations(page) for view in page.doors()}
        page.enter("ada")
        for view in views:
            page.visit(view)
            found[view] = violations(page)
    return {view: each for view, each in found.items() if each}


def test_axe_finds_nothing_in_the_main_views(team):
    assert tour(team, LOOKS[0], ["channel", "message-menu", "thread", "settings"]) == {}


@pytest.mark.long
@pytest.mark.parametrize("look", LOOKS, ids=lambda look: f"{look[0][0]}-{look[1]}-{look[2]}")
def test_axe_finds_nothing_in_any_view(team, look):
    assert tour(team, look, VIEWS) == {}


@pytest.mark.long
def test_axe_finds_nothing_about_files_on_their_way(team):
    address, places = team
    with Tour(address, places) as page:
        page.enter("ben")
        page.visit("channel")
        paste(page, ("quay.png", "image/png", png(600, 400)), ("gull.png", "image/png", png(100, 300)))
        drop(page, ".channel", ("notes.txt", "text/plain", b"High at nine"))
        uploaded(page, 3)
        assert violations(page) == []

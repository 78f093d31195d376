"""Checks a view of the web client with axe-core."""

import importlib.util
from pathlib import Path

SPEC = importlib.util.find_spec("axe_playwright_python")
AXE = Path(SPEC.origin).with_name("axe.min.js") if SPEC and SPEC.origin else None

RUN = """
axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) => arguments[0](
  violations.map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 160)} (${nodes.length})`)))
"""
TOO_WIDE = """
return [...document.querySelectorAll(".column, .scroller, dialog[open]")]
  .filter((each) => each.scrollWidth > each.clientWidth + 1).map((each) => `scrolls sideways: ${each.className}`)
"""


def violations(page):
    if not page.execute_script("return 'axe' in window"):
        page.driver.execute_script(AXE.read_text())
    return page.driver.execute_async_script(RUN) + page.execute_script(TOO_WIDE)

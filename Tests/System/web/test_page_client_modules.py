"""How the modules of the web client import each other."""
import graphlib
import os
import re

from roostkit.nodes import ROOT

SOURCE = ROOT / "Web" / "source"


def imports(pattern):
    """The modules that each module imports in the given way, by their paths below Web/source."""
    return {
        str(path.relative_to(SOURCE)): {
            os.path.relpath(path.parent / target, SOURCE)
            for target in re.findall(pattern + r'"(\.[^"]+\.js)"', path.read_text(), re.M)}
        for path in SOURCE.rglob("*.js")}


def test_no_import_cycle_including_dynamic_imports():
    graph = imports(r"(?:from |^import |import\()")
    assert "ui/sidebar/row-menu.js" in graph["ui/shell/later.js"]
    # Raises CycleError, which lists the modules of the cycle.
    assert set(graphlib.TopologicalSorter(graph).static_order()) >= set(graph)


def test_the_emoji_table_is_only_imported_on_demand():
    assert [name for name, targets in imports("(?:from |^import )").items() if "state/emoji-table.js" in targets] == []


def test_the_first_view_and_signing_in_do_not_load_the_later_phrases():
    graph = imports("(?:from |^import )")
    loaded, pending = set(), ["start.js", "ui/sign-in/sign-in.js"]
    while pending:
        loaded.add(name := pending.pop())
        pending += graph.get(name, set()) - loaded
    assert "phrases.js" in loaded
    assert sorted(name for name in loaded if "all-phrases.js" in graph.get(name, ())) == []

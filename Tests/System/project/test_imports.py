"""No Python modules import each other, not even inside a function or only for type checking."""

import ast
import graphlib
from collections.abc import Iterator
from pathlib import Path

import pytest

from roostkit.nodes import ROOT


def imports(file: Path, package: list[str]) -> Iterator[str]:
    """Dotted names. The last part of `from a import b` may be a module or something that `a` defines."""
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            above = package[: len(package) + 1 - node.level] if node.level else []
            yield from (".".join(filter(None, [*above, node.module, alias.name])) for alias in node.names)


def import_graph(folder: Path) -> dict[str, set[str]]:
    root = folder.parent if (folder / "__init__.py").exists() else folder
    parts = {file: list(file.relative_to(root).with_suffix("").parts) for file in folder.rglob("*.py")}
    files = {".".join(words).removesuffix(".__init__"): file for file, words in parts.items()}
    graph = {}
    for module, file in files.items():
        found = {name if name in files else name.rpartition(".")[0] for name in imports(file, parts[file][:-1])}
        graph[module] = found & files.keys()
    return graph


def cycle(graph: dict[str, set[str]]) -> list[str]:
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        return error.args[1][::-1]
    return []


@pytest.mark.parametrize("folder", ["sample", "bench", "Tests/System/roostkit", "Tests/System/chaoskit"])
def test_modules_do_not_import_each_other(folder: str) -> None:
    graph = import_graph(ROOT / folder)
    assert any(graph.values())
    assert cycle(graph) == []


@pytest.mark.parametrize(
    "source",
    ["import kit.a", "from kit import a", "def f():\n  from kit.a import x", "if TYPE_CHECKING:\n  from .a import X"],
)
def test_a_cycle_is_found(tmp_path: Path, source: str) -> None:
    kit = tmp_path / "kit"
    kit.mkdir()
    for name, text in {"__init__": "", "a": "from . import b", "b": source}.items():
        (kit / f"{name}.py").write_text(text)
    assert set(cycle(import_graph(kit))) == {"kit.a", "kit.b"}

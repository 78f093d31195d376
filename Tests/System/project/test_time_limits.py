"""Only a test marked `release` may put an upper bound on elapsed time. The others use `roostkit.speed`."""

import ast
import re
from collections.abc import Iterator

import pytest
from roostkit.nodes import ROOT

CLOCK = re.compile(r"(time\.(monotonic|perf_counter|time)|.*loop(\(\))?\.time)\(\)")
# Attributes and methods of httpx and the kit that give elapsed time.
KIT_DURATIONS = {"elapsed", "gaps", "delays", "terminate"}
# The kit's waits, and the position of their deadline.
WAITS = {"within": 0, "assert_within": 0, "until": 1}
# A shorter deadline is a claim about speed, not the end of a wait.
DEADLINE_SECONDS_MIN = 5


def is_clock(node: ast.AST) -> bool:
    return isinstance(node, ast.Call) and not node.args and bool(CLOCK.fullmatch(ast.unparse(node)))


def is_duration(node: ast.AST, names: set[str]) -> bool:
    """Whether the value is computed from elapsed time. `names` are the variables and functions known to give it."""
    match node:
        # The clock minus a field of a response checks a timestamp, so only a variable counts.
        case ast.BinOp(left, ast.Sub(), ast.Name()) if is_clock(left):
            return True
        case ast.Name(name):
            return name in names
        case ast.Attribute(_, name) if name in KIT_DURATIONS:
            return True
        case ast.Call(ast.Name("len" | "set")) | ast.Compare():
            return False
    return any(is_duration(child, names) for child in ast.iter_child_nodes(node))


def assignments(function: ast.AST) -> Iterator[tuple[ast.AST, ast.AST]]:
    """Each target, with the expression that flows into it."""
    for node in ast.walk(function):
        match node:
            case ast.Assign(targets, value):
                yield from ((target, value) for target in targets)
            case ast.NamedExpr(target, value) | ast.AugAssign(target, _, value) | ast.For(target, value):
                yield target, value
            case ast.Call(ast.Attribute(target, "append"), [value]):
                yield target, value
            case ast.FunctionDef(name) | ast.AsyncFunctionDef(name):
                returns = (each for each in ast.walk(node) if isinstance(each, ast.Return))
                yield from ((ast.Name(name), each) for each in returns)


def duration_names(function: ast.AST, known: set[str]) -> set[str]:
    names, flows = set(known), list(assignments(function))
    while True:
        targets = [target for target, value in flows if is_duration(value, names)]
        found = {node.id for target in targets for node in ast.walk(target) if isinstance(node, ast.Name)}
        if found <= names:
            return names
        names |= found


def smaller_sides(condition: ast.AST) -> Iterator[ast.AST]:
    for node in ast.walk(condition):
        if isinstance(node, ast.Compare):
            for left, operator, right in zip([node.left, *node.comparators], node.ops, node.comparators, strict=False):
                if isinstance(operator, ast.Lt | ast.LtE):
                    yield left
                elif isinstance(operator, ast.Gt | ast.GtE):
                    yield right


def is_time_limit(node: ast.AST, names: set[str]) -> bool:
    match node:
        case ast.Assert(condition):
            return any(is_duration(side, names) for side in smaller_sides(condition))
        case ast.Call(ast.Name(name), arguments) if name in WAITS and len(arguments) > 1:
            deadline = arguments[WAITS[name]]
            return isinstance(deadline, ast.Constant) and deadline.value < DEADLINE_SECONDS_MIN
    return False


def time_limits(source: str) -> list[int]:
    """The lines with an upper bound on elapsed time, outside the tests marked `release`."""
    body = ast.parse(source).body
    settings = [ast.unparse(node) for node in body if isinstance(node, ast.Assign)]
    if any(re.match(r"pytestmark = .*mark\.release\b", setting) for setting in settings):
        return []
    definitions = [node for node in body if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef)]
    helpers = {each.name for each in definitions if each.name in duration_names(each, set())}
    lines = set()
    for definition in definitions:
        if "pytest.mark.release" not in map(ast.unparse, definition.decorator_list):
            names = duration_names(definition, helpers)
            lines |= {node.lineno for node in ast.walk(definition) if is_time_limit(node, names)}
    return sorted(lines)


def test_only_release_tests_limit_elapsed_time() -> None:
    files = sorted((ROOT / "Tests" / "System").rglob("test_*.py"))
    assert len(files) > 100
    found = [f"{file.name}:{line}" for file in files for line in time_limits(file.read_text())]
    assert not found, "assert the cause instead, or use roostkit.speed"


PLANTED = """
def stopwatch():
    began = time.perf_counter()
    return time.perf_counter() - began

{mark}
def test_planted(node, speed):
    began = time.monotonic()
    {statement}
"""


@pytest.mark.parametrize(
    "statement",
    [
        "assert time.monotonic() - began < 2",
        "assert node.is_running() and 2 >= time.monotonic() - began",
        "took = time.monotonic() - began; assert 1 < took < 2",
        "times = []; times.append(time.monotonic() - began); assert statistics.median(times) < 1",
        "usual = stopwatch(); assert stopwatch() <= 2 * usual",
        "assert node.terminate() < 10",
        "until(node.is_running, 1)",
    ],
)
def test_a_planted_limit_is_found_unless_its_test_is_marked_release(statement: str) -> None:
    assert time_limits(PLANTED.format(mark="@pytest.mark.serial", statement=statement)) == [9]
    assert time_limits(PLANTED.format(mark="@pytest.mark.release", statement=statement)) == []
    assert time_limits(PLANTED.format(mark="pytestmark = [pytest.mark.release]", statement=statement)) == []


@pytest.mark.parametrize(
    "statement",
    [
        "assert time.monotonic() - began > 8",
        "assert time.monotonic() < began + 60",
        "assert time.time() - claims['iat'] < 600",
        "until(node.is_running, 60)",
        "speed.assert_under(time.monotonic() - began, 2)",
    ],
)
def test_lower_bounds_deadlines_and_timestamps_are_allowed(statement: str) -> None:
    assert time_limits(PLANTED.format(mark="", statement=statement)) == []

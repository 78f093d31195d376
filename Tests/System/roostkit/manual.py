"""Reads the Markdown pages of the manual, and ties their commands to the tests that run them."""

import functools
import re
import subprocess
from collections.abc import Callable
from unittest import mock

from roostkit.nodes import ROOT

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


def runs(command: str, spelled: str | None = None) -> Callable:
    """Declares that a test runs this command of the manual, and fails the test if it starts no such process.

    Subcommands and options are compared, but not values such as `n3` or `./data`. `spelled` replaces `command` in the
    comparison where the test must use other words.
    """
    words = {word for word in (spelled or command).split()[1:] if re.fullmatch(r"[a-z-]+", word)}

    def decorate(test: Callable) -> Callable:
        @functools.wraps(test)
        def watched(*arguments: object, **fixtures: object) -> object:
            with mock.patch("subprocess.Popen", wraps=subprocess.Popen) as popen:
                result = test(*arguments, **fixtures)
            started = [" ".join(map(str, call.args[0])).split() for call in popen.call_args_list if call.args]
            assert any(words.issubset(line) for line in started), f"did not run `{command}`"
            return result

        return watched

    return decorate


def commands_run_by_tests() -> set[str]:
    """The commands of all `@runs` declarations. They are read from the files, because a run may collect only some."""
    files = (ROOT / "Tests/System").rglob("test_*.py")
    return {command for file in files for command in re.findall(r'^@runs\(\s*"([^"]+)"', file.read_text(), re.M)}

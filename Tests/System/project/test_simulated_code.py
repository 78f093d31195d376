"""Use cases take their clock, randomness and threads from `Runtime`, so that a seed decides a simulated run."""

import re

import pytest

from roostkit.nodes import ROOT

DIRECT = re.compile(
    r"\bTask\.(sleep|yield|detached|immediate)|\bTask(<[^>]*>)? *[{(]"
    r"|\b(ContinuousClock|SuspendingClock|Dispatch\w+|SystemRandomNumberGenerator|SystemRuntime|MainActor)\b"
    r"|\.wallClock\b|\b(Date|UUID)(\(\)|\.now)|\.(random|randomElement|shuffled?)\((?!.*using:)"
    r"|globalConcurrentExecutor|withTaskExecutorPreference\(nil"
)


def direct_uses(source: str) -> list[int]:
    """The numbers of the lines that go around the runtime."""
    lines = enumerate(source.splitlines(), start=1)
    return [number for number, line in lines if not line.lstrip().startswith("//") and DIRECT.search(line)]


def test_use_cases_go_through_the_runtime() -> None:
    files = sorted((ROOT / "Sources/Chat/UseCases").rglob("*.swift"))
    assert files
    found = [f"{file.name}:{line}" for file in files for line in direct_uses(file.read_text())]
    assert found == [], "use `self.runtime`, and start tasks only in task groups"


@pytest.mark.parametrize(
    "line",
    [
        "try await Task.sleep(for: pause)",
        "Task { await work() }",
        "let began = ContinuousClock.now",
        "let now = Date()",
        "nonce: .random(in: 1 ... .max)",
        "for shard in shards.shuffled() {",
        "withTaskExecutorPreference(globalConcurrentExecutor) {",
    ],
)
def test_a_direct_use_is_found(line: str) -> None:
    assert direct_uses(f"// Task.sleep\ngroup.addTask {{ try Task.checkCancellation() }}\n{line}") == [3]

"""`--seeds`: one run for each seed of a range, each in a process and in namespaces of its own."""

import subprocess
import sys
from pathlib import Path

PASSED, FAILED, DOES_NOT_COUNT = 0, 1, 4
WORDS = {PASSED: "passed", FAILED: "FAILED", DOES_NOT_COUNT: "does not count"}


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    seeds = range(int(first), int(last) + 1)
    if not seeds:
        raise ValueError(text)
    return seeds


def without(argv: list[str], *options: str) -> list[str]:
    """Drops these options, each with its value."""
    pairs = zip(["", *argv], argv, strict=False)
    return [word for before, word in pairs if before not in options and word.partition("=")[0] not in options]


def run_one(argv: list[str]) -> tuple[int, str]:
    done = subprocess.run([sys.executable, "-m", "chaoskit", *argv], stdout=subprocess.PIPE, text=True)
    return done.returncode, done.stdout


def run_series(argv: list[str], seeds: range, out: Path) -> int:
    """Goes on after a failure. Returns the status of the worst run."""
    statuses = {}
    for seed in seeds:
        folder = out / f"seed-{seed}"
        status, output = run_one([*without(argv, "--seeds", "--out"), "--seed", str(seed), "--out", str(folder)])
        if status not in WORDS:
            print(output, end="")
            return status
        statuses[seed] = status
        violations = [line for line in output.splitlines() if line.startswith("VIOLATION")]
        print(f"seed {seed}: {WORDS[status]}   {folder}", *violations[:3], sep="\n  ", flush=True)
    others = [str(seed) for seed, status in statuses.items() if status != PASSED]
    print(f"{len(seeds) - len(others)} of {len(seeds)} seeds passed" + (f"; not {', '.join(others)}" if others else ""))
    return FAILED if FAILED in statuses.values() else max(statuses.values())

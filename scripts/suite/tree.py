"""Decides whether an earlier result still counts, by hashing the files that it depends on."""

import hashlib
import os
import re
import subprocess
import uuid
from collections.abc import Iterable
from pathlib import Path

from . import durations

# Nothing imports these, so correcting one keeps the results of the others.
TEST_FILE = re.compile(r"Tests/(System/\w+/test_\w+\.py|.*Tests/.*\.swift|Web/.*\.test\.js)")
# The only tests that may read other tests.
READS_TESTS = ("project/", "ops/test_runbook.py")


def digest(parts: Iterable[str]) -> str:
    return hashlib.sha256("\0".join(parts).encode(errors="surrogateescape")).hexdigest()[:16]


def content_hash(path: Path) -> str:
    if path.is_symlink():
        return os.readlink(path)
    return f"{os.access(path, os.X_OK)} {hashlib.sha256(path.read_bytes()).hexdigest()}"


def file_hashes(root: Path) -> dict[str, str]:
    """Of every file that git does not ignore, as it is on disk. Committing changes nothing here."""
    try:
        arguments = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
        names = subprocess.run(arguments, cwd=root, check=True, capture_output=True).stdout
    except (OSError, subprocess.CalledProcessError):
        print("test: git cannot list the files here, so this run cannot be resumed", flush=True)
        return {"": str(uuid.uuid4())}
    paths = {name: root / name for name in sorted(os.fsdecode(names).split("\0")) if name != durations.FILE}
    return {name: content_hash(path) for name, path in paths.items() if path.is_file() or path.is_symlink()}


class Tree:
    def __init__(self, root: Path) -> None:
        self.hashes = file_hashes(root)
        # Variables such as ROOST_OLD_BIN decide what a test does.
        variables = sorted(f"{name}={value}" for name, value in os.environ.items() if name.startswith("ROOST_"))
        files = {name: f"{name} {value}" for name, value in self.hashes.items()}
        self.whole = digest([*variables, *files.values()])
        self.shared = digest([*variables, *(line for name, line in files.items() if not TEST_FILE.fullmatch(name))])

    def of_command(self, reads_tests: bool) -> str:
        return self.whole if reads_tests else self.shared

    def of_system_tests(self, file: str) -> str:
        if file.startswith(READS_TESTS):
            return self.whole
        return digest([self.shared, self.hashes.get(f"Tests/System/{file}", "")])

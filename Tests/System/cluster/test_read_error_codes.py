"""The VFS tells a read error from a wrong checksum, although SQLite's statements do not."""

import json
import sqlite3
import subprocess
import sys
from pathlib import Path

import pytest
from roostkit import rot
from roostkit.file_faults import FileFaults, build_vfs

# Prints the statement's result code, whether its transaction is still open, and the result code of a second attempt.
CLIENT = """
import ctypes, json, sys
library, file, statement, reads_around = sys.argv[1:]
vfs, database = ctypes.CDLL(library), ctypes.c_void_p()
assert vfs.page_checksums_register() == 0 and vfs.sqlite3_open(file.encode(), ctypes.byref(database)) == 0
vfs.sqlite3_extended_result_codes(database, 1)
if reads_around == "True":
    vfs.page_checksums_read_around_errors(database)
def run(sql):
    return vfs.sqlite3_exec(database, sql.encode(), None, None, None)
print(json.dumps([run("BEGIN; " + statement), not vfs.sqlite3_get_autocommit(database), run(statement)]))
"""
READ, WRITE = "SELECT number FROM numbers", "INSERT INTO numbers VALUES (1)"


@pytest.fixture(scope="module")
def vfs(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return build_vfs(tmp_path_factory.mktemp("vfs"))


@pytest.mark.parametrize(
    ("statement", "reads_around", "code"),
    [
        (READ, False, sqlite3.SQLITE_IOERR_READ),
        (WRITE, False, sqlite3.SQLITE_IOERR_READ),
        (READ, True, sqlite3.SQLITE_CORRUPT),
    ],
)
def test_a_read_error_is_no_corruption_unless_the_transaction_must_go_on(
    vfs: Path, tmp_path: Path, statement: str, reads_around: bool, code: int
) -> None:
    file = tmp_path / "file"
    rot.query(file, "PRAGMA journal_mode = WAL")
    rot.query(file, "CREATE TABLE numbers (number)")
    faults = FileFaults(tmp_path)
    with faults.fail_reads(file, times=1, offsets=range(rot.PAGE, 2 * rot.PAGE)):
        command = [sys.executable, "-S", "-c", CLIENT, vfs, file, statement, str(reads_around)]
        output = subprocess.check_output(command, env=faults.environment)
    assert json.loads(output) == [code, reads_around, sqlite3.SQLITE_OK]

"""The kit's faults reach the calls that they name, and no others."""

import errno
import subprocess
import sys
from pathlib import Path

import pytest
from roostkit.file_faults import FileFaults
from roostkit.load import until

# Makes each call on the file, and prints its errno or 0.
CALLS = """
import os, sys
file = os.open(sys.argv[1], os.O_RDONLY)
for call in sys.argv[2:]:
    try:
        eval(f"os.{call}")
        print(0)
    except OSError as error:
        print(error.errno)
"""
EIO = errno.EIO


@pytest.fixture
def faults(tmp_path: Path) -> FileFaults:
    for name in "one", "other":
        (tmp_path / name).write_bytes(bytes(100))
    return FileFaults(tmp_path)


def start(faults: FileFaults, file: Path, *calls: str) -> subprocess.Popen[bytes]:
    command = [sys.executable, "-S", "-c", CALLS, file, *calls]
    return subprocess.Popen(command, env=faults.environment, stdout=subprocess.PIPE)


def errors(process: subprocess.Popen[bytes]) -> list[int]:
    return [int(word) for word in process.communicate(timeout=60)[0].split()]


def test_reads_fail_in_one_range_of_one_file_until_the_fault_ends(faults: FileFaults, tmp_path: Path) -> None:
    calls = ["pread(file, 10, 0)", "pread(file, 10, 5)", "pread(file, 10, 20)", "read(file, 11)", "fsync(file)"]
    with faults.fail_reads(tmp_path / "one", offsets=range(10, 20)) as fault:
        assert errors(start(faults, tmp_path / "one", *calls)) == [0, EIO, 0, EIO, 0]
        assert errors(start(faults, tmp_path / "other", *calls)) == [0] * 5
    assert errors(start(faults, tmp_path / "one", *calls)) == [0] * 5
    assert fault.hits == 2


def test_the_chosen_syncs_fail(faults: FileFaults, tmp_path: Path) -> None:
    fault = faults.fail_syncs(tmp_path / "o*", skip=1, times=2, error=errno.ENOSPC)
    found = errors(start(faults, tmp_path / "one", *["fsync(file)", "fdatasync(file)"] * 2))
    assert (found, fault.hits) == ([0, errno.ENOSPC, errno.ENOSPC, 0], 2)


@pytest.mark.parametrize(("kind", "call"), [("delay_reads", "pread(file, 1, 0)"), ("delay_syncs", "fsync(file)")])
def test_a_call_hangs_until_its_fault_ends(faults: FileFaults, tmp_path: Path, kind: str, call: str) -> None:
    with getattr(faults, kind)(tmp_path / "one") as fault:
        hanging = start(faults, tmp_path / "one", call)
        until(lambda: fault.hits, 30, "the call")
        assert errors(start(faults, tmp_path / "other", call)) == [0]
        assert hanging.poll() is None
    assert errors(hanging) == [0]
    with getattr(faults, kind)(tmp_path / "one", 0.01) as fault:
        assert (errors(start(faults, tmp_path / "one", call)), fault.hits) == ([0], 1)

"""The programs that the tests of upgrades start from."""

import atexit
import functools
import json
import os
import shlex
import subprocess
import tempfile
from pathlib import Path

import pytest

from roostkit.nodes import ROOT, binary

PREVIOUS = os.environ.get("ROOST_OLD_BIN")
needs_previous = pytest.mark.skipif(
    not PREVIOUS, reason="ROOST_OLD_BIN does not name the binary of the previous release"
)


def data_version(program):
    """The highest one that the program supports."""
    printed = subprocess.run([program, "version", "--json"], check=True, capture_output=True, timeout=60).stdout
    return json.loads(printed)["data_versions"]["highest"]


@functools.cache
def at_data_version(version):
    """A program that supports no later data version: the previous release, or else this one, limited to it."""
    # Not in /tmp, which may forbid running programs.
    descriptor, name = tempfile.mkstemp(prefix=f"roost-at-{version}.", dir=ROOT / ".build")
    atexit.register(Path(name).unlink, missing_ok=True)
    with os.fdopen(descriptor, "w") as file:
        file.write(f'#!/bin/sh\nROOST_FEATURE_VERSIONS=1-{version} exec {shlex.quote(PREVIOUS or binary())} "$@"\n')
    os.chmod(name, 0o700)
    return name

"""What the tests of scripts/release share: a checkout of their own, a throwaway key and the publisher's settings."""

import contextlib
import re
import shutil
import subprocess
import tempfile

from roostkit.nodes import ROOT

VERSION_FILE = "Sources/Executables/RoostNode/Support/RoostVersion.swift"
VERSION = re.search(r'text = "(.+)"', (ROOT / VERSION_FILE).read_text())[1]
PUBLISHER = {
    "DEBFULLNAME": "Ada Publisher",
    "DEBEMAIL": "ada@publisher.test",
    "RELEASE_HOMEPAGE": "https://publisher.test/roost?a&b",
    "RELEASE_URL": "https://publisher.test/downloads",
}


def write_script(path, body):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/bash\n{body}\n")
    path.chmod(0o755)


def commit(tree):
    git = ["git", "-C", tree, "-c", "user.name=Ada", "-c", "user.email=ada@publisher.test", "-c", "commit.gpgsign=no"]
    for arguments in (["init", "-q"], ["add", "-A"], ["commit", "-q", "--allow-empty", "-m", "A step"]):
        subprocess.run([*git, *arguments], check=True)


def copy_checkout(tree, *paths):
    """Copies these paths of the repository. The copy has notes for its version, and shares the packages and tools."""
    listing = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", ".gitignore", *paths]
    for name in subprocess.check_output(listing, cwd=ROOT, text=True).split("\0"):
        if (ROOT / name).is_file():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, tree / name)
    with open(tree / "CHANGELOG.md", "a") as notes:
        notes.write(f"\n## {VERSION}\n- A change.\n")
    (tree / ".build").mkdir()
    shutil.copy(ROOT / ".build/workspace-state.json", tree / ".build")
    for name in ("checkouts", "tools"):
        (tree / ".build" / name).symlink_to(ROOT / ".build" / name)


def swift_that_resolves_nothing(folder):
    """SwiftPM must not change the packages that a copy shares with the repository."""
    write_script(folder / "swift", f'[ "$1" = package ] || exec {shutil.which("swift")} "$@"')


@contextlib.contextmanager
def signing_key(algorithm="ed25519", *options):
    """Yields the settings for a new key in a keyring of its own."""
    # Not in the test's folder, whose path may be too long for the agent's socket.
    with tempfile.TemporaryDirectory() as home:
        gpg = ["gpg", "--homedir", home, "--batch", "--quiet"]
        try:
            new = ["--passphrase", "", "--quick-generate-key", "Ada Publisher <ada@publisher.test>", algorithm, "sign"]
            subprocess.run([*gpg, *options, *new], check=True)
            keys = subprocess.check_output([*gpg, "--with-colons", "--list-secret-keys"], text=True)
            yield {"GNUPGHOME": home, "RELEASE_KEY": re.search(r"^fpr:+(\w+)", keys, re.M)[1]}
        finally:
            subprocess.run(["gpgconf", "--homedir", home, "--kill", "gpg-agent"], check=True)

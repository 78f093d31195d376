"""Runs an operator's commands: `roost ctl` and `roost node reset-password`."""

import subprocess

from roostkit.nodes import binary
from roostkit.rest import PASSWORD


def ctl(cluster, person, *words, node=None):
    """`roost ctl` as the admin; returns the finished process."""
    secret = cluster.folder / "password"
    if not secret.exists():
        secret.write_text(PASSWORD)
        secret.chmod(0o600)
    return subprocess.run(
        [binary(), "ctl", *words, "--server", (node or cluster.nodes[0]).http, "--user", person.name,
         "--password-file", str(secret)], capture_output=True, text=True, timeout=60)


def reset(data, user, *options):
    return subprocess.run([binary(), "node", "reset-password", "--data", str(data), "--user", user, *options],
                          capture_output=True, text=True, timeout=60)


def new_password(done):
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()[-1]

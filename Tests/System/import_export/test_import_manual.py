"""The commands of the manual's pages on import, legal holds and script tokens print what those pages show."""

import os
import re
import subprocess
from pathlib import Path

import pytest
from roostkit import held
from roostkit.exports import SlackExport
from roostkit.manual import FENCE
from roostkit.nodes import ROOT, Cluster, binary
from roostkit.rest import PASSWORD, register
from roostkit.rights import ok


def write_export(path: Path) -> None:
    export = SlackExport()
    ids = {"ada": "U024BE7LH", "ben": None, "kim": None}
    people = [export.user(name, {"email": f"{name}@example.com"}, id=key) for name, key in ids.items()]
    for name in ("general", "design"):
        channel = export.channel(name, people)
        for person in people:
            export.say(channel, person, "joined", subtype="channel_join")
        for number in range(300):
            export.say(channel, people[number % 3], f"message {number}")
    export.say(channel, people[1], "The plan", files=[export.file("plan.txt", b"plan")])
    export.write(path)


def examples(page: str) -> list[tuple[str, str]]:
    """Each `roost ctl` command of a page, with the output that follows it."""
    blocks = FENCE.findall((ROOT / "docs/admin" / page).read_text())
    return [
        (text, blocks[index + 1][1])
        for index, (kind, text) in enumerate(blocks)
        if kind == "sh" and "roost ctl " in text
    ]


def lines(text: str) -> set[str]:
    """Tokens' ids and dates differ in each run."""
    return set(re.sub(r"stk_\w+|\d{4}-\d\d-\d\d", "…", text).splitlines()) - {"", "…"}


@pytest.mark.long
def test_the_commands_print_what_the_pages_show(tmp_path: Path) -> None:
    write_export(tmp_path / "export.zip")
    (tmp_path / "password").touch(0o600)
    (tmp_path / "password").write_text(PASSWORD)
    (tmp_path / "roost").symlink_to(binary())
    with Cluster(1) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        ok(ada.put("/v1/admin/settings", {"public_url": "https://chat.example.com"}))
        environment = {"HOME": str(tmp_path), "PATH": f"{tmp_path}:{os.environ['PATH']}", "ROOST_SERVER": ada.node.http}

        def run(command: str, shown: str = "") -> None:
            command = command.replace("sudo ", "").replace("--user ada", "--user ada --password-file password")
            done = subprocess.run(
                ["bash", "-c", command],
                cwd=tmp_path,
                env=environment,
                input="",
                capture_output=True,
                text=True,
                timeout=120,
            )
            assert done.returncode == 0, done.stdout + done.stderr
            assert lines(shown) <= lines(done.stdout + done.stderr), done.stdout + done.stderr

        run("roost login --user ada")
        dry_run, real_run, export = examples("import.md")
        for example in (dry_run, real_run, export):
            run(*example)

        [(command, shown)] = examples("holds.md")
        run(command.replace("HOLD_ID", held.place(ada, user_ids=[ada.id], public_channels=True)), shown)

        create, (check, _), listing = examples("scripts.md")
        run(*create)
        # The page shows the check of a cluster that has lost a node.
        run(check.replace("https://chat.example.com", ada.node.http))
        run(*listing)

"""A repeated import keeps its mappings, takes away what a later export shows as lost, and warns before other losses."""
import os
import pty
import subprocess

import pytest
from roostkit import mail
from roostkit.archives import OPTIONS
from roostkit.exports import SlackExport, milliseconds, run_import
from roostkit.nodes import Cluster, binary
from roostkit.rest import PASSWORD, register, unique


@pytest.fixture(scope="module")
def admin():
    with Cluster(1, OPTIONS) as cluster:
        yield register(cluster.start().nodes[0], "admin")


def texts(history):
    return [message["text"] for message in history]


def test_who_has_left_a_private_channel_gets_no_newer_message(admin, tmp_path):
    export = SlackExport()
    ben, gina = export.user(unique("ben")), export.user(unique("gina"))
    quiet, used = (export.channel(unique(name), [ben, gina], "groups") for name in ("quiet", "used"))
    export.say(quiet, gina, "before")
    export.say(used, gina, "before")
    early = export.write(tmp_path / "first.zip")
    first = run_import(admin, "slack", early, links=True)
    stayer, leaver = first.person(ben), first.person(gina)
    stayer.say(first.channel_id(used), "in Roost")
    last = stayer.history(first.channel_id(used))[-1]

    for room in (quiet, used):
        export.channels[room]["members"].remove(gina)
    export.say(quiet, ben, "after")
    export.say(used, ben, "after", at=milliseconds(last["created_at"]) + 1)
    path = export.write(tmp_path / "second.zip")
    dry = run_import(admin, "slack", path, "--dry-run")
    assert texts(first.history(quiet, leaver)) == ["before"]
    second = run_import(admin, "slack", path)
    assert second.report == dry.report
    names = {room: "#" + export.channels[room]["name"] for room in (quiet, used)}
    assert second.report["details"] == {
        "member_removed": [f"{leaver.name} in {names[quiet]}"],
        "member_not_removed": [f"{leaver.name} in {names[used]}"], "members_differ": [names[used]]}
    assert f"{leaver.name} in {names[used]}" in second.process.stdout
    assert texts(first.history(quiet, stayer)) == ["before", "after"]
    assert texts(first.history(used, leaver)) == ["before", "in Roost"]

    # The earlier export does not bring her back.
    run_import(admin, "slack", early)
    assert leaver.get(f"/v1/channels/{first.channel_id(quiet)}/messages").status_code == 404
    assert not first.channel(quiet, stayer).get("archived_at")


def test_who_has_left_loses_role_account_and_link(admin, tmp_path):
    export = SlackExport()
    gone, demoted = (export.user(unique(name), is_admin=True) for name in ("gone", "demoted"))
    promoted, unlisted = export.user(unique("promoted")), export.user(unique("unlisted"))
    export.say(export.channel(unique("room"), [gone, unlisted]), gone, "stays")
    first = run_import(admin, "slack", export.write(tmp_path / "first.zip"), links=True)
    admin.put(f"/v1/admin/users/{first.user_id(promoted)}/role", {"role": "moderator"}).raise_for_status()

    export.users[gone].update(deleted=True, is_admin=False)
    export.users[demoted].update(is_admin=False)
    export.users[promoted].update(deleted=True)
    del export.users[unlisted]
    second = run_import(admin, "slack", export.write(tmp_path / "second.zip"), links=True)
    name = first.username
    assert second.report["details"] == {
        "user_restricted": [f"{name(demoted)}: member", f"{name(gone)}: deactivated"],
        "user_not_restricted": [f"{name(promoted)}: deactivated"]}
    assert set(second.links) == {"username", name(demoted), name(unlisted)}
    token = first.links[name(gone)].rpartition("/")[2]
    assert mail.call(admin.node, "/auth/password/reset", token=token, new_password=PASSWORD).status_code == 410
    assert second.person(demoted).get("/v1/admin/settings").status_code == 403


def test_the_cluster_remembers_a_mapping(admin, tmp_path):
    export = SlackExport()
    ada, ben = export.user("admin", is_admin=True), export.user(unique("ben"))
    export.say(export.channel(None, [ada, ben], "dms"), ben, "hello")
    path = export.write(tmp_path / "export.zip")
    assert f"--map {ada}=admin" in run_import(admin, "slack", path, "--dry-run").process.stderr
    first = run_import(admin, "slack", path, "--map", f"{ada}=admin")

    again = run_import(admin, "slack", path)
    assert (again.user_id(ada), again.report["imported"]) == (admin.id, 0)
    assert again.report["channels"] == first.report["channels"]
    assert "warning" not in again.process.stderr
    refused = run_import(admin, "slack", path, "--map", f"{ben}=admin", status=1)
    assert f"imported this person as {first.username(ben)}" in refused.process.stderr


def test_files_that_would_be_lost_are_asked_about_and_named(admin, tmp_path):
    export = SlackExport()
    ada = export.user(unique("ada"))
    room = export.channel(unique("room"), [ada])
    export.say(room, ada, "see", files=[export.file("plan.txt", url_private="http://127.0.0.1:1/plan.txt")])
    path = export.write(tmp_path / "export.zip")
    token = tmp_path / "token"
    token.touch(0o600)
    token.write_text(admin.token)

    keyboard, terminal = pty.openpty()
    with open(keyboard, "r+b", buffering=0) as screen:
        screen.write(b"n\n")
        words = [binary(), "ctl", "import", "slack", path, "--server", admin.node.http, "--token-file", token]
        status = subprocess.run(words, stdin=terminal, stderr=terminal, timeout=120, check=False).returncode
        os.close(terminal)
    assert status == 1

    result = run_import(admin, "slack", path)
    assert result.report["imported"] == 1
    assert "Without --fetch-files" in result.process.stderr
    assert f"plan.txt in #{export.channels[room]['name']}, 2021-06-01" in result.process.stdout


def test_earlier_links_are_kept_and_a_name_comes_from_the_address(admin, tmp_path):
    export = SlackExport()
    name = unique("yamada")
    key = export.user("山田", {"email": f"{name}@example.org"})
    links = tmp_path / "links.csv"
    links.write_text("earlier")
    result = run_import(admin, "slack", export.write(tmp_path / "export.zip"), "--links", links)
    assert f"山田 ({key}) is {name}" in result.process.stdout
    assert (tmp_path / "links.csv.1").read_text() == "earlier"
    assert name in links.read_text()

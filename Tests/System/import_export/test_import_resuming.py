"""An import that is interrupted, repeated or continued with a later export adds every record once."""
import itertools
import subprocess
import threading

import pytest
from roostkit.archives import OPTIONS
from roostkit.exports import MINUTE, MattermostExport, SlackExport, milliseconds, run_import
from roostkit.faulty_proxy import LOSE_RESPONSE, FaultyProxy, response
from roostkit.load import until
from roostkit.nodes import Cluster, binary
from roostkit.rest import PASSWORD, login, register, unique


@pytest.fixture(scope="module")
def node():
    with Cluster(1, OPTIONS) as cluster:
        cluster.start()
        register(cluster.nodes[0], "admin")
        yield cluster.nodes[0]


@pytest.fixture(scope="module")
def admin(node):
    return login(node, "admin")


def start_import(folder, kind, path, *servers):
    password = folder / "password"
    password.touch(0o600)
    password.write_text(PASSWORD)
    options = [word for server in servers for word in ("--server", server)]
    return subprocess.Popen(
        [binary(), "ctl", "import", kind, path, *options, "--user", "admin", "--password-file", password],
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def finish(process):
    try:
        return process.communicate(timeout=300)[0]
    finally:
        process.kill()


def is_batch(head):
    return head.split()[1].endswith("/messages")


def check_filled(result, counts):
    for channel, count in counts.items():
        history = result.history(channel)
        assert [message["text"].partition(":")[0] for message in history] == [f"message {n}" for n in range(count)]
        roots = [history[n - n % 5]["id"] if n % 5 >= 3 else None for n in range(count)]
        assert [message.get("thread_id") for message in history] == roots
        assert not result.channel(channel).get("archived_at")


@pytest.mark.parametrize("make", [SlackExport, pytest.param(MattermostExport, marks=pytest.mark.long)])
def test_a_killed_import_continues(node, admin, tmp_path, make):
    export = make()
    counts = export.fill(900, channels=1)
    path = export.write(tmp_path / "export.zip")
    batches, reached = itertools.count(1), threading.Event()

    def stop_at_second_batch(head):
        if is_batch(head) and next(batches) >= 2:
            reached.set()
            return response(503)
        return None

    with FaultyProxy(node) as proxy:
        proxy.rule = stop_at_second_batch
        process = start_import(tmp_path, export.kind, path, proxy.url)
        try:
            assert reached.wait(120)
        finally:
            process.kill()
            process.communicate()

    result = run_import(admin, export.kind, path)
    assert 0 < result.report["imported"] < 900
    assert result.report["skipped"] == {"already_imported": 900 - result.report["imported"]}
    check_filled(result, counts)
    assert run_import(admin, export.kind, path).report["skipped"] == {"already_imported": 900}


def test_lost_responses_and_an_expired_token_cost_nothing(node, admin, tmp_path):
    export = SlackExport()
    ada = export.user(unique("ada"))
    room = export.channel(unique("room"), [ada])
    root = export.say(room, ada, "with a file", files=[export.file("plan.txt", b"the plan")])
    export.say(room, ada, "a reply", thread_ts=root["ts"])
    path = export.write(tmp_path / "export.zip")
    faults = {}

    def fail_each_kind_of_request(head):
        method, target = head.split()[:2]
        if method != "PUT" and "/import/" not in target:
            return None
        kind = method if method == "PUT" else target.rpartition("/")[2]
        expired = [response(401, '{"code": "unauthorized"}')] if kind == "messages" else []
        return next(faults.setdefault(kind, iter([response(503), *expired, LOSE_RESPONSE])), None)

    with FaultyProxy(node) as proxy:
        # A lost response would otherwise last until the client's time limit.
        proxy.closes_when_losing = True
        proxy.rule = fail_each_kind_of_request
        process = start_import(tmp_path, "slack", path, proxy.url)
        output = finish(process)
        assert process.returncode == 0, output
        assert proxy.count("POST /auth/refresh") == 1
    assert set(faults) == {
        "users", "slack-ids", "channels", "files", "PUT", "complete", "messages", "members", "finish"}
    assert "Imported 2 of 2 records." in output
    first, second = run_import(admin, "slack", path).history(room)
    assert [file["name"] for file in first["files"]] == ["plan.txt"]
    assert second["thread_id"] == first["id"]


def test_a_later_export_adds_what_is_new(admin, tmp_path):
    export = SlackExport()
    ada = export.user(unique("ada"))
    quiet, used = export.channel(unique("quiet"), [ada]), export.channel(unique("used"), [ada])
    root = export.say(quiet, ada, "root")
    export.say(used, ada, "old")
    first = run_import(admin, "slack", export.write(tmp_path / "first.zip"))
    admin.post(f"/v1/channels/{first.channel_id(used)}/join").raise_for_status()
    admin.say(first.channel_id(used), "written in Roost")

    # The later export covers only the days since.
    export.messages.clear()
    ben = export.user(unique("ben"))
    export.channels[quiet]["members"].append(ben)
    reply = export.say(quiet, ben, "late reply", at=milliseconds(root["ts"]) + 9000 * MINUTE, thread_ts=root["ts"])
    export.say(used, ada, "too late")
    second = run_import(admin, "slack", export.write(tmp_path / "second.zip"))

    assert (second.report["imported"], second.report["skipped"]) == (1, {"older_than_channel_end": 1})
    assert second.report["channels"] == first.report["channels"]
    old, new = second.history(quiet)
    assert (new["thread_id"], milliseconds(new["created_at"])) == (old["id"], milliseconds(reply["ts"]))
    assert second.channel(quiet)["member_count"] == 2
    assert [message["text"] for message in second.history(used)] == ["old", "written in Roost"]


def test_an_older_export_does_not_count_as_imported(admin, tmp_path):
    export = SlackExport()
    ada = export.user(unique("ada"))
    room = export.channel(unique("room"), [ada])
    early = export.next_time()
    export.say(room, ada, "in both exports")
    run_import(admin, "slack", export.write(tmp_path / "recent.zip"))
    export.say(room, ada, "only in the whole history", at=early)
    result = run_import(admin, "slack", export.write(tmp_path / "whole.zip"))
    assert result.report["skipped"] == {"already_imported": 1, "older_than_channel_end": 1}


def test_a_channel_that_has_become_private_continues_in_private(admin, tmp_path):
    export = SlackExport()
    ada = export.user(unique("ada"))
    room = export.channel(unique("room"), [ada])
    root = export.say(room, ada, "for everybody")
    first = run_import(admin, "slack", export.write(tmp_path / "first.zip"))

    export.lists["groups"].append(export.lists["channels"].pop())
    same = run_import(admin, "slack", export.write(tmp_path / "same.zip"))
    assert same.report["channels"] == first.report["channels"]
    export.say(room, ada, "for members", thread_ts=root["ts"])
    path = export.write(tmp_path / "second.zip")
    second = run_import(admin, "slack", path, links=True)
    assert (second.report["imported"], second.report["skipped"]) == (1, {"already_imported": 1})
    assert run_import(admin, "slack", path).report["skipped"] == {"already_imported": 2}
    assert [message["text"] for message in first.history(room)] == ["for everybody"]
    assert second.channel(room, second.person(ada))["type"] == "private"
    assert [message["text"] for message in second.history(room, second.person(ada))] == ["for members"]


def test_the_title_of_a_file_loses_its_token(admin, tmp_path):
    export = SlackExport()
    ada = export.user(unique("ada"))
    room = export.channel(unique("room"), [ada])
    export.say(room, ada, "see", files=[{"id": "F1", "title": "plan.png?t=xoxe-1-secret"}])
    [message] = run_import(admin, "slack", export.write(tmp_path / "export.zip")).history(room)
    assert message["text"] == "see\nplan.png (file not imported)"


@pytest.mark.long
@pytest.mark.parametrize("size", [1, 3])
def test_an_import_outlives_its_node(tmp_path, size):
    """A single node comes back. Of three, the next one takes over."""
    export = SlackExport()
    counts = export.fill(4000)
    path = export.write(tmp_path / "export.zip")
    batches, reached = itertools.count(1), threading.Event()

    def note_third_batch(head):
        if is_batch(head) and next(batches) == 3:
            reached.set()

    with Cluster(size, OPTIONS) as cluster:
        victim, survivor = cluster.start().nodes[0], cluster.nodes[-1]
        cluster.wait_replicated(register(victim, "admin").token, voters=size)
        with FaultyProxy(victim) as proxy:
            proxy.rule = note_third_batch
            process = start_import(tmp_path, "slack", path, proxy.url, *[node.http for node in cluster.others(victim)])
            try:
                assert reached.wait(120)
                victim.kill()
                if size == 1:
                    victim.start().wait_ready()
            finally:
                output = finish(process)
        assert process.returncode == 0, output
        assert "Imported 4000 of 4000 records." in output
        admin = until(lambda: login(survivor, "admin"))
        check_filled(run_import(admin, "slack", path), counts)

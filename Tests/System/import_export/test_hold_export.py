"""`roost ctl export --hold`: its records and tables, its period, who may read it, and what it says it lacks."""

import csv
import io
import time
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from roostkit import cleartext, files, held, rot
from roostkit.archives import OPTIONS, roost
from roostkit.exports import run_import
from roostkit.faulty_proxy import FaultyProxy, response
from roostkit.nodes import Cluster
from roostkit.rest import check_problem, register
from roostkit.rights import ok

# What was typed, and its cell.
FORMULAS = {
    "=1+1": "'=1+1",
    '=HYPERLINK("https://example.org","x")': '\'=HYPERLINK("https://example.org","x")',
    "+49 40 1234": "'+49 40 1234",
    "-2": "'-2",
    "@SUM(A1)": "'@SUM(A1)",
    "＝1＋1": "'＝1＋1",
    "a;=1\n=2\t=3": "a;'=1\n'=2\t'=3",
    'a; "=1': "a;' \"=1",
    '1 + 1 = 2, "größer"': '1 + 1 = 2, "größer"',
}


def slack_id(roost_id):
    return (roost_id[0] + roost_id.partition("_")[2]).upper()


def moment():
    """A time between what has happened and what will."""
    time.sleep(0.01)
    now = datetime.now(UTC).isoformat(timespec="milliseconds")
    time.sleep(0.01)
    return now


@pytest.fixture(scope="module")
def case():
    """Kim is named in a hold. She talks with Ada in #deals and directly."""
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        admin, ada, kim = (register(node, name) for name in ("boss", "ada", "kim"))
        ok(kim.patch("/v1/users/me", {"email": "kim@corp.example"}))
        deals, other = ada.channel("deals", "private")["id"], ada.channel("other", "private")["id"]
        ok(ada.put(f"/v1/channels/{deals}/members/{kim.id}"))
        direct = ok(ada.post("/v1/dms", {"user_ids": [kim.id]}))["id"]
        unrelated = files.upload(ada, other, "unrelated.txt", b"unrelated")["id"]
        ok(ada.post("/v1/messages", {"channel_id": other, "text": "unrelated", "file_ids": [unrelated]}))
        ok(kim.delete(f"/v1/messages/{kim.say(deals, 'gone before the hold')['id']}"))
        hold = held.place(admin, "Northwind", user_ids=[kim.id])

        offer = files.upload(kim, deals, "offer.txt", b"9,000 euros")["id"]
        root = ok(kim.post("/v1/messages", {"channel_id": deals, "text": "first", "file_ids": [offer]}))["id"]
        ok(ada.put(f"/v1/messages/{root}/reactions/👍"))
        since = moment()
        ok(ada.post("/v1/messages", {"channel_id": deals, "text": "reply", "thread_id": root}))
        ok(kim.patch(f"/v1/messages/{root}", {"text": "**second**"}))
        until = moment()
        ok(ada.delete(f"/v1/messages/{root}/reactions/👍"))
        ok(ada.delete(f"/v1/messages/{root}"))
        ok(ada.patch(f"/v1/channels/{deals}", {"topic": "Nothing to see"}))
        ok(ada.delete(f"/v1/channels/{deals}/members/{kim.id}"))
        for text in FORMULAS:
            kim.say(direct, text)
        yield SimpleNamespace(
            admin=admin,
            ada=ada,
            kim=kim,
            deals=deals,
            other=other,
            direct=direct,
            hold=hold,
            root=root,
            offer=offer,
            unrelated=unrelated,
            since=since,
            until=until,
            export=held.Export(admin, hold),
        )


def test_a_deleted_message_is_in_its_place_and_its_changes_follow(case):
    ada, kim = slack_id(case.ada.id), slack_id(case.kim.id)
    blank, _, root, reply, changed, deleted = case.export.records("deals")
    assert blank["text"] == ""
    assert (root["text"], root["user"], root["replies"]) == ("*second*", kim, [{"user": ada, "ts": reply["ts"]}])
    assert root["reactions"] == [{"name": "+1", "users": [ada], "count": 1}]
    assert case.export.files[root["files"][0]["url_private"]] == b"9,000 euros"

    def revision(record):
        return record["subtype"], record["original_ts"], record["editor_id"], record["previous_message"]["text"]

    assert revision(changed) == ("message_changed", root["ts"], kim, "first")
    assert revision(deleted) == ("message_deleted", root["ts"], ada, "*second*")
    assert changed["message"]["text"] == "*second*"
    assert root["ts"] < reply["ts"] < changed["ts"] < deleted["ts"]
    assert not any(b"unrelated" in data or b"gone before" in data for data in case.export.files.values())
    assert sorted(user["name"] for user in case.export.json("users.json")) == ["ada", "kim"]


def test_the_tables_have_each_version_reaction_and_membership(case):
    def cells(table, *columns, **filters):
        return [tuple(row[column] for column in columns) for row in case.export.rows(table, **filters)]

    offer = f"__uploads/{slack_id(case.offer)}/offer.txt"
    assert cells("messages", "action", "text", "files", "actor", message_id=case.root) == [
        ("posted", "first", offer, "kim"),
        ("edited", "**second**", offer, "kim"),
        ("deleted", "", "", "ada"),
    ]
    assert set(cells("messages", "channel", "author", "address", message_id=case.root)) == {
        ("deals", "kim", "kim@corp.example")
    }
    times = [datetime.fromisoformat(time) for (time,) in cells("messages", "time", message_id=case.root)]
    assert times[0] < datetime.fromisoformat(case.since) < times[1] < datetime.fromisoformat(case.until) < times[2]
    assert cells("reactions", "action", "user", "emoji") == [("added", "ada", "👍"), ("removed", "ada", "👍")]
    assert cells("members", "action", "user", "actor", channel="deals") == [
        ("joined", "ada", "ada"),
        ("joined", "kim", "ada"),
        ("left", "kim", "ada"),
    ]
    assert cells("channels", "action", "topic", "actor") == [("updated", "Nothing to see", "ada")]


def test_no_cell_starts_a_formula(case):
    assert [row["text"] for row in case.export.rows("messages", channel="ada, kim")] == list(FORMULAS.values())
    text = case.export.files["messages.csv"].decode("utf-8-sig")
    for delimiter in ",;\t":
        cells = [cell for row in csv.reader(io.StringIO(text, newline=""), delimiter=delimiter) for cell in row]
        assert [cell for cell in cells if cell.lstrip(' "').startswith(tuple("=+-@"))] == []
    folder = "D" + slack_id(case.direct)[1:]
    assert case.export.records(folder)[0]["text"] == "=1+1", "the JSON has the text as it was typed"


def test_a_period_has_what_happened_in_it_and_who_was_there(case):
    period = ("--since", case.since, "--until", case.until)
    export = held.Export(case.admin, case.hold, *period)
    assert [(row["action"], row["text"]) for row in export.rows("messages")] == [
        ("posted", "reply"),
        ("edited", "**second**"),
    ]
    assert [row["action"] for row in export.rows("members", channel="deals")] == ["joined", "joined"]
    assert export.uploads() == {"offer.txt": b"9,000 euros"}
    entry = ok(case.admin.get("/v1/admin/audit", params={"action": "hold.export"}))["items"][0]
    stated = {name: export.json("hold.json")[name] for name in ("since", "until")}
    assert (entry["actor_id"], entry["target"]) == (case.admin.id, case.hold)
    assert entry["details"] == {"name": "Northwind", **stated}

    days = [row["time"][:10] for row in case.export.rows("messages")]
    whole = held.Export(case.admin, case.hold, "--since", min(days), "--until", max(days))
    assert whole.evidence() == case.export.evidence(), "a last day is included"

    token = ok(case.admin.post("/v1/admin/export", {"private": True, "since": case.since}))["token"]
    page = ok(case.admin.get(f"/v1/admin/export/channels/{case.deals}/messages", params={"export": token}))
    assert [item["message"]["text"] for item in page["items"]] == ["reply"]


def test_only_a_holds_token_reads_what_it_has_kept(case):
    def status(path, person=case.admin, **scope):
        token = ok(case.admin.post("/v1/admin/export", scope))["token"]
        return person.get(f"/v1/admin/export/{path}", params={"export": token}).status_code

    for path in (f"channels/{case.deals}/events", f"files/{case.offer}"):
        assert status(path, hold_id=case.hold) == 200
        assert status(path, private=True) == 404
        assert status(path, case.kim, hold_id=case.hold) == 403
    for path in (
        *(f"channels/{case.other}/{part}" for part in ("events", "members", "messages")),
        f"files/{case.unrelated}",
    ):
        assert status(path, hold_id=case.hold, private=True) == 404


def test_wrong_options_are_named(case, tmp_path):
    for body, field in [
        ({"hold_id": "hld_" + "0" * 26}, "hold_id"),
        ({"hold_id": "Northwind"}, "hold_id"),
        ({"hold_id": case.hold, "username": "kim"}, "hold_id"),
        ({"hold_id": case.hold, "since": "yesterday"}, "since"),
        ({"since": case.until, "until": case.since}, "until"),
    ]:
        problem = check_problem(case.admin.post("/v1/admin/export", body), 422)
        assert [error["field"] for error in problem["errors"]] == [field]
    for options, status, words in [
        (["--hold", "Northwind"], 1, "no legal hold has the id 'Northwind'"),
        (["--hold", case.hold, "--only-user", "kim"], 2, "not both"),
        (["--since", "01.03.2026"], 2, "--since must be a day"),
        (["--since", "2026-03-02", "--until", "2026-03-01"], 2, "before --until"),
    ]:
        assert words in rot.ctl(case.admin, "export", "--out", tmp_path / "a.zip", *options, status=status).stderr
    assert list(tmp_path.iterdir()) == []


def test_a_node_that_ignores_the_hold_gives_no_export(case, tmp_path):
    token = tmp_path / "token"
    token.touch(0o600)
    token.write_text(case.admin.token)
    with FaultyProxy(case.admin.node) as proxy:
        released = response(200, '{"token": "t", "cluster_id": "c", "user_id": null}')
        proxy.rule = lambda head: released if head.startswith("POST /v1/admin/export") else None
        options = ["--hold", case.hold, "--out", tmp_path / "a.zip", "--server", proxy.url, "--token-file", token]
        assert "upgrade the cluster" in roost("ctl", "export", *options, status=1).stderr


@pytest.mark.long
def test_an_import_of_it_leaves_the_deleted_text_out(case, alone):
    result = run_import(register(alone, "owner"), "slack", case.export.path, links=True)
    history = result.person(slack_id(case.ada.id)).history(result.channel_id(slack_id(case.deals)))
    assert [message.get("text") for message in history] == [None, "reply"]


@pytest.mark.long
def test_an_erased_author_and_a_webhook_keep_their_names():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        admin, eve = (register(node, name) for name in ("boss", "eve"))
        ok(eve.patch("/v1/users/me", {"email": "eve@corp.example", "display_name": "Eve Moneypenny"}))
        direct = ok(admin.post("/v1/dms", {"user_ids": [eve.id]}))["id"]
        alerts = admin.channel("SHA256SUMS")["id"]
        hook = ok(admin.post("/v1/webhooks/incoming", {"channel_id": alerts, "name": "Alerts"}))
        hold = held.place(admin, channel_ids=[direct, alerts])
        url = f"{node.http}/api/v1/hooks.incoming/{hook['token']}"
        cleartext.post(url, json={"text": "Disk full", "attachments": [{"text": "on db-7"}]}).raise_for_status()
        eve.say(direct, "Forget me")
        ok(eve.put(f"/v1/messages/{admin.say(direct, 'Sure?')['id']}/reactions/👍"))
        held.erase(admin, eve.id)

        export = held.Export(admin, hold)
        assert [
            (row["author"], row["address"], row["text"]) for row in export.rows("messages", channel="boss, eve")
        ] == [
            ("eve", "eve@corp.example", "Forget me"),
            ("boss", "", "Sure?"),
            ("eve", "eve@corp.example", ""),
        ]
        assert export.rows("reactions")[0]["user"] == "eve"
        assert [row["author"] for row in export.rows("messages", channel_id=alerts)] == ["Alerts (integration)"]
        [alert] = export.rows("messages", channel_id=alerts)
        assert "on db-7" in alert["text"] and '"kind":"card"' in alert["attachments"]
        assert "Eve Moneypenny" in [user["real_name"] for user in export.json("users.json")]
        assert len(export.json("dms.json")[0]["members"]) == 2


@pytest.mark.long
def test_a_file_whose_bytes_are_lost_is_listed():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        admin, tampering = register(node, "boss"), held.Tampering()
        room, hold = admin.channel()["id"], held.place(admin, everything=True)
        lost = tampering.post(admin, room, with_file=True)["files"][0]
        doomed = files.chunks(node)
        kept = tampering.post(admin, room, with_file=True)["files"][0]
        # The smaller one is the file's end, which the node misses only after it has begun its response.
        min(doomed.values(), key=lambda path: path.stat().st_size).unlink()

        export = held.Export(admin, hold, status=1)
        [missing] = export.missing
        assert lost["id"] in missing and missing in export.process.stderr
        assert export.uploads() == {kept["name"]: tampering.uploads[kept["name"]]}
        assert len(export.rows("messages")) == 2


@pytest.mark.long
def test_damaged_history_is_listed_and_the_rest_is_exported(tmp_path):
    aged = rot.Aged(tmp_path, messages=300)
    with aged.cluster(1) as (cluster, ada):
        node = cluster.nodes[0]
        hold = held.place(ada, channel_ids=[aged.channel])
        file = rot.shard_file(node, aged.shard(node))
        node.terminate()
        rot.flip_secret(file)
        node.start().wait_ready()

        export = held.Export(ada, hold, status=1)
        [missing] = export.missing
        _, first, _, last, *_ = missing.split()
        assert int(first) <= aged.secret <= int(last) and "engineering" in missing
        found = {row["message_id"] for row in export.rows("messages", action="posted")}
        assert found == {each["id"] for seq, each in aged.history.items() if not int(first) <= seq <= int(last)}
        assert b"pay 9000" not in export.files["messages.csv"]

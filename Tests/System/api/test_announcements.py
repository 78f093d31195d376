"""Announcement channels. `test_front_ends.py` crosses the rule with every way of posting."""

import json
from datetime import UTC, datetime, timedelta

import pytest
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import check_problem, register, unique
from roostkit.rights import add, create_bot, ok
from roostkit.slack_app import SlackApp
from roostkit.sync_sockets import frame, socket_of

RIGHTS = ("post_right", "reply_right", "add_right", "poster_ids")


@pytest.fixture(scope="module")
def member(boss):
    return register(boss.node, unique("member"))


def announcements(owner, *members, **rights):
    body = {"name": unique("news"), "type": "public", "post_right": "owners", **rights}
    channel = ok(owner.post("/v1/channels", body))["id"]
    for each in members:
        add(owner, channel, each)
    return channel


def post(person, channel, **fields):
    return person.post("/v1/messages", {"channel_id": channel, "text": "Hello", **fields})


def abilities(person, channel):
    return {name for name, value in ok(person.get(f"/v1/channels/{channel}/permissions")).items() if value}


def test_a_change_reaches_members_their_permissions_and_the_audit_log(boss, member):
    channel = announcements(boss, member)
    path, root = f"/v1/channels/{channel}", boss.say(channel, "News")["id"]
    assert abilities(member, channel) == {"can_reply", "can_add_members"}
    check_problem(post(member, channel, thread_id=root, also_in_channel=True), 403, "posting_restricted")
    check_problem(member.patch(path, {"post_right": "everyone"}), 403, "forbidden")

    with socket_of(member, boss.node) as socket:
        changed = ok(boss.patch(path, {"add_right": "owners", "poster_ids": [member.id, member.id]}))
        heard = frame(socket, "channel.updated", 20)["channel"]
    for each in (changed, heard):
        assert [each[name] for name in RIGHTS] == ["owners", "everyone", "owners", [member.id]]
    assert abilities(member, channel) == {"can_post", "can_reply", "can_pin", "can_set_topic"}
    query = {"action": "channel.rights", "target": channel}
    entries = until(lambda: len(found := ok(boss.get("/v1/admin/audit", params=query))["items"]) > 1 and found)
    assert [entry["details"] for entry in entries] == [
        {"add_right": "owners", "posters_added": member.id},
        {"post_right": "owners"},
    ]

    ok(member.post(f"{path}/leave"))
    assert ok(boss.get(path))["poster_ids"] == []


def test_wrong_settings_change_nothing(boss, member):
    path = f"/v1/channels/{announcements(boss)}"
    nobody = "usr_" + "0" * 25 + "1"
    for body in ({"post_right": "nobody"}, *({"poster_ids": ids} for ids in ([member.id], ["x"], [nobody] * 101))):
        response = boss.patch(path, {**body, "topic": "Changed"})
        check_problem(response, 422, "invalid")
        assert [error["field"] for error in response.json()["errors"]] == list(body)
    assert ok(boss.get(path))["topic"] == ""
    check_problem(boss.post("/v1/channels", {"name": unique("news"), "type": "public", "poster_ids": [nobody]}), 422)
    direct = ok(boss.post("/v1/dms", {"user_ids": [member.id]}))["id"]
    check_problem(boss.patch(f"/v1/channels/{direct}", {"post_right": "owners"}), 403, "forbidden")


def test_a_message_that_was_scheduled_earlier_fails(boss, member):
    channel = announcements(boss, member, poster_ids=[member.id])
    due = (datetime.now(UTC) + timedelta(seconds=5)).isoformat()
    ok(member.post("/v1/scheduled", {"channel_id": channel, "text": "Later", "send_at": due}))
    ok(boss.patch(f"/v1/channels/{channel}", {"poster_ids": []}))
    until(lambda: ok(member.get("/v1/notifications", params={"type": "scheduled_failed"}))["items"])
    assert boss.history(channel) == []


def test_a_bots_refused_response_is_shown_only_to_the_caller(boss, member):
    bot, name = create_bot(boss), unique("roll")
    channel = announcements(boss, member, bot)
    ok(bot.put(f"/v1/bots/{bot.id}/commands", {"commands": [{"name": name}]}))
    with socket_of(bot, boss.node), socket_of(member, boss.node) as socket:
        body = {"channel_id": channel, "text": f"/{name}"}
        invoked = until(lambda: (response := member.post("/v1/commands", body)).is_success and response.json())
        ok(bot.post(f"/v1/commands/{invoked['id']}/answer", {"text": "Six", "in_channel": True}))
        assert "Six" in json.dumps(frame(socket, "command.answered", 20))
    assert boss.history(channel) == []


def test_an_apps_refused_responses_are_shown_only_to_the_caller(boss, member):
    name, channel = unique("roll"), announcements(boss, member)
    with SlackApp(boss, commands=[name]) as app, socket_of(member, boss.node) as socket:

        @app.bolt.command(f"/{name}")
        def roll(ack, respond):
            ack(text="Rolling", response_type="in_channel")
            respond(text="Six", response_type="in_channel")

        def run():
            ok(member.post("/v1/commands", {"channel_id": channel, "text": f"/{name}"}))

        app.join(boss, channel)
        run()
        frames = []
        until(lambda: frames.append(socket.recv(timeout=20)) or all(word in str(frames) for word in ("Rolling", "Six")))
        assert boss.history(channel) == []
        ok(boss.patch(f"/v1/channels/{channel}", {"poster_ids": [app.id]}))
        run()
        until(lambda: {message["text"] for message in boss.history(channel)} == {"Rolling", "Six"})


@pytest.mark.long
def test_the_rule_holds_when_the_leader_dies_after_a_change():
    """Every node is killed once, so one of them has led the channel's shard."""
    with Cluster(3, ("--registration", "open", "--rate-limits", "off", "--shards", "16")) as cluster:
        boss = register(cluster.start().nodes[0], "boss")
        member = register(boss.node, "member")
        cluster.wait_replicated(boss.token)
        channel = announcements(boss, member)

        def settled(person, **fields):
            def attempt():
                response = post(person, channel, **fields)
                return response.status_code != 503 and [response]

            return until(attempt, 60)[0]

        for victim in cluster.nodes:
            cluster.wait_leaders_settled(boss.token)
            ok(boss.patch(f"/v1/channels/{channel}", {"post_right": "everyone"}))
            accepted = ok(settled(member, client_id=f"before-{victim.name}"))
            ok(boss.patch(f"/v1/channels/{channel}", {"post_right": "owners"}))
            victim.kill()
            for node in cluster.others(victim):
                check_problem(settled(member.on(node), client_id=unique("after")), 403, "posting_restricted")
                assert ok(settled(member.on(node), client_id=f"before-{victim.name}"))["id"] == accepted["id"]
            victim.start().wait_ready()
            check_problem(settled(member.on(victim)), 403, "posting_restricted")
        assert len(boss.history(channel)) == 3

"""Our objects against Slack's, member by member.

`slack_members.json` has the names and types from `json-logs/samples` of slackapi/java-slack-sdk (commit 86ff7ca9),
without the files' thumbnails. A sample has every member that was ever seen, also those of Enterprise Grid, canvases
and Slack Connect. Its `absent` lists the members that these objects of Roost lack.
"""

import json
from pathlib import Path

from roostkit import cleartext, team
from roostkit.rest import register, unique
from roostkit.rights import ok
from roostkit.slack_app import SlackApp, eventually
from roostkit.slack_calls import slack_id

SAMPLES = json.loads(Path(__file__).with_name("slack_members.json").read_text())
TYPES = {str: "string", bool: "boolean", int: "number", list: "array", dict: "object"}


def compare(name, *objects):
    """The sample's members that none of the objects has. The others must have the sample's types."""
    theirs = {member: kind for kind, members in SAMPLES[name].items() if kind != "absent" for member in members.split()}
    ours = {member: value for each in objects for member, value in each.items()}
    for member in theirs.keys() & ours.keys():
        assert ours[member] is None or TYPES[type(ours[member])] == theirs[member], f"{name}.{member}"
    return " ".join(sorted(theirs.keys() - ours.keys()))


def test_objects_and_events_have_the_members_of_slacks_samples(boss, server):
    kinds = ["message", "app_mention", "file_shared", "reaction_added", "pin_added", "member_joined_channel"]
    kinds += ["member_left_channel", "channel_created", "channel_rename", "channel_archive", "channel_unarchive"]
    with SlackApp(boss, server, events=kinds, read_email=True) as app:
        for kind in kinds:
            app.bolt.event(kind)(lambda: None)
        client, ann, room = app.client, register(boss.node), boss.channel()["id"]
        path, channel = f"/v1/channels/{room}", slack_id(room)
        app.join(boss, room)
        ok(boss.put(f"{path}/members/{ann.id}"))
        ok(boss.put(f"/v1/admin/users/{ann.id}/email", {"email": unique("ann") + "@example.org"}))
        ok(boss.post("/v1/groups", {"handle": unique("crew"), "name": "Crew", "user_ids": [ann.id]}))
        root = boss.say(room, "Root")["id"]
        file = team.upload(boss, "notes.txt", b"notes", channel_id=room)
        for more in ({}, {"file_ids": [file]}):
            body = {"channel_id": room, "text": f"@{app.name} see", "thread_id": root, **more}
            reply = ok(boss.post("/v1/messages", body))["id"]
        ok(boss.put(f"/v1/messages/{reply}/reactions/👍"))
        ok(boss.put(f"/v1/messages/{reply}/pin"))
        ok(boss.patch(f"/v1/messages/{reply}", {"text": "Changed"}))
        hook = ok(boss.post("/v1/webhooks/incoming", {"channel_id": room, "name": "Pager"}))
        alert = {"text": "Down", "icon_emoji": ":fire:", "thread_ts": root}
        cleartext.request("POST", hook["url"], json=alert).raise_for_status()
        own = client.chat_postMessage(
            channel=channel,
            text="Hi",
            attachments=[{"text": "Card"}],
            metadata={"event_type": "t", "event_payload": {}},
        )["message"]
        ok(boss.patch(path, {"name": unique("renamed")}))
        ok(boss.patch(path, {"topic": "Topic"}))
        ok(ann.post(f"{path}/leave"))
        ok(boss.post(f"{path}/archive"))
        ok(boss.post(f"{path}/unarchive"))

        def events(name):
            return eventually(
                lambda: [each for each in app.events() if each.get("subtype", each["type"]) == name], name
            )

        users = [client.users_info(user=slack_id(each), include_locale=True)["user"] for each in (ann.id, app.id)]
        objects = {
            "auth.test": [client.auth_test().data],
            "user": users,
            "profile": [each["profile"] for each in users],
            "bot": [client.bots_info(bot=own["bot_id"])["bot"]],
            "bot_profile": [own["bot_profile"]],
            "channel": [client.conversations_info(channel=channel)["channel"]],
            "team": [client.team_info()["team"]],
            "usergroup": client.usergroups_list(include_users=True)["usergroups"],
            "file": [
                client.files_info(file=events("file_shared")[0]["file_id"])["file"],
                *events("file_share")[0]["files"],
            ],
            "event_callback": [app.requests[0].body],
            "channel_created": [each["channel"] for each in events("channel_created")],
            "channel_rename": [each["channel"] for each in events("channel_rename")],
        }
        # The app must get the message's other events first.
        events("channel_unarchive")
        ok(boss.delete(f"/v1/messages/{reply}"))
        objects |= {name: events(name) for name in SAMPLES.keys() - objects.keys()}
        objects["message"] += [own, events("message_changed")[0]["message"]]
    absent = {name: compare(name, *objects[name]) for name in SAMPLES}
    assert absent == {name: sample.get("absent", "") for name, sample in SAMPLES.items()}

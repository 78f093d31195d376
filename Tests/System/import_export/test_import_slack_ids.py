"""After an import, a team's bots go on with the ids that they have stored."""

import pytest
from slack_sdk.errors import SlackApiError

from roostkit import cleartext
from roostkit.archives import OPTIONS
from roostkit.exports import SlackExport, run_import, slack_time
from roostkit.nodes import Cluster
from roostkit.releases import at_data_version
from roostkit.rest import register, unique
from roostkit.rights import ok
from roostkit.slack_app import NodeClient, SlackApp, eventually

METADATA = {"event_type": "incident", "event_payload": {"id": 7}}
EVENTS = ["message.channels", "message.im", "reaction_added"]


@pytest.fixture(scope="module")
def admin():
    with Cluster(1, OPTIONS) as cluster:
        yield register(cluster.start().nodes[0], "admin")


class Team(SlackExport):
    """Two people and a bot. The bot has posted two alerts within one millisecond."""

    def __init__(self):
        super().__init__()
        self.ann, self.bo = self.user(unique("ann")), self.user(unique("bo"))
        self.bot_id, self.app_id, self.group, self.handle = *map(self.new_id, "BAS"), unique("oncall")
        self.bot = self.user(unique("pager"), {"bot_id": self.bot_id, "api_app_id": self.app_id}, is_bot=True)
        self.room = self.channel(unique("alerts"), [self.ann, self.bo, self.bot])
        self.secret = self.channel(unique("board"), [self.ann], "groups")
        self.direct = self.channel(None, [self.ann, self.bot], "dms")
        at = self.next_time()
        self.first, self.second = slack_time(at, 100), slack_time(at, 200)
        self.say(self.room, self.bot, "disk full", ts=self.first)
        self.say(self.room, self.bot, "db down", ts=self.second, bot_id=self.bot_id, metadata=METADATA)
        self.last = slack_time(self.next_time() + 123, 459)
        self.say(self.room, self.ann, f"<!subteam^{self.group}|@{self.handle}> look", ts=self.last)
        self.say(self.direct, self.ann, "hello")
        self.say(self.secret, self.ann, "between us")


class ImportedApp(SlackApp):
    """The app of an imported bot, in Socket Mode."""

    def __init__(self, admin, bot):
        super().__init__(admin, events=EVENTS)
        self.id = bot

    def create(self):
        self.keys = ok(self.owner.post("/v1/apps", {"bot_id": self.id, **self._settings}))


def refusal(call, **arguments):
    with pytest.raises(SlackApiError) as raised:
        call(**arguments)
    return raised.value.response["error"]


def texts(messages):
    return [message["text"] for message in messages]


def test_an_imported_bot_becomes_the_app_and_nothing_changes_for_it(admin, tmp_path):
    team = Team()
    result = run_import(admin, "slack", team.write(tmp_path / "export.zip"), links=True)
    ann, bo, room = result.person(team.ann), result.person(team.bo), result.channel_id(team.room)
    assert [message["client_id"] for message in ann.history(room) if message["user_id"] == ann.id] == [None]

    with ImportedApp(admin, result.user_id(team.bot)) as app:
        slack = app.client
        me = slack.auth_test()
        assert [me[name] for name in ("user_id", "bot_id", "app_id", "team_id", "user")] == [
            team.bot, team.bot_id, team.app_id, f"T{team.team}", result.username(team.bot)]
        assert slack.users_info(user=team.bo)["user"]["id"] == team.bo
        assert slack.bots_info(bot=team.bot_id)["bot"]["user_id"] == team.bot
        assert set(slack.conversations_members(channel=team.room)["members"]) == {team.ann, team.bo, team.bot}
        assert slack.conversations_open(users=team.ann)["channel"]["id"] == team.direct
        assert refusal(slack.conversations_history, channel=team.secret) == "channel_not_found"
        history = slack.conversations_history(channel=team.room)["messages"]
        assert [message["ts"] for message in history] == [team.last, team.second, team.first]
        assert history[1]["metadata"] == METADATA
        one = slack.conversations_history(channel=team.room, latest=team.first, inclusive=True, limit=1)
        assert texts(one["messages"]) == ["disk full"]

        ok(admin.post("/v1/groups", {"handle": team.handle, "user_ids": [ann.id]}))
        assert slack.usergroups_users_list(usergroup=team.group)["users"] == [team.ann]
        alert = f"<@{team.bo}> <!subteam^{team.group}> see <#{team.room}>"
        posted = slack.chat_postMessage(channel=team.room, text=alert, thread_ts=team.second)
        assert (posted["channel"], posted["message"]["thread_ts"]) == (team.room, team.second)
        assert f"<@{team.bo}> <!subteam^{team.group}|@{team.handle}> see <#{team.room}" in posted["message"]["text"]
        for person in (ann, bo):
            eventually(lambda person=person: ok(person.get("/v1/notifications"))["items"], "the mention")
        assert slack.chat_update(channel=team.room, ts=team.first, text="disk fine")["ts"] == team.first
        old = ann.history(room)
        assert texts(old[:2]) == ["disk fine", "db down"] and old[1]["reply_count"] == 1
        assert slack.chat_getPermalink(channel=team.room, message_ts=team.first)["permalink"].endswith(
            f"/{room}/{old[0]['seq']}")
        assert refusal(slack.chat_delete, channel=team.room, ts=team.first[:-3] + "300") == "message_not_found"

        ok(bo.post("/v1/messages", {"channel_id": room, "text": "on it", "thread_id": old[1]["id"]}))
        event = app.wait(lambda request: request.body.get("event", {}).get("text") == "on it").body
        assert [event["event"][name] for name in ("channel", "user", "thread_ts")] == [team.room, team.bo, team.second]
        assert (event["team_id"], event["api_app_id"]) == (f"T{team.team}", team.app_id)
        ok(admin.delete(f"/v1/messages/{old[2]['id']}"))
        assert eventually(lambda: [each for each in app.events() if "deleted_ts" in each])[0]["deleted_ts"] == team.last


def test_webhooks_blocks_and_mcp_take_the_ids(admin, tmp_path):
    team = Team()
    result = run_import(admin, "slack", team.write(tmp_path / "export.zip"), links=True)
    bo, room = result.person(team.bo), result.channel_id(team.room)
    ok(admin.post(f"/v1/channels/{room}/join"))
    hook = ok(admin.post("/v1/webhooks/incoming", {"channel_id": room, "name": "Monitor"}))
    cleartext.post(hook["url"], json={"text": f"<@{team.bo}> db down", "thread_ts": team.second}).raise_for_status()
    eventually(lambda: ok(bo.get("/v1/notifications"))["items"], "the mention")
    assert [message["reply_count"] for message in bo.history(room)[:2]] == [0, 1]

    with ImportedApp(admin, result.user_id(team.bot)) as app:
        menu = {"type": "users_select", "action_id": "who", "initial_user": team.ann}
        block = {"type": "section", "text": {"type": "mrkdwn", "text": f"<@{team.bo}>"}, "accessory": menu}
        app.client.chat_postMessage(channel=team.room, text="pick", blocks=[block])
        [shown] = bo.history(room)[-1]["blocks"]
        assert shown["accessory"]["initial"] == result.user_id(team.ann)
        assert shown["text"]["markdown"]["text"] == f"@{bo.name}"

        def read(channel):
            call = {"name": "read_messages", "arguments": {"channel": channel}}
            answer = cleartext.post(
                admin.node.http + "/mcp", json={"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call},
                headers={"Authorization": f"Bearer {app.keys['bot_token']}"})
            return answer.json()["result"]["content"][0]["text"]

        assert "disk full" in read(team.room)
        link = "https://acme.slack.example/archives/{}/p" + team.second.replace(".", "")
        thread = read(link.format(team.room))
        assert thread.count("db down") == 2 and "disk full" not in thread
        assert read(link.format(team.secret)) == read("no-such-channel")


def test_only_an_administrator_makes_an_imported_bot_an_app(admin, tmp_path):
    team = Team()
    team.say(team.channel(None, [team.ann, "USLACKBOT"], "dms"), team.ann, "a note")
    result = run_import(admin, "slack", team.write(tmp_path / "export.zip"), links=True)
    bot, ann = result.user_id(team.bot), result.person(team.ann)

    def waiting():
        return [each["user"]["id"] for each in ok(admin.get("/v1/bots", params={"imported": "true"}))["items"]]

    assert ann.get("/v1/bots", params={"imported": "true"}).status_code == 403
    assert ann.post("/v1/apps", {"bot_id": bot}).status_code == 403
    for other in (ann.id, result.user_id("USLACKBOT")):
        assert admin.post("/v1/apps", {"bot_id": other}).status_code == 422
    assert bot in waiting()
    manifest = {"display_information": {"name": "Other"}, "oauth_config": {"scopes": {"bot": ["chat:write"]}}}
    app = ok(admin.post("/v1/apps", {"bot_id": bot, "manifest": manifest}))
    assert (app["user"]["username"], app["scopes"]) == (result.username(team.bot), ["write"])
    assert bot not in waiting() and admin.post("/v1/apps", {"bot_id": bot}).status_code == 409
    run_import(admin, "slack", tmp_path / "export.zip")
    assert NodeClient(app["bot_token"], [admin.node]).auth_test()["user_id"] == team.bot


def test_a_conversation_that_began_in_roost_gets_its_id(admin, tmp_path):
    export, other = SlackExport(), register(admin.node, unique("other"))
    people = {export.user(unique("there")): each.name for each in (admin, other)}
    direct = export.channel(None, people, "dms")
    opened = ok(admin.get("/api/conversations.open", params={"users": other.id}))["channel"]["id"]
    maps = [part for key, name in people.items() for part in ("--map", f"{key}={name}")]
    run_import(admin, "slack", export.write(tmp_path / "export.zip"), *maps)
    # The id is the import's last write, and the node's copy of the directory follows a moment later.
    found = eventually(lambda: ok(admin.get("/api/conversations.info", params={"channel": direct})).get("channel"))
    assert found["id"] == opened


def test_the_id_follows_a_channel_that_has_become_private(admin, tmp_path):
    team = Team()
    early = team.write(tmp_path / "first.zip")
    first = run_import(admin, "slack", early)
    team.lists["channels"].remove(team.channels[team.room])
    team.lists["groups"].append(team.channels[team.room])
    team.say(team.room, team.ann, "now private")
    run_import(admin, "slack", team.write(tmp_path / "second.zip"))
    assert run_import(admin, "slack", early).report["details"]["slack_id_taken"] == [team.room]
    with ImportedApp(admin, first.user_id(team.bot)) as app:
        assert app.client.conversations_info(channel=team.room)["channel"]["is_private"]


@pytest.mark.long
def test_a_workspace_of_the_previous_release_gets_the_ids_by_repeating_the_import(tmp_path, monkeypatch):
    team = Team()
    team.say(team.room, team.ann, "", files=[team.file("plan.txt")])
    path = team.write(tmp_path / "export.zip")
    with Cluster(1, OPTIONS) as cluster:
        [node] = cluster.nodes
        with monkeypatch.context() as previous:
            previous.setenv("ROOST_BIN", at_data_version(4))
            cluster.start()
            admin = register(node, "admin")
            result = run_import(admin, "slack", path)
            keys = ok(admin.post("/v1/apps", {"username": "early"}))
            early = NodeClient(keys["bot_token"], [node])
            known = early.conversations_join(channel=result.channel_id(team.room))["channel"]["id"]
            before = early.conversations_history(channel=known)["messages"]
        node.terminate()
        cluster.start()
        assert run_import(admin, "slack", path).report["changed"]["slack_id_not_kept"] > 0
        eventually(lambda: admin.post("/v1/cluster/upgrade/finalize").status_code == 204, "finalizing", 60)
        team.extra[f"__uploads/{team.messages[team.room][-1]['files'][0]['id']}/plan.txt"] = b"plan"
        assert run_import(admin, "slack", team.write(tmp_path / "whole.zip")).report["changed"]["file_added"] == 1

        # The app that ran meanwhile sees no id change, and may use both.
        after = early.conversations_history(channel=team.room)["messages"]
        assert [(each["ts"], each["user"]) for each in after] == [(each["ts"], each["user"]) for each in before]
        assert early.conversations_info(channel=team.room)["channel"]["id"] == known
        with ImportedApp(admin, result.user_id(team.bot)) as app:
            assert app.client.conversations_info(channel=known)["channel"]["id"] == team.room
            for ts, old in zip((team.last, team.second, team.first), before[1:], strict=True):
                for name in (ts, old["ts"]):
                    found = app.client.conversations_history(channel=team.room, latest=name, inclusive=True, limit=1)
                    assert texts(found["messages"])[0][-4:] == old["text"][-4:]
                    [root] = app.client.conversations_replies(channel=team.room, ts=name)["messages"]
                    assert root["ts"] == old["ts"]

"""Slack's Web API with an app's token, as slack_sdk calls it."""

import re
import time
import uuid
from pathlib import Path

import pytest
from slack_sdk import WebClient
from slack_sdk.errors import SlackApiError
from slack_sdk.http_retry.builtin_handlers import RateLimitErrorRetryHandler

from roostkit import cleartext, mail
from roostkit.nodes import Cluster
from roostkit.rest import register, unique
from roostkit.rights import ok
from roostkit.slack_app import eventually

PAGE = Path(__file__).parents[3] / "docs" / "api" / "slack.md"


def slack_id(roost_id):
    return {"usr": "U", "chn": "C", "grp": "S"}[roost_id[:3]] + roost_id[4:].upper()


def roost_id(channel):
    return "chn_" + channel[1:].lower()


def refused(call, **arguments):
    with pytest.raises(SlackApiError) as error:
        call(**arguments)
    assert error.value.response.status_code == 200
    return error.value.response["error"]


def texts(response):
    return [message["text"] for message in response["messages"]]


def make_app(owner, scopes=("read", "write", "manage")):
    """A client. `id` is its bot's in Roost, and `native` has the bot's own token."""
    made = ok(owner.post("/v1/bots", {"username": unique("app"), "scopes": list(scopes)}))
    keys = ok(owner.post(f"/v1/bots/{made['user']['id']}/app", {"events": []}))
    client = WebClient(token=keys["bot_token"], base_url=f"{owner.node.http}/api/")
    client.id, client.native = made["user"]["id"], WebClient(token=made["token"], base_url=client.base_url)
    return client


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    mailbox = mail.Folder(tmp_path_factory.mktemp("mail"))
    with mail.workspace(mailbox.url) as cluster:
        cluster.mailbox = mailbox
        cluster.ada, cluster.ben = (register(cluster.nodes[0], name) for name in ("ada", "ben"))
        yield cluster


@pytest.fixture(scope="module")
def app(team):
    return make_app(team.ada)


@pytest.fixture
def room(team, app):
    """A public channel with ada and the app, by Slack's id."""
    made = team.ada.channel()["id"]
    ok(team.ada.put(f"/v1/channels/{made}/members/{app.id}"))
    return slack_id(made)


def test_the_page_lists_the_methods_that_exist(app):
    with pytest.raises(SlackApiError) as error:
        app.api_call("calls.add")
    assert error.value.response["error"] == "unknown_method"
    served = set(re.findall(r"\w+(?:\.\w+)+", error.value.response["response_metadata"]["messages"][0]))
    methods = PAGE.read_text().partition("\n## Events")[0]
    table = "".join(line for line in methods.splitlines() if line.startswith("|"))
    assert set(re.findall(r"`(\w+(?:\.\w+)+)`", table)) == served | {"apps.connections.open"}


def test_an_app_learns_who_and_where_it_is(team, app):
    me = app.auth_test()
    assert (me["user_id"], me["bot_id"][0], me["team_id"][0]) == (slack_id(app.id), "B", "T")
    assert {"chat:write", "users:read"} <= set(me.headers["x-oauth-scopes"].split(","))
    assert (
        app.team_info()["team"].items() >= {"id": me["team_id"], "name": "Harbor Labs", "domain": "harbor-labs"}.items()
    )
    assert app.bots_info(bot=me["bot_id"])["bot"]["user_id"] == me["user_id"]
    assert refused(app.bots_info, bot=slack_id(team.ada.id)) == "bot_not_found"
    assert app.team_profile_get()["profile"]["fields"] == []
    assert app.api_test(foo="bar")["args"] == {"foo": "bar"}
    reader = make_app(team.ada, ["read"])
    assert "chat:write" not in reader.auth_test().headers["x-oauth-scopes"]
    assert refused(reader.conversations_create, name="nope") == "missing_scope"


def test_a_bots_own_token_keeps_roosts_ids(app, room):
    assert app.native.auth_test().data.keys() == {"ok", "url", "team", "user", "user_id", "bot_id"}
    posted = app.native.chat_postMessage(channel=room, text="*up*")
    assert posted["channel"] == roost_id(room) and posted["ts"].startswith(roost_id(room) + ".")
    assert posted["message"] == {"type": "message", "user": app.id, "text": "**up**", "ts": posted["ts"]}
    assert app.native.conversations_history(channel=room)["messages"][0]["ts"] == posted["ts"]
    assert re.fullmatch(r"\d{10}\.\d{6}", app.chat_update(channel=room, ts=posted["ts"], text="down")["ts"])


def test_users_and_groups(team, app):
    ok(team.ben.patch("/v1/users/me", {"display_name": "Ben van Dyk", "time_zone": "Asia/Tokyo"}))
    ben = app.users_info(user=slack_id(team.ben.id))["user"]
    assert (ben["name"], ben["real_name"], ben["tz_offset"], ben["is_bot"]) == ("ben", "Ben van Dyk", 9 * 3600, False)
    assert app.users_profile_get(user=ben["id"])["profile"]["last_name"] == "van Dyk"
    assert cleartext.get(ben["profile"]["image_72"].replace(mail.PUBLIC_URL, team.nodes[0].http)).status_code == 200
    names = [user["name"] for page in app.users_list(limit=2) for user in page["members"]]
    assert {"admin", "ada", "ben"} <= set(names) and names == sorted(set(names))
    assert refused(app.users_list, cursor="made-up") == "invalid_cursor"
    assert refused(app.users_info, user="U" + "0" * 26) == refused(app.users_info, user="U123") == "user_not_found"
    assert app.users_getPresence(user=ben["id"])["presence"] == "away"
    assert app.users_setPresence(presence="auto")["ok"]
    assert refused(app.users_setPresence, presence="busy") == "invalid_presence"

    group = ok(team.admin.post("/v1/groups", {"handle": "oncall", "name": "On call", "user_ids": [team.ben.id]}))
    listed = eventually(lambda: app.usergroups_list(include_users=True)["usergroups"])
    assert [(each["id"], each["handle"], each["users"]) for each in listed] == [
        (slack_id(group["id"]), "oncall", [ben["id"]])
    ]
    assert app.usergroups_users_list(usergroup=listed[0]["id"])["users"] == [ben["id"]]
    posted = app.chat_postMessage(channel=ben["id"], text=f"<!subteam^{listed[0]['id']}> wake up")
    assert team.ben.history(roost_id(posted["channel"]))[0]["text"] == "@oncall wake up"


def test_addresses_need_an_administrators_consent_and_proof(team):
    client, ben = make_app(team.ada), slack_id(team.ben.id)
    mail.verify(team.ben, team.mailbox)
    ok(team.ada.patch("/v1/users/me", {"email": "the-boss@example.org"}))
    assert "email" not in client.users_info(user=ben)["user"]["profile"]
    assert refused(client.users_lookupByEmail, email=team.ben.address) == "missing_scope"

    ok(team.admin.patch(f"/v1/bots/{client.id}/app", {"read_email": True}))
    eventually(lambda: "users:read.email" in client.auth_test().headers["x-oauth-scopes"])
    found = client.users_lookupByEmail(email=team.ben.address)["user"]
    assert (found["id"], found["profile"]["email"]) == (ben, team.ben.address)
    assert "email" not in client.users_info(user=slack_id(team.ada.id))["user"]["profile"]
    assert refused(client.users_lookupByEmail, email="the-boss@example.org") == "users_not_found"
    assert refused(client.native.users_lookupByEmail, email=team.ben.address) == "missing_scope"


def test_history_by_pages_and_by_times(app, room):
    stamps = [app.chat_postMessage(channel=room, text=f"n{number}")["ts"] for number in range(6)]
    assert stamps == sorted(set(stamps), key=float) and abs(float(stamps[0]) - time.time()) < 300
    app.chat_postMessage(channel=room, text="reply", thread_ts=stamps[0])
    app.chat_delete(channel=room, ts=stamps[3])

    def history(**arguments):
        return [texts(page) for page in app.conversations_history(channel=room, **arguments)]

    assert history(limit=2) == [["n5", "n4"], ["n2", "n1"], ["n0"]]
    assert history(limit=5) == [["n5", "n4", "n2", "n1", "n0"]]
    assert history(oldest=stamps[1], latest=stamps[5]) == [["n4", "n2"]]
    assert history(oldest=stamps[1], latest=stamps[5], inclusive=True) == [["n5", "n4", "n2", "n1"]]
    assert history(latest=stamps[2], inclusive=True, limit=1)[0] == ["n2"]
    assert history(oldest=stamps[0], limit=2) == [["n2", "n1"], ["n5", "n4"]]
    assert history(oldest=str(int(time.time()) + 3600)) == history(latest="1000") == [[]]
    assert history(oldest="0", latest=str(time.time() + 3600), limit=1)[0] == ["n5"]
    assert refused(app.conversations_history, channel=room, oldest="yesterday") == "invalid_ts_oldest"
    assert refused(app.chat_delete, channel=room, ts=stamps[3]) == "message_not_found"
    assert refused(app.chat_delete, channel=room, ts="1000000000." + stamps[0][-6:]) == "message_not_found"


@pytest.mark.filterwarnings("ignore:assistant.threads.setStatus is deprecated")
def test_texts_and_threads(team, app, room):
    ada, ben = slack_id(team.ada.id), slack_id(team.ben.id)
    root = app.chat_postMessage(channel=room, text=f"<@{ada}> see <#{room}>")["ts"]
    stored = team.ada.history(roost_id(room))[0]
    assert stored["parsed"]["mentions"] == [team.ada.id] and f"<#{roost_id(room)}>" in stored["text"]
    ok(
        team.ada.post(
            "/v1/messages",
            {"channel_id": roost_id(room), "text": "ask @ben **now** & <then>", "thread_id": stored["id"]},
        )
    )
    reply = app.conversations_replies(channel=room, ts=root)["messages"][1]
    assert (reply["text"], reply["thread_ts"], reply["user"]) == (f"ask <@{ben}> *now* &amp; &lt;then&gt;", root, ada)
    assert "bot_id" not in reply

    last = app.chat_postMessage(channel=room, text="done", thread_ts=reply["ts"], reply_broadcast=True)
    assert last["message"]["thread_ts"] == root
    shown, first = app.conversations_history(channel=room)["messages"]
    assert (shown["subtype"], shown["thread_ts"]) == ("thread_broadcast", root)
    assert (first["thread_ts"], first["reply_count"], first["latest_reply"], first["bot_id"][0]) == (
        root,
        2,
        last["ts"],
        "B",
    )
    pages = [
        [each["ts"] for each in page["messages"]] for page in app.conversations_replies(channel=room, ts=root, limit=1)
    ]
    assert pages == [[root, reply["ts"]], [root, last["ts"]]]
    assert texts(app.conversations_replies(channel=room, ts=last["ts"])) == ["done"]
    link = app.chat_getPermalink(channel=room, message_ts=reply["ts"])["permalink"]
    assert link == f"{mail.PUBLIC_URL}/#/c/{roost_id(room)}/t/{stored['seq']}/{stored['seq'] + 1}"
    assert refused(app.chat_update, channel=room, ts=reply["ts"], text="mine") == "cant_update_message"
    assert refused(app.chat_postMessage, channel=room, text="lost", thread_ts="1.000001") == "thread_not_found"
    assert app.conversations_mark(channel=room, ts=last["ts"])["ok"]
    assert app.assistant_threads_setStatus(channel_id=room, thread_ts=root, status="is thinking")["ok"]


def test_a_persons_message_has_rich_text(team, app, room):
    name = app.auth_test()["user"]
    team.ada.say(roost_id(room), f"@{name} find **this** at https://example.org/a :tada:\n```\n<b>\n```\n> said")
    [message] = app.conversations_history(channel=room)["messages"]
    section, code, quote = message["blocks"][0]["elements"]
    assert section["elements"][:7] == [
        {"type": "user", "user_id": slack_id(app.id)},
        {"type": "text", "text": " find "},
        {"type": "text", "text": "this", "style": {"bold": True}},
        {"type": "text", "text": " at "},
        {"type": "link", "url": "https://example.org/a"},
        {"type": "text", "text": " "},
        {"type": "emoji", "name": "tada"},
    ]
    assert code == {"type": "rich_text_preformatted", "elements": [{"type": "text", "text": "<b>"}]}
    assert quote == {"type": "rich_text_quote", "elements": [{"type": "text", "text": "said"}]}
    assert str(uuid.UUID(message["client_msg_id"])) == message["client_msg_id"]
    copy = app.chat_postMessage(channel=room, text="A copy", blocks=message["blocks"])["message"]
    assert copy["blocks"] == message["blocks"] and "client_msg_id" not in copy
    assert app.users_info(user=message["user"], include_locale=True)["user"]["locale"] == "en-US"


def test_an_app_reads_back_its_attachments_and_metadata_and_an_update_keeps_them(team, app, room):
    def state():
        message = app.conversations_history(channel=room, include_all_metadata=True)["messages"][0]
        return message["text"], message.get("attachments"), message.get("metadata")

    card = {"title": "db1", "color": "danger", "fields": [{"title": "State", "value": "down"}], "id": 1}
    first, second = ({"event_type": "incident", "event_payload": {"step": step}} for step in (1, 2))
    ts = app.chat_postMessage(channel=room, text="Alert", attachments=[card], metadata=first)["ts"]
    assert state() == ("Alert", [card], first)
    app.chat_update(channel=room, ts=ts, text="Seen")
    assert state() == ("Seen", [card], first)
    app.api_call("chat.update", json={"channel": room, "ts": ts, "metadata": second})
    assert state() == ("Seen", [card], second)
    app.chat_update(channel=room, ts=ts, text="Over", attachments=[], metadata={})
    assert state() == ("Over", None, None)
    large = {"event_type": "a", "event_payload": {"text": "x" * 20_000}}
    assert refused(app.chat_postMessage, channel=room, text="a", metadata=large) == "metadata_too_large"

    forged = [{"type": "app_source", "metadata": first}]
    ok(team.ada.post("/v1/messages", {"channel_id": roost_id(room), "text": "Mine", "attachments": forged}))
    assert state() == ("Mine", None, None)


def test_a_webhooks_message_is_a_bot_message(team, app, room):
    hook = ok(team.ada.post("/v1/webhooks/incoming", {"channel_id": roost_id(room), "name": "CI"}))
    assert mail.call(team.nodes[0], f"/api/v1/hooks.incoming/{hook['token']}", text="green").text == "ok"
    [message] = app.conversations_history(channel=room)["messages"]
    assert (message["subtype"], message["username"], message["bot_id"][0]) == ("bot_message", "CI", "B")


def test_reactions_and_pins(team, app, room):
    item = {"channel": room, "timestamp": app.chat_postMessage(channel=room, text="Ship it?")["ts"]}
    ok(team.admin.post("/v1/emoji", {"name": "shipit", "alias": "🚀"}))
    assert eventually(lambda: app.emoji_list()["emoji"]) == {"shipit": "alias:rocket"}
    for name in ("thumbsup", "wave::skin-tone-3", "shipit", "eyes"):
        app.reactions_add(name=name, **item)
    app.reactions_remove(name="eyes", **item)
    reactions = app.reactions_get(**item)["message"]["reactions"]
    assert [each["name"] for each in reactions] == ["+1", "wave::skin-tone-3", "shipit"]
    assert reactions[0] == {"name": "+1", "users": [slack_id(app.id)], "count": 1}
    assert {refused(app.reactions_add, name=name, **item) for name in ("+1", "shipit")} == {"already_reacted"}
    assert refused(app.reactions_add, name="no-such-thing", **item) == "invalid_name"
    assert refused(app.reactions_remove, name="eyes", **item) == "no_reaction"

    app.pins_add(**item)
    assert refused(app.pins_add, **item) == "already_pinned"
    [pin] = app.pins_list(channel=room)["items"]
    assert (pin["message"]["ts"], pin["message"]["pinned_to"]) == (item["timestamp"], [room])
    app.pins_remove(**item)
    assert refused(app.pins_remove, **item) == "no_pin"


def test_the_life_of_an_incidents_channel(team, app):
    name, ada, ben = unique("incident"), slack_id(team.ada.id), slack_id(team.ben.id)
    channel = app.conversations_create(name=name, is_private=True)["channel"]["id"]
    assert refused(app.conversations_create, name=name) == "name_taken"
    assert refused(app.conversations_create, name="x" * 100) == "invalid_name"

    def members():
        return {user for page in app.conversations_members(channel=channel, limit=2) for user in page["members"]}

    assert refused(app.conversations_invite, channel=channel, users=[ada, "U123"]) == "user_not_found"
    assert members() == {slack_id(app.id)}
    app.conversations_invite(channel=channel, users=[ada])
    assert refused(app.conversations_invite, channel=channel, users=[ada]) == "already_in_channel"
    app.conversations_invite(channel=channel, users=[ada, ben])
    assert members() == {slack_id(app.id), ada, ben}
    app.conversations_kick(channel=channel, user=ben)
    assert refused(app.conversations_kick, channel=channel, user=ben) == "not_in_channel"

    app.conversations_setPurpose(channel=channel, purpose="Repair db1")
    app.conversations_setTopic(channel=channel, topic=f"Lead: <@{ada}>\n<https://s.example|status> &amp; more")
    topic = "Lead: @ada status (https://s.example) & more"
    assert ok(team.ada.get(f"/v1/channels/{roost_id(channel)}"))["topic"] == f"{topic} ⓘ Repair db1"
    assert refused(app.conversations_setTopic, channel=channel, topic="x" * 1024) == "too_long"
    info = app.conversations_rename(channel=channel, name=name + "-done")["channel"]
    assert (info["name"], info["is_private"], info["num_members"]) == (name + "-done", True, 2)
    assert (info["topic"]["value"], info["purpose"]["value"]) == (topic.replace("&", "&amp;"), "Repair db1")

    app.conversations_archive(channel=channel)
    assert refused(app.conversations_archive, channel=channel) == "already_archived"
    assert refused(app.chat_postMessage, channel=channel, text="late") == "is_archived"
    app.conversations_unarchive(channel=channel)
    assert refused(app.conversations_unarchive, channel=channel) == "not_archived"


def test_an_app_sees_only_what_its_bot_may(team):
    client, ada = make_app(team.ada), slack_id(team.ada.id)
    public, hidden, shared = (slack_id(team.ada.channel(kind=kind)["id"]) for kind in ("public", "private", "private"))
    ok(team.ada.put(f"/v1/channels/{roost_id(shared)}/members/{client.id}"))
    direct = client.conversations_open(users=[ada])["channel"]
    group = client.conversations_open(users=[ada, slack_id(team.ben.id)])["channel"]
    assert (direct["id"][0], direct["user"], group["is_mpim"]) == ("D", ada, True)

    def listed(method, **arguments):
        return [each["id"] for page in method(limit=2, **arguments) for each in page["channels"]]

    kinds = "public_channel,private_channel,im,mpim"
    own = sorted([shared, direct["id"], group["id"]])
    eventually(lambda: sorted(listed(client.users_conversations, types=kinds)) == own)
    open_ones = listed(client.conversations_list)
    assert public in open_ones and sorted(listed(client.conversations_list, types=kinds)) == sorted(open_ones + own)
    eventually(lambda: listed(client.users_conversations, user=ada, types="private_channel") == [shared])
    for method in (
        client.conversations_info,
        client.conversations_history,
        client.conversations_members,
        client.conversations_join,
        client.pins_list,
    ):
        assert refused(method, channel=hidden) == "channel_not_found"
    assert refused(client.conversations_history, channel=public) == "not_in_channel"
    assert client.conversations_join(channel=public)["channel"]["is_member"]
    assert client.conversations_join(channel=public)["warning"] == "already_in_channel"
    assert refused(client.conversations_archive, channel=public) == "restricted_action"
    client.conversations_leave(channel=shared)
    assert refused(client.conversations_history, channel=shared) == "channel_not_found"


def test_scheduled_messages(app, room):
    later = int(time.time()) + 3600
    made = app.chat_scheduleMessage(channel=room, text="Stand-up", post_at=later)["scheduled_message_id"]
    [waiting] = app.chat_scheduledMessages_list(channel=room)["scheduled_messages"]
    assert waiting.items() >= {"id": made, "channel_id": room, "post_at": later, "text": "Stand-up"}.items()
    app.chat_deleteScheduledMessage(channel=room, scheduled_message_id=made)
    assert (
        refused(app.chat_deleteScheduledMessage, channel=room, scheduled_message_id=made)
        == "invalid_scheduled_message_id"
    )
    assert refused(app.chat_scheduleMessage, channel=room, text="a", post_at=1000) == "time_in_past"
    assert refused(app.chat_scheduleMessage, channel=room, text="a", post_at=later * 2) == "time_too_far"


def test_a_files_title_is_shown_below_blocks(app, room):
    blocks = [{"type": "section", "text": {"type": "mrkdwn", "text": "The figures"}}]
    app.files_upload_v2(channel=room, content="a", title="Weekly sales", blocks=blocks)
    [message] = app.conversations_history(channel=room)["messages"]
    assert [block["text"]["text"] for block in message["blocks"]] == ["The figures", "Weekly sales"]


def test_files(team, app, room):
    sent = app.files_upload_v2(channel=room, content="a,b\n", filename="report.csv", initial_comment="Weekly")["file"]
    [message] = app.conversations_history(channel=room)["messages"]
    assert [(file["id"], file["filetype"], file["size"]) for file in message["files"]] == [(sent["id"], "csv", 4)]
    file = app.files_info(file=sent["id"])["file"]
    assert file["shares"]["public"][room][0]["ts"] == message["ts"]
    url = file["url_private"].replace(mail.PUBLIC_URL, team.nodes[0].http)
    headers = {"Authorization": f"Bearer {app.token}"}
    eventually(lambda: cleartext.get(url, headers=headers).text == "a,b\n")
    private = app.files_upload_v2(content="mine", filename="notes.txt")["file"]["id"]
    assert app.files_info(file=private)["file"]["name"] == "notes.txt"
    assert refused(make_app(team.ada).files_info, file=private) == "file_not_found"


@pytest.mark.long
def test_a_scheduled_message_is_posted_with_its_blocks(app, room):
    blocks = [{"type": "section", "block_id": "a", "text": {"type": "plain_text", "text": "Lunch"}}]
    app.chat_scheduleMessage(channel=room, text="Lunch", blocks=blocks, post_at=int(time.time()) + 10)
    [message] = eventually(lambda: app.conversations_history(channel=room)["messages"], seconds=90)
    assert [block["block_id"] for block in message["blocks"]] == ["a"]


@pytest.mark.long
def test_slacks_client_waits_out_the_rate_limit():
    with Cluster(1, ["--registration", "open", "--shards", "16"]) as cluster:
        cluster.start()
        client = make_app(register(cluster.nodes[0], "admin"))
        with cleartext.Client(base_url=client.base_url, headers={"Authorization": f"Bearer {client.token}"}) as http:
            responses = (http.post("api.test") for _ in range(20_000))
            limited = next(response for response in responses if response.status_code != 200)
        assert (limited.status_code, limited.json()["error"]) == (429, "ratelimited")
        assert int(limited.headers["Retry-After"]) >= 1
        client.retry_handlers.append(RateLimitErrorRetryHandler(max_retry_count=3))
        assert all(client.api_test()["ok"] for _ in range(20))


def test_history_has_the_latest_live_reply_of_each_of_many_threads(app: WebClient, room: str) -> None:
    def post(root: str | None = None) -> str:
        return app.chat_postMessage(channel=room, text="hello", thread_ts=root)["ts"]

    roots = [post() for _ in range(9)]
    latest = {root: post(root) for root in roots}
    latest[roots[0]] = post(roots[0])
    app.chat_delete(channel=room, ts=post(roots[-1]))
    # Nine threads are found by one scan, and two by a query each.
    for limit in (9, 2):
        shown = app.conversations_history(channel=room, limit=limit)["messages"]
        assert {each["ts"]: each["latest_reply"] for each in shown} == {root: latest[root] for root in roots[-limit:]}

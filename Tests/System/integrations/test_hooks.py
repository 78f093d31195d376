"""Incoming webhooks as tools use them: Slack's own client, forms of Jenkins and curl, GitHub's repeats."""
import json

import pytest
from slack_sdk.models.attachments import Attachment
from slack_sdk.webhook import WebhookClient

from roostkit.incoming_hooks import OK, post, told
from roostkit.rest import check_problem, register, unique

ISSUE = {"action": "opened", "issue": {"number": 3, "title": "@everyone *look*", "html_url": "https://git.example/3"},
         "repository": {"name": "boat", "full_name": "sea/boat"}, "sender": {"login": "lin"}}
ALERT = {"version": "4", "status": "firing", "alerts": [
    {"status": "firing", "labels": {"alertname": "Full", "instance": "db1"},
     "annotations": {"summary": "Disk of db1"}}]}
# As Jenkins wrote until its plugin learned JSON.
FORM = {"payload": json.dumps({"attachments": [{"color": "danger", "fields": [{"value": "boat #7 failed"}]}]})}


def test_slacks_own_client_posts(cluster, owner, hook):
    for number, node in enumerate(cluster.nodes):
        client = WebhookClient(f"{node.http}/api/v1/hooks.incoming/{hook['token']}")
        answer = client.send(text=f"*build* {number}", attachments=[Attachment(text="done", color="good")])
        assert (answer.status_code, answer.body) == (200, "ok")
    messages = owner.history(hook["channel_id"])
    assert [m["text"] for m in messages] == [f"**build** {n}\n🟢 done" for n in range(3)]
    assert {m["user_id"] for m in messages} == {messages[0]["user_id"]} != {owner.id}
    sender, layout = messages[0]["attachments"]
    assert layout["parts"] == [{"kind": "card", "offset": 12, "length": 7, "color": "good"}]
    assert (sender["type"], sender["name"]) == ("sender", "builds")
    assert sender["hook_id"].removeprefix("whk_") == messages[0]["user_id"].removeprefix("usr_")


@pytest.mark.parametrize("suffix, request_, text", [
    ("", {"data": FORM}, "🔴 boat #7 failed"),
    ("", {"content": b'{"text":"50 % of 1+2"}', "headers": {"content-type": "application/x-www-form-urlencoded"}},
     "50 % of 1+2"),
    ("/github", {"json": ISSUE, "headers": {"x-github-event": "issues"}},
     "**lin** opened issue [#3 @everyone \\*look\\*](https://git.example/3)"),
    ("/alertmanager", {"json": ALERT}, "🔴 **Full**: Disk of db1\ninstance: db1"),
    ("/grafana", {"json": {"title": "CPU", "state": "ok"}}, "🟢 **CPU**"),
])
def test_tools_post_what_people_read(cluster, owner, hook, suffix, request_, text):
    assert told(post(cluster.nodes[1], hook, suffix, **request_)) == OK
    [message] = owner.history(hook["channel_id"])
    assert message["text"] == text
    assert message["parsed"]["mentions"] == [] and not message["parsed"]["mentions_channel"]


def test_a_delivery_of_github_is_posted_once(cluster, owner, hook):
    for delivery in ("one", "one", "two"):
        for node in cluster.nodes[:2]:
            headers = {"x-github-event": "issues", "x-github-delivery": delivery}
            assert told(post(node, hook, "/github", json=ISSUE, headers=headers)) == OK
    assert len(owner.history(hook["channel_id"])) == 2


@pytest.mark.parametrize("body, status, word", [
    (b"{}", 400, "no_text"), (b'{"text":""}', 400, "no_text"), (b"text", 400, "invalid_payload"),
    (b'{"text":', 400, "invalid_payload"), (b"", 400, "invalid_payload"),
])
def test_refusals_have_slacks_words_and_a_cause(cluster, hook, body, status, word):
    answer = post(cluster.nodes[2], hook, content=body, headers={"content-type": "application/json"})
    assert told(answer) == (status, word, "text/plain")
    assert answer.headers["roost-hook-error"].endswith(".")


def test_a_token_ends_at_once_on_all_nodes(cluster, owner, hook):
    def tells(hook):
        return {told(post(node, hook, json={"text": "a"}))[:2] for node in cluster.nodes}

    path = f"/v1/webhooks/incoming/{hook['id']}"
    rotated = owner.on(cluster.nodes[1]).post(path + "/rotate").json()
    assert rotated["id"] == hook["id"] and rotated["url"].endswith(rotated["token"])
    assert tells(hook) == {(404, "no_service")} and tells(rotated) == {(200, "ok")}
    listed = owner.get("/v1/webhooks/incoming", params={"channel_id": hook["channel_id"]})
    assert [item["name"] for item in listed.json()["items"]] == ["builds"]
    assert rotated["token"] not in listed.text and "secret" not in listed.text
    assert owner.on(cluster.nodes[2]).delete(path).status_code == 204
    assert tells(rotated) == {(404, "no_service")}
    check_problem(owner.delete(path), 404, "not_found")


def test_a_payload_chooses_neither_channel_nor_author(cluster, owner, hook):
    other = owner.channel()
    wishes = {"channel": f"#{other['name']}", "channel_id": other["id"], "user_id": owner.id, "username": "Ada"}
    assert told(post(cluster.nodes[0], hook, json={"text": "a", **wishes})) == OK
    [message] = owner.history(hook["channel_id"])
    assert message["user_id"] != owner.id and owner.history(other["id"]) == []


def test_no_log_names_a_token(cluster, hook):
    for node in cluster.nodes:
        post(node, hook, json={"text": "a"})
        post(node, hook, content=b"{")
        post(node, hook, "/nowhere", json={"text": "a"})
    assert all(hook["token"] not in (node.folder / "log").read_text() for node in cluster.nodes)


def test_hooks_belong_to_a_channels_owners(cluster, owner, hook):
    member = register(cluster.nodes[1], unique("member"))
    assert member.post(f"/v1/channels/{hook['channel_id']}/join").status_code == 204
    new = {"channel_id": hook["channel_id"], "name": "mine"}
    check_problem(member.post("/v1/webhooks/incoming", new), 403, "forbidden")
    check_problem(member.get("/v1/webhooks/incoming", params=new), 403, "forbidden")
    check_problem(member.delete(f"/v1/webhooks/incoming/{hook['id']}"), 403, "forbidden")
    check_problem(owner.post("/v1/webhooks/incoming", {"name": ""}), 422, "invalid")


def test_a_repeated_creation_makes_one_hook(cluster, owner):
    new = {"channel_id": owner.channel()["id"], "name": "once"}
    made = [owner.on(node).post("/v1/webhooks/incoming", new, headers={"Idempotency-Key": "a"}).json()
            for node in cluster.nodes[:2]]
    assert made[0]["id"] == made[1]["id"] and made[0]["token"] == made[1]["token"]


def test_an_archived_channel_takes_nothing(cluster, owner, hook):
    assert owner.post(f"/v1/channels/{hook['channel_id']}/archive").status_code == 204
    assert told(post(cluster.nodes[1], hook, json={"text": "a"}))[:2] == (410, "channel_is_archived")

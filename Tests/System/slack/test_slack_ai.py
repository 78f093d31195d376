"""AI apps: streamed answers, assistant threads, titles and suggested prompts."""

import contextlib

import pytest
from roostkit.assistant_app import FEEDBACK, PROMPTS, assistant_app
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import register, unique
from roostkit.rights import ok
from roostkit.slack_app import NodeClient, SlackApp, eventually
from roostkit.slack_calls import Frames, error_of, slack_id
from slack_sdk.errors import SlackApiError

pytestmark = pytest.mark.filterwarnings("ignore:assistant.threads")

OPTIONS = ["--registration", "open", "--rate-limits", "off"]


class Room:
    """A person, an app, and a channel with both in it."""

    def __init__(self, person, app, stack):
        self.person, self.app, self.client = person, app, app.client
        self.id = person.channel()["id"]
        self.channel = slack_id(self.id)
        app.join(person, self.id)
        self.root = person.say(self.id, "A question")
        self.frames = Frames(person, stack)

    def start(self, **arguments):
        """The arguments that name the new stream."""
        ts = self.client.chat_startStream(channel=self.channel, thread_ts=self.root["id"], **arguments)["ts"]
        return {"channel": self.channel, "ts": ts}

    def answer(self):
        return ok(self.person.get(f"/v1/threads/{self.root['id']}"))["items"][-1]


@pytest.fixture
def room(boss):
    with SlackApp(boss) as app, contextlib.ExitStack() as stack:
        yield Room(boss, app, stack)


def test_a_stream_grows_without_a_log_entry_for_each_word(room):
    stream = room.start(markdown_text="Count:")
    before = metric(room.person.node, "roost_raft_commands_applied_total")
    for number in range(100):
        room.client.chat_appendStream(**stream, markdown_text=f" {number}")
    assert metric(room.person.node, "roost_raft_commands_applied_total") - before < 25
    assert room.frames.take("message.streaming", " 98 99")["message_id"] == room.answer()["id"]
    stopped = room.client.chat_stopStream(
        **stream, markdown_text=" **done**", blocks=[FEEDBACK], metadata={"event_type": "cost", "event_payload": {}})
    counted = "Count: " + " ".join(map(str, range(100)))
    assert room.answer()["text"] == counted + " **done**"
    assert (stopped["message"]["text"], stopped["message"]["metadata"]["event_type"]) == (counted + " *done*", "cost")
    assert [block["type"] for block in room.answer()["blocks"]] == ["markdown", "context_actions"]
    for method in (room.client.chat_appendStream, room.client.chat_stopStream):
        assert error_of(method, **stream, markdown_text="late") == "message_not_in_streaming_state"


def test_tasks_change_in_place(room):
    def task(number, status, **more):
        return {"type": "task_update", "id": str(number), "title": f"Step {number}", "status": status, **more}

    stream = room.start(task_display_mode="plan", chunks=[{"type": "plan_update", "title": "Plan"}, task(1, "pending")])
    room.client.chat_appendStream(**stream, markdown_text="Working.", chunks=[task(2, "in_progress")])
    unknown = {**stream, "chunks": [{"type": "x"}]}
    assert error_of(room.client.api_call, api_method="chat.appendStream", json=unknown) == "invalid_chunks"
    source = {"type": "url", "url": "https://wiki.example/a", "text": "Wiki"}
    room.client.chat_stopStream(**stream, chunks=[task(1, "complete", output="Found it", sources=[source])])
    lines = [line for line in room.answer()["text"].splitlines() if line]
    assert lines == ["**Plan**", "✓ Step 1", "Found it", "[Wiki](https://wiki.example/a)", "▸ Step 2", "Working."]


def test_a_full_stream_refuses_more_and_keeps_what_it_accepted(room):
    stream = room.start(markdown_text="```\n")
    line = "print('wörd') # " + "x" * 60 + "\n"
    accepted = 0
    while accepted < 30:
        try:
            room.client.chat_appendStream(**stream, markdown_text=line * 40)
        except SlackApiError as error:
            assert error.response["error"] == "msg_too_long"
            break
        accepted += 1
    assert 5 < accepted < 29
    room.client.chat_stopStream(**stream)
    texts = [block["text"] for block in room.answer()["blocks"]]
    assert sum(text.count(line) for text in texts) == accepted * 40
    assert len(texts) > 1 and all(text.startswith("```\n") and text.endswith("\n```") for text in texts)


def test_only_an_app_that_may_still_write_continues_its_stream(room):
    stream = room.start()
    with SlackApp(room.person) as other:
        other.join(room.person, room.id)
        assert error_of(other.client.chat_appendStream, **stream, markdown_text="x") == "message_not_owned_by_app"
    plain = room.client.chat_postMessage(channel=room.channel, text="No stream")["ts"]
    append = room.client.chat_appendStream
    assert error_of(append, channel=room.channel, ts=plain, markdown_text="x") == "message_not_in_streaming_state"
    ok(room.person.patch(f"/v1/channels/{room.id}", {"reply_right": "owners"}))
    assert error_of(append, **stream, markdown_text="x") == "restricted_action"
    ok(room.person.patch(f"/v1/channels/{room.id}", {"reply_right": "everyone"}))
    room.client.chat_update(**stream, text="Withdrawn")
    assert error_of(append, **stream, markdown_text="x") == "message_not_in_streaming_state"
    ok(room.person.delete(f"/v1/messages/{room.answer()['id']}"))
    assert error_of(append, **stream, markdown_text="x") == "message_not_found"


@pytest.mark.long
def test_the_text_of_an_app_that_never_stops_is_stored(room):
    stream = room.start(markdown_text="Half")
    room.client.chat_appendStream(**stream, markdown_text=" an answer")
    eventually(lambda: room.answer()["text"] == "Half an answer\n…", "the text so far", 60)
    room.client.chat_stopStream(**stream, markdown_text=", and the rest")
    assert room.answer()["text"] == "Half an answer, and the rest"


@pytest.mark.long
def test_a_stream_goes_to_any_node_and_survives_the_loss_of_one():
    with Cluster(3, OPTIONS) as cluster, contextlib.ExitStack() as stack:
        nodes = cluster.start().nodes
        ada = register(nodes[2], "ada")
        cluster.wait_replicated(ada.token)
        room = Room(ada, stack.enter_context(SlackApp(ada)), stack)
        clients = [NodeClient(room.app.keys["bot_token"], [node]) for node in nodes]
        stream = room.start(markdown_text="0")
        for number in range(1, 10):
            clients[number % 3].chat_appendStream(**stream, markdown_text=f" {number}")
        room.frames.take("message.streaming", "0 1 2 3 4 5 6 7 8 9")
        nodes[0].kill()
        eventually(lambda: ada.post("/v1/messages", {"channel_id": room.id, "text": "up"}).is_success, "a leader", 60)
        clients[1].chat_appendStream(**stream, markdown_text=" 10")
        nodes[0].start()
        cluster.wait_replicated(ada.token)
        clients[1].chat_appendStream(**stream, markdown_text=" 11")
        room.frames.take("message.streaming", "0 1 2 3 4 5 6 7 8 9 10 11")
        for node in nodes[1:]:
            node.kill()
        for node in nodes[1:]:
            node.start()
        cluster.wait_replicated(ada.token)
        clients[2].chat_stopStream(**stream)
        assert room.answer()["text"] == " ".join(map(str, range(12)))


def test_a_direct_message_to_an_assistant_starts_a_thread(boss, server):
    ada = register(boss.node, unique("ada"))
    with assistant_app(boss, server) as (app, model), contextlib.ExitStack() as stack:
        direct = ok(ada.post("/v1/dms", {"user_ids": [app.id]}))["id"]
        frames = Frames(ada, stack)
        root = ada.say(direct, "Where do I start?")
        assert frames.take("assistant.status")["thread_id"] == root["id"]
        model.may_start.set()
        frames.take("message.streaming", "report")
        model.may_finish.set()
        answer = frames.take("message.edited", "lunch")["message"]
        assert (answer["thread_id"], answer["text"]) == (root["id"], "First, **the harbor** report. Then lunch.")
        assert model.conversations[0][0] == "Where do I start?"
        [started], asked = app.events("assistant_thread_started"), app.events("message")[0]
        assert started["assistant_thread"]["thread_ts"] == asked["thread_ts"] == asked["ts"]

        def click(value):
            return ada.post(f"/v1/messages/{answer['id']}/actions",
                            {"block_id": "rating", "action_id": "feedback", "value": value})

        assert click("great").status_code == 422
        ok(click("bad"))
        assert app.wait(lambda request: "actions" in request.body).body["actions"][0]["value"] == "bad"

        frames.take("assistant.updated", "Try this")
        path = f"/v1/bots/{app.id}/conversation"
        item = {"thread_id": root["id"], "title": "About: Where do I start?", "prompts_title": "Try this"}
        assert ok(ada.post(path))["items"] == [{**item, "prompts": PROMPTS}]
        assert eventually(lambda: app.events("app_home_opened"))[0]["tab"] == "messages"
        assert boss.post(path).status_code == 409, "another person has no such conversation"
        ok(ada.delete(f"/v1/messages/{root['id']}"))
        assert ok(ada.post(path))["items"] == []


def test_titles_and_prompts_need_a_direct_conversation(room):
    title = {"channel_id": room.channel, "thread_ts": room.root["id"], "title": "A title"}
    assert error_of(room.client.agents_sessions_rename, **title) == "method_not_supported_for_channel_type"
    for status, text in (("processing", "…"), ("active", "")):
        room.client.agents_sessions_setStatus(channel_id=room.channel, thread_ts=room.root["id"], status=status)
        assert room.frames.take("assistant.status")["text"] == text
    ben = register(room.person.node, unique("ben"))
    ok(ben.post(f"/v1/channels/{room.id}/join"))
    status = {"channel_id": room.id, "thread_ts": room.root["id"]}
    assert ok(ben.post("/api/assistant.threads.setStatus", {**status, "status": "a person's words"}))["ok"]
    room.client.assistant_threads_setStatus(**status, status="is busy")
    assert room.frames.take("assistant.status")["text"] == "is busy"
    direct = room.client.conversations_open(users=slack_id(room.person.id))["channel"]["id"]
    suggest = room.client.assistant_threads_setSuggestedPrompts
    assert error_of(suggest, channel_id=direct, prompts=PROMPTS * 5) == "invalid_arguments"
    suggest(channel_id=direct, prompts=PROMPTS)
    assert room.frames.take("assistant.updated")["item"]["thread_id"] is None

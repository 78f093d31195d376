"""A Bolt app with the assistant middleware, which streams what an imitated model writes."""

import contextlib
import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from slack_bolt import Assistant

from roostkit import cleartext
from roostkit.slack_app import SlackApp

EVENTS = ["assistant_thread_started", "message.im", "app_home_opened"]
PROMPTS = [{"title": "Plan my day", "message": "What is first today?"}]
FEEDBACK = {
    "type": "context_actions",
    "block_id": "rating",
    "elements": [{
        "type": "feedback_buttons",
        "action_id": "feedback",
        "positive_button": {"text": {"type": "plain_text", "text": "Helpful"}, "value": "good"},
        "negative_button": {"text": {"type": "plain_text", "text": "Not helpful"}, "value": "bad"},
    }],
}


class Model(ThreadingHTTPServer):
    """Answers a conversation word by word. It waits for `may_start`, and in the middle for `may_finish`."""

    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Answering)
        self.may_start, self.may_finish = threading.Event(), threading.Event()
        self.conversations = []

    def ask(self, conversation):
        """Yields the words as they arrive."""
        url = f"http://127.0.0.1:{self.server_port}"
        with cleartext.Client() as client, client.stream("POST", url, json=conversation, timeout=120) as answer:
            yield from (json.loads(line) for line in answer.iter_lines())


class _Answering(BaseHTTPRequestHandler):
    def do_POST(self):
        conversation = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.conversations.append(conversation)
        self.send_response(200)
        self.end_headers()
        halves = ((self.server.may_start, "First, **the harbor** report."), (self.server.may_finish, "Then lunch."))
        for gate, text in halves:
            gate.wait(120)
            for word in text.split():
                self.wfile.write(json.dumps(word + " ").encode() + b"\n")

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def assistant_app(owner, server=None, **options):
    """Yields the `SlackApp` and its `Model`."""
    assistant = Assistant()
    with Model() as model, SlackApp(owner, server, events=EVENTS, **options) as app:
        threading.Thread(target=model.serve_forever, args=(0.05,), daemon=True).start()

        @assistant.thread_started
        def greet(say, set_suggested_prompts):
            say("How can I help?")
            set_suggested_prompts(prompts=PROMPTS, title="Try this")

        @assistant.user_message
        def answer(payload, client, context, set_status, set_title, say_stream):
            set_title(f"About: {payload['text']}")
            set_status("is thinking…")
            thread = client.conversations_replies(channel=context.channel_id, ts=context.thread_ts)["messages"]
            stream = say_stream(buffer_size=1)
            for word in model.ask([each["text"] for each in thread if "subtype" not in each]):
                stream.append(markdown_text=word)
            stream.stop(blocks=[FEEDBACK])

        app.bolt.use(assistant)
        app.bolt.action("feedback")(lambda ack: ack())
        app.bolt.event("app_home_opened")(lambda: None)
        try:
            yield app, model
        finally:
            model.may_start.set()
            model.may_finish.set()
            model.shutdown()

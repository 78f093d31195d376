"""A Bolt app on loopback, by signed HTTP or in Socket Mode.

    with AppServer() as server, Cluster(1, [*options, "--webhook-allow", server.allowed]) as cluster:
        ...
        with SlackApp(owner, server if mode == "http" else None, events=["app_mention"], commands=["deploy"]) as app:
            @app.bolt.command("/deploy")
            def deploy(ack):
                ack("Starting")

            app.join(owner, channel_id)
            ...
            request = app.wait(lambda request: request.body.get("command") == "/deploy")

Entering creates the bot, the app and its commands, and returns when the app can be reached. Listeners can be added at
any time.
"""
import contextlib
import socket
import socketserver
import threading
import time
from collections import namedtuple
from wsgiref.simple_server import WSGIRequestHandler, WSGIServer, make_server

from slack_bolt import App
from slack_bolt.adapter.socket_mode import SocketModeHandler
from slack_bolt.adapter.wsgi import SlackRequestHandler
from slack_sdk import WebClient

from roostkit.rest import unique

MODES = ("http", "socket")

# `headers` has lower-case names. Bolt reports a Socket Mode retry in the same headers as an HTTP one.
Request = namedtuple("Request", "body headers")


def eventually(look, what="the condition", seconds=30):
    """The first true result of `look`."""
    end = time.monotonic() + seconds
    while not (found := look()):
        assert time.monotonic() < end, f"waited {seconds} s for {what}"
        time.sleep(0.02)
    return found


class NodeClient(WebClient):
    """Slack's client, pointed at the first of the nodes that runs, as a load balancer would."""

    def __init__(self, token, nodes):
        self.nodes = list(nodes)
        super().__init__(token=token, timeout=30)
        self.proxy = None

    @property
    def base_url(self):
        return next((node for node in self.nodes if node.is_running()), self.nodes[0]).http + "/api/"

    @base_url.setter
    def base_url(self, _):
        """Drops the default, slack.com."""


class _Server(socketserver.ThreadingMixIn, WSGIServer):
    daemon_threads = True
    request_queue_size = 128


class _QuietHandler(WSGIRequestHandler):
    def log_message(self, *_):
        pass


class AppServer:
    """One port for any number of HTTP apps. It exists before the nodes, which must be told to allow it."""

    def __enter__(self):
        self.apps = {}
        self._server = make_server("127.0.0.1", 0, self._serve, _Server, _QuietHandler)
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self._server.shutdown()
        self._server.server_close()

    @property
    def allowed(self):
        """For `--webhook-allow`."""
        return f"127.0.0.1:{self._server.server_port}"

    def _serve(self, environ, start):
        app = self.apps.get(environ["PATH_INFO"])
        status = 503 if app is None else app.take_failure()
        if status is None:
            return SlackRequestHandler(app.bolt, path=environ["PATH_INFO"])(environ, start)
        environ["wsgi.input"].read(int(environ.get("CONTENT_LENGTH") or 0))
        start(f"{status} Failed", [("Content-Length", "0")])
        return []


class SlackApp:
    """An app of `owner`: by HTTP on `server`, or without one in Socket Mode.

    `nodes` are those that it calls, in order of preference (default: the owner's). Other keywords go into the body of
    `POST /v1/bots/{id}/app`.

    bolt      the `slack_bolt.App`
    client    a `WebClient` with the bot's token
    id, name  of the bot, as Roost has them
    keys      `bot_token`, `app_token` and `signing_secret`
    requests  what passed Bolt's check of the signature, in order of arrival, except the bot's own events
    failures  statuses with which the server answers the next requests, before Bolt sees them
    """

    def __init__(self, owner, server=None, *, events=(), commands=(), nodes=None, scopes=None, **settings):
        self.owner, self.server = owner, server
        self.nodes = list(nodes or [owner.node])
        self.requests, self.failures = [], []
        self.name = unique("app")
        self.url = server and f"http://{server.allowed}/{self.name}"
        self._bot = {"username": self.name, **({"scopes": list(scopes)} if scopes else {})}
        self._settings = {"events": list(events), **({"request_url": self.url} if server else {}), **settings}
        self._commands = [{"name": name} for name in commands]
        self._handler = None

    def create(self):
        self.id = _done(self.owner.post("/v1/bots", self._bot))["user"]["id"]
        self.keys = _done(self.owner.post(f"/v1/bots/{self.id}/app", self._settings))

    def __enter__(self):
        self.create()
        if self._commands:
            _done(self.owner.put(f"/v1/bots/{self.id}/commands", {"commands": self._commands}))
        self.client = NodeClient(self.keys["bot_token"], self.nodes)
        self.bolt = App(client=self.client, signing_secret=self.keys["signing_secret"])
        self.bolt.use(self._record)
        self.connect()
        return self

    def __exit__(self, *_):
        self.disconnect()

    def connect(self):
        if self.server:
            self.server.apps[f"/{self.name}"] = self
            return
        # The client notices a killed node only at its next ping.
        self._handler = SocketModeHandler(self.bolt, self.keys["app_token"], ping_interval=2)
        self._handler.client.proxy = None
        self._handler.connect()
        eventually(lambda: self.session, "the Socket Mode connection")

    def disconnect(self):
        """Until `connect`, an HTTP app answers 503, and a Socket Mode app has no connection."""
        if self.server:
            self.server.apps.pop(f"/{self.name}", None)
        elif handler := self._handler:
            self._handler = None
            handler.client.auto_reconnect_enabled = False
            # Otherwise closing waits for a blocked read to time out.
            if line := handler.client.current_session and handler.client.current_session.sock:
                with contextlib.suppress(OSError):
                    line.shutdown(socket.SHUT_RDWR)
            handler.close()

    @property
    def session(self):
        """The id of the Socket Mode connection, or None. It changes when the app reconnects."""
        client = self._handler and self._handler.client
        return client.session_id() if client and client.is_connected() else None

    def join(self, member, channel_id):
        """Has `member` add the bot to a channel."""
        _done(member.put(f"/v1/channels/{channel_id}/members/{self.id}"))

    def wait(self, matches, seconds=30):
        """The first request that matches, past or future."""
        return eventually(lambda: next(filter(matches, list(self.requests)), None), "a request to the app", seconds)

    def events(self, kind=None):
        """The inner events so far, all or of one type."""
        found = [request.body["event"] for request in list(self.requests) if "event" in request.body]
        return [event for event in found if kind in (None, event["type"])]

    def take_failure(self):
        try:
            return self.failures.pop(0)
        except IndexError:
            return None

    def _record(self, body, request, next):
        self.requests.append(Request(body, {name: values[0] for name, values in request.headers.items() if values}))
        next()


def _done(answer):
    assert answer.is_success, f"{answer.request.method} {answer.request.url.path}: {answer.status_code} {answer.text}"
    return answer.json() if answer.content else None

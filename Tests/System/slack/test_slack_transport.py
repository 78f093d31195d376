"""How payloads reach a Slack app: signed HTTP, and Socket Mode with its tickets, connections and failures."""
import contextlib
import json
import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from roostkit import cleartext
from roostkit.nodes import Cluster
from roostkit.proxies import Proxy, documented_options
from roostkit.rest import register, unique
from roostkit.slack_app import MODES, SlackApp, eventually
from websockets.exceptions import ConnectionClosed, InvalidStatus
from websockets.sync.client import connect

OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]


@pytest.fixture(scope="module")
def pool():
    with ThreadPoolExecutor(4) as threads:
        yield threads


class BareApp:
    """A Socket Mode app without a library, with one command and a channel to run it in."""

    def __init__(self, owner):
        self.owner, self.command = owner, unique("do")
        self.id = owner.post("/v1/bots", {"username": unique("app")}).json()["user"]["id"]
        self.path = f"/v1/bots/{self.id}/app"
        self.keys = owner.post(self.path, {"events": []}).json()
        assert owner.put(f"/v1/bots/{self.id}/commands", {"commands": [{"name": self.command}]}).is_success
        self.room = owner.channel()["id"]
        assert owner.put(f"/v1/channels/{self.room}/members/{self.id}").is_success

    def open(self, token=None, node=None):
        headers = {"Authorization": f"Bearer {token or self.keys['app_token']}"}
        url = (node or self.owner.node).http + "/api/apps.connections.open"
        return cleartext.post(url, headers=headers, timeout=30).json()

    @contextlib.contextmanager
    def connection(self, url=None, **options):
        with connect(url or self.open()["url"], proxy=None, **options) as line:
            line.hello = frame(line)
            assert line.hello["type"] == "hello"
            yield line

    def run(self, text="", node=None):
        body = {"channel_id": self.room, "text": f"/{self.command} {text}"}
        return self.owner.on(node or self.owner.node).post("/v1/commands", body)

    @property
    def presence(self):
        return self.owner.get("/v1/presence", params={"user_ids": self.id}).json()["items"][0]["status"]


def frame(line, seconds=30):
    return json.loads(line.recv(seconds))


def acknowledge(line):
    envelope = frame(line)
    line.send(json.dumps({"envelope_id": envelope["envelope_id"]}))
    return envelope


def end_of(line):
    """The reason of the `disconnect` frame, and the close code after it."""
    notice = frame(line)
    assert notice["type"] == "disconnect"
    with pytest.raises(ConnectionClosed) as closed:
        line.recv(30)
    return notice["reason"], closed.value.rcvd.code


def handshake_status(url):
    with pytest.raises(InvalidStatus) as refused:
        connect(url, proxy=None).close()
    return refused.value.response.status_code


def metric(node, name):
    text = cleartext.get(node.http + "/metrics", timeout=30).text
    return float(re.search(rf"^{re.escape(name)} (\S+)$", text, re.M).group(1))


@pytest.mark.parametrize("mode", MODES)
def test_bolt_gets_a_command_unchanged_and_its_response_returns(boss, server, mode):
    text, name, room = "a+b = 100% ä 日本 🐔 ~*", unique("echo"), boss.channel()["id"]
    acknowledged = 'roost_app_payloads_total{result="acknowledged"}'
    before = metric(boss.node, acknowledged)
    with SlackApp(boss, server if mode == "http" else None, commands=[name]) as app:
        app.bolt.command(f"/{name}")(lambda ack: ack("Heard", response_type="in_channel"))
        app.join(boss, room)
        assert boss.post("/v1/commands", {"channel_id": room, "text": f"/{name} {text}"}).status_code == 202
        assert app.wait(lambda request: "command" in request.body).body["text"] == text
        eventually(lambda: any(message["text"] == "Heard" for message in boss.history(room)), "the response")
    assert metric(boss.node, acknowledged) == before + 1


def test_only_the_app_token_gets_a_url_and_it_works_once(boss, server):
    app = BareApp(boss)
    assert app.open(app.keys["bot_token"])["error"] == "not_allowed_token_type"
    assert app.open(boss.token)["error"] == app.open("xapp-1-A-2-3")["error"] == "invalid_auth"
    url = app.open()["url"]
    assert url.startswith(boss.node.ws + "?")
    assert handshake_status(url[:-8] + "AAAAAAAA") == handshake_status(boss.node.ws + "?ticket=") == 401
    # Slack's Go client sends a foreign origin.
    with app.connection(url, origin="https://api.example") as line:
        assert line.hello["connection_info"]["app_id"] == "A" + app.id.removeprefix("usr_").upper()
        assert line.ping(b"session:1.5").wait(30)
        assert handshake_status(url) == 401
        eventually(lambda: app.presence == "online", "the app being online")
        assert boss.patch(app.path, {"request_url": f"http://{server.allowed}/app"}).is_success
        assert end_of(line) == ("link_disabled", 4403)
    assert app.open()["error"] == "link_disabled"


def test_connections_take_turns_and_the_eleventh_replaces_the_oldest(boss, pool):
    app = BareApp(boss)
    assert app.run().status_code == 409
    with contextlib.ExitStack() as stack:
        lines = [stack.enter_context(app.connection()) for _ in range(2)]
        taken = [pool.submit(acknowledge, line) for line in lines]
        assert [app.run(text).status_code for text in "ab"] == [202, 202]
        assert sorted(envelope.result()["payload"]["text"] for envelope in taken) == ["a", "b"]
        lines += [stack.enter_context(app.connection()) for _ in range(9)]
        assert [line.hello["num_connections"] for line in lines] == [*range(1, 11), 10]
        assert end_of(lines[0]) == ("too_many_websockets", 1008)
    eventually(lambda: app.presence == "offline", "the app being offline")


@pytest.mark.parametrize("loss", ["rotation", "app", "bot", "owner"])
def test_a_connection_and_unused_tickets_end_with_their_right(boss, loss):
    app = BareApp(register(boss.node) if loss == "owner" else boss)
    unused = app.open()["url"]
    with app.connection() as line:
        assert {
            "rotation": lambda: boss.post(app.path + "/rotate"),
            "app": lambda: boss.delete(app.path),
            "bot": lambda: boss.delete(f"/v1/bots/{app.id}"),
            "owner": lambda: boss.post(f"/v1/admin/users/{app.owner.id}/deactivate"),
        }[loss]().is_success
        assert end_of(line) == ("link_disabled", 4403)
    assert handshake_status(unused) == 401


@pytest.mark.long
def test_bad_frames_and_a_missing_acknowledgement(boss, pool):
    app = BareApp(boss)
    with app.connection() as line:
        for junk in ("", "[", "[]", '{"envelope_id": 7}', '{"envelope_id": "unknown"}'):
            line.send(junk)
        assert app.run("ignored").status_code == 409
        assert acknowledge(line)["payload"]["text"] == "ignored"
        taken = pool.submit(acknowledge, line)
        assert app.run("next").status_code == 202
        assert taken.result()["type"] == "slash_commands"
    for message, code in ((b"binary", 1003), ("x" * (513 << 10), 1009)):
        with app.connection() as line:
            with pytest.raises(ConnectionClosed) as closed:
                line.send(message)
                line.recv(30)
            assert closed.value.rcvd.code == code


@pytest.mark.long
@pytest.mark.parametrize("kind", ["nginx", "traefik", "nginx-path"])
def test_socket_mode_through_a_proxy(kind, pool, tmp_path):
    with Cluster(1, OPTIONS + documented_options()) as cluster:
        app = BareApp(register(cluster.start().nodes[0]))
        with Proxy(kind, app.owner.node, tmp_path) as proxy, proxy.client(token=app.keys["app_token"]) as client:
            if kind == "nginx-path":
                assert app.owner.put("/v1/admin/settings", {"public_url": proxy.url}).is_success
            url = client.post("/api/apps.connections.open").json()["url"]
            assert url.startswith(proxy.url.replace("https", "wss") + "/ws?")
            with app.connection(url, ssl=proxy.certificate.threaded_context) as line:
                taken = pool.submit(acknowledge, line)
                assert app.run("through").status_code == 202
                assert taken.result()["payload"]["text"] == "through"


@pytest.mark.long
@pytest.mark.heavy
def test_any_node_reaches_the_app_while_nodes_stop_and_die(pool):
    with Cluster(3, OPTIONS) as cluster:
        first, second, third = cluster.start().nodes
        boss = register(first, "boss")
        cluster.wait_replicated(boss.token)

        # A load balancer may send the request and the socket to different nodes.
        bare = BareApp(boss)
        url = bare.open()["url"]
        with bare.connection(url.replace(first.ws, second.ws)) as line:
            assert {handshake_status(url.replace(first.ws, node.ws)) for node in cluster.nodes} == {401}
            for node in cluster.nodes:
                taken = pool.submit(acknowledge, line)
                assert bare.run(node.name, node).status_code == 202
                assert taken.result()["payload"]["text"] == node.name
            stopped = pool.submit(second.terminate)
            assert end_of(line) == ("refresh_requested", 1001)
            stopped.result()
        second.start().wait_ready()

        with SlackApp(boss, commands=["ping"], nodes=[third, second]) as app:
            app.bolt.command("/ping")(lambda ack: ack())
            app.join(boss, bare.room)

            def is_answered():
                return boss.post("/v1/commands", {"channel_id": bare.room, "text": "/ping"}).status_code == 202

            assert is_answered()
            third.kill()
            eventually(is_answered, "the app on another node", 90)
            third.start().wait_ready()
            assert metric(second, "roost_app_connections_open") == 1

            # Bolt follows `disconnect`, now to the node that it prefers.
            second.terminate()
            eventually(lambda: metric(third, "roost_app_connections_open") == 1, "the app's new connection")
            eventually(is_answered, "the app on that node")

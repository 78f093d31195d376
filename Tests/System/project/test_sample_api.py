"""How the sample's REST client repeats a request, against a scripted server."""

import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace

import pytest

from sample import api


@pytest.fixture
def node(monkeypatch):
    """Responds with `statuses` in order. It records each request's key, and the client's pauses."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            server.keys.append(self.headers["Idempotency-Key"])
            self.send_response(server.statuses.pop(0))
            self.send_header("Retry-After", "7")
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.keys, server.pauses = [], []
        server.client = api.Api([f"http://127.0.0.1:{server.server_port}"])
        monkeypatch.setattr(api, "time", SimpleNamespace(monotonic=time.monotonic, sleep=server.pauses.append))
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server
        server.shutdown()


@pytest.mark.parametrize("path", ["/v1/messages", "/api/v1/hooks.incoming/token/alertmanager"])
def test_a_repeated_post_keeps_its_key(node, path):
    node.statuses = [503, 204]
    node.client.call("POST", path)
    first, second = node.keys
    assert first and first == second


def test_it_waits_as_long_as_a_rate_limit_asks(node):
    node.statuses = [429, 204]
    node.client.call("POST", "/v1/messages")
    assert node.pauses == [7]


def test_a_refusal_is_not_repeated(node):
    node.statuses = [500, 204]
    with pytest.raises(api.SampleError, match="POST /v1/messages: 500"):
        node.client.call("POST", "/v1/messages")
    assert len(node.keys) == 1

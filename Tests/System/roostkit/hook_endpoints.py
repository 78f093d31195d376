"""Outgoing webhooks whose receiver responds as the test decides."""

import json
from http.server import BaseHTTPRequestHandler

from roostkit.outgoing_hooks import deliveries
from roostkit.rest import unique


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        endpoint = self.server.endpoints[self.path]
        event = json.loads(self.rfile.read(int(self.headers["content-length"])))
        endpoint.requests.append({"event": event, "port": self.client_address[1]})
        status, headers, body = endpoint.respond(self)
        self.send_response(status)
        for name, value in {"content-length": len(body), **headers}.items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Endpoint:
    """A webhook and its receiver. `respond` returns the status, headers and body for a request."""

    def __init__(self, server, owner, channels, respond=lambda _: (200, {}, b""), **fields):
        self.owner, self.respond, self.requests = owner, respond, []
        path = "/" + unique("hook")
        server.endpoints[path] = self
        url = f"http://127.0.0.1:{server.server_port}{path}"
        made = owner.post("/v1/webhooks/outgoing", {"url": url, "channel_ids": [c["id"] for c in channels], **fields})
        assert made.status_code == 201, made.text
        self.hook = made.json()
        self.path = f"/v1/webhooks/outgoing/{self.hook['id']}"

    def queue(self, node):
        return self.owner.on(node).get(self.path).json()["queue"]

    def log(self):
        return deliveries(self.owner, self.hook)

    def texts(self):
        return [r["event"]["data"]["message"]["text"] for r in self.requests if r["event"]["type"] != "ping"]

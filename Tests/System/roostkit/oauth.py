"""An OAuth client made of plain requests, and a server for clients' metadata documents."""

import base64
import contextlib
import hashlib
import json
import secrets
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlencode, urlsplit

from roostkit import cleartext
from roostkit.load import until
from roostkit.rest import Person
from roostkit.rights import ok

SETTINGS = "/v1/admin/settings"
GRANTS = "/v1/oauth/grants"
ALL_GRANTS = "/v1/admin/oauth/grants"
CLIENTS = "/v1/admin/oauth/clients"
METADATA = "/.well-known/oauth-authorization-server"
CALLBACK = "https://notes.example/callback"


def allow_clients(admin, policy="any", nodes=()):
    """Also makes the administrator's node the public URL. False before data version 5."""
    response = admin.put(SETTINGS, {"public_url": admin.node.http, "oauth_clients": policy})
    if response.json().get("code") == "unsupported_version":
        return False
    ok(response)

    def policy_of(node):
        metadata = cleartext.get(node.http + METADATA)
        return "off" if metadata.is_error else "any" if "registration_endpoint" in metadata.json() else "approved"

    for node in [admin.node, *nodes]:
        until(lambda node=node: policy_of(node) == policy, 30, "the setting")
    return True


def answer_of(url):
    return dict(parse_qsl(urlsplit(url).query))


def error_of(response):
    return response.status_code, response.json().get("error")


class App:
    def __init__(self, node, client_id, redirect_uri=CALLBACK, secret=None):
        self.node, self.id, self.redirect_uri, self.secret = node, client_id, redirect_uri, secret
        self.verifier = secrets.token_urlsafe(32)

    @classmethod
    def registered(cls, node, name="Notes", redirect_uri=CALLBACK, **more):
        body = {"client_name": name, "redirect_uris": [redirect_uri], **more}
        made = ok(cleartext.post(node.http + "/oauth/register", json=body, timeout=20))
        return cls(node, made["client_id"], redirect_uri, made.get("client_secret"))

    @classmethod
    def created(cls, admin, name="Notes", confidential=False):
        made = ok(admin.post(CLIENTS, {"name": name, "redirect_uris": [CALLBACK], "confidential": confidential}))
        return cls(admin.node, made["client_id"], secret=made.get("client_secret"))

    def query(self, **changes):
        challenge = base64.urlsafe_b64encode(hashlib.sha256(self.verifier.encode()).digest()).rstrip(b"=").decode()
        fields = {
            "response_type": "code",
            "client_id": self.id,
            "redirect_uri": self.redirect_uri,
            "scope": "read",
            "state": "a b&c",
            "code_challenge": challenge,
            "code_challenge_method": "S256",
            **changes,
        }
        return urlencode({name: value for name, value in fields.items() if value is not None})

    def code(self, person, password=None, **changes):
        body = {"query": self.query(**changes), "allow": True, "password": password}
        return answer_of(ok(person.post(GRANTS, body))["url"])["code"]

    def send(self, path, node=None, **form):
        form = {"client_id": self.id, "client_secret": self.secret or "", **form}
        return cleartext.post((node or self.node).http + path, data=form, timeout=60)

    def redeem(self, code, **changes):
        form = {"code": code, "code_verifier": self.verifier, "redirect_uri": self.redirect_uri, **changes}
        return self.send("/oauth/token", grant_type="authorization_code", **form)

    def refresh(self, holder, **changes):
        token = holder.grant["refresh_token"]
        return self.send("/oauth/token", grant_type="refresh_token", refresh_token=token, **changes)

    def connect(self, person, **changes):
        """The app as that person."""
        return holder_of(person, self.redeem(self.code(person, **changes)))


def holder_of(person, response):
    return Person(person.node, {**ok(response), "user": person.grant["user"]})


def tool(holder, name, **arguments):
    params = {"name": name, "arguments": arguments}
    return holder.post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params})


def works(holder):
    status = tool(holder, "list_channels").status_code
    assert status in (200, 401), status
    return status == 200


class _Documents(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.fetched.append(self.path)
        status, body = self.server.pages.get(self.path, (404, b""))
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Location", "/elsewhere")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class DocumentServer(ThreadingHTTPServer):
    def __init__(self, certificate):
        super().__init__(("127.0.0.1", 0), _Documents)
        self.socket = certificate.server_context().wrap_socket(self.socket, server_side=True)
        self.certificate, self.pages, self.fetched = certificate, {}, []
        self.options = ["--ca-file", str(certificate.file), "--webhook-allow", f"127.0.0.1:{self.server_port}"]

    def publish(self, status=200, **changes):
        """Returns the document's URL."""
        path = f"/clients/{len(self.pages)}.json"
        url = f"https://127.0.0.1:{self.server_port}{path}"
        document = {"client_id": url, "client_name": "Scribe", "redirect_uris": [CALLBACK], **changes}
        self.pages[path] = status, json.dumps(document).encode()
        return url


@contextlib.contextmanager
def document_server(certificate):
    with DocumentServer(certificate) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()

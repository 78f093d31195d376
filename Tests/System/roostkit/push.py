"""The other side of push: subscriptions that decrypt with http-ece, a Web Push service, and fake APNs and FCM."""

import asyncio
import base64
import contextlib
import json
import os
import threading
import time
from collections import defaultdict
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs

import http_ece
import jwt
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from hypercorn.asyncio import serve
from hypercorn.config import Config

from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import free_ports
from roostkit.rest import unique

DEVICES = "/v1/push/devices"


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Subscription:
    """What a browser keeps for one endpoint."""

    def __init__(self, endpoint):
        self.endpoint = endpoint
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.auth = os.urandom(16)

    @property
    def body(self):
        point = self.key.public_key().public_bytes(
            serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint
        )
        keys = {"p256dh": base64url(point), "auth": base64url(self.auth)}
        return {"platform": "webpush", "subscription": {"endpoint": self.endpoint, "keys": keys}}

    def decrypt(self, body):
        return http_ece.decrypt(body, private_key=self.key, auth_secret=self.auth, version="aes128gcm")


def register_device(person, body):
    response = person.post(DEVICES, body)
    assert response.status_code == 201, response.text
    return response.json()


def devices(person):
    return {device["id"]: device for device in person.get(DEVICES).json()["items"]}


class Phone(Subscription):
    """A device at a `PushService`. `respond` returns the status of the next response, optionally with headers.
    Without a person, it stands for a device that is already registered under `path`."""

    def __init__(self, service, person=None, path=None):
        self.path = path or "/" + unique("push")
        super().__init__(service.origin + self.path)
        self.requests = []
        self.respond = lambda: 201
        service.phones[self.path] = self
        self.id = person and register_device(person, self.body)["id"]

    def payloads(self):
        """Of the requests that the service has accepted."""
        return [json.loads(self.decrypt(each["body"])) for each in list(self.requests) if each["status"] // 100 == 2]

    def bodies(self):
        return [payload.get("body") for payload in self.payloads()]

    def wait_for(self, text, seconds=30):
        return until(lambda: next((p for p in self.payloads() if text in p.get("body", "")), None), seconds, text)


class PushService(ThreadingHTTPServer):
    """RFC 8030, as far as a sender sees it."""

    daemon_threads = True
    request_queue_size = 256

    def __init__(self, certificate=None, port=None):
        super().__init__(("127.0.0.1", port or free_ports(1)[0]), _Handler)
        self.phones = {}
        self.allowed = f"127.0.0.1:{self.server_port}"
        self.origin = f"{'https' if certificate else 'http'}://{self.allowed}"
        if certificate:
            self.socket = certificate.server_context().wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def handle(self):
        # Tests kill nodes in the middle of a request.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_POST(self):
        size = int(self.headers["content-length"])
        body, at = self.rfile.read(size), time.monotonic()
        if len(body) < size:
            return
        phone = self.server.phones[self.path]
        response = phone.respond()
        status, headers = response if isinstance(response, tuple) else (response, {})
        phone.requests.append({"headers": self.headers, "body": body, "status": status, "at": at})
        self.send_response(status)
        for name, value in {"content-length": "0", **headers}.items():
            self.send_header(name, value)
        self.end_headers()

    def log_message(self, *_):
        pass


def _pem(key):
    return key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    ).decode()


class Providers:
    """APNs and FCM on one Hypercorn server, with the rules that their documentation states.

    `accepted[token]` lists what a device was sent. `script[token]` lists (status, reason) for its next requests.
    """

    KEY_ID, TEAM, TOPIC, PROJECT = "ABC123DEFG", "DEF123GHIJ", "org.example.roost", "roost-test"
    ACCOUNT = "sender@roost-test.iam.example"

    def __init__(self, folder, certificate):
        self.folder, self.certificate = folder, certificate
        self.url = f"https://localhost:{free_ports(1)[0]}"
        self.apple_key = ec.generate_private_key(ec.SECP256R1())
        self.google_key = rsa.generate_private_key(65537, 2048)
        self.accepted, self.script, self.attempts = defaultdict(list), defaultdict(list), defaultdict(int)
        self.provider_tokens, self.access_tokens = set(), []
        self.violations = []

    @property
    def options(self):
        """All of them, so that a node never uses Apple's or Google's own URL."""
        account = {
            "type": "service_account",
            "project_id": self.PROJECT,
            "private_key_id": "first",
            "private_key": _pem(self.google_key),
            "client_email": self.ACCOUNT,
            "token_uri": self.url + "/token",
        }
        for name, text in {"apns.p8": _pem(self.apple_key), "fcm.json": json.dumps(account)}.items():
            (self.folder / name).write_text(text)
            (self.folder / name).chmod(0o600)
        values = {
            "apns-key-file": self.folder / "apns.p8",
            "apns-key-id": self.KEY_ID,
            "apns-team-id": self.TEAM,
            "apns-topic": self.TOPIC,
            "apns-url": self.url,
            "fcm-credentials-file": self.folder / "fcm.json",
            "fcm-url": self.url,
        }
        return [word for name, value in values.items() for word in (f"--{name}", str(value))]

    def __enter__(self):
        config = Config()
        config.bind = ["127.0.0.1:" + self.url.rsplit(":", 1)[1]]
        config.certfile, config.keyfile = str(self.certificate.file), str(self.certificate.key)
        config.errorlog, config.graceful_timeout = None, 0.1
        self.is_stopping, is_up = False, threading.Event()

        async def until_stopped():
            is_up.set()
            while not self.is_stopping:
                await asyncio.sleep(0.05)

        running = serve(self.app, config, shutdown_trigger=until_stopped, mode="asgi")
        threading.Thread(target=asyncio.run, args=(running,), daemon=True).start()
        assert is_up.wait(20)
        return self

    def __exit__(self, *_):
        self.is_stopping = True

    async def app(self, scope, receive, send):
        if scope["type"] != "http":
            return
        body, has_more = b"", True
        while has_more:
            message = await receive()
            body, has_more = body + message.get("body", b""), message.get("more_body", False)
        headers = {name.decode(): value.decode() for name, value in scope["headers"]}
        try:
            assert scope["method"] == "POST"
            if scope["path"] == "/token":
                status, response = self.issue_token(body)
            elif scope["path"].startswith("/3/device/"):
                assert scope["http_version"] == "2", "APNs speaks only HTTP/2"
                status, response = self.apns(scope["path"].removeprefix("/3/device/"), headers, body)
            else:
                assert scope["path"] == f"/v1/projects/{self.PROJECT}/messages:send"
                status, response = self.fcm(headers, body)
        except (AssertionError, KeyError, ValueError, jwt.PyJWTError) as error:
            self.violations.append(f"{scope['path']}: {error!r}")
            status, response = 400, {}
        await send({"type": "http.response.start", "status": status, "headers": []})
        await send({"type": "http.response.body", "body": json.dumps(response).encode() if response else b""})

    def apns(self, device, headers, body):
        scheme, token = headers["authorization"].split()
        claims = jwt.decode(token, self.apple_key.public_key(), ["ES256"], issuer=self.TEAM, leeway=5)
        assert (scheme, jwt.get_unverified_header(token)["kid"]) == ("bearer", self.KEY_ID)
        assert time.time() - claims["iat"] < 3600
        assert (headers["apns-topic"], headers["apns-push-type"]) == (self.TOPIC, "alert")
        assert len(body) <= 4096 and len(headers.get("apns-collapse-id", "")) <= 64
        self.provider_tokens.add(token)
        self.attempts[device] += 1
        if self.script[device]:
            status, reason = self.script[device].pop(0)
            return status, {"reason": reason}
        self.accepted[device].append({**json.loads(body), "headers": headers, "size": len(body)})
        return 200, None

    def issue_token(self, body):
        form = {name: value for name, [value] in parse_qs(body.decode()).items()}
        assert form["grant_type"] == "urn:ietf:params:oauth:grant-type:jwt-bearer"
        claims = jwt.decode(
            form["assertion"],
            self.google_key.public_key(),
            ["RS256"],
            audience=self.url + "/token",
            issuer=self.ACCOUNT,
            leeway=5,
        )
        assert claims["scope"].endswith("/auth/firebase.messaging") and claims["exp"] - claims["iat"] <= 3600
        self.access_tokens.append(unique("access"))
        return 200, {"access_token": self.access_tokens[-1], "expires_in": 3599, "token_type": "Bearer"}

    def fcm(self, headers, body):
        assert headers["authorization"] == f"Bearer {self.access_tokens[-1]}"
        message = json.loads(body)["message"]
        assert all(isinstance(value, str) for value in message["data"].values()) and len(body) <= 4096
        device = message["token"]
        self.attempts[device] += 1
        if self.script[device]:
            status, reason = self.script[device].pop(0)
            details = [{"@type": "type.googleapis.com/google.firebase.fcm.v1.FcmError", "errorCode": reason}]
            return status, {"error": {"code": status, "details": details if reason else []}}
        self.accepted[device].append({**message, "size": len(body)})
        return 200, {"name": f"projects/{self.PROJECT}/messages/1"}


def metric(node, name):
    lines = cleartext.get(node.http + "/metrics").text.splitlines()
    return next(float(line.split()[-1]) for line in lines if line.startswith(name + " "))


def waiting(node):
    return metric(node, 'roost_deliveries_waiting{kind="push"}')


def readiness(node):
    return cleartext.get(node.http + "/ready").json()["push"]

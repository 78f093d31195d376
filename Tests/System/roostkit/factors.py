"""Second factors for tests: an authenticator app made of pyotp, and a software passkey that can misbehave."""

import base64
import contextlib
import hashlib
import json
import os
import time

import cbor2
import pyotp
import pytest
import websockets
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa
from websockets.sync.client import connect

from roostkit import cleartext
from roostkit.rest import PASSWORD, Person
from roostkit.rights import ok

PRESENT, VERIFIED, BACKUP_ELIGIBLE, BACKED_UP, HAS_CREDENTIAL, HAS_EXTENSIONS = 1, 4, 8, 16, 64, 128
ES256, EDDSA, RS256 = -7, -8, -257
PUBLIC_URL = "https://chat.example.org"

INVALID, REQUIRED = (401, "totp_invalid"), (403, "second_factor_required")


def attempt(node, **body):
    return cleartext.post(node.http + "/auth/login", json=body, timeout=30)


def sign_in(person, code=None, node=None):
    """The response to a sign-in with the right password."""
    return attempt(node or person.node, username=person.name, password=PASSWORD, totp=code)


def session(node, response):
    return Person(node, ok(response))


def refusal(response):
    return response.status_code, response.json().get("code")


class App:
    """An authenticator app that never shows the same code twice."""

    def __init__(self, url, recovery_codes=()):
        self.totp = pyotp.parse_uri(url)
        self.recovery_codes = list(recovery_codes)
        self.last_step = 0

    @classmethod
    def begin(cls, person):
        setup = ok(person.post("/auth/totp"))
        return cls(setup["otpauth_url"], setup["recovery_codes"])

    @classmethod
    def enrol(cls, person):
        app = cls.begin(person)
        ok(person.post("/auth/totp/confirm", {"code": app.code()}))
        return app

    def code(self):
        """The oldest unused code that is accepted for ten more seconds. The first two need no waiting."""
        self.last_step = max(self.last_step + 1, int((time.time() + 10) // 30) - 1)
        time.sleep(max(0, (self.last_step - 1) * 30 - time.time()))
        return self.totp.at(self.last_step * 30)

    def wrong_code(self):
        near = {self.totp.at(int(time.time()) + 30 * offset) for offset in range(-2, 3)}
        return next(code for code in (f"{number:06}" for number in range(6)) if code not in near)


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Passkey:
    """The keyword arguments of `create` and `get` replace what an honest authenticator and browser would send."""

    def __init__(self, algorithm=ES256, counts=True, bits=2048):
        self.algorithm, self.counts = algorithm, counts
        self.id, self.counter, self.user_handle = os.urandom(32), 0, None
        if algorithm == ES256:
            self.key = ec.generate_private_key(ec.SECP256R1())
            point = self.key.public_key().public_numbers()
            self.cose = {1: 2, 3: ES256, -1: 1, -2: point.x.to_bytes(32, "big"), -3: point.y.to_bytes(32, "big")}
        elif algorithm == EDDSA:
            self.key = ed25519.Ed25519PrivateKey.generate()
            self.cose = {1: 1, 3: EDDSA, -1: 6, -2: self.key.public_key().public_bytes_raw()}
        else:
            self.key = rsa.generate_private_key(65537, bits)
            modulus = self.key.public_key().public_numbers().n
            self.cose = {1: 3, 3: RS256, -1: modulus.to_bytes(bits // 8, "big"), -2: b"\1\0\1"}

    def sign(self, data, client_data):
        how = {ES256: (ec.ECDSA(hashes.SHA256()),), EDDSA: (), RS256: (padding.PKCS1v15(), hashes.SHA256())}
        return self.key.sign(data + hashlib.sha256(client_data).digest(), *how[self.algorithm])

    def _parts(self, kind, options, rp_id, flags, counter, client):
        self.counter += self.counts
        fields = {"type": kind, "challenge": options["challenge"], "origin": PUBLIC_URL, "crossOrigin": False}
        count = (self.counter if counter is None else counter).to_bytes(4, "big")
        data = hashlib.sha256(rp_id.encode()).digest() + bytes([flags]) + count
        return data, json.dumps({**fields, **(client or {})}).encode()

    def _credential(self, **response):
        return {"id": encode(self.id), "rawId": encode(self.id), "type": "public-key", "response": response}

    def create(
        self, options, rp_id=None, flags=PRESENT | VERIFIED, client=None, cose=None, tail=b"", fmt="none", **more
    ):
        self.user_handle = options["user"]["id"]
        rp_id = rp_id or options["rp"]["id"]
        data, client_data = self._parts("webauthn.create", options, rp_id, flags | HAS_CREDENTIAL, None, client)
        key = cbor2.dumps({**self.cose, **(cose or {})})
        data += bytes(16) + len(self.id).to_bytes(2, "big") + self.id + key + tail
        statement = {"alg": self.algorithm, "sig": self.sign(data, client_data)} if fmt == "packed" else {}
        attestation = cbor2.dumps({"fmt": fmt, "attStmt": statement, "authData": data, **more})
        return self._credential(clientDataJSON=encode(client_data), attestationObject=encode(attestation))

    def get(self, options, rp_id=None, flags=PRESENT | VERIFIED, counter=None, client=None, tail=b""):
        data, client_data = self._parts("webauthn.get", options, rp_id or options["rpId"], flags, counter, client)
        return self._credential(
            clientDataJSON=encode(client_data),
            authenticatorData=encode(data + tail),
            signature=encode(self.sign(data + tail, client_data)),
            userHandle=self.user_handle,
        )

    def offer(self, person, **changes):
        """The response to its registration."""
        credential = self.create(ok(person.post("/auth/passkeys/options")), **changes)
        return person.post("/auth/passkeys", {"name": "Laptop", "credential": credential})

    def enrol(self, person):
        self.stored = ok(self.offer(person))
        return self

    def sign_in(self, node, **changes):
        return attempt(node, passkey=self.get(request_options(node), **changes))


def request_options(node):
    return ok(cleartext.post(node.http + "/auth/login/options", timeout=30))


def require(admin, policy):
    ok(admin.put("/v1/admin/settings", {"second_factor": policy}))


def remove_app(person, code):
    return person.http.request("DELETE", "/auth/totp", json={"code": code})


@contextlib.contextmanager
def socket_of(person):
    with connect(person.node.ws, proxy=None, close_timeout=1) as socket:
        socket.send(json.dumps({"type": "auth", "token": person.token}))
        yield socket


def last_words(socket):
    """The code of the last frame, and the close code."""
    frame = {}
    with pytest.raises(websockets.ConnectionClosed) as closed:
        for _ in range(100):
            frame = json.loads(socket.recv(timeout=10))
    return frame.get("code"), closed.value.rcvd.code

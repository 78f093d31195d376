"""Pebble, the test certificate authority of Let's Encrypt, with the DNS server and load balancer that it needs."""
import base64
import contextlib
import http.client
import http.server
import itertools
import json
import os
import re
import shutil
import socket
import socketserver
import ssl
import subprocess
import threading
from pathlib import Path

import httpx
import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding

from roostkit.load import until
from roostkit.nodes import ROOT, free_ports
from roostkit.tls import Certificate

DOMAIN = "chat.roost.test"
# Debian 13's. The one on the PATH is Debian 12's, which gives no renewal hints.
PEBBLE_WITH_HINTS = ROOT / ".build/tools/pebble/usr/bin/pebble"


def logged(node, text, count=1):
    """Waits until that many log lines have the text, and returns the last."""
    def lines():
        found = [line for line in node.tail(10_000).splitlines() if text in line]
        return found if len(found) >= count else None
    return until(lines, 120, f"'{text}' in the log of {node.name}")[-1]


def base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def stored_key(node, certificate):
    """In a `ManagedCertificate`, the key follows the chain."""
    for file in Path(node.data).rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            for raw in re.findall(rb"-----END CERTIFICATE-----\n\x20(.{32})", file.read_bytes(), re.S):
                key = ec.derive_private_key(int.from_bytes(raw), ec.SECP256R1())
                if key.public_key() == certificate.public_key():
                    return key
    return None


class Resolver(socketserver.BaseRequestHandler):
    """Every name has the address 127.0.0.1, and no other record."""

    def handle(self):
        query, connection = self.request
        end = query.index(b"\0", 12) + 5
        is_address = query[end - 4:end - 2] == b"\0\1"
        record = b"\xc0\x0c\0\1\0\1\0\0\0\0\0\4\x7f\0\0\1" if is_address else b""
        header = query[:2] + b"\x85\x80\0\1\0" + bytes([is_address]) + b"\0\0\0\0"
        connection.sendto(header + query[12:end] + record, self.client_address)


class Balancer(http.server.BaseHTTPRequestHandler):
    """Port 80 of the domain. Passes requests to the nodes in turn, and responds with 502 if there are none."""

    def do_GET(self):
        pebble = self.server.pebble
        pebble.challenged.set()
        pebble.gate.wait(120)
        status, body = 502, b""
        if pebble.backends:
            node = pebble.backends[next(pebble.turns) % len(pebble.backends)]
            connection = http.client.HTTPConnection(node.host, node.redirect_port, timeout=30)
            connection.request("GET", self.path, headers={"Host": self.headers["Host"]})
            response = connection.getresponse()
            status, body = response.status, response.read()
            pebble.validations.append((node.name, status))
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Pebble:
    """A context manager. Its certificates are valid for `seconds`. `external_accounts` has MAC keys by id."""

    def __init__(self, folder, seconds=90 * 86_400, program="pebble", external_accounts=None):
        if not shutil.which(program):
            pytest.skip(f"needs {program}: run scripts/setup --long")
        self.program, self.external_accounts = program, external_accounts or {}
        self.folder, self.seconds = folder, seconds
        self.certificate = Certificate(folder, "pebble")
        self.port, self.management_port, self.http_port, self.dns_port, self.alpn_port = free_ports(5)
        self.directory = f"https://localhost:{self.port}/dir"
        self.backends, self.validations, self.turns = [], [], itertools.count()
        self.challenged, self.gate = threading.Event(), threading.Event()
        self.gate.set()

    def __enter__(self):
        self._servers = [socketserver.UDPServer(("127.0.0.1", self.dns_port), Resolver),
                         http.server.ThreadingHTTPServer(("127.0.0.1", self.http_port), Balancer)]
        for server in self._servers:
            server.pebble = self
            threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        configuration = self.folder / "pebble.json"
        configuration.write_text(json.dumps({"pebble": {
            "listenAddress": f"127.0.0.1:{self.port}", "managementListenAddress": f"127.0.0.1:{self.management_port}",
            "certificate": str(self.certificate.file), "privateKey": str(self.certificate.key),
            "httpPort": self.http_port, "tlsPort": self.alpn_port, "certificateValidityPeriod": self.seconds,
            "externalAccountBindingRequired": bool(self.external_accounts),
            "externalAccountMACKeys": self.external_accounts}}))
        # Pebble rejects some good nonces on purpose. At this rate nearly every test meets one.
        environment = {"PATH": os.environ["PATH"], "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "20"}
        with open(self.folder / "pebble.log", "ab") as log:
            self._process = subprocess.Popen(
                [self.program, "-strict", "-config", configuration, "-dnsserver", f"127.0.0.1:{self.dns_port}"],
                env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            until(lambda: self._get(self.directory), 90, "pebble")
            root = until(lambda: self._get(f"https://localhost:{self.management_port}/roots/0"), 90, "pebble's root")
        except AssertionError:
            self.__exit__()
            raise
        self.root, self.context = root, ssl.create_default_context(cadata=root)
        return self

    def __exit__(self, *_):
        self.gate.set()
        self._process.kill()
        self._process.wait()
        for server in self._servers:
            server.shutdown()
            server.server_close()

    def _get(self, url):
        try:
            return httpx.get(url, verify=self.certificate.context, trust_env=False).raise_for_status().text
        except httpx.HTTPError:
            return None

    def options(self, domains=DOMAIN):
        return ["--tls-domain", domains, "--acme-email", "admin@roost.test", "--acme-directory", self.directory,
                "--ca-file", str(self.certificate.file)]

    def manage(self, *nodes):
        """Gives the nodes the options for this certificate authority, and puts them behind the domain."""
        for node in nodes:
            (node.redirect_port,) = free_ports(1)
            node.options += [*self.options(), "--http-listen", f"{node.host}:{node.redirect_port}"]
        self.backends = list(nodes)

    @property
    def log(self):
        return (self.folder / "pebble.log").read_text()

    @property
    def orders(self):
        return self.log.count("Added order")

    @property
    def accounts(self):
        return self.log.count("accounts in memory")

    def revoke(self, node, certificate):
        """Pebble revokes only for the holder of the certificate's key, so this takes it from the node's data."""
        key = until(lambda: stored_key(node, certificate), 30, "the certificate's key on disk")
        with httpx.Client(verify=self.certificate.context, trust_env=False, timeout=30) as client:
            directory = client.get(self.directory).json()
            url, point = directory["revokeCert"], key.public_key().public_numbers()
            x, y = (base64url(number.to_bytes(32)) for number in (point.x, point.y))
            jwk = {"kty": "EC", "crv": "P-256", "x": x, "y": y}
            payload = base64url(json.dumps({"certificate": base64url(certificate.public_bytes(Encoding.DER))}).encode())

            def is_revoked():
                nonce = client.head(directory["newNonce"]).headers["Replay-Nonce"]
                header = base64url(json.dumps({"alg": "ES256", "jwk": jwk, "nonce": nonce, "url": url}).encode())
                r, s = decode_dss_signature(key.sign(f"{header}.{payload}".encode(), ec.ECDSA(SHA256())))
                signature = base64url(r.to_bytes(32) + s.to_bytes(32))
                body = {"protected": header, "payload": payload, "signature": signature}
                response = client.post(url, json=body, headers={"Content-Type": "application/jose+json"})
                assert response.is_success or "badNonce" in response.text, response.text
                return response.is_success
            until(is_revoked, 30, "the revocation")

    def served(self, node, domain=DOMAIN):
        """The node's certificate, verified for the domain; None while it has none."""
        assert node.is_running(), node.tail()
        try:
            with (socket.create_connection((node.host, node.http_port), timeout=20) as plain,
                  self.context.wrap_socket(plain, server_hostname=domain) as secure):
                return x509.load_der_x509_certificate(secure.getpeercert(binary_form=True))
        except OSError:
            return None

    def wait_served(self, node, domain=DOMAIN, other_than=None):
        def new():
            certificate = self.served(node, domain)
            return certificate if certificate != other_than else None
        try:
            return until(new, 120, f"a certificate on {node.name}")
        except AssertionError as error:
            raise AssertionError(f"{error}\n{node.tail()}\n{self.log[-2000:]}") from None

    def request(self, node, method, path, **arguments):
        with httpx.Client(verify=self.context, trust_env=False, timeout=60) as client:
            return client.request(method, f"https://{node.host}:{node.http_port}{path}",
                                  extensions={"sni_hostname": DOMAIN}, **arguments)

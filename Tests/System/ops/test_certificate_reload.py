"""SIGHUP reloads the TLS certificate and never ends a node."""
import json
import re
import signal
import ssl
import subprocess
import time

import httpx
import pytest
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD
from roostkit.tls import Certificate, start_with_tls
from websockets.sync.client import connect

OPTIONS = ["--registration", "open", "--shards", "16"]


@pytest.fixture
def served(tmp_path):
    """A node with TLS, and the files that it reads."""
    certificate = Certificate(tmp_path)
    with Cluster(1, OPTIONS + certificate.options) as cluster:
        yield start_with_tls(cluster.nodes[0]), certificate


def presented(node):
    assert node.is_running(), f"the node ended with {node.process.returncode}"
    return ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate(("127.0.0.1", node.http_port), timeout=20))


def hang_up(node):
    """Sends SIGHUP and returns the log line that reports the outcome."""
    def lines():
        return [line for line in node.tail(10_000).splitlines() if "SIGHUP" in line]
    before = len(lines())
    node.process.send_signal(signal.SIGHUP)
    until(lambda: len(lines()) > before or not node.is_running(), 30, "a log line about SIGHUP")
    assert node.is_running(), f"the node ended with {node.process.returncode}"
    return lines()[-1]


def install(new, over):
    over.file.write_bytes(new.file.read_bytes())
    over.key.write_bytes(new.key.read_bytes())


def expire(files, template):
    subprocess.run(["openssl", "x509", "-in", template.file, "-signkey", files.key, "-days", "-1", "-out", files.file],
                   check=True, capture_output=True)


def test_sighup_takes_a_good_pair_and_keeps_sockets(served, tmp_path):
    node, files = served
    host = f"localhost:{node.http_port}"
    account = {"username": "admin", "password": PASSWORD}
    grant = httpx.post(f"https://{host}/auth/register", json=account, verify=files.context, timeout=60).json()
    renewed = Certificate(tmp_path, "renewed")
    with connect(f"wss://{host}/ws", ssl=files.threaded_context, proxy=None) as socket:
        socket.send(json.dumps({"type": "auth", "token": grant["access_token"]}))
        assert json.loads(socket.recv(20))["type"] == "ready"

        for damage, reason in [
            (lambda: files.file.write_bytes(renewed.file.read_bytes()), "does not match"),
            (lambda: files.file.write_bytes(renewed.file.read_bytes()[:200]), "is not a PEM certificate"),
            (lambda: files.file.write_bytes(b""), "is empty"),
            (lambda: expire(files, renewed), "has expired"),
            (files.file.unlink, "cannot read"),
            (lambda: files.key.chmod(0o644), "chmod"),
        ]:
            damage()
            line = hang_up(node)
            assert "Cannot reload the TLS certificate" in line and reason in line, line
            assert presented(node) == files.der

        install(renewed, over=files)
        files.key.chmod(0o600)
        assert "Reloaded the TLS certificate" in hang_up(node)
        assert presented(node) == renewed.der
        socket.send(json.dumps({"type": "ping", "ref": 1}))
        assert json.loads(socket.recv(20)) == {"type": "pong", "ref": 1}

    metrics = httpx.get(f"https://{host}/metrics", verify=renewed.context, timeout=20).text
    expiry = re.search(r"(?m)^roost_tls_certificate_expiry_timestamp_seconds (\S+)$", metrics).group(1)
    assert float(expiry) == ssl.cert_time_to_seconds(renewed.context.get_ca_certs()[0]["notAfter"])


@pytest.mark.long
def test_changed_files_are_taken_without_a_signal(served, tmp_path):
    node, files = served
    renewed = Certificate(tmp_path, "renewed")
    install(renewed, over=files)
    until(lambda: presented(node) == renewed.der, 60, "the renewed certificate being served")


def test_sighup_does_not_end_a_node_without_tls_from_start_to_stop():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.nodes[0].start()

        def hang_up_until(condition):
            for _ in range(9_000):
                if condition() or not node.is_running():
                    return
                node.process.send_signal(signal.SIGHUP)
                time.sleep(0.01)

        # No program can handle a signal before the loader has run it. The data directory is the node's first act.
        until(node.data.exists, 60, "the data directory")
        hang_up_until(node.ready_line)
        node.wait_ready()
        assert "no TLS certificate" in hang_up(node)
        node.process.send_signal(signal.SIGTERM)
        hang_up_until(lambda: False)
        assert node.process.returncode == 0

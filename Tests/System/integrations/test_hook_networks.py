"""Outgoing webhooks to receivers in a private network: address ranges and private certificate authorities."""
import ssl
import subprocess
import threading
from http.server import ThreadingHTTPServer

import pytest
from roostkit.hook_endpoints import Endpoint, Handler
from roostkit.nodes import Cluster
from roostkit.rest import register


@pytest.fixture
def server():
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as running:
        running.endpoints = {}
        yield running


def serve(server):
    threading.Thread(target=server.serve_forever, daemon=True).start()


def test_webhook_allow_takes_a_range(server):
    serve(server)
    with Cluster(1, ["--shards", "16", "--webhook-allow", f"127.0.0.0/24:{server.server_port}"]) as cluster:
        admin = register(cluster.start().nodes[0], "admin")
        endpoint = Endpoint(server, admin, [admin.channel()])
        assert admin.post(f"{endpoint.path}/ping").json()["status"] == 200
        outside = admin.patch(endpoint.path, {"url": f"http://127.0.1.1:{server.server_port}/"})
        assert outside.status_code == 422 and "--webhook-allow" in outside.text
    server.shutdown()


def test_ssl_cert_file_adds_a_certificate_authority(server, tmp_path):
    key, certificate = tmp_path / "key.pem", tmp_path / "certificate.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", "/CN=receiver", "-addext", "subjectAltName=IP:127.0.0.1",
                    "-keyout", key, "-out", certificate], check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    serve(server)
    with Cluster(1, ["--shards", "16", "--webhook-allow", f"127.0.0.1:{server.server_port}"]) as cluster:
        cluster.nodes[0].environment = {"SSL_CERT_FILE": str(certificate)}
        admin = register(cluster.start().nodes[0], "admin")
        endpoint = Endpoint(server, admin, [admin.channel()])
        assert admin.patch(endpoint.path, {"url": endpoint.hook["url"].replace("http:", "https:")}).is_success
        result = admin.post(f"{endpoint.path}/ping").json()
        assert (result["status"], result["error"]) == (200, None)
    server.shutdown()

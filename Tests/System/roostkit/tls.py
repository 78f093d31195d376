"""Self-signed certificates for localhost, and nodes that serve them."""
import ssl
import subprocess
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from roostkit.load import until


class Certificate:
    def __init__(self, folder, name="localhost"):
        self.file = folder / f"{name}.pem"
        self.key = folder / f"{name}.key"
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
             "-subj", f"/CN={name}", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1",
             "-keyout", self.key, "-out", self.file], check=True, capture_output=True)
        self.key.chmod(0o600)
        self.der = ssl.PEM_cert_to_DER_cert(self.file.read_text())
        self.context = ssl.create_default_context(cafile=self.file)
        # For `websockets.sync`, which reads and writes in two threads. A session ticket of TLS 1.3 that arrives while
        # it sends its request can make it hang.
        self.threaded_context = ssl.create_default_context(cafile=self.file)
        self.threaded_context.maximum_version = ssl.TLSVersion.TLSv1_2

    def server_context(self):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.file, self.key)
        return context

    @property
    def options(self):
        return ["--tls-cert", str(self.file), "--tls-key", str(self.key)]


def start_with_tls(node):
    """`Node.wait_ready` speaks plain HTTP, so this waits for the ready line alone."""
    node.start()
    until(lambda: node.ready_line() or not node.is_running(), 90, "the ready line")
    assert node.is_running(), node.tail()
    return node


def redate(certificate, start_days, end_days):
    key = serialization.load_pem_private_key(certificate.key.read_bytes(), None)
    name, now = x509.Name.from_rfc4514_string("CN=localhost"), datetime.now(UTC)
    builder = x509.CertificateBuilder(
        name, name, key.public_key(), 1, now + timedelta(days=start_days), now + timedelta(days=end_days))
    certificate.file.write_bytes(builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM))

"""Real nginx and Traefik in front of a node, configured by the examples in the administrator's manual."""
import contextlib
import re
import shutil
import subprocess

import httpx
import pytest

from roostkit.load import until
from roostkit.nodes import ROOT, free_ports
from roostkit.tls import Certificate

PAGE = ROOT / "docs/admin/tls-and-proxies.md"
NGINX = shutil.which(ROOT / ".build/nginx/usr/sbin/nginx") or shutil.which("nginx")
TRAEFIK = shutil.which(ROOT / ".build/traefik/bin/traefik") or shutil.which("traefik")


def examples(heading):
    """The code blocks of one section of the page."""
    section = re.search(rf"^#+ {heading}\n(.*?)^#+ ", PAGE.read_text(), re.M | re.S).group(1)
    return re.findall(r"^ *```\w+\n(.*?)^ *```$", section, re.M | re.S)


def documented_options():
    """The page's setting for a node behind a proxy, and the package's own metrics port, here a free one."""
    (steps,) = examples("Run behind a reverse proxy")
    (proxies,) = re.findall(r"ROOST_TRUSTED_PROXIES=(\S+)", steps)
    defaults = (ROOT / "cluster/debian/roost.env").read_text().splitlines()
    assert {"ROOST_LISTEN=127.0.0.1:8080", "ROOST_METRICS_LISTEN=127.0.0.1:9400"} <= set(defaults)
    return ["--trusted-proxies", proxies, "--metrics-listen", f"127.0.0.1:{free_ports(1)[0]}"]


class Proxy:
    """A context manager. `kind` is nginx, traefik, or nginx-path for the example with a path prefix."""

    def __init__(self, kind, node, folder):
        self.kind, self.node, self.folder = kind, node, folder
        (self.port,) = free_ports(1)
        self.certificate = Certificate(folder)
        self.url = f"https://localhost:{self.port}" + ("/chat" if kind == "nginx-path" else "")

    def client(self, address="127.0.0.2", token=None, **headers):
        """A client that connects from its own loopback address."""
        transport = httpx.HTTPTransport(verify=self.certificate.context, local_address=address)
        if token:
            headers["Authorization"] = f"Bearer {token}"
        return httpx.Client(base_url=self.url, transport=transport, headers=headers, timeout=60)

    def __enter__(self):
        command = self._traefik() if self.kind == "traefik" else self._nginx()
        log = self.folder / "proxy.log"
        with log.open("wb") as output, contextlib.ExitStack() as cleanup:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
            cleanup.push(self)
            until(lambda: self.process.poll() is not None or self._is_ready(), 60, f"{self.kind} forwarding requests")
            assert self.process.poll() is None, log.read_text()
            cleanup.pop_all()
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def _is_ready(self):
        with contextlib.suppress(httpx.TransportError), self.client() as client:
            return client.get("/ready").status_code == 200

    def _save(self, name, text):
        for documented, local in {
            "chat.example.com": "localhost",
            "127.0.0.1:8080": f"127.0.0.1:{self.node.http_port}",
            "listen 443": f"listen 127.0.0.1:{self.port}",
            '":443"': f'"127.0.0.1:{self.port}"',
            "/etc/roost/fullchain.pem": self.certificate.file,
            "/etc/roost/privkey.pem": self.certificate.key,
            "/etc/traefik": self.folder,
        }.items():
            text = text.replace(documented, str(local))
        (self.folder / name).write_text(text)
        return self.folder / name

    def _nginx(self):
        if not NGINX:
            pytest.skip("nginx is missing: run scripts/setup --tests")
        (site,) = examples("nginx")
        if self.kind == "nginx-path":
            (locations,) = examples("Serve Roost under a subpath")
            site = re.sub(r"(?m)(^ *location .*\n)+", locations, site)
        # Stands in for the system's nginx.conf: one process, and no files outside the test's folder.
        paths = "".join(
            f"{use}_temp_path {self.folder}/{use};" for use in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        main = (f"daemon off; master_process off; pid {self.folder}/pid; error_log stderr; events {{}}"
                f"http {{ access_log off; {paths} include {self._save('roost.conf', site)}; }}")
        return [NGINX, "-c", self._save("nginx.conf", main)]

    def _traefik(self):
        if not TRAEFIK:
            pytest.skip("Traefik is missing: scripts/setup --tests installs it if micromamba is on the PATH")
        static, dynamic = examples("Traefik")
        self._save("roost.yml", dynamic)
        return [TRAEFIK, f"--configFile={self._save('traefik.yml', static)}"]

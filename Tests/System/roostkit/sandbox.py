"""Namespaces for tests that install Roost: fixed ports, containers and a booted Debian, with no route out."""

import contextlib
import ctypes
import json
import os
import re
import shutil
import subprocess
import textwrap
import time
from pathlib import Path

import httpx
import pytest

from roostkit import cleartext
from roostkit.nodes import ROOT, binary

TOOLS = ROOT / ".build/tools"
DEBIAN_ROOTS = {release: TOOLS / f"debian-{release}-root.tar" for release in (12, 13)}
DEBIAN_ROOT = DEBIAN_ROOTS[12]
DOMAIN = "chat.example.com"


def require(*tools):
    """Skips the test unless it runs as root and has these programs and files."""
    if os.geteuid() != 0:
        pytest.skip("needs root, for namespaces")
    missing = [str(tool) for tool in tools if not (tool.exists() if isinstance(tool, Path) else shutil.which(tool))]
    if missing:
        pytest.skip(f"needs {', '.join(missing)}: run scripts/setup --long")


def require_release_build():
    if "libswift" in subprocess.run(["readelf", "-d", binary()], check=True, capture_output=True, text=True).stdout:
        pytest.skip("needs the release build in ROOST_BIN")


def commands(page, heading):
    """The shell blocks under a heading of a page of the manual."""
    text = (ROOT / "docs/admin" / page).read_text()
    section = re.search(rf"^#+ {re.escape(heading)}\n(.*?)(?=^#+ |\Z)", text, re.M | re.S)[1]
    return [textwrap.dedent(block) for block in re.findall(r"^ *```sh\n(.*?)^ *```$", section, re.M | re.S)]


def eventually(condition, what, seconds=180):
    """Returns the first true result. A server that does not respond yet counts as false."""
    deadline, last = time.monotonic() + seconds, None
    while time.monotonic() < deadline:
        try:
            if last := condition():
                return last
        except httpx.TransportError as error:
            last = error
        time.sleep(0.5)
    raise AssertionError(f"timed out waiting for {what}; last result: {last!r}")


class Server:
    """A node that the test did not start itself, in the form that `roostkit.rest` takes."""

    def __init__(self, http="http://127.0.0.1:8080"):
        self.http = http

    def wait_ready(self):
        eventually(lambda: cleartext.get(self.http + "/ready").status_code == 200, f"{self.http} to be ready")
        return self


def upload(person, channel, name, content):
    """Posts a message with a file, and returns the file's id once it has been checked."""
    description = {"name": name, "size": len(content), "channel_id": channel}
    created = person.post("/v1/files", description).raise_for_status().json()
    file = created["file"]["id"]
    person.http.put(created["upload"]["url"], content=content).raise_for_status()
    person.post(f"/v1/files/{file}/complete").raise_for_status()
    person.post("/v1/messages", {"channel_id": channel, "text": name, "file_ids": [file]}).raise_for_status()
    eventually(lambda: person.get(f"/v1/files/{file}").json()["state"] == "clean", f"the check of {name}")
    return file


def download(person, file):
    return person.get(f"/v1/files/{file}/download", follow_redirects=True).raise_for_status().content


def wait_healthy(admin, count):
    """Waits until exactly `count` nodes are members, all are up and vote, and every shard has three voters."""

    def is_healthy():
        response = admin.get("/v1/cluster")
        if response.status_code != 200:
            return False
        members = [node for node in response.json()["nodes"] if node["state"] != "removed"]
        up = {node["id"] for node in members if (node["state"], node["gossip"]) == ("active", "alive")}
        voters = [
            {replica["node_id"] for replica in shard["replicas"] if replica["role"] == "voter"}
            for shard in response.json()["shards"]
        ]
        is_placed = all(len(each) == 3 for each in voters) and set().union(*voters) == up
        return len(members) == len(up) == count and is_placed

    eventually(is_healthy, f"{count} healthy nodes", 300)


def _join_network(descriptor):
    if ctypes.CDLL(None, use_errno=True).setns(descriptor, 0) != 0:
        raise OSError(ctypes.get_errno(), "cannot join the network namespace")


class Sandbox:
    """Network, mount and process namespaces. The calling thread shares the network. Its processes end with it."""

    def __init__(self, folder):
        self.folder = folder
        self.environment = {
            name: value
            for name, value in os.environ.items()
            if not name.lower().endswith("_proxy") and not name.startswith(("ROOST_", "DOCKER_", "KUBE"))
        }
        self.started = []

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            (self.folder / "hosts").write_text(f"127.0.0.1 localhost {DOMAIN}\n")
            (self.folder / "resolv.conf").write_text("nameserver 127.0.0.1\noptions timeout:1 attempts:1\n")
            script = """set -e; ip link set lo up; mount -t tmpfs tmpfs /run
                mount --bind hosts /etc/hosts; mount --bind resolv.conf /etc/resolv.conf; echo up; read -r"""
            self.holder = subprocess.Popen(
                [
                    "unshare",
                    "--net",
                    "--mount",
                    "--pid",
                    "--fork",
                    "--kill-child",
                    "--mount-proc",
                    "bash",
                    "-c",
                    script,
                ],
                cwd=self.folder,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
            )
            stack.callback(self._end)
            assert self.holder.stdout.readline() == "up\n"
            self.pid = Path(f"/proc/{self.holder.pid}/task/{self.holder.pid}/children").read_text().strip()
            outside = stack.enter_context(open("/proc/thread-self/ns/net"))
            with open(f"/proc/{self.pid}/ns/net") as inside:
                _join_network(inside.fileno())
            stack.callback(_join_network, outside.fileno())
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *exception):
        self._stack.close()

    def _end(self):
        self.holder.communicate(timeout=120)
        for process in self.started:
            process.wait(timeout=60)

    def _command(self, script):
        return [
            "nsenter",
            "--target",
            self.pid,
            "--net",
            "--mount",
            "--pid",
            f"--wdns={self.folder}",
            "bash",
            "-euo",
            "pipefail",
            "-c",
            script,
        ]

    def attempt(self, script, stdin=""):
        return subprocess.run(
            self._command(script), env=self.environment, input=stdin, capture_output=True, text=True, timeout=900
        )

    def run(self, script, stdin=""):
        done = self.attempt(script, stdin)
        assert done.returncode == 0, f"{script}\n{done.stdout}{done.stderr}"
        return done.stdout

    def open(self, script):
        """Starts a script with pipes for its input and its output."""
        return subprocess.Popen(
            self._command(script), env=self.environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )

    def start(self, name, script):
        """Runs a server in the background, with its output in NAME.log."""
        with open(self.folder / f"{name}.log", "w") as log:
            self.started.append(
                subprocess.Popen(
                    self._command(script), env=self.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
                )
            )
        return self.started[-1]

    def start_pebble(self, address="127.0.0.1"):
        """Starts a certificate authority that validates on port 80, and returns its directory URL.

        Its own certificate is in pebble.pem, and the root of the certificates that it issues in issuer.pem.
        """
        self.run(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=pebble "
            f"-addext subjectAltName=IP:{address} -keyout pebble.key -out pebble.pem; chmod 644 pebble.pem"
        )
        (self.folder / "pebble.json").write_text(
            json.dumps(
                {
                    "pebble": {
                        "listenAddress": f"{address}:14000",
                        "managementListenAddress": f"{address}:15000",
                        "certificate": "pebble.pem",
                        "privateKey": "pebble.key",
                        "httpPort": 80,
                        "tlsPort": 443,
                    }
                }
            )
        )
        self.start("pebble", "PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 exec pebble -config pebble.json")
        fetch = f"curl -fsS --cacert pebble.pem -o issuer.pem https://{address}:15000/roots/0"
        eventually(lambda: self.attempt(fetch).returncode == 0, "Pebble")
        return f"https://{address}:14000/dir"

    def https(self, path, options=""):
        """The body that DOMAIN returns with a valid certificate from Pebble, or None."""
        done = self.attempt(f"curl --fail-with-body -sS --max-time 20 --cacert issuer.pem {options} 'https://{DOMAIN}{path}'")
        if done.returncode != 0:
            print(f"{path}: {done.stderr.strip()} {done.stdout[:300]}")
            return None
        return done.stdout

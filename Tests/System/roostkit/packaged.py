"""A node with the package's files and the unit's variables, in its own /etc and /var/lib. It needs no systemd."""

import contextlib
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from roostkit.nodes import ROOT, Cluster, Node, binary, free_ports

UNIT = (ROOT / "cluster/roost.service").read_text()
VARIABLES = " ".join(re.findall(r"^Environment=(.*)", UNIT, re.M))
STATE = ":".join(f"/var/lib/{name}" for name in re.search(r"^StateDirectory=(.*)", UNIT, re.M)[1].split())
SYSTEM_FILES = ("passwd", "group", "hosts", "nsswitch.conf", "ld.so.cache", "ssl/certs/ca-certificates.crt")


class PackagedNode(Node):
    def __init__(self, cluster):
        super().__init__(cluster.folder / "packaged", "packaged", *free_ports(2))
        self.settings = self.folder / "etc/roost/roost.env"
        for folder in ("etc/roost", "etc/ssl/certs", "lib/roost-machine", "bin"):
            (self.folder / folder).mkdir(parents=True)
        for name in SYSTEM_FILES:
            shutil.copy(f"/etc/{name}", self.folder / "etc" / name)
        shutil.copy(cluster.key_file, self.folder / "etc/roost/cluster.key")
        (self.folder / "bin/roost").symlink_to(Path(binary()).resolve())
        self.settings.touch(0o600)
        self.set(LISTEN=f"127.0.0.1:{self.http_port}", PEER_LISTEN=self.peer, SHARDS=16)

    @property
    def data(self):
        return self.folder / "lib/roost"

    def set(self, **variables):
        with self.settings.open("a") as file:
            file.writelines(f"ROOST_{name}={value}\n" for name, value in variables.items())

    def _shell(self, script, *namespaces):
        enter = f"cd {self.folder} && mount --bind lib /var/lib && mount --bind etc /etc || exit; PATH=$PWD/bin:$PATH"
        return ["unshare", "--mount", *namespaces, "bash", "-c", f"{enter}\n{script}"]

    def command(self):
        return self._shell(f"set -a; {VARIABLES} STATE_DIRECTORY={STATE}; . /etc/roost/roost.env; exec roost serve")

    def run(self, script, status=0, has_network=True):
        """Runs commands as root on the node's machine. Without the network, they have a loopback of their own."""
        command = self._shell(script) if has_network else self._shell(f"ip link set lo up\n{script}", "--net")
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder)}
        done = subprocess.run(
            command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120
        )
        assert status in (None, done.returncode), f"{script}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done


@contextlib.contextmanager
def packaged_node():
    """Not started yet."""
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "--net", "true"]).returncode != 0:
        pytest.skip("needs root, for a mount namespace")
    with Cluster(0) as cluster:
        cluster.nodes.append(PackagedNode(cluster))
        yield cluster.nodes[0]

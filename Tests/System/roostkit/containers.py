"""Podman with a storage of its own in a sandbox, and Roost's image in it."""

import contextlib
import shlex
import sys

from roostkit.nodes import ROOT, binary
from roostkit.sandbox import DEBIAN_ROOT, Sandbox, require, require_release_build

# crun fails on hybrid cgroups, and some machines refuse podman's default limits.
CONFIGURATION = """
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
log_driver = "k8s-file"
[network]
network_backend = "netavark"
network_config_dir = "{folder}/networks"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
"""
# Podman's DNS server forwards the name of a stopped container. Without a reply, lookups wait for their timeouts.
NO_SUCH_NAME = """
import socket
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("127.0.0.1", 53))
while True:
    query, client = server.recvfrom(4096)
    server.sendto(query[:2] + bytes([0x81, 0x83]) + query[4:], client)
"""
STORAGE = """
[storage]
driver = "overlay"
graphroot = "{folder}/storage"
runroot = "/run/containers/storage"
"""


def prepare_storage(sandbox):
    """Gives podman and buildah a storage in the sandbox's folder, with Debian 12 as the image `localhost/base`."""
    folder = sandbox.folder
    (folder / "containers.conf").write_text(CONFIGURATION.format(folder=folder))
    (folder / "storage.conf").write_text(STORAGE.format(folder=folder))
    sandbox.environment |= {
        "CONTAINERS_CONF": f"{folder}/containers.conf",
        "TMPDIR": str(folder),
        "CONTAINERS_STORAGE_CONF": f"{folder}/storage.conf",
        "BUILDAH_ISOLATION": "chroot",
    }
    sandbox.run(f"podman import {DEBIAN_ROOT} localhost/base")


@contextlib.contextmanager
def podman_with_image(folder):
    """Yields a sandbox whose podman has loaded the archive of `scripts/package image`, and the image `base`."""
    require("podman", "buildah", "runc", DEBIAN_ROOT)
    require_release_build()
    with Sandbox(folder) as sandbox:
        sandbox.start("dns", shlex.join(["exec", sys.executable, "-c", NO_SUCH_NAME]))
        prepare_storage(sandbox)
        archive = sandbox.run(
            f"ROOST_BIN={binary()} {ROOT}/scripts/package image dist --base localhost/base --fast"
        ).strip()
        sandbox.run(f"podman rmi $(podman images -q localhost/roost); podman load -i {archive}")
        try:
            yield sandbox
        finally:
            # Shown if the test has failed.
            print(sandbox.attempt("for id in $(podman ps -aq); do podman logs --names --tail 15 $id 2>&1; done").stdout)
            # Removes the containers' cgroups. It fails for one that is restarting, which ends with the sandbox.
            print(sandbox.attempt("podman rm --all --force --time 0").stderr)

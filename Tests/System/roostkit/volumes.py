"""Small file systems that a test can fill."""
import contextlib
import errno
import os
import shutil
import socket
import subprocess

import pytest


class Volume:
    def __init__(self, folder):
        self.folder = folder
        self._ballast = folder / "ballast"

    @property
    def free(self):
        return shutil.disk_usage(self.folder).free

    def fill(self):
        """Takes all free space."""
        with open(self._ballast, "ab") as file:
            step = 1 << 30
            while step >= 4096:
                try:
                    os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, step)
                except OSError as error:
                    if error.errno != errno.ENOSPC:
                        raise
                    step //= 2

    def leave(self, size):
        """Takes the free space above `size` bytes."""
        with open(self._ballast, "ab") as file:
            if (surplus := self.free - size) > 0:
                os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, surplus)

    def empty(self):
        self._ballast.unlink()


@contextlib.contextmanager
def volume(folder, megabytes, kind="tmpfs"):
    """Mounts a tmpfs or an ext4 image at `folder`."""
    folder.mkdir(parents=True)
    image = folder.with_suffix(".img")
    if kind == "tmpfs":
        source = ["-t", "tmpfs", "-o", f"size={megabytes}m", "tmpfs"]
    else:
        subprocess.run(["mkfs.ext4", "-q", "-m", "0", image, f"{megabytes}M"], check=True)
        source = ["-o", "loop", image]
    mounted = subprocess.run(["mount", *source, folder], capture_output=True, text=True)
    if mounted.returncode:
        pytest.skip(f"only root may mount: {mounted.stderr.strip()}")
    try:
        yield Volume(folder)
    finally:
        subprocess.run(["umount", "--lazy", folder], check=True)
        image.unlink(missing_ok=True)


def stall(node, milliseconds):
    with socket.socket(socket.AF_UNIX) as control:
        control.settimeout(30)
        control.connect(node.environment["ROOST_CHAOS_SOCKET"])
        control.sendall(f"stall-fsync {milliseconds}\n".encode())
        assert control.recv(100) == b"ok\n"

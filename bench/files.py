#!/usr/bin/env python3
"""A gigabyte in and out of one node, beside the disk and nginx on the same machine.

  files.py [--megabytes 1024] [--runs 3]

`curl` sends and loads the same file at each side in turn; the medians are printed, in MB/s. The disk is `dd` with an fsync
at the end, as a node makes one before it answers; nginx (its module for WebDAV) makes none. `memory` is how much the node's
resident memory grew at most."""
import argparse
import contextlib
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "Tests" / "System"))

from roostkit.load import until  # noqa: E402
from roostkit.nodes import Cluster, free_ports  # noqa: E402
from roostkit.rest import register  # noqa: E402

CONFIGURATION = """
worker_processes 2; pid {folder}/pid; error_log {folder}/error.log; daemon off;
events {{}}
http {{
  access_log off; sendfile on; client_max_body_size 0; client_body_temp_path {folder}/body;
  server {{ listen 127.0.0.1:{port}; root {folder}/files; location / {{ dav_methods PUT; }} }}
}}
"""


def timed(*command):
    began = time.perf_counter()
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
    return time.perf_counter() - began


def curl(*arguments):
    return timed("curl", "--silent", "--show-error", "--fail", *arguments)


@contextlib.contextmanager
def nginx(folder):
    program, port = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin"), free_ports(1)[0]
    if not program:
        sys.exit("files.py: nginx is missing: apt-get install nginx-light")
    (folder / "files").mkdir()
    folder.chmod(0o777)
    (folder / "files").chmod(0o777)
    (folder / "nginx.conf").write_text(CONFIGURATION.format(folder=folder, port=port))
    process = subprocess.Popen([program, "-c", folder / "nginx.conf", "-p", folder])
    try:
        time.sleep(1)
        yield f"http://127.0.0.1:{port}/copy"
    finally:
        process.terminate()
        process.wait(10)


class Memory(threading.Thread):
    """The highest resident memory of a process, above what it had at first."""

    def __init__(self, pid):
        super().__init__(daemon=True)
        self.path, self.done = Path(f"/proc/{pid}/status"), threading.Event()
        self.first = self.highest = self.now()

    def now(self):
        return int(next(line for line in self.path.read_text().splitlines() if line.startswith("VmRSS")).split()[1]) / 1024

    def run(self):
        while not self.done.wait(0.05):
            self.highest = max(self.highest, self.now())


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--megabytes", type=int, default=1024)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    size = options.megabytes << 20
    times = {}
    with tempfile.TemporaryDirectory() as name, Cluster(1, ["--rate-limits", "off"]) as cluster:
        folder = Path(name)
        source = folder / "source"
        with source.open("wb") as file:
            for _ in range(options.megabytes):
                file.write(os.urandom(1 << 20))
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        channel = ada.channel("films")["id"]
        memory = Memory(node.pid)
        memory.start()
        with nginx(folder) as address:
            for run in range(options.runs):
                def note(what, seconds):
                    times.setdefault(what, []).append(seconds)
                note(("in", "disk"), timed("dd", f"if={source}", f"of={folder}/copy", "bs=1M", "conv=fsync"))
                note(("out", "disk"), timed("dd", f"if={folder}/copy", "of=/dev/null", "bs=1M"))
                note(("in", "nginx"), curl("-T", source, address))
                note(("out", "nginx"), curl("-o", "/dev/null", address))
                begun = ada.post("/v1/files", {"name": f"{run}.bin", "size": size, "channel_id": channel}).json()
                file = begun["file"]["id"]
                note(("in", "Roost"), curl("-T", source, begun["upload"]["url"]))
                assert ada.post(f"/v1/files/{file}/complete").status_code in (200, 202)
                until(lambda: ada.get(f"/v1/files/{file}").json()["state"] == "clean", 120, "the file is clean")
                link = ada.get(f"/v1/files/{file}/download", params={"redirect": "false"}).json()["url"]
                note(("out", "Roost"), curl("-o", "/dev/null", link))
                assert ada.delete(f"/v1/files/{file}").status_code == 204
        memory.done.set()
        memory.join()
    print("| MB/s | disk | nginx | Roost |\n| --- | ---: | ---: | ---: |")
    for way, title in (("in", "upload"), ("out", "download")):
        rates = [size / 1e6 / statistics.median(times[way, side]) for side in ("disk", "nginx", "Roost")]
        print(f"| {title} | " + " | ".join(f"{rate:,.0f}" for rate in rates) + " |")
    print(f"\nmemory: {memory.highest - memory.first:.0f} MB more than {memory.first:.0f}")


if __name__ == "__main__":
    main()

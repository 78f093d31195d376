#!/usr/bin/env python3
"""What a node alone and a cluster of three cost while nobody uses them: CPU, memory, wake-ups and writes of each node, and what its program takes on
disk; and how soon a node alone is ready.

    ROOST_BIN=.build/release/roost bench/idle.py [--seconds 60] [--settle 100] [--json]
"""

import argparse
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import tempfile
import time


def free_ports(count):
    """Of loopback; nobody else takes them in the moment until the nodes do."""
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [one.getsockname()[1] for one in sockets]
    for one in sockets:
        one.close()
    return ports


PORTS = free_ports(8)
PORTS = list(zip(PORTS[:4], PORTS[4:]))


class Node:
    def __init__(self, program, folder, number, seeds):
        client, peer = PORTS[number]
        self.log = open(folder / f"{number}.log", "w+b")
        command = [
            program, "serve", "--data", str(folder / str(number)), "--listen", f"127.0.0.1:{client}",
            "--peer-listen", f"127.0.0.1:{peer}"]
        if seeds:
            command += ["--seeds", seeds, "--cluster-key-file", str(folder / "key")]
        self.began = time.monotonic()
        self.process = subprocess.Popen(
            command, stdout=self.log, stderr=subprocess.STDOUT, env={**os.environ, "SWIFT_BACKTRACE": "enable=no"})

    def wait_ready(self):
        """Seconds from the start to the line that says so."""
        while time.monotonic() < self.began + 60:
            if b"\nready node=" in b"\n" + pathlib.Path(self.log.name).read_bytes():
                return time.monotonic() - self.began
            if self.process.poll() is not None:
                break
            time.sleep(0.005)
        raise SystemExit(pathlib.Path(self.log.name).read_text())

    def read(self, name):
        return pathlib.Path(f"/proc/{self.process.pid}/{name}").read_text()

    def figures(self):
        nanoseconds = wakes = 0
        for task in pathlib.Path(f"/proc/{self.process.pid}/task").iterdir():
            nanoseconds += int((task / "schedstat").read_text().split()[0])
            wakes += int(re.search(r"\nvoluntary_ctxt_switches:\s+(\d+)", (task / "status").read_text())[1])
        written = int(re.search(r"write_bytes: (\d+)", self.read("io"))[1])
        return {"cpu": nanoseconds / 1e9, "wakes": wakes, "written": written}

    def memory(self):
        rollup = self.read("smaps_rollup")
        return {name: int(re.search(rf"\n{name}:\s+(\d+)", rollup)[1]) / 1024 for name in ("Rss", "Pss", "Anonymous")}

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        self.process.wait(30)


def main():
    arguments = argparse.ArgumentParser(description=__doc__.split("\n\n")[0])
    arguments.add_argument("--seconds", type=float, default=60, help="how long to measure")
    arguments.add_argument("--settle", type=float, default=100, help="how long to wait before: new groups settle")
    arguments.add_argument("--json", action="store_true")
    options = arguments.parse_args()
    program = os.environ.get("ROOST_BIN", ".build/release/roost")
    report = {"program_mb": os.stat(program).st_size / 1e6}
    with tempfile.TemporaryDirectory(prefix="roost-idle-") as name:
        folder = pathlib.Path(name)
        alone = Node(program, folder, 3, None)
        nodes = [alone]
        try:
            report["ready_alone_s"] = alone.wait_ready()
            subprocess.run([program, "key", "new", "--out", str(folder / "key")], check=True, stdout=subprocess.DEVNULL)
            seeds = ",".join(f"127.0.0.1:{peer}" for _, peer in PORTS[:3])
            nodes += [Node(program, folder, number, seeds) for number in range(3)]
            report["ready_cluster_s"] = max(node.wait_ready() for node in nodes[1:])
            time.sleep(options.settle)
            before, began = [node.figures() for node in nodes], time.monotonic()
            time.sleep(options.seconds)
            after, time_passed = [node.figures() for node in nodes], time.monotonic() - began
            report["nodes"] = [
                {
                    "cpu_percent": 100 * (new["cpu"] - old["cpu"]) / time_passed,
                    "wakes_per_s": (new["wakes"] - old["wakes"]) / time_passed,
                    "written_kb_per_s": (new["written"] - old["written"]) / 1024 / time_passed,
                    "memory_mb": node.memory(),
                } for node, old, new in zip(nodes, before, after)]
        finally:
            for node in nodes:
                node.stop()
    if options.json:
        print(json.dumps(report, indent=2))
        return
    print(f"program           {report['program_mb']:.1f} MB")
    print(f"ready, alone      {report['ready_alone_s']:.2f} s")
    print(f"ready, three      {report['ready_cluster_s']:.2f} s")
    print("node   CPU %   wake-ups/s   written KB/s   Rss MB   of it anonymous")
    for number, node in zip(("alone", 1, 2, 3), report["nodes"]):
        memory = node["memory_mb"]
        print(
            f"{number:<7}{node['cpu_percent']:.2f}    {node['wakes_per_s']:<10.0f}   {node['written_kb_per_s']:<12.1f}"
            f"   {memory['Rss']:<6.0f}   {memory['Anonymous']:.0f}")


if __name__ == "__main__":
    main()

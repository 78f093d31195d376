#!/usr/bin/env python3
"""Sockets of one node: the memory of an idle one, plain and with TLS, and deliveries to one large channel beside uWebSockets.

  sockets.py [--only plain,tls,fanout] [--sockets 20000] [--members 10000] [--window 2] [--seconds 5] [--runs 3]

The accounts are bots with sixteen sockets each, which need no password hashed. Where the limit of open files is too low for
--sockets, fewer are opened. Roost's frame is a whole event round a text of 256 bytes; uWebSockets sends frames of the same
length, and of 256 bytes."""
import argparse
import json
import os
import resource
import ssl
import statistics
import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent / "Tests" / "System")]

from peerlib import Procs, certificate, need_deb, need_pip, need_tool, tool, wait_port  # noqa: E402
from rawsocket import dial, frame  # noqa: E402
from roostkit.load import until  # noqa: E402
from roostkit.nodes import Cluster, free_ports  # noqa: E402
from roostkit.rest import register, unique  # noqa: E402

SOCKETS_AN_ACCOUNT, BOTS_AN_OWNER, TEXT_BYTES = 16, 20, 256
# What a node has open beside its sockets, and what it keeps free.
OTHER_DESCRIPTORS = 1_000


def members(node, count):
    """A channel, and tokens of as many members as `count` sockets need."""
    channel = register(node).channel()["id"]
    tokens = []
    for number in range(-(-count // SOCKETS_AN_ACCOUNT)):
        if number % BOTS_AN_OWNER == 0:
            owner = register(node)
        token = owner.post("/v1/bots", {"username": unique("bot")}).raise_for_status().json()["token"]
        owner.post(f"/v1/channels/{channel}/join", headers={"Authorization": f"Bearer {token}"}).raise_for_status()
        tokens.append(token)
    return channel, tokens


def restart(node, options):
    """A new process has no freed memory that sockets could use unseen."""
    node.terminate()
    node.options = options
    until(node.start().ready_line, 60, "the node's start")
    time.sleep(2)


def idle(node, tokens, count, tls=None):
    dial(node.http_port, tokens[0], tls).close()
    before, pinged, sockets = node.rss_kb(), time.monotonic(), []
    for number in range(count):
        sockets.append(dial(node.http_port, tokens[number // SOCKETS_AN_ACCOUNT], tls))
        # The node closes a socket that is silent for a minute.
        if time.monotonic() > pinged + 30:
            pinged = time.monotonic()
            for connection in sockets:
                connection.sendall(frame({"type": "ping"}))
    time.sleep(3)
    print(f"{count:,} idle sockets, {'TLS' if tls else 'plain'}: {(node.rss_kb() - before) * 1.024 / count:.2f} kB each", flush=True)
    for connection in sockets:
        connection.close()


def fan_out(node, channel, tokens, options):
    def deliver(url, pid, *more):
        return tool([need_tool("wsload"), "--url", url, "--conns", options.members, "--src", "127.0.0.2-127.0.0.9", "--pids", pid,
                     "--window", options.window, "--duration", options.seconds, *more], timeout=300)

    need_deb("libuv1")
    python = os.path.join(need_pip("socketify==0.0.31"), "python")
    (node.folder / "tokens").write_text("\n".join(tokens))
    send = json.dumps({"type": "send", "channel_id": channel, "text": "%m%p"})
    runs = {}
    with Procs("uws") as processes:
        port, = free_ports(1)
        peer = processes.start("uws", [python, str(HERE / "uws_server.py"), str(port)])
        wait_port(port)
        for _ in range(options.runs):
            ours = deliver(node.ws, node.pid, "--tokens", node.folder / "tokens", "--step", '{"type":"auth","token":"%t"}',
                           "--expect", '"ready"', "--publish", send, "--size", len(send) - len("%m%p") + TEXT_BYTES,
                           "--ignore", '{"type":"ok"')
            runs.setdefault("Roost", []).append(ours)
            for name, size in ("the same length", ours["bytes_in"] // ours["frames"]), (f"{TEXT_BYTES} bytes", TEXT_BYTES):
                runs.setdefault(f"uWebSockets, frames of {name}", []).append(deliver(
                    f"ws://127.0.0.1:{port}/", peer.pid, "--step", "sub", "--expect", "ok", "--publish", "%m%p", "--size", size))
    print(f"{options.members:,} sockets of one channel, {options.window} messages in flight, medians:")
    for name, figures in runs.items():
        rate, per_cpu = (statistics.median(run[key] for run in figures) for key in ("deliveries_per_s", "deliveries_per_srv_cpu_s"))
        print(f"  {name}: {rate:,.0f} deliveries/s, {per_cpu:,.0f} a second of the server's CPU", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="plain,tls,fanout")
    parser.add_argument("--sockets", type=int, default=20_000)
    parser.add_argument("--members", type=int, default=10_000)
    parser.add_argument("--window", type=int, default=2)
    parser.add_argument("--seconds", type=float, default=5)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    parts = options.only.split(",")
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    count = min(options.sockets, limit - OTHER_DESCRIPTORS)
    with Cluster(1, options=["--registration", "open", "--rate-limits", "off", "--log-level", "warning"]) as cluster:
        node = cluster.start().nodes[0]
        channel, tokens = members(node, max(count, options.members))
        if "fanout" in parts:
            fan_out(node, channel, tokens, options)
        if "plain" in parts:
            restart(node, cluster.options)
            idle(node, tokens, count)
        if "tls" in parts:
            chain, key = certificate(cluster.folder)
            restart(node, [*cluster.options, "--tls-cert", chain, "--tls-key", key])
            idle(node, tokens, count, ssl.create_default_context(cafile=chain))


if __name__ == "__main__":
    main()

"""A WebSocket client that costs next to nothing, for benchmarks that share their cores with the servers."""
import base64
import json
import os
import socket
import struct


def frame(message):
    """A text frame shorter than 64 KiB, masked with zeros."""
    body = json.dumps(message).encode()
    length = bytes([0x80 | len(body)]) if len(body) < 126 else bytes([0xFE]) + struct.pack(">H", len(body))
    return b"\x81" + length + bytes(4) + body


def read_until(connection, mark):
    seen = b""
    while mark not in seen:
        more = connection.recv(65536)
        if not more:
            raise SystemExit(f"the node hung up: {seen[:200]}")
        seen += more


def handshake():
    return (b"GET /ws HTTP/1.1\r\nHost: roost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: "
            + base64.b64encode(os.urandom(16)) + b"\r\nSec-WebSocket-Version: 13\r\n\r\n")


def ready_in(seen: bytes):
    """The frame with which these bytes begin, or None while it is incomplete."""
    if len(seen) <= 10:
        return None
    if seen[0] != 0x81:
        return {"type": "closed"}
    start = {126: 4, 127: 10}.get(seen[1], 2)
    end = start + (int.from_bytes(seen[2:start], "big") or seen[1])
    return json.loads(seen[start:end]) if len(seen) >= end else None


def dial(port, token, tls=None, **auth):
    """A signed-in socket. `tls` is an `ssl.SSLContext`, and `auth` has more fields of that frame."""
    return dial_ready(port, token, tls, **auth)[0]


def dial_ready(port, token, tls=None, **auth):
    """The same, and its `ready`."""
    connection = socket.create_connection(("127.0.0.1", port), 30)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if tls:
        connection = tls.wrap_socket(connection, server_hostname="127.0.0.1")
    connection.sendall(handshake())
    read_until(connection, b"\r\n\r\n")
    connection.sendall(frame({"type": "auth", "token": token, **auth}))
    seen = b""
    while not (ready := ready_in(seen)) and (more := connection.recv(65536)):
        seen += more
    if not ready or ready["type"] != "ready":
        raise SystemExit(f"expected ready: {seen[:200]}")
    return connection, ready

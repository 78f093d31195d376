"""A blocking WebSocket client, for tests that are not asynchronous."""

import json
import time

import websockets.exceptions
import websockets.sync.client as sync_ws


def socket_of(person, node, hello=None):
    socket = sync_ws.connect(node.ws, open_timeout=30, proxy=None)
    socket.send(json.dumps({"type": "auth", "token": person.token}))
    ready = json.loads(socket.recv(timeout=30))
    assert ready["type"] == "ready", ready
    if hello is not None:
        hello.update(ready)
    return socket


def frame(socket, kind, seconds=20):
    """The next frame of this type."""
    end = time.monotonic() + seconds
    while (left := end - time.monotonic()) > 0:
        try:
            got = json.loads(socket.recv(timeout=left))
        except TimeoutError:
            break
        if got["type"] == kind:
            return got
    raise AssertionError(f"no {kind} within {seconds} s")


def open_socket(node, token):
    socket = sync_ws.connect(node.ws, open_timeout=30)
    socket.send(json.dumps({"type": "auth", "token": token}))
    ready = json.loads(socket.recv(timeout=30))
    assert ready["type"] == "ready", ready
    return socket


def close_code(socket, seconds):
    """Reads until the node closes; the code it gave."""
    end = time.monotonic() + seconds
    try:
        while True:
            socket.recv(timeout=max(end - time.monotonic(), 0.01))
    except websockets.exceptions.ConnectionClosed as closed:
        return closed.rcvd.code if closed.rcvd else None

"""An asynchronous WebSocket client: connecting, signing in, and waiting for frames."""

import asyncio
import json

import websockets

from roostkit.rest import unique


def run(coroutine, seconds=60):
    """Runs one asynchronous check within a bound."""
    return asyncio.run(asyncio.wait_for(coroutine, seconds))


def connect(node):
    return websockets.connect(node.ws, proxy=None, close_timeout=2, open_timeout=30)


async def closed_code(socket, seconds=15):
    try:
        while True:
            await asyncio.wait_for(socket.recv(), seconds)
    except websockets.ConnectionClosed as closed:
        return closed.rcvd.code if closed.rcvd else None


async def frame(socket, kind=None, seconds=10):
    while True:
        received = json.loads(await asyncio.wait_for(socket.recv(), seconds))
        if kind is None or received["type"] == kind:
            return received


async def signed_in(socket, token, **more):
    await socket.send(json.dumps({"type": "auth", "token": token, **more}))
    ready = await frame(socket)
    assert ready["type"] == "ready", ready
    return ready


async def ask(socket, **request):
    """One request and its answer; what comes in between is dropped."""
    request["ref"] = unique("r")
    await socket.send(json.dumps(request))
    while True:
        answer = await frame(socket)
        if answer.get("ref") == request["ref"]:
            return answer

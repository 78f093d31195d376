"""The test clients follow docs/api/socket.md when a socket opens while a channel's shard has no leader."""

import asyncio
import json
import re
from collections.abc import AsyncIterator
from types import SimpleNamespace
from typing import Any

import pytest

from roostkit.listener import EVENTS, Listener
from roostkit.model import Model
from roostkit.nodes import ROOT
from sample.clients import WebClient

Frame = dict[str, Any]


def entry(seq: int) -> Frame:
    return {"id": "chn", "seq": seq, "read_seq": 0}


def ready(seq: int | None) -> Frame:
    """Without a `seq` the channel is unavailable."""
    channels, unavailable = ([], ["chn"]) if seq is None else ([entry(seq)], [])
    frame = {"type": "ready", "user": {}, "cluster_id": "cluster", "heartbeat_ms": 30_000}
    return frame | {"channels": channels, "unavailable_channel_ids": unavailable}


def available(seq: int) -> Frame:
    return {"type": "channel.available", "channel_id": "chn", "channel": entry(seq), "unread_threads": []}


def events(*seqs: int) -> list[Frame]:
    return [{"type": "message.created", "channel_id": "chn", "seq": seq} for seq in seqs]


def model_after(frames: list[Frame]) -> Model:
    model = Model(SimpleNamespace(id="ada"), None)
    for frame in frames:
        (model._ready if frame["type"] == "ready" else model._take)(frame)
    return model


def listener_after(frames: list[Frame]) -> Listener:
    class Socket:
        async def send(self, text: str) -> None:
            assert json.loads(text)["type"] == "auth"

        async def __aiter__(self) -> AsyncIterator[str]:
            for frame in frames:
                yield json.dumps(frame)

    listener = Listener([], "token")
    asyncio.run(listener._follow(Socket()))
    return listener


@pytest.mark.parametrize("client_after", [model_after, listener_after])
@pytest.mark.parametrize(
    "frames, last, faults",
    [
        pytest.param([ready(3), ready(None)], 3, 0, id="the resume point is kept"),
        pytest.param([ready(3), ready(None), available(5), *events(4, 5, 6)], 6, 0, id="events follow from it"),
        pytest.param([ready(3), ready(None), available(5), *events(6)], 6, 1, id="a gap after it is a fault"),
        pytest.param([ready(None), available(5)], 5, 0, id="a new channel is followed"),
        pytest.param([ready(None), available(5), *events(4, 5, 6)], 6, 0, id="its events may begin earlier"),
        pytest.param([ready(None), available(5), *events(7)], 7, 1, id="but not later"),
        pytest.param([ready(None), available(5), *events(4, 4)], 4, 1, id="and not twice"),
        pytest.param([ready(3), {"type": "new.notice", "channel_id": "chn", "seq": 9}], 3, 0, id="an unknown notice"),
    ],
)
def test_a_client_follows_an_unavailable_channel(client_after, frames: list[Frame], last: int, faults: int) -> None:
    client = client_after(frames)
    assert client.last == {"chn": last}
    assert len(client.faults) == faults, client.faults


@pytest.mark.parametrize(
    "frames",
    [[ready(None), {"type": "channel.left", "channel_id": "chn"}], [ready(None) | {"unavailable_channel_ids": []}]],
)
def test_the_model_drops_a_channel_that_was_left_meanwhile(frames: list[Frame]) -> None:
    assert model_after([ready(3), *frames]).last == {}


@pytest.mark.parametrize(
    "known, frames, resume",
    [({"chn": 3}, [], 3), ({"chn": 3}, [available(5), *events(4)], 4), ({}, [available(5)], 5)],
)
def test_the_sample_client_resumes_an_unavailable_channel(known: Frame, frames: list[Frame], resume: int) -> None:
    client = WebClient(SimpleNamespace(token=str, call=lambda *_: None), "ada", [])
    client._position = {"resume": known}
    waiting = [ready(None), *frames]

    def recv(_seconds: float) -> str:
        if not waiting:
            raise EOFError
        return json.dumps(waiting.pop(0))

    with pytest.raises(EOFError):
        client._listen(SimpleNamespace(send=len, recv=recv))
    assert client._position["resume"] == {"chn": resume}


def test_the_clients_know_every_channel_event_of_the_manual() -> None:
    section = (ROOT / "docs/api/socket.md").read_text().partition("### Channel events")[2].partition("###")[0]
    names = " ".join(line.split("|")[1] for line in section.splitlines() if line.startswith("| `"))
    scan = (ROOT / "Sources/Testing/HistoryChecker/FrameScan.swift").read_text()
    of_roost_load = re.findall(r'"(.+?)"', scan.partition("eventTypes: Set<String> = [")[2].partition("]")[0])
    assert set(re.findall(r"`(.+?)`", names)) == EVENTS == set(of_roost_load)

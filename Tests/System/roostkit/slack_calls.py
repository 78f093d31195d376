"""Slack's ids and errors, and the frames that an app's calls cause."""

import json

import pytest
from slack_sdk.errors import SlackApiError
from websockets.sync.client import connect


def slack_id(roost_id):
    return {"usr": "U", "chn": "C"}[roost_id[:3]] + roost_id[4:].upper()


def error_of(method, **arguments):
    with pytest.raises(SlackApiError) as raised:
        method(**arguments)
    return raised.value.response["error"]


class Frames:
    """One socket of a person."""

    def __init__(self, person, stack):
        self.socket = stack.enter_context(connect(person.node.ws, proxy=None, max_queue=None, close_timeout=1))
        self.socket.send(json.dumps({"type": "auth", "token": person.token}))
        assert json.loads(self.socket.recv(timeout=30))["type"] == "ready"
        self.unread = []

    def take(self, kind, containing=""):
        """Removes and returns the first such frame."""
        for _ in range(1000):
            for frame in self.unread:
                if frame["type"] == kind and containing in json.dumps(frame):
                    self.unread.remove(frame)
                    return frame
            self.unread.append(json.loads(self.socket.recv(timeout=30)))
        raise AssertionError(f"no {kind}")

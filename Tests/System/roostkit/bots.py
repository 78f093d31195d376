"""Bots, and Slack's own client with a bot's token."""

import pytest
from slack_sdk import WebClient
from slack_sdk.errors import SlackApiError

from roostkit.rest import Person, unique


def make(owner, name="bot", **more):
    answer = owner.post("/v1/bots", {"username": unique(name), **more})
    assert answer.status_code == 201, answer.text
    made = answer.json()
    return Person(owner.node, {"user": made["user"], "access_token": made["token"]})


def slack(bot, node=None):
    return WebClient(token=bot.token, base_url=f"{(node or bot.node).http}/api/")


def refused(call, **arguments):
    with pytest.raises(SlackApiError) as error:
        call(**arguments)
    assert error.value.response.status_code == 200 and error.value.response["response_metadata"]["messages"]
    return error.value.response["error"]

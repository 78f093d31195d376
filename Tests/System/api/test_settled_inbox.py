"""An inbox remembers the entries that were read in their channel, and "Mark as unread" still brings them back."""

import pytest
from roostkit.inbox import joined, notifications, reply
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.rest import register
from roostkit.rights import ok


@pytest.mark.parametrize("kind", ["channels", "threads"])
def test_mark_as_unread_brings_back_what_a_count_has_settled(alone, kind):
    ben, ada = register(alone, "ben"), register(alone, "ada")
    room = joined(ben, ada)
    root = ada.say(room, "Any news?")
    place = f"/v1/threads/{root['id']}" if kind == "threads" else f"/v1/channels/{room}"
    messages = [reply(ben, root, "Yes") if kind == "threads" else ben.say(room, "@ada, yes") for _ in range(14)]

    def unread():
        return [item["message_id"] for item in notifications(ada, alone, unread="true")["items"]][::-1]

    until(lambda: len(unread()) == 14, 20, "the entries")
    ok(ada.put("/v1/notifications/read", {"ids": ["ntf_12"]}))
    ok(ada.put(f"{place}/read", {"seq": messages[12]["seq"]}))
    commands = metric(alone, "roost_raft_commands_applied_total")
    assert unread() == [messages[13]["id"]]
    until(lambda: metric(alone, "roost_raft_commands_applied_total") > commands, 20, "the count's write")
    assert [item["read"] for item in notifications(ada, alone)["items"]] == [False] + [True] * 13

    ok(ada.put(f"{place}/unread", {"seq": messages[10]["seq"]}))
    assert unread() == [messages[number]["id"] for number in (10, 12, 13)]

"""Unread counts, notifications and their settings, through the API."""

from roostkit.timing import within

SETTINGS = "/v1/users/me/settings"


def notifications(person, node, **query):
    answer = person.on(node).get("/v1/notifications", params=query)
    assert answer.status_code == 200, answer.text
    return answer.json()


def reply(person, root, text):
    answer = person.post(f"/v1/threads/{root['id']}/replies", {"text": text})
    assert answer.status_code == 202, answer.text
    return answer.json()


def read(person, message):
    assert person.put(f"/v1/channels/{message['channel_id']}/read", {"seq": message["seq"]}).status_code == 200


def counts(person, room):
    items = person.get("/v1/users/me/channels?limit=200").json()["items"]
    return next((c["unread"], c["mentions"]) for c in items if c["id"] == room)


def choose(person, **settings):
    answer = person.patch(SETTINGS, {"notifications": settings})
    assert answer.status_code == 200, answer.text
    return answer.json()["notifications"]


def joined(owner, person):
    channel = owner.channel()["id"]
    assert person.post(f"/v1/channels/{channel}/join").status_code == 204
    return channel


def kinds(person, message):
    items = notifications(person, person.node)["items"]
    return [item["type"] for item in items if item["message_id"] == message["id"]]


def watched(author, person, channel, text):
    """The kinds for a message, once the settings have reached the channel's shard."""
    return within(10, lambda: kinds(person, author.say(channel, text)))

"""Outgoing webhooks that post to `roostkit.receiver`, and a record of what arrives there."""

from collections import defaultdict
from datetime import datetime

from standardwebhooks.webhooks import Webhook

from roostkit.rest import unique


def make(person, receiver, kind, *channels):
    path = unique(kind)
    answer = person.post("/v1/webhooks/outgoing", {"url": receiver.url(kind, path), "channel_ids": channels})
    assert answer.status_code == 201, answer.text
    return path, answer.json()


class Arrivals:
    """What came to the live webhooks, and how long after the event."""

    def __init__(self, receiver, hooks):
        self.receiver, self.hooks = receiver, hooks
        self.texts, self.ids, self.delays = defaultdict(list), defaultdict(dict), []
        self.repeats = 0

    def collect(self):
        for post in self.receiver.take():
            if post.path not in self.hooks:
                continue
            event = Webhook(self.hooks[post.path][1]["secret"]).verify(post.body, post.headers)
            if event["type"] != "message.created":
                continue
            text, ids = event["data"]["message"]["text"], self.ids[post.path]
            if text in ids:
                self.repeats += 1
                assert ids[text] == post.headers["webhook-id"]
                continue
            ids[text] = post.headers["webhook-id"]
            self.texts[post.path].append(text)
            self.delays.append(post.at - datetime.fromisoformat(event["timestamp"]).timestamp())

    def has(self, told):
        self.collect()
        return all(len(self.texts[path]) >= len(told[channel]) for path, (channel, _) in self.hooks.items())


def deliveries(person, hook):
    return person.get(f"/v1/webhooks/outgoing/{hook['id']}/deliveries", params={"limit": 200}).json()["items"]

"""The Slack app of a stored sample."""

import time

from roostkit.load import until
from roostkit.rest import Person
from roostkit.rights import ok

SETTINGS = {
    "events": ["app_mention"],
    "commands": [{"name": "sprinkle", "hint": "[bed]", "about": "Waters a bed", "url": None, "escape": True}],
    "shortcuts": [{"callback_id": "sow", "type": "message", "name": "Sow this", "description": "Plans a sowing"}],
    "home": True,
    "read_email": True,
}
HOME_SECONDS = 364 * 86_400


def blocks(text):
    button = {"type": "button", "action_id": "stop", "text": {"type": "plain_text", "text": "Stop"}}
    return [{"type": "section", "block_id": "bed", "text": {"type": "mrkdwn", "text": text}, "accessory": button}]


def home(text):
    return {"type": "home", "blocks": blocks(text), "external_id": "garden", "private_metadata": "valve 7"}


def slack(node, token, method, **arguments):
    return ok(Person(node, {"user": {}, "access_token": token}).post(f"/api/{method}", arguments))


def show(admin, token, channel):
    """Stores an updated message with blocks, a deleted one, an ephemeral one, and a home tab."""

    def call(method, **arguments):
        response = slack(admin.node, token, method, **arguments)
        assert response["ok"], response
        return response

    ts, gone = (call("chat.postMessage", channel=channel, blocks=blocks(text))["ts"] for text in ("*dry*", "flooded"))
    call("chat.update", channel=channel, ts=ts, blocks=blocks("*wet*"))
    call("chat.delete", channel=channel, ts=gone)
    call("chat.postEphemeral", channel=channel, user=admin.id, blocks=blocks("Your bed"))
    view = call("views.publish", user_id=admin.id, view=home("All beds"))["view"]
    return {"ts": ts, "hash": view["hash"], "until": int(time.time()) + HOME_SECONDS}


def check_shown(admin, kept):
    def call(method, **arguments):
        return slack(admin.node, kept["bot_token"], method, **arguments)

    shown, channel = kept["shown"], kept["channel"]
    [stored] = [message["blocks"] for message in admin.history(channel) if "blocks" in message]
    assert (stored[0]["text"]["markdown"]["text"], stored[0]["accessory"]["action_id"]) == ("**wet**", "stop")
    assert call("chat.update", channel=channel, ts=shown["ts"], blocks=blocks("damp"))["ok"]
    if time.time() < shown["until"]:
        view = ok(admin.post(f"/v1/bots/{kept['bot_id']}/home"))["view"]
        assert view["blocks"][0]["text"]["text"] == "All beds" and "private_metadata" not in view
        updated = call("views.update", external_id="garden", hash=shown["hash"], view=home("No beds"))
        assert updated["view"]["id"] == view["id"]


def fill(admin):
    """Returns what the app keeps outside the server."""
    first = ok(admin.post("/v1/apps", {"username": "sprinkler", **SETTINGS}))
    app = ok(admin.post(f"/v1/bots/{first['bot_id']}/app/rotate"))
    channel = admin.channel("sprinklers")["id"]
    ok(admin.put(f"/v1/channels/{channel}/members/{app['bot_id']}"))
    return {
        "bot_id": app["bot_id"],
        "channel": channel,
        "old_token": first["bot_token"],
        "bot_token": app["bot_token"],
        "app_token": app["app_token"],
        "shown": show(admin, app["bot_token"], channel),
    }


def check(admin, kept):
    def call(method, token):
        return slack(admin.node, kept[token], method)["ok"]

    path = f"/v1/bots/{kept['bot_id']}/app"
    app = ok(admin.get(path))
    assert {name: app[name] for name in SETTINGS} == SETTINGS
    assert call("auth.test", "bot_token") and call("apps.connections.open", "app_token")
    assert not call("auth.test", "old_token")
    if "shown" in kept:
        check_shown(admin, kept)
    admin.say(kept["channel"], "@sprinkler start")
    until(lambda: "app_mention" in admin.get(f"{path}/deliveries").text, what="a delivery to the app")

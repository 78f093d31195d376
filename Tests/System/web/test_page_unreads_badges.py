"""Two devices count from their frames. After any mix of events they show the badges of a fresh client."""

import contextlib
import random

import pytest
from roostkit.desk import Desk, reload
from roostkit.inbox import choose, joined, read, reply
from roostkit.nodes import Cluster
from roostkit.rest import register
from selenium.common.exceptions import TimeoutException

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]

TEXTS = ["Hello", "Hello", "@ada, look", "@channel Lunch", "The budget is due"]
BADGES = """
const links = [...document.querySelectorAll(".sidebar .places a, .sidebar .views a")]
return [document.title, desk.badge, ...links.map((link) => `${link.textContent} ${link.matches(".unread")}`).sort()]
"""
ACTIONS = {"say": 6, "own": 1, "reply": 8, "edit": 2, "delete": 2, "read": 3, "look": 2, "unread": 0.3}


def act(chance, ada, ben, devices, messages):
    [action], message = chance.choices(list(ACTIONS), ACTIONS.values()), chance.choice(messages[-20:] + messages[:3])
    room, thread, text = message["channel_id"], message["thread_id"], chance.choice(TEXTS)
    place, is_bens = f"threads/{thread}" if thread else f"channels/{room}", message["user_id"] == ben.id
    match action:
        case "say" | "own":
            messages.append((ben if action == "say" else ada).say(room, text))
        case "reply":
            messages.append(reply(ben, {"id": thread or message["id"]}, text))
        case "edit" if is_bens:
            ben.patch(f"/v1/messages/{message['id']}", {"text": f"{text}!"}).raise_for_status()
        case "delete" if is_bens:
            ben.delete(f"/v1/messages/{message['id']}").raise_for_status()
            messages[:] = [each for each in messages if message["id"] not in (each["id"], each["thread_id"])]
        case "read" | "unread":
            ada.put(f"/v1/{place}/{action}", {"seq": message["seq"]}).raise_for_status()
        case "look":
            page = chance.choice(devices)
            page.go(f"#/c/{room}" + (f"/t/{thread.split('.')[1]}" if thread else ""))
            page.find(".thread .message" if thread else ".channel .message")


@pytest.mark.parametrize(("seed", "backlog"), [(1, 0), (2, 0), (3, 320)])
def test_every_badge_equals_a_fresh_clients(seed, backlog):
    with Cluster(1, ["--registration", "open", "--rate-limits", "off"]) as cluster, contextlib.ExitStack() as stack:
        node, chance = cluster.start().nodes[0], random.Random(seed)
        ben, ada = register(node, "ben"), register(node, "ada")
        choose(ada, keywords=["budget"])
        old, *rooms = [joined(ben, ada) for _ in range(3)] + [ben.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"]]
        read(ada, [ben.say(old, "@ada, earlier") for _ in range(20 + backlog)][19])
        messages = [ada.say(room, "Good morning") for room in rooms]
        fresh, *devices = pages = [stack.enter_context(Desk("about:blank", size=(1280, 720))) for _ in range(3)]
        for page in pages:
            page.open(f"{node.http}/#/saved")
            page.sign_in("ada")
        for _ in range(8):
            for _ in range(20):
                act(chance, ada, ben, devices, messages)
            for page in devices:
                page.go("#/saved")
            # The last markers are sent by then, so the fresh client has to count nothing from frames.
            fresh.driver.execute_async_script("setTimeout(arguments[0], 1500)")
            reload(fresh)
            with contextlib.suppress(TimeoutException):
                fresh.until(lambda: len({str(page.execute_script(BADGES)) for page in pages}) == 1)
            assert [page.execute_script(BADGES) for page in devices] == [fresh.execute_script(BADGES)] * 2

"""Two devices count from their frames. After any mix of events they show the badges of a fresh client."""

import contextlib
import itertools
import random

import pytest
from roostkit.desk import Desk, reload
from roostkit.inbox import choose, joined, read, reply
from roostkit.lived_in import lived_in
from roostkit.nodes import ROOT, Cluster
from roostkit.releases import PREVIOUS, needs_previous
from roostkit.rest import login, register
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


@contextlib.contextmanager
def workspace(kind):
    """Gives the nodes, Ben and Ada. In a mixed cluster, two nodes of the previous release serve this client."""
    with Cluster(3 if kind == "mixed" else 1, ["--registration", "open", "--rate-limits", "off"]) as cluster:
        if kind == "mixed":
            for node in cluster.nodes[::2]:
                node.program, node.options = PREVIOUS, [*node.options, "--web", str(ROOT / "Web")]
        cluster.start()
        if kind == "lived-in":
            lived_in(cluster, messages=500)
        enter = login if kind == "lived-in" else register
        yield cluster.nodes, enter(cluster.nodes[0], "ben"), enter(cluster.nodes[0], "ada")


@pytest.mark.parametrize(
    ("seed", "backlog", "kind"),
    [
        (1, 0, "new"),
        (2, 0, "new"),
        (3, 320, "new"),
        (4, 0, "lived-in"),
        pytest.param(5, 0, "mixed", marks=needs_previous),
    ],
)
def test_every_badge_equals_a_fresh_clients(seed, backlog, kind):
    with workspace(kind) as (nodes, ben, ada), contextlib.ExitStack() as stack:
        chance = random.Random(seed)
        choose(ada, keywords=["budget"])
        old, *rooms = [joined(ben, ada) for _ in range(3)] + [ben.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"]]
        read(ada, [ben.say(old, "@ada, earlier") for _ in range(20 + backlog)][19])
        messages = [ada.say(room, "Good morning") for room in rooms]
        fresh, *devices = pages = [stack.enter_context(Desk("about:blank", size=(1280, 720))) for _ in range(3)]
        for page, node in zip(pages, itertools.cycle(nodes)):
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

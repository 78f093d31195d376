"""The page of somebody who is in many channels, one of them with a long history: what is far away takes no room, and is there."""
from concurrent.futures import ThreadPoolExecutor

import pytest
from roostkit.browser import Browser
from roostkit.nodes import Cluster
from roostkit.rest import register, unique
from selenium.webdriver import ActionChains
from selenium.webdriver.common.keys import Keys

CHANNELS = 150
MESSAGES = 2_200
NAMES = "return [...document.querySelectorAll('.sidebar a[href^=\"#/c/\"] .title')].map((name) => name.textContent)"
HOLD_AUTH = """
const { send } = WebSocket.prototype
WebSocket.prototype.send = function (data) {
  const frame = JSON.parse(data)
  window.socket = this
  if (frame.resume) window.auth = frame
  window.isAway ? this.close() : send.call(this, data)
}
"""


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_many_channels_and_a_long_history(cluster):
    ada, ben = register(cluster.nodes[0], unique("ada")), register(cluster.nodes[0], unique("ben"))
    with ThreadPoolExecutor(8) as pool:
        made = list(pool.map(lambda number: ada.channel(unique(f"room-{number:03}")), range(CHANNELS)))
        place = made[70]["id"]
        list(pool.map(lambda number: ada.say(place, f"wave {number}"), range(MESSAGES)))
    texts = {message["seq"]: message["text"] for message in ada.history(place)}
    first, middle, last = min(texts), 1_000, max(texts)

    with Browser(f"{cluster.nodes[0].http}/#/c/{place}") as page:
        page.sign_in(ada.name)
        page.sees(texts[last], ".channel .message")

        # Each channel has its row, in order, and keys go from one to the next.
        names = [channel["name"] for channel in made]
        page.until(lambda: page.execute_script(NAMES) == names)
        assert page.find(".sidebar [aria-current]").text.strip("#\n ") == names[70]
        ActionChains(page.driver).key_down(Keys.ALT).send_keys(Keys.ARROW_DOWN).key_up(Keys.ALT).perform()
        page.until(lambda: names[71] in page.find(".sidebar [aria-current]").text)
        ben.post(f"/v1/channels/{made[149]['id']}/join")
        ben.say(made[149]["id"], f"@{ada.name}, look")
        page.find(".sidebar .badge.calls", "1")
        unread = "return [...document.querySelectorAll('.sidebar .unread')].map((row) => row.textContent).join()"
        page.until(lambda: names[149] in page.execute_script(unread))

        # Any message can be gone to, and the whole history scrolled through.
        page.go(f"#/c/{place}/{middle}")
        page.find(".channel .message.sought", texts[middle])
        page.execute_script("document.querySelector('.channel .scroller').scrollTop = 0")
        page.sees(texts[first], ".channel .message")
        assert len(page.all(".channel .message")) < 300
        assert len(page.all(".channel .page")) < 70
        page.find(".jump", "Jump to latest").click()
        page.sees(texts[last], ".channel .message")
        page.write("The tide is high")
        assert page.complaints() == []


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_a_member_of_two_thousand_channels_reconnects():
    with Cluster(1) as cluster, Browser("about:blank") as page:
        node = cluster.start().nodes[0]
        ada, ben = register(node, "ada"), register(node, "ben")
        with ThreadPoolExecutor(8) as pool:
            here, there, *_ = pool.map(lambda number: ada.channel(f"room-{number:04}")["id"], range(2_000))
        for room in (here, there):
            ben.post(f"/v1/channels/{room}/join")
        ben.say(here, "before the gap")
        page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": HOLD_AUTH})
        page.driver.get(f"{node.http}/#/c/{here}")
        page.sign_in("ada")
        page.sees("before the gap", ".channel .message")

        page.execute_script("window.isAway = true; socket.close()")
        ben.say(here, "in the gap")
        ben.say(there, "@ada, over here")
        page.execute_script("window.isAway = false")
        page.sees("in the gap", ".channel .message")
        page.find(".sidebar .badge.calls", "1")
        assert list(page.execute_script("return auth.resume")) == [here]
        page.go(f"#/c/{there}")
        page.sees("over here", ".channel .message")


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_views_that_were_left_are_freed(ada):
    rooms = [ada.channel() for _ in range(2)]
    with Browser(ada.node.http) as page:
        page.sign_in(ada.name)
        page.execute_script("globalThis.views = []")
        for room in rooms * 20:
            page.go(f"#/c/{room['id']}")
            # By script: the driver keeps the elements that it has found.
            page.until(lambda: page.execute_script("return document.querySelector('.channel')?.ariaLabel") == room["name"])
            page.execute_script("views.push(new WeakRef(document.querySelector('.channel')))")
        page.driver.execute_cdp_cmd("HeapProfiler.collectGarbage", {})
        # The browser keeps a few for a while.
        assert page.execute_script("return views.filter((view) => view.deref()).length") < 20

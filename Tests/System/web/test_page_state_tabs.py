"""Several tabs of one browser: one socket, the same log in each, one outbox."""
import json

import pytest
from roostkit.browser import Browser
from roostkit.rest import login, register, unique
from roostkit.sync_sockets import socket_of

pytestmark = pytest.mark.usefixtures("chromium")

# How many sockets a tab has open.
COUNT = """
globalThis.sockets = 0
const Real = WebSocket
WebSocket = class extends Real {
  constructor(url) {
    super(url)
    sockets += 1
    this.addEventListener("close", () => (sockets -= 1))
  }
}
"""
# Hears nothing of the other tabs while `asleep`.
SLEEP = """
globalThis.asleep = false
const deaf = (event) => asleep && event.stopImmediatePropagation()
addEventListener("storage", deaf)
const RealChannel = BroadcastChannel
BroadcastChannel = class extends RealChannel { constructor(name) { super(name); this.addEventListener("message", deaf) } }
"""
# As in a page that is being left. A loop stops after 100 requests, so that it cannot hang the test.
REFUSED_LOCKS = """
let left = 100
LockManager.prototype.request = () =>
  (left -= 1) > 0 ? Promise.reject(new DOMException("", "InvalidStateError")) : new Promise(() => {})
"""
WITHOUT_LOCKS = "Object.defineProperty(Navigator.prototype, 'locks', { value: undefined })"


class Tabs(Browser):
    """Two tabs of one person with the same place. `use` goes to one of them."""

    def __init__(self, address, name, source=COUNT):
        super().__init__("about:blank")
        self.tabs = []
        for _ in range(2):
            if self.tabs:
                self.driver.switch_to.new_window("tab")
            self.tabs.append(self.driver.current_window_handle)
            self.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": source})
            self.driver.get(address)
            if len(self.tabs) == 1:
                self.sign_in(name)
            self.find(".perch[data-state=live]")

    def use(self, index):
        self.driver.switch_to.window(self.tabs[index])
        return self

    def sockets(self):
        return self.driver.execute_script("return sockets")

    def leader(self):
        """The tab that has the only socket. On a busy machine it may change once."""
        self.until(lambda: sorted(self.use(index).sockets() for index in (0, 1)) == [0, 1], "one tab has a socket")
        return next(index for index in (0, 1) if self.use(index).sockets())

    def said(self, stem):
        """The texts that begin so, as they stand in the log, those that wait below it too."""
        return [row.text for row in self.all(".channel .message .text") if row.text.startswith(stem)]

    def has(self, texts):
        self.until(lambda: self.said(texts[0].split()[0]) == texts, f"there is {texts}")


@pytest.mark.long
def test_one_socket_serves_all_tabs_and_the_next_one_takes_over(cluster):
    ada, ben = register(cluster.nodes[0], unique("ada")), register(cluster.nodes[1], unique("ben"))
    channel, other = ada.channel(unique("harbour"))["id"], ada.channel(unique("island"))["id"]
    for place in (channel, other):
        ben.post(f"/v1/channels/{place}/join")
    with Tabs(f"{cluster.nodes[0].http}/#/c/{channel}", ada.name) as page:
        leader = page.leader()
        ben.say(channel, "wave 0")
        page.use(1 - leader).has(["wave 0"])
        page.write("wave 1")    # through the other tab's socket
        page.has(["wave 0", "wave 1"])
        page.use(leader).has(["wave 0", "wave 1"])

        # What is read in one tab is read in the other.
        ben.say(other, f"@{ada.name}, look")
        page.find(".sidebar .badge.calls", "1")
        page.use(1 - leader).find(".sidebar .badge.calls", "1")
        page.go(f"#/c/{other}")
        page.until(lambda: not page.all(".sidebar .badge.calls"))
        page.go(f"#/c/{channel}")
        page.use(leader).until(lambda: not page.all(".sidebar .badge.calls"))

        page.use(leader := page.leader()).driver.close()
        for number in range(2, 6):
            ben.say(channel, f"wave {number}")
        page.use(1 - leader).has([f"wave {number}" for number in range(6)])
        assert page.sockets() == 1 and page.complaints() == []


@pytest.mark.long
def test_each_tab_shows_who_types_in_its_channel(ada, ben):
    places = [ada.channel()["id"] for _ in range(3)]
    for place in places:
        ben.post(f"/v1/channels/{place}/join")
    with Tabs(f"{ada.node.http}/#/c/{places[2]}", ada.name) as page, socket_of(ben, ben.node) as typist:
        def is_shown(place):
            typist.send(json.dumps({"type": "typing.start", "ref": 1, "channel_id": place}))
            return page.all(".channel .typing")

        for index in (0, 1):
            ada.say(places[index], f"place {index}")
            page.use(index).go(f"#/c/{places[index]}")
            page.has([f"place {index}"])
        for index in (0, 1):
            page.use(index).until(lambda index=index: is_shown(places[index]), "Ben is typing")


@pytest.mark.parametrize("source", [
    pytest.param(COUNT, id="shared"), pytest.param(WITHOUT_LOCKS, id="without locks", marks=pytest.mark.long),
    pytest.param(REFUSED_LOCKS, id="refused locks", marks=pytest.mark.long)])
def test_what_tabs_write_without_a_node_is_sent_once_in_order(alone, source):
    ada = register(alone, "ada")
    channel = ada.channel("harbour")["id"]
    with Tabs(f"{alone.http}/#/c/{channel}", "ada", source) as page:
        page.use(0).write("wave 0")
        alone.kill()
        for number in range(1, 5):
            field = page.use(number % 2).find(".channel .composer textarea")
            field.send_keys(f"wave {number}\n")
            page.has([f"wave {each}" for each in range(number + 1)])
        alone.start().wait_ready()
        for index in (0, 1):
            page.use(index).until(lambda: not page.all(".channel .letter"), "all are stored")
            page.has([f"wave {number}" for number in range(5)])
    ada = login(alone, "ada")
    assert [message["text"] for message in ada.history(channel)] == [f"wave {number}" for number in range(5)]


@pytest.mark.long
def test_a_tab_that_sleeps_keeps_nobody_waiting(cluster):
    """Phones put tabs to sleep that nobody looks at. The socket was in that one."""
    ada = register(cluster.nodes[0], unique("ada"))
    channel = ada.channel(unique("harbour"))["id"]
    with Tabs(f"{cluster.nodes[0].http}/#/c/{channel}", ada.name, COUNT + SLEEP) as page:
        leader = page.leader()
        page.use(1 - leader).write("wave 0")
        page.use(leader).driver.execute_script("asleep = true")
        page.use(1 - leader).driver.execute_script("dispatchEvent(new Event('online'))")    # It looks whether the socket works.
        page.write("wave 1")
        page.until(lambda: page.sockets() == 1, "the visible tab has the socket")
        page.use(leader).driver.execute_script("asleep = false")
        ada.say(channel, "wave 2")
        for index in (0, 1):
            page.use(index).has(["wave 0", "wave 1", "wave 2"])


@pytest.mark.long
def test_signing_out_in_one_tab_is_signing_out_in_all(cluster):
    ada = register(cluster.nodes[0], unique("ada"))
    channel = ada.channel(unique("harbour"))["id"]
    with Tabs(f"{cluster.nodes[0].http}/#/c/{channel}", ada.name) as page:
        page.use(1 - page.leader()).find(".self").click()
        page.click("Sign out")
        for index in (0, 1):
            page.use(index).find("[name=username]")
        page.sign_in(ada.name)
        page.go(f"#/c/{channel}")
        page.write("wave 0")

"""A browser with fake devices, which reports what arrives in a call."""

import os
import shutil

from selenium import webdriver

from roostkit.browser import Browser
from roostkit.desk import DESKTOP

VIEW = "dialog.call-viewer"
RECORD = """
globalThis.recorded = { connections: [], tracks: [], opened: [] }
globalThis.RTCPeerConnection = class extends RTCPeerConnection {
  constructor(...values) { super(...values); recorded.connections.push(this) }
}
globalThis.open = (url) => void recorded.opened.push(url)
for (const name of navigator.mediaDevices ? ["getUserMedia", "getDisplayMedia"] : []) {
  const capture = navigator.mediaDevices[name].bind(navigator.mediaDevices)
  navigator.mediaDevices[name] = async (wishes) => {
    if (recorded.refusal) throw new DOMException("Refused by the test", recorded.refusal)
    const stream = await capture(wishes.audio && recorded.audio ? { audio: recorded.audio } : wishes)
    recorded.tracks.push(...stream.getTracks())
    return stream
  }
}
"""
# The transceivers of a connection are microphone, camera and screen.
RECEIVED = """
const open = recorded.connections.filter((each) => each.signalingState !== "closed")
Promise.all(open.map(async (connection) => {
  const stats = await connection.getStats()
  const all = [...stats.values()]
  const inbound = (index) =>
    all.find(({ type, mid }) => type === "inbound-rtp" && mid === connection.getTransceivers()[index]?.mid)
  const pair = stats.get(all.find(({ type }) => type === "transport")?.selectedCandidatePairId)
  return {
    microphone: inbound(0)?.packetsReceived ?? 0, camera: inbound(1)?.framesDecoded ?? 0,
    screen: inbound(2)?.framesDecoded ?? 0, route: stats.get(pair?.localCandidateId)?.candidateType,
  }
})).then(arguments[0])
"""


class WithoutPriorities(webdriver.ChromeService):
    """As root, Chromium raises the priority of its media threads, which starve every page when the CPU is full."""

    def __init__(self, driver, env):
        self.driver = driver
        super().__init__(shutil.which("setpriv"), env=env)

    def command_line_args(self):
        return ["--bounding-set=-sys_nice", "--inh-caps=-sys_nice", self.driver, *super().command_line_args()]


class Caller(Browser):
    SERVICE = WithoutPriorities if os.geteuid() == 0 else Browser.SERVICE
    # Without the last, Chromium has no candidate on a machine that has only loopback, and reports no error.
    ARGUMENTS = (
        "use-fake-device-for-media-stream=device-count=2",
        "use-fake-ui-for-media-stream",
        "allow-loopback-in-peer-connection",
    )

    def __init__(self, address, name, size=(1280, 720)):
        super().__init__("about:blank", size)
        try:
            self.open(address)
            self.sign_in(name)
        except BaseException:
            self.driver.quit()
            raise

    def open(self, address):
        """Once for each tab."""
        self.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": RECORD + ";" + DESKTOP})
        self.driver.get(address + "/#/browse")

    def visit(self, channel_id):
        self.find(f".sidebar a[href='#/c/{channel_id}']")
        self.go(f"#/c/{channel_id}")
        shown = "return document.querySelector('main.channel')?.list.channel.id"
        self.until(lambda: self.execute_script(shown) == channel_id)

    def call(self, channel_id):
        self.visit(channel_id)
        self.click("Start a call", ".channel-head button")
        self.open_view()

    def join(self, channel_id, label="Join call"):
        self.visit(channel_id)
        self.click(label, ".channel-head button")
        self.open_view()

    def answer(self):
        self.click("Answer", ".ring button")
        self.open_view()

    def open_view(self):
        """A call starts as the bar. A camera that is on may open the view first, and cover the bar."""
        self.execute_script("arguments[0].click()", self.find(".call-summary"))
        self.find(VIEW)

    def press(self, label):
        self.click(label, f"{VIEW} button")

    def received(self):
        """For each open connection: packets of sound, decoded frames of camera and screen, and the kind of route."""
        return self.driver.execute_async_script(RECEIVED)

    def receives(self, source, peers=1):
        """Waits until more arrives from that many seats. Returns the kinds of their routes."""
        self.until(lambda: sum(each[source] > 0 for each in self.received()) == peers, f"{peers} send their {source}")
        before = self.received()

        def has_risen():
            pairs = zip(self.received(), before, strict=True)
            return sum(now[source] > then[source] + 2 for now, then in pairs) == peers

        self.until(has_risen, f"more arrives of {peers} {source}")
        return {each["route"] for each in self.received()}

    def captures(self):
        """The kinds of the tracks that are on and not muted."""
        return self.execute_script(
            "return recorded.tracks.filter((each) => each.readyState === 'live' && each.enabled).map((t) => t.kind)"
        )

    def is_gone(self, selector):
        self.until(lambda: not self.all(selector), f"there is no {selector}")

    def has_left(self, notice=None):
        """Nothing of the call remains: no view, no connection, no open device."""
        if notice:
            self.sees(notice, ".notice")
        self.is_gone(f".call-bar, {VIEW}")
        assert self.received() == []
        self.until(lambda: self.execute_script("return recorded.tracks.every((each) => each.readyState === 'ended')"))


def conversation(person, *others):
    response = person.post("/v1/dms", {"user_ids": [other.id for other in others]})
    assert response.status_code in (200, 201), response.text
    return response.json()["id"]


def running_call(person, channel_id):
    items = person.get("/v1/users/me/channels?limit=200").json()["items"]
    return next(channel["call"] for channel in items if channel["id"] == channel_id)


def configure(admin, **settings):
    response = admin.put("/v1/admin/settings", settings)
    assert response.status_code == 200, response.text

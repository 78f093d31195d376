"""The sample's live traffic must stay what the web client really sends."""

import contextlib
from collections import Counter
from unittest import mock

import pytest
from roostkit.browser import Browser
from roostkit.lived_in import lived_in
from roostkit.nodes import Cluster
from selenium.common.exceptions import TimeoutException

from sample.traffic import DRAFTS, Traffic
from sample.web_client import AFTER_READY, AUTH, FIRST_VIEW
from sample.writing import Message

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]
RECORD = """
window.sent = []
const { send } = WebSocket.prototype, request = fetch
WebSocket.prototype.send = function (data) {
  const frame = JSON.parse(data)
  window.socket = this
  if (frame.type === "auth") window.auth = frame
  sent.push(frame.type)
  send.call(this, data)
}
window.fetch = (url, options) => {
  const { pathname, search } = new URL(url, location)
  sent.push(`${options?.method ?? "GET"} ${pathname}${search}`)
  return request(url, options)
}
"""


def test_live_traffic_makes_the_requests_of_the_web_client():
    with Cluster(1) as cluster, Browser("about:blank") as page:
        workspace = lived_in(cluster.start(), people=12, channels=6, messages=100)
        channel = workspace.plan.channel("leadership")
        page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": RECORD})
        page.driver.get(f"{cluster.nodes[0].http}/#/c/{workspace.channel_ids[channel.name]}")
        page.sign_in("priya")

        def sent():
            """Without the frames that depend on timing."""
            return Counter(each for each in page.execute_script("return sent") if each not in ("ping", "read"))

        def wait_for(expected):
            with contextlib.suppress(TimeoutException):
                page.until(lambda: sent() >= Counter(expected))
            assert not Counter(expected) - sent(), sent()

        wait_for([f"GET {path}" for path in FIRST_VIEW])

        # The client keeps the list of apps for a minute.
        page.execute_script("const { now } = Date; Date.now = () => now() + 61_000; sent = []; socket.close()")
        reconnect = ["auth", "presence.watch", *(f"GET {path}" for path in AFTER_READY)]
        wait_for(reconnect)
        assert set(sent()) == set(reconnect)
        assert set(page.execute_script("return auth")) == {"type", "token", "resume", "cluster_id", *AUTH}

        simulated = []
        clients = mock.Mock(usernames=channel.members)
        clients.call = lambda _, method, path, body=None: simulated.append(f"{method} {path}")
        clients.ask = clients.tell = lambda _, kind, **fields: simulated.append(kind) or {"message": {}}
        Traffic(workspace, clients, 1, [channel])._send(channel, Message("priya", "Hello", []), None)

        page.execute_script("sent = []")
        page.find(".channel .composer textarea").send_keys("Hello")
        page.execute_script("dispatchEvent(new Event('blur'))")
        wait_for([f"PUT {DRAFTS}/{workspace.channel_ids[channel.name]}"])
        page.type("\n")
        wait_for(simulated)
        assert set(sent()) - {"presence.watch", f"GET {AFTER_READY[0]}"} == set(simulated)

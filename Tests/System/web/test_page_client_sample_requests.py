"""The sample's live traffic must stay what the web client really sends."""

import contextlib
from collections import Counter
from random import Random
from unittest import mock

import pytest
from roostkit.browser import Browser
from roostkit.lived_in import lived_in
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import login, register
from selenium.common.exceptions import TimeoutException

from sample.traffic import DRAFTS, Traffic
from sample.web_client import AFTER_READY, AUTH, FIRST_VIEW, LISTS
from sample.writing import Message

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]
RECORD = """
window.sent = []
window.markers = []
window.ahead = []
const { send } = WebSocket.prototype, request = fetch
WebSocket.prototype.send = function (data) {
  const frame = JSON.parse(data)
  window.socket = this
  if (frame.type === "auth") window.auth = frame
  if (frame.type === "read") markers.push(frame.seq)
  sent.push(frame.type)
  send.call(this, data)
}
window.fetch = (url, options) => {
  const { pathname, search } = new URL(url, location)
  const list = options?.priority === "low" ? ahead : sent
  list.push(`${options?.method ?? "GET"} ${pathname}${search.replace(/.changed_at=.*/, "")}`)
  return request(url, options)
}
"""


def run_timers(page):
    """The client delays its requests by up to half a second, and a later timer runs after theirs."""
    page.driver.execute_async_script("setTimeout(arguments[0], 600)")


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

        run_timers(page)
        assert not {f"GET {path}" for path in AFTER_READY[1:-1]} & set(sent())

        page.execute_script("sent = []; socket.close()")
        wait_for(["auth", "presence.watch"])
        run_timers(page)
        # The people on the screen are confirmed later, in one batch.
        batch = page.until(lambda: next((each for each in sent() if each.startswith("GET /v1/users?ids=")), None))
        assert set(sent()) == {"auth", "presence.watch", batch}
        auth = page.execute_script("return auth")
        assert set(auth) == {"type", "token", "resume", "cluster_id", "active", *AUTH}
        assert {name: auth[name] for name in AUTH} == AUTH

        simulated = []
        clients = mock.Mock(usernames=channel.members)
        clients.call = lambda _, method, path, body=None: simulated.append(f"{method} {path}")
        clients.ask = clients.tell = lambda _, kind, **fields: simulated.append(kind) or {"message": {}}
        Traffic(workspace, clients, 1, [channel])._send(channel, Message("priya", "Hello", []), None, True)

        page.execute_script("sent = []")
        page.find(".channel .composer textarea").send_keys("Hello")
        page.execute_script("dispatchEvent(new Event('blur'))")
        wait_for([f"PUT {DRAFTS}/{workspace.channel_ids[channel.name]}"])
        page.type("\n")
        wait_for(simulated)
        assert set(sent()) - {"presence.watch", f"GET {LISTS['notifications']}"} == set(simulated)


def test_live_traffic_reads_as_the_web_client_does(monkeypatch):
    monkeypatch.setattr("sample.traffic.READER_SHARE", 1)
    with Cluster(1) as cluster, Browser("about:blank") as page:
        workspace = lived_in(cluster.start(), people=12, channels=6, messages=100)
        channel, node = workspace.plan.channel("general"), cluster.nodes[0]
        room, people = workspace.channel_ids["general"], {name: login(node, name) for name in ("ben", "priya")}
        people["priya"].put(f"/v1/channels/{room}/read", {"seq": 1 << 31})
        page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": RECORD})
        page.driver.get(f"{node.http}/#/c/{room}")
        page.sign_in("priya")
        page.find(".channel .message")
        simulated = []

        def settle():
            page.wait_for_frame()
            for _ in range(3):
                run_timers(page)

        def act(name, kind, **fields):
            if name == "priya" and kind not in ("send", "typing.start"):
                simulated.append(kind)
            if kind == "react":
                people[name].put(f"/v1/messages/{fields['message_id']}/reactions/👍").raise_for_status()
            message = kind == "send" and people[name].post("/v1/messages", fields).json()
            if message and name == "priya":
                page.go(f"#/c/{room}/t/{message['seq']}")
                page.find(".thread .message", message["text"])
                settle()
                page.execute_script("sent = []")
            settle()
            return {"message": message}

        clients = mock.Mock(usernames=channel.members, ask=act, tell=act)
        clients.call = lambda name, method, path, body=None: act(name, f"{method} {path}")
        for author in ("ben", "priya"):
            settle()
            page.execute_script("sent = []")
            simulated.clear()
            messages = [Message(author, "Lunch?", []), Message("ben", "At noon", [], reactions={"👍": ["ben"]})]
            Traffic(workspace, clients, 100, [channel])._converse(channel, list(people), messages, Random(0))
            real = [each for each in page.execute_script("return sent") if each not in ("ping", "presence.watch")]
            assert real == simulated and len(real) == 1


def test_what_others_do_makes_a_page_send_nothing():
    """Every member's page gets the same events, so one request here is thousands in a large channel."""
    with Cluster(1) as cluster, Browser("about:blank") as page:
        node = cluster.start().nodes[0]
        ada, ben = register(node, "ada"), register(node, "ben")
        here, there, third = (ada.channel(name)["id"] for name in ("here", "there", "third"))
        for room in (here, there, third):
            ben.post(f"/v1/channels/{room}/join")
        ben.say(third, "@ada, this stays unread")
        page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": RECORD})
        page.driver.get(f"{node.http}/#/c/{here}")
        page.sign_in("ada")
        page.find(".sidebar .badge.calls", "1")
        last_ahead = "GET /v1/notifications?limit=100"
        page.until(lambda: last_ahead in page.execute_script("return ahead"), "it has fetched ahead")
        run_timers(page)

        page.execute_script("sent = ahead = []")
        for room in (here, there):
            message = ben.say(room, "a tpyo")["id"]
            assert ben.patch(f"/v1/messages/{message}", {"text": "a typo"}).is_success
            assert ben.put(f"/v1/messages/{message}/reactions/👍").is_success
            reply = ben.post("/v1/messages", {"channel_id": room, "text": "a reply", "thread_id": message}).json()["id"]
            for each in (reply, message):
                assert ben.delete(f"/v1/messages/{each}").is_success
        assert ada.put("/v1/admin/settings", {"name": "Allotment"}).is_success
        ben.say(here, "the end")
        page.sees("the end", ".channel .message")
        page.sees("Allotment", ".sidebar")
        run_timers(page)
        assert set(page.execute_script("return sent")) <= {"ping", "read", "presence.watch"}
        assert 0 not in page.execute_script("return markers")


def test_a_draft_reaches_the_server_when_its_tab_closes():
    with Cluster(1) as cluster, Browser("about:blank") as page:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        first = page.driver.current_window_handle
        page.driver.switch_to.new_window("tab")
        page.driver.get(f"{node.http}/#/c/{ada.channel()['id']}")
        page.sign_in("ada")
        page.find(".channel .composer textarea").send_keys("last words")
        page.driver.close()
        page.driver.switch_to.window(first)
        until(lambda: "last words" in ada.get("/v1/users/me/drafts").text, what="the draft on the server")

"""Calls between real browsers: on different nodes, directly and through coturn, and with eight people."""

import contextlib

import pytest
from roostkit import browser
from roostkit.calling import VIEW, Caller, configure, conversation, running_call
from roostkit.coturn import Coturn
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.timing import assert_within

pytestmark = pytest.mark.usefixtures("chromium")

# Two cores cannot encode 56 Opus streams. A browser sends with the first codec of its peer, so this puts PCMU first.
CHEAP_SOUND = r"""
const { setRemoteDescription } = RTCPeerConnection.prototype
RTCPeerConnection.prototype.setRemoteDescription = function ({ type, sdp }) {
  sdp = sdp.replace(/^(m=audio \S+ \S+)(.*) 0\b/m, "$1 0$2").replace("a=rtpmap:0 ", "a=ptime:60\r\n$&")
  return setRemoteDescription.call(this, { type, sdp })
}
"""
CONNECTED = "return recorded.connections.filter((each) => each.connectionState === 'connected').length"


def test_two_browsers_talk_and_share_a_screen_also_through_coturn_and_while_a_node_dies():
    with Coturn() as relay, Cluster(3) as cluster:
        for node in cluster.nodes:
            node.options += ["--public-url", node.http, "--turn-url", relay.url]
            node.environment["ROOST_TURN_SECRET"] = relay.secret
        first, second, _ = cluster.start().nodes
        ada, ben = register(first, "ada"), register(first, "ben")
        direct = conversation(ada, ben)
        with Caller(first.http, "ada") as hers, Caller(second.http, "ben") as his:
            hers.call(direct)
            his.answer()
            assert hers.receives("microphone") | his.receives("microphone") <= {"host", "prflx"}
            hers.press("Share screen")
            his.sees("ada is sharing a screen", VIEW)
            his.receives("screen")
            his.press("Leave")
            hers.has_left("The call has ended.")
            his.has_left()
            assert hers.complaints() + his.complaints() == []

            configure(ada, call_relay_only=True)
            cluster.wait_replicated(ada.token)
            assert_within(20, lambda: running_call(ada, direct) is None, "the first call has ended")
            hers.call(direct)
            his.answer()
            assert hers.receives("microphone") | his.receives("microphone") == {"relay"}
            call = running_call(ada, direct)

            second.kill()
            his.press("Share screen")
            hers.receives("screen")
            assert hers.receives("microphone") | his.receives("microphone") == {"relay"}
            width = "return document.querySelector('.call-screen video')?.videoWidth ?? 0"
            hers.until(lambda: hers.execute_script(width) > 0, "the screen is shown")

            # Ben has taken his seat back at another node, over the same connection.
            his.is_gone(f"{VIEW} .call-notes p")
            # Ada's own shard may still be electing a leader.
            assert_within(60, lambda: ada.get("/v1/users/me/channels").is_success, "Ada's channels can be read")
            assert running_call(ada, direct)["seats"] == call["seats"]
            assert his.execute_script("return recorded.connections.length") == 2
            his.press("Leave")
            hers.has_left("The call has ended.")


@pytest.mark.long
@pytest.mark.serial
def test_eight_browsers_hear_each_other(monkeypatch):
    # Eight devices share this machine, so they filter no sound, and only one draws the call.
    monkeypatch.setattr(browser, "PATIENCE", 90)
    unfiltered = {"echoCancellation": False, "noiseSuppression": False, "autoGainControl": False}
    with Cluster(1) as cluster, contextlib.ExitStack() as browsers:
        node = cluster.start().nodes[0]
        people = [register(node, f"person{number}") for number in range(8)]
        room = people[0].channel()["id"]
        for person in people[1:]:
            assert person.post(f"/v1/channels/{room}/join").status_code == 204
        pages = [browsers.enter_context(Caller(node.http, each.name, (800, 600))) for each in people]
        first, *others = pages
        for page in pages:
            page.driver.set_script_timeout(browser.PATIENCE)
            page.execute_script("recorded.audio = arguments[0]", unfiltered)
            page.execute_script(CHEAP_SOUND)
            page.visit(room)
        first.call(room)
        for number, page in enumerate(others, 2):
            if number == 5:
                first.press("Start video")
                first.until(lambda: "video" in first.captures())
            page.click("Join call", ".channel-head button")
            if page is not others[-1]:
                page.driver.minimize_window()
            # Statistics are gathered on the thread that makes the connections, so they are read afterwards.
            page.until(lambda page=page, peers=number - 1: page.execute_script(CONNECTED) == peers, "it has connected")
            page.receives("microphone", peers=number - 1)
        for page in pages:
            page.receives("microphone", peers=7)
        assert len(first.all(".call-tile")) == 8

        assert first.captures() == ["audio"], "the fifth seat turns cameras off"
        first.press("Start video")
        first.sees("Video is available in calls of up to 4 people.", ".notice")
        others[-1].click("Leave", ".call-bar button")
        first.until(lambda: len(first.received()) == 6, "the connection to the eighth is closed")
        first.receives("microphone", peers=6)

"""What goes wrong with calls in practice: several devices, lost rights, missing microphones and broken relays."""

import contextlib
from dataclasses import dataclass

import pytest
from roostkit import browser
from roostkit.accessibility import violations
from roostkit.calling import VIEW, Caller, configure, conversation, running_call
from roostkit.coturn import Coturn
from roostkit.desk import PHONE, reload
from roostkit.inbox import joined, reply
from roostkit.nodes import Cluster
from roostkit.rest import Person, login, register
from roostkit.timing import assert_within
from selenium.webdriver import ActionChains
from selenium.webdriver.common.keys import Keys

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]


@dataclass
class Office:
    """Ada is the administrator. Ben has two devices."""

    relay: Coturn
    ada: Person
    ben: Person
    direct: str
    hers: Caller
    his: Caller
    other: Caller

    def talk(self):
        """Both are in a call in a new channel of Ada's, which is returned."""
        room = joined(self.ada, self.ben)
        self.hers.call(room)
        self.his.join(room)
        self.hers.receives("microphone")
        return room


@pytest.fixture(scope="module")
def building():
    with Coturn() as relay, Cluster(1) as cluster, contextlib.ExitStack() as browsers:
        node = cluster.nodes[0]
        node.options += ["--turn-url", relay.url]
        node.environment["ROOST_TURN_SECRET"] = relay.secret
        cluster.start()
        ada, ben = register(node, "ada"), register(node, "ben")
        pages = [browsers.enter_context(Caller(node.http, name)) for name in ("ada", "ben", "ben")]
        yield Office(relay, ada, ben, conversation(ada, ben), *pages)


@pytest.fixture(autouse=True)
def long_waits(monkeypatch):
    """A ring lasts 45 s. A failure is named after 15 s, and a restart may take as long again."""
    monkeypatch.setattr(browser, "PATIENCE", 60)


@pytest.fixture
def office(building):
    # On a slow machine, this file outlasts an access token.
    building.ada, building.ben = (login(person.node, person.name) for person in (building.ada, building.ben))
    yield building
    pages = (building.hers, building.his, building.other)
    complaints = [line for page in pages for line in page.complaints()]
    configure(building.ada, calls=True, call_relay_only=False, meeting_url=None)
    if call := running_call(building.ada, building.direct):
        building.ada.delete(f"/v1/calls/{call['id']}")
    building.ben.put("/v1/notifications/read", {"through": "ntf_9999"})
    for page in pages:
        page.resize(1280, 720)
        page.go("#/browse")
        reload(page)
    unexpected = [line for line in complaints if "Failed to load resource" not in line]
    assert not unexpected, "\n".join(unexpected)


def chord(page, key):
    keys = ActionChains(page.driver).key_down(Keys.CONTROL).key_down(Keys.SHIFT).send_keys(key)
    keys.key_up(Keys.SHIFT).key_up(Keys.CONTROL).perform()


def missed_calls(person):
    items = person.get("/v1/notifications", params={"unread": "true"}).json()["items"]
    return [item for item in items if item["type"] == "call"]


def test_an_answer_stops_the_ring_on_the_other_device(office):
    office.hers.call(office.direct)
    office.other.sees("Incoming call", ".ring")
    office.other.until(lambda: office.other.execute_script("return desk.notes") > 0, "it rings")
    office.his.answer()
    office.other.is_gone(".ring")
    office.hers.receives("microphone")
    assert_within(20, lambda: not missed_calls(office.ben), "the call is not missed")


def test_a_refusal_stops_the_ring_everywhere_and_tells_the_caller(office):
    office.hers.call(office.direct)
    office.other.find(".ring")
    office.his.click("Decline", ".ring button")
    office.other.is_gone(".ring")
    office.hers.has_left("Your call was declined.")
    office.hers.until(lambda: office.hers.all(".composer textarea:focus"), "typing writes, and does not call again")
    for page in (office.hers, office.his):
        page.visit(office.direct)
        page.sees("Declined", ".message:last-of-type:not(.follows) .call-card")


def test_a_caller_who_gives_up_leaves_a_missed_call_that_does_not_ring_again(office):
    his = office.his
    his.execute_script("desk.isFocused = false")
    office.hers.call(office.direct)
    his.find(".ring")
    his.until(lambda: his.execute_script("return desk.shown.map(({ body }) => body)") == ["Incoming call"])
    office.hers.sees("Calling…", VIEW)
    office.hers.press("Leave")
    office.hers.sees("No answer", ".message:last-of-type .call-card")
    his.is_gone(".ring")
    office.other.is_gone(".ring")
    his.until(lambda: his.execute_script("return desk.shown.at(-1).body") == "Missed call")
    his.go("#/inbox")
    reload(his)
    his.sees("Missed call", ".inbox .unread")
    assert not his.all(".ring")
    his.visit(office.direct)
    his.sees("Missed call", ".message:last-of-type .call-card")
    assert_within(20, lambda: not missed_calls(office.ben), "seeing the card reads the entry")


def test_a_tab_that_is_opened_during_a_ring_rings_until_it_is_declined(office):
    his = office.his
    his.visit(office.direct)
    his.driver.get("about:blank")
    office.hers.call(office.direct)
    office.other.find(".ring")
    his.driver.get(f"{office.ben.node.http}/#/c/{office.direct}")
    his.sees("Incoming call", ".ring")
    reload(his)
    his.click("Decline", ".ring button")
    office.hers.has_left("Your call was declined.")
    reload(his)
    his.sees("Declined", ".message:last-of-type .call-card")
    assert not his.all(".ring")


def test_a_caller_who_gives_up_before_getting_a_seat_stops_the_ring(office):
    office.hers.execute_script("WebSocket = class { close() {} }")
    office.hers.call(office.direct)
    office.his.find(".ring")
    office.hers.press("Leave")
    assert_within(15, lambda: not office.his.all(".ring"), "the ring ends before its time")


def test_a_call_that_nobody_answers_ends_by_itself(office):
    office.hers.call(office.direct)
    office.his.find(".ring")
    office.hers.has_left("Nobody answered.")
    office.his.is_gone(".ring")
    assert len(missed_calls(office.ben)) == 1


def test_a_double_click_starts_one_call(office):
    room = joined(office.ada, office.ben)
    office.hers.visit(room)
    office.hers.find(".composer textarea").click()
    office.hers.execute_script("const button = document.querySelector('.call-button'); button.click(); button.click()")
    office.his.join(room)
    office.hers.receives("microphone")
    assert len(office.ada.history(room)) == 1
    assert [seat["seat"] for seat in running_call(office.ada, room)["seats"]] == [1, 2]
    assert office.hers.captures() == ["audio"]


def test_joining_a_call_that_has_just_ended_says_so(office):
    room = joined(office.ada, office.ben)
    office.hers.call(room)
    office.his.visit(room)
    office.his.execute_script("window.late = arguments[0]", office.his.find(".call-card button", "Join call"))
    office.hers.press("Options")
    office.hers.click("End call for everyone", ".menu button")
    office.hers.click("End", "dialog button")
    office.hers.has_left()
    office.his.sees("Nobody joined", ".call-card")
    office.his.execute_script("late.click()")
    office.his.has_left("The call has ended.")


def test_a_second_device_takes_the_seat_and_leaves_no_ghost(office):
    office.hers.call(office.direct)
    office.his.answer()
    office.his.receives("microphone")
    office.other.visit(office.direct)
    office.other.click("Move call here", ".channel-head button")
    # The notice is shown only for some seconds, so it is checked before the view opens.
    office.his.has_left("You joined the call on another device")
    office.other.open_view()
    office.other.receives("microphone")
    office.hers.until(lambda: len(office.hers.received()) == 1)
    assert len(office.hers.all(".call-tile")) == 2


def test_a_second_tab_takes_the_seat_and_the_call_goes_on(office):
    his, driver = office.his, office.his.driver
    office.hers.call(office.direct)
    his.answer()
    his.receives("microphone")
    first = driver.current_window_handle
    driver.switch_to.new_window("tab")
    try:
        his.open(office.ben.node.http)
        his.join(office.direct, "Move call here")
        his.receives("microphone")
        office.hers.until(lambda: len(office.hers.received()) == 1)
        office.hers.receives("microphone")
    finally:
        driver.close()
        driver.switch_to.window(first)
    his.has_left()


def test_a_missed_call_whose_message_is_deleted_can_still_be_read(office):
    office.hers.call(office.direct)
    office.his.find(".ring")
    call = running_call(office.ada, office.direct)
    assert office.ada.delete(f"/v1/messages/{call['id']}").status_code in (200, 204)
    office.his.is_gone(".ring")
    office.his.go("#/inbox")
    office.his.find(".inbox .unread a", "Missed call").click()
    assert_within(20, lambda: not missed_calls(office.ben), "opening its row reads the entry")


def test_mute_survives_another_microphone_and_a_rejoin(office):
    room, his = office.talk(), office.his
    office.hers.find(".call-tile.speaking:not(.own)")
    his.find(".call-tile.speaking.own")
    his.press("Mute")
    office.hers.find(".call-tile:not(.own) .call-muted")
    his.press("Options")
    his.click("Microphone", ".menu button")
    his.click("Fake Audio Input 2", ".menu button")
    his.until(lambda: his.execute_script("return recorded.tracks.at(-1).label") == "Fake Audio Input 2")
    assert his.captures() == []

    reload(his)
    his.sees("You left the call when the page reloaded.", ".notice")
    his.click("Join call", ".notice button")
    office.hers.until(lambda: running_call(office.ada, room)["seats"][-1]["seat"] == 3, "Ben has a new seat")
    his.receives("microphone")
    office.hers.find(".call-tile:not(.own) .call-muted")
    his.until(lambda: his.execute_script("return recorded.tracks.at(-1)?.label") == "Fake Audio Input 2")
    assert his.captures() == []
    his.click("Unmute", ".call-bar button")
    office.hers.is_gone(".call-muted")
    assert his.captures() == ["audio"]


def test_a_reader_of_an_announcement_channel_can_join_but_not_start(office):
    room = joined(office.ada, office.ben)
    office.his.visit(room)
    office.his.find(".call-button:not([hidden])")
    assert office.ada.patch(f"/v1/channels/{room}", {"post_right": "owners"}).status_code == 200
    office.his.find(".call-button[hidden]")
    office.hers.call(room)
    office.his.join(room)
    office.his.receives("microphone")


def test_whoever_loses_the_channel_hears_nothing_even_if_their_browser_stays(office):
    room, his = office.talk(), office.his
    his.receives("microphone")
    his.execute_script("RTCPeerConnection.prototype.close = () => {}")
    assert office.ada.delete(f"/v1/channels/{room}/members/{office.ben.id}").status_code == 204
    assert_within(5, lambda: office.hers.received() == [], "the other browser closes the connection")
    his.sees("You no longer have access to the call.", ".notice")
    his.until(lambda: his.execute_script("return recorded.connections[0].connectionState") != "connected")


def test_the_chat_counts_new_messages_and_the_card_says_who_talked(office):
    room, his = office.talk(), office.his
    reply(office.ada, running_call(office.ada, room), "The link")
    his.sees("1", f"{VIEW} .chat .call-count")
    his.press("Chat, 1 new")
    his.sees("The link", ".thread")
    office.hers.press("Share screen")
    his.sees("ada is sharing a screen", ".call-beside")
    his.write("Thanks", ".thread")
    assert violations(his) == []
    his.find(".call-bar .call-count[hidden]")
    his.type(Keys.ESCAPE)
    his.is_gone(".call-beside")
    his.click("Chat", ".call-bar button")
    his.find(".call-beside")
    his.click("Leave", ".call-bar button")
    his.is_gone(".call-beside")
    office.hers.press("Leave")
    his.sees("· ada, ben", ".channel .call-card")


def test_turning_calls_off_ends_them_and_hides_the_button(office):
    office.talk()
    configure(office.ada, calls=False)
    office.his.has_left("The call has ended.")
    office.his.find(".call-button[hidden]")


def test_a_call_works_by_keyboard_and_goes_on_in_other_channels(office):
    hers, his = office.hers, office.his
    room = joined(office.ada, office.ben)
    his.visit(room)
    hers.call(office.direct)
    his.find(".ring")
    his.type("Typing does not answer", Keys.ENTER)
    his.sees("Typing does not answer", ".message")
    assert violations(his) == []
    chord(his, "h")
    his.receives("microphone")
    chord(his, "h")
    his.find(VIEW)
    hers.press("Start video")
    his.receives("camera")
    hers.press("Share screen")
    his.find(".call-screen:not([hidden])")
    assert violations(his) == []
    chord(his, " ")
    hers.find(".call-muted")
    his.type(Keys.ESCAPE)
    his.is_gone(VIEW)
    his.visit(office.direct)
    his.write("Still here")
    his.sees("ada is sharing a screen", ".call-bar")
    his.receives("microphone")
    assert [player.get_property("paused") for player in his.all(".call-bar audio")] == [False]
    assert violations(his) == []
    chord(his, "h")
    his.press("Chat")
    his.sees("Call in progress", ".thread .call-card")
    his.click("Leave", ".call-bar button")
    hers.has_left()


def test_a_phone_answers_over_an_open_dialog_and_back_keeps_the_call(office):
    his = office.his
    his.resize(*PHONE)
    his.go(f"#/people/{office.ada.id}")
    his.find("dialog.profile")
    office.hers.go(f"#/people/{office.ben.id}")
    office.hers.click("Start a call", "dialog button")
    his.answer()
    his.receives("microphone")
    assert violations(his) == []
    his.driver.back()
    his.is_gone(VIEW)
    his.receives("microphone")
    assert his.execute_script("return document.querySelector('.call-line').scrollWidth") <= PHONE[0]


def test_ringing_someone_from_a_channel_who_is_in_another_call(office):
    hers, his = office.hers, office.his
    busy, room = joined(office.ada, office.ben), joined(office.ada, office.ben)
    register(office.ada.node, "outsider")
    reload(hers)
    his.call(busy)
    his.execute_script("desk.isFocused = false")
    started = office.ben.post(f"/v1/channels/{room}/call", {"kind": "peer"})
    assert started.status_code == 201
    hers.join(room)
    hers.press("Ring people")
    option = hers.find("dialog [role=option]", "ben")
    assert hers.all("dialog [role=option]") == [option], "only members are offered"
    option.click()
    hers.click("Ring", "dialog button")
    hers.sees("Calling…", ".call-tile")
    his.until(lambda: his.driver.title == "Incoming call")
    his.until(lambda: his.execute_script("return desk.shown.at(-1)?.title.startsWith('ada')"), "it names who rings")
    his.click("Answer", ".ring button")
    his.click("Switch calls", "dialog button")
    hers.receives("microphone")
    assert his.captures() == ["audio"]
    assert_within(20, lambda: running_call(office.ben, busy) is None, "the first call has lost its last seat")


def test_a_meeting_rings_and_opens_its_link(office):
    hers, his = office.hers, office.his
    hers.go("#/admin/settings")
    hers.fill("meeting_url", "https://meet.example/{room}\n")
    hers.sees("Saved", ".notice")
    hers.visit(office.direct)

    def offers_meeting():
        ActionChains(hers.driver).send_keys(Keys.ESCAPE).perform()
        hers.find(".channel-head [aria-haspopup=menu]").click()
        return "Start a meeting" in hers.find(".menu").text

    hers.until(offers_meeting, "the page has heard of the setting")
    hers.click("Start a meeting", ".menu button")
    office.other.sees("Meeting invitation", ".ring")
    his.click("Answer", ".ring button")
    office.other.is_gone(".ring")
    url = hers.find(".call-card a", "Join meeting").get_attribute("href")
    assert url.startswith("https://meet.example/")
    assert hers.execute_script("return recorded.opened") == his.execute_script("return recorded.opened") == [url]
    hers.find(".channel-head [aria-haspopup=menu]").click()
    hers.click("Start a meeting", ".menu button")
    office.other.find(".ring")
    his.visit(office.direct)
    his.execute_script("addEventListener('click', (event) => event.preventDefault())")  # The link is not followed.
    his.until(lambda: len(his.all(".call-card a")) == 2)
    his.all(".call-card a")[-1].click()
    assert_within(15, lambda: not office.other.all(".ring"), "the card's link ends the ring too")
    hers.click("End", ".call-card button")
    hers.click("End", "dialog button")
    hers.sees("Meeting ended", ".call-card")


def test_a_message_that_only_claims_to_be_a_call_shows_its_text(office):
    room = joined(office.ada, office.ben)
    # Nodes serve such a claim only from messages that 0.9.0 has stored, so it travels under another name.
    office.his.execute_script("""const { parse } = JSON
      JSON.parse = (text, ...rest) => parse(String(text).replaceAll('"stored-call"', '"call"'), ...rest)""")
    body = {"channel_id": room, "text": "Not a call", "attachments": [{"type": "stored-call"}]}
    assert office.ada.post("/v1/messages", body).status_code == 202
    office.his.visit(room)
    office.his.until(lambda: any("/v1/calls/" in line for line in office.his.complaints()), "the node has denied it")
    office.his.sees("Not a call", ".message")


@pytest.mark.parametrize(("error", "cause"), [("NotAllowedError", "is blocked"), ("NotFoundError", "no microphone")])
def test_without_a_microphone_one_listens_and_learns_why(office, error, cause):
    his = office.his
    his.execute_script("recorded.refusal = arguments[0]", error)
    office.hers.call(office.direct)
    his.answer()
    his.sees(cause, f"{VIEW} .call-notes")
    his.receives("microphone")
    office.hers.find(".call-tile:not(.own) .call-muted")
    his.execute_script("recorded.refusal = null")
    his.press("Try again")
    office.hers.receives("microphone")
    assert not his.all(".call-notes p")


def test_plain_http_is_named(office):
    with Caller(office.ben.node.http.replace("127.0.0.1", browser.OTHER_NAME), "ben") as plain:
        office.hers.call(office.direct)
        plain.answer()
        plain.sees("only over HTTPS", f"{VIEW} .call-notes")
        plain.receives("microphone")


def test_a_broken_relay_is_named_and_the_call_connects_once_it_is_repaired(office):
    hers, his, relay, secret = office.hers, office.his, office.relay, office.relay.secret

    def tested(result):
        hers.click("Test relay")
        hers.sees(result, ".relay-result")

    def restart(with_secret):
        relay.kill()
        relay.secret = with_secret
        relay.start()

    configure(office.ada, call_relay_only=True)
    hers.go("#/admin/calls")
    try:
        tested("The relay works.")
        relay.kill()
        tested("cannot reach the relay")
        restart("another secret")
        tested("refused the secret")
        hers.call(office.direct)
        his.answer()
        for page in (hers, his):
            page.sees("The relay refused the workspace’s secret.", f"{VIEW} .call-notes")
    finally:
        restart(secret)
    assert his.receives("microphone") == {"relay"}
    his.is_gone(".call-notes p")

    restart(secret)  # It has forgotten the allocations.
    his.sees("Reconnecting…", VIEW)
    his.is_gone(".call-person p")
    assert his.receives("microphone") | hers.receives("microphone") == {"relay"}


def test_without_a_relay_administration_and_the_call_say_so():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada, ben = register(node, "ada"), register(node, "ben")
        direct = conversation(ada, ben)
        with Caller(node.http, "ada") as hers, Caller(node.http, "ben") as his:
            hers.go("#/admin/calls")
            hers.sees("Calls work only within one network")
            # As between two networks: no address of the other side is of use.
            for page in (hers, his):
                page.execute_script("RTCPeerConnection.prototype.addIceCandidate = async () => {}")
            hers.call(direct)
            his.answer()
            hers.sees("No connection to ben. This workspace has no relay", f"{VIEW} .call-notes")
            his.sees("No connection to ada. This workspace has no relay", f"{VIEW} .call-notes")

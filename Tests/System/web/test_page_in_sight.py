"""Details of the web client: what floats or scrolls hides nothing, and the message box loses nothing."""

import pytest
from roostkit.desk import PHONE, reload
from roostkit.inbox import reply
from roostkit.rights import ok

pytestmark = [pytest.mark.usefixtures("chromium"), pytest.mark.long]

FIELD = ".channel .composer textarea"
IS_CHOSEN_IN_ROW = """
const row = document.querySelector(".list-top .filters")
const [outer, pill] = [row, row.querySelector("[aria-pressed=true]")].map((part) => part.getBoundingClientRect())
return row.scrollWidth > row.clientWidth && pill.left >= outer.left - 1 && pill.right <= outer.right + 1
"""
REQUESTS = """
return performance.getEntriesByType("resource").filter(({ name }) => name.includes(arguments[0]))
"""
HAS_SEARCHES = 'return Object.keys(localStorage).some((key) => key.startsWith("roost.searches."))'
CHOOSE_AND_TYPE_ON = """
document.querySelector(".menu [role=menuitem]").click()
document.querySelector(arguments[0]).value += ", and more"
"""


def test_the_offer_of_notifications_covers_neither_a_page_nor_a_channel_in_the_sidebar(scene):
    page, ada, ben, room = scene
    page.execute_script("desk.permission = 'default'")
    ben.say(room, f"@{ada.name} look")
    offer, places = page.find(".notice.offer").rect, page.find(".places-scroller").rect
    assert offer["x"] + offer["width"] <= page.find("main").rect["x"]
    assert offer["y"] >= places["y"] + places["height"] - 1


def test_threads_fetches_replies_only_for_the_rows_in_sight(scene):
    page, ada, ben, room = scene
    for number in range(16):
        root = ada.say(room, f"plan {number}")
        reply(ben, root, f"answer {number}.")
    page.resize(1280, 500)
    page.execute_script("performance.clearResourceTimings()")
    page.go("#/threads")
    page.sees("answer 15.", ".threads")
    assert len(page.execute_script(REQUESTS, "/v1/threads/")) < 10
    page.execute_script("document.querySelector('.threads > :last-child').scrollIntoView()")
    page.sees("answer 0.", ".threads")


def test_keys_have_their_german_names(scene):
    page = scene[0]
    page.execute_script("localStorage.setItem('roost.language', 'de')")
    reload(page)
    shown = page.find(".jump-to kbd").text
    page.execute_script("localStorage.removeItem('roost.language')")
    assert shown == "Strg K"


def test_the_chosen_filter_is_in_sight_on_a_phone(scene):
    page = scene[0]
    page.resize(320, PHONE[1])
    for name in ["reactions", "all"]:
        page.go(f"#/inbox?filter={name}")
        page.find(f".filter[data-value={name}][aria-pressed=true]")
        page.until(lambda: page.execute_script(IS_CHOSEN_IN_ROW))


def test_what_is_typed_while_a_message_is_being_scheduled_stays(scene):
    page, ada, _, room = scene
    page.go(f"#/c/{room}")
    page.find(FIELD).send_keys("later")
    page.find(".channel .send-later").click()
    page.find(".menu [role=menuitem]")
    page.execute_script(CHOOSE_AND_TYPE_ON, FIELD)
    page.sees("Scheduled for", ".notice")
    [scheduled] = ok(ada.get("/v1/scheduled"))["items"]
    assert ada.delete(f"/v1/scheduled/{scheduled['id']}").is_success
    assert (scheduled["text"], page.find(FIELD).get_property("value")) == ("later", "later, and more")


def test_the_command_sets_the_topic_of_a_conversation_as_its_panel_does(scene):
    page, ada, ben, _ = scene
    direct = ok(ada.post("/v1/dms", {"user_ids": [ben.id]}))["id"]
    page.go(f"#/c/{direct}")
    page.write("/topic The launch")
    page.sees("The launch", ".channel-head .topic")


def test_the_end_of_a_pause_is_not_fetched_again_when_others_come_and_go(scene):
    page, ada, ben, _ = scene
    page.go("#/inbox")
    page.find(".pause").click()
    page.click("1 hour", ".menu button")
    page.sees("Paused until")
    page.execute_script("performance.clearResourceTimings()")
    page.go(f"#/people/{ben.id}")
    page.sees("Offline", "dialog.profile")
    ok(ada.put("/v1/presence", {"status": "online"}))
    page.until(lambda: "Paused until" not in page.find(".list-pane .head").text)
    assert page.execute_script(REQUESTS, "/v1/presence") == []


def test_a_session_that_is_ended_elsewhere_leaves_no_recent_searches(scene):
    page, ada, _, _ = scene
    page.go("#/search?q=salary")
    page.until(lambda: page.execute_script(HAS_SEARCHES))
    assert ada.delete("/auth/sessions").is_success
    page.find(".door")
    assert not page.execute_script(HAS_SEARCHES)
    page.sign_in(ada.name)
    page.complaints()  # The requests that the ended session made were refused.

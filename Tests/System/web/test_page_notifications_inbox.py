"""The Inbox's rows, filters and pause, and the offer to turn notifications on."""

import pytest
from roostkit.desk import PHONE
from roostkit.rest import register, unique
from roostkit.rights import ok
from roostkit.team import furnished
from roostkit.views import Tour

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]

IS_CHOSEN_IN_ROW = """
const row = document.querySelector(".list-top .filters")
const [outer, pill] = [row, row.querySelector("[aria-pressed=true]")].map((part) => part.getBoundingClientRect())
return row.scrollWidth > row.clientWidth && pill.left >= outer.left - 1 && pill.right <= outer.right + 1
"""
DELAY_NAMES = """
const original = fetch
window.fetch = async (url, options) => {
  if (String(url).includes("/v1/users?")) await new Promise((resolve) => setTimeout(resolve, 2000))
  return original(url, options)
}
"""
REQUESTS = """
return performance.getEntriesByType("resource").filter(({ name }) => name.includes(arguments[0]))
"""


def test_the_offer_of_notifications_covers_neither_a_page_nor_a_channel_in_the_sidebar(scene):
    page, ada, ben, room = scene
    page.execute_script("desk.permission = 'default'")
    ben.say(room, f"@{ada.name} look")
    offer, places = page.find(".notice.offer").rect, page.find(".places-scroller").rect
    assert offer["x"] + offer["width"] <= page.find("main").rect["x"]
    assert offer["y"] >= places["y"] + places["height"] - 1


def test_the_inbox_names_each_person_once_and_at_once(scene):
    page, ada, ben, _ = scene
    page.go("#/inbox")
    page.execute_script(DELAY_NAMES)
    eve, late = (register(ada.node, unique(name)) for name in ("eve", "late"))
    group = ben.post("/v1/dms", {"user_ids": [ada.id, eve.id]}).json()["id"]
    ben.say(group, "lunch?")
    row = page.find(".inbox a", "lunch?").text
    assert row.count("Ben Carter") == 1 and eve.name in row
    page.until(lambda: page.shown() == ["lunch?"])
    assert eve.name in page.execute_script("return desk.shown[0].title")
    late.post(f"/v1/channels/{scene[3]}/join")
    ben.say(scene[3], f"@{ada.name} meet @{late.name}")
    assert f"@{late.name}" in page.find(".inbox a", "meet").text


def test_the_chosen_filter_is_in_sight_on_a_phone(scene):
    page = scene[0]
    page.resize(320, PHONE[1])
    for name in ["reactions", "all"]:
        page.go(f"#/inbox?filter={name}")
        page.find(f".filter[data-value={name}][aria-pressed=true]")
        page.until(lambda: page.execute_script(IS_CHOSEN_IN_ROW))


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


def test_the_filters_of_the_inbox_share_one_line_in_german():
    with furnished() as (address, places), Tour(address, places, "de", size=(1280, 720)) as page:
        page.enter("ada")
        page.visit("inbox")
        tops = [pill.rect["y"] for pill in page.all(".list-top .filter")]
        assert tops == [tops[0]] * 5

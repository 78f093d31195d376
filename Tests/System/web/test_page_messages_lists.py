"""Messages in lists and previews, and the count of those below the window."""

import pytest
from roostkit.channel_panel import open_panel
from roostkit.inbox import reply

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]

BELOW = """
const { bottom } = document.querySelector(".channel .scroller").getBoundingClientRect()
const rows = [...document.querySelectorAll(".channel .message")]
return rows.filter((row) => row.getBoundingClientRect().top + 22 > bottom).length
"""


def test_the_jump_button_counts_only_what_is_below(scene):
    page, _, ben, room = scene
    for number in range(45):
        ben.say(room, f"news {number}\nin two lines")
    page.enter(room)
    page.until(lambda: 0 < (below := page.execute_script(BELOW)) < 45 and page.find(".jump").text == f"{below} new")


def test_saved_threads_and_pins_follow_edits(scene):
    page, ada, ben, room = scene
    root = ben.say(room, "draft")
    reply(ada, root, "fine")
    ada.put(f"/v1/saved/{root['id']}")
    assert ben.put(f"/v1/messages/{root['id']}/pin").is_success

    def follows(old, new, selector):
        page.sees(old, selector)
        assert ben.patch(f"/v1/messages/{root['id']}", {"text": new}).is_success
        page.sees(new, selector)

    page.go("#/saved")
    follows("draft", "second", ".saved")
    page.go("#/threads")
    follows("second", "third", ".threads")
    page.enter(room)
    open_panel(page, "pins")
    follows("third", "fourth", "dialog .results")


def test_a_preview_keeps_strikethrough(scene):
    page, ada, _, room = scene
    page.enter(room)
    first = ada.say(room, "Meet on ~~**Monday** morning~~ Tuesday")
    ada.say(room, f"<#{first['id']}>")
    assert page.find(".message-preview s").text == "Monday morning"

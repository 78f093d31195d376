"""The sidebar, its menus and the phone's navigation, in the lived-in workspace."""
import pytest
from roostkit.accessibility import violations
from roostkit.browser import Browser
from roostkit.desk import IS_ON_TOP, PHONE, reload
from roostkit.gestures import control, long_press, middle, right_click, swipe_down, tap
from roostkit.lived_in import lived_in
from roostkit.nodes import Cluster
from selenium.webdriver import ActionChains
from selenium.webdriver.common.keys import Keys

pytestmark = pytest.mark.usefixtures("chromium")

LAPTOP = (1280, 720)
SIDEBAR = "/v1/users/me/sidebar"
CHANNELS_IN_VIEW = """
const { top, bottom } = document.querySelector(".places-scroller").getBoundingClientRect()
return [...document.querySelectorAll(".places a:has(.sign)")].map((row) => row.getBoundingClientRect())
  .filter((box) => box.height > 0 && box.top >= top && box.bottom <= bottom).length
"""
# WebDriver cannot finish a drag that the browser runs, so these are its events.
DRAG = """
const [row, target, done] = arguments
const dataTransfer = new DataTransfer()
const send = (element, type) =>
  element.dispatchEvent(new DragEvent(type, { bubbles: true, cancelable: true, dataTransfer }))
send(row, "dragstart")
setTimeout(() => {
  const isAccepted = !send(target, "dragover")
  if (isAccepted !== Boolean(target.closest(".drop-section"))) throw new Error("The mark and the drop disagree.")
  if (isAccepted) send(target, "drop")
  send(row, "dragend")
  done(isAccepted)
})
"""


@pytest.fixture(scope="module")
def company():
    with Cluster(1) as cluster:
        workspace = lived_in(cluster.start(), messages=400)
        with Browser(cluster.nodes[0].http, size=LAPTOP) as page:
            page.sign_in("ada")
            yield page, workspace


@pytest.fixture
def workspace(company):
    return company[1]


@pytest.fixture
def page(company):
    page, workspace = company
    page.resize(*LAPTOP)
    page.go(f"#/c/{workspace.channel_ids['general']}")
    reload(page)
    yield page
    assert page.complaints() == []


def row(channel_id, more=""):
    return f".sidebar a[href='#/c/{channel_id}']{more}"


def post(workspace, channel_id, text):
    workspace.call("ben", "POST", "/v1/messages", {"channel_id": channel_id, "text": text})


def new_channel(workspace, name):
    """One of Ben's, with Ada in it and an unread message."""
    channel_id = workspace.call("ben", "POST", "/v1/channels", {"name": name, "type": "public"})["id"]
    workspace.call("ada", "POST", f"/v1/channels/{channel_id}/join", {})
    post(workspace, channel_id, "Anything new?")
    return channel_id


def has_focus(page, selector):
    page.until(lambda: page.execute_script("return document.activeElement.matches(arguments[0])", selector), selector)


def chord(page, modifier, key):
    ActionChains(page.driver).key_down(modifier).send_keys(key).key_up(modifier).perform()


def test_the_sidebar_has_room_for_channels_and_shows_the_open_one(page, workspace):
    page.until(lambda: page.execute_script(CHANNELS_IN_VIEW) >= 12, "twelve channels are in view")
    assert page.execute_script(IS_ON_TOP, page.find("[data-section=unread] a:has(.calls)"))
    assert page.all(".places .badge:not(.calls)") == []

    last = new_channel(workspace, "zoo")
    assert not page.execute_script(IS_ON_TOP, page.find(row(last, ".unread")))
    page.go(f"#/c/{last}")
    page.until(lambda: page.execute_script(IS_ON_TOP, page.find(row(last, "[aria-current]"))), "its row is in view")
    reload(page)
    page.until(lambda: page.execute_script(IS_ON_TOP, page.find(row(last, "[aria-current]"))), "it is after a reload")


def test_a_phone_has_a_bottom_bar_and_back_closes_one_layer_at_a_time(page, workspace):
    channel_id = new_channel(workspace, "aquarium")
    page.resize(*PHONE)
    page.go("#/")
    reload(page)
    page.until(lambda: page.execute_script(CHANNELS_IN_VIEW) >= 8, "eight channels are in view")

    long_press(page, page.find(row(channel_id, ".unread")))
    page.sees("#aquarium", ".bottom-sheet")
    assert violations(page) == []
    page.click("Mark as read", ".menu button")
    page.find(row(channel_id, ":not(.unread)"))

    for close in (page.driver.back, lambda: swipe_down(page, page.find(".menu-header")),
                  lambda: tap(page, middle(page, page.find(".jump-to")))):
        long_press(page, page.find(row(channel_id)))
        close()
        page.until(lambda: not page.all(".popover"), "the sheet is closed")
        assert page.find(".frame").get_attribute("data-page") == "" and page.all("dialog") == []

    page.find(".bottom-bar [href='#/saved']").click()
    page.find(".bottom-bar [href='#/saved'][aria-current]")
    page.find(".bottom-bar [href='#/']").click()
    page.find(row(channel_id)).click()
    page.sees("Anything new?", ".channel")
    assert not page.find(".bottom-bar").is_displayed()
    page.click("Back", ".channel .head button")
    page.find(".frame[data-page='']")
    page.driver.back()  # The button has gone back too, so this does not return to the channel.
    page.find(".frame[data-page=saved]")


@pytest.mark.long
def test_the_sidebar_is_one_stop_with_arrow_keys_and_has_a_menu_for_each_row(page, workspace):
    channel_id = new_channel(workspace, "berths")
    page.go(f"#/c/{channel_id}")
    page.find(row(channel_id, "[aria-current]"))
    has_focus(page, ".composer textarea")
    stops = "return [...document.querySelectorAll('.sidebar *')].filter((each) => each.tabIndex >= 0).length"
    assert page.execute_script(stops) == 1
    page.type(Keys.F6)
    has_focus(page, row(channel_id))

    chord(page, Keys.SHIFT, Keys.F10)
    has_focus(page, ".menu button")
    page.type("mm")  # Mute, then Move to section
    page.type(Keys.ARROW_RIGHT)
    has_focus(page, ".popover .popover button")
    page.type(Keys.ENTER)
    has_focus(page, f"[data-section=favorites] a[href$='{channel_id}']")

    page.type(Keys.HOME)
    has_focus(page, ".workspace")
    page.type(Keys.ARROW_DOWN, Keys.ARROW_DOWN, Keys.ARROW_RIGHT)
    has_focus(page, "[href='#/unreads']")
    assert page.execute_script(stops) == 1
    page.type(Keys.TAB)
    has_focus(page, "main *")


@pytest.mark.long
@pytest.mark.parametrize("letters", ["KF/", "ла.", "לכ."], ids=["caps-lock", "russian", "hebrew"])
def test_shortcuts_work_on_any_layout(page, letters):
    for key, code, dialog in (letters[0], "KeyK", ".switcher"), (letters[2], "Slash", ".key-map"):
        control(page, key, code)
        page.find(dialog)
        page.type(Keys.ESCAPE)
        page.until(lambda: not page.all("dialog"), "the dialog is closed")
    control(page, letters[1], "KeyF")
    page.find(".frame[data-page=search]")
    control(page, '"', "Digit2", shift=True)
    page.find(".frame[data-page=unreads]")


@pytest.mark.long
def test_an_unread_direct_message_comes_first_and_stays_there_while_it_is_open(page, workspace):
    talk = workspace.call("ben", "POST", "/v1/dms", {"user_ids": [workspace.user_ids["ada"]]})["id"]
    post(workspace, talk, "Lunch?")
    page.find(f"[data-section=unread] li:first-child a[href$='{talk}']").click()
    page.find(f"[data-section=unread] a[href$='{talk}']:not(.unread)")
    page.go("#/saved")
    page.find(f"[data-section=direct] a[href$='{talk}']")


@pytest.mark.long
def test_unread_only_outlasts_a_reload_and_a_section_is_marked_as_read_with_undo(page, workspace):
    unread = new_channel(workspace, "cranes")
    page.find(row(unread, ".unread"))
    page.click("Show unread only")
    reload(page)
    page.find(row(unread))
    assert page.all(".places a[href^='#/c/']:not(.unread, [aria-current])") == []
    right_click(page, page.find("[data-section=channels] h2"))
    page.click("Mark as read", ".menu button")
    page.until(lambda: not page.all(row(unread)), "the channel is hidden")
    control(page, "z", "KeyZ")
    page.find(row(unread, ".unread"))
    page.click("Show all conversations")
    page.find(".places a:not(.unread, [aria-current])")


@pytest.mark.long
def test_a_channel_is_dragged_into_a_section_and_back_but_not_among_direct_messages(page, workspace):
    channel_id = new_channel(workspace, "docks")
    workspace.call("ada", "PATCH", SIDEBAR, {"sections": {"harbor": {"name": "Harbor"}}})

    def drag(section):
        heading = page.find(f"[data-section={section}] h2")
        return page.driver.execute_async_script(DRAG, page.find(row(channel_id)), heading)

    assert not drag("direct")
    assert drag("harbor")
    page.until(lambda: workspace.call("ada", "GET", SIDEBAR)["channels"].get(channel_id, {}).get("section") == "harbor")
    assert drag("channels")
    page.find(f"[data-section=channels] a[href$='{channel_id}']")


@pytest.mark.long
def test_the_sidebar_and_the_thread_keep_the_width_that_they_were_given(page, workspace):
    channel_id = new_channel(workspace, "ferries")
    seq = workspace.call("ben", "GET", f"/v1/channels/{channel_id}")["seq"]
    page.go(f"#/c/{channel_id}/t/{seq}")

    def widths():
        return [page.find(part).rect["width"] for part in (".sidebar", "aside.thread")]

    page.sees("Anything new?", "aside.thread")
    assert widths() == [264, 400]
    ActionChains(page.driver).drag_and_drop_by_offset(page.find(".sidebar .resizer"), 40, 0).perform()
    page.find(".thread .resizer").send_keys(Keys.ARROW_LEFT, Keys.ARROW_LEFT)
    reload(page)
    page.until(lambda: widths() == [304, 432], "the widths are back")
    for handle in page.all(".resizer"):
        ActionChains(page.driver).double_click(handle).perform()
    assert widths() == [264, 400]


@pytest.mark.long
def test_the_wheel_works_beside_the_column_of_a_page(page):
    page.resize(1600, 500)
    page.go("#/browse")
    page.find(".directory li + li")
    page.driver.execute_cdp_cmd("Input.dispatchMouseEvent", {
        "type": "mouseWheel", "x": 1560, "y": 300, "deltaX": 0, "deltaY": 200})
    page.until(lambda: page.find("main .column").get_property("scrollTop") > 0, "the page has scrolled")

"""A Monday in the lived-in workspace: from 300 unread messages to none, by keyboard alone and by touch."""
import time

import pytest
from roostkit import gestures
from roostkit.accessibility import violations
from roostkit.browser import Browser
from roostkit.desk import PHONE
from roostkit.inbox import reply
from roostkit.lived_in import lived_in
from roostkit.nodes import Cluster
from roostkit.rest import login
from selenium.webdriver import ActionChains
from selenium.webdriver.common.keys import Keys

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]
CURRENT = "return document.querySelector('.unread-group.current')?.dataset.id"
CENTRE = """
arguments[0].scrollIntoView({ block: "nearest" })
const { left, top, width, height } = arguments[0].getBoundingClientRect()
const point = { x: left + width / 2, y: top + height / 2 }
return arguments[0].contains(document.elementFromPoint(point.x, point.y)) && point
"""


@pytest.fixture(scope="module")
def office():
    with Cluster(1) as cluster:
        workspace = lived_in(cluster.start(), people=12, channels=6, messages=1200)
        node = cluster.nodes[0]
        with Browser(node.http + "/#/saved", size=(1280, 720)) as page:
            page.sign_in("ada")
            yield page, login(node, "ada"), login(node, "ben"), workspace.channel_ids


@pytest.fixture
def monday(office):
    """Ada has read nothing. Ben has asked her something in a channel, in a thread and directly."""
    page, ada, ben, ids = office
    page.go("#/saved")
    page.find("main[aria-label=Saved]")
    for thread in ada.get("/v1/threads?unread=true&limit=100").json()["items"]:
        assert ada.put(f"/v1/threads/{thread['root']['id']}/read", {"seq": 1_000_000}).is_success
    assert ada.put("/v1/notifications/read", {"through": "ntf_9999"}).is_success
    for channel in channels(ada):
        assert ada.put(f"/v1/channels/{channel['id']}/unread", {"seq": 1}).is_success
    root = ada.say(ids["general"], "Who takes the early shift?")
    reply(ben, root, "I can, until noon.")
    ben.say(ben.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"], "Do you have a minute?")
    ben.say(ids["engineering"], "@ada, may I deploy?")
    assert sum(unread(ada).values()) >= 300
    yield page, ada, ids, root
    assert page.complaints() == []


def channels(person):
    return [each for each in person.get("/v1/users/me/channels?limit=200").json()["items"] if not each["archived_at"]]


def unread(person):
    return {each["id"]: each["unread"] for each in channels(person) if each["unread"]}


def is_caught_up(person):
    lists = (person.get(f"/v1/{name}?unread=true").json()["items"] for name in ("threads", "notifications"))
    return not unread(person) and not any(lists)


def with_key(page, modifier, key):
    ActionChains(page.driver).key_down(modifier).send_keys(key).key_up(modifier).perform()


def jump(page, name):
    with_key(page, Keys.CONTROL, "k")
    page.find(".switcher input:focus")
    page.type(name)
    page.find(".switcher [aria-selected=true]", name)
    page.type(Keys.ENTER)
    page.find(f"main[aria-label={name}] .list-scroller:focus")


def tap(page, selector, text="", times=1):
    point = page.until(lambda: page.execute_script(CENTRE, page.find(selector, text)), f"{selector} can be touched")
    began = time.time()
    for number in range(times):
        gestures.tap(page, point, at=began + number * 0.15)


def at_rest(page):
    page.until(lambda: not page.all("[aria-busy=true]"))
    return page


def test_a_monday_by_keyboard(monday):
    page, ada, ids, root = monday
    before = unread(ada)

    jump(page, "Inbox")
    page.sees("may I deploy?", ".inbox .unread")
    page.type("j")
    page.sees("may I deploy?", ".detail .message.sought")
    page.type("r", "Yes, go ahead.", Keys.ENTER)
    page.sees("Yes, go ahead.", ".detail .message:not(.letter)")
    page.type(Keys.ESCAPE)
    page.find(".inbox li:not(.unread) a[aria-current]:focus", "may I deploy?")
    assert violations(at_rest(page)) == []

    jump(page, "Threads")
    page.sees("I can, until noon.", ".threads .unread:first-child .reply-line")
    page.type("j")
    page.sees("I can, until noon.", ".detail .thread .message")
    page.until(lambda: ada.get(f"/v1/threads/{root['id']}").json()["unread"] == 0)
    assert unread(ada) == before

    jump(page, "Unreads")
    page.find(".unread-group.current .message")
    assert violations(at_rest(page)) == []
    first = page.execute_script(CURRENT)
    page.type(Keys.ESCAPE)
    page.until(lambda: set(before) - set(unread(ada)) == {first})
    with_key(page, Keys.CONTROL, "z")
    page.until(lambda: unread(ada) == before and page.execute_script(CURRENT) == first)
    page.type("j")
    assert abs(page.find(".unread-group.current").rect["y"] - page.find(".list-scroller").rect["y"]) <= 1
    page.type(Keys.ESCAPE, "k", Keys.ESCAPE)
    page.until(lambda: len(unread(ada)) == len(before) - 2 and first not in unread(ada))
    with_key(page, Keys.SHIFT, Keys.ESCAPE)
    page.sees("You are all caught up", ".unreads")
    page.until(lambda: is_caught_up(ada))
    assert violations(at_rest(page)) == []


def test_a_monday_by_touch(monday):
    page, ada, ids, root = monday
    page.resize(*PHONE)
    before = unread(ada)

    tap(page, "main .head .back")  # Saved is not a page of the bottom bar.
    tap(page, ".bottom-bar [href='#/inbox']")
    tap(page, ".inbox .unread a", "may I deploy?")
    page.sees("may I deploy?", ".detail .message.sought")
    assert violations(at_rest(page)) == []
    page.driver.back()
    tap(page, ".inbox .unread a", "I can, until noon.")
    page.until(lambda: ada.get(f"/v1/threads/{root['id']}").json()["unread"] == 0)
    tap(page, ".detail .back")
    assert unread(ada) == before

    tap(page, ".bottom-bar [href='#/unreads']")
    page.find(".unread-group .message")
    assert violations(at_rest(page)) == []
    tap(page, ".unread-group header .secondary", times=2)  # The second tap meets the next conversation's button.
    page.until(lambda: len(unread(ada)) == len(before) - 1)
    tap(page, ".notice button", "Undo")
    page.until(lambda: unread(ada) == before and page.all(".unread-group"))
    for left in reversed(range(len(before))):
        time.sleep(0.4)  # No double tap.
        tap(page, ".unread-group header .secondary")
        page.until(lambda left=left: len(unread(ada)) == left)
    page.find(".unreads .empty-state")
    page.until(lambda: is_caught_up(ada))

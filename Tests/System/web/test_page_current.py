"""The web client stays current and uncovered: badges, open lists, the sidebar's edges and the bar with a question."""
# ruff: noqa: F811
import pytest
from roostkit.channel_panel import open_panel
from roostkit.desk import IS_ON_TOP, PHONE
from roostkit.inbox import joined, reply
from roostkit.rest import register, unique

pytestmark = pytest.mark.usefixtures("chromium")

# The page reloads as soon as it has scheduled a read marker, before it sends it.
RELOAD_BEFORE_SENDING = """
const later = window.setTimeout
const leave = () => (history.replaceState(null, "", "#/browse"), location.reload())
window.setTimeout = (work, delay) => (work.name === "sayRead" ? leave() : later(work, delay))
window.isBeforeReload = true
"""
BELOW = """
const { bottom } = document.querySelector(".channel .scroller").getBoundingClientRect()
const rows = [...document.querySelectorAll(".channel .message")]
return rows.filter((row) => row.getBoundingClientRect().top + 22 > bottom).length
"""


def unread(person):
    return person.get("/v1/notifications?unread=true").json()["items"]


def clear_inbox(page, person):
    person.put("/v1/notifications/read", {"through": "ntf_9999"})
    page.until(lambda: page.inbox_badge() == 0)


def test_a_mention_in_the_first_message_brings_the_replies_as_one_row(scene):
    page, ada, ben, room = scene
    clear_inbox(page, ada)
    root = ben.say(room, f"@{ada.name}, can you look?")
    page.go("#/threads")
    for number in range(3):
        reply(ben, root, f"detail {number}")
    page.sees("3 replies", ".threads .unread")
    assert [entry["type"] for entry in unread(ada)] == ["thread"] * 3 + ["mention"]
    page.go("#/inbox")
    page.until(lambda: len(page.all(".inbox .unread")) == page.inbox_badge() == 2)


@pytest.mark.long
def test_a_thread_that_was_read_just_before_a_reload_stays_read(scene):
    page, ada, ben, room = scene
    clear_inbox(page, ada)
    root = ben.say(room, "plan")
    reply(ben, root, f"@{ada.name}, yours")
    page.until(lambda: page.inbox_badge() == 1)
    page.execute_script(RELOAD_BEFORE_SENDING)
    page.go(f"#/c/{room}/t/{root['seq']}")
    page.until(lambda: page.execute_script("return !window.isBeforeReload"))
    page.until(lambda: unread(ada) == [])
    reply(ben, root, "and more")
    page.until(lambda: [entry["type"] for entry in unread(ada)] == ["thread"])


@pytest.mark.long
def test_a_mention_in_an_unfollowed_thread_is_read_there(scene):
    page, ada, ben, room = scene
    clear_inbox(page, ada)
    root = ben.say(room, "plan")
    ada.delete(f"/v1/threads/{root['id']}/follow")
    reply(ben, root, f"@{ada.name}, yours")
    page.until(lambda: page.inbox_badge() == 1)
    page.go(f"#/c/{room}/t/{root['seq']}")
    page.until(lambda: page.inbox_badge() == 0)


@pytest.mark.long
@pytest.mark.parametrize("size", [(1440, 900), (1000, 700), PHONE])
def test_a_question_moves_nothing_and_covers_no_header(scene, size):
    page, ada, ben, room = scene
    root = ben.say(room, "plan")
    page.go(f"#/c/{room}")
    page.write("@kim, hello")
    page.find(".offers .offer")
    page.resize(*size)
    ben.say(joined(ben, ada), "news")
    for place, part in [(f"c/{room}/t/{root['seq']}", "aside.thread .head"), ("browse", "main.plain .head"),
                        ("unreads", ".unreads .head"), ("unreads", ".unread-group > header")]:
        page.go(f"#/{place}")
        head, question = page.find(part).rect, page.find(".offers").rect
        assert head["y"] + head["height"] <= question["y"] and (head["y"] == 0 or "group" in part)


@pytest.mark.long
def test_direct_messages_and_the_own_name_are_in_view_with_many_channels(scene):
    page, ada, ben, room = scene
    ada.patch("/v1/users/me", {"display_name": "Ada Lovelace King"})
    page.resize(1280, 720)
    for _ in range(20):
        ada.channel(unique("a"))
    last = ada.channel(unique("zz"))["id"]
    ben.post(f"/v1/channels/{last}/join")
    ben.say(last, "news")
    direct = ben.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"]
    ben.say(direct, "hello")
    page.until(lambda: page.execute_script(IS_ON_TOP, page.find(f".sidebar a[href='#/c/{direct}']")))
    marker, rows = page.find(".more-unread.below", "More unread").rect, page.find(".places-scroller").rect
    assert rows["y"] + rows["height"] / 2 < marker["y"] and marker["width"] < rows["width"]
    page.click("More unread below")
    page.until(lambda: page.execute_script(IS_ON_TOP, page.find(f".sidebar a[href='#/c/{last}']")))
    name = page.find(".self .title", "King")
    assert name.get_property("scrollWidth") <= name.get_property("clientWidth")


@pytest.mark.long
def test_all_channels_and_the_workspace_name_follow_others(scene, world):
    page, _, ben, room = scene
    page.find("main [type=search]:focus")
    link = f".directory a[href='#/c/{room}']"
    page.execute_script("arguments[0].focus()", page.find(link))
    world[3].post(f"/v1/channels/{room}/join")
    page.sees(ben.channel(unique("fresh"))["name"], ".directory")
    assert page.all(link + ":focus")
    assert ben.put("/v1/admin/settings", {"name": "Harbor Labs"}).is_success
    page.execute_script("const now = Date.now; Date.now = () => now() + 30_000")
    page.sees("Harbor Labs", ".brand")


@pytest.mark.long
def test_the_jump_button_counts_only_what_is_below(scene):
    page, _, ben, room = scene
    for number in range(45):
        ben.say(room, f"news {number}\nin two lines")
    page.enter(room)
    page.until(lambda: 0 < (below := page.execute_script(BELOW)) < 45 and page.find(".jump").text == f"{below} new")


@pytest.mark.long
def test_the_inbox_names_each_person_once_and_at_once(scene):
    page, ada, ben, _ = scene
    page.go("#/inbox")
    eve, late = (register(ada.node, unique(name)) for name in ("eve", "late"))
    group = ben.post("/v1/dms", {"user_ids": [ada.id, eve.id]}).json()["id"]
    ben.say(group, "lunch?")
    row = page.find(".inbox a", "lunch?").text
    assert row.count("Ben Carter") == 1 and eve.name in row
    late.post(f"/v1/channels/{scene[3]}/join")
    ben.say(scene[3], f"@{ada.name} meet @{late.name}")
    assert f"@{late.name}" in page.find(".inbox a", "meet").text


@pytest.mark.long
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

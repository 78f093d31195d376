"""Threads in the web client: what counts as read, and what the list of threads fetches."""

import time

import pytest
from roostkit.desk import PHONE, SETTLE
from roostkit.inbox import counts, reply

pytestmark = pytest.mark.usefixtures("chromium")

# The page reloads as soon as it has scheduled a read marker, before it sends it.
RELOAD_BEFORE_SENDING = """
const later = window.setTimeout
const leave = () => (history.replaceState(null, "", "#/browse"), location.reload())
window.setTimeout = (work, delay) => (work.name === "sayRead" ? leave() : later(work, delay))
window.isBeforeReload = true
"""
REQUESTS = """
return performance.getEntriesByType("resource").filter(({ name }) => name.includes(arguments[0]))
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
    page.until(lambda: len(unread(ada)) >= 4, "the notifications have reached Ada's shard")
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
@pytest.mark.parametrize("size", [PHONE, (820, 1100)])
def test_a_channel_under_a_thread_stays_unread(scene, size):
    page, ada, ben, room = scene
    page.resize(*size)
    root = ben.say(room, "rota")
    ben.say(room, "@ada urgent")
    small = reply(ben, root, "@ada small thing")
    page.go("#/inbox")
    page.find(".inbox a", "small thing").click()
    page.sees("small thing", ".thread")
    page.until(lambda: ada.get(f"/v1/threads/{root['id']}").json()["unread"] == 0)
    page.driver.back()
    page.sees("urgent", ".inbox .unread")
    page.go(f"#/c/{room}/{small['seq']}")  # A link that does not name the thread.
    page.sees("small thing", ".thread")
    time.sleep(SETTLE)
    assert counts(ada, room) == (2, 1)
    page.click("Close thread")
    page.until(lambda: counts(ada, room) == (0, 0))

    page.go("#/people/me")
    page.find("dialog.profile")
    ben.say(room, "@ada behind a dialog")
    time.sleep(SETTLE)
    assert counts(ada, room) == (1, 1)
    page.click("Close")
    page.until(lambda: counts(ada, room) == (0, 0))


@pytest.mark.long
def test_threads_fetches_replies_only_for_the_rows_in_sight(scene):
    page, ada, ben, room = scene
    for number in range(16):
        root = ada.say(room, f"plan {number}")
        reply(ben, root, f"answer {number}.")
    page.resize(1280, 500)
    page.execute_script("performance.clearResourceTimings()")
    page.go("#/threads")
    page.sees("answer 15.", ".threads")
    # Meanwhile the client stores up to ten unread threads for offline use, with 50 replies each.
    limits = [each["name"].rpartition("limit=")[2] for each in page.execute_script(REQUESTS, "/v1/threads/")]
    assert 0 < len(limits) - limits.count("50") < 10 and limits.count("50") <= 10
    page.execute_script("document.querySelector('.threads > :last-child').scrollIntoView()")
    page.sees("answer 0.", ".threads")

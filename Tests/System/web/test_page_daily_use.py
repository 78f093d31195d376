"""Everyday tasks in the web client: what counts as read, searching, Back, reloading and habits from Slack."""
import time

import pytest
from roostkit.desk import IS_ON_TOP, PHONE, SETTLE, reload
from roostkit.inbox import choose, counts, reply, watched
from roostkit.rest import register, unique
from selenium.webdriver.common.keys import Keys

pytestmark = pytest.mark.usefixtures("chromium")


def search(page, query):
    page.fill("q", query + Keys.ENTER)


def hits(page):
    return page.execute_script("return [...document.querySelectorAll('.results li p')].map((p) => p.textContent)")


@pytest.mark.parametrize("size", [PHONE, pytest.param((820, 1100), marks=pytest.mark.long)])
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


def test_search_here_finds_the_messages_of_any_conversation(scene, world):
    page, ada, ben, room = scene
    kim = world[3]
    ben.say(room, "budget in a channel")
    places = {name: ben.post("/v1/dms", {"user_ids": ids}).json()["id"]
              for name, ids in [("direct", [ada.id]), ("group", [ada.id, kim.id])]}
    places["unjoined"] = ben.channel()["id"]
    places["spaces"] = ben.channel("Team Lounge")["id"]
    for name, place in places.items():
        ben.say(place, f"budget {name}")
    places["own"] = ada.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"]
    ada.say(places["own"], "budget own")
    page.resize(*PHONE)
    for name, place in places.items():
        page.go(f"#/c/{place}")
        page.sees(f"budget {name}", ".channel")
        page.click("Search here")
        page.find("[name=q]:focus")
        page.type("budget", Keys.ENTER)
        page.until(lambda name=name: "budget" in page.driver.current_url and hits(page) == [f"budget {name}"], name)
    search(page, "in:@ben budget from:Ben Carter on:today")
    page.until(lambda: hits(page) == ["budget direct"])
    search(page, "in:@ben budget on:yesterday")
    page.sees("No results")
    search(page, "in:# budget")
    page.sees("Complete the filter “\u2068in:#\u2069”")
    assert [each for each in page.complaints() if "422" not in each] == []
    search(page, "in:@kim budget")
    page.sees("No results")


@pytest.mark.long
def test_a_reload_keeps_attached_files_and_what_was_marked_as_unread(scene, tmp_path):
    page, ada, ben, room = scene
    ben.say(room, "come back to this")
    page.enter(room)
    page.until(lambda: counts(ada, room) == (0, 0))
    (tmp_path / "plan.txt").write_text("plan")
    page.all(".composer [type=file]")[0].send_keys(str(tmp_path / "plan.txt"))
    page.until(lambda: page.all(".tile") and not page.all(".tile progress"))
    page.mark_unread("come back to this")
    page.until(lambda: counts(ada, room) == (1, 0))
    reload(page)
    page.sees("plan.txt", ".tile")
    time.sleep(SETTLE)
    assert counts(ada, room) == (1, 0)
    page.write("here it is")
    page.until(lambda: [file["name"] for each in ada.history(room) for file in each.get("files", [])] == ["plan.txt"])
    reload(page)
    page.sees("here it is")
    assert not page.all(".tile")


@pytest.mark.long
@pytest.mark.parametrize("size", [PHONE, (1440, 900)])
def test_back_closes_a_menu(scene, size):
    page, _, _, room = scene
    page.resize(*size)
    page.go(f"#/c/{room}")
    page.find(".channel .head > :last-child").click()
    page.find(".popover")
    page.driver.back()
    page.until(lambda: not page.all(".popover"))
    if size == PHONE:
        assert room in page.driver.current_url
        page.driver.back()
    page.until(lambda: page.driver.current_url.endswith("#/browse"))


@pytest.mark.long
def test_back_returns_to_the_same_place_in_a_list(scene):
    page, ada, ben, room = scene
    word = unique("release")
    for number in range(60):
        ada.put(f"/v1/saved/{ben.say(room, f'{word} {number}')['id']}")
    for address in (f"#/search?q={word}", "#/saved"):
        page.go(address)
        page.click("Show more")
        page.until(lambda: len(page.all(".list-scroller li > a")) == 60)
        page.all(".list-scroller li > a")[-1].click()
        page.find(".detail .sought")
        page.all(".list-scroller li > a")[-1].send_keys("o")
        page.until(lambda: not page.all(".list-scroller"))
        page.find(".channel .sought")
        page.driver.back()
        page.until(lambda: len(page.all(".list-scroller li > a")) == 60)
        page.until(lambda: page.execute_script(IS_ON_TOP, page.all(".list-scroller li > a")[-1]))


@pytest.mark.long
def test_people_are_found_added_and_counted(scene, world):
    page, ada, ben, room = scene
    page.enter(room)
    page.click("Add people")
    page.find("dialog [name=person]:focus")
    page.type("kim", Keys.ENTER)
    page.find(".count[aria-label='3 members']")
    page.click("Close")
    eve = register(ada.node, "eve")
    group = ben.post("/v1/dms", {"user_ids": [ada.id, eve.id, world[3].id]}).json()["id"]
    ben.say(group, "lunch?")
    page.go("#/inbox")
    page.sees("posted in the group with", ".inbox a")
    page.enter(group)
    page.sees("lunch?", ".channel")
    assert sorted(page.find(".channel-name").text.split(", ")) == ["Ben Carter", "eve", "kim"]
    page.go("#/directory")
    page.find("main [type=search]").send_keys("designer")
    page.until(lambda: [row.text for row in page.all(".people-directory strong")] == ["Ben Carter"])
    page.find(".jump-to").click()
    page.type("ada")
    page.sees("ada (you)", ".switcher")


@pytest.mark.long
def test_keywords_get_a_red_badge_and_direct_messages_stay_in_reach(scene):
    page, ada, ben, room = scene
    for _ in range(25):
        ada.channel()
    direct = ben.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"]
    ben.say(direct, "hello")
    choose(ada, keywords=["outage"])
    assert watched(ben, ada, room, "an outage") == ["keyword"]
    page.find(f".sidebar a[href='#/c/{room}'] .badge.calls")
    for _ in range(5):
        newer = register(ada.node, unique("kim"))
        newer.say(newer.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"], "hello")
    page.sees(newer.name, "[data-section=unread] li:first-child")
    page.until(lambda: page.execute_script(IS_ON_TOP, page.find(f"[data-section=unread] a[href='#/c/{direct}']")))
    page.go(f"#/c/{room}")
    page.until(lambda: not page.all(f".sidebar a[href='#/c/{room}'] .badge"))


@pytest.mark.long
def test_habits_from_slack_work_or_get_a_hint(scene):
    page, ada, ben, room = scene
    root = ben.say(room, "ready, @ben?")
    page.enter(room)
    page.sees("ready,", ".message")
    page.write("+:+1:")
    page.sees("👍", ".reaction[aria-pressed=true]:not([data-waiting])")
    assert len(page.all(".reaction")) == 1 and page.find(".composer textarea").get_property("value") == ""
    page.write("/giphy lunch")
    page.sees("/giphy is not a command here")
    page.write("1. one\ntwo\n3. three\n\nend")
    texts = {root["text"], "1. one\n2. two\n3. three\n\nend"}
    page.until(lambda: {each["text"] for each in ada.history(room)} == texts)
    ben.post(f"/v1/threads/{root['id']}/replies", {"text": "yes", "also_in_channel": True})
    page.sees("ready, @Ben Carter?", ".thread-subject")
    page.point_at(".channel .message", "ready,")
    page.click("More", ".channel .tools button")
    page.click("Quote", ".menu button")
    page.until(lambda: "> ready, @Ben Carter?" in page.find(".composer textarea").get_property("value"))
    page.resize(*PHONE)
    ben.say(room, "```\nnpm install foo\n```")
    code, copy = page.find(".code-block pre", "npm").rect, page.find(".code-block button").rect
    assert code["x"] + code["width"] <= copy["x"]


@pytest.mark.long
def test_the_profile_loses_no_change_and_does_not_outlast_signing_out(scene):
    page, ada, _, _ = scene
    page.resize(*PHONE)
    page.go("#/people/me")
    page.find("dialog.profile")
    reload(page)
    page.click("Edit profile", "dialog a")
    page.fill("title", "Navigator")
    page.find("main .head .back").click()
    page.until(lambda: ada.get("/v1/users/me").json()["title"] == "Navigator")
    page.resize(1440, 900)
    page.go("#/settings/profile")
    page.find(".self").click()
    page.click("Sign out", ".menu button")
    page.sign_in(ada.name)
    assert "settings" not in page.driver.current_url and not page.all("dialog")
    page.go("#/settings/profile")
    assert page.find("[name=time_zone]").get_property("value") == ada.get("/v1/users/me").json()["time_zone"]

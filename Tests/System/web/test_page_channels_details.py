"""A channel's audience, topic and people, and the list of all channels."""

import pytest
from roostkit.channel_panel import open_panel
from roostkit.rest import register, unique
from roostkit.rights import ok
from selenium.webdriver.common.keys import Keys

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]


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


def test_a_public_channel_says_that_added_guests_read_it(scene):
    page, ada, _, _ = scene
    page.enter(ada.channel()["id"])
    open_panel(page, "settings")
    assert page.find("dialog [name=type] :checked").text == "Everybody (guests only if added)"


def test_the_command_sets_the_topic_of_a_conversation_as_its_panel_does(scene):
    page, ada, ben, _ = scene
    direct = ok(ada.post("/v1/dms", {"user_ids": [ben.id]}))["id"]
    page.go(f"#/c/{direct}")
    page.write("/topic The launch")
    page.sees("The launch", ".channel-head .topic")


def test_a_phone_has_a_back_button_and_room_for_the_members_scrollbar(scene):
    page, _, _, room = scene
    page.enter(room)
    page.resize(390, 844)
    assert page.find(".channel .back").get_attribute("aria-label") == "Back"
    open_panel(page, "members")
    page.sees("Owner", ".members .quiet")
    assert page.execute_script("""
        const right = (selector) => document.querySelector(selector).getBoundingClientRect().right
        return right(".panel-body") - right(".members li > .quiet")""") >= 8
    page.type(Keys.ESCAPE)

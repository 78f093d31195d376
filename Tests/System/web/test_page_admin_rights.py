"""The workspace's permissions in the web client: the settings, invites with channels, and what is hidden."""

import os
import time

import pytest
from roostkit import cleartext
from roostkit.accessibility import violations
from roostkit.browser import Browser
from roostkit.lived_in import lived_in
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD, login
from roostkit.rights import ok
from selenium.webdriver import Keys

pytestmark = [pytest.mark.usefixtures("chromium"), pytest.mark.long]

SETTINGS, INVITES = "/v1/admin/settings", "/v1/admin/invites"
IS_STILL = "return document.getAnimations().every((each) => each.effect.getTiming().iterations === Infinity)"
MENU = "[role=menuitem]"


@pytest.fixture(scope="module")
def ada():
    with Cluster(1) as cluster:
        lived_in(cluster.start(), people=12, channels=6, messages=100)
        yield login(cluster.nodes[0], "ada")


def inspect(page, view):
    """Runs axe. With ROOST_PICTURES, it also saves screenshots in that folder."""
    page.until(lambda: page.execute_script(IS_STILL))
    assert violations(page) == [], view
    if folder := os.environ.get("ROOST_PICTURES"):
        for size in ((390, 844), (1280, 720)):
            page.resize(*size)
            page.picture(f"{folder}/rights-{view}-{size[0]}.png")


def test_a_member_invites_a_guest_to_a_channel_and_sees_only_what_is_allowed(ada):
    rules = {"invite_right": "members", "public_channel_right": "admins", "delete_window_seconds": 0}
    ok(ada.put(SETTINGS, {**rules, "retention_days_min": 400}))
    ben = login(ada.node, "ben")
    room = ben.channel("harbor-project", "private")["id"]
    ben.say(room, "on the record")
    with Browser(ada.node.http) as page:
        page.sign_in("ben")
        page.find(".workspace").click()
        page.click("Invite people", MENU)
        page.find("dialog [name=role] option", "Guest").click()
        assert [option.text for option in page.all("dialog [name=role] option")] == ["Guest", "Member"]
        page.find("#invite-channels").send_keys("#harbor-p\n")
        page.fill("account_days", "30")
        page.find("#invite-channels").send_keys("nowhere")
        page.click("Create invite")
        page.sees("You are not in a channel named “nowhere”.")
        page.find("#invite-channels").send_keys("\b" * len("nowhere"))
        inspect(page, "invite")
        page.click("Create invite")
        page.click("Done")
        [invite] = ok(ben.get(INVITES))["items"]
        assert (invite["role"], invite["channel_ids"], invite["account_days"]) == ("guest", [room], 30)

        page.find(".workspace").click()
        page.click("Invite people", MENU)
        page.click("Your invites")
        page.sees("Guest for 30 days", ".own-invites")
        page.sees("#harbor-project", ".own-invites")
        inspect(page, "own-invites")
        page.click("Revoke…")
        page.click("Revoke", "dialog:last-of-type .primary")
        page.sees("No open invites")

        page.go("#/browse")
        page.driver.refresh()
        page.click("New channel", "header button")
        page.sees("you can create only private channels")
        inspect(page, "new-channel")
        page.fill("name", "side-project\n")
        page.sees("side-project", ".channel h1")
        assert ok(ben.get(f"/v1/channels/{page.driver.current_url.rsplit('/', 1)[1]}"))["type"] == "private"

        page.go(f"#/c/{room}")
        page.point_at(".message", "on the record")
        page.find(".message .tools > button:last-child").click()
        page.find(MENU, "Copy link")
        assert not [item for item in page.all(MENU) if "Delete" in item.text]


def test_after_the_limit_an_administrator_can_delete_only_the_messages_of_others(ada):
    ok(ada.put(SETTINGS, {"delete_window_seconds": 0}))
    room, ben = ada.channel("minutes")["id"], login(ada.node, "ben")
    ok(ben.post(f"/v1/channels/{room}/join"))
    ada.say(room, "my own words")
    ben.say(room, "somebody else’s words")
    with Browser(ada.node.http) as page:
        page.sign_in("ada")
        page.go(f"#/c/{room}")
        for text, is_offered in (("my own words", False), ("somebody else’s words", True)):
            page.point_at(".message", text)
            page.find(".message .tools > button:last-child").click()
            page.find(MENU, "Copy link")
            assert any("Delete" in item.text for item in page.all(MENU)) == is_offered
            page.driver.switch_to.active_element.send_keys(Keys.ESCAPE)


def test_an_administrator_sets_the_rules_and_a_guests_end(ada):
    ok(ada.put(SETTINGS, {"invite_right": "admins", "retention_days_min": 400}))
    invite = ok(ada.post(INVITES, {"role": "guest", "account_days": 30}))["invite"]
    visitor = {"username": "visitor", "password": PASSWORD, "invite": invite}
    ok(cleartext.post(ada.node.http + "/auth/register", json=visitor, timeout=30))

    def end():
        return ok(ada.get("/v1/admin/users", params={"query": "visitor"}))["items"][0]["expires_at"]

    with Browser(ada.node.http) as page:
        page.sign_in("ada")
        page.go("#/admin/settings")
        page.find("[name=invite_right] option", "Moderators and administrators").click()
        inspect(page, "settings")
        page.retype("retention_days_min", "365\n")
        page.sees("the minimum has kept so far", "dialog")
        page.find("dialog .primary").click()
        page.until(lambda: not page.all("dialog"), "the question has gone")
        page.fill("retention_days_max", "100\n")
        page.sees("older than 100 days", "dialog")
        page.find("dialog .primary").click()
        page.find("[name=retention_days_max][aria-invalid]")
        inspect(page, "bounds")
        page.retype("retention_days_min", "300\n")
        page.sees("the minimum has kept so far", "dialog")
        page.click("Cancel", "dialog button")
        page.until(lambda: page.find("[name=retention_days_min]").get_property("value") == "365")
        page.until(lambda: ok(ada.get(SETTINGS))["invite_right"] == "moderators")
        assert ok(ada.get(SETTINGS))["retention_days_min"] == 365

        page.go("#/admin/people?role=guest")
        page.find(".guest-end")
        inspect(page, "people")
        day = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 90 * 86_400))
        for wanted in (day, ""):
            page.find("[aria-label='Actions for @visitor']").click()
            page.click("Set end date…", MENU)
            page.execute_script("arguments[0].value = arguments[1]", page.find("dialog [name=at]"), wanted)
            inspect(page, "end")
            before = end()
            page.click("Save")
            page.until(lambda before=before: end() != before and not page.all("dialog"))
        assert end() is None

        room = ada.channel("records")["id"]
        ok(ada.patch(f"/v1/channels/{room}", {"retention_days": 500}))
        page.go("#/admin/audit")
        for sentence in ("removed the end date of", "to end on", "Guest for 30 days", "Workspace default → 500 days"):
            page.sees(sentence)
        inspect(page, "audit")


@pytest.mark.long
def test_a_guest_is_told_when_the_account_ends(ada):
    invite = ok(ada.post(INVITES, {"role": "guest", "account_days": 30}))["invite"]
    with Browser(ada.node.http) as page:
        page.go(f"#/join/{invite}")
        page.sees("It ends 30 days after you create it.")
        inspect(page, "guest-sign-up")
        page.fill("username", "contractor")
        page.fill("password", "a long enough password\n")
        page.find(".frame")
        page.go("#/settings/profile")
        page.sees("Your access ends: ")
        inspect(page, "guest-profile")

"""The workspace's settings are saved one at a time, also on a bad link and beside another administrator."""

import pytest
from roostkit.browser import Browser
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.rights import ok
from selenium.webdriver.common.keys import Keys

pytestmark = pytest.mark.usefixtures("chromium")

SETTINGS = "/v1/admin/settings"
# The next save waits for `window.release`, which can make it fail.
HOLD_SAVE = """
const ask = window.fetch
window.fetch = async (url, options) => {
  if (options?.method !== "PUT" || !url.endsWith("/admin/settings")) return ask(url, options)
  window.fetch = ask
  const fails = await new Promise((resolve) => (window.release = resolve))
  return fails ? Response.json({ code: "forbidden", detail: "No." }, { status: 403 }) : ask(url, options)
}
"""


@pytest.fixture(scope="module")
def workspace():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        admin = register(node, "ada")
        rooms = [admin.channel(name)["id"] for name in ("deck", "galley")]
        with Browser(node.http + "/#/admin/settings") as page:
            page.sign_in(admin.name)
            yield page, admin, rooms


def value(page, name):
    return page.find(f"[name={name}]").get_property("value")


def choose(page, name, option):
    page.find(f"[name={name}] [value={option}]").click()


@pytest.mark.long
def test_a_setting_is_saved_at_once_and_a_grave_one_after_a_question(workspace):
    page, admin, _ = workspace
    choose(page, "mention_right", "owners")
    page.until(lambda: ok(admin.get(SETTINGS))["mention_right"] == "owners")
    choose(page, "content_policy", "redact")
    page.sees("Messages of deactivated people", "dialog")
    page.click("Cancel", "dialog button")
    page.until(lambda: value(page, "content_policy") == "keep")
    assert ok(admin.get(SETTINGS))["content_policy"] == "keep"


@pytest.mark.long
def test_a_slow_save_says_so_and_a_failed_one_goes_back(workspace):
    page, admin, _ = workspace
    page.execute_script(HOLD_SAVE)
    choose(page, "invite_right", "moderators")
    page.sees("Saving…", "li:has([name=invite_right])")
    choose(page, "invite_right", "members")
    page.until(lambda: page.execute_script("window.release?.(false); return 'release' in window"))
    page.until(lambda: ok(admin.get(SETTINGS))["invite_right"] == "members" and not page.all(".saving"))

    page.execute_script("delete window.release;" + HOLD_SAVE)
    choose(page, "invite_right", "admins")
    page.until(lambda: page.execute_script("window.release?.(true); return 'release' in window"))
    page.find("li:has([name=invite_right]) .field-error")
    assert value(page, "invite_right") == "members"

    page.fill("retention_days_max", "3O\n")
    page.sees("from 1 to 36500", "li:has([name=retention_days_max]) .field-error")


@pytest.mark.long
def test_two_administrators_do_not_undo_each_other(workspace):
    page, admin, (deck, galley) = workspace
    page.fill("retention_days", "30\n")
    page.click("Delete", "dialog button")
    page.until(lambda: ok(admin.get(SETTINGS))["retention_days"] == 30)

    ok(admin.put(SETTINGS, {"default_channels": [deck]}))
    page.find(f"[value={galley}]").click()
    page.until(lambda: ok(admin.get(SETTINGS))["default_channels"] == [deck, galley])
    page.find(f"[value={deck}]:checked")

    ok(admin.put(SETTINGS, {"retention_days": 365}))
    page.retype("retention_days", "60\n")
    page.sees("older than 60 days", "dialog")
    page.click("Cancel", "dialog button")
    page.until(lambda: value(page, "retention_days") == "365")


@pytest.mark.long
def test_keys_pass_over_options_and_do_not_answer_a_question(workspace):
    page, admin, _ = workspace
    page.find("[name=second_factor]").send_keys(Keys.ARROW_DOWN, Keys.ARROW_DOWN, Keys.ENTER)
    page.sees("Everybody", "dialog .setting-change")
    page.type(Keys.ENTER)
    page.click("Cancel", "dialog button")
    page.until(lambda: value(page, "second_factor") == "optional" and not page.all("dialog"))
    assert ok(admin.get(SETTINGS))["second_factor"] == "optional"


@pytest.mark.long
def test_a_change_during_a_question_is_not_undone(workspace):
    page, admin, _ = workspace
    old, new = "https://old.example", "https://new.example"
    ok(admin.put(SETTINGS, {"allowed_origins": [old]}))
    page.driver.refresh()
    page.find("[name=allowed_origins]").send_keys("\n" + new, Keys.SHIFT + Keys.TAB)
    page.sees(f"{old}, {new}", "dialog")
    ok(admin.put(SETTINGS, {"allowed_origins": []}))
    page.click("Save", "dialog button")
    page.sees("–", "dialog .setting-change")
    page.click("Save", "dialog button")
    page.until(lambda: ok(admin.get(SETTINGS))["allowed_origins"] == [new])

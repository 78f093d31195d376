"""Emoji in the web client: standard ones by name and in the picker, and custom ones from upload to removal."""
import pytest
from roostkit import cleartext
from roostkit.bringing import drop, png
from roostkit.browser import Browser
from roostkit.rest import register, unique
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.select import Select

pytestmark = pytest.mark.usefixtures("chromium")

WIDTHS = "return [...document.querySelectorAll(arguments[0] + ' .custom-emoji img')].map((image) => image.naturalWidth)"
TABLE_REQUESTS = "return performance.getEntriesByType('resource').filter(({ name }) => name.includes('emoji-table')).length"


def shows(page, selector, widths=(128,)):
    page.until(lambda: page.driver.execute_script(WIDTHS, selector) == list(widths), f"{selector} shows {widths}")


@pytest.mark.long
def test_an_emoji_is_added_written_and_reacted_with(cluster):
    ada, ben = register(cluster.nodes[0], unique("ada")), register(cluster.nodes[1], unique("ben"))
    channel = ada.channel(unique("harbour"))["id"]
    ben.post(f"/v1/channels/{channel}/join")
    name = unique("parrot")
    with Browser(f"{cluster.nodes[0].http}/#/c/{channel}") as page, \
            Browser(f"{cluster.nodes[1].http}/#/c/{channel}") as other:
        other.sign_in(ben.name)
        other.find(".channel .composer textarea")
        page.sign_in(ada.name)
        page.click("Emoji")
        page.click("Add your own…")
        drop(page, ".new-emoji", ("notes.txt", "text/plain", b"x"))
        page.sees("This image cannot be displayed.", ".notice")
        drop(page, ".new-emoji", ("Party Parrot.png", "image/png", png(300, 200)))
        page.until(lambda: page.find("[name=emoji_name]").get_attribute("value") == "party-parrot")
        page.fill("emoji_name", "tada")
        page.click("Add")
        page.sees("The name belongs to the standard emoji 🎉", ".field-error")
        page.fill("emoji_name", name)
        page.click("Add")
        page.sees(f":{name}:", ".custom-emoji-list li")

        # The other page has read its list before there was this emoji, and no message has it yet.
        typed = other.find(".channel .composer textarea")
        typed.send_keys(f":{name}")

        def is_offered():
            typed.send_keys(Keys.BACKSPACE, name[-1])
            return other.driver.execute_script(WIDTHS, ".completion") == [128]
        other.until(is_offered, "the new emoji is offered")
        typed.send_keys(Keys.BACKSPACE * (len(name) + 1))

        page.go(f"#/c/{channel}")
        field = page.find(".channel .composer textarea")
        field.send_keys(f"Look: :{name}")
        page.sees(name, ".completion li")
        shows(page, ".completion")
        field.send_keys(Keys.ENTER)
        assert field.get_attribute("value") == f"Look: :{name}: "
        field.send_keys(Keys.ENTER)
        for each in (page, other):
            shows(each, ".channel .message .text")
            assert each.find(".channel .message .text").get_property("textContent") == f"Look: :{name}:"

        other.point_at(".channel .message", "Look")
        other.click("React (R)")
        other.find(".emoji-picker input").send_keys(name)
        other.click(name.replace("_", " "), ".emoji-grid button")
        shows(page, ".channel .reaction")
        (reaction,) = ada.history(channel)[-1]["reactions"]
        assert (reaction["emoji"], reaction["user_ids"]) == (name, [ben.id])

        hook = ada.post("/v1/webhooks/incoming", {"channel_id": channel, "name": "builds"}).json()["url"]
        assert cleartext.post(hook, json={"text": "done", "username": "Jenkins", "icon_emoji": f":{name}:"}).text == "ok"
        shows(other, ".channel .message .avatar")

        page.go("#/emoji")
        page.click(f"Remove :{name}:")
        page.click("Remove", "dialog button")
        page.until(lambda: f":{name}:" not in page.find(".custom-emoji-list").text, "it is gone")
        page.go(f"#/c/{channel}")
        page.sees(f"Look: :{name}:", ".channel .message .text")
        shows(page, ".channel", [])
        assert name not in [each["name"] for each in ben.get("/v1/emoji", params={"limit": 200}).json()["items"]]
        assert [each for each in page.complaints() if "/v1/" not in each] == []


def test_standard_emoji_are_shown_by_name_and_picked_in_a_skin_tone(cluster):
    ada = register(cluster.nodes[0], unique("ada"))
    channel = ada.channel(unique("harbour"))["id"]
    ada.say(channel, "Characters need no table 🎉")
    with Browser(f"{cluster.nodes[0].http}/#/c/{channel}") as page:
        page.sign_in(ada.name)
        page.sees("Characters need no table 🎉", ".channel .message .text")
        assert page.execute_script(TABLE_REQUESTS) == 0

        hook = ada.post("/v1/webhooks/incoming", {"channel_id": channel, "name": "builds"}).json()["url"]
        text = ":thinking_face: :heavy_check_mark: :rotating_light: :+1::skin-tone-3: :no_such_name:"
        assert cleartext.post(hook, json={"text": text, "icon_emoji": ":otter:"}).text == "ok"
        page.sees("🤔 ✔️ 🚨 👍🏼 :no_such_name:", ".channel .message .text")
        page.sees("🦦", ".channel .message .avatar")

        page.point_at(".channel .message", "Characters")
        page.click("React (R)")
        for query, first in [("+1", "👍"), ("thumbs up", "👍"), ("fingers crossed", "🤞"), ("luck hand", "🤞")]:
            page.find(".emoji-picker input").send_keys(Keys.CONTROL, "a", Keys.NULL, query)
            page.until(lambda first=first: page.find(".emoji-grid button").text == first, f"{query} finds {first}")
        Select(page.find(".emoji-picker select")).select_by_value("5")
        page.click("crossed fingers", ".emoji-grid button")
        page.sees("🤞🏾", ".channel .reaction")

        field = page.find(".channel .composer textarea")
        field.send_keys(":thumbsu")
        page.sees("thumbsup", ".completion li")
        field.send_keys(Keys.ENTER)
        assert field.get_attribute("value") == "👍🏾 "
        page.click("Emoji")
        page.find(".emoji-picker input").send_keys("rocket", Keys.ENTER)
        page.until(lambda: "🚀" in field.get_attribute("value"))
        assert field.get_attribute("value") == "👍🏾 🚀"
        assert [each for each in page.complaints() if "/v1/" not in each] == []

"""The web client drops nothing silently: mentions of non-members, unsaved settings, drafts, emoji and strikethrough."""
import pytest
from roostkit.browser import Browser
from roostkit.channel_panel import open_panel
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register
from selenium.webdriver.common.keys import Keys

pytestmark = pytest.mark.usefixtures("chromium")


@pytest.fixture(scope="module")
def node():
    with Cluster(1) as cluster:
        yield cluster.start().nodes[0]


@pytest.fixture(scope="module")
def ada(node):
    return register(node, "ada")


@pytest.fixture(scope="module")
def page(node, ada):
    with Browser(node.http) as browser:
        browser.sign_in("ada")
        yield browser


@pytest.fixture
def room(page, ada):
    page.resize(1440, 900)
    channel = ada.channel(kind="private")
    page.sees(channel["name"], ".sidebar a")
    page.go(f"#/c/{channel['id']}")
    page.sees(channel["name"], ".channel h1")
    return channel["id"]


def add_and_read(page, person):
    """Accepts the offer. Returns the message that the person's inbox then points to."""
    page.sees(f"so not notified: {person.name}", ".notice.offer")
    page.click("Add and notify")
    page.sees(f"Added and notified with a new message: {person.name}", ".notice")

    def mentions():
        return [each for each in person.get("/v1/notifications").json()["items"] if each["type"] == "mention"]
    until(mentions)
    [entry] = mentions()
    return person.get(f"/v1/messages/{entry['message_id']}").json()


def test_people_who_are_added_after_a_mention_learn_of_the_message(page, node, ada, room):
    ben, cleo, dora = (register(node, name) for name in ("ben", "cleo", "dora"))
    page.write("@ben can you decide?")
    [first] = ada.history(room)
    assert f"<#{first['id']}>" in add_and_read(page, ben)["text"]

    page.write("Second")
    page.type(Keys.ARROW_UP)
    page.find(".editor textarea").send_keys(" for @cleo too", Keys.ENTER)
    pointer = add_and_read(page, cleo)
    edited = next(each for each in ada.history(room) if each["text"].startswith("Second"))
    assert f"<#{edited['id']}>" in pointer["text"]

    page.go(f"#/c/{room}/t/{first['seq']}")
    page.write("@dora and you?", ".thread")
    assert add_and_read(page, dora)["thread_id"] == first["id"]


@pytest.mark.long
def test_group_members_outside_the_channel_are_named(page, node, ada, room):
    emil = register(node, "emil")
    assert ada.post("/v1/groups", {"handle": "design", "user_ids": [ada.id, emil.id]}).is_success
    page.write("@design are you there?")
    assert add_and_read(page, emil)["text"].startswith("@emil I added")


@pytest.mark.long
def test_the_sender_is_told_about_people_who_cannot_be_added(page, node, ada, room):
    gus, hana = register(node, "gus"), register(node, "hana")
    page.write("@hana hello")
    page.sees("hana", ".notice.offer")
    assert ada.post(f"/v1/channels/{room}/archive").is_success
    page.click("Add and notify")
    page.sees("Not added and not notified: hana", ".notice.refusal")
    page.go(f"#/c/{ada.post('/v1/dms', {'user_ids': [gus.id]}).json()['id']}")
    page.sees("gus", ".channel h1")
    page.write(f"Ask @{hana.name} first")
    page.sees("Not in this conversation, so not notified: hana", ".notice")


@pytest.mark.long
def test_leaving_the_settings_saves_keywords_or_says_why_not(page, ada, room):
    for typed, notice in [("outage, invoice", "Saved"), ("?!", "was not saved")]:
        page.go("#/settings")
        page.fill("keywords", typed)
        page.driver.back()
        page.sees(notice, ".notice")
        page.find(".channel .composer")
        assert sorted(ada.get("/v1/users/me/settings").json()["notifications"]["keywords"]) == ["invoice", "outage"]


@pytest.mark.long
def test_a_draft_can_be_copied_after_archiving(page, ada, room):
    page.find(".composer textarea").send_keys("Half a thought")
    ada.post(f"/v1/channels/{room}/archive")
    assert page.find(".kept-draft textarea").get_property("value") == "Half a thought"
    page.click("Copy draft")
    page.sees("Draft copied", ".notice")


@pytest.mark.long
def test_a_status_shows_emoji_and_leaves_room_for_the_name(page, ada, room):
    ada.patch("/v1/users/me", {"display_name": "Ada Lovelace", "status_text": ":palm_tree: On holiday until 10:30:00"})
    page.sees("🌴", ".self small")
    name = page.find(".self .title", "Ada Lovelace")
    assert name.get_property("scrollWidth") <= name.get_property("clientWidth")
    page.go("#/directory")
    page.sees("🌴 On holiday until 10:30:00", ".people-directory")


@pytest.mark.long
def test_a_preview_keeps_strikethrough(page, ada, room):
    first = ada.say(room, "Meet on ~~**Monday** morning~~ Tuesday")
    ada.say(room, f"<#{first['id']}>")
    assert page.find(".message-preview s").text == "Monday morning"


@pytest.mark.long
def test_a_phone_has_a_back_button_and_room_for_the_members_scrollbar(page, room):
    page.resize(390, 844)
    assert page.find(".channel .back").get_attribute("aria-label") == "Back"
    open_panel(page, "members")
    page.sees("Owner", ".members .quiet")
    assert page.execute_script("""
        const right = (selector) => document.querySelector(selector).getBoundingClientRect().right
        return right(".panel-body") - right(".members li > .quiet")""") >= 8
    page.type(Keys.ESCAPE)

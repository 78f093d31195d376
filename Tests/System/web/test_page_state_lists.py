"""Open lists follow removals, deletions and edits, and outlast an outage."""
import pytest
from roostkit.browser import OTHER_NAME, Browser
from roostkit.inbox import joined, notifications, reply
from roostkit.nodes import Cluster
from roostkit.rest import register
from selenium.webdriver import ActionChains, Keys

pytestmark = [pytest.mark.usefixtures("chromium"), pytest.mark.long]

ROWS = ".results > li"


def shows_rows(page, count):
    page.until(lambda: len(page.all(ROWS)) == count, f"there are {count} rows")


def private_room(owner, person):
    room = owner.channel(kind="private")["id"]
    assert owner.put(f"/v1/channels/{room}/members/{person.id}", {}).status_code < 300
    return room


def test_leaving_a_channel_drops_its_threads_and_keeps_its_draft(quiet_scene):
    page, ada, ben, room = quiet_scene
    left, private = joined(ben, ada), private_room(ben, ada)
    name = ada.get(f"/v1/channels/{left}").json()["name"]
    for place in (room, left, private):
        root = ada.say(place, "A question")
        reply(ben, root, "An answer")
    page.go("#/threads")
    page.until(lambda: len(page.all(f"{ROWS}.unread")) == 3)
    ada.post(f"/v1/channels/{left}/leave")
    ben.delete(f"/v1/channels/{private}/members/{ada.id}")
    shows_rows(page, 1)
    page.sees("1", ".sidebar a[href='#/threads'] .badge")
    page.go("#/inbox")
    page.sees(name, ROWS)
    shows_rows(page, 2)

    private = private_room(ben, ada)
    page.go(f"#/c/{private}/t/{ben.say(private, 'A secret')['seq']}")
    page.find(".thread .composer textarea").send_keys("Half a reply")
    ben.delete(f"/v1/channels/{private}/members/{ada.id}")
    page.sees("Copy draft", "main.nothing")
    assert page.find(".kept-draft textarea").get_attribute("value") == "Half a reply"
    assert [each for each in page.complaints() if "404" not in each] == []


def test_the_inbox_follows_deletions_and_edits(quiet_scene):
    page, ada, ben, room = quiet_scene
    direct = ben.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"]
    ben.say(direct, "The first")
    second, mention = ben.say(direct, "The second"), ben.say(room, f"@{ada.name} look")
    page.go("#/inbox")
    page.sees("The second", ROWS)
    page.sees("look", ROWS)
    before = len(page.all(ROWS))
    ben.delete(f"/v1/messages/{second['id']}")
    page.sees("The first", ROWS)
    shows_rows(page, before)
    ben.patch(f"/v1/messages/{mention['id']}", {"text": "Never mind"})
    shows_rows(page, before - 1)
    page.until(lambda: notifications(ada, ada.node)["unread"] == 1)


def test_an_outage_without_a_worker():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ben, ada = register(node), register(node)
        room = joined(ben, ada)
        root = ada.say(room, "The tide is high")
        reply(ben, root, "So it is")
        ada.put(f"/v1/saved/{root['id']}")
        lists = {"inbox": "So it is", "threads": "The tide", "saved": "The tide"}
        with Browser(f"{node.http.replace('127.0.0.1', OTHER_NAME)}/#/c/{room}") as page:
            page.sign_in(ada.name)
            page.sees("The tide is high", ".channel .message")
            page.wait_for_outage_modules("/unreads-page.js")
            for place, text in lists.items():
                page.go(f"#/{place}")
                page.sees(text, f".{place} > li")
            page.go(f"#/c/{room}")
            page.find(".channel textarea")
            node.kill()
            page.find(".perch:not([data-state=live])")

            ActionChains(page.driver).key_down(Keys.CONTROL).send_keys("k").key_up(Keys.CONTROL).perform()
            page.find("dialog[open] input")
            page.type(Keys.ESCAPE)
            page.until(lambda: not page.all("dialog[open]"))
            page.go("#/search?q=tide")
            page.sees("The tide is high", ".search-results")
            for place, text in lists.items():
                page.go(f"#/{place}")
                page.sees(text, f".{place} > li")
                page.sees("may be out of date", "main")
            page.go("#/settings")
            page.sees("could not be loaded", "main")
            node.start()
            node.wait_ready(60)
            page.find("main[aria-label=Settings]")

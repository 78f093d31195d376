"""A browser that knew the workspace before it was restored to an earlier point."""
import shutil

import pytest
from roostkit.archives import Archive, take_point
from roostkit.browser import Browser
from roostkit.load import until
from roostkit.rest import login, register
from roostkit.rights import ok
from selenium.webdriver.common.keys import Keys

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]

CACHED = """
const [user, part, done] = arguments
indexedDB.open(`roost.${user}`).onsuccess = ({ target: { result: database } }) => {
  database.transaction(part).objectStore(part).getAll().onsuccess = ({ target }) => {
    database.close()
    done(JSON.stringify(target.result))
  }
}
"""


def stored(page, person, part):
    return page.driver.execute_async_script(CACHED, person.id, part)


def drafts(person):
    return [draft["text"] for draft in ok(person.get("/v1/users/me/drafts"))["items"]]


@pytest.mark.parametrize("keeps_cache", [False, True], ids=["open", "cached"])
def test_the_client_drops_lost_messages_and_keeps_drafts_and_the_outbox(tmp_path, keeps_cache):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        room, other = ada.channel()["id"], ada.channel()["id"]
        ada.say(room, "from before")
        point = take_point(ada)
        with Browser(f"{node.http}/#/c/{other}") as page:
            page.sign_in("ada")
            page.find(".composer textarea").send_keys("half a thought")
            page.go(f"#/c/{room}")
            until(lambda: drafts(ada) == ["half a thought"], what="the draft on the server")
            ada.say(room, "lost in the restore")
            page.sees("lost in the restore", ".channel")
            page.until(lambda: "lost in the restore" in stored(page, ada, "log"))
            node.kill()
            page.find(".composer textarea").send_keys("written meanwhile", Keys.ENTER)
            page.find(".letter", "written meanwhile")
            page.until(lambda: "written" not in stored(page, ada, "drafts"))
            if keeps_cache:
                # Without a session, the client shows the sign-in page and does not touch its cache.
                page.execute_script("localStorage.removeItem('roost.session'); location = 'about:blank'")

            shutil.rmtree(node.data)
            archive.restore(node, "--at", point)
            ada = login(node.start().wait_ready(), "ada")
            for number in range(3):
                ada.say(room, f"new {number}")
            if keeps_cache:
                page.driver.get(f"{node.http}/#/c/{room}")
            else:
                page.sees("Your session has ended")
            page.sign_in("ada")
            page.sees("restored from a backup", ".notices")

            expected = ["from before", "new 0", "new 1", "new 2", "written meanwhile"]
            until(lambda: [message["text"] for message in ada.history(room)] == expected, what="the pending message")
            until(lambda: drafts(ada) == ["half a thought"], what="the draft on the restored server")
            page.until(lambda: all(text in page.find(".channel").text for text in expected))
            assert "lost in the restore" not in page.find(".channel").text
            page.until(lambda: "new 0" in stored(page, ada, "log"))
            assert "lost in the restore" not in stored(page, ada, "log")
            page.go(f"#/c/{other}")
            page.until(lambda: page.find(".composer textarea").get_property("value") == "half a thought")

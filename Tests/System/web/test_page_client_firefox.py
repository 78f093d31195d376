"""The page in Firefox: from the door to a message that somebody else reads, and files in both directions."""
import pytest
from roostkit.bringing import drop, paste, png
from roostkit.firefox import Firefox
from roostkit.load import until
from roostkit.rest import PASSWORD, register, unique

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("firefox")]

KEPT = """new Promise((done) => {
  const request = indexedDB.open("roost.%s")
  request.onsuccess = () => {
    const get = request.result.transaction("log").objectStore("log").get("%s")
    get.onsuccess = () => (request.result.close(), done(JSON.stringify(get.result ?? "").includes("So it is")))
  }
})"""


def sign_in(page, node, person, channel):
    page.open(f"{node.http}/#/c/{channel}")
    page.write("[name=username]", person.name)
    page.write("[name=password]", PASSWORD + "\n")
    page.until("Boolean(document.querySelector('.channel .composer textarea'))")


def test_firefox_talks(cluster):
    ada, ben = register(cluster.nodes[0], unique("ada")), register(cluster.nodes[1], unique("ben"))
    channel = ada.channel(unique("harbour"))["id"]
    ben.post(f"/v1/channels/{channel}/join")
    ben.say(channel, "The tide is high")
    with Firefox() as page:
        sign_in(page, cluster.nodes[0], ada, channel)
        page.until("document.querySelector('.channel .message')?.innerText.includes('The tide is high')")
        page.write(".channel .composer textarea", "So it is\n")
        page.until("document.querySelectorAll('.channel .message:not(.letter)').length === 2")
        assert [message["text"] for message in ben.history(channel)] == ["The tide is high", "So it is"]

        # A second visit begins with what is held, and the last message is in sight.
        page.until(KEPT % (ada.id, channel))
        page.open("about:blank")
        page.open(f"{cluster.nodes[0].http}/#/c/{channel}")
        ben.say(channel, "Until six")
        page.until("[...document.querySelectorAll('.channel .message')].at(-1)?.innerText.includes('Until six')")
        page.until("[...document.querySelectorAll('.channel .message')].at(-1).getBoundingClientRect().bottom < innerHeight")
        assert page.errors == []


def test_firefox_brings_and_takes_files(cluster, tmp_path):
    ada, ben = register(cluster.nodes[0], unique("ada")), register(cluster.nodes[1], unique("ben"))
    channel = ada.channel(unique("harbour"))["id"]
    ben.post(f"/v1/channels/{channel}/join")
    (tmp_path / "plan.txt").write_text("North by east")
    with Firefox() as page:
        sign_in(page, cluster.nodes[0], ada, channel)
        paste(page, ("image.png", "image/png", png(640, 480)))
        drop(page, ".channel", ("tide.txt", "text/plain", b"High at nine"))
        page.choose(".channel .composer input[type=file]", tmp_path / "plan.txt")
        page.until("document.querySelectorAll('.tile').length === 3 && !document.querySelector('.tile progress')")
        page.write(".channel .composer textarea", "All of it\n")
        page.until("document.querySelector('.channel .picture img')?.naturalWidth > 0")
        (message,) = ben.history(channel)
        assert [file["name"] for file in message["files"]][1:] == ["tide.txt", "plan.txt"]

        page.until("document.querySelectorAll('.channel .file[href]').length === 2")
        page.run("document.querySelector('.channel .file[href] .icon').dispatchEvent(new MouseEvent('click', { bubbles: true, cancelable: true }))")
        assert until(lambda: "".join(path.read_text() for path in page.downloads.glob("tide.txt"))) == "High at nine"
        assert page.errors == []

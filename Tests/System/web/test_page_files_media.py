"""Photos, videos and PDFs in the web client."""
import pytest
from roostkit.browser import Browser
from roostkit.channel_panel import open_panel
from roostkit.media import encoded, held_upright, portrait, quarters, video
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.sandbox import upload
from roostkit.scanner import Scanner
from selenium.webdriver.common.keys import Keys

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]


@pytest.fixture(scope="module")
def session():
    with Cluster(1) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        with Browser(cluster.nodes[0].http) as page:
            page.sign_in(ada.name)
            page.find(".sidebar")
            yield page, ada


def show(session, name, content):
    """Opens a new channel with this file."""
    page, ada = session
    channel = ada.channel()["id"]
    upload(ada, channel, name, content)
    page.go(f"#/c/{channel}")
    page.sees(name, ".channel .message")
    return page


def shows(page, selector, size):
    """Waits for an image or a video with this number of pixels."""
    script = """const media = document.querySelector(arguments[0])
      return [media?.naturalWidth ?? media?.videoWidth, media?.naturalHeight ?? media?.videoHeight]"""
    page.until(lambda: page.execute_script(script, selector) == list(size), f"{selector} has {size} pixels")


def room_of(page, selector):
    size = page.find(selector).size
    return size["width"], size["height"]


@pytest.mark.parametrize("form", ["HEIF", "AVIF", "WEBP"])
def test_a_portrait_is_upright_in_the_channel_and_in_the_viewer(session, form):
    page = show(session, f"portrait.{form}", portrait(form))
    shows(page, ".channel .picture img", (200, 300))
    page.find(".channel .picture").click()
    shows(page, ".viewer img", (200, 300))
    page.type(Keys.ESCAPE)
    page.until(lambda: not page.all("dialog"), "the viewer is closed")


def test_a_long_screenshot_shows_its_top(session):
    page = show(session, "page.png", encoded(quarters(400, 4000), "PNG"))
    shows(page, ".channel .picture.cropped img", (320, 3200))
    assert room_of(page, ".channel .picture") == (200, 300)
    page.find(".channel .picture").click()
    shows(page, ".viewer img", (400, 4000))
    assert room_of(page, ".viewer img") == (400, 4000)
    assert page.find(".viewer img").location["y"] >= 0
    page.type(Keys.ESCAPE)
    page.until(lambda: not page.all("dialog"), "the viewer is closed")


def test_a_quicktime_video_plays_upright(session):
    page = show(session, "IMG_1.MOV", held_upright(video("mov", "libx264")))
    shows(page, ".channel video", (96, 160))
    assert room_of(page, ".channel .player") == (200, 300)


def test_a_pdf_shows_its_first_page(session):
    page = show(session, "plan.pdf", encoded(quarters(600, 800), "PDF"))
    shows(page, ".channel .first-page img", (540, 720))


@pytest.mark.parametrize("control", [".first-page", ".file .icon:last-child"], ids=["open", "download"])
def test_a_file_that_was_too_large_to_scan_says_so(control):
    with Scanner(bytes_max=100) as scanner, Cluster(1, ["--clamd", scanner.address]) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        with Browser(ada.node.http) as page:
            page.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "deny"})
            page.sign_in(ada.name)
            page.find(".sidebar")
            show((page, ada), "plan.pdf", encoded(quarters(600, 800), "PDF"))
            page.find(".channel .file[href]")
            page.find(f".channel {control}").click()
            page.sees("too large for the virus scan")


@pytest.mark.parametrize(("name", "make"), [
    ("damaged.pdf", lambda: b"%PDF-1.4\nnothing"),
    ("damaged.heic", lambda: portrait("HEIF")[:-200]),
    pytest.param("old-codec.mov", lambda: video("mov", "mpeg4"), marks=pytest.mark.long),
])
def test_what_cannot_be_shown_can_be_downloaded(session, name, make):
    page = show(session, name, make())
    page.until(lambda: not page.all(".channel :is(.picture, .player)"), "the reserved space is gone")
    page.find(".channel a.file[href]", name)
    assert bool(page.all(".channel .unplayable")) == name.endswith(".mov")


def test_files_are_deleted_one_by_one(session):
    page, ada = session
    channel = ada.channel()["id"]
    files = []
    for name in "abcd":
        created = ada.post("/v1/files", {"name": f"{name}.txt", "size": 1, "channel_id": channel}).json()
        files.append(created["file"]["id"])
        ada.http.put(created["upload"]["url"], content=b"x").raise_for_status()
        ada.post(f"/v1/files/{files[-1]}/complete").raise_for_status()
    ada.post("/v1/messages", {"channel_id": channel, "text": "racks", "file_ids": files}).raise_for_status()
    page.go(f"#/c/{channel}")

    def remains(count):
        page.until(lambda: len(page.all(".channel .message .file")) == count, f"the message has {count} files")

    def choose(action):
        page.point_at(".channel .message", "racks")
        page.click("More", ".tools button")
        page.click(action, ".menu button")

    remains(4)
    choose("Delete files")
    page.click("Delete", "dialog button")
    page.sees("Select at least one file.", "dialog")
    page.click("b.txt", "dialog label")
    page.click("Delete", "dialog button")
    remains(3)

    open_panel(page, "files")
    page.click("Delete c.txt", "dialog button")
    page.click("Delete", "dialog button")
    page.until(lambda: len(page.all(".file-row")) == 2, "the list has 2 files")
    assert room_of(page, ".file-row")[0] > 0.8 * room_of(page, "dialog .part-files")[0]
    page.click("Close", "dialog button")
    remains(2)
    assert [ada.get(f"/v1/files/{file}").status_code for file in files] == [200, 404, 404, 200]

    choose("Delete message")
    page.sees("Delete this message and its 2 files?", "dialog")
    page.click("Cancel", "dialog button")


def test_a_heic_becomes_an_avatar(session, tmp_path):
    page, ada = session
    (tmp_path / "me.HEIC").write_bytes(portrait("HEIF"))
    page.go("#/settings/profile")
    page.find(".picture-row")
    page.all(".picture-row input")[0].send_keys(str(tmp_path / "me.HEIC"))
    page.find(".cutting canvas")
    page.click("Save")
    page.until(lambda: ada.get("/v1/users/me").json()["avatar_url"], "the avatar is set")

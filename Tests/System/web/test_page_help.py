"""Help shows the user guide, and Administration the administrator's manual, from the node."""

import re
from collections.abc import Iterator

import pytest
from roostkit.accessibility import violations
from roostkit.browser import Browser
from roostkit.manual import prose
from roostkit.nodes import ROOT, Cluster
from roostkit.rest import register
from roostkit.views import HAS_WORKER
from selenium.webdriver.common.keys import Keys

pytestmark = pytest.mark.usefixtures("chromium")

GUIDE = ROOT / "docs" / "guide"
IMAGES = "return [...document.querySelectorAll('.manual img')].map((image) => image.complete && image.naturalWidth > 0)"
REQUESTS = "return performance.getEntriesByType('resource').map(({ name }) => name)"
SCROLLED = "return document.querySelector('.manual').parentElement.scrollTop"
IS_IN_PLACE = """
const column = document.querySelector(".manual").parentElement, box = column.getBoundingClientRect()
const top = document.getElementById(`manual-${arguments[0]}`).getBoundingClientRect().top - box.top
const isAtEnd = column.scrollTop + column.clientHeight >= column.scrollHeight - 1
return top >= 0 && top < (isAtEnd ? box.height : 40)
"""
CACHED = """
const urlsIn = async (name) => (await (await caches.open(name)).keys()).map(({ url }) => url)
return caches.keys().then((names) => Promise.all(names.map(urlsIn))).then((urls) => urls.flat())
"""


@pytest.fixture(scope="module")
def address() -> Iterator[str]:
    """Of a node with the administrator ada and the guest tom."""
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada, tom = register(node, "ada"), register(node, "tom")
        ada.put(f"/v1/admin/users/{tom.id}/role", {"role": "guest"}).raise_for_status()
        yield node.http


@pytest.fixture(scope="module")
def guest(address: str) -> Iterator[Browser]:
    with Browser(f"{address}/#/inbox") as page:
        page.sign_in("tom")
        yield page


@pytest.fixture
def page(guest: Browser) -> Iterator[Browser]:
    guest.resize(1280, 720)
    guest.theme("light")
    guest.go("#/inbox")
    guest.until(lambda: not guest.all(".manual"))
    yield guest
    assert guest.complaints() == []


def title_of(name: str) -> str:
    return (GUIDE / name).read_text().splitlines()[0].removeprefix("# ")


def shows(page: Browser, title: str, section: str = "") -> None:
    page.sees(title, ".manual h2")
    page.until(lambda: all(page.execute_script(IMAGES)), "the images have loaded")
    if section:
        page.until(lambda: page.execute_script(IS_IN_PLACE, section), f"{section} is at the top")


def test_a_guest_opens_help_follows_a_link_and_returns(page: Browser, address: str) -> None:
    page.find(".self").click()
    page.click("Help", ".menu button")
    shows(page, "Get started")
    link = page.find(".manual a", "keep writing")
    page.execute_script("arguments[0].scrollIntoView({ block: 'center' })", link)
    left_at = page.execute_script(SCROLLED)
    link.click()
    shows(page, title_of("devices.md"), "work-offline")
    page.driver.back()
    shows(page, "Get started")
    page.until(lambda: page.execute_script(SCROLLED) == left_at > 0, "Back has returned to the link")
    assert [url for url in page.execute_script(REQUESTS) if not url.startswith(f"{address}/")] == []
    page.type(Keys.ESCAPE)
    page.until(lambda: page.driver.current_url.endswith("#/inbox"))


def test_the_guide_uses_its_images_and_they_are_small() -> None:
    used = {name for each in GUIDE.glob("*.md") for name in re.findall(r"!\[.+?\]\(images/(.+?)\)", prose(each))}
    images = list((GUIDE / "images").iterdir())
    assert used == {image.name for image in images}
    assert sum(image.stat().st_size for image in images) < 1_000_000


@pytest.mark.long
@pytest.mark.parametrize("name", sorted(each.name for each in GUIDE.glob("*.md")))
def test_every_link_and_image_works(page: Browser, name: str) -> None:
    text = prose(GUIDE / name)
    page.go("#/help")
    page.click(title_of(name), ".help-page nav a")
    shows(page, title_of(name))
    assert len(page.all(".manual img")) == text.count("![")
    links = re.findall(r"(?<![!`])\[[^\]]+\]\((\w*\.md)?(?:#([\w-]+))?\)", text)
    assert len(page.all(".manual a")) == len(links)  # A guest gets no link to the administrator's manual.
    for index, (file, section) in enumerate(links):
        page.all(".manual a")[index].click()
        shows(page, title_of(file or name), section)
        page.driver.back()
        shows(page, title_of(name))


@pytest.mark.long
@pytest.mark.parametrize(
    ("typed", "title"), [("help", "Get started"), ("guide", "Get started"), ("make a call", "Make a call")]
)
def test_ctrl_k_finds_the_guide(page: Browser, typed: str, title: str) -> None:
    page.find(".jump-to").click()
    page.find(".switcher input").send_keys(typed, Keys.ENTER)
    shows(page, title)


@pytest.mark.long
def test_a_dark_phone_reaches_each_page(page: Browser) -> None:
    page.resize(360, 740)
    page.theme("dark")
    page.go("#/")
    page.find(".workspace").click()
    page.click("Help", ".menu button")
    for each in sorted(GUIDE.glob("*.md")):
        page.click("Help", ".admin-switch")
        page.click(title_of(each.name), ".menu button")
        shows(page, title_of(each.name))
        assert page.execute_script(
            "const { scrollWidth, clientWidth } = arguments[0]; return scrollWidth <= clientWidth",
            page.find(".help-page .column"),
        )
    assert violations(page) == []


@pytest.mark.long
def test_the_worker_stores_no_page_or_image(page: Browser) -> None:
    page.until(lambda: page.execute_script(HAS_WORKER), "the client is installed")
    urls = page.execute_script(CACHED)
    assert any(url.endswith("/help-page.js") for url in urls)
    assert [url for url in urls if "/manual/" in url] == []


@pytest.mark.long
def test_help_offers_another_try_when_an_older_node_lacks_the_page(page: Browser) -> None:
    page.execute_script("""
        const real = fetch
        globalThis.fetch = async (url, options) => {
          if (!`${url}`.includes("/manual/")) return real(url, options)
          globalThis.fetch = real
          return new Response("", { status: 404 })
        }""")
    page.go("#/help")
    page.find(".manual li button").click()
    shows(page, "Get started")


@pytest.mark.long
def test_an_administrator_reads_the_manual(address: str) -> None:
    with Browser(f"{address}/#/help/calls") as page:
        page.sign_in("ada")
        page.click("set up a relay", ".manual a")
        shows(page, title_of("../admin/calls.md"))
        page.go("#/admin/manual?page=holds&section=what-stays")
        shows(page, title_of("../admin/holds.md"), "what-stays")
        page.go("#/admin/manual")
        shows(page, title_of("../admin/README.md"))
        for missing in ("nothing", "../../../v1/users/me"):
            page.go("#/help")
            shows(page, "Get started")
            page.go(f"#/admin/manual?page={missing}")
            page.find(".manual .empty-state")

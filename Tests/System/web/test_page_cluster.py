"""The web client while a node is drained or fails."""
import pytest
from roostkit.browser import OTHER_NAME, Browser
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register

pytestmark = pytest.mark.usefixtures("chromium")

ALL_FETCHED = """
const fetched = new Set(window.fetched)
return [...document.querySelectorAll("link[rel=later]")].every(({ href }) => fetched.has(href))
"""
# A young shard would be rebuilt from its log before the page could show the damage.
DAMAGE = """
const real = window.fetch
window.fetch = async (...request) => {
  const response = await real(...request)
  if (!response.url.endsWith("/v1/cluster")) return response
  const status = await response.json()
  status.shards[3].replicas[0].damage = "page 7 is damaged"
  return Response.json(status)
}
"""
REFUSE_HISTORY = """
const real = window.fetch
const problem = { code: "unavailable", title: "Unavailable", detail: "The stored data is damaged." }
window.fetch = async (url, options) =>
  String(url).includes("/v1/messages?") ? Response.json(problem, { status: 503 }) : real(url, options)
"""
REFUSAL = """
const page = document.querySelector(".page[data-refusal]")
return page && getComputedStyle(page, "::before").content
"""
RECORD = """
window.fetched = []
new PerformanceObserver((list) => fetched.push(...list.getEntries().map(({ name }) => name))).observe({ type: "resource" })
"""


def test_over_plain_http_every_view_outlives_the_node_that_served_the_client():
    with Cluster(3) as cluster:
        urls = [node.http.replace("127.0.0.1", OTHER_NAME) for node in cluster.nodes]
        for node, url in zip(cluster.nodes, urls, strict=True):
            node.options = [*node.options, "--public-url", url]
        first = cluster.start().nodes[0]
        admin = register(first)
        room = admin.channel()["id"]
        cluster.wait_replicated(admin.token)
        with Browser(urls[0]) as page:
            page.execute_script(RECORD)
            page.sign_in(admin.name)
            page.until(lambda: page.execute_script(ALL_FETCHED), "the browser has been idle")
            # Nodes are numbered in the order of their random ids.
            where = page.find(".perch[data-state=live]", "Connected").get_attribute("title")
            first.kill()
            page.find(f".perch[data-state=live]:not([title='{where}'])", "Connected")

            page.click("About this channel")
            page.sees("Pinned messages", ".menu")
            for place, part in {"inbox": "Inbox", f"search?in={room}": "Search", "settings": "Settings"}.items():
                page.go(f"#/{place}")
                page.find(f"main[aria-label={part}]")

            page.go("#/admin/cluster")
            for sentence in ("1 node is down.", "New messages have 2 copies.", "Another failure stops writing."):
                page.sees(sentence, ".summary")
            assert "Every message is on" not in page.find(".summary").text
            assert len(page.all(".sky .post:is(.suspect, .dead)")) == 1 and len(page.all(".sky .post.active")) == 2


@pytest.mark.long
def test_a_drain_shows_its_progress():
    with Cluster(4) as cluster:
        first, *_, last = cluster.start().nodes
        admin = register(first)
        cluster.wait_replicated(admin.token)
        with Browser(f"{first.http}/#/admin/cluster") as page:
            page.sign_in(admin.name)
            page.until(lambda: len(page.all(".nodes button")) == 4, "each node can be drained")
            page.until(lambda: page.find(".nodes li", last.peer).find_element("tag name", "button").click() or True)
            page.click("Drain", "dialog button")
            page.sees("left to move", ".nodes .gauge")


def test_an_administrator_checks_the_data_and_sees_damage():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        admin = register(node)
        with Browser(f"{node.http}/#/admin/cluster") as page:
            page.sign_in(admin.name)
            page.sees("Not all stored data has been checked yet.", ".integrity")
            page.click("Check now")
            page.sees("All shards were last checked on", ".integrity")
            page.execute_script(DAMAGE)
            page.sees("1 shard is damaged.", ".summary")
            page.sees("No copy is whole. Restore from a backup.", ".integrity .caution")


def test_history_that_the_server_refuses_says_why():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        admin = register(node)
        channel = admin.channel()["id"]
        for number in range(40):
            admin.say(channel, f"Message {number}")
        with Browser(f"{node.http}/#/admin/cluster") as page:
            page.sign_in(admin.name)
            page.sees("Check now")
            page.execute_script(REFUSE_HISTORY + f"location.hash = '#/c/{channel}'")
            shown = until(lambda: page.execute_script(REFUSAL), 20, "the reason")
            assert "Cannot load these messages. The stored data is damaged." in shown

"""The web client while a node is drained or fails."""
import pytest
from roostkit.accessibility import violations
from roostkit.browser import OTHER_NAME, Browser
from roostkit.channel_panel import open_panel
from roostkit.large_status import large_status, show_status
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register

pytestmark = pytest.mark.usefixtures("chromium")

OPTIONS = ("--registration", "open", "--shards", "16")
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
  delete status.healthy // As from release 0.9, which has no warning about damage.
  status.shards[3].replicas[0].damage = "page 7 is damaged"
  status.shards[1].replicas[0].index_behind = status.shards[2].replicas[0].index_behind = true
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


def press(page, name):
    page.until(lambda: page.find(".nodes li", name).find_element("tag name", "button").click() or True)


@pytest.mark.long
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
            where = page.find(".perch[data-state=live]").get_attribute("title")
            first.kill()
            page.find(f".perch[data-state=live]:not([title='{where}'])")

            open_panel(page, "pins")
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
            press(page, last.peer)
            page.click("Drain", "dialog button")
            page.sees("left to move", ".nodes .gauge")


@pytest.mark.long
def test_a_drain_warns_and_can_be_cancelled():
    with Cluster(3, OPTIONS) as cluster:
        first, _, last = cluster.start().nodes
        admin = register(first)
        cluster.wait_replicated(admin.token)
        with Browser(f"{first.http}/#/admin/cluster") as page:
            page.sign_in(admin.name)
            page.sees("The cluster survives the loss of one node", ".verdict")
            # A node that is stopped cannot finish its drain.
            press(page, last.peer)
            page.sees("Fewer than three nodes would remain.", "dialog .caution")
            last.terminate()
            page.click("Drain", "dialog button")
            page.click("Cancel drain")
            page.sees(f"{last.peer} stays in the cluster.", ".notice")
            last.start().wait_ready()
            page.until(lambda: len(page.all(".nodes li[data-state=active]")) == 3, "the node is active again")


@pytest.mark.long
def test_without_a_majority_the_page_loads_and_refuses_to_strand_shards():
    with Cluster(3, OPTIONS) as cluster:
        first, *lost = cluster.start().nodes
        admin = register(first)
        cluster.wait_replicated(admin.token)
        with Browser(f"{first.http}/#/admin/cluster") as page:
            page.sign_in(admin.name)
            page.sees("Healthy: 17", ".shard-key")
            for node in lost:
                node.kill()
            page.sees("17 of 17 shards have stopped", ".verdict")
            page.driver.refresh()
            for words in ("17 of 17 shards have stopped", "nobody can sign in", lost[0].peer, lost[1].peer):
                page.sees(words, ".verdict")
            page.click("Remove…")
            page.click("Remove", "dialog button")
            page.sees("These stopped shards need this node: 0, 1, 2,", "dialog .refusal")


@pytest.mark.long
def test_a_large_cluster_shows_its_state_at_a_glance():
    def is_in_view(selector):
        script = "return arguments[0].getBoundingClientRect().bottom <= innerHeight"
        return page.execute_script(script, page.all(selector)[-1])

    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        admin = register(node)
        real = cluster.report(admin.token)
        with Browser(node.http, size=(390, 844)) as page:
            page.sign_in(admin.name)
            show_status(page, large_status(real))
            page.go("#/admin/cluster")
            page.sees("The cluster survives the loss of a zone", ".verdict")
            assert [zone.text.split("\n") for zone in page.all(".zone")] == [
                ["eu-west-1a", "9 of 9 up"], ["eu-west-1b", "8 of 8 up"], ["eu-west-1c", "8 of 8 up"]]
            assert len(page.all(".shard-map .shard")) == 257 and is_in_view(".zone")

            status = large_status(real, down=(3, 7, 12))
            status["nodes"][5]["clock_offset_ms"] = 3_600_000
            status["warnings"] = [{"code": "clock", "message": "It is wrong."}, {"code": "new", "message": "News."}]
            stopped = [str(shard["id"]) for shard in status["shards"] if not shard["available"]]
            show_status(page, status)
            page.sees(f"{len(stopped)} of 257 shards have stopped", ".verdict")
            page.sees(", ".join(stopped), ".verdict")
            assert len(page.all(".shard-map [data-condition=stopped]")) == len(stopped) > 1
            assert page.find(".warnings").text.split("\n") == ["Warning", "It is wrong.", "Warning", "News."]
            page.click("eu-west-1c", ".zone h2")
            assert page.find(".zone[open] li").text.startswith("roost-5.")
            page.sees("Clock +1 hr", ".clock.wrong")
            assert violations(page) == []

            show_status(page, None)
            page.sees("This status is out of date. No majority.", ".cluster > .caution")
            show_status(page, large_status(real))
            page.sees("Healthy: 257", ".shard-key")
            assert "out of date" not in page.find(".cluster").text


@pytest.mark.long
def test_an_administrator_checks_the_data_and_sees_damage():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        admin = register(node)
        with Browser(f"{node.http}/#/admin/cluster") as page:
            page.sign_in(admin.name)
            page.sees("Not all stored data has been checked yet.", ".integrity")
            page.click("Check now")
            page.sees("All shards were last checked on", ".integrity")
            assert "search index" not in page.find(".integrity").text
            page.execute_script(DAMAGE)
            page.sees("1 shard is damaged.", ".summary")
            page.sees("The search indexes of 2 shards are catching up.", ".integrity")
            page.sees("page 7 is damaged", ".integrity .caution")
            assert "Restore" not in page.find(".integrity").text
            page.go("#/admin/overview")
            page.sees("1 shard is damaged.", ".findings [data-state=bad]")


@pytest.mark.long
def test_history_that_the_server_refuses_says_why():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        admin = register(node)
        channel = admin.channel()["id"]
        for number in range(40):
            admin.say(channel, f"Message {number}")
        with Browser(f"{node.http}/#/admin/cluster") as page:
            page.execute_script(REFUSE_HISTORY)  # Before it can fetch ahead.
            page.sign_in(admin.name)
            page.sees("Check now")
            page.go(f"#/c/{channel}")
            shown = until(lambda: page.execute_script(REFUSAL), 20, "the reason")
            assert "Cannot load these messages. The stored data is damaged." in shown

"""The web client while some shards have lost their majority."""
import contextlib
import itertools
from concurrent.futures import ThreadPoolExecutor

import pytest
from roostkit import cleartext
from roostkit.desk import Desk, reload
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register

pytestmark = [pytest.mark.usefixtures("chromium"), pytest.mark.heavy, pytest.mark.long]

IS_STORED = """
return new Promise(async (resolve) => {
  for (const { name } of await indexedDB.databases()) {
    const opening = indexedDB.open(name)
    const database = await new Promise((opened) => (opening.onsuccess = () => opened(opening.result)))
    if (!database.objectStoreNames.contains("log")) continue
    const request = database.transaction("log").objectStore("log").getAll()
    return request.onsuccess = () => resolve(JSON.stringify(request.result).includes(arguments[0]))
  }
  resolve(false)
})
"""

LINES_OF_STATE = """
document.querySelector(".sidebar .wire").style.setProperty("--count", arguments[0])
const range = document.createRange()
range.selectNodeContents(document.querySelector(".sidebar .perch .words"))
return range.getClientRects().length
"""


def weak_pair(cluster, report):
    """Two nodes without which the most shards stop, but not the directory, and the number of those shards."""
    def stopped(pair):
        gone = {node.ready_line().group(1) for node in pair}
        return {shard["id"] for shard in report["shards"] if len(gone & set(shard["ideal"])) == 2}
    pairs = [pair for pair in itertools.combinations(cluster.nodes, 2) if 0 not in stopped(pair)]
    pair = max(pairs, key=lambda each: len(stopped(each)))
    return pair, len(stopped(pair))


@contextlib.contextmanager
def without(pair, count, witness):
    for node in pair:
        node.kill()
    until(lambda: cleartext.get(witness.http + "/ready").json().get("shards", {}).get("unavailable") == count)
    yield
    for node in pair:
        node.start()
    for node in pair:
        node.wait_ready(60)


def test_the_page_says_what_is_unavailable_and_keeps_what_it_has(tmp_path):
    with Cluster(5, ("--registration", "open", "--rate-limits", "off", "--shards", "16")) as cluster:
        people = [register(cluster.start().nodes[0])] + [register(cluster.nodes[0]) for _ in range(7)]
        admin = people[0]
        rooms = [admin.channel(f"room-{number}")["id"] for number in range(20)]
        for room in rooms:
            said = admin.say(room, "lunch at noon")
            for person in people[1:]:
                person.post(f"/v1/channels/{room}/join")
                person.put(f"/v1/saved/{said['id']}")

        def placed():
            report = cluster.wait_replicated(admin.token)
            return all({r["node_id"] for r in s["replicas"] if r["role"] == "voter"} == set(s["ideal"])
                       for s in report["shards"]) and report
        pair, count = weak_pair(cluster, until(placed, 120, "the final placement"))
        node = next(each for each in cluster.nodes if each not in pair)

        with Desk("about:blank") as page:
            with without(pair, count, node):
                with ThreadPoolExecutor(7) as pool:
                    lists = list(pool.map(lambda each: each.on(node).get("/v1/users/me/channels"), people[1:]))
                person, stopped = next((each, listed.json()["unavailable_channel_ids"])
                                       for each, listed in zip(people[1:], lists, strict=True) if listed.is_success)
                # A new device has nothing of the channel.
                page.open(f"{node.http}/#/c/{stopped[0]}")
                page.sign_in(person.name)
                page.sees(f"{len(stopped)} of your channels", ".outage")
                page.sees(f"{len(stopped)} {'is' if len(stopped) == 1 else 'are'} not in the sidebar", ".outage")
                page.sees("This channel will open when it is back.", "main")
                page.go("#/search?q=lunch")
                page.sees(f"{len(rooms) - len(stopped)} results · Some channels are unavailable", ".result-count")
                page.sees(admin.name, ".results")
                page.picture(tmp_path / "search.png")
                for place in ("browse", "threads", "saved"):
                    page.go(f"#/{place}")
                    page.sees("this list is incomplete", "main .outage")
                page.sees("Temporarily unavailable", ".saved")
                assert "deleted" not in page.find(".saved").text
                page.go(f"#/c/{stopped[0]}")
            page.sees("lunch at noon", ".channel")
            page.until(lambda: not page.all(".outage"), "all channels are back")
            page.until(lambda: page.execute_script(IS_STORED, "lunch at noon"), "the channel is stored")

            # An open page learns of an outage, and of its end, without a reload.
            with without(pair, count, node):
                page.sees(f"{len(stopped)} of your channels", ".outage")
                page.sees("This channel is temporarily unavailable.", ".channel .outage")
                assert len(page.all(".places .unavailable")) == len(stopped)
                assert "sidebar" not in page.find(".outage").text
            page.until(lambda: not page.all(".outage, .places .unavailable"), "all channels are back")

            for nodes in (9, 25):
                assert page.execute_script(LINES_OF_STATE, nodes) == 1

            with without(pair, count, node):
                page.find(".channel .composer textarea").send_keys("written during the outage\n")
                page.sees("This channel is temporarily unavailable.", ".channel .outage")
                for _ in range(2):
                    reload(page)
                    page.sees("This channel is temporarily unavailable.", ".channel .outage")
                    page.sees("lunch at noon", ".channel")
                    assert len(page.all(".places .unavailable")) == len(stopped)
                page.sees("written during the outage", ".channel .letter")
                page.picture(tmp_path / "channel.png")
            admin.on(node).say(stopped[0], "welcome back")
            page.sees("welcome back", ".channel")
            until(lambda: "written during the outage" in [m["text"] for m in admin.on(node).history(stopped[0])])
            page.until(lambda: not page.all(".outage, .places .unavailable"), "all channels are back")

#!/usr/bin/env python3
"""How fast the page is, in Chromium, beside three nodes on the same machine.

  page.py [--channels 1000] [--messages 100000] [--seconds 10] [--web DIR]

Needs Debian's chromium and chromium-driver. ROOST_BIN names the program; `roost-load` beside it fills the channel. The
goals are meant for a release build on a quiet machine: elsewhere compare runs with each other. Processor time, as
Chromium counts it, tells more than the clock where others use the machine too. A folder (`--web`) is sent uncompressed, and
the browser asks for its files again at each visit: what is transferred and the first views are those of the built-in page."""
import argparse
import json
import statistics
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent / "Tests" / "System")]

from roostkit.browser import Browser  # noqa: E402
from roostkit.nodes import Cluster, binary  # noqa: E402
from roostkit.rest import register, unique  # noqa: E402

# Runs before the page: notes when the first message is painted, what the socket brings, and tasks over 50 ms.
WATCH = """
globalThis.seen = { first: 0, socket: 0, tasks: [], live: [] }
const Real = WebSocket
WebSocket = class extends Real {
  constructor(url) {
    super(url)
    this.addEventListener("message", ({ data }) => (seen.socket += data.length))
  }
}
new PerformanceObserver((list) => seen.tasks.push(...list.getEntries().map((task) => task.duration)))
  .observe({ type: "longtask" })
const painted = (done) => requestAnimationFrame(() => setTimeout(done))
const looking = new MutationObserver(() => {
  if (!document.querySelector(".channel .message")) return
  looking.disconnect()
  painted(() => (seen.first = performance.now()))
})
looking.observe(document, { childList: true, subtree: true })
"""
CHANGE = """
const [id, done] = arguments
const began = performance.now()
const look = () => {
  const name = document.querySelector(`.sidebar a[href="#/c/${id}"] .title`).textContent
  const isThere = document.querySelector("main.channel")?.ariaLabel === name && document.querySelector(".channel .message")
  if (isThere) setTimeout(() => done(performance.now() - began))
  else requestAnimationFrame(look)
}
location.hash = `#/c/${id}`
requestAnimationFrame(look)
"""
SCROLL = """
const [seconds, done] = arguments
const log = document.querySelector(".channel .scroller")
const frames = []
const began = performance.now()
let last = began
const step = (now) => {
  frames.push(now - last)
  last = now
  log.scrollTop -= 60
  if (now - began < seconds * 1000) requestAnimationFrame(step)
  else done(frames.slice(2))
}
requestAnimationFrame(step)
"""
PERCH = """
new MutationObserver(() => seen.live.push([document.querySelector(".perch").dataset.state, Date.now()]))
  .observe(document.querySelector(".perch"), { attributes: true, attributeFilter: ["data-state"] })
"""
SENT = """
return [...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")]
  .reduce((sum, each) => sum + each.transferSize, 0)
"""


def fill(cluster, ada, channels, messages):
    """A channel with all the messages and, beside it, small ones; ada is in all of them."""
    load = Path(binary()).with_name("roost-load")
    subprocess.run(
        [load, "log", "--servers", ",".join(f"127.0.0.1:{n.http_port}" for n in cluster.nodes), "--peers",
         ",".join(n.peer for n in cluster.nodes), "--cluster-key-file", cluster.key_file, "--sockets", "4",
         "--channels", "1", "--count", str(messages), "--size", "120", "--words", "4096"], check=True, capture_output=True)
    large = next(item["id"] for item in ada.get("/v1/channels").json()["items"] if item["name"].startswith("load-"))
    assert ada.post(f"/v1/channels/{large}/join").is_success
    with ThreadPoolExecutor(8) as pool:
        small = list(pool.map(lambda _: ada.channel()["id"], range(channels - 1)))
    for place in small[:10]:
        for number in range(30):
            ada.say(place, f"message {number}, and a few words more")
    return large, small[:10]


class Page(Browser):
    """Signed in by what the page itself would keep, so that the first view is nothing but that."""

    def __init__(self, node, grant, place):
        super().__init__(node.http + "/health")
        session = {"user_id": grant["user"]["id"], "access_token": grant["access_token"],
                   "refresh_token": grant["refresh_token"], "until": int(time.time() * 1000) + 800_000}
        self.driver.execute_script("localStorage['roost.session'] = arguments[0]", json.dumps(session))
        self.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": WATCH})
        self.driver.execute_cdp_cmd("Performance.enable", {})
        self.place = f"{node.http}/#/c/{place}"

    def run(self, script, *values):
        return self.driver.execute_script(script, *values)

    def open(self):
        """Milliseconds until the first message is painted."""
        self.driver.get("about:blank")
        time.sleep(1)       # The browser ends the last page's process, which is no part of a visit.
        self.driver.get(self.place)
        return self.until(lambda: self.run("return seen.first"))

    def used(self):
        """Seconds of processor of the page's main thread: all, and what script took of it."""
        metrics = {each["name"]: each["value"] for each in self.driver.execute_cdp_cmd("Performance.getMetrics", {})["metrics"]}
        return metrics["TaskDuration"], metrics["ScriptDuration"]

    def settle(self):
        """Until the page has nothing left to do."""
        for _ in range(60):
            before = self.used()[0]
            time.sleep(0.5)
            if self.used()[0] - before < 0.05:
                return


def type_beside(page, ben, place, seconds):
    """Types while five messages a second arrive. The longest task in ms, and the processor time of a second."""
    over = threading.Event()

    def talk():
        number = 0
        while not over.wait(0.2):
            ben.say(place, f"number {(number := number + 1)} of those that arrive meanwhile")

    talker = threading.Thread(target=talk)
    field = page.find(".channel textarea")
    page.run("seen.tasks = []")
    before, began = page.used(), time.monotonic()
    talker.start()
    while time.monotonic() - began < seconds:
        field.send_keys("roost "[int(time.monotonic() * 10) % 6])
        time.sleep(0.1)
    over.set()
    talker.join()
    took = time.monotonic() - began
    work, script = (1000 * (now - then) / took for now, then in zip(page.used(), before))
    return max(page.run("return seen.tasks"), default=0), work, script


def die(page, node):
    """Milliseconds from the node's death until another one answers."""
    page.run(PERCH)
    killed = time.time() * 1000
    node.kill()
    states = page.until(lambda: [at for state, at in page.run("return seen.live") if state == "live"])
    return states[0] - killed


def measure(options):
    """Yields `(what, figure, unit, goal)`."""
    flags = ["--registration", "open", "--rate-limits", "off", "--log-level", "warning"]
    with Cluster(3, options=flags + (["--web", str(Path(options.web).resolve())] if options.web else [])) as cluster:
        for node in cluster.nodes:
            node.options = [*node.options, "--public-url", node.http]
        first, second, _ = cluster.start().nodes
        ada, ben = register(first, "ada"), register(second, "ben")
        cluster.wait_replicated(ada.token)
        large, small = fill(cluster, ada, options.channels, options.messages)
        ben.post(f"/v1/channels/{large}/join")
        with Page(first, ada.grant, large) as page:
            yield "first view, nothing held", page.open(), "ms", 1000
            page.settle()
            yield "  transferred: files and answers", page.run(SENT) / 1000, "kB", 150
            yield "  transferred: socket", page.run("return seen.socket") / 1000, "kB", None
            yield "  elements in the page", page.run("return document.querySelectorAll('*').length"), "", None
            yield "  longest task", max(page.run("return seen.tasks"), default=0), "ms", None
            yield "first view, held", statistics.median(page.open() for _ in range(5)), "ms", 300
            page.settle()

            for place in small:
                page.driver.execute_async_script(CHANGE, place)
            page.settle()
            before = page.used()[0]
            times = [page.driver.execute_async_script(CHANGE, place) for place in small * 2]
            yield "change of channel, median", statistics.median(times), "ms", 50
            yield "  processor", 1000 * (page.used()[0] - before) / len(times), "ms", None

            page.driver.execute_async_script(CHANGE, large)
            page.settle()
            longest, work, script = type_beside(page, ben, large, options.seconds)
            yield "longest task, typing beside 5 messages/s", longest, "ms", 50
            yield "  processor in a second", work, "ms", None
            yield "  of it script", script, "ms", None

            page.driver.set_script_timeout(options.seconds + 30)
            frames = sorted(page.driver.execute_async_script(SCROLL, options.seconds))
            yield "frame while scrolling, median", statistics.median(frames), "ms", 17
            yield "  95 of 100 below", frames[len(frames) * 95 // 100], "ms", None
            yield "live on another node after kill -9", die(page, first), "ms", 1000


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--channels", type=int, default=1000)
    parser.add_argument("--messages", type=int, default=100_000)
    parser.add_argument("--seconds", type=int, default=10, help="of typing, and of scrolling")
    parser.add_argument("--web", help="a folder to serve instead of the page in the program")
    for what, figure, unit, goal in measure(parser.parse_args()):
        print(f"{what:42}{figure:9.0f} {unit:3}{f'  goal {goal}' if goal else ''}", flush=True)


if __name__ == "__main__":
    main()

"""Nothing moves that the reader did not move: while history loads, when rows change, and when a thread opens."""
import pytest
from roostkit.browser import Browser
from roostkit.desk import PHONE
from roostkit.faulty_proxy import FaultyProxy
from roostkit.gestures import touch
from roostkit.nodes import Cluster
from roostkit.rest import register, unique

LONG = "The tide turns at six, and the pilot wants everybody on board well before that, with the charts. "
# Where the words of each message in sight are, once the frame is painted.
PLACES = """
window.places = (within) => new Promise((done) => requestAnimationFrame(() => {
  const probe = new ResizeObserver(() => {
    probe.disconnect()
    const { top, bottom } = document.querySelector(`${within} .scroller`).getBoundingClientRect()
    const boxes = [...document.querySelectorAll(`${within} .message[data-seq]`)]
      .map((row) => [row.dataset.seq, row.querySelector(".text").getBoundingClientRect()])
      .filter(([, box]) => box.bottom > top && box.top < bottom)
    done(Object.fromEntries(boxes.map(([seq, box]) => [seq, [Math.round(box.left), Math.round(box.top)]])))
  })
  probe.observe(document.body) // The newest observer is the last to run before the paint.
}))
"""
# Scrolls up in steps, and notes each frame in which the first message in sight moved by anything else.
SCROLL_UP = """
const [step, frames] = arguments
const scroller = document.querySelector(".channel .scroller")
window.jumps = []
window.compared = 0
const run = async () => {
  let before = await places(".channel")
  for (let frame = 0; frame < 5000 && scroller.scrollTop > scroller.clientHeight; frame += 1) {
    const wanted = frame % frames ? 0 : step
    await new Promise((done) => setTimeout(done))
    scroller.scrollTop -= wanted
    const now = await places(".channel")
    const seq = Object.keys(now).find((each) => each in before)
    const moved = seq ? now[seq][1] - before[seq][1] : wanted
    if (Math.abs(moved - wanted) > 2) jumps.push({ seq, moved, wanted })
    compared += Boolean(seq)
    before = now
  }
}
run().then(() => (window.isDone = true))
"""


@pytest.fixture(scope="module")
def harbour():
    """A node, Ada, Ben and a channel that she has read. Its pages are far shorter or taller than their placeholders."""
    with Cluster(1) as cluster:
        (node,) = cluster.start().nodes
        ada, ben = register(node, "ada"), register(node, "ben")
        channel = ben.channel("harbour")["id"]
        ada.post(f"/v1/channels/{channel}/join")
        root = None
        for number in range(520):
            if number // 40 % 2 and number % 4:
                reply(ben, root, f"Reply {number}")
            else:
                root = (ada if number % 7 == 0 else ben).say(channel, f"{number} " + LONG * (number % 3))
        ada.put(f"/v1/channels/{channel}/read", {"seq": 1 << 31})
        yield node, ada, ben, channel


def reply(person, root, text):
    return person.post("/v1/messages", {"channel_id": root["channel_id"], "thread_id": root["id"], "text": text}).json()


def enter(page, address, last):
    page.sign_in(address, "ada")
    page.sees(last, ".message")
    page.execute_script(PLACES)


def still(page, within=".channel"):
    """The places of the messages in sight, once two frames agree."""
    return page.until(lambda: (now := page.value(f"places('{within}')")) == page.value(f"places('{within}')") and now)


def assert_same(before, after):
    assert before and all(seq in after for seq in before), (before, after)
    for seq, (left, top) in before.items():
        assert after[seq][0] == left and abs(after[seq][1] - top) <= 1, (seq, before, after)


@pytest.mark.long
@pytest.mark.parametrize("step, frames", [(200, 3), (400, 1)], ids=["fast", "past what is loaded"])
def test_scrolling_back_on_a_slow_link_never_jumps(harbour, engine, step, frames):
    node, _, _, channel = harbour
    with FaultyProxy(node) as link:
        enter(engine, f"{link.url}/#/c/{channel}", "519")
        link.round_trip = 0.3
        engine.execute_script(SCROLL_UP, step, frames)
        engine.until("window.isDone")
        assert engine.value("jumps") == []
        assert engine.run("compared") > 0
        engine.write(".channel .scroller", "\ue011")  # Home
        engine.sees("harbour", ".beginning")
        engine.until("document.querySelector('.beginning').getBoundingClientRect().top > 0")
        assert engine.errors == []


@pytest.mark.long
@pytest.mark.parametrize("back", [0, 700], ids=["at the end", "further up"])
def test_a_thread_opens_and_closes_with_the_end_or_its_message_in_place(harbour, engine, back):
    node, _, _, channel = harbour
    scroller = "document.querySelector('.channel .scroller')"
    enter(engine, f"{node.http}/#/c/{channel}", "519")
    engine.run(f"{scroller}.scrollTop -= {back}")
    before = still(engine)
    seq = list(before)[-2]

    def assert_in_place():
        after = still(engine)
        if back:
            assert_same({seq: before[seq]}, after)
        else:
            assert engine.run(f"{scroller}.scrollHeight - {scroller}.scrollTop - {scroller}.clientHeight") <= 1

    engine.run(f"location.hash = '#/c/{channel}/t/{seq}'")
    engine.until(f"document.querySelector('.message[aria-current]')?.dataset.seq === '{seq}'")
    engine.until("Boolean(document.querySelector('.thread .message'))")
    assert_in_place()
    engine.press(".thread .close-thread")
    engine.until("!document.querySelector('.thread, .message[aria-current]')")
    assert_in_place()


@pytest.mark.long
@pytest.mark.parametrize("within", [".channel", ".thread", ".unreads"])
def test_an_edit_above_the_window_moves_nothing(harbour, engine, within):
    node, ada, ben, _ = harbour
    channel = ben.channel(unique("quay"))["id"]
    ada.post(f"/v1/channels/{channel}/join")
    root = ben.say(channel, "Plans")
    say = (lambda text: reply(ben, root, text)) if within == ".thread" else (lambda text: ben.say(channel, text))
    first, *_ = [say(f"Line {number}\n\n\n\n{LONG * 4}") for number in range(10)]
    place = {".channel": f"c/{channel}", ".thread": f"c/{channel}/t/{root['seq']}", ".unreads": "unreads"}[within]
    enter(engine, f"{node.http}/#/{place}", "Line 9")
    still(engine, within)
    engine.run(f"document.querySelector('{within} .scroller').scrollTop = 600")
    before = still(engine, within)
    assert str(first["seq"]) not in before
    ben.patch(f"/v1/messages/{first['id']}", {"text": "Shorter"})
    engine.sees("Shorter", f"{within} .message")
    assert_same(before, still(engine, within))
    ada.post(f"/v1/channels/{channel}/leave")


def drag(page, start, dx, dy=0):
    touch(page, "touchStart", start)
    for step in range(1, 7):
        touch(page, "touchMove", {"x": start["x"] + dx * step / 6, "y": start["y"] + dy * step / 6})
    touch(page, "touchEnd")
    page.wait_for_frame()


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_a_finger_on_the_list_is_never_interrupted(harbour):
    """iOS ends a scroll when `scrollTop` is written, so a correction waits until the list rests."""
    node, _, _, channel = harbour
    with Browser(f"{node.http}/#/c/{channel}", size=PHONE) as page:
        page.sign_in("ada")
        page.sees("519", ".message")
        page.execute_script(PLACES + "; window.list = document.querySelector('.channel .scroller')")
        touch(page, "touchStart", {"x": 200, "y": 300})
        for y in (350, 400, 450):
            touch(page, "touchMove", {"x": 200, "y": y})
        look = "return places('.channel').then((found) => [list.scrollTop, found])"
        top, before = page.until(lambda: (now := page.execute_script(look)) == page.execute_script(look) and now)
        page.execute_script("document.querySelector('.beginning').style.paddingTop = '324px'")  # It was 24.
        assert page.execute_script(look) == [top, before]
        touch(page, "touchCancel")
        page.until(lambda: page.execute_script(look) == [top + 300, before], "the correction is made")


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_a_swipe_replies_and_the_back_arrow_closes_the_thread(harbour):
    node, ada, ben, _ = harbour
    channel = ben.channel(unique("quay"))["id"]
    ada.post(f"/v1/channels/{channel}/join")
    ben.say(channel, f"| A | B |\n|-|-|\n| {LONG} | {LONG} |")
    root = ben.say(channel, "Who comes along?")
    with Browser(f"{node.http}/#/c/{channel}", size=PHONE) as page:
        page.sign_in("ada")
        table, words = (page.find(".message .text", text).rect for text in ("The tide", "Who comes"))
        y = words["y"] + 10
        page.execute_script("return import(arguments[0].href).then(() => 0)", *page.all("link[href$='swipe-reply.js']"))
        drag(page, {"x": 300, "y": y}, -30)
        drag(page, {"x": 385, "y": y}, -150)
        drag(page, {"x": 300, "y": y}, -70, -120)
        drag(page, {"x": 250, "y": table["y"] + 20}, -150)
        page.until(lambda: page.find(".table-frame").get_property("scrollLeft") > 0, "the table scrolls")
        assert "/t/" not in page.driver.current_url

        drag(page, {"x": 300, "y": y}, -120)
        page.sees("Who comes along?", ".thread .message")
        page.until(lambda: page.all(".thread textarea:focus"), "the reply can be typed")
        assert page.driver.current_url.endswith(f"/t/{root['seq']}")
        assert not page.find(".thread .close-thread").is_displayed()
        page.click("Close thread", ".thread .back")
        page.until(lambda: not page.all(".thread, .swipe-hint"), "the channel is back")
    ada.post(f"/v1/channels/{channel}/leave")

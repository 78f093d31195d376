"""Each state of a person's devices, crossed with each way of wanting them. The guide has the same table."""

import contextlib
import time

import pytest
from roostkit import calls
from roostkit.calling import conversation
from roostkit.desk import SETTLE, TEN_MINUTES_PASS
from roostkit.faulty_proxy import FaultyProxy
from roostkit.inbox import joined, notifications, reply
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.push import DEVICES, Phone, PushService
from roostkit.rest import login, register, unique
from roostkit.windows import window

pytestmark = pytest.mark.long

PUSH_DELAY = 4
LIVE = "Boolean(document.querySelector('.perch[data-state=live]'))"
# When the computer shows a notification, and whether the phone gets a push for a message.
STATES = {
    "in front": ("never", False),
    "unattended": ("at once", True),
    "hidden": ("at once", True),
    "frozen": ("on waking", True),
    "asleep": ("on waking", True),
    "closed": ("never", True),
}


@pytest.fixture(scope="module", params=["chromium", "firefox"])
def office(request):
    request.getfixturevalue(request.param)
    with PushService() as service:
        options = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
        options += ["--webhook-allow", service.allowed, "--push-delay", str(PUSH_DELAY)]
        with Cluster(1, options) as cluster, FaultyProxy(cluster.nodes[0]) as link, window(request.param) as page:
            node = cluster.start().nodes[0]
            register(node, "ada")
            if request.param == "chromium":
                # The page subscribes to push later. Chromium would then ask for permission, which takes the focus.
                page.send("Browser.grantPermissions", {"origin": link.url, "permissions": ["notifications"]})
            page.sign_in(link.url + "/#/browse", "ada")
            yield page, link, service, node


@contextlib.contextmanager
def in_state(state, page, link):
    """Yields the stack whose closing wakes a frozen or sleeping tab, still without a person."""
    with contextlib.ExitStack() as absence, contextlib.ExitStack() as sleep:
        if state in ("unattended", "asleep"):
            page.execute_script(TEN_MINUTES_PASS)
        if state in ("hidden", "frozen"):
            absence.enter_context(page.behind_another_tab())
        if state == "frozen":
            sleep.enter_context(page.frozen())
        if state == "asleep":
            sleep.enter_context(link.tunnel())
        if state == "closed":
            absence.callback(page.open, page.run("location.href"))
            page.open("about:blank")
        yield sleep


def prepare(kind, ada, ben, cleanup):
    """Returns the place that Ada has open, and what Ben does there. That returns the id of its message."""
    room = conversation(ben, ada) if kind in ("direct", "call") else joined(ben, ada)
    root = ada.say(room, f"Any news, {ben.name}?")

    def ring():
        call = calls.start(ben, room)
        device = cleanup.enter_context(calls.Device(ben))
        device.join(call)
        cleanup.callback(device.ask, "call.leave", call_id=call)
        return call

    if kind == "thread":
        return f"#/c/{room}/t/{root['seq']}", lambda: reply(ben, root, "Yes")["id"]
    text = "@ada" if kind == "mention" else "Yes"
    return f"#/c/{room}", ring if kind == "call" else lambda: ben.say(room, text)["id"]


@pytest.mark.parametrize("kind", ["direct", "mention", "thread", "call"])
@pytest.mark.parametrize("has_phone", [True, False], ids=["phone", "no phone"])
@pytest.mark.parametrize("state", STATES)
def test_the_person_is_alerted_and_nothing_unseen_is_read(office, state, has_phone, kind):
    page, link, service, node = office
    ada, ben = login(node, "ada"), register(node, unique("ben"))
    alerts, pushes = STATES[state]
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(ada.post, "/auth/logout")
        if phone := has_phone and Phone(service, ada):
            cleanup.callback(ada.delete, f"{DEVICES}/{phone.id}")
        place, act = prepare(kind, ada, ben, cleanup)
        part = ".thread" if kind == "thread" else ".channel"
        page.open(f"{link.url}/{place}")
        page.sees(f"Any news, {ben.name}", f"{part} .message")
        page.until(LIVE)
        page.press(f"{part} .composer textarea")

        def entry():
            return next((each for each in notifications(ada, node)["items"] if each["message_id"] == message), None)

        def shown():
            return page.run(f"desk.shown.filter(({{ title }}) => title.includes('{ben.name}')).length")

        with in_state(state, page, link) as sleep:
            message = act()
            until(entry, what="the entry in the Inbox")
            if phone and (pushes or kind == "call"):
                until(lambda: ben.name in str(phone.payloads()), what="the push")
            sleep.close()
            if alerts != "never":
                page.until(shown, "the notification")
                page.until(lambda: page.run("document.title").startswith("Incoming call" if kind == "call" else "("))
                page.until("desk.badge > 0 && document.querySelector('link[rel=icon]').href.includes('mention')")
            if kind == "call" and state != "closed":
                page.until(lambda: page.all(".ring"), "the ring")
            time.sleep(SETTLE + (PUSH_DELAY if phone and not pushes else 0))
            if state != "in front":
                assert not entry()["read"]
            if state != "closed":
                assert shown() == (alerts != "never")
            if phone and not pushes and kind != "call":
                assert ben.name not in str(phone.payloads())

        if kind != "call":
            page.press(f"{part} .composer textarea")
            until(lambda: entry()["read"], what="reading by the next input")
    ada = login(node, "ada")
    ada.put("/v1/notifications/read", {"through": "ntf_9999"})
    ada.put(f"/v1/channels/{message.split('.')[0]}/read", {"seq": 1 << 31})
    ada.post("/auth/logout")
    page.until("!document.title.startsWith('(') && desk.badge === 0")

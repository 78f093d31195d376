"""Writing in the web client: formats, pasting, suggestions, input methods, drafts, threads, quoting and saving."""
import signal
import time
from datetime import UTC, datetime, timedelta

import pytest
from roostkit import samples
from roostkit.browser import PATIENT, Browser
from roostkit.composing import compose, paste
from roostkit.nodes import Cluster
from roostkit.rest import login, register, unique
from roostkit.views import FIELD
from selenium.webdriver import ActionChains
from selenium.webdriver.common.keys import Keys

pytestmark = pytest.mark.usefixtures("chromium")
long = pytest.mark.long
REPLY = ".thread .composer textarea"
ENTER = Keys.ENTER


@pytest.fixture(scope="module")
def node():
    with Cluster(1) as running:
        running.start()
        yield running.nodes[0]


@pytest.fixture(scope="module")
def ada(node):
    return register(node, "ada")


@pytest.fixture(scope="module")
def sam(node, ada):
    return named(node, "sam", "Sam Okoye")


@pytest.fixture(scope="module")
def browser(ada, sam):
    ada.channel("home")
    with Browser(ada.node.http) as page:
        page.sign_in(ada.name)
        yield page


@pytest.fixture
def page(browser):
    # An earlier test's offer to add a mentioned person stays until it is answered, and covers the top of a thread.
    browser.execute_script("document.querySelector('.offers button:last-child')?.click()")
    yield browser
    browser.execute_script("document.querySelector('dialog[open]')?.close()")
    assert [line for line in browser.complaints() if "Failed to load resource" not in line] == []


@pytest.fixture
def room(page, ada, sam):
    """A new channel of Ada and Sam, open in the page."""
    channel = ada.channel()
    assert sam.post(f"/v1/channels/{channel['id']}/join").is_success
    return enter(page, channel)


def named(node, username, display_name):
    person = register(node, username)
    assert person.patch("/v1/users/me", {"display_name": display_name}).status_code == 200
    return person


def enter(page, channel, rest=""):
    page.go(f"#/c/{channel['id']}{rest}")
    page.sees(channel["name"], ".channel h1")
    page.find(REPLY if rest else FIELD).click()
    return channel


def press(page, *keys):
    ActionChains(page.driver, 0).send_keys(*keys).perform()


def chord(page, *keys):
    page.driver.switch_to.active_element.send_keys(*keys, Keys.NULL)


def click_and_type(page, selector, text):
    ActionChains(page.driver, 0).click(page.find(selector)).send_keys(text).perform()


def has(page, text, selector=FIELD):
    def value():
        return page.execute_script("return document.querySelector(arguments[0])?.value", selector)
    deadline = time.monotonic() + 10
    while value() != text and time.monotonic() < deadline:
        time.sleep(0.05)
    assert value() == text


def erase(page):
    chord(page, Keys.CONTROL, "a")
    press(page, Keys.BACKSPACE)


def sent(page, person, channel, count):
    page.until(lambda: len(person.history(channel["id"])) >= count, f"there are {count} messages")
    return person.history(channel["id"])


def reply(person, root, text, **fields):
    answer = person.post(f"/v1/threads/{root['id']}/replies", {"text": text, **fields})
    assert answer.status_code == 202, answer.text
    return answer.json()


def from_menu(page, text, item, within=".channel"):
    page.point_at(f"{within} .message", text)
    page.find(f"{within} .message:hover .tools > button:last-child").click()
    page.find(".menu button", item).click()


def in_view(page, text):
    page.until(lambda: page.execute_script("""
        const row = [...document.querySelectorAll(".thread .message")]
          .find((each) => each.message?.text === arguments[0])
        const [box, frame] = [row, row?.closest(".scroller")].map((each) => each?.getBoundingClientRect())
        return row && box.top >= frame.top - 1 && box.bottom <= frame.bottom + 1""", text), f"{text!r} is in view")


# Formatting

@pytest.mark.long
def test_formats_toggle_by_key_and_button_and_can_be_undone(page, room):
    press(page, "plan ")
    chord(page, Keys.CONTROL, "b")
    press(page, "now ")
    chord(page, Keys.CONTROL, "b")
    press(page, "ok")
    has(page, "plan **now** ok")
    page.click("Preview")
    page.sees("now", ".preview strong")
    erase(page)
    press(page, "one")
    for name, formatted in {
        "Bold": "**one**", "Italic": "*one*", "Strikethrough": "~~one~~", "Code": "`one`", "Link": "[one](https://)",
        "Bulleted list": "- one", "Numbered list": "1. one", "Blockquote": "> one", "Code block": "```\none\n```",
    }.items():
        chord(page, Keys.CONTROL, "a")
        for expected in (formatted, "one"):
            page.find(f".channel .formatting [aria-label='{name}']").click()
            has(page, expected)
    chord(page, Keys.CONTROL, "z")
    has(page, "```\none\n```")


@long
def test_formats_combine_and_span_lines(page, room):
    press(page, "one")
    chord(page, Keys.CONTROL, "a")
    for key, expected in (("b", "**one**"), ("i", "***one***"), ("b", "*one*"), ("i", "one")):
        chord(page, Keys.CONTROL, key)
        has(page, expected)
    paste(page, "a\n\nb")
    chord(page, Keys.CONTROL, "a")
    for keys, expected in (((Keys.SHIFT, "8"), "- a\n\n- b"), (("b",), "- **a**\n\n- **b**")):
        chord(page, Keys.CONTROL, *keys)
        has(page, expected)
    page.click("Formatting help")
    page.sees("Ctrl Shift X", "dialog table")


def test_enter_makes_a_new_line_until_a_code_block_is_closed(page, ada, room):
    press(page, "```sh", ENTER, "make test", ENTER, "```", ENTER)
    assert [message["text"] for message in sent(page, ada, room, 1)] == ["```sh\nmake test\n```"]


def test_a_text_that_is_too_long_stays_and_can_be_sent_as_a_file(page, ada, room):
    text = "ä" * 8193
    paste(page, text)
    press(page, ENTER)
    page.sees("This message is too long.", ".too-long")
    has(page, text)
    page.click("Send as a file")
    [message] = sent(page, ada, room, 1)
    assert [(file["name"], file["size"]) for file in message["files"]] == [("Message.txt", 16386)]
    has(page, "")


@long
def test_a_phone_has_a_return_key_and_the_whole_width_for_text(page, ada, room):
    page.resize(390, 844)
    try:
        other = enter(page, ada.channel())
        assert page.find(FIELD).get_attribute("enterkeyhint") == "enter" and page.find(FIELD).rect["width"] > 340
        press(page, "one", ENTER, "two")
        page.click("Formatting", ".composer button")
        page.click("Blockquote")
        page.click("Send")
        assert sent(page, ada, other, 1)[0]["text"] == "one\n> two"
    finally:
        page.resize(1440, 900)


# Pasting

RANGE = "Item\tCost\r\nTea | milk\t3\r\n"
TABLE = "| Item | Cost |\n| --- | --- |\n| Tea \\| milk | 3 |\n\n"
# Written for this test, in the shape of each program's clipboard.
SPREADSHEETS = {
    "excel": """<html xmlns:x="urn:schemas-microsoft-com:office:excel"><head><meta name=ProgId content=Excel.Sheet>
        <style><!--td {color:black;} .xl65 {font-weight:700;}--></style></head><body link="#0563C1">
        <table border=0 width=128 style='border-collapse:collapse'>
        <!--StartFragment--><col width=64 span=2 style='width:48pt'>
        <tr height=20 style='height:15.0pt'><td class=xl65>Item</td><td class=xl65>Cost</td></tr>
        <tr><td>Tea |<span style='mso-spacerun:yes'>&nbsp; </span>milk</td><td align=right>3</td></tr>
        <![if supportMisalignedColumns]><tr height=0 style='display:none'><td></td><td></td></tr><![endif]>
        <!--EndFragment--></table></body></html>""",
    "libreoffice": """<!DOCTYPE html><html><head><title></title><meta name="generator" content="LibreOffice"/>
        <style type="text/css">body,div,table { font-size:x-small }</style></head><body>
        <table cellspacing="0" border="0"><colgroup span="2" width="85"></colgroup>
        <tr><td height="17" align="left"><b>Item</b></td><td align="left"><b>Cost</b></td></tr>
        <tr><td align="left">Tea |<br>milk</td>
        <td align="right" sdval="3" sdnum="1033;">3</td></tr></table></body></html>""",
    "sheets": """<meta charset='utf-8'><google-sheets-html-origin>
        <style type="text/css"><!--td {border: 1px solid #ccc;}--></style>
        <table dir="ltr" style="table-layout:fixed" data-sheets-root="1">
        <colgroup><col width="100"/><col width="100"/></colgroup>
        <tbody><tr style="height:21px;"><td style="font-weight:bold;">Item</td>
        <td style="font-weight:bold;">Cost</td></tr>
        <tr><td>Tea | milk</td>
        <td style="text-align:right;" data-sheets-value="{&quot;1&quot;:3}">3</td></tr></tbody></table>""",
    "text and picture only": "",
}


@pytest.mark.usefixtures("patient")
def test_a_spreadsheet_range_becomes_a_table_and_its_picture_is_left_out(page, ada, room):
    for html in SPREADSHEETS.values():
        erase(page)
        paste(page, RANGE, html, picture=True)
        has(page, TABLE)
    assert not page.all(".tile")
    press(page, ENTER)
    page.sees("Tea | milk", ".channel .message td")


@pytest.mark.usefixtures("patient")
def test_pasted_links_keep_their_address(page, room):
    paste(page, "see the spec", '<span style="color: red">see <a href="https://example.org/a_(b)">the spec</a></span>')
    press(page, "!")
    has(page, "see [the spec](https://example.org/a_%28b%29)!")
    erase(page)
    press(page, "the spec")
    chord(page, Keys.CONTROL, "a")
    paste(page, "https://example.org/")
    has(page, "[the spec](https://example.org/)")


@long
@pytest.mark.parametrize("text, html, expected", [
    ("a b 2*3", '<b style="font-weight:normal"><p><span style="font-weight:700">a </span><i>b</i> 2*3</p></b>',
     "**a** *b* 2\\*3"),
    ("x", "<ul><li>a<ol><li>b</li><li><code>c</code></li></ol></li><li>d</li></ul>", "- a\n  1. b\n  2. `c`\n- d\n\n"),
    ("x", "<h2>T</h2><blockquote><p>a</p><p>b</p></blockquote><pre>c\n  *d</pre>",
     "## T\n\n> a\n>\n> b\n\n```\nc\n  *d\n```\n\n"),
    ("x", "<table><tr><td rowspan=2>a<td>b<td>c<tr><td colspan=2>d</table>",
     "| a | b | c |\n| --- | --- | --- |\n|  | d |  |\n\n"),
    ("x", '<div><b>first</b><span style="display: block; height: 8px"></span>second</div>', "**first**\n\nsecond"),
    ("x", "".join(f"<p style='text-indent:-18pt;mso-list:l0 level{level} lfo1'><![if !supportLists]><span><span "
                  f"style='mso-list:Ignore'>{mark}<span>&nbsp; </span></span></span><![endif]>{words}<o:p></o:p></p>\n"
                  for level, mark, words in [(1, "·", "<b>a</b>"), (2, "1.", "b"), (2, "2.", "c"), (1, "·", "d")]),
     "- **a**\n  1. b\n  2. c\n- d\n\n"),
    ("2*3", "<table><tr><td>2*3</td></tr></table>", "2*3"),
    ("  a*b", '<div style="white-space: pre"><span>  a*b</span></div>', "  a*b"),
    ("here", '<a href="javascript:alert(1)">here</a><img src=/x onerror="alert(1)"><script>alert(1)</script>', "here"),
])
def test_pasted_rich_text_becomes_markdown(page, room, text, html, expected):
    paste(page, text, html)
    press(page, "!")
    has(page, expected + "!")


@long
def test_undo_and_code_blocks_keep_pasted_text_plain(page, room):
    paste(page, "bold", "<b>bold</b>")
    has(page, "**bold**")
    chord(page, Keys.CONTROL, "z")
    has(page, "bold")
    erase(page)
    press(page, "```", ENTER)
    paste(page, "bold", "<b>bold</b>")
    press(page, "!")
    has(page, "```\nbold!")


# Suggestions

@pytest.mark.usefixtures("patient")
def test_suggestions_put_the_right_person_first_also_for_a_fast_typist(page, node, ada, sam, room):
    # The page has not met these two.
    named(node, "allison", "Samira Allison")
    named(node, "zk", "Zoë Klein")
    press(page, "@zoe", ENTER, "and @sa", Keys.TAB, "@ch", Keys.TAB, "thanks @sam", ENTER, "next @all", ENTER)
    texts = [message["text"] for message in sent(page, ada, room, 2)]
    assert texts == ["@zk and @sam @channel thanks @sam", "next @all"]


def test_a_full_name_mentions_its_bearer(page, node, ada, sam, room):
    named(node, "sdiaz", "Sam Díaz")
    press(page, "@Sam Dia")
    page.sees("@sdiaz", ".completion li")
    press(page, ENTER, "and @Sam Diaz's `@Sam Diaz` @sam did it", ENTER, "@sam di", ENTER)
    texts = [message["text"] for message in sent(page, ada, room, 2)]
    assert texts == ["@sdiaz and @sdiaz's `@Sam Diaz` @sam did it", "@sam di"]


@long
def test_a_shared_full_name_is_not_sent_until_one_person_is_chosen(page, node, ada, room):
    named(node, "kim", "Kim Lee")
    assert named(node, "kim2", "Kim Lee").post(f"/v1/channels/{room['id']}/join").is_success
    press(page, "@Kim Le")
    page.sees("@kim2", ".completion li")
    press(page, "e please review", ENTER)
    page.sees("Several people are named Kim Lee")
    page.sees("@kim2", ".completion li[aria-selected=true]")
    assert ada.history(room["id"]) == []
    press(page, ENTER, ENTER)
    assert sent(page, ada, room, 1)[0]["text"] == "@kim2 please review"


@long
def test_the_up_key_edits_the_unsent_message_and_goes_on_when_it_is_posted(page, node, ada, room):
    press(page, "first", ENTER)
    sent(page, ada, room, 1)
    node.process.send_signal(signal.SIGSTOP)
    try:
        press(page, "second", ENTER, Keys.ARROW_UP)
        page.find(".letter .editor")
        page.type(" tho")
    finally:
        node.process.send_signal(signal.SIGCONT)
    page.find(".message[data-seq] .editor textarea:focus")
    page.type("ught", ENTER)
    page.until(lambda: [message["text"] for message in ada.history(room["id"])] == ["first", "second thought"])


@long
def test_a_live_mention_of_a_newcomer_shows_the_name(page, node, sam, room):
    assert named(node, "noor", "Noor Haddad").post(f"/v1/channels/{room['id']}/join").is_success
    sam.say(room["id"], "ask @noor")
    page.sees("ask @Noor Haddad", ".message")


@long
def test_enter_waits_for_slow_suggestions(page, node, ada, sam, room):
    unjoined = sam.channel(unique("zebra"))
    page.driver.execute_cdp_cmd("Network.enable", {})
    slow = {"offline": False, "latency": 400, "downloadThroughput": -1, "uploadThroughput": -1}
    page.driver.execute_cdp_cmd("Network.emulateNetworkConditions", slow)
    try:
        press(page, "see #zeb", ENTER, "and :tad", ENTER, "or @nobody", ENTER, "more")
        assert sent(page, ada, room, 1)[0]["text"] == f"see #{unjoined['name']} and 🎉 or @nobody"
        has(page, "more")
    finally:
        page.driver.execute_cdp_cmd("Network.emulateNetworkConditions", {**slow, "latency": 0})


@long
def test_groups_and_private_channels_are_completed_and_survive_in_a_draft(page, ada, room):
    assert ada.post("/v1/groups", {"handle": "design", "name": "Design"}).status_code == 201
    secret = ada.channel("plans", "private")
    page.sees("plans", ".sidebar")
    press(page, "@des")
    page.sees("Design", ".completion li")
    press(page, ENTER, "#plan", ENTER, "#plans-2 x")
    enter(page, secret)
    enter(page, room)
    has(page, "@design #plans #plans-2 x")
    press(page, ENTER)
    assert sent(page, ada, room, 1)[0]["text"] == f"@design <#{secret['id']}> #plans-2 x"


# Input methods

@pytest.mark.parametrize("order", ["chromium", "safari"])
def test_the_enter_of_an_input_method_sends_nothing(page, ada, room, order):
    compose(page, "日本語", order)
    has(page, "日本語")
    press(page, "!", ENTER)
    assert [message["text"] for message in sent(page, ada, room, 1)] == ["日本語!"]


@long
@pytest.mark.parametrize("order", ["chromium", "safari"])
@pytest.mark.parametrize("key", ["Enter", "Escape"])
def test_no_field_takes_the_keys_of_an_input_method(page, ada, room, order, key):
    def stays(selector):
        field = page.find(selector)
        page.until(lambda: page.driver.switch_to.active_element == field, f"{selector} has the focus")
        place = page.driver.current_url
        compose(page, "会議", order, key)
        assert field.is_displayed() and field.get_attribute("value").endswith("会議")
        assert page.driver.current_url == place
        assert not page.all(".letter, .refusal:not([hidden]):not(:empty)")

    root = ada.say(room["id"], "root")
    page.sees("root", ".channel .message")
    press(page, Keys.ARROW_UP)
    stays(".editor textarea")
    press(page, Keys.ESCAPE)
    page.click("Emoji", ".composer button")
    stays(".emoji-picker input")
    press(page, Keys.ESCAPE)
    chord(page, Keys.CONTROL, "k")
    stays(".switcher input")
    press(page, Keys.ESCAPE)
    from_menu(page, "root", "Forward")
    stays("dialog input[type=text]")
    press(page, Keys.ESCAPE)
    page.until(lambda: not page.all("dialog[open]"), "the dialog is closed")
    enter(page, room, f"/t/{root['seq']}")
    stays(REPLY)
    page.go("#/search")
    stays("main input[type=search]")
    page.go("#/browse")
    page.click("New channel", "main button")
    stays("dialog [name=name]")


@long
def test_what_is_typed_right_after_a_click_reaches_the_field(page, ada, room):
    ada.say(room["id"], "root")
    page.sees("root", ".channel .message")
    press(page, Keys.ARROW_UP, "ed", ENTER, "next")
    page.sees("rooted", ".channel .message .text")
    has(page, "next")
    page.point_at(".channel .message", "rooted")
    click_and_type(page, ".tools [aria-label^='Reply']", "answer")
    has(page, "answer", REPLY)
    click_and_type(page, ".jump-to", "hom" + ENTER + "hello")
    page.sees("home", ".channel h1")
    has(page, "hello")
    erase(page)
    click_and_type(page, f".sidebar a[href$='{room['id']}']", " one")
    has(page, "next one")
    click_and_type(page, ".channel .composer [aria-label=Emoji]", "tada" + ENTER)
    has(page, "next one🎉")
    click_and_type(page, ".channel .head [aria-label='Search here']", "rooted" + ENTER)
    page.sees("rooted", ".results")
    has(page, f"in:#{room['name']} rooted", "main [name=q]")


@long
def test_what_is_typed_while_a_page_or_dialog_loads_is_kept(ada, browser):
    with Browser(ada.node.http) as page:
        page.sign_in(ada.name)
        room = enter(page, ada.channel())
        ada.say(room["id"], "needle")
        page.sees("needle", ".channel .message")
        page.execute_script(PATIENT)
        page.driver.execute_cdp_cmd("Network.enable", {})
        page.driver.execute_cdp_cmd("Network.emulateNetworkConditions", {
            "offline": False, "latency": 300, "downloadThroughput": -1, "uploadThroughput": -1})
        click_and_type(page, ".head [aria-label='Search here']", "needle" + ENTER)
        page.sees("needle", ".results")
        page.click("Add channels")
        ActionChains(page.driver, 0).click(page.find(".menu button", "New channel")).send_keys("fast" + ENTER).perform()
        page.sees("fast", ".channel h1")


# Unfinished work

def test_a_draft_follows_the_other_device(page, ada, room):
    path = f"/v1/users/me/drafts/{room['id']}"
    press(page, "from the desk")
    page.execute_script("document.activeElement.blur()")
    page.until(lambda: "from the desk" in ada.get("/v1/users/me/drafts").text, "the server has the draft")
    ada.put(path, {"text": "from the phone"})
    has(page, "from the phone")
    ada.delete(path)
    has(page, "")


@long
def test_a_draft_survives_a_reload_before_it_is_shared(page, ada, room):
    press(page, "not shared yet")
    page.driver.refresh()
    has(page, "not shared yet")
    page.until(lambda: "not shared yet" in ada.get("/v1/users/me/drafts").text, "the server has the draft")


@long
def test_a_draft_that_was_sent_elsewhere_does_not_come_back(page, ada, room):
    press(page, "sent elsewhere")
    page.execute_script("document.activeElement.blur()")
    page.until(lambda: "sent elsewhere" in ada.get("/v1/users/me/drafts").text, "the server has the draft")
    address = page.driver.current_url
    page.driver.get("about:blank")
    ada.delete(f"/v1/users/me/drafts/{room['id']}")
    page.driver.get(address)
    has(page, "")
    assert "sent elsewhere" not in ada.get("/v1/users/me/drafts").text


@long
def test_unfinished_work_survives_a_change_of_view(page, ada, room):
    root = ada.say(room["id"], "root")
    page.sees("root", ".channel .message")
    press(page, Keys.ARROW_UP, " changed")
    enter(page, room, f"/t/{root['seq']}")
    press(page, "half a reply")
    page.find(".also-in-channel").click()
    page.execute_script("""
        const clipboardData = new DataTransfer()
        clipboardData.items.add(new File(["x"], "plan.txt"))
        document.activeElement.dispatchEvent(new ClipboardEvent("paste", { clipboardData, cancelable: true }))""")
    page.sees("plan.txt", ".thread .tile")
    enter(page, ada.channel())
    enter(page, room, f"/t/{root['seq']}")
    page.sees("plan.txt", ".thread .tile")
    for _ in range(2):
        has(page, "root changed", ".channel .editor textarea")
        has(page, "half a reply", REPLY)
        assert page.find(".also-in-channel input").is_selected()
        page.until(lambda: not page.all(".tile progress"), "the upload has ended")
        page.driver.refresh()


# Threads

def test_a_reply_is_also_sent_to_the_channel_and_keys_work_in_the_thread(page, ada, sam, room):
    root = sam.say(room["id"], "root")
    enter(page, room, f"/t/{root['seq']}")
    page.click(f"Also send to #{room['name']}", "label")
    press(page, "for all", ENTER, "for few", ENTER)
    assert [each.get("also_in_channel") for each in sent(page, ada, room, 3)] == [None, True, None]
    page.sees("for few", ".thread .message:not(.letter)")
    press(page, Keys.ARROW_UP, "er", ENTER)
    page.sees("for fewer", ".thread .message .text")
    press(page, Keys.ESCAPE)
    page.until(lambda: not page.all(".thread"), "the thread closes")
    assert "for few" not in page.find(".channel .scroller").text
    page.find("a.thread-note", "Replied in a thread").click()
    page.sees("for all", ".thread .sought")


@pytest.mark.long
def test_a_long_thread_opens_at_the_first_unread_reply_and_pages_both_ways(page, ada, sam, room):
    root = ada.say(room["id"], "root")
    replies = [reply(sam, root, f"r{number}") for number in range(210)]
    path = f"/v1/threads/{root['id']}"
    ada.put(f"{path}/read", {"seq": replies[79]["seq"]})
    enter(page, room, f"/t/{root['seq']}")
    in_view(page, "r80")
    page.until(lambda: 50 < ada.get(path).json()["unread"] < 130, "only what is in view is read")
    newest = reply(sam, root, "newest")
    page.click("Show earlier replies")
    page.sees("r0", ".thread .message")

    def scroll():
        return page.execute_script("""
            document.querySelector(".thread .scroller").scrollTop = 1e9
            return [...document.querySelectorAll(".thread .message")].map((row) => row.message.seq)""")
    page.until(lambda: scroll()[-1] == newest["seq"], "the end is reached")
    assert scroll() == [message["seq"] for message in (root, *replies, newest)]
    page.until(lambda: ada.get(path).json()["unread"] == 0, "all is read")
    press(page, Keys.ESCAPE)
    page.until(lambda: not page.all(".thread"), "the thread closes")
    enter(page, room, f"/t/{root['seq']}")
    in_view(page, "newest")


@long
def test_a_reply_that_is_marked_as_unread_stays_unread_in_the_open_thread(page, ada, sam, room):
    root = ada.say(room["id"], "root")
    reply(sam, root, "answer")
    path = f"/v1/threads/{root['id']}"
    enter(page, room, f"/t/{root['seq']}")
    page.until(lambda: ada.get(path).json()["unread"] == 0, "the reply is read")
    from_menu(page, "answer", "Mark as unread", ".thread")
    page.until(lambda: ada.get(path).json()["unread"] == 1, "the reply is unread")
    reply(sam, root, "another")
    in_view(page, "another")
    time.sleep(1)  # Longer than the pause before a read marker is sent.
    assert ada.get(path).json()["unread"] == 2
    from_menu(page, "another", "Quote", ".thread")
    press(page, "yes", ENTER)
    page.sees("another", ".thread blockquote")
    page.until(lambda: ada.get(path).json()["unread"] == 0, "writing ends the hold")


@long
def test_a_thread_that_another_device_marks_as_unread_stays_unread(page, ada, sam, room):
    root = ada.say(room["id"], "root")
    answer = reply(sam, root, "answer")
    path = f"/v1/threads/{root['id']}"
    enter(page, room, f"/t/{root['seq']}")
    page.until(lambda: ada.get(path).json()["unread"] == 0, "the reply is read")
    assert ada.put(f"{path}/unread", {"seq": answer["seq"]}).json()["unread"] == 1
    reply(sam, root, "another")
    in_view(page, "another")
    time.sleep(1)  # Longer than the pause before a read marker is sent.
    assert ada.get(path).json()["unread"] == 2

    # Once the other device has read it, this one reads on.
    ada.put(f"{path}/read", {"seq": reply(sam, root, "third")["seq"]})
    reply(sam, root, "fourth")
    page.until(lambda: ada.get(path).json()["unread"] == 0, "the hold has ended")


@long
def test_an_open_thread_follows_the_archiving_of_its_channel(page, ada, room):
    enter(page, room, f"/t/{ada.say(room['id'], 'root')['seq']}")
    assert ada.post(f"/v1/channels/{room['id']}/archive").is_success
    page.find(".thread .composer.closed")
    assert ada.post(f"/v1/channels/{room['id']}/unarchive").is_success
    page.find(REPLY)


@long
def test_a_visitors_thread_follows_the_channel_until_it_becomes_private(page, sam):
    other = sam.channel()
    root = sam.say(other["id"], "root")
    first = reply(sam, root, "regretted")
    page.go(f"#/c/{other['id']}/t/{root['seq']}")
    page.sees("regretted", ".thread .message")
    assert sam.delete(f"/v1/messages/{first['id']}").is_success
    reply(sam, root, "live")
    page.sees("live", ".thread .message")
    assert "regretted" not in page.find(".thread").text
    assert sam.patch(f"/v1/channels/{other['id']}", {"type": "private"}).is_success
    page.sees("All channels", "main h1")
    assert not page.all(".message")


@long
def test_an_open_inbox_drops_the_text_of_a_deleted_message(page, ada, sam, room):
    message = sam.say(room["id"], "@ada regretted")
    page.sees("regretted", ".channel .message")
    page.go("#/inbox")
    page.sees("regretted", ".inbox")
    ada.put("/v1/notifications/read", {"through": ada.get("/v1/notifications").json()["items"][0]["id"]})
    page.until(lambda: not page.all(".inbox .unread"), "all entries are read")
    time.sleep(1)  # The last count is in.
    assert sam.delete(f"/v1/messages/{message['id']}").is_success
    page.until(lambda: "regretted" not in page.find(".inbox").text, "the text is gone")


@long
def test_without_a_node_a_link_is_not_called_wrong_and_signing_out_warns_of_unsent_messages():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        room, other = ada.channel(), register(node, "sam").channel()
        with Browser(node.http) as page:
            page.sign_in("ada")
            page.find(".self").click()  # Loads the menu's modules.
            page.find(".menu")
            page.type(Keys.ESCAPE)
            enter(page, room)
            node.kill()
            press(page, "waiting", ENTER)
            page.sees("waiting", ".letters")
            page.go(f"#/c/{other['id']}")
            page.sees("could not be loaded", "main")
            page.find(".self").click()
            page.click("Sign out")
            page.sees("have not been sent", "dialog")
            page.click("Cancel")
            assert "waiting" in page.execute_script("return JSON.stringify(localStorage)")


def test_a_messages_link_is_copied_without_the_clipboard_api(page, ada, room):
    message = ada.say(room["id"], "linked")
    page.execute_script("Object.defineProperty(navigator, 'clipboard', { value: undefined, configurable: true })")
    from_menu(page, "linked", "Copy link")
    page.execute_script("delete navigator.clipboard")
    page.find(FIELD).click()
    chord(page, Keys.CONTROL, "v")
    has(page, f"{ada.node.http}/#/c/{room['id']}/{message['seq']}")
    erase(page)


@long
def test_a_link_finds_a_reply_in_a_channel_that_one_has_not_joined(page, ada, sam, room):
    other = sam.channel()
    root = sam.say(other["id"], "root")
    seq = [reply(sam, root, f"r{number}") for number in range(130)][60]["seq"]
    for rest in (f"t/{root['seq']}/{seq}", f"t/{seq}", seq):
        enter(page, room)
        page.go(f"#/c/{other['id']}/{rest}")
        page.sees("r60", ".thread .sought")
        in_view(page, "r60")
    page.click("Join the channel to reply")
    page.write("joined", ".thread")
    in_view(page, "joined")


@long
def test_threads_work_and_new_features_are_refused_until_an_upgrade_is_finalized():
    with samples.opened("format-3") as (node, _, _):
        ada = login(node, "ada")
        room = ada.channel()
        root = ada.say(room["id"], "root")
        for number in range(210):
            reply(ada, root, f"r{number}")
        shared = {"channel_id": room["id"], "thread_id": root["id"], "text": "x", "also_in_channel": True}
        later = (datetime.now(UTC) + timedelta(days=1)).isoformat()
        refused = [ada.post("/v1/messages", shared), ada.post("/v1/scheduled", {**shared, "send_at": later}),
                   ada.put(f"/v1/saved/{root['id']}"), ada.get(f"/v1/threads/{root['id']}?before=9")]
        assert [answer.json()["code"] for answer in refused] == ["unsupported_version"] * 4
        assert ada.get("/v1/saved").json()["items"] == []
        with Browser(node.http) as page:
            page.sign_in("ada")
            enter(page, room, f"/t/{root['seq']}")
            in_view(page, "r209")
            page.write("still works", ".thread")
            in_view(page, "still works")
        assert ada.post("/v1/cluster/upgrade/finalize").status_code == 204
        assert ada.post("/v1/messages", shared).status_code == 202


@long
def test_the_list_of_threads_goes_beyond_200(page, ada, room):
    for number in range(205):
        reply(ada, ada.say(room["id"], f"topic {number}."), "reply")
    page.go("#/threads")
    for count in range(20, 201, 20):
        page.until(lambda count=count: len(page.all(".threads > li")) == count, f"there are {count} threads")
        page.click("Show more")
    page.sees("topic 0.", ".threads")


# Quoting, forwarding, saving

def test_a_quote_notifies_nobody_again(page, ada, sam, room):
    ada.say(room["id"], "look @sam\n@channel")
    from_menu(page, "look", "Quote")
    press(page, "agreed", ENTER)
    message = sent(page, ada, room, 2)[1]
    assert message["text"] == "> **ada**:\n> look @Sam Okoye\n> @channel\n\nagreed"
    assert (message["parsed"]["mentions"], message["parsed"]["mentions_channel"]) == ([], False)


def test_a_forward_from_a_private_channel_warns_and_does_not_name_it(page, ada, sam, room):
    secret = enter(page, ada.channel(kind="private"))
    ada.say(secret["id"], "the plan @channel")
    from_menu(page, "the plan", "Forward")
    page.sees("from a private conversation", "dialog")
    press(page, room["name"], ENTER, "fyi", ENTER)
    [message] = sent(page, sam, room, 1)
    assert message["text"] == "fyi\n\n> Forwarded from **ada**\n> the plan @channel"
    assert not message["parsed"]["mentions_channel"]


@long
def test_a_forward_to_a_person_links_to_a_public_original(page, ada, sam, room):
    original = ada.say(room["id"], "x" * 16384)
    from_menu(page, "xxx", "Forward")
    page.find("dialog input")
    press(page, "@sam", ENTER, ENTER)
    page.sees("Forwarded to Sam Okoye", ".notice")
    text = sam.history(sam.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"])[-1]["text"]
    assert f"#/c/{room['id']}/{original['seq']})" in text and text.endswith("x…")


def test_saved_messages_follow_other_devices(page, node, ada, sam, room):
    first, second = (sam.say(room["id"], text) for text in ("keep this", "and this"))
    page.sees("and this", ".channel .message")  # Its arrival moves the first one from under the pointer.
    from_menu(page, "keep this", "Save")
    page.click("Saved", ".sidebar a")
    page.sees("keep this", ".saved")
    login(node, ada.name).put(f"/v1/saved/{second['id']}")
    page.sees("and this", ".saved li:first-child")
    page.point_at(".saved li", "and this")
    page.click("Remove from Saved")
    page.until(lambda: len(page.all(".saved li")) == 1, "one is left")
    assert ada.get("/v1/saved-ids").json() == {"message_ids": [first["id"]]}
    page.find(".saved a").click()
    page.sees("keep this", ".channel .sought")


@long
def test_the_saved_page_goes_on_after_its_first_page(page, ada, room):
    for number in range(55):
        ada.put(f"/v1/saved/{ada.say(room['id'], f'item {number}.')['id']}")
    page.go("#/saved")
    page.click("Show more")
    page.sees("item 0.", ".saved")

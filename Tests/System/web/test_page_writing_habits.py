"""What people bring along from other chat products: their habits, their files and their history."""
import io

import pytest
from PIL import Image
from roostkit.bringing import bring, drop, png
from roostkit.browser import Browser
from roostkit.composing import paste
from roostkit.desk import reload
from roostkit.exports import SlackExport, run_import
from roostkit.files import download, upload
from roostkit.inbox import joined
from roostkit.rest import unique
from roostkit.sync_sockets import frame, socket_of
from selenium.webdriver.common.keys import Keys

pytestmark = pytest.mark.usefixtures("chromium")

BOX = ".channel .composer textarea"
LISTING = """NAME                     READY   STATUS    RESTARTS   AGE   IP            NODE
api-7d9f8b6c5d-x2k4q     1/1     Running   0          3d    10.244.1.17   worker-1
worker-5c6d7e8f9-abcde   0/1     Pending   12         41m   10.244.2.3    worker-2"""
LOG = "\n".join(f"2026-03-01 10:00:0{n} {level:6} {part:9} " + "word " * 60
                for n, (level, part) in enumerate([("INFO", "http"), ("ERROR", "storage"), ("WARN", "db")]))


def enter(page, room):
    page.go(f"#/c/{room}")
    return page.find(BOX)


def last(person, room):
    return person.history(room)[-1]


def post_files(person, room, text, **files):
    ids = [upload(person, room, name.replace("_", "."), data)["id"] for name, data in files.items()]
    return person.post("/v1/messages", {"channel_id": room, "text": text, "file_ids": ids}).json()


def test_a_forward_carries_the_chosen_files_and_short_forms_show_them(scene):
    page, ada, ben, room = scene
    target = ben.channel()
    ada.post(f"/v1/channels/{target['id']}/join")
    message = post_files(ben, room, "see the screenshot", bug_png=png(300, 200), log_txt=b"log", secret_txt=b"no")
    enter(page, room)
    page.point_at(".channel .message", "see the screenshot")
    page.click("More", ".channel .tools button")
    page.click("Forward", ".menu button")
    page.find("dialog input[type=text]").send_keys(target["name"], Keys.ENTER)
    page.find("dialog label", "secret.txt").click()
    page.click("Forward", "dialog button.primary")
    page.sees("Forwarded to")
    forward = last(ben, target["id"])
    assert [file["name"] for file in forward["files"]] == ["bug.png", "log.txt"] and "secret" not in forward["text"]
    ben.delete(f"/v1/messages/{message['id']}").raise_for_status()
    assert download(ben, forward["files"][1]).content == b"log"

    ada.put(f"/v1/saved/{forward['id']}", {})
    ben.say(room, f"<#{forward['id']}>")
    page.find(".channel .link-card .short-file img")
    page.go("#/saved")
    page.sees("log.txt", ".results .short-files")
    page.find(".results .short-file img")
    ada.delete(f"/v1/saved/{forward['id']}")


@pytest.mark.long
def test_a_pin_is_drawn_as_in_its_channel(scene):
    page, ada, ben, room = scene
    text = f"@{ada.name} see <https://a.example/plan>"
    message = post_files(ben, room, text, plan_txt=b"plan", bug_png=png(300, 200))
    ben.put(f"/v1/messages/{message['id']}/pin").raise_for_status()
    enter(page, room)
    page.find(".channel-head [aria-label*=pinned i]").click()
    for part in ("a.mention", "a[target]", ".file-name"):
        pinned, usual = (page.find(f"{place} {part}").size for place in (".pinned", ".channel .message"))
        assert pinned["height"] <= usual["height"] and pinned["width"] >= 0.8 * usual["width"]
    page.type(Keys.ESCAPE)


@pytest.mark.long
def test_an_invitation_from_a_channel_leads_there(world):
    page, ada, ben, _ = world
    room = joined(ben, ada)
    with Browser(f"{ben.node.http}/#/c/{room}") as admin:
        admin.sign_in(ben.name)
        admin.click("Invite people", ".beginning button")
        admin.click("Create invite", "dialog button")
        [invite] = admin.until(lambda: ben.get("/v1/admin/invites").json()["items"])
    assert invite["channel_ids"] == [room]
    page.go(f"#/c/{room}")
    assert "Invite people" not in page.find(".beginning").text


def test_an_unknown_command_stays_in_the_box_until_it_is_sent_as_text(scene):
    page, ada, _, room = scene
    box = enter(page, room)
    box.send_keys("/remnid me to ask about the raise", Keys.ENTER)
    page.sees("/remnid is not a command here", ".channel .composer")
    assert box.get_attribute("value") == "/remnid me to ask about the raise" and ada.history(room) == []
    page.click("Send as a message")
    page.until(lambda: ada.history(room))
    page.write("/etc/hosts is wrong")
    page.until(lambda: len(ada.history(room)) == 2)
    assert [each["text"] for each in ada.history(room)] == ["/remnid me to ask about the raise", "/etc/hosts is wrong"]


@pytest.mark.long
def test_slacks_commands_do_what_the_menus_do(scene):
    page, ada, _, room = scene
    box = enter(page, room)
    for command, news, status in [("/away", "appear as away", "away"), ("/away", "appear as active", "online"),
                                  ("/dnd 2 hours", "aused until", "dnd"), ("/dnd off", "resumed", "online"),
                                  ("/dnd until tomorrow", "aused until", "dnd"), ("/dnd", "resumed", "online")]:
        box.send_keys(command, Keys.ENTER)
        page.sees(news, ".notice")
        assert ada.get("/v1/presence", params={"user_ids": ada.id}).json()["items"][0]["status"] == status
    box.send_keys("/mute", Keys.ENTER)
    page.sees("Conversation muted", ".notice")
    box.send_keys("/search old plans", Keys.ENTER)
    page.until(lambda: "search?q=old" in page.driver.current_url)
    assert ada.history(room) == []


@pytest.mark.long
def test_addresses_become_links_and_names_of_files_stay(scene):
    page, ada, ben, room = scene
    enter(page, room)
    meant = {
        "docs.google.com/document/d/1.": "[docs.google.com/document/d/1](https://docs.google.com/document/d/1).",
        "(ada@harbor.example)": "([ada@harbor.example](mailto:ada@harbor.example))",
        "youtu.be/x_y or a.org, then": "[youtu.be/x_y](https://youtu.be/x_y) or [a.org](https://a.org), then",
        "o'brien@example.org": "[o'brien@example.org](mailto:o'brien@example.org)",
        "Example.org/wiki/東京 a.org/?a[]=1を": "[Example.org/wiki/東京](https://example.org/wiki/東京) "
                                           "[a.org/?a\\[\\]=1](https://a.org/?a[]=1)を",
        "a.org/x(" + "y" * 80: "[a.org/x](https://a.org/x)(" + "y" * 80,
        "a.org/planนะครับ": "[a.org/plan](https://a.org/plan)นะครับ",
        "a.org/พ.ศ._2567 jo@acme.agency": "[a.org/พ.ศ._2567](https://a.org/พ.ศ._2567) "
                                          "[jo@acme.agency](mailto:jo@acme.agency)",
        "!now @everyone a.org": "!now @channel a.org",
        "@everyone lunch": "@channel lunch"}
    kept = ["setup.py README.md main.rs logger.info this.app java.net.URL System.IO v1.2.3 src/a.com icon@2x.png",
            "git@github.com:acme/app `example.org` https://example.org/a.com www.example.org [a.com](https://b.com)",
            "!whois example.com", "ssh root@db1.internal getty@tty1.service config.yml.example r&d@example.com",
            "ssh deploy@web1.prod root@db.corp pi@nas.home logo@dark.png icon@1.5x.png",
            "> @everyone said example.org", "@everyones x@everyone", "[a [b] \\[c example.org](https://b.com)"]
    for typed in [*meant, *kept]:
        page.write(typed + " ")
        assert page.until(lambda typed=typed: last(ada, room)["text"] == meant.get(typed, typed), typed)
    old = ada.say(room, "@everyone example.org lunc")
    page.sees("example.org lunc", ".channel .message")
    page.type(Keys.UP)
    page.find(".editor textarea").send_keys("h", Keys.ENTER)
    page.until(lambda: last(ada, room)["text"] == old["text"] + "h")
    assert "lunch" in ben.get("/v1/notifications").text
    assert ben.say(room, "@everyone example.org")["parsed"]["entities"] == []


@pytest.mark.long
def test_an_emptied_edit_asks_to_delete_and_takes_no_picture(scene):
    page, ada, _, room = scene
    enter(page, room)
    page.write("a slip")
    page.type(Keys.UP)
    editor = page.find(".editor textarea")
    bring(page, ".editor textarea", ["paste"], ("image.png", "image/png", png(4, 4)))
    page.sees("An edit cannot add files", ".notice")
    editor.send_keys(Keys.BACKSPACE * 6, Keys.ENTER)
    page.click("Delete", "dialog button")
    page.until(lambda: all(each["deleted_at"] for each in ada.history(room)))


@pytest.mark.long
def test_typing_shows_where_it_happens(scene):
    page, _, ben, room = scene
    root = ben.say(room, "question")
    page.go(f"#/c/{room}/t/{root['seq']}")
    with socket_of(ben, ben.node) as socket:
        page.find(".thread .composer textarea").send_keys("an")
        assert frame(socket, "typing")["thread_id"] == root["id"]
        socket.send(f'{{"type":"typing.start","channel_id":"{room}","thread_id":"{root["id"]}"}}')
        page.sees("is typing", ".thread .composer")
        assert "is typing" not in page.find(".channel .composer").text


@pytest.mark.long
def test_skin_tones_share_a_count_and_the_own_applies_everywhere(world, scene):
    page, ada, ben, room = scene
    kim = world[3]
    kim.post(f"/v1/channels/{room}/join")
    message = ben.say(room, "vote")
    for person, emoji in ((ben, "👍🏿"), (ben, "👍"), (kim, "👍")):
        person.put(f"/v1/messages/{message['id']}/reactions/{emoji}").raise_for_status()

    def own():
        return [group["emoji"] for group in last(ben, room)["reactions"] if ada.id in group["user_ids"]]

    page.execute_script("localStorage.setItem('roost.skin-tone', 4)")
    try:
        box = enter(page, room)
        page.find(".reaction", "2").click()
        page.until(lambda: own() == ["👍🏽"])
        assert len(page.all(".reaction")) == 1
        page.find(".reaction", "3").click()
        page.until(lambda: own() == [])
        page.point_at(".channel .message", "vote")
        page.find(".quick-reactions", "👍🏽")
        box.send_keys(":+1")
        page.find(".completion li")
        page.write(": :tada: yes")
        page.until(lambda: last(ben, room)["text"] == "👍🏽 :tada: yes")
        page.write("!react :thumbsup: now")
        page.until(lambda: last(ben, room)["text"] == "!react :thumbsup: now")
    finally:
        page.execute_script("localStorage.removeItem('roost.skin-tone')")


@pytest.mark.long
def test_columns_scroll_logs_wrap_and_a_paste_waits_for_nothing(scene):
    page, _, ben, room = scene
    ben.say(room, f"```\n{LOG}\n```")
    page.resize(390, 844)
    box = enter(page, room)
    box.click()
    paste(page, LISTING)
    assert box.get_attribute("value") == f"```\n{LISTING}\n```\n"
    page.click("Send", ".composer button.send")
    page.until(lambda: len(page.all(".message:not(.letter) pre")) == 2)

    def scrolling():
        return [pre.get_property("scrollWidth") > pre.get_property("clientWidth") for pre in page.all("pre")]

    assert scrolling() == [False, True]
    page.execute_script("for (const button of document.querySelectorAll('.code-block .wrap')) button.click()")
    assert scrolling() == [True, False]


@pytest.mark.long
def test_rich_text_is_pasted_alike_on_a_slow_link(scene):
    page, ada, _, room = scene
    box = enter(page, room)
    box.click()
    send = page.driver.execute_cdp_cmd
    conditions = {"offline": False, "downloadThroughput": -1, "uploadThroughput": -1}
    send("Network.enable", {})
    send("Network.setBypassServiceWorker", {"bypass": True})
    send("Network.setCacheDisabled", {"cacheDisabled": True})
    send("Network.emulateNetworkConditions", {**conditions, "latency": 4_000})
    try:
        paste(page, "bold words", "<b>bold</b> words")
        box.send_keys(" and ")
        paste(page, "more")
        assert box.get_attribute("value").endswith(" words and more")
        box.send_keys(Keys.ENTER)
        assert page.until(lambda: ada.history(room))[0]["text"] == "**bold** words and more"
    finally:
        send("Network.emulateNetworkConditions", {**conditions, "latency": 0})
        send("Network.setCacheDisabled", {"cacheDisabled": False})
        send("Network.setBypassServiceWorker", {"bypass": False})


@pytest.mark.long
def test_a_gif_can_be_stopped_and_stands_still_under_reduced_motion(scene):
    page, _, ben, room = scene
    gif = io.BytesIO()
    Image.new("P", (40, 40), 1).convert("RGB").save(
        gif, "GIF", save_all=True, append_images=[Image.new("RGB", (40, 40), "red")], duration=50, loop=0)
    post_files(ben, room, "", wave_gif=gif.getvalue())

    def is_still():
        page.until(lambda: page.execute_script("return document.querySelector('.animation img')?.naturalWidth"))
        page.execute_script("document.activeElement.blur()")
        return len({page.find(".animation img").screenshot_as_png for _ in range(8)}) == 1

    enter(page, room)  # The tests' browser reduces motion.
    page.until(is_still, "it stands still")
    page.click("Play animation")
    page.until(lambda: not is_still(), "it moves")
    page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": []})
    try:
        reload(page)
        page.point_at(".channel .message", "")
        page.click("Stop animation")
        page.until(is_still, "it stands still")
    finally:
        page.theme("light")


@pytest.mark.long
def test_many_emoji_are_added_under_the_names_of_their_files(scene):
    page, ada, _, _ = scene
    names = [unique("party") for _ in range(5)]
    page.go("#/emoji")
    images = [(f"{name}.png", "image/png", png(64, 64)) for name in names]
    drop(page, ".new-emoji", *images, ("x.png", "image/png", b"?"))
    page.sees("Emoji added: 5 of 6")
    page.sees("x.png", ".many-emoji li")
    assert {each["name"] for each in ada.get("/v1/emoji", params={"custom_only": "true"}).json()["items"]} >= set(names)


@pytest.mark.long
def test_a_link_of_slack_leads_to_the_imported_message(scene, tmp_path):
    page, ada, ben, _ = scene
    export = SlackExport()
    kim = export.user(unique("kim"))
    old, secret = export.channel(unique("old"), [kim]), export.channel(unique("secret"), [kim], "groups")
    links = [f"https://team.slack.com/archives/{room}/p" + export.say(room, kim, text)["ts"].replace(".", "")
             for room, text in ((old, "the decision"), (secret, "the raise"))]
    result = run_import(ben, "slack", export.write(tmp_path / "export.zip"))
    room = joined(ben, ada)
    ben.say(room, " ".join(links))
    enter(page, room)
    page.sees("the decision", ".channel .link-card")
    target = f"#/c/{result.channel_id(old)}/{result.history(old)[0]['seq']}"
    page.find(f".channel .text a[href='{target}']")
    page.find(f".channel .text a[href='{links[1]}']")
    assert "the raise" not in page.find("body").text

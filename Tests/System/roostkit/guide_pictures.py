"""The screenshots of the user guide, as Ada sees the sample workspace. `pictures.py --guide` takes them."""

import io
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any

from PIL import Image
from selenium.webdriver.common.keys import Keys

from roostkit.browser import Browser
from roostkit.calling import VIEW, Caller
from roostkit.desk import DESKTOP
from roostkit.views import ANEW, CLOSE, FIELD, IS_STILL, WATCH

BOX = """
const shown = [...document.querySelectorAll(arguments[0])].filter((each) => each.offsetWidth)
const boxes = shown.map((each) => each.getBoundingClientRect())
const edge = (side, pick) => pick(...boxes.map((box) => box[side]))
return [edge("left", Math.min), edge("top", Math.min), edge("right", Math.max), edge("bottom", Math.max)]
"""
NEW_LINE = Keys.SHIFT + Keys.ENTER + Keys.NULL


class Camera(Browser):
    # Coloured edges of letters would use up the palette.
    ARGUMENTS = (*Caller.ARGUMENTS, "disable-lcd-text")

    def __init__(self) -> None:
        super().__init__("about:blank", size=(960, 640))
        for source in (WATCH, DESKTOP):
            self.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": source})

    def show(self, place: str, size: tuple[int, int]) -> None:
        self.execute_script(CLOSE)
        self.resize(*size)
        self.go(f"#/{place}")
        self.settle()

    def settle(self) -> None:
        self.wait_for_frame()
        self.until(lambda: not self.all("[aria-busy=true]") and self.execute_script(IS_STILL), "nothing moves")

    def take(self, selector: str = "body", margin: int = 0) -> Image.Image:
        """The smallest part of the window that has everything that the selector finds."""
        self.find(selector)
        self.settle()
        window = Image.open(io.BytesIO(self.driver.get_screenshot_as_png())).convert("RGB")
        left, top, right, bottom = map(round, self.execute_script(BOX, selector))
        right, bottom = min(right + margin, window.width), min(bottom + margin, window.height)
        return window.crop((max(left - margin, 0), max(top - margin, 0), right, bottom))


def with_palette(image: Image.Image, exact: int = 64) -> Image.Image:
    """256 colours make the file a third as large. The most frequent ones stay exact, or backgrounds would be tinted."""
    pixels = image.get_flattened_data()
    frequent = {colour: 256 - exact + index for index, (colour, _) in enumerate(Counter(pixels).most_common(exact))}
    result = image.quantize(256 - exact, Image.Quantize.MAXCOVERAGE, dither=Image.Dither.NONE)
    result.putdata([frequent.get(pixel, near) for pixel, near in zip(pixels, result.get_flattened_data(), strict=True)])
    result.putpalette(bytes(result.getpalette()).ljust(3 * (256 - exact)) + b"".join(map(bytes, frequent)))
    return result


def side_by_side(left: Image.Image, right: Image.Image, gap: int = 24) -> Image.Image:
    both = Image.new("RGB", (left.width + gap + right.width, left.height), "#c9d6da")
    both.paste(left)
    both.paste(right, (left.width + gap, 0))
    return both


def take_pictures(workspace: Any, open_in: Callable[[Browser], None], folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)

    def save(name: str, image: Image.Image) -> None:
        with_palette(image).save(folder / f"{name}.png", optimize=True)

    engineering, direct = (f"c/{workspace.channel_ids[name]}" for name in ("engineering", "ada,ben"))
    with Camera() as page:
        open_in(page)
        page.go("#/browse")
        page.sign_in("ada")

        # What shows unread messages comes first, because looking at them reads them.
        page.show("unreads", (980, 460))
        save("unreads", page.take("main"))
        page.show("inbox", (1200, 520))
        page.find(".inbox a", "Northwind").click()
        page.find(".detail .message")
        save("inbox", page.take("main, .detail"))
        page.show(engineering, (880, 620))
        page.point_at(".channel .head", "")
        save("overview", page.take())

        page.find(".jump-to").click()
        page.find(".switcher input").send_keys("des")
        page.sees("design", ".switcher")
        save("switcher", page.take(".switcher"))

        page.show(engineering, (960, 760))
        page.point_at(".channel .message", "Release 4.12")
        page.click("More", ".channel .tools button")
        page.find(".menu")
        save("message-menu", page.take(".menu, .channel .message:has(.tools)"))

        page.show(engineering, (1200, 460))
        page.find(".channel .message", "Northwind").find_element("partial link text", "reply").click()
        page.find(".thread .message")
        page.point_at(".channel .head", "")
        save("thread", page.take(".channel, .thread"))

        page.show(engineering, (960, 560))
        page.find(FIELD).send_keys(
            "The release is **ready**. Still to do:", NEW_LINE, "- update `planner`", NEW_LINE, "tell support"
        )
        save("formatting", page.take(".channel .composer-box", 4))
        page.find(FIELD).send_keys(ANEW, "Thank you, @al")
        page.find(".channel [role=option]")
        save("mention", page.take(".channel .composer-box, .channel [role=listbox]", 4))
        page.find(FIELD).send_keys(ANEW, Keys.BACKSPACE)

        page.resize(960, 440)
        page.find(".channel .channel-title").click()
        save("channel", page.take("dialog[open]"))
        for name in ("alerts", "backend"):  # Ada is in every channel, so none would have "Join".
            workspace.call("ada", "POST", f"/v1/channels/{workspace.channel_ids[name]}/leave", {})
        page.show("browse", (980, 490))
        save("browse", page.take("main"))
        page.show("search?q=release", (980, 480))
        page.find("main mark")
        save("search", page.take("main"))
        page.show("settings/notifications", (980, 590))
        save("notifications", page.take("main .column"))
        page.show(engineering, (960, 640))
        page.find(".self").click()
        page.find(".menu")
        save("user-menu", page.take(".popover, .self", 4))

        page.show("", (360, 620))
        home = page.take()
        page.show(engineering, (360, 620))
        save("phone", side_by_side(home, page.take()))

        page.show(direct, (780, 420))
        with Camera() as ben:
            open_in(ben)
            ben.sign_in("ben")
            ben.settle()
            page.click("Start a call", ".channel-head button")
            ben.click("Answer", ".ring button")
            page.find(".call-summary").click()
            page.sees("Ben Okafor", f"{VIEW} .call-stage")
            page.until(lambda: "Connecting" not in page.find(VIEW).text, "the call is connected")
            save("call", page.take())

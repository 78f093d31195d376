"""What fingers do, and keys of other layouts, as the browser's own input events."""

from selenium.webdriver import ActionChains


def middle(page, element):
    return page.execute_script(
        "arguments[0].scrollIntoView({ block: 'nearest' });"
        "const { x, y, width, height } = arguments[0].getBoundingClientRect();"
        "return { x: x + width / 2, y: y + height / 2 }", element)


def touch(page, phase, *points, at=None):
    """`at` is the event's time, for a test that must not depend on the machine's speed."""
    event = {"type": phase, "touchPoints": list(points)} | ({"timestamp": at} if at else {})
    page.driver.execute_cdp_cmd("Input.dispatchTouchEvent", event)


def tap(page, point, at=None):
    touch(page, "touchStart", point, at=at)
    touch(page, "touchEnd", at=at)


def long_press(page, element):
    """Holds the finger until a menu is there."""
    touch(page, "touchStart", middle(page, element))
    page.find(".popover .menu")
    touch(page, "touchEnd")


def swipe_down(page, element):
    start = middle(page, element)
    touch(page, "touchStart", start)
    for distance in (30, 70, 120):
        touch(page, "touchMove", {"x": start["x"], "y": start["y"] + distance})
    touch(page, "touchEnd")


def right_click(page, element):
    ActionChains(page.driver).context_click(element).perform()
    page.find(".popover .menu")


def control(page, key, code, shift=False):
    """Ctrl with a key whose character is `key` at the position `code`."""
    for phase in ("rawKeyDown", "keyUp"):
        page.driver.execute_cdp_cmd("Input.dispatchKeyEvent", {
            "type": phase, "key": key, "code": code, "modifiers": 2 | (8 if shift else 0)})

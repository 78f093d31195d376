"""A person in front of a browser: headless Chromium with a profile of its own. Finds things by the text that stands there."""
import contextlib
import os
import shutil

from selenium import webdriver
from selenium.webdriver import ActionChains
from selenium.common.exceptions import (
    ElementClickInterceptedException,
    ElementNotInteractableException,
    StaleElementReferenceException,
)
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import WebDriverWait

from roostkit.rest import PASSWORD

DRIVER = os.environ.get("CHROMEDRIVER") or shutil.which("chromedriver")
PATIENCE = 20
# Leads to loopback in these browsers. Over plain HTTP it is not a secure context, unlike localhost.
OTHER_NAME = "chat.test"
# Each question about an element is a round trip to the browser, so the page first picks those that may have the text.
CANDIDATES = r"""
const [selector, text] = arguments
const letters = (words) => words.replace(/\s/g, "").toLowerCase()
const mayHave = (each) => text.split(/\s/).every((word) => letters(each.textContent).includes(letters(word)))
return [...document.querySelectorAll(selector)].filter((each) => each.ariaLabel === text || mayHave(each))
"""
# The client draws its changes in the next frame, or at once in a hidden tab.
NEXT_FRAME = """
const done = () => arguments[0]()
document.hidden ? setTimeout(done, 200) : requestAnimationFrame(done)
"""
# A timer that resolves a promise ends a wait for the node. `release` in type-ahead.js ends a wait for a view.
PATIENT = """
const usual = window.setTimeout
const givesUp = (work, delay) => delay >= 1000 && (work.name === "release" || String(work).includes("[native code]"))
window.setTimeout = (work, delay, ...values) => usual(work, givesUp(work, delay) ? 20_000 : delay, ...values)
window.setTimeout.usual = usual
"""


class Browser:
    ARGUMENTS = ()
    ENVIRONMENT = None  # With a DISPLAY, the browser has a real window.
    SERVICE = webdriver.ChromeService

    def __init__(self, address, size=(1440, 900), theme="light", scale=1):
        options = webdriver.ChromeOptions()
        if not self.ENVIRONMENT:
            options.add_argument("--headless=new")
        for argument in ("no-sandbox", "disable-gpu", "disable-dev-shm-usage", "hide-scrollbars",
                         "disable-background-networking", "no-first-run", f"force-device-scale-factor={scale}",
                         *self.ARGUMENTS):
            options.add_argument("--" + argument)
        # These pages of the address bar are more than half of the work of a start.
        options.add_argument("--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup")
        # With permission for notifications the page subscribes to push, for which Chromium would call its vendor.
        vendor = "MAP *.google.com ~NOTFOUND, MAP *.googleapis.com ~NOTFOUND"
        options.add_argument(f"--host-resolver-rules=MAP {OTHER_NAME} 127.0.0.1, {vendor}")
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        self.driver = webdriver.Chrome(options, self.SERVICE(DRIVER, env=self.ENVIRONMENT))
        self.resize(*size)
        self.theme(theme)
        # The browser lists only the first 250 requests, and a client that is served from its folder makes more.
        self.driver.execute_cdp_cmd(
            "Page.addScriptToEvaluateOnNewDocument", {"source": "performance.setResourceTimingBufferSize(2000)"})
        self.address = address
        self.driver.get(address)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.driver.quit()

    def resize(self, width, height):
        phone = width < 768
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": width, "height": height, "deviceScaleFactor": 0, "mobile": phone})
        self.driver.execute_cdp_cmd("Emulation.setTouchEmulationEnabled", {"enabled": phone})

    def theme(self, name):
        # Without motion, because a click on a sheet that is still moving in would hit another item.
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [
            {"name": "prefers-color-scheme", "value": name}, {"name": "prefers-reduced-motion", "value": "reduce"}]})

    def until(self, condition, what="the page shows it"):
        # A dialog that opens moves for a moment.
        ignored = (StaleElementReferenceException, ElementNotInteractableException, ElementClickInterceptedException)
        return WebDriverWait(self.driver, PATIENCE, 0.05, ignored).until(lambda _: condition(), f"until {what}")

    def all(self, selector):
        return self.driver.find_elements(By.CSS_SELECTOR, selector)

    def find(self, selector, text=""):
        """The first element with that text, once it is there."""
        def look():
            return next((found for found in self.execute_script(CANDIDATES, selector, text) if text in found.text), None)
        return self.until(look, f"there is {selector} with {text!r}")

    def sees(self, text, selector="body"):
        self.find(selector, text)

    def click(self, text, selector="button, a"):
        """A button or link by its text or its label."""
        def press():
            for found in self.execute_script(CANDIDATES, selector, text):
                if found.is_displayed() and (found.text == text or found.get_attribute("aria-label") == text):
                    found.click()
                    return True
            return False
        self.until(press, f"{text!r} can be pressed")

    def fill(self, name, text):
        def write():
            for found in self.all(f"[name={name}]"):
                found.clear()
                found.send_keys(text)
                return True
            return False
        self.until(write, f"there is a field {name}")

    def retype(self, name, text):
        """`fill` leaves the field while it is empty, which a setting would save."""
        self.find(f"[name={name}]").send_keys(Keys.CONTROL, "a", Keys.NULL, text)

    def type(self, *keys):
        """Types wherever the focus is."""
        ActionChains(self.driver).send_keys(*keys).perform()

    def execute_script(self, script, *values):
        return self.driver.execute_script(script, *values)

    def go(self, fragment):
        self.execute_script("location.hash = arguments[0]", fragment)

    def wait_for_frame(self):
        self.driver.execute_async_script(NEXT_FRAME)

    def wait_for_outage_modules(self, last="/message-menu.js"):
        """A client without a service worker imports them one by one when it is idle."""
        loaded = "return performance.getEntriesByType('resource').some(({ name }) => name.endsWith(arguments[0]))"
        self.until(lambda: self.execute_script(loaded, last), "the browser has been idle")

    def sign_up(self, username, display_name=""):
        self.fill("username", username)
        self.fill("display_name", display_name)
        self.fill("password", PASSWORD)
        self.click("Create account")
        self.find("nav.sidebar")

    def sign_in(self, username):
        self.fill("username", username)
        self.fill("password", PASSWORD)
        self.click("Sign in")
        self.find("nav.sidebar")

    def point_at(self, selector, text):
        def move():
            ActionChains(self.driver).move_to_element(self.find(selector, text)).perform()
            return True
        self.until(move, f"the pointer is on {text!r}")

    def write(self, text, within=".channel"):
        """Writes a message and waits until it stands in the log."""
        field = self.find(f"{within} .composer textarea")
        field.send_keys(text.replace("\n", Keys.SHIFT + Keys.ENTER + Keys.SHIFT), Keys.ENTER)
        self.wait_for_frame()  # Until then the pending message is not drawn, and so looks stored.
        self.until(lambda: not self.all(f"{within} .letter"), f"{text!r} is stored")

    def complaints(self):
        """What the console has said since the last call, violations of the content policy too."""
        return [entry["message"] for entry in self.driver.get_log("browser") if entry["level"] in ("SEVERE", "WARNING")]

    def picture(self, path):
        with contextlib.suppress(FileExistsError):
            os.makedirs(os.path.dirname(path) or ".")
        self.driver.save_screenshot(str(path))


class AnyCertificate(Browser):
    ARGUMENTS = ("ignore-certificate-errors",)

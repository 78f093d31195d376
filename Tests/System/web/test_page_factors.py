"""Two-factor authentication in Chromium, with its virtual authenticator, and zbar as the phone's camera."""

import os
import shutil
import subprocess

import pytest
from roostkit import clock
from roostkit.accessibility import violations
from roostkit.browser import Browser
from roostkit.factors import App, require
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD, register
from roostkit.rights import ok

pytestmark = pytest.mark.usefixtures("chromium")

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")

SIGN_OUT = "localStorage.clear(); sessionStorage.clear(); location.hash = ''; location.reload()"
IS_STILL = "return document.getAnimations().every((each) => each.effect.getTiming().iterations === Infinity)"


def address(node):
    """Browsers refuse passkeys on an IP address."""
    return f"http://localhost:{node.http_port}"


@pytest.fixture(scope="module")
def boss():
    with Cluster(1, OPTIONS) as cluster:
        admin = register(cluster.start().nodes[0], "boss")
        ok(admin.put("/v1/admin/settings", {"public_url": address(admin.node), "name": "Harbour"}))
        admin.app = App.enrol(admin)
        yield admin


@pytest.fixture(scope="module")
def browser(boss):
    with Browser(address(boss.node)) as opened:
        opened.driver.execute_cdp_cmd("WebAuthn.enable", {})
        options = {"protocol": "ctap2", "transport": "internal", "hasResidentKey": True, "hasUserVerification": True}
        made = opened.driver.execute_cdp_cmd(
            "WebAuthn.addVirtualAuthenticator", {"options": {**options, "isUserVerified": True}}
        )
        opened.authenticator = made
        yield opened


@pytest.fixture
def page(boss, browser):
    yield browser
    require(boss, "optional")
    browser.driver.execute_cdp_cmd("WebAuthn.clearCredentials", browser.authenticator)
    sign_out(browser)


def sign_out(page):
    page.execute_script("window.isOld = true; " + SIGN_OUT)
    # The old document may show the same form.
    page.until(lambda: not page.execute_script("return window.isOld"), "the page has reloaded")
    page.find("[name=username]")


def enter_password(page, person):
    page.fill("username", person.name)
    page.fill("password", PASSWORD + "\n")


def inspect(page, view):
    """Runs axe. With ROOST_PICTURES, it also saves screenshots in that folder."""
    page.until(lambda: page.execute_script(IS_STILL))
    assert violations(page) == [], view
    if folder := os.environ.get("ROOST_PICTURES"):
        for size, theme in (((390, 844), "dark"), ((1440, 900), "light")):
            page.resize(*size)
            page.theme(theme)
            page.execute_script("document.querySelector('.factors')?.scrollIntoView({ block: 'center' })")
            page.picture(f"{folder}/factor-{view}-{theme}.png")


def typed_key(page):
    return App("otpauth://totp/typed?secret=" + page.find("dialog .copyable code").text.replace(" ", ""))


def save_recovery_codes(page):
    codes = page.find("dialog .recovery-codes").text.split()
    assert len(codes) == 10
    inspect(page, "recovery-codes")
    page.click("Done")
    return codes


@pytest.mark.skipif(not shutil.which("zbarimg"), reason="zbarimg is not installed")
def test_scan_the_qr_code_and_sign_in_with_a_code(boss, page, tmp_path):
    ada = register(boss.node)
    page.sign_in(ada.name)
    page.theme("dark")
    page.go("#/settings/security")
    page.click("Set up")
    page.find("dialog .qr-code")
    inspect(page, "setup")
    page.picture(tmp_path / "screen.png")
    page.theme("light")
    url = subprocess.run(
        ["zbarimg", "-q", "--raw", "--nodbus", tmp_path / "screen.png"], capture_output=True, text=True, check=True
    )
    app = App(url.stdout.strip())
    assert (app.totp.issuer, app.totp.name, app.totp.secret) == ("Harbour", ada.name, typed_key(page).totp.secret)
    page.fill("code", app.wrong_code() + "\n")
    page.sees("Each setup has a new key", "dialog .field-error")
    page.type(app.code() + "\n")
    codes = save_recovery_codes(page)
    page.sees("10 of 10 left")

    sign_out(page)
    enter_password(page, ada)
    field = page.find("[name=totp]")
    assert (field.get_attribute("autocomplete"), field.get_attribute("inputmode")) == ("one-time-code", "numeric")
    inspect(page, "code")
    code = app.code()
    page.driver.execute_cdp_cmd("Input.insertText", {"text": f"{code[:3]} {code[3:]} "})
    page.click("Verify")
    page.find("nav.sidebar")

    sign_out(page)
    enter_password(page, ada)
    page.click("Use a recovery code")
    assert page.find("[name=totp]").get_attribute("inputmode") == "text"
    page.type(codes[0] + "\n")
    page.find("nav.sidebar")
    page.go("#/settings/security")
    page.sees("9 of 10 left")
    page.click("Get new codes")
    page.fill("password", PASSWORD + "\n")
    codes = save_recovery_codes(page)
    page.sees("10 of 10 left")
    page.click("Remove the authenticator app")
    page.fill("code", codes[0] + "\n")
    page.sees("Protect your account")
    assert ok(ada.get("/v1/users/me"))["second_factor"] is False


@pytest.mark.long
def test_add_a_passkey_and_sign_in_with_it(boss, page):
    ada = register(boss.node)
    page.sign_in(ada.name)
    page.go("#/settings/security")
    page.click("Add a passkey")
    page.fill("name", "<i>Laptop</i>")
    inspect(page, "passkey")
    page.click("Continue")
    save_recovery_codes(page)
    page.sees("<i>Laptop</i>", ".factors .passkey")
    page.click("Add a passkey")
    page.click("Continue")
    page.sees("already has a passkey", "dialog")

    sign_out(page)
    inspect(page, "sign-in")
    page.click("Sign in with a passkey")
    page.find("nav.sidebar")
    page.go("#/settings/security")
    page.sees("last used", ".factors .passkey")
    inspect(page, "settings")
    page.click("Remove the passkey <i>Laptop</i>")
    page.click("Remove", "dialog button")
    page.sees("Protect your account")
    sign_out(page)
    page.click("Sign in with a passkey")
    page.sees("This passkey was not accepted")


LOSE_RESPONSE = """
const [path, real] = [arguments[0], fetch]
window.fetch = async (url, request) => {
  const response = await real(url, request)
  if (!String(url).endsWith(path) || request.method !== "POST") return response
  window.fetch = real
  throw new TypeError("lost")
}
"""


@pytest.mark.long
@pytest.mark.parametrize("path", ["/auth/totp/confirm", "/auth/passkeys"])
def test_an_enrolment_whose_response_is_lost_still_ends_with_recovery_codes(boss, page, path):
    ada = register(boss.node)
    page.sign_in(ada.name)
    page.go("#/settings/security")
    page.execute_script(LOSE_RESPONSE, path)
    if path == "/auth/passkeys":
        page.click("Add a passkey")
        page.click("Continue")
    else:
        page.click("Set up")
        page.fill("code", typed_key(page).code() + "\n")
    page.sees("get new recovery codes", "dialog")
    page.fill("password", PASSWORD + "\n")
    save_recovery_codes(page)
    page.sees("10 of 10 left")


@pytest.mark.long
def test_an_open_page_makes_its_user_enrol_when_a_factor_becomes_required(boss, page):
    ada = register(boss.node)
    page.sign_in(ada.name)
    page.find(".perch[data-state=live]")
    require(boss, "everyone")
    page.sees("Harbour requires two-factor authentication")
    assert not page.all("nav.sidebar")
    page.driver.refresh()
    page.sees("Harbour requires two-factor authentication")
    inspect(page, "required")
    page.click("Set up an authenticator app")
    page.fill("code", typed_key(page).code() + "\n")
    save_recovery_codes(page)
    page.find(".perch[data-state=live]")


@pytest.mark.long
def test_a_new_sign_in_enrols_with_a_passkey_which_a_password_then_cannot_replace(boss, page):
    ada = register(boss.node)
    require(boss, "everyone")
    enter_password(page, ada)
    page.click("Add a passkey")
    page.click("Continue")
    save_recovery_codes(page)
    page.find(".perch[data-state=live]")
    sign_out(page)
    enter_password(page, ada)
    page.sees("Sign in with your passkey, or enter one of your recovery codes.")
    page.click("Sign in with a passkey")
    page.find(".perch[data-state=live]")


@pytest.mark.long
def test_tabs_of_a_session_from_before_the_enrolment_ask_to_sign_in_again(boss, page):
    ada = register(boss.node)
    page.sign_in(ada.name)
    first = page.driver.current_window_handle
    page.driver.switch_to.new_window("tab")
    page.driver.get(page.address)
    page.find(".perch[data-state=live]")
    app = App.enrol(ada)
    require(boss, "everyone")
    page.sees("You signed in here with only your password")
    page.driver.close()
    page.driver.switch_to.window(first)
    page.click("Sign in again")
    enter_password(page, ada)
    page.fill("totp", app.code() + "\n")
    page.find(".perch[data-state=live]")


@pytest.mark.long
def test_an_administrator_resets_a_second_factor(boss, page):
    ada = register(boss.node, "aaa")
    App.enrol(ada)
    enter_password(page, boss)
    page.fill("totp", boss.app.code() + "\n")
    page.find("nav.sidebar")
    page.go("#/admin/people")
    page.find(".has-factor")
    inspect(page, "people")
    page.click("Actions for @aaa")
    page.click("Reset 2FA…")
    page.sees("Reset two-factor authentication for aaa?", "dialog")
    page.sees("Their devices stay signed in", "dialog")
    inspect(page, "reset")
    page.click("Reset", "dialog button")
    page.until(lambda: not page.all("dialog"))
    assert ok(ada.get("/v1/users/me"))["second_factor"] is False


@pytest.mark.long
def test_an_old_session_is_asked_for_the_password(tmp_path):
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node)
        with Browser(node.http) as page:
            page.sign_in(ada.name)
            node.terminate()
            node.environment = clock.ahead(tmp_path, 1)
            node.start().wait_ready()
            page.go("#/settings/security")
            page.driver.refresh()
            page.sees("Not available until an administrator sets a public URL")
            page.click("Set up")
            page.fill("password", "not this one\n")
            page.find("dialog .field-error")
            inspect(page, "password")
            page.fill("password", PASSWORD + "\n")
            page.find("dialog .qr-code")


@pytest.mark.long
def test_typing_replaces_a_wrong_code_and_removing_the_last_factor_warns(boss, page):
    ada = register(boss.node)
    app = App.enrol(ada)
    require(boss, "everyone")
    page.fill("username", "ada@example.org")
    page.fill("password", PASSWORD + "\n")
    page.sees("not your email address", ".field-error")
    enter_password(page, ada)
    page.fill("totp", app.wrong_code() + "\n")
    page.sees("The code is wrong", ".field-error")
    page.type(app.code() + "\n")
    page.find(".perch[data-state=live]")
    page.go("#/settings/security")
    page.click("Remove the authenticator app")
    page.sees("This is your last second factor", "dialog")
    inspect(page, "last-factor")


@pytest.mark.long
def test_a_session_that_ends_before_the_enrolment_leads_to_signing_in(boss, page):
    ada = register(boss.node)
    require(boss, "everyone")
    enter_password(page, ada)
    page.sees("Harbour requires two-factor authentication")
    ok(boss.put(f"/v1/admin/users/{ada.id}/password", {"new_password": "another long password"}))
    page.until(lambda: ada.get("/v1/users/me").status_code == 401)
    page.driver.refresh()
    page.find("[name=username]")

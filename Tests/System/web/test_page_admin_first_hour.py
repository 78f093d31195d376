"""What a new workspace asks for: addresses, a relay, an import, and settings in the installation's own form."""

import pytest
from roostkit.browser import Browser
from roostkit.mail import PUBLIC_URL, mail_options, verify
from roostkit.nodes import Cluster
from roostkit.packaged import packaged_node
from roostkit.rest import PASSWORD, register, unique
from roostkit.rights import ok

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]
ADD = "Add your email address"


def restart(node, *options):
    node.terminate()
    node.options += options
    node.start().wait_ready()


def reload(page):
    page.driver.refresh()
    page.find(".perch[data-state=live]")


def test_the_welcome_card_asks_for_an_address_once_mail_is_on(smtp):
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        general, other = ada.channel("general")["id"], ada.channel("other")["id"]
        ok(ada.put("/v1/admin/settings", {"name": "Harbor", "public_url": PUBLIC_URL, "default_channels": [general]}))
        with Browser(f"{node.http}/#/c/{general}") as page:
            ben = register(node, "ben")
            page.sign_in("ben")
            assert ADD not in page.find(".welcome", "Add a picture").text
            page.click("Close", ".welcome button")

            restart(node, *mail_options(smtp.url))
            reload(page)
            assert "Add a picture" not in page.find(".welcome", "You have no verified email address").text
            page.click(ADD)
            page.fill("email", address := f"{unique('ben')}@example.org")
            page.fill("password", PASSWORD)
            page.click("Send link")
            smtp.wait(address, "verify")
            page.sees("Verify your email address", ".welcome button")
            verify(ben, smtp)
            page.until(lambda: page.all(".welcome[hidden]"), "the card has gone")
            reload(page)
            page.until(lambda: page.all(".welcome[hidden]"), "it stays away")

        # Not a new member, and not in #general.
        with Browser(f"{node.http}/#/c/{other}") as page:
            page.sign_in("ada")
            page.sees(ADD, ".welcome")
            page.click("Close", ".welcome button")
            reload(page)
            page.until(lambda: page.all(".welcome[hidden]"), "it stays closed")

        register(node, "cleo")
        with Browser(f"{node.http}/#/c/{general}") as page:
            page.sign_in("cleo")
            assert "Add a picture" in page.find(".welcome", ADD).text
            assert page.complaints() == []


def test_a_packaged_workspace_leads_to_importing_and_shows_variables():
    with packaged_node() as node, Browser(node.start().wait_ready().http) as page:
        page.sign_up("ada")
        page.click("Coming from Slack or Mattermost? Import first")
        page.sees("roost ctl import", ".manual")
        page.click("Import", ".admin-nav a")
        page.sees("--user ada", ".import-hint")

        page.click("Overview", ".admin-nav a")
        page.find(".findings a", "There is no relay").click()
        page.sees("ROOST_TURN_SECRET=", ".setting-advice")
        for part, line in [
            ("mail", "ROOST_MAIL_URL=smtp://"),
            ("calls", "ROOST_TURN_URL=turn:"),
            ("sign-on", "ROOST_PROVIDERS=/etc/roost/providers.json"),
        ]:
            page.go(f"#/admin/{part}")
            text = page.find(".setting-advice", line).text
            assert "/etc/roost/roost.env" in text and "sudo systemctl restart roost" in text and "--" not in text
        page.go("#/admin/backup")
        page.sees("sudo roost-setup backup /mnt/backup/roost", "pre")
        assert page.all(".setting-advice") == []
        assert page.complaints() == []


def test_a_plain_node_shows_options_and_the_overview_follows_the_relay():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        ok(ada.put("/v1/admin/settings", {"name": "Harbor", "call_relay_only": True}))
        with Browser(node.http) as page:
            page.sign_in("ada")
            page.go("#/admin/mail")
            assert "systemctl" not in page.find(".setting-advice", "--mail-url smtp://").text
            page.go("#/admin/overview")
            page.sees("Calls cannot connect", ".findings [data-state=bad]")
            node.environment["ROOST_TURN_SECRET"] = "a secret of the test"
            restart(node, "--turn-url", f"turn:{node.peer}")
            page.driver.refresh()
            page.sees("A relay is set up", ".findings [data-state=good]")

"""An administrator erases a person who has left."""

import pytest
from roostkit.browser import Browser
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.rights import ok
from selenium.webdriver.support.select import Select


@pytest.mark.usefixtures("chromium")
def test_a_deactivated_person_is_erased_in_the_list_of_people():
    with Cluster(1, ["--registration", "open", "--rate-limits", "off", "--shards", "16"]) as cluster:
        node = cluster.start().nodes[0]
        ada, ben = register(node, "ada"), register(node, "ben")
        channel = ben.channel()["id"]
        ben.say(channel, "mine")
        ok(ada.post(f"/v1/admin/users/{ben.id}/deactivate"))
        with Browser(node.http) as page:
            page.sign_in("ada")
            page.go("#/admin/people?status=deactivated")
            page.find("tbody tr", "ben").find_element("css selector", "[aria-haspopup=menu]").click()
            page.click("Erase…", ".menu button")
            Select(page.find("dialog select")).select_by_value("redact")
            page.click("Erase", "dialog button")
            until(lambda: ada.history(channel)[0]["deleted_at"], what="the redaction")
            page.go("#/admin/audit")
            page.sees("deleted the messages of", "main.admin")
            assert page.complaints() == []

"""An imported workspace in the web client."""
import pytest
from roostkit.browser import Browser
from roostkit.exports import SlackExport, run_import
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD, register

pytestmark = pytest.mark.usefixtures("chromium")


@pytest.mark.long
def test_old_messages_are_shown_and_found_with_their_year(tmp_path):
    export = SlackExport()
    ada, kim = export.user("ada"), export.user("kim", {"display_name": "Kim K"})
    room = export.channel("lobby", [ada, kim])
    root = export.say(room, kim, f"<@{ada}> the *printer* is broken")
    export.say(room, kim, "never mind", thread_ts=root["ts"])
    with Cluster(1) as cluster:
        cluster.start()
        admin = register(cluster.nodes[0], "importer")
        admin.put("/v1/admin/settings", {"name": "Imported"}).raise_for_status()
        result = run_import(admin, "slack", export.write(tmp_path / "export.zip"), "--map", f"{ada}={admin.name}")
        with Browser(cluster.nodes[0].http) as page:
            page.sign_in(admin.name)
            page.find(".sidebar", "lobby")
            page.go(f"#/c/{result.channel_id(room)}")
            page.find(".message strong", "printer")
            page.find(".message .replies", "2021")
            page.go("#/search?q=printer")
            page.find(".results time", "2021")
            page.go("#/admin/invites")
            page.find(".import-hint", f"--user {admin.name}")
            assert page.complaints() == []


@pytest.mark.long
def test_a_link_shows_the_username_and_signs_its_person_in(tmp_path):
    export = SlackExport()
    ben = export.user("ben.o'neil")
    export.say(export.channel("hidden", [ben], "groups"), ben, "mine")
    with Cluster(1) as cluster:
        admin = register(cluster.start().nodes[0], "importer")
        admin.put("/v1/admin/settings", {"name": "Imported"}).raise_for_status()
        result = run_import(admin, "slack", export.write(tmp_path / "export.zip"), links=True)
        with Browser(cluster.nodes[0].http) as page:
            page.sign_in(admin.name)
            page.driver.get(result.links["ben.o-neil"])
            page.sees("will be signed out")
            assert page.find("[name=username]").get_attribute("value") == "ben.o-neil"
            page.fill("new_password", PASSWORD)
            page.click("Set password")
            page.sees("Your username is ben.o-neil")
            page.click("Continue")
            page.find(".sidebar", "hidden")


@pytest.mark.long
def test_a_manifest_chooses_the_imported_bot_of_its_name(tmp_path):
    export = SlackExport()
    bot = export.user("pager", is_bot=True)
    export.say(export.channel("alerts", [bot]), bot, "db down")
    with Cluster(1) as cluster:
        admin = register(cluster.start().nodes[0], "importer")
        admin.put("/v1/admin/settings", {"name": "Imported"}).raise_for_status()
        result = run_import(admin, "slack", export.write(tmp_path / "export.zip"))
        with Browser(cluster.nodes[0].http) as page:
            page.sign_in(admin.name)
            page.go("#/settings/integrations")
            page.click("New Slack app…")
            page.fill("manifest", "display_information: {name: Pager}")
            page.until(lambda: page.find("[name=bot_id]").get_attribute("value") == result.user_id(bot))
            page.click("Create")
            page.sees("SLACK_BOT_TOKEN")
            assert page.complaints() == []
        assert admin.get(f"/v1/bots/{result.user_id(bot)}/app").status_code == 200

"""A tab that was opened before an upgrade, and asks for a module that the new version has moved."""

import shutil

import pytest

from roostkit.browser import OTHER_NAME, Browser
from roostkit.nodes import ROOT, Cluster
from roostkit.releases import PREVIOUS, needs_previous
from roostkit.rest import register

pytestmark = pytest.mark.usefixtures("chromium")


def client_with_other_paths(folder):
    shutil.copytree(ROOT / "Web", folder, ignore=shutil.ignore_patterns("README.md"))
    (folder / "source/ui").rename(folder / "source/page")
    start = folder / "source/start.js"
    start.write_text(start.read_text().replace('"./ui/', '"./page/'))
    return folder


@pytest.mark.long
@pytest.mark.parametrize("old", ["folder", pytest.param("release", marks=needs_previous)])
def test_an_old_tab_reloads_into_the_same_place_and_keeps_its_draft(tmp_path, old):
    with Cluster(1) as cluster:
        node = cluster.nodes[0]
        options = node.options
        if old == "release":
            node.program = PREVIOUS
        else:
            node.options = [*options, "--web", str(client_with_other_paths(tmp_path / "Web"))]
        cluster.start()
        ada = register(node, "ada")
        room = ada.channel()["id"]
        root = ada.post("/v1/messages", {"channel_id": room, "text": "before the upgrade"}).json()
        # Under this name there is no service worker, which would have the old modules.
        with Browser(f"{node.http.replace('127.0.0.1', OTHER_NAME)}/#/c/{room}") as page:
            page.sign_in("ada")
            page.find(".channel .composer textarea").send_keys("unfinished")
            # An import that the node's stop interrupts stays failed, so the tab first finishes loading.
            page.wait_for_outage_modules("/app-layout.js")
            page.execute_script("window.isOld = true")
            node.terminate()
            node.program, node.options = None, options
            cluster.start()

            if old == "folder":  # It has the thread panel already.
                page.go("#/settings")
                page.find("main[aria-label=Settings]")
            page.go(f"#/c/{room}/t/{root['seq']}")
            page.sees("before the upgrade", ".thread")
            assert page.find(".channel .composer textarea").get_attribute("value") == "unfinished"
            if page.execute_script("return window.isOld"):
                # The previous release may have loaded the thread panel in advance, and then needs no reload.
                assert old == "release"
                # Its other pages may need one by hand, as upgrade.md says.
                page.go("#/settings")
                page.driver.refresh()
                page.find("main[aria-label=Settings]")
                page.go(f"#/c/{room}")
                assert page.find(".channel .composer textarea").get_attribute("value") == "unfinished"
                return

            # A second reload so soon could be the start of a loop, so the import fails instead.
            again = "import('/page/old/source/page/gone.js').catch((error) => arguments[0](error.message))"
            page.execute_script("window.isSame = true")
            assert "older than the node" in page.driver.execute_async_script(again)
            assert page.execute_script("return window.isSame")

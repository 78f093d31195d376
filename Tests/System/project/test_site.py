"""The site that scripts/docs builds from the manual."""

import functools
import html
import http.server
import json
import re
import runpy
import subprocess
import threading

import pytest
from roostkit.browser import Browser
from roostkit.manual import FENCE, anchors
from roostkit.nodes import ROOT

PAGES = sorted({*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("[A-Za-z]*/README.md")})


def build(out):
    return subprocess.run([ROOT / "scripts/docs", out], capture_output=True, text=True, timeout=300)


def built_name(page):
    path = str(page.relative_to(ROOT))
    if path == "README.md":
        return "about.html"
    return path.removeprefix("docs/").replace("README.md", "index.md").removesuffix(".md") + ".html"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    out = tmp_path_factory.mktemp("site")
    done = build(out)
    assert (out / "index.html").exists(), done.stderr
    return out, done


@pytest.fixture
def site(built):
    return built[0]


def test_the_site_builds_without_a_warning(built):
    _, done = built
    assert done.returncode == 0 and "warning" not in done.stderr.lower(), done.stderr


def test_no_template_is_left_unrendered(site):
    pages = [*site.rglob("*.html"), *site.rglob("*.xml")]
    assert [page for page in pages if re.search(r"\{%-? (for|if|block|extends) ", page.read_text())] == []


def test_every_page_is_in_the_navigation(site):
    listed = re.findall(r'<a href="([^"#]+)" class="md-nav__link', (site / "index.html").read_text())
    assert {built_name(page) for page in PAGES} == set(listed)


def test_every_page_has_the_anchors_and_code_blocks_that_it_has_on_a_forge(site):
    for page in PAGES:
        text = (site / built_name(page)).read_text()
        assert {html.unescape(each) for each in re.findall(r'<h\d id="([^"]+)"', text)} == anchors(page), page
        assert text.count("<pre>") >= len(FENCE.findall(page.read_text())), page


def test_no_page_loads_anything_from_another_host(site):
    outside = re.compile(r'<(?!a )\w+ [^>]*\b(?:src|href)="(?:https?:)?//[^"]*')
    assert [found for page in site.rglob("*.html") for found in outside.findall(page.read_text())] == []


def test_output_has_no_copy_button_and_the_home_page_no_doubled_title(site):
    tutorial = (site / "tutorials/first-server.html").read_text()
    outputs = (ROOT / "docs/tutorials/first-server.md").read_text().count("```text")
    assert tutorial.count("output no-copy") == outputs > 0
    assert "<title>Home - Roost manual</title>" in (site / "index.html").read_text()


def test_every_page_has_its_part_and_an_excerpt_in_search(site):
    entries = json.loads((site / "search/search_index.json").read_text())["docs"]
    pages = {entry["location"]: entry for entry in entries if "#" not in entry["location"]}
    assert pages["guide/channels.html"]["tags"] == ["User guide"]
    assert [name for name, entry in pages.items() if not entry["text"]] == []


def test_lists_and_links_are_rewritten_but_code_is_not():
    forge = runpy.run_path(ROOT / "scripts/site/forge.py")
    steps = "Do:\n1. Run\n   ```sh\n   - a\n   ```\n   Then:\n   - this\n2. End"
    regular = "Do:\n\n1. Run\n\n    ```sh\n    - a\n    ```\n\n    Then:\n\n    - this\n2. End"
    assert forge["with_regular_blocks"](steps).replace("\n\n2.", "\n2.") == regular
    links = "[`a`](b) `[c](d)` [e](https://example.org)\n```\n[f](g)\n```"
    assert forge["with_links"](links, lambda _, target: target).strip() == links.replace("[`a`](b)", "b")


def test_a_directory_with_other_files_is_not_emptied(tmp_path):
    (tmp_path / "notes.txt").write_text("mine")
    done = build(tmp_path)
    assert done.returncode == 1 and "name another directory" in done.stderr
    assert (tmp_path / "notes.txt").read_text() == "mine"


@pytest.mark.long
def test_two_builds_give_the_same_bytes(site, tmp_path):
    build(tmp_path)
    done = subprocess.run(["diff", "-rq", site, tmp_path], capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stdout


@pytest.fixture(params=["served", "disk"])
def address(request, site):
    if request.param == "disk":
        yield site.as_uri() + "/"
        return
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=site)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


FIRST_RESULTS = """
const found = document.querySelectorAll(".md-search-result__item > a:first-child")
return [...found].slice(0, 3).map((link) => link.href.slice(arguments[0].length).split(/[?#]/)[0])
"""


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_search_finds_tasks_first_and_asks_no_other_host(address):
    with Browser(address + "admin/install.html") as browser:
        field = browser.find(".md-search__input")
        field.click()
        for words, page in {
            "backup": "admin/backup.html",
            "legal hold": "admin/holds.html",
            "ROOST_TURN_URL": "admin/calls.html",
            "import slack": "admin/import.html",
            "threads": "guide/messages.html",
            "upgrade": "admin/upgrade.html",
            "change domain": "admin/tls-and-proxies.html",
            "forgot admin password": "admin/workspace.html",
            "delete old files disk space": "admin/files.html",
            "invitation email not sent": "admin/mail.html",
            "force password reset all users": "admin/workspace.html",
            "do not disturb at night": "guide/notifications.html",
            "read receipts": "guide/channels.html",
            "delete my account": "guide/account.html",
            "iOS app": "guide/devices.html",
            "bots send images": "api/bots.html",
            "bot rate limit too many requests": "api/bots.html",
            "migrate server": "admin/cluster.html",
            "back to one node": "admin/cluster.html",
            "subpath": "admin/tls-and-proxies.html",
            "caddy": "admin/tls-and-proxies.html",
            "cloudflare": "admin/tls-and-proxies.html",
            "LAN": "admin/tls-and-proxies.html",
            "staging": "admin/restore.html",
            "restore deleted channel": "admin/restore.html",
            "undelete": "admin/restore.html",
            "high availability": "admin/cluster.html",
            "NFS": "admin/backup.html",
            "add users": "admin/workspace.html",
            "uninstall": "admin/install.html",
            "kuber": "admin/kubernetes.html",
        }.items():
            field.clear()
            field.send_keys(words)
            browser.until(lambda page=page: page in browser.execute_script(FIRST_RESULTS, address), f"{page} is found")
        requested = browser.execute_script("return performance.getEntriesByType('resource').map((each) => each.name)")
        assert [url for url in requested if not url.startswith((address, "blob:"))] == []
        assert browser.complaints() == []


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_a_wide_table_scrolls_on_a_phone_and_the_page_does_not(site):
    with Browser((site / "admin/metrics.html").as_uri(), size=(390, 844)) as browser:
        browser.find(".md-typeset__scrollwrap")
        assert browser.execute_script("""
            const tables = [...document.querySelectorAll(".md-typeset__scrollwrap")]
            return tables.some((table) => (table.scrollLeft = 20) && table.scrollLeft > 0)""")
        assert browser.execute_script("return document.documentElement.scrollWidth") == 390


def test_the_tools_accept_the_python_of_debian_12():
    script = """
from importlib.metadata import distributions
from packaging.specifiers import SpecifierSet
print([each.name for each in distributions() if "3.11.2" not in SpecifierSet(each.metadata.get("Requires-Python", ""))])
"""
    assert subprocess.check_output([ROOT / ".build/tools/mkdocs/bin/python", "-c", script], text=True) == "[]\n"

"""The consent page with the official MCP client, and the lists of connected apps."""

import asyncio
import re
from urllib.parse import urlsplit

import httpx2
import pytest
from mcp import Client
from mcp.client.oauth import BrowserAuth
from mcp.client.streamable_http import streamable_http_client
from roostkit import cleartext
from roostkit.accessibility import violations
from roostkit.browser import Browser
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.oauth import CLIENTS, GRANTS, App, allow_clients, answer_of, document_server, holder_of, tool, works
from roostkit.oidc import Provider, providers_option
from roostkit.rest import PASSWORD, register
from roostkit.rights import ok
from roostkit.tls import Certificate

pytestmark = pytest.mark.usefixtures("chromium")
OPEN = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
BOX = "form.consent [name=write]"


class Balancer(httpx2.AsyncHTTPTransport):
    """Sends each request to the next running node."""

    def __init__(self, nodes, visited):
        super().__init__()
        self.nodes, self.visited = nodes, visited

    async def handle_async_request(self, request):
        running = [node for node in self.nodes if node.is_running()]
        self.visited.append(running[len(self.visited) % len(running)])
        url = request.url.copy_with(port=urlsplit(self.visited[-1].http).port)
        moved = httpx2.Request(request.method, url, headers=request.headers, content=await request.aread())
        return await super().handle_async_request(moved)


def use_an_assistant(cluster, page, document=None):
    """It signs in, may only read, asks again, posts, and loses its access."""
    ada = register(cluster.nodes[0], "ada")
    cluster.wait_replicated(ada.token, voters=len(cluster.nodes))
    allow_clients(ada, nodes=cluster.nodes)
    channel = ada.channel("plans", "private")["id"]
    ada.say(channel, "the plan")
    asked, visited = [], []

    def decide(url):
        page.driver.get(url)
        if not asked:
            page.fill("username", "ada")
            page.fill("password", PASSWORD + "\n")
        asked.append(page.find("form.consent").text)
        page.sees("Connect Scribe to Roost?", "h2")
        assert violations(page) == []
        assert not page.find(BOX).is_selected()
        if len(asked) == 2:
            page.find(BOX).click()
        page.click("Allow" if len(asked) < 3 else "Deny")

    def http(**options):
        return httpx2.AsyncClient(transport=Balancer(cluster.nodes, visited), timeout=30, **options)

    async def talk():
        auth = BrowserAuth(
            "Scribe",
            client_metadata_url=document,
            http_client_factory=http,
            open_url=lambda url: asyncio.to_thread(decide, url),
        )
        async with (
            http(auth=auth) as connection,
            Client(streamable_http_client(ada.node.http + "/mcp", http_client=connection)) as client,
        ):
            read = await client.call_tool("read_messages", {"channel": "plans"})
            assert read.content[0].text.endswith("ada: the plan")
            if len(cluster.nodes) > 1:
                cluster.nodes[-1].kill()
                until(lambda: ada.get(GRANTS).is_success and ada.get("/v1/users/me/channels").is_success, 60)
            await client.call_tool("post_message", {"channel": "plans", "text": "a summary"})
            await asyncio.to_thread(disconnect, page, ada, channel)
            with pytest.raises(Exception, match="access_denied|declined"):
                await client.call_tool("read_messages", {"channel": "plans"})

    asyncio.run(talk())
    assert set(visited) == set(cluster.nodes)
    assert all("Let the app post in your name" in text for text in asked) and len(asked) == 3
    assert "direct messages" in asked[0] and "Any program on this device" in asked[0]
    return asked[0]


def disconnect(page, ada, channel):
    page.driver.get(f"{ada.node.http}/#/c/{channel}")
    page.sees("via Scribe", ".message")
    page.go("#/settings")
    page.click("Connected apps", ".settings-nav a")
    page.sees(ada.node.http + "/mcp", ".copyable")
    page.sees("Reads and writes", ".connected-apps li")
    assert len(page.all(".connected-apps li")) == 1 and len(ok(ada.get(GRANTS))["items"]) == 2
    page.click("Disconnect", ".connected-apps li button")
    page.click("Disconnect", "dialog button.grave")
    page.sees("No connected apps")


def test_the_official_client_registers_and_acts_as_the_person():
    with Cluster(1, OPEN) as cluster, Browser(cluster.start().nodes[0].http) as page:
        assert "chose its own name" in use_an_assistant(cluster, page)


@pytest.mark.long
def test_a_client_that_only_refreshes_after_a_403_posts_if_the_person_lets_it(alone):
    ada = register(alone, "ada")
    allow_clients(ada)
    channel, app = ada.channel()["id"], App.registered(alone, redirect_uri=alone.http + "/ready")
    challenge = cleartext.post(alone.http + "/mcp", json={}).headers["www-authenticate"]
    named = re.search(r'scope="(.*?)"', challenge)[1]

    def ask(scope):
        page.driver.get(f"{alone.http}/oauth/authorize?{app.query(scope=scope)}")
        page.find("form.consent")

    def allow(ticks):
        if ticks:
            page.find(BOX).click()
        page.click("Allow")
        page.until(lambda: "/ready?" in page.driver.current_url)
        answer = answer_of(page.driver.current_url)
        assert answer["state"] == "a b&c"
        return holder_of(ada, app.redeem(answer["code"]))

    def post(holder):
        response = tool(holder, "post_message", channel=channel, text=holder.grant["scope"])
        if response.status_code == 403:
            response = tool(holder_of(ada, app.refresh(holder)), "post_message", channel=channel, text="refreshed")
        return holder.grant["scope"], response.status_code

    with Browser(alone.http) as page:
        page.sign_in("ada")
        for scope in (named, None):
            for ticks, outcome in [(False, ("read", 403)), (True, ("read write", 200))]:
                ask(scope)
                assert post(allow(ticks)) == outcome
        offers = {"read": False, "openid": False, "offline_access read": False, "offline_access": True}
        for scope, is_offered in offers.items():
            ask(scope)
            assert bool(page.all(BOX)) == is_offered

        ask("write")
        page.click("Allow")
        page.sees("This app only posts", ".field-error")
        assert "Read what" not in page.find("form.consent").text and violations(page) == []
        assert post(allow(ticks=True)) == ("write", 200)
        ask("write")
        page.click("Deny")
        page.until(lambda: "error=access_denied" in page.driver.current_url)
    assert sorted(each["text"] for each in ada.history(channel)) == ["read write", "read write", "write"]


@pytest.mark.long
def test_the_official_client_has_a_document_and_each_step_goes_to_another_node(tmp_path):
    with (
        document_server(Certificate(tmp_path)) as documents,
        Cluster(3, OPEN + documents.options) as cluster,
        Browser(cluster.start().nodes[0].http) as page,
    ):
        document = documents.publish(redirect_uris=["http://127.0.0.1/cimd/callback"])
        shown = use_an_assistant(cluster, page, document)
        assert "Published by" in shown and "chose its own name" not in shown


@pytest.mark.long
def test_the_request_survives_a_sign_in_at_a_provider(tmp_path):
    with Provider() as idp, Cluster(1, OPEN + providers_option(tmp_path, {"acme": idp.settings()})) as cluster:
        node = cluster.start().nodes[0]
        allow_clients(register(node, "boss"))
        app = App.registered(node, redirect_uri=node.http + "/ready")
        with Browser(f"{node.http}/oauth/authorize?{app.query(state='s' * 500)}") as page:
            page.click("Sign in with Acme")
            page.find("form.consent")
            page.driver.refresh()
            page.click("Allow")
            page.until(lambda: "/ready?" in page.driver.current_url)
            answer = answer_of(page.driver.current_url)
            assert answer["state"] == "s" * 500 and app.redeem(answer["code"]).is_success

            page.driver.get(f"{node.http}/oauth/authorize?{app.query(redirect_uri=node.http + '/other')}")
            page.sees("redirect_uri is not one of", ".refusal")
            page.click("Open Roost")
            page.find("nav.sidebar")


@pytest.mark.long
def test_an_administrator_turns_it_on_creates_an_app_and_removes_it(alone):
    ada = register(alone, "ada")
    ok(ada.put("/v1/admin/settings", {"public_url": alone.http}))

    def choose(row, item):
        page.find("tbody tr", row).find_element("css selector", "[aria-haspopup=menu]").click()
        page.click(item, ".menu button")

    with Browser(alone.http) as page:
        page.sign_in("ada")
        page.go("#/admin/connected-apps")
        page.click("Open settings")
        page.find("[name=oauth_clients]").send_keys("Approved\n")
        until(lambda: ada.get(CLIENTS).is_success)
        page.go("#/admin/connected-apps")
        page.click("Add app")
        page.click("Create your own…", ".menu button")
        page.fill("name", "Wiki")
        page.fill("redirect_uris", "https://notes.example/callback")
        page.click("Create", "dialog button")
        page.sees("Client secret of Wiki", "dialog")
        secret, client_id = (each.text for each in page.all("dialog .copyable code"))
        app = App(alone, client_id, secret=secret)
        holders = [app.connect(ada), app.connect(ada, scope="read write")]

        page.go("#/admin/connected-apps")
        choose("Wiki", "Disconnect…")
        page.click("Disconnect", "dialog button.grave")
        until(lambda: not any(works(each) for each in holders))
        holder = holder_of(ada, app.redeem(app.code(ada)))
        page.click("Approved apps")
        choose("Wiki", "Remove…")
        page.click("Remove", "dialog button.grave")
        page.sees("No approved apps")
        assert not works(holder)
        page.go("#/admin/audit")
        for sentence in ("connected the app Wiki", "disconnected the app Wiki", "removed the approved app Wiki"):
            page.sees(sentence, "main.admin")
        assert page.complaints() == []

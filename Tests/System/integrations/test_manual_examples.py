"""The first examples of the pages on integrations, run as they stand there."""

import json
import os
import subprocess
import sys
from urllib.parse import urlsplit

import pytest
from roostkit import cleartext
from roostkit.bots import make
from roostkit.manual import FENCE
from roostkit.nodes import ROOT, Cluster
from roostkit.oauth import CLIENTS, GRANTS, allow_clients, answer_of
from roostkit.receiver import Receiver
from roostkit.rest import register
from roostkit.rights import ok

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def receiver():
    with Receiver() as running:
        yield running


@pytest.fixture(scope="module")
def admin(receiver):
    with Cluster(1, ["--registration", "open", "--shards", "16", "--webhook-allow", receiver.allowed]) as cluster:
        cluster.start()
        yield register(cluster.nodes[0], "grace")


@pytest.fixture(scope="module")
def channel(admin):
    return ok(admin.post("/v1/channels", {"name": "general", "type": "public"}))["id"]


def blocks(page, language):
    return [text for kind, text in FENCE.findall((ROOT / "docs/api" / page).read_text()) if kind == language]


def shell(admin, script, **variables):
    environment = {**os.environ, "no_proxy": "*", "server": admin.node.http, "token": admin.token, **variables}
    done = subprocess.run(
        ["bash", "-euo", "pipefail", "-c", script], env=environment, capture_output=True, text=True, timeout=60
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_an_outgoing_webhook_answers_its_ping(admin, channel, receiver):
    script = blocks("outgoing-hooks.md", "sh")[0].replace("https://ci.example/roost", receiver.url("live", "ci"))
    secret, ping = shell(admin, script, channel=channel).splitlines()
    assert secret.startswith("whsec_") and json.loads(ping)["status"] == 200


def test_a_new_bot_lists_tools_and_posts_as_to_slack(admin, channel):
    token = shell(admin, blocks("bots.md", "sh")[0]).strip()
    assert shell(admin, blocks("mcp.md", "sh")[0], BOT_TOKEN=token) == blocks("mcp.md", "text")[0]
    posted = json.loads(shell(admin, blocks("slack.md", "sh")[0], BOT_TOKEN=token))
    assert posted == {"ok": True, "channel": channel, "ts": admin.history(channel)[-1]["id"]}


def test_a_search_finds_the_first_message(admin, channel):
    admin.say(channel, "Hello, **Roost**")
    assert shell(admin, blocks("search.md", "sh")[0]) == blocks("search.md", "text")[0]


def test_a_provisioned_user_is_found(admin):
    made = ok(admin.post("/v1/admin/scim/token"))
    user = {"schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"], "userName": "ada@example.org"}
    bearer = {"Authorization": f"Bearer {made['token']}"}
    ok(cleartext.post(f"{admin.node.http}/scim/v2/Users", json=user, headers=bearer, timeout=20))
    assert shell(admin, blocks("scim.md", "sh")[0], SCIM_TOKEN=made["token"]) == blocks("scim.md", "text")[0]


def test_the_oauth_flow_ends_with_tokens(admin):
    allow_clients(admin, "approved")
    link, exchange = blocks("oauth.md", "sh")
    client = ok(admin.post(CLIENTS, {"name": "Notes", "redirect_uris": ["http://127.0.0.1:8765/done"]}))["client_id"]
    url, verifier, redirect = shell(admin, link + "echo $verifier $redirect", client=client).split()
    code = answer_of(ok(admin.post(GRANTS, {"query": urlsplit(url).query, "allow": True}))["url"])["code"]
    tokens = json.loads(shell(admin, exchange, client=client, code=code, verifier=verifier, redirect=redirect))
    assert tokens["scope"] == "read write"
    assert tokens.keys() == json.loads(blocks("oauth.md", "text")[0]).keys()


def test_the_first_steps_work_twice_with_a_bots_token_and_show_their_errors(admin, channel):
    steps, token = blocks("README.md", "sh")[1:4], make(admin).token
    for _ in range(2):
        assert shell(admin, "".join(steps), token=token) == "".join(blocks("README.md", "text")[:2])
    for step in steps:
        with pytest.raises(AssertionError, match='"status":401'):
            shell(admin, step, token="wrong", channel=channel)


def test_the_example_bot_says_that_its_token_is_wrong(admin):
    environment = {**os.environ, "no_proxy": "*", "ROOST": admin.node.http, "TOKEN": "bot_wrong"}
    command = [sys.executable, "-c", blocks("bots.md", "python")[0]]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=30)
    assert done.returncode == 1 and "The token is not valid" in done.stderr

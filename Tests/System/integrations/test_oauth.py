"""OAuth's routes and rules. What ends a grant is in test_rights.py, and the consent page in test_page_oauth.py."""

import json
import re
import time
from urllib.parse import urlencode, urlsplit

import pytest
from authlib.integrations.requests_client import OAuth2Session, OAuthError
from roostkit import cleartext, factors
from roostkit.clock import ahead
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.oauth import (
    ALL_GRANTS,
    CALLBACK,
    CLIENTS,
    GRANTS,
    METADATA,
    SETTINGS,
    App,
    allow_clients,
    answer_of,
    document_server,
    error_of,
    holder_of,
    tool,
    works,
)
from roostkit.oidc import Provider, providers_option, sign_in
from roostkit.rest import PASSWORD, Person, check_problem, login, refresh, register, unique
from roostkit.rights import create_bot, ok
from roostkit.tls import Certificate
from websockets.exceptions import ConnectionClosed
from websockets.sync.client import connect

OPEN = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
CHECK = "/v1/oauth/check"
ENDED = (400, "invalid_grant")


@pytest.fixture(scope="module")
def documents(tmp_path_factory):
    with document_server(Certificate(tmp_path_factory.mktemp("documents"))) as server:
        yield server


@pytest.fixture(scope="module")
def workspace(documents):
    with Cluster(1, OPEN + documents.options) as cluster:
        node = cluster.start().nodes[0]
        yield register(node, "boss"), register(node, "ada")


@pytest.fixture
def boss(workspace):
    allow_clients(workspace[0])
    return workspace[0]


@pytest.fixture
def ada(workspace, boss):
    return workspace[1]


@pytest.fixture
def app(boss):
    return App.registered(boss.node)


def test_oauth_is_off_until_the_workspace_has_an_issuer(boss):
    base = boss.node.http
    for change in ({"public_url": None}, {"public_url": "http://chat.example"}):
        check_problem(boss.put(SETTINGS, change), 409, "public_url_missing")
    challenge = cleartext.post(base + "/mcp", json={}).headers["www-authenticate"]
    metadata = f"{base}/.well-known/oauth-protected-resource/mcp"
    assert challenge == f'Bearer resource_metadata="{metadata}", scope="read write"'
    resource = cleartext.get(challenge.split('"')[1], headers={"Origin": "https://elsewhere.example"})
    assert resource.headers["access-control-allow-origin"] == "*"
    assert (resource.json()["resource"], resource.json()["authorization_servers"]) == (base + "/mcp", [base])
    assert cleartext.get(base + "/oauth/authorize?a=%20b").headers["location"] == base + "/#/authorize?a=%20b"

    allow_clients(boss, "off")
    ok(boss.put(SETTINGS, {"public_url": None}))
    check_problem(boss.put(SETTINGS, {"oauth_clients": "any"}), 409, "public_url_missing")
    assert cleartext.post(base + "/mcp", json={}).headers["www-authenticate"] == 'Bearer realm="roost"'
    responses = [boss.get(path) for path in (METADATA, "/oauth/authorize", GRANTS, ALL_GRANTS, CLIENTS)]
    responses += [boss.post(path) for path in ("/oauth/token", "/oauth/register", "/oauth/revoke", CHECK, GRANTS)]
    assert {response.status_code for response in responses} == {404}


def test_an_app_reads_and_writes_as_the_person(ada, app):
    channel = ada.channel(kind="private")["id"]
    own = ada.say(channel, "the plan")
    assert ok(ada.post(CHECK, {"query": app.query()})) == {
        "client_name": "Notes",
        "client_host": None,
        "client_origin": "self_registered",
        "redirect_host": "notes.example",
        "redirect_is_local": False,
        "scopes": ["read"],
    }
    denied = ok(ada.post(GRANTS, {"query": app.query(), "allow": False}))["url"]
    assert answer_of(denied) == {"error": "access_denied", "state": "a b&c", "iss": ada.node.http}

    reader = app.connect(ada)
    assert "the plan" in tool(reader, "read_messages", channel=channel).text
    refusals = {"/mcp": tool(reader, "post_message", channel=channel, text="a"), "": reader.post("/v1/messages")}
    for path, refused in refusals.items():
        assert refused.status_code == 403
        assert refused.headers["www-authenticate"] == (
            'Bearer error="insufficient_scope", scope="read write", '
            f'resource_metadata="{ada.node.http}/.well-known/oauth-protected-resource{path}"'
        )

    writer = app.connect(ada, scope="read write offline_access")
    assert writer.grant["scope"] == "read write"
    ok(tool(writer, "post_message", channel=channel, text="by MCP"))
    by_rest = writer.say(channel, "by REST")
    with connect(ada.node.ws, proxy=None) as socket:
        socket.send(json.dumps({"type": "auth", "token": writer.token}))
        assert "email" not in json.loads(socket.recv(20))["user"]
        socket.send(json.dumps({"type": "send", "channel_id": channel, "text": "by socket", "client_id": "a"}))
        until(lambda: len(ada.history(channel)) == 4)
    due = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3))
    ok(writer.post("/v1/scheduled", {"channel_id": channel, "text": "later", "send_at": due}))
    assert "via" not in own
    ok(writer.patch(f"/v1/messages/{own['id']}", {"text": "rewritten"}))
    ok(ada.patch(f"/v1/messages/{by_rest['id']}", {"text": "corrected"}))
    until(lambda: len(ada.history(channel)) == 5)
    assert [(each["user_id"], each["via"]) for each in ada.history(channel)] == [(ada.id, {"client_name": "Notes"})] * 5
    assert "ada (via Notes): by MCP" in tool(reader, "read_messages", channel=channel).text

    newest = ok(ada.get(GRANTS))["items"][0]
    assert newest["client_name"] == "Notes" and newest["last_used_at"]
    assert newest["id"] not in ada.get("/auth/sessions").text


def test_a_grant_has_at_most_a_members_rights(boss, ada, app):
    holder, bot = app.connect(boss, scope="read write"), create_bot(boss)
    contract = cleartext.get(boss.node.http + "/openapi.json").json()
    closed = r"/auth|/v1/(admin|cluster|oauth|bots|webhooks|push|users/me/(password|email)|views|ephemeral|commands/)"
    control = {"block_id": "a", "action_id": "a"}
    statuses = {
        (method, path): holder.http.request(method, re.sub(r"{\w+}", "a", path), json=control).status_code
        for path, methods in contract["paths"].items()
        for method, operation in methods.items()
        if re.match(closed, path) and operation.get("security")
    }
    assert len(statuses) > 100 and {key for key, status in statuses.items() if status != 403} == set()
    message = boss.say(boss.channel()["id"], "Approve?")
    control |= {"channel_id": message["channel_id"], "text": "/deploy"}
    for path in (f"/v1/messages/{message['id']}/actions", f"/v1/messages/{message['id']}/options", "/v1/commands"):
        assert holder.post(path, control).json()["detail"].startswith("Connected apps")
    check_problem(holder.patch("/v1/users/me", {"email": "thief@example.org"}), 403, "forbidden")
    for response in (holder.get("/v1/users/me"), holder.get(f"/v1/users/{ada.id}"), holder.patch("/v1/users/me")):
        assert "email" not in ok(response)
    check_problem(holder.delete(f"/v1/messages/{ada.say(ada.channel()['id'], 'mine')['id']}"), 403, "forbidden")
    assert holder.post("/api/auth.test").json()["error"] == "invalid_auth"
    assert ok(boss.post("/auth/introspect", {"token": holder.token})) == {"active": False}
    assert refresh(boss.node, holder.grant["refresh_token"]).status_code == 401
    assert error_of(app.refresh(boss)) == ENDED

    guest = register(boss.node, unique("guest"))
    ok(boss.put(f"/v1/admin/users/{guest.id}/role", {"role": "guest"}))
    for outsider in (guest, bot):
        until(lambda who=outsider: who.post(GRANTS, {"query": app.query(), "allow": True}).status_code == 403)


def test_a_scheduled_message_has_a_members_rights_and_is_marked(boss, ada, app):
    channel = ada.channel()["id"]
    ok(ada.patch(f"/v1/channels/{channel}", {"mention_right": "owners"}))
    ok(boss.post(f"/v1/channels/{channel}/join"))
    holder = app.connect(boss, scope="read write")

    def within(seconds):
        return {"send_at": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds))}

    own = ok(boss.post("/v1/scheduled", {"channel_id": channel, "text": "@channel moved", **within(3_600)}))
    ok(holder.patch(f"/v1/scheduled/{own['id']}", within(4)))
    for author, text in [(holder, "@channel by the app"), (boss, "@channel by hand")]:
        ok(author.post("/v1/scheduled", {"channel_id": channel, "text": text, **within(4)}))
    until(lambda: len(ada.history(channel)) == 3)
    assert [each["text"] for each in ada.history(channel) if "via" not in each] == ["@channel by hand"]
    notified = until(lambda: "by hand" in (text := ada.get("/v1/notifications").text) and text)
    assert "by the app" not in notified and "moved" not in notified


def test_a_socket_cannot_move_to_a_grant_that_does_not_read(ada, app):
    reader, writer = app.connect(ada), app.connect(ada, scope="write")
    with connect(ada.node.ws, proxy=None) as socket:
        socket.send(json.dumps({"type": "auth", "token": reader.token}))
        socket.recv(20)
        socket.send(json.dumps({"type": "auth", "token": writer.token}))
        until(lambda: "lacks the scope read" in socket.recv(20))
        ok(app.send("/oauth/revoke", token=reader.token))
        with pytest.raises(ConnectionClosed):
            for _ in range(100):
                socket.recv(20)


def test_a_token_for_mcp_works_nowhere_else(ada, app):
    base = ada.node.http
    holder = app.connect(ada, resource=base + "/mcp")
    assert error_of(app.refresh(holder, resource=base)) == (400, "invalid_target")
    assert error_of(app.refresh(holder, scope="write")) == (400, "invalid_scope")
    for each in (holder, holder_of(ada, app.refresh(holder))):
        assert works(each) and each.get("/v1/users/me").status_code == 401
    with connect(ada.node.ws, proxy=None) as socket, pytest.raises(ConnectionClosed):
        socket.send(json.dumps({"type": "auth", "token": holder.token}))
        socket.recv(20)


def test_the_resource_may_be_repeated(ada, app):
    base = ada.node.http
    for second, status in [(base + "/mcp", 401), (base, 200)]:
        query = app.query(resource=base + "/mcp") + "&" + urlencode({"resource": second})
        code = answer_of(ok(ada.post(GRANTS, {"query": query, "allow": True}))["url"])["code"]
        holder = holder_of(ada, app.redeem(code, resource=[base + "/mcp", second]))
        assert works(holder) and holder.get("/v1/users/me").status_code == status
    assert error_of(app.refresh(holder, resource=["https://elsewhere.example", base])) == (400, "invalid_target")


def test_disconnecting_ends_the_unused_codes_of_that_app(boss, ada, app):
    other = App.registered(ada.node, name="Wiki")
    for person, path in [(ada, GRANTS), (boss, ALL_GRANTS)]:
        earlier = {each["id"] for each in ok(ada.get(GRANTS))["items"]}
        before = app.code(ada)
        app.connect(ada)
        after, of_other, of_boss = app.code(ada), other.code(ada), app.code(boss)
        [grant] = {each["id"] for each in ok(ada.get(GRANTS))["items"]} - earlier
        ok(person.delete(f"{path}/{grant}"))
        assert [error_of(app.redeem(code)) for code in (before, after)] == [ENDED] * 2
        assert other.redeem(of_other).is_success and app.redeem(of_boss).is_success and works(app.connect(ada))

    # An app that has asked again revokes its old grant, perhaps before it redeems the new code.
    old, code = app.connect(ada), app.code(ada)
    ok(app.send("/oauth/revoke", token=old.token))
    assert works(holder_of(ada, app.redeem(code)))


def test_a_document_that_declares_a_key_must_also_offer_none(boss, ada, documents):
    key = {"token_endpoint_auth_method": "private_key_jwt", "jwks_uri": "https://notes.example/keys"}
    choices = "token_endpoint_auth_methods_supported"
    for fields in (key, {**key, choices: ["private_key_jwt"]}, {choices: ["private_key_jwt"]}):
        url = documents.publish(**fields)
        refused = ada.post(GRANTS, {"query": App(ada.node, url).query(), "allow": True})
        check_problem(refused, 400, "oauth_invalid")
        assert "token_endpoint_auth_method none" in refused.text
        check_problem(boss.post(CLIENTS, {"metadata_url": url}), 422, "invalid")
    for fields in ({**key, choices: ["none", "private_key_jwt"]}, {"token_endpoint_auth_method": "none"}):
        assert works(App(ada.node, documents.publish(**fields)).connect(ada))


def test_a_bad_request_is_shown_and_never_redirected(ada, app):
    changes = [
        {"redirect_uri": CALLBACK + "/more"},
        {"redirect_uri": "https://notes.example:8443/callback"},
        {"client_id": app.id[:-2]},
        {"client_id": "http://notes.example/client.json"},
        {"code_challenge": None},
        {"code_challenge_method": "plain"},
        {"response_type": "token"},
        {"resource": "https://elsewhere.example/mcp"},
    ]
    for query in [*(app.query(**change) for change in changes), app.query() + "&scope=write", "a=%zz"]:
        check_problem(ada.post(CHECK, {"query": query}), 400, "oauth_invalid")
        check_problem(ada.post(GRANTS, {"query": query, "allow": False}), 400, "oauth_invalid")


def test_redirect_uris(ada):
    refused = [
        "javascript:alert(1)",
        "JavaScript:alert(1)",
        "data:text/html,a",
        "file:///etc/hosts",
        "blob:https://notes.example/a",
        "http://notes.example/callback",
        "http://127.0.0.1.notes.example/",
        "http://localhost:80@notes.example/",
        "https://trusted.example\\@notes.example/",
        "https://notes.example/#fragment",
        "https:notes.example",
        " https://notes.example/",
        "/callback",
    ]
    for uri in refused:
        response = cleartext.post(ada.node.http + "/oauth/register", json={"redirect_uris": [uri]})
        assert error_of(response) == (400, "invalid_redirect_uri"), uri
    for registered, used, host in [
        ("http://127.0.0.1/done", "http://127.0.0.1:4711/done", "127.0.0.1"),
        ("http://[::1]:1/done?a=b", "http://[::1]:4711/done?a=b", "[::1]"),
        ("http://localhost/done", "http://localhost:4711/done", "localhost"),
        ("org.example.notes://trusted.example/done", None, "org.example.notes:"),
    ]:
        app = App.registered(ada.node, redirect_uri=registered)
        shown = ok(ada.post(CHECK, {"query": app.query(redirect_uri=used)}))
        assert (shown["redirect_host"], shown["redirect_is_local"]) == (host, True)
        url = ok(ada.post(GRANTS, {"query": app.query(redirect_uri=used), "allow": True}))["url"]
        assert url.startswith(used or registered) and "code" in answer_of(url)
        check_problem(ada.post(CHECK, {"query": app.query(redirect_uri="http://127.0.0.1:4711/other")}), 400)


def test_a_code_needs_its_client_verifier_and_session(ada, app):
    code, other = app.code(ada), App.registered(ada.node, token_endpoint_auth_method="client_secret_post")
    for change in ({"code_verifier": "a" * 43}, {"redirect_uri": CALLBACK + "2"}):
        assert error_of(app.redeem(code, **change)) == ENDED
    assert error_of(other.redeem(code, code_verifier=app.verifier)) == ENDED
    assert error_of(other.redeem(other.code(ada), client_secret="wrong")) == (401, "invalid_client")
    assert error_of(app.redeem(code, code_verifier="")) == (400, "invalid_request")
    assert error_of(app.send("/oauth/token", grant_type="password")) == (400, "unsupported_grant_type")
    first = app.redeem(code)
    assert ok(app.redeem(code)) == ok(first)

    holder = holder_of(ada, first)
    second = holder_of(ada, app.refresh(holder))
    third = holder_of(ada, app.refresh(second))
    assert ok(app.refresh(holder))["refresh_token"] == third.grant["refresh_token"]
    assert error_of(other.refresh(third)) == ENDED
    ok(other.send("/oauth/revoke", token=third.token))
    assert works(third)

    elsewhere = login(ada.node, ada.name)
    code = app.code(elsewhere)
    ok(elsewhere.post("/auth/logout"))
    assert error_of(app.redeem(code)) == ENDED


def test_metadata_documents_and_the_list_of_clients(boss, ada, app, documents):
    published = App(ada.node, documents.publish())
    shown = ok(ada.post(CHECK, {"query": published.query()}))
    assert (shown["client_name"], shown["client_host"], shown["client_origin"]) == ("Scribe", "127.0.0.1", "published")
    assert works(published.connect(ada)) and documents.fetched.count(urlsplit(published.id).path) == 1
    bad = [{"client_id": published.id}, {"padding": "x" * 5_200}, {"status": 302}, {"redirect_uris": ["data:,a"]}]
    for url in (documents.publish(**change) for change in bad):
        check_problem(ada.post(CHECK, {"query": App(ada.node, url).query()}), 400, "oauth_invalid")
        check_problem(boss.post(CLIENTS, {"metadata_url": url}), 422, "invalid")
    assert "/elsewhere" not in documents.fetched
    with document_server(documents.certificate) as not_allowed:
        check_problem(ada.post(CHECK, {"query": App(ada.node, not_allowed.publish()).query()}), 400, "oauth_invalid")
        assert not_allowed.fetched == []

    ok(boss.put(SETTINGS, {"integrations": "approval"}))
    until(lambda: cleartext.post(ada.node.http + "/oauth/register", json={}).status_code == 404)
    for stranger in (app, published):
        check_problem(ada.post(CHECK, {"query": stranger.query()}), 403, "client_not_approved")
    approved = ok(boss.post(CLIENTS, {"metadata_url": published.id}))
    assert ok(boss.post(CLIENTS, {"metadata_url": published.id})) == approved
    holder = published.connect(ada)
    ok(boss.put(SETTINGS, {"integrations": "open"}))
    [listed] = ok(boss.get(ALL_GRANTS))["items"]
    assert (listed["user_id"], listed["client_id"], listed["scopes"]) == (ada.id, published.id, ["read"])
    ok(boss.delete(f"{CLIENTS}/{approved['id']}"))
    until(lambda: not works(holder))
    actions = [entry["action"] for entry in ok(boss.get("/v1/admin/audit"))["items"][:5]]
    assert actions == ["oauth.revoke", "oauth.client", "workspace.update", "oauth.grant", "oauth.client"]


def test_authlib_is_a_confidential_client(boss, ada):
    app, endpoints = App.created(boss, "Wiki", confidential=True), ok(boss.get(METADATA))
    assert app.secret not in boss.get(CLIENTS).text
    session = OAuth2Session(app.id, app.secret, scope="read", redirect_uri=CALLBACK, code_challenge_method="S256")
    session.trust_env = False
    url, state = session.create_authorization_url(endpoints["authorization_endpoint"], code_verifier=app.verifier)
    query = cleartext.get(url).headers["location"].partition("?")[2]
    back = ok(ada.post(GRANTS, {"query": query, "allow": True}))["url"]
    assert error_of(app.redeem(answer_of(back)["code"], client_secret="")) == (401, "invalid_client")
    session.fetch_token(
        endpoints["token_endpoint"], authorization_response=back, state=state, code_verifier=app.verifier
    )
    token = session.refresh_token(endpoints["token_endpoint"])
    me = ada.node.http + "/v1/users/me"
    assert session.get(me).json()["id"] == ada.id
    assert session.revoke_token(endpoints["revocation_endpoint"], token["refresh_token"]).status_code == 200
    until(lambda: session.get(me).status_code == 401)
    with pytest.raises(OAuthError, match="invalid_grant"):
        session.refresh_token(endpoints["token_endpoint"])


def test_authlib_goes_on_reading_when_the_person_withholds_write(boss, ada):
    app, endpoints = App.created(boss, "Digest", confidential=True), ok(boss.get(METADATA))
    asked = "read write"
    session = OAuth2Session(app.id, app.secret, scope=asked, redirect_uri=CALLBACK, code_challenge_method="S256")
    session.trust_env = False
    url, state = session.create_authorization_url(endpoints["authorization_endpoint"], code_verifier=app.verifier)
    back = ok(ada.post(GRANTS, {"query": urlencode({**answer_of(url), "scope": "read"}), "allow": True}))["url"]
    session.fetch_token(
        endpoints["token_endpoint"], authorization_response=back, state=state, code_verifier=app.verifier
    )
    messages, place = ada.node.http + "/v1/messages", {"channel_id": ada.channel()["id"]}
    for _ in range(2):
        assert session.refresh_token(endpoints["token_endpoint"])["scope"] == "read"
        assert session.get(messages, params=place).status_code == 200
        assert session.post(messages, json={**place, "text": "a"}).status_code == 403


@pytest.mark.parametrize(
    ("asked", "issued"),
    [("read write openid", "read write"), ("read manage", "read"), ("openid profile", "read"), ("WRITE admin", "read")],
)
def test_unknown_scopes_are_ignored_and_never_yield_write(ada, app, asked, issued):
    assert app.connect(ada, scope=asked).grant["scope"] == issued
    assert ok(app.refresh(app.connect(ada, scope="read write"), scope=asked))["scope"] == issued
    assert ok(app.refresh(app.connect(ada, scope="read"), scope=asked))["scope"] == "read"


@pytest.mark.long
def test_a_person_has_at_most_fifty_grants(boss, ada, app):
    eve = register(boss.node, unique("eve"))
    for _ in range(50):
        app.connect(eve)
    check_problem(eve.post(GRANTS, {"query": app.query(), "allow": True}), 403, "quota")
    first = ok(eve.get(GRANTS, params={"limit": 30}))
    rest = ok(eve.get(GRANTS, params={"cursor": first["next_cursor"]}))
    ids = [each["id"] for each in first["items"] + rest["items"]]
    assert ids == sorted(set(ids), reverse=True) and len(ids) == 50 and rest["next_cursor"] is None
    app.connect(ada)
    assert [each["id"] for each in ok(boss.get(ALL_GRANTS, params={"user_id": eve.id}))["items"]] == ids
    check_problem(boss.get(ALL_GRANTS, params={"user_id": "eve"}), 422, "invalid")
    check_problem(ada.delete(f"{GRANTS}/{ids[0]}"), 404, "not_found")
    ok(eve.delete(f"{GRANTS}/{ids[0]}"))
    assert works(app.connect(eve))


@pytest.mark.long
def test_after_two_hours_consent_needs_the_password_and_a_used_token_ends_its_grant(tmp_path):
    with Cluster(1, OPEN) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        allow_clients(ada)
        app = App.registered(node)
        stale, code, late = app.connect(ada), app.code(ada), app.code(ada)
        current, replayed = holder_of(ada, app.refresh(stale)), holder_of(ada, app.redeem(code))
        node.terminate()
        node.environment.update(ahead(tmp_path, 2))
        node.start().wait_ready()
        ada = Person(node, ok(refresh(node, ada.grant["refresh_token"])))
        check_problem(ada.post(GRANTS, {"query": app.query(), "allow": True}), 403, "password_required")
        check_problem(ada.post(GRANTS, {"query": app.query(), "allow": True, "password": "wrong"}), 422, "invalid")
        assert works(app.connect(ada, password=PASSWORD)) and not works(current)
        current, replayed = (holder_of(ada, app.refresh(each)) for each in (current, replayed))
        assert [error_of(each) for each in (app.redeem(late), app.redeem(code), app.refresh(stale))] == [ENDED] * 3
        until(lambda: not works(current) and not works(replayed))


@pytest.mark.long
def test_a_grant_keeps_the_second_factor_and_the_provider(tmp_path):
    with Provider() as idp, Cluster(1, OPEN + providers_option(tmp_path, {"acme": idp.settings()})) as cluster:
        node = cluster.start().nodes[0]
        boss = register(node, "boss")
        allow_clients(boss)
        app = App.registered(node)
        before = app.connect(boss)
        factors.App.enrol(boss)
        after = app.connect(boss)
        ok(boss.put(SETTINGS, {"second_factor": "admins"}))
        until(lambda: before.get("/v1/channels").status_code == 403)
        assert error_of(app.refresh(before)) == ENDED and works(after)

        ok(boss.put(SETTINGS, {"second_factor": "everyone"}))
        eve = sign_in(node, "acme", idp.approving(sub="7", sid="laptop", preferred_username="eve"))
        holder = app.connect(eve)
        for claims, ended in [({"sid": "laptop"}, eve), ({"sub": "7"}, holder)]:
            assert works(holder)
            ok(cleartext.post(node.http + "/auth/oidc/acme/logout", data={"logout_token": idp.logout_token(**claims)}))
            until(lambda who=ended: not works(who))


@pytest.mark.long
def test_without_a_majority_no_grant_is_called_invalid():
    with Cluster(3, OPEN) as cluster:
        first, second, third = cluster.start().nodes
        ada = register(first, "ada")
        cluster.wait_replicated(ada.token)
        allow_clients(ada, nodes=cluster.nodes)
        app = App.registered(second)
        holder = holder_of(ada, app.redeem(app.code(ada), node=third))
        assert works(holder.on(second))
        code = app.code(ada)
        first.kill()
        third.kill()
        for response in (app.refresh(holder), app.redeem(code)):
            assert error_of(response) == (503, "temporarily_unavailable") and response.headers["retry-after"]
        third.start().wait_ready()
        renewed = until(lambda: (response := app.refresh(holder, node=third)).status_code != 503 and response)
        assert works(holder_of(ada.on(second), renewed))

"""Sign-in through OpenID Connect: with Glewlwyd, and with a provider that behaves as the large ones are known to."""
import hashlib
import hmac
import json
import re
import subprocess
import time
from contextlib import ExitStack, contextmanager
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest
import websockets
from cryptography.hazmat.primitives import serialization
from roostkit import cleartext, erasing
from roostkit.factors import App, refusal, require
from roostkit.glewlwyd import Glewlwyd
from roostkit.load import until
from roostkit.mail import Folder, mail_options, verify
from roostkit.nodes import Cluster, binary
from roostkit.oidc import LOGOUT_EVENT, Key, Provider, Visitor, b64, providers_option, sign_in
from roostkit.rest import Person, login, register, unique
from roostkit.team import upload
from roostkit.tls import Certificate
from websockets.sync.client import connect

PUBLIC_URL = "https://chat.example.org"
OPEN = ["--registration", "open", "--rate-limits", "off"]
API = "roost-api"
INVALID, REFUSED, UNAVAILABLE = (400, "sign_on_invalid"), (403, "sign_on_refused"), (503, "provider_unavailable")


def set_public_url(node, url=PUBLIC_URL):
    node.admin = register(node, "boss")
    response = node.admin.put("/v1/admin/settings", {"public_url": url})
    assert response.status_code == 200, response.text


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """One node with a provider for each habit, in `node.idp`. The provider `late` is down."""
    folder = tmp_path_factory.mktemp("oidc")
    trusted = Certificate(folder, "trusted")
    idp = {name: Provider() for name in ("acme", "extra", "common", "late", "rotating", "google", "posting", "keys")}
    idp |= {"authentik": Provider("/application/o/roost/"), "keycloak": Provider("/realms/acme", Key("RS256")),
            "tls": Provider(certificate=trusted), "stranger": Provider(certificate=Certificate(folder, "stranger"))}
    idp["common"].document = {"issuer": idp["common"].url + "/{tenantid}/v2.0"}
    idp["posting"].client_authentication = "client_secret_post"
    idp["keycloak"].other_keys = [Key("RS256", alg="RSA-OAEP", use="enc").jwk, {"kty": "oct", "k": "c2VjcmV0"}, 7]
    changes = {
        "acme": {"api_audience": API, "roles": {"chat-admins": "admin"}},
        "extra": {"issuer": idp["extra"].issuer + "/", "api_audience": "roost"},
        "authentik": {"issuer": idp["authentik"].issuer.rstrip("/")},
        "google": {"required_claims": {"hd": ["example.org"]}, "api_audience": API},
        "keycloak": {"api_audience": API, "claims": {"groups": "realm_access.roles"}, "roles": {"mods": "moderator"}},
        "rotating": {"api_audience": API}, "late": {"api_audience": API}}
    option = providers_option(folder, {name: each.settings(**changes.get(name, {})) for name, each in idp.items()})
    mailbox = Folder(tmp_path_factory.mktemp("mail"))
    option += mail_options(mailbox.url)
    with ExitStack() as stack:
        for name, each in idp.items():
            stack.callback(each.stop)
            if name != "late":
                each.start()
        cluster = stack.enter_context(Cluster(1, [*OPEN, *option, "--ca-file", str(trusted.file)]))
        running = cluster.start().nodes[0]
        running.idp, running.mailbox = idp, mailbox
        set_public_url(running)
        yield running


@pytest.fixture
def acme(node):
    provider = node.idp["acme"]
    yield provider
    provider.failures, provider.document, provider.refusal = {}, {}, None


def somebody(node, provider="acme", **claims):
    """Signs in a new person, unless `sub` is a known one."""
    claims = {"sub": unique("sub"), **claims}
    person = sign_in(node, provider, node.idp[provider].approving(**claims))
    person.sub = claims["sub"]
    return person


def attempt(node, provider="acme", **claims):
    """The response to the callback."""
    return Visitor().come_back(node, provider, node.idp[provider].approving(**{"sub": unique("sub"), **claims}))


def me(person):
    return person.get("/v1/users/me").json()


def status(node, token):
    headers = {"Authorization": f"Bearer {token}"}
    return cleartext.get(node.http + "/v1/users/me", headers=headers, timeout=30).status_code


def log_out(node, token, provider="acme"):
    return cleartext.post(f"{node.http}/auth/oidc/{provider}/logout", data={"logout_token": token}, timeout=30)


@contextmanager
def open_socket(node, token):
    with connect(node.ws, proxy=None, close_timeout=1) as socket:
        socket.send(json.dumps({"type": "auth", "token": token}))
        assert json.loads(socket.recv(timeout=30))["type"] == "ready"
        yield socket


def close_code(socket):
    with pytest.raises(websockets.ConnectionClosed) as closed:
        for _ in range(100):
            socket.recv(timeout=30)
    return closed.value.rcvd.code


def with_query(url, **changes):
    query = {**dict(parse_qsl(urlsplit(url).query)), **changes}
    return url.partition("?")[0] + "?" + urlencode({name: value for name, value in query.items() if value is not None})


def health(node, provider):
    return cleartext.get(node.http + "/ready").json()["providers"][provider]


# A real provider

def sign_in_and_out_with_glewlwyd(folder, size):
    with Glewlwyd(folder) as idp:
        option = providers_option(folder, {"g": idp.settings(api_audience="openid", trust_email=True)})
        with Cluster(size, [*OPEN, *option]) as cluster:
            first, second, third = (cluster.start().nodes * 3)[:3]
            set_public_url(first, second.http)
            idp.add_client(second.http + "/auth/oidc/g")
            idp.add_user("ada", name="Ada Lovelace", email="ada@example.org")
            visitor = Visitor()
            callback = idp.approving("ada")(visitor.start(first, "g"))
            ada = Person(third, visitor.redeem(third, visitor.get(second, callback)).json())
            assert (me(ada)["display_name"], me(ada)["email"]) == ("Ada Lovelace", "ada@example.org")
            with open_socket(first, ada.token) as socket:
                idp.sign_out("ada")
                assert close_code(socket) == 4403
            until(lambda: status(third, ada.token) == 401, 30, "the logout")
            assert sign_in(first, "g", idp.approving("ada")).id == ada.id

            # Glewlwyd refuses a code whose challenge is not that of Roost's verifier.
            url = with_query(visitor.start(first, "g"), code_challenge=b64(bytes(32)))
            assert refusal(visitor.get(second, idp.approving("ada")(url))) == INVALID


def test_sign_in_and_back_channel_logout_with_glewlwyd(tmp_path):
    sign_in_and_out_with_glewlwyd(tmp_path, 1)


@pytest.mark.long
def test_a_flow_starts_on_one_node_and_ends_on_others(tmp_path):
    sign_in_and_out_with_glewlwyd(tmp_path, 3)


# Discovery and keys

@pytest.mark.parametrize("provider", ["authentik", "extra"])
def test_a_trailing_slash_counts_in_tokens_but_not_in_the_settings(node, provider):
    somebody(node, provider)
    issuer = node.idp[provider].issuer
    assert refusal(attempt(node, provider, iss=issuer[:-1] if issuer.endswith("/") else issuer + "/")) == INVALID


def test_the_document_for_all_tenants_is_refused(node):
    assert refusal(Visitor().get(node, "/auth/oidc/common/start")) == UNAVAILABLE
    until(lambda: "tenant's URL" in health(node, "common"), 30, "the reason in /ready")


@pytest.mark.parametrize("change", [
    {"issuer": "https://other.example.org"}, {"jwks_uri": None}, {"token_endpoint": "http://idp.invalid/token"},
    {"authorization_endpoint": "javascript:alert(1)"}, {"padding": "x" * (2 << 20)}], ids=lambda change: [*change][0])
def test_a_bad_discovery_document_is_refused(node, acme, change):
    acme.document = change
    assert refusal(Visitor().get(node, "/auth/oidc/acme/start")) == UNAVAILABLE


def test_tls_is_verified_and_redirects_are_not_followed(node, acme):
    somebody(node, "tls")
    assert refusal(Visitor().get(node, "/auth/oidc/stranger/start")) == UNAVAILABLE
    acme.failures = {"/token": (302, acme.url + "/elsewhere")}
    assert refusal(attempt(node)) == UNAVAILABLE
    assert "/elsewhere" not in acme.requests


def test_a_provider_that_is_down_blocks_only_new_sign_ins(node):
    late = node.idp["late"]
    assert "late" in [each["name"] for each in cleartext.get(node.http + "/auth/options").json()["providers"]]
    assert refusal(Visitor().get(node, "/auth/oidc/late/start")) == UNAVAILABLE
    assert status(node, late.access_token(API, sub="1")) == 503
    with late:
        ada = somebody(node, "late")
    assert refusal(Visitor().get(node, "/auth/oidc/late/start")) == UNAVAILABLE
    until(lambda: health(node, "late") != "ok", 30, "the outage in /ready")
    assert cleartext.get(node.http + "/ready").status_code == 200
    assert status(node, ada.token) == status(node, late.access_token(API, sub=ada.sub)) == 200
    assert cleartext.post(node.http + "/auth/refresh", json={"refresh_token": ada.grant["refresh_token"]}).is_success
    login(node, "boss")


def test_a_new_key_is_fetched_once_and_an_error_is_not_remembered(node):
    idp = node.idp["rotating"]
    ada = somebody(node, "rotating")
    withdrawn, idp.key = idp.key, Key()
    idp.failures = {"/keys": (500, {})}
    assert refusal(attempt(node, "rotating")) == UNAVAILABLE
    idp.failures, idp.requests, began = {}, [], time.monotonic()
    somebody(node, "rotating")
    for key in [withdrawn] + [Key() for _ in range(15)]:
        assert status(node, key.sign(idp.claims(aud=API, sub=ada.sub))) == 401
    # The health check may have asked too.
    assert idp.requests.count("/keys") <= 2 + (time.monotonic() - began) // 10


def test_keys_that_cannot_verify_are_skipped(node):
    ada = somebody(node, "keycloak", realm_access={"roles": ["offline_access", "mods"]})
    assert me(ada)["role"] == "moderator"


@pytest.mark.long
def test_every_algorithm_and_keys_without_a_name(node):
    idp = node.idp["keys"]
    keys = [Key(name) for name in ("RS384", "RS512", "PS256", "PS384", "PS512", "ES384", "ES512", "EdDSA")]
    keys += [Key("RS256", alg=None, use=None), Key("ES256", kid=None)]
    for_encryption = Key("ES256", use="enc")
    idp.other_keys = [key.jwk for key in [*keys, for_encryption]]
    for key in keys:
        somebody(node, "keys", sub="one", forge=key.sign)
    assert refusal(attempt(node, "keys", forge=for_encryption.sign)) == INVALID


def test_the_doctor_tests_each_provider(node):
    argv = [binary(), "doctor", *node.command()[2:]]
    lines = subprocess.run(argv, capture_output=True, text=True, timeout=120, check=False).stdout
    assert f"'{node.idp['keycloak'].issuer}' has keys for RS256" in lines
    assert "use your tenant's URL" in " ".join(lines.split()) and "--ca-file" in lines


# Accounts

def test_the_same_sub_is_the_same_account(node):
    ada = somebody(node, preferred_username=unique("ada"), name="Ada Byron", email="byron@example.org")
    again = somebody(node, sub=ada.sub, preferred_username=unique("ada"), name="Ada King", email="king@example.org",
                     groups=["chat-admins"])
    assert (again.id, again.name) == (ada.id, ada.name)
    assert [me(again)[key] for key in ("display_name", "email", "role")] == ["Ada King", "king@example.org", "admin"]
    assert me(somebody(node, sub=ada.sub, groups=[]))["role"] == "member"
    assert somebody(node, "keycloak", sub=ada.sub).id != ada.id


def test_an_erased_person_signs_on_as_a_stranger(node):
    claims = {"preferred_username": unique("lea"), "email": "lea@example.org", "email_verified": True}
    old = somebody(node, groups=["chat-admins"], **claims)
    room = old.channel(kind="private")["id"]
    assert node.admin.post(f"/v1/admin/users/{old.id}/deactivate", {}).is_success
    assert not attempt(node, sub=old.sub, **claims).is_success
    erasing.erase(node.admin, old.id, "keep")

    new = somebody(node, sub=old.sub, **claims)
    assert new.id != old.id
    assert [me(new)[key] for key in ("username", "email", "role")] == [old.name, "lea@example.org", "member"]
    assert new.get(f"/v1/channels/{room}").status_code == 404
    assert somebody(node, sub=old.sub, **claims).id == new.id
    erased = node.admin.get(f"/v1/users/{old.id}").json()
    assert erased["username"].startswith("deleted-") and erased["deactivated_at"] and erased["email"] is None


def test_a_local_account_is_never_linked_by_its_address_or_name(node):
    assert node.admin.patch("/v1/users/me", {"email": "typed@example.org"}).is_success
    assert somebody(node, email="typed@example.org", email_verified=True).id != node.admin.id
    assert refusal(attempt(node, preferred_username="boss")) == (409, "link_required")


def test_a_new_identity_with_the_verified_address_of_a_local_account_is_not_linked(node, acme):
    grace = verify(register(node), node.mailbox)
    address = {"email": grace.address, "email_verified": True}
    assert refusal(attempt(node, **address)) == (409, "link_required")
    assert sign_in(node, "acme", acme.approving(sub=unique("sub"), **address), new="true").id != grace.id


def test_a_private_account_lacks_the_required_claim(node):
    address = {"email": "ada@example.org", "email_verified": True}
    assert refusal(attempt(node, "google", **address)) == REFUSED
    assert refusal(attempt(node, "google", hd="example.com", **address)) == REFUSED
    ada, idp = somebody(node, "google", hd="example.org", **address), node.idp["google"]
    assert status(node, idp.access_token(API, sub=ada.sub, hd="example.org")) == 200
    assert status(node, idp.access_token(API, sub=ada.sub)) == 401


def test_any_username_claim_gives_a_separate_account_with_a_valid_name(node):
    claims = [None, "grace@example.org", "grace@example.com", "山田 太郎", "x" * 300]
    names = [somebody(node, preferred_username=claim).name for claim in claims]
    assert len(set(names)) == len(claims) and names[1] == "grace" and names[2].startswith("grace")
    assert all(re.fullmatch(r"[\w.-]{2,64}", name) for name in names), names


def test_missing_claims_come_from_userinfo(node, acme):
    ada = somebody(node, name="From the token", userinfo={"name": "Other", "email": "info@example.org"})
    assert (me(ada)["display_name"], me(ada)["email"]) == ("From the token", "info@example.org")
    assert refusal(attempt(node, userinfo={"sub": "somebody else", "name": "Eve"})) == INVALID
    acme.failures = {"/userinfo": (502, {})}
    assert refusal(attempt(node)) == UNAVAILABLE
    acme.failures = {"/userinfo": (401, {})}
    assert somebody(node, sub=ada.sub).id == ada.id


@pytest.mark.parametrize("listed", ["same", "other"])
def test_userinfo_verifies_only_its_own_address(node, listed):
    address = unique("ada") + "@example.org"
    userinfo = {"email": address if listed == "same" else "other@example.org", "email_verified": True}
    assert me(somebody(node, email=address, userinfo=userinfo))["email_verified"] == (listed == "same")


def test_the_secret_is_posted_after_invalid_client(node):
    idp = node.idp["posting"]
    somebody(node, "posting")
    somebody(node, "posting")
    assert idp.requests.count("/token") == 3
    idp.client_secret = "replaced"
    assert refusal(attempt(node, "posting")) == UNAVAILABLE
    log = (node.folder / "log").read_text()
    assert "refuses client_id or client_secret" in log and "s3cret" not in log


# The flow

def test_urls_follow_the_setting_and_not_the_request(node):
    headers = {"Host": "evil.example.com", "X-Forwarded-Host": "evil.example.com", "X-Forwarded-Proto": "http"}
    url = Visitor().get(node, "/auth/oidc/acme/start", headers=headers).headers["location"]
    assert dict(parse_qsl(urlsplit(url).query))["redirect_uri"] == PUBLIC_URL + "/auth/oidc/acme/callback"
    assert attempt(node).headers["location"].startswith(PUBLIC_URL + "/#/sign-on/")


@pytest.mark.parametrize("target", ["https://evil.example/", "//evil.example", "\\\\evil", "/\\evil", "javascript:1"])
def test_next_stays_on_this_site(node, target):
    assert Visitor().get(node, "/auth/oidc/acme/start?" + urlencode({"next": target})).status_code in (400, 422)


def test_a_callback_counts_once_in_the_browser_that_started_it(node, acme):
    visitor, other, approve = Visitor(), Visitor(), acme.approving(sub=unique("sub"))
    url = visitor.start(node, "acme")
    callback, foreign = approve(url), dict(parse_qsl(urlsplit(other.start(node, "acme")).query))["state"]
    assert refusal(other.get(node, callback)) == INVALID
    for change in ({"state": None}, {"state": foreign}, {"code": None}, {"code": "guessed"}, {"iss": "https://other"}):
        copy = Visitor()
        copy.cookies = dict(visitor.cookies)
        assert refusal(copy.get(node, with_query(callback, **change))) == INVALID, change
    assert refusal(visitor.get(node, callback.replace("/acme/", "/keycloak/"))) == INVALID
    response = visitor.get(node, callback)
    cookies = dict(visitor.cookies)
    assert visitor.redeem(node, response).status_code == 200
    visitor.cookies = cookies
    assert refusal(visitor.get(node, callback)) == INVALID
    assert refusal(visitor.get(node, approve(url))) == INVALID


def test_a_stolen_code_is_useless_in_another_flow(node, acme):
    thief = Visitor()
    stolen = acme.approving(sub=unique("sub"))(Visitor().start(node, "acme"))
    state = dict(parse_qsl(urlsplit(thief.start(node, "acme")).query))["state"]
    assert refusal(thief.get(node, with_query(stolen, state=state))) == INVALID


@pytest.mark.parametrize("error, expected", [("access_denied", REFUSED), ("temporarily_unavailable", UNAVAILABLE)])
def test_an_error_of_the_provider_is_passed_on(node, acme, error, expected):
    acme.refusal = error
    assert refusal(attempt(node)) == expected


# Tokens

def forgeries(idp):
    """By name, functions that make a bad token from good claims."""
    key, stranger, now = idp.key, Key("ES256"), int(time.time())
    public = key.private.public_key().public_bytes(
        serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)

    def unsigned(claims, **header):
        return key.sign(claims, **header).rpartition(".")[0]

    def with_public_key_as_secret(claims):
        signed = unsigned(claims, alg="HS256")
        return signed + "." + b64(hmac.digest(public, signed.encode(), hashlib.sha256))

    def changed(**changes):
        return lambda claims: key.sign({**claims, **changes})

    return {
        **{name: lambda claims, name=name: unsigned(claims, alg=name) + "." for name in ("none", "None", "nOnE")},
        "no signature": lambda claims: unsigned(claims) + ".",
        "other claims": lambda claims: unsigned(claims) + "." + key.sign({"sub": "1"}).rpartition(".")[2],
        "HS256": with_public_key_as_secret,
        "foreign key": lambda claims: stranger.sign(claims, kid=key.jwk["kid"]),
        "jwk": lambda claims: stranger.sign(claims, jwk=stranger.jwk),
        "jku": lambda claims: stranger.sign(claims, jku=idp.url + "/planted", x5u=idp.url + "/planted"),
        "crit": lambda claims: key.sign(claims, crit=["b64"], b64=True),
        "huge exp": lambda claims: key.sign(json.dumps({**claims, "exp": "X"}).replace('"X"', "1e400").encode()),
        "no exp": changed(exp=None), "exp as text": changed(exp=str(now + 300)), "negative exp": changed(exp=-1),
        "expired": changed(exp=now - 70), "nbf": changed(nbf=now + 600), "iat": changed(iat=now + 600, exp=now + 900),
        "issuer": changed(iss=idp.url + "/realms/other"), "audience": changed(aud="account"),
        "no sub": changed(sub=None),
        "audiences": lambda claims: key.sign({**claims, "aud": [claims["aud"], "other"], "azp": None}),
        "logout token": changed(events={LOGOUT_EVENT: {}}), "100 KB": changed(padding="x" * 100_000)}


def test_bad_id_tokens_are_refused(node):
    idp = node.idp["keycloak"]
    old_nonce = dict(parse_qsl(urlsplit(Visitor().start(node, "keycloak")).query))["nonce"]
    bad = {**forgeries(idp), "no token": lambda claims: None,
           "access token": lambda claims: idp.key.sign(claims, typ="at+jwt")}
    for change in ({"nonce": None}, {"nonce": old_nonce}, {"azp": "other"}, {"typ": "Bearer"}):
        bad[str(change)] = lambda claims, change=change: idp.key.sign({**claims, **change})
    outcomes = {name: attempt(node, "keycloak", forge=forge).status_code for name, forge in bad.items()}
    assert outcomes == dict.fromkeys(bad, 400)
    assert "/planted" not in idp.requests
    somebody(node, "keycloak", aud=["roost", "other"], azp="roost", iat=time.time() + 30)


def test_bad_access_tokens_are_refused(node):
    idp, ada = node.idp["keycloak"], somebody(node, "keycloak")
    claims = idp.claims(aud=API, sub=ada.sub, typ="Bearer", azp="a-script")
    bad = {name: forge for name, forge in forgeries(idp).items() if name not in ("100 KB", "audiences")}
    outcomes = {name: status(node, forge(claims)) for name, forge in bad.items()}
    assert outcomes == dict.fromkeys(outcomes, 401)
    assert status(node, idp.key.sign({**claims, "padding": "x" * 8_000})) in (401, 431)
    assert "/planted" not in idp.requests
    assert status(node, idp.key.sign({**claims, "aud": [API, "account"], "exp": time.time() - 10})) == 200


def test_an_id_token_is_no_access_token(node):
    idp, ada = node.idp["extra"], somebody(node, "extra")
    for marks in ({}, {"nonce": "n", "scope": "openid"}, {"typ": "ID", "scope": "openid"}):
        assert status(node, idp.key.sign(idp.claims(sub=ada.sub, **marks))) == 401, marks
    assert status(node, idp.key.sign(idp.claims(sub=ada.sub, scp="chat"))) == 200


def test_an_access_token_needs_the_setting_and_an_account(node, acme):
    ada = somebody(node, "authentik")
    assert status(node, node.idp["authentik"].access_token("roost", sub=ada.sub)) == 401
    assert status(node, acme.access_token(API, sub=ada.sub)) == 401


def test_an_access_token_works_until_the_account_is_deactivated(node, acme):
    ada = somebody(node)
    token = acme.access_token(API, sub=ada.sub, groups=["chat-admins"])
    script = Person(node, {**ada.grant, "access_token": token})
    assert (me(script)["id"], me(script)["role"]) == (ada.id, "member")
    channel = script.channel()
    upload(script, "notes.txt", b"notes", channel_id=channel["id"])
    with open_socket(node, token) as socket:
        assert node.admin.post(f"/v1/admin/users/{ada.id}/deactivate").is_success
        assert close_code(socket) == 4403
    assert status(node, token) == status(node, acme.access_token(API, sub=ada.sub)) == 401


def test_unlinking_ends_the_access_tokens_of_that_provider_only(node, acme):
    ada, visitor, keycloak = somebody(node), Visitor(), node.idp["keycloak"]
    link = visitor.request("POST", node, "/auth/identities", json={"provider": "keycloak"},
                           headers={"Authorization": f"Bearer {ada.token}"}).json()["url"]
    callback = keycloak.approving(sub=ada.sub)(visitor.get(node, link).headers["location"])
    assert visitor.get(node, callback).status_code == 303
    token, other = (idp.access_token(API, sub=ada.sub) for idp in (keycloak, acme))
    with open_socket(node, token) as socket:
        assert ada.delete("/auth/identities/keycloak").status_code == 204
        assert close_code(socket) == 4403
    assert (status(node, token), status(node, other)) == (401, 200)


def test_securing_an_account_unlinks_the_identity_of_a_thief(node, acme):
    ada, visitor, keycloak = somebody(node), Visitor(), node.idp["keycloak"]
    link = visitor.request("POST", node, "/auth/identities", json={"provider": "keycloak"},
                           headers={"Authorization": f"Bearer {ada.token}"}).json()["url"]
    callback = keycloak.approving(sub=unique("thief"))(visitor.get(node, link).headers["location"])
    assert visitor.get(node, callback).status_code == 303
    body = {"new_password": "a new and long password", "keep_providers": ["acme"]}
    assert node.admin.post(f"/v1/admin/users/{ada.id}/secure", body).status_code == 204
    owner = sign_in(node, "acme", acme.approving(sub=ada.sub))
    assert owner.id == ada.id
    assert [each["provider"] for each in owner.get("/auth/identities").json()["items"]] == ["acme"]


def test_signing_out_revokes_an_access_token(node, acme):
    ada = somebody(node)
    token, other = (acme.access_token(API, sub=ada.sub) for _ in range(2))
    script = Person(node, {"access_token": token})
    assert refusal(script.post("/auth/totp"))[1] == "password_required"
    with open_socket(node, token) as socket:
        assert script.post("/auth/logout").status_code == 204
        assert close_code(socket) == 4403
    until(lambda: status(node, token) == 401, 30, "the revocation")
    assert [status(node, each) for each in (token, other, ada.token)] == [401, 200, 200]


@pytest.mark.long
def test_an_access_token_needs_no_second_factor(node, acme):
    ada = somebody(node)
    App.enrol(node.admin)
    require(node.admin, "everyone")
    try:
        assert Person(node, {"access_token": acme.access_token(API, sub=ada.sub)}).get("/v1/channels").is_success
    finally:
        require(node.admin, "optional")


# Back-channel logout

@pytest.mark.parametrize("names_sub", [True, False])
def test_a_logout_ends_the_sessions_and_access_tokens_of_its_sid(node, acme, names_sub):
    sid = unique("sid")
    laptop = somebody(node, sid=sid)
    phone = somebody(node, sub=laptop.sub, sid=unique("sid"))
    elsewhere = somebody(node, "keycloak", sub=laptop.sub, sid=sid)
    token = acme.access_token(API, sub=laptop.sub, sid=sid)
    assert status(node, token) == 200
    assert log_out(node, acme.logout_token(sid=sid, sub=laptop.sub if names_sub else None)).status_code == 200
    until(lambda: status(node, token) == 401, 30, "the revocation")
    assert [status(node, each) for each in (laptop.token, token, phone.token, elsewhere.token)] == [401, 401, 200, 200]
    assert log_out(node, acme.logout_token(sub=laptop.sub, exp=None)).status_code == 200
    until(lambda: status(node, phone.token) == 401, 30, "the logout")
    assert status(node, elsewhere.token) == 200


def test_a_logout_by_sub_ends_access_tokens_and_no_later_session(node, acme):
    sid = unique("sid")
    ada = somebody(node, sid=sid)
    token, logout = acme.access_token(API, sub=ada.sub, sid=sid), acme.logout_token(sub=ada.sub)
    assert log_out(node, logout).status_code == 200
    until(lambda: status(node, token) == status(node, ada.token) == 401, 30, "the logout")
    later = somebody(node, sub=ada.sub)
    delayed = acme.logout_token(sub=ada.sub, iat=int(time.time()) - 200)
    assert log_out(node, logout).status_code == log_out(node, delayed).status_code == 200
    assert cleartext.post(node.http + "/auth/refresh", json={"refresh_token": later.grant["refresh_token"]}).is_success


def test_bad_logout_tokens_end_nothing(node):
    idp, ada = node.idp["keycloak"], somebody(node, "keycloak")
    claims = idp.claims(sub=ada.sub, events={LOGOUT_EVENT: {}})
    bad = {name: forge(claims) for name, forge in forgeries(idp).items()
           if name not in ("no exp", "audiences", "logout token", "100 KB")}
    for change in ({"events": None}, {"nonce": "n"}, {"iat": None}, {"exp": None, "iat": int(time.time()) - 3600}):
        bad[str(change)] = idp.key.sign({**claims, **change})
    outcomes = {name: log_out(node, token, "keycloak").status_code for name, token in bad.items()}
    assert outcomes == dict.fromkeys(bad, 400)
    assert status(node, ada.token) == 200

"""The examples in the manual, read from the page. Each runs against its provider or an imitation of its claims.

Only what names a server or a client is replaced.
"""

import contextlib
import json
import re
import subprocess
import uuid
from functools import partial
from types import SimpleNamespace
from urllib.parse import parse_qsl, urlsplit

import pytest
from roostkit import cleartext, oidc, saml
from roostkit.directories import SAMBA, SERVICE_PASSWORD, Samba, Slapd
from roostkit.factors import refusal
from roostkit.load import until
from roostkit.nodes import ROOT, Cluster, binary, free_ports
from roostkit.rest import login, register, unique
from roostkit.rights import ok

PAGE = (ROOT / "docs/admin/sign-on.md").read_text()
FILES = re.findall(r"```json\n(.*?)```", PAGE, re.S)
EXAMPLES = {name: fields for text in FILES for name, fields in json.loads(text).items()}
# What the text above each example promises: the example, the group and the role.
PROMISES = [
    (name, group, role)
    for text, name in re.findall(r'(.*?)```json\n\{\s+"(\w+)"', PAGE, re.S)
    for group, role in re.findall(r"`([^`]+)` gives (?:the role )?`(\w+)`", " ".join(text.split()))
]
MICROSOFT = "http://schemas.xmlsoap.org/ws/2005/05/identity/claims/"


def lasting_id(name):
    return str(uuid.uuid5(uuid.NAMESPACE_DNS, name))


def profile(name):
    return {"name": name.title(), "email": f"{name}@example.org"}


# What each provider sends about a person. All of them leave out an empty list of groups.


def company(name, groups):
    return {"sub": name, "preferred_username": name, **profile(name)}


def keycloak(name, groups):
    claims = {"preferred_username": name, "email_verified": True, "groups": groups or None, **profile(name)}
    return {"sub": lasting_id(name), "typ": "ID", "azp": "roost", **claims, "userinfo": oidc.present(claims)}


def entra(name, groups):
    """`sub` differs for each application, and nothing says that the address is verified."""
    claims = {"oid": lasting_id(name), "tid": lasting_id("tenant"), "preferred_username": f"{name}@example.org"}
    return {"sub": f"pairwise-{name}", "ver": "2.0", "roles": groups or None, **claims, **profile(name)}


def google(name, groups):
    claims = {"hd": "example.org", "email_verified": True, **profile(name)}
    return {"sub": str(uuid.UUID(lasting_id(name)).int)[:21], "azp": "roost", **claims, "userinfo": claims}


def okta(name, groups):
    """The ID token of the code flow is thin: the groups are in userinfo."""
    claims = {"preferred_username": f"{name}@example.org", **profile(name)}
    userinfo = oidc.present({**claims, "email_verified": True, "groups": groups or None})
    return {"sub": f"00u{name}", "ver": 1, **claims, "userinfo": userinfo}


def adfs(name, groups):
    return {
        "http://schemas.microsoft.com/ws/2008/06/identity/claims/primarysid": f"S-1-5-21-{lasting_id(name)}",
        MICROSOFT + "upn": f"{name}@corp.example.org",
        MICROSOFT + "emailaddress": f"{name}@example.org",
        "http://schemas.xmlsoap.org/claims/CommonName": name.title(),
        "http://schemas.xmlsoap.org/claims/Group": ["Domain Users", *groups],
    }


def campus(name, groups):
    attributes = {"uid": name, "displayName": name.title(), "mail": f"{name}@example.org", "groups": groups or None}
    return oidc.present({"employeeNumber": lasting_id(name), **attributes})


OIDC = {claims.__name__: claims for claims in (company, keycloak, entra, google, okta)}
SAML = {claims.__name__: claims for claims in (adfs, campus)}


@contextlib.contextmanager
def workspace(folder, providers, *options):
    options = ["--registration", "open", "--rate-limits", "off", *oidc.providers_option(folder, providers), *options]
    with Cluster(1, options) as cluster:
        boss = register(cluster.start().nodes[0], "boss")
        ok(boss.put("/v1/admin/settings", {"public_url": boss.node.http}))
        yield boss


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("manual")
    with contextlib.ExitStack() as stack:
        idps, providers = {}, {}
        for name in OIDC:
            idp = idps[name] = stack.enter_context(oidc.Provider(urlsplit(EXAMPLES[name]["issuer"]).path))
            client = {"issuer": idp.issuer, "client_id": idp.client_id, "client_secret": idp.client_secret}
            providers[name] = EXAMPLES[name] | client
        for name in SAML:
            idps[name] = saml.Provider(folder, name)
            providers[name] = EXAMPLES[name] | {"metadata": str(idps[name].metadata_file)}
        boss = stack.enter_context(workspace(folder, providers))
        yield SimpleNamespace(boss=boss, node=boss.node, idps=idps)


def sign_in(site, example, name, *groups):
    idp = site.idps[example]
    if example in OIDC:
        return oidc.sign_in(site.node, example, idp.approving(**OIDC[example](name, list(groups))))
    attributes = SAML[example](name, list(groups))
    respond = partial(idp.respond, name_id=unique("_"), name_format="transient", attributes=attributes)
    return saml.sign_in(site.node, example, respond)


def me(person):
    return ok(person.get("/v1/users/me"))


def promises(example):
    return {group: role for name, group, role in PROMISES if name == example}


def test_every_example_passes_the_configuration_check(tmp_path):
    assert len(EXAMPLES) == len(FILES)
    command = [binary(), "config", "check", "--data", tmp_path / "data", *oidc.providers_option(tmp_path, EXAMPLES)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_every_example_is_run_and_every_role_is_in_the_text():
    assert set(EXAMPLES) == {*OIDC, *SAML, "ad", "openldap"}
    for name, fields in EXAMPLES.items():
        assert sorted(promises(name).values()) == sorted(fields.get("roles", {}).values()), name


@pytest.mark.parametrize("example", [*OIDC, *SAML])
def test_an_example_gives_the_profile_and_the_roles_that_the_page_says(site, example):
    name = unique("lea")
    found = me(sign_in(site, example, name))
    expected = {"username": name, "display_name": name.title(), "email": f"{name}@example.org", "role": "member"}
    assert {key: found[key] for key in expected} == expected
    assert found["email_verified"] == (example in ("keycloak", "google", "okta"))
    for group, role in promises(example).items():
        name = unique("lea")
        person = sign_in(site, example, name, "chat-other", group)
        assert me(person)["role"] == role
        again = sign_in(site, example, name)
        assert (again.id, me(again)["role"]) == (person.id, "guest" if role == "guest" else "member")


def test_entra_id_with_scim(site):
    grant = ok(site.boss.post("/v1/admin/scim/token", {"provider": "entra"}))
    headers = {"Authorization": f"Bearer {grant['token']}", "Content-Type": "application/scim+json"}
    name = unique("lea")
    with cleartext.Client(base_url=grant["url"], headers=headers, timeout=30) as scim:
        body = {"userName": f"{name}@example.org", "externalId": lasting_id(name), "displayName": name, "active": True}
        user = ok(scim.post("/Users", json=body))
        lea = sign_in(site, "entra", name, "Chat.Admin")
        assert (lea.id, me(lea)["role"]) == (user["id"], "admin")

        def replace(path, value):
            operations = [{"op": "Replace", "path": path, "value": value}]
            schemas = ["urn:ietf:params:scim:api:messages:2.0:PatchOp"]
            ok(scim.patch(f"/Users/{user['id']}", json={"schemas": schemas, "Operations": operations}))

        ok(scim.post("/Groups", json={"displayName": "Sales", "members": [{"value": user["id"]}]}))
        replace("title", "Head of sales")
        assert me(lea)["role"] == me(sign_in(site, "entra", name, "Chat.Admin"))["role"] == "admin"
        assert me(sign_in(site, "entra", name))["role"] == "member"
        replace("active", "False")
        until(lambda: lea.get("/v1/users/me").status_code == 401, 30, "the deactivation")
    assert "/userinfo" not in site.idps["entra"].requests


def test_google_shows_its_chooser_and_a_private_account_is_refused(site):
    query = dict(parse_qsl(urlsplit(oidc.Visitor().start(site.node, "google")).query))
    assert (query["hd"], query["prompt"]) == ("example.org", "select_account")
    private = site.idps["google"].approving(sub="1", email_verified=True, **profile("eve"))
    assert refusal(oidc.Visitor().come_back(site.node, "google", private)) == (403, "sign_on_refused")


def test_keycloaks_access_tokens_need_the_audience(site):
    name = unique("lea")
    sign_in(site, "keycloak", name)
    for audience, status in ((["roost-api", "account"], 200), ("account", 401)):
        token = site.idps["keycloak"].access_token(audience, sub=lasting_id(name), typ="Bearer")
        response = cleartext.get(site.node.http + "/v1/users/me", headers={"Authorization": f"Bearer {token}"})
        assert response.status_code == status


def moved(example, old, new):
    """An example for a directory with another suffix or domain."""
    return json.loads(json.dumps(example).replace(old, new))


def test_openldap(tmp_path):
    with Slapd(tmp_path) as slapd:
        server = {"url": f"ldap://127.0.0.1:{slapd.port}", "bind_password": SERVICE_PASSWORD}
        provider = moved(EXAMPLES["openldap"], "dc=example,dc=org", "dc=example") | server
        [(group, role)] = promises("openldap").items()
        dns = {name: slapd.add_person(name) for name in ("ada", "ben", "cem", "dan")}
        posix = "cn=unix,ou=groups,dc=example"
        slapd.apply(f"dn: {posix}\nobjectClass: posixGroup\ngidNumber: 100\nmemberUid: ben\n")
        admins = slapd.add_group(group, dns["ada"], posix)
        slapd.add_group("others", dns["cem"])
        with workspace(tmp_path, {"openldap": provider}, "--ca-file", str(slapd.certificate.file)) as boss:
            assert [me(login(boss.node, name))["role"] for name in dns] == [role, role, "member", "member"]
            slapd.modify(admins, "delete", "member", dns["ada"])
            assert me(login(boss.node, "ada"))["role"] == "member"


@pytest.mark.long
@pytest.mark.skipif(not SAMBA, reason="Samba is not installed; run scripts/setup --long")
def test_active_directory(tmp_path):
    with Samba(tmp_path) as samba:
        # The first domain controller is down.
        servers = [f"ldaps://127.0.0.1:{free_ports(1)[0]}", "ldaps://127.0.0.1"]
        provider = moved(EXAMPLES["ad"], "DC=corp,DC=example,DC=org", samba.BASE)
        provider |= {"url": servers, "bind_dn": "roost.upn@ad.example", "bind_password": samba.PASSWORD}
        [(group, role)] = promises("ad").items()
        dns = {name: samba.add_person(name) for name in ("roost", "lea", "max", "ina", "eve")}
        unit = f"OU=Groups,{samba.BASE}"
        samba.apply(f"dn: {unit}\nobjectClass: organizationalUnit\n")
        operators = samba.add_group("Operators", dns["lea"])
        staff = samba.add_group("Staff", samba.add_group("Engineering", operators, dns["max"]))
        samba.add_group("Chat Users", staff, dns["ina"], parent=unit)
        admins = samba.add_group(group, operators, parent=unit)
        options = ["--ca-file", str(samba.certificate.file)]
        with workspace(tmp_path, {"ad": provider | {"sync_seconds": 1}}, *options) as boss:
            node = boss.node

            def attempt(name):
                return cleartext.post(node.http + "/auth/login", json={"username": name, "password": samba.PASSWORD})

            lea, max_, ina = (login(node, name, samba.PASSWORD) for name in ("lea.upn@ad.example", "CORP\\max", "ina"))
            found = [(me(person)["username"], me(person)["role"]) for person in (lea, max_, ina)]
            assert found == [("lea", role), ("max", "member"), ("ina", "member")]
            assert {login(node, name, samba.PASSWORD).id for name in ("lea", "corp\\Lea")} == {lea.id}
            assert refusal(attempt("OTHER\\lea")) == (401, "invalid_credentials")
            assert refusal(attempt("eve")) == (403, "sign_on_refused")
            assert refusal(lea.post("/auth/totp", {"password": "wrong"}))[0] == 422
            ok(lea.post("/auth/totp", {"password": samba.PASSWORD}))

            samba.modify(admins, "delete", "member", operators)
            until(lambda: me(lea)["role"] == "member", 60, "the loss of the role")
            samba.delete(staff)
            until(lambda: max_.get("/v1/users/me").status_code == 401, 60, "the deactivation")
            assert me(ina)["role"] == "member"

"""The part of a stored sample that single sign-on and SCIM write."""

import contextlib
from pathlib import Path

from roostkit import cleartext, oidc
from roostkit.load import until
from roostkit.rights import ok

# The node's options name the provider before it runs. This port is below those that nodes get.
PROVIDER_PORT = 11_998
CLAIMS = {"sub": "sample-hana", "preferred_username": "hana", "name": "Hana"}
CORE = "urn:ietf:params:scim:schemas:core:2.0"


def options(folder):
    return oidc.providers_option(Path(folder), {"acme": oidc.Provider(port=PROVIDER_PORT).settings()})


def fill(admin):
    """Returns what the provider and the SCIM client keep."""
    node = admin.node
    token = ok(admin.post("/v1/admin/scim/token"))["token"]
    user = scim(node, token, "POST", "Users", schemas=[f"{CORE}:User"], userName="ivo@example.org", externalId="e-1")
    members = [{"value": user["id"]}]
    group = scim(node, token, "POST", "Groups", schemas=[f"{CORE}:Group"], displayName="Pruners", members=members)
    return {"hana": sign_in(node).id, "token": token, "user": user["id"], "group": group["id"]}


def check(node, kept):
    assert sign_in(node).id == kept["hana"]
    user = scim(node, kept["token"], "GET", f"Users/{kept['user']}")
    assert (user["userName"], user["externalId"]) == ("ivo@example.org", "e-1")
    group = scim(node, kept["token"], "GET", f"Groups/{kept['group']}")
    assert [member["value"] for member in group["members"]] == [kept["user"]]


def scim(node, token, method, path, **body):
    headers = {"Authorization": f"Bearer {token}"}
    return ok(cleartext.request(method, f"{node.http}/scim/v2/{path}", json=body or None, headers=headers, timeout=20))


def sign_in(node):
    def listen():
        # Another test may have the port for a moment.
        with contextlib.suppress(OSError):
            return oidc.Provider(port=PROVIDER_PORT).start()

    provider = until(listen, 90, f"a free port {PROVIDER_PORT}")
    try:
        until(lambda: oidc.Visitor().get(node, "/auth/oidc/acme/start").status_code == 302, 40, "the provider")
        return oidc.sign_in(node, "acme", provider.approving(**CLAIMS))
    finally:
        provider.stop()

"""An invite's public id names it and revokes it. Its code goes only to its creator."""

import base64
import json
from typing import Any

import pytest
from roostkit import audit, mail
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.releases import at_data_version
from roostkit.rest import PASSWORD, Person, check_problem, login, register, unique
from roostkit.rights import ok

INVITES = "/v1/admin/invites"
OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


def admits(ada: Person, code: str) -> bool:
    response = mail.call(ada.node, "/auth/register", username=unique("new"), password=PASSWORD, invite=code)
    if not response.is_success:
        check_problem(response, 403, "invite_invalid")
    return response.is_success


def actions(ada: Person, target: str) -> list[str]:
    return [entry["action"] for entry in ok(ada.get("/v1/admin/audit", params={"target": target}))["items"]]


def check_public_ids(ada: Person, ben: Person) -> None:
    ok(ada.put("/v1/admin/settings", {"invite_right": "members"}))
    own, bens = ok(ada.post(INVITES)), ok(ben.post(INVITES, {"max_uses": 5}))
    code, public = bens["invite"], bens["id"]
    assert public == audit.public_id(code) != code and ok(ben.get(INVITES))["items"] == [bens]

    listed: list[dict[str, Any]] = ok(ada.get(INVITES))["items"]
    assert own in listed and {**bens, "invite": public, "url": bens["url"].replace(code, public)} in listed
    cursor = ok(ada.get(INVITES, params={"limit": 1}))["next_cursor"]
    assert b"inv_7zzzzzz" in base64.urlsafe_b64decode(cursor + "==")
    assert code not in json.dumps(audit.entries(ada))
    assert not admits(ada, public) and admits(ada, code)

    check_problem(ben.delete(f"{INVITES}/{own['id']}"), 404)
    for _ in range(2):
        ok(ada.delete(f"{INVITES}/{public}"))
    assert not admits(ada, code) and admits(ada, own["invite"])
    assert actions(ada, public) == actions(ada, code) == ["invite.revoke", "invite.create"]


def test_a_public_id_revokes_an_invite_and_admits_nobody() -> None:
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        check_public_ids(ada, register(node, "ben"))
        assert audit.unverified(audit.entries(ada)) == []


@pytest.mark.long
def test_an_upgrade_ends_the_codes_in_the_audit_log_and_locks_no_member_out() -> None:
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.nodes[0]
        node.program = at_data_version(5)
        cluster.start()
        ada, ben = register(node, "ada"), register(node, "ben")
        code = ok(ada.post(INVITES, {"role": "admin", "max_uses": 5}))["invite"]
        member = Person(node, ok(mail.call(node, "/auth/register", username="cleo", password=PASSWORD, invite=code)))
        node.terminate()
        node.program = None
        node.start().wait_ready()

        # The creator has the code in the list of invites too.
        assert audit.unverified(log := audit.entries(ada)) == [] and code in json.dumps(log)
        [hidden] = audit.unverified(log := audit.entries(member))
        assert hidden["redacted"] and hidden["target"] == audit.public_id(code) and code not in json.dumps(log)
        assert audit.hash_of({**hidden, "target": code}) == hidden["hash"] and admits(ada, code)
        check_public_ids(ada, ben)

        until(lambda: ada.post("/v1/cluster/upgrade/finalize").status_code == 204, what="finalizing")
        assert audit.unverified(audit.entries(ada)) == [] and not admits(ada, code)
        assert ok(ada.get(INVITES))["items"] == [] and actions(ada, code) == ["invite.revoke", "invite.create"]
        assert ok(member.get("/v1/users/me"))["role"] == "admin" and login(node, "cleo").id == member.id
        check_public_ids(ada, ben)

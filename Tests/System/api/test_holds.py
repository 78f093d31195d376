"""The routes of legal holds, and that members notice none."""

from datetime import datetime, timedelta

import pytest
from roostkit import cleartext, samples
from roostkit.lived_in import lived_in
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD, check_problem, login, unique
from roostkit.rights import ok

HOLDS = "/v1/admin/holds"
NOBODY = "0" * 26


@pytest.fixture(scope="module")
def team():
    """Ada is the administrator, Ben a member and Carl a moderator."""
    with Cluster(1) as cluster:
        lived_in(cluster.start(), people=12, channels=6, messages=100)
        yield tuple(login(cluster.nodes[0], name) for name in ("ada", "ben", "carl"))


def active(ada, hold):
    path = f"{HOLDS}/{hold['id']}"
    until(lambda: ok(ada.get(path))["state"] == "active", 60, "the hold becoming active")
    return ok(ada.get(path))


def wrong_field(response):
    check_problem(response, 422, "invalid")
    return response.json()["errors"][0]["field"]


def test_a_deleted_message_and_its_file_are_kept_where_no_member_finds_them(team):
    ada, ben, _ = team
    room = ben.channel(unique("room"), "private")["id"]
    hold = active(ada, ok(ada.post(HOLDS, {"name": "Dispute", "channel_ids": [room], "password": PASSWORD})))
    assert (hold["channel_count"], hold["kept_bytes"], hold["ends_at"]) == (1, 0, None)
    used = ok(ben.get("/v1/files/usage"))
    begun = ok(ben.post("/v1/files", {"name": "ledger.txt", "size": 5000, "channel_id": room}))
    file = begun["file"]["id"]
    cleartext.request("PUT", begun["upload"]["url"], content=b"7" * 5000).raise_for_status()
    ok(ben.post(f"/v1/files/{file}/complete"))
    message = ok(ben.post("/v1/messages", {"channel_id": room, "text": "quagga figures", "file_ids": [file]}))["id"]
    ok(ben.delete(f"/v1/messages/{message}"))

    assert 5000 < active(ada, hold)["kept_bytes"] < 5500
    assert ok(ben.get("/v1/files/usage")) == used
    for person in (ben, ada):
        check_problem(person.get(f"/v1/files/{file}"), 404, "not_found")
    seen = [ok(ben.get(f"/v1/messages?channel_id={room}")), samples.events(ben, room, 0, 100),
            ok(ben.get("/v1/search/messages?q=figures+quagga"))["items"]]
    assert [word for word in ("quagga", "ledger", hold["id"]) if word in str(seen)] == []


def test_only_administrators_reach_holds_and_a_change_checks_the_password(team):
    ada, ben, carl = team
    hold = ok(ada.post(HOLDS, {"name": "Audit", "user_ids": [ben.id]}))
    path = f"{HOLDS}/{hold['id']}"

    def changes(person, **more):
        body = {"name": "Mine", "everything": True, **more}
        return [person.post(HOLDS, body), person.patch(path, body), person.post(f"{path}/release", body),
                person.http.request("DELETE", f"{path}/release", json=body)]

    for person in (ben, carl):
        for response in (person.get(HOLDS), person.get(path), person.get(f"{HOLDS}/hld_{NOBODY}"), *changes(person)):
            check_problem(response, 403, "forbidden")
    assert [wrong_field(response) for response in changes(ada, password="not her password")] == ["password"] * 4
    assert active(ada, hold)["name"] == "Audit"


def test_a_hold_only_grows_and_a_release_can_be_undone(team):
    ada, ben, carl = team
    hold = ok(ada.post(HOLDS, {"name": "Inquiry", "user_ids": [ben.id], "public_channels": True}))
    path = f"{HOLDS}/{hold['id']}"
    assert ok(ada.patch(path, {"user_ids": [carl.id]}))["user_ids"] == sorted([ben.id, carl.id])
    for field, value in (("user_ids", []), ("channel_ids", None), ("public_channels", False)):
        assert wrong_field(ada.patch(path, {field: value})) == field
    assert active(ada, hold)["channel_count"] > 0

    released = ok(ada.post(f"{path}/release"))
    life = datetime.fromisoformat(released["ends_at"]) - datetime.fromisoformat(released["created_at"])
    assert released["state"] == "releasing" and 7 <= life / timedelta(days=1) < 7.01
    assert ok(ada.delete(f"{path}/release"))["state"] == "active"
    ok(ada.patch(path, {"user_ids": [ada.id]}))
    check_problem(ada.post(f"{path}/release"), 403, "forbidden")
    entries = ok(ada.get(f"/v1/admin/audit?target={hold['id']}"))["items"]
    assert [entry["action"] for entry in reversed(entries)] == [
        "hold.create", "hold.update", "hold.release", "hold.update", "hold.update"]
    assert ok(ada.get(HOLDS))["items"][0]["id"] == hold["id"]


@pytest.mark.parametrize(("field", "body"), [
    ("name", {"name": " ", "everything": True}),
    ("user_ids", {"public_channels": True}),
    ("user_ids", {"user_ids": [f"usr_{NOBODY}"]}),
    ("user_ids", {"user_ids": ["ben"]}),
    ("channel_ids", {"channel_ids": [f"chn_{NOBODY}"]}),
    ("channel_ids", {"channel_ids": [f"chn_{number:026}" for number in range(1001)]}),
])
def test_a_hold_that_would_miss_something_is_refused(team, field, body):
    assert wrong_field(team[0].post(HOLDS, {"name": "Dispute", **body})) == field

"""Default channels, the check of an invite, and the other calls behind a workspace's first steps."""
import time

import pytest
from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD, Person, login, register, unique

SETTINGS = "/v1/admin/settings"


def own(person):
    return {channel["id"] for channel in person.get("/v1/users/me/channels").json()["items"]}


def invited(boss, **terms):
    invite = boss.post("/v1/admin/invites", terms).json()["invite"]
    body = {"username": unique("new"), "password": PASSWORD, "invite": invite}
    return Person(boss.node, cleartext.post(f"{boss.node.http}/auth/register", json=body, timeout=20).json()), invite


def check(node, invite):
    return cleartext.post(f"{node.http}/auth/invites/check", json={"invite": invite})


def test_a_new_cluster_has_no_channel_and_no_default(alone):
    first = register(alone, "first")
    settings = first.get(SETTINGS).json()
    assert settings["default_channels"] == []
    assert (settings["second_factor"], settings["push_text"]) == ("optional", "encrypted")
    assert first.get("/v1/channels").json()["items"] == []


def test_members_join_the_defaults_that_are_still_open(boss):
    renamed, archived, hidden = ids = [boss.channel()["id"] for _ in range(3)]
    assert boss.put(SETTINGS, {"default_channels": ids}).json()["default_channels"] == ids
    boss.patch(f"/v1/channels/{renamed}", {"name": unique("renamed")}).raise_for_status()
    boss.post(f"/v1/channels/{archived}/archive").raise_for_status()
    boss.patch(f"/v1/channels/{hidden}", {"type": "private"}).raise_for_status()

    member = invited(boss)[0]
    # A sign-up waits only a second for its joins.
    assert until(lambda: own(member)) == {renamed}
    assert own(invited(boss, role="guest")[0]) == set()
    boss.post("/v1/bots", {"username": unique("bot"), "scopes": ["read"]}).raise_for_status()
    assert boss.get(f"/v1/channels/{renamed}").json()["member_count"] == 2
    # What was read can be sent back.
    assert boss.put(SETTINGS, {"default_channels": ids}).status_code == 200


def test_only_open_public_channels_become_defaults(boss):
    public, private = boss.channel()["id"], boss.channel(kind="private")["id"]
    before = boss.get(SETTINGS).json()
    for wrong in ([private], [public, public], ["general"], "general", ["chn_" + "0" * 26], [public] * 21):
        answer = boss.put(SETTINGS, {"name": "Changed", "default_channels": wrong})
        assert (answer.status_code, answer.json()["errors"][0]["field"]) == (422, "default_channels")
    assert boss.get(SETTINGS).json() == before


def test_anyone_can_check_an_invite_and_read_the_name(boss):
    boss.put(SETTINGS, {"name": "Harbor Labs"})
    assert cleartext.get(f"{boss.node.http}/auth/options").json()["workspace_name"] == "Harbor Labs"
    fresh = boss.post("/v1/admin/invites", {"role": "guest"}).json()
    for _ in range(2):
        terms = {"role": "guest", "expires_at": fresh["expires_at"], "account_days": None}
        assert check(boss.node, fresh["invite"]).json() == terms
    brief = boss.post("/v1/admin/invites", {"expires_in": 1}).json()["invite"]
    used = invited(boss)[1]
    boss.delete(f"/v1/admin/invites/{fresh['invite']}")
    time.sleep(1)
    for spent in (used, brief, fresh["invite"], "no invite"):
        assert check(boss.node, spent).json()["code"] == "invite_invalid"


def test_permissions_say_what_the_channel_would_allow(boss):
    member = invited(boss)[0]
    path = f"/v1/channels/{boss.channel()['id']}"
    assert set(boss.get(f"{path}/permissions").json().values()) == {True}
    assert set(member.get(f"{path}/permissions").json().values()) == {False}
    member.post(f"{path}/join")
    assert [name for name, value in member.get(f"{path}/permissions").json().items() if not value] == ["can_manage"]
    assert member.patch(path, {"topic": "new"}).status_code == 200 and member.post(f"{path}/archive").status_code == 403
    assert boss.post(f"{path}/archive").status_code == 204
    assert [name for name, value in boss.get(f"{path}/permissions").json().items() if value] == ["can_manage"]
    assert boss.patch(path, {"topic": "newer"}).json()["code"] == "channel_archived"


@pytest.mark.long
def test_the_joins_outlive_the_node_of_the_sign_up_and_a_restart():
    with Cluster(3) as cluster:
        first, second, _ = cluster.start().nodes
        boss = register(first, "boss")
        cluster.wait_replicated(boss.token)
        ids = [boss.channel()["id"] for _ in range(6)]
        boss.put(SETTINGS, {"default_channels": ids, "push_text": "never"}).raise_for_status()
        register(first, "new")
        for node in cluster.nodes:
            node.kill()
        for node in cluster.others(first):
            node.start()
        for node in cluster.others(first):
            node.wait_ready()
        assert own(login(second, "new")) == set(ids)
        assert own(register(second, "later")) == set(ids)
        assert boss.on(second).get(SETTINGS).json()["push_text"] == "never"

"""User groups, profile details and the sidebar layout through the API of three nodes."""
from concurrent.futures import ThreadPoolExecutor

import pytest
from roostkit import cleartext
from roostkit.load import until
from roostkit.rest import PASSWORD, register, unique
from roostkit.sync_sockets import frame, socket_of
from roostkit.timing import ahead

SIDEBAR = "/v1/users/me/sidebar"


@pytest.fixture(scope="module")
def team(cluster):
    return [register(node, unique(name)) for node, name in zip(cluster.nodes, ("ada", "ben", "eve"), strict=True)]


def new_group(admin, *members):
    answer = admin.post("/v1/groups", {"handle": unique("design"), "user_ids": [each.id for each in members]})
    assert answer.status_code == 201, answer.text
    return answer.json()


def mentioned_in(person):
    return {each["message_id"] for each in person.get("/v1/notifications?type=mention").json()["items"]}


def test_a_group_mention_notifies_its_members_in_the_channel(admin, team, soon):
    ada, ben, eve = team
    channel = ada.channel(kind="private")["id"]
    ada.put(f"/v1/channels/{channel}/members/{ben.id}")
    with socket_of(ben, ben.node) as socket:
        group = new_group(admin, ben, eve)
        assert frame(socket, "group.updated", 20)["group"] == {**group, "is_member": True}
    text = f"@{group['handle']}, please look"
    posted = ada.say(channel, text)
    assert posted["parsed"]["entities"] == [
        {"type": "group", "offset": 0, "length": len(group["handle"]) + 1, "group_id": group["id"]}]
    assert posted["parsed"]["mentions"] == [] and not posted.get("not_in_channel")
    reply = ada.post(f"/v1/threads/{posted['id']}/replies", {"text": text}).json()
    edited = ada.say(channel, "no mention yet")
    ada.patch(f"/v1/messages/{edited['id']}", {"text": text})
    body = {"channel_id": channel, "text": text}
    assert soon(lambda seconds: ada.post("/v1/scheduled", body | {"send_at": ahead(seconds)})).status_code == 201
    until(lambda: len(mentioned_in(ben)) == 4, what="four notifications")
    assert mentioned_in(ben) > {posted["id"], reply["id"], edited["id"]}
    assert mentioned_in(eve) == set()


def test_moderators_manage_groups_whose_handles_differ_from_usernames(admin, team):
    ada, ben, eve = team
    assert ada.post("/v1/groups", {"handle": unique("mine")}).status_code == 403
    assert admin.post("/v1/groups", {"handle": ada.name.upper()}).json()["code"] == "name_taken"
    assert admin.post("/v1/groups", {"handle": "here"}).json()["errors"][0]["field"] == "handle"
    group = new_group(admin, ada, ben)
    path = f"/v1/groups/{group['id']}"
    account = {"username": group["handle"], "password": PASSWORD}
    signed_up = cleartext.post(eve.node.http + "/auth/register", json=account, timeout=30)
    assert signed_up.json()["code"] == "name_taken"

    changed = admin.patch(path, {"name": "Design", "add_user_ids": [eve.id], "remove_user_ids": [ada.id]}).json()
    assert changed == {**group, "name": "Design"}
    first = ada.get(f"{path}/members?limit=1").json()
    second = ada.get(f"{path}/members", params={"limit": 1, "cursor": first["next_cursor"]}).json()
    assert [each["user_id"] for each in first["items"] + second["items"]] == sorted([ben.id, eve.id])
    assert second["next_cursor"] is None
    assert admin.delete(path).status_code == 204 and ada.get(path).status_code == 404
    entries = admin.get("/v1/admin/audit", params={"target": group["id"]}).json()["items"]
    assert [each["action"].removeprefix("user_group.") for each in reversed(entries)] == [
        "create", "add_members", "rename", "add_members", "remove_members", "delete"]


def test_a_guest_learns_nothing_of_groups(admin, team, person):
    ada, guest = team[0], person("guest")
    group = new_group(admin, ada)
    path = f"/v1/groups/{group['id']}"
    channel = ada.channel()["id"]
    ada.put(f"/v1/channels/{channel}/members/{guest.id}")
    assert guest.get("/v1/groups").json()["items"] == []
    assert guest.get(path).status_code == guest.get(f"{path}/members").status_code == 404
    message = guest.say(channel, f"@{group['handle']}")
    assert message["parsed"]["entities"] == [] and message["id"] not in mentioned_in(ada)
    assert admin.patch(path, {"add_user_ids": [guest.id]}).json()["errors"][0]["field"] == "add_user_ids"


def test_a_profile_has_a_job_title_and_a_time_zone(team):
    ada, ben, _ = team
    profile = {"display_name": "Zoë Åkesson", "title": "Designer", "time_zone": "Asia/Tokyo"}
    assert ada.patch("/v1/users/me", profile).is_success
    until(lambda: ada.id in ben.get("/v1/users?query=akes zoe").text, what="the directory's entry")
    [found] = [each for each in ben.get("/v1/users?query=akes zoe").json()["items"] if each["id"] == ada.id]
    assert (found["title"], found["time_zone"]) == ("Designer", "Asia/Tokyo")
    refused = ada.patch("/v1/users/me", {"title": "x" * 101, "time_zone": "Mars/Olympus"}).json()
    assert {each["field"] for each in refused["errors"]} == {"title", "time_zone"}
    cleared = ada.patch("/v1/users/me", {"title": None, "time_zone": None}).json()
    assert (cleared["title"], cleared["time_zone"]) == ("", None)


def test_devices_that_change_the_sidebar_at_once_lose_nothing(cluster, team):
    ada = team[0]
    channels = [ada.channel()["id"] for _ in range(6)]

    def arrange(number):
        change = {"sections": {f"s{number}": {"name": f"Section {number}"}},
                  "channels": {channels[number]: {"section": f"s{number}"}}}
        return ada.on(cluster.nodes[number % 3]).patch(SIDEBAR, change).status_code

    with socket_of(ada, cluster.nodes[2]) as socket, ThreadPoolExecutor(6) as pool:
        assert list(pool.map(arrange, range(6))) == [200] * 6
        assert [frame(socket, "sidebar.updated", 20)["version"] for _ in range(6)] == [1, 2, 3, 4, 5, 6]
    layout = ada.get(SIDEBAR).json()
    assert [layout["channels"][each]["section"] for each in channels] == [f"s{number}" for number in range(6)]
    refused = ada.patch(SIDEBAR, {"sort": "name", "sections": {"s0": {"name": ""}, "favorites": None}}).json()
    assert {each["field"] for each in refused["errors"]} == {"sections.s0.name", "sections"}
    assert ada.get(SIDEBAR).json() == layout

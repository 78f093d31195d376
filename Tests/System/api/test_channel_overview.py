"""Who is in a channel and what happened to it: guests, namesakes, changes, bookmarks, preferences and "Seen"."""
import json

import pytest
from roostkit import factors, sample_fourth, samples
from roostkit.load import until
from roostkit.rest import check_problem, login, unique
from roostkit.rights import create_bot
from roostkit.sync_sockets import frame, socket_of

SETTINGS = "/v1/users/me/settings"
DEFAULTS = {"clock": "auto", "enter": "send", "density": "comfortable", "seen": False}
RUNBOOK = {"title": "Runbook", "url": "https://example.org/runbook?page=1#top"}


def prefer(person, **preferences):
    return person.patch(SETTINGS, {"preferences": preferences})


def overview(person, channel):
    return person.get(f"/v1/channels/{channel}/overview").raise_for_status().json()


def wrong_fields(response):
    assert response.status_code == 422, response.text
    return [error["field"] for error in response.json()["errors"]]


def test_preferences_are_merged_checked_and_kept_by_other_changes(ada):
    assert ada.get(SETTINGS).json()["preferences"] == DEFAULTS
    prefer(ada, clock="24", enter="newline").raise_for_status()
    ada.patch(SETTINGS, {"notifications": {"keywords": ["deploy"]}}).raise_for_status()
    settings = prefer(ada, enter=None, density="compact").json()
    assert settings["preferences"] == DEFAULTS | {"clock": "24", "density": "compact"}
    assert settings["notifications"]["keywords"] == ["deploy"]
    assert wrong_fields(prefer(ada, clock=24, seen="yes")) == ["preferences.clock", "preferences.seen"]
    assert ada.put(SETTINGS, settings).json() == settings
    assert ada.put(SETTINGS, {}).json()["preferences"] == DEFAULTS


def test_seen_is_shown_only_while_both_have_it_on(ada, ben, room, person):
    talk = ada.post("/v1/dms", {"user_ids": [ben.id]}).json()["id"]
    path = f"/v1/channels/{talk}/seen"
    seq = ada.say(talk, "Lunch?")["seq"]
    ben.put(f"/v1/channels/{talk}/read", {"seq": seq}).raise_for_status()

    def announced():
        """The frames that Ada gets for Ben's marker. Her own draft marks the end of them."""
        ben.put(path).raise_for_status()
        ada.put(f"/v1/users/me/drafts/{talk}", {"text": unique("draft")}).raise_for_status()
        frames = []
        for _ in range(50):
            frames.append(json.loads(socket.recv(timeout=10)))
            if frames[-1]["type"] == "draft.updated":
                return [each for each in frames if each["type"] == "seen.updated"]
        raise AssertionError(frames)

    marker = {"user_id": ben.id, "read_seq": seq}
    with socket_of(ada, ada.node) as socket:
        for ada_shares, ben_shares in [(False, False), (True, False), (True, True), (False, True)]:
            prefer(ada, seen=ada_shares).raise_for_status()
            prefer(ben, seen=ben_shares).raise_for_status()
            expected = [marker] if ada_shares and ben_shares else []
            assert ada.get(path).json()["items"] == expected
            assert announced() == [{"type": "seen.updated", "channel_id": talk, **each} for each in expected]
    check_problem(ben.get(f"/v1/channels/{room}/seen"), 403)
    check_problem(person().get(path), 404)


def test_guests_are_counted_while_they_are_active_members(ada, ben, room, person, admin):
    guests = [person("guest") for _ in range(2)]
    for guest in guests:
        ada.put(f"/v1/channels/{room}/members/{guest.id}").raise_for_status()
    until(lambda: overview(ben, room)["guest_ids"] == sorted(guest.id for guest in guests))
    ada.delete(f"/v1/channels/{room}/members/{guests[0].id}").raise_for_status()
    assert overview(ben, room)["guest_count"] == 1
    check_problem(guests[0].get(f"/v1/channels/{room}/overview"), 404)
    assert overview(ada, ada.channel()["id"])["guest_count"] == 0
    admin.post(f"/v1/admin/users/{guests[1].id}/deactivate").raise_for_status()
    until(lambda: overview(ben, room)["guest_count"] == 0)


def test_a_namesake_is_known_without_loading_them_but_not_to_a_guest(ada, ben, person, admin):
    def shares_name(viewer=ada):
        return viewer.get("/v1/users", params={"ids": ada.id}).json()["items"][0].get("has_namesake")

    name, guest = unique("Zoë Kim "), person("guest")
    ada.put(f"/v1/channels/{ada.channel()['id']}/members/{guest.id}").raise_for_status()
    ada.patch("/v1/users/me", {"display_name": name}).raise_for_status()
    assert shares_name() is False
    ben.patch("/v1/users/me", {"display_name": name.replace("Zoë", "zoe")}).raise_for_status()
    until(shares_name)
    assert ada.get(f"/v1/users/{ben.id}").json()["has_namesake"] is True
    assert shares_name(guest) is None
    admin.post(f"/v1/admin/users/{ben.id}/deactivate").raise_for_status()
    until(lambda: shares_name() is False)


@pytest.mark.neighbours
def test_changes_are_paged_by_whole_events_and_are_not_unread(ada, ben, room):
    path, name = f"/v1/channels/{room}", unique("lobby")
    old = ada.get(path).json()["name"]
    ada.patch(path, {"name": name, "topic": "Hello", "type": "private"}).raise_for_status()
    first = ben.get(f"{path}/changes", params={"limit": 1}).json()
    assert ([each["type"] for each in first["items"]], first["has_more"]) == (["made_private", "topic_changed"], True)
    rest = ben.get(f"{path}/changes", params={"before": first["items"][-1]["seq"]}).json()
    [renamed] = rest["items"]
    assert (renamed["actor_id"], renamed["previous"], renamed["text"], rest["has_more"]) == (ada.id, old, name, False)
    assert ben.put(f"{path}/read", {"seq": 0}).json()["unread"] == 0
    ada.delete(f"{path}/members/{ben.id}").raise_for_status()
    assert overview(ada, room)["changes"]["items"][0]["user_id"] == ben.id
    check_problem(ben.get(f"{path}/changes"), 404)


@pytest.mark.neighbours
def test_bookmarks_are_checked_announced_and_listed_with_the_pins(ada, ben, room):
    path = f"/v1/channels/{room}/bookmarks"
    message = ada.say(room, "Read this")["id"]
    ada.put(f"/v1/messages/{message}/pin").raise_for_status()
    with socket_of(ada, ada.node) as socket:
        assert ben.put(f"{path}/runbook", RUNBOOK).json() == {"id": "runbook", **RUNBOOK}
        assert frame(socket, "channel.updated", 10)["actor_id"] == ben.id
    shown = overview(ada, room)
    assert (shown["bookmarks"], shown["pinned_message_ids"]) == ([{"id": "runbook", **RUNBOOK}], [message])
    hosts = ("", "a b", "not%20a%20url/", ":80", "a:port", "a..b", "<a>", "example.org@example.com", "a/" + "a" * 1024)
    for url in ("javascript:void(0)", "example.org", "not a url", *(f"https://{host}" for host in hosts)):
        assert wrong_fields(ben.put(f"{path}/other", RUNBOOK | {"url": url})) == ["url"], url
    assert wrong_fields(ben.put(f"{path}/Other", RUNBOOK | {"title": ""})) == ["bookmark_id", "title"]
    assert [ada.delete(f"{path}/runbook").status_code for _ in range(2)] == [204, 204]
    assert overview(ada, room)["bookmarks"] == []
    ada.post(f"/v1/channels/{room}/archive").raise_for_status()
    check_problem(ada.put(f"{path}/runbook", RUNBOOK), 409, "channel_archived")


@pytest.mark.long
def test_before_finalize_the_overview_has_pins_and_nothing_new_is_stored():
    with samples.opened("format-4") as (node, _, _):
        ada = factors.session(node, sample_fourth.import_passkey(samples.kept(node)["passkeys"]["ada"]).sign_in(node))
        ben, room = login(node, "ben"), ada.channel()["id"]
        path, message = f"/v1/channels/{room}", ada.say(room, "Read this")["id"]
        talk = ben.post("/v1/dms", {"user_ids": [ada.id]}).json()["id"]
        ada.put(f"/v1/messages/{message}/pin").raise_for_status()
        ada.patch(path, {"topic": "Before"}).raise_for_status()
        shown = overview(ada, room)
        assert (shown["pinned_message_ids"], shown["bookmarks"], shown["changes"]["items"]) == ([message], [], [])
        check_problem(ada.put(f"{path}/bookmarks/runbook", RUNBOOK), 409, "unsupported_version")
        check_problem(prefer(ben, seen=True), 409, "unsupported_version")
        assert ben.patch(SETTINGS, {"theme": "light"}).json()["preferences"] == DEFAULTS
        assert ben.get(f"/v1/channels/{talk}/seen").json()["items"] == []

        ada.post("/v1/cluster/upgrade/finalize").raise_for_status()
        until(lambda: ada.put(f"{path}/bookmarks/runbook", RUNBOOK).is_success)
        assert [each["type"] for each in overview(ada, room)["changes"]["items"]] == ["bookmark_added"]
        assert prefer(ben, seen=True).json()["preferences"]["seen"] is True


@pytest.mark.neighbours
def test_each_change_of_a_bookmark_has_a_line(ada, ben, room):
    path = f"/v1/channels/{room}/bookmarks/runbook"
    ada.put(path, RUNBOOK).raise_for_status()
    urls = ("http://wiki/a", "http://[::1]:8080", "https://bücher.example./?to=a@b", "https://10.0.0.1:8443")
    for url in (*urls, urls[-1]):
        ben.put(path, RUNBOOK | {"url": url}).raise_for_status()
    ben.put(path, RUNBOOK | {"title": "Manual"}).raise_for_status()
    lines = [each for each in overview(ada, room)["changes"]["items"] if each["type"] == "bookmark_changed"]
    assert [(each["actor_id"], each["previous"], each["text"]) for each in lines] == [
        (ben.id, "Runbook", title) for title in ["Manual"] + ["Runbook"] * len(urls)]


@pytest.mark.neighbours
def test_a_bot_that_is_removed_with_its_owner_has_a_line(ada, ben):
    room, bot = ada.channel(kind="private")["id"], create_bot(ben)
    ada.put(f"/v1/channels/{room}/members/{ben.id}").raise_for_status()
    ben.put(f"/v1/channels/{room}/members/{bot.id}").raise_for_status()
    ada.delete(f"/v1/channels/{room}/members/{ben.id}").raise_for_status()
    assert [(each["type"], each["user_id"]) for each in overview(ada, room)["changes"]["items"][:2]] == [
        ("member_removed", bot.id), ("member_removed", ben.id)]

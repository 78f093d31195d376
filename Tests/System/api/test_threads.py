"""Lists across channels: threads that one follows, people by their ids, a channel's log by date and without replies."""
import json

import pytest
from websockets.sync import client as sync_ws

from roostkit.browser import Browser
from roostkit.inbox import notifications
from roostkit.load import until
from roostkit.rest import check_problem

pytestmark = pytest.mark.neighbours


@pytest.fixture
def rooms(ada, ben):
    """Three channels of Ada's that Ben is in."""
    made = [ada.channel()["id"] for _ in range(3)]
    for room in made:
        assert ben.post(f"/v1/channels/{room}/join").status_code == 204
    return made


def reply(person, root, text="reply"):
    answer = person.post(f"/v1/threads/{root['id']}/replies", {"text": text})
    assert answer.status_code == 202, answer.text
    return answer.json()


def threads(person, node=None, **query):
    answer = person.on(node or person.node).get("/v1/threads", params=query)
    assert answer.status_code == 200, answer.text
    return answer.json()


def ready(person):
    with sync_ws.connect(person.node.ws, open_timeout=10) as socket:
        socket.send(json.dumps({"type": "auth", "token": person.token}))
        return json.loads(socket.recv(timeout=10))


@pytest.mark.strangers
def test_threads_of_all_channels_by_their_last_reply(cluster, ada, ben, rooms):
    roots = [ben.say(room, f"root {number}") for number, room in enumerate(rooms)]
    others = ada.say(rooms[0], "not Ben's")
    for root in [*roots, others, roots[0]]:
        last = reply(ada, root)
    order = [roots[0]["id"], roots[2]["id"], roots[1]["id"]]
    for node in cluster.nodes:
        found = threads(ben, node)
        assert [(t["root"]["id"], t["unread"]) for t in found["items"]] == list(zip(order, [2, 1, 1]))
        assert found["unread"] == 3 and found["next_cursor"] is None
        assert found["items"][0]["root"]["text"] == "root 0"
        assert found["items"][0]["root"]["last_reply_at"] == last["created_at"]
    assert sorted(ready(ben)["unread_threads"]) == sorted(order)

    assert ben.put(f"/v1/threads/{order[1]}/read", {"seq": 10_000}).status_code == 200
    assert [t["root"]["id"] for t in threads(ben, unread="true")["items"]] == [order[0], order[2]]
    assert sorted(ready(ben)["unread_threads"]) == sorted([order[0], order[2]])
    assert ben.delete(f"/v1/threads/{order[0]}/follow").status_code == 204
    assert ben.post(f"/v1/channels/{rooms[1]}/leave").status_code == 204
    left = threads(ben)
    assert [t["root"]["id"] for t in left["items"]] == [order[1]] and left["unread"] == 0


@pytest.mark.strangers
def test_threads_come_in_pages(cluster, ada, ben, rooms):
    roots = [ben.say(rooms[number % 3], str(number)) for number in range(7)]
    for root in roots:
        reply(ada, root)
    found, cursor = [], None
    for node in [*cluster.nodes, *cluster.nodes]:
        page = threads(ben, node, limit=3, **({"cursor": cursor} if cursor else {}))
        found += [t["root"]["text"] for t in page["items"]]
        assert page["unread"] == 7
        cursor = page["next_cursor"]
        if not cursor:
            break
    assert found == ["6", "5", "4", "3", "2", "1", "0"]
    first = threads(ben, limit=3)["next_cursor"]
    for person, query in [(ada, {"cursor": first}), (ben, {"cursor": first, "unread": "true"}), (ben, {"cursor": "x"}),
                          (ben, {"unread": "1"}), (ben, {"limit": 0})]:
        check_problem(person.get("/v1/threads", params=query), 422, "invalid")


def test_people_by_their_ids(cluster, ada, ben, person):
    nobody = "usr_" + "0" * 26
    ids = [ben.id, nobody, ada.id, "usr_x", ben.id, "", cluster.admin.id]
    for node in cluster.nodes:
        page = ada.on(node).get("/v1/users", params={"ids": ",".join(ids)}).json()
        assert [p["id"] for p in page["items"]] == [ben.id, ada.id, cluster.admin.id] and page["next_cursor"] is None
        assert ["email" in p for p in page["items"]] == [False, True, False]
    assert ada.get("/v1/users", params={"ids": ""}).json()["items"] == []
    check_problem(ada.get("/v1/users", params={"ids": ",".join([ben.id] * 101)}), 422, "invalid")
    guest = person("guest")
    assert [p["id"] for p in guest.get("/v1/users", params={"ids": f"{ben.id},{guest.id}"}).json()["items"]] == [guest.id]


def test_a_log_without_replies_and_by_date(cluster, ada, ben, rooms):
    room = rooms[0]
    posts = []
    for number in range(6):
        posts.append(ada.say(room, str(number)))
        reply(ben, posts[0], "in the thread")

    def texts(node=cluster.nodes[1], **query):
        answer = ben.on(node).get("/v1/messages", params={"channel_id": room, **query})
        assert answer.status_code == 200, answer.text
        return [message["text"] for message in answer.json()["items"]]

    third = posts[3]
    for node in cluster.nodes:
        assert texts(node, replies="false") == list("012345")
        assert texts(node, replies="false", limit=2) == list("45")
        assert texts(node, replies="false", before=third["seq"], limit=2) == list("12")
        assert texts(node, replies="false", after=third["seq"], limit=2) == list("45")
        assert texts(node, replies="false", around=third["seq"], limit=3) == list("234")
        assert texts(node, replies="false", at=third["created_at"], limit=1) == ["3"]
        assert texts(node, at=third["created_at"], limit=12) == texts()
        assert texts(node, replies="false", at="2001-01-01T00:00:00Z", limit=2) == list("01")
        assert texts(node, replies="false", at="2901-01-01T00:00:00+02:00", limit=2) == list("45")
    assert texts(replies="true") == texts() and len(texts()) == 12
    for query in [{"replies": "no"}, {"at": "yesterday"}, {"at": "2001-01-01"}, {"at": third["created_at"], "before": 3}]:
        check_problem(ben.get("/v1/messages", params={"channel_id": room, **query}), 422, "invalid")


def test_a_notification_has_its_message_for_who_may_see_it(cluster, ada, ben, rooms):
    seen, gone = (ada.say(room, f"@{ben.name} look") for room in rooms[:2])
    until(lambda: {seen["id"], gone["id"]} <= {item["message_id"] for item in notifications(ben, ben.node)["items"]})
    assert ada.delete(f"/v1/channels/{rooms[1]}/members/{ben.id}").status_code == 204
    assert ada.patch(f"/v1/channels/{rooms[1]}", {"type": "private"}).status_code == 200
    for node in cluster.nodes:
        shown = {item["message_id"]: item.get("message") for item in notifications(ben, node)["items"]}
        assert shown[seen["id"]]["text"] == seen["text"] and shown[gone["id"]] is None


@pytest.mark.strangers
@pytest.mark.usefixtures("chromium")
def test_the_page_lists_threads_and_marks_them_as_read(ada, ben, rooms):
    root = ada.say(rooms[0], "Who has the key?")
    badge = "[href='#/threads'] .badge"
    with Browser(ada.node.http + "/#/threads") as page:
        page.sign_in(ada.name)
        page.sees("No threads yet", ".list-note")
        reply(ben, root, "I have it")
        page.sees("1", badge)
        page.go("#/inbox")
        page.sees("I have it", ".results")
        page.go("#/threads")
        page.find(".threads a", "1 reply").click()
        page.sees("I have it", ".thread")
        page.until(lambda: not page.find(badge).is_displayed(), "its replies are read")
        assert page.complaints() == []

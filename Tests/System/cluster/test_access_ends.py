"""Access ends on a node that was down, paused or without the directory, and nobody else loses theirs."""

import contextlib
import http.client
import json
import signal
import time

import pytest
import websockets
from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import check_problem, login, register, unique
from roostkit.shards import shard_of
from roostkit.sync_sockets import open_socket

pytestmark = [pytest.mark.heavy, pytest.mark.long]

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


class Scene:
    """Five nodes. The directory stops without `pair`, and `learner` has no vote in it."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.admin = register(cluster.nodes[0])
        status = until(self.placed, 180, "the placement")
        addresses = {node["id"]: node["address"] for node in status["nodes"]}
        by_peer = {node.peer: node for node in cluster.nodes}
        voters = {shard["id"]: [by_peer[addresses[node]] for node in shard["ideal"]] for shard in status["shards"]}
        self.learner = next(node for node in cluster.nodes if node not in voters[0])

        def stopped_without(pair):
            return {shard for shard, nodes in voters.items() if set(pair) <= set(nodes)}

        self.pair = min(([one for one in voters[0] if one is not kept] for kept in voters[0]),
                        key=lambda pair: len(stopped_without(pair)))
        self.stopped = stopped_without(self.pair)
        self.voter = next(node for node in voters[0] if node not in self.pair)
        self.admin = self.admin.on(self.voter)

    def placed(self):
        status = self.cluster.report(self.admin.token)
        is_placed = all(
            shard["leader"]
            and {replica["node_id"] for replica in shard["replicas"] if replica["role"] == "voter"}
            == set(shard["ideal"])
            for shard in status["shards"]
        )
        used = {node for shard in status["shards"] for node in shard["ideal"]}
        return is_placed and len(used) == len(self.cluster.nodes) and status

    def person(self):
        """Someone whose shard goes on without `pair`."""
        while shard_of((person := register(self.voter)).id) in self.stopped:
            pass
        return person

    def channel(self, owner):
        while shard_of(channel := owner.channel()["id"]) in self.stopped:
            pass
        return channel

    def deactivate(self, person):
        path = f"/v1/admin/users/{person.id}/deactivate"
        until(lambda: self.admin.post(path).is_success, 30, "the deactivation")

    @contextlib.contextmanager
    def without_directory(self):
        for node in self.pair:
            node.kill()
        try:
            until(lambda: self.admin.get("/v1/users").status_code == 503, 30, "the directory's stop")
            yield
        finally:
            for node in self.pair:
                node.start()
            for node in self.cluster.nodes:
                node.wait_ready()


@pytest.fixture(scope="module")
def scene():
    with Cluster(5, OPTIONS) as cluster:
        yield Scene(cluster.start())


def first_verdict(person, path):
    """The first response of a starting node that is not 503."""

    def verdict():
        response = person.get(path)
        return response.status_code != 503 and [response]

    return until(verdict, 60, "a verdict")[0]


def send_to_paused(node, method, path, body, headers):
    """The request waits in the kernel. `getresponse` of the result waits for the node."""
    connection = http.client.HTTPConnection(node.host, node.http_port, timeout=30)
    connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json", **headers})
    return connection


@contextlib.contextmanager
def paused(node):
    node.process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        node.process.send_signal(signal.SIGCONT)


def test_a_starting_node_refuses_a_person_who_was_deactivated_meanwhile(scene):
    leaver = scene.person()
    path = f"/v1/channels/{scene.channel(leaver)}?consistency=local"
    scene.learner.kill()
    scene.deactivate(leaver)
    scene.learner.start()
    check_problem(first_verdict(leaver.on(scene.learner), path), 401, "session_ended")
    scene.learner.wait_ready()


def test_a_paused_node_refuses_a_person_who_was_deactivated_meanwhile(scene):
    leaver = scene.person()
    channel = scene.channel(leaver)
    with open_socket(scene.learner, leaver.token) as socket:
        with paused(scene.learner):
            scene.deactivate(leaver)
            # Shorter pauses count as delays of the link.
            time.sleep(3)
            socket.send(json.dumps({"type": "send", "channel_id": channel, "text": "by socket"}))
            request = send_to_paused(scene.learner, "POST", "/v1/messages", {"channel_id": channel, "text": "by REST"},
                                     {"Authorization": f"Bearer {leaver.token}"})
        with contextlib.closing(request):
            assert request.getresponse().status in (401, 503)
        with pytest.raises(websockets.ConnectionClosed):
            while True:
                socket.recv(timeout=30)
    scene.learner.wait_ready()
    assert scene.admin.history(channel) == []


def test_a_node_that_starts_without_the_directory_catches_up_from_its_peers(scene):
    leaver, stayer = scene.person(), scene.person()
    channel = scene.channel(stayer)
    scene.learner.kill()
    scene.deactivate(leaver)
    until(lambda: leaver.get("/v1/users/me").status_code == 401, 10, "the deactivation on the voter")
    with scene.without_directory():
        scene.learner.start()
        check_problem(first_verdict(leaver.on(scene.learner), "/v1/users/me"), 401, "session_ended")
        body = {"channel_id": channel, "text": "still here", "client_id": unique("c")}
        until(lambda: stayer.on(scene.learner).post("/v1/messages", body).status_code == 202, 30, "a post")
        assert scene.admin.on(scene.learner).get("/v1/cluster").status_code == 200


def test_without_the_directory_no_end_of_a_session_is_confirmed(scene):
    person = scene.person()
    second, third = (login(scene.voter, person.name) for _ in range(2))
    sessions = second.get("/auth/sessions").json()["items"]
    second_id = next(session["id"] for session in sessions if session["current"])
    with scene.without_directory():
        until(lambda: person.get("/auth/sessions").is_success, 30, "a leader of the person's shard")
        for _ in range(2):
            check_problem(person.delete(f"/auth/sessions/{second_id}"), 503, "outcome_unknown")
            check_problem(person.delete("/auth/sessions"), 503, "outcome_unknown")
        for _ in range(2):
            check_problem(person.post("/auth/logout"), 503, "outcome_unknown")
    for one in (person, second, third):
        until(lambda one=one: one.get("/v1/users/me").status_code == 401, 30, "the revocation")


def test_without_the_directory_messages_name_groups_channels_and_strangers(scene):
    author = scene.person()
    channel = scene.channel(author)
    handle = unique("oncall")
    group = scene.admin.post("/v1/groups", {"handle": handle, "name": "On call", "user_ids": [author.id]})
    assert group.status_code == 201, group.text
    expected = author.say(channel, f"@{handle} before")
    with scene.without_directory():
        until(lambda: author.get(f"/v1/channels/{channel}").is_success, 30, "a leader of the channel's shard")
        message = author.say(channel, f"@{handle} the chat is down, @nobody knows, see #nowhere")
    assert group.json()["id"] in json.dumps(expected)
    assert group.json()["id"] in json.dumps(message)


def test_a_refresh_that_a_paused_node_carries_out_late_ends_nothing(scene):
    person = scene.person()

    def refresh(token, key):
        def attempt():
            response = cleartext.post(scene.voter.http + "/auth/refresh", json={"refresh_token": token},
                                      headers={"Idempotency-Key": key}, timeout=20)
            return response.status_code != 503 and [response]

        response = until(attempt, 30, "the refresh")[0]
        assert response.status_code == 200, response.text
        return response.json()["refresh_token"]

    used, key = person.grant["refresh_token"], unique("key")
    with paused(scene.learner):
        request = send_to_paused(scene.learner, "POST", "/auth/refresh", {"refresh_token": used},
                                 {"Idempotency-Key": key})
        successor = refresh(used, key)
        # Longer than the grace of a used token without a key.
        time.sleep(11)
    with contextlib.closing(request):
        assert request.getresponse().status in (200, 503)
    assert refresh(used, key) == successor
    refresh(successor, unique("key"))
    scene.learner.wait_ready()

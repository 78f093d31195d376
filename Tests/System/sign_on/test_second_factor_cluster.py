"""A code or challenge works once in the whole cluster, and the cluster remembers that."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from roostkit.factors import (
    INVALID,
    PUBLIC_URL,
    REQUIRED,
    App,
    Passkey,
    attempt,
    last_words,
    refusal,
    remove_app,
    request_options,
    require,
    session,
    sign_in,
    socket_of,
)
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.rights import ok

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


@pytest.fixture(scope="module")
def three():
    with Cluster(3, OPTIONS) as cluster:
        cluster.admin = register(cluster.start().nodes[0], "boss")
        cluster.wait_replicated(cluster.admin.token)
        ok(cluster.admin.put("/v1/admin/settings", {"public_url": PUBLIC_URL}))
        App.enrol(cluster.admin)
        require(cluster.admin, "everyone")
        yield cluster


def at_once(nodes, request):
    with ThreadPoolExecutor(len(nodes)) as pool:
        return sorted(response.status_code for response in pool.map(request, nodes))


def test_the_same_proof_at_three_nodes_at_once_works_once(three):
    first, second, third = three.nodes
    ada = register(first)
    with socket_of(ada.on(third)) as socket:
        assert last_words(socket) == (REQUIRED[1], 4403)
    app = App.begin(ada)
    ok(ada.on(second).post("/auth/totp/confirm", {"code": app.code()}))
    assert [ada.on(node).get("/v1/channels").status_code for node in three.nodes] == [200] * 3

    for code in (app.code(), app.recovery_codes[0]):
        assert at_once(three.nodes, lambda node, code=code: sign_in(ada, code, node)) == [200, 401, 401]
    passkey = Passkey(counts=False).enrol(ada)
    assertion = passkey.get(request_options(second))
    assert at_once(three.nodes, lambda node: attempt(node, passkey=assertion)) == [200, 401, 401]
    for node in three.nodes:
        assert session(node, passkey.sign_in(first)).get("/v1/channels").status_code == 200


def test_wrong_codes_at_all_nodes_count_together(three):
    ada = register(three.nodes[0])
    app = App.enrol(ada)
    statuses = at_once(three.nodes * 5, lambda node: remove_app(ada.on(node), app.wrong_code()))
    assert statuses == [401] * 10 + [429] * 5
    assert sign_in(ada, app.code(), three.nodes[2]).status_code == 429


@pytest.mark.long
def test_what_is_spent_survives_killed_leaders_and_a_restart(three):
    ada, ben, without = (register(three.nodes[0]) for _ in range(3))
    app, passkey, locked = App.enrol(ada), Passkey(counts=False).enrol(ada), App.enrol(ben)
    assertion = passkey.get(request_options(ada.node))
    ok(attempt(ada.node, passkey=assertion))
    codes = [app.code(), app.recovery_codes.pop()]
    for code in codes:
        ok(sign_in(ada, code))
    for _ in range(10):
        assert refusal(remove_app(ben, locked.wrong_code())) == INVALID

    def check(node):
        for person in (ada, ben, without):
            until(lambda person=person: person.on(node).get("/v1/users/me").is_success, 60, "a leader")
        until(lambda: three.admin.on(node).get("/v1/admin/settings").is_success, 60, "the directory's leader")
        assert [refusal(sign_in(ada, code, node)) for code in codes] == [INVALID] * 2
        assert "already used" in attempt(node, passkey=assertion).json()["detail"]
        assert sign_in(ben, locked.recovery_codes[0], node).status_code == 429
        assert refusal(without.on(node).get("/v1/channels")) == REQUIRED
        assert ada.on(node).get("/v1/channels").status_code == 200
        ok(sign_in(ada, app.recovery_codes.pop(), node))
        ok(passkey.sign_in(node))

    # One of them leads each shard.
    for node in three.nodes:
        node.kill()
        check(three.others(node)[0])
        node.start().wait_ready()
    for node in three.nodes:
        node.terminate()
    check(three.start().nodes[0])

"""Creating accounts and bots while their shards are stopped: nothing stays reserved, and a retry succeeds."""
import contextlib
import itertools
import time
from collections.abc import Iterator

import httpx
import pytest

from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import Cluster, Node
from roostkit.rest import PASSWORD, Person, check_problem, register, unique

pytestmark = [pytest.mark.heavy, pytest.mark.long]

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")
# The directory's leader aborts a creation whose name has been reserved for 30 seconds.
OUTAGE_SECONDS = 40
# Ids are random, and at least two of the 16 shards stop.
ATTEMPTS_MAX = 150


@pytest.fixture(scope="module")
def five() -> Iterator[tuple[Cluster, Person]]:
    with Cluster(5, OPTIONS) as cluster:
        cluster.start()
        ada = register(cluster.nodes[0])
        cluster.wait_replicated(ada.token)
        yield cluster, ada


@contextlib.contextmanager
def stopped_shards(cluster: Cluster, ada: Person) -> Iterator[Node]:
    """Kills the two nodes that stop the most shards but not the directory. Yields a node that still runs."""
    voters = {shard["id"]: {replica["node_id"] for replica in shard["replicas"] if replica["role"] == "voter"}
              for shard in cluster.report(ada.token)["shards"]}
    ids = {node.name: node.ready_line().group(1) for node in cluster.nodes}

    def stopped_by(pair: tuple[Node, Node]) -> set[int]:
        return {shard for shard, nodes in voters.items() if {ids[node.name] for node in pair} <= nodes}

    pairs = [pair for pair in itertools.combinations(cluster.nodes, 2) if 0 not in stopped_by(pair)]
    gone = max(pairs, key=lambda pair: len(stopped_by(pair)))
    live = next(node for node in cluster.nodes if node not in gone)

    def unavailable() -> int | None:
        ready = cleartext.get(live.http + "/ready")
        return ready.json()["shards"]["unavailable"] if ready.is_success else None

    for node in gone:
        node.kill()
    try:
        until(lambda: unavailable() == len(stopped_by(gone)), 60, "new leaders")
        yield live
    finally:
        for node in gone:
            node.start()
        for node in gone:
            node.wait_ready(60)
    until(lambda: unavailable() == 0, 60, "all shards")
    cluster.wait_replicated(ada.token)


def sign_up(node: Node, name: str, invite: str, key: str | None) -> httpx.Response:
    return cleartext.post(node.http + "/auth/register", headers={"Idempotency-Key": key} if key else {}, timeout=60,
                          json={"username": name, "password": PASSWORD, "invite": invite})


def test_a_sign_up_on_a_stopped_shard_keeps_its_invite_and_its_name(five: tuple[Cluster, Person]) -> None:
    cluster, ada = five
    refused = []
    with stopped_shards(cluster, ada) as node:
        for has_key in (False, True):
            for _ in range(ATTEMPTS_MAX):
                created = ada.on(node).post("/v1/admin/invites", {"max_uses": 1})
                if created.status_code == 503:
                    continue  # The directory is still electing a leader.
                request = (unique("late"), created.json()["invite"], unique("key") if has_key else None)
                response = sign_up(node, *request)
                if response.status_code != 201 and response.json()["code"] != "outcome_unknown":
                    break
            check_problem(response, 503, "unavailable")
            assert cleartext.post(node.http + "/auth/invites/check", json={"invite": request[1]}).status_code == 200
            refused.append(request)
    responses = [sign_up(node, *request) for request in refused]
    assert [response.status_code for response in responses] == [201, 201], [response.text for response in responses]
    again = sign_up(cluster.others(node)[0], *refused[1])
    assert (again.status_code, again.json()["user"]["id"]) == (201, responses[1].json()["user"]["id"])


def test_a_bot_is_created_with_its_key_after_a_long_outage_of_its_shard(five: tuple[Cluster, Person]) -> None:
    cluster, ada = five
    with stopped_shards(cluster, ada) as node:
        owner = ada.on(node)
        for _ in range(ATTEMPTS_MAX):
            body, headers = {"username": unique("robot")}, {"Idempotency-Key": unique("key")}
            response = owner.post("/v1/bots", body, headers=headers)
            if response.status_code != 201:
                break
            # An owner can have only 20.
            owner.delete(f"/v1/bots/{response.json()['user']['id']}")
        check_problem(response, 503)
        time.sleep(OUTAGE_SECONDS)
    first, second = (owner.on(node).post("/v1/bots", body, headers=headers) for node in cluster.nodes[:2])
    assert (first.status_code, second.status_code) == (201, 201), (first.text, second.text)
    assert first.json()["token"] == second.json()["token"]

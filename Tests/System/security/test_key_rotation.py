"""`roost ctl keys rotate`, and replacing the cluster key while the nodes serve."""
import concurrent.futures
import contextlib
import json
import random
import signal
import threading
import uuid
from types import SimpleNamespace

import jwt
import pytest
from roostkit import cleartext, files, mail, oauth, sockets
from roostkit.acme import PEBBLE_WITH_HINTS, Pebble
from roostkit.archives import Archive, roost, take_point
from roostkit.factors import App, sign_in
from roostkit.load import until
from roostkit.manual import runs
from roostkit.nodes import Cluster
from roostkit.oidc import Provider, Visitor, providers_option
from roostkit.operating import ctl
from roostkit.rest import PASSWORD, Person, check_problem, login, refresh, register
from roostkit.rights import create_bot, ok
from roostkit.sync_sockets import socket_of
from roostkit.tls import start_with_tls

ROTATE = "/v1/cluster/keys/rotate"
OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


def key_id(person):
    return jwt.get_unverified_header(person.token)["kid"]


def published(node):
    return [key["kid"] for key in ok(cleartext.get(node.http + "/.well-known/jwks.json"))["keys"]]


def works(holder):
    return holder.get("/v1/users/me").status_code == 200


def issue(ada):
    """One of each thing that depends on the keys."""
    oauth.allow_clients(ada)
    held = SimpleNamespace(bot=create_bot(ada), room=ada.channel()["id"])
    held.client = oauth.App.registered(ada.node, token_endpoint_auth_method="client_secret_post")
    held.grant = held.client.connect(ada)
    file = files.upload(ada, held.room, "plan.txt", b"the plan")
    held.url = ok(ada.get(f"/v1/files/{file['id']}/download", params={"redirect": "false"}))["url"]
    held.cursor = ok(ada.get("/v1/admin/audit", params={"limit": 1}))["next_cursor"]
    held.push_key = ok(ada.get("/v1/push/key"))
    held.invite = ok(ada.post("/v1/admin/invites", headers={"Idempotency-Key": "one"}))["invite"]
    return held


def next_page(ada, held):
    return ada.get("/v1/admin/audit", params={"limit": 1, "cursor": held.cursor})


@runs("roost ctl keys rotate --now")
def test_a_rotation_ends_nothing_and_one_with_now_ends_everything():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        held = issue(ada)
        check_problem(held.bot.post(ROTATE), 403)
        check_problem(ada.post(ROTATE, {"now": "yes"}), 422)

        new = ok(ada.post(ROTATE))["key_id"]
        assert published(node) == [new, key_id(ada)]
        renewed = Person(node, ok(refresh(node, ada.grant["refresh_token"])))
        assert key_id(renewed) == new
        assert all(map(works, (ada, renewed, held.bot, held.grant)))
        ok(held.client.refresh(held.grant))
        assert cleartext.get(held.url).content == b"the plan"
        ok(next_page(ada, held))
        assert ok(ada.get("/v1/push/key")) == held.push_key
        assert ok(ada.post("/v1/admin/invites", headers={"Idempotency-Key": "one"}))["invite"] == held.invite

        async def end_keys():
            async with sockets.connect(node) as socket:
                await sockets.signed_in(socket, renewed.token)
                done = ctl(cluster, ada, "keys", "rotate", "--now", "--json")
                assert done.returncode == 0, done.stderr
                assert await sockets.closed_code(socket) == 4403
                return json.loads(done.stdout)["key_id"]

        assert [sockets.run(end_keys())] == published(node)
        assert not any(map(works, (ada, renewed, held.bot, held.grant)))
        check_problem(refresh(node, renewed.grant["refresh_token"]), 401)
        assert oauth.error_of(held.client.refresh(held.grant)) == (401, "invalid_client")
        assert cleartext.get(held.url).status_code == 403

        ada = login(node, "ada")
        check_problem(next_page(ada, held), 422)
        assert ok(ada.get("/v1/push/key")) != held.push_key
        assert ok(ada.get("/v1/admin/invites"))["items"] == []
        assert len(ok(ada.get("/auth/sessions"))["items"]) == 1
        entries = ok(ada.get("/v1/admin/audit", params={"action": "keys.rotate"}))["items"]
        assert [entry["details"]["now"] for entry in entries if entry["actor_id"] == ada.id] == ["true", "false"]


@pytest.mark.long
def test_second_factors_outlast_the_keys_and_a_restore_brings_no_token_back(tmp_path):
    archive, mailbox = Archive(tmp_path), mail.Folder(tmp_path / "mail")
    mailbox.path.mkdir()
    with archive.cluster(1, *mail.mail_options(mailbox.url)) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        held, ben, eve = issue(ada), mail.invited(ada), register(node, "eve")
        app, reissued = App.enrol(eve), create_bot(ada)
        made = ok(ada.post("/v1/admin/script-tokens", {"name": "watch", "scope": "status"}))
        script = Person(node, {"access_token": made["token"]})
        check_problem(eve.post(ROTATE), 403)
        check_problem(script.post(ROTATE), 403)
        link = mail.reset_token(ben, mailbox)
        ok(ada.post(ROTATE))
        ok(script.get("/v1/cluster"))
        point = take_point(ada)

        ok(ada.post(ROTATE, {"now": True}))
        check_problem(script.get("/v1/cluster"), 401)
        assert mail.call(node, "/auth/password/reset", token=link, password="the thief's password").is_client_error
        ok(sign_in(eve, app.code()))
        ada = login(node, "ada")
        token = ok(ada.post(f"/v1/bots/{reissued.id}/token"))["token"]
        take_point(ada)
        node.terminate()

    with Cluster(1, OPTIONS) as cluster:
        node = cluster.nodes[0]
        archive.restore(node, "--at", point)
        cluster.start()
        assert not any(works(holder.on(node)) for holder in (ada, held.bot, held.grant, reissued))
        check_problem(script.on(node).get("/v1/cluster"), 401)
        assert works(Person(node, {"access_token": token}))
        assert ok(login(node, "ada").get("/v1/admin/invites"))["items"] == []


@pytest.mark.long
def test_a_sign_on_goes_on_through_rotations(tmp_path):
    with Provider() as idp, Cluster(1, [*OPTIONS, *providers_option(tmp_path, {"acme": idp.settings()})]) as cluster:
        node = cluster.start().nodes[0]
        ada, visitor = register(node, "ada"), Visitor()
        ok(ada.put("/v1/admin/settings", {"public_url": mail.PUBLIC_URL}))

        def approve(url):
            ok(ada.post(ROTATE))
            return idp.approving(sub="eve", preferred_username="eve")(url)

        callback = visitor.come_back(node, "acme", approve)
        ok(ada.post(ROTATE))
        assert ok(visitor.redeem(node, callback))["user"]["username"] == "eve"


@pytest.mark.long
def test_ending_all_keys_gets_a_new_certificate_with_a_new_account(tmp_path):
    with Pebble(tmp_path, program=PEBBLE_WITH_HINTS) as pebble, Cluster(1, OPTIONS) as cluster:
        (node,) = cluster.nodes
        pebble.manage(node)
        first = pebble.wait_served(start_with_tls(node))
        grant = ok(pebble.request(node, "POST", "/auth/register", json={"username": "ada", "password": PASSWORD}))
        admin = {"Authorization": f"Bearer {grant['access_token']}"}
        ok(pebble.request(node, "POST", ROTATE, headers=admin, json={"now": True}))
        assert pebble.wait_served(node, other_than=first).public_key() != first.public_key()
        assert (pebble.accounts, pebble.orders) == (2, 2)


@pytest.mark.long
def test_a_node_that_missed_a_rotation_signs_nobody_out_and_lets_no_ended_key_administrate():
    with Cluster(3, OPTIONS) as cluster:
        first, _, late = cluster.start().nodes
        ada = register(first, "ada")
        cluster.wait_replicated(ada.token)

        def first_verdict(request):
            """The first status other than 503 that the returning node gives, from the moment it listens."""
            late.start()
            return until(lambda: (status := request().status_code) != 503 and status, 60, "the node's verdict")

        def rotate_without_late(**fields):
            late.kill()
            until(lambda: ada.post(ROTATE, fields).status_code != 503, 60, "the rotation")

        rotate_without_late()
        until(lambda: works(ada), 30, "a leader for the person's shard")
        renewed = Person(first, ok(refresh(first, ada.grant["refresh_token"])))
        assert key_id(renewed) != key_id(ada)
        assert first_verdict(lambda: refresh(late, renewed.grant["refresh_token"])) == 200

        rotate_without_late(now=True)
        assert first_verdict(lambda: renewed.on(late).post("/v1/admin/invites")) == 401


@contextlib.contextmanager
def traffic(nodes):
    """People refresh their session on one node, and at once write and read on the others.

    Nothing is retried, and their sockets must stay open and miss nothing.
    Yields a function that returns after some more rounds.
    """
    rounds, stop = [], threading.Event()

    def work(person, channel):
        with socket_of(person, person.node) as socket:
            while not stop.is_set():
                first, second, third = random.sample(nodes, 3)
                person, text = Person(first, ok(refresh(first, person.grant["refresh_token"]))), uuid.uuid4().hex
                with person.http as http:
                    ok(http.post(second.http + "/v1/messages", json={"channel_id": channel, "text": text}))
                    ok(http.get(third.http + "/v1/messages", params={"channel_id": channel}))
                while text not in socket.recv(timeout=30):
                    pass
                rounds.append(channel)

    def go_on(count=20):
        goal = len(rounds) + count
        until(lambda: len(rounds) >= goal or any(worker.done() for worker in workers), 120, "more traffic")
        for worker in workers:
            assert not worker.done(), worker.result()

    people = [register(node) for node in nodes * 2]
    with concurrent.futures.ThreadPoolExecutor(len(people)) as pool:
        workers = [pool.submit(work, person, person.channel()["id"]) for person in people]
        try:
            yield go_on
        finally:
            stop.set()
    for worker in workers:
        worker.result()


@pytest.mark.long
@pytest.mark.heavy
def test_all_keys_are_replaced_under_load_without_a_failed_request():
    with Cluster(3, OPTIONS) as cluster:
        nodes, old, new = list(cluster.nodes), cluster.key_file, cluster.folder / "new.key"
        roost("key", "new", "--out", new)
        prints = {file: roost("key", "fingerprint", file).stdout.strip() for file in (old, new)}
        for node in nodes:
            node.key_file = cluster.folder / f"{node.name}.key"
            node.key_file.touch(0o600)
            node.key_file.write_text(old.read_text())
        ada = register(cluster.start().nodes[0], "ada")
        cluster.wait_leaders_settled(ada.token)

        def keys_of(node):
            rows = ok(ada.get("/v1/cluster"))["nodes"]
            return next(row["cluster_keys"] for row in rows if row["address"] == node.peer)

        def give(node, *keys):
            node.key_file.write_text("".join(key.read_text() for key in keys))
            node.process.send_signal(signal.SIGHUP)
            until(lambda: keys_of(node) == [prints[key] for key in keys], 30, f"the keys of {node.name}")

        def key_lines():
            return [line for line in ctl(cluster, ada, "status").stdout.splitlines() if line.startswith("cluster key ")]

        with traffic(nodes) as go_on:
            nodes[0].key_file.write_text("half a key")
            nodes[0].process.send_signal(signal.SIGHUP)
            until(lambda: "Cannot reload the cluster key file" in nodes[0].tail(200), 30, "the refusal")
            assert keys_of(nodes[0]) == [prints[old]]
            give(nodes[0], old, new)
            assert f"cluster key {prints[old]}  also accepted {prints[new]}  on {nodes[0].peer}" in key_lines()
            for keys in (old, new), (new, old), (new,):
                for node in nodes:
                    give(node, *keys)
                    go_on()
            assert key_lines() == [f"cluster key {prints[new]}"]
            for node in nodes:
                ok(ada.on(node).post(ROTATE))
                go_on()

        stranger = cluster.add([node.peer for node in nodes]).start()
        until(lambda: "The cluster keys differ" in stranger.tail(200), 60, "the old key's refusal")
        until(lambda: any("the cluster keys differ" in node.tail(200) for node in nodes), 30, "a member's warning")
        assert len(ok(ada.get("/v1/cluster"))["nodes"]) == 3

        nodes[2].kill()
        ok(ada.post(ROTATE, {"now": True}))
        assert not any(works(ada.on(node)) for node in nodes[:2])
        nodes[2].start().wait_ready()
        until(lambda: published(nodes[2]) == published(nodes[0]), 30, "the returned node's keys")
        check_problem(ada.on(nodes[2]).get("/v1/users/me"), 401)
        assert works(login(nodes[2], "ada"))

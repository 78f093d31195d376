"""Floods and long work."""
import concurrent.futures
import contextlib
import json
import socket
import ssl
import statistics
import time

import httpx
import pytest
import websockets.exceptions
import websockets.sync.client as sync_ws

from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register, unique
from roostkit.speed import also_timed
from roostkit.sync_sockets import open_socket


@pytest.fixture(scope="module")
def limited():
    """One node with its limits on."""
    with Cluster(1, ("--registration", "open", "--shards", "16")) as running:
        node = running.start().nodes[0]
        register(node, "boss")
        yield node
        assert node.is_running(), node.tail()


@pytest.mark.serial
def test_a_flood_over_rest_is_refused_until_the_window_ends(limited):
    """300 requests in ten seconds, then 429 with Retry-After; the budget shows, and others have their own."""
    eve, ben = register(limited), register(limited)
    room = eve.channel()["id"]
    # Faster than the bucket fills, which is thirty a second.
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        codes = list(pool.map(lambda _: eve.get("/v1/users/me").status_code, range(900)))
    assert set(codes) == {200, 429} and codes.count(200) >= 299
    refused = [eve.post("/v1/messages", {"channel_id": room, "text": f"m{i}"}) for i in range(20)]
    accepted = sum(answer.status_code == 202 for answer in refused)
    refused = [answer for answer in refused if answer.status_code != 202]
    for answer in refused:
        assert answer.status_code == 429 and int(answer.headers["Retry-After"]) >= 1 and answer.headers["RateLimit"]
        assert answer.json()["code"] == "rate_limited"
    assert ben.get("/v1/users/me").status_code == 200
    time.sleep(2)
    assert eve.say(room, "in peace")["seq"] == accepted + 2


@pytest.mark.serial
def test_a_flood_over_a_socket_is_refused_and_then_closed(limited):
    """Over the frame budget each frame is an error, and who goes on is closed with 4029."""
    eve, ben = register(limited), register(limited)
    room = eve.channel()["id"]
    with open_socket(limited, eve.token) as socket_, open_socket(limited, ben.token) as other:
        with pytest.raises(websockets.exceptions.ConnectionClosed) as closed:
            for _ in range(4000):
                socket_.send(json.dumps({"type": "typing.start", "channel_id": room}))
                with contextlib.suppress(TimeoutError):
                    while True:
                        socket_.recv(timeout=0)
            while True:
                socket_.recv(timeout=5)
        assert closed.value.rcvd.code == 4029
        other.send(json.dumps({"type": "ping", "ref": 1}))
        assert json.loads(other.recv(timeout=5)) == {"type": "pong", "ref": 1}


@also_timed
def test_searches_are_few_and_small(limited, speed):
    """Words, bytes and pages are bounded with 422; thirty a minute, then 429."""
    eve = register(limited)
    room = eve.channel()["id"]
    for i in range(50):
        eve.say(room, f"a needle in haystack {i}")
    began = time.monotonic()
    for query in ({"q": " ".join(f"w{i}" for i in range(200))}, {"q": "x" * 2049}, {"q": ""},
                  {"q": "a", "limit": 10**9}, {"q": "a", "cursor": "x"}, {"q": " ".join(f"w{i}" for i in range(65))}):
        answer = eve.get("/v1/search/messages", params=query)
        assert answer.status_code == 422, (str(query)[:60], answer.status_code)
    thousand = eve.get("/v1/search/messages", params={"q": " ".join(f"w{i}" for i in range(1000))})
    assert thousand.status_code == 414, "longer than an address may be"
    for query in ("*", "-a", '"', "a* b* c* d*"):
        assert eve.get("/v1/search/messages", params={"q": query}).status_code in (200, 422)
    speed.assert_under(time.monotonic() - began, 20)
    began = time.monotonic()
    codes = [eve.get("/v1/search/messages", params={"q": "needle"}).status_code for _ in range(35)]
    # The budget regains a search every two seconds, so any one of them may pass, even the last.
    assert set(codes) == {200, 429} and codes.count(200) <= 30 + (time.monotonic() - began) / 2


@pytest.mark.long
def test_coming_and_going_costs_little(cluster, ada, ben):
    """Joining and leaving, and changing one's presence, as fast as it goes: bounded, and the end is right."""
    room = ada.channel()["id"]
    before = [node.rss_kb() for node in cluster.nodes]
    with open_socket(cluster.nodes[2], ada.token) as watcher:
        watcher.send(json.dumps({"type": "presence.watch", "user_ids": [ben.id], "ref": 1}))
        for i in range(150):
            there = ben.on(cluster.nodes[i % 3]) if i < 3 else there
            for path in ("join", "leave"):
                assert there.post(f"/v1/channels/{room}/{path}").status_code == 204
            if i % 5 == 0:
                assert there.put("/v1/presence", {"status": ("away", "online")[i % 2]}).status_code == 200
        members = []
        while len(members) < 300:
            heard = json.loads(watcher.recv(timeout=30))
            if heard["type"].startswith("member."):
                members.append(heard["seq"])
    assert members == list(range(2, 302))
    for node in cluster.nodes:
        channel = ada.on(node).get(f"/v1/channels/{room}").json()
        assert (channel["member_count"], channel["seq"]) == (1, 301)
        there = ben.on(node)
        until(lambda: room not in there.get("/v1/users/me/channels?limit=200").text, 30, "the shorter list")
    # 300 events in three replicas: a few hundred kilobytes; what an allocator keeps is more than that.
    assert all(node.rss_kb() - was < 64 * 1024 for node, was in zip(cluster.nodes, before))


@also_timed
def test_connections_beyond_the_bound_are_refused_and_others_served(limited, speed):
    """Eight hundred silent connections are held or refused, not forgotten; who comes then is answered."""
    eve = register(limited)
    held = []
    try:
        for _ in range(800):
            s = socket.socket()
            s.settimeout(speed.deadline(2))
            s.connect(("127.0.0.1", limited.http_port))
            held.append(s)
        times = []
        for _ in range(20):
            began = time.perf_counter()
            assert eve.get("/v1/users/me").status_code == 200
            times.append(time.perf_counter() - began)
        speed.assert_under(statistics.median(times), 1)
        # Heads that do not come in time: 408, and the connection ends.
        held[0].settimeout(speed.deadline(20))
        answer = held[0].recv(4096)
        assert answer == b"" or answer.startswith(b"HTTP/1.1 408"), answer[:60]
    finally:
        for s in held:
            s.close()


def shake(node, low, high, ciphers=None):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.set_ciphers(ciphers or "ALL:@SECLEVEL=0")
    context.minimum_version, context.maximum_version = low, high
    with socket.create_connection(("127.0.0.1", node.http_port), timeout=15) as s:
        with context.wrap_socket(s) as wrapped:
            return wrapped.version()


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_old_tls_and_weak_ciphers_are_refused(secure):
    """TLS 1.0 and 1.1 and ciphers without forward secrecy or integrity: no handshake."""
    TLS = ssl.TLSVersion
    assert shake(secure, TLS.TLSv1_3, TLS.TLSv1_3) == "TLSv1.3"
    for version in (TLS.TLSv1, TLS.TLSv1_1):
        with pytest.raises((ssl.SSLError, OSError)):
            shake(secure, version, version)
    for ciphers in ("RC4", "3DES", "NULL:@SECLEVEL=0", "aNULL:@SECLEVEL=0", "EXPORT", "CAMELLIA"):
        try:
            with pytest.raises((ssl.SSLError, OSError)):
                shake(secure, TLS.TLSv1_2, TLS.TLSv1_2, ciphers)
        except ssl.SSLError:
            pass    # This client's own library has no such cipher any more.
    # Plain HTTP on the port of TLS is closed, and the node goes on.
    with socket.create_connection(("127.0.0.1", secure.http_port), timeout=15) as s:
        s.sendall(b"GET /health HTTP/1.1\r\nHost: a\r\n\r\n")
        assert not s.recv(4096).startswith(b"HTTP/1.1 200")
    assert httpx.get(f"https://localhost:{secure.http_port}/health", verify=False).status_code == 200


@also_timed
def test_handshakes_that_do_not_end_are_ended(secure, speed):
    """Five hundred connections that never finish theirs are closed within their time; others are served."""
    held = []
    try:
        for i in range(500):
            s = socket.create_connection(("127.0.0.1", secure.http_port), timeout=15)
            if i % 2:
                s.sendall(b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03")
            held.append(s)
        began = time.monotonic()
        assert httpx.get(f"https://localhost:{secure.http_port}/health", verify=False).status_code == 200
        for s in (held[0], held[1], held[-1]):
            s.settimeout(speed.deadline(25))
            try:
                while s.recv(4096):
                    pass
            except ConnectionResetError:
                pass
        speed.assert_under(time.monotonic() - began, 25)
    finally:
        for s in held:
            s.close()
    assert secure.is_running()

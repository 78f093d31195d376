"""`--access-log`: what its lines have, what they never have, rotation, and destinations that fail."""
import json
import os
import re
import subprocess

import pytest
import websockets.sync.client

from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import ROOT, Cluster, binary
from roostkit.rest import PASSWORD, register

OPTIONS = ("--registration", "open", "--shards", "16")


@pytest.fixture(scope="module")
def node():
    with Cluster(1, OPTIONS) as cluster:
        [node] = cluster.nodes
        node.access_log = cluster.folder / "access.log"
        node.options += ["--access-log", str(node.access_log), "--trusted-proxies", "127.0.0.1"]
        cluster.start()
        node.ada = register(node, "ada")
        yield node


def lines(node):
    text = node.access_log.read_text() if node.access_log.exists() else ""
    return [json.loads(line) for line in text.split("\n")[:-1]]


def line_of(node, answer):
    request = answer.headers["request-id"]
    [line] = until(lambda: [line for line in lines(node) if line["request_id"] == request], 30, "the request's line")
    return line


def dropped(node):
    return int(re.search(r"^roost_access_log_dropped_total (\d+)", cleartext.get(node.http + "/metrics").text, re.M)[1])


def test_a_line_says_who_asked_for_what(node):
    channel = node.ada.channel()["id"]
    headers = {"x-forwarded-for": "203.0.113.7", "user-agent": 'a "b" \\'}
    answer = node.ada.get(f"/v1/channels/{channel}", headers=headers)
    line = line_of(node, answer)
    page = (ROOT / "docs/admin/monitoring.md").read_text()
    example = json.loads(re.search(r"^```json\n(.*?)^```", page, re.M | re.S)[1])
    varying = {name: line[name] for name in ("time", "request_id", "duration_ms")}
    assert line == example | varying | {"user_id": node.ada.id, "user_agent": 'a "b" \\'}
    assert line["duration_ms"] > 0
    assert node.access_log.stat().st_mode & 0o777 == 0o600


def test_websocket_handshakes_are_logged(node):
    with websockets.sync.client.connect(node.ws, proxy=None, additional_headers={"x-forwarded-for": "203.0.113.8"}):
        pass
    line_of(node, cleartext.get(node.http + "/ws"))
    found = [(line["client"], line["status"]) for line in lines(node) if line["route"] == "/ws"]
    assert found == [("203.0.113.8", 101), ("127.0.0.1", 426)]


def test_tokens_and_texts_stay_out(node):
    ada, channel = node.ada, node.ada.channel()["id"]
    ada.say(channel, "confidential")
    token = ada.post("/v1/webhooks/incoming", {"channel_id": channel, "name": "builds"}).json()["token"]
    answers = [
        cleartext.post(f"{node.http}/api/v1/hooks.incoming/{token}", json={"text": "confidential"}),
        cleartext.request("DELETE", f"{node.http}/api/v1/hooks.incoming/{token}"),
        cleartext.post(f"{node.http}/misspelt/{token}"),
        cleartext.get(f"{node.http}/ws?token={ada.token}"),
        ada.get("/v1/search", params={"q": "confidential"}, headers={"referer": f"{node.http}/?confidential"}),
        ada.get("/" + "confidential" * 400),
    ]
    assert [answer.status_code for answer in answers[:4]] == [200, 405, 404, 426]
    assert [line_of(node, answer)["status"] for answer in answers] == [answer.status_code for answer in answers]
    text = node.access_log.read_text()
    assert [secret for secret in ("confidential", token, ada.token, PASSWORD) if secret in text] == []


def test_rotation_needs_no_signal_and_a_fault_stops_no_request(node):
    node.access_log.rename(node.access_log.with_suffix(".1"))
    assert line_of(node, cleartext.get(node.http + "/health"))["route"] == "/health"

    node.access_log.unlink()
    node.access_log.mkdir()
    until(lambda: dropped(node) > 2, 30, "dropped lines")
    node.access_log.rmdir()
    assert line_of(node, cleartext.get(node.http + "/health"))["status"] == 200
    until(lambda: "Writing the access log again" in node.tail(), 30, "the recovery's log line")
    assert node.tail(1000).count("Cannot write the access log") == 1


@pytest.mark.long
def test_the_last_lines_reach_standard_output_before_the_node_exits():
    with Cluster(1, (*OPTIONS, "--access-log", "stdout")) as cluster:
        [node] = cluster.start().nodes
        request = cleartext.get(node.http + "/health").headers["request-id"]
        node.terminate()
        assert request in (node.folder / "out.1").read_text()


@pytest.mark.long
def test_a_reader_that_hangs_delays_neither_requests_nor_the_shutdown(tmp_path):
    os.mkfifo(tmp_path / "pipe")
    with (open(os.open(tmp_path / "pipe", os.O_RDONLY | os.O_NONBLOCK)),
          Cluster(1, (*OPTIONS, "--access-log", str(tmp_path / "pipe"))) as cluster):
        [node] = cluster.start().nodes
        with cleartext.Client(base_url=node.http, timeout=20, headers={"user-agent": "x" * 200}) as client:
            # Several times what a pipe holds.
            assert all(client.get("/health").is_success for _ in range(600))
        node.terminate()
        assert node.process.returncode == 0, node.tail()


@pytest.mark.parametrize("value, complaint", [("on", "is not a file's path"), ("missing/access.log", "No such file")])
def test_a_bad_destination_stops_the_start(tmp_path, value, complaint):
    command = [binary(), "serve", "--listen", "127.0.0.1:0", "--peer-listen", "127.0.0.1:0", "--access-log", value]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=60)
    assert done.returncode == 2 and "--access-log: " in done.stderr and complaint in done.stderr, done.stderr

"""`--turn-url`, the check of `roost doctor` and the example configuration, against a real coturn."""

import contextlib
import ipaddress
import json
import socket
import subprocess

import pytest
from roostkit import calls
from roostkit.archives import Archive, roost, take_point
from roostkit.coturn import PROGRAM
from roostkit.nodes import ROOT, Cluster, free_ports
from roostkit.rest import login, register
from roostkit.timing import assert_within
from roostkit.tls import Certificate

pytestmark = pytest.mark.long
EXAMPLE = ROOT / "cluster" / "turnserver.conf"
SECRET = "only-this-test-knows-it"


@contextlib.contextmanager
def example_relay(folder, certificate):
    """coturn with the example's lines, on loopback. Gives its plain port and its TLS port."""
    port, secure = free_ports(2)
    lines = EXAMPLE.read_text().replace("REPLACE_WITH_YOUR_SECRET", SECRET).splitlines()
    lines = [line for line in lines if line not in ("no-tls", "syslog", "listening-port=3478")]
    lines += [
        "listening-ip=127.0.0.1", "relay-ip=127.0.0.1", f"listening-port={port}", f"tls-listening-port={secure}",
        f"cert={certificate.file}", f"pkey={certificate.key}", "static-auth-secret=the-next-secret", "relay-threads=1",
        "log-file=stdout", f"pidfile={folder}/pid", f"db={folder}/db",
    ]  # fmt: skip
    (folder / "turnserver.conf").write_text("\n".join(lines) + "\n")

    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", secure)) == 0

    with open(folder / "log", "w") as log, subprocess.Popen(
        [PROGRAM, "-c", folder / "turnserver.conf"], stdin=subprocess.DEVNULL, stdout=log, stderr=log
    ) as process:
        try:
            assert_within(20, listens, "coturn listens")
            yield port, secure
        finally:
            process.kill()
    assert "Bad configuration" not in (folder / "log").read_text()


def doctor(folder, urls, secret, *options):
    http, peer = free_ports(2)
    done = roost(
        "doctor", "--json", "--data", folder / "data", "--listen", http, "--peer-listen", peer, "--turn-url",
        ",".join(urls), *options, status=None, environment={"ROOST_TURN_SECRET": secret},
    )  # fmt: skip
    assert not secret or secret not in done.stdout + done.stderr
    findings = json.loads(done.stdout)["findings"]
    return [(each["status"], each["message"]) for each in findings if each["check"] in ("turn", "options")
            and (each["check"] == "turn" or each["status"] == "failure")]  # fmt: skip


def test_doctor_allocates_a_relay_over_every_transport_and_names_each_failure(tmp_path):
    certificate = Certificate(tmp_path)
    with example_relay(tmp_path, certificate) as (port, secure):
        urls = [f"turn:127.0.0.1:{port}", f"turn:127.0.0.1:{port}?transport=tcp", f"turns:localhost:{secure}"]
        trust = ("--ca-file", certificate.file)
        for secret in (SECRET, "the-next-secret"):
            found = doctor(tmp_path, urls, secret, *trust)
            assert found == [("ok", f"{url} accepts the secret and allocates a relay.") for url in urls]
        found = doctor(tmp_path, urls, "wrong-one", *trust)
        assert found == [("failure", f"{url} refuses the secret.") for url in urls]
        stun, (status, message) = doctor(tmp_path, [f"stun:127.0.0.1:{port}"], "")
        assert stun == ("ok", f"stun:127.0.0.1:{port} responds.") and status == "warning" and "no relay" in message
        [(status, message)] = doctor(tmp_path, urls[2:], SECRET)
        assert status == "failure" and "not trusted" in message
    assert doctor(tmp_path, urls[:2], SECRET) == [("failure", f"{url}: connection refused") for url in urls[:2]]
    with socket.socket(type=socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", port))
        assert doctor(tmp_path, urls[:1], SECRET) == [("failure", f"{urls[0]}: no response")]


@pytest.mark.parametrize(
    ("url", "secret", "words"),
    [
        ("turn:127.0.0.1", "", "set ROOST_TURN_SECRET"),
        ("turn://127.0.0.1", SECRET, "is not stun:HOST"),
        ("turns:127.0.0.1?transport=udp", SECRET, "is not stun:HOST"),
        ("turn:127.0.0.1:70000", SECRET, "is not stun:HOST"),
        (f"turn:user:{SECRET}@127.0.0.1", SECRET, "must not contain a user"),
    ],
)
def test_a_wrong_option_is_explained(tmp_path, url, secret, words):
    [(_, message)] = doctor(tmp_path, [url], secret)
    assert words in message


def test_the_example_denies_private_loopback_link_local_and_mapped_addresses():
    lines = EXAMPLE.read_text().splitlines()
    assert {"no-tcp-relay", "no-cli", "use-auth-secret"} <= set(lines)
    ranges = [line.split("=")[1].split("-") for line in lines if line.startswith("denied-peer-ip=")]
    denied = {(ipaddress.ip_address(each[0]), ipaddress.ip_address(each[-1])) for each in ranges}
    private = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7", "fec0::/10"]
    with_ipv4_inside = ["::ffff:0:0/96", "64:ff9b::/96", "64:ff9b:1::/48", "2002::/16"]
    for text in [*private, "127.0.0.0/8", "::1", "169.254.0.0/16", "fe80::/10", *with_ipv4_inside]:
        network = ipaddress.ip_network(text)
        assert (network[0], network[-1]) in denied


def test_a_restore_ends_all_calls(tmp_path):
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        ada = register(cluster.start().nodes[0])
        channel = ada.channel()["id"]
        with calls.Device(ada) as device:
            call = calls.start(ada, channel)
            device.join(call)
            take_point(ada)
            cluster.nodes[0].kill()
    with Cluster(1) as restored:
        archive.restore(restored.nodes[0])
        ada = login(restored.start().nodes[0], ada.name)
        ended = calls.read(ada, call)
        assert ended["ended_at"] and ended["seats"] == []
        with calls.Device(ada) as device:
            last = device.ask("fetch", channel_id=channel, after=0, limit=50)["events"][-1]
        assert last["call"] == ended
        assert calls.start(ada, channel) != call

"""What real machines do to a node: the modes of volumes and secrets, foreign variables, a wrong key, a stalled disk."""
import pytest
from roostkit import cleartext
from roostkit.archives import roost
from roostkit.load import until
from roostkit.nodes import Cluster, free_ports
from roostkit.rest import register
from roostkit.volumes import stall

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")
KEYS_DIFFER = "The cluster keys differ"


def mode(path):
    return path.stat().st_mode & 0o7777


def test_a_node_starts_on_a_volume_and_a_secret_as_kubernetes_mounts_them():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.nodes[0]
        cluster.key_file.chmod(0o440)
        (node.data / "lost+found").mkdir(parents=True)
        node.data.chmod(0o2775)
        node.environment = {
            "ROOST_PORT": "tcp://127.0.0.1:8080", "ROOST_PORT_8080_TCP_PORT": "8080", "ROOST_SERVICE_PORT": "8080",
            "ROOST_SERVICE_HOST": "127.0.0.1", "ROOST_SERVICE_PORT_HTTP": "8080", "ROOST_PEERS_PORT": "7400",
            "ROOST_PEERS_SERVICE_HOST": "127.0.0.1", "ROOST_SEDS": "a typo"}
        cluster.start()
        assert mode(node.data) == 0o700
        [warning] = [line for line in node.tail(1000).splitlines() if "Ignoring a setting" in line]
        assert "ROOST_SEDS" in warning

        # Each mount widens every mode again.
        node.terminate()
        node.key_file = None
        cluster.key_file.rename(node.data / "cluster.key").chmod(0o660)
        node.data.chmod(0o2770)
        cluster.start()
        assert (mode(node.data), mode(node.data / "cluster.key")) == (0o700, 0o600)


@pytest.mark.parametrize(("given", "names"), [(0o755, ["notes.txt"]), (0o1777, [])])
def test_a_shared_directory_keeps_its_mode(tmp_path, given, names):
    for name in names:
        (tmp_path / name).touch()
    tmp_path.chmod(given)
    http, peer = free_ports(2)
    assert "chmod 700" in roost("serve", "--data", tmp_path, "--listen", http, "--peer-listen", peer, status=2).stderr
    assert mode(tmp_path) == given


def test_a_node_with_the_wrong_key_says_so():
    with Cluster(2, OPTIONS) as cluster:
        first, second = cluster.nodes
        second.key_file = cluster.folder / "wrong.key"
        fingerprint = roost("key", "new", "--out", second.key_file).stdout.strip()
        first.start()
        second.start()
        until(lambda: KEYS_DIFFER in second.tail(100), 60, "the log line")
        assert fingerprint in second.tail(100)
        until(lambda: f"{first.peer} has a different cluster key" in cleartext.get(second.http + "/ready").text)


def start_with_stalled_disk(cluster):
    """Returns the first node, whose disk has a write to hang on, and a function that posts."""
    node = cluster.nodes[0]
    node.environment["ROOST_CHAOS_SOCKET"] = str(cluster.folder / "control")
    ada = register(cluster.start().nodes[-1])
    cluster.wait_replicated(ada.token, voters=len(cluster.nodes))
    room = ada.channel()["id"]
    stall(node, 600_000)

    def post():
        return ada.post("/v1/messages", {"channel_id": room, "text": "hello"}, timeout=60)

    post()
    return node, post


@pytest.mark.long
def test_the_only_node_waits_for_a_stalled_disk():
    with Cluster(1, OPTIONS) as cluster:
        node, post = start_with_stalled_disk(cluster)
        until(lambda: "Disk stalled: waiting for it" in node.tail(), 60, "the log line")
        assert post().json()["code"] == "overloaded"
        assert cleartext.get(node.http + "/ready").json()["disk"] == "slow"
        stall(node, 0)
        until(lambda: post().status_code == 202, what="a message after the stall")
        log = node.tail(1000)
        assert "Disk recovered" in log and "to other nodes" not in log and log.count("Disk stalled") == 1


@pytest.mark.long
@pytest.mark.heavy
def test_a_node_of_three_exits_on_a_stalled_disk_and_says_why():
    with Cluster(3, OPTIONS) as cluster:
        node, post = start_with_stalled_disk(cluster)
        assert node.process.wait(60) == 1
        assert "exiting so that the other nodes take over" in node.tail() and "Fatal" not in node.tail()
        until(lambda: post().status_code == 202, what="a message without the node")

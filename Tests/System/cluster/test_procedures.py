"""The runbook's planned changes, each on real nodes. test_runbook.py has the cold copy of all nodes."""
import shutil
import subprocess

import pytest
from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import ROOT, Cluster, Node, binary, free_ports
from roostkit.rest import register

pytestmark = [pytest.mark.long, pytest.mark.heavy]
OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


class Chat:
    """A channel whose messages must survive every step."""

    def __init__(self, cluster):
        self.cluster, self.texts = cluster, []
        self.ada = register(cluster.start().nodes[0], "ada")
        self.room = self.ada.channel()["id"]
        self.check()

    def members(self):
        return {node["id"]: node for node in self.cluster.report(self.ada.token)["nodes"] if node["state"] != "removed"}

    def check(self):
        """The cluster knows each node at its current address, and each node takes a message and has all."""
        nodes = self.cluster.nodes
        expected = {node.ready_line()[1]: node.peer for node in nodes}
        until(lambda: {key: each["address"] for key, each in self.members().items()} == expected, 90, "the addresses")
        self.cluster.wait_replicated(self.ada.token, voters=len(nodes))
        for node in nodes:
            ada, text = self.ada.on(node), f"message {len(self.texts)}"
            body = {"channel_id": self.room, "text": text, "client_id": text}
            until(lambda ada=ada, body=body: ada.post("/v1/messages", body).status_code == 202, 60, "a message")
            self.texts.append(text)
            assert [message["text"] for message in ada.history(self.room)] == self.texts


def stop(cluster):
    for node in cluster.nodes:
        node.terminate()


def tar(command, node):
    """Runs a command of the manual on the node's data directory."""
    assert command in (ROOT / "docs/admin/failures.md").read_text()
    subprocess.run(command.replace("/var/lib/roost", str(node.data)).split(), cwd=node.folder.parent, check=True)


def pack(node):
    tar("tar -C /var/lib/roost -cf roost-copy.tar .", node)


def unpack(node):
    node.data.mkdir(parents=True)
    tar("tar -C /var/lib/roost -xpf roost-copy.tar", node)


@pytest.fixture
def chat():
    with Cluster(3, OPTIONS) as cluster:
        yield Chat(cluster)


def test_one_node_moves_with_tar_and_then_all_addresses_change(chat):
    nodes, ids = chat.cluster.nodes, set(chat.members())
    moved = nodes[1]
    moved.terminate()
    pack(moved)
    shutil.rmtree(moved.data)
    moved.folder, (moved.peer_port,) = chat.cluster.folder / "other-machine", free_ports(1)
    unpack(moved)
    moved.seeds = [node.peer for node in nodes]
    moved.start().wait_ready()
    chat.check()

    # In the second round each node takes another's address.
    ports = free_ports(3)
    for assigned in (ports, ports[1:] + ports[:1]):
        stop(chat.cluster)
        for node, port in zip(nodes, assigned, strict=True):
            node.peer_port = port
        for node in nodes:
            node.seeds = [each.peer for each in nodes]
        chat.cluster.start()
        chat.check()
    assert set(chat.members()) == ids


def test_the_first_seed_returns_with_an_empty_volume_and_bootstraps_nothing(chat):
    first, *others = chat.cluster.nodes
    lost = first.ready_line()[1]
    stop(chat.cluster)
    shutil.rmtree(first.data)
    first.start()
    until(lambda: others[0].peer in cleartext.get(first.http + "/ready").text, 60, "waiting for the other seeds")
    for node in others:
        node.start()
    for node in chat.cluster.nodes:
        node.wait_ready(90)
    chat.check()
    assert lost not in chat.members()


def test_the_only_node_returns_to_a_cold_copy_and_grows_to_three():
    with Cluster(1, OPTIONS) as cluster:
        first = cluster.nodes[0]
        first.key_file = None
        chat = Chat(cluster)
        stop(cluster)
        pack(first)
        cluster.start()
        chat.ada.say(chat.room, "after the copy")
        stop(cluster)
        shutil.rmtree(first.data)
        unpack(first)
        first.peer_port, = free_ports(1)
        cluster.start()
        chat.check()

        shutil.copy(first.data / "cluster.key", cluster.key_file)
        for node in [cluster.add([first.peer]).start() for _ in range(2)]:
            node.wait_ready(90)
        chat.check()
        first.kill()
        ada = chat.ada.on(cluster.nodes[1])
        until(lambda: ada.post("/v1/messages", {"channel_id": chat.room, "text": "x"}).status_code == 202, 60)


class NamedNode(Node):
    """Its peers know it by a name, which only the nodes' own /etc/hosts resolves."""

    address = None

    @property
    def peer(self):
        return f"{self.name}.roost.test:{self.peer_port}"

    def command(self):
        script = 'mount --bind "$0" /etc/hosts && exec "$@"'
        return ["unshare", "--mount", "sh", "-c", script, str(self.folder.parent / "hosts"), binary(),
                *super().command()[1:], "--peer-listen", f"{self.address}:{self.peer_port}",
                "--peer-advertise", self.peer]


def test_seeds_are_names_whose_addresses_change_or_swap():
    if subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False).returncode:
        pytest.skip("needs a mount namespace, to give the nodes their own /etc/hosts")
    with Cluster(3, OPTIONS) as cluster:
        port = cluster.nodes[0].peer_port
        cluster.nodes = nodes = [NamedNode(node.folder, node.name, node.http_port, port, OPTIONS, None, node.key_file)
                                 for node in cluster.nodes]

        def assign(*numbers):
            for node, number in zip(nodes, numbers, strict=True):
                node.address, node.seeds = f"127.0.0.{number}", [each.peer for each in nodes]
            (cluster.folder / "hosts").write_text("".join(f"{node.address} {node.name}.roost.test\n" for node in nodes))

        assign(11, 12, 13)
        chat = Chat(cluster)
        ids = set(chat.members())
        nodes[2].terminate()
        assign(11, 12, 14)
        nodes[2].start().wait_ready()
        chat.check()
        for numbers in [(21, 22, 23), (22, 23, 21)]:
            stop(cluster)
            assign(*numbers)
            cluster.start()
            chat.check()
        assert set(chat.members()) == ids

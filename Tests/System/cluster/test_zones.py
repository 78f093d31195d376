"""Six real nodes in three zones, with the sample workspace."""

import pytest
from roostkit.lived_in import lived_in
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.operating import ctl
from roostkit.releases import at_data_version
from roostkit.rest import login, register

from sample.live import live
from sample.people import DEACTIVATED

pytestmark = pytest.mark.heavy

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")
SIZES = {"people": 12, "channels": 16, "messages": 200}


def zone_of(cluster, node):
    return "abc"[cluster.nodes.index(node) % 3]


def label(cluster, node):
    node.environment["ROOST_ZONE"] = zone_of(cluster, node)


def status(admin):
    return admin.get("/v1/cluster").raise_for_status().json()


def voters(shard):
    return {replica["node_id"] for replica in shard["replicas"] if replica["role"] == "voter"}


def placement(report):
    return {shard["id"]: voters(shard) for shard in report["shards"]}


def layouts(report):
    """How the shards' voters lie in zones, such as {"abc", "aab"}. A dash is a node without a zone."""
    zones = {node["id"]: node["zone"] or "-" for node in report["nodes"]}
    return {"".join(sorted(zones[node] for node in voters(shard))) for shard in report["shards"]}


def settled(admin, active):
    """The status, once that many nodes are active and every shard is where it belongs."""
    def look():
        report = status(admin)
        is_placed = all(
            shard["available"] and len(voters(shard)) == 3 and voters(shard) == set(shard["ideal"])
            and voters(shard) <= {replica["node_id"] for replica in shard["replicas"] if replica["alive"]}
            for shard in report["shards"])
        return is_placed and sum(node["state"] == "active" for node in report["nodes"]) == active and report
    return until(look, 240, f"every shard in its place on {active} nodes")


def can_stop(cluster, admin, *nodes):
    done = ctl(cluster, admin, "can-stop", *(node.peer for node in nodes), node=admin.node)
    assert done.returncode in (0, 1), done.stderr
    return done.returncode == 0


def restart(cluster, admin, node):
    """As the manual says: only when the others can do without the node."""
    until(lambda: can_stop(cluster, admin, node), 120, "a node that can stop")
    node.terminate()
    node.start().wait_ready()


def test_six_nodes_lose_a_zone_under_load():
    with Cluster(6, OPTIONS) as cluster:
        for node in cluster.nodes:
            label(cluster, node)
        workspace = lived_in(cluster.start(), **SIZES)
        names = [name for name in workspace.plan.roster if name != DEACTIVATED]
        for name in names:
            workspace.give_password(name)
        ada = login(cluster.nodes[0], "ada")
        before = settled(ada, 6)
        assert (before["survives"], layouts(before)) == ("zone", {"abc"})

        # Every sign-in needs the directory, so its leader goes too.
        zone = next(node["zone"] for node in before["nodes"] if node["id"] == before["shards"][0]["leader"])
        lost = [node for node in cluster.nodes if zone_of(cluster, node) == zone]
        survivors = [node for node in cluster.nodes if node not in lost]
        ada = ada.on(survivors[0])
        until(lambda: can_stop(cluster, ada, *lost), 60, "a zone that can stop")
        with live(workspace, rate=20) as traffic:
            traffic.wait(30)
            for node in lost:
                node.kill()
            traffic.wait(30)
        traffic.check()
        workspace.check()

        def has_elected():
            report = status(ada)
            return report["survives"] == "nothing" and all(shard["available"] for shard in report["shards"])

        until(has_elected, 60, "a leader for every shard")
        assert len(status(ada)["shards"]) == 17
        for node in survivors:
            until(lambda node=node: ada.on(node).get("/ready").json().get("shards", {}).get("unavailable") == 0, 30,
                  f"{node.name} to reach every shard")
        assert not can_stop(cluster, ada, survivors[0])

        # From here on, no request is repeated.
        people = {name: login(survivors[number % 4], name) for number, name in enumerate(names)}
        for channel in workspace.plan.all_channels:
            if channel.is_archived:
                continue
            author = next(people[name] for name in channel.members if name in people)
            channel_id = workspace.channel_ids[channel.name]
            for node in survivors:
                author.on(node).say(channel_id, f"through {node.name}")
            last = author.get("/v1/messages", params={"channel_id": channel_id, "limit": 4}).raise_for_status()
            assert {each["text"] for each in last.json()["items"]} == {f"through {node.name}" for node in survivors}
        register(survivors[-1]).channel()


@pytest.mark.long
def test_a_dead_zones_replicas_are_rebuilt_and_move_back():
    with Cluster(6, (*OPTIONS, "--dead-after", "5")) as cluster:
        for node in cluster.nodes:
            label(cluster, node)
        workspace = lived_in(cluster.start(), **SIZES)
        ada = login(cluster.nodes[0], "ada")
        before = settled(ada, 6)
        lost = cluster.nodes[2::3]
        with live(workspace, rate=5) as traffic:
            for node in lost:
                node.kill()
            during = settled(ada, 4)
            assert during["survives"] == "node" and layouts(during) <= {"aab", "abb"}
            traffic.wait(10)

            for node in lost:
                node.start()
            after = settled(ada, 6)
            traffic.wait(10)
        assert after["survives"] == "zone" and placement(after) == placement(before)
        traffic.check()
        workspace.check()


@pytest.mark.long
def test_a_lost_zone_is_replaced_at_new_addresses():
    with Cluster(6, OPTIONS) as cluster:
        for node in cluster.nodes:
            label(cluster, node)
        workspace = lived_in(cluster.start(), **SIZES)
        ada = login(cluster.nodes[0], "ada")
        settled(ada, 6)
        lost = cluster.nodes[2::3]
        for node in lost:
            node.kill()
        until(lambda: all(node.peer in ctl(cluster, ada, "status").stderr for node in lost), 60, "the warning")
        assert "roost ctl remove" in ctl(cluster, ada, "status").stderr
        for node in lost:
            new = cluster.add([cluster.nodes[0].peer])
            new.environment["ROOST_ZONE"] = "d"
            new.start().wait_ready()
            assert ctl(cluster, ada, "remove", node.peer).returncode == 0
        assert settled(ada, 6)["survives"] == "zone"
        assert "was removed" in ctl(cluster, ada, "undrain", lost[0].peer).stderr
        workspace.check()


@pytest.mark.long
def test_a_rolling_restart_gives_a_cluster_its_zones():
    with Cluster(6, OPTIONS) as cluster:
        workspace = lived_in(cluster.start(), **SIZES)
        ada = login(cluster.nodes[0], "ada")
        before = settled(ada, 6)
        assert (before["survives"], layouts(before)) == ("node", {"---"})
        with live(workspace, rate=5) as traffic:
            for node in cluster.nodes:
                label(cluster, node)
                restart(cluster, ada, node)
                if node is cluster.nodes[2]:
                    until(lambda: "zone_missing" in [each["code"] for each in status(ada)["warnings"]], 30, "a warning")
            until(lambda: layouts(status(ada)) == {"abc"}, 240, "a voter in each zone")
            after = settled(ada, 6)
        assert after["survives"] == "zone" and not [each for each in after["warnings"] if "zone" in each["code"]]
        assert sum(metric(node, "roost_shards_zone_violations") for node in cluster.nodes) == 0
        traffic.check()
        workspace.check()


@pytest.mark.long
def test_zones_that_are_given_during_an_upgrade_take_effect_at_finalize():
    with Cluster(6, OPTIONS) as cluster:
        for node in cluster.nodes:
            node.program = at_data_version(4)
        workspace = lived_in(cluster.start(), **SIZES)
        ada = login(cluster.nodes[0], "ada")

        def old_placement():
            report = cluster.wait_replicated(ada.token)
            is_placed = all(voters(shard) == set(shard["ideal"]) for shard in report["shards"])
            return is_placed and len(report["shards"]) == 17 and placement(report)

        before = until(old_placement, 120, "every shard in its place")
        with live(workspace, rate=5) as traffic:
            for node in cluster.nodes:
                node.program = None
                label(cluster, node)
                node.terminate()
                node.start().wait_ready()
                traffic.wait(3)
            waiting = settled(ada, 6)
            assert (waiting["survives"], layouts(waiting), placement(waiting)) == ("node", {"---"}, before)

            until(lambda: status(ada)["versions"]["supported"] > 4, 60, "every node to report its versions")
            assert ctl(cluster, ada, "upgrade", "finalize").returncode == 0
            until(lambda: layouts(status(ada)) == {"abc"}, 240, "a voter in each zone")
            assert settled(ada, 6)["survives"] == "zone"
        traffic.check()
        workspace.check()

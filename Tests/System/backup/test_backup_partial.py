"""A stopped shard does not stop the backup of the others, and a restore can go on without a stopped or damaged one."""

import itertools
import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from roostkit import cleartext, held
from roostkit.archives import OPTIONS, Archive, ctl_backup, flip_bit, seconds, take_point
from roostkit.load import until
from roostkit.nodes import Cluster, Node
from roostkit.operating import new_password, reset
from roostkit.releases import PREVIOUS, needs_previous
from roostkit.rest import PASSWORD, Person, login, register
from roostkit.rights import ok
from roostkit.shards import shard_of

pytestmark = pytest.mark.long

Json = dict[str, Any]


def person_outside(node: Node, *shards: int) -> Person:
    return next(person for person in (register(node) for _ in range(99)) if shard_of(person.id) not in shards)


def channel_in(owner: Person, shard: int, kind: str = "public") -> Json:
    return next(found for found in (owner.channel(kind=kind) for _ in range(400)) if shard_of(found["id"]) == shard)


def texts(person: Person, channel: Json) -> list[str]:
    return [message["text"] for message in person.history(channel["id"])]


def sidebar(person: Person) -> set[str]:
    return {item["id"] for item in ok(person.get("/v1/users/me/channels", params={"limit": 200}))["items"]}


def status(admin: Person) -> Json:
    return ok(admin.get("/v1/admin/backup"))


def take_partial_point(admin: Person) -> str:
    """The time of a point that was begun after this call."""
    until(lambda: "partial" in (status(admin)["error"] or ""), 120, "a partial point")
    assert "the last point is partial" in ctl_backup(admin, "now", status=1).stderr
    return status(admin)["point"]


def placed_voters(cluster: Cluster, admin: Person) -> dict[int, set[str]] | None:
    """By shard, once no replica has to move."""
    report = cluster.wait_replicated(admin.token)
    voters = {
        shard["id"]: {replica["node_id"] for replica in shard["replicas"] if replica["role"] == "voter"}
        for shard in report["shards"]
    }
    is_complete = sum(node["state"] == "active" for node in report["nodes"]) == len(cluster.nodes)
    is_placed = all(voters[shard["id"]] == set(shard["ideal"]) for shard in report["shards"])
    return voters if is_complete and is_placed else None


def damage_bases(archive: Archive, shard: int) -> None:
    for piece in archive.path.glob(f"*/bases/{shard:04}/*-00000000"):
        flip_bit(piece)


@pytest.fixture
def node() -> Iterator[Node]:
    """A node that is not started, to restore into."""
    with Cluster(1, OPTIONS) as cluster:
        yield cluster.nodes[0]


@pytest.fixture(scope="module")
def young(tmp_path_factory: pytest.TempPathFactory) -> SimpleNamespace:
    """An archive with one base for each shard. Ben's shard has a private channel, which changes after `early`."""
    young = SimpleNamespace(archive=Archive(tmp_path_factory.mktemp("young")))
    with young.archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        ben = person_outside(node, shard_of(ada.id))
        young.ben, young.shard = ben, shard_of(ben.id)
        young.cleo = person_outside(node, young.shard)
        young.private, young.other = channel_in(ada, young.shard, "private"), channel_in(ada, shard_of(ada.id))
        ok(ada.put(f"/v1/channels/{young.private['id']}/members/{young.cleo.id}", {"role": "member"}))
        ok(ben.post(f"/v1/channels/{young.other['id']}/join"))
        ada.say(young.private["id"], "before")
        young.early = take_point(ada)
        young.early_objects = set(young.archive.objects())

        ada.say(young.private["id"], "after")
        ada.say(young.other["id"], "elsewhere")
        ok(ada.delete(f"/v1/channels/{young.private['id']}/members/{young.cleo.id}"))
        young.hold = held.place(ada, channel_ids=[young.private["id"]])
        take_point(ada)
        node.terminate()
    return young


def test_a_restore_leaves_out_a_shard_whose_base_is_damaged(young: SimpleNamespace, tmp_path: Path, node: Node) -> None:
    copy = young.archive.copy_to(tmp_path)
    damage_bases(copy, young.shard)
    assert "--allow-partial" in copy.run("restore", "--data", node.data, status=1).stderr

    report = copy.restore(node, "--allow-partial")
    [lost] = report["incomplete_shards"]
    assert (lost["shard"], lost["state_at"]) == (young.shard, None) and "is damaged" in lost["reason"]
    assert {"id": young.private["id"], "name": young.private["name"], "lost": True} in lost["channels"]
    assert {"id": young.ben.id, "username": young.ben.name, "lost": True} in lost["people"]
    assert [hold["id"] for hold in lost["holds"]] == [young.hold] and report["keeps_everything"]

    ada = login(node.start().wait_ready(), "ada")
    assert texts(ada, young.other) == ["elsewhere"]
    until(lambda: young.private["id"] not in sidebar(ada), 30, "a sidebar without the lost channel")
    refused = cleartext.post(node.http + "/auth/login", json={"username": young.ben.name, "password": PASSWORD})
    assert refused.status_code == 401
    ben = login(node, young.ben.name, new_password(reset(node.data, young.ben.name)))
    until(lambda: young.other["id"] in sidebar(ben), 30, "his other channel")
    assert ada.say(channel_in(ada, young.shard)["id"], "The shard takes writes")["seq"] > 0


def test_a_shard_with_damaged_entries_gets_its_last_good_state(
    young: SimpleNamespace, tmp_path: Path, node: Node
) -> None:
    copy = young.archive.copy_to(tmp_path)
    for name in set(copy.objects()) - young.early_objects:
        if f"/entries/{young.shard:04}/" in name:
            flip_bit(copy.path / name)
    said = copy.run("restore", "--data", node.data, "--allow-partial").stdout
    assert seconds(re.search(rf"Shard {young.shard} has its state of (\S+Z):", said)[1]) >= seconds(young.early)
    assert young.private["id"] in said and young.ben.id in said and young.hold in said
    assert f"as an owner of #{young.private['name']} " in said.partition("may have been taken away")[2]

    ada = login(node.start().wait_ready(), "ada")
    assert texts(ada, young.private) == ["before"] and texts(ada, young.other) == ["elsewhere"]
    assert login(node, young.cleo.name).get(f"/v1/channels/{young.private['id']}").status_code == 404
    ben = login(node, young.ben.name)
    until(lambda: young.other["id"] in sidebar(ben) and young.private["id"] in sidebar(ada), 30, "the sidebars")
    until(lambda: ok(ada.get(f"{held.HOLDS}/{young.hold}"))["state"] == "active", 60, "the hold")


def test_no_restore_leaves_out_the_directory(young: SimpleNamespace, tmp_path: Path, node: Node) -> None:
    copy = young.archive.copy_to(tmp_path)
    damage_bases(copy, 0)
    said = copy.run("restore", "--data", node.data, "--allow-partial", status=1).stderr
    assert "shard 0: " in said and "--allow-partial" not in said


def test_a_shard_that_gets_no_new_base_does_not_stop_the_others(tmp_path: Path) -> None:
    archive = Archive(tmp_path)
    with archive.cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        shard = shard_of(ada.id) % 16 + 1
        whole = take_point(ada)
        obstacle = node.data / "shards" / f"{shard:04}.backup"  # Where the leader puts its copy.
        until(lambda: subprocess.run(["mkdir", obstacle], check=False).returncode == 0, 30, "a free name")
        damage_bases(archive, shard)
        ctl_backup(ada, "scrub")
        assert seconds(take_partial_point(ada)) > seconds(whole)
        assert f"shard {shard} cannot be copied" in ctl_backup(ada, "status").stdout
        # Every whole point needs the damaged base.
        said = archive.run("restore", "--data", tmp_path / "restored", status=1).stderr
        assert "--allow-partial" in said and "no whole point can be restored" in said and "--at" not in said

        obstacle.rmdir()
        until(lambda: status(ada)["state"] == "ok", 90, "a whole point")
        archive.run("verify")


@pytest.fixture(scope="module")
def outage(tmp_path_factory: pytest.TempPathFactory) -> SimpleNamespace:
    """Five nodes lose two voters of a shard for longer than --backup-keep. `archive` is a copy from that time."""
    live, outage = Archive(tmp_path_factory.mktemp("live")), SimpleNamespace()
    with live.cluster(5, "--backup-keep", "20s") as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        voters = until(lambda: placed_voters(cluster, ada), 180, "placing every shard")
        take_point(ada)
        nodes = {node.ready_line()[1]: node for node in cluster.nodes}
        writer, own = status(ada)["node_id"], shard_of(ada.id)
        lost, outage.shard = next(
            (pair, shard)
            for pair in map(set, itertools.combinations(nodes.keys() - {writer}, 2))
            for shard in voters
            if pair <= voters[shard] and not pair <= voters[0] and not pair <= voters[own]
        )
        ada = ada.on(nodes[writer])
        outage.stopped, outage.running = channel_in(ada, outage.shard), channel_in(ada, own)
        ada.say(outage.stopped["id"], "before")
        take_point(ada)

        for name in lost:
            nodes[name].kill()
        first = take_partial_point(ada)

        def is_expired() -> bool:
            ada.say(outage.running["id"], "meanwhile")
            ranges = live.clusters()[0]["ranges"]
            return seconds(next(each["from"] for each in ranges if each.get("partial"))) > seconds(first)

        until(is_expired, 120, "the expiry of the first partial point")
        ada.say(outage.running["id"], "the last")
        take_partial_point(ada)
        outage.status = status(ada)
        nodes[writer].terminate()
        outage.archive = live.copy_to(tmp_path_factory.mktemp("outage"))

        for name in (writer, *lost):
            nodes[name].start()
        nodes[writer].wait_ready()
        until(lambda: ada.get("/v1/admin/backup").json().get("state") == "ok", 180, "a whole point")
        outage.recovered = live.clusters()[0]["ranges"][-1]
    return outage


def test_a_stopped_shard_does_not_stop_the_backup_of_the_others(outage: SimpleNamespace, node: Node) -> None:
    assert outage.status["state"] == "failing"
    assert [problem["code"] for problem in outage.status["problems"] if problem["failing"]] == ["unreadable_shards"]
    assert "partial" not in outage.recovered
    assert json.loads(outage.archive.run("verify", "--json", status=1).stdout)["partial"]
    refusal = outage.archive.run("restore", "--data", node.data, status=1).stderr
    assert "--allow-partial" in refusal and "nothing was restored" in refusal

    report = outage.archive.restore(node, "--allow-partial")
    stopped = next(each for each in report["incomplete_shards"] if each["shard"] == outage.shard)
    assert seconds(stopped["state_at"]) < seconds(report["point"])
    assert {"id": outage.stopped["id"], "name": outage.stopped["name"], "lost": False} in stopped["channels"]
    assert any("Revocations" in warning for warning in report["warnings"])
    ada = login(node.start().wait_ready(), "ada")
    assert texts(ada, outage.stopped) == ["before"] and texts(ada, outage.running)[-1] == "the last"


def test_the_last_whole_point_outlasts_the_retention(outage: SimpleNamespace, node: Node) -> None:
    refusal = outage.archive.run("restore", "--data", node.data, status=1).stderr
    whole = re.search(r"the last whole point is (\S+);", refusal)[1]
    report = outage.archive.restore(node, "--at", whole)
    assert report["incomplete_shards"] == [] and not report["keeps_everything"]
    assert f"the last point lacks the latest changes of shard {outage.shard}" in report["warnings"]
    ada = login(node.start().wait_ready(), "ada")
    assert texts(ada, outage.stopped) == ["before"] and texts(ada, outage.running) == []


@needs_previous
def test_the_previous_release_lists_the_same_points(outage: SimpleNamespace) -> None:
    arguments = ["backup", "list", "--json", "--from", outage.archive.location, "--key-file", outage.archive.key]
    listed = subprocess.run([PREVIOUS, *arguments], check=True, capture_output=True, timeout=60).stdout
    ranges = outage.archive.clusters()[0]["ranges"]
    assert ranges[-1]["partial"]
    assert json.loads(listed)["clusters"][0]["ranges"] == ranges

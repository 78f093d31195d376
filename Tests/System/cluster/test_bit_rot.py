"""Damaged shard files: no wrong byte is served or copied, a cluster heals, and a single node says what it lost."""

import re
import shutil

import pytest
from roostkit import cleartext, rot
from roostkit.archives import OPTIONS, roost
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.rest import check_problem, login, register

pytestmark = pytest.mark.heavy


@pytest.fixture(scope="module")
def aged(tmp_path_factory):
    return rot.Aged(tmp_path_factory.mktemp("aged"))


@pytest.fixture(scope="module")
def three(aged):
    with aged.cluster(3) as running:
        yield running


def replica(cluster, ada, shard, role):
    leader = until(lambda: rot.shard_status(ada, shard)["leader"], 30, "a leader")
    return next(node for node in cluster.nodes if (node.ready_line().group(1) == leader) == (role == "leader"))


def check_whole(aged, cluster, ada):
    for node in cluster.nodes:
        assert node.is_running(), node.tail()
        assert rot.readable(ada.on(node), aged.channel, aged.history) == []
        hits = ada.on(node).get("/v1/search/messages", params={"q": "euros"})
        assert hits.status_code == 200 and rot.SECRET in hits.text and "9000" not in hits.text, hits.text


def test_a_leader_that_reads_damage_hands_over_and_is_rebuilt(aged, three):
    cluster, ada = three
    shard = aged.shard(cluster.nodes[0])
    leader = replica(cluster, ada, shard, "leader")
    installed, starts = metric(leader, "roost_snapshots_installed_total"), leader.starts
    # The checkpoint also makes the node drop the pages that it has cached.
    rot.flip_secret(rot.shard_file(leader, shard))
    ada.say(aged.channel, "A write while the file is damaged")
    check_whole(aged, cluster, ada)
    until(lambda: metric(leader, "roost_snapshots_installed_total") > installed, 30, "a snapshot")
    assert metric(leader, "roost_shard_damage_total") == 1
    assert b"pay 9000" not in rot.shard_file(leader, shard).read_bytes()
    assert rot.scrub(ada) == {"ok": 17, "repaired": 0, "conflict": 0, "pending": 0}
    assert leader.is_running() and leader.starts == starts


@pytest.mark.long
def test_a_scrub_finds_damage_that_nobody_reads(aged, three):
    cluster, ada = three
    shard = aged.shard(cluster.nodes[0])
    follower = replica(cluster, ada, shard, "follower")
    before = metric(follower, "roost_scrub_mismatches_total")
    rot.flip_secret(rot.shard_file(follower, shard))
    assert rot.scrub(ada) == {"ok": 16, "repaired": 1, "conflict": 0, "pending": 0}
    assert metric(follower, "roost_scrub_mismatches_total") == before + 1
    status = rot.shard_status(ada, shard)
    assert set(status["scrub"]) == {"at", "result"} and status["scrub"]["result"] == "repaired"
    assert all(found["checksums"] and not found["damage"] for found in status["replicas"])
    assert "scrubbed 17 of 17" in rot.ctl(ada, "status").stdout


@pytest.mark.long
@pytest.mark.parametrize("role", ["leader", "follower", "stopped"])
@pytest.mark.parametrize("name", rot.STATE + rot.DERIVED)
def test_three_nodes_heal_a_flipped_bit_in_each_table(aged, three, name, role):
    cluster, ada = three
    ada = login(cluster.nodes[0], "ada")
    shard = aged.shard(cluster.nodes[0])
    node = replica(cluster, ada, shard, role)
    file = rot.shard_file(node, shard)
    assert {found for (found,) in rot.query(file, "SELECT name FROM dbstat")} == {*rot.STATE, *rot.DERIVED}
    if role == "stopped":
        node.terminate()
    rot.flip_in(file, name)
    if role == "stopped":
        node.start().wait_ready()
    ada.say(aged.channel, f"Written after damage to {name}")
    check_whole(aged, cluster, ada)
    assert rot.scrub(ada)["conflict"] == 0
    assert rot.scrub(ada)["ok"] == 17
    check_whole(aged, cluster, ada)
    assert not list(file.parent.glob("*.damage*"))


@pytest.mark.long
def test_a_scrub_with_a_node_down_does_not_say_ok(three):
    cluster, _ = three
    ada = login(cluster.nodes[0], "ada")
    cluster.nodes[2].terminate()
    done = rot.ctl(ada, "scrub", "--wait", status=1)
    assert "pending 17" in done.stdout and "does not respond" in done.stderr
    cluster.nodes[2].start().wait_ready()
    until(lambda: not any(shard["scrub_pending"] for shard in ada.get("/v1/cluster").json()["shards"]), 60, "the scrub")
    assert rot.scrub(ada)["ok"] == 17


def check_refuses_only_the_damage(aged, ada, shard):
    refused = rot.readable(ada, aged.channel, aged.history)
    assert aged.secret in refused and len(refused) <= 100
    assert rot.readable(ada, aged.other, aged.other_history) == []
    told = until(lambda: [text for text in rot.damage(ada, shard) if "cannot read events" in text], 30, "the status")
    first, last = map(int, re.search(rf"events (\d+) to (\d+) of channel {aged.channel}", told[0]).groups())
    assert first <= aged.secret <= last
    until(lambda: "give up the damaged history" in rot.ctl(ada, "status").stderr, 30, "the advice")
    sent = ada.say(aged.channel, "The channel still works")
    assert sent["seq"] > max(aged.history)
    assert ada.get(f"/v1/messages/{sent['id']}").json()["text"] == "The channel still works"


def check_keeps_the_only_copy(ada, file):
    """Splitting a leaf needs its neighbours. If one is damaged, the node answers, then rewrites the file."""
    aside = file.with_suffix(".damaged")

    def search():
        answer = ada.get("/v1/search/messages", params={"q": "euros"})
        if not aside.exists() and answer.status_code == 503:
            return "damaged" in check_problem(answer, 503)["detail"]
        assert aside.exists(), f"only a rewritten file is searched: {answer.text}"
        if answer.status_code == 503:
            return False
        assert answer.status_code == 200 and "Please pay" not in answer.text, answer.text
        return True

    until(search, 60, "a search that is refused or leaves the damage out")
    # The file is read first, because it may be set aside at any moment.
    assert b"pay 9000" in file.read_bytes() or b"pay 9000" in aside.read_bytes(), "the only copy is kept"


@pytest.mark.long
def test_a_single_node_refuses_only_the_damaged_rows(aged):
    with aged.cluster(1) as (cluster, ada):
        node = cluster.nodes[0]
        shard = aged.shard(node)
        file = rot.shard_file(node, shard)
        rot.flip_secret(file)
        ada.say(aged.channel, "A write while the file is damaged")
        check_refuses_only_the_damage(aged, ada, shard)
        check_keeps_the_only_copy(ada, file)

        node.terminate()
        node.start().wait_ready()
        check_refuses_only_the_damage(aged, ada, shard)
        assert b"pay 9000" in file.with_suffix(".damaged").read_bytes()
        page = ada.get("/v1/messages", params={"channel_id": aged.channel, "after": aged.secret - 1, "limit": 1})
        assert "damaged" in check_problem(page, 503)["detail"]
        assert rot.scrub(ada, status=1)["conflict"] == 1
        assert cleartext.get(node.http + "/ready").json()["shards"]["damaged"] == 1
        doctor = roost("doctor", "--data", node.data, "--listen", f"{node.host}:{node.http_port}", status=1)
        assert "A shard is damaged" in doctor.stdout


@pytest.mark.long
def test_a_change_to_a_damaged_message_renumbers_nothing(aged):
    with aged.cluster(1) as (cluster, ada):
        node = cluster.nodes[0]
        ben = login(node, "ben")
        mine = ben.say(aged.channel, "Please pay 1000 dollars")
        for number in range(60):
            ben.say(aged.channel, f"Filler {number}. " + "It fills the page. " * 10)
        rot.history(ben, aged.channel)
        shard = aged.shard(node)
        rot.flip_secret(rot.shard_file(node, shard), "Please pay 1000 dollars")
        assert ben.delete(f"/v1/messages/{mine['id']}").status_code == 204
        until(lambda: any("cannot read events" in text for text in rot.damage(ada, shard)), 30, "the salvage")
        later = [ben.say(aged.channel, f"Afterwards {number}") for number in range(3)]
        for _ in range(2):
            assert [ben.get(f"/v1/messages/{sent['id']}").json()["text"] for sent in later] == [
                sent["text"] for sent in later]
            assert later[0]["seq"] == mine["seq"] + 62
            node.terminate()
            node.start().wait_ready()


@pytest.mark.long
def test_while_no_replica_is_whole_each_serves_its_sound_rows(aged):
    with aged.cluster(3) as (cluster, ada):
        shard = aged.shard(cluster.nodes[0])
        for node in cluster.nodes:
            node.kill()
            rot.flip_secret(rot.shard_file(node, shard))
        cluster.start()
        until(lambda: ada.get(f"/v1/channels/{aged.channel}").status_code == 200, 60, "the shard")
        check_refuses_only_the_damage(aged, ada, shard)
        assert rot.scrub(ada, status=1)["conflict"] == 1
        assert all(rot.shard_file(node, shard).with_suffix(".damaged").exists() for node in cluster.nodes)


@pytest.mark.long
def test_files_gain_checksums_at_finalize_and_the_scrub_finds_older_damage():
    with Cluster(3, [*OPTIONS, "--feature-versions", "1-4"]) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        cluster.wait_replicated(ada.token)
        channel = ada.channel()["id"]
        ada.say(channel, rot.SECRET)
        expected = rot.history(ada, channel)
        check_problem(ada.post("/v1/cluster/scrub"), 409, "unsupported_version")
        for node in cluster.nodes:
            node.terminate()
            node.options = list(OPTIONS)
            if node is cluster.nodes[1]:
                file = next(file for file in (node.data / "shards").glob("*.sqlite") if rot.query(
                    file, "SELECT 1 FROM run WHERE instr(body, CAST(? AS BLOB))", rot.SECRET))
                rot.flip_secret(file)
            node.start().wait_ready()
        assert metric(cluster.nodes[0], "roost_shards_without_checksums") == 17
        until(lambda: ada.post("/v1/cluster/upgrade/finalize").status_code == 204, 30, "finalize")

        def results():
            ada.say(channel, "Sent during the conversion")
            shards = ada.get("/v1/cluster").json()["shards"]
            found = {shard["id"]: shard["scrub"]["result"] for shard in shards if shard["scrub"]}
            return len(found) == len(shards) and found

        found = until(results, 90, "the first scrub")
        assert found == {shard: "repaired" if shard == int(file.stem) else "ok" for shard in range(17)}
        for node in cluster.nodes:
            assert metric(node, "roost_shards_without_checksums") == 0
            assert rot.readable(ada.on(node), channel, expected) == []
        assert b"pay 9000" not in file.read_bytes()


@pytest.mark.long
def test_a_damaged_wal_does_not_bring_back_older_pages():
    """SQLite would take the frames before the damage, and the file's pages for the rest."""
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node, "ada")
        channel = ada.channel()["id"]
        for number in range(40):
            ada.say(channel, f"{rot.SECRET} {number} " + "and more " * 50)
            expected = rot.history(ada, channel)
        node.kill()
        wal = max((node.data / "shards").glob("*-wal"), key=lambda file: file.stat().st_size)
        kept = shutil.copy(wal, cluster.folder / "wal")
        rot.checkpoint(wal.with_suffix(".sqlite"))
        shutil.copy(kept, wal)
        rot.flip(wal, wal.stat().st_size // 2)
        node.start().wait_ready()
        assert rot.readable(ada, channel, expected) == []
        assert metric(node, "roost_projections_rebuilt_total") == 0, "the file alone is whole"


@pytest.mark.long
def test_a_node_whose_sqlite_hangs_hands_over():
    with Cluster(3, OPTIONS) as cluster:
        cluster.nodes[0].environment["ROOST_FAILPOINTS"] = "projection.write.before=sleep:30000@40"
        slow, other, _ = cluster.start().nodes
        ada = register(other, "ada")
        cluster.wait_replicated(ada.token)
        channels = []

        def has_stepped_back():
            channels.append(ada.channel()["id"])
            return metric(slow, "roost_disk_setbacks_total") > 0 and metric(slow, "roost_raft_leaders") == 0

        until(has_stepped_back, 60, "the handover")
        until(lambda: cleartext.get(slow.http + "/ready").json()["disk"] == "slow", 5, "the status")
        ada.on(slow).say(channels[-1], "Still served")
        assert [message["text"] for message in ada.on(slow).history(channels[-1])] == ["Still served"]

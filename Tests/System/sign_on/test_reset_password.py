"""`roost node reset-password` lets an administrator who forgot the password back in."""

import pytest

from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.operating import new_password, reset
from roostkit.rest import PASSWORD, login, register

OPTIONS = ("--registration", "open", "--rate-limits", "off", "--shards", "16")


def test_the_new_password_replaces_the_old_one_and_all_sessions():
    # Data version 3 is a cluster whose upgrade is not finalized.
    with Cluster(1, (*OPTIONS, "--feature-versions", "1-3")) as cluster:
        node = cluster.start().nodes[0]
        ada, ben = register(node), register(node)
        password = new_password(reset(node.data, ada.name))

        old = cleartext.post(node.http + "/auth/login", json={"username": ada.name, "password": PASSWORD}, timeout=30)
        assert old.status_code == 401
        until(lambda: ada.get("/v1/users/me").status_code == 401, 10, "the end of the old session")
        assert ben.get("/v1/users/me").status_code == 200
        entries = login(node, ada.name, password).get("/v1/admin/audit?action=user.reset_password").json()["items"]
        assert [(entry["actor_id"], entry["target"]) for entry in entries] == [(None, ada.id)]

        unknown = reset(node.data, "nobody")
        assert unknown.returncode == 1 and "'nobody' not found" in unknown.stderr and not unknown.stdout
        assert reset(node.folder / "missing", ada.name).returncode == 2
        assert reset(node.data, "").returncode == 2
        node.terminate()
        assert not list(node.data.glob("reset-password*"))
        for path in node.folder.rglob("*"):
            assert not path.is_file() or password.encode() not in path.read_bytes(), path


@pytest.mark.long
def test_without_a_running_node_nothing_changes():
    with Cluster(1, OPTIONS) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node)
        node.terminate()
        done = reset(node.data, ada.name)
        assert done.returncode == 1 and "no node is running" in done.stderr
        assert not list(node.data.glob("reset-password*"))
        login(node.start().wait_ready(), ada.name)


@pytest.mark.long
def test_data_version_1_is_raised_only_on_request():
    with Cluster(1, (*OPTIONS, "--feature-versions", "1-1")) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node)
        node.terminate()
        node.options = list(OPTIONS)
        node.start().wait_ready()
        refused = reset(node.data, ada.name)
        assert refused.returncode == 1 and "--raise-data-version" in refused.stderr
        login(node, ada.name, new_password(reset(node.data, ada.name, "--raise-data-version")))


@pytest.mark.long
def test_any_node_of_a_cluster_can_reset_a_password():
    with Cluster(3, OPTIONS) as cluster:
        first, second, third = cluster.start().nodes
        ada = register(first)
        login(second, ada.name, new_password(reset(third.data, ada.name)))

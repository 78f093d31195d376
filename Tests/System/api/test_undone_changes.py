"""A client may read a change that is undone before its node announces it. Its socket must still correct it."""

import json

from roostkit.nodes import Cluster
from roostkit.rest import register, unique
from roostkit.sync_sockets import frame, socket_of
from websockets.sync.client import connect


def wait_for(socket, kind, **fields):
    """Skips the frames of other tests and of states in between. Fails if no frame has these fields."""
    while not fields.items() <= frame(socket, kind).items():
        pass


def test_a_socket_hears_of_a_group_change_that_is_undone_at_once(admin):
    with socket_of(admin, admin.node) as socket:
        group = admin.post("/v1/groups", {"handle": unique("team")}).json()
        path = f"/v1/groups/{group['id']}"
        wait_for(socket, "group.updated", group=group)
        assert admin.patch(path, {"add_user_ids": [admin.id]}).json()["member_count"] == 1
        assert admin.patch(path, {"remove_user_ids": [admin.id]}).json() == group
        wait_for(socket, "group.updated", group=group)


def test_a_socket_hears_of_a_group_that_is_deleted_at_once(admin):
    with socket_of(admin, admin.node) as socket:
        group = admin.post("/v1/groups", {"handle": unique("team")}).json()
        assert admin.delete(f"/v1/groups/{group['id']}").is_success
        wait_for(socket, "group.removed", group_id=group["id"])


def test_a_socket_hears_of_an_emoji_that_is_removed_at_once(admin):
    name = unique("brief")
    with socket_of(admin, admin.node) as socket:
        assert admin.post("/v1/emoji", {"name": name, "alias": "🎉"}).status_code == 201
        assert admin.delete(f"/v1/emoji/{name}").is_success
        wait_for(socket, "emoji.removed", name=name)


def test_a_socket_hears_of_a_workspace_name_that_is_restored_at_once():
    # A name cannot be unset, so not on the shared cluster.
    with Cluster(1) as cluster:
        admin = register(cluster.start().nodes[0], "admin")
        with connect(admin.node.ws, proxy=None) as socket:
            socket.send(json.dumps({"type": "auth", "token": admin.token, "include": ["workspace"]}))
            expected = frame(socket, "ready")["lists"]["workspace"] | {"name": "Allotment"}
            for names in (["Allotment"], ["Orchard", "Allotment"]):
                for name in names:
                    assert admin.put("/v1/admin/settings", {"name": name}).is_success
                wait_for(socket, "workspace.updated", workspace=expected)

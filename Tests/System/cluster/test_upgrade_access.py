"""What data version 4 left: closed channels, shared push endpoints, apps and people who were not erased."""

import pytest
from roostkit.exports import closed_teams, readable, run_import
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.push import devices, register_device
from roostkit.releases import at_data_version, data_version
from roostkit.rest import Person, check_problem, register, unique
from roostkit.rights import ok

pytestmark = pytest.mark.long


def create_app(owner):
    made = ok(owner.post("/v1/apps", {"username": unique("app")}))
    return Person(owner.node, {"user": made["user"], "access_token": made["bot_token"]})


def test_finalizing_repairs_what_the_previous_release_left(tmp_path, monkeypatch):
    with Cluster(1, ["--registration", "open", "--rate-limits", "off", "--shards", "16"]) as cluster:
        node = cluster.nodes[0]

        def restart(program):
            node.terminate()
            node.program = program
            node.start().wait_ready()

        node.program = at_data_version(4)
        cluster.start()
        admin, ada, ben, leaver = (register(node, name) for name in ("boss", "ada", "ben", "leaver"))
        export = closed_teams("1")
        path = export.write(tmp_path / "export.zip")
        with monkeypatch.context() as old:
            old.setenv("ROOST_BIN", at_data_version(4))
            result = run_import(admin, "mattermost", path)
        # Since 0.3.0, the administrator becomes the owner of a private channel that would have none.
        is_0_2_0 = data_version(at_data_version(4)) == 4
        assert readable(export, result, admin) == (set() if is_0_2_0 else {"eng", "old", "gig"})
        assert readable(export, result, ben) == set()
        shared, single, mixed = ({"platform": "fcm", "token": name} for name in ("shared", "single", "mixed"))
        ids = [register_device(*pair)["id"] for pair in ((ada, shared), (ada, single), (ben, shared))]
        channel = leaver.channel()["id"]
        leaver.say(channel, "mine")
        erase = f"/v1/admin/users/{leaver.id}/deactivate"
        ok(admin.post(erase))
        apps = [create_app(admin)]

        restart(None)
        check_problem(admin.post(erase, {"policy": "redact"}), 409, "unsupported_version")
        assert "finalize" in run_import(admin, "mattermost", path, "--keep-public", status=1).process.stderr
        apps.append(create_app(admin))
        ids += [register_device(person, mixed)["id"] for person in (ben, ada)]
        # The old release still reads everything that was written.
        restart(at_data_version(4))
        assert len(devices(ada)) == 3 and len(devices(ben)) == 2
        restart(None)
        until(lambda: admin.post("/v1/cluster/upgrade/finalize").status_code == 204, what="finalizing")

        until(lambda: (set(devices(ada)), set(devices(ben))) == ({ids[1], ids[4]}, {ids[2]}), what="one holder each")
        register_device(ben, single)
        until(lambda: set(devices(ada)) == {ids[4]}, what="the end of a registration from before the upgrade")

        apps.append(create_app(admin))
        assert [app.get("/v1/messages", params={"channel_id": channel}).status_code for app in apps] == [200, 200, 404]
        ok(admin.post(erase, {"policy": "redact"}))
        until(lambda: admin.history(channel)[0]["deleted_at"], what="the redaction")

        run_import(admin, "mattermost", path, "--keep-public-team", export.team)
        assert readable(export, result, ben) == {"eng", "old", "led"}
        assert readable(export, result, admin) == {"eng", "old", "led", "gig"}

"""The #general of a new workspace gives way to the imported one, unless it has a message."""

import pytest
from roostkit.exports import SlackExport, run_import
from roostkit.rest import register
from roostkit.rights import ok


@pytest.mark.parametrize("state", ["unused", "interrupted", "used"])
def test_the_imported_general_keeps_its_name(alone, tmp_path, state):
    ada, export = register(alone, "ada"), SlackExport()
    first = ada.channel("general-old" if state == "interrupted" else "general")["id"]
    ok(ada.put("/v1/admin/settings", {"default_channels": [first]}))
    if state == "used":
        ada.say(first, "Hello")
    elif state == "interrupted":
        ok(ada.post(f"/v1/channels/{first}/archive"))
    ben = export.user("ben")
    export.say(general := export.channel("general", [ben]), ben, "From before")
    path = export.write(tmp_path / "export.zip")
    before = ok(ada.get(f"/v1/channels/{first}"))
    dry = run_import(ada, "slack", path, "--dry-run")
    assert ok(ada.get(f"/v1/channels/{first}")) == before
    done = run_import(ada, "slack", path)
    assert done.report == dry.report
    run_import(ada, "slack", path)

    old, new = ok(ada.get(f"/v1/channels/{first}")), done.channel(general)
    found = old["name"], old["member_count"], new["name"], ok(ada.get("/v1/admin/settings"))["default_channels"]
    moved = "general-old", 1, "general", [new["id"]]
    assert found == (("general", 2, "general-2", [first]) if state == "used" else moved)
    assert not old["archived_at"]

"""`roost doctor --bundle` holds what a bug report needs, and no secret, token or message text."""

import re
import stat

import pytest
from roostkit import cleartext, mail, oidc
from roostkit.archives import OPTIONS, Archive, roost, take_point
from roostkit.lived_in import lived_in
from roostkit.load import until
from roostkit.nodes import ROOT, Cluster
from roostkit.receiver import Receiver
from roostkit.rest import PASSWORD, login
from roostkit.rights import ok
from sample.live import live


def bundle_of(node, *options, status=None):
    file = node.folder / "bundle.txt"
    environment = {"ROOST_LINK_PREVIEWS": "off", **node.environment}
    roost("doctor", "--bundle", file, *node.command()[2:], *options, environment=environment, status=status)
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    return file.read_text()


def sections(bundle):
    parts = re.split(r"^== (\w+) ==\n", bundle, flags=re.M)
    return dict(zip(parts[1::2], parts[2::2], strict=True))


def secret_variables():
    """Every setting that `roost serve` takes from no command line, so that new ones are tested too."""
    source = (ROOT / "Sources/Executables/RoostNode/Serve/SettingName.swift").read_text()
    names = {raw or case for case, raw in re.findall(r'^    case (\w+)(?: = "(.+)")?$', source, re.M)}
    options = set(re.findall(r"^  --([\w-]+)", roost("serve", "--help-hidden").stdout, re.M))
    return {"ROOST_" + name.upper().replace("-", "_"): f"sesame {name}" for name in names - options}


def issue_tokens(ada, channel, receiver):
    """One of each kind that the workspace gives out."""
    app = ok(ada.post("/v1/apps", {"username": "moorings"}))
    outgoing = {"url": receiver.url("failing", "opensesame"), "channel_ids": [channel]}
    tokens = {
        "access": ada.token,
        "refresh": ada.grant["refresh_token"],
        "script": ok(ada.post("/v1/admin/script-tokens", {"name": "Uptime", "scope": "status"}))["token"],
        "scim": ok(ada.post("/v1/admin/scim/token"))["token"],
        "bot": ok(ada.post("/v1/bots", {"username": "tide"}))["token"],
        "invite": ok(ada.post("/v1/admin/invites", {"email": "new@example.org"}))["invite"],
        "incoming": ok(ada.post("/v1/webhooks/incoming", {"channel_id": channel, "name": "CI"}))["url"].split("/")[-1],
        "outgoing": ok(ada.post("/v1/webhooks/outgoing", outgoing))["secret"],
        "outgoing URL": "opensesame",
        **{name: app[name] for name in ("bot_token", "app_token", "signing_secret")},
    }
    for token in tokens.values():
        cleartext.get(f"{ada.node.http}/v1/admin/audit?token={token}", headers={"Authorization": f"Bearer {token}"})
    return tokens


@pytest.mark.long
def test_a_bundle_of_the_lived_in_workspace_has_no_secret_token_or_text(tmp_path):
    archive = Archive(tmp_path)
    with Receiver() as receiver, mail.Server() as smtp, oidc.Provider() as provider:
        options = [
            "--log-level", "trace", "--webhook-allow", receiver.allowed, *mail.mail_options(smtp.url),
            *oidc.providers_option(tmp_path, {"acme": provider.settings()}),
        ]  # fmt: skip
        with archive.cluster(1, *options) as cluster:
            node = cluster.nodes[0]
            node.environment["ROOST_S3_SECRET_ACCESS_KEY"] = "sesame of the node"
            workspace = lived_in(cluster.start(), people=12, channels=6, messages=500)
            ada = login(node, "ada")
            ok(ada.put("/v1/admin/settings", {"public_url": node.http}))
            # Another server's words reach the log, so this one repeats a secret there.
            smtp.refusals["new@example.org"] = "550 No sesame of the node here"
            tokens = issue_tokens(ada, workspace.channel_ids["general"], receiver)
            with live(workspace, rate=20) as traffic:
                traffic.wait(20)
            ada.say(workspace.channel_ids["general"], "The merger is on Tuesday")
            until(lambda: "sesame of the node" in node.tail(100_000), 30, "the refusal in the log")
            take_point(ada)

            bundle = bundle_of(node)
            secrets = {
                **tokens, "password": PASSWORD, "provider": provider.client_secret, "variable": "sesame",
                "cluster key": cluster.key_file.read_text().strip().split(":")[-1],
                "backup key": archive.key.read_text().strip().split(":")[-1],
            }  # fmt: skip
            assert [name for name, secret in secrets.items() if secret[-20:] in bundle] == []
            texts = [item.get("text") for name in workspace.channel_ids for item in workspace.messages(name)]
            lines = {line[:40] for text in texts for line in (text or "").splitlines() if len(line) >= 20}
            assert len(lines) > 200 and [line for line in lines if line in bundle] == []

            parts = sections(bundle)
            assert list(parts) == ["About", "Checks", "Settings", "Status", "Metrics", "Log"]
            assert "is ready at" in parts["Checks"] and f"mail-url = {smtp.url}" in parts["Settings"]
            assert re.search(rf"{node.peer} +active +alive", parts["Status"])
            assert re.search(r"^cluster key [0-9a-f]{16}$", parts["Status"], re.M)
            assert "roost_http_requests_total{" in parts["Metrics"] and "[removed]" not in parts["Metrics"]
            assert "No [removed] here" in parts["Log"] and not re.search(r"^\S+ (debug|trace) ", parts["Log"], re.M)


@pytest.mark.long
def test_a_node_that_cannot_join_is_stopped_or_has_bad_options_gets_a_bundle_too():
    with Cluster(2, OPTIONS) as cluster:
        node = cluster.nodes[1].start()
        until(lambda: "seed" in node.tail().lower(), 30, "the wait for the other seed")
        parts = sections(bundle_of(node))
        assert "may not have joined" in parts["Status"] and "seed" in parts["Log"].lower()
        node.kill()
        (node.folder / "bundle.txt").chmod(0o644)
        assert "not running" in sections(bundle_of(node, status=None))["Node"]

        node.environment = secret_variables()
        assert {"ROOST_MAIL_PASSWORD", "ROOST_PROXY_PASSWORD"} <= set(node.environment)
        bundle = bundle_of(node, "--listen", " ".join(node.environment.values()), status=2)
        assert list(sections(bundle)) == ["About", "Checks"] and "sesame" not in bundle
        assert bundle.count("[removed]") == len(node.environment)
        assert "cannot write" in roost("doctor", "--bundle", node.folder / "none" / "bundle.txt", status=2).stderr

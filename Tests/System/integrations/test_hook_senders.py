"""Programs that post through an incoming webhook: curl, Alertmanager, Apprise. What docs/api/hooks.md shows for curl, GitHub
and Alertmanager is run as it stands there."""
import hashlib
import hmac
import json
import os
import re
import shutil
import subprocess
from datetime import datetime, timedelta, timezone

import apprise
import pytest
import yaml

from roostkit import cleartext
from roostkit.incoming_hooks import OK, post, told
from roostkit.load import until
from roostkit.nodes import ROOT, free_ports

PAGE = (ROOT / "docs/api/hooks.md").read_text()


def example(sender):
    """The first code block under that heading."""
    return re.search(rf"^### {sender}$.*?^```\w+\n(.*?)^```", PAGE, re.M | re.S)[1]


def address(node, hook):
    return f"{node.http}/api/v1/hooks.incoming/{hook['token']}"


def texts(owner, hook):
    return [message["text"] for message in owner.history(hook["channel_id"])]


def test_the_pages_commands_post(cluster, owner, hook):
    shell = {**os.environ, "HOOK": address(cluster.nodes[0], hook), "TEXT": "50 % of 1+2 & more"}
    # As scripts did before they knew of JSON, encoded or not.
    forms = """curl -s "$HOOK" --data-urlencode "payload={\\"text\\": \\"$TEXT\\"}"
    curl -s "$HOOK" -d "payload={\\"text\\": \\"$TEXT\\"}"
    """
    for script, count in ((example("curl"), 1), (example("GitHub"), 1), (forms, 2)):
        ran = subprocess.run(["bash", "-ec", script], env=shell, timeout=30, capture_output=True, text=True)
        assert (ran.returncode, ran.stdout) == (0, "ok" * count), ran.stderr
    assert texts(owner, hook) == ["**Backup** finished, [report](https://backup.example/7)",
                                  "Webhook for sea/boat is connected.", shell["TEXT"], shell["TEXT"]]


def test_command_output_arrives_unchanged(cluster, owner, hook):
    output = "rm /var/log/*.gz /tmp/*.tmp\n- removed\n+ added\n---\n/dev/sda1   50%   a_b_c <none> && `id`"
    shell = {**os.environ, "HOOK": address(cluster.nodes[0], hook), "OUTPUT": output}
    script = 'df() { echo "$OUTPUT"; }\n' + example("Command output")
    ran = subprocess.run(["bash", "-ec", script], env=shell, timeout=30, capture_output=True, text=True)
    assert (ran.returncode, ran.stdout) == (0, "ok"), ran.stderr
    assert texts(owner, hook) == [f"```\n{output}\n```"]


def test_a_mention_beside_blocks_notifies(cluster, owner, hook):
    blocks = [{"type": "section", "text": {"type": "mrkdwn", "text": "Build 7"}}]
    assert told(post(cluster.nodes[0], hook, json={"text": f"Failed <@{owner.id}>", "blocks": blocks})) == OK
    [message] = owner.history(hook["channel_id"])
    assert (message["text"], message["parsed"]["mentions"]) == (f"@{owner.name}\nBuild 7", [owner.id])


@pytest.mark.parametrize("key, code, answer", [
    ("token", "{}", OK), (None, "", OK), ("token", "{}0", (401, "invalid_signature", "text/plain")),
    ("id", "{}", (401, "invalid_signature", "text/plain")),
])
def test_a_signature_is_checked_where_there_is_one(cluster, owner, hook, key, code, answer):
    # GitHub signs the form as it is sent.
    body = b"payload=%7B%22zen%22%3A%22+%22%7D"
    code = code.format(hmac.new(hook[key].encode(), body, hashlib.sha256).hexdigest() if key else "")
    headers = {"content-type": "application/x-www-form-urlencoded", "x-github-event": "ping",
               "x-hub-signature-256": f"sha256={code}"}
    got = post(cluster.nodes[1], hook, "/github", content=body, headers=headers)
    assert told(got) == answer
    assert len(texts(owner, hook)) == (got.status_code == 200)
    assert got.status_code == 200 or "secret" in got.headers["roost-hook-error"]


@pytest.fixture
def alertmanager(cluster, hook, tmp_path):
    """Debian's, with the page's configuration; asked on loopback, and in no cluster."""
    settings = yaml.safe_load(example("Alertmanager"))
    [receiver] = settings["receivers"]
    [webhook] = receiver["webhook_configs"]
    path = address(cluster.nodes[0], hook)
    assert webhook["url"] == "https://chat.example/api/v1/hooks.incoming/…/alertmanager"
    webhook["url"] = path + "/alertmanager"
    receiver["slack_configs"] = [{"api_url": path, "send_resolved": True}]
    settings["route"] |= {"group_wait": "0s", "group_interval": "200ms"}
    (tmp_path / "alertmanager.yml").write_text(json.dumps(settings))
    program = shutil.which("prometheus-alertmanager")
    assert program, "scripts/setup --tests installs it"
    [port] = free_ports(1)
    with open(tmp_path / "log", "w") as log:
        process = subprocess.Popen(
            [program, "--config.file=alertmanager.yml", "--storage.path=data", f"--web.listen-address=127.0.0.1:{port}",
             "--cluster.listen-address=", "--web.external-url=https://alerts.example"],
            cwd=tmp_path, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    try:
        http = f"http://127.0.0.1:{port}"
        until(lambda: cleartext.get(http + "/-/ready", timeout=2).status_code == 200, 20, "Alertmanager")
        yield http
    finally:
        process.terminate()
        process.wait(20)


def test_alertmanager_tells_when_an_alert_begins_and_ends(owner, hook, alertmanager):
    now = datetime.now(timezone.utc)
    alert = {"labels": {"alertname": "DiskFull", "instance": "db1:9100", "severity": "page"},
             "annotations": {"summary": "Disk of db1"}, "generatorURL": "https://prometheus.example/g",
             "startsAt": (now - timedelta(minutes=30)).isoformat()}
    link = "https://alerts.example/#/alerts?receiver=chat"
    expected = set()
    for ends, news in (
        ({}, {"🔴 **DiskFull**: [Disk of db1](https://prometheus.example/g)\ninstance: db1:9100 · severity: page",
              f"🔴 **[[FIRING:1] DiskFull (db1:9100 page)]({link})**"}),
        ({"endsAt": now.isoformat()},
         {"🟢 **DiskFull** resolved after 30 min: [Disk of db1](https://prometheus.example/g)",
          f"🟢 **[[RESOLVED] DiskFull (db1:9100 page)]({link})**"}),
    ):
        answer = cleartext.post(alertmanager + "/api/v2/alerts", json=[alert | ends], timeout=10)
        assert answer.status_code == 200, answer.text
        expected |= news
        until(lambda: len(texts(owner, hook)) >= len(expected), 15)
        assert sorted(texts(owner, hook)) == sorted(expected)


def test_apprise_posts_its_json(cluster, owner, hook):
    sender = apprise.Apprise()
    assert sender.add(address(cluster.nodes[0], hook).replace("http://", "json://"))
    assert sender.notify("12 files *skipped* <a>", title="Backup", notify_type=apprise.NotifyType.WARNING)
    assert texts(owner, hook) == ["🟡 **Backup**\n12 files \\*skipped\\* <a>"]


def test_apprise_posts_as_to_mattermost(cluster, owner, hook):
    sender = apprise.Apprise()
    assert sender.add(f"{cluster.nodes[1].http.replace('http://', 'mmost://')}/{hook['token']}")
    assert sender.notify("12 files **skipped**", title="Backup")
    assert texts(owner, hook) == ["Backup\n12 files **skipped**"]

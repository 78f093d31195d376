"""Administrators are notified of lasting faults. With quick notices, an hour takes 30 seconds."""

import json
import time

import pytest
from roostkit import mail
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.operating import ctl
from roostkit.push import Phone, PushService
from roostkit.releases import PREVIOUS, needs_previous
from roostkit.rest import register
from roostkit.rights import ok

QUICK = {"ROOST_QUICK_NOTICES": "1"}


def notices(person):
    return [each for each in ok(person.get("/v1/notifications"))["items"] if each["type"] == "server_fault"]


def let_an_hour_pass():
    """That nothing happens is no condition to wait for."""
    time.sleep(35)


def test_a_lasting_fault_reaches_the_administrator_by_inbox_push_and_mail(smtp):
    with PushService() as service:
        options = ["--webhook-allow", service.allowed, "--push-delay", "1", "--workspace-file-quota", "1M"]
        with mail.workspace(smtp.url, *options, environment=QUICK) as cluster:
            ada, ben = mail.verify(cluster.admin, smtp), register(cluster.nodes[0])
            phone = Phone(service, ada)
            ok(ben.post("/v1/files", {"name": "a.bin", "size": 980_000, "channel_id": ben.channel()["id"]}))
            [notice] = until(lambda: notices(ada), 90, "the notice")
            letter, [push] = smtp.wait(ada.address, number=2), until(phone.payloads, 60, "the push")
            for text in letter.text, json.dumps(push):
                assert "The server needs attention" in text and "/#/admin/overview" in text
                assert "quota" not in text + json.dumps(notice)
            assert notices(ben) == [] and "file_quota_low" in cluster.nodes[0].tail()


@pytest.mark.long
def test_a_lost_node_notifies_once_and_a_rolling_restart_never():
    with Cluster(4, ["--registration", "open", "--shards", "16", "--dead-after", "20"]) as cluster:
        for node in cluster.nodes:
            node.environment = QUICK
        ada = register(cluster.start().nodes[0])
        cluster.wait_replicated(ada.token)

        def restart(nodes):
            for node in nodes:
                node.terminate()
                node.start().wait_ready()
            let_an_hour_pass()

        restart(cluster.nodes)
        assert notices(ada) == []
        cluster.nodes[3].kill()
        let_an_hour_pass()
        until(lambda: notices(ada), 60, "the notice")
        restart(cluster.nodes[:3])
        assert len(notices(ada)) == 1


@pytest.mark.long
@needs_previous
def test_an_upgrade_notifies_nobody_and_the_check_works_on_both_releases():
    with Cluster(3, ["--registration", "open", "--rate-limits", "off", "--shards", "16"]) as cluster:
        for node in cluster.nodes:
            node.program = PREVIOUS
        ada = register(cluster.start().nodes[0])
        cluster.wait_replicated(ada.token)

        def checks(nodes):
            return {ctl(cluster, ada, "status", "--check", node=node).returncode for node in nodes}

        for node in cluster.nodes:
            node.terminate()
            assert checks(cluster.others(node)) == {1}
            node.program, node.environment = None, QUICK
            node.start().wait_ready()
            until(lambda: checks(cluster.nodes) == {0}, 60, "a healthy cluster")
        assert [each["name"] for each in cluster.report(ada.token)["warnings"]] == ["upgrade_waiting"]
        ok(ada.post("/v1/cluster/upgrade/finalize"))
        let_an_hour_pass()
        assert notices(ada) == cluster.report(ada.token)["warnings"] == []

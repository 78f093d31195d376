"""Each cause gives the same name and remedy in every place, and the warning ends with its cause."""

import contextlib
import json
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest
from roostkit import mail, rot
from roostkit.archives import OPTIONS, Archive, roost, take_point
from roostkit.browser import Browser
from roostkit.files import announce, chunks, complete, upload
from roostkit.flood import Flood, keep_to_one_core
from roostkit.load import until
from roostkit.nodes import Cluster, free_ports
from roostkit.rest import register
from roostkit.rights import ok
from roostkit.scanner import Scanner
from roostkit.shards import shard_of
from roostkit.tls import Certificate, redate, start_with_tls
from roostkit.volumes import volume

MIB = 1 << 20


class AnyCertificate(Browser):
    ARGUMENTS = ("ignore-certificate-errors",)


class Site:
    """One node with its administrator, who has the web client open."""

    def __init__(self, stack, folder):
        self.enter, self.folder, self.environment = stack.enter_context, folder, {}
        self.cluster = self.enter(Cluster(1, OPTIONS))
        self.node = self.cluster.nodes[0]

    def start(self, *options):
        self.node.options += options
        self.node.environment["ROOST_QUICK_NOTICES"] = "1"
        self.ada = register(self.node.start().wait_ready(), "ada")
        self.room = self.ada.channel()["id"]
        self.page = self.enter(AnyCertificate("about:blank"))
        self.visit(self.node.http)

    def visit(self, url):
        self.url = url
        self.http = self.enter(httpx.Client(base_url=url, headers=self.ada.http.headers, verify=False, timeout=30))
        self.page.driver.get(url)
        self.page.sign_in("ada")

    def add(self, *options):
        node = self.cluster.add([self.node.peer])
        node.options += options
        return node.start().wait_ready()

    def warning(self, name):
        return next((each for each in ok(self.http.get("/v1/cluster"))["warnings"] if each["name"] == name), None)

    def check(self):
        token = self.folder / "token"
        token.touch(0o600)
        token.write_text(self.ada.token)
        words = ["ctl", "status", "--check", "--server", self.url, "--token-file", token]
        return roost(*words, status=None, environment=self.environment)

    def doctor(self):
        return json.loads(roost("doctor", "--json", *self.node.command()[2:], status=None).stdout)["findings"]

    def metric(self, name):
        lines = self.http.get("/metrics").text.splitlines()
        [line] = [line for line in lines if line.startswith(f'roost_warnings{{name="{name}"')]
        return float(line.split()[-1])


def restart(node, *options):
    node.terminate()
    node.options += options
    node.start().wait_ready()


# Each function brings about the warning of its name, yields the severity, and removes the cause.


def disk_low(site, free=150 * MIB, severity="warning"):
    disk = site.enter(volume(site.node.folder / "volume", 2048))
    (disk.folder / "data").mkdir(0o700)
    site.node.data.symlink_to(disk.folder / "data")
    site.start()
    disk.leave(free)
    url = announce(site.ada, site.room, "a.bin", 10)["upload"]["url"]
    assert httpx.put(url, content=bytes(10), timeout=30).status_code == (507 if severity == "fault" else 200)
    until(lambda: ok(site.ada.get("/v1/notifications?type=server_fault"))["items"], 25, "the notice")
    yield severity
    disk.empty()


def uploads_refused(site):
    return disk_low(site, 95 * MIB, "fault")


def file_quota_low(site):
    site.start("--workspace-file-quota", "1M")
    file = upload(site.ada, site.room, "a.bin", bytes(980_000))
    yield "warning"
    ok(site.ada.delete(f"/v1/files/{file['id']}"))


def certificate_expiring(site, days=10, severity="warning"):
    certificate = Certificate(site.folder)

    def serve(left):
        redate(certificate, left - 90, left)
        site.node.terminate()
        start_with_tls(site.node)

    site.start()
    site.node.options += certificate.options
    site.environment = {"ROOST_CA_FILE": str(certificate.file)}
    serve(days)
    site.visit(f"https://localhost:{site.node.http_port}")
    yield severity
    serve(80)


def certificate_critical(site):
    return certificate_expiring(site, 5, "fault")


def backup_failing(site):
    archive = Archive(site.folder)
    site.start(*archive.serve_options())
    take_point(site.ada)
    with archive.unreachable():
        site.ada.say(site.room, "This is in no point")
        yield "fault"


def damage_lost_log_entries(site):
    site.start()
    # Ada's own shard must go on serving.
    rooms = (site.ada.channel()["id"] for _ in range(20))
    site.room = next(room for room in rooms if shard_of(room) != shard_of(site.ada.id))
    segment = rot.active_segment(site.node)
    start = len(segment.read_bytes().rstrip(b"\0"))
    for _ in range(60):
        site.ada.say(site.room, "x" * 4000)
    site.node.kill()
    rot.flip(segment, (start + len(segment.read_bytes().rstrip(b"\0"))) // 2)
    site.node.start().wait_ready()
    yield "fault"
    roost("node", "force-quorum", "--shards", "all", "--accept-data-loss", "--damaged", "--data", site.node.data)


def nodes_down(site):
    site.start()
    _, third = site.add(), site.add()
    site.cluster.wait_replicated(site.ada.token)
    third.kill()
    yield "fault"
    third.start().wait_ready()


def settings_differ(site):
    site.start()
    second = site.add("--file-size-max", "1M")
    site.cluster.wait_replicated(site.ada.token, voters=2)
    assert f"{second.peer}: 1M" in until(lambda: site.warning("settings_differ"))["summary"]
    yield "warning"
    restart(second, "--file-size-max", "1G")


def chunks_missing(site):
    site.start()
    file = upload(site.ada, site.room, "a.bin", os.urandom(1000))
    for path in chunks(site.node).values():
        path.unlink()
    restart(site.node)
    yield "fault"
    ok(site.ada.delete(f"/v1/files/{file['id']}"))


def scanner_down(site):
    scanner = site.enter(Scanner())
    site.start("--clamd", scanner.address)
    scanner.stop()
    begun = announce(site.ada, site.room, "a.bin", 10)
    httpx.put(begun["upload"]["url"], content=bytes(10), timeout=30).raise_for_status()
    complete(site.ada, begun["file"])
    yield "fault"
    scanner.start()


def crashed(site):
    site.start()
    site.node.process.send_signal(signal.SIGILL)
    site.node.process.wait(30)
    site.node.start().wait_ready()
    yield "warning"
    os.utime(site.node.data / "last-crash", (0, time.time() - 8 * 86_400))
    restart(site.node)


def overloaded(site):
    site.start()
    site.node.terminate()
    keep_to_one_core(site.node)
    for number in range(200):
        site.ada.say(site.room, f"Message {number}")
    flood = Flood(site.node, f"/v1/messages?channel_id={site.room}&limit=200", [site.ada.token])
    with ThreadPoolExecutor() as threads:
        flooding = threads.submit(flood.offer, 5 * flood.capacity(80), 50)
        yield "fault"
        flooding.result()


def mail_failing(site):
    server = mail.Server()
    # No retry follows, so only a probe can end the warning.
    site.start(*mail.mail_options(server.url), "--delivery-retry-seconds", "3600")
    ok(site.ada.put("/v1/admin/settings", {"public_url": site.url}))
    until(lambda: not site.warning("mail_failing"))
    mail.ask_to_verify(site.ada)
    yield "fault"
    site.enter(server)


def upgrade_waiting(site):
    site.start("--feature-versions", "1-6")
    del site.node.options[-2:]
    restart(site.node)
    yield "info"
    ok(site.ada.post("/v1/cluster/upgrade/finalize"))


LONG = [disk_low, uploads_refused, file_quota_low, certificate_expiring, certificate_critical, damage_lost_log_entries]
LONG += [nodes_down, settings_differ, chunks_missing, scanner_down, crashed, mail_failing, upgrade_waiting]
CAUSES = [backup_failing, pytest.param(overloaded, marks=[pytest.mark.long, pytest.mark.serial])]


@pytest.mark.usefixtures("chromium")
@pytest.mark.parametrize("cause", CAUSES + [pytest.param(each, marks=pytest.mark.long) for each in LONG])
def test_every_place_gives_the_same_name_and_remedy(cause, tmp_path):
    with contextlib.ExitStack() as stack:
        site, name = Site(stack, tmp_path), cause.__name__
        steps = stack.enter_context(contextlib.closing(cause(site)))
        severity = next(steps)
        warning = until(lambda: site.warning(name), 120, name)
        remedy, check = warning["remedy"], site.check()
        assert warning["severity"] == severity and check.returncode == (severity == "fault"), check.stderr
        assert any(remedy in line and f"[{severity}: {name}]" in line for line in check.stderr.splitlines())
        [finding] = [each for each in site.doctor() if each["message"].startswith(name)]
        assert remedy in finding["advice"] and (finding["status"] == "failure") == (severity == "fault")
        assert site.metric(name) == 1
        site.page.go("#/admin/overview")
        assert remedy in site.page.find(f".warnings [data-severity={severity}]", name).text
        site.page.click(warning["runbook"], ".warnings a")
        site.page.sees(warning["runbook"], ".manual :focus")

        next(steps, None)
        until(lambda: not site.metric(name) and not site.warning(name), 120, f"the end of {name}")
        until(lambda: site.check().returncode == 0, 60, "a healthy cluster")
        assert not [each for each in site.doctor() if each["message"].startswith(name)]


def test_a_relay_that_refuses_everybody_is_failing(smtp):
    with mail.workspace(smtp.url) as cluster:
        for number in range(5):
            assert cluster.report(cluster.admin.token)["healthy"]
            smtp.refusals[address := f"to-{number}@example.org"] = "554 Relay access denied"
            mail.ask_to_verify(register(cluster.nodes[0]), address)
            mail.settle(*cluster.nodes)
        [warning] = until(lambda: cluster.report(cluster.admin.token)["warnings"])
        assert warning["name"] == "mail_failing" and "554" in warning["summary"]


def test_doctor_tries_the_workspaces_public_url(alone):
    ada = register(alone)
    for url, status in (f"http://127.0.0.1:{free_ports(1)[0]}", "warning"), (alone.http, "ok"):
        ok(ada.put("/v1/admin/settings", {"public_url": url}))
        findings = json.loads(roost("doctor", "--json", *alone.command()[2:], status=None).stdout)["findings"]
        assert [each["status"] for each in findings if each["check"] == "url" and url in each["message"]] == [status]


def test_config_check_warns_of_a_backup_folder_that_does_not_exist(tmp_path):
    archive = Archive(tmp_path)
    check = ["config", "check", "--data", tmp_path / "data", *archive.serve_options()]
    assert "does not exist; create it" in roost(*check).stderr
    assert "mount the share" in roost(*check, "--backup-to", "nas:/export/roost").stderr
    archive.path.mkdir()
    assert roost(*check).stdout == "ok\n"

"""A service that refuses Roost has a warning, which no stranger and no single member can raise."""

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import parse_qs, urlsplit

import httpx
import pytest
from roostkit import mail, oidc, push, rot
from roostkit.archives import OPTIONS, Archive, roost, take_point
from roostkit.browser import AnyCertificate
from roostkit.load import until
from roostkit.manual import runs
from roostkit.nodes import ROOT, Cluster
from roostkit.proxies import Proxy
from roostkit.rest import PASSWORD, register, unique
from roostkit.rights import ok

OWNERS = "A member chooses the address, and its failures go to the owner of the webhook or app, or to nobody."
# Each file of a node that opens connections, with the entries for its failures or the reason why it needs none.
SERVICES = {
    "PeerTransport.swift": ["nodes_down"],
    "PeerTransport+Accepting.swift": ["nodes_down"],
    "ObjectConnection.swift": ["bucket", "backup_failing"],
    "MailOAuth+Posting.swift": ["mail_failing"],
    "SMTPConnection.swift": ["mail_failing"],
    "VirusScanner.swift": ["scanner_down"],
    "ACMEConnection.swift": ["certificate_missing", "certificate_expiring"],
    "ldap.c": ["sign_on_failing", "deprovisioning_stopped"],
    "ProviderClient.swift": ["sign_on_failing"],
    "ProviderConnection.swift": ["push_failing"],
    "Features+Making.swift": ["push_failing"],
    "AppSender.swift": OWNERS,
    "HookDialer.swift": OWNERS,
    "OutgoingProxy+Tunnel.swift": "The entry of the service behind the outgoing proxy has the proxy's refusal.",
    "BoundedHTTPClient.swift": "It only makes the client for other files.",
    "ServiceHTTPClient.swift": "It only makes the client for other files.",
}
DIALS = re.compile(r"(HTTPClient|HookSender|ClientBootstrap|DatagramBootstrap|ldap_initialize)\(|roost_smtp_send\(s")


def names(person):
    return {each["name"] for each in ok(person.get("/v1/cluster"))["warnings"]}


def test_every_service_has_an_entry_or_a_reason():
    files = [*(ROOT / "Sources").rglob("*.swift"), *(ROOT / "Sources").rglob("*.c")]
    of_nodes = [each for each in files if not {"RoostCLI", "roost-load", "Testing"} & set(each.parts)]
    assert {each.name for each in of_nodes if DIALS.search(each.read_text())} == set(SERVICES)
    causes = (ROOT / "Tests/System/roostkit/warning_causes.py").read_text()
    entries = {name for each in SERVICES.values() if isinstance(each, list) for name in each}
    assert [name for name in entries if f"def {name}(" not in causes] == []


def test_a_refused_secret_outlasts_a_probe_and_a_stranger_raises_nothing(tmp_path):
    with oidc.Provider() as provider:
        options = oidc.providers_option(tmp_path, {"acme": provider.settings(claims={"email_verified": "xms_edov"})})
        with Cluster(1, [*OPTIONS, *options]) as cluster:
            node = cluster.start().nodes[0]
            ada = register(node)
            ok(ada.put("/v1/admin/settings", {"public_url": node.http}))
            for forged in ["error=server_error", "code=invented", "code=of-another-client"] * 4:

                def approve(url, forged=forged):
                    query = parse_qs(urlsplit(url).query)
                    return f"{query['redirect_uri'][0]}?{forged}&state={query['state'][0]}"

                oidc.Visitor().come_back(node, "acme", approve)
                assert names(ada) == set()

            secret, provider.client_secret = provider.client_secret, "expired"
            oidc.Visitor().come_back(node, "acme", provider.approving(sub="lea"))
            probes = provider.requests.count("/keys")
            until(lambda: names(ada) and provider.requests.count("/keys") > probes, 60, "a probe")
            assert names(ada) == {"sign_on_failing"}
            assert "client_secret" in ok(ada.get("/ready"))["providers"]["acme"]

            provider.client_secret = secret
            for claims, is_verified in ({"xms_edov": True}, True), ({"xms_edov": False}, False), ({}, False):
                name = unique("lea")
                person = oidc.sign_in(node, "acme", provider.approving(sub=name, email=f"{name}@example.org", **claims))
                assert ok(person.get("/v1/users/me"))["email_verified"] == is_verified
            assert names(ada) == set()


@pytest.mark.long
def test_pushes_fail_for_five_people_on_any_nodes_but_not_for_one():
    with push.PushService() as service, Cluster(3, [*OPTIONS, "--webhook-allow", service.allowed]) as cluster:
        ada = register(cluster.start().nodes[0])
        cluster.wait_replicated(ada.token)

        def push_to(person, number, status):
            phone = push.Phone(service, person)
            phone.respond = lambda: status
            ok(person.on(cluster.nodes[number % 3]).post(f"{push.DEVICES}/{phone.id}/test"))

        for number in range(6):
            push_to(ada, number, 403)
            push_to(register(cluster.nodes[0]), number, 410)
        assert names(ada) == set()
        for number in range(4):
            push_to(register(cluster.nodes[0]), number, 503 if number % 2 else 403)
        assert names(ada) == {"push_failing"}
        push_to(ada, 2, 201)
        assert names(ada) == set()


@pytest.mark.parametrize(
    ("step", "reply"),
    [
        ("DATA", "550 5.4.5 Daily user sending limit exceeded"),
        pytest.param("DATA", "554 5.2.0 SubmissionQuotaExceededException", marks=pytest.mark.long),
        pytest.param("DATA", "554 Transaction failed", marks=pytest.mark.long),
        pytest.param("RCPT", "553 5.7.1 Sender address rejected", marks=pytest.mark.long),
    ],
)
def test_mail_waits_while_the_sender_is_refused(step, reply):
    with mail.Server() as smtp, mail.workspace(smtp.url) as cluster:
        addresses = [f"to-{number}@example.org" for number in range(6)]
        smtp.data_refusal = reply if step == "DATA" else None
        smtp.refusals = dict.fromkeys(addresses if step == "RCPT" else [], reply)
        for address in addresses:
            ok(cluster.admin.post("/v1/admin/invites", {"email": address}))
        until(lambda: names(cluster.admin) == {"mail_failing"} and set(addresses) <= set(smtp.attempts))
        smtp.data_refusal, smtp.refusals = None, {}
        mail.settle(*cluster.nodes)
        assert [len(smtp.to(address)) for address in addresses] == [1] * 6 and names(cluster.admin) == set()


@pytest.mark.long
def test_a_refusal_of_one_mail_after_an_outage_does_not_end_the_refusal_of_the_sender():
    smtp = mail.Server()
    smtp.data_refusal = "550 5.4.5 Daily user sending limit exceeded"
    with mail.workspace(smtp.url) as cluster:

        def condition():
            return ok(cluster.admin.get("/ready"))["mail"]

        ok(cluster.admin.post("/v1/admin/invites", {"email": "to@example.org"}))
        with smtp:
            until(lambda: "550" in condition())
        until(lambda: "550" not in condition())
        smtp.data_refusal = "552 5.2.0 Judged to be spam"
        with smtp:
            until(lambda: "550" in condition())


@pytest.mark.long
def test_retries_of_mails_that_were_refused_among_accepted_ones_raise_nothing():
    with mail.Server() as smtp, mail.workspace(smtp.url) as cluster:
        for number in range(6):
            smtp.refusals[refused := f"nobody-{number}@example.org"] = "550 5.7.1 Not by our policy"
            for address in (refused, f"somebody-{number}@example.org"):
                ok(cluster.admin.post("/v1/admin/invites", {"email": address}))
                until(lambda address=address: address in smtp.attempts)
        until(lambda: smtp.to("somebody-5@example.org"))
        before = len(smtp.attempts)
        until(lambda: set(smtp.attempts[before:-1]) >= set(smtp.refusals), 60, "a retry of each")
        assert names(cluster.admin) == set()


@pytest.mark.long
def test_a_strangers_burst_at_a_slow_provider_raises_nothing(tmp_path):
    with oidc.Provider() as provider:
        exchange = provider._exchange
        provider._exchange = lambda *arguments: time.sleep(1) or exchange(*arguments)
        with Cluster(1, [*OPTIONS, *oidc.providers_option(tmp_path, {"acme": provider.settings()})]) as cluster:
            node, visitor = cluster.start().nodes[0], oidc.Visitor()
            ada = register(node)
            ok(ada.put("/v1/admin/settings", {"public_url": node.http}))
            state = parse_qs(urlsplit(visitor.start(node, "acme")).query)["state"][0]
            query = {"code": "invented", "state": state, "iss": provider.issuer}
            with httpx.Client(cookies=dict(visitor.cookies), timeout=60) as client, ThreadPoolExecutor(80) as pool:
                callback = f"{node.http}/auth/oidc/acme/callback"
                statuses = list(pool.map(lambda _: client.get(callback, params=query).status_code, range(80)))
            assert statuses.count(503) >= 3 and names(ada) == set()


@pytest.mark.long
def test_the_wrong_addresses_of_new_accounts_raise_nothing():
    with mail.Server() as smtp, mail.workspace(smtp.url) as cluster:
        for number in range(6):
            smtp.refusals[address := f"nobody-{number}@example.org"] = "550 No such user"
            mail.ask_to_verify(register(cluster.nodes[0]), address)
            mail.settle(*cluster.nodes)
        assert len(set(smtp.attempts)) == 6 and names(cluster.admin) == set()


@pytest.mark.long
@runs("roost ctl backup end")
def test_a_backup_that_was_ended_stays_quiet_after_a_restart(tmp_path):
    with Cluster(1, [*OPTIONS, *Archive(tmp_path).serve_options()]) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node)
        take_point(ada)
        node.terminate()
        node.options = list(OPTIONS)
        node.start().wait_ready()
        until(lambda: names(ada) == {"backup_stopped"}, 60, "the fault")
        rot.ctl(ada, "backup", "end")
        node.terminate()
        node.start().wait_ready()
        until(lambda: names(ada) == set(), 30, "no warning")


@pytest.mark.long
def test_a_backup_that_was_off_before_the_upgrade_stays_quiet(tmp_path):
    with Cluster(1, [*OPTIONS, *Archive(tmp_path).serve_options(), "--feature-versions", "1-7"]) as cluster:
        node = cluster.start().nodes[0]
        ada = register(node)
        take_point(ada)
        node.terminate()
        node.options = list(OPTIONS)
        node.start().wait_ready()
        until(lambda: ada.post("/v1/cluster/upgrade/finalize").status_code == 204, 30, "finalize")
        assert ok(ada.get("/v1/admin/backup"))["point"]
        until(lambda: names(ada) == set(), 30, "no warning")


def test_only_an_administrators_request_reports_an_untrusted_proxy(alone):
    ada, ben, forwarded = register(alone), register(alone), {"X-Forwarded-For": "192.0.2.7"}
    ok(ben.get("/v1/users/me", headers=forwarded))
    ben.get("/v1/users/me", headers={**forwarded, "Authorization": "Bearer invented"})
    assert names(ada) == set()
    ok(ada.get("/v1/users/me", headers=forwarded))
    [warning] = ok(ada.get("/v1/cluster"))["warnings"]
    assert warning["name"] == "proxy_untrusted" and "127.0.0.1" in warning["summary"]


class DefaultNginx(Proxy):
    """The manual's example without the header that nginx drops by default."""

    def _save(self, name, text):
        return super()._save(name, text.replace("proxy_set_header Upgrade $http_upgrade;", ""))


@pytest.mark.long
@pytest.mark.parametrize(("proxy", "kind"), [(Proxy, "nginx-path"), (Proxy, "traefik"), (DefaultNginx, "nginx")])
def test_doctor_names_a_proxy_that_passes_no_websocket(alone, tmp_path, proxy, kind):
    ada = register(alone)
    with proxy(kind, alone, tmp_path) as running:
        ok(ada.put("/v1/admin/settings", {"public_url": running.url}))
        trust = {"ROOST_CA_FILE": str(running.certificate.file)}
        done = roost("doctor", "--json", *alone.command()[2:], status=None, environment=trust)
        [finding] = [each for each in json.loads(done.stdout)["findings"] if running.url in each["message"]]
    assert ("passes no WebSocket" if proxy is DefaultNginx else "leads to a ready node") in finding["message"]


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
def test_the_page_names_a_proxy_that_passes_no_websocket(alone, tmp_path):
    ada = register(alone)
    with DefaultNginx("nginx", alone, tmp_path) as proxy, AnyCertificate(proxy.url) as page:
        # On a machine that has only loopback, the browser reports that it is offline, and the page says that instead.
        page.execute_script("Object.defineProperty(navigator, 'onLine', {value: true})")
        page.fill("username", ada.name)
        page.fill("password", PASSWORD + "\n")
        page.sees("a proxy or firewall blocks its WebSocket")

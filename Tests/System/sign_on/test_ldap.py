"""Sign-in through LDAP and the sync of leavers, against slapd and Samba."""

import contextlib
import json
import signal
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from roostkit import cleartext, rights
from roostkit.directories import SAMBA, SERVICE_PASSWORD, SLAPD, Samba, Slapd, providers_option
from roostkit.load import until
from roostkit.nodes import Cluster, binary
from roostkit.rest import PASSWORD, check_problem, login, register, unique
from roostkit.rights import ok
from roostkit.rights_table import one_node, violations
from roostkit.speed import also_timed

pytestmark = pytest.mark.skipif(not SLAPD, reason="slapd is missing; run scripts/setup --tests")

ROLES = {"CN=Admins, OU=Groups, DC=example": "admin", "Helpers": "moderator"}


@contextlib.contextmanager
def workspace(directory, providers, size=1):
    """Yields a cluster. Its `boss` is an administrator with a local password."""
    options = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
    options += ["--ca-file", str(directory.certificate.file), *providers_option(directory.folder, providers)]
    with Cluster(size, options) as cluster:
        cluster.boss = register(cluster.start().nodes[0], "boss")
        yield cluster


@pytest.fixture(scope="module")
def slapd(tmp_path_factory):
    with Slapd(tmp_path_factory.mktemp("slapd")) as directory:
        # More people than a search without paging returns.
        directory.apply("\n".join(directory.person_ldif(f"colleague{number}") for number in range(12)))
        yield directory


@pytest.fixture(scope="module")
def boss(slapd):
    with workspace(slapd, {"corp": slapd.provider(starttls=True, roles=ROLES)}) as cluster:
        yield cluster.boss


def attempt(node, name, password=PASSWORD):
    return cleartext.post(node.http + "/auth/login", json={"username": name, "password": password}, timeout=40)


def hire(slapd, node, parent=Slapd.PEOPLE, **attributes):
    name = unique("person")
    dn = slapd.add_person(name, parent, **attributes)
    person = login(node, name)
    person.dn = dn
    return person


def is_signed_in(person):
    return person.get("/v1/users/me").status_code != 401


def role(person):
    return ok(person.get("/v1/users/me"))["role"]


def wait_for_a_sync(slapd, node):
    """Returns after a sync that started later than this call."""
    leaver = hire(slapd, node)
    slapd.delete(leaver.dn)
    until(lambda: not is_signed_in(leaver), 60, "a leaver's deactivation")


def logged(node, text):
    return (node.folder / "log").read_text().count(text)


def wait_for_log(node, text):
    before = logged(node, text)
    until(lambda: logged(node, text) > before, 90, f"the log line {text!r}")


def doctor(folder, providers, *options):
    """The findings about providers, as text."""
    command = [
        binary(),
        "doctor",
        "--data",
        str(folder / "doctor"),
        "--json",
        *providers_option(folder, providers),
        *options,
    ]
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    assert SERVICE_PASSWORD not in done.stdout + done.stderr
    findings = json.loads(done.stdout)["findings"]
    return {name: next(each for each in findings if name in each["message"]) for name in providers}


def test_the_profile_follows_the_directory_and_a_moved_entry_stays_one_account(slapd, boss):
    ada = hire(slapd, boss.node, cn="Adä Lovelace", mail="ada@example.org")
    me = ok(ada.get("/v1/users/me"))
    assert (me["display_name"], me["email"], me["role"]) == ("Adä Lovelace", "ada@example.org", "member")
    assert login(boss.node, ada.name.upper()).id == ada.id

    dn = slapd.move(ada.dn, "uid=countess", slapd.add_unit("nobility", slapd.PEOPLE))
    slapd.modify(dn, "replace", "cn", "Ada King")
    wait_for_a_sync(slapd, boss.node)
    assert is_signed_in(ada)
    me = ok(login(boss.node, "countess").get("/v1/users/me"))
    assert (me["id"], me["username"], me["display_name"]) == (ada.id, ada.name, "Ada King")

    slapd.add_person(ada.name)
    assert login(boss.node, ada.name).id != ada.id


def test_only_the_right_name_and_password_sign_in(slapd, boss):
    dn = slapd.add_person("grace")
    anonymous = ["ldapwhoami", "-x", "-H", f"ldap://127.0.0.1:{slapd.port}", "-D", dn, "-w", ""]
    assert subprocess.run(anonymous, capture_output=True, timeout=30, check=False).returncode == 0
    for password in ("", "\0", PASSWORD + "\0x", "wrong"):
        check_problem(attempt(boss.node, "grace", password), 401, "invalid_credentials")
    for name in ("nobody", "gra*", "grace)(sn=grace", "gr\\61ce", "grace\0", "gra\u00adce"):
        check_problem(attempt(boss.node, name), 401, "invalid_credentials")
    assert login(boss.node, "grace").name == "grace"

    slapd.add_person("grace", slapd.add_unit("namesakes", slapd.PEOPLE))
    check_problem(attempt(boss.node, "grace"), 401, "invalid_credentials")


def test_the_directory_cannot_sign_in_to_a_local_account(slapd, boss):
    slapd.add_person("boss", userPassword="the directory's password")
    check_problem(attempt(boss.node, "boss", "the directory's password"), 401, "invalid_credentials")
    assert login(boss.node, "boss").id == boss.id


def test_roles_follow_groups_and_leavers_are_deactivated(slapd, boss):
    ada, ben = hire(slapd, boss.node), hire(slapd, boss.node)
    slapd.add_group("helpers", ada.dn)
    admins = slapd.add_group("admins", ada.dn)
    assert login(boss.node, ada.name).grant["user"]["role"] == "admin"
    slapd.modify(admins, "delete", "member", ada.dn)
    slapd.disable(ben.dn)
    until(lambda: role(ada) == "moderator" and not is_signed_in(ben), 60, "the sync")
    check_problem(attempt(boss.node, ben.name), 401, "invalid_credentials")
    audit = ok(boss.get("/v1/admin/audit"))["items"]
    assert {("user.deactivate", ben.id), ("user.role", ada.id)} <= {(each["action"], each["target"]) for each in audit}
    assert role(boss) == "admin"


def test_a_directory_that_is_down_blocks_only_its_sign_ins(slapd, boss):
    ada = hire(slapd, boss.node)
    slapd.stop()
    try:
        wait_for_log(boss.node, "The LDAP sync failed")
        assert "roost_ldap_syncs_failing 1" in cleartext.get(boss.node.http + "/metrics").text
        check_problem(attempt(boss.node, ada.name), 503, "provider_unavailable")
        assert is_signed_in(ada)
        assert login(boss.node, "boss").id == boss.id
        assert cleartext.get(boss.node.http + "/ready").status_code == 200
    finally:
        slapd.start()
    assert login(boss.node, ada.name).id == ada.id
    wait_for_a_sync(slapd, boss.node)
    assert is_signed_in(ada)


@pytest.mark.long
@pytest.mark.parametrize("loss", ["deactivated", "reactivated"])
def test_the_table_of_rights_when_the_directory_disables_a_person(slapd, receiver, monkeypatch, loss):
    def is_deactivated(scene):
        return ok(scene.boss.get(f"/v1/users/{scene.person.id}"))["deactivated_at"]

    def disable(scene):
        slapd.disable(scene.person.dn)
        until(lambda: is_deactivated(scene), 10, "the deactivation")

    def disable_and_enable(scene):
        disable(scene)
        slapd.modify(scene.person.dn, "delete", "employeeType", "left")
        until(lambda: not is_deactivated(scene), 10, "the reactivation")

    monkeypatch.setattr(rights, "register", lambda node, _: hire(slapd, node))
    monkeypatch.setitem(rights.LOSSES, "deactivated", ("admin", disable))
    monkeypatch.setitem(rights.LOSSES, "reactivated", ("admin", disable_and_enable))
    with one_node(receiver) as node:
        node.options += providers_option(node.folder.parent, {"corp": slapd.provider()})
        found = violations(register(node.start().wait_ready(), "boss"), receiver, [loss, "nothing"])
    assert not found, "\n".join(found)


@pytest.mark.long
def test_the_sync_does_not_undo_an_administrators_deactivation(slapd, boss):
    ada = hire(slapd, boss.node)
    ok(boss.post(f"/v1/admin/users/{ada.id}/deactivate"))
    wait_for_a_sync(slapd, boss.node)
    check_problem(attempt(boss.node, ada.name), 403, "user_deactivated")


def test_doctor_names_each_mistake(slapd, tmp_path):
    mistakes = {
        "wrong-password": ({"bind_password": "wrong"}, "bind_password"),
        "wrong-base": ({"base_dn": "ou=nowhere,dc=example"}, "base_dn does not exist"),
        "wrong-filter": ({"filter": "(&(uid={username})(cn))"}, "not a valid LDAP filter"),
        "empty-filter": ({"filter": "(sAMAccountName={username})"}, "matches no entry"),
        "wrong-id": ({"claims": {"id": "objectGUID"}}, "claims.id"),
        "untrusted-starttls": ({"starttls": True}, "--ca-file"),
        "untrusted-ldaps": ({"url": f"ldaps://127.0.0.1:{slapd.tls_port}"}, "--ca-file"),
    }
    found = doctor(tmp_path, {name: slapd.provider(**fields) for name, (fields, _) in mistakes.items()})
    for name, (_, cause) in mistakes.items():
        assert (found[name]["status"], cause in found[name]["message"]) == ("failure", True), found[name]

    providers = {
        f"by-{host[:3]}": slapd.provider(url=f"ldaps://{host}:{slapd.tls_port}") for host in ("localhost", "127.0.0.1")
    }
    found = doctor(tmp_path, providers, "--ca-file", str(slapd.certificate.file))
    assert {each["status"] for each in found.values()} == {"ok"}, found


@pytest.mark.long
def test_a_certificate_for_another_host_is_refused(tmp_path):
    directory = Slapd(tmp_path)
    directory.command[-1] += f" ldaps://127.0.0.2:{directory.tls_port}"
    with directory:
        providers = {"other-host": directory.provider(url=f"ldaps://127.0.0.2:{directory.tls_port}")}
        found = doctor(tmp_path, providers, "--ca-file", str(directory.certificate.file))["other-host"]
    assert (found["status"], "TLS handshake" in found["message"]) == ("failure", True)


@pytest.mark.long
@also_timed
def test_a_directory_that_hangs_times_out(slapd, boss, tmp_path, speed):
    ada = hire(slapd, boss.node)
    slapd.process.send_signal(signal.SIGSTOP)
    try:
        with ThreadPoolExecutor(20) as pool, socket.create_server(("127.0.0.1", 0)) as silent:
            started = time.monotonic()
            waiting = [pool.submit(attempt, boss.node, f"colleague{number % 12}") for number in range(20)]
            assert login(boss.node, "boss").id == boss.id
            for each in waiting:
                check_problem(each.result(), 503, "provider_unavailable")
            speed.assert_under(time.monotonic() - started, 25)
            found = doctor(tmp_path, {"silent": slapd.provider(url=f"ldaps://127.0.0.1:{silent.getsockname()[1]}")})
            assert "the TLS handshake timed out" in found["silent"]["message"]
    finally:
        slapd.process.send_signal(signal.SIGCONT)
    wait_for_a_sync(slapd, boss.node)
    assert is_signed_in(ada)


@pytest.mark.long
def test_the_sync_reads_every_page_and_survives_the_loss_of_a_node(tmp_path):
    with Slapd(tmp_path) as slapd, workspace(slapd, {"corp": slapd.provider()}, size=3) as cluster:
        slapd.apply("\n".join(slapd.person_ldif(f"p{number}") for number in range(1200)))
        cluster.wait_replicated(cluster.boss.token)
        node = cluster.nodes[1]
        people = [login(node, f"p{number}") for number in (0, 499, 500, 1000, 1199)]
        wait_for_a_sync(slapd, node)
        cluster.nodes[0].kill()
        slapd.delete(f"uid=p1199,{slapd.PEOPLE}")
        until(lambda: not is_signed_in(people[-1]), 90, "the deactivation")
        assert all(map(is_signed_in, people[:-1]))


@pytest.mark.long
def test_a_cut_or_empty_result_deactivates_nobody(tmp_path):
    with (
        Slapd(tmp_path) as slapd,
        workspace(slapd, {"corp": slapd.provider(bind_dn="cn=limited,dc=example")}) as cluster,
    ):
        node = cluster.nodes[0]
        people = [hire(slapd, node) for _ in range(7)]
        wait_for_log(node, "cut the result")
        assert all(map(is_signed_in, people))

        slapd.move(slapd.PEOPLE, "ou=elsewhere", "dc=example")
        wait_for_log(node, "base_dn does not exist")
        slapd.add_unit("people")
        wait_for_log(node, "7 of 7 active accounts")
        assert all(map(is_signed_in, people))


@pytest.mark.long
def test_a_required_group_that_vanishes_deactivates_nobody(tmp_path):
    with Slapd(tmp_path) as slapd:
        provider = slapd.provider(required_claims={"memberOf": ["chat"]})
        with workspace(slapd, {"corp": provider}) as cluster:
            node, names = cluster.nodes[0], ("ada", "ben", "cem")
            dns = [slapd.add_person(name) for name in names]
            chat = slapd.add_group("chat", *dns)
            ada, ben, cem = (login(node, name) for name in names)
            slapd.delete(chat)
            wait_for_log(node, "3 of 3 active accounts")
            assert all(map(is_signed_in, (ada, ben, cem)))


@pytest.mark.long
def test_a_required_group_and_the_last_administrator(tmp_path):
    with Slapd(tmp_path) as slapd:
        provider = slapd.provider(roles=ROLES, required_claims={"memberOf": ["chat"]})
        with workspace(slapd, {"corp": provider}) as cluster:
            node = cluster.nodes[0]
            # Cem stays, because the sync holds back if nobody is left.
            dns = [slapd.add_person(name) for name in ("ada", "ben", "cem")]
            check_problem(attempt(node, "ada"), 403, "sign_on_refused")
            chat = slapd.add_group("chat", *dns)
            slapd.add_group("admins", dns[0])
            ada, ben = login(node, "ada"), login(node, "ben")
            ok(ada.put(f"/v1/admin/users/{cluster.boss.id}/role", {"role": "member"}))
            slapd.disable(dns[0])
            slapd.modify(chat, "delete", "member", dns[1])
            until(lambda: not is_signed_in(ben), 60, "the deactivation")
            until(lambda: not is_signed_in(ada), 60, "the end of the last administrator's session")


@pytest.mark.long
@pytest.mark.skipif(not SAMBA, reason="Samba is not installed; run scripts/setup --long")
def test_active_directory(tmp_path):
    # A search at the root of the domain also returns referrals.
    with Samba(tmp_path) as samba, workspace(samba, {"ad": samba.provider(roles={"Chat Admins": "admin"})}) as cluster:
        node = cluster.nodes[0]
        dns = {name: samba.add_person(name) for name in ("ada", "ben", "cem")}
        ada, ben, cem = (login(node, name, samba.PASSWORD) for name in dns)
        assert len({ada.id, ben.id, cem.id}) == 3
        for password in ("", "wrong"):
            check_problem(attempt(node, "ada", password), 401, "invalid_credentials")

        samba.apply(f"dn: OU=Staff,{samba.BASE}\nobjectClass: organizationalUnit\n")
        dn = samba.move(dns["ada"], "CN=King\\, Ada", f"OU=Staff,{samba.BASE}")
        samba.modify(dn, "replace", "sAMAccountName", "aking")
        samba.apply(f"dn: CN=Chat Admins,CN=Users,{samba.BASE}\nobjectClass: group\nmember: {dn}\n")
        samba.modify(dns["ben"], "replace", "userAccountControl", "514")
        samba.modify(dns["cem"], "replace", "accountExpires", "130000000000000000")
        until(lambda: role(ada) == "admin" and not is_signed_in(ben) and not is_signed_in(cem), 60, "the sync")
        assert login(node, "aking", samba.PASSWORD).id == ada.id
        check_problem(attempt(node, "ben", samba.PASSWORD), 401, "invalid_credentials")

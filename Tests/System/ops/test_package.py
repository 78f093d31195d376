"""The Debian package, in Debian 12 and 13 under systemd, installed with the commands of docs/admin/install.md."""

import io
import json
import os
import re
import shlex
import socket
import subprocess
import time
import zipfile

import pytest
from PIL import Image
from roostkit import cleartext, mail, media, saml
from roostkit.debian import booted, build_package, require_debian
from roostkit.directories import Slapd, providers_option
from roostkit.manual import runs
from roostkit.nodes import ROOT, binary
from roostkit.push import Providers
from roostkit.rest import PASSWORD, login, register
from roostkit.sandbox import (
    DEBIAN_ROOTS,
    DOMAIN,
    Sandbox,
    Server,
    commands,
    download,
    eventually,
    require,
    require_release_build,
    upload,
)
from roostkit.tls import Certificate

pytestmark = [pytest.mark.long, pytest.mark.release]
INSTALL = commands("install.md", "Install the package")[0]
on_each_release = pytest.mark.parametrize("debian", DEBIAN_ROOTS, indirect=True)


@pytest.fixture(scope="module")
@runs("scripts/package deb dist", spelled="scripts/package deb")
def packages(tmp_path_factory):
    """The package, and a later build of it."""
    require_release_build()
    out = tmp_path_factory.mktemp("packages")
    return [build_package(out), build_package(out, "--build", "2")]


@pytest.fixture
def debian(request, tmp_path, packages):
    release = getattr(request, "param", 12)
    require_debian(release)
    with Sandbox(tmp_path) as sandbox, booted(sandbox, packages[0], release) as system:
        yield system


def test_lintian_finds_no_error_or_warning(packages):
    require("lintian")
    done = subprocess.run(
        ["lintian", "--fail-on", "error,warning", packages[0]], capture_output=True, text=True, timeout=900
    )
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_manual_page_and_the_completions_know_the_options(packages, tmp_path):
    subprocess.run(["dpkg-deb", "-x", packages[0], tmp_path], check=True)
    assert re.fullmatch(r"roost_[\d.]+_\w+\.deb", packages[0].name)
    page = subprocess.run(
        ["man", "-l", tmp_path / "usr/share/man/man1/roost.1.gz"],
        env={**os.environ, "LC_ALL": "C"},
        check=True,
        capture_output=True,
        text=True,
    ).stdout
    usage = subprocess.run([binary(), "serve", "--help"], check=True, capture_output=True, text=True).stdout
    options = set(re.findall(r"^  (--[\w-]+) <", usage, re.M))
    assert "--peer-listen" in options and options <= set(re.findall(r"--[\w-]+", page))
    script = """. usr/share/bash-completion/completions/roost
        COMP_LINE='roost serve --peer-l'; COMP_POINT=${#COMP_LINE}
        COMP_WORDS=($COMP_LINE); COMP_CWORD=2; _roost roost --peer-l serve; echo "${COMPREPLY[@]}" """
    assert (
        subprocess.run(["bash", "-c", script], cwd=tmp_path, capture_output=True, text=True).stdout == "--peer-listen\n"
    )


def encoded_image(format):
    content = io.BytesIO()
    Image.new("RGB", (1200, 900), "teal").save(content, format)
    return content.getvalue()


@on_each_release
def test_the_data_survives_a_reboot_an_upgrade_a_removal_and_a_purge(debian, packages):
    debian.run(INSTALL)
    server = Server().wait_ready()
    assert debian.run("stat -c '%a %U' /etc/roost/{cluster.key,roost.env} /var/lib/roost").splitlines() == [
        "600 roost",
        "600 root",
        "700 roost",
    ]
    assert cleartext.get(server.http + "/metrics").status_code == 404
    assert cleartext.get("http://127.0.0.1:9400/metrics").status_code == 200
    assert "<html" in cleartext.get(server.http).text
    exposure = re.search(r"exposure level for roost.service: ([\d.]+)", debian.run("systemd-analyze security roost"))
    assert float(exposure[1]) <= 2.0

    ada = register(server, "ada")
    channel = ada.channel()["id"]
    ada.say(channel, "hello")
    files = {}
    # Previews come from a child process, which the unit's restrictions must not break.
    for format in ("png", "webp", "avif", "pdf"):
        content = encoded_image(format)
        file = upload(ada, channel, f"plan.{format}", content)
        files[file] = download(ada, file)
        assert ada.get(f"/v1/files/{file}/thumbnail", follow_redirects=True).status_code == 200, format
    assert files[file] == content

    def assert_nothing_lost():
        reader = login(server.wait_ready(), "ada")
        assert [message["text"] for message in reader.history(channel)] == [
            "hello",
            "plan.png",
            "plan.webp",
            "plan.avif",
            "plan.pdf",
        ]
        assert {file: download(reader, file) for file in files} == files

    assert "The options in /etc/roost/roost.env are valid" in debian.run("sudo roost doctor")
    debian.run(commands("configuration.md", "Change a setting")[0])
    too_large = login(server.wait_ready(), "ada").post(
        "/v1/files", {"name": "a", "size": 300 << 20, "channel_id": channel}
    )
    assert too_large.status_code == 413
    pid = debian.service("MainPID")
    debian.run("systemctl reload roost")
    assert_nothing_lost()
    assert debian.service("MainPID") == pid
    debian.run(f"kill -KILL {pid}")
    eventually(lambda: debian.service("MainPID") not in (pid, "0"), "a restart after a crash")
    debian.power_off()
    debian.boot()
    assert_nothing_lost()

    configuration, pid = debian.run("sha256sum /etc/roost/*"), debian.service("MainPID")
    debian.receive(packages[1])
    debian.run(INSTALL)
    assert debian.run("dpkg-query -W roost").strip().endswith("+2")
    assert debian.service("MainPID") not in (pid, "0")
    assert_nothing_lost()

    debian.run("systemctl stop roost; dpkg -i roost_*.deb")
    assert (debian.service("ActiveState"), debian.service("Result")) == ("inactive", "success")

    debian.run("systemctl start roost; sudo apt remove roost", "y\n")
    assert debian.attempt("test -e /usr/bin/roost || systemctl is-active roost").returncode != 0
    debian.run(INSTALL)
    assert_nothing_lost()
    assert debian.run("sha256sum /etc/roost/*") == configuration

    assert "still in /var/lib/roost" in debian.run("touch /etc/roost/backup.key; sudo apt purge roost", "y\n")
    assert debian.run("ls /etc/roost; find /etc/systemd -name 'roost*'") == "backup.key\n"
    debian.run(INSTALL)
    assert_nothing_lost()


@on_each_release
def test_every_optional_library_works_under_systemd(debian, tmp_path):
    debian.run(INSTALL)
    recommended = debian.run("dpkg-query -W -f '${Recommends}' roost")
    assert "0 newly installed" in debian.run(f"apt-get satisfy --simulate '{recommended}'")
    idp = saml.Provider(tmp_path)
    with Slapd(tmp_path) as slapd, mail.Server(tls_context=slapd.certificate.server_context()) as smtp:
        providers = {"ldap": slapd.provider(starttls=True), "saml": idp.settings(metadata="/etc/roost/idp.xml")}
        providers_option(tmp_path, providers)
        debian.sandbox.run(f"install -m 600 providers.json idp.xml {slapd.certificate.file} root/etc/roost")
        settings = f"""ROOST_PROVIDERS=/etc/roost/providers.json
            ROOST_CA_FILE=/etc/roost/{slapd.certificate.file.name}
            ROOST_MAIL_URL=smtp://{mail.USER}@localhost:{smtp.port}
            ROOST_MAIL_FROM=chat@example.org
            ROOST_MAIL_PASSWORD='{mail.SECRET}'
        """
        ada = register(Server().wait_ready(), "ada")
        ada.put("/v1/admin/settings", {"public_url": "https://localhost"}).raise_for_status()
        debian.run("cd /etc/roost; chown roost: providers.json idp.xml *.pem; sed 's/^ *//' >> roost.env", settings)
        debian.run("systemctl restart roost")
        server = Server().wait_ready()

        # libcurl, and libidn2 for the domain.
        assert ada.post("/v1/admin/mail/test", {"to": "ops@höfen.example"}, timeout=30).json()["error"] is None
        assert smtp.attempts == ["ops@xn--hfen-5qa.example"] and smtp.logins
        slapd.add_person("lena", Slapd.PEOPLE)
        assert login(server, "lena").name == "lena"
        assert saml.sign_in(server, "saml", lambda url: idp.respond(url, "sam")).name == "sam"
        findings = json.loads(debian.attempt("roost doctor --json").stdout)["findings"]
        assert {each["status"] for each in findings if each["check"] in ("previews", "zip", "mail")} == {"ok"}, findings

    channel = ada.channel()["id"]
    for form in ("JPEG", "WEBP", "HEIF", "AVIF"):
        content = media.encoded(media.quarters(), form, icc_profile=media.swapped_profile())
        file = upload(ada, channel, f"photo.{form}", content)
        response = ada.get(f"/v1/files/{file}/thumbnail", follow_redirects=True)
        assert response.status_code == 200, form
        assert media.is_close(Image.open(io.BytesIO(response.content)).getpixel((20, 20)), media.QUARTERS[0][::-1], 8)

    ctl = "--server http://127.0.0.1:8080 --user ada --password-file password"
    debian.run(f"umask 077; cat > password; roost ctl export --out roost.zip {ctl}", PASSWORD)
    assert "users.json" in zipfile.ZipFile(debian.root / "srv/roost.zip").namelist()
    debian.run(f"roost ctl import slack roost.zip --dry-run {ctl}")
    assert ada.post("/auth/totp", {"password": PASSWORD}).json()["qr_code"]


@on_each_release
def test_two_commands_give_an_https_address(debian):
    require("pebble")
    sandbox = debian.sandbox
    directory = sandbox.start_pebble()
    debian.run(INSTALL)
    sandbox.run("cp pebble.pem root/etc/roost; echo ROOST_CA_FILE=/etc/roost/pebble.pem >> root/etc/roost/roost.env")
    setup = f"{commands('install.md', 'Set up HTTPS')[0].strip()} {directory}"
    password = 'a "long" pass\\phrase ä$'

    settings = debian.run("cat /etc/roost/roost.env")
    for command, answers, complaint in [
        (setup, f"ada\n{password}\nanother\n", "the passwords differ"),
        (setup, "ada\nshort\nshort\n", "8 to 1024 bytes"),
        (setup, "", "expected a username"),
        ("roost-setup https://chat.example.com a@example.com", "", "is not a domain name"),
    ]:
        done = debian.attempt(command, answers)
        assert done.returncode != 0 and complaint in done.stderr and "curl:" not in done.stderr, done.stderr
    assert debian.run("cat /etc/roost/roost.env") == settings

    started = time.monotonic()
    done = debian.attempt(setup.replace(DOMAIN, "typo.example.com"), f"ada\na\nb\nada\n{password}\n{password}\n")
    assert done.returncode == 1 and "validation of typo.example.com failed" in done.stderr, done.stderr
    assert time.monotonic() - started < 100

    output = debian.run(setup)
    assert f"ready at https://{DOMAIN}" in output and "does not trust" in output
    credentials = shlex.quote(json.dumps({"username": "ada", "password": password}))
    assert json.loads(sandbox.https("/auth/login", f"--json {credentials}"))["user"]["role"] == "admin"
    redirect = cleartext.get("http://127.0.0.1/", headers={"Host": DOMAIN})
    assert redirect.headers["Location"] == f"https://{DOMAIN}/"
    assert sandbox.https("/metrics") is None

    settings = debian.run("stat -c %a /etc/roost/*; sort /etc/roost/roost.env")
    sandbox.run("cp issuer.pem root/usr/local/share/ca-certificates/issuer.crt")
    assert "does not trust" not in debian.run(f"update-ca-certificates; {setup}")
    assert debian.run("stat -c %a /etc/roost/*; sort /etc/roost/roost.env") == settings
    debian.run("umask 077; cat > password; sudo roost login --user ada --password-file password", password)
    assert "127.0.0.1:7400" in debian.run("sudo roost ctl nodes")

    # After the data is lost, a visitor cannot take the public server, and the operator can.
    debian.run("systemctl stop roost; rm -r /var/lib/roost; systemctl start roost")
    options = eventually(lambda: sandbox.https("/auth/options"), "a new certificate")
    assert json.loads(options)["setup_code_required"]
    assert "has had a workspace before" in debian.run(setup, f"ada\n{password}\n{password}\n")
    assert json.loads(sandbox.https("/auth/login", f"--json {credentials}"))["user"]["role"] == "admin"


def test_the_backup_steps_work_under_systemd(debian):
    debian.run(INSTALL)
    server = Server().wait_ready()
    ada = register(server, "ada")
    channel = ada.channel()["id"]
    ada.say(channel, "hello")
    (turn_on,) = commands("backup.md", "Turn on backups")
    for folder, complaint in [
        ("/mnt/bakcup/roost", "does not exist"),
        ("nas:/export/roost", "Mount a share first"),
        ("/home/roost", "cannot use"),
        ("/var/lib", "holds other files"),
    ]:
        assert complaint in debian.attempt(f"roost-setup backup {folder}").stderr
    without_bus = "unshare --mount sh -c 'mount -t tmpfs none /run/dbus; timeout 60 roost-setup backup /mnt/disk'"
    assert "install the package dbus" in debian.attempt(without_bus).stderr
    assert "can be restored" in debian.run("roost-setup backup '/mnt/a 100% disk'")
    key = debian.run("cat /etc/roost/backup.key")
    assert "Store a copy of /etc/roost/backup.key" in debian.run(f"mkdir /mnt/backup; {turn_on}")
    assert debian.run("cat /etc/roost/backup.key") == key
    assert "Copy its key" in debian.attempt(f"mv /etc/roost/backup.key .; {turn_on}").stderr
    assert "can be restored" in debian.run("mv backup.key /etc/roost; " + commands("backup.md", "Check the backup")[1])

    doomed = ada.channel("engineering")["id"]
    ada.say(doomed, "the plan")
    ada.post("/v1/admin/backup/now").raise_for_status()
    ada.delete(f"/v1/admin/channels/{doomed}").raise_for_status()
    (undo,) = commands("restore.md", "Restore a deleted channel")
    status, screen = debian.type(undo, {"for ada: ": PASSWORD, "[y/N] ": "y"})
    assert status == 0 and "Restored 1 message and 0 files into #engineering." in screen, screen

    restore_copy, serve_copy = commands("restore.md", "Rehearse a restore, or make a staging copy")[0].splitlines()
    debian.run(f"{restore_copy}; systemd-run --unit rehearsal {serve_copy}")
    copy = login(Server("http://127.0.0.1:8090").wait_ready(), "ada")
    assert [message["text"] for message in copy.history(channel)] == ["hello"]
    debian.run("systemctl stop rehearsal")

    set_aside, restore, start = commands("restore.md", "Restore the workspace")
    # The data is on a volume of its own, and the first attempt is refused.
    debian.run("systemctl stop roost; mkdir /var/lib/roost/lost+found; mount --bind /var/lib/roost /var/lib/roost")
    debian.run(set_aside)
    refused = debian.attempt(restore.replace("--data", "--cluster 0000 --data"))
    assert refused.returncode == 1 and debian.service("ActiveState") == "inactive"
    debian.run("systemctl start roost")
    eventually(lambda: debian.service("ExecMainStatus") == "2", "the node to refuse the directory")
    debian.run(set_aside)
    assert f"Start it with: {start}" in debian.run(restore)
    debian.run(start)
    assert [message["text"] for message in login(server.wait_ready(), "ada").history(channel)] == ["hello"]
    assert len(debian.run("ls -d /var/lib/roost/before-restore.*/identity").split()) == 1

    # A new machine must not add its empty workspace to the archive.
    debian.run(f"apt purge -y roost; find /var/lib/roost -mindepth 1 -delete; {INSTALL}")
    server.wait_ready()
    debian.run("echo ROOST_LISTEN=8081 >> /etc/roost/roost.env")  # As in a copy of the old settings.
    assert "The node was not restarted" in debian.run(turn_on)
    debian.run("sed -i /=8081/d /etc/roost/roost.env")
    debian.run(f"{set_aside}{restore.strip()} --cluster $(ls -tr /mnt/backup/roost/clusters | sed -n 1p)")

    # A backup disk that is not mounted must not keep chat from starting.
    debian.run("systemctl stop roost; mv /mnt/backup /mnt/gone; systemctl start roost")
    server.wait_ready()


def test_the_steps_for_mail_push_sign_on_and_certificates_work_under_systemd(debian, tmp_path):
    debian.run(INSTALL)
    ada = register(Server().wait_ready(), "ada")
    ada.put("/v1/admin/settings", {"public_url": "https://localhost"}).raise_for_status()
    certificate = Certificate(tmp_path)
    tls = dict(zip(certificate.options[::2], certificate.options[1::2], strict=True))
    with Providers(tmp_path, certificate) as providers:
        push = dict(zip(providers.options[::2], providers.options[1::2], strict=True))
        provider = {"type": "oidc", "issuer": "http://127.0.0.1:9", "client_id": "roost", "client_secret": "secret"}
        (tmp_path / "providers.json").write_text(json.dumps({"company": provider}))
        for name, source in {
            "AuthKey.p8": push["--apns-key-file"],
            "service-account.json": push["--fcm-credentials-file"],
            "providers.json": "providers.json",
            "fullchain.pem": tls["--tls-cert"],
            "privkey.pem": tls["--tls-key"],
        }.items():
            debian.sandbox.run(f"install -m 600 {source} root/srv/{name}")
        urls = f"ROOST_APNS_URL={push['--apns-url']}\nROOST_FCM_URL={push['--fcm-url']}\n"
        for page, heading in {
            "mail.md": "Set up mail",
            "push.md": "Use your own app",
            "sign-on.md": "Add a provider",
            "tls-and-proxies.md": "Use certificate files",
        }.items():
            steps = commands(page, heading)[0].replace("smtp.example.org", "127.0.0.1")
            pid = debian.service("MainPID")
            debian.run(steps.replace("ROOST_APNS_TOPIC", urls + "ROOST_APNS_TOPIC"))
            Server("http://127.0.0.1:9400").wait_ready()
            assert debian.service("MainPID") not in (pid, "0"), page
        ready = json.loads(debian.run("curl -fsS --cacert fullchain.pem https://localhost/ready"))
        assert ready["mail"] == "ok" and "company" in ready["providers"]


def test_config_and_doctor_see_what_the_service_sees(debian):
    debian.run(INSTALL)
    Server().wait_ready()
    assert "data = /var/lib/roost" in debian.run("sudo roost config print")
    assert "use sudo" in debian.run("sudo -u nobody roost config check 2>&1")
    debian.run("roost key new --out /etc/roost/backup.key")
    debian.run("printf 'ROOST_BACKUP_%s\\n' TO=/mnt/b KEY_FILE=/etc/roost/backup.key >> /etc/roost/roost.env")
    done = debian.attempt("sudo roost config check")
    assert done.returncode == 2 and "ROOST_BACKUP_KEY_FILE" in done.stderr, done.stderr
    # Doctor's advice is a command that corrects the fault.
    debian.run(re.search(r"Run: (sudo .+)", debian.attempt("sudo roost doctor").stdout)[1])
    assert "/mnt/b does not exist" in debian.run("sudo roost config check 2>&1")
    assert debian.run("install -d -o roost /mnt/b; sudo roost config check") == "ok\n"


def test_apt_says_when_finalize_is_due(debian, packages):
    debian.run("mkdir /etc/roost; install -m 600 <(echo ROOST_FEATURE_VERSIONS=1-6) /etc/roost/roost.env")
    assert "finalize" not in debian.run(INSTALL)
    register(Server().wait_ready(), "ada")
    debian.run("cp /usr/share/roost/roost.env /etc/roost/roost.env")
    debian.receive(packages[1])
    assert "run: sudo roost ctl upgrade finalize" in debian.run(INSTALL)


def test_apt_says_when_the_upgraded_node_refuses_its_settings(debian, packages):
    debian.run(INSTALL)
    Server().wait_ready()
    debian.run("echo ROOST_LISTEN=nowhere:never >> /etc/roost/roost.env")
    debian.receive(packages[1])
    assert "The node has failed" in debian.run(f"exec 2>&1; {INSTALL}")


def test_apt_says_when_the_upgraded_node_restarts_again_and_again(debian, packages):
    debian.run(INSTALL)
    Server().wait_ready()
    debian.receive(packages[1])
    with socket.create_server(("127.0.0.1", 8081)):
        debian.run("echo ROOST_LISTEN=127.0.0.1:8081 >> /etc/roost/roost.env")
        assert "The node has failed" in debian.run(f"exec 2>&1; {INSTALL}")
        eventually(lambda: debian.service("NRestarts") != "0", "a restart")


@pytest.mark.parametrize("stop", ["stop", "mask --now"])
def test_apt_reports_no_failure_of_a_node_that_was_stopped(debian, packages, stop):
    debian.run(INSTALL)
    Server().wait_ready()
    debian.run(f"systemctl {stop} roost")
    debian.receive(packages[1])
    assert "journalctl" not in debian.run(f"exec 2>&1; {INSTALL}")
    assert debian.service("ActiveState") == "inactive"


def test_a_crash_is_reported_and_the_service_restarts(debian):
    debian.run(INSTALL)
    Server().wait_ready()
    debian.run("systemctl kill --kill-whom=main --signal=SIGILL roost")
    eventually(lambda: "The previous run crashed" in debian.run("journalctl -u roost"), "the restart")
    assert re.search(r": Stack:.* roost\+0x", debian.run("journalctl -u roost"))
    assert "Roost crashed with SIGILL" in debian.attempt("sudo roost doctor").stdout


def test_a_key_and_settings_from_before_the_installation_form_a_cluster(debian):
    sandbox = debian.sandbox
    sandbox.run(
        f"{binary()} key new --out root/srv/cluster.key; echo '127.0.0.1 a\n127.0.0.2 b\n127.0.0.3 c' | "
        "tee -a hosts >> root/etc/hosts"
    )
    # The other nodes share the machine, and so need other ports.
    seeds = "a:7400,b:7401,c:7402"
    (settings,) = commands("cluster.md", "Write the settings yourself")
    install_with_key = f"install -m 600 cluster.key /etc/roost; {INSTALL}"
    debian.run("cp -p cluster.key others.key")
    debian.run(settings.replace("a:7400,b:7400,c:7400", seeds) + install_with_key)
    for number, name in enumerate("bc", 1):
        sandbox.start(
            name,
            f"exec {binary()} serve --data {name} --cluster-key-file root/srv/others.key "
            f"--seeds {seeds} --peer-listen {name}:{7400 + number} --listen {8080 + number}",
        )
    register(Server().wait_ready(), "ada")
    ada = login(Server("http://127.0.0.1:8082").wait_ready(), "ada", PASSWORD)
    eventually(
        lambda: {node["name"] for node in ada.get("/v1/cluster").json()["nodes"]} == set(seeds.split(",")),
        "three members",
    )


def test_the_package_takes_over_from_an_installation_by_hand(debian):
    debian.sandbox.run(
        f"install -D {binary()} root/srv/.build/release/roost; mkdir root/srv/cluster;"
        f"cp -r {ROOT}/cluster/{{debian,roost.service}} root/srv/cluster"
    )
    debian.run(commands("install.md", "Without the package")[1])
    register(Server().wait_ready(), "ada")
    done = debian.attempt(INSTALL)
    assert done.returncode == 0 and "hides the package's unit" in done.stdout + done.stderr
    debian.run(
        "rm /etc/systemd/system/roost.service /usr/local/bin/roost; systemctl reenable roost; systemctl restart roost"
    )
    login(Server().wait_ready(), "ada")
    assert debian.run(f"readlink /proc/{debian.service('MainPID')}/exe") == "/usr/bin/roost\n"

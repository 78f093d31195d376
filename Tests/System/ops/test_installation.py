"""Commands find the node on their machine, and advice fits the way in which it was installed."""

import json
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from roostkit.acme import DOMAIN, Pebble
from roostkit.archives import roost
from roostkit.exports import SlackExport
from roostkit.nodes import Cluster, free_ports
from roostkit.packaged import packaged_node
from roostkit.rest import PASSWORD, register
from roostkit.rights import ok
from roostkit.tls import start_with_tls

AS_ADA = "--user ada --password-file password"
# Root without the right to read every file stands in for a user without sudo.
WITHOUT_SUDO = "setpriv --bounding-set=-dac_override,-dac_read_search"
WAIT_FOR_DEFAULT = (
    "curl -fso /dev/null --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:8080/ready"
)


@pytest.fixture
def node():
    with packaged_node() as node:
        (node.folder / "password").touch(0o600)
        (node.folder / "password").write_text(PASSWORD)
        yield node


def findings(output, check):
    return [each for each in json.loads(output)["findings"] if each["check"] == check]


def restart_with_certificate(node, names, issuer=None):
    """Self-signed, unless `issuer` names a new authority, which is then in ISSUER.pem."""
    request = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
    signing = ["-CA", f"{issuer}.pem", "-CAkey", f"{issuer}.key"] if issuer else []
    steps = [["-subj", f"/CN={issuer}", "-keyout", f"{issuer}.key", "-out", f"{issuer}.pem"]] if issuer else []
    steps += [["-subj", "/CN=node", "-addext", f"subjectAltName={names}", "-keyout", "key", "-out", "chain", *signing]]
    node.terminate()
    for step in steps:
        subprocess.run(request + step, cwd=node.folder, check=True, capture_output=True)
    node.set(TLS_CERT=node.folder / "chain", TLS_KEY=node.folder / "key", LISTEN=f"0.0.0.0:{node.http_port}")
    start_with_tls(node)


def test_commands_find_the_packaged_node_and_its_advice_names_variables(node):
    ada = register(node.start().wait_ready(), "ada")
    assert node.run("roost config check").stdout == "ok\n"
    node.run(f"roost login {AS_ADA}")
    # A fault in another setting must not cost the operator the status.
    node.set(FILE_SIZE_MAX="big")
    assert node.peer in node.run("roost ctl nodes").stdout
    node.set(FILE_SIZE_MAX="1G")

    version = ok(ada.get("/v1/admin/version"))
    assert (version["installation"], version["settings_file"]) == ("package", "/etc/roost/roost.env")
    assert "ROOST_BACKUP_TO and ROOST_BACKUP_KEY_FILE" in ada.post("/v1/admin/backup/now").json()["detail"]
    hook = {"name": "h", "url": f"https://{node.peer}/", "events": ["message.created"]}
    refusal = ada.post("/v1/webhooks/outgoing", {**hook, "channel_ids": [ada.channel("room")["id"]]}).text
    assert f"with ROOST_WEBHOOK_ALLOW={node.peer}." in refusal

    text = node.run("roost doctor").stdout
    assert "Calls have no relay" in text and "set ROOST_TURN_URL," in text and "Set ROOST_BACKUP_TO," in text
    assert " --" not in text and "/etc/roost/roost.env. After a change, run: sudo roost config check &&" in text


@pytest.mark.long
def test_config_check_does_not_say_ok_beside_a_line_without_effect(node):
    with node.settings.open("a") as file:
        file.write("--mail-url smtp://ada:hunter2@localhost\n")
    done = node.run("roost config check")
    assert "Line 4 of /etc/roost/roost.env has no effect: write it as ROOST_MAIL_URL=VALUE" in done.stderr
    assert done.stdout == "The node can start, but correct the warning above.\n" and "hunter2" not in done.stderr
    node.set(MAIL_ULR="x")
    assert "the warnings above" in node.run("roost config check").stdout
    node.settings.chmod(0)
    assert node.run(f"{WITHOUT_SUDO} roost config check").stdout.endswith("roost.env were not checked.\n")


@pytest.mark.long
def test_ctl_follows_the_node_to_https_and_verifies_its_certificate(node, tmp_path):
    register(node.start().wait_ready(), "ada")
    node.run(f"roost login {AS_ADA}")
    with Pebble(tmp_path) as pebble:
        # What roost-setup writes. No name server knows the domain.
        node.terminate()
        node.http_port, node.redirect_port = free_ports(2)
        node.set(LISTEN=f"0.0.0.0:{node.http_port}", HTTP_LISTEN=f"0.0.0.0:{node.redirect_port}", TLS_DOMAIN=DOMAIN)
        node.set(ACME_EMAIL="ada@roost.test", ACME_DIRECTORY=pebble.directory, CA_FILE=pebble.certificate.file)
        pebble.backends = [start_with_tls(node)]
        pebble.wait_served(node)
        (node.folder / "issuer.pem").write_text(pebble.root)

    assert f"node is at https://{DOMAIN}:{node.http_port}; run 'roost login'" in node.run("roost ctl", 1).stderr
    assert "not trusted" in node.run(f"roost ctl {AS_ADA}", 1).stderr
    node.run(f"roost login {AS_ADA} --ca-file issuer.pem")
    node.run("roost ctl export --out export.zip " + AS_ADA + " --ca-file issuer.pem")
    # The socket and uploads take the same way.
    assert "hello" in node.run("printf 'hello\\n/file issuer.pem\\n' | roost chat").stdout
    assert list(node.data.glob("files/**/*"))
    export = SlackExport()
    export.channel("lobby", [export.user("kim")])
    node.run(f"roost ctl import slack {export.write(tmp_path / 'slack.zip')} --dry-run")
    assert "Signed out" in node.run("roost logout").stdout


@pytest.mark.long
def test_ctl_takes_the_name_from_a_certificate_file(node):
    register(node.start().wait_ready(), "ada")
    for names in ("DNS:*.roost.test", "IP:127.0.0.2"):
        restart_with_certificate(node, names)
        assert node.peer in node.run(f"roost ctl nodes {AS_ADA}").stdout
    restart_with_certificate(node, f"DNS:{DOMAIN}", issuer="private")
    assert "not trusted" in node.run(f"roost ctl nodes {AS_ADA}", 1).stderr
    node.set(CA_FILE=node.folder / "private.pem")
    assert node.peer in node.run(f"roost ctl nodes {AS_ADA}").stdout
    node.set(TLS_DOMAIN="other.roost.test")
    assert "for another host name" in node.run(f"roost ctl nodes {AS_ADA}", 1).stderr


@pytest.mark.long
def test_no_password_goes_to_another_program_or_node_unless_it_is_named(node):
    node.start().wait_ready().terminate()
    requests = set()

    class Other(BaseHTTPRequestHandler):
        def log_request(self, *_):
            requests.add(tuple(self.requestline.split()[:2]))

    with ThreadingHTTPServer(("127.0.0.1", node.http_port), Other) as other:
        threading.Thread(target=other.serve_forever, daemon=True).start()
        done = node.run(f"roost ctl {AS_ADA}", 1)
        other.shutdown()
    assert "is not the node of /var/lib/roost" in done.stderr and requests == {("GET", "/ready")}

    with Cluster(1, ["--shards", "16"]) as cluster:
        (stranger,) = cluster.start().nodes
        register(stranger, "ada")
        node.set(LISTEN=stranger.http_port)
        assert "is not the node of /var/lib/roost" in node.run(f"roost ctl {AS_ADA}", 1).stderr
        assert stranger.peer in node.run(f"roost ctl nodes {AS_ADA} --server {stranger.http}").stdout
        assert stranger.peer in node.run(f"ROOST_SERVER={stranger.http} roost ctl nodes {AS_ADA}").stdout

    node.set(LISTEN="192.0.2.1:8080")
    done = node.run(f"roost ctl {AS_ADA}", 1, has_network=False)
    assert "not an address of this machine; pass --server" in done.stderr


@pytest.mark.long
def test_without_sudo_ctl_reaches_the_default_address_or_says_what_to_pass(node):
    node.settings.chmod(0)
    command = f"{WITHOUT_SUDO} roost ctl {AS_ADA}"
    error = node.run(command, 1, has_network=False).stderr
    assert "cannot read /etc/roost/roost.env; run the command with sudo" in error and "pass --server" in error
    # The node starts only after the command has found the address silent.
    script = f"""{command} 2>error & ctl=$!
        for _ in {{1..300}}; do grep -qs 'waiting for a node' error && break; sleep 0.1; done
        roost serve --data other --shards 16 >log 2>&1 &
        trap "kill -9 $!" EXIT
        wait $ctl; cat error
        {WAIT_FOR_DEFAULT}
        {command}"""
    done = node.run(script, 1, has_network=False)
    assert "refused: " in done.stdout and "invalid_credentials" in done.stderr and "sudo" not in done.stderr


@pytest.mark.long
def test_ctl_reaches_a_node_at_the_default_address_whose_settings_were_edited(node):
    script = f"""roost serve --data /var/lib/roost --shards 16 >log 2>&1 &
        trap "kill -9 $!" EXIT
        {WAIT_FOR_DEFAULT}
        roost ctl {AS_ADA}"""
    assert "invalid_credentials" in node.run(script, 1, has_network=False).stderr


@pytest.mark.long
def test_a_session_for_the_local_node_does_not_follow_its_name_through_dns(node):
    register(node.start().wait_ready(), "ada")
    restart_with_certificate(node, "DNS:*.roost.test")
    node.run(f"roost login {AS_ADA}")
    # This directory hides the package's settings.
    assert "whose settings were not found" in node.run("mkdir roost-data && roost ctl", 1, has_network=False).stderr


@pytest.mark.long
def test_doctor_names_settings_as_the_installation_does(tmp_path):
    http, peer = free_ports(2)
    data, file = tmp_path / "data", tmp_path / "roost.json"
    file.write_text(json.dumps({"data": str(data)}))
    pod = {"ROOST_DATA": str(data), "KUBERNETES_SERVICE_HOST": "127.0.0.1"}
    for options, environment, setting, place in [
        (["--data", data], {}, "set --turn-url,", "the options of 'roost serve'"),
        (["--config", file], {}, 'set "turn-url",', f"in {file}. After a change, restart the node."),
        ([], pod, "set ROOST_TURN_URL,", "the pod's variables"),
    ]:
        command = ["doctor", "--listen", http, "--peer-listen", peer, *options]
        (relay,) = findings(roost(*command, "--json", environment=environment).stdout, "turn")
        assert relay["status"] == "warning" and setting in relay["advice"]
        assert place in roost(*command, environment=environment).stdout

"""A packaged node with HTTPS and a backup grows to three machines under systemd, while people write."""

import contextlib
import threading
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest
from chaoskit.network import CLIENTS, Network
from roostkit.debian import booted, build_package, require_debian
from roostkit.rest import PASSWORD
from roostkit.sandbox import DOMAIN, Sandbox, commands, eventually, require, require_release_build

pytestmark = [pytest.mark.long, pytest.mark.release, pytest.mark.timeout(1200)]
WRITE, (INSTALL, JOIN) = commands("cluster.md", "Add a node")[0], commands("cluster.md", "Add a node")[1].splitlines()
STATE = "sha256sum /etc/roost/* /var/lib/roost/identity; systemctl show --property InvocationID roost"


class Chat:
    """A client that goes to the next machine when one does not respond."""

    def __init__(self, addresses):
        self.addresses, self.http, self.sent = addresses, httpx.Client(verify=False, timeout=10), []
        token = self.call("POST", "/auth/login", json={"username": "ada", "password": PASSWORD})["access_token"]
        self.http.headers["Authorization"] = f"Bearer {token}"
        self.room = self.call("POST", "/v1/channels", json={"name": "general", "type": "public"})["id"]

    def call(self, method, path, on="abc", **options):
        def attempt():
            for name in on:
                with contextlib.suppress(httpx.TransportError):
                    response = self.http.request(method, f"https://{self.addresses[name]}{path}", **options)
                    if response.status_code not in (429, 503):
                        return [response.raise_for_status().json()]

        return eventually(attempt, path)[0]

    @contextlib.contextmanager
    def writing(self):
        def write():
            while not stop.wait(0.2):
                text = f"message-{len(self.sent)}"
                self.call("POST", "/v1/messages", json={"channel_id": self.room, "text": text, "client_id": text})
                self.sent.append(text)

        stop = threading.Event()
        with ThreadPoolExecutor() as threads:
            writer = threads.submit(write)
            try:
                yield
            finally:
                stop.set()
            writer.result()

    def history(self, name):
        messages, query = [], {"channel_id": self.room, "limit": 200, "after": 0}
        while page := self.call("GET", "/v1/messages", name, params=query)["items"]:
            messages += sorted(page, key=lambda message: message["seq"])
            query["after"] = messages[-1]["seq"]
        return [message["text"] for message in messages]


@pytest.fixture
def site(tmp_path):
    require_release_build()
    require_debian(12)
    require_debian(13)
    require("pebble")
    package = build_package(tmp_path / "package")
    (tmp_path / "share").mkdir()
    with Sandbox(tmp_path) as sandbox, contextlib.ExitStack() as stack:
        network, machines = Network(sandbox.pid), []
        for number, name in enumerate("abc", 1):
            network.add(name, number)
            # The third machine has a newer Debian, and does not mount the share.
            release, share = (13, None) if name == "c" else (12, tmp_path / "share")
            machines.append(stack.enter_context(booted(sandbox, package, release, name, share)))
            machines[-1].run(INSTALL)
        sandbox.run(f"echo {network.addresses['a']} {DOMAIN} old.{DOMAIN} > hosts")
        directory = sandbox.start_pebble(CLIENTS)
        sandbox.run("cp pebble.pem a/etc/roost")
        settings = "  ROOST_CA_FILE='/etc/roost/pebble.pem'\r\nROOST_FILE_SIZE_MAX=\\\n7M\nROOST_PROXY_PASSWORD='a b$'"
        machines[0].run("cat >> /etc/roost/roost.env", f"ROOST_BACKUP_KEEP=30d\n{settings}")
        answers = f"ada\n{PASSWORD}\n{PASSWORD}\n"
        machines[0].run(f"roost-setup {DOMAIN},old.{DOMAIN} ops@example.org {directory}", answers)
        machines[0].run(*commands("backup.md", "Turn on backups"))
        yield sandbox, network, *machines


def check_refusals(network, machine):
    def refuses(script, complaint):
        done = machine.attempt(script)
        assert done.returncode and complaint in done.stderr, done.stdout + done.stderr
        assert machine.run(STATE) == before

    def changed(script):
        return f"cd $(mktemp -d); tar -xf /srv/roost.join; {script}; tar -czf roost.join *; {JOIN}"

    before = machine.run(STATE)
    refuses("head -c 400 roost.join > cut; roost-setup join cut", "is damaged")
    refuses(f"{JOIN} --zone 'rack 3'", "cannot contain spaces")
    refuses(changed("echo RELEASE=0.3.0 >> facts"), "is from Roost 0.3.0")
    refuses(changed("cp /etc/roost/cluster.key ."), "different cluster key")
    refuses(changed(f"echo SEEDS={network.addresses['a']}:7401 >> facts"), "refuses the connection")
    refuses(changed("echo ROOST_CLAMD=/run/clamav/clamd.ctl >> roost.env"), "scanner")
    refuses("unshare --mount sh -c 'mount -t tmpfs none /run/dbus; roost-setup join roost.join'", "package dbus")
    slow_date = 'date() { if [ $1 = +%s ]; then command date -d "-1 min" +%s; else command date "$@"; fi; }'
    refuses(f"{slow_date}; export -f date; roost-setup join roost.join", "clock differs")
    machine.run(f"""curl -fsS --json '{{"username": "eve", "password": "{PASSWORD}"}}' 127.0.0.1:8080/auth/register""")
    refuses(JOIN, "accounts")
    machine.run("roost-setup set-aside")


def test_one_node_grows_to_three_and_loses_the_first(site):
    sandbox, network, a, b, c = site
    chat = Chat(network.addresses)
    with chat.writing():
        output = a.run(WRITE)
        for words in "port 7400", "less safe than one", "cluster key", "backup.key", "ROOST_PROXY_PASSWORD":
            assert words in output
        assert a.run("stat -c %a roost.join") == "600\n" and "Restarting" not in a.run(WRITE)
        sandbox.run("cp -p a/srv/roost.join b/srv; cp -p a/srv/roost.join c/srv")
        check_refusals(network, c)

        # The command is killed once the node has started, and before its client ports open.
        b.run("""setsid roost-setup join roost.join > log 2>&1 &
            timeout 120 sh -c 'until grep -qs ^Joining log && systemctl -q is-active roost; do sleep 0.05; done'
            systemctl kill --signal STOP roost
            kill -9 -- -$!""")
        assert b.attempt("curl -ks https://127.0.0.1/ready").returncode == 7
        # The node goes on, and writes its identity, between two checks of the repeated command.
        output = b.run("""roost() {
                command roost "$@" || local failed=$?
                [ "$1" != doctor ] || systemctl kill --signal CONT roost
                timeout 30 sh -c "while [ $1 = doctor ] && [ ! -e /var/lib/roost/identity ]; do sleep 0.05; done"
                return "${failed:-0}"
            }
            export -f roost; roost-setup join roost.join""")
        assert "can take over the backup" in output and "survives no failure" in output.splitlines()[-1], output
        output = c.run(f"{JOIN} 2>&1")
        assert "different cluster key" not in output, output
        assert "writes no backups" in output and "survives the loss of any one node" in output.splitlines()[-1], output
        before = b.run(f"sed -i s/PROXY_PASSWORD=.*/PROXY_PASSWORD=new/ /etc/roost/roost.env; {STATE}")
        b.run(JOIN)
        assert b.run(STATE) == before and not b.run("find /run -name 'roost-setup*'")
        assert chat.call("GET", "/v1/cluster")["warnings"] == []
        assert "these settings: ROOST_ZONE\n" in c.run(f"{JOIN} --zone rack-3")
        assert "zone = rack-3" in c.run("roost config print")
        printed = c.run("roost config print")
        assert "file-size-max = 7M" in printed and "backup-keep = 30d" in printed

        eventually(lambda: "," in a.run("cat /var/lib/roost-machine/workspace.peers"), "the list of peers")
        a.run("systemctl kill --signal KILL roost; systemctl stop roost")
        count = len(chat.sent)
        eventually(lambda: len(chat.sent) > count + 10, "writes without the first node")
    for name in "bc":
        assert chat.history(name) == chat.sent
        assert sandbox.https("/ready", f"--connect-to ::{network.addresses[name]}:")
    eventually(lambda: chat.call("GET", "/v1/admin/backup")["state"] == "ok", "the second node's backup")
    assert "would stop chat" in b.attempt("roost-setup join-file new.join --zone one").stderr
    assert "can be restored" in b.run("roost backup verify")

    # The first node has no seeds, and must still not create a second cluster.
    a.run(*commands("../../RUNBOOK.md", "Rebuild a node"))
    assert chat.history("a") == chat.sent

"""`roost ctl status --check` and `roost doctor` report ok only for what they have checked, and name the real cause."""

import contextlib
import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from roostkit import squid
from roostkit.archives import OPTIONS, Archive, BucketArchive, roost, take_point
from roostkit.load import until
from roostkit.nodes import Cluster, free_ports
from roostkit.rest import register
from roostkit.squid import Squid
from roostkit.tls import Certificate

pytestmark = pytest.mark.long


def check(admin):
    token = admin.node.folder / "token"
    token.touch(0o600)
    token.write_text(admin.token)
    return roost("ctl", "status", "--check", "--server", admin.node.http, "--token-file", token, status=None)


def doctor(folder, *options, environment=None):
    """The finding of each check."""
    http, peer = free_ports(2)
    node = ["--data", folder / "data", "--listen", http, "--peer-listen", peer]
    done = roost("doctor", "--json", *node, *options, status=None, environment=environment or {})
    return {each["check"]: each for each in json.loads(done.stdout)["findings"]}


def files_in(store, endpoint=None):
    return ["--files-store", f"s3://{store.BUCKET}/files", "--s3-endpoint", endpoint or store.endpoint]


@contextlib.contextmanager
def responder(respond):
    """Yields the `--proxy` of a server whose status for `CONNECT` is `respond(target)`. None sends nothing."""
    ended = threading.Event()

    class Handler(BaseHTTPRequestHandler):
        def do_CONNECT(self):
            if (status := respond(self.path)) is None:
                ended.wait(60)
                return
            self.send_response(status)
            self.end_headers()

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield ["--proxy", f"http://127.0.0.1:{server.server_port}"]
        finally:
            ended.set()
            server.shutdown()


def test_a_standby_with_another_archive_or_key_fails_the_check(tmp_path):
    archive, other_key = Archive(tmp_path), tmp_path / "other.key"
    roost("key", "new", "--out", other_key)
    with archive.cluster(3) as cluster:
        first, _, standby = cluster.start().nodes
        ada = register(first, "ada")
        take_point(ada)
        same = list(standby.options)

        def restart(options):
            standby.kill()
            standby.options = options
            standby.start().wait_ready(60)

        until(lambda: check(ada).returncode == 0, 120, "a healthy cluster")
        for old, new in (archive.location, tmp_path / "other"), (archive.key, other_key):
            restart([str(new) if str(option) == str(old) else option for option in same])
            until(lambda: "differ in archive or backup key" in check(ada).stderr.rpartition("not healthy")[2], 60)
            done = check(ada)
            assert done.returncode == 1 and f"{standby.peer}: " in done.stderr
            assert other_key.read_text().strip() not in done.stdout + done.stderr
        restart(same)
        until(lambda: check(ada).returncode == 0, 120, "a healthy cluster again")


def test_the_check_follows_the_bucket_of_an_idle_node(tmp_path):
    with BucketArchive(tmp_path) as store, Cluster(1, [*OPTIONS, *files_in(store)]) as cluster:
        cluster.nodes[0].environment.update(store.environment)
        ada = register(cluster.start().nodes[0], "ada")
        until(lambda: check(ada).returncode == 0, 60, "a healthy cluster")
        with store.unreachable():
            until(lambda: check(ada).returncode == 1, 30, "the outage")
            warning, verdict = check(ada).stderr.splitlines()
            assert f"unavailable on {ada.node.peer} (unreachable)" in warning
            assert "not healthy: the bucket of files is unavailable" in verdict
        until(lambda: check(ada).returncode == 0, 30, "the bucket's return")


@pytest.mark.parametrize("status", [200, 404, 501, 503])
def test_a_web_server_is_not_taken_for_a_proxy(tmp_path, status):
    with responder(lambda _: status) as proxy:
        assert doctor(tmp_path, *proxy)["proxy"]["status"] == ("failure" if status == 501 else "warning")


def test_a_proxy_with_a_slow_name_server_is_not_broken(tmp_path):
    with responder(lambda target: None if ".invalid" in target else 200) as proxy:
        assert doctor(tmp_path, *proxy)["proxy"]["status"] == "warning"
        files = files_in(BucketArchive, f"http://127.0.0.1:{free_ports(1)[0]}")
        assert doctor(tmp_path, *proxy, *files, environment=BucketArchive.environment)["proxy"]["status"] == "ok"


def test_the_advice_for_a_refusal_by_the_proxy_is_about_the_proxy(tmp_path):
    with Squid() as proxy:
        files = files_in(BucketArchive, f"http://127.0.0.1:{free_ports(1)[0]}")
        environment = {**squid.ENVIRONMENT, **BucketArchive.environment}
        found = doctor(tmp_path, *proxy.options, *files, environment=environment)["bucket"]
        assert "does not allow this host" in found["message"] and "--no-proxy" in found["advice"]


def test_plain_http_to_a_store_with_tls_is_explained(tmp_path):
    with BucketArchive(tmp_path, certificate=Certificate(tmp_path)) as store:
        found = doctor(tmp_path, *files_in(store, f"http://{store.address}"), environment=store.environment)
        assert "may need https://" in found["bucket"]["message"]

"""`roost ctl scrub --wait` when a shard has no leader at the moment at which the last scrub ends."""

import contextlib
import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from roostkit.archives import roost
from roostkit.nodes import Cluster
from roostkit.rest import register


@contextlib.contextmanager
def hiding_a_leader(person, times):
    """Yields the address of a proxy that removes a leader from the first reports without a pending scrub."""

    class Proxy(BaseHTTPRequestHandler):
        def forward(self):
            nonlocal times
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            response = getattr(person, self.command.lower())(self.path)
            body = response.content
            if self.path == "/v1/cluster" and times:
                report = response.json()
                if not any(shard["scrub_pending"] for shard in report["shards"]):
                    times -= 1
                    report["shards"][-1]["leader"] = None
                    body = json.dumps(report).encode()
            self.send_response(response.status_code)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_GET = do_POST = forward

    with ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@pytest.mark.long
@pytest.mark.parametrize(("times", "status"), [(3, 0), (1000, 1)])
def test_it_waits_for_an_election_but_not_forever(tmp_path, times, status):
    with Cluster(1) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        token = tmp_path / "token"
        token.touch(0o600)
        token.write_text(ada.token)
        with hiding_a_leader(ada, times) as address:
            done = roost("ctl", "scrub", "--wait", "--server", address, "--token-file", token, status=status)
    assert ("it has no leader" in done.stderr) == bool(status)

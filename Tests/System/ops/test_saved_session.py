"""The session that `roost login` saves survives a refresh whose response is lost."""

import json
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from roostkit.nodes import binary


def test_the_next_command_repeats_the_key_of_a_failed_refresh(tmp_path: Path) -> None:
    keys: list[str | None] = []

    class Failing(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            keys.append(self.headers["Idempotency-Key"])
            self.send_error(503)

    file = tmp_path / "session.json"
    with HTTPServer(("127.0.0.1", 0), Failing) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        file.touch(mode=0o600)
        file.write_text(json.dumps({"servers": [f"http://127.0.0.1:{server.server_port}"], "refresh_token": "rt_a"}))
        command = [binary(), "logout", "--session-file", str(file)]
        codes = [subprocess.run(command, capture_output=True, timeout=60, check=False).returncode for _ in range(2)]
        server.shutdown()
    assert 0 not in codes
    assert keys == [json.loads(file.read_text())["refresh_key"]] * 2

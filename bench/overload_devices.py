"""The connected people of overload.py: copies of the web client's state, which devices/main.js runs."""

import contextlib
import http.client
import json
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from company_data import Company

ROOT = Path(__file__).resolve().parent.parent
DENO = ROOT / ".venv/bin/deno"


class Devices:
    """One device for each of the company's first people. They can carry the sample's `Traffic`."""

    def __init__(self, company: Company, count: int, port: int) -> None:
        self.port, self.numbers, self.usernames = port, company.numbers, company.usernames[:count]
        self.call, self.upload = company.call, company.upload
        accounts = [
            {"url": company.api_of(number).node.http, "token": company.token_of(number), "user_id": user_id}
            for number, user_id in enumerate(company.active_ids[:count])
        ]
        self.command("load", accounts)

    def command(self, name: str, *values: object) -> Any:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=600)) as connection:
            try:
                connection.request("POST", "/", json.dumps([name, *values]).encode())
                return json.load(connection.getresponse())
            except (OSError, json.JSONDecodeError) as error:
                raise RuntimeError(f"the devices failed at `{name}`; their own error is above") from error

    def ask(self, username: str, kind: str, **fields: object) -> dict[str, Any]:
        return dict(self.command("ask", self.numbers[username], kind, fields))

    def tell(self, username: str, kind: str, **fields: object) -> None:
        self.command("tell", self.numbers[username], kind, fields)


@contextlib.contextmanager
def devices_of(company: Company, count: int, web: Path) -> Iterator[Devices]:
    """Loads the client in `web` once for each person. None is connected yet."""
    with tempfile.TemporaryDirectory(prefix="roost-devices-") as folder:
        shutil.copytree(web, folder, dirs_exist_ok=True)
        options = ["--no-config", "--no-remote", "--no-npm", "--no-code-cache", "--v8-flags=--max-old-space-size=8192"]
        rights = ["--allow-read", "--allow-write", "--allow-net=127.0.0.1"]
        command = [str(DENO), "run", *options, *rights, str(ROOT / "bench/devices/main.js"), folder]
        settings = {"DENO_DIR": f"{folder}/cache", "DENO_NO_UPDATE_CHECK": "1", "NO_COLOR": "1", "NO_PROXY": "*"}
        # Unlike a browser, Deno warns of a timer that is overdue when it is set.
        settings["NODE_NO_WARNINGS"] = "1"
        with subprocess.Popen(command, stdout=subprocess.PIPE, env=os.environ | settings) as process:
            try:
                if not process.stdout or not (port := process.stdout.readline()):
                    raise SystemExit("the devices did not start; their own error is above")
                yield Devices(company, count, int(port))
            finally:
                process.kill()

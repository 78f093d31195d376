"""Follows the tutorials on fresh Debian systems: runs their commands as they stand, and compares the output."""

import contextlib
import json
import re
import shlex
from dataclasses import dataclass

import pytest
from chaoskit.network import Network
from roostkit.debian import Debian, booted, build_package, require_debian
from roostkit.manual import FENCE
from roostkit.nodes import ROOT
from roostkit.rest import PASSWORD
from roostkit.sandbox import DOMAIN, Sandbox, eventually, require, require_release_build

pytestmark = [pytest.mark.long, pytest.mark.release]
ANSWERS = {"Username: ": "ada", "characters): ": PASSWORD, "password: ": PASSWORD, "for ada: ": PASSWORD}
# Ids, times, sizes and counts differ between runs. A zero does not.
VARYING = re.compile(r"\b(?!0\b(?![.:]))(?:[0-9a-f]{8,}|\d+(?:[-.:T]\d+)*Z?)\b")


@dataclass
class Step:
    instruction: str
    commands: str
    output: str = ""

    def is_shown_in(self, screen: str) -> bool:
        """Whether the screen has each line of the page's output, in any order. An ellipsis stands for any text."""
        lines = [" ".join(line.split()) for line in screen.splitlines()]
        for expected in self.output.splitlines():
            pattern = ".*".join(
                r"[-\w.:]+".join(map(re.escape, VARYING.split(part))) for part in " ".join(expected.split()).split("…")
            )
            if not any(re.fullmatch(pattern, line) for line in lines):
                return False
        return True

    def follow(self, machine: Debian) -> None:
        def succeeds() -> bool:
            status, screen = machine.type(self.commands, ANSWERS)
            print(f"{machine.host or 'server'}$ {self.commands}{screen}")
            return status == 0 and self.is_shown_in(screen)

        # The page says where a step has to wait. The test repeats the step instead.
        if "Wait half a minute" in self.instruction:
            eventually(succeeds, f"the page's output of {self.commands}", 90)
        else:
            assert succeeds(), self.commands


def steps(name: str) -> list[Step]:
    """Each `sh` block of a tutorial, with the text before it and the `text` block after it."""
    text, found, end = (ROOT / "docs/tutorials" / name).read_text(), [], 0
    for fence in FENCE.finditer(text):
        if fence[1] == "sh":
            found.append(Step(text[end : fence.start()], fence[2]))
        else:
            found[-1].output = fence[2]
        end = fence.end()
    return found


@pytest.fixture(scope="module")
def package(tmp_path_factory):
    require_release_build()
    require_debian(12)
    require_debian(13)
    return build_package(tmp_path_factory.mktemp("package"))


def invite_a_colleague(sandbox: Sandbox) -> None:
    """The requests behind the tutorial's steps in the browser."""

    def call(path: str, body: dict, token: str = "", method: str = "POST") -> dict:
        options = f"-X {method} --json {shlex.quote(json.dumps(body))}"
        return json.loads(sandbox.https(path, options + (f" --oauth2-bearer {token}" if token else "")))

    ada = call("/auth/login", {"username": "ada", "password": PASSWORD})["access_token"]
    general = call("/v1/channels", {"name": "general", "type": "public"}, ada)["id"]
    call("/v1/admin/settings", {"name": "Example", "public_url": f"https://{DOMAIN}"}, ada, "PUT")
    call("/v1/messages", {"channel_id": general, "text": "Welcome"}, ada)
    invite = call("/v1/admin/invites", {}, ada)["invite"]
    ben = call("/auth/register", {"username": "ben", "password": PASSWORD, "invite": invite})
    assert ben["user"]["role"] == "member"


def test_from_the_package_to_a_first_invite(package, tmp_path):
    require("pebble")
    install, setup, *others = steps("first-server.md")
    with Sandbox(tmp_path) as sandbox, booted(sandbox, package, 13) as server:
        install.follow(server)
        # Pebble stands in for Let's Encrypt, and the server trusts it as it would trust them.
        directory = sandbox.start_pebble()
        sandbox.run("for name in pebble issuer; do cp $name.pem root/usr/local/share/ca-certificates/$name.crt; done")
        server.run(f"update-ca-certificates; echo ROOST_ACME_DIRECTORY={directory} >> /etc/roost/roost.env")
        server.run(f"echo 127.0.0.1 {DOMAIN} >> /etc/hosts; mkdir /mnt/backup")
        setup.follow(server)
        invite_a_colleague(sandbox)
        for step in others:
            step.follow(server)


def test_three_nodes_with_a_failure_and_a_restore(package, tmp_path):
    with Sandbox(tmp_path) as sandbox, contextlib.ExitStack() as stack:
        network, machines = Network(sandbox.pid), {}
        for number, name in enumerate("abc", 1):
            network.add(name, number)
            machines[name] = stack.enter_context(booted(sandbox, package, host=name))
        for name, machine in machines.items():
            # As on Debian, a machine's own name leads to loopback.
            hosts = {**network.addresses, name: "127.0.1.1", "localhost": "127.0.0.1"}
            (machine.root / "etc/hosts").write_text("".join(f"{address} {host}\n" for host, address in hosts.items()))
            # The systems have no SSH. This scp leaves the file in a folder, and the test delivers it.
            machine.run("install /dev/stdin /usr/local/bin/scp", '#!/bin/sh\ninstall -D -m 600 "$1" "/sent/$2/$1"\n')

        for step in steps("three-nodes.md"):
            where = re.findall(r"On \*\*(.+?)\*\*", step.instruction)[-1]
            for name in "abc" if where == "all three" else where.split(" and "):
                step.follow(machines[name])
                for file in machines[name].root.glob("sent/*/*"):
                    file.rename(machines[file.parent.name.removesuffix(":")].root / "srv" / file.name)

"""A company on three nodes, for company.py: how it is made, kept and started again."""

import contextlib
import http.client
import json
import random
import re
import shutil
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass, field
from http.server import ThreadingHTTPServer
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import urlsplit

from roostkit.nodes import Cluster, Node, free_ports
from roostkit.oidc import Provider, providers_option
from roostkit.rest import register

OPTIONS = ["--registration", "open", "--rate-limits", "off", "--log-level", "info"]
CHANNELS_A_PERSON, READERS, OLD_MESSAGES, NEW_MESSAGES = 8, 80, 200, 10
AUDIENCE = "roost-api"
# A node indexes three seconds after a transaction, and looks once a second.
INDEX_SECONDS = 4
SYLLABLES = [consonant + vowel for consonant in "bdfghklmnprstvz" for vowel in "aeiou"]

# With the default backlog of 5, parallel sign-ins would wait for retransmissions at the provider.
ThreadingHTTPServer.request_queue_size = 128

Item = TypeVar("Item")
Result = TypeVar("Result")


def say(text: str) -> None:
    print(time.strftime("%H:%M:%S"), text, file=sys.stderr, flush=True)


def in_parallel(work: Callable[[Item], Result], items: Iterable[Item], threads: int = 8) -> list[Result]:
    with ThreadPoolExecutor(threads) as pool:
        return list(pool.map(work, items))


def person(number: int) -> dict[str, str]:
    """Names in no order, with first names that many share."""
    chance = random.Random(number)
    first, last = ("".join(chance.choices(SYLLABLES, k=length)) for length in (2, 3))
    return {
        "key": f"company/{number}",
        "username": f"{first}.{last}.{number}",
        "display_name": f"{first} {last}".title(),
        "email": f"{number}@example.org",
    }


class Api:
    """One kept connection to a node for each thread. It costs a fraction of the CPU that httpx does."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.local = threading.local()

    def exchange(self, method: str, path: str, headers: dict[str, str], body: object = None) -> tuple[Any, Any]:
        """The response's headers and JSON. Repeats the request where a client would."""
        payload = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json", **headers}
        problem = ""
        for attempt in range(200):
            if not hasattr(self.local, "connection"):
                self.local.connection = http.client.HTTPConnection("127.0.0.1", self.node.http_port, timeout=60)
            try:
                self.local.connection.request(method, path, payload, headers)
                response = self.local.connection.getresponse()
                content = response.read()
            except (OSError, http.client.HTTPException) as error:
                self.local.connection.close()
                problem = repr(error)
            else:
                if response.status < 400:
                    return response.headers, json.loads(content) if content[:1] == b"{" else content.decode()
                problem = f"{response.status} {content[:300]!r}"
                if response.status not in (429, 503, 504):
                    break
            time.sleep(min(attempt, 3) / 10)
        raise SystemExit(f"{method} {path}: {problem}")

    def call(self, token: str, method: str, path: str, body: object = None) -> Any:
        return self.exchange(method, path, {"Authorization": f"Bearer {token}"}, body)[1]


@dataclass
class Records:
    """What is kept beside the nodes' data. People are numbered, and the first `active` ones have signed in."""

    size: int
    active: int
    ports: list[int]
    general: str = ""
    user_ids: list[str] = field(default_factory=list)
    teams: dict[str, list[int]] = field(default_factory=dict)


class Company:
    """People sign in through an OpenID provider, so that no password is hashed. Person 0 is an administrator."""

    def __init__(self, cluster: Cluster, provider: Provider, records: Records) -> None:
        self.cluster, self.provider, self.records = cluster, provider, records
        self.apis = [Api(node) for node in cluster.nodes]
        self.tokens: dict[int, str] = {}

    def api(self, number: int) -> Api:
        return self.apis[number % len(self.apis)]

    def token(self, number: int) -> str:
        if number not in self.tokens:
            self.tokens[number] = self.provider.access_token(AUDIENCE, sub=str(number), exp=int(time.time()) + 3600)
        return self.tokens[number]

    def call(self, number: int, method: str, path: str, body: object = None) -> Any:
        """A request of one person, to the node that this person uses."""
        return self.api(number).call(self.token(number), method, path, body)

    def sign_in(self, number: int) -> None:
        """A whole flow. It links an imported account, or else creates one."""
        api, fields = self.api(number), person(number)
        headers, _ = api.exchange("GET", "/auth/oidc/company/start", {})
        cookie = {"Cookie": headers["Set-Cookie"].split(";")[0]}
        claims = {"preferred_username": fields["username"], "name": fields["display_name"], "email": fields["email"]}
        approve = self.provider.approving(sub=str(number), email_verified=True, **claims)
        callback = urlsplit(approve(headers["Location"]))
        headers, _ = api.exchange("GET", f"{callback.path}?{callback.query}", cookie)
        cookie = {"Cookie": headers.get("Set-Cookie", cookie["Cookie"]).split(";")[0]}
        api.exchange("POST", "/auth/login", cookie, {"ticket": headers["Location"].partition("#/sign-on/")[2]})

    def cpu(self, nodes: Iterable[Node] | None = None) -> float:
        """Seconds of all nodes. The clock of a process is finer than the ticks in /proc."""
        return sum(time.clock_gettime(~node.pid << 3 | 2) for node in nodes or self.cluster.nodes)

    def written(self) -> int:
        """Bytes that all nodes have sent to the disk. A tmpfs counts none."""
        files = (Path(f"/proc/{node.pid}/io").read_text() for node in self.cluster.nodes)
        return sum(int(text.split("\nwrite_bytes: ")[1].split()[0]) for text in files)

    def metric(self, name: str) -> list[float]:
        pages = (api.call(self.token(0), "GET", "/metrics") for api in self.apis)
        return [sum(map(float, re.findall(rf"^{name}(?:{{.*}})? (\S+)$", page, re.M))) for page in pages]

    def suspicions(self) -> int:
        """How often gossip has reported a node as suspect, by the logs of all nodes."""
        logs = ((node.folder / "log").read_bytes() for node in self.cluster.nodes)
        return sum(log.count(b"reports a node as suspect") for log in logs)

    def settle(self, seconds: int = 120) -> None:
        """Until the nodes together use less than a tenth of a core."""
        for _ in range(2 * seconds):
            before = self.cpu()
            time.sleep(0.5)
            if self.cpu() - before < 0.05:
                return
        say(f"the nodes are still busy after {seconds} s")

    def wait_stored(self) -> None:
        """Until SQLite and the search index have every message. A node puts that off, and looks idle meanwhile."""
        for _ in range(60):
            if not any(self.metric("roost_projection_backlog_rows")):
                time.sleep(INDEX_SECONDS)
                return self.settle(5)
            time.sleep(2)
        raise SystemExit("rows still wait for SQLite after two minutes")

    def spread_leaders(self) -> None:
        for _ in range(90):
            led = self.metric("roost_raft_leaders")
            if max(led) <= 2 * min(led):
                return
            time.sleep(1)
        say(f"the leaders are not spread: {led}")


def fill(company: Company) -> None:
    """Everybody is in #general, whose joins lie between its old and its new messages. Active people are in teams."""
    records = company.records
    founder = register(company.cluster.nodes[0], "founder")
    company.cluster.wait_replicated(founder.token)
    settings = {"public_url": company.cluster.nodes[0].http}
    company.apis[0].call(founder.token, "PUT", "/v1/admin/settings", settings)

    def send(path: str, body: object) -> Any:
        return company.apis[0].call(founder.token, "POST", "/v1/admin/import" + path, body)

    def import_people(first: int) -> list[str]:
        users = [person(number) for number in range(first, min(first + 500, records.size))]
        if first == 0:
            users[0]["role"] = "admin"
        items = send("/users", {"users": users})["items"]
        if refused := [item for item in items if item["status"] not in ("created", "exists")]:
            raise SystemExit(f"not imported: {refused[0]}")
        return [item["id"] for item in items]

    start = int(time.time() - 86_400) * 1000

    def import_channel(name: str, members: list[str], messages: int = 0) -> str:
        channel: str = send("/channels", {"key": name, "type": "public", "name": name, "created_at": start})["id"]
        if messages:
            old = [{"at": start + n, "user_id": members[n % len(members)], "text": f"Old {n}"} for n in range(messages)]
            send(f"/channels/{channel}/messages", {"messages": old})
        for first in range(0, len(members), 1000):
            batch = [{"user_id": user} for user in members[first : first + 1000]]
            send(f"/channels/{channel}/members", {"members": batch})
        send(f"/channels/{channel}/finish", {})
        return channel

    say(f"importing {records.size:,} people")
    everybody = [user for batch in in_parallel(import_people, range(0, records.size, 500), 2) for user in batch]
    records.user_ids = everybody[: records.active]
    say("importing channels")
    records.general = import_channel("general", everybody, OLD_MESSAGES)
    teams = []
    for seed in range(CHANNELS_A_PERSON):
        order = random.Random(seed).sample(range(records.active), records.active)
        teams += [order[first : first + READERS] for first in range(0, records.active, READERS)]

    def import_team(number: int) -> str:
        return import_channel(f"team-{number}", [everybody[member] for member in teams[number]])

    records.teams = dict(zip(in_parallel(import_team, range(len(teams)), 4), teams, strict=True))
    say(f"signing in {records.active:,} people")
    in_parallel(company.sign_in, range(records.active), 16)
    company.call(0, "PUT", "/v1/admin/settings", {"default_channels": [records.general]})
    for number in range(NEW_MESSAGES):
        company.call(number, "POST", "/v1/messages", {"channel_id": records.general, "text": f"New {number}"})
    company.settle()


@contextlib.contextmanager
def running(records: Records, kept: Path | None) -> Iterator[Company]:
    """Starts nodes on a copy of `kept`, or empty ones. The ports are those that the kept data knows."""
    with Provider(port=records.ports[-1]) as provider, Cluster(3) as cluster:
        if kept:
            shutil.copytree(kept, cluster.folder, dirs_exist_ok=True)
        options = OPTIONS + providers_option(cluster.folder, {"company": provider.settings(api_audience=AUDIENCE)})
        for node, http_port, peer_port in zip(cluster.nodes, records.ports[:3], records.ports[3:6], strict=True):
            node.http_port, node.peer_port, node.options = http_port, peer_port, options
            node.seeds = [f"127.0.0.1:{port}" for port in records.ports[3:6]]
        yield Company(cluster.start(600), provider, records)


@contextlib.contextmanager
def company_of(size: int, active: int, folder: Path) -> Iterator[Company]:
    """Makes the company in `folder` unless it is there. Each run changes only a copy."""
    index = folder / "company.json"
    if not index.exists():
        records = Records(size, min(size, active), free_ports(7))
        with running(records, None) as company:
            fill(company)
            for node in company.cluster.nodes:
                node.terminate()
            shutil.copytree(company.cluster.folder, folder, ignore=shutil.ignore_patterns("out.*"))
        index.write_text(json.dumps(asdict(records)))
    say(f"starting the company of {size:,}")
    with running(Records(**json.loads(index.read_text())), folder) as company:
        yield company

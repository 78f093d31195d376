"""Clusters for the checks. One three-node cluster serves all checks that break nothing (one for each worker, where several
run side by side); the others start their own. Marks of checks: pytest.ini."""
import json
import signal
import subprocess
import time

import pytest

# Before the kit is imported, so that its failed assertions show their values.
pytest.register_assert_rewrite("roostkit")

from roostkit.browser import DRIVER
from roostkit.engines import ENGINES
from roostkit.firefox import FIREFOX
from roostkit.load import until
from roostkit.mail import Server
from roostkit.nodes import Cluster
from roostkit.outgoing_hooks import Receiver
from roostkit.rest import Person, login, register, unique
from roostkit.tiers import BASIC_FILES
from roostkit.webkit import WEBKIT

pytest_plugins = ["roostkit.skips"]

SHARED_CLUSTER = pytest.StashKey[Cluster]()


def pytest_configure():
    # A background job ignores SIGINT, and nohup SIGHUP. So would the programs that tests signal, but they inherit no handler.
    for number in signal.SIGINT, signal.SIGHUP:
        if signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, lambda *_: None)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    for item in items:
        if f"{item.path.parent.name}/{item.path.name}" in BASIC_FILES:
            item.add_marker(pytest.mark.basic)
        if item.path.name == "test_chaos.py":
            item.add_marker(pytest.mark.heavy)
        if {*ENGINES, "engine"} & set(item.fixturenames):
            item.add_marker(pytest.mark.browser)
        if item.get_closest_marker("long") or item.get_closest_marker("release"):
            item.add_marker(pytest.mark.timeout(3600))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    """The shared cluster's logs are deleted at the end, so a failure shows their last lines."""
    report = yield
    shared = getattr(item, "funcargs", {}).get("cluster")
    if report.failed and isinstance(shared, Cluster):
        report.sections += [(f"log of {node.name}", node.tail(5)) for node in shared.nodes if node.starts]
    return report


@pytest.fixture(scope="session")
def chromium():
    """Every test that opens a `Browser` uses this fixture, which also gives it the mark `browser`."""
    if not DRIVER:
        pytest.skip("needs Debian's chromium and chromium-driver")


@pytest.fixture(scope="session")
def firefox():
    """As `chromium`, for the tests that open Firefox."""
    if not FIREFOX:
        pytest.skip("needs Debian's firefox-esr")


@pytest.fixture(scope="session")
def webkit():
    """As `chromium`, for the tests that open WebKit. They must be `long`."""
    if not WEBKIT:
        pytest.skip("needs Debian's webkit2gtk-driver and xvfb, which scripts/setup --long installs")


@pytest.fixture(params=[pytest.param(name, marks=[] if name == "chromium" else [pytest.mark.long]) for name in ENGINES])
def engine(request):
    """An empty `Page` of 1280x720. The test runs once in each engine, and is `long` in Firefox and WebKit."""
    request.getfixturevalue(request.param)
    with ENGINES[request.param]() as page:
        page.name = request.param
        page.resize(1280, 720)
        yield page


@pytest.fixture(scope="session")
def cluster(pytestconfig):
    with Cluster(3) as running:
        running.start()
        running.admin = register(running.nodes[0], "admin")
        running.admin_since = time.monotonic()
        running.wait_replicated(running.admin.token)
        pytestconfig.stash[SHARED_CLUSTER] = running
        yield running
        del pytestconfig.stash[SHARED_CLUSTER]
        dead = [n.name for n in running.nodes if not n.is_running()]
        assert not dead, f"died during the checks: {dead}"


@pytest.fixture(autouse=True)
def everyone_alive(request):
    """No check may end a node of the shared cluster."""
    yield
    if "cluster" in request.fixturenames:
        for node in request.getfixturevalue("cluster").nodes:
            assert node.is_running(), f"{node.name} died:\n{node.tail()}"


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    """Access tokens live for fifteen minutes, and all the checks together take longer. This is a hook because a
    module's fixtures need the new token before any fixture of a single test runs."""
    cluster = item.config.stash.get(SHARED_CLUSTER, None)
    if cluster and "cluster" in item.fixturenames and time.monotonic() - cluster.admin_since > 300:
        cluster.admin = login(cluster.nodes[0], cluster.admin.name)
        cluster.admin_since = time.monotonic()


@pytest.fixture
def admin(cluster):
    return cluster.admin


class Neighbours:
    """The people that checks marked `neighbours` have in common.

    A new account takes longer than most checks. Those that look only at what they have made themselves need none.
    """

    # How many checks share an account, so that its lists stay within a page, and for how long its token is good.
    CHECKS, SECONDS = 20, 300

    def __init__(self, cluster):
        self.cluster = cluster
        self.known = {}

    def get(self, name, number, module):
        grant, used, since, home = self.known.get(name, (None, 0, 0, None))
        if home != module or used >= self.CHECKS or time.monotonic() - since > self.SECONDS:
            grant, used, since = register(self.cluster.nodes[number], unique(name)).grant, 0, time.monotonic()
        self.known[name] = grant, used + 1, since, module
        # Each check has connections of its own.
        return Person(self.cluster.nodes[number], dict(grant))


@pytest.fixture(scope="session")
def neighbours(cluster):
    return Neighbours(cluster)


def somebody(name, number):
    """A fixture: someone on that node, new or, where the check bears it, one that others have met."""
    @pytest.fixture(name=name)
    def made(cluster, neighbours, request):
        if request.node.get_closest_marker("neighbours") and not request.node.get_closest_marker("strangers"):
            return neighbours.get(name, number, request.module.__name__)
        return register(cluster.nodes[number], unique(name))
    return made


ada = somebody("ada", 0)
ben = somebody("ben", 1)


@pytest.fixture
def person(cluster):
    """Makes people: `person()`, `person("moderator")`, `person("guest", node)`."""
    def roles(made, node):
        page = cluster.admin.on(node).get("/v1/users", params={"query": made.name, "consistency": "local"}).json()
        return [user["role"] for user in page.get("items", [])]

    def make(role="member", node=None):
        made = register(node or cluster.nodes[0], unique(role))
        if role != "member":
            answer = cluster.admin.put(f"/v1/admin/users/{made.id}/role", {"role": role})
            assert answer.status_code == 200, answer.text
            # A node takes the role from its own copy of the directory, which follows a moment later.
            for each in cluster.nodes:
                until(lambda each=each: roles(made, each) == [role], what=f"the role at {each.name}")
        return made
    return make


@pytest.fixture
def soon():
    """`soon(send)` returns the response of `send(seconds)`, a request for a time that many seconds ahead.

    A stall can make that time pass before the node checks it. The refused request is then sent with a later time.
    """
    def first_accepted(send):
        for seconds in (1, 4, 12):
            response = send(seconds)
            if response.status_code != 422:
                break
        return response
    return first_accepted


@pytest.fixture
def alone():
    """One node, fresh, with the registration open."""
    with Cluster(1) as running:
        running.start()
        yield running.nodes[0]


@pytest.fixture
def room(ada, ben):
    """A channel of Ada's that Ben is in."""
    channel = ada.channel()
    assert ben.post(f"/v1/channels/{channel['id']}/join").status_code == 204
    return channel["id"]


@pytest.fixture(scope="module")
def boss():
    """The administrator of a one-node workspace for this file. A file that needs other options overrides it."""
    with Cluster(1) as cluster:
        yield register(cluster.start().nodes[0], "boss")


@pytest.fixture
def owner(cluster):
    return register(cluster.nodes[0], unique("owner"))


@pytest.fixture
def hook(owner):
    answer = owner.post("/v1/webhooks/incoming", {"channel_id": owner.channel()["id"], "name": "builds"})
    assert answer.status_code == 201, answer.text
    return answer.json()


@pytest.fixture(scope="module")
def receiver():
    """Takes webhooks, answers each in a thread, and serves a page for link previews."""
    with Receiver() as running:

        class WithPage(running.RequestHandlerClass):
            def do_GET(self):
                page = b"<title>Intranet</title>"
                self.send_response(200)
                self.send_header("content-type", "text/html")
                self.send_header("content-length", str(len(page)))
                self.end_headers()
                self.wfile.write(page)

        running.RequestHandlerClass = WithPage
        running.words = json.dumps({"text": "Seen.", "response_type": "comment"}).encode()
        yield running
        running.shutdown()


@pytest.fixture(scope="module")
def secure(tmp_path_factory):
    """One node that serves TLS."""
    folder = tmp_path_factory.mktemp("tls")
    made = subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=localhost", "-keyout",
         str(folder / "key.pem"), "-out", str(folder / "cert.pem")], capture_output=True)
    assert made.returncode == 0, made.stderr
    (folder / "key.pem").chmod(0o600)
    with Cluster(1, ("--registration", "open", "--shards", "16", "--tls-cert", str(folder / "cert.pem"), "--tls-key",
                     str(folder / "key.pem"))) as running:
        node = running.nodes[0].start()
        end = time.monotonic() + 60
        while not node.ready_line():
            assert node.is_running() and time.monotonic() < end, node.tail()
            time.sleep(0.05)
        yield node


@pytest.fixture(scope="module")
def smtp():
    with Server() as server:
        yield server

"""A node with default options sends nothing by itself: no connection, no datagram and no DNS query."""

import io
import json
import os
import shlex

import pytest
from PIL import Image
from roostkit import cleartext, clock
from roostkit.nodes import binary
from roostkit.rest import login, register
from roostkit.sandbox import Sandbox, Server, eventually, require, upload

pytestmark = pytest.mark.long
LINK = "https://preview.example.com/plan"

# Without a route, an attempt would fail before it made a packet. These routes end in the namespace itself, which
# counts and drops every packet that is not part of the test's requests to the node.
WATCH = """
ip route add default dev lo src 127.0.0.1
[ ! -e /proc/net/if_inet6 ] || ip -6 route add default dev lo
nft -f - <<END
table inet watch {
    counter sent {}
    set targets { typeof meta l4proto . th dport; flags dynamic; }
    chain output {
        type filter hook output priority 0;
        ip daddr 127.0.0.1 tcp dport 8080 accept
        ip daddr 127.0.0.1 tcp sport 8080 accept
        add @targets { meta l4proto . th dport }
        counter name sent drop
    }
}
END
"""


def packets(sandbox):
    return json.loads(sandbox.run("nft -j list counter inet watch sent"))["nftables"][-1]["counter"]["packets"]


def targets(sandbox):
    return sandbox.run("nft list set inet watch targets")


def start(sandbox, name, environment):
    variables = shlex.join(f"{name}={value}" for name, value in environment.items())
    process = sandbox.start(name, f"echo $$ > pid; exec env {variables} {os.path.abspath(binary())} serve --data data")
    Server().wait_ready()
    return process


def stop(sandbox, process):
    sandbox.run("kill $(cat pid)")
    assert process.wait(timeout=60) == 0


def use(ada):
    channel = ada.channel()["id"]
    ada.say(channel, f"hello @ada :wave: {LINK}")
    image = io.BytesIO()
    Image.new("RGB", (640, 480), "teal").save(image, "png")
    upload(ada, channel, "plan.png", image.getvalue())
    for path in ("/", "/ready", "/metrics"):
        assert cleartext.get(Server().http + path).status_code < 500
    for path in ("/v1/cluster", "/v1/admin/settings"):
        ada.get(path).raise_for_status()


def test_a_node_with_default_options_sends_nothing_until_a_person_asks_for_a_preview(tmp_path):
    require("nft", "ip")
    with Sandbox(tmp_path) as sandbox:
        sandbox.run(WATCH)
        node = start(sandbox, "first", {})
        use(register(Server(), "ada"))
        stop(sandbox, node)
        assert packets(sandbox) == 0, targets(sandbox)

        # Whatever is due by the date, daily, weekly or monthly, is now overdue.
        node = start(sandbox, "later", clock.ahead(tmp_path, 40 * 24, with_tls=True))
        ada = login(Server(), "ada")
        use(ada)
        assert packets(sandbox) == 0, targets(sandbox)

        # The counter does see a lookup, here for a link's preview, and a connection.
        ada.get("/v1/links/preview", params={"url": LINK})
        eventually(lambda: "udp . 53" in targets(sandbox), "the lookup of the link's host", 60)
        sandbox.attempt("curl --max-time 0.2 http://127.0.0.1:9/")
        assert "tcp . 9" in targets(sandbox) and packets(sandbox) >= 2

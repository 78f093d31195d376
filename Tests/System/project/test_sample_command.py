"""What `python3 -m sample` says about wrong input, an empty cluster and an interrupt."""

import signal
import subprocess
import sys

import pytest
from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import ROOT, Cluster, free_ports

from sample.__main__ import summary

COMMAND = [sys.executable, "-m", "sample"]


def refusal(*words):
    done = subprocess.run([*COMMAND, *words], cwd=ROOT, capture_output=True, text=True, timeout=120)
    assert done.returncode in (1, 2) and "Traceback" not in done.stderr, done.stderr
    return done.stderr


@pytest.mark.parametrize("url", ["http://127.0.0.1:80x", "http://127.0.0.1:99999", "http://[::1", "127.0.0.1:8080"])
def test_a_wrong_url_is_named(url):
    assert f"{url!r} is not a node's URL" in refusal("fill", url)


@pytest.mark.parametrize(("option", "value"), [("--seconds", "-1"), ("--rate", "nan"), ("--connected", "0")])
def test_a_wrong_number_is_named(option, value):
    assert f"{option} must be a number above 0" in refusal("live", "unused", option, value)


def test_a_closed_port_is_not_tried_again():
    url = f"http://127.0.0.1:{free_ports(1)[0]}"
    assert f"cannot connect to {url}" in refusal("fill", url)


def test_one_of_a_kind_is_singular():
    assert summary({"messages": 1, "replies": 1, "edits": 1200}) == "1 message, 1 reply, 1,200 edits"


def test_an_empty_cluster_and_an_interrupted_fill():
    with Cluster(1) as cluster:
        url = cluster.start().nodes[0].http
        assert "the cluster is empty" in refusal("live", url)
        command = [*COMMAND, "fill", url, "--messages", "1000000"]
        with subprocess.Popen(command, cwd=ROOT, stderr=subprocess.PIPE, text=True) as filling:
            try:
                until(lambda: not cleartext.get(f"{url}/auth/options").json()["first_account"], what="an account")
                filling.send_signal(signal.SIGINT)
                _, errors = filling.communicate(timeout=60)
            finally:
                filling.kill()
    assert filling.returncode == -signal.SIGINT
    assert "half filled" in errors and "Traceback" not in errors

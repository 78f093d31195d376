"""Fixtures of the tests of Slack apps."""

import pytest

from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.slack_app import AppServer


@pytest.fixture(scope="module")
def server():
    with AppServer() as running:
        yield running


@pytest.fixture(scope="module")
def boss(server):
    options = ["--registration", "open", "--rate-limits", "off", "--shards", "16", "--webhook-allow", server.allowed]
    with Cluster(1, options) as cluster:
        yield register(cluster.start().nodes[0], "boss")

"""The weak password hash of the tests is used only where it is asked for, and never by the release build."""

import re

import pytest

from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.sandbox import require_release_build


def test_a_password_gets_the_standard_hash_unless_the_weak_one_is_asked_for():
    with Cluster(1) as cluster:
        [node] = cluster.nodes
        node.environment["ROOST_CHEAP_PASSWORDS"] = "0"
        register(node.start().wait_ready(), "ada")
        node.terminate()
        stored = b"".join(file.read_bytes() for file in (node.data / "shards").glob("*.sqlite*"))
        assert set(re.findall(rb"\$scrypt\$(ln=\d+,r=\d+,p=\d+)\$", stored)) == {b"ln=14,r=8,p=5"}


@pytest.mark.long
@pytest.mark.release
def test_the_release_build_refuses_the_weak_hash():
    require_release_build()
    with Cluster(1) as cluster:
        [node] = cluster.nodes
        node.environment["ROOST_CHEAP_PASSWORDS"] = "1"
        assert node.start().process.wait(60) == 2
        assert "unset ROOST_CHEAP_PASSWORDS" in node.tail()

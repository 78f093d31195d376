"""A large workspace of data version 4 reads the same after a rolling upgrade, which migrates its files.

ROOST_UPGRADE_MESSAGES sets the size. A million messages need release builds."""

import hashlib
import json
import os
from urllib.parse import quote

import pytest
from roostkit import rot
from roostkit.lived_in import lived_in
from roostkit.load import Writers, until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.releases import at_data_version
from roostkit.rest import Person, register

from sample.api import SampleError

MESSAGES = int(os.environ.get("ROOST_UPGRADE_MESSAGES", 30_000))
pytestmark = [
    pytest.mark.long,
    pytest.mark.heavy,
]
OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
PATIENCE = 120 + MESSAGES // 1000
MIGRATING = "search indexes migrating"
PEOPLE = ("ada", "ben", "carl", "tom")
QUERIES = (
    "the",
    "deploy",
    "rout*",
    '"pull request"',
    "customer -driver",
    "東京",
    "HAR-1234",
    "zugzwang",
    "the in:#watercooler",
    "from:@tom",
    "from:@ben in:#engineering has:reaction",
    "has:pin",
    "has:file",
    "has:link from:@priya",
)
# Only the fields that the previous release has. A new one may be added.
MESSAGE = ("id", "user_id", "created_at", "edited_at", "deleted_at", "pinned_at", "reactions")
MESSAGE += ("thread_id", "reply_count", "last_reply_at", "participants")


def pages(sample, name, path, most=3):
    items, cursor = [], ""
    for _ in range(most):
        page = sample.call(name, "GET", path + cursor)
        items += page["items"]
        if not page.get("next_cursor"):
            break
        cursor = f"&cursor={quote(page['next_cursor'])}"
    return items


def histories(sample):
    """A digest of each channel's messages, with their reactions and threads."""
    digests = {}
    for channel in sample.plan.all_channels:
        digest = hashlib.sha256()
        for message in sample.messages(channel.name):
            digest.update(
                json.dumps([message.get("text"), *(message[field] for field in MESSAGE)], sort_keys=True).encode()
            )
        digests[channel.name] = digest.hexdigest()
    return digests


def views(sample):
    found = {}
    for name in PEOPLE:
        channels = pages(sample, name, "/v1/users/me/channels?limit=200")
        found[name, "unread"] = {each["id"]: [each["unread"], each["mentions"], each["read_seq"]] for each in channels}
        found[name, "threads"] = [
            [each["root"]["id"], each["unread"], each["read_seq"]]
            for each in pages(sample, name, "/v1/threads?limit=100")
        ]
    return found


def searches(sample):
    def hits(name, query, sort):
        path = f"/v1/search/messages?limit=50&sort={sort}&q={quote(query)}"
        try:
            return [[each["message"]["id"], each["highlight"]] for each in pages(sample, name, path)]
        except SampleError as error:
            # The previous release finds nothing in a channel that the guest cannot see. This one refuses the filter.
            if "that you can see" not in str(error):
                raise
            return []

    return {
        (name, query, sort): hits(name, query, sort)
        for name in ("ada", "tom")
        for query in QUERIES
        for sort in ("newest", "relevance")
    }


def is_migrating(node):
    """Whether a rebuild of the search index has made a step, and has not ended."""
    first = metric(node, "roost_search_migration_rows")
    return any(0 < metric(node, "roost_search_migration_rows") < first for _ in range(20))


def has_migrated(node):
    return not metric(node, "roost_shards_without_checksums") and not metric(node, "roost_search_migration_rows")


def test_history_and_search_stay_the_same_when_a_node_is_killed_during_the_migration():
    with Cluster(3, OPTIONS) as cluster:
        for node in cluster.nodes:
            node.program = at_data_version(4)
        sample = lived_in(cluster.start(), people=200, channels=100, messages=MESSAGES, days=365)
        sample.api.patience = PATIENCE

        def ada():
            user = {"id": sample.user_ids["ada"], "username": "ada"}
            return Person(cluster.nodes[0], {"user": user, "access_token": sample.token("ada")})

        cluster.wait_replicated(ada().token, seconds=PATIENCE)
        before = histories(sample), views(sample), searches(sample)
        assert len(before[2]["ada", "the", "newest"]) == 150
        assert before[1]["ada", "threads"]

        for node in cluster.nodes:
            node.terminate(PATIENCE)
            node.program = None
            node.start().wait_ready(PATIENCE)
            cluster.wait_replicated(ada().token, seconds=PATIENCE)
        assert (views(sample), searches(sample)) == before[1:]

        victim = cluster.nodes[2]
        with Writers(register(cluster.nodes[0]), lambda: cluster.nodes[:2], count=2, pause=0.1) as writers:
            until(lambda: ada().post("/v1/cluster/upgrade/finalize").status_code == 204, what="finalizing")
            until(lambda: MIGRATING in rot.ctl(ada(), "status", status=None).stdout, PATIENCE, "the line in the status")
            until(lambda: is_migrating(victim), PATIENCE, "the middle of the migration")
            victim.kill()
            assert searches(sample) == before[2]
            victim.start().wait_ready(PATIENCE)
            until(lambda: all(map(has_migrated, cluster.nodes)), PATIENCE, "the end of the migration")
        assert MIGRATING not in rot.ctl(ada(), "status", status=None).stdout
        assert writers.count > 0
        writers.judge(ada())

        assert (histories(sample), views(sample), searches(sample)) == before
        # The killed node's index must answer too, and it does so for the shards that it leads.
        cluster.wait_leaders_settled(ada().token)
        assert searches(sample) == before[2]
        scrub = json.loads(rot.ctl(ada(), "scrub", "--wait", "--json").stdout)
        assert scrub["ok"] > 0 and scrub["repaired"] == scrub["conflict"] == scrub["pending"] == 0, scrub

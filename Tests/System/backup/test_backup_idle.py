"""An idle cluster writes one point a day."""

import time

import pytest
from roostkit.archives import Archive, seconds
from roostkit.clock import ahead
from roostkit.load import until
from roostkit.metrics import metric


@pytest.mark.long
def test_a_day_without_writes_ends_with_one_point(tmp_path):
    archive, tomorrow = Archive(tmp_path), tmp_path / "tomorrow"
    with archive.cluster(1) as cluster:
        node = cluster.nodes[0]
        node.environment |= ahead(tmp_path, 24.1, switch=tomorrow)
        cluster.start()

        def settled_count():
            count = metric(node, "roost_backup_points_total")
            time.sleep(4)
            return count == metric(node, "roost_backup_points_total") and count

        count = until(settled_count, 90, "an idle cluster")
        tomorrow.touch()
        until(lambda: settled_count() > count, 60, "the daily point, and no more")
        assert seconds(archive.clusters()[0]["ranges"][-1]["to"]) > time.time() + 86_000

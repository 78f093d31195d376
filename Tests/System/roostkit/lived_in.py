"""The sample workspace (sample/README.md) on a test's cluster."""

import sys

from roostkit.nodes import ROOT

sys.path.append(str(ROOT))

from sample import Plan, fill  # noqa: E402


def lived_in(cluster, **sizes):
    """Fills a started, empty cluster. `sizes` go to Plan. `rest.login` works for ada, ben, carl and priya."""
    return fill([node.http for node in cluster.nodes], Plan(**sizes), passwords=4)

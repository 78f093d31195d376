"""The sample workspace (sample/README.md) on a test's cluster.

`workspace.call("ben", "GET", path)` makes a request as any person. `user_ids` and `channel_ids` map names to ids.
Requests move to the next node when one fails, and are repeated for `workspace.api.patience` seconds (120). To bound
its memory, `traffic.check()` covers only the first 200,000 messages.
"""

import sys

from roostkit.nodes import ROOT

sys.path.append(str(ROOT))

from sample import Plan, fill  # noqa: E402


def lived_in(cluster, **sizes):
    """Fills a started, empty cluster. `sizes` go to Plan. `rest.login` works for ada, ben, carl and priya."""
    return fill([node.http for node in cluster.nodes], Plan(**sizes), passwords=4)

"""Live traffic from connected people. Unlike filling a cluster, it needs `websockets`."""

import contextlib
from collections.abc import Iterator

from sample.clients import WebClients
from sample.traffic import Traffic
from sample.workspace import Workspace


@contextlib.contextmanager
def live(workspace: Workspace, rate: float = 20, people: int = 6) -> Iterator[Traffic]:
    """While the context is open, that many people are connected and send `rate` messages a second."""
    channels = workspace.plan.all_channels
    with WebClients(workspace, people) as clients, Traffic(workspace, clients, rate, channels) as traffic:
        yield traffic

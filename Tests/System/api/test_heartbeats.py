"""The server's pings, with the real period of 30 seconds."""
import time

import pytest
from roostkit.raw_socket import PING, RawSocket
from roostkit.rest import register

PONG = 0xA


@pytest.mark.long
def test_every_socket_is_pinged_once_a_period_and_kept_by_its_pongs(alone):
    # Consecutive sockets, because the time of a ping must not depend on a socket's number.
    tokens = [register(alone).token for _ in range(4)]
    sockets = [RawSocket(alone, token) for token in tokens for _ in range(15)]
    for _ in range(3):
        deadline = time.monotonic() + 45
        for socket in sockets:
            socket.socket.settimeout(max(deadline - time.monotonic(), 0.1))
            assert socket.message() == (PING, b"")
            socket.send(PONG)

"""Deliveries to outgoing webhooks at a steady rate, beside another load: `compare.py --hooks`."""
import select
import subprocess
import threading
import time
from datetime import datetime

from peerlib import need_tool
from rawsocket import dial, frame

CHANNELS, HOOKS = 20, 100
SECONDS_MAX = 300


class Receiver(subprocess.Popen):
    """A process of `hooksink.c`. As a context manager it ends the process."""

    def __init__(self):
        super().__init__([need_tool("hooksink")], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.address = f"127.0.0.1:{int(self.stdout.readline())}"

    def finish(self):
        """Of each post, when it arrived and when its event happened."""
        lines = map(str.split, self.communicate(timeout=30)[0].splitlines())
        return [(float(arrival), datetime.fromisoformat(event).timestamp()) for arrival, event in lines]


class Messages:
    """As a context manager it writes the messages that would cause `rate` deliveries a second."""

    def __init__(self, person, rate):
        self.person = person
        self.pause = HOOKS / CHANNELS / rate
        self.channels = [person.channel()["id"] for _ in range(CHANNELS)]
        self.thread = threading.Thread(target=self.write, daemon=True)
        self.ended = None

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.ended = time.time()
        self.thread.join()

    def write(self):
        frames = [frame({"type": "send", "channel_id": channel, "text": "x" * 256}) for channel in self.channels]
        with dial(self.person.node.http_port, self.person.token) as connection:
            began = time.monotonic()
            for number in range(int(SECONDS_MAX / self.pause)):
                time.sleep(max(0, began + number * self.pause - time.monotonic()))
                if self.ended:
                    return
                connection.sendall(frames[number % CHANNELS])
                if number % CHANNELS == 0 and select.select([connection], [], [], 0)[0]:
                    connection.recv(1 << 17)

    def figures(self, seconds):
        return {}


class Deliveries(Messages):
    """The same messages, with five webhooks on each of their channels."""

    def __init__(self, person, rate, receiver):
        super().__init__(person, rate)
        self.receiver = receiver
        for number in range(HOOKS):
            person.post("/v1/webhooks/outgoing", {
                "url": f"http://{receiver.address}/hook-{number}", "channel_ids": [self.channels[number % CHANNELS]]}).raise_for_status()

    def figures(self, seconds):
        """Of the last seconds, in which the other load was measured."""
        # What is still on its way would be tried again for minutes, and count as deferred work.
        time.sleep(1)
        delays = sorted(1000 * (arrival - event) for arrival, event in self.receiver.finish()
                        if self.ended - seconds < arrival <= self.ended)
        if not delays:
            raise SystemExit("no webhook was delivered")
        return {"deliveries_per_s": len(delays) / seconds,
                "delay_ms": {"p50": delays[len(delays) // 2], "p99": delays[len(delays) * 99 // 100]}}

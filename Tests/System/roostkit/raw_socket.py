"""A WebSocket client that writes its frames byte by byte."""

import base64
import json
import os
import socket
import struct

TEXT, BINARY, CLOSE, PING = 0x1, 0x2, 0x8, 0x9


class RawSocket:
    """A WebSocket without a library: what is sent is what was asked for."""

    def __init__(self, node, token=None, headers=b""):
        self.socket = socket.create_connection(("127.0.0.1", node.http_port), 10)
        key = base64.b64encode(os.urandom(16))
        self.socket.sendall(b"GET /ws HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                            b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s\r\n%s\r\n"
                            % (node.http_port, key, headers))
        self.buffer = b""
        head = self.until(b"\r\n\r\n")
        assert head.startswith(b"HTTP/1.1 101"), head
        self.head = head
        if token:
            self.send(TEXT, json.dumps({"type": "auth", "token": token}).encode())
            assert json.loads(self.message()[1])["type"] == "ready"

    def until(self, mark):
        while mark not in self.buffer:
            chunk = self.socket.recv(65536)
            assert chunk, "closed during the upgrade"
            self.buffer += chunk
        head, _, self.buffer = self.buffer.partition(mark)
        return head

    def send(self, opcode, payload=b"", fin=True, masked=True, rsv=0, length=None):
        first = (0x80 if fin else 0) | rsv << 4 | opcode
        size = len(payload) if length is None else length
        if size < 126:
            head = struct.pack(">BB", first, (0x80 if masked else 0) | size)
        elif size < 65536:
            head = struct.pack(">BBH", first, (0x80 if masked else 0) | 126, size)
        else:
            head = struct.pack(">BBQ", first, (0x80 if masked else 0) | 127, size)
        if masked:
            mask = os.urandom(4)
            payload = bytes(b ^ mask[i % 4] for i, b in enumerate(payload))
            head += mask
        self.socket.sendall(head + payload)

    def need(self, count):
        while len(self.buffer) < count:
            chunk = self.socket.recv(65536)
            if not chunk:
                raise EOFError
            self.buffer += chunk
        taken, self.buffer = self.buffer[:count], self.buffer[count:]
        return taken

    def message(self):
        first, size = self.need(2)
        if size == 126:
            size, = struct.unpack(">H", self.need(2))
        elif size == 127:
            size, = struct.unpack(">Q", self.need(8))
        return first & 0xF, self.need(size)

    def close_code(self, seconds=8):
        """The code of the server's close frame; None where the connection ends without one."""
        self.socket.settimeout(seconds)
        try:
            while True:
                opcode, payload = self.message()
                if opcode == CLOSE:
                    return struct.unpack(">H", payload[:2])[0] if len(payload) >= 2 else 1005
        except (EOFError, ConnectionResetError, BrokenPipeError):
            return None

    def ended(self, seconds=8):
        """Whether the server closes the TCP connection in time."""
        self.socket.settimeout(seconds)
        try:
            while self.socket.recv(65536):
                pass
            return True
        except ConnectionResetError:
            return True
        except TimeoutError:
            return False

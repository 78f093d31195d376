"""A TCP proxy for a browser and one node, which can answer a request itself or lose the node's response."""
import contextlib
import socket
import socketserver
import threading

from roostkit.nodes import free_ports

LOSE_RESPONSE = object()


def response(status, body="", **headers):
    lines = [f"HTTP/1.1 {status} X", f"Content-Length: {len(body)}", "Connection: close"]
    lines += [f"{name.replace('_', '-')}: {value}" for name, value in headers.items()]
    return ("\r\n".join(lines) + "\r\n\r\n" + body).encode()


class FaultyProxy(socketserver.ThreadingTCPServer):
    """`rule` gets the head of each request, and returns a `response`, `LOSE_RESPONSE`, or None to forward it."""

    daemon_threads = True

    def __init__(self, node):
        (port,) = free_ports(1)
        super().__init__(("127.0.0.1", port), _Connection)
        self.node = node
        self.url = f"http://127.0.0.1:{port}"
        self.rule = lambda _: None
        self.closes_when_losing = False
        self.heads = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def count(self, start):
        return sum(head.startswith(start) for head in self.heads)


class _Connection(socketserver.StreamRequestHandler):
    is_losing = False

    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.server.node.http_port)) as node:
            threading.Thread(target=self.copy_responses, args=[node], daemon=True).start()
            self.copy_requests(node)
            node.shutdown(socket.SHUT_RDWR)

    def copy_requests(self, node):
        while head := self.read_head():
            self.server.heads.append(head)
            fields = dict(line.lower().split(": ", 1) for line in head.splitlines()[1:])
            body = self.rfile.read(int(fields.get("content-length", 0)))
            action = self.server.rule(head)
            if isinstance(action, bytes):
                self.request.sendall(action)
                return
            self.is_losing = action is LOSE_RESPONSE
            node.sendall(f"{head}\r\n".encode() + body)
            while "upgrade" in fields and (frames := self.rfile.read1()):
                node.sendall(frames)

    def read_head(self):
        head = b""
        while (line := self.rfile.readline()).strip():
            head += line
        return head.decode()

    def copy_responses(self, node):
        with contextlib.suppress(OSError):
            while data := node.recv(65536):
                if not self.is_losing:
                    self.request.sendall(data)
                elif self.server.closes_when_losing:
                    break
            self.request.shutdown(socket.SHUT_RDWR)

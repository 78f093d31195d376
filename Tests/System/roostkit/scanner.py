"""A clamd for checks: speaks INSTREAM on loopback, and can go and come back."""
import socketserver
import struct
import threading


class Scanner:
    """Finds `WORM` in what it is sent, and fails at `ODD`. A context manager."""
    WORM = b"a worm in the apple"
    ODD = b"odder than any other"

    def __init__(self, bytes_max=5 << 20):
        self.bytes_max, self.scans, self._server, self.port = bytes_max, 0, None, 0

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.stop()

    @property
    def address(self):
        return f"127.0.0.1:{self.port}"

    def start(self):
        scanner = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                scanner.scans += 1
                answer = scanner._scan(self.rfile)
                self.wfile.write(answer + b"\0")

        class Server(socketserver.ThreadingTCPServer):
            allow_reuse_address = True
            daemon_threads = True

        # The same port after a break.
        self._server = Server(("127.0.0.1", self.port), Handler)
        self.port = self._server.server_address[1]
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def stop(self):
        if self._server:
            self._server.shutdown()
            self._server.server_close()
            self._server = None

    def _scan(self, stream):
        assert stream.read(10) == b"zINSTREAM\0"
        content = b""
        while length := struct.unpack(">I", stream.read(4))[0]:
            if len(content) + length > self.bytes_max:
                return b"INSTREAM size limit exceeded. ERROR"
            content += stream.read(length)
        if self.ODD in content:
            return b"Can't open file or directory ERROR"
        return b"stream: Test.Worm-1 FOUND" if self.WORM in content else b"stream: OK"

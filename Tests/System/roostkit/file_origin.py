"""A server on loopback that stands for the place where an export's files are."""
import http.server
import threading

from roostkit.nodes import free_ports

TOKEN = "secret-of-the-export"


class FileServer(http.server.ThreadingHTTPServer):
    """Answers each path with its list of (status, headers, body). The last one repeats."""

    def __init__(self):
        (port,) = free_ports(1)
        super().__init__(("127.0.0.1", port), FileHandler)
        self.origin, self.answers, self.asked = f"http://127.0.0.1:{port}", {}, []
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def link(self, export, name, *answers):
        self.answers[f"/{name}?t={TOKEN}"] = list(answers)
        return export.file(name, url_private=f"{self.origin}/{name}?t={TOKEN}", mimetype="text/plain")


class FileHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.asked.append(self.path)
        answers = self.server.answers[self.path]
        status, headers, body = answers.pop(0) if len(answers) > 1 else answers[0]
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass

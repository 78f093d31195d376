"""A bucket for files: moto's S3 as a process on loopback, and boto3 to look into it."""
import contextlib
import http.client
import http.server
import subprocess
import sys
import threading
import time

import boto3
from botocore.config import Config

from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import free_ports


class Bucket:
    """A context manager: leaving it ends the service."""

    NAME = "roost-files"
    SECRET = "bucket-secret-8f2c"
    ENVIRONMENT = {"ROOST_S3_ACCESS_KEY_ID": "roost", "ROOST_S3_SECRET_ACCESS_KEY": SECRET}

    def __init__(self):
        port, = free_ports(1)
        self.url = f"http://127.0.0.1:{port}"
        self.process = None

    def __enter__(self):
        self.start()
        self.s3 = boto3.client("s3", endpoint_url=self.url, region_name="us-east-1", aws_access_key_id="tests",
                               aws_secret_access_key="tests", config=Config(s3={"addressing_style": "path"}))
        self.s3.create_bucket(Bucket=self.NAME)
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self):
        port = self.url.rpartition(":")[2]
        self.process = subprocess.Popen([sys.executable, "-m", "moto.server", "-H", "127.0.0.1", "-p", port],
                                        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        until(lambda: cleartext.get(self.url + "/moto-api/", timeout=2).status_code == 200, 60, "the object store")

    def stop(self):
        self.process.terminate()
        self.process.wait(10)

    def options(self, option, name=NAME):
        """Of `roost serve`: `--files-store` or `--files-move-from`."""
        return [option, f"s3://{name}/team", "--s3-endpoint", self.url]

    def keys(self):
        pages = self.s3.get_paginator("list_objects_v2").paginate(Bucket=self.NAME)
        return [entry["Key"] for page in pages for entry in page.get("Contents", [])]

    def objects(self):
        """Key -> bytes, while nobody removes any."""
        return {key: self.s3.get_object(Bucket=self.NAME, Key=key)["Body"].read() for key in self.keys()}


class BucketProxy:
    """A reverse proxy in front of a `Bucket` that can misbehave. A context manager."""

    PAGE = b"<!doctype html><title>Sign in</title>"
    # Name -> status, headers and body of a response that the proxy gives without asking the store.
    RESPONSES = {
        "not found": (404, {}, b"404 page not found\n"),
        "sign-in page": (200, {"Content-Type": "text/html", "ETag": '"65f0-25"'}, PAGE),
        "empty": (200, {}, b""),
        "redirect": (302, {"Location": "/login"}, b""),
    }

    def __init__(self, bucket):
        self.upstream = bucket.url.removeprefix("http://")
        self.bytes_per_second = None  # of all uploads together
        self.faulted = 0
        self._fault = (None, None, 0)
        self._lock, self._link, self._closed = threading.Lock(), threading.Lock(), threading.Event()

    def __enter__(self):
        proxy = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_GET(self):
                with contextlib.suppress(ConnectionError):  # The node has given up on the request.
                    proxy._serve(self)

            do_PUT = do_HEAD = do_DELETE = do_GET

            def log_message(self, *_):
                pass

        class Server(http.server.ThreadingHTTPServer):
            request_queue_size = 128

        self._server = Server(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_):
        self._closed.set()
        self._server.shutdown()
        self._server.server_close()

    def fail(self, method, fault, times=sys.maxsize):
        """Spoils the next requests for objects. `fault` is in `RESPONSES`, or `closed`, `truncated` or `stalled`."""
        with self._lock:
            self._fault, self.faulted = (method, fault, times), 0

    def recover(self):
        self.fail(None, None)

    def _take_fault(self, request):
        with self._lock:
            method, fault, times = self._fault
            if request.command != method or "list-type" in request.path or self.faulted >= times:
                return None
            self.faulted += 1
            return fault

    def _read(self, request):
        body, length = b"", int(request.headers.get("Content-Length", 0))
        while len(body) < length and (part := request.rfile.read(min(16_384, length - len(body)))):
            body += part
            if rate := self.bytes_per_second:
                with self._link:
                    time.sleep(len(part) / rate)
                time.sleep(0.001)  # Lets the next upload have the link.
        return body

    def _forward(self, request, body):
        with contextlib.closing(http.client.HTTPConnection(self.upstream, timeout=30)) as store:
            store.request(request.command, request.path, body, dict(request.headers))
            response = store.getresponse()
            return response.status, dict(response.getheaders()), response.read()

    def _serve(self, request):
        body, fault = self._read(request), self._take_fault(request)
        request.close_connection = fault in ("closed", "truncated", "stalled")
        if fault == "closed":
            return
        status, headers, body = self.RESPONSES.get(fault) or self._forward(request, body)
        request.send_response_only(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            if name != "Connection":
                request.send_header(name, value)
        request.end_headers()
        request.wfile.write(body[:len(body) // 2] if request.close_connection else body)
        if fault == "stalled":
            self._closed.wait(300)

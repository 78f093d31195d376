"""Legal holds for tests: placing one, reading its export, and erasing in every way that there is."""

import csv
import io
import json
import os
import subprocess
import uuid
import zipfile

from roostkit import files
from roostkit.load import until
from roostkit.rest import PASSWORD
from roostkit.rights import ok
from roostkit.rot import ctl

HOLDS = "/v1/admin/holds"
PROOF = {"password": PASSWORD}


def place(admin, name="Dispute", **scope):
    """The id of a hold that is active."""
    hold = ok(admin.post(HOLDS, {"name": name, **scope, **PROOF}))["id"]
    until(lambda: admin.get(f"{HOLDS}/{hold}").json().get("state") == "active", 90, "an active hold")
    return hold


def erase(admin, user):
    """Erases a person with their messages."""
    path = f"/v1/admin/users/{user}/erase"
    ok(admin.post(path, {"messages": "delete", **PROOF}))
    until(lambda: admin.get(path).json().get("state") == "done", 120, "the erasure")


class Export:
    """What `roost ctl export --hold` wrote. Its checksums are verified as a recipient would do it."""

    def __init__(self, admin, hold, *options, status=0):
        self.folder = admin.node.folder / f"hold-{uuid.uuid4().hex[:8]}"
        self.path = self.folder.with_suffix(".zip")
        self.process = ctl(admin, "export", "--hold", hold, "--out", self.path, *options, status=status)
        with zipfile.ZipFile(self.path) as archive:
            self.files = {name: archive.read(name) for name in archive.namelist()}
            assert len(self.files) == len(archive.namelist()), "no name occurs twice"
            archive.extractall(self.folder)
        check = ["sha256sum", "--check", "--strict", "SHA256SUMS"]
        done = subprocess.run(check, cwd=self.folder, capture_output=True, text=True, check=True)
        assert len(done.stdout.splitlines()) == len(self.files) - 1, "every file has a checksum"
        self.missing = self.json("hold.json")["missing"]

    def json(self, name):
        return json.loads(self.files[name])

    def records(self, folder):
        return [record for name in sorted(self.files) if name.startswith(f"{folder}/") for record in self.json(name)]

    def rows(self, table, **cells):
        """The rows of a CSV file that have these cells."""
        rows = csv.DictReader(io.StringIO(self.files[f"{table}.csv"].decode("utf-8-sig"), newline=""))
        return [row for row in rows if cells.items() <= row.items()]

    def uploads(self):
        """Name -> bytes."""
        return {name.rpartition("/")[2]: data for name, data in self.files.items() if name.startswith("__uploads/")}

    def evidence(self):
        """All but `hold.json`, which has the time, and `users.json`, which has the cluster's id."""
        varying = ("hold.json", "users.json", "SHA256SUMS")
        return {name: data for name, data in self.files.items() if name not in varying}


class Tampering:
    """Writes and erases in a channel, and keeps what an export must have afterwards."""

    def __init__(self):
        self.versions = {}  # Message id -> its (action, text) in order.
        self.uploads = {}

    def post(self, author, channel, with_file=False):
        text, ids = f"Evidence {uuid.uuid4().hex}", []
        if with_file:
            name = f"{uuid.uuid4().hex}.bin"
            self.uploads[name] = os.urandom(700_000)  # Two chunks.
            ids = [files.upload(author, channel, name, self.uploads[name])["id"]]
        message = ok(author.post("/v1/messages", {"channel_id": channel, "text": text, "file_ids": ids}))
        self.versions[message["id"]] = [("posted", text)]
        return message

    def edit(self, author, message):
        text = f"Corrected {uuid.uuid4().hex}"
        ok(author.patch(f"/v1/messages/{message['id']}", {"text": text}))
        self.versions[message["id"]].append(("edited", text))

    def deleted(self, message):
        self.versions[message["id"]].append(("deleted", ""))

    def by_hand(self, author, moderator, channel):
        """Edits, the author's and a moderator's deletion, and the deletion of one file."""
        edited, withdrawn, moderated, stripped = (self.post(author, channel, with_file=n > 0) for n in range(4))
        for message in (edited, edited, withdrawn):
            self.edit(author, message)
        ok(author.delete(f"/v1/messages/{withdrawn['id']}"))
        ok(moderator.delete(f"/v1/admin/messages/{moderated['id']}"))
        ok(author.delete(f"/v1/files/{stripped['files'][0]['id']}"))
        self.deleted(withdrawn)
        self.deleted(moderated)
        self.versions[stripped["id"]].append(("file_deleted", stripped["text"]))

    def check(self, export):
        found = {message: [] for message in self.versions}
        for row in export.rows("messages"):
            found.get(row["message_id"], []).append((row["action"], row["text"]))
        assert found == self.versions
        uploads = export.uploads()
        assert [name for name, data in self.uploads.items() if uploads.get(name) != data] == []
        assert export.missing == []

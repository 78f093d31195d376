"""What becomes of an uploaded file before anybody may download it: viruses, the place of a photograph, previews."""
import io
import os
import re
import time

import pytest
from PIL import Image

from roostkit import cleartext
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.rest import register
from roostkit.scanner import Scanner
from roostkit.speed import also_timed

# In pieces, so that scanners do not report this file.
TEST_VIRUS = "".join((r"X5O!P%@AP[4\PZX54(P^)", "7CC)7}$EICAR-", "STANDARD-ANTIVIRUS-", "TEST-FILE!$H+H*")).encode()
GPS, ORIENTATION, MAKER = 0x8825, 0x0112, 0x010F


@pytest.fixture(scope="module")
def scanner():
    with Scanner() as running:
        yield running


@pytest.fixture(scope="module")
def admin(scanner):
    with Cluster(1, ["--registration", "open", "--rate-limits", "off", "--clamd", scanner.address]) as running:
        running.start()
        yield register(running.nodes[0], "admin")


@pytest.fixture(scope="module")
def channel(admin):
    return admin.channel()["id"]


def send(person, channel, name, data):
    """A complete file, as it is then."""
    begun = person.post("/v1/files", {"name": name, "size": len(data), "channel_id": channel}).json()
    assert cleartext.request("PUT", begun["upload"]["url"], content=data, timeout=60).status_code == 200
    answer = person.post(f"/v1/files/{begun['file']['id']}/complete")
    assert answer.status_code == 200, answer.text
    return answer.json()


def settled(person, file, state="clean"):
    return until(lambda: (found := person.get(f"/v1/files/{file['id']}").json())["state"] == state and found, 30, state)


def load(person, file, kind="download"):
    answer = person.get(f"/v1/files/{file['id']}/{kind}", params={"redirect": "false"})
    assert answer.status_code == 200, answer.text
    return cleartext.get(answer.json()["url"], timeout=60).content


def metric(person, name):
    return float(re.search(rf"^{name} (\S+)$", cleartext.get(person.node.http + "/metrics").text, re.M)[1])


@pytest.mark.long
@pytest.mark.release
def test_a_small_file_is_clean_within_half_a_second(admin, channel):
    settled(admin, send(admin, channel, "first.txt", b"some text"))
    start = time.monotonic()
    file = send(admin, channel, "notes.txt", b"more text")
    while admin.get(f"/v1/files/{file['id']}").json()["state"] != "clean":
        assert time.monotonic() - start < 0.5 + 0.2
        time.sleep(0.02)


def test_a_photograph_forgets_where_it_was_taken(admin, channel):
    exif = Image.Exif()
    exif[MAKER], exif[ORIENTATION] = "Chamonix", 6
    exif[GPS] = {1: "N", 2: (45.0, 55.0, 25.5), 3: "E", 4: (6.0, 52.0, 10.0)}
    buffer = io.BytesIO()
    Image.new("RGB", (1500, 1000), (20, 90, 160)).save(buffer, "JPEG", exif=exif)
    data = buffer.getvalue()
    file = settled(admin, send(admin, channel, "peak.jpg", data))
    assert (file["content_type"], file["width"], file["height"]) == ("image/jpeg", 1000, 1500)
    assert file["has_thumbnail"] and file["size"] == len(data)
    kept = load(admin, file)
    assert len(kept) == len(data)
    found = Image.open(io.BytesIO(kept)).getexif()
    assert dict(found) == {MAKER: "Chamonix", ORIENTATION: 6} and not found.get_ifd(GPS)
    small = Image.open(io.BytesIO(load(admin, file, "thumbnail")))
    assert small.size == (480, 720) and not small.getexif()


def test_an_avif_picture_forgets_it_too(admin, channel):
    exif = Image.Exif()
    exif[MAKER] = "Chamonix"
    exif[GPS] = {1: "N", 2: (45.0, 55.0, 25.5), 3: "E", 4: (6.0, 52.0, 10.0)}
    buffer = io.BytesIO()
    Image.new("RGB", (60, 40), (20, 90, 160)).save(
        buffer, "AVIF", exif=exif, xmp=b"<x exif:GPSLatitude='45,55.4N'> the peak</x>")
    file = settled(admin, send(admin, channel, "peak.avif", buffer.getvalue()))
    assert file["content_type"] == "image/avif"
    kept = load(admin, file)
    assert len(kept) == len(buffer.getvalue()) and b"45,55.4N" not in kept and b"the peak" in kept
    shown = Image.open(io.BytesIO(kept))
    shown.load()
    assert dict(shown.getexif()) == {MAKER: "Chamonix"} and not shown.getexif().get_ifd(GPS)


def test_the_place_in_xmp_goes_as_well(admin, channel):
    told = b"<x exif:GPSLatitude='45,55.4N'><exif:GPSLongitude>6,52.1E</exif:GPSLongitude> the peak</x>"
    buffer = io.BytesIO()
    Image.new("RGB", (30, 20)).save(buffer, "JPEG", xmp=told)
    kept = load(admin, settled(admin, send(admin, channel, "peak.jpg", buffer.getvalue())))
    assert kept == buffer.getvalue().replace(b"45,55.4N", b" " * 8).replace(b"6,52.1E", b" " * 7)


@pytest.mark.parametrize(("data", "signature"), [
    (b"There is " + Scanner.WORM, "Test.Worm-1"), (TEST_VIRUS, "Eicar-Test-Signature")])
def test_an_infected_file_is_kept_from_everybody(admin, channel, data, signature):
    file = settled(admin, send(admin, channel, "apple.txt", data), "infected")
    for kind in "download", "thumbnail":
        answer = admin.get(f"/v1/files/{file['id']}/{kind}")
        assert answer.status_code == 403 and answer.json()["code"] == "infected"
    def note():
        found = admin.get("/v1/admin/audit", params={"action": "file.infected"}).json()["items"]
        return next((n for n in found if n["target"] == file["id"]), None)
    assert signature in str(until(note, 10, "the note"))


def test_a_file_that_the_scanner_does_not_take_is_let_through(admin, channel):
    before = metric(admin, "roost_files_too_large_to_scan_total")
    data = os.urandom(6 << 20)
    file = settled(admin, send(admin, channel, "film.bin", data))
    assert load(admin, file) == data and file["too_large_to_scan"]
    assert admin.get(f"/v1/files/{file['id']}/download?redirect=false").json()["too_large_to_scan"]
    assert "too_large_to_scan" not in settled(admin, send(admin, channel, "small.bin", data[:100]))
    until(lambda: metric(admin, "roost_files_too_large_to_scan_total") == before + 1, 30, "the count")


@also_timed
def test_a_file_at_which_the_scanner_fails_keeps_no_other_waiting(admin, channel, speed):
    odd = send(admin, channel, "odd.txt", b"an archive that is " + Scanner.ODD)
    for number in range(5):
        start = time.monotonic()
        settled(admin, send(admin, channel, f"{number}.txt", b"some text"))
        speed.assert_under(time.monotonic() - start, 5)
        time.sleep(1)
    assert metric(admin, "roost_files_scanner_down") == 0
    assert admin.get(f"/v1/files/{odd['id']}").json()["state"] == "scanning"
    assert admin.delete(f"/v1/files/{odd['id']}").status_code == 204


def test_without_the_scanner_files_wait_and_people_talk(admin, channel, scanner):
    scanner.stop()
    try:
        file = send(admin, channel, "late.txt", b"some text")
        sent = admin.post("/v1/messages", {"channel_id": channel, "text": "look", "file_ids": [file["id"]]})
        assert sent.status_code == 202, sent.text
        until(lambda: metric(admin, "roost_files_scanner_down") == 1, 10, "the metric")
        assert metric(admin, "roost_files_waiting") == 1
        answer = admin.get(f"/v1/files/{file['id']}/download")
        assert answer.status_code == 409 and answer.json()["code"] == "scanning"
        time.sleep(4)
    finally:
        scanner.start()
    settled(admin, file)
    # The metric and the log line follow the file's state.
    until(lambda: metric(admin, "roost_files_scanner_down") == 0, 30, "the metric")
    log = (admin.node.folder / "log").read_text()
    assert log.count("Virus scanner unavailable") == 1 and "Virus scanner is available again" in log

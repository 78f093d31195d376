"""Downloads as HTTP clients and browsers make them: redirects, conditional requests, media in a tab."""
import io
import time
import wave
from email.utils import formatdate, parsedate_to_datetime

import pytest

from roostkit import cleartext
from roostkit.browser import Browser
from roostkit.files import download, upload

pytestmark = pytest.mark.neighbours
DATA = b"0123456789"


@pytest.fixture
def file(ada):
    return upload(ada, ada.channel()["id"], "digits.txt", DATA)


def test_a_client_may_keep_its_token_when_it_follows_the_redirect(ada, file):
    response = cleartext.get(f"{ada.node.http}/v1/files/{file['id']}/download", follow_redirects=True,
                             headers={"Authorization": f"Bearer {ada.token}"})
    assert "authorization" in response.request.headers
    assert (response.status_code, response.content) == (200, DATA)


def test_conditional_requests_follow_rfc_9110(ada, file):
    first = download(ada, file)
    tag, date = first.headers["etag"], first.headers["last-modified"]
    second = parsedate_to_datetime(date).timestamp()
    earlier = formatdate(second - 1, usegmt=True)
    cases = [
        ({"If-Modified-Since": date}, 304),
        ({"If-Modified-Since": time.strftime("%A, %d-%b-%y %T GMT", time.gmtime(second))}, 304),
        ({"If-Modified-Since": time.asctime(time.gmtime(second))}, 304),
        ({"If-Modified-Since": earlier}, 200),
        ({"If-Modified-Since": "yesterday"}, 200),
        ({"If-Modified-Since": date, "If-None-Match": '"other"'}, 200),
        ({"If-None-Match": "W/" + tag}, 304),
        ({"If-Match": f'"other", {tag}'}, 200),
        ({"If-Match": "W/" + tag}, 412),
        ({"If-Unmodified-Since": date}, 200),
        ({"If-Unmodified-Since": earlier}, 412),
        ({"If-Unmodified-Since": earlier, "If-Match": "*"}, 200),
        ({"Range": "bytes=2-", "If-Range": date}, 206),
        ({"Range": "bytes=2-", "If-Range": earlier}, 200),
        ({"Range": "bytes=2-", "If-Range": "W/" + tag}, 200),
    ]
    assert [(headers, cleartext.get(first.url, headers=headers).status_code) for headers, _ in cases] == cases


def test_an_unsatisfiable_range_names_the_size(ada, file):
    response = download(ada, file, headers={"Range": "bytes=10-"})
    assert (response.status_code, response.headers.get("content-range")) == (416, "bytes */10")


@pytest.mark.usefixtures("chromium")
def test_a_sound_file_plays_in_a_tab(ada):
    sound = io.BytesIO()
    with wave.open(sound, "wb") as writer:
        writer.setparams((1, 2, 8_000, 0, "NONE", ""))
        writer.writeframes(bytes(32_000))
    response = download(ada, upload(ada, ada.channel()["id"], "silence.wav", sound.getvalue()))
    policy = response.headers["content-security-policy"]
    assert policy.startswith("sandbox") and "allow-scripts" not in policy
    with Browser(str(response.url)) as tab:
        tab.until(lambda: tab.driver.execute_script("return document.querySelector('video, audio')?.duration") == 2,
                  "the player has loaded the sound")

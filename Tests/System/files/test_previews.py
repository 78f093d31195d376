"""Small pictures of files: the process that a node starts for each, with pictures that Pillow has made."""
import io
import os
import shutil
import struct
import subprocess
import time
import zlib
from pathlib import Path

import pytest
from PIL import Image, ImageDraw

from roostkit.nodes import binary
from roostkit.speed import also_timed

SIDE = 720
RED, GREEN, BLUE, WHITE = (220, 30, 30), (30, 200, 30), (30, 30, 220), (250, 250, 250)


def run(content, source="picture"):
    return subprocess.run([binary(), "preview", source], input=content, capture_output=True, timeout=60)


def preview(content, source="picture"):
    made = run(content, source)
    assert made.returncode == 0, made
    return Image.open(io.BytesIO(made.stdout))


def corners(width=1200, height=800, mode="RGB"):
    """Red and green above blue and white."""
    picture = Image.new("RGB", (width, height), WHITE)
    draw = ImageDraw.Draw(picture)
    draw.rectangle((0, 0, width // 2 - 1, height // 2 - 1), RED)
    draw.rectangle((width // 2, 0, width, height // 2 - 1), GREEN)
    draw.rectangle((0, height // 2, width // 2 - 1, height), BLUE)
    return picture.convert(mode)


def encoded(picture, form, **options):
    buffer = io.BytesIO()
    picture.save(buffer, form, **options)
    return buffer.getvalue()


def same(pixel, colour, tolerance=28):
    return all(abs(a - b) <= tolerance for a, b in zip(pixel, colour))


def assert_corners(picture):
    picture = picture.convert("RGB")
    width, height = picture.size
    for (x, y), colour in {(0.2, 0.2): RED, (0.8, 0.2): GREEN, (0.2, 0.8): BLUE, (0.8, 0.8): WHITE}.items():
        pixel = picture.getpixel((int(width * x), int(height * y)))
        assert same(pixel, colour), ((x, y), pixel, colour)


@pytest.mark.parametrize("orientation", range(1, 9))
def test_a_photograph_stands_upright(orientation):
    # The camera stores the upright picture turned the other way.
    back = {2: Image.Transpose.FLIP_LEFT_RIGHT, 3: Image.Transpose.ROTATE_180, 4: Image.Transpose.FLIP_TOP_BOTTOM,
            5: Image.Transpose.TRANSPOSE, 6: Image.Transpose.ROTATE_90, 7: Image.Transpose.TRANSVERSE,
            8: Image.Transpose.ROTATE_270}
    stored = corners() if orientation == 1 else corners().transpose(back[orientation])
    exif = Image.Exif()
    exif[0x0112] = orientation
    exif[0x010E] = "the garden"
    made = preview(encoded(stored, "JPEG", exif=exif, quality=90))
    assert made.format == "JPEG" and made.size == (SIDE, 480)
    assert_corners(made)
    assert not made.getexif() and "exif" not in made.info and "icc_profile" not in made.info


@pytest.mark.parametrize(("mode", "form", "options"), [
    ("RGB", "JPEG", {"progressive": True}), ("CMYK", "JPEG", {}), ("L", "JPEG", {}), ("RGB", "PNG", {}),
    ("P", "PNG", {}), ("L", "PNG", {}), ("RGB", "BMP", {}), ("P", "GIF", {"interlace": 1}), ("RGB", "WEBP", {}),
])
def test_every_way_to_store_a_picture_gives_the_same(mode, form, options):
    made = preview(encoded(corners(mode=mode), form, **options))
    assert made.format == "JPEG" and made.size == (SIDE, 480)
    if mode == "L":
        assert same(made.convert("RGB").getpixel((700, 460)), WHITE)
    else:
        assert_corners(made)


def chunk(kind, body):
    return struct.pack(">I", len(body)) + kind + body + struct.pack(">I", zlib.crc32(kind + body))


def png(width, height, depth, colour, rows, interlace=0):
    """What Pillow does not write."""
    return (b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, depth, colour, 0, 0, interlace))
            + chunk(b"IDAT", zlib.compress(rows)) + chunk(b"IEND", b""))


def test_sixteen_bits_and_interlacing():
    row = b"\0" + struct.pack(">HHH", 0xDC00, 0x1E00, 0x1E00) * 30
    assert same(preview(png(30, 20, 16, 2, row * 20)).getpixel((9, 9)), RED, 6)
    # Adam7: each of the seven passes is a picture of its own.
    passes = [(0, 0, 8, 8), (4, 0, 8, 8), (0, 4, 4, 8), (2, 0, 4, 4), (0, 2, 2, 4), (1, 0, 2, 2), (0, 1, 1, 2)]
    rows = b"".join((b"\0" + bytes(BLUE) * len(range(x, 30, dx))) * len(range(y, 20, dy)) for x, y, dx, dy in passes)
    made = preview(png(30, 20, 8, 2, rows, interlace=1))
    assert made.size == (30, 20) and same(made.getpixel((29, 19)), BLUE, 6)


def test_what_shines_through_stays_so():
    picture = corners(mode="RGBA")
    picture.paste((0, 0, 0, 0), (0, 0, 600, 400))
    made = preview(encoded(picture, "PNG"))
    assert made.format == "PNG" and made.mode == "RGBA" and made.size == (SIDE, 480)
    assert made.getpixel((100, 100))[3] == 0 and made.getpixel((600, 100))[3] == 255
    assert same(made.getpixel((600, 100)), GREEN)
    assert preview(encoded(corners(mode="RGBA"), "PNG")).format == "JPEG"


def test_the_first_frame_of_an_animation():
    frames = [Image.new("P", (50, 40), 1), Image.new("P", (50, 40), 2)]
    for frame in frames:
        frame.putpalette([*WHITE, *GREEN, *RED])
    made = preview(encoded(frames[0], "GIF", save_all=True, append_images=frames[1:], duration=50))
    assert made.size == (50, 40) and same(made.getpixel((20, 20)), GREEN)


def test_damaged_pictures_end_in_an_answer():
    for form in "PNG", "JPEG", "GIF", "BMP", "WEBP":
        whole = encoded(corners(300, 200), form)
        for count in 0, 10, 60, len(whole) // 2:
            made = run(whole[:count])
            # Half a photograph may be shown; it is never an error of whoever asks.
            assert made.returncode > 0 or Image.open(io.BytesIO(made.stdout)).size == (300, 200), (form, count, made)


@also_timed
def test_too_many_pixels_are_refused_before_they_are_decoded(speed):
    start = time.monotonic()
    assert run(png(15_000, 14_000, 8, 2, b"")).returncode == 4
    assert run(png(100_000, 100_000, 8, 0, b"")).returncode in (3, 4)
    speed.assert_under(time.monotonic() - start, 5)


def test_a_large_photograph_fits_into_the_limits():
    made = preview(encoded(Image.new("RGB", (10_000, 9_900), GREEN), "JPEG"))
    assert made.size == (SIDE, 713) and same(made.getpixel((300, 300)), GREEN, 6)


def test_text_is_no_picture():
    assert run(b"holiday.png").returncode == 3
    assert subprocess.run([binary(), "preview", "anything"], capture_output=True, timeout=20).returncode == 2


def test_the_process_has_given_up_what_it_does_not_need():
    process = subprocess.Popen([binary(), "preview", "picture"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    try:
        status = Path(f"/proc/{process.pid}/status")
        end = time.monotonic() + 10
        while "Seccomp:\t2" not in status.read_text() and time.monotonic() < end:
            time.sleep(0.02)
        facts = dict(line.split(":\t", 1) for line in status.read_text().splitlines() if ":\t" in line)
        assert facts["Seccomp"] == "2" and facts["NoNewPrivs"] == "1" and facts["Threads"].strip() == "1"
        assert "0" not in facts["Uid"].split()
        limits = Path(f"/proc/{process.pid}/limits").read_text()
        for name, most in {"Max data size": 1 << 30, "Max cpu time": 20, "Max open files": 0, "Max processes": 0}.items():
            line = next(line for line in limits.splitlines() if line.startswith(name))
            assert line.removeprefix(name).split()[:2] == [str(most)] * 2, line
        if os.geteuid() == 0:
            assert len(os.listdir(f"/proc/{process.pid}/fd")) == 3
    finally:
        process.kill()
        process.communicate()


@pytest.mark.skipif(not shutil.which("pdftoppm"), reason="pdftoppm is not installed")
def test_the_first_page_of_a_document():
    pages = [corners(600, 800), Image.new("RGB", (600, 800), BLUE)]
    made = preview(encoded(pages[0], "PDF", save_all=True, append_images=pages[1:]), "document")
    assert made.format == "JPEG" and made.size == (540, SIDE)
    assert_corners(made)
    assert run(b"%PDF-1.4\nnothing", "document").returncode != 0


def test_documents_are_drawn_by_the_systems_programs_alone(tmp_path):
    """Whoever takes over `pdftoppm` reads no file of the node and starts nothing that it has written."""
    program = tmp_path / "pdftoppm"
    program.write_text("#!/bin/sh\necho here\n")
    program.chmod(0o755)
    tmp_path.chmod(0o755)
    made = subprocess.run([binary(), "preview", "document"], input=b"%PDF-1.4", capture_output=True, timeout=20,
                          env={"PATH": str(tmp_path)})
    assert made.returncode == 127 and not made.stdout

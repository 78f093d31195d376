"""The files that people attach. They are drawn here, so that the repository holds no binary data."""

import functools
import struct
import zlib
from collections.abc import Callable, Iterable

# Left, top, width, height and colour.
Box = tuple[int, int, int, int, str]


def _png(width: int, height: int, background: str, boxes: Iterable[Box]) -> bytes:
    rows = [bytearray(bytes.fromhex(background) * width) for _ in range(height)]
    for left, top, across, down, colour in boxes:
        for row in rows[top : top + down]:
            row[3 * left : 3 * (left + across)] = bytes.fromhex(colour) * across

    def chunk(kind: bytes, data: bytes) -> bytes:
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))

    header = struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0)
    pixels = zlib.compress(b"".join(b"\0" + row for row in rows))
    return b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", header) + chunk(b"IDAT", pixels) + chunk(b"IEND", b"")


def _chart() -> bytes:
    heights = (78, 84, 81, 90, 94, 91, 101, 106, 104, 113, 119, 124, 34, 29, 31)
    grid = [(16, top, 448, 1, "dde3e8") for top in range(20, 141, 30)]
    bars = [(22 + 30 * day, 140 - up, 18, up, "2f9e77" if up < 50 else "5b84b1") for day, up in enumerate(heights)]
    return _png(480, 152, "f8fafb", grid + bars)


def _mockup() -> bytes:
    frame = [(0, 0, 640, 40, "27384a"), (236, 60, 384, 250, "dfe9e4"), (500, 330, 120, 36, "2f9e77")]
    rows = [(20, 60 + 52 * row, 196, 42, "cfe0f2" if row == 1 else "eceff2") for row in range(6)]
    labels = [(32, 76 + 52 * row, 90 + 37 * row % 70, 8, "8795a3") for row in range(6)]
    return _png(640, 400, "ffffff", frame + rows + labels)


def _photo() -> bytes:
    sky = [(0, 10 * band, 800, 10, bytes((120 + 3 * band, 170 + band, 225 - band)).hex()) for band in range(33)]
    ship = [(140, 300, 440, 50, "27384a"), (510, 220, 50, 80, "f2f2ee")]
    crane = [(670, 110, 14, 220, "b5482f"), (470, 110, 290, 12, "b5482f"), (488, 122, 2, 60, "27384a")]
    colours = ("c9553d", "e0a93b", "3c7fb1", "3f9470", "8a5a9e")
    cargo = [(160 + 56 * (i % 6), 276 - 25 * (i // 6), 54, 23, colours[i * i % 7 % 5]) for i in range(16)]
    return _png(800, 500, "33607f", sky + ship + crane + cargo)


def _handbook() -> bytes:
    rules = (
        "Visit a depot in your first month, and once a year after that.",
        "Write decisions down where everybody can find them.",
        "Say early when something will be late.",
        "After an incident, ask what happened and not who did it.",
        "Nobody has to answer in the evening, except whoever is on call.",
    )
    lines = "".join(f" 0 -28 Td ({number}. {rule}) Tj" for number, rule in enumerate(rules, 1))
    page = f"BT /F 24 Tf 72 750 Td (The Harbor Labs handbook) Tj /F 13 Tf 0 -16 Td{lines} ET"
    objects = (
        "<< /Type /Catalog /Pages 2 0 R >>",
        "<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
        "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R /Resources << /Font << /F 5 0 R >> >> >>",
        f"<< /Length {len(page)} >>\nstream\n{page}\nendstream",
        "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>",
    )
    body, table = "%PDF-1.4\n", f"xref\n0 {len(objects) + 1}\n0000000000 65535 f \n"
    for number, content in enumerate(objects, 1):
        table += f"{len(body):010} 00000 n \n"
        body += f"{number} 0 obj\n{content}\nendobj\n"
    return f"{body}{table}trailer\n<< /Size {len(objects) + 1} /Root 1 0 R >>\nstartxref\n{len(body)}\n%%EOF\n".encode()


FILES: dict[str, tuple[str, Callable[[], bytes]]] = {
    "chart": ("by-day.png", _chart),
    "mockup": ("sketch.png", _mockup),
    "photo": ("harbour.png", _photo),
    "handbook": ("handbook.pdf", _handbook),
}


@functools.cache
def file(mark: str) -> tuple[str, bytes]:
    """The name and the content."""
    name, draw = FILES[mark]
    return name, draw()

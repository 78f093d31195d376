"""Files as people bring them into the page: pasted, dropped, and pictures made for it."""
import base64
import struct
import zlib

BRING = """
const [selector, events, files] = arguments
const data = new DataTransfer()
const bytes = (text) => Uint8Array.from(atob(text), (character) => character.charCodeAt(0))
for (const [name, type, content] of files) data.items.add(new File([bytes(content)], name, { type }))
const target = document.querySelector(selector)
for (const event of events) {
  const fields = { bubbles: true, cancelable: true }
  if (event === "paste") {
    const made = new ClipboardEvent(event, fields)
    Object.defineProperty(made, "clipboardData", { value: data }) // Firefox makes none of its own with files.
    target.dispatchEvent(made)
  } else target.dispatchEvent(new DragEvent(event, { ...fields, dataTransfer: data }))
}
"""

# A file that exists only in the page: what goes over the driver's own connection has to be small.
CHOOSE = """
const [size, name] = arguments
const bytes = Uint8Array.from({ length: size }, (_, index) => (index * 7 + (index >> 10)) % 251)
const data = new DataTransfer()
data.items.add(new File([bytes], name, { type: "application/octet-stream" }))
const field = document.querySelector(".channel .composer input[type=file]")
field.files = data.files
field.dispatchEvent(new Event("change"))
"""


def png(width, height):
    """A picture of one colour."""
    def chunk(kind, data):
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))
    header = struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0)
    rows = (b"\0" + b"\x20\x80\x90" * width) * height
    return b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", header) + chunk(b"IDAT", zlib.compress(rows)) + chunk(b"IEND", b"")


def bring(page, selector, events, *files):
    """Each file is (name, type, bytes)."""
    page.until(lambda: page.all(selector), f"there is {selector}")
    page.execute_script(
        BRING, selector, events, [[name, kind, base64.b64encode(content).decode()] for name, kind, content in files])


def paste(page, *files):
    bring(page, ".channel .composer textarea", ["paste"], *files)


def drop(page, selector, *files):
    bring(page, selector, ["dragover", "drop"], *files)


def uploaded(page, count):
    """Until that many files stand above the composer, all of them complete."""
    page.until(lambda: len(page.all(".tile")) == count and not page.all(".tile progress"), f"{count} files are uploaded")

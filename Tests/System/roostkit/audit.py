"""The audit log as a program outside Roost reads and verifies it, following docs/api/formats.md."""

import hashlib
from datetime import UTC, datetime, timedelta
from typing import Any

from roostkit.rest import Person
from roostkit.rights import ok

ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz"


def public_id(code: str) -> str:
    """Computed here too, because stored entries depend on it."""
    if code.startswith("inv_7zzzzzz"):
        return code
    number = int.from_bytes(hashlib.sha256(f"roost public invite id {code}".encode()).digest()[:16], "big")
    return "inv_7zzzzzz" + "".join(ALPHABET[number >> shift & 31] for shift in range(90, -1, -5))


def entries(admin: Person) -> list[dict[str, Any]]:
    """The whole log, oldest first."""
    page = ok(admin.get("/v1/admin/audit", params={"limit": 200}))
    found = page["items"]
    while page["next_cursor"]:
        page = ok(admin.get("/v1/admin/audit", params={"limit": 200, "cursor": page["next_cursor"]}))
        found += page["items"]
    return found[::-1]


def _variable(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _variable(number >> 7)


def _text(text: str) -> bytes:
    return _variable(len(text.encode())) + text.encode()


def _words(data: bytes) -> bytes:
    """As 64-bit words in little-endian order."""
    return b"".join(data[start : start + 8][::-1] for start in range(0, len(data), 8))


def _id(text: str) -> bytes:
    number = sum(ALPHABET.index(letter) << 5 * position for position, letter in enumerate(reversed(text[4:])))
    return _words(number.to_bytes(16, "big"))


def hash_of(entry: dict[str, Any]) -> str:
    at = (datetime.fromisoformat(entry["at"]) - datetime.fromtimestamp(0, UTC)) // timedelta(milliseconds=1)
    parts = [
        _variable(int(entry["id"])),
        bytes.fromhex(entry["previous_hash"]),
        b"\1" + _id(entry["actor_id"]) if entry["actor_id"] else b"\0",
        _text(entry["action"]),
        _text(entry["target"]),
        _variable(len(entry["details"])),
        *(_text(name) + _text(value) for name, value in entry["details"].items()),
        at.to_bytes(8, "little", signed=True),
    ]
    return hashlib.sha256(b"".join(parts)).hexdigest()


def unverified(log: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Checks the links, and returns the entries whose hash is not that of their fields."""
    assert [entry["previous_hash"] for entry in log] == ["0" * 64, *(entry["hash"] for entry in log[:-1])]
    return [entry for entry in log if hash_of(entry) != entry["hash"]]

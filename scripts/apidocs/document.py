"""Reads the OpenAPI document and the routes' rights, as RecordedAPITests records them."""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Schema = dict[str, Any]


@dataclass
class Route:
    method: str
    path: str
    operation: dict[str, Any]
    # From routes.txt: open, bearer, moderator or admin, and the other fields of the route's line.
    access: str
    facts: list[str]

    @property
    def name(self) -> str:
        return f"{self.method} {self.path}"

    def fact(self, prefix: str) -> str | None:
        return next((fact.removeprefix(prefix) for fact in self.facts if fact.startswith(prefix)), None)

    def matches(self, method: str, path: str) -> bool:
        pattern = re.sub(r"\\\{\w+\\\}", "[^/]+", re.escape(self.path))
        return method == self.method and re.fullmatch(pattern, path) is not None


class Document:
    def __init__(self, recorded: Path) -> None:
        rights = {}
        for line in (recorded / "routes.txt").read_text().splitlines():
            _, operation_id, access, *facts = line.split(" | ")
            rights[operation_id] = access, facts
        self.routes: list[Route] = []
        self.schemas: dict[str, Schema] = {}
        for line in (recorded / "openapi.txt").read_text().splitlines():
            if line.startswith("paths "):
                _, path, method, text = line.split(" ", 3)
                operation = json.loads(text)
                self.routes.append(Route(method.upper(), path, operation, *rights[operation["operationId"]]))
            elif line.startswith("components schemas "):
                _, _, name, text = line.split(" ", 3)
                self.schemas[name] = json.loads(text)

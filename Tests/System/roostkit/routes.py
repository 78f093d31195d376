"""The routes as Tests/Edge/recorded has them, and placeholders in paths and bodies.

RecordedAPITests keeps those files equal to the route declarations. Their diff is where a route's access is reviewed.
"""

import json
import re
from dataclasses import dataclass

from roostkit.nodes import ROOT

RECORDED = ROOT / "Tests/Edge/recorded"
ID_PATTERN = re.compile(r'"pattern": "(\^([a-z]{3}_)[^"]*)"')


@dataclass
class Route:
    method: str
    path: str  # with `{name}` for each parameter
    access: str  # open, bearer, moderator or admin
    facts: dict[str, str]  # the `name=value` fields of its line in routes.txt
    operation: dict  # from the OpenAPI document

    @property
    def is_privileged(self) -> bool:
        """The path counts too, so that an administrative route cannot escape its tests by a wrong declaration."""
        return self.access in ("moderator", "admin") or self.path.startswith(("/v1/admin/", "/v1/cluster"))

    @property
    def takes_id(self) -> bool:
        """Whether its path, query or body can name an object."""
        request = json.dumps([self.operation.get("parameters"), self.operation.get("requestBody")])
        return "{" in self.path or bool(ID_PATTERN.search(request) or re.search(r'"\w+_ids?"', request))

    def parameters(self, place: str) -> dict[str, dict]:
        """The schema of each parameter in the "path" or the "query"."""
        declared = self.operation.get("parameters", [])
        return {each["name"]: each["schema"] for each in declared if each.get("in") == place}

    def example(self, *ids: str, **values: str) -> str:
        """A well-formed path. A parameter gets its value, else the first id of its kind, else one that is unused."""
        for name, schema in self.parameters("path").items():
            if found := ID_PATTERN.search(json.dumps(schema)):
                pattern, missing = json.loads(f'"{found[1]}"'), found[2] + "0" * 26
                values.setdefault(name, next(id for id in (*ids, missing, missing + ".1") if re.match(pattern, id)))
            else:
                values.setdefault(name, self.facts.get(f":{name}", "sun"))
        return fill(self.path, values)


def read_routes() -> list[Route]:
    lines = (RECORDED / "openapi.txt").read_text().splitlines()
    operations = [json.loads(line.split(" ", 3)[3]) for line in lines if line.startswith("paths ")]
    by_id = {operation["operationId"]: operation for operation in operations}
    routes = []
    for line in (RECORDED / "routes.txt").read_text().splitlines():
        target, operation, access, *rest = line.split(" | ")
        path, method = target.split()
        facts = dict(fact.split("=", 1) for fact in rest if "=" in fact)
        routes.append(Route(method, re.sub(r":(\w+)", r"{\1}", path), access, facts, by_id[operation]))
    return routes


ROUTES = read_routes()


def fill(value, names):
    if isinstance(value, dict):
        return {key: fill(inner, names) for key, inner in value.items()}
    return re.sub(r"\{(\w+)\}", lambda m: names[m[1]], value) if isinstance(value, str) else value

"""The section of one route."""

import re

from apidocs.document import Route, Schema
from apidocs.fields import Fields, notes
from apidocs.markdown import blocks, table

# The index lists these once. The second set is that of all routes that take an access token.
COMMON_ERRORS = {
    *("malformed", "timeout", "too_large", "uri_too_long", "unsupported_media_type", "invalid", "rate_limited"),
    *("idempotency_key_reused", "headers_too_large", "internal", "unavailable", "outcome_unknown", "overloaded"),
    *("not_ready", "disk_full", "unsupported_version"),
}
TOKEN_ERRORS = {
    *("unauthenticated", "invalid_token", "session_ended", "forbidden", "approval_required", "second_factor_required")
}
# The status says as much.
PLAIN_RESPONSES = ("Success.", "Created.", "Success, with no content.")
WITHHELD = "Success, for a token without the scope `read`."


def split_description(route: Route) -> tuple[str, str]:
    """The sentence on the required role, and the rest."""
    description: str = route.operation.get("description", "")
    if route.access in ("moderator", "admin"):
        role, _, rest = description.partition("\n\n")
        return role, rest
    return "", description


def access(route: Route, own_token: str) -> str:
    if route.access == "open":
        return own_token or "Needs no access token."
    role, _ = split_description(route)
    scopes = (route.fact("scope=") or "").split("+")
    if "account" in scopes:
        return role or "Any signed-in person, but no bot or OAuth app."
    needed = f"the scope{'s' if len(scopes) > 1 else ''} " + " and ".join(f"`{scope}`" for scope in scopes)
    is_for_apps = "closedToGrants" not in route.facts and "manage" not in scopes
    return f"{role or 'Any signed-in person.'} {'A bot or an OAuth app' if is_for_apps else 'A bot'} needs {needed}."


def facts(route: Route, own_token: str) -> str:
    """The list of what is the same for many routes."""
    parameters = route.operation.get("parameters", [])
    names = {each.get("name") for each in parameters}
    lines = [f"**Access:** {access(route, own_token)}"]
    for each in parameters:
        if each.get("in") == "path" and (described := notes(each["schema"] | {"description": each["description"]})):
            lines.append(f"**Path `{each['name']}`:** {described}")
    options = []
    if any("$ref" in each for each in parameters):
        options.append("[`Idempotency-Key`](../README.md#idempotency-keys)")
    if "cursor" in names:
        limit = next((each for each in parameters if each.get("name") == "limit"), None)
        options.append("[`cursor`](../README.md#pagination)")
        options += [f"`limit` (up to {limit['schema']['maximum']:,})"] if limit else []
    if "consistency" in names:
        options.append("[`consistency`](../README.md#guarantees)")
    if options:
        lines.append(f"**Accepts:** {', '.join(options)}")
    return "\n".join(f"- {line}" for line in lines)


def parameters(route: Route, fields: Fields) -> list[str]:
    declared = [each for each in route.operation.get("parameters", []) if each.get("in") in ("query", "header")]
    listed = {"consistency", *(("cursor", "limit") if any(each["name"] == "cursor" for each in declared) else ())}
    rows = [
        [
            f"`{each['name']}`",
            ("header, " if each["in"] == "header" else "")
            + fields.type_of(each["schema"])
            + (", required" if each["required"] else ""),
            notes(each["schema"] | {"description": each["description"]}),
        ]
        for each in declared
        if each["name"] not in listed
    ]
    return [table(["Parameter", "Type", "Description"], rows)] if rows else []


def body(route: Route, fields: Fields) -> list[str]:
    if not (declared := route.operation.get("requestBody")):
        return []
    schema: Schema = declared["content"]["application/json"]["schema"]
    kind = "JSON or a form" if len(declared["content"]) > 1 else "JSON"
    variants = schema.get("anyOf", [schema])
    forms = f", in one of {len(variants)} forms" if len(variants) > 1 else ""
    parts = [f"**Body:** {kind}{'' if declared['required'] else ', optional'}{forms}. {schema.get('description', '')}"]
    for index, variant in enumerate(variants):
        known = len(fields.shapes)
        parts += ["Or:"] * (index > 0) + fields.tables(variant, f"the body of `{route.name}`", is_request=True)
        if len(variants) > 1:
            # Forms differ in what they require, which a reference to another form would hide.
            del fields.shapes[known:]
    return parts


def responses(route: Route, fields: Fields) -> list[str]:
    parts = []
    shown: list[Schema] = []
    for status, response in route.operation["responses"].items():
        if "$ref" in response or response["description"] == WITHHELD:
            continue
        sentences = [] if response["description"] in PLAIN_RESPONSES else [response["description"].rstrip(".") + "."]
        schema = response.get("content", {}).get("application/json", {}).get("schema", {})
        if "$ref" in schema:
            sentences.insert(0, f"{fields.type_of(schema)}.")
        elif "content" not in response and not sentences:
            sentences.append("No content.")
        parts.append(" ".join([f"**Response {status}:**", *sentences]))
        if schema not in shown:
            parts += fields.tables(schema, f"the response of `{route.name}`", is_request=False)
            shown.append(schema)
    if "respondsWithStoredData" in route.facts:
        parts.append("A token without the scope `read` gets 204 instead.")
    return parts


def errors(route: Route) -> list[str]:
    common = COMMON_ERRORS | (set() if route.access == "open" else TOKEN_ERRORS)
    explained, others = [], []
    for status, response in route.operation["responses"].items():
        for code in re.findall(r"`(\w+)`", response["description"]) if "$ref" in response else []:
            if detail := route.fact(f"{code}: "):
                explained.append(f"- {status} `{code}`: {detail}")
            elif code not in common:
                others.append(f"{status} `{code}`")
    if not explained:
        return [f"**Errors:** {', '.join(others)}"] if others else []
    return ["**Errors:**", "\n".join(explained + [f"- {', '.join(others)}"] * bool(others))]


def section(route: Route, fields: Fields, example: list[str] | None, own_token: str) -> list[str]:
    return [
        f"## {route.name}",
        route.operation["summary"],
        *blocks(split_description(route)[1]),
        facts(route, own_token),
        *parameters(route, fields),
        *body(route, fields),
        *responses(route, fields),
        *errors(route),
        *(["**Example:**", *example] if example else []),
    ]

"""Takes an example for each route from the transcripts, which test_transcripts.py plays against a cluster."""

import json
import re
from pathlib import Path
from typing import Any

from apidocs.document import Route

BLOCK = re.compile(r"^```http\n(.*?)^```$", re.M | re.S)
WIDTH = 100
# A list with more characters than this shows only its first item.
LIST_LENGTH_MAX = 400
TIME = "2026-03-01T09:30:00.000Z"
# What the example shows for the placeholders of values that differ between runs.
VARYING = {
    r'"<list\??>"': "[…]",
    r'"<object>"': "{…}",
    r'"<number\??>"|(?<=[ \[])"…"(?=\s*\])': "…",
    r"<(id|token|cursor|hash|word|text|number)>": "…",
}
# The transcripts' names for ids, by the ids' prefix. Other names are written in capitals.
IDS = {
    "chn": ["general", "surprise", "harbor", "standup", "mistake", "ben and cleo"],
    "dev": ["phone"],
    "fil": ["card"],
    "flg": ["flag"],
    "grp": ["design"],
    "hld": ["hold"],
    "inv": ["invite.id"],
    "ntf": ["note"],
    "oac": ["wiki"],
    "pky": ["laptop"],
    "rem": ["cake reminder"],
    "sch": ["stand-up"],
    "ses": ["ben.session", "ben.phone session"],
    "stk": ["script"],
    "usr": ["ada.id", "ben.id", "cleo.id", "dora.id", "ann.id", "bot"],
    "whk": ["hook", "outgoing"],
}
VALUES = {
    **{name: f"{prefix}_{re.split('[. ]', name)[0]}" for prefix, names in IDS.items() for name in names},
    **{
        name: f"{name.upper()}_MESSAGE_ID"
        for name in ("lunch", "menu", "reply", "slip", "cake", "today", "hats", "call")
    },
    **{f"n{number}": f"NODE_{number}" for number in (1, 2, 3)},
    "ben and cleo": "chn_direct",
    "in an hour": "2026-03-01T10:30:00.000Z",
    "tomorrow": "2026-03-02T09:30:00.000Z",
    "in a week": "2026-03-08T09:30:00.000Z",
    "first code": "123456",
    "created credential": "{…}",
    "bot.message": "MESSAGE_TS",
    "export": "EXPORT_TOKEN",
    "hash 11": "PREVIOUS_HASH",
    "way": "SIGNATURE",
    "other signature": "SIGNATURE",
    "ada.refresh": "REFRESH_TOKEN",
    "ben.phone": "ACCESS_TOKEN",
    "ben.phone again": "NEW_ACCESS_TOKEN",
    "ben.phone refresh": "REFRESH_TOKEN",
    "ben.phone refreshed": "NEW_REFRESH_TOKEN",
    "cleo.borrowed": "CLEO_TOKEN",
}


def readable(placeholder: re.Match[str]) -> str:
    name = placeholder[1]
    return VALUES.get(name) or re.sub(r"\W", "_", name).upper()


def formatted(value: Any, indent: str = "", taken: int = 0) -> str:
    """JSON with as many fields on a line as fit. `taken` columns of the first line are in use."""
    flat = json.dumps(value, ensure_ascii=False)
    if len(indent) + taken + len(flat) <= WIDTH or not isinstance(value, dict | list):
        return flat
    inner = indent + "  "
    if isinstance(value, dict):
        parts = [f'"{key}": {formatted(each, inner, len(key) + 5)},' for key, each in value.items()]
    else:
        parts = [f"{formatted(each, inner)}," for each in value]
    lines = [inner + parts[0]]
    for part in parts[1:]:
        if "\n" in lines[-1] + part or len(lines[-1]) + len(part) >= WIDTH:
            lines.append(inner + part)
        else:
            lines[-1] += f" {part}"
    return f"{flat[0]}\n" + "\n".join(lines)[:-1] + f"\n{indent}{flat[-1]}"


def shortened(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: shortened(each) for key, each in value.items()}
    if isinstance(value, list):
        is_long = len(value) > 1 and len(json.dumps(value)) > LIST_LENGTH_MAX
        return [shortened(value[0]), "…"] if is_long else [shortened(each) for each in value]
    return value


def shown(message: str, is_response: bool) -> str:
    head, _, body = message.replace("<time>", TIME).strip("\n").partition("\n\n")
    # A placeholder outside a string stands for a whole object, so such a body is no JSON yet.
    if "content-type: application/json" in head.lower() and not re.search(r'": \{\{', body):
        body = formatted(shortened(json.loads(body)) if is_response else json.loads(body))
    text = f"{head}\n\n{body}".rstrip("\n")
    if is_response:
        for pattern, replacement in VARYING.items():
            text = re.sub(pattern, replacement, text)
    text = re.sub(r"\{\{([^{}]+)\}\}", readable, text)
    return f"```http\n{text}\n```"


def read_examples(transcripts: Path, routes: list[Route]) -> dict[str, list[str]]:
    """By the route's name: its first successful request and the response, if possible not an empty list."""
    found: dict[str, list[tuple[str, str]]] = {}
    for transcript in sorted(transcripts.glob("[0-9]*.md")):
        messages = BLOCK.findall(transcript.read_text())
        for request, response in zip(messages[::2], messages[1::2], strict=True):
            method, _, target = request.partition("\n")[0].partition(" ")
            matching = [route for route in routes if route.matches(method, target.partition("?")[0])]
            if matching and int(response.split()[1]) < 400:
                # /v1/users/me is not an example of /v1/users/{id}.
                route = min(matching, key=lambda route: route.path.count("{"))
                found.setdefault(route.name, []).append((request, response))
    chosen = {name: min(each, key=lambda pair: '"items": []' in pair[1]) for name, each in found.items()}
    return {name: [shown(request, False), shown(response, True)] for name, (request, response) in chosen.items()}

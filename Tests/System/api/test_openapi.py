"""The contract at /openapi.json: well-formed, and true of what a node does."""
import json
import os
import re
import subprocess
import sys
from concurrent import futures
from pathlib import Path

import pytest
import schemathesis
from openapi_spec_validator import validate

from roostkit import cleartext, erasing, oauth
from roostkit.factors import App
from roostkit.load import until
from roostkit.nodes import Cluster
from roostkit.push import Phone, PushService
from roostkit.rest import login, register

SEED = os.environ.get("SCHEMATHESIS_SEED", "20")

# Requests that would take away what the others are made with.
LEFT_OUT = {
    "drainNode": "ends the only node",
    "removeNode": "ends the only node",
    "logout": "ends the session of the checks",
    "rotateKeys": "may end the session of the checks",
    "endSession": "may name the session of the checks, which the list of sessions shows",
    "endOtherSessions": "ends sessions that other requests are signed in with",
    "changePassword": "ends sessions that other requests are signed in with",
    "resetPassword": "may end the session of the checks and take the password from its account",
    "deactivateUser": "may name the account of the checks, once there is a second administrator",
    "eraseUser": "may name the accounts of the checks",
    "deleteChannel": "may name the channels of the checks",
    "setExpiry": "needs a guest, which the accounts of the checks are not",
    "setRole": "may take the administrator's role from the account of the checks",
    "openUnsubscribePage": "redirects to the web client, which the tool would take for the answer",
}


@pytest.fixture(scope="module")
def push_service():
    with PushService() as service:
        yield service


@pytest.fixture(scope="module")
def node(push_service):
    options = ("--registration", "open", "--rate-limits", "off", "--webhook-allow", push_service.allowed)
    with Cluster(1, options) as running:
        running.start()
        yield running.nodes[0]


@pytest.fixture(scope="module")
def contract(node):
    answer = cleartext.get(node.http + "/openapi.json")
    assert answer.status_code == 200
    assert answer.headers["content-type"] == "application/json"
    assert answer.headers["cache-control"] == "public, max-age=300"
    return answer.json()


@pytest.fixture(scope="module")
def things(node, push_service):
    """Something of every kind, for requests to be about."""
    ada, ben = register(node, "ada"), register(node, "ben")
    App.enrol(ada)  # Generated settings may require a second factor, and every later request would be refused.
    channels = [ada.channel(f"room-{number}") for number in range(6)]
    messages = []
    for channel in channels:
        assert ben.post(f"/v1/channels/{channel['id']}/join").status_code == 204
        for number in range(8):
            messages.append((ada if number % 2 else ben).say(channel["id"], f"rain in the {number}th week @ada"))
    flags = []
    for message in messages[:3]:
        flags.append(ada.post(f"/v1/messages/{message['id']}/flag", {"reason": "loud"}).json()["id"])
        assert ada.put(f"/v1/messages/{message['id']}/pin").status_code == 200
        assert ada.put(f"/v1/messages/{message['id']}/reactions/sun").status_code == 200
        reply = ben.post(f"/v1/threads/{message['id']}/replies", {"text": "**sun**, `here`"})
        assert reply.status_code == 202
    bot = ada.post("/v1/bots", {"username": "barometer"}).json()["user"]["id"]
    phone = Phone(push_service, ada)
    hold = ada.post("/v1/admin/holds", {"name": "Flood", "channel_ids": [channels[0]["id"]]}).json()
    # Without a name, the empty one that the schema forbids would be accepted as unchanged.
    ada.put("/v1/admin/settings", {"name": "Weather", "meeting_url": "https://meet.example/{room}"}).raise_for_status()
    meetings = [ada.post(f"/v1/channels/{c['id']}/call", {"kind": "link"}).json()["id"] for c in channels]
    group = ada.post("/v1/groups", {"name": "Weather", "handle": "weather"}).json()
    return ada, {"users": [ben.id], "channels": [c["id"] for c in channels], "messages": [m["id"] for m in messages],
                 "flags": flags, "holds": [hold["id"]], "calls": meetings,
                 "bots": [bot], "groups": [group["id"]], "devices": [phone.id],
                 "defaults": [ada.channel("lobby")["id"]], "subscription": phone.body["subscription"],
                 "app_url": node.http + "/"}


def test_the_contract_is_well_formed(contract):
    validate(contract)
    assert contract["openapi"].startswith("3.1.")


def test_every_route_of_the_rest_pages_is_in_the_contract(contract):
    """Every call that a page of docs/api names has its path and method in the contract."""
    known = {(method.upper(), re.sub(r"\{[^}]*\}", "{}", path))
             for path, methods in contract["paths"].items() for method in methods}
    named = set()
    for page in sorted((Path(__file__).parents[3] / "docs" / "api").glob("*.md")):
        for methods, path in re.findall(r"\b((?:GET|POST|PUT|PATCH|DELETE)(?:, (?:GET|POST|PUT|PATCH|DELETE))*) "
                                        r"(/(?:v1|auth)[A-Za-z0-9_/{}.-]*)", page.read_text()):
            for method in methods.split(", "):
                named.add((method, re.sub(r"\{[^}]*\}|(?<=/)(?:(?:usr|chn|inv|flg|ntf)_[a-z0-9.]*|wave)", "{}",
                                          path.rstrip("/."))))
    assert len(named) > 20
    assert not named - known


def strict(contract):
    """The contract with no field in an answer that it does not name.

    Clients are told to bear unknown fields, so the contract leaves answers open; but a field that is written and not
    described is a mistake, and this finds it.
    """
    copy = json.loads(json.dumps(contract))

    def close(schema):
        if isinstance(schema, list):
            for part in schema:
                close(part)
        elif isinstance(schema, dict):
            if "properties" in schema and "additionalProperties" not in schema:
                schema["additionalProperties"] = False
            for part in schema.values():
                close(part)

    # Only answers refer to these; bodies of requests stand in their operations, where unknown fields are ignored.
    close(copy["components"]["schemas"])
    return copy


def signed_out(person):
    """The person, once the end of their session has reached the node's copy of the directory."""
    until(lambda: person.get("/v1/users/me").status_code == 401, what="the end of the session")
    return person


def test_what_the_comparison_leaves_out_answers_as_the_contract_says(node, contract, things):
    """Once each, with accounts and sessions that nothing else needs."""
    ada, known = things
    operations = schemathesis.openapi.from_dict(strict(contract))
    eve, other = register(node), register(node)
    again = [login(node, eve.name) for _ in range(3)]
    asked = {
        ("setRole", 200): ada.put(f"/v1/admin/users/{other.id}/role", {"role": "guest"}),
        ("setRole", 422): ada.put(f"/v1/admin/users/{other.id}/role", {"role": "king"}),
        ("setRole", 403): eve.put(f"/v1/admin/users/{other.id}/role", {"role": "guest"}),
        ("setRole", 409): ada.put(f"/v1/admin/users/{ada.id}/role", {"role": "member"}),
        ("setExpiry", 200): ada.put(f"/v1/admin/users/{other.id}/expiry", {"at": None}),
        ("setExpiry", 409): ada.put(f"/v1/admin/users/{eve.id}/expiry", {"at": "2100-01-01T00:00:00Z"}),
        ("setExpiry", 422): ada.put(f"/v1/admin/users/{other.id}/expiry", {"at": "2000-01-01T00:00:00Z"}),
        ("deactivateUser", 204): ada.post(f"/v1/admin/users/{other.id}/deactivate", {"policy": "keep"}),
        ("deactivateUser", 409): ada.post(f"/v1/admin/users/{ada.id}/deactivate"),
        ("eraseUser", 202): erasing.begin(ada, register(node).id, "keep"),
        ("eraseUser", 409): erasing.begin(ada, ada.id, "keep"),
        ("deleteChannel", 204): erasing.delete_channel(ada, ada.channel()["id"]),
        ("openUnsubscribePage", 303): cleartext.get(node.http + "/auth/unsubscribe/AAAA"),
        ("rotateKeys", 200): ada.post("/v1/cluster/keys/rotate"),
        ("drainNode", 404): ada.post("/v1/cluster/nodes/nobody/drain"),
        ("removeNode", 409): ada.post(f"/v1/cluster/nodes/{node.ready_line()[1]}/remove"),
    }
    ended = eve.get("/auth/sessions").json()["items"][0]["id"]
    asked |= {
        ("endSession", 204): eve.delete(f"/auth/sessions/{ended}"),
        ("endSession", 404): eve.delete(f"/auth/sessions/{ended}"),
        ("endOtherSessions", 204): eve.delete("/auth/sessions"),
        ("endOtherSessions", 401): signed_out(again[0]).delete("/auth/sessions"),
        ("changePassword", 422): eve.put("/v1/users/me/password", {"current_password": "?", "new_password": "a longer one"}),
        ("resetPassword", 204): ada.put(f"/v1/admin/users/{other.id}/password", {"new_password": "a longer one"}),
        ("resetPassword", 404): ada.put("/v1/admin/users/usr_00000000000000000000000000/password", {"new_password": "a longer one"}),
        ("logout", 204): eve.post("/auth/logout", {"refresh_token": eve.grant["refresh_token"]}),
        ("logout", 401): signed_out(eve).post("/auth/logout"),
    }
    assert {operation for operation, _ in asked} == set(LEFT_OUT)
    for (operation, status), answer in asked.items():
        assert answer.status_code == status, f"{operation}: {answer.status_code} {answer.text}"
        operations.find_operation_by_id(operation).validate_response(answer)


def test_oauth_answers_as_the_contract_says(alone, contract):
    """It is off for the generated requests, because its public URL would change other answers."""
    operations = schemathesis.openapi.from_dict(strict(contract))
    ada = register(alone, "ada")
    oauth.allow_clients(ada)
    added = ada.post(oauth.CLIENTS, {"name": "Wiki", "redirect_uris": [oauth.CALLBACK], "confidential": True})
    app = oauth.App.registered(alone)
    holder = app.connect(ada, scope="write")
    app.connect(ada)
    own, everyones = ada.get(oauth.GRANTS), ada.get(oauth.ALL_GRANTS)
    for response, status in [
        (added, 201), (own, 200), (everyones, 200), (ada.get(oauth.CLIENTS), 200),
        (ada.post("/v1/oauth/check", {"query": app.query()}), 200), (ada.post("/v1/oauth/check", {"query": ""}), 400),
        (ada.post(oauth.GRANTS, {"query": app.query(), "allow": True}), 200),
        (holder.post("/v1/messages", {"channel_id": ada.channel()["id"], "text": "a"}), 202),
    ]:
        assert response.status_code == status, response.text
        operations[response.request.url.path][response.request.method].validate_response(response)


# Requests that are wrong because they are long are refused for that.
CONFIGURATION = """
[checks.negative_data_rejection]
expected-statuses = [400, 401, 403, 404, 405, 406, 409, 413, 414, 415, 422, 428, 429, 431, "5xx"]

# What tools post is theirs to define: the contract says little of it, and the rest is refused with Slack's words.
[[operations]]
include-path-regex = "^(/api/v1/hooks.incoming|/hooks)/"
checks.positive_data_acceptance.expected-statuses = ["2xx", 400, 401, 403, 404, 409, 413, 429, "5xx"]

# Slack's calls answer 200 whatever comes, with the error in the body.
[[operations]]
include-path-regex = "^/api/((apps|auth|chat|files)[.]|[{]method)"
# A valid text can be too long for the query string.
checks.positive_data_acceptance.expected-statuses = ["2xx", "3xx", 401, 403, 404, 409, 429, 431, "5xx"]
checks.negative_data_rejection.expected-statuses = ["2xx", 400, 401, 403, 404, 405, 413, 415, 429, "5xx"]

# No schema says which addresses can be posted to, nor that two commands may not have one name.
[[operations]]
include-path-regex = "^/v1/(webhooks/outgoing|bots/.*/(commands|app)|commands|apps)"
checks.positive_data_acceptance.expected-statuses = ["2xx", 401, 403, 404, 409, 422, 429, "5xx"]

# No schema says which tokens are valid, or which addresses can be mailed to.
[[operations]]
include-path-regex = "^/(auth/(email|links|password|unsubscribe)/|v1/admin/(mail|invites|users/.*/email)|v1/users/me/email)"
checks.positive_data_acceptance.expected-statuses = ["2xx", 303, 401, 403, 404, 409, 410, 422, 429, "5xx"]
# A password's minimum is in bytes, and `minLength` counts characters. One that is long enough gets 410 for its token.
checks.negative_data_rejection.expected-statuses = [400, 401, 403, 404, 405, 409, 410, 413, 414, 415, 422, 429, 431, "5xx"]

# No schema says which password, credential or ticket is the right one.
[[operations]]
include-path-regex = "^/auth/(login$|totp|passkeys|recovery-codes)"
checks.positive_data_acceptance.expected-statuses = ["2xx", 400, 401, 403, 404, 409, 422, 429, "5xx"]

# No schema says which providers are configured.
[[operations]]
include-path-regex = "^/v1/admin/scim/token"
checks.positive_data_acceptance.expected-statuses = ["2xx", 401, 403, 404, 409, 422, 429, "5xx"]

# No schema says which accounts exist. A bad item of a batch is reported in a 200.
[[operations]]
include-path-regex = "^/v1/admin/import/"
checks.positive_data_acceptance.expected-statuses = ["2xx", 401, 403, 404, 409, 413, 422, 429, "5xx"]
checks.negative_data_rejection.expected-statuses = ["2xx", 400, 401, 403, 404, 405, 409, 413, 414, 415, 422, 429, 431, "5xx"]

# No schema says which node ids or subjects are well-formed.
[[operations]]
include-path-regex = "^/v1/(cluster/can-stop|admin/users/.*/identities/)"
checks.positive_data_acceptance.expected-statuses = ["2xx", 401, 403, 404, 409, 422, 429, "5xx"]

# No schema says that a hold must name something that exists, or that a change must add to it.
[[operations]]
include-path-regex = "^/v1/admin/holds"
checks.positive_data_acceptance.expected-statuses = ["2xx", 401, 403, 404, 409, 422, 429, "5xx"]

# No schema says which export tokens are valid.
[[operations]]
include-path-regex = "^/v1/admin/export"
checks.positive_data_acceptance.expected-statuses = ["2xx", 401, 403, 404, 409, 422, 429, "5xx"]

# With `ids`, the other parameters are ignored.
[[operations]]
include-operation-id = "findUsers"
checks.negative_data_rejection.expected-statuses = ["2xx", 400, 401, 403, 404, 405, 414, 422, 429, 431, "5xx"]

# What a merge patch makes of the settings is judged, not the patch.
[[operations]]
include-operation-id = "changeSettings"
checks.positive_data_acceptance.expected-statuses = ["2xx", 401, 403, 404, 409, 422, 429, "5xx"]
checks.negative_data_rejection.expected-statuses = ["2xx", 400, 401, 403, 404, 405, 409, 413, 415, 422, 429, "5xx"]

# Nor how large a file may be here, or whether its bytes have been sent.
[[operations]]
include-path-regex = "^/v1/files"
checks.positive_data_acceptance.expected-statuses = ["2xx", 302, 401, 403, 404, 409, 413, 422, 429, "5xx"]
"""


def renew_token(person, file):
    """A slow run outlasts an access token, and the contract allows 401 everywhere. The hooks read the file."""
    response = cleartext.post(person.node.http + "/auth/refresh", timeout=30,
                              json={"refresh_token": person.grant["refresh_token"]})
    person.grant |= response.raise_for_status().json()
    person.http.headers["Authorization"] = f"Bearer {person.token}"
    file.with_suffix(".new").write_text(person.token)
    file.with_suffix(".new").replace(file)


# Coverage sends each parameter and field in every way that its schema tells apart; fuzzing takes most of the time.
# Each run changes its node, so the mark `heavy` puts them into different groups.
@pytest.mark.long
@pytest.mark.parametrize("phases", [pytest.param("examples,coverage", marks=pytest.mark.heavy), "examples,coverage,fuzzing"])
def test_a_node_does_what_the_contract_says(node, contract, things, tmp_path, phases):
    ada, known = things
    described = strict(contract)
    # Only the description says that `until` needs `dnd`. The fuzzer reads the schema, so it must be told too.
    choice = described["paths"]["/v1/presence"]["put"]["requestBody"]["content"]["application/json"]["schema"]
    _, without_end = choice["anyOf"]
    without_end["properties"]["until"] = {"type": "null"}
    (tmp_path / "contract.json").write_text(json.dumps(described))
    (tmp_path / "schemathesis.toml").write_text(CONFIGURATION)
    # One worker: of two threads that parse, one ends with a SystemError now and then (CPython 3.11, gh-106905).
    argv = [sys.executable, "-m", "schemathesis.cli", "run", "contract.json", "--url", node.http, "--checks", "all",
            "-H", f"Authorization: Bearer {ada.token}", "--phases", phases, "--max-examples", "40", "--seed", SEED,
            "--workers", "1", "--continue-on-failure", "--generation-database", "none", "--no-color", "--warnings", "off"]
    # On a busy machine this check measures the machine.
    argv += ["--suppress-health-check", "too_slow"]
    for operation in LEFT_OUT:
        argv += ["--exclude-operation-id", operation]
    environment = {**os.environ, "SCHEMATHESIS_HOOKS": "roostkit.contract_hooks",
                   "PYTHONPATH": str(Path(__file__).parents[1]), "CONTRACT_THINGS": json.dumps(known),
                   "CONTRACT_TOKEN": ada.token}
    renew_token(ada, tmp_path / "token")
    # Beside three browser tests, the fuzzer may get only a tenth of a core.
    with futures.ThreadPoolExecutor(1) as pool:
        running = pool.submit(subprocess.run, argv, cwd=tmp_path, env=environment, timeout=3_600, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        while futures.wait([running], timeout=300).not_done:
            renew_token(ada, tmp_path / "token")
    ran = running.result()
    assert ada.get("/v1/users/me").status_code == 200, "the session has ended, so later requests tested nothing"
    assert ran.returncode == 0, ran.stdout[-20_000:]
    assert re.search(r"Tested: (\d+)", ran.stdout)[1] == str(
        sum(len(methods) for methods in contract["paths"].values()) - len(LEFT_OUT))
    assert node.is_running(), node.tail()

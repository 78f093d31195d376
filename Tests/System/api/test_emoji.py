"""The standard emoji table: on the server, in the web client, and across the upgrade to data version 4."""
import re
from urllib.parse import quote

from roostkit import cleartext, load
from roostkit.nodes import Cluster
from roostkit.rest import check_problem, login, register, unique

OPTIONS = ["--registration", "open", "--rate-limits", "off"]


def react(person, message, emoji, method="PUT"):
    answer = person.http.request(method, f"/v1/messages/{message}/reactions/{quote(emoji)}")
    assert answer.status_code < 300, answer.text


def reactions(person, message):
    """Checks that the state machine and the history in SQLite agree."""
    def counts(groups):
        return [(group["emoji"], group["count"]) for group in groups]
    listed = counts(person.get(f"/v1/messages/{message}/reactions").json()["items"])
    assert counts(person.get(f"/v1/messages/{message}").json()["reactions"]) == listed
    return listed


def standard_names(person):
    return {name: entry["emoji"] for entry in person.get("/v1/emoji").json()["standard"] for name in entry["names"]}


def conversation(node):
    ada, ben = register(node, unique("ada")), register(node, unique("ben"))
    channel = ada.channel()["id"]
    ben.post(f"/v1/channels/{channel}/join")
    return ada, ben, ada.say(channel, "Lunch")["id"]


def test_names_of_slack_and_github_are_one_reaction_with_their_character(cluster):
    ada, ben, message = conversation(cluster.nodes[0])
    spellings = {"yum": "😋", "flag-de": "🇩🇪", "fox_face": "🦊", "technologist::skin-tone-4": "🧑🏽‍💻"}
    for name, character in spellings.items():
        react(ada, message, name)
        react(ben, message, character)
    assert reactions(ada, message) == [(character, 2) for character in spellings.values()]
    check_problem(ada.post("/v1/emoji", {"name": "yum", "alias": "🍕"}), 409, "name_taken")


def test_the_server_and_the_web_client_have_the_same_names(cluster):
    node = cluster.nodes[0]
    ada = register(node, unique("ada"))
    (address,) = re.findall(r'"(page/[^"]+/emoji-table\.js)"', cleartext.get(node.http + "/").text)
    rows = re.findall(r"([^`|\n]+)\|[^|\n]*\|([^|\n]+)\|", cleartext.get(f"{node.http}/{address}").text)
    assert {name: character for character, names in rows for name in names.split()} == standard_names(ada)
    assert len(rows) > 1800
    assert ada.get("/v1/emoji", params={"custom_only": "true"}).json()["standard"] == []


def test_finalizing_merges_old_spellings_and_keeps_custom_emoji():
    with Cluster(1, [*OPTIONS, "--feature-versions", "1-3"]) as cluster:
        cluster.start()
        node = cluster.nodes[0]
        ada, ben, message = conversation(node)
        assert ada.post("/v1/emoji", {"name": "parrot", "alias": "🎉"}).status_code == 201
        for person, emoji in [(ada, "yum"), (ada, "😋"), (ben, "yum"), (ada, "parrot"), (ada, "🦜")]:
            react(person, message, emoji)
        assert reactions(ada, message) == [("yum", 2), ("😋", 1), ("parrot", 1), ("🦜", 1)]
        assert "yum" not in standard_names(ada)

        def restart():
            node.terminate()
            node.options = OPTIONS
            node.start().wait_ready(30)
            return login(node, ada.name), login(node, ben.name)

        def shows(*expected):
            path = f"/v1/messages/{message}/reactions"
            load.until(lambda: len(ada.get(path).json()["items"]) == len(expected), 30)
            assert reactions(ada, message) == list(expected)

        ada, ben = restart()
        shows(("yum", 2), ("😋", 1), ("parrot", 1), ("🦜", 1))
        assert ada.post("/v1/cluster/upgrade/finalize").status_code == 204
        shows(("😋", 2), ("parrot", 1), ("🦜", 1))

        ada, ben = restart()
        names = standard_names(ada)
        assert names["yum"] == "😋" and "parrot" not in names
        react(ben, message, "parrot")
        react(ada, message, "😋", "DELETE")
        shows(("😋", 1), ("parrot", 2), ("🦜", 1))
        react(ben, message, "yum", "DELETE")
        shows(("parrot", 2), ("🦜", 1))

        assert ada.delete("/v1/emoji/parrot").status_code == 204
        shows(("🦜", 2))

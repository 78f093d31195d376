"""After `finalize`, each index gets the terms for parts of words while its node serves. Erasure holds throughout."""

import json

import pytest
from roostkit import folders, samples
from roostkit.lived_in import lived_in
from roostkit.load import until
from roostkit.metrics import metric
from roostkit.nodes import Cluster
from roostkit.releases import at_data_version
from roostkit.rest import login
from roostkit.rights import ok

pytestmark = [pytest.mark.long, pytest.mark.heavy]
OPTIONS = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
PATIENCE = 180


def text_and_terms(name):
    """A text, and its terms of each kind: the word, an inner part, an ending, a spelling and a decoded word."""
    text = f"Küchen{name} old{name.title()} %76{name}"
    return text, [f"kuchen{name}", f"\x02{name}", f"\x03{name[::-1]}", f"\x04kuechen{name}", f"\x02v{name}"]


def held(node, name):
    files = folders.of_files(node.data / "shards", lambda path: path.read_bytes()).values()
    return [any(term.encode() in data for data in files) for term in text_and_terms(name)[1]]


def found(person, q):
    query = {"q": q, "fallback": "prefix"}
    given = until(lambda: (given := person.get("/v1/search/messages", params=query)).status_code != 503 and given)
    return [hit["message"]["id"] for hit in ok(given)["items"]]


def left(node):
    return metric(node, "roost_search_migration_rows")


def restart(node, program=None):
    node.terminate(PATIENCE)
    node.program = program
    node.start().wait_ready(PATIENCE)


def test_no_term_of_an_erased_text_stays_after_a_rollback_or_in_the_middle_of_the_renewal():
    with Cluster(1, OPTIONS) as cluster:
        [node], previous = cluster.nodes, at_data_version(5)
        node.program = previous
        sample = lived_in(cluster.start(), people=20, channels=10, messages=20_000, days=365)
        restart(node)
        ada = login(node, "ada")
        names = ("kept", "rollback", "middle", "edited", "later")
        places = dict.fromkeys(names, sample.channel_ids["general"]) | {"later": ada.channel()["id"]}
        ids = {name: ada.say(places[name], text_and_terms(f"zq{name}")[0])["id"] for name in names}
        assert found(ada, "Küchenzqroll") == [ids["rollback"]] and found(ada, "zqrollback") == []
        assert held(node, "zqrollback") == [True, False, False, False, False] and left(node) == 0

        restart(node, previous)
        ok(ada.delete(f"/v1/messages/{ids['rollback']}"))
        assert found(ada, "Küchenzqroll") == []
        restart(node)
        ok(ada.post("/v1/cluster/upgrade/finalize"))
        assert left(node) > 0
        ok(ada.delete(f"/v1/messages/{ids['middle']}"))
        ok(ada.patch(f"/v1/messages/{ids['edited']}", {"text": "Zqkaffeekanne"}))
        ok(ada.get("/v1/search/messages", params={"q": "deploy", "fallback": "prefix"}))
        node.kill()
        node.start().wait_ready(PATIENCE)
        until(lambda: left(node) == 0 and found(ada, "zqkept") == [ids["kept"]], PATIENCE, "the end of the renewal")
        assert found(ada, "ffeekanne") == [ids["edited"]]
        assert found(ada, "Kuechenzqlater") == [ids["later"]] and all(held(node, "zqlater"))
        ok(ada.delete(f"/v1/messages/{ids['later']}"))
        assert found(ada, "zqlater") == []

        # A node takes a checkpoint when it starts, so a restart stands in for five minutes.
        restart(node)
        for name in names[1:]:
            until(lambda name=name: not any(held(node, f"zq{name}")), 60, f"the erasure of '{name}'")
        assert all(held(node, "zqkept"))
        assert "Search indexing failed" not in (node.folder / "log").read_text()


@pytest.mark.parametrize("name", samples.names())
def test_a_stored_sample_is_searchable_by_parts_after_finalize(name):
    with samples.opened(name) as (node, _, _):
        stored = json.loads((node.folder / samples.ANSWERS).read_text())
        ada = samples.sign_in(node, "ada", stored["password"], stored.get("kept"))
        whole = found(ada, '"corrected"')
        assert whole
        # The newest sample has its data version already.
        assert ada.post("/v1/cluster/upgrade/finalize").status_code in (204, 409)
        until(lambda: found(ada, "rected") == whole, PATIENCE, "the terms of parts")

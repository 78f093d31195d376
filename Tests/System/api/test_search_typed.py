"""What a person typed or pasted comes first, shows why it was found, and matches other punctuation."""

import pytest
from roostkit import cleartext
from roostkit.bots import make
from roostkit.files import upload
from roostkit.load import until
from roostkit.oauth import tool
from roostkit.rights import ok

pytestmark = pytest.mark.neighbours

HOOKS = "/v1/webhooks/incoming"
ERROR = "Error: the package could not be loaded"


def page(person, channel, q, kind="messages", **more):
    # A search gives up after a second on one shard, and a client then asks again.
    query = {"q": q, "channel_id": channel, "fallback": "prefix", **more}
    return ok(until(lambda: (given := person.get(f"/v1/search/{kind}", params=query)).status_code != 503 and given))


def texts(hits):
    return [hit["message"]["text"] for hit in hits]


def exact(person, channel, q, **more):
    return texts(page(person, channel, q, exact_matches="true", **more).get("exact_matches", []))


def channel_with(person, posted):
    channel = person.channel()["id"]
    for text in posted:
        person.say(channel, text)
    return channel


def joined_bot(owner, channel):
    bot = make(owner)
    bot.post(f"/v1/channels/{channel}/join").raise_for_status()
    return bot


def test_exact_matches_stand_beside_an_unchanged_page(ada):
    channel = channel_with(ada, [f"port {number}" for number in range(4)] + ["ask support"] * 3)
    plain, first = (page(ada, channel, "port", limit=2, **more) for more in ({}, {"exact_matches": "true"}))
    assert texts(first.pop("exact_matches")) == ["port 3", "port 2", "port 1"] and first == plain
    assert exact(ada, channel, "port", cursor=first["next_cursor"]) == []
    assert exact(ada, channel, "port", sort="relevance") == []
    assert [q for q in ('"port"', "*port", "port*", "port -from:me", "support") if exact(ada, channel, q)] == []

    result = tool(joined_bot(ada, channel), "search_messages", query=f"port in:{channel}").json()["result"]
    note, *lines = result["content"][0]["text"].splitlines()
    assert "first 3 messages are exact" in note
    assert [line.split(": ")[-1] for line in lines] == ["port 3", "port 2", "port 1", *["ask support"] * 3, "port 0"]


@pytest.mark.parametrize(
    ("typed", "newer"),
    [
        ("OPS-77", "OPS-771"),
        ("10.0.0.12", "10.0.0.123"),
        ("what is left", "left is what"),
        ('in library("sf"): no package', "no sf package in this library"),
        ("exit code -11", "exit code 11"),
        ("gcc -std=gnu2x -g -O2", "gcc"),
        ("-Xmx4g", "any other text"),
        ("v1.2", "ship v1.2.3"),
        ("2.4", "bump to 1.2.4"),
        ("pytest --lf", "pytest lf thing"),
        ("--verbose", "that was verbose"),
        ("PAY-7", "we pay 7 euros"),
        (".env", "It ends. Env is broken"),
        ("a != null", "a == null"),
    ],
)
def test_a_pasted_text_finds_itself(ada, typed, newer):
    assert exact(ada, channel_with(ada, [f"**{typed}**", *[newer] * 4]), typed) == [f"**{typed}**"]


@pytest.mark.parametrize(
    ("typed", "written"),
    [
        ("終了コード -11 で失敗", "プロセスの終了コード -11 で失敗しました"),
        ("返回值 -1", "返回值 -1表示失败"),
        ("echec -11", "Échec -11"),
        ("bug 77 exits -11", "Bug #77 exits -11"),
        ("select count* from -1", "select count* from -1"),
    ],
)
def test_a_text_with_a_dash_is_cut_into_words_as_the_index_does(ada, typed, written):
    channel = channel_with(ada, [written, written.replace("-", "")])
    assert exact(ada, channel, typed) == [written]


def test_a_text_with_a_dash_is_found_behind_many_without_it(ada):
    channel = channel_with(ada, ["exit code -1", *["exit code 1"] * 70])
    assert exact(ada, channel, "exit code -1") == ["exit code -1"]


def test_other_punctuation_is_exact_only_if_no_message_has_that_of_the_query(ada):
    channel = channel_with(ada, ["the disk is full, again.", "the disk is full again", *["again full is disk"] * 3])
    assert exact(ada, channel, "disk is full, again") == ["the disk is full, again."]
    assert exact(ada, channel, "disk is full: again") == ["the disk is full again", "the disk is full, again."]


def test_a_text_with_a_dash_is_found_by_relevance_too(ada):
    channel = channel_with(ada, ["exit code -11", "exit code 11"])
    assert exact(ada, channel, "exit code -11", sort="relevance") == ["exit code -11"]


def test_the_excerpt_of_an_exact_match_begins_at_its_punctuation(ada):
    before = "Earlier it gave return value 22. " + "Nothing happened. " * 100
    channel = channel_with(ada, [before + "return value -22"])
    [hit] = page(ada, channel, "return value -22", exact_matches="true")["exact_matches"]
    assert hit["matches"][hit["best_match"]]["offset"] == len(before)


def test_an_excluded_word_is_no_exact_match(ada):
    channel = channel_with(ada, ["plan draft", "plan-draft", "plan - draft", "plan draft, see -draft", *["plan"] * 4])
    assert [q for q in ("plan -draft", 'plan -"draft"', "plan draft*") if exact(ada, channel, q)] == []


@pytest.mark.parametrize(
    ("typed", "before", "best"),
    [
        (ERROR, "The package is old. " * 150, ERROR),
        ("port", "Ask support. ", "port"),
        ("disk full", "😀 The disk is not yet full, but then: ", "disk full"),
        ("no file or no folder", "A file is in a folder. Then: ", "no file or no folder"),
    ],
    ids=["beyond a hundred marks", "whole word", "closest", "repeated word"],
)
def test_an_excerpt_begins_at_the_best_place(ada, typed, before, best):
    [hit] = page(ada, channel_with(ada, [before + best]), typed)["items"]
    assert hit["matches"][hit["best_match"]]["offset"] == len(before.encode("utf-16-le")) // 2


def test_the_excerpt_of_a_file_shows_the_best_place(ada):
    channel, text = ada.channel()["id"], "The package is old.\n" * 1000 + f"{ERROR} by python3.11\nDone.\n"
    file = upload(ada, channel, "build.log", text.encode())["id"]
    ok(ada.post("/v1/messages", {"channel_id": channel, "text": "", "file_ids": [file]}))
    [hit] = until(lambda: page(ada, channel, ERROR)["items"], 90, "the file's text")
    assert ERROR in hit["files"][0]["excerpt"]
    assert ERROR in page(ada, channel, ERROR, "files")["items"][0]["excerpt"]
    assert "python3.11" in page(ada, channel, "python 3.11", "files")["items"][0]["excerpt"]


ALIKE = [
    ("18182", "#18182"),
    ("Wi-Fi", "wifi"),
    ("e-mail", "email"),
    ("on-call", "oncall"),
    ("stand-ups", "standups"),
    ("USB-C", "usbc"),
    ("OPS-1234", "OPS1234"),
    ("2500", "$2,500.00"),
    ("$12,700.00", "12700"),
    ("1.234.567", "1234567"),
    ("7’300", "7300"),
    ("8400.5", "€8,400.50"),
    ("3.15.4", "v3.15.4"),
    ("python3.11", "python 3.11"),
    ("веб-сайт", "вебсайт"),
    ("6100", "€6100"),
    ("555-123-4567", "5551234567"),
    ("2026-01-05", "20260105"),
    ("go1.22", "go 1.22"),
]
UNLIKE = [("23", "2.3"), ("4.1", "4.10"), ("a long", "along"), ("it's top", "stop"), ("56.78", "5678")]
UNLIKE += [("2024.1", "2024.10"), ("5 minutes", "$5.00")]


@pytest.mark.parametrize("step", [1, -1])
def test_punctuation_matches_both_ways(ada, step):
    pairs = [pair[::step] for pair in ALIKE]
    channel = channel_with(ada, [written for written, _ in pairs])
    for written, typed in pairs:
        for sort in ("newest", "relevance"):
            hits = page(ada, channel, typed, sort=sort)["items"]
            assert written in texts(hits) and all(hit["matches"] for hit in hits), typed


def test_other_numbers_and_quoted_words_stay_apart(ada):
    pairs = [*UNLIKE, *((written, f'"{typed}"') for written, typed in ALIKE)]
    channel = channel_with(ada, [written for written, _ in pairs])
    # The index joins words across an apostrophe, as in O'Brien.
    assert [typed for _, typed in pairs if page(ada, channel, typed)["items"]] == ['"7300"']


def test_bots_and_webhooks_can_be_left_out(cluster, ada):
    channel = channel_with(ada, ["deploy by hand"])
    assert page(ada, channel, "is:bot")["items"] == []
    bot, hook = joined_bot(ada, channel), ok(ada.post(HOOKS, {"channel_id": channel, "name": "CI"}))
    file = upload(bot, channel, "report.txt", b"a")["id"]
    ok(bot.post("/v1/messages", {"channel_id": channel, "text": "deploy by bot", "file_ids": [file]}))
    cleartext.post(hook["url"], json={"text": "deploy by webhook"}, timeout=20).raise_for_status()
    ada.delete(f"{HOOKS}/{hook['id']}").raise_for_status()
    expected = {
        "deploy is:bot": ["deploy by webhook", "deploy by bot"],
        "-is:bot": ["deploy by hand"],
        f"is:bot from:me from:@{bot.name}": ["deploy by bot"],
        "is:bot from:me": [],
        "is:bot -is:bot": [],
    }
    for node in cluster.nodes:
        assert {q: texts(page(ada.on(node), channel, q)["items"]) for q in expected} == expected
    assert [len(page(ada, channel, f"report {dash}is:bot", "files")["items"]) for dash in ("", "-")] == [1, 0]

"""The client's Markdown scanner finds the same entities as the server."""
import random
import re
from pathlib import Path

import pytest
from roostkit.browser import Browser
from roostkit.nodes import Cluster
from roostkit.rest import register

pytestmark = [pytest.mark.usefixtures("chromium"), pytest.mark.long]
DOCS = Path(__file__).parents[3] / "docs"
SCAN = """
const [texts, done] = arguments
const start = document.querySelector("script[src$='/start.js']").src
import(new URL("state/markdown.js", start)).then(({ scan }) => done(texts.map((text) => scan(text))), done)
"""
LINE_STARTS = ["", "", "", "", "> ", ">> ", " > ", "- ", "  - ", "    * ", "1. ", "12) ", "- [ ] ", "- [X] ", "# ",
               "### ", "####### ", "---", "* * *", "```", "```js", "~~~", "````", "    ```", "\t", "| ", "-", "+ "]
PIECES = [
    *"*_~`[]()<>\\|:#@./-!,'\"&=", *"      ", "**", "**", "***", "__", "~~", "``", "```", "\t", "\r", "\u00a0",
    "word", "a", "2", "é", "日本語", "שלום", "ไทย", "😀", "**bold**", "*it*", "_it_", "~~no~~", "`code`", "` a `",
    "snake_case", "__init__.py", "os.__file__", "2*3*4", "¯\\_(ツ)_/¯", "C:\\temp\\*.log", "\\\\server",
    "\\d+\\.", "\\*", "@ada", "@Ben.Lee", "@ben.lee.x", "@design", "@nobody", "@here", "@all", "@channel",
    "@all-hands", "a@ada.org", "x.org/@ada", "#plans", "#Plans",
    "#会議", "#none", "#12", ":tada:", ":+1::skin-tone-3:", ":100:",
    "10:30:00", "https://example.org", "HTTP://example.org/a_(b)?c=日本", "www.example.org",
    "mailto:a@b.org", "http://", "https://a@b.c",
    "[text](https://example.org/a)", "](https://example.org)", "<https://example.org/a>",
]


def seeded_text(seed, references):
    generator = random.Random(seed)

    def words(most):
        return "".join(generator.choices(PIECES + references, k=generator.randint(0, most)))

    lines = [generator.choice(LINE_STARTS) + words(generator.choice([0, 4, 14]))
             for _ in range(generator.randint(1, 5))]
    if seed % 10 == 0:
        lines[1:1] = [f"| {words(3)} | {words(3)} |", generator.choice(["| --- | :-: |", ":- | -:"]),
                      f"{words(3)}|{words(3)}"]
    return "\n".join(lines).strip() or "empty"


def documented_examples():
    names = ("guide/messages.md", "guide/search.md", "api/formats.md", "api/rules.md")
    pages = [(DOCS / name).read_text() for name in names]
    examples = {found[1].strip() for page in pages
                for found in re.findall(r"(?<!`)(`{1,2})(?!`)(.+?)(?<!`)\1(?!`)", page)}
    paragraphs = {paragraph.strip() for page in pages for paragraph in page.split("\n\n")}
    return sorted(text for text in examples | paragraphs if text and len(text) < 4000)


def test_the_scanner_agrees_with_the_server():
    with Cluster(1) as cluster:
        node = cluster.start().nodes[0]
        ada, ben = register(node, "ada"), register(node, "ben.lee")
        channel, _ = ada.channel("plans"), ada.channel("会議")
        assert ben.post(f"/v1/channels/{channel['id']}/join").is_success
        assert ada.post("/v1/groups", {"handle": "design", "user_ids": [ben.id]}).is_success
        ben.say(channel["id"], "hello @design")
        references = [f"<#{channel['id']}>", f"<#{channel['id']}.2>"]
        texts = documented_examples() + [seeded_text(seed, references) for seed in range(2000)]
        texts += [":tada: " * 60, "**a** " * 510, "@ada " * 60]
        with Browser(node.http) as page:
            page.sign_in("ada")
            page.go(f"#/c/{channel['id']}")
            page.sees("@design", ".message .mention")
            scanned = page.driver.execute_async_script(SCAN, texts)
        assert len({entity["type"] for entities in scanned for entity in entities}) == 20, "every type occurs"
        differences = []
        for text, entities in zip(texts, scanned, strict=True):
            response = ada.post("/v1/markdown", {"channel_id": channel["id"], "text": text})
            assert response.status_code == 200, response.text
            expected = response.json()["parsed"]["entities"]
            if entities != expected:
                differences.append((text, [each for each in entities if each not in expected],
                                    [each for each in expected if each not in entities]))
        report = "\n".join(f"{text!r}\n  invented {invented}\n  missed {missed}"
                           for text, invented, missed in sorted(differences, key=lambda each: len(each[0]))[:12])
        assert not differences, f"{len(differences)} of {len(texts)} differ:\n{report}"

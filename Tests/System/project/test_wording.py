"""Keeps the project's former private vocabulary out of the OpenAPI document, --help and the metrics' help."""
import json
import re
import subprocess

from roostkit.nodes import ROOT, binary

# Each pattern, and the standard term to use instead.
REPLACEMENTS = {
    r"can not": "cannot",
    r"anew": "again, rebuilt",
    r"under way": "in flight, in progress",
    r"for ever": "permanently",
    r"oneself|one's": "you, your",
    r"no such thing": "not found",
    r"the contract": "the OpenAPI document",
    r"index of texts": "search index",
    r"bucket of files": "S3 bucket",
    r"repetitions?": "retry",
    r"pictures?": "image",
    r"films?": "video",
    r"stands? in": "is in",
    r"lies? ahead": "be in the future",
    r"look(s|ed)? through": "scan",
    r"founds|founded|founding|founder": "bootstrap",
    r"bury|buried|given up": "mark dead",
    r"steward": "coordinator",
    r"mend(s|ed)?": "repair",
    r"well again|do(es)? (not do )?its work": "recovered, available",
    r"rotten": "corrupt",
    r"setbacks?": "disk fault",
    r"vouche[rd]": "leadership confirmation",
    r"patience": "timeout",
    r"errands?": "delivery job",
    r"own things": "Account",
}


def findings(texts):
    return [f"{text!r}: write {term!r} instead of {found[0]!r}"
            for text in texts for pattern, term in REPLACEMENTS.items()
            if (found := re.search(rf"\b({pattern})\b", re.sub(r"`[^`]*`", "", text), re.I))]


def strings_at(keys, value, key=None):
    """All strings in a JSON value that are stored under one of these keys, directly or in a list."""
    if isinstance(value, dict):
        return [text for name, item in value.items() for text in strings_at(keys, item, name)]
    if isinstance(value, list):
        return [text for item in value for text in strings_at(keys, item, key)]
    return [value] if isinstance(value, str) and key in keys else []


def test_the_openapi_document_uses_standard_terms(cluster):
    document = cluster.admin.get("/openapi.json").json()
    texts = strings_at({"summary", "description", "tags"}, document)
    assert "Reactivate a user." in texts and {"Account", "Webhooks", "Bots"} <= set(texts)
    assert findings(set(texts)) == []


def test_help_uses_standard_terms():
    dump = subprocess.run([binary(), "--experimental-dump-help"], check=True, capture_output=True, timeout=60).stdout
    texts = strings_at({"abstract", "discussion"}, json.loads(dump))
    assert "Run a node." in texts
    assert findings(set(texts)) == []


def test_the_help_of_metrics_uses_standard_terms():
    # test_docs.py checks that this page has every metric, with the help text that the program reports.
    rows = re.findall(r"^\| `roost_.*\| (.+) \|$", (ROOT / "docs/admin/metrics.md").read_text(), re.M)
    assert "Shard replicas on this node." in rows
    assert findings(rows) == []

"""MkDocs hooks that make one site of the repository's pages, which are written to be read on a forge."""

import json
import posixpath
import re
from importlib.metadata import distribution
from pathlib import Path
from typing import Any

import forge
from mkdocs.structure.files import File  # type: ignore[import-not-found]

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
# Weights in search, by the start of a page's path. The first match counts, and other pages weigh 1.
WEIGHTS = {
    (
        "docs/internals/",
        "ARCHITECTURE",
        "CONTRIBUTING",
        "NOTICE",
        "Web/",
        "bench/",
        "sample/",
    ): 0.03,
    (
        "docs/admin/backup-reference",
        "docs/admin/sign-on-reference",
        "docs/admin/options",
        "docs/admin/metrics",
        "docs/api/errors",
        "docs/api/reference/",
        "docs/api/slack",
        "CHANGELOG",
        "GLOSSARY",
    ): 0.25,
    ("docs/api/",): 0.5,
}
# The theme's search has no settings for these. Each replaces a piece of its minified worker, whose version is pinned.
SEARCH_CHANGES = {
    # It searches every word as a prefix, which turns off stop words and stemming: "do" finds "doctor".
    # Search by the stem instead, and by prefix only if that is long or the word is not complete yet.
    "e=ce(e),!e)": r"""e=ce(e).replace(/(?<!\S)(\w+)\*/g, (typed, word) => {
        const token = new lunr.Token(word.toLowerCase())
        if (!lunr.stopWordFilter(token)) return ""
        const stem = lunr.stemmer(token).toString()
        return stem in this.index.invertedIndex ? stem + (stem.length > 4 ? "*" : "") : typed
    }).trim(),this.index.pipeline.reset(),!e)""",
    # The share of the query's words that a hit has counts for more than one word in a title.
    "score:a*(1+K(g,2))": "score:a*(c.parent?1:2)*(g-!c.parent)**3",
}
# The part of the manual that each page is in, by the page's address.
PARTS: dict[str, str] = {}


def site_path(path: str) -> str:
    """Where a file of the repository is in the site. docs/README.md takes the place of the home page."""
    return "about.md" if path == "README.md" else path.removeprefix("docs/")


def resolved(page: str, target: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), target.partition("#")[0]))


def linked(page: str) -> list[str]:
    """The files that a page links to, in order."""
    paths = []

    def note(text: str, target: str) -> str:
        paths.append(resolved(page, target))
        return text

    if (ROOT / page).exists():
        forge.with_links((ROOT / page).read_text(), note)
    return paths


def navigation(entries: list[Any]) -> list[Any]:
    result: list[Any] = []
    for entry in entries:
        if isinstance(entry, dict):
            [(title, value)] = entry.items()
            result.append({title: navigation(value) if isinstance(value, list) else site_path(value)})
        elif entry.endswith("/"):
            index = entry + "README.md"
            pages = [path for path in linked(index) if path.startswith(entry) and path.endswith(".md")]
            result += [site_path(path) for path in dict.fromkeys([index, *pages])]
        else:
            result.append(site_path(entry))
    return result


def with_search_changes(worker: str) -> str:
    for old, new in SEARCH_CHANGES.items():
        if worker.count(old) != 1:
            raise LookupError(f"the theme's search has changed; adapt {old} in SEARCH_CHANGES")
        worker = worker.replace(old, new)
    return worker


def on_config(config: Any) -> None:
    config.nav = navigation(config.nav)
    # Both need the site's address, which is not known.
    config.theme.static_templates.clear()


def on_files(files: Any, config: Any) -> None:
    def add(uri: str, source: Path) -> None:
        files.append(File.generated(config, uri, abs_src_path=str(source)))

    outside = sorted({*ROOT.glob("*.md"), *ROOT.glob("[A-Za-z]*/README.md")} - {ROOT / "docs/README.md"})
    for page in outside:
        add(site_path(str(page.relative_to(ROOT))), page)
    targets = {path for page in [*outside, *ROOT.glob("docs/**/*.md")] for path in linked(str(page.relative_to(ROOT)))}
    for path in sorted(targets):
        if path.startswith("cluster/") and (ROOT / path).is_file():
            add(path, ROOT / path)
    add("assets/mark.svg", ROOT / "Web/mark.svg")
    add("assets/site.css", HERE / "site.css")

    for file in list(files):
        if re.search(r"^assets/(javascripts/lunr/|images/|.*\.map$)", file.src_uri):
            files.remove(file)
    [worker] = [file for file in files if file.src_uri.startswith("assets/javascripts/workers/search.")]
    worker.content_string = with_search_changes(worker.content_string)
    script = (HERE / "file-search.js").read_text().replace('"@WORKER@"', json.dumps(worker.content_string))
    files.append(File.generated(config, "assets/file-search.js", content=script))

    theme = distribution("mkdocs-material")
    licenses = [file for file in theme.files or [] if re.search(r"(licenses|icons/material)/LICENSE$", str(file))]
    text = "\n\n".join(file.read_text() for file in sorted(licenses))
    files.append(File.generated(config, "assets/theme-licenses.txt", content=text))


def on_page_markdown(markdown: str, page: Any, config: Any, files: Any) -> str:
    source = str(Path(page.file.abs_src_path).resolve().relative_to(ROOT))

    def link(text: str, target: str) -> str:
        path = resolved(source, target)
        # The site has no source code, so such a link becomes its text. MkDocs reports a target that does not exist.
        if (ROOT / path).exists() and not files.get_file_from_path(site_path(path)):
            return text if path in text else f"{text} (`{path}`)"
        relative = posixpath.relpath(site_path(path), posixpath.dirname(page.file.src_uri) or ".")
        return f"[{text}]({relative}{''.join(target.partition('#')[1:])})"

    weight = next((weight for starts, weight in WEIGHTS.items() if source.startswith(starts)), 1)
    page.meta["search"] = {"boost": weight}
    if page.ancestors:
        PARTS[page.url] = page.ancestors[-1].title
    if source == "docs/README.md":
        # The browser's title is this and the site's name.
        page.meta["title"] = "Home"
    config.mdx_configs["toc"]["slugify"] = forge.Anchors()
    return forge.with_regular_blocks(forge.with_links(markdown, link))


def on_page_content(html: str, **_: Any) -> str:
    """A block of plain text is a program's output, which nobody needs to copy."""
    return html.replace('<div class="language-text highlight">', '<div class="output no-copy highlight">')


def on_post_build(config: Any) -> None:
    """Gives each page's entry in the search index more weight, its part and an excerpt.

    The offline plugin copies the index later.
    """
    path = Path(config.site_dir, "search/search_index.json")
    index = json.loads(path.read_text())
    for entry, following in zip(index["docs"], [*index["docs"][1:], {"text": ""}], strict=True):
        if "#" not in entry["location"]:
            entry["boost"] *= 2
            entry["tags"] = [PARTS[entry["location"]]]
            entry["text"] = entry["text"] or "".join(following["text"].partition("</p>")[:2])
    path.write_text(json.dumps(index, separators=(",", ":")))
    # MkDocs copies a template that it has not rendered.
    Path(config.site_dir, "sitemap.xml").unlink()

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
        "docs/api/reference/",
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
        "docs/api/",
        "CHANGELOG",
        "GLOSSARY",
    ): 0.25,
}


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
    config.mdx_configs["toc"]["slugify"] = forge.Anchors()
    return forge.with_regular_blocks(forge.with_links(markdown, link))


def on_post_build(config: Any) -> None:
    """Ranks a page about a subject above another page's section on it. The offline plugin copies the index later."""
    path = Path(config.site_dir, "search/search_index.json")
    index = json.loads(path.read_text())
    for entry in index["docs"]:
        if "#" not in entry["location"]:
            entry["boost"] *= 2
            if entry["location"].startswith("api/reference/"):
                entry["title"] += " (API)"
    path.write_text(json.dumps(index, separators=(",", ":")))

"""Finds the links and the source paths in Markdown files that lead to no file or to no heading."""

import posixpath
import re
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import PurePosixPath
from urllib.parse import unquote, urlsplit

FENCED_CODE = re.compile(r"^ *```.*?^ *```", re.MULTILINE | re.DOTALL)
# An inline link or image, the definition of a reference, or an HTML attribute.
LINK = re.compile(r'(?:\]\(|^\[[^\]^]+\]: +|\b(?:href|src)=")([^\s)"]+)')
# A code span that is one relative path. The group leaves out a leading "../" and a trailing "/".
PATH = re.compile(r"(?:\.\./)*(\w[\w.-]*(?:/[\w.-]+)*)/?")
# A word in capitals that the reader replaces, as in node/types/NAME.
PLACEHOLDER = re.compile(r"\b(?!README\b)[A-Z]{2,}\b")
# These pages describe earlier trees.
HISTORY = ("CHANGELOG.md", "tests/compat/released/")


def prose_lines(text: str) -> list[str]:
    """Returns the lines of a page, with those of fenced code blocks emptied."""
    return FENCED_CODE.sub(lambda block: "\n" * block.group().count("\n"), text).splitlines()


def anchors(text: str) -> set[str]:
    """Returns the anchors that GitHub gives to the headings. It numbers a repeated heading."""
    counts: Counter[str] = Counter()
    for line in prose_lines(text):
        if heading := re.match(r"#+ +(.*\S)", line):
            title = re.sub(r"\]\([^)]*\)", "", heading.group(1))
            counts[re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")] += 1
    return {f"{anchor}-{index}" if index else anchor for anchor, count in counts.items() for index in range(count)}


def links(text: str) -> Iterator[tuple[int, str]]:
    """Yields the line number and the target of each link."""
    for number, line in enumerate(prose_lines(text), 1):
        for target in LINK.findall(re.sub(r"`[^`]*`", "", line)):
            yield number, target


def broken_links(files: list[str], read: Callable[[str], str]) -> Iterator[str]:
    paths = {*files, *(str(folder) for name in files for folder in PurePosixPath(name).parents)}
    pages = {name: anchors(read(name)) for name in files if name.endswith(".md")}
    for name in pages:
        for number, target in links(read(name)):
            url = urlsplit(target)
            if url.scheme or url.netloc:
                continue
            path = posixpath.normpath(posixpath.join(posixpath.dirname(name), unquote(url.path))) if url.path else name
            if path not in paths:
                yield f"{name}:{number}: no such file: {target}"
            elif url.fragment and path in pages and unquote(url.fragment) not in pages[path]:
                yield f"{name}:{number}: no such heading: {target}"


def path_tails(files: list[str]) -> set[str]:
    """Returns each name that a page may use: the tails of all folders, and of all files with and without their suffix."""
    paths = {path for file in map(PurePosixPath, files) for path in (file, file.with_suffix(""), *file.parents)}
    return {"/".join(path.parts[start:]) for path in paths for start in range(len(path.parts))}


def is_source_path(path: str, top_folders: set[str], cpp_folders: set[str]) -> bool:
    """Tells the repository's paths from users' files (data/dump.rdb), labels (guccho.io/cluster) and objects (rdc/demo)."""
    if path.endswith((".cc", ".h", ".proto")):
        return True
    first, _, rest = path.partition("/")
    if not rest:
        return False  # a bare x.py may belong to another project's test suite
    return first in top_folders or path.endswith(".py") or (first in cpp_folders and "." not in rest)


def stale_paths(files: list[str], read: Callable[[str], str]) -> Iterator[str]:
    tails = path_tails(files)
    top_folders = {name.partition("/")[0] for name in files if "/" in name}
    cpp_folders = {folder for name in files if name.endswith(".h") for folder in name.split("/")[:-1]}
    for name in files:
        if not name.endswith(".md") or name.startswith(HISTORY):
            continue
        for number, line in enumerate(prose_lines(read(name)), 1):
            for span in re.findall(r"`([^`]*)`", line):
                match = PATH.fullmatch(span)
                if not match or PLACEHOLDER.search(span):
                    continue
                if is_source_path(match[1], top_folders, cpp_folders) and match[1] not in tails:
                    yield f"{name}:{number}: no such source path: {span}"

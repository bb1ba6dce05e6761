"""Finds the relative links in Markdown files that lead to no file or to no heading."""

import posixpath
import re
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import PurePosixPath
from urllib.parse import unquote, urlsplit

FENCED_CODE = re.compile(r"^ *```.*?^ *```", re.MULTILINE | re.DOTALL)
# An inline link or image, the definition of a reference, or an HTML attribute.
LINK = re.compile(r'(?:\]\(|^\[[^\]^]+\]: +|\b(?:href|src)=")([^\s)"]+)')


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

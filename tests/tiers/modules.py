"""Finds the modules that Python tests import, and the programs of the build that those modules start."""

import ast
import functools
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

# Tests name a program as f"{BINARIES}/NAME" or as (BINARIES, "NAME"). The group is empty for any other use of the folder.
_USE = re.compile(r'(?<![.\w])BINARIES\b(?! =)(?:(?:\}/|, ")([\w.-]+))?')
_IMPORT = re.compile(r"(?m)^from \S+ import (\([^)]*\)|.*)")


@functools.cache
def _imports_of(name: str) -> set[str]:
    """The project's files that this one imports, with the packages above them."""
    package, modules = Path(name).relative_to("tests").parent.parts, set()
    for node in ast.walk(ast.parse(Path(name).read_text())):
        if isinstance(node, ast.Import):
            modules |= {tuple(each.name.split(".")) for each in node.names}
        elif isinstance(node, ast.ImportFrom):
            above = package[:len(package) - node.level + 1] if node.level else ()
            base = (*above, *(node.module.split(".") if node.module else ()))
            modules |= {(*base, each.name) for each in node.names}
    paths = {"/".join(["tests", *module[:length]]) for module in modules for length in range(1, len(module) + 1)}
    return {path + ending for path in paths for ending in (".py", "/__init__.py") if Path(path + ending).is_file()}


def imported_by(tests: Iterable[str]) -> set[str]:
    """A test's name is folder.file.Class.test. A file that cannot be imported needs nothing to fail, so it is left out."""
    found: set[str] = set()
    pending = {file for name in tests if Path(file := f"tests/{'/'.join(name.split('.')[:-2])}.py").is_file()}
    while pending:
        found |= pending
        pending = {other for name in pending for other in _imports_of(name)} - found
    return found


def text_of(tests: Iterable[str]) -> str:
    """The path and the code of each module that these tests import."""
    return "\n".join(f"{name}\n{Path(name).read_text()}" for name in sorted(imported_by(tests)))


def programs_in(text: str, programs: Sequence[str]) -> list[str]:
    """The programs that this code starts. All of them, if the code uses their folder in any other way."""
    used = {name.removeprefix("lib").removesuffix(".so") for name in _USE.findall(_IMPORT.sub("", text))}
    return [name for name in programs if name in used or not used <= set(programs)]

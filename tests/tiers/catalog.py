"""Names the tests of a build before their programs are built, from the list that cmake/GucchoTests.cmake writes."""

import os
import re
from dataclasses import dataclass
from pathlib import Path

_CASE = re.compile(r"(?m)^TEST(_F|_P)?\(\s*(\w+),\s*(\w+)\)")
_INSTANCE = re.compile(r"(?m)^INSTANTIATE_TEST_SUITE_P\(\s*(\w+),\s*(\w+),")


@dataclass(frozen=True)
class Entry:
    """A GoogleTest program with its sources, or a test that is one command."""

    name: str
    label: str
    target: str  # empty if the test needs none
    sources: list[str]

    def tests(self) -> list[str]:
        """The name of a case with parameters ends with the slash, since only the program knows the parameters."""
        if not self.sources:
            return [self.name]
        text = "\n".join(Path(name).read_text() for name in self.sources)
        headers = set(re.findall(r'#include "(tests/\S+)"', text))
        text += "".join(Path(name).read_text() for name in headers if os.path.exists(name))
        instances = _INSTANCE.findall(text)
        names = []
        for kind, suite, case in _CASE.findall(text):
            if kind == "_P":
                names += [f"{self.name}.{prefix}/{suite}.{case}/" for prefix, other in instances if other == suite]
            else:
                names.append(f"{self.name}.{suite}.{case}")
        return names

    def has(self, test: str) -> bool:
        """CTest has the test NAME_NOT_BUILT, which fails, for a program that is missing."""
        return test in (self.name, f"{self.name}_NOT_BUILT") or test.startswith(f"{self.name}.")


def read(build: str) -> list[Entry]:
    rows = (line.split("\t") for line in Path(build, "tests.tsv").read_text().splitlines())
    return [Entry(name, label, target, sources.split()) for name, label, target, sources in rows]

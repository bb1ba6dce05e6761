"""Cuts the report of a failed test down to three short lines, for the list of failures at the end of a run."""

import re
import textwrap
import traceback
from pathlib import Path

WIDTH = 160
GTEST_FAILURE = re.compile(r"^(\S+:\d+|unknown file): (?:Failure|Skipped)\n(.*?)(?=^\[ |^\S+:\d+: Failure$|\Z)",
                           re.MULTILINE | re.DOTALL)
SANITIZER_REPORT = re.compile(r"^(?:SUMMARY: \w+Sanitizer|\S+: runtime error): .*", re.MULTILINE)


def _cause(place: str, message: str) -> str:
    words = " ".join(message[:10 * WIDTH].split())
    return "\n".join([place[:WIDTH], *textwrap.wrap(words, WIDTH, break_on_hyphens=False)[:2]]).strip()


def _from_tests(path: str) -> str:
    return path[path.rfind("/tests/") + 1:] if "/tests/" in path else path


def of_exception(error: BaseException) -> str:
    """Names the innermost line of a test's file, since the lines below it are the same for many tests."""
    frames = traceback.extract_tb(error.__traceback__)
    frames_of_tests = [frame for frame in frames if Path(frame.filename).name.startswith("test_")]
    places = [f"{_from_tests(frame.filename)}:{frame.lineno}: {frame.line}" for frame in frames_of_tests or frames]
    return _cause(places[-1] if places else "", f"{type(error).__name__}: {error}")


def of_output(output: str) -> str:
    """Of a test program: its first failed assertion, else a sanitizer's summary, else its last lines."""
    if found := GTEST_FAILURE.search(output):
        return _cause(_from_tests(found[1]), found[2])
    if found := SANITIZER_REPORT.search(output):
        return _cause("", found[0])
    return "\n".join(line[:WIDTH] for line in output.strip().splitlines()[-3:])


def listed(stage: str, name: str, cause: str) -> str:
    """A test's entry in a list of failures."""
    return "\n    ".join([f"{stage}: {name}", *cause.splitlines()])

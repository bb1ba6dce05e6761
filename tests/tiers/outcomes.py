"""The outcome of one test, and the file of JSON lines in which processes pass outcomes on."""

import dataclasses
import json
from collections.abc import Iterable
from pathlib import Path


@dataclasses.dataclass(frozen=True)
class Outcome:
    name: str
    passed: bool
    seconds: float = 0.0
    cause: str = ""  # of a failure, in at most three lines
    only_slow: bool = False  # it missed a goal of time, and nothing else failed


def append(path: str | Path, outcomes: Iterable[Outcome]) -> None:
    with open(path, "a") as file:
        file.write("".join(json.dumps(dataclasses.asdict(outcome)) + "\n" for outcome in outcomes))


def read(path: str | Path) -> list[Outcome]:
    return [Outcome(**json.loads(line)) for line in Path(path).read_text().splitlines()]


def within(name: str, whole: str) -> bool:
    """Whether the dotted name is that file, class or test, or lies in it."""
    return f"{name}.".startswith(f"{whole}.")

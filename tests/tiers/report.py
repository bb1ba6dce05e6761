"""Collects times and outcomes during a run, and prints them at its end."""

import collections
import contextlib
import os
import time
from collections.abc import Iterator, Sequence

from . import causes
from .outcomes import Outcome

SLOWEST = 20


def _minutes(seconds: float) -> str:
    return f"{round(seconds) // 60:3}:{round(seconds) % 60:02}"


def _cpu_seconds() -> float:
    times = os.times()
    return times.children_user + times.children_system


class Report:
    def __init__(self) -> None:
        self._begin = time.monotonic()
        self._times: list[tuple[str, float, float]] = []  # name, wall and CPU seconds
        self._outcomes: list[tuple[str, Outcome]] = []  # with the stage
        self._broken: list[str] = []
        self._remarks: list[str] = []

    @contextlib.contextmanager
    def timed(self, name: str) -> Iterator[None]:
        print(f"\n== {name}", flush=True)
        begin, cpu = time.monotonic(), _cpu_seconds()
        try:
            yield
        finally:
            self._times.append((name, time.monotonic() - begin, _cpu_seconds() - cpu))
            print(f"-- {name}: {self._times[-1][1]:.1f} s", flush=True)

    def add(self, stage: str, outcomes: Sequence[Outcome]) -> None:
        self._outcomes += [(stage, outcome) for outcome in outcomes]

    def broken(self, name: str, why: str) -> None:
        """A failure that is not one test's."""
        self._broken.append(f"{name}: {why}")

    def remark(self, text: str) -> None:
        self._remarks.append(text)

    def passed(self) -> int:
        return sum(outcome.passed for _, outcome in self._outcomes)

    def failed(self) -> int:
        return len(self._outcomes) - self.passed() + len(self._broken)

    def print(self) -> None:
        lines = ["", "== time", "  wall    CPU"]
        lines += [f"{_minutes(wall)} {_minutes(cpu)}  {name}" for name, wall, cpu in self._times]
        lines.append(f"{_minutes(time.monotonic() - self._begin)} {_minutes(_cpu_seconds())}  in all")
        slowest = sorted(self._outcomes, key=lambda each: -each[1].seconds)[:SLOWEST]
        if slowest:
            lines += ["", "== slowest tests", *(f"{each.seconds:6.1f} s  {stage}: {each.name}" for stage, each in slowest)]
        runs = collections.Counter((stage, each.name) for stage, each in self._outcomes)
        bad = collections.Counter((stage, each.name) for stage, each in self._outcomes if not each.passed)
        if repeated := [key for key, count in runs.items() if count > 1]:
            lines += ["", "== repeated", *(f"{runs[key] - bad[key]} of {runs[key]} passed  {key[1]}" for key in repeated)]
        if self._remarks:
            lines += ["", *self._remarks]
        if self.failed():
            lines += ["", "== failures; ./dev test --failed runs them again", *self._broken]
            last = {(stage, each.name): each.cause for stage, each in self._outcomes if not each.passed}
            lines += [causes.listed(stage, name, cause) for (stage, name), cause in last.items()]
        print(*lines, "", f"{self.passed()} passed, {self.failed()} failed", sep="\n", flush=True)

"""Collects times and outcomes during a run, and prints them at its end."""

import collections
import contextlib
import os
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from . import causes
from .budgets import Budgets
from .outcomes import Outcome

SLOWEST = 20


def _minutes(seconds: float) -> str:
    return f"{round(seconds) // 60:3}:{round(seconds) % 60:02}"


def _cpu_seconds() -> float:
    times = os.times()
    return times.children_user + times.children_system


@dataclass
class Times:
    """The seconds of a step or a stage. `cpu` leaves out processes that outlive their parents, such as pods."""

    name: str
    wall: float = 0
    cpu: float = 0


class Report:
    def __init__(self) -> None:
        self._begin = time.monotonic()
        self._times: list[Times] = []
        self._background_cpu = 0.0
        self._outcomes: list[tuple[str, Outcome]] = []  # with the stage
        self._broken: list[str] = []
        self._remarks: list[str] = []

    @contextlib.contextmanager
    def timed(self, name: str) -> Iterator[Times]:
        print(f"\n== {name}", flush=True)
        times, begin, cpu = Times(name), time.monotonic(), self._foreground_cpu()
        try:
            yield times
        finally:
            times.wall = time.monotonic() - begin
            times.cpu += max(0, self._foreground_cpu() - cpu)
            self._times.append(times)
            print(f"-- {name}: {times.wall:.1f} s", flush=True)

    def _foreground_cpu(self) -> float:
        return _cpu_seconds() - self._background_cpu

    def ended_in_background(self, cpu_seconds: float) -> None:
        """Keeps these seconds out of the stage that runs meanwhile."""
        self._background_cpu += cpu_seconds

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

    def elapsed(self) -> float:
        return time.monotonic() - self._begin

    def timed_names(self) -> list[str]:
        return [each.name for each in self._times]

    def _table_of_times(self, budgets: Budgets | None) -> list[str]:
        lines = ["  wall    CPU budget"]
        for each in self._times:
            budget = budgets.of(each.name) if budgets else None
            warning = "  <- over its budget" if budget is not None and each.cpu > budget else ""
            lines.append(f"{_minutes(each.wall)} {_minutes(each.cpu)} {'' if budget is None else _minutes(budget):6}"
                         f"  {each.name}{warning}")
        lines.append(f"{_minutes(self.elapsed())} {_minutes(_cpu_seconds())} {'':6}  in all")
        if budgets:
            lines.append(f"The budgets are CPU time, multiplied by {budgets.scale:.2f} for the speed of this machine.")
        return lines

    def print(self, budgets: Budgets | None) -> None:
        lines = ["", "== time", *self._table_of_times(budgets)]
        slowest = sorted(self._outcomes, key=lambda each: -each[1].seconds)[:SLOWEST]
        if slowest:
            lines += ["", "== slowest tests", *(f"{each.seconds:6.1f} s  {stage}: {each.name}" for stage, each in slowest)]
        runs = collections.Counter((stage, each.name) for stage, each in self._outcomes)
        bad = collections.Counter((stage, each.name) for stage, each in self._outcomes if not each.passed)
        if repeated := [key for key, count in runs.items() if count > 1]:
            lines += ["", "== repeated", *(f"{runs[key] - bad[key]} of {runs[key]} passed  {key[1]}" for key in repeated)]
        if self.failed():
            lines += ["", "== failures; ./dev test --failed runs them again", *self._broken]
            last = {(stage, each.name): each.cause for stage, each in self._outcomes if not each.passed}
            lines += [causes.listed(stage, name, cause) for (stage, name), cause in last.items()]
        if self._remarks:
            lines += ["", *self._remarks]
        print(*lines, "", f"{self.passed()} passed, {self.failed()} failed", sep="\n", flush=True)

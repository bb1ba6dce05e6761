"""Servers that take turns under one load, and the table of their results."""

import statistics
from collections.abc import Callable, Mapping
from typing import NamedTuple

OURS, BEFORE = "Guccho", "before"  # the labels of this build and of the one that it is compared with


def take_turns[Key](runs: Mapping[Key, Callable[[], float]], rounds: int) -> dict[Key, float]:
    """The median of each contestant. Each round begins with another one, so other work of the machine falls on all."""
    order = list(runs)
    samples: dict[Key, list[float]] = {key: [] for key in order}
    for _ in range(rounds):
        for key in order:
            samples[key].append(runs[key]())
        order.append(order.pop(0))
    return {key: statistics.median(values) for key, values in samples.items()}


class Goal(NamedTuple):
    bound: float
    at_least: bool = True

    def is_met(self, value: float) -> bool:
        return value >= self.bound if self.at_least else value <= self.bound


class Result(NamedTuple):
    name: str
    path: str                     # the load and the comparison, in words
    goal: Goal | None
    reached: Mapping[str, float]  # by build; empty when the peer did not run
    figures: Mapping[str, float]  # the medians from which `reached` is computed
    figure_unit: str = "µs"
    unit: str = "x"

    def goal_text(self) -> str:
        return f"{'≥' if self.goal.at_least else '≤'} {self.goal.bound:g}{self.unit}" if self.goal else ""

    def reached_text(self, build: str) -> str:
        return f"{self.reached[build]:.2f}{self.unit}" if self.reached else "no peer"

    def verdict(self) -> str:
        if not self.goal or not self.reached:
            return ""
        return "met" if self.goal.is_met(self.reached[OURS]) else "missed"

    def figures_text(self) -> str:
        figures = (f"{label}: {value:,.{2 if value < 100 else 0}f}" for label, value in self.figures.items())
        return f"{'; '.join(figures)} {self.figure_unit}"


def header(builds: list[str]) -> str:
    return f"{'row':22} {'goal':>8} {' '.join(f'{build:>8}' for build in builds)} {'':6} medians"


def line(result: Result, builds: list[str]) -> str:
    reached = " ".join(f"{result.reached_text(build):>8}" for build in builds)
    return f"{result.name:22} {result.goal_text():>8} {reached} {result.verdict():6} {result.figures_text()}"


def markdown(results: list[Result], builds: list[str]) -> str:
    head = ["row", "path", "goal", *builds, "", "medians"]
    rows = [[f"`{result.name}`", result.path, result.goal_text(), *map(result.reached_text, builds), result.verdict(),
             result.figures_text()] for result in results]
    return "\n".join(f"| {' | '.join(row)} |" for row in (head, ["---"] * len(head), *rows))

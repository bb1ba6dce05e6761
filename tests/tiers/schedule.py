"""Chooses the tiers that CI runs after the gate, within its time."""

import subprocess
from collections.abc import Iterable, Sequence

from . import stamps
from .budgets import Budgets
from .stages import Tier, steps_of


def _commit_number() -> int:
    found = subprocess.run(["git", "rev-parse", "--verify", "--quiet", "HEAD"], capture_output=True, text=True, check=False)
    return int(found.stdout.strip() or "0", 16)


def longest_waiting_first(tiers: Sequence[Tier]) -> list[Tier]:
    """Tiers that have never passed come first. The commit's hash rotates them, so that machines without stamps cover all."""
    first = _commit_number() % len(tiers) if tiers else 0
    return sorted([*tiers[first:], *tiers[:first]], key=lambda tier: stamps.last_valid(tier.name))


def work_of(tier: Tier) -> set[str]:
    """The names of a tier's stages and steps."""
    return {name for stage in tier.stages for name in [stage.name, *(step.name for step in steps_of(stage.needs))]}


def seconds_for(tier: Tier, budgets: Budgets, done: Iterable[str], elapsed: float) -> float:
    """The wall time that the tier should take with nothing cached. `done` names the steps and stages that have taken
    `elapsed` seconds. If those were slower than their budgets, as on a shared machine, the tier should be slower too."""
    done = set(done)
    expected = sum(map(budgets.wall_seconds, done))
    slowdown = max(1.0, elapsed / expected) if expected else 1.0
    return slowdown * sum(map(budgets.wall_seconds, work_of(tier) - done))

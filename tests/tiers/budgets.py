"""The time that each step and stage may take, scaled to the speed of this machine."""

import os
import random
import time
import tomllib
import zlib
from pathlib import Path

FILE = Path(".ci/budgets.toml")  # it is no input of a tier, so a new budget invalidates no stamp
CALIBRATION_ROUNDS = 10
CORES = 2  # the budgets are for this many, and more cores are not counted on


def calibration_seconds() -> float:
    """The CPU time of a fixed task that branches and looks up tables, as a compiler does. The fastest round counts."""
    text = bytes(random.Random(1).choices(b"abcdefgh", k=200_000))
    rounds = []
    for _ in range(CALIBRATION_ROUNDS):
        begin = time.process_time()
        zlib.compress(text)
        rounds.append(time.process_time() - begin)
    return min(rounds)


class Budgets:
    def __init__(self, path: Path) -> None:
        table = tomllib.loads(path.read_text())
        self.scale: float = calibration_seconds() / table["calibration_seconds"]  # above 1 on a slower machine
        self._seconds: dict[str, int] = table["cpu_seconds"]
        self._waiting_seconds: dict[str, int] = table["waiting_seconds"]

    def of(self, name: str) -> float | None:
        """CPU seconds."""
        return self._seconds[name] * self.scale if name in self._seconds else None

    def wall_seconds(self, name: str) -> float:
        return (self.of(name) or 0) / min(CORES, len(os.sched_getaffinity(0))) + self._waiting_seconds.get(name, 0)

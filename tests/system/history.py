"""Records what clients sent and got, and has Porcupine judge it.

A history belongs to one hash tag with three keys: a text, a counter and a list. Transactions span these keys, so the checker
takes them together. If their history is linearizable, so is that of each key.
"""

import dataclasses
import json
import random
import subprocess
import threading
import time
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from integration.lib.server import ROOT
from system.move_load import slot_of

CHECKER = Path(ROOT, "build", "history-checker")  # `./dev deps checker` builds it
ACTIVE = 8  # histories that clients write to at a time
MOST_OPERATIONS = 100
# The checker tries each order of the operations without a reply, so its time grows with the factorial of their number.
MOST_OPEN = 6
_EPOCH = time.time_ns() - time.monotonic_ns()

Command = tuple[str, ...]


def now() -> int:
    """Nanoseconds that never go back, and that match the times in the logs."""
    return _EPOCH + time.monotonic_ns()


def text_of(reply: object) -> str:
    """The checker's form of a reply. No value is empty or has a space."""
    if isinstance(reply, list):
        return " ".join(map(text_of, reply))
    return reply.decode() if isinstance(reply, bytes) else "" if reply is None else str(reply)


@dataclasses.dataclass(eq=False)
class Operation:
    """One command, or the commands of a transaction. Without replies, it may take effect at any later time, or never."""

    client: int
    commands: list[Command]
    port: int = 0
    call: int = 0
    end: int = 0
    replies: list[str] | None = None
    wrapper: str = ""  # such as MULTI or EVAL, for the reader of a finding
    only_reads: bool = False  # a finding leaves out such operations unless it needs them


class History:
    def __init__(self, tag: str) -> None:
        self.tag, self.slot = tag, slot_of(tag.encode())
        self.text, self.counter, self.queue = (f"{{{tag}}}{name}" for name in ("text", "counter", "queue"))
        self.operations: list[Operation] = []
        self.open = 0  # operations that are under way, or whose outcome is unknown

    def reads(self) -> list[Command]:
        return [("GET", self.text), ("GET", self.counter), ("LRANGE", self.queue, "0", "-1")]


class Finding(NamedTuple):
    tag: str
    verdict: str  # Illegal, or Unknown if the checker ran out of time
    explanation: str


def check(histories: Mapping[str, list[Operation]], folder: Path, is_ordered: bool = False) -> list[Finding]:
    """Leaves the histories in the folder, and a picture of each of the first findings.

    With `is_ordered`, the operations of each client must take effect in the order of their list.
    """
    assert CHECKER.exists(), f"{CHECKER} is missing: run ./dev deps checker"
    path = folder / "histories.jsonl"
    with path.open("w") as file:
        for tag, operations in histories.items():
            print(json.dumps({"tag": tag, "is_ordered": is_ordered, "operations": list(map(vars, operations))}), file=file)
    output = subprocess.check_output([CHECKER, path], text=True)
    return [Finding(**json.loads(line)) for line in output.splitlines()]


class Recorder:
    """Hands out the histories that have room, and replaces the others. All clients share it."""

    def __init__(self, name: str) -> None:
        self._name, self._lock = name, threading.Lock()
        self.histories: list[History] = []
        self._active = [self._new_history() for _ in range(ACTIVE)]

    def _new_history(self) -> History:
        self.histories.append(History(f"{self._name}:{len(self.histories)}"))
        return self.histories[-1]

    def reserve(self, count: int, dice: random.Random) -> History:
        """A history with room for that many operations. Each of them ends with one of the next three methods."""
        with self._lock:
            index = dice.randrange(ACTIVE)
            if self._active[index].open + count > MOST_OPEN or len(self._active[index].operations) >= MOST_OPERATIONS:
                self._active[index] = self._new_history()
            self._active[index].open += count
            return self._active[index]

    def answered(self, history: History, operation: Operation, replies: list[object]) -> None:
        operation.end, operation.replies = now(), list(map(text_of, replies))
        with self._lock:
            history.operations.append(operation)
            history.open -= 1

    def unknown(self, history: History, operation: Operation) -> None:
        with self._lock:
            history.operations.append(operation)

    def refused(self, history: History) -> None:
        """The operation stays out of the history. So the checker objects if it took effect after all."""
        with self._lock:
            history.open -= 1

    def check(self, folder: Path) -> list[Finding]:
        return check({history.tag: history.operations for history in self.histories}, folder)

"""The CPU time of one operation of each row."""

import random
import re
import time
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial

from integration.lib import resp

from ..contest import take_turns
from .contestants import Contestant, Refused, batches, encode_all
from .rows import ROWS, SETUP
from .shapes import SHAPES, Command, Operation, Shape, filling, parse

DEPTH = 32
PASS_SECONDS = 0.02  # of wall time for the slowest server, with the preparation
MOST_OPERATIONS = 4000
MOST_TRIES = 20
SIZES = ("small", "large")
CONTAINERS = {"OBJECT", "MEMORY", "XGROUP", "XINFO", "JSON.DEBUG"}
FILLING_DEPTH = 500


def name_of(words: list[str]) -> str:
    return " ".join(words[:2]) if words[0] in CONTAINERS else words[0]


def kept(key: str) -> str:
    """The name under which a key's first value is kept, in its slot."""
    return f"{{{key}}}:kept"


@dataclass
class Pass:
    count: int
    before: list[bytes]
    timed: list[bytes]
    after: list[bytes]
    restoring: list[bytes]  # It takes as long for one operation on a big value as for many.

    def run(self, contestant: Contestant) -> float:
        """Returns the microseconds of one operation."""
        # The CPU clocks of a virtual machine stand still while the kernel subtracts time that the host has taken.
        for _ in range(MOST_TRIES):
            contestant.play(self.before)
            start = contestant.cpu_seconds()
            contestant.play(self.timed)
            spent = contestant.cpu_seconds() - start
            contestant.play(self.after)
            contestant.play(self.restoring)
            if spent > 0:
                return spent / self.count * 1e6
        raise SystemExit(f"The CPU clock of {contestant.label} does not advance.")


@dataclass
class Row:
    text: str
    shape: Shape
    changes_data: bool
    payload: bytes

    def most_operations(self) -> int:
        """Writes must leave most elements of each value as they are."""
        changed = self.shape.keys * max(1, self.shape.size // 8)
        return min(MOST_OPERATIONS, changed if self.changes_data else MOST_OPERATIONS)

    def make_pass(self, count: int, generator: random.Random) -> Pass:
        shape, template = self.shape, parse(self.text)
        keys = generator.sample(range(shape.keys), min(count, shape.keys))
        indexes = generator.sample(range(shape.size), min(-(-count // shape.keys), shape.size))
        operations = [Operation(shape, generator, serial, keys[serial % len(keys)],
                                (keys[serial % len(keys)] + indexes[serial // len(keys) % len(indexes)]) % shape.size,
                                payload=self.payload) for serial in range(count)]
        commands = [each.commands(template) for each in operations]
        before = [["COPY", each.key(), each.word("copy")] for each in operations if "$copy" in self.text]
        made = [name for name in ("copy", "new") if f"${name}" in self.text]
        after: list[Command] = [["DEL", each.word(name)] for each in operations for name in made]
        changed = {str(word) for each in commands for command in each for word in command[1:] if word[:4] == "key:"}
        restoring: list[Command] = [["COPY", kept(key), key, "REPLACE"] for key in sorted(changed) if self.changes_data]
        cleaning = list(encode_all(after))
        if template[0][0] == "MOVE":
            cleaning.append(b"".join(encode_all([["SELECT", "1"], ["FLUSHDB", "SYNC"], ["SELECT", "0"]])))
        return Pass(count, batches(encode_all(before), FILLING_DEPTH),
                    batches((b"".join(encode_all(each)) for each in commands), DEPTH), batches(cleaning, FILLING_DEPTH),
                    batches(encode_all(restoring), FILLING_DEPTH))


def measure(row: Row, contestants: list[Contestant], generator: random.Random, rounds: int) -> dict[str, float]:
    """A peer that refuses the row is left out. The first contestant must take it."""
    count = 1
    while True:
        trial, slowest = row.make_pass(count, generator), 0.0
        for contestant in list(contestants):
            start = time.monotonic()
            try:
                for pipelines in (trial.before, trial.timed, trial.after):
                    contestant.play(pipelines)
            except Refused:
                if contestant is contestants[0]:
                    raise
                contestant.play(trial.after)
                contestants = [other for other in contestants if other is not contestant]
            slowest = max(slowest, time.monotonic() - start)
            contestant.play(trial.restoring)
        more = min(row.most_operations(), int(count * PASS_SECONDS / slowest), 40 * count)
        if more < 2 * count:
            return take_turns({each.label: partial(trial.run, each) for each in contestants}, rounds)
        count = more


def load(family: str, shape: Shape, contestants: list[Contestant], generator: random.Random) -> list[Contestant]:
    """Returns those that have this kind of data."""
    commands: list[Command] = [["FLUSHALL", "SYNC"], *map(list, SETUP.get(family, [])), *filling(shape, generator)]
    commands += [["COPY", f"key:{number}", kept(f"key:{number}")] for number in range(shape.keys)]
    pipelines, loaded = batches(encode_all(commands), FILLING_DEPTH), []
    for contestant in contestants:
        try:
            contestant.run_in_order(pipelines)
            loaded.append(contestant)
        except Refused:
            if contestant is contestants[0]:
                raise
    return loaded


def is_write(ours: Contestant, words: list[str]) -> bool:
    described = ours.call("COMMAND", "INFO", name_of(words).replace(" ", "|"))
    return isinstance(described, list) and "write" in described[0][2]


def rows(contestants: list[Contestant], pattern: str, seed: int, rounds: int) -> Iterator[tuple[str, dict[str, float]]]:
    """Yields the name of each row that matches, and its microseconds by contestant."""
    for family, texts in ROWS.items():
        for size, usual in zip(SIZES, SHAPES[family], strict=False):
            names = {f"{name_of(parse(text)[0])}/{family}/{size}": text for text in texts}
            if not (chosen := {name: text for name, text in names.items() if re.search(pattern, name)}):
                continue
            generator = random.Random(f"{seed}/{family}/{size}")
            shape = usual.varied(generator)
            loaded = load(family, shape, contestants, generator)
            for name, text in chosen.items():
                # Only the oldest server writes a payload that all can read.
                payload = min((each.call("DUMP", "key:0") for each in loaded), key=version_of) if "$payload" in text else b""
                assert isinstance(payload, bytes)
                changes = is_write(loaded[0], parse(text)[0]) and not re.search(r"\$(new|copy)", text)
                try:
                    yield name, measure(Row(text, shape, changes, payload), loaded, generator, rounds)
                except (Refused, resp.ReplyError) as error:
                    raise SystemExit(f"{name}: {error}") from None


def version_of(payload: object) -> int:
    assert isinstance(payload, bytes)
    return int.from_bytes(payload[-10:-8], "little")

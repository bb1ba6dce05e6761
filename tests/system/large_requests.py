"""Makes large requests for any command from the grammar that COMMAND DOCS gives for it.

A *form* is one choice of a command's options and of plausible values. A *stretch* makes one kind of its arguments large.
"""

import random
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

Argument = Mapping[bytes, Any]  # as in COMMAND DOCS, in RESP3

# By a word of the argument's name. A form that the node does not accept is drawn again.
PLAUSIBLE: dict[str, tuple[object, ...]] = {
    "start": (0, "-"), "min": (0, "-inf", "-"), "from": (0, "-"),
    "end": (-1, "+"), "stop": (-1, "+"), "max": (-1, "+inf", "+"), "to": (-1, "+"),
    "group": ("group",), "consumer": ("ann",), "id": (0, "*", ">", "1-1"), "path": ("$..*", "$", "$[*].inner"),
    "pattern": ("*", "#"), "cursor": (0,), "encoding": ("i64",), "prefix": ("text",), "script": ("return ARGV",),
}
BY_TYPE: dict[bytes, tuple[object, ...]] = {b"integer": (1, 0, 1000), b"double": (1, 0.01, 9000), b"unix-time": (4 * 10**12,)}
NUMBERS = (b"integer", b"double")


@dataclass(frozen=True)
class Stretch:
    name: str
    repeats: int = 1  # of each argument that may come several times
    is_distinct: bool = False  # whether the repeated keys and strings differ
    string: bytes | None = None  # replaces each string that has no plausible value of its own
    number: int | None = None  # likewise


SMALL = Stretch("small")
STRETCHES = (
    Stretch("many arguments", repeats=80_000, is_distinct=True),
    Stretch("the same arguments again", repeats=24),
    Stretch("long strings", string=b'"%s"' % (b"x" * (1 << 20))),  # it is valid JSON too
    Stretch("huge numbers", number=400_000_000),
    Stretch("negative numbers", number=-20_000_000),
)


def has_free_argument(arguments: list[Argument]) -> bool:
    """Otherwise no request of the command is larger than any other."""
    return any(has_free_argument(each[b"arguments"]) if b"arguments" in each else each[b"type"] != b"pure-token"
               for each in arguments)


class Form:
    """`keys` are the names to choose from. `fixed` has the values, by the argument's name, that no stretch changes."""

    def __init__(self, name: str, arguments: list[Argument], seed: int, keys: tuple[str, ...], fixed: Mapping[str, object]):
        self.name, self._arguments, self._seed, self._keys, self._fixed = name, arguments, seed, keys, fixed

    def request(self, stretch: Stretch) -> list[object]:
        dice = random.Random(f"{self.name} {self._seed}")
        return [*self.name.split("|"), *self._words(self._arguments, stretch, dice, 0.25 * (self._seed % 3))]

    def _words(self, arguments: list[Argument], stretch: Stretch, dice: random.Random, share_of_options: float) -> list[object]:
        words: list[object] = []
        for argument in arguments:
            flags = argument.get(b"flags", ())
            # An optional list is what makes most such commands large.
            if "optional" in flags and dice.random() >= share_of_options + 0.5 * ("multiple" in flags):
                continue
            token = [argument[b"token"]] if b"token" in argument else []
            # A list within a list stays short.
            once = self._once(argument, replace(stretch, repeats=1) if "multiple" in flags else stretch, dice, share_of_options)
            if "multiple_token" in flags:
                token, once = [], token + once
            words += token + (self._repeated(once, stretch) if "multiple" in flags else once)
        return words

    def _once(self, argument: Argument, stretch: Stretch, dice: random.Random, share_of_options: float) -> list[object]:
        name, kind = argument[b"name"].decode().lower(), argument[b"type"]
        if b"arguments" in argument:
            inner = argument[b"arguments"]
            return self._words([dice.choice(inner)] if kind == b"oneof" else inner, stretch, dice, share_of_options)
        if kind == b"pure-token":
            return []
        if name == "timeout" and kind == b"double":
            return [0.001]  # seconds
        if name in self._fixed:
            return [self._fixed[name]]
        if kind == b"key":
            return [_Name(dice.choice(self._keys))]
        if kind == b"integer" and name.startswith("num"):
            return [stretch.repeats]
        for word in name.replace("_", "-").split("-"):
            if word in PLAUSIBLE:
                return [dice.choice(PLAUSIBLE[word])]
        if kind in BY_TYPE:
            number, is_stretched = dice.choice(BY_TYPE[kind]), dice.random() < 0.7
            return [stretch.number if stretch.number is not None and kind in NUMBERS and is_stretched else number]
        return [stretch.string or _Name("0")]

    @staticmethod
    def _repeated(once: list[object], stretch: Stretch) -> list[object]:
        if not stretch.is_distinct:
            return once * stretch.repeats
        # None of these keys is the large value, since ZDIFF would look for each of its members in each other key.
        return [number if isinstance(word, _Name) else word for number in range(stretch.repeats) for word in once]


class _Name(str):
    """A key or a string, of which the repetitions may differ."""

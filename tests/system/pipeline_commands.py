"""Random pipelines over the few keys of one round. history_checker/keyspace.go has the same commands."""

import itertools
import random
import re
from collections.abc import Sequence
from typing import NamedTuple

from system.history import Command, Operation

LONGEST_PIPELINE = 16
READS = ("GET", "STRLEN", "LLEN", "LRANGE", "MGET", "EXISTS", "TOUCH")
WRITES = ("SET", "SET-GET", "INCR", "APPEND", "DEL", "DEL-MANY", "MSET", "RPUSH", "LPOP", "LMOVE", "WRONGTYPE")
WRAPPERS = ("MULTI", "EVAL", "EVAL-UNDECLARED")
KINDS = (*READS, *WRITES, *WRAPPERS, "BLPOP")
# A race needs two clients at the same keys, and a long run needs commands that the router takes together. So most rounds have
# few kinds of commands, whose replies tell much about each other.
THEMES = (("GET", "SET"), ("GET", "INCR"), ("MGET", "SET"), ("GET", "MGET", "SET", "INCR"),
          ("GET", "STRLEN", "SET-GET", "APPEND", "WRONGTYPE"), ("GET", "MGET", "SET", "MSET", "DEL", "DEL-MANY"),
          ("EXISTS", "TOUCH", "SET", "DEL"), ("LLEN", "LRANGE", "RPUSH", "LPOP", "LMOVE"), ("LLEN", "RPUSH", "BLPOP"),
          ("GET", "SET", "INCR", *WRAPPERS), KINDS)
POP_SECONDS = "0.01"
# Each argument is a command.
SCRIPT = """local replies = {}
for index, command in ipairs(ARGV) do
  local words = {}
  for word in string.gmatch(command, '%S+') do words[#words + 1] = word end
  replies[index] = redis.pcall(unpack(words))
end
return replies"""


class Style(NamedTuple):
    """What one client sends in a round."""

    reads: bool
    writes: bool
    is_pipelined: bool = True


READER, WRITER, MIXED = Style(True, False), Style(False, True), Style(True, True)
PLAIN_READER, PLAIN_WRITER = Style(True, False, is_pipelined=False), Style(False, True, is_pipelined=False)


def choose_kinds(dice: random.Random, left_out: str) -> list[str]:
    """A theme and up to two other kinds, without those whose whole name matches the regular expression."""
    allowed = [kind for kind in KINDS if not re.fullmatch(left_out, kind)]
    assert set(allowed) & set(READS) and set(allowed) & set(WRITES), f"'{left_out}' leaves no read or no write"
    while True:
        kinds = [kind for kind in (*dice.choice(THEMES), *dice.sample(KINDS, dice.choice((0, 0, 1, 2)))) if kind in allowed]
        if set(kinds) & set(READS) and set(kinds) & set(WRITES):
            return kinds


class Keys(NamedTuple):
    """A round has one key of each type in each of its slots."""

    texts: list[str]
    counters: list[str]
    lists: list[str]

    @classmethod
    def named(cls, tags: Sequence[str], number: int) -> Keys:
        return cls(*([f"{{{tag}}}{kind}{number}" for tag in tags] for kind in ("text", "counter", "list")))

    def all(self) -> list[str]:
        return [*self.texts, *self.counters, *self.lists]

    def reads(self) -> list[Command]:
        return [*(("GET", key) for key in (*self.texts, *self.counters)), *(("LRANGE", key, "0", "-1") for key in self.lists)]


def requests_of(operation: Operation) -> list[Command]:
    """The last request gets the operation's replies."""
    if operation.wrapper == "MULTI":
        return [("MULTI",), *operation.commands, ("EXEC",)]
    if not operation.wrapper:
        return operation.commands
    keys = list(dict.fromkeys(word for command in operation.commands for word in command if word.startswith("{")))
    declared = keys if operation.wrapper == "EVAL" else keys[:1]
    return [("EVAL_RO" if operation.only_reads else "EVAL", SCRIPT, str(len(declared)), *declared,
             *map(" ".join, operation.commands))]


class Author:
    """Makes up the pipelines of one client in one round."""

    def __init__(self, client: int, style: Style, kinds: Sequence[str], keys: Keys, dice: random.Random) -> None:
        self._client, self._style, self._kinds, self._keys, self._dice = client, style, kinds, keys, dice
        self._numbers = itertools.count()
        # Reads and deletions go to the keys that the round's writes create.
        uses = {"texts": {"SET", "SET-GET", "APPEND", "MSET"}, "counters": {"INCR"}, "lists": {"RPUSH"}}
        self._written = [key for name, writes in uses.items() if writes & set(kinds) for key in getattr(keys, name)] or keys.texts
        self._strings = [key for key in self._written if key not in keys.lists] or keys.texts

    def pipeline(self) -> list[Operation]:
        style, dice = self._style, self._dice
        if style == MIXED:
            style = dice.choice((MIXED, MIXED, READER, WRITER))
        # The readers send the blocking pops, so that the lists are often empty.
        kinds = [kind for kind in self._kinds if kind in WRAPPERS or (style.writes if kind in WRITES else style.reads)]
        length = dice.randint(1, dice.choice((4, LONGEST_PIPELINE))) if style.is_pipelined else 1
        return [self._operation(dice.choice(kinds), kinds) for _ in range(length)]

    def _operation(self, kind: str, kinds: Sequence[str]) -> Operation:
        if kind not in WRAPPERS:
            return Operation(self._client, [self._command(kind)], only_reads=kind in READS)
        inner = self._dice.choices([each for each in kinds if each in READS or each in WRITES], k=self._dice.randint(1, 4))
        commands = list(map(self._command, inner))
        if "BLPOP" in self._kinds:
            # If one step fills two lists, a waiting pop takes from the one that was filled first. The model lacks that rule.
            pushes = [command for command in commands if command[0] in ("RPUSH", "LMOVE")]
            commands = [command for command in commands if not any(command is later for later in pushes[1:])]
        return Operation(self._client, commands, wrapper=kind, only_reads=all(each in READS for each in inner))

    def _value(self) -> str:
        # No two values are equal, and their lengths differ, so that the replies of STRLEN and APPEND tell more.
        return f"{self._client}.{next(self._numbers)}{'_' * self._dice.randrange(4)};"

    def _several(self, keys: Sequence[str]) -> list[str]:
        return self._dice.sample(keys, self._dice.randint(2, min(len(keys), 4)))

    def _command(self, kind: str) -> Command:
        one, (texts, counters, lists) = self._dice.choice, self._keys
        match kind:
            case "GET" | "STRLEN":
                return kind, one(self._strings)
            case "LLEN" | "LPOP":
                return kind, one(lists)
            case "LRANGE":
                return kind, one(lists), "0", "-1"
            case "MGET":
                return kind, *self._several(self._strings)
            case "EXISTS" | "TOUCH":
                return kind, *self._several(self._written)
            case "SET" | "APPEND":
                return kind, one(texts), self._value()
            case "SET-GET":
                return "SET", one(texts), self._value(), "GET"
            case "INCR":
                return kind, one(counters)
            case "DEL":
                return kind, one(self._written)
            case "DEL-MANY":
                return "DEL", *self._several(self._written)
            case "MSET":
                return kind, *(word for key in self._several(texts) for word in (key, self._value()))
            case "RPUSH":
                return kind, one(lists), self._value()
            case "LMOVE":
                return kind, one(lists), one(lists), "LEFT", "RIGHT"
            case "WRONGTYPE":
                return "LPOP", one(self._strings)
            case "BLPOP":
                return kind, *self._several(lists), POP_SECONDS
        raise ValueError(kind)

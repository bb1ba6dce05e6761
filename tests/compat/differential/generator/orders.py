"""Searches one order that explains all replies to concurrent requests. A real server is the model, so any command can be checked.

The search is depth first. It replays a prefix on the emptied model, and skips a set of requests that has led to the same data."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from .player import Player, encode
from .replies import end_of

# The times to live that the grammar gives differ by hours.
STATE = encode([b"EVAL", b"""local keys, state = redis.call('KEYS', '*'), {} table.sort(keys)
for i, key in ipairs(keys) do state[i] = {key, redis.call('DUMP', key), redis.call('TTL', key) / 1000} end return state""", b"0"])


@dataclass
class Operation:
    requests: Sequence[Sequence[bytes]]  # one command, or a whole transaction. Only the last reply counts
    agrees: Callable[[bytes, bytes], bool]  # for the model's reply and `reply`, if their bytes differ
    reply: bytes = b""
    sent: float = 0
    answered: float = 0

    def encoded(self) -> bytes:
        return b"".join(map(encode, self.requests))

    def __str__(self) -> str:
        words = b"; ".join(b" ".join(request) for request in self.requests)
        return f"{self.sent:.6f} {self.answered:.6f} {words[:600]!r} -> {self.reply[:600]!r}"


def split_replies(data: bytes) -> list[bytes]:
    replies, at = [], 0
    while at < len(data):
        replies.append(data[at:(at := end_of(data, at))])
    return replies


class OrderSearch:
    def __init__(self, model: Player, operations: Sequence[Operation]) -> None:
        self._model = model
        self._operations = sorted(operations, key=lambda operation: operation.answered)
        self._played: list[int] | None = None
        self._seen: set[tuple[frozenset[int], bytes]] = set()
        self._longest: list[int] = []
        self._expected = b""

    def failure(self) -> str | None:
        """Returns None if an order exists."""
        if self._extends([]):
            return None
        rest = [index for index in range(len(self._operations)) if index not in self._longest]
        ordered, unordered = ("\n".join(str(self._operations[index]) for index in part) for part in (self._longest, rest))
        return f"The longest order is:\n{ordered}\nThe model answers the last one with {self._expected!r}. Left:\n{unordered}"

    def _play(self, order: list[int]) -> tuple[bytes, bytes]:
        """Returns the last operation's reply, and the data after it."""
        if self._played == order[:-1]:
            requests = self._operations[order[-1]].encoded()
        else:
            requests = encode([b"FLUSHALL"]) + b"".join(self._operations[index].encoded() for index in order)
        self._played = order
        self._model.send(requests + STATE)
        *_, reply, state = split_replies(self._model.replies())
        return reply, state

    def _extends(self, order: list[int]) -> bool:
        left = [index for index in range(len(self._operations)) if index not in order]
        for index in left:
            operation, longer = self._operations[index], [*order, index]
            if operation.sent > self._operations[left[0]].answered:
                continue
            reply, state = self._play(longer)
            if reply != operation.reply and not operation.agrees(reply, operation.reply):
                if len(longer) > len(self._longest):
                    self._longest, self._expected = longer, reply[:600]
            elif (reached := (frozenset(longer), state)) not in self._seen:
                self._seen.add(reached)
                if self._extends(longer):
                    return True
        return not left

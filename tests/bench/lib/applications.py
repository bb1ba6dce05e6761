"""What applications send, over all router ports of a cluster or to one server."""

import itertools
import random
from collections.abc import Callable, Sequence

from integration.lib.resp import Connection, ReplyError, encode

from .load import BenchmarkFailed

CONNECTIONS = 24
KEYS = 100_000
VALUE = "x" * 64
Commands = list[tuple[object, ...]]


def ten_keys(prefix: str) -> list[str]:
    return [f"{prefix}:{number}" for number in random.sample(range(KEYS), 10)]


def set_all(keys: Sequence[str]) -> tuple[object, ...]:
    return ("MSET", *itertools.chain.from_iterable((key, VALUE) for key in keys))


def set_and_delete() -> Commands:
    keys = ten_keys("brief")
    return [set_all(keys), ("DEL", *keys)]


# Each gives one operation. The numbers are the goals at pipeline 1 and 8.
OPERATIONS: dict[str, tuple[Callable[[], Commands], float, float]] = {
    "mget": (lambda: [("MGET", *ten_keys("key"))], 5, 4),
    "mset": (lambda: [set_all(ten_keys("key"))], 9, 7),
    "del": (lambda: [("DEL", *ten_keys("absent"))], 12, 12),
    "mset_del": (set_and_delete, 10, 8),
    "multi": (lambda: [("MULTI",), *(("INCR", key) for key in ten_keys("count")[:2]), ("EXEC",)], 9, 9),
}


def send_in_turns(connections: Sequence[Connection], operation: Callable[[], Commands], pipeline: int, turns: int) -> None:
    """In each turn all connections send first, and then read."""
    for _ in range(turns):
        batches = [[command for _ in range(pipeline) for command in operation()] for _ in connections]
        requests = [b"".join(encode(*command) for command in batch) for batch in batches]
        for connection, request in zip(connections, requests, strict=True):
            connection.send(request)
        for connection, batch in zip(connections, batches, strict=True):
            for _ in batch:
                if isinstance(reply := connection.read(), ReplyError):
                    raise BenchmarkFailed(reply)

"""The resident memory that data of one shape adds to a fresh server."""

import random
import re
import time
from collections.abc import Callable, Iterable, Iterator
from functools import partial

from .contestants import Contestant, batches, encode_all
from .shapes import PROSE, SHAPES, Command, Shape, filling

DEPTH = 500
SETTLE_SECONDS = 20


def grown(keys: int, steps: int, command: Callable[[str, int], Command]) -> Iterator[Command]:
    """All values grow side by side."""
    return (command(f"key:{key}", step) for step in range(steps) for key in range(keys))


def thinned(shape: Shape, removal: Callable[[str, int], Command]) -> Iterator[Command]:
    """Nine of ten elements go again."""
    yield from filling(shape, random.Random(1))
    yield from (removal(f"key:{key}", index) for key in range(shape.keys) for index in range(shape.size) if index % 10)


def many(family: str, keys: int, size: int, length: int = 24) -> Callable[[], Iterable[Command]]:
    usual = SHAPES[family][0]
    return partial(filling, Shape(keys, size, length, usual.start, usual.add, numbers=usual.numbers), random.Random(1))


FOOTPRINTS: dict[str, Callable[[], Iterable[Command]]] = {
    "short strings": many("string", 400_000, 1),
    "strings of 3 kB": many("string", 10_000, 1, 3000),
    "strings that APPEND grew": partial(grown, 3000, 60, lambda key, step: ["APPEND", key, PROSE[step:step + 170]]),
    "bitmaps that SETBIT grew": partial(grown, 3000, 60, lambda key, step: ["SETBIT", key, str(step * 1400), "1"]),
    "hashes of 7 fields": many("hash", 80_000, 7),
    "hashes of 7 integers": partial(grown, 100_000, 7, lambda key, step: ["HSET", key, f"f{step}", str(step * 4099)]),
    "hashes of 3 values of 73 bytes": many("hash", 60_000, 3, 73),
    "hashes of 2,000 fields": many("hash", 200, 2000),
    "hashes thinned to a tenth": partial(thinned, Shape(150, 3000, 100, add="HSET $key | $index $text"),
                                         lambda key, index: ["HDEL", key, str(index)]),
    "lists of 40": many("list", 20_000, 40),
    "sets of 60": many("set", 15_000, 60),
    "sets of 300 integers": many("integer_set", 5000, 300),
    "sets of 3 members of 73 bytes": partial(filling, Shape(60_000, 3, 73, add="SADD $key | $text"), random.Random(1)),
    "sorted sets of 60": many("zset", 10_000, 60),
    "sorted sets of 2,000": many("zset", 200, 2000),
    "streams of 500": many("stream", 500, 500),
    "streams thinned to a tenth": partial(thinned, Shape(300, 1000, 60, add="XADD $key 1-$index note $text"),
                                          lambda key, index: ["XDEL", key, f"1-{index}"]),
}


def pipelines(name: str) -> list[bytes]:
    return batches(encode_all(FOOTPRINTS[name]()), DEPTH)


def megabytes(load: list[bytes], contestant: Contestant) -> float:
    """Measured once the server no longer gives memory back."""
    server = contestant.servers[0]
    empty = server.resident_bytes()
    contestant.run_in_order(load)
    before, deadline = server.resident_bytes(), time.monotonic() + SETTLE_SECONDS
    while True:
        time.sleep(1.5)
        now = server.resident_bytes()
        if now > before * 0.995 or time.monotonic() > deadline:
            return float(now - empty) / 1e6
        before = now


def names(pattern: str) -> list[str]:
    return [name for name in FOOTPRINTS if re.search(pattern, name)]

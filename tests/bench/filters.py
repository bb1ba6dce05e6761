#!/usr/bin/env python3
"""Filters and sketches beside our own strings, and suggestions as their dictionary grows: CPU time at pipeline 16, and memory."""

import argparse
import contextlib
import itertools
import os
import random
import statistics
import string
import sys
import time
from collections.abc import Iterable, Sequence

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.documents import compare, fill, start_node
from bench.lib.cpu import cpu_seconds
from bench.lib.load import load
from integration.lib.server import Server

ITEMS = 10_000_000
ERROR_RATE = 0.01
OPERATIONS = 400_000
SET, GET = ("SET", "key:__rand_int__", "x" * 16), ("GET", "key:__rand_int__")


def in_batches(command: str, key: str, items: Iterable[str]) -> Iterable[tuple[str, ...]]:
    rest = iter(items)
    while batch := tuple(itertools.islice(rest, 1000)):
        yield (command, key, *batch)


def measure_filter(rounds: int) -> None:
    with contextlib.ExitStack() as stack:
        node = start_node(stack)
        node.call("BF.RESERVE", "filter", ERROR_RATE, ITEMS)
        load(node.port, in_batches("BF.MADD", "filter", (f"item:{n:012}" for n in range(ITEMS))))
        bits = int(node.call("BF.DEBUG", "filter")[1].split()[0].removeprefix(b"bytes:"))
        print(f"memory of a filter against its bits: {node.call('MEMORY', 'USAGE', 'filter') / bits:.4f}x ({bits} bytes)")
        absent = ITEMS // 10
        with node.connect() as client:
            found = sum(sum(client.call(*batch)) for batch in in_batches("BF.MEXISTS", "filter", map(str, range(absent))))
        print(f"false positives at full capacity: {found / absent:.4f} (asked for {ERROR_RATE})")
        for keys in (100_000, 1_000_000):
            fill(node, SET, keys)
            compare(f"CPU of BF.EXISTS against GET of {keys} keys", rounds,
                    (node, ("BF.EXISTS", "filter", "item:__rand_int__"), OPERATIONS, ITEMS), (node, GET, OPERATIONS, keys))
            # The filter has room for all new items of the rounds.
            node.call("UNLINK", "growing")
            node.call("BF.RESERVE", "growing", ERROR_RATE, ITEMS)
            compare(f"CPU of BF.ADD against SET of {keys} keys", rounds,
                    (node, ("BF.ADD", "growing", "item:__rand_int__"), OPERATIONS, 100 * ITEMS), (node, SET, OPERATIONS, keys))
        start = time.perf_counter()
        node.call("BF.RESERVE", "largest", ERROR_RATE, 1 << 30)
        print(f"BF.RESERVE of the largest capacity: {(time.perf_counter() - start) * 1000:.1f} ms")


def measure_sketches(rounds: int) -> None:
    keys = 100_000
    sketches = [(("CF.RESERVE", "sketch", ITEMS), ("CF.ADD", "sketch", "item:__rand_int__"), 100 * ITEMS),
                (("CMS.INITBYPROB", "sketch", 0.001, 0.01), ("CMS.INCRBY", "sketch", "item:__rand_int__", 1), keys),
                (("TOPK.RESERVE", "sketch", 100, 2000, 7, 0.9), ("TOPK.ADD", "sketch", "item:__rand_int__"), keys),
                (("TDIGEST.CREATE", "sketch"), ("TDIGEST.ADD", "sketch", "1.__rand_int__"), ITEMS)]
    with contextlib.ExitStack() as stack:
        node = start_node(stack)
        fill(node, SET, keys)
        for creation, write, items in sketches:
            node.call("UNLINK", "sketch")
            node.call(*creation)
            compare(f"CPU of {write[0]} against SET", rounds, (node, write, OPERATIONS, items), (node, SET, OPERATIONS, keys))


def cpu_of(node: Server, requests: Sequence[Sequence[str]]) -> float:
    before = cpu_seconds(node.process.pid)
    with node.connect() as client:
        for first in range(0, len(requests), 16):
            client.pipeline(requests[first:first + 16])
    return float(cpu_seconds(node.process.pid) - before) / len(requests) * 1e6


def measure_suggestions(rounds: int) -> None:
    dice = random.Random(1)

    def word(length: int) -> str:
        return "".join(dice.choices(string.ascii_lowercase, k=length))

    with contextlib.ExitStack() as stack:
        node = start_node(stack)
        for key, count in (("large", 1_000_000), ("small", 100_000)):
            load(node.port, (("FT.SUGADD", key, word(dice.randint(5, 20)), dice.randint(1, 1000)) for _ in range(count)))
        prefixes = [word(2) for _ in range(30_000)]
        cpu = [[cpu_of(node, [("FT.SUGGET", key, prefix) for prefix in prefixes]) for key in ("large", "small")]
               for _ in range(rounds)]
    large, small = map(statistics.median, zip(*cpu, strict=True))
    print(f"CPU of FT.SUGGET with a million entries against 100,000: {statistics.median(a / b for a, b in cpu):.2f}x "
          f"({large:.2f} and {small:.2f} µs)")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=7)
    rounds = parser.parse_args().rounds
    measure_filter(rounds)
    measure_sketches(rounds)
    measure_suggestions(rounds)


if __name__ == "__main__":
    main()

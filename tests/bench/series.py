#!/usr/bin/env python3
"""Time series beside our own strings: CPU time at pipeline 16, and the bytes of a sample."""

import argparse
import contextlib
import itertools
import os
import random
import sys
from collections.abc import Iterable

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.documents import KEYS, compare, fill, start_node
from bench.filters import OPERATIONS, SET
from bench.lib.load import load
from integration.lib.server import Server

SAMPLES = 100_000
FIRST_TIME, SECOND, MINUTE = 1_700_000_000_000, 1000, 60_000


def store(node: Server, key: str, values: Iterable[float]) -> None:
    load(node.port, (("TS.ADD", key, FIRST_TIME + number * SECOND, value) for number, value in enumerate(values)))
    print(f"bytes for a sample of {key}: {node.call('MEMORY', 'USAGE', key) / SAMPLES:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=7)
    rounds, dice = parser.parse_args().rounds, random.Random(1)
    with contextlib.ExitStack() as stack:
        node = start_node(stack)
        store(node, "counter", itertools.accumulate(dice.randrange(11) for _ in range(SAMPLES)))
        store(node, "gauge", (round(dice.gauss(20, 2), 2) for _ in range(SAMPLES)))
        store(node, "random", (dice.random() for _ in range(SAMPLES)))
        # Two samples of one series may come in the same millisecond.
        node.call("CONFIG", "SET", "ts-duplicate-policy", "last")
        add = ("TS.ADD", "series:__rand_int__", "*", "21.5")
        for command in (SET, add):
            fill(node, command)
        compare("CPU of TS.ADD against SET", rounds, (node, add, OPERATIONS, KEYS), (node, SET, OPERATIONS, KEYS))
        node.call("SET", "bits", dice.randbytes(1 << 20))
        averages = ("TS.RANGE", "gauge", "-", "+", "AGGREGATION", "avg", str(MINUTE))
        compare("CPU of TS.RANGE with avg for each minute against BITCOUNT of 1 MiB", rounds,
                (node, averages, 1600, 1), (node, ("BITCOUNT", "bits"), 16_000, 1))


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""JSON documents beside our own strings and beside Kvrocks: CPU time at pipeline 16, and memory."""

import argparse
import contextlib
import json
import os
import random
import statistics
import subprocess
import sys

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib.load import load, measure
from integration.lib.server import ROOT, Server, die_with_parent

KVROCKS = f"{ROOT}/build/peers/kvrocks/bin/kvrocks"
KEYS = 100_000


def compact(value):
    return json.dumps(value, separators=(",", ":"))


DOCUMENT = compact({"id": 482913, "name": "Wireless headphones", "brand": "Example", "price": 129.99, "stock": 37, "active": True,
                    "tags": ["audio", "wireless", "sale"], "size": {"width": 18.5, "height": 21},
                    "colour": "matte midnight blue"})
JSON_SET, JSON_GET = ("JSON.SET", "doc:__rand_int__", "$", DOCUMENT), ("JSON.GET", "doc:__rand_int__", "$.price")
SET, GET = ("SET", "key:__rand_int__", DOCUMENT), ("GET", "key:__rand_int__")


def start_node(stack):
    server = Server(cluster=False, io_threads=1)
    stack.callback(server.remove)
    return server.start()


def start_kvrocks(stack):
    server = Server(cluster=False)
    stack.callback(server.remove)
    server.process = subprocess.Popen([KVROCKS, "--bind", "127.0.0.1", "--port", str(server.port), "--dir", server.directory,
                                       "--workers", "1"], stdout=subprocess.DEVNULL, preexec_fn=die_with_parent)
    server.wait_up()
    return server


def fill(server, command, count=KEYS):
    load(server.port, ((command[0], command[1].replace("__rand_int__", f"{n:012}"), *command[2:]) for n in range(count)))


def compare(title, rounds, *sides):
    """Each side is a server, a command, its number of operations, and its number of keys."""
    cpu = [[measure(server, command, pipeline=16, operations=operations, keys=keys).cpu
            for server, command, operations, keys in sides] for _ in range(rounds)]
    first, second = map(statistics.median, zip(*cpu, strict=True))
    print(f"{title}: {statistics.median(a / b for a, b in cpu):.2f}x ({first:.2f} and {second:.2f} µs)", flush=True)


def compare_memory(title, document, count):
    with contextlib.ExitStack() as stack:
        node = start_node(stack)
        before = node.resident_bytes()
        fill(node, (*JSON_SET[:3], document), count)
        each = (node.resident_bytes() - before) / count
    print(f"resident memory of {title}, with the key: {each / len(document):.2f}x ({each:.0f} and {len(document)} bytes)")


def counters(node, count):
    """Stores a document with 100 bytes for each counter. Returns the side that increments a random one."""
    document = compact({f"u{n:012}": {"note": "x" * 60, "visits": 100} for n in range(count)})
    node.call("JSON.SET", f"counters{count}", "$", document)
    return node, ("JSON.NUMINCRBY", f"counters{count}", "$.u__rand_int__.visits", 1), 200_000, count


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=7)
    rounds = parser.parse_args().rounds
    with contextlib.ExitStack() as stack:
        node = start_node(stack)
        fill(node, JSON_SET)
        fill(node, SET)
        for ours, plain in ((JSON_GET, GET), (JSON_SET, SET)):
            compare(f"CPU of {ours[0]} against {plain[0]}", rounds, (node, ours, 400_000, KEYS), (node, plain, 400_000, KEYS))
        compare("CPU of JSON.NUMINCRBY in 10 MB against 1 kB", rounds, counters(node, 100_000), counters(node, 10))
        if os.path.exists(KVROCKS):
            kvrocks = start_kvrocks(stack)
            fill(kvrocks, JSON_SET)
            for command in (JSON_GET, JSON_SET):
                compare(f"CPU of {command[0]}, Kvrocks against ours", rounds,
                        (kvrocks, command, 40_000, KEYS), (node, command, 400_000, KEYS))
    compare_memory("small documents", DOCUMENT, 500_000)
    vector = [random.Random(n).gauss(0, 0.025) for n in range(1536)]
    compare_memory("1,536 numbers of 17 digits", compact(vector), 5000)
    compare_memory("1,536 numbers of 8 digits", compact([float(f"{number:.8g}") for number in vector]), 5000)


if __name__ == "__main__":
    main()

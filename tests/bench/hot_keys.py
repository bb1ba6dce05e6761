#!/usr/bin/env python3
"""How soon a node lists a key with 1 % of the calls. With --before, also its CPU time and its series against another build."""

import argparse
import contextlib
import os
import random
import statistics
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib.load import benchmark, measure
from integration.lib.pages import metrics, open_pages
from integration.lib.server import CACHE, Kind, Server

KEYS = 1_000_000
COMMANDS = [("GET", "key:__rand_int__"), ("SET", "key:__rand_int__", "x" * 64)]


def filled_server(kind, stack):
    server = Server(kind, cluster=False, io_threads=1)
    open_pages(server, stack.callback)
    stack.callback(server.remove)
    benchmark(server.start().port, COMMANDS[1], pipeline=64, operations=5 * KEYS, keys=KEYS)
    return server


def seconds_until_listed(server, hot):
    """It begins just after a far greater load, while the samples are rare."""
    benchmark(server.port, COMMANDS[0], pipeline=16, operations=KEYS, keys=KEYS)
    with server.connect(protocol=3) as client:
        began = time.monotonic()
        while hot not in [entry[0] for entry in client.call("HOTKEYS", "TOP")[b"by-calls"]] and time.monotonic() < began + 60:
            client.pipeline([("GET", hot if random.random() < 0.01 else f"key:{random.randrange(KEYS):012}") for _ in range(999)])
    return time.monotonic() - began


def cpu_ratio(now, before, command):
    cpu = {server: measure(server, command, pipeline=16, operations=KEYS // 2, keys=KEYS).cpu
           for server in random.sample([now, before], 2)}
    return cpu[now] / cpu[before]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--before", help="the folder with another guccho-node")
    parser.add_argument("--rounds", type=int, default=31)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        now = filled_server(CACHE, stack)
        if options.before:
            before = filled_server(Kind("guccho", os.path.abspath(f"{options.before}/guccho-node"), CACHE.directives), stack)
            for command in COMMANDS:
                low, median, high = statistics.quantiles(cpu_ratio(now, before, command) for _ in range(options.rounds))
                print(f"CPU of {command[0]} at pipeline 16: {median:.3f}x, with quartiles of {low:.3f} and {high:.3f}")
            print(f"series: {len(metrics(now))} against {len(metrics(before))}")
        print("seconds until the key is listed:", *(f"{seconds_until_listed(now, b'hot:%d' % n):.1f}" for n in range(5)))


if __name__ == "__main__":
    main()

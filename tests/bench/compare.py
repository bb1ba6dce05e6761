#!/usr/bin/env python3
"""Server CPU time per operation, ours beside redis-server and, if it is on PATH, valkey-server in one run: each in cluster mode
with all slots on one node and one worker, driven by redis-benchmark. Prints microseconds and ratios (below 1: we need less).

  tests/bench/compare.py [--rounds N] [--scale N] [COMMAND...]      COMMAND: get set incr hset mget
"""

import argparse
import os
import shutil
import statistics
import subprocess
import sys

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from integration.lib.server import CACHE, REDIS, Kind, Server
from integration.lib.wait import until

KEYS = 100000
CLIENTS = 20
MGET_KEYS = 10
VALUE = "x" * 32

COMMANDS = {
    "set": ["SET", "key:__rand_int__", VALUE],
    "get": ["GET", "key:__rand_int__"],
    "incr": ["INCR", "counter:__rand_int__"],
    "hset": ["HSET", "hash:__rand_int__", "field", VALUE],
    "mget": ["MGET", *["{tag}:__rand_int__"] * MGET_KEYS],
}
# Operations of one measurement, so that each takes a second or two of server time.
OPERATIONS = {1: 150_000, 16: 800_000}


def benchmark(port, pipeline, operations, command):
    """Runs redis-benchmark and returns the requests per second that it reports."""
    done = subprocess.run(["redis-benchmark", "-p", str(port), "-c", str(CLIENTS), "-n", str(operations), "-r", str(KEYS),
                           "-P", str(pipeline), "--csv", *command], capture_output=True, text=True, check=True, timeout=300)
    return float(done.stdout.strip().splitlines()[-1].split(",")[1].strip('"'))


def started(kind):
    server = Server(kind, io_threads=1).start()
    server.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
    until(lambda: server.cluster_info()["cluster_state"] == "ok", 10, f"{server} serves")
    # The same keys in both, so that reads find what they ask for.
    for command in (COMMANDS["set"], COMMANDS["hset"], ["SET", "{tag}:__rand_int__", VALUE]):
        benchmark(server.port, 16, 3 * KEYS, command)
    return server


def measure(server, pipeline, operations, command):
    """CPU microseconds of the server per operation, and requests per second."""
    before = server.cpu_seconds()
    rate = benchmark(server.port, pipeline, operations, command)
    return (server.cpu_seconds() - before) / operations * 1e6, rate


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--scale", type=float, default=1.0, help="more or fewer operations")
    parser.add_argument("commands", nargs="*")
    arguments = parser.parse_args()
    commands = arguments.commands or ["get", "set", "incr", "hset", "mget"]

    kinds = [CACHE, REDIS]
    if valkey := shutil.which("valkey-server"):
        kinds.append(Kind("valkey", valkey, REDIS.directives))
    else:
        print("without Valkey: there is no valkey-server on PATH")
    servers = [started(kind) for kind in kinds]
    try:
        for kind in kinds:
            print(subprocess.check_output([kind.executable, "--version"], text=True).strip())
        print(f"server CPU per operation, median of {arguments.rounds}; {KEYS} keys, {CLIENTS} clients, values of "
              f"{len(VALUE)} bytes, MGET of {MGET_KEYS}")
        print(f"{'command':8} {'pipeline':>8}", *(f"{kind.name + ' us':>12} {'ratio':>6} {'op/s':>8}" for kind in kinds))
        for pipeline, operations in OPERATIONS.items():
            for name in commands:
                count = int(operations * arguments.scale / (4 if name == "mget" else 1))
                # In turns, so that whatever else the machine does falls on all.
                rounds = [[measure(server, pipeline, count, COMMANDS[name]) for server in servers]
                          for _ in range(arguments.rounds)]
                medians = [list(map(statistics.median, zip(*of_server))) for of_server in zip(*rounds)]
                print(f"{name.upper():8} {pipeline:8}",
                      *(f"{cpu:12.2f} {medians[0][0] / cpu:6.2f} {rate:8.0f}" for cpu, rate in medians), flush=True)
        print("resident memory:", ", ".join(f"{server.kind} {server.resident_bytes() / 2**20:.1f} MiB" for server in servers))
    finally:
        for server in servers:
            server.remove()


if __name__ == "__main__":
    main()

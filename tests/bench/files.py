#!/usr/bin/env python3
"""The AOF, snapshots and loading beside redis-server, in one run. README.md says what each row measures."""

import argparse
import contextlib
import os
import re
import statistics
import sys
import threading
import time
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import table
from bench.lib.load import measure, medians
from bench.lib.pair import Pair
from bench.lib.table import Row
from integration.lib.files import finish_jobs, serve_all
from integration.lib.wait import until

SET = ["SET", "key:__rand_int__", "x" * 16]
FILL = "for i = ARGV[1], ARGV[2] do redis.call('SET', string.format('key:%012d', i), string.format('v%015d', i)) end"
ROUNDS, WAIT_SECONDS = 5, 600
# The stated buffers: pieces of a snapshot that wait and that are being written, and the replication backlog.
BUFFER_BYTES = 18 << 20


def always(count):
    with Pair(appendonly="yes", appendfsync="always") as pair:
        rates = [[], []]
        for number in range(ROUNDS):
            for index, server in pair.alternating(number):
                rates[index].append(measure(server, SET, pipeline=1, operations=count // 100, keys=100_000).rate)
        pair.primaries[1].call("CONFIG", "SET", "appendonly", "no")
        most = measure(pair.primaries[1], SET, pipeline=1, operations=count // 50, keys=100_000).rate
    redis, ours = map(statistics.median, rates)
    yield Row("always: SET/s", "x", 1.2, ours / redis, True, redis, ours, f"ours without the AOF {most:.0f}")


def everysec(count):
    with Pair() as without, Pair(appendonly="yes", auto_aof_rewrite_percentage=0) as with_aof:
        runs = [[measure(server, SET, pipeline=16, operations=count // 8, keys=1_000_000).cpu
                 for server in without.primaries + with_aof.primaries] for _ in range(ROUNDS)]
    redis_without, ours_without, redis, ours = map(statistics.median, zip(*runs, strict=True))
    yield Row("everysec: CPU us a SET", "x", 1.15, ours / ours_without, False, redis, ours,
              f"without the AOF {redis_without:.2f} and {ours_without:.2f}")


def save(server):
    begin = time.monotonic()
    server.call("BGSAVE")
    finish_jobs(server, WAIT_SECONDS)
    return time.monotonic() - begin


@contextlib.contextmanager
def saving(server):
    """One snapshot after the other."""
    stop = threading.Event()

    def repeat():
        while not stop.is_set():
            save(server)

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


def restart(server, workers=1):
    """(seconds, CPU seconds) until it has loaded its files"""
    server.kill()
    server.directives["io-threads"] = workers
    begin = time.monotonic()
    server.start(wait=False)
    until(lambda: server.call("PING"), WAIT_SECONDS, "it has loaded")
    return time.monotonic() - begin, server.cpu_seconds()


def memory_row(name, server, at_rest):
    peak = int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{server.process.pid}/status").read_text())[1]) << 10
    return Row(f"memory, {name}: peak MB", "%", 5, max(0, peak - at_rest - BUFFER_BYTES) * 100 / at_rest, False, None,
               peak / 2**20, f"{at_rest >> 20} MB at rest")


def beside_snapshots(server, **load):
    """Without and with them: what the clients saw, and the 99.99th percentile of turns in ms."""
    runs = [[], []]
    for _ in range(3):
        for index, meanwhile in enumerate((contextlib.nullcontext(), saving(server))):
            with meanwhile:
                server.call("CONFIG", "RESETSTAT")
                run = measure(server, SET, pipeline=16, **load)
                runs[index].append((run, int(server.info("guccho")["loop_turn_p9999_usec"]) / 1e3))
    return [(medians([run for run, _ in each]), statistics.median(turn for _, turn in each)) for each in runs]


def snapshot(count):
    with Pair() as pair:
        for server in pair.primaries:
            for first in range(0, count, 50_000):
                server.call("EVAL", FILL, 0, first, first + 49_999)
        server = pair.primaries[1]
        at_rest = server.resident_bytes()
        redis, ours = map(save, pair.primaries)
        yield Row("snapshot, idle: s", "x", 1.5, redis / ours, True, redis, ours)

        (plain, turn), (beside, turn_beside) = beside_snapshots(server, operations=count // 10, keys=count, clients=1)
        yield Row("snapshot, half load: p99 ms", "ms more", 1, beside.p99 - plain.p99, False, None, beside.p99,
                  f"the load takes {plain.cpu * plain.rate / 1e4:.0f} % of a CPU")
        yield Row("snapshot, half load: turns p99.99 ms", "ms more", 2, turn_beside - turn, False, None, turn_beside)
        (plain, _), (beside, _) = beside_snapshots(server, operations=count // 4, keys=count)
        yield Row("snapshot, full load: SET/s", "% less", 25, 100 - 100 * beside.rate / plain.rate, False, None, beside.rate)
        yield memory_row("snapshots", server, at_rest)

        (redis, _), (ours, _) = map(restart, pair.primaries)
        assert server.call("DBSIZE") == count
        yield Row("load of the snapshot: s", "x", 2, redis / ours, True, redis, ours)
        yield memory_row("load", server, at_rest)
        one, two = (statistics.median(restart(server, workers)[1] for _ in range(3)) for workers in (1, 2))
        yield Row("load, two workers: CPU s", "x", 1.25, two / one, False, None, two, f"{one:.2f} with one")


def replay(count):
    with Pair(appendonly="yes", auto_aof_rewrite_percentage=0) as pair:
        for server in pair.primaries:
            measure(server, SET, pipeline=64, operations=count, keys=count)
        at_rest = server.resident_bytes()
        yield memory_row("writing the AOF", server, at_rest)
        keys = server.call("DBSIZE")
        (redis, _), (ours, _) = map(restart, pair.primaries)
        assert serve_all(server).call("DBSIZE") == keys
        yield Row("load of the AOF: s", "x", 1.5, redis / ours, True, redis, ours)
        yield memory_row("load of the AOF", server, at_rest)


def main():
    groups = {group.__name__: group for group in (always, everysec, snapshot, replay)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", choices=groups, nargs="+", default=list(groups))
    parser.add_argument("--millions", type=int, default=10, help="of keys, and of commands in the AOF")
    parser.add_argument("--markdown", action="store_true", help="also print the table in Markdown")
    arguments = parser.parse_args()
    rows = []
    print(table.header())
    for name in arguments.only:
        for row in groups[name](arguments.millions * 1_000_000):
            rows.append(row)
            print(table.line(row), flush=True)
    if arguments.markdown:
        print("\n" + table.markdown(rows))


if __name__ == "__main__":
    main()

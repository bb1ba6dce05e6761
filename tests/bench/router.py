#!/usr/bin/env python3
"""What the router port costs beside the cluster port, in one run. README.md says what each row measures."""

import argparse
import contextlib
import itertools
import os
import statistics
import sys
import threading
import time

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib.load import benchmark, load
from bench.lib.multi import Multi
from bench.lib.order import compare_orders
from bench.lib.sidekiq import sidekiq
from bench.lib.transactions import ROWS, Transactions
from integration.lib import resp
from integration.lib.cluster import offset
from integration.lib.router import routed_cluster
from integration.lib.server import CACHE, Kind
from integration.lib.slots import slot_of
from integration.lib.spans import A, B

KEYS = 1_000_000
VALUE = "x" * 16


@contextlib.contextmanager
def servers_of(primaries, replicas, workers=1, kinds=None):
    cluster = routed_cluster(primaries, replicas, kinds=kinds, io_threads=workers, cluster_node_timeout=30000)
    try:
        yield cluster.start().form().servers
    finally:
        cluster.remove()


def fill(server, count):
    script = "for i = ARGV[1], ARGV[2] do redis.pcall('SET', string.format('key:%012d', i), ARGV[3]) end"
    load(server.port, (("EVAL", script, 0, first, min(first + 10000, count) - 1, VALUE) for first in range(0, count, 10000)))


def cpu_of(servers, work):
    before = sum(server.cpu_seconds() for server in servers)
    work()
    return sum(server.cpu_seconds() for server in servers) - before


def seconds_of(work):
    began = time.monotonic()
    work()
    return time.monotonic() - began


def report(name, target, unit, rounds, base, ours):
    """Measures both in turn, and prints the medians."""
    first, second = map(statistics.median, zip(*((base(), ours()) for _ in range(rounds)), strict=True))
    print(f"{name:16} {second / first:5.2f}x (at most {target}x)  {second:.3f} against {first:.3f} {unit}", flush=True)


def get_micros(servers, port, pipeline, keys_each=1):
    """CPU time for a key."""
    count = 3_000_000
    command = ["GET" if keys_each == 1 else "MGET", *["key:__rand_int__"] * keys_each]
    return cpu_of(servers, lambda: benchmark(port, command, pipeline=pipeline, operations=count // keys_each,
                                             keys=KEYS)) / count * 1e6


def get(options):
    with servers_of(1, 1) as servers:
        fill(servers[0], KEYS)
        for name, target, server in (("get_here", 1.1, servers[0]), ("get_elsewhere", 2, servers[1])):
            report(name, target, "us", options.rounds, lambda: get_micros(servers, servers[0].port, 16),
                   lambda port=server.router_port: get_micros(servers, port, 16))


def mget(options):
    with servers_of(3, 0) as servers:
        for server in servers:
            fill(server, KEYS)
        port = servers[0].router_port
        report("mget", 0.5, "us a key", options.rounds, lambda: get_micros(servers, port, 100),
               lambda: get_micros(servers, port, 1, 100))


def walk(ports, expected):
    found = 0
    for port in ports:
        with resp.Connection(port) as client:
            cursor = None
            while cursor != b"0":
                cursor, keys = client.call("SCAN", cursor or 0, "COUNT", 1000)
                found += len(keys)
    assert found == expected, found


def scan(options):
    count = int(10_000_000 * options.scale)
    with servers_of(3, 0) as servers:
        for server in servers:
            fill(server, count)
        for name, measure in (("scan_time", seconds_of), ("scan_cpu", lambda work: cpu_of(servers, work))):
            report(name, 1.1, "s", 1, lambda m=measure: m(lambda: walk([server.port for server in servers], count)),
                   lambda m=measure: m(lambda: walk([servers[0].router_port], count)))


def transactions(port, tags, more, pause=0.0):
    """Twenty connections with one transaction each under way, while more() says so."""
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(Multi(port, [f"{{{tag}}}{client}:{n}" for n, tag in enumerate(tags(client))]))
                   for client in range(20)]
        while more():
            for client in clients:
                client.begin()
            for client in clients:
                client.finish()
            time.sleep(pause)


def multi(options):
    four = "abcd"
    assert {slot_of(tag) % 2 for tag in four} == {0, 1}
    one_slot, four_slots = (lambda client: four[client // 2 % 4] * 4), (lambda _: four)
    with servers_of(1, 2, workers=2) as servers:
        port, catching_up = servers[0].router_port, []

        def micros(tags):
            turns = itertools.count()
            cpu = cpu_of(servers, lambda: transactions(port, tags, lambda: next(turns) < 2500))
            with servers[0].connect() as client:
                catching_up.append(seconds_of(lambda: client.pipeline([("SET", "end", offset(servers[0])), ("WAIT", 2, 0)])))
            return cpu / 50_000 * 1e6

        def p99(tags):
            done = threading.Event()
            beside = threading.Thread(target=transactions, args=(port, tags, lambda: not done.is_set(), 0.002))
            beside.start()
            try:
                return benchmark(port, ["GET", "key:__rand_int__"], pipeline=1, operations=50_000, keys=KEYS, clients=4).p99
            finally:
                done.set()
                beside.join()

        report("multi", 2, "us", options.rounds, lambda: micros(one_slot), lambda: micros(four_slots))
        print(f"multi_replicas   both have all {max(catching_up) * 1e3:.1f} ms after the load at the latest")
        first, second = (statistics.median(p99(tags) for _ in range(options.rounds)) for tags in (one_slot, four_slots))
        print(f"multi_p99        {second - first:+.2f} ms (at most +0.5)  {second:.2f} against {first:.2f} ms")


def spans(options):
    """The client is at a replica, so each primary is another node."""
    with servers_of(3, 1) as servers, Multi(servers[5].router_port, (A, B)) as client:
        def p99(rate):
            done, count, began = threading.Event(), itertools.count(1), time.monotonic()

            def pace():
                while rate and not done.wait(began + next(count) / rate - time.monotonic()):
                    client.run()
            beside = threading.Thread(target=pace)
            beside.start()
            try:
                return benchmark(servers[5].router_port, ["GET", "key:__rand_int__"], pipeline=1, operations=100_000, keys=KEYS,
                                 clients=4).p99
            finally:
                done.set()
                beside.join()
                assert next(count) > 0.9 * rate * (time.monotonic() - began), "the transactions have not kept their rate"

        first, second = (statistics.median(p99(rate) for _ in range(options.rounds)) for rate in (0, 1000))
        print(f"span_p99         {second - first:+.2f} ms (at most +1)  {second:.2f} against {first:.2f} ms")


def order(options):
    for acknowledge, suffix in (("primary", ""), ("replica", "_safe")):
        cluster = routed_cluster(3, 1, io_threads=1, cluster_node_timeout=30000, acknowledge=acknowledge)
        try:
            compare_orders(cluster.start().form().servers, options.rounds, options.scale, suffix)
        finally:
            cluster.remove()


def memory(_):
    with servers_of(1, 1) as (primary, replica), contextlib.ExitStack() as stack:
        def connect(count):
            for _ in range(count):
                stack.enter_context(resp.Connection(replica.router_port)).call("GET", "a")
            time.sleep(5)  # an idle connection gives its buffers back
            return replica.resident_bytes()

        before = connect(100)
        print(f"idle_connection  {(connect(800) - before) / 800:.0f} bytes")
        before = int(primary.info("memory")["used_memory_dataset"])
        fill(primary, KEYS)
        print(f"key              {(int(primary.info('memory')['used_memory_dataset']) - before) / KEYS:.1f} bytes")


def over_primaries(options, rows):
    with servers_of(3, 1) as servers, contextlib.ExitStack() as stack:
        before = []
        if options.before and {"one_primary", "ten_keys"} & set(rows):
            former = Kind(CACHE.name, os.path.abspath(f"{options.before}/guccho-node"), CACHE.directives)
            before = stack.enter_context(servers_of(3, 1, kinds=[former] * 6))
        Transactions(options, servers, before).run(rows)


def main():
    parts = {part.__name__: part for part in (get, mget, scan, multi, spans, order, sidekiq, memory)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", nargs="+", choices=[*parts, "transactions", *ROWS], default=[*parts, "transactions"],
                        help="`transactions` stands for all the rows after it")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--scale", type=float, default=1.0, help="of the keys that SCAN walks, of jobs and of transactions")
    parser.add_argument("--before", metavar="DIR", help="a folder with the guccho-node of a former build, for two rows")
    options = parser.parse_args()
    if options.before and not os.access(f"{options.before}/guccho-node", os.X_OK):
        parser.error(f"there is no program {options.before}/guccho-node")
    for name in options.rows:
        if name in parts:
            parts[name](options)
    if rows := [row for row in ROWS if {row, "transactions"} & set(options.rows)]:
        over_primaries(options, rows)


if __name__ == "__main__":
    main()

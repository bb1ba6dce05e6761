#!/usr/bin/env python3
"""The CPU time that TLS between the nodes adds to a forwarded GET and to a replicated SET."""

import argparse
import contextlib
import os
import sys
from collections.abc import Iterator
from functools import partial

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import contest
from bench.lib.contest import OURS, Goal, Result, take_turns
from bench.lib.cpu import cpu_micros
from bench.lib.load import CLIENTS, benchmark, load
from integration.lib.local import LocalCluster, Node

KEYS = 100_000
OPERATIONS = 300_000  # short rounds, so that other work of the machine falls on both clusters
PIPELINE = 16
GOAL = Goal(1.15, at_least=False)
CONFIG = {"io-threads": "1", "cluster-node-timeout": "15000"}  # under full load, no node is to be suspected


@contextlib.contextmanager
def pair_with(node_tls: str, value: str) -> Iterator[tuple[Node, Node]]:
    """A primary that has the keys, and its replica. The operator has ended, so it takes no CPU time."""
    cluster = LocalCluster(1, 1, nodeTLS=node_tls, config=CONFIG)
    try:
        cluster.up().wait_settled().kill_operator()
        primary, replica = sorted(cluster.nodes(), key=lambda node: not node.slots)
        load(primary.port, (("SET", f"key:{number:012}", value) for number in range(KEYS)))
        yield primary, replica
    finally:
        cluster.remove()


def cpu_of(pair: tuple[Node, Node], command: list[str], operations: int, clients: int) -> float:
    """The microseconds of both nodes for one operation. The replica's router port forwards each GET to the primary."""
    primary, replica = pair

    def work() -> None:
        benchmark(replica.router_port if command[0] == "GET" else primary.port, command, pipeline=PIPELINE,
                  operations=operations, keys=KEYS, clients=clients)
        primary.call("WAIT", 1, 0)

    return cpu_micros([node.pid for node in pair], operations, work)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=25)
    parser.add_argument("--scale", type=float, default=1.0, help="of the operations in a round")
    parser.add_argument("--clients", type=int, default=CLIENTS)
    parser.add_argument("--bytes", type=int, default=64, help="of a value")
    options = parser.parse_args()
    if min(options.rounds, options.scale, options.clients, options.bytes) <= 0:
        parser.error("each option takes a number above 0")
    value, operations = "x" * options.bytes, max(PIPELINE * options.clients, int(OPERATIONS * options.scale))

    print(f"{len(os.sched_getaffinity(0))} cores, load average {os.getloadavg()[0]:.1f}")
    print(contest.header([OURS]), flush=True)
    with pair_with("All", value) as with_tls, pair_with("None", value) as plain:
        for name, command in (("forwarded_get", ["GET", "key:__rand_int__"]),
                              ("replicated_set", ["SET", "key:__rand_int__", value])):
            runs = {label: partial(cpu_of, pair, command, operations, options.clients)
                    for label, pair in (("All", with_tls), ("None", plain))}
            take_turns(runs, 1)  # warms up
            figures = take_turns(runs, options.rounds)
            print(contest.line(Result(name, "", GOAL, {OURS: figures["All"] / figures["None"]}, figures), [OURS]), flush=True)


if __name__ == "__main__":
    main()

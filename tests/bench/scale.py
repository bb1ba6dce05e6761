#!/usr/bin/env python3
"""What a node costs as its cluster grows, beside Valkey. Each primary has one replica, each node one worker, and the node timeout
is 1,000 ms. Guccho's nodes announce three zones, so at most 15 of them vote. The bytes are those of the nodes' sockets, with
52 bytes of headers for each packet."""

import argparse
import contextlib
import re
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from integration.lib import zones
from integration.lib.cluster import Cluster
from integration.lib.server import CACHE, VALKEY, Kind, Server

HEADER_BYTES = 52
LARGEST_OF_VALKEY = 60  # more of its idle nodes would need more than two cores
FORMING_TIMEOUT = 5000  # the heartbeats of Valkey would leave two cores little time to form it
BATCH = 100
KEYS = 1000  # a node without keys skips some periodic work
SETTLE_SECONDS = 8  # until the last voters are chosen, and each replica has an offset


def sent_bytes() -> dict[int, int]:
    """By the ID of the process."""
    sockets = subprocess.run(["ss", "-HOtinp"], capture_output=True, text=True, check=True, timeout=60).stdout
    sent: dict[int, int] = {}
    for line in sockets.splitlines():
        figures = {name: int(number) for name, number in re.findall(r"\b(pid|bytes_sent|segs_out)[=:](\d+)", line)}
        pid = figures.get("pid", 0)
        sent[pid] = sent.get(pid, 0) + figures.get("bytes_sent", 0) + HEADER_BYTES * figures.get("segs_out", 0)
    return sent


def cpu_seconds(server: Server) -> float:
    """Exact, whereas /proc counts in ticks. The number is that of clock_getcpuclockid(3)."""
    return time.clock_gettime(~server.process.pid << 3 | 2)


class Usage:
    """The bytes and the CPU time of each node within a `with`."""

    def __init__(self, servers: list[Server]) -> None:
        self.servers, self.seconds = servers, 0.0
        self.byte_seconds = 0.0  # longer than `seconds`, since listing thousands of sockets takes time
        self.bytes: dict[Server, float] = {}
        self.cpu: dict[Server, float] = {}

    def __enter__(self) -> Usage:
        self.byte_seconds, sent = time.monotonic(), sent_bytes()
        self.bytes = {server: sent[server.process.pid] for server in self.servers}
        self.cpu, self.seconds = {server: cpu_seconds(server) for server in self.servers}, time.monotonic()
        return self

    def __exit__(self, *_: object) -> None:
        self.cpu = {server: cpu_seconds(server) - before for server, before in self.cpu.items()}
        self.byte_seconds = time.monotonic() - self.byte_seconds
        self.seconds, sent = time.monotonic() - self.seconds, sent_bytes()
        self.bytes = {server: sent[server.process.pid] - before for server, before in self.bytes.items()}

    def rates_of(self, servers: list[Server]) -> str:
        sent = statistics.mean(self.bytes[server] for server in servers) / self.byte_seconds
        cpu = statistics.mean(self.cpu[server] for server in servers) / self.seconds
        return f"{sent / 1000:.1f} kB/s, {cpu * 1000:.1f} millicores"


@contextlib.contextmanager
def formed(kind: Kind, nodes: int) -> Iterator[Cluster]:
    cluster = Cluster(nodes // 2, 1, kinds=[kind] * nodes, cluster_node_timeout=FORMING_TIMEOUT, io_threads=1,
                      cluster_allow_replica_migration="no")
    try:
        if kind is CACHE:
            zones.wait_chosen(zones.spread(cluster).start().form(), 120)
        else:
            cluster.start().form()
        for server in cluster.servers:
            server.call("CONFIG", "SET", "cluster-node-timeout", 1000)
            with server.connect() as connection:  # a primary stores its own keys, and redirects the others
                connection.pipeline([("SET", number, "x") for number in range(KEYS)])
        time.sleep(SETTLE_SECONDS)
        yield cluster
    finally:
        cluster.remove()


def publish(cluster: Cluster, idle: Usage) -> str:
    """The cost for all nodes together, less their idle cost for that time."""
    with cluster.servers[0].connect() as publisher, cluster.servers[1].connect() as subscriber:
        subscriber.call("SUBSCRIBE", "news")
        with Usage(cluster.servers) as usage:
            messages, end = 0, time.monotonic() + idle.seconds / 3
            while messages == 0 or time.monotonic() < end:
                messages += BATCH
                publisher.pipeline([("PUBLISH", "news", "x" * 32)] * BATCH)
                for _ in range(BATCH):
                    subscriber.read()
    sent = (sum(usage.bytes.values()) - usage.byte_seconds / idle.byte_seconds * sum(idle.bytes.values())) / messages
    cpu = (sum(usage.cpu.values()) - usage.seconds / idle.seconds * sum(idle.cpu.values())) / messages
    return f"{sent:.0f} bytes, {cpu * 1e6:.1f} µs"


def measure(kind: Kind, nodes: int, seconds: float) -> None:
    with formed(kind, nodes) as cluster:
        voters = [server for server in cluster.servers if kind is CACHE and server.info("guccho")["voter"] == "1"]
        others = [server for server in cluster.servers if server not in voters]
        with Usage(cluster.servers) as idle:
            time.sleep(seconds)
        of_voters = f"; a voter {idle.rates_of(voters)}" if voters else ""
        print(f"{kind.name:7} {nodes:3} nodes: idle {idle.rates_of(others)}{of_voters}; PUBLISH {publish(cluster, idle)}",
              flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", nargs="+", type=int, choices=range(6, 121, 2), metavar="N", default=[6, 24, 60, 120],
                        help="even numbers from 6 to 120")
    parser.add_argument("--seconds", type=float, default=10, help="of the idle measurement")
    parser.add_argument("--alone", action="store_true", help="leaves Valkey out")
    arguments = parser.parse_args()
    for nodes in arguments.nodes:
        measure(CACHE, nodes, arguments.seconds)
        if nodes <= LARGEST_OF_VALKEY and not arguments.alone:
            measure(VALKEY, nodes, arguments.seconds)


if __name__ == "__main__":
    main()

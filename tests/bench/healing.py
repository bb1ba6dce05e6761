#!/usr/bin/env python3
"""Time until every shard takes a write again, after many primaries fail together and stay away. Guccho runs beside Valkey, both
with one replica for each primary and a node timeout of 1,000 ms. The zone rows freeze the one of three zones that has all
primaries. Valkey has no majority then, so it is left out."""

import argparse
import signal
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from integration.lib import zones
from integration.lib.cluster import Cluster, slot_ranges
from integration.lib.router import key_in
from integration.lib.server import CACHE, VALKEY, Kind
from integration.lib.wait import until

# The number of primaries, how many of them fail, and whether these are frozen instead of killed.
ROWS = {"kill_4_of_12": (12, 4, False), "kill_14_of_30": (30, 14, False), "freeze_10_of_30": (30, 10, True)}
ZONE_ROWS = {f"zone_{primaries}+{replicas}": (primaries, replicas)
             for primaries, replicas in ((1, 2), (2, 1), (3, 1), (3, 2), (4, 1))}
PATIENCE = 120
SETTLE_SECONDS = 3  # voters refuse a second failover of a shard for two node timeouts


def outage_seconds(cluster: Cluster, failing: int, freeze: bool) -> float:
    shards = [sorted(cluster.servers[first::cluster.primaries], key=lambda server: server.role())
              for first in range(cluster.primaries)]
    keys = [key_in(first, last) for first, last in slot_ranges(cluster.primaries)]
    for (primary, _), key in zip(shards, keys, strict=True):
        with primary.connect() as client:
            assert client.pipeline([("SET", key, 0), ("WAIT", 1, 10000)]) == ["OK", 1]
    victims = [primary for primary, _ in shards[:failing]]
    began = time.monotonic()
    for victim in victims:
        victim.process.send_signal(signal.SIGSTOP if freeze else signal.SIGKILL)
    for (primary, replica), key in zip(shards, keys, strict=True):
        server = replica if primary in victims else primary
        until(lambda server=server, key=key: server.ask("SET", key, 1) == "OK", PATIENCE, f"{server} serves")
    seconds = time.monotonic() - began
    for victim in victims:
        victim.kill()
        victim.restart()
    cluster.wait_healthy(PATIENCE)
    return seconds


def measure(kind: Kind, row: str, rounds: int) -> list[float]:
    primaries, failing, freeze = ROWS[row]
    cluster = Cluster(primaries, 1, kinds=[kind] * 2 * primaries, cluster_node_timeout=1000, io_threads=1,
                      cluster_allow_replica_migration="no")
    try:
        cluster.start().form()
        times = []
        for _ in range(rounds):
            time.sleep(SETTLE_SECONDS)
            times.append(outage_seconds(cluster, failing, freeze))
        return times
    finally:
        cluster.remove()


def zone_outage_seconds(primaries: int, replicas: int) -> float:
    cluster = zones.spread(Cluster(primaries, replicas, cluster_node_timeout=1000, io_threads=1), crowded=True)
    try:
        zones.wait_chosen(cluster.start().form())
        keys, began = zones.shard_keys(cluster), time.monotonic()
        for victim in zones.in_zone(cluster, "a"):
            victim.freeze()
        zones.wait_served(cluster.living(), keys, PATIENCE)
        return time.monotonic() - began
    finally:
        cluster.remove()


def report(row: str, kind: Kind, times: list[float]) -> None:
    print(f"{row:16} {kind.name:7} median {statistics.median(times):5.2f} s, worst {max(times):5.2f} s", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", nargs="+", choices=[*ROWS, *ZONE_ROWS], default=[*ROWS, *ZONE_ROWS])
    parser.add_argument("--rounds", type=int, default=10)
    arguments = parser.parse_args()
    for row in arguments.rows:
        if row in ZONE_ROWS:
            report(row, CACHE, [zone_outage_seconds(*ZONE_ROWS[row]) for _ in range(arguments.rounds)])
            continue
        for kind in (CACHE, VALKEY):
            report(row, kind, measure(kind, row, arguments.rounds))


if __name__ == "__main__":
    main()

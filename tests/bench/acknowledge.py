#!/usr/bin/env python3
"""What the safe defaults and retries cost, and what clients see of a kill. README.md has the method."""

import argparse
import collections
import contextlib
import os
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from functools import partial

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import contest, failovers, peers
from bench.lib.contest import BEFORE, OURS, Goal, Result, take_turns
from bench.lib.cpu import cpu_micros
from bench.lib.load import CLIENTS, benchmark
from bench.lib.outage import outage_seconds
from bench.lib.replay import replay
from integration.lib import ports
from integration.lib.cluster import Cluster
from integration.lib.resp import encode
from integration.lib.router import key_in, with_router_port
from integration.lib.server import DEFAULTS, GUCCHO, VALKEY, Kind, Server, version_of
from system.isolation import isolate

MODES = PRIMARY, REPLICA = "primary", "replica"
AUTO = "auto"
PEER = "Valkey"
KEYS = 100_000
PREFIX = f"{{{key_in(0, 100)}}}"  # the first primary owns these keys
SET, GET = ["SET", f"{PREFIX}__rand_int__", "x" * 16], ["GET", f"{PREFIX}__rand_int__"]
STALLS = (0.2, 1, 3)  # seconds
CALM_TIMEOUT_MS = 15000  # under full load, no node is to be suspected


def at_most(bound: float) -> Goal:
    return Goal(bound, at_least=False)


@contextlib.contextmanager
def cluster_of(kind: Kind = GUCCHO, mode: str = PRIMARY, calm: bool = False, **directives: object) -> Iterator[Cluster]:
    """Three primaries with a replica each, one worker each, and our default node timeout."""
    directives |= {"acknowledge": mode} if kind.name == GUCCHO.name else {}
    cluster = Cluster(3, 1, kinds=[kind] * 6, io_threads=1, cluster_node_timeout=1000, **directives)
    routed = [with_router_port(server) for server in cluster.servers if kind.name == GUCCHO.name]
    try:
        failovers.wait_whole(cluster.start().form())
        for server in cluster.servers if calm else []:
            server.call("CONFIG", "SET", "cluster-node-timeout", CALM_TIMEOUT_MS)
        yield cluster
    finally:
        cluster.remove()
        for port in [*(server.port for server in cluster.servers), *(server.router_port for server in routed)]:
            ports.give_back(port, 1)


def rate(port: int, command: list[str], operations: int, pipeline: int, clients: int = CLIENTS) -> float:
    return benchmark(port, command, pipeline=pipeline, operations=operations, keys=KEYS, clients=clients).rate


def batch_rate(primary: Server, operations: int, with_wait: bool) -> float:
    """SETs a second in batches of 16. redis-benchmark cannot end a batch with WAIT."""
    wait, waited = (encode("WAIT", 1, 0), b":1\r\n") if with_wait else (b"", b"")
    distinct = [(b"".join(encode("SET", f"{PREFIX}{key:012}", SET[2]) for key in range(first, first + 16)) + wait,
                 b"+OK\r\n" * 16 + waited) for first in range(0, KEYS, 16)]
    batches = [distinct[number % len(distinct)] for number in range(operations // 16)]
    begin = time.monotonic()
    replay({primary.port: batches}, CLIENTS)
    return 16 * len(batches) / (time.monotonic() - begin)


def cpu_of(cluster: Cluster, port: int, command: list[str], operations: int, pipeline: int) -> float:
    """The microseconds of all nodes for one operation."""
    return cpu_micros([server.process.pid for server in cluster.servers], operations,
                      partial(rate, port, command, operations, pipeline))


def cpu_of_all_shards(cluster: Cluster, operations: int, clients: int, pipeline: int) -> float:
    """The microseconds of all nodes for one SET of 64 bytes by cluster clients."""
    command = ["--cluster", "-t", "set", "-d", "64"]
    return cpu_micros([server.process.pid for server in cluster.servers], operations,
                      partial(rate, cluster.servers[0].port, command, operations, pipeline, clients))


class Bench:
    """Each public method is a group of rows."""

    def __init__(self, options: argparse.Namespace) -> None:
        self._options, self._modes = options, options.modes
        found = peers.find("valkey")
        self._valkey = found.kind if found else VALKEY if os.access(VALKEY.executable, os.X_OK) else None
        print(f"The peer is {PEER} {version_of(self._valkey.executable)}." if self._valkey else
              f"{PEER} is missing, so the rows run without it. `./dev deps valkey` fetches it.")

    def _kills(self, usual: int) -> range:
        return range(self._options.kills or usual)

    def _operations(self, usual: int) -> int:
        return max(16 * CLIENTS, int(usual * self._options.scale))

    def _medians(self, runs: dict[str, Callable[[], float]]) -> dict[str, float]:
        for warm_up in runs.values():
            warm_up()
        return take_turns(runs, self._options.rounds)

    def _lacks(self, group: str, is_there: object, what: str) -> bool:
        if not is_there:
            print(f"{group}: left out, since it needs {what}", flush=True)
        return not is_there

    def kills(self) -> Iterator[Result]:
        for mode in self._modes:
            errors, twice, kills = collections.Counter[str](), 0, self._kills(100)
            with cluster_of(mode=mode) as cluster:
                for turn in kills:
                    new_errors, new_twice = failovers.errors_and_repeats(cluster, turn)
                    errors, twice = errors + new_errors, twice + new_twice
            path = f"{len(kills)} kills of a primary with `acknowledge {mode}`, clients at other nodes' router ports"
            yield Result(f"errors_{mode}", f"{path}: error replies", at_most(0), {OURS: errors.total()},
                         {"kills": len(kills), **errors}, "", "")
            yield Result(f"twice_{mode}", f"{path}: writes done twice", at_most(0), {OURS: twice}, {"kills": len(kills)}, "", "")

    def lost(self) -> Iterator[Result]:
        if self._lacks("lost", os.geteuid() == 0, "root"):
            return
        isolate()
        ours = REPLICA if REPLICA in self._modes else PRIMARY
        contestants = {ours: (GUCCHO, ours)} | ({PEER: (self._valkey, PRIMARY)} if self._valkey else {})
        for seconds in STALLS:
            figures, kills = {}, self._kills(20)
            for label, (kind, mode) in contestants.items():
                # After a long stall no replica is in sync. Without files, the primary's death would be outside the promise.
                with cluster_of(kind, mode, appendonly="yes", appendfsync="always") as cluster:
                    lost, acknowledged = zip(*(failovers.lost_writes(cluster, turn, seconds) for turn in kills), strict=True)
                figures |= {f"{label} lost": sum(lost), f"{label} acknowledged": sum(acknowledged)}
            yield Result(f"lost_{seconds:g}s", f"link stalled for {seconds:g} s, then the primary killed, {len(kills)} times: "
                         "acknowledged writes lost with `appendfsync always`", at_most(0),
                         {OURS: figures[f"{ours} lost"]}, figures, "writes", "")

    def throughput(self) -> Iterator[Result]:
        if self._lacks("throughput", set(self._modes) == set(MODES), "both modes"):
            return
        with contextlib.ExitStack() as stack:
            first = {mode: stack.enter_context(cluster_of(mode=mode, calm=True)).servers[0] for mode in MODES}
            count = self._operations(1_000_000)
            rates = self._medians({mode: partial(rate, server.port, SET, count, 16) for mode, server in first.items()})
            yield Result("set_p16", "SET at pipeline 16, `replica` against `primary`", Goal(0.75),
                         {OURS: rates[REPLICA] / rates[PRIMARY]}, rates, "a second")
            if self._lacks("set_p16_wait", self._valkey, PEER):
                return
            peer = stack.enter_context(cluster_of(self._valkey, calm=True)).servers[0]
            rates = self._medians({REPLICA: partial(batch_rate, first[REPLICA], count, False),
                                   PEER: partial(batch_rate, peer, count, True)})
            yield Result("set_p16_wait", "SET at pipeline 16, `replica` against Valkey with WAIT after each batch", Goal(2),
                         {OURS: rates[REPLICA] / rates[PEER]}, rates, "a second")

    def defaults(self) -> Iterator[Result]:
        peer = peers.find("redis")
        if self._lacks("defaults", peer, "Redis 8") or peer is None:
            return
        with contextlib.ExitStack() as stack:
            clusters = {"apart": cluster_of(DEFAULTS, AUTO, calm=True, assume_separate_machines="yes"),
                        "together": cluster_of(DEFAULTS, AUTO, calm=True), peer.label: cluster_of(peer.kind, calm=True)}
            formed = {label: stack.enter_context(cluster) for label, cluster in clusters.items()}
            for name, clients, pipeline, count, goal in (("p16", 48, 16, 600_000, 1.2), ("p1", 48, 1, 90_000, 0.9),
                                                         ("c3", 3, 1, 15_000, 0.55)):
                figures = self._medians({label: partial(cpu_of_all_shards, cluster, self._operations(count), clients, pipeline)
                                         for label, cluster in formed.items()})
                yield Result(f"defaults_{name}", f"SET with the defaults on separate machines, {clients} clients at pipeline "
                             f"{pipeline}: work for a CPU second against {peer.label} without files", Goal(goal),
                             {OURS: figures[peer.label] / figures["apart"]}, figures)
        alone = {OURS: Server(DEFAULTS, cluster=False),
                 peer.label: Server(peer.kind, cluster=False, appendonly="yes", appendfsync="always")}
        with contextlib.ExitStack() as stack:
            for server in alone.values():
                stack.callback(server.remove)
            rates = self._medians({label: partial(rate, server.start().port, SET, self._operations(100_000), 1)
                                   for label, server in alone.items()})
        yield Result("defaults_alone", f"SET at a node alone with its defaults, against {peer.label} with `appendfsync always`",
                     Goal(1.2), {OURS: rates[OURS] / rates[peer.label]}, rates, "a second")

    def latency(self) -> Iterator[Result]:
        if self._lacks("latency", set(self._modes) == set(MODES), "both modes"):
            return
        with cluster_of(calm=True) as plain, cluster_of(mode=REPLICA, calm=True) as safe:
            def micros(server: Server, command: list[str]) -> float:
                return 1e6 / rate(server.port, command, self._operations(20_000), pipeline=1, clients=1)

            figures = self._medians({PRIMARY: partial(micros, plain.servers[0], SET),
                                     REPLICA: partial(micros, safe.servers[0], SET),
                                     "round trip": partial(micros, safe.replicas_of(safe.servers[0])[0], ["PING"])})
        yield Result("set_latency", "one SET at a time: what `replica` adds beyond one round trip", at_most(0.1),
                     {OURS: (figures[REPLICA] - figures[PRIMARY] - figures["round trip"]) / 1000}, figures, unit="ms")

    def retries(self) -> Iterator[Result]:
        with cluster_of(calm=True) as retrying, cluster_of(calm=True, router_retry_writes="no") as plain:
            figures = self._medians({label: partial(cpu_of, cluster, cluster.servers[1].router_port, SET,
                                                    self._operations(1_000_000), 16)
                                     for label, cluster in (("with", retrying), ("without", plain))})
        yield Result("retries_cpu", "forwarded SETs at pipeline 16, with retries against without: CPU of all nodes", at_most(1.1),
                     {OURS: figures["with"] / figures["without"]}, figures)

    def _waits(self, usual: int, seconds: Callable[[Cluster, int], float], mode: str) -> dict[str, float]:
        waits = []
        with cluster_of(mode=mode) as cluster:
            for turn in self._kills(usual):
                failovers.wait_whole(cluster)
                waits.append(seconds(cluster, turn) * 1000)
        return {"best": min(waits), "median": statistics.median(waits), "worst": max(waits)}

    def failover(self) -> Iterator[Result]:
        for mode in self._modes:
            figures = self._waits(50, outage_seconds, mode)
            for name, goal in (("median", 50), ("worst", 150)):
                yield Result(f"kill_{name}_{mode}", f"kill of a primary to the first write with `acknowledge {mode}`: {name}",
                             at_most(goal), {OURS: figures[name]}, figures, "ms", "ms")

    def replica_kill(self) -> Iterator[Result]:
        for mode in self._modes:
            figures = self._waits(20, failovers.wait_for_a_dead_replica, mode)
            yield Result(f"replica_kill_{mode}", f"a replica is killed with `acknowledge {mode}`: longest wait of a write",
                         at_most(100), {OURS: figures["worst"]}, figures, "ms", "ms")

    def unchanged(self) -> Iterator[Result]:
        if self._lacks("unchanged", self._options.before, "--before"):
            return
        former = Kind(GUCCHO.name, os.path.abspath(f"{self._options.before}/guccho-node"), GUCCHO.directives)
        with (cluster_of(calm=True) as cache, cluster_of(DEFAULTS, AUTO, calm=True) as safe,
              cluster_of(former, calm=True) as before):
            for ours, mode, command, pipeline, count in ((cache, PRIMARY, SET, 16, 1_000_000), (cache, PRIMARY, SET, 1, 150_000),
                                                         (safe, AUTO, GET, 16, 1_000_000), (safe, AUTO, GET, 1, 150_000)):
                cpu_of(ours, ours.servers[0].port, SET, 5 * KEYS, 16)  # so that a GET finds its key
                figures = self._medians({label: partial(cpu_of, cluster, cluster.servers[0].port, command,
                                                        self._operations(count), pipeline)
                                         for label, cluster in ((OURS, ours), (BEFORE, before))})
                yield Result(f"unchanged_{command[0].lower()}_p{pipeline}",
                             f"{command[0]} at pipeline {pipeline} with `{mode}`, against the former build: CPU of all nodes",
                             at_most(1), {OURS: figures[OURS] / figures[BEFORE]}, figures)


# `lost` comes last, because the process then stays in a network of its own, with a firewall.
GROUPS = {group.__name__: group for group in (Bench.defaults, Bench.kills, Bench.throughput, Bench.latency, Bench.retries,
                                              Bench.failover, Bench.replica_kill, Bench.unchanged, Bench.lost)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", nargs="+", choices=GROUPS, default=list(GROUPS), help="groups of rows")
    parser.add_argument("--modes", nargs="+", choices=MODES, default=list(MODES), help="of `acknowledge`")
    parser.add_argument("--rounds", type=int, default=5, help="of the rows without kills")
    parser.add_argument("--scale", type=float, default=1.0, help="of the operations in a round")
    parser.add_argument("--kills", type=int, help="in each row with kills, instead of its 20, 50 or 100")
    parser.add_argument("--before", metavar="DIR", help="a folder with the guccho-node of a former build")
    parser.add_argument("--markdown", action="store_true", help="also print the table in Markdown")
    options = parser.parse_args()
    if options.rounds < 1 or options.kills is not None and options.kills < 1:
        parser.error("--rounds and --kills take a number above 0")
    if options.before and not os.access(f"{options.before}/guccho-node", os.X_OK):
        parser.error(f"there is no program {options.before}/guccho-node")

    print(f"{len(os.sched_getaffinity(0))} cores, load average {os.getloadavg()[0]:.1f}")
    bench, results = Bench(options), []
    print(contest.header([OURS]), flush=True)
    for name, group in GROUPS.items():
        for result in group(bench) if name in options.rows else []:
            results.append(result)
            print(contest.line(result, [OURS]), flush=True)
    if options.markdown:
        print("\n" + contest.markdown(results, [OURS]))


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""The paths that users take, beside Redis, Valkey, memcached and twemproxy, in one run. docs/performance.md has the method."""

import argparse
import binascii
import contextlib
import itertools
import os
import random
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.files import saving
from bench.lib import contest, peers
from bench.lib.contest import BEFORE, OURS, Goal, Result, take_turns
from bench.lib.cpu import cpu_micros
from bench.lib.load import CLIENTS, BenchmarkFailed, benchmark
from bench.lib.outage import SLOTS, outage_seconds
from bench.lib.pair import Node
from bench.lib.replay import Batch, fill, memcached_commands, replay, resp_commands
from integration.lib.cluster import Cluster, slot_ranges
from integration.lib.router import routed_cluster
from integration.lib.server import CACHE, Kind, Server
from integration.lib.wait import until

KB = 1024
SMALL = 64
DATA_BYTES = 128 << 20  # the most that the big values of one server take together
ROUTER_CLIENTS = 48     # divides evenly among three and among six ports
NODE_TIMEOUT_MS = 1000  # Guccho's default


class Load(NamedTuple):
    command: str
    size: int
    pipeline: int
    operations: int  # of one run, which takes a little less than a second

    def __str__(self) -> str:
        size = f"{self.size // KB} kB" if self.size >= KB else f"{self.size} bytes"
        return f"{self.command.upper()} of {size}, " + (f"pipeline {self.pipeline}" if self.pipeline > 1 else "no pipeline")


GET_P16, SET_P16 = Load("get", SMALL, 16, 400_000), Load("set", SMALL, 16, 400_000)
GET_P1, SET_P1 = Load("get", SMALL, 1, 45_000), Load("set", SMALL, 1, 45_000)

# By the name of the row: its load and its goals.
BIG = {"set_1k": (Load("set", KB, 16, 250_000), 1.8), "set_16k": (Load("set", 16 * KB, 16, 32_000), 1.3),
       "set_256k": (Load("set", 256 * KB, 1, 3_000), 1.1), "get_256k": (Load("get", 256 * KB, 1, 3_000), 1.1)}
# The goals against the best peer and against redis-server 7.0.
SMALL_VALUES = {"get_p16": (GET_P16, 1.7, 3.0), "set_p16": (SET_P16, 1.7, 2.8),
                "get_p1": (GET_P1, 1.1, 1.25), "set_p1": (SET_P1, 1.1, 1.4)}
MEMCACHED = {f"memcached_{name}": load._replace(operations=load.operations // 2) for name, (load, *_) in SMALL_VALUES.items()}
WORKERS = {"workers2_p16": (GET_P16, 2, 1.15), "workers2_p1": (GET_P1, 2, 1.25),
           "workers8_p16": (GET_P16, 8, 1.5), "workers8_p1": (GET_P1, 8, 1.5)}
ROUTER = {"router_p16": (GET_P16, 1.8), "router_p1": (GET_P1, 1.5)}
# By the name of the row: the number of primaries, and the load.
PROXY = {f"proxy{count}_{name}": (count, load._replace(operations=load.operations // 4))
         for count in (3, 30) for name, (load, *_) in SMALL_VALUES.items()}
PROXIES = 3
ALWAYS, SNAPSHOT = Load("set", 16, 1, 30_000), Load("set", 16, 16, 1_500_000)
FAILOVER = {"failover_kill": False, "failover_freeze": True}


@dataclass
class Bench:
    builds: dict[str, Kind]  # by label
    peers: dict[str, peers.Peer]
    rounds: int
    scale: float
    keys: int

    def with_peers(self, *names: str) -> dict[str, Kind]:
        """The builds and those of these peers that take part, by label."""
        return self.builds | dict(self.peers[name] for name in names if name in self.peers)

    def operations(self, load: Load) -> int:
        return max(int(load.operations * self.scale) // load.pipeline, CLIENTS) * load.pipeline

    def rate(self, server: Server, load: Load, keys: int) -> float:
        """Operations a second. redis-benchmark stops at the first error reply, and benchmark() then raises."""
        return float(benchmark(server.port, ["-t", load.command, "-d", load.size], pipeline=load.pipeline,
                               operations=self.operations(load), keys=keys).rate)

    def cpu(self, server: Server, load: Load, keys: int) -> float:
        return cpu_micros(pids([server]), self.operations(load), partial(self.rate, server, load, keys))

    def against_best(self, figures: Mapping[str, float]) -> dict[str, float]:
        """For each build: the smallest figure of a peer, divided by the build's."""
        others = [value for label, value in figures.items() if label not in self.builds]
        return {build: min(others) / figures[build] for build in self.builds if others}


def pids(servers: Iterable[Server]) -> list[int]:
    return [server.process.pid for server in servers if server.process]


@contextlib.contextmanager
def primaries(kinds: Mapping[str, Kind], size: int = SMALL, keys: int = 0, **options: object) -> Iterator[dict[str, Server]]:
    """A server of each kind that owns all slots and has that many keys."""
    with contextlib.ExitStack() as stack:
        servers = {}
        for label, kind in kinds.items():
            node = Node(kind, **options)
            stack.callback(node.remove)
            fill(node.primary.port, resp_commands(size)["set"], range(keys))
            servers[label] = node.primary
        yield servers


def big(bench: Bench, names: list[str]) -> Iterator[Result]:
    with primaries(bench.with_peers("valkey")) as servers:
        for name in names:
            load, goal = BIG[name]
            keys = min(bench.keys, DATA_BYTES // load.size)
            for server in servers.values():
                server.call("FLUSHALL")
                fill(server.port, resp_commands(load.size)["set"], range(keys))
            cpu = take_turns({label: partial(bench.cpu, server, load, keys) for label, server in servers.items()}, bench.rounds)
            yield Result(name, f"{load}: work for a CPU second against Valkey", Goal(goal), bench.against_best(cpu), cpu)


def small(bench: Bench, names: list[str]) -> Iterator[Result]:
    with primaries(bench.with_peers("redis7", "redis", "valkey"), keys=bench.keys) as servers:
        for name in names:
            load, goal, redis7_goal = SMALL_VALUES[name]
            cpu = take_turns({label: partial(bench.cpu, server, load, bench.keys) for label, server in servers.items()},
                             bench.rounds)
            yield Result(name, f"{load}: work for a CPU second against the best peer", Goal(goal), bench.against_best(cpu), cpu)
            cpu = {label: cpu[label] for label in bench.with_peers("redis7")}
            yield Result(f"{name} (7.0)", "the same against redis-server 7.0", Goal(redis7_goal), bench.against_best(cpu), cpu)


def memcached(bench: Bench, names: list[str]) -> Iterator[Result]:
    with primaries(bench.builds, keys=bench.keys) as servers, contextlib.ExitStack() as stack:
        targets = {label: (pids([server]), server.port, resp_commands(SMALL)) for label, server in servers.items()}
        if peer := bench.peers.get("memcached"):
            pid, port = stack.enter_context(peers.memcached(peer.kind.executable))
            fill(port, memcached_commands(SMALL)["set"], range(bench.keys))
            targets[peer.label] = [pid], port, memcached_commands(SMALL)
        for name in names:
            load = MEMCACHED[name]
            keys = random.choices(range(bench.keys), k=bench.operations(load))
            cpu = take_turns({
                label: partial(cpu_micros, processes, len(keys),
                               partial(replay, {port: list(commands[load.command].batches(keys, load.pipeline))}, CLIENTS))
                for label, (processes, port, commands) in targets.items()}, bench.rounds)
            yield Result(name, f"{load}: work for a CPU second against memcached", None, bench.against_best(cpu), cpu)


def against_itself(bench: Bench, figures: Mapping[tuple[str, str], float], case: str,
                   base: str) -> tuple[dict[str, float], dict[str, float]]:
    """Of figures by (build, case): each build's ratio of the case to its own base, and the figures with their labels."""
    return ({build: figures[build, case] / figures[build, base] for build in bench.builds},
            {each if build == OURS else f"{build}, {each}": figures[build, each]
             for build in bench.builds for each in (case, base)})


def workers(bench: Bench, names: list[str]) -> Iterator[Result]:
    cases = {1: "1 worker"} | {WORKERS[name][1]: f"{WORKERS[name][1]} workers" for name in names}
    with contextlib.ExitStack() as stack:
        servers = {count: stack.enter_context(primaries(bench.builds, keys=bench.keys, workers=count)) for count in cases}
        for load in dict.fromkeys(WORKERS[name][0] for name in names):
            rows = {name: WORKERS[name][1:] for name in names if WORKERS[name][0] == load}
            cpu = take_turns({(build, cases[count]): partial(bench.cpu, servers[count][build], load, bench.keys)
                              for count in (1, *(count for count, _ in rows.values())) for build in bench.builds}, bench.rounds)
            for name, (count, goal) in rows.items():
                yield Result(name, f"{load}: CPU with {cases[count]} against one", Goal(goal, at_least=False),
                             *against_itself(bench, cpu, cases[count], cases[1]))


def by_primary(keys: Iterable[int]) -> list[list[int]]:
    """The keys that each of three primaries owns. crc_hqx is the CRC16 of slots, and much faster than slot_of()."""
    owners = [index for index, (first, last) in enumerate(slot_ranges(3)) for _ in range(first, last + 1)]
    owned: list[list[int]] = [[], [], []]
    for key in keys:
        owned[owners[binascii.crc_hqx(b"key:%012d" % key, 0) % len(owners)]].append(key)
    return owned


def router(bench: Bench, names: list[str]) -> Iterator[Result]:
    commands, stored = resp_commands(SMALL), by_primary(range(bench.keys))
    with contextlib.ExitStack() as stack:
        clusters = {}
        for build, kind in bench.builds.items():
            cluster = routed_cluster(3, 1, kinds=[kind] * 6, io_threads=1, cluster_node_timeout=15000)
            stack.callback(cluster.remove)
            for server, keys in zip(cluster.start().form().servers[:3], stored, strict=True):
                fill(server.port, commands["set"], keys)
            cluster.wait_replicated()
            clusters[build] = cluster.servers
        for name in names:
            load, goal = ROUTER[name]
            keys = random.choices(range(bench.keys), k=bench.operations(load))
            spread = [list(commands["get"].batches(keys[index::6], load.pipeline)) for index in range(6)]
            direct = [list(commands["get"].batches(owned, load.pipeline)) for owned in by_primary(keys)]
            runs = {}
            for build, servers in clusters.items():
                cases: dict[str, dict[int, Iterable[Batch]]] = {
                    "router ports": {server.router_port: each for server, each in zip(servers, spread, strict=True)},
                    "cluster ports": {server.port: each for server, each in zip(servers[:3], direct, strict=True)}}
                for case, batches in cases.items():
                    runs[build, case] = partial(cpu_micros, pids(servers), len(keys), partial(replay, batches, ROUTER_CLIENTS))
            yield Result(name, f"{load}, on 3+3 nodes: CPU for plain clients against cluster clients", Goal(goal, at_least=False),
                         *against_itself(bench, take_turns(runs, bench.rounds), "router ports", "cluster ports"))


@contextlib.contextmanager
def plain_endpoints(bench: Bench, count: int) -> Iterator[dict[str, tuple[list[int], list[int]]]]:
    """By label: all processes of a setup with so many primaries, and the ports for its plain clients."""
    with contextlib.ExitStack() as stack:
        setups = {}
        for build, kind in bench.builds.items():
            cluster = routed_cluster(count, 0, kinds=[kind] * count, io_threads=1, cluster_node_timeout=15000)
            stack.callback(cluster.remove)
            servers = cluster.start().form().servers
            setups[build] = pids(servers), [server.router_port for server in servers[:PROXIES]]
        if (valkey := bench.peers.get("valkey")) and (peer := bench.peers.get("twemproxy")):
            servers = [Server(valkey.kind, cluster=False) for _ in range(count)]
            for server in servers:
                stack.callback(server.remove)
                server.start()
            proxies = dict(stack.enter_context(peers.twemproxy(peer.kind.executable, [server.port for server in servers]))
                           for _ in range(PROXIES))
            setups[f"{peer.label} with {valkey.label}"] = [*pids(servers), *proxies], list(proxies.values())
        yield setups


def proxy(bench: Bench, names: list[str]) -> Iterator[Result]:
    commands = resp_commands(SMALL)
    for count, rows in itertools.groupby(names, lambda name: PROXY[name][0]):
        with plain_endpoints(bench, count) as setups:
            for _, ports in setups.values():
                fill(ports[0], commands["set"], range(bench.keys))
            for name in rows:
                load = PROXY[name][1]
                keys = random.choices(range(bench.keys), k=bench.operations(load))
                spread = [list(commands[load.command].batches(keys[index::PROXIES], load.pipeline)) for index in range(PROXIES)]
                cpu = take_turns({label: partial(cpu_micros, processes, len(keys),
                                                 partial(replay, dict(zip(ports, spread, strict=True)), ROUTER_CLIENTS))
                                  for label, (processes, ports) in setups.items()}, bench.rounds)
                yield Result(name, f"{load}, plain clients of {count} primaries: work for a CPU second against twemproxy",
                             Goal(1.5), bench.against_best(cpu), cpu)


def always(bench: Bench, _: list[str]) -> Iterator[Result]:
    with primaries(bench.with_peers("redis7"), appendonly="yes", appendfsync="always") as servers:
        rates = take_turns({label: partial(bench.rate, server, ALWAYS, 100_000) for label, server in servers.items()},
                           bench.rounds)
    yield Result("always", f"{ALWAYS}, `appendfsync always`: throughput against redis-server 7.0", Goal(1.2),
                 bench.against_best({label: 1 / rate for label, rate in rates.items()}), rates, "SET/s")


def snapshot(bench: Bench, _: list[str]) -> Iterator[Result]:
    keys = 10 * bench.keys

    def while_saving(server: Server) -> float:
        with saving(server):
            rate = bench.rate(server, SNAPSHOT, keys)
        if server.info("persistence")["rdb_last_bgsave_status"] != "ok":
            raise BenchmarkFailed(f"{server} could not write its snapshot:\n{server.tail()}")
        return rate

    with primaries(bench.builds, SNAPSHOT.size, keys) as servers:
        runs = {}
        for build, server in servers.items():
            runs[build, "without"] = partial(bench.rate, server, SNAPSHOT, keys)
            runs[build, "with snapshots"] = partial(while_saving, server)
        ratios, rates = against_itself(bench, take_turns(runs, bench.rounds), "with snapshots", "without")
    yield Result("snapshot", f"{SNAPSHOT}: throughput lost during a snapshot", Goal(25, at_least=False),
                 {build: 100 - 100 * ratio for build, ratio in ratios.items()}, rates, "SET/s", " %")


def failover(bench: Bench, names: list[str]) -> Iterator[Result]:
    def milliseconds(cluster: Cluster, turns: Iterator[int], freeze: bool) -> float:
        # Valkey learns the shard of a replica later than its primary, and mistakes a failover in between.
        until(lambda: all(len(server.call("CLUSTER", "SHARDS")) == 3 for server in cluster.servers), 30, "all know the shards")
        return outage_seconds(cluster, next(turns), freeze) * 1000

    for name in names:
        with contextlib.ExitStack() as stack:
            runs = {}
            for label, kind in bench.with_peers("valkey").items():
                cluster = Cluster(3, 1, kinds=[kind] * 6, io_threads=1, cluster_node_timeout=NODE_TIMEOUT_MS)
                stack.callback(cluster.remove)
                runs[label] = partial(milliseconds, cluster.start().form(), itertools.count(), FAILOVER[name])
            # Each shard fails once at most, because voters may delay a shard's second election.
            times = take_turns(runs, min(bench.rounds, len(SLOTS)))
        signal = "SIGSTOP" if FAILOVER[name] else "SIGKILL"
        yield Result(name, f"{signal} of a primary, node timeout {NODE_TIMEOUT_MS} ms: time to the first write", None,
                     {build: times[build] / 1000 for build in bench.builds}, times, "ms", " s")


GROUPS: dict[Callable[[Bench, list[str]], Iterator[Result]], list[str]] = {
    big: list(BIG), small: list(SMALL_VALUES), memcached: list(MEMCACHED), workers: list(WORKERS), router: list(ROUTER),
    proxy: list(PROXY), always: ["always"], snapshot: ["snapshot"], failover: list(FAILOVER)}


def rows_named(word: str) -> list[str]:
    """A word is a group, a row, or the beginning of rows' names."""
    for group, names in GROUPS.items():
        if word == group.__name__:
            return names
        if word in names:
            return [word]
    if found := [name for names in GROUPS.values() for name in names if name.startswith(word)]:
        return found
    raise argparse.ArgumentTypeError(f"no row '{word}'; there are: {' '.join(itertools.chain(*GROUPS.values()))}")


def parse_arguments() -> argparse.Namespace:
    listing = "\n".join(f"  {group.__name__:10} {' '.join(names)}" for group, names in GROUPS.items())
    parser = argparse.ArgumentParser(description=__doc__, epilog=f"groups and their rows:\n{listing}",
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", nargs="+", metavar="NAME", type=rows_named, default=list(GROUPS.values()),
                        help="rows, groups, or beginnings of rows' names (default: all)")
    parser.add_argument("--rounds", type=int, default=5, help="runs of each server in each row (default: 5)")
    parser.add_argument("--scale", type=float, default=1.0, help="multiplies the operations of each run")
    parser.add_argument("--keys", type=int, default=1_000_000, help="keys of small values; the snapshot has ten times as many")
    parser.add_argument("--peers", nargs="*", choices=peers.PLACES, default=list(peers.PLACES),
                        help="the peers that take part (default: all); without a name, none")
    parser.add_argument("--before", metavar="DIR", help="a folder with another guccho-node, which takes part in each row")
    parser.add_argument("--markdown", action="store_true", help="also print the table in Markdown")
    arguments = parser.parse_args()
    if arguments.rounds < 1 or arguments.keys < 1 or not 0 < arguments.scale <= 100:
        parser.error("--rounds and --keys must be at least 1, and --scale above 0 and at most 100")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    builds = {OURS: CACHE}
    if arguments.before:
        builds[BEFORE] = Kind(CACHE.name, os.path.abspath(f"{arguments.before}/guccho-node"), CACHE.directives)
    for kind in builds.values():
        if not os.access(kind.executable, os.X_OK):
            sys.exit(f"paths: there is no program {kind.executable}")
    found = {}
    for name in arguments.peers:
        if peer := peers.find(name):
            found[name] = peer
        else:
            print(f"The peer '{name}' is missing. `./dev deps peers` installs it; redis and valkey need micromamba.")
    bench = Bench(builds, found, arguments.rounds, arguments.scale, arguments.keys)

    print(f"{len(os.sched_getaffinity(0))} cores, load average {os.getloadavg()[0]:.1f}; {bench.keys:,} keys, scale "
          f"{bench.scale:g}, {bench.rounds} rounds; peers: {', '.join(peer.label for peer in found.values()) or 'none'}")
    print(contest.header(list(builds)), flush=True)
    begin, wanted, results = time.monotonic(), set(itertools.chain(*arguments.rows)), []
    for group, names in GROUPS.items():
        if chosen := [name for name in names if name in wanted]:
            for result in group(bench, chosen):
                results.append(result)
                print(contest.line(result, list(builds)), flush=True)
    missed = sum(result.verdict() == "missed" for result in results)
    print(f"goals missed: {missed}; the run took {time.monotonic() - begin:.0f} s")
    if arguments.markdown:
        print("\n" + contest.markdown(results, list(builds)))


if __name__ == "__main__":
    main()

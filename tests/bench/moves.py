#!/usr/bin/env python3
"""Slot moves by CLUSTER MIGRATESLOTS beside Valkey's: their time, the waits of clients, and memory. README.md has the method."""

import argparse
import binascii
import collections
import contextlib
import itertools
import math
import os
import random
import re
import sys
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import contest
from bench.lib.contest import BEFORE, OURS, Goal, Result, take_turns
from bench.lib.load import BenchmarkFailed, load
from bench.lib.probe import Command, Probe
from bench.lib.replay import Command as Prepared
from bench.lib.replay import fill
from integration.lib import admin
from integration.lib.cluster import SLOTS, Cluster, offset, slot_ranges
from integration.lib.resp import Connection, ReplyError
from integration.lib.router import key_in, with_router_port
from integration.lib.server import CACHE, VALKEY, Kind, Server
from integration.lib.wait import until

MB = 1 << 20
QUARTER = range(SLOTS // 4)  # the first of three primaries owns them
HASH = key_in(QUARTER[0], QUARTER[-1], "hash")
PEER = "Valkey"
MOVE_SECONDS = 30
POLL_SECONDS = 0.002
SETTLE_SECONDS = 0.2  # clients go on for this long after a move, while the source frees its keys
WAIT_GOAL, MEMORY_GOAL = Goal(50, at_least=False), Goal(32, at_least=False)


class MoveFailed(Exception):
    """A move did not end with success."""


class Contestant:
    """Three primaries with a replica each. The slots move between the first two, there and back."""

    def __init__(self, label: str, kind: Kind, slots: range) -> None:
        self.label, self.slots, self.failed = label, slots, False
        # Valkey would drop a replica, or a move, that lags by more than its default limit.
        self.cluster = Cluster(3, 1, kinds=[kind] * 6, io_threads=1, cluster_node_timeout=1000,
                               client_output_buffer_limit="replica 0 0 0")
        self.source, self.target = self.cluster.servers[:2]
        self.router_port = with_router_port(self.source).router_port if kind is not VALKEY else None
        self.memory: dict[str, float] = {}  # MB above the data, by side
        self.errors: collections.Counter[str] = collections.Counter()
        self.waits: dict[str, float] = collections.defaultdict(float)  # the longest in ms, by client

    def start(self) -> Cluster:
        """A short node timeout speeds up the gossip of a new cluster. A long one keeps a busy node from being replaced."""
        for server in self.cluster.start().form().servers:
            server.call("CONFIG", "SET", "cluster-node-timeout", 15000)
        return self.cluster

    def wait_for_replicas(self) -> None:
        """Until they have what was written so far. Clients may go on writing."""
        for primary, replica in zip(self.cluster.servers[:2], self.cluster.servers[3:5], strict=True):
            written = offset(primary)
            until(lambda: offset(replica) >= written, MOVE_SECONDS, f"{replica} caught up with {primary}")

    def seconds(self) -> float:
        """Moves the slots once. After a failed move, each figure is infinite."""
        if self.failed:
            return math.inf
        source, target = self.source, self.target
        self.cluster.wait_healthy(MOVE_SECONDS)
        self.wait_for_replicas()
        keys, data = source.call("DBSIZE") + target.call("DBSIZE"), used_memory(source)
        before = [reset_peak(source), reset_peak(target)]
        try:
            seconds, forked = move(source, target, self.slots)
        except MoveFailed as failure:
            print(f"{self.label}: the move failed: {failure}", flush=True)
            self.failed = True
            return math.inf
        time.sleep(SETTLE_SECONDS)
        self.wait_for_replicas()
        if (left := settled(lambda: source.call("DBSIZE") + target.call("DBSIZE"))) != keys:
            raise BenchmarkFailed(f"{self.label}: {keys} keys before the move, and {left} after it")
        if not self.memory:  # a later move would use pages that an earlier one freed
            data -= settled(lambda: used_memory(source) // MB) * MB
            self.memory = {"source": (peak(source) - before[0] + forked) / MB,
                           "target": max(0, peak(target) - before[1] - data) / MB}
        self.source, self.target = target, source
        return seconds

    def seconds_with_clients(self, writes: dict[str, Callable[[], list[Command]]]) -> float:
        """Each kind of write has a client at the cluster port, and one at the router port of the first primary."""
        if self.failed:
            return math.inf
        ports = {"": self.source.port} | ({", router port": self.router_port} if self.router_port else {})
        with contextlib.ExitStack() as stack:
            probes = {name + way: stack.enter_context(Probe(port, commands))
                      for name, commands in writes.items() for way, port in ports.items()}
            seconds = self.seconds()
        for name, probe in probes.items():
            self.waits[name] = max(self.waits[name], probe.longest * 1000)
            self.errors += probe.errors
        return seconds


def used_memory(server: Server) -> int:
    return int(server.info("memory")["used_memory"])


def settled(figure: Callable[[], int]) -> int:
    """The figure once it no longer falls: a source may delete and free its keys after the move."""
    last = figure()
    while True:
        time.sleep(0.1)
        if (now := figure()) >= last:
            return now
        last = now


def peak(server: Server) -> int:
    return int(re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{server.process.pid}/status").read_text())[0]) * 1024


def reset_peak(server: Server) -> int:
    Path(f"/proc/{server.process.pid}/clear_refs").write_text("5")
    return peak(server)


def migrations(connection: Connection) -> dict[bytes, dict[bytes, object]]:
    entries = (dict(zip(flat[::2], flat[1::2], strict=True)) for flat in connection.call("CLUSTER", "GETSLOTMIGRATIONS"))
    return {entry[b"name"]: entry for entry in entries}


def move(source: Server, target: Server, slots: range) -> tuple[float, int]:
    """Returns the seconds until the source reports success, and the bytes that a forked child of the source copied."""
    target_id = target.node_id()
    with source.connect(timeout=MOVE_SECONDS) as connection:
        try:
            earlier = migrations(connection)
        except ReplyError:
            return move_by_admin_service(source, target_id, slots), 0
        begin = time.monotonic()
        if (reply := connection.ask("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slots[0], slots[-1], "NODE", target_id)) != "OK":
            raise MoveFailed(reply)
        while time.monotonic() < begin + MOVE_SECONDS:
            for name, entry in migrations(connection).items():
                if name not in earlier and entry[b"state"] == b"success":
                    return time.monotonic() - begin, entry.get(b"cow_size", 0)
                if name not in earlier and entry[b"state"] in (b"failed", b"cancelled"):
                    raise MoveFailed(entry[b"message"])
            time.sleep(POLL_SECONDS)
        connection.ask("CLUSTER", "CANCELSLOTMIGRATIONS")
    raise MoveFailed(f"it still ran after {MOVE_SECONDS} s")


def move_by_admin_service(source: Server, target_id: str, slots: range) -> float:
    """For an older build, which lacks the commands. Each look starts a program, so the time is some 50 ms too high."""
    name, begin = f"bench-{time.monotonic_ns()}", time.monotonic()
    try:
        admin.migrate(source, target_id, [(slots[0], slots[-1])], name)
        progress = admin.finished(source, name, MOVE_SECONDS)
    except (admin.Refused, AssertionError) as error:
        raise MoveFailed(error) from error
    if int(progress.get("slots_moved", 0)) != len(slots):
        raise MoveFailed(progress)
    return time.monotonic() - begin


def keys_of(count: int, size: int, scale: float) -> Callable[[Cluster], None]:
    """Of all keys, the source and the target get theirs. The third primary only votes, so it stays empty."""
    value = random.Random(1).randbytes(size).replace(b"%", b"x")  # neither server can compress it
    write = Prepared(b"*3\r\n$3\r\nSET\r\n$16\r\nkey:%%012d\r\n$%d\r\n%s\r\n" % (size, value), b"+OK\r\n")

    def write_keys(cluster: Cluster) -> None:
        slots = [binascii.crc_hqx(b"key:%012d" % number, 0) % SLOTS for number in range(math.ceil(count * scale))]
        for server, (first, last) in zip(cluster.servers, slot_ranges(3)[:2], strict=False):
            fill(server.port, write, [number for number, slot in enumerate(slots) if first <= slot <= last])

    return write_keys


def spread(first: int, last: int, count: int) -> list[Command]:
    """Writes to that many parts of the range, because a node may switch the slots in groups."""
    step = (last + 1 - first) // count
    return [("SET", key_in(low, low + step - 1, "probe"), "value") for low in range(first, last + 2 - step, step)]


def small_writes() -> dict[str, Callable[[], list[Command]]]:
    (_, last), second, _ = slot_ranges(3)
    return {"moving": spread(QUARTER[0], QUARTER[-1], 16).copy,
            "staying": (spread(QUARTER.stop, last, 1) + spread(*second, 1)).copy}


class Bench(NamedTuple):
    kinds: dict[str, Kind]  # by label
    rounds: int
    scale: float
    rows: set[str]

    @property
    def builds(self) -> list[str]:
        return [label for label in self.kinds if label != PEER]

    @contextlib.contextmanager
    def contestants(self, slots: range, write_data: Callable[[Cluster], None]) -> Iterator[list[Contestant]]:
        with contextlib.ExitStack() as stack:
            contestants = []
            for label, kind in self.kinds.items():
                contestants.append(Contestant(label, kind, slots))
                stack.callback(contestants[-1].cluster.remove)
                write_data(contestants[-1].start())
            yield contestants

    def of_builds(self, figure: Callable[[Contestant], float], contestants: list[Contestant]) -> dict[str, float]:
        return {each.label: math.inf if each.failed else figure(each) for each in contestants if each.label != PEER}

    def speed(self, name: str, path: str, contestants: list[Contestant]) -> Iterator[Result]:
        times = take_turns({each.label: each.seconds for each in contestants}, self.rounds if name in self.rows else 1)
        yield Result(name, f"{path}: speed against Valkey", Goal(2), {build: times[PEER] / times[build] for build in self.builds},
                     {label: seconds * 1000 for label, seconds in times.items()}, "ms")
        yield self.memory(name, path, contestants)

    def memory(self, name: str, path: str, contestants: list[Contestant]) -> Result:
        return Result(f"{name}_memory", f"{path}: peak memory above the data", MEMORY_GOAL,
                      self.of_builds(lambda each: max(each.memory.values()), contestants),
                      {f"{each.label}, {side}": mb for each in contestants for side, mb in each.memory.items()}, "MB", " MB")

    def waits(self, name: str, path: str, contestants: list[Contestant],
              writes: dict[str, Callable[[], list[Command]]]) -> Iterator[Result]:
        times = take_turns({each.label: partial(each.seconds_with_clients, writes) for each in contestants}, self.rounds)
        yield Result(f"{name}_busy", f"{path}: time of the move while clients write", None,
                     {build: times[build] for build in self.builds},
                     {label: seconds * 1000 for label, seconds in times.items()}, "ms", " s")
        yield Result(f"{name}_wait", f"{path}: longest wait of any client", WAIT_GOAL,
                     self.of_builds(lambda each: max(each.waits.values()), contestants),
                     {f"{each.label}, {client}": ms for each in contestants for client, ms in each.waits.items()}, "ms", " ms")
        yield Result(f"{name}_errors", f"{path}: error replies other than MOVED", Goal(0, at_least=False),
                     self.of_builds(lambda each: each.errors.total(), contestants),
                     {f"{each.label}, {code}": count for each in contestants
                      for code, count in (each.errors or {"any": 0}).items()}, "replies", "")

    def strings(self, name: str, path: str, count: int, size: int) -> Iterator[Result]:
        with self.contestants(QUARTER, keys_of(count, size, self.scale)) as contestants:
            yield from self.speed(name, path, contestants)
            if self.rows & {f"{name}_{row}" for row in WITH_CLIENTS}:
                yield from self.waits(name, path, contestants, small_writes())


def small(bench: Bench) -> Iterator[Result]:
    return bench.strings("small", "a quarter of a million keys of 64 bytes", 1_000_000, 64)


def big(bench: Bench) -> Iterator[Result]:
    return bench.strings("big", "a quarter of 2 GB in values of 16 kB", 131_072, 16 << 10)


def big_hash(bench: Bench) -> Iterator[Result]:
    fields, path = math.ceil(1_000_000 * bench.scale), "a hash of a million fields that is being written"

    def write_hash(cluster: Cluster) -> None:
        load(cluster.servers[0].port,
             (("HSET", HASH, *(word for field in range(first, min(first + 500, fields)) for word in (field, b"%064d" % field)))
              for first in range(0, fields, 500)))

    def change_fields() -> list[Command]:
        return [("HSET", HASH, random.randrange(fields), b"%064d" % time.monotonic_ns()) for _ in range(10)]

    with bench.contestants(QUARTER, write_hash) as contestants:
        yield from bench.waits("hash", path, contestants, small_writes() | {"moving": change_fields})
        yield bench.memory("hash", path, contestants)


def empty(bench: Bench) -> Iterator[Result]:
    with bench.contestants(range(1000), lambda _: None) as contestants:
        times = take_turns({each.label: each.seconds for each in contestants}, bench.rounds)
    yield Result("empty", "1,000 empty slots: time of the move", Goal(0.2, at_least=False),
                 {build: times[build] for build in bench.builds},
                 {label: seconds * 1000 for label, seconds in times.items()}, "ms", " s")


WITH_CLIENTS = ("busy", "wait", "errors")
GROUPS = {small: ["small", *(f"small_{row}" for row in ("memory", *WITH_CLIENTS))],
          big: ["big", *(f"big_{row}" for row in ("memory", *WITH_CLIENTS))],
          big_hash: [f"hash_{row}" for row in (*WITH_CLIENTS, "memory")], empty: ["empty"]}
ROWS = list(itertools.chain(*GROUPS.values()))


def rows_named(word: str) -> list[str]:
    if found := [name for name in ROWS if name == word or word in name.split("_")]:
        return found
    raise argparse.ArgumentTypeError(f"no row '{word}'; there are: {' '.join(ROWS)}")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, epilog=f"rows: {' '.join(ROWS)}")
    parser.add_argument("--rows", nargs="+", metavar="NAME", type=rows_named, default=[ROWS],
                        help="rows, or a word of their names, such as `big` or `wait` (default: all)")
    parser.add_argument("--rounds", type=int, default=3, help="moves of each cluster for a row (default: 3)")
    parser.add_argument("--scale", type=float, default=1.0, help="multiplies the keys, and the fields of the hash")
    parser.add_argument("--before", metavar="DIR", help="a folder with another guccho-node, which takes part in each row")
    parser.add_argument("--markdown", action="store_true", help="also print the table in Markdown")
    arguments = parser.parse_args()
    if arguments.rounds < 1 or not 0 < arguments.scale <= 10:
        parser.error("--rounds must be at least 1, and --scale above 0 and at most 10")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    kinds = {OURS: CACHE}
    if arguments.before:
        kinds[BEFORE] = Kind(CACHE.name, os.path.abspath(f"{arguments.before}/guccho-node"), CACHE.directives)
    kinds[PEER] = VALKEY
    for kind in kinds.values():
        if not os.access(kind.executable, os.X_OK):
            sys.exit(f"moves: there is no program {kind.executable}")
    bench = Bench(kinds, arguments.rounds, arguments.scale, set(itertools.chain(*arguments.rows)))

    print(f"{len(os.sched_getaffinity(0))} cores, load average {os.getloadavg()[0]:.1f}; scale {bench.scale:g}, "
          f"{bench.rounds} rounds")
    print(contest.header(bench.builds), flush=True)
    begin, results = time.monotonic(), []
    for group, names in GROUPS.items():
        for result in group(bench) if bench.rows.intersection(names) else []:
            if result.name in bench.rows:
                results.append(result)
                print(contest.line(result, bench.builds), flush=True)
    missed = sum(result.verdict() == "missed" for result in results)
    print(f"goals missed: {missed}; the run took {time.monotonic() - begin:.0f} s")
    if arguments.markdown:
        print("\n" + contest.markdown(results, bench.builds))


if __name__ == "__main__":
    main()

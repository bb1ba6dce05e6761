#!/usr/bin/env python3
"""Backups and restores beside redis-server, and the archive: their time, the waits of writes, and the program's memory."""

import argparse
import binascii
import contextlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import contest
from bench.lib.archiving import Archiving
from bench.lib.contest import OURS, Goal, Result, take_turns
from bench.lib.load import load
from bench.lib.probe import Probe
from bench.lib.replay import Command, fill
from integration.lib.cluster import SLOTS, Cluster, slot_ranges
from integration.lib.router import key_in
from integration.lib.server import CACHE, REDIS, Kind, Server
from integration.lib.transfer import Program, uri
from integration.lib.wait import until

PEER = "redis-server"
WRITE = Command(b"*3\r\n$3\r\nSET\r\n$16\r\nkey:%%012d\r\n$64\r\n%s\r\n" % os.urandom(32).hex().encode(), b"+OK\r\n")


class Bench(contextlib.ExitStack):
    def __init__(self, keys: int, rounds: int) -> None:
        super().__init__()
        self.keys, self.rounds = keys, rounds
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="guccho-bench-")))
        self.memory: dict[str, float] = {}  # MB, by command

    def cluster(self, kind: Kind, replicas: int) -> Cluster:
        # By default, redis-server would wait 5 s before each shard's snapshot.
        cluster = Cluster(3, replicas, kinds=[kind] * 3 * (1 + replicas), repl_diskless_sync_delay=0,
                          client_output_buffer_limit="replica 0 0 0")
        self.callback(cluster.remove)
        for server in cluster.start().form().servers:
            server.call("CONFIG", "SET", "cluster-node-timeout", 60000)
        return cluster

    def filled(self, kind: Kind) -> Cluster:
        cluster = self.cluster(kind, 1)
        slots = [binascii.crc_hqx(b"key:%012d" % number, 0) % SLOTS for number in range(self.keys)]
        for server, (first, last) in zip(cluster.servers, slot_ranges(3), strict=False):
            fill(server.port, WRITE, [number for number, slot in enumerate(slots) if first <= slot <= last])
        cluster.wait_replicated(300)
        return cluster

    def guccho(self, name: str, *arguments: object) -> float:
        """Returns its seconds. An import ends by a takeover at the last argument."""
        begin, program = time.monotonic(), Program(*arguments)
        takeover = Program("takeover", "--to", arguments[-1], "--wait", 600) if arguments[0] == "import" and until(
            lambda: program.lines, 60, "the import has begun") else None
        while program.process.poll() is None:
            with contextlib.suppress(OSError, IndexError):
                peak = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{program.process.pid}/status").read_text())[0]
                self.memory[name] = max(self.memory.get(name, 0), int(peak) / 1024)
            time.sleep(0.02)
        seconds = time.monotonic() - begin
        for each in filter(None, (program, takeover)):
            each.result()
        return seconds

    def back_up(self, cluster: Cluster, name: str = "backup") -> float:
        shutil.rmtree(self.folder / "ours", ignore_errors=True)
        return self.guccho(name, "backup", "--from", uri(cluster.servers[0]), "--to", self.folder / "ours")

    def restore(self, name: str = "restore") -> float:
        target = self.cluster(CACHE, 0)
        seconds = self.guccho(name, "restore", "--from", self.folder / "ours", "--to", uri(target.servers[0]))
        target.remove()
        return seconds

    def backups(self) -> Iterator[Result]:
        ours, theirs = self.filled(CACHE), self.filled(REDIS)

        def by_redis_cli() -> float:
            begin = time.monotonic()
            subprocess.run(["redis-cli", "--cluster", "backup", f"127.0.0.1:{theirs.servers[0].port}", self.folder],
                           check=True, capture_output=True)
            return time.monotonic() - begin
        times = take_turns({OURS: lambda: self.back_up(ours), PEER: by_redis_cli}, self.rounds)
        yield Result("backup", "to a folder: speed against redis-cli --cluster backup", Goal(2),
                     {OURS: times[PEER] / times[OURS]}, times, "s")
        writes: list[list[tuple[object, ...]]] = [[("SET", key_in(first, last, "probe"), 1)] for first, last in slot_ranges(3)]
        with contextlib.ExitStack() as stack:
            probes = [stack.enter_context(Probe(ours.servers[0].port, write.copy)) for write in writes]
            for _ in range(self.rounds):
                self.back_up(ours)
        yield Result("wait", "longest wait of a write during a backup", Goal(50, at_least=False),
                     {OURS: max(probe.longest for probe in probes) * 1000},
                     {"errors": sum(probe.errors.total() for probe in probes)}, "replies", " ms")
        ours.remove()
        self.guccho("import", "import", "--from", uri(theirs.servers[0]), "--to",
                    uri((target := self.cluster(CACHE, 0)).servers[0]))
        theirs.remove()
        target.remove()

    def restores(self) -> Iterator[Result]:
        single = Server(REDIS, cluster=False)
        self.callback(single.remove)
        fill(single.start().port, WRITE, range(self.keys))
        single.call("BGSAVE")
        until(lambda: single.info("persistence")["rdb_bgsave_in_progress"] == "0", 600, "redis-server has saved")

        def by_redis_server() -> float:
            single.kill()
            begin = time.monotonic()
            single.start(wait=False)
            until(lambda: single.call("DBSIZE") == self.keys, 600, "redis-server has loaded")
            return time.monotonic() - begin
        times = take_turns({OURS: self.restore, PEER: by_redis_server}, self.rounds)
        single.remove()
        yield Result("restore", "into three primaries: time against redis-server's load", Goal(1.5, at_least=False),
                     {OURS: times[OURS] / times[PEER]}, times, "s")

    def archive(self) -> Iterator[Result]:
        return Archiving(lambda replicas: self.cluster(CACHE, replicas), self.guccho, self.folder / "archive", self.memory,
                         self.keys, self.rounds).rows()

    def big_keys(self) -> Iterator[Result]:
        cluster, tag = self.cluster(CACHE, 0), key_in(0, 100, "big")
        port, count = cluster.servers[0].port, self.keys // 10_000
        load(port, (("APPEND", f"{{{tag}}}string", os.urandom(400_000)) for _ in range(count)))
        load(port, (("HSET", f"{{{tag}}}hash", *(word for n in range(5000) for word in (f"{part}:{n}", "v" * 64)))
                    for part in range(count)))
        self.back_up(cluster, "backup of big keys")
        self.guccho("import of big keys", "import", "--from", uri(cluster.servers[0]), "--to",
                    uri(self.cluster(CACHE, 0).servers[0]))
        self.restore("restore of big keys")
        self.guccho("restore of some big keys", "restore", "--from", self.folder / "ours", "--match", "*", "--to",
                    uri(self.cluster(CACHE, 0).servers[0]))
        yield Result("memory", "peak memory of the program", Goal(128, at_least=False), {OURS: max(self.memory.values())},
                     self.memory, "MB", " MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keys", type=int, default=10_000_000,
                        help="of 64 bytes; the big keys grow with it (default: 10 million)")
    parser.add_argument("--rounds", type=int, default=3, help="runs for each median (default: 3)")
    arguments = parser.parse_args()
    print(contest.header([OURS]), flush=True)
    with Bench(arguments.keys, arguments.rounds) as bench:
        for group in (bench.backups, bench.restores, bench.archive, bench.big_keys):
            for result in group():
                print(contest.line(result, [OURS]), flush=True)


if __name__ == "__main__":
    main()

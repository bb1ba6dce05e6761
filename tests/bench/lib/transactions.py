"""What transactions and scripts over several primaries cost on 3+3. ../README.md says what each row measures."""

import argparse
import contextlib
import functools
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from compat.suites.framework_programs import PROGRAMS
from integration.lib.resp import Connection, ReplyError, encode
from integration.lib.server import REDIS, REDIS_8, Server, die_with_parent
from integration.lib.spans import BESIDE_A, A, B
from integration.lib.wait import until

from . import applications, contest
from .contest import BEFORE, OURS, Goal, Result
from .cpu import cpu_micros
from .load import CLIENTS, BenchmarkFailed, benchmark, load
from .multi import multi_micros, multi_rate

TEN_CALLS = "for i = 1, 5 do redis.call('INCR', KEYS[1]) redis.call('INCR', KEYS[2]) end"
SETEX_ALL = "for _, key in ipairs(KEYS) do redis.call('SETEX', key, 3600, 'value') end return #KEYS"
PURGE = "local n = 0 for _, key in ipairs(redis.call('KEYS', KEYS[1] .. '*')) do n = n + redis.call('DEL', key) end return n"
BULLMQ = Path(__file__).with_name("bullmq.mjs")
TIMEOUT_SECONDS = 120
ROWS = ("shared_multi", "shared_script", "long_script", "bullmq", "purge", "sinter", "span_multi", "ten_keys", "one_server",
        "one_primary")


def at_most(bound: float) -> Goal:
    return Goal(bound, at_least=False)


def pids(servers: Sequence[Server]) -> list[int]:
    return [server.process.pid for server in servers]


class Transactions:
    """Clients are at a replica of the third shard, so the primaries of A and B are other nodes."""

    def __init__(self, options: argparse.Namespace, servers: Sequence[Server], before: Sequence[Server]) -> None:
        self._options, self._servers, self._before, self._port = options, servers, before, servers[5].router_port

    def run(self, rows: Sequence[str]) -> None:
        print(contest.header([OURS]), flush=True)
        for row in rows:
            try:
                with Connection(self._port, timeout=TIMEOUT_SECONDS) as client:
                    client.call("FLUSHALL", "SYNC")
                for result in getattr(self, row)():
                    print(contest.line(result, [OURS]), flush=True)
            except (BenchmarkFailed, ReplyError, TimeoutError, subprocess.TimeoutExpired) as problem:
                print(f"{row:22} failed: {problem}", flush=True)

    def _scaled(self, count: int) -> int:
        return max(CLIENTS, int(count * self._options.scale))

    def _ratio(self, name: str, goal: Goal, unit: str, runs: Mapping[str, Callable[[], float]]) -> Result:
        """The first of the two runs against the second."""
        figures = contest.take_turns(runs, self._options.rounds)
        ours, base = figures.values()
        return Result(name, "", goal, {OURS: ours / base}, figures, unit)

    def _two_against_one(self, name: str, goal: Goal, unit: str, measure: Callable[[list[str]], float]) -> Result:
        return self._ratio(name, goal, unit, {"two primaries": lambda: measure([A, B]), "one": lambda: measure([A, BESIDE_A])})

    def shared_multi(self) -> Iterator[Result]:
        yield self._two_against_one("shared_multi", Goal(0.15), "a second",
                                    lambda keys: multi_rate(self._port, keys * 5, CLIENTS, 0.7 * self._options.scale))

    def shared_script(self) -> Iterator[Result]:
        yield self._two_against_one("shared_script", Goal(0.15), "a second", lambda keys: benchmark(
            self._port, ["EVAL", TEN_CALLS, 2, *keys], pipeline=1, keys=1,
            operations=self._scaled(3000 if B in keys else 20_000)).rate)

    def long_script(self) -> Iterator[Result]:
        count = self._scaled(50_000)
        request = encode("EVAL", SETEX_ALL, count, *(f"key:{number}" for number in range(count)))

        def millis(port: int) -> float:
            with Connection(port, timeout=TIMEOUT_SECONDS) as client:
                client.call("FLUSHALL", "SYNC")
                began = time.monotonic()
                client.send(request)
                if (reply := client.read()) != count:
                    raise BenchmarkFailed(reply)
                return (time.monotonic() - began) * 1e3

        peer = Server(REDIS, cluster=False)
        try:
            peer.start()
            yield self._ratio("long_script", at_most(5), "ms",
                              {OURS: lambda: millis(self._port), "redis-server": lambda: millis(peer.port)})
        finally:
            peer.remove()

    def bullmq(self) -> Iterator[Result]:
        node, installed = PROGRAMS["node"]()

        def millis(prefix: str) -> float:
            load(self._port, [("FLUSHALL", "SYNC")])
            done = subprocess.run([node, BULLMQ, str(self._port), prefix, str(self._scaled(1000))],
                                  cwd=installed.parent, capture_output=True, text=True, check=False, timeout=TIMEOUT_SECONDS,
                                  preexec_fn=die_with_parent)
            if done.returncode != 0:
                raise BenchmarkFailed(done.stderr.strip()[:500])
            return float(done.stdout.split()[-1]) * 1e3

        yield self._ratio("bullmq", at_most(3), "ms", {"no tag": lambda: millis("bull"), "a tag": lambda: millis("{bull}")})
        yield self._untagged_cpu("bullmq_cpu", at_most(4),
                                 lambda prefix: cpu_micros(pids(self._servers), 1, lambda: millis(prefix)))

    def _untagged_cpu(self, name: str, goal: Goal, micros: Callable[[str], float]) -> Result:
        return self._ratio(name, goal, "ms of CPU", {"no tag": lambda: micros("q") / 1e3, "a tag": lambda: micros("{q}") / 1e3})

    def purge(self) -> Iterator[Result]:
        count = self._scaled(50_000)

        def micros(prefix: str) -> float:
            load(self._port, [*(("SET", f"{prefix}:{number}", 1) for number in range(count)), ("WAIT", 1, 0)])
            with Connection(self._port, timeout=TIMEOUT_SECONDS) as client:
                def delete() -> None:
                    if (replies := client.pipeline([("EVAL", PURGE, 1, prefix), ("WAIT", 1, 0)])) != [count, 1]:
                        raise BenchmarkFailed(replies)
                return cpu_micros(pids(self._servers), 1, delete)

        yield self._untagged_cpu("purge", at_most(5), micros)

    def ten_keys(self) -> Iterator[Result]:
        """Against `router-atomic-commands no`, and that against the build of --before."""
        count = self._scaled(10_000)

        def micros(servers: Sequence[Server], command: list[object], atomic: str) -> float:
            if atomic:
                load(self._port, [("CONFIG", "SET", "router-atomic-commands", atomic)])
            return cpu_micros(pids(servers), count, lambda: benchmark(servers[5].router_port, command, pipeline=1,
                                                                      operations=count, keys=100_000))

        for name, goal, values in (("mget", 1.15, []), ("mset", 3, ["x" * 16]), ("del", 3, [])):
            command: list[object] = [name, *["key:__rand_int__", *values] * 10]
            atomic, cheap = (functools.partial(micros, self._servers, command, mode) for mode in ("yes", "no"))
            yield self._ratio(f"{name}_10", at_most(goal), "µs of CPU", {"atomic": atomic, "not atomic": cheap})
            if self._before:
                yield self._ratio(f"{name}_10_cache", at_most(1.05), "µs of CPU",
                                  {"not atomic": cheap, BEFORE: functools.partial(micros, self._before, command, "")})
        load(self._port, [("CONFIG", "SET", "router-atomic-commands", "yes")])

    def one_server(self) -> Iterator[Result]:
        def micros(servers: Sequence[Server], ports: Sequence[int], name: str, pipeline: int) -> float:
            turns = self._scaled(200 // pipeline)
            with contextlib.ExitStack() as stack:
                clients = [stack.enter_context(Connection(ports[n % len(ports)])) for n in range(applications.CONNECTIONS)]
                return cpu_micros(pids(servers), turns * pipeline * len(clients),
                                  lambda: applications.send_in_turns(clients, applications.OPERATIONS[name][0], pipeline, turns))

        with contextlib.ExitStack() as cleanup:
            peers = [Server(REDIS_8, cluster=False, repl_diskless_sync_delay=0) for _ in range(2)]
            for peer in peers:
                cleanup.callback(peer.remove)
                peer.start()
            peers[1].call("REPLICAOF", "127.0.0.1", peers[0].port)
            until(lambda: peers[1].info("replication")["master_link_status"] == "up", 30, "the peer's replica is in sync")
            sides = {OURS: (self._servers, [server.router_port for server in self._servers]), "Redis 8": (peers, [peers[0].port])}
            for _, ports in sides.values():
                load(ports[0], [("SET", f"key:{number}", applications.VALUE) for number in range(applications.KEYS)])
            for name, (_, *goals) in applications.OPERATIONS.items():
                for pipeline, goal in zip((1, 8), goals, strict=True):
                    yield self._ratio(f"{name}_p{pipeline}", at_most(goal), "µs of CPU", {
                        label: functools.partial(micros, *side, name, pipeline) for label, side in sides.items()})

    def sinter(self) -> Iterator[Result]:
        load(self._port, [("SADD", A, "member:1", "stranger"),
                          *(("SADD", B, *(f"member:{number}" for number in range(first, first + 1000)))
                            for first in range(0, self._scaled(300_000), 1000))])
        time.sleep(0.5)  # the replica's work on the big set must not count
        with Connection(self._port, timeout=TIMEOUT_SECONDS) as client:
            def intersect() -> None:
                for keys in [(A, B), (B, A)] * 5:
                    if (reply := client.call("SINTER", *keys)) != [b"member:1"]:
                        raise BenchmarkFailed(reply)
            figures = contest.take_turns({OURS: lambda: cpu_micros(pids(self._servers), 10, intersect) / 1e3},
                                         self._options.rounds)
        yield Result("sinter", "", at_most(2), figures, figures, "ms of CPU", " ms")

    def span_multi(self) -> Iterator[Result]:
        yield self._two_against_one("span_multi", at_most(3.5), "µs",
                                    lambda keys: multi_micros(self._port, keys, self._scaled(2000)))

    def one_primary(self) -> Iterator[Result]:
        """Clients are at the primary that has the keys, so that no forwarding hides a difference."""
        if not self._before:
            print(f"{'one_primary':22} needs --before", flush=True)
            return

        def micros(servers: Sequence[Server], command: list[object], pipeline: int, count: int) -> float:
            return cpu_micros(pids(servers), count, lambda: benchmark(servers[0].router_port, command, pipeline=pipeline,
                                                                      operations=count, keys=10_000))

        script, key = ["EVAL", TEN_CALLS, 2, A, BESIDE_A], f"{{{A}}}:__rand_int__"
        for name, goal, command, pipeline, count in (
                ("script", 1.15, script, 1, 20_000), ("script", 1.15, script, 16, 40_000),
                ("set", 1, ["SET", key, "x" * 16], 16, 400_000), ("get", 1, ["GET", key], 16, 400_000),
                ("get", 1, ["GET", key], 1, 40_000)):
            yield self._ratio(f"one_primary_{name}_p{pipeline}", at_most(goal), "µs of CPU", {
                label: functools.partial(micros, servers, command, pipeline, self._scaled(count))
                for label, servers in ((OURS, self._servers), (BEFORE, self._before))})

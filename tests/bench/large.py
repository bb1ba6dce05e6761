#!/usr/bin/env python3
"""Large clusters under `guccho up`, at default settings. The row `replicas` forms a few shards with many replicas, and `shards`
many shards with one replica each. Both kill nodes under a checking load, and `shards` then scales out. The row `restart` times
the rolling restart of a large cluster against that of 6 nodes. A lost write or a stage that does not end fails the run."""

import argparse
import collections
import contextlib
import json
import os
import random
import signal
import sys
import time
import types
from collections.abc import Callable, Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from integration.lib.background import Background
from integration.lib.local import LocalCluster, Node
from integration.lib.resp import Connection, ReplyError
from integration.lib.wait import until

MOST_NODES = 160
POLL_SECONDS = 0.1
CLIENTS = 4
WRITE_PAUSE_SECONDS = 0.02  # the nodes need the CPU
KEYS_BEFORE_RESTART = 2000
BATCH = 500


def check_keys(node: Node, keys: list[bytes]) -> None:
    """Each key must have its own name as its value."""
    with Connection(node.router_port) as connection:
        for first in range(0, len(keys), BATCH):
            batch = keys[first:first + BATCH]
            values = connection.pipeline([("GET", key) for key in batch])
            lost = [(key, value) for key, value in zip(batch, values, strict=True) if value != key]
            assert not lost, f"confirmed writes are missing: {lost[:5]}"


class CheckingLoad(Background):
    """Writes new keys through one router port. A write is confirmed when WAIT says that all replicas have it."""

    def __init__(self, entry: Node, replicas: int) -> None:
        super().__init__(types.SimpleNamespace(connect=lambda: Connection(entry.router_port, timeout=60)), CLIENTS)
        self.replicas, self.longest = replicas, 0.0
        self.confirmed: list[bytes] = []

    def work(self, connection: Connection, client: int, turn: int) -> None:
        key, start = b"%d:%d" % (client, turn), time.monotonic()
        reply = connection.ask("SET", key, key)
        self.longest = max(self.longest, time.monotonic() - start)
        if isinstance(reply, ReplyError):
            self.problems.append(str(reply).split()[0])
        elif connection.ask("WAIT", self.replicas, 200) == self.replicas:
            self.confirmed.append(key)
        time.sleep(WRITE_PAUSE_SECONDS)


class LargeCluster(LocalCluster):
    def __init__(self, primaries: int, replicas: int, added: int, patience: float) -> None:
        super().__init__(primaries + added, replicas)  # reserves the ports of the added shards too
        self.write(primaries=primaries)
        self.patience = patience

    def is_ready_without(self, runs: set[str]) -> bool:
        """Reads the operator's file, since `guccho status` would ask every node."""
        if self.recorded_phase() != "Ready":
            return False
        status = json.loads(Path(self.state, "status.json").read_text())
        return status["primaries"] == self.spec["primaries"] and runs.isdisjoint(node["run"] for node in status["nodes"])

    def stage(self, name: str, begin: Callable[[], object], ending: list[Node]) -> float:
        """Returns the seconds until the processes of `ending` are replaced and the cluster is Ready."""
        start = time.monotonic()
        begin()
        while not self.is_ready_without({node.incarnation for node in ending}):
            assert self.operator.poll() is None, "the operator has ended"
            assert time.monotonic() - start < self.patience, f"{name}: not Ready after {self.patience} s"
            time.sleep(POLL_SECONDS)
        seconds = time.monotonic() - start
        print(f"  {name}: {seconds:.1f} s, load average {os.getloadavg()[0]:.1f}", flush=True)
        return seconds

    def kill_some(self, role: str, count: int, spared: Node) -> None:
        """Kills at most one node of a shard. The supervisors start the nodes again."""
        def choose() -> list[Node]:
            by_shard = {node.place.split("-")[0]: node for node in self.nodes()
                        if node.role == role and node.place != spared.place}
            return random.sample(list(by_shard.values()), count) if len(by_shard) >= count else []

        victims = until(choose, 30, f"the status lists {count} shards with a {role}")

        def kill() -> None:
            for node in victims:
                os.kill(node.pid, signal.SIGKILL)

        self.stage(f"SIGKILL of {role} {', '.join(node.place for node in victims)}", kill, victims)

    def operator_usage(self) -> str:
        peak = Path(f"/proc/{self.operator.pid}/status").read_text().split("VmHWM:")[1].split()[0]
        cpu = time.clock_gettime(~self.operator.pid << 3 | 2)  # the number is that of clock_getcpuclockid(3)
        return f"the operator took {cpu:.1f} s of CPU and at most {int(peak) / 1000:.0f} MB"


@contextlib.contextmanager
def formed(primaries: int, replicas: int, added: int, patience: float) -> Iterator[LargeCluster]:
    print(f"{primaries} shards of {1 + replicas} nodes", flush=True)
    cluster = LargeCluster(primaries, replicas, added, patience)
    try:
        cluster.stage("formation", cluster.up, [])
        yield cluster
        print(f"  {cluster.operator_usage()}", flush=True)
    except Exception:
        print(cluster.describe(), file=sys.stderr)
        raise
    finally:
        cluster.remove()


def survive(primaries: int, replicas: int, added: int, arguments: argparse.Namespace) -> None:
    with formed(primaries, replicas, added, arguments.patience) as cluster:
        entry = cluster.node("0-1")
        with CheckingLoad(entry, replicas) as load:
            for role in ["primary", "replica"] * arguments.kills:
                time.sleep(1)
                cluster.kill_some(role, max(1, primaries // 20), entry)
            if added:
                total = primaries + added
                cluster.write(primaries=total)
                cluster.stage(f"scale-out to {total} shards", lambda: cluster.run("scale", "--primaries", str(total)), [])
        assert load.confirmed, "no write was confirmed"
        check_keys(entry, load.confirmed)
        print(f"  {load.rounds} writes, {len(load.confirmed)} confirmed, none of those lost; the longest took "
              f"{load.longest:.2f} s; errors: {dict(collections.Counter(load.problems)) or 'none'}")


def restart(nodes: int, patience: float) -> float:
    with formed(nodes // 2, 1, 0, patience) as cluster:
        before, keys = cluster.nodes(), [b"%d" % number for number in range(KEYS_BEFORE_RESTART)]
        with Connection(before[0].router_port) as connection:
            connection.pipeline([("SET", key, key) for key in keys])
        cluster.kill_operator(signal.SIGTERM)
        cluster.write(config={"shutdown-timeout": "11"})  # this directive needs a restart
        seconds = cluster.stage("rolling restart", cluster.up, before)
        check_keys(cluster.node("0-0"), keys)
        return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    rows = ["replicas", "shards", "restart"]
    parser.add_argument("--rows", nargs="+", choices=rows, default=rows, help="the rows to run")
    parser.add_argument("--primaries", type=int, default=5, help="of the row `replicas`")
    parser.add_argument("--replicas", type=int, default=20, help="of each primary in the row `replicas`")
    parser.add_argument("--shards", type=int, default=60, help="of the row `shards`")
    parser.add_argument("--add", type=int, default=4, help="the shards that the scale-out adds")
    parser.add_argument("--nodes", type=int, default=60, help="of the row `restart`")
    parser.add_argument("--kills", type=int, default=2, help="rounds, each of which kills primaries and then replicas")
    parser.add_argument("--patience", type=float, default=240, help="the most seconds of one stage")
    arguments = parser.parse_args()
    sizes = [arguments.primaries * (1 + arguments.replicas), 2 * (arguments.shards + arguments.add), arguments.nodes]
    if max(sizes) > MOST_NODES or min(arguments.primaries, arguments.shards, arguments.nodes // 2) < 3 or arguments.replicas < 1:
        parser.error(f"a cluster needs at least 3 shards with replicas, and may have at most {MOST_NODES} nodes")
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # or the nodes would outlive the script
    if "replicas" in arguments.rows:
        survive(arguments.primaries, arguments.replicas, 0, arguments)
    if "shards" in arguments.rows:
        survive(arguments.shards, 1, arguments.add, arguments)
    if "restart" in arguments.rows:
        small, large = restart(6, arguments.patience), restart(arguments.nodes, arguments.patience)
        print(f"the rolling restart of {arguments.nodes} nodes takes {large / small:.1f}x that of 6")


if __name__ == "__main__":
    main()

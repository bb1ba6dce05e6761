"""What clients see of a kill: error replies, writes that are done twice, acknowledged writes that are lost, and waits."""

import collections
import contextlib
import itertools
import time

from integration.lib.background import Background
from integration.lib.cluster import Cluster
from integration.lib.resp import Connection, ReplyError
from integration.lib.router import key_in
from integration.lib.server import Server
from integration.lib.wait import Timeout, until
from system.isolation import run

from .load import BenchmarkFailed
from .outage import GIVE_UP_SECONDS, SLOTS
from .probe import Probe

ELECTION_SECONDS = 5  # Valkey needs two or three
COUNTERS = 5  # of each counting client


def wait_whole(cluster: Cluster) -> None:
    """All nodes are back. With `acknowledge replica`, each replica is also a member."""
    cluster.wait_healthy(GIVE_UP_SECONDS)
    for primary in cluster.current_primaries():
        if primary.directives.get("acknowledge") == "replica":
            until(lambda: primary.info("guccho")["acknowledge_copies"] == "2", GIVE_UP_SECONDS, f"{primary} has a member")


def shard_of(cluster: Cluster, turn: int) -> tuple[str, Server, Server]:
    """A key, its primary and its replica. The turn chooses the shard."""
    wait_whole(cluster)
    slot = SLOTS[turn % len(SLOTS)]
    primary = cluster.owner_of(slot)
    return key_in(max(0, slot - 100), slot + 100), primary, cluster.replicas_of(primary)[0]


class Counting(Background):
    """Two clients of one router port. Each counts keys of its own up: one by one, in transactions and in scripts."""

    SCRIPT = "return redis.call('INCR', KEYS[1])"

    def __init__(self, port: int, prefix: str) -> None:
        self._port, self._prefix = port, prefix
        self._highest: dict[str, int] = collections.defaultdict(int)  # the most that each key can hold
        self.errors: list[str] = []
        self.twice: list[int] = []
        super().__init__(self, 2)

    def connect(self) -> Connection:
        return Connection(self._port, timeout=GIVE_UP_SECONDS)

    def work(self, connection: Connection, client: int, turn: int) -> None:
        keys = [f"{self._prefix}:{self._port}:{client}:{number}" for number in range(COUNTERS)]
        # A transaction runs alone in a forwarded pipeline. So most turns have none, and keep more writes under way.
        ways = [[("INCR", key)] for key in keys * 3] if turn % 4 else [
            way for key in keys for way in ([("MULTI",), ("INCR", key), ("EXEC",)], [("EVAL", self.SCRIPT, 1, key)])]
        replies = iter(connection.pipeline([command for way in ways for command in way]))
        for way in ways:
            *_, reply = itertools.islice(replies, len(way))
            key, value = way[len(way) // 2][-1], reply[0] if isinstance(reply, list) else reply
            self._highest[key] += 1
            if isinstance(value, ReplyError):
                self.errors.append(str(value).split()[0])
                continue
            if value > self._highest[key]:
                self.twice.append(value - self._highest[key])
            self._highest[key] = value


def errors_and_repeats(cluster: Cluster, turn: int) -> tuple[collections.Counter[str], int]:
    """Kills a primary under the clients of its replica and of another primary. Returns their errors and repeated writes."""
    key, primary, replica = shard_of(cluster, turn)
    other = next(server for server in cluster.current_primaries() if server is not primary)
    with contextlib.ExitStack() as stack:
        loads = [stack.enter_context(Counting(server.router_port, f"{{{key}}}{turn}")) for server in (replica, other)]
        time.sleep(0.05)
        primary.kill()
        until(lambda: replica.role() == "master", GIVE_UP_SECONDS, f"{replica} takes over")
        for load in loads:
            enough = load.rounds + 10
            until(lambda: not load.is_short_of(enough), GIVE_UP_SECONDS, "the clients go on")
    primary.restart()
    return collections.Counter(error for load in loads for error in load.errors), sum(sum(load.twice) for load in loads)


def acknowledged_within(primary: Server, key: str, seconds: float) -> set[bytes]:
    """Adds numbers to a set, 16 at a time. Returns those that got their reply in time."""
    acknowledged, end = set(), time.monotonic() + seconds
    with primary.connect() as connection, contextlib.suppress(TimeoutError):
        while (left := end - time.monotonic()) > 0:
            connection.settimeout(left)
            batch = [b"%d" % number for number in range(len(acknowledged), len(acknowledged) + 16)]
            if (replies := connection.pipeline([("SADD", key, number) for number in batch])) != [1] * len(batch):
                raise BenchmarkFailed(f"{primary} answered SADD with {replies}")
            acknowledged.update(batch)
    return acknowledged


def lost_writes(cluster: Cluster, turn: int, stall_seconds: float) -> tuple[int, int]:
    """Stalls a replica's link, and then kills its primary. Returns how many writes of that time are lost, and how many were
    acknowledged. Call it in a network of the benchmark's own."""
    tag, primary, replica = shard_of(cluster, turn)
    key = f"{{{tag}}}numbers"
    with primary.connect() as connection:
        connection.call("DEL", key)
        until(lambda: connection.call("WAIT", 1, 1000), GIVE_UP_SECONDS, f"{replica} has all writes")
        link = dict(field.split("=", 1) for field in connection.call("CLIENT", "LIST", "TYPE", "replica").decode().split())
    run("iptables", "-A", "INPUT", "-p", "tcp", "-m", "multiport", "--ports", link["addr"].rpartition(":")[2], "-j", "DROP")
    acknowledged = acknowledged_within(primary, key, stall_seconds)
    primary.kill()
    with contextlib.suppress(Timeout):  # a dropped replica cannot win, so its shard waits for the primary and its files
        until(lambda: replica.role() == "master", ELECTION_SECONDS, f"{replica} takes over")
    run("iptables", "-F", "INPUT")
    primary.restart()
    _, owner, _ = shard_of(cluster, turn)
    return len(acknowledged - set(owner.call("SMEMBERS", key))), len(acknowledged)


def wait_for_a_dead_replica(cluster: Cluster, turn: int) -> float:
    """Kills a replica. Returns the longest wait of a write at its primary, in seconds."""
    key, primary, replica = shard_of(cluster, turn)
    with Probe(primary.port, lambda: [("SET", key, "value")]) as probe:
        time.sleep(0.05)
        replica.kill()
        primary.call("SET", key, "value")
        time.sleep(0.05)
    if probe.errors:
        raise BenchmarkFailed(f"writes were refused: {dict(probe.errors)}")
    replica.restart()
    return probe.longest

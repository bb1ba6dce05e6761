"""Three primaries and three replicas with TLS serve a checking load while their machines fail, one or two at a time.

GUCCHO_SOAK_SECONDS says for how long, GUCCHO_SOAK_SEED which faults.
"""

import collections
import contextlib
import os
import random
import tempfile
import threading
import time
from pathlib import Path

from integration.lib.case import Case
from integration.lib.cluster import Cluster
from integration.lib.goals import allowed, expect_in_time
from integration.lib.limits import failing_disk, no_descriptors
from integration.lib.marks import length
from integration.lib.tls import Certificates
from integration.lib.wait import until
from system.isolation import isolate, run

RUNS_ALONE = True  # it measures how long writes stand still
SECONDS = length("GUCCHO_SOAK_SECONDS", 30, 180)
GAP = 2.0
KEYS = 100
TAGS = ("b", "c", "a")  # one of each shard


def state_of(server):
    return Path(server.directory, "disk")


@contextlib.contextmanager
def full_disk(server):
    filler = state_of(server) / "filler"
    with contextlib.suppress(OSError):
        filler.write_bytes(bytes(8 << 20))
    assert os.statvfs(filler).f_bavail == 0
    yield
    filler.unlink()


@contextlib.contextmanager
def frozen(server):
    server.freeze()
    yield
    server.thaw()


@contextlib.contextmanager
def lost_file(server):
    server.kill()
    (state_of(server) / "nodes.conf.guccho").unlink()
    server.restart()
    yield


@contextlib.contextmanager
def dark_host(server):
    """No packet reaches it or leaves it, and its process is gone."""
    address = server.directives["bind-source-addr"]
    rules = [("-s", address), ("-d", address)]
    rules += [("-p", "tcp", end, port) for end in ("--sport", "--dport") for port in (server.port, server.port + 10000)]
    server.freeze()  # all at one moment
    for rule in rules:
        run("iptables", "-A", "INPUT", *rule, "-j", "DROP")
    server.kill()
    yield
    for rule in rules:
        run("iptables", "-D", "INPUT", *rule, "-j", "DROP")
    server.restart()


FAULTS = (full_disk, no_descriptors, failing_disk, frozen, lost_file, dark_host)
NO_VOTE = (failing_disk, frozen, lost_file, dark_host)


class Client(threading.Thread):
    """Writes growing numbers to one shard. A key may never hold less than a replica acknowledged."""

    def __init__(self, tag, servers):
        super().__init__(daemon=True)
        self.tag, self.servers, self.connections = tag, collections.deque(servers), {}
        self.acknowledged, self.problems = {}, []
        self.writes, self.longest_gap, self.served = 0, 0.0, time.monotonic()
        self.ending, self.connected = threading.Event(), threading.Event()

    def run(self):
        while not self.ending.wait(0.03):
            try:
                if not self.connected.is_set():
                    self.connect_all()
                if self.write(self.servers[0]):
                    continue
            except (OSError, EOFError):
                self.disconnect(self.servers[0])
            self.servers.rotate()

    def disconnect(self, server):
        for connection in self.connections.get(server, [])[:1]:
            self.connections[server].remove(connection)
            connection.close()

    def connect_all(self):
        """A pool, as applications have one: a node without descriptors takes no new connection."""
        for server in self.servers:
            while self.connections.get(server):
                self.disconnect(server)
            self.connections[server] = [server.connect(timeout=0.2) for _ in range(5)]
        self.connected.set()

    def write(self, server):
        if not self.connections.get(server):
            self.connections[server] = [server.connect(timeout=0.2)]
        key = f"{{{self.tag}}}{self.writes % KEYS}"
        old, replicas = self.connections[server][0].pipeline([("SET", key, self.writes, "GET"), ("WAIT", 1, 20)])
        if isinstance(old, Exception):
            if not str(old).startswith(("MOVED", "CLUSTERDOWN", "LOADING")):
                self.problems.append(f"{server}: {old}")
            return False
        if not self.acknowledged.get(key, -1) <= int(old or -1) <= self.writes:
            self.problems.append(f"{server}: {key} is {old}, and {self.acknowledged.get(key)} was acknowledged")
        if replicas == 1:
            self.acknowledged[key] = self.writes
        self.longest_gap = self.gap()
        self.writes, self.served = self.writes + 1, time.monotonic()
        return True

    def gap(self):
        return max(self.longest_gap, time.monotonic() - self.served)


class Soak(Case):
    def formed(self):
        isolate()
        cluster = Cluster(3, 1, tls=Certificates(self.enterContext(tempfile.TemporaryDirectory())), io_threads=2,
                          cluster_node_timeout=1000, cluster_require_full_coverage="no", protected_mode="no",
                          cluster_announce_ip="127.0.0.1", replica_announce_ip="127.0.0.1", dir="disk")
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        for number, server in enumerate(cluster.servers):
            server.directives["bind-source-addr"] = f"127.0.0.{10 + number}"
            state_of(server).mkdir()
            run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", state_of(server))
            self.addCleanup(run, "umount", "--lazy", state_of(server))
        return cluster.start().form()

    @staticmethod
    def choose(dice, cluster):
        """Faults that leave a majority of the voters, and in each shard a node that has the data and can be reached."""
        primaries = cluster.current_primaries()
        while True:
            chosen = {server: dice.choice(FAULTS) for server in dice.sample(cluster.servers, dice.choice((1, 2, 2)))}
            shards = [cluster.servers.index(server) % 3 for server, fault in chosen.items() if fault is not full_disk]
            if len(set(shards)) == len(shards) and sum(chosen.get(primary) in NO_VOTE for primary in primaries) < 2:
                return chosen

    def test_each_shard_serves_and_loses_nothing(self):
        cluster = self.formed()
        clients = [Client(tag, cluster.servers[shard::3]) for shard, tag in enumerate(TAGS)]
        for client in clients:
            client.start()
            self.addCleanup(client.ending.set)
        dice, counts = random.Random(os.environ.get("GUCCHO_SOAK_SEED", "1")), collections.Counter()
        end = time.monotonic() + SECONDS
        while time.monotonic() < end:
            for client in clients:
                client.connected.clear()
                self.assertTrue(client.connected.wait(10))
            chosen = self.choose(dice, cluster)
            named = [f"{fault.__name__} of {server.role()} {server}" for server, fault in chosen.items()]
            counts.update(fault.__name__ for fault in chosen.values())
            with contextlib.ExitStack() as faults:
                for server, fault in chosen.items():
                    faults.enter_context(fault(server))
                time.sleep(dice.uniform(GAP + 0.2, 2 * GAP))
                # The fault lasts until each shard serves, so a shard that only serves after it cannot pass.
                now = time.monotonic()
                until(lambda: all(client.served > now for client in clients), allowed(GAP), f"each shard serves under {named}")
            cluster.wait_healthy(60)
            time.sleep(1)  # voters give one vote a shard in twice the node timeout
            self.assertEqual(cluster.living(), cluster.servers, named)
            for client in clients:
                self.assertEqual(client.problems, [], named)
                self.assertLess(client.gap(), allowed(GAP), f"{list(client.servers)} under {named}")
        for client, goal in [(client, client.writes + KEYS) for client in clients]:
            until(lambda: client.writes > goal, 60, "each key was read once more")
            self.assertEqual((client.problems, len(client.acknowledged)), ([], KEYS))
        print(f"{dict(counts)}; {sum(client.writes for client in clients)} writes")
        expect_in_time("longest gap between writes", max(client.gap() for client in clients), GAP)

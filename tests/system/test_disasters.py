"""Two or three faults strike a cluster without an operator close together, and their victims stay away until the others serve.
Porcupine must find the writes and the reads linearizable.

GUCCHO_DISASTERS_SECONDS says for how long rounds begin, and GUCCHO_DISASTERS_SEED chooses the faults.
"""

import collections
import contextlib
import os
import random
import shutil
import tempfile
import time
from pathlib import Path

from integration.lib import zones
from integration.lib.case import Case
from integration.lib.files import ALWAYS
from integration.lib.marks import length
from integration.lib.members import copies, wait_members
from integration.lib.router import routed_cluster
from integration.lib.server import kill_at_once
from integration.lib.wait import until
from system import firewall
from system.fault_case import PATIENCE, listed
from system.history_load import Load
from system.isolation import isolate
from system.local_nodes import mark_servers

SECONDS = length("GUCCHO_DISASTERS_SECONDS", 30, 600)
SEED = int(os.environ.get("GUCCHO_DISASTERS_SEED", "1"))
SHARDS, COPIES = 3, 3
HEALING_SECONDS = 45


class DisasterCase(Case):
    def form(self, **directives):
        isolate()
        self.nodes = zones.spread(routed_cluster(SHARDS, COPIES - 1, io_threads=2, cluster_node_timeout=1000,
                                                 cluster_allow_replica_migration="no", cluster_require_full_coverage="no",
                                                 acknowledge="replica", **directives))
        self._started.append(self.nodes)
        self.addCleanup(self.nodes.remove)
        mark_servers(self.nodes.servers)
        self.nodes.start().form()
        self.shards, self.keys = [self.nodes.servers[first::SHARDS] for first in range(SHARDS)], zones.shard_keys(self.nodes)
        self.wait_whole()

    def wait_whole(self):
        self.nodes.wait_healthy(PATIENCE)
        until(lambda: all(server.info("guccho")["voter"] == "1" for server in self.nodes.servers), PATIENCE, "all nodes vote")
        zones.wait_chosen(self.nodes)
        wait_members(self.nodes)

    def cut_off(self, servers):
        firewall.drop(firewall.between(servers, [server for server in self.nodes.servers if server not in servers]))


class StaleReads(DisasterCase):
    def test_a_replaced_primary_answers_no_old_value(self):
        self.form(repl_ping_replica_period=3600)
        old, key = self.nodes.owner_of(0), self.keys[0]
        old.call("CONFIG", "SET", "cluster-node-timeout", 60000)  # so only its lease stops it
        old.call("SET", key, 1)
        self.cut_off([old])
        zones.wait_served([server for server in self.shards[0] if server is not old], [key])
        with old.connect(timeout=2) as client, self.assertRaises(TimeoutError):
            client.call("GET", key)

    def test_after_a_forced_failover_only_the_directive_prevents_an_old_value(self):
        self.form(repl_ping_replica_period=3600)
        old, key = self.nodes.owner_of(0), self.keys[0]
        for server in self.nodes.servers:
            server.call("CONFIG", "SET", "cluster-node-timeout", 60000)
        time.sleep(2)  # The next heartbeats bring the longer lease.
        old.call("SET", key, 1)
        self.cut_off([old])
        replicas = [server for server in self.shards[0] if server is not old]
        replicas[0].call("CLUSTER", "FAILOVER", "FORCE")
        zones.wait_served(replicas, [key])
        self.assertEqual(old.call("GET", key), b"1")
        old.call("CONFIG", "SET", "linearizable-reads", "yes")
        with old.connect(timeout=2) as client, self.assertRaises(TimeoutError):
            client.call("GET", key)


class Disasters(DisasterCase):
    def test_the_survivors_serve_and_all_histories_are_linearizable(self):
        self.form(linearizable_reads="yes", **ALWAYS)
        self.dice, self.counts, self.slowest = random.Random(SEED), collections.Counter(), 0.0
        kept, end = Path(tempfile.mkdtemp(prefix="guccho-disasters-")), time.monotonic() + SECONDS
        try:
            while time.monotonic() < end:
                self.play_round(kept)
        finally:
            print(f"seed {SEED}: {listed(self.counts)}; the slowest recovery took {self.slowest:.1f} s")
        self.assertLessEqual(self.counts["shards without an in-sync copy"], 1 + self.counts["rounds"] // 50)
        shutil.rmtree(kept)

    def play_round(self, kept):
        self.counts["rounds"] += 1
        load = Load(f"{SEED}:{self.counts['rounds']}", self.nodes.servers, readers=4)
        self.lost, self.isolated, self.story = [], [], []
        faults = [self.lose_a_primary, self.lose_a_primary, self.lose_any_node, self.lose_a_zone, self.lose_a_candidate,
                  self.cut_the_power]
        with load.running():
            time.sleep(1)
            for fault in self.dice.choices(faults, k=self.dice.choice((2, 3))):
                self.story.append(fault.__name__)
                with contextlib.suppress(OSError, EOFError):  # a node that is asked for its role may be starting
                    fault()
                time.sleep(self.dice.uniform(0, self.dice.choice((0.02, 2))))
            self.expect_service()
            self.bring_back()
        until(lambda: load.read_all_keys(self.nodes.servers[0].router_port), PATIENCE, "all keys are read")
        self.assertEqual(load.recorder.check(kept), [], f"{self.story}; {kept} has the histories")
        self.counts["histories"] += len(load.recorder.histories)
        self.counts["operations"] += sum(len(history.operations) for history in load.recorder.histories)

    def left(self, servers=None):
        return [server for server in servers or self.nodes.servers if server not in self.lost]

    def lose(self, *victims):
        """Spares a victim that the majority needs, and the last node of a shard."""
        way = self.dice.choice(("killed", "frozen", "cut off"))
        for victim in victims:
            is_last = any(self.left(shard) == [victim] for shard in self.shards)
            if victim in self.lost or is_last or 2 * (len(self.left()) - 1) < len(self.nodes.servers):
                continue
            self.lost.append(victim)
            self.story.append(f"{victim} {way} at {time.strftime('%T')}")
            self.counts[way] += 1
            if way == "cut off":
                self.isolated.append(victim)
                self.cut_off(self.isolated)
            else:
                (victim.kill if way == "killed" else victim.freeze)()

    def any_with_role(self, role):
        return self.dice.choice([server for server in self.left() if server.role() == role] or self.left())

    def lose_a_primary(self):
        self.lose(self.any_with_role("master"))

    def lose_any_node(self):
        self.lose(self.dice.choice(self.left()))

    def lose_a_zone(self):
        self.lose(*zones.in_zone(self.nodes, self.dice.choice(zones.ZONES)))

    def lose_a_candidate(self):
        candidate = self.any_with_role("slave")
        candidate.ask("CLUSTER", "FAILOVER")
        time.sleep(self.dice.uniform(0, 0.05))
        self.lose(candidate)

    def cut_the_power(self):
        self.counts["power cuts"] += 1
        kill_at_once(self.left())
        for server in self.left():
            server.restart()

    def serves_or_must_wait(self, servers, key):
        """A winner that dies before its siblings have caught up with it leaves no in-sync copy."""
        if any(copies(server) > 0 and isinstance(server.ask("INCR", key), int) for server in servers):
            return True
        must_wait = all(server.info("guccho")["shard_waits"] == "NoMember" for server in servers)
        self.counts["shards without an in-sync copy"] += must_wait
        return must_wait

    def expect_service(self):
        began = time.monotonic()
        for shard, key in zip(self.shards, self.keys, strict=True):
            until(lambda shard=shard, key=key: self.serves_or_must_wait(self.left(shard), key), HEALING_SECONDS,
                  f"one of {self.left(shard)} serves after {self.story}")
        self.slowest = max(self.slowest, time.monotonic() - began)
        time.sleep(1)

    def bring_back(self):
        firewall.heal()
        for server in self.lost:
            (server.thaw if server.alive() else server.restart)()
        self.wait_whole()

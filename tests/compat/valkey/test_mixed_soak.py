"""Three shards, each of a Valkey and one of ours, under random commands and faults: after each batch both hold the same.

  GUCCHO_TEST_SECONDS=3600 GUCCHO_TEST_SEED=7 tests/run.py --file tests/compat/valkey/test_mixed_soak.py
"""

import collections
import os
import random
import re
import time
from contextlib import closing

from compat.differential.generator import campaign, servers, valkey
from compat.differential.generator.player import Player, encode
from compat.valkey.held import expect_same_data, kill_without_data
from integration.lib.case import Case
from integration.lib.marks import length, slow
from integration.lib.server import GUCCHO, VALKEY
from integration.lib.slots import slot_of
from integration.lib.wait import until

SECONDS = length("GUCCHO_TEST_SECONDS", 0, 180)  # each fault comes at least once
SEED = int(os.environ.get("GUCCHO_TEST_SEED", "400"))
TAGS = ("aa", "c", "a")  # one for each shard
BATCH = 600
BATCHES_BETWEEN_FAULTS = 3  # on each shard
# How each kind logs a write of its primary that it could not apply. A full sync would hide it from the comparison.
NOT_APPLIED = re.compile(r".*(?:ReplicaDiverged|== CRITICAL ==).*")
# The test breaks links itself, and CLIENT UNPAUSE would meddle with a hand-over.
NOT_PLAYED = ("client|kill", "client|unpause", "client|pause")
FLUSHES = ("flushall", "flushdb", "cluster|flushslot")


def copies_a_hash(step):
    return step.name == "copy" and any(b"hash" in word for word in step.words)


class Shard:
    def __init__(self, primary, replica, tag, seed, payloads):
        self.primary, self.replica, self.tag = primary, replica, tag
        # Valkey takes some spoilt HSETEX commands, and replicates them such that no replica can.
        self._units = valkey.units(seed, payloads, 2, [tag], spoilt=False)
        self._dice = random.Random(seed)
        self.commands = 0

    def leaves_out(self, step):
        if step.name in FLUSHES or (step.name == "unlink" and len(step.words) > 20):
            return self._dice.random() < 0.9  # so that values grow, and differences last until they are looked for
        if step.name in NOT_PLAYED:
            return True
        # Valkey does not replicate that BITFIELD with OVERFLOW FAIL made a string longer. docs/limits.md has the others.
        return self.primary.kind is VALKEY and (valkey.has(step, b"FAIL") or valkey.has_negative_offset(step)
                                                or valkey.has_wide_polygon(step) or copies_a_hash(step))

    def play(self, meanwhile=lambda: None):
        requests = []
        while len(requests) < BATCH:
            unit = next(self._units)
            if not any(map(self.leaves_out, valkey.steps_of(unit))):
                requests += [step.words for step in unit.steps]
            if self._dice.random() < 0.03:
                key, field, millis = (self._dice.randrange(1, limit) for limit in (4, 16, 10))
                name = f"{{{self.tag}}}hash{key}"
                if self.primary.kind is VALKEY:  # HSETEX KEEPTTL must not find the last field expired
                    requests.append(f"HSET {name} lasting 1".encode().split())
                requests.append(f"HSETEX {name} PX {millis} FIELDS 1 m{field} 1".encode().split())
        with closing(Player(self.primary.port, 2)) as player:
            player.send(b"".join(map(encode, requests)))
            meanwhile()
            player.replies()
        self.commands += len(requests)


@slow
class MixedSoak(Case):
    def test_each_pair_holds_the_same_data(self):
        lone = servers.one_node_cluster(VALKEY)
        self.addCleanup(lone.remove)
        payloads = servers.payloads(lone)
        self.mixed = self.cluster(3, 1, kinds=[VALKEY, GUCCHO] * 3, cluster_node_timeout=4000, hz=100,
                                  cluster_allow_replica_migration="no", **campaign.SETTINGS)
        shards = [Shard(*self.mixed.servers[n::3], tag, SEED + n, payloads) for n, tag in enumerate(TAGS)]
        faults = [(fault, kind) for fault in (self.break_link, self.hand_over, self.kill_primary, self.kill_replica)
                  for kind in (VALKEY, GUCCHO)]
        dice, done, end = random.Random(SEED), collections.Counter(), time.monotonic() + SECONDS
        while time.monotonic() < end or len(done) < len(faults):
            fault, kind = faults[done.total() % len(faults)]
            fault(dice.choice([shard for shard in shards if shard.primary.kind is kind]))
            done[f"{fault.__name__} under {kind}"] += 1
            self.mixed.wait_healthy()
            for shard in shards:
                expect_same_data(shard.primary, shard.replica)
            for shard in shards * BATCHES_BETWEEN_FAULTS:
                shard.play()
                expect_same_data(shard.primary, shard.replica)
            self.assertEqual([line for server in self.mixed.servers for line in NOT_APPLIED.findall(server.log())], [])
        print(f"{sum(shard.commands for shard in shards)} commands, {dict(done)}")

    def break_link(self, shard):
        shard.play(lambda: shard.primary.call("CLIENT", "KILL", "TYPE", "replica"))

    def hand_over(self, shard):
        shard.play(lambda: shard.replica.call("CLUSTER", "FAILOVER"))
        self.change_roles(shard)

    def kill_primary(self, shard):
        shard.primary.kill()
        self.change_roles(shard)
        self.restart_replica(shard)

    def kill_replica(self, shard):
        kill_without_data(shard.replica)
        self.restart_replica(shard)

    def change_roles(self, shard):
        self.assertIs(self.mixed.wait_failover(slot_of(shard.tag), shard.primary, 60), shard.replica)
        shard.primary, shard.replica = shard.replica, shard.primary

    def restart_replica(self, shard):
        shard.play()
        shard.replica.restart()
        shard.play()
        until(lambda: shard.replica.role() == "slave", 30, f"{shard.replica} follows")

"""The operator scales a cluster up and down under a checking load, while the nodes of its slot moves fail.

A round changes the number of primaries, strikes some moves, waits until the cluster is Ready, and checks every node.
GUCCHO_MOVES_SECONDS says for how long rounds begin, and GUCCHO_MOVES_SEED chooses the sizes and the faults. With an even seed the
nodes keep an AOF. GUCCHO_MOVES_FAULTS=0 leaves the faults out.
"""

import contextlib
import os
import random
import time

from integration.lib.cluster import SLOTS
from integration.lib.marks import length
from integration.lib.resp import Connection, ReplyError
from integration.lib.wait import until
from system.fault_case import PATIENCE, FaultCase, listed
from system.local_nodes import answering_nodes, whole_shards
from system.move_faults import Faults
from system.move_journal import MOVE_BEGINS, contains, parse_ranges
from system.move_load import Load, slot_of_key

STARTS_FIRST = True
SECONDS = length("GUCCHO_MOVES_SECONDS", 90, 600)
SEED = int(os.environ.get("GUCCHO_MOVES_SEED", "1"))
WITH_FAULTS = os.environ.get("GUCCHO_MOVES_FAULTS") != "0"
SIZES = (3, 4, 5)  # with five primaries, a majority remains when the source and the target are cut off together


def slots_of(node):
    return {slot for each in parse_ranges(node.line.slots) for slot in each}


def layout_of(node):
    return {(line.id, line.primary, *line.slots) for line in node.view}


class Moves(FaultCase):
    def setUp(self):
        self.dice, self.rounds, self.load = random.Random(SEED), 0, None
        self.prepare(SIZES, self.hurry_writers, config={"io-threads": 2}, persistence={"mode": "none" if SEED % 2 else "log"})
        self.faults = Faults(self.cluster.state, self.journal, self.dice)

    def test_no_confirmed_write_is_lost(self):
        with self.reporting():
            self.start()
            end = time.monotonic() + SECONDS
            while time.monotonic() < end:
                self.play_round()
            self.assertGreater(self.journal.moves, 0, f"no line of a node's log matches {MOVE_BEGINS.pattern}")
            self.assertTrue(self.faults.counts or not WITH_FAULTS, "no move could be struck")

    def summary(self):
        return (f"seed {SEED}: {self.rounds} rounds, {self.journal.moves} moves\nfaults: {listed(self.faults.counts)}\n"
                f"load: {listed(self.load.counts() if self.load else {})}")

    def start(self):
        self.start_operator().wait_settled(PATIENCE)
        shards = until(self.agreed_shards, PATIENCE, "all nodes agree")
        # The first shards are never removed.
        self.load = Load([node.port for node in answering_nodes(self.cluster.state)], SEED, self.journal)
        for primary in shards:
            self.load.fill(primary, slots_of(primary))
        for writer in self.load.writers:
            writer.start()
            self.addCleanup(writer.end)

    def hurry_writers(self, move):
        for writer in self.load.writers if self.load else []:
            if contains(move.slots, writer.slot):
                writer.hurry()

    def play_round(self):
        self.rounds += 1
        size = self.dice.choice([size for size in SIZES if size != self.cluster.spec["primaries"]])
        self.journal.note(f"round {self.rounds}: from {self.cluster.spec['primaries']} to {size} primaries")
        self.cluster.spec["primaries"] = size
        self.cluster.run("scale", "--primaries", str(size))
        strikes = self.dice.randint(2, 4) if WITH_FAULTS else 0
        deadline = time.monotonic() + PATIENCE
        while not self.is_scaled():
            self.assertLess(time.monotonic(), deadline, f"the cluster is not Ready with {size} primaries")
            if not strikes:
                time.sleep(0.2)
            elif self.faults.strike_next_move():
                strikes, deadline = strikes - 1, time.monotonic() + PATIENCE
        self.wait_for_writers()
        with contextlib.ExitStack() as pause:
            for writer in self.load.writers:
                pause.enter_context(writer.paused)
            self.check()

    def wait_for_writers(self):
        now, writers = time.monotonic(), self.load.writers
        until(lambda: all(writer.confirmed_at > now or writer.failure for writer in writers), PATIENCE,
              "each client has a write confirmed")
        self.assertEqual([writer.failure for writer in writers if writer.failure], [])

    def agreed_shards(self):
        """Primary -> replicas, once each slot has one owner that all nodes know, and all replicas have caught up."""
        nodes = answering_nodes(self.cluster.state)
        shards = whole_shards(nodes)
        size = self.cluster.spec["primaries"]
        if len(shards) != size or len(nodes) != 2 * size:
            raise LookupError(f"{len(nodes)} nodes answer, and {len(shards)} shards are in sync")
        if any(layout_of(node) != layout_of(nodes[0]) or any("[" in line.line for line in node.view) for node in nodes):
            raise LookupError("views differ, or a slot is open: " + "".join(f"\n{node.place}: {node.view}" for node in nodes))
        if sorted(slot for node in nodes for slot in slots_of(node)) != list(range(SLOTS)):
            raise LookupError(f"a slot has no owner, or two: {[node.line for node in nodes]}")
        if any(replica.role[4] != primary.role[1] for primary, replicas in shards.items() for replica in replicas):
            raise LookupError(f"a replica lags: {[(node.place, node.role) for node in nodes]}")
        return shards

    def check(self):
        shards, problems = until(self.look_for_losses, PATIENCE, "all nodes agree, and answer for their keys")
        owners = (f"{node.place} ({node.line.id[:8]}, port {node.port}) {' '.join(node.line.slots)}" for node in shards)
        self.journal.note(f"owners: {'; '.join(owners)}")
        if problems:
            slot = slot_of_key(problems[0][1])
            lines = [f"{node.place}: {key.decode()} in slot {slot_of_key(key)}: {text}" for node, key, text in problems[:20]]
            self.fail("\n".join([f"{len(problems)} differences from the confirmed writes", *lines,
                                 f"--- the history of slot {slot}", self.journal.history(slot)]))
        until(self.no_foreign_keys, PATIENCE, "each node holds only keys of its shard's slots")

    def look_for_losses(self):
        shards, problems = self.agreed_shards(), []
        for primary, replicas in shards.items():
            for node in (primary, *replicas):
                try:
                    with Connection(node.port, timeout=PATIENCE) as connection:
                        connection.call("READONLY")
                        problems += [(node, *problem) for problem in self.load.problems(connection, slots_of(primary))]
                except ReplyError as error:  # on a busy machine, a failover may come without a fault
                    raise LookupError(f"{node.place}: {error}") from error
        return shards, problems

    def no_foreign_keys(self):
        for primary, replicas in self.agreed_shards().items():
            slots = slots_of(primary)
            for node in (primary, *replicas):
                with Connection(node.port, timeout=PATIENCE) as connection:
                    keys, count = connection.call("KEYS", "*"), connection.call("DBSIZE")
                if foreign := [(key, slot_of_key(key)) for key in keys if slot_of_key(key) not in slots]:
                    raise LookupError(f"{node.place} holds {len(foreign)} keys of other slots: {foreign[:10]}")
                if count != len(keys):
                    raise LookupError(f"{node.place} counts {count} keys, and lists {len(keys)}")
        return True

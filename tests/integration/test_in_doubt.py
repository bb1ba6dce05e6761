"""A coordinator disappears after the prepare. The test sends the steps itself, so that it can stop at that moment."""

import time

from integration.lib import moves, resp
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.slots import slot_of
from integration.lib.spans import BESIDE_A, A, B, counter, step, wait_decided
from integration.lib.transfer import Program, uri
from integration.lib.wait import until

OWNERS_LOCK, DECIDERS_LOCK = 11, 22
# The record is then longer than a chunk that loaders read.
LONG = b"v" * 300_000


class InDoubt(RouterCase):
    def begin(self, replicas=0, **directives):
        self.nodes = self.routed(3, replicas, io_threads=2, router_max_wait=500, **directives)
        self.owner, self.decider, self.third = self.nodes.servers[:3]
        self.shard = self.decider.call("CLUSTER", "MYSHARDID").decode()
        self.entry = self.third.node_id()

    def prepare(self, decides, lineage=None):
        """The decider is paused from then on, so the owner stays in doubt."""
        own_lineage = step(self.decider, self.entry, "TRYLOCK", DECIDERS_LOCK, 0, ("EXISTS", B))[0]
        step(self.decider, self.entry, "PART", DECIDERS_LOCK, 1, ("INCR", B))
        step(self.owner, self.entry, "TRYLOCK", OWNERS_LOCK, 0, ("EXISTS", A))
        named = f"{DECIDERS_LOCK} {lineage or own_lineage} {self.shard} {slot_of(B)}"
        prepared = step(self.owner, self.entry, "PREPARE", OWNERS_LOCK, 1, ("INCR", A), ("SET", f"{{{A}}}", LONG),
                        detail=named)
        self.assertEqual(prepared[0], [1, "OK"])
        if decides:
            self.assertEqual(step(self.decider, self.entry, "DECIDE", DECIDERS_LOCK, 2, detail=f"1 {slot_of(A)}"), "OK")
        self.decider.call("CLIENT", "PAUSE", 100_000, "WRITE")

    def expect(self, committed):
        client = self.raw(self.third)
        read = ("MGET", A, B, f"{{{A}}}")
        until(lambda: isinstance(client.ask(*read), list), 30, "the slots serve")
        self.assertEqual(client.call(*read), [b"1", b"1", LONG] if committed else [None] * 3)
        wait_decided(self.nodes.living())

    def restart_both(self):
        self.decider.kill()
        self.owner.kill()
        self.owner.restart()
        self.decider.restart()

    def test_its_slots_name_the_silent_decider_which_aborts_later(self):
        self.begin()
        self.prepare(decides=False)
        for client in (self.owner, self.raw(self.owner), self.raw(self.third)):
            self.assertRegex(str(client.ask("GET", A)), f"^TRYAGAIN .* in doubt: shard {self.shard}")
            self.assertEqual(client.call("SET", BESIDE_A, 1), "OK")
        self.assertRegex(str(self.owner.ask("FLUSHALL")), "in doubt")
        self.assertEqual(counter(self.owner, "transactions_in_doubt"), 1)
        self.decider.call("CLIENT", "UNPAUSE")
        self.expect(committed=False)
        self.assertRegex(str(step(self.decider, self.entry, "DECIDE", DECIDERS_LOCK, 2, detail="0")), "^LOCKENDED")

    def test_the_aof_keeps_the_prepare_and_the_decision(self):
        self.begin(appendonly="yes", appendfsync="always")
        self.prepare(decides=True)
        self.restart_both()
        self.expect(committed=True)

    @slow
    def test_a_snapshot_keeps_them_and_has_no_tentative_write(self):
        self.begin(save="3600 1")
        self.prepare(decides=True)
        self.assertEqual([server.call("SAVE") for server in (self.owner, self.decider)], ["OK"] * 2)
        self.restart_both()
        self.expect(committed=True)

    @slow
    def test_successors_finish_it(self):
        self.begin(replicas=1)
        self.prepare(decides=True)
        self.nodes.wait_replicated()
        for victim, key in ((self.owner, A), (self.decider, B)):
            victim.kill()
            self.nodes.wait_failover(slot_of(key), victim)
        self.expect(committed=True)

    def test_the_decider_keeps_its_last_slots(self):
        self.begin()
        self.prepare(decides=True)
        self.owner.call("CLIENT", "PAUSE", 100_000, "WRITE")
        self.decider.call("CLIENT", "UNPAUSE")
        first, last = next(row[:2] for row in self.decider.call("CLUSTER", "SLOTS") if row[0] <= slot_of(B) <= row[1])
        moves.begin(self.decider, self.third, first, last)
        time.sleep(1.5)  # these empty slots would move in a fraction of that
        self.assertNotIn(moves.listed(self.decider)[0]["state"], moves.ENDED)
        self.owner.call("CLIENT", "UNPAUSE")
        self.assertEqual(moves.ended(self.decider)["state"], "success")
        self.expect(committed=True)

    @slow
    def test_a_takeover_waits_for_it(self):
        self.begin()
        target = self.routed(1).servers[0]
        self.prepare(decides=True)
        until(lambda: counter(self.owner, "transactions_in_doubt") == 1, 10, "the owner asks")
        importer = Program("import", "--from", uri(self.third), "--to", uri(target))
        self.addCleanup(importer.kill)
        until(lambda: target.ask("GET", B) == b"1", 30, "the copy has the decider's write")
        takeover = Program("takeover", "--to", uri(target))
        self.addCleanup(takeover.kill)
        time.sleep(1.5)  # a takeover takes a fraction of that
        self.decider.call("CLIENT", "UNPAUSE")
        takeover.result()
        self.assertEqual(target.call("GET", A), b"1")

    def test_its_keys_do_not_leave(self):
        self.begin()
        self.prepare(decides=False)
        self.third.call("CLUSTER", "SETSLOT", slot_of(A), "IMPORTING", self.owner.node_id())
        self.assertRegex(str(self.owner.ask("CLUSTER", "SETSLOT", slot_of(A), "MIGRATING", self.third.node_id())), "in doubt")
        with self.owner.connect() as mover:
            mover.send(resp.encode("MIGRATE", "127.0.0.1", self.third.port, A, 0, 20000))
            self.assertFalse(mover.has_input(0.3))
            self.decider.call("CLIENT", "UNPAUSE")
            self.assertEqual(mover.read(), "NOKEY")

    def test_after_a_loss_a_cache_aborts(self):
        self.begin(acknowledge="primary")
        self.prepare(decides=False, lineage=7)
        self.decider.call("CLIENT", "UNPAUSE")
        self.expect(committed=False)

    def test_after_a_loss_an_administrator_decides(self):
        self.begin()
        self.prepare(decides=False, lineage=7)
        self.decider.call("CLIENT", "UNPAUSE")
        until(lambda: "has lost its data" in str(self.owner.ask("GET", A)), 10, "the owner has the answer")
        self.assertEqual(self.owner.call("CLUSTER", "TRANSACTIONS")[0][:4], [b"id", b"22", b"state", b"unknown"])
        self.assertRegex(str(self.owner.ask("CLUSTER", "TRANSACTIONS", "COMMIT", 23)), "No transaction with this ID")
        self.owner.call("CLUSTER", "TRANSACTIONS", "COMMIT", DECIDERS_LOCK)
        until(lambda: self.owner.ask("GET", A) == b"1", 10, "the write is committed")

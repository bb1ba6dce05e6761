"""A coordinator or an owner fails while a transaction over several primaries holds its locks."""

from integration.lib import moves, resp
from integration.lib.marks import slow
from integration.lib.members import wait_members
from integration.lib.router import RouterCase
from integration.lib.slots import slot_of
from integration.lib.spans import BESIDE_A, A, B, C, counter
from integration.lib.wait import until

# It writes, and goes on when the test lets it.
HALTING = ("redis.call('INCR', KEYS[1]); redis.call('OBJECT', 'ENCODING', KEYS[1]); "
           "while redis.call('PUBLISH', 'go', 1) == 0 do for i = 1, 1e4 do end end; return redis.call('INCR', KEYS[2])")


class Halted(RouterCase):
    def begin(self, **directives):
        self.nodes = self.routed(3, 1, io_threads=2, busy_reply_threshold=25000, **directives)
        if directives.get("acknowledge"):
            wait_members(self.nodes)
        self.first, self.second, self.third = self.nodes.servers[:3]
        self.coordinator = self.nodes.servers[5]
        self.client, self.other = self.raw(self.coordinator), self.raw(self.third)
        self.client.send(resp.encode("EVAL", HALTING, 2, A, B))
        until(lambda: "cmdstat_incr" in self.first.info("commandstats"), 10, "the first write has run")

    def go_on(self):
        for server in self.nodes.living():
            listener = server.connect()
            self.addCleanup(listener.close)
            listener.call("SUBSCRIBE", "go")

    def expect_waiting(self, client, *commands):
        client.send(b"".join(resp.encode(*command) for command in commands))
        self.assertFalse(client.has_input(0.15), commands)

    @slow
    def test_only_the_locked_slots_wait(self):
        self.begin()
        direct, backup = self.first.connect(), self.second.connect()
        self.addCleanup(direct.close)
        self.addCleanup(backup.close)
        self.expect_waiting(direct, ("GET", A))
        # Two connections in a row are at both workers of the node, so one of these shares its link with the next.
        waiting = [self.raw(self.third) for _ in range(2)]
        for number, client in enumerate(waiting):
            self.expect_waiting(client, *[("INCR", f"{{{A}}}{number}")] * 3)
        self.assertEqual(self.other.pipeline([("INCR", BESIDE_A), ("INCR", C)]), [1, 1])
        self.expect_waiting(backup, ("CLUSTER", "BACKUP", "HOLD", 1))
        moves.begin(self.first, self.third, slot_of(A), slot_of(A))
        self.assertFalse(direct.has_input(0.3))
        self.assertNotIn(moves.listed(self.first)[0]["state"], moves.ENDED)
        self.client.close()
        self.go_on()
        self.assertEqual([[client.read() for _ in range(3)] for client in waiting], [[1, 2, 3]] * 2)
        self.assertIn(b"keys:1", backup.read())
        self.assertEqual(moves.ended(self.first)["state"], "success")
        self.assertEqual(self.other.call("MGET", A, B), [b"1", b"1"], "it has ended without its client")

    def test_a_waiting_transaction_follows_keys_that_move_apart(self):
        self.begin(router_max_wait=8000)
        self.other.pipeline([("MULTI",), ("INCR", A), ("INCR", BESIDE_A)])
        self.expect_waiting(self.other, ("EXEC",))
        moves.begin(self.first, self.second, slot_of(BESIDE_A), slot_of(BESIDE_A))
        self.assertEqual(moves.ended(self.first)["state"], "success")
        self.go_on()
        self.assertEqual(self.other.read(), [2, 1])
        self.assertNotIn("errorstat_TRYAGAIN", self.first.info("errorstats"))

    @slow
    def test_it_begins_again_at_the_successors(self):
        self.begin(acknowledge="replica", router_max_wait=20000)
        for victim, key in ((self.first, A), (self.second, B)):
            victim.kill()
            self.nodes.wait_failover(slot_of(key), victim)
        self.go_on()
        self.assertEqual((self.client.read(), self.other.call("MGET", A, B)), (1, [b"1", b"1"]))

    @slow
    def test_a_frozen_coordinator_loses_its_locks_and_begins_again(self):
        self.begin(router_max_wait=20000)
        self.coordinator.freeze()
        self.assertEqual(self.other.call("MGET", A, B), [None, None])
        until(lambda: [counter(server, "locks_ended") for server in (self.first, self.second)] == [1, 1], 10, "both are counted")
        self.go_on()
        self.coordinator.thaw()
        self.assertEqual((self.client.read(), self.other.call("MGET", A, B)), (1, [b"1", b"1"]))

    @slow
    def test_a_restarted_coordinator_says_that_it_uses_no_lock(self):
        self.begin(cluster_node_timeout=60000)
        self.coordinator.kill()
        self.coordinator.restart()
        until(lambda: counter(self.second, "locks_ended") == 1, 10, "the lock ends")
        self.assertEqual(self.other.call("MGET", A, B), [None, None])

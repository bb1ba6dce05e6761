"""A node that stops takes no slots and no role, and a stalled replica counts as no copy."""

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.members import copies, wait_members
from integration.lib.router import RouterCase, key_in
from integration.lib.wait import hold, until

KEY = key_in(0, 5000)


class Stalled(RouterCase):
    @slow
    def test_a_replica_that_applies_nothing_leaves_the_roster_and_returns_without_a_full_sync(self):
        nodes = self.routed(1, 2, acknowledge="replica", cluster_node_timeout=1000, io_threads=2, busy_reply_threshold=100)
        wait_members(nodes)
        primary = nodes.owner_of(0)
        stalled, other = nodes.replicas_of(primary)
        script = self.enterContext(stalled.connect())
        script.call("READONLY")
        script.send(resp.encode("EVAL_RO", "while true do end", 1, KEY))
        until(lambda: any(str(stalled.ask("PING")).startswith("BUSY") for _ in range(4)), 10, "the script runs")
        self.assertEqual(primary.call("SET", KEY, 1), "OK")
        until(lambda: "ReplicaStalled: a script" in stalled.log(), 10, "the replica notices")
        until(lambda: copies(primary) == 2, 10, "it has left the roster")
        self.assertEqual(primary.call("SET", KEY, 2), "OK")

        stalled.call("SCRIPT", "KILL")
        wait_members(nodes)
        self.assertEqual(primary.info("stats")["sync_full"], "2")
        self.assertEqual((stalled.call("DBSIZE"), other.call("DBSIZE")), (1, 1))


class Stopping(RouterCase):
    def test_it_joins_no_cluster_and_takes_no_slots(self):
        nodes = self.routed(1, 1, shutdown_linger=30)
        primary = nodes.owner_of(0)
        replica, = nodes.replicas_of(primary)
        replica.call("CLUSTER", "RESET", "HARD")
        new_id = replica.call("CLUSTER", "MYID")
        self.enterContext(replica.connect()).send(resp.encode("SHUTDOWN"))
        until(lambda: "before stopping" in replica.log(), 10, "the node lingers")
        for command in (("MEET", "127.0.0.1", primary.port), ("ADDSLOTS", 1)):
            self.assertRegex(str(replica.ask("CLUSTER", *command)), "This node is stopping")
        primary.call("CLUSTER", "MEET", "127.0.0.1", replica.port)
        hold(lambda: new_id not in primary.call("CLUSTER", "NODES"), 0.5, "the handshake gets no answer")
        replica.call("SHUTDOWN", "ABORT")
        until(lambda: replica.ask("CLUSTER", "ADDSLOTS", 1) == "OK", 10, "the node takes slots again")

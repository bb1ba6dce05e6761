"""A replica that cannot apply a write knows that it differs; the replica of a replica learns of a new history."""

import re
import time

from integration.lib import handmade
from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.server import REDIS
from integration.lib.wait import hold, until

EMPTY = b"REDIS0009\xff" + bytes(8)
FULL_SYNC = b"+FULLRESYNC " + b"a" * 40 + b" 0\r\n$%d\r\n" % len(EMPTY) + EMPTY


class Divergence(Case):
    def replace(self, primary):
        """The test takes the primary's place."""
        node_id = primary.node_id()
        primary.kill()
        by_hand = handmade.Primary(primary.port, node_id)
        self.addCleanup(by_hand.close)
        return by_hand

    @slow
    def test_each_kind_of_failure_leads_to_a_full_sync_after_growing_pauses(self):
        primary, replica = self.cluster(1, 1).servers
        by_hand = self.replace(primary)
        link = by_hand.accept()
        for commands in ([("NEWCOMMAND", "k")], [("MULTI",), ("SET", "k", 1), ("NEWCOMMAND", "k"), ("EXEC",)],
                         [("SET", "k", 1, "NEWOPTION")], [("SET", "k")], [("SELECT", 1)]):
            begin = time.monotonic()
            link.feed(*commands)
            link = by_hand.accept(b"")
            self.assertEqual(link.asked, ("?", -1), commands)
            self.assertEqual(replica.info("guccho")["replica_diverged"], "1")
            self.assertRegex(replica.info("guccho")["replica_sync_error"], "(?i)^ReplicaDiverged: '(newcommand|set|select)'")
            link.send(FULL_SYNC)
            until(lambda: replica.info("guccho")["replica_diverged"] == "0", 10, "the full sync cures it")
        self.assertEqual(re.findall(r"next attempt in (\d+)", replica.log()), ["250", "500", "1000", "2000", "4000"])
        self.assertGreater(time.monotonic() - begin, 3.9)

    def test_full_syncs_that_fail_are_named_and_tried_after_growing_pauses(self):
        primary, replica = self.cluster(1, 1).servers
        by_hand = self.replace(primary)
        for _ in range(2):
            by_hand.accept(FULL_SYNC[:-5]).close()
        by_hand.accept(FULL_SYNC.replace(b"REDIS0009", b"VALKEY007"))
        until(lambda: "no RDB version VALKEY007" in replica.info("guccho")["replica_sync_error"], 10, "INFO says why")
        self.assertEqual(re.findall(r"next attempt in (\d+)", replica.log()), ["250", "500", "1000"])
        by_hand.accept(FULL_SYNC.replace(b"REDIS0009", b"VALKEY081"))
        until(lambda: replica.info("guccho")["replica_sync_failing"] == "0", 10, "a sync of a later version clears it")

    @slow
    def test_it_neither_acknowledges_nor_stands_for_election(self):
        cluster = self.cluster(3, 1, acknowledge="primary")
        primary, replica = cluster.servers[0], cluster.servers[3]
        replica.call("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        link = self.replace(primary).accept()
        before = link.offset
        link.feed(("SET", "b", 1, "NEWOPTION"))
        with self.assertRaises((EOFError, ConnectionError)):
            for _ in range(200):
                link.look()
        self.assertIn(link.acknowledged, (None, before))
        replica.call("CONFIG", "SET", "cluster-replica-no-failover", "no")
        until(lambda: "unable to failover: ReplicaDiverged" in replica.log(), 10, "it says why it does not stand")
        hold(lambda: replica.role() == "slave", 0.5, "it stays a replica")
        replica.call("CLUSTER", "FAILOVER", "FORCE")
        self.assertIs(cluster.wait_failover(0, primary), replica)

    @slow
    def test_copies_of_replicas_go_on_after_a_failover(self):
        _, *replicas = self.cluster(1, 2).servers
        copies = [self.server(REDIS, cluster=False, replicaof=f"127.0.0.1 {replica.port}") for replica in replicas]
        until(lambda: all(copy.info("replication")["master_link_status"] == "up" for copy in copies), 20, "they copy")
        replicas[0].call("CLUSTER", "FAILOVER")
        until(lambda: replicas[0].role() == "master", 20, "it took over")
        history = replicas[0].info("replication")["master_replid"]
        until(lambda: all(copy.info("replication")["master_replid"] == history for copy in copies), 20, "they know")
        self.assertEqual([replica.info("stats")["sync_full"] for replica in replicas], ["1", "1"])

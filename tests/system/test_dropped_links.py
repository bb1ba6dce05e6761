"""A firewall forgets open connections between two nodes, and drops their packets. New connections work."""

import re
import time

from integration.lib import resp
from integration.lib.goals import expect_in_time
from integration.lib.router import RouterCase, key_in
from integration.lib.wait import until
from system.isolation import isolate, run

KEY = key_in(0, 100)


class DroppedLinks(RouterCase):
    def setUp(self):
        super().setUp()
        isolate()
        servers = self.routed(3, 1, cluster_node_timeout=1000, io_threads=1).servers
        self.owner, self.replica, self.client = servers[0], servers[3], self.raw(servers[1], timeout=30)

    def drop_links(self, kind):
        for port in re.findall(rb" addr=[\d.]+:(\d+)(?!.*cmd=client)", self.owner.call("CLIENT", "LIST", "TYPE", kind)):
            for source, target in ((int(port), self.owner.port), (self.owner.port, int(port))):
                run("iptables", "-A", "INPUT", "-p", "tcp", "--sport", source, "--dport", target, "-j", "DROP")

    def test_a_forwarded_write_runs_once_on_a_new_link(self):
        self.assertEqual(self.client.call("INCR", KEY), 1)
        self.drop_links("normal")
        began = time.monotonic()
        self.assertEqual(self.client.call("INCR", KEY), 2)
        took = time.monotonic() - began
        self.assertGreater(took, 0.5, "no link was dropped")
        expect_in_time("a write on a dropped link", took, 3)

    def test_the_owner_ends_the_wait_of_a_dropped_link(self):
        self.client.send(resp.encode("BLPOP", KEY, 0))
        waiter = until(lambda: re.search(rb"id=\d+ (?=.*cmd=blpop)", self.owner.call("CLIENT", "LIST")), 10, "it waits")[0]
        self.drop_links("normal")
        until(lambda: waiter not in self.owner.call("CLIENT", "LIST"), 20, "the owner closes the link")

    def test_a_peer_that_reads_nothing_keeps_its_link(self):
        self.client.call("GET", KEY)
        self.owner.call("CLIENT", "PAUSE", 5000, "WRITE")
        self.assertEqual(set(self.client.pipeline([("SET", KEY, "x" * 100_000)] * 200)), {"OK"})
        self.assertFalse(any("loses its packets" in server.log() for server in self._started[0].servers))

    def test_a_replica_connects_again_and_counts_once(self):
        self.drop_links("replica")
        with self.owner.connect(timeout=30) as writer:
            self.assertEqual(writer.pipeline([("SET", KEY, 1), ("WAIT", 1, 15000)]), ["OK", 1])
        self.assertIn("its packets get no answer", self.replica.log())
        until(lambda: self.owner.info("replication")["connected_slaves"] == "1", 5, "the former link is gone")

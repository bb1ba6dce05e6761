"""The clock of one node is two minutes off. Keys live as long as their owner says."""

import glob
import time

from integration.lib import resp
from integration.lib.router import RouterCase, key_in, routed_cluster
from integration.lib.spans import counter
from integration.lib.wait import until

FIRST, SECOND, THIRD = key_in(0, 100), key_in(6000, 6100), key_in(12000, 12100)


class WrongClock(RouterCase):
    def cluster_with(self, seconds):
        """Three primaries, of which the last has the wrong clock."""
        cluster = routed_cluster(3, 0, io_threads=1)
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        wrong = cluster.servers[2]
        wrong.environment = {"LD_PRELOAD": glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0], "FAKETIME": f"{seconds:+d}",
                             "FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0"}
        cluster.start().form()
        self.assertAlmostEqual(int(wrong.call("TIME")[0]) - time.time(), seconds, delta=10)
        return cluster.servers

    def assert_lives_a_minute(self, owner, key):
        self.assertAlmostEqual(owner.call("TTL", key), 55, delta=6)

    def test_each_owner_judges_expiry_by_its_own_clock(self):
        for seconds in (120, -120):
            first, second, wrong = self.cluster_with(seconds)
            for coordinator in (wrong, first):
                with self.subTest(seconds=seconds, coordinator=coordinator):
                    client = self.raw(coordinator)
                    second.call("SET", SECOND, "holder", "EX", 60)
                    replies = client.pipeline([("MULTI",), ("SET", SECOND, "intruder", "NX"), ("SET", FIRST, 1, "EX", 60),
                                               ("SET", THIRD, 1, "EX", 60), ("EXEC",)])
                    self.assertEqual(replies[-1], [None, "OK", "OK"])
                    self.assert_lives_a_minute(first, FIRST)
                    self.assert_lives_a_minute(wrong, THIRD)
                    script = "return {redis.call('GET', KEYS[1]), redis.call('GET', KEYS[2])}"
                    self.assertEqual(client.call("EVAL", script, 2, SECOND, THIRD), [b"holder", b"1"])
                    self.assertEqual(client.call("RENAME", FIRST, THIRD), "OK")
                    self.assert_lives_a_minute(wrong, THIRD)
                    self.assertEqual(client.call("COPY", THIRD, FIRST), 1)
                    self.assert_lives_a_minute(first, FIRST)

    def test_transactions_that_conflict_end_well_with_either_clock(self):
        """A coordinator that meets a busy lock gives up the locks that it has, before it has chosen a time."""
        for seconds in (120, -120):
            with self.subTest(seconds=seconds):
                servers = self.cluster_with(seconds)
                clients = [self.raw(server) for server in servers]

                def has_conflicts(clients=clients, wrong=servers[2]):
                    for number, client in enumerate(clients):
                        client.send(resp.encode("MSET", FIRST, number, SECOND, number))
                    self.assertEqual([client.read() for client in clients], ["OK"] * 3)
                    return counter(wrong, "router_lock_conflicts") >= 20

                until(has_conflicts, 60, "the wrong node has met busy locks")
                self.assertEqual(len(set(clients[2].call("MGET", FIRST, SECOND))), 1)

    def test_a_move_to_a_node_with_another_time_is_refused(self):
        source, _, wrong = self.cluster_with(120)
        source.call("SET", FIRST, 1, "EX", 60)
        source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, 100, "NODE", wrong.node_id())
        until(lambda: "ClockSkew" in str(source.call("CLUSTER", "GETSLOTMIGRATIONS")), 10, "the move fails")
        self.assert_lives_a_minute(source, FIRST)

    def test_a_move_compares_clocks_without_the_right_to_time(self):
        source, _, wrong = self.cluster_with(120)
        source.call("SET", FIRST, 1, "EX", 60)
        wrong.call("ACL", "SETUSER", "default", "-time")
        source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, 100, "NODE", wrong.node_id())
        until(lambda: "ClockSkew" in str(source.call("CLUSTER", "GETSLOTMIGRATIONS")), 10, "the move fails")
        self.assert_lives_a_minute(source, FIRST)

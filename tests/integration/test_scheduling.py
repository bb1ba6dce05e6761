"""What a transaction over several primaries waits for, when others come at the same time."""

import time

from integration.lib import resp
from integration.lib.router import RouterCase, key_in
from integration.lib.spans import BESIDE_A, A, B, counter, transaction
from integration.lib.wait import until

BESIDE_B = key_in(10901, 10920, "beside")
ENDLESS = "redis.call('INCR', KEYS[1]) redis.call('INCR', KEYS[2]) while true do end"


class Scheduling(RouterCase):
    def begin(self, **directives):
        self.first, self.second, self.third = self.routed(3, 0, io_threads=1, router_max_wait=20000, cluster_node_timeout=20000,
                                                          busy_reply_threshold=100, **directives).servers
        self.client = self.raw(self.first)
        self.client.call("MSET", A, 0, B, 0)

    def send_in_one_turn(self, requests):
        clients = [self.raw(self.first) for _ in requests]
        for client in clients:
            client.call("PING")
        self.first.freeze()
        for client, request in zip(clients, requests, strict=True):
            client.send(resp.encode(*request))
        self.first.thaw()
        return clients

    def lock_by_script(self):
        self.raw(self.third).send(resp.encode("EVAL", ENDLESS, 2, A, B))
        until(self.is_locked, 10, "the script has its locks")

    def is_locked(self):
        with self.second.connect() as reader:
            reader.send(resp.encode("GET", B))
            return not reader.has_input(0.3)

    def kill_script(self):
        until(lambda: self.raw(self.third).ask("SCRIPT", "KILL") == "OK", 10, "the script is killed")

    def test_a_transaction_does_not_wait_for_the_slots_of_its_neighbour(self):
        self.begin()
        self.lock_by_script()
        needy, beside, behind = self.send_in_one_turn([
            ("MSET", A, 1, BESIDE_B, 1), ("MSET", BESIDE_A, 2, key_in(5500, 10900, "x"), 2), ("MSET", BESIDE_A, 3, BESIDE_B, 3)])
        self.assertEqual([beside.read(), behind.read()], ["OK", "OK"])
        self.assertFalse(needy.has_input(0))
        self.kill_script()
        self.assertEqual(needy.read(), "OK")

    def test_a_crowd_waits_at_its_coordinator_and_within_its_memory(self):
        self.begin(memory_limit="64mb")
        self.lock_by_script()
        waits = counter(self.first, "memory_waits")
        clients = self.send_in_one_turn([("MSET", A, n, B, n, f"own{n}", n) for n in range(900)])
        until(lambda: counter(self.first, "memory_waits") > waits, 10, "some requests wait for room")
        self.assertLess(int(self.second.info("clients")["connected_clients"]), 30)
        self.kill_script()
        self.assertEqual({client.read() for client in clients}, {"OK"})
        self.assertEqual(len(set(self.client.call("MGET", A, B))), 1)

    def test_a_blocked_client_is_served_before_the_next_transaction(self):
        self.begin()
        for queue, number in ((BESIDE_A, B), (BESIDE_B, A)):  # at the decider, and at the other owner
            waiter = self.raw(self.first)
            waiter.send(resp.encode("BLPOP", queue, 0))
            until(lambda: int(self.first.info("clients")["blocked_clients"]) == 1, 10, "the client is blocked")
            time.sleep(0.1)
            replies = self.client.pipeline([("MULTI",), ("RPUSH", queue, "job"), ("INCR", number), ("EXEC",),
                                            ("MULTI",), ("LPOP", queue), ("INCR", number), ("EXEC",)])
            self.assertEqual(replies[-1], [None, 2])
            self.assertEqual(waiter.read()[1], b"job")

    def test_an_owner_that_works_for_seconds_runs_the_commands_once(self):
        self.begin()
        for _ in range(80):
            self.second.call("RPUSH", BESIDE_B, *range(25_000))
        search = ("LPOS", BESIDE_B, 7, "COUNT", 0)
        began = time.monotonic()
        with self.second.connect() as direct:
            direct.pipeline([search] * 10)
        count = int(2.5 * 10 / (time.monotonic() - began)) + 1
        self.assertLess(count, 1000, "the commands fit into one step")
        self.assertEqual(transaction(self.client, *[search] * count, ("INCR", A))[count:], [1])
        self.assertEqual(self.second.info("commandstats")["cmdstat_lpos"].split(",")[0], f"calls={count + 10}")

"""The commands of a pipeline take effect in their order, and reads of several keys see one moment."""

import time

from integration.lib.resp import ReplyError, encode
from integration.lib.router import RouterCase
from integration.lib.spans import BESIDE_A, A, B, C, counter, step
from integration.lib.wait import hold, until

SLOW_WRITE = """local function now() local t = redis.call('TIME') return t[1] * 1000 + t[2] / 1000 end
local last = now() + 500
while now() < last do end
return redis.call('SET', KEYS[1], 'new')"""


class PipelineCase(RouterCase):
    def begin(self, replicas=0, **directives):
        self.nodes = self.routed(3, replicas, io_threads=2, cluster_node_timeout=20000, router_max_wait=20000, **directives)
        self.first, self.second, self.third = self.nodes.servers[:3]
        self.client = self.raw(self.third)
        self.client.call("MSET", A, "old", B, "old", C, "old")

    def send(self, *commands):
        self.client.send(b"".join(encode(*command) for command in commands))

    def read(self, count):
        return [self.client.read() for _ in range(count)]


class Writes(PipelineCase):
    def expect(self, overtakes, owner, later):
        """The first primary is paused, so the pipeline's first command stays under way."""
        with self.subTest(later=later):
            key = B if owner is self.second else C
            owner.call("DEL", key)
            self.first.call("CLIENT", "PAUSE", 20_000, "WRITE")
            self.send(("SET", A, "data"), later)
            try:
                if overtakes:
                    until(lambda: owner.call("EXISTS", key), 4, "the last command does not wait")
                else:
                    hold(lambda: not owner.call("EXISTS", key), 0.1, "the last command waits")
            finally:
                self.first.call("CLIENT", "UNPAUSE")
                replies = self.read(2)
            self.assertEqual(owner.call("EXISTS", key), 1, replies)

    def test_a_write_follows_an_earlier_one_at_another_node(self):
        self.begin()
        self.assertEqual(self.client.call("CONFIG", "GET", "pipeline-order"), [b"pipeline-order", b"strict"])
        script = "return redis.call('INCR', KEYS[1])"
        self.client.pipeline([("EVAL", script, 1, "counter")] * 101)  # it runs alone until it has shown its keys
        for owner, key in ((self.second, B), (self.third, C)):
            for later in (("SET", key, "flag"), ("SADD", key, "job"), ("MSET", key, 1), ("EVAL", script, 1, key)):
                self.expect(False, owner, later)
        for order, overtakes in (("wakeups", False), ("slot", True)):
            self.client.call("CONFIG", "SET", "pipeline-order", order)
            self.expect(overtakes, self.third, ("SET", C, "flag"))

    def test_an_owner_that_refuses_a_command_refuses_the_later_ones(self):
        self.begin()
        coordinator = self.second.node_id()
        self.second.freeze()  # the owner keeps the lock while its coordinator is silent
        self.addCleanup(self.second.thaw)
        step(self.first, coordinator, "TRYLOCK", 1, 0, ("EXISTS", A))
        self.send(("SET", A, "data"), ("SET", BESIDE_A, "flag"), ("GET", BESIDE_A))
        hold(lambda: not self.first.call("EXISTS", BESIDE_A), 0.2, "the flag waits")
        step(self.first, coordinator, "UNLOCK", 1, 0, ("EXISTS", A))
        self.assertEqual(self.read(3), ["OK", "OK", b"flag"])

    def test_each_command_of_one_owner_has_its_own_result(self):
        self.begin()
        replies = self.client.pipeline([("INCR", BESIDE_A), ("GET", BESIDE_A), ("INCR", A), ("GET", BESIDE_A)] * 50)
        self.assertEqual(replies[0::4], list(range(1, 51)))
        self.assertEqual(replies[1::4], [b"%d" % n for n in range(1, 51)])
        self.assertEqual(replies[3::4], replies[1::4])
        self.assertEqual(set(replies[2::4]), {ReplyError("ERR value is not an integer or out of range")})

    def test_a_write_waits_until_an_earlier_one_of_this_node_is_safe(self):
        self.begin(replicas=1, acknowledge="replica")
        replica = self.nodes.replicas_of(self.third)[0]
        for number, later in enumerate((("SET", B, "flag0"), ("MSET", A, "flag1", B, "flag1"))):
            replica.freeze()
            self.send(("SET", C, "data"), later)
            try:
                hold(lambda: self.second.call("GET", B) != b"flag%d" % number, 0.1, "the later write waits for the replica")
            finally:
                replica.thaw()
            self.assertEqual(self.read(2), ["OK", "OK"])

    def test_many_changes_of_the_owner_share_one_commit(self):
        self.begin()
        self.client.call("DEL", A, B)
        before = counter(self.third, "router_spans")
        replies = self.client.pipeline([("INCR", A), ("INCR", B), ("INCR", C), ("GET", A)] * 8)
        self.assertEqual(counter(self.third, "router_spans") - before, 32)
        error = ReplyError("ERR value is not an integer or out of range")
        self.assertEqual(replies, [reply for n in range(1, 9) for reply in (n, n, error, b"%d" % n)])

    def test_a_blocked_client_is_served_before_the_next_command(self):
        self.begin()
        self.client.call("DEL", A, B)
        worker = self.first.connect()
        self.addCleanup(worker.close)
        worker.send(encode("BLPOP", A, 0))
        until(lambda: self.first.info("clients")["blocked_clients"] == "1", 10, "the worker is blocked")
        self.assertEqual(self.client.pipeline([("HSET", B, "job", 1), ("RPUSH", A, "job"), ("HLEN", B), ("LPOP", A)] * 3),
                         [1, 1, 1, None] + [0, 1, 1, b"job"] * 2)
        self.assertEqual(worker.read(), [A.encode(), b"job"])


class Reads(PipelineCase):
    def while_second_is_busy(self, commands, change):
        """The first primary answers at once. The second one answers after `change`, and after its own write to B."""
        self.second.call("SET", B, "old")
        with self.second.connect() as writer:
            writer.send(encode("EVAL", SLOW_WRITE, 1, B))
            time.sleep(0.05)
            self.send(*commands)
            time.sleep(0.05)
            change()
            self.assertEqual(writer.read(), "OK")
        return self.read(len(commands))

    def test_reads_behind_a_young_write_are_repeated(self):
        self.begin()

        def change():
            self.first.call("SET", A, "new")
            self.third.call("SET", C, "new")
        self.assertIn(self.while_second_is_busy([("GET", B), ("GET", A), ("GET", C)], change),
                      ([b"new"] * 3, [b"old"] * 3))  # on a slow machine the reads can precede the script

    def test_reads_of_unchanged_keys_go_out_together_and_run_once(self):
        self.begin()
        time.sleep(0.3)

        def ran_together():
            before = counter(self.third, "router_repeated_reads"), int(self.first.info("stats")["keyspace_hits"])
            self.second.freeze()
            try:
                self.send(("GET", B), ("GET", A), ("GET", C))
                until(lambda: int(self.first.info("stats")["keyspace_hits"]) > before[1], 10, "the later read has run")
            finally:
                self.second.thaw()
            self.assertEqual(self.read(3), [b"old"] * 3)
            return counter(self.third, "router_repeated_reads") == before[0]
        until(ran_together, 10, "no read is repeated")

    def test_a_read_of_several_keys_sees_one_moment(self):
        self.begin()
        self.assertIn(self.while_second_is_busy([("MGET", A, B)], lambda: self.first.call("SET", A, "new")),
                      ([[b"new"] * 2], [[b"old"] * 2]))

    def test_a_deletion_of_absent_keys_needs_no_commit(self):
        self.begin()
        absent = ("DEL", f"{{{A}}}absent", f"{{{B}}}absent")
        time.sleep(0.3)

        def commits_of(*commands):
            before = counter(self.third, "router_spans")
            return self.client.pipeline(commands), counter(self.third, "router_spans") - before
        until(lambda: commits_of(absent) == ([0], 0), 10, "the router expects absent keys")
        until(lambda: commits_of(absent, absent) == ([0, 0], 0), 10, "also in a pipeline")
        self.assertEqual(self.first.info("stats")["keyspace_misses"], "0")
        self.assertEqual(self.client.pipeline([absent, ("DEL", A, absent[2]), ("UNLINK", A, B)]), [0, 1, 1])
        self.assertEqual(self.client.call("DEL", A, B, C), 1)

    def test_a_blocked_pop_takes_from_the_first_list_that_has_an_element(self):
        self.begin()
        self.client.call("DEL", A, B)
        for order in ((A, B), (B, A)):
            self.send(("BLPOP", *order, 0))
            until(lambda: self.third.info("clients")["blocked_clients"] == "1", 10, "it waits")
            time.sleep(0.05)  # for the peeks
            self.third.freeze()
            for key in order:
                self.nodes.servers[key == B].call("RPUSH", key, "job")
            self.third.thaw()
            self.assertEqual(self.client.read(), [order[0].encode(), b"job"])
            self.assertEqual(self.client.call("BLPOP", *order, 0), [order[1].encode(), b"job"])

"""Programs for one server get its results from three primaries. test_concurrent.py checks the isolation with random commands."""

import time

from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.router import RouterCase
from integration.lib.slots import slot_of
from integration.lib.spans import BESIDE_A, A, B, C, counter, transaction
from integration.lib.wait import until

# OBJECT needs a round trip, which shows the test that the script has come so far.
LIST_AND_WAIT = """local listed = redis.call('KEYS', '*') redis.call('SET', KEYS[1], 'tentative')
redis.call('OBJECT', 'REFCOUNT', KEYS[1]) while true do end"""


class ThreePrimaries(RouterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.routed(3, 0, io_threads=2, router_max_wait=20000)
        self.first, self.second, self.third = self.nodes.servers
        self.client, self.other = self.raw(self.first, timeout=120), self.raw(self.third)


class WholeCommands(ThreePrimaries):
    def test_a_refused_command_has_written_nothing(self):
        self.client.call("MSET", A, 1, B, 1)
        self.second.call("CONFIG", "SET", "min-replicas-to-write", 1)
        for command in (("MSET", A, 2, B, 2), ("DEL", A, B), ("UNLINK", A, B)):
            self.assertRegex(str(self.client.ask(*command)), "^NOREPLICAS")
        self.assertRegex(str(transaction(self.client, ("FLUSHDB",))), "NOREPLICAS")
        self.assertEqual(self.client.call("MGET", A, B), [b"1", b"1"])
        self.client.call("CONFIG", "SET", "router-atomic-commands", "no")
        self.assertRegex(str(self.client.ask("MSET", A, 2, B, 2)), "done for 1 of 2 keys")

    def test_a_full_node_can_be_drained(self):
        self.client.pipeline([("MSET", A, 1, C, 1), ("RPUSH", B, 1, 2)])
        self.client.call("CONFIG", "SET", "maxmemory", 1)
        self.assertRegex(str(transaction(self.client, ("SET", A, 2))), "^EXECABORT")
        self.assertEqual([transaction(self.client, command) for command in (("GET", A), ("LPOP", B), ("DEL", A))],
                         [[b"1"], [b"1"], [1]])
        self.assertEqual(self.client.call("DEL", A, B, C, C), 2)

    @slow
    def test_a_deletion_needs_no_room_for_the_old_values(self):
        """Every fourth key stays, so the deletion frees no page for its journal."""
        keys = [f"{{{B}}}{number}" for number in range(40000)]
        self.client.pipeline([("SET", key, "x" * 2000) for key in (A, *keys)])
        self.second.call("CONFIG", "SET", "memory-limit", "128mb")
        del keys[::4]
        self.assertRegex(str(transaction(self.client, ("DEL", A, *keys))), "OOM")
        self.assertEqual(self.client.call("DEL", A, C, *keys, A), 30001)
        self.assertEqual(self.client.call("DBSIZE"), 10000)

    def test_a_read_takes_no_locks_long_after_a_commit(self):
        self.client.call("MSET", A, 1, B, 2)
        time.sleep(1)
        spans = counter(self.first, "router_spans")
        self.assertEqual(self.client.pipeline([("MGET", A, B, C), ("EXISTS", A, B, C)]), [[b"1", b"2", None], 2])
        self.assertEqual(counter(self.first, "router_spans"), spans)

    def test_a_slot_that_moves_key_by_key_still_serves(self):
        self.third.call("CLUSTER", "SETSLOT", slot_of(A), "IMPORTING", self.first.node_id())
        self.first.call("CLUSTER", "SETSLOT", slot_of(A), "MIGRATING", self.third.node_id())
        self.assertEqual(self.other.pipeline([("MSET", A, 1, BESIDE_A, 2, B, 3), ("MGET", A, BESIDE_A, B), ("DEL", A, B)]),
                         ["OK", [b"1", b"2", b"3"], 2])

    def test_a_blocked_reader_gets_both_streams_of_a_transaction(self):
        self.client.pipeline([("XGROUP", "CREATE", key, "group", "$", "MKSTREAM") for key in (B, C)])
        self.client.send(encode("XREADGROUP", "GROUP", "group", "me", "BLOCK", 0, "STREAMS", B, C, ">", ">"))
        until(lambda: self.first.info("clients")["blocked_clients"] == "1", 10, "the reader waits")
        transaction(self.other, *(("XADD", key, "*", "n", 1) for key in (B, C)))
        self.assertEqual([name.decode() for name, _ in self.client.read()], [B, C])


class AllKeys(ThreePrimaries):
    @slow
    def test_a_script_that_lists_keys_holds_writers_for_as_long_as_it_runs(self):
        self.client.call("MSET", A, 1, B, 1, C, 1)
        self.client.call("CONFIG", "SET", "busy-reply-threshold", 10)
        self.client.send(encode("EVAL", LIST_AND_WAIT, 1, C))
        until(lambda: "cmdstat_object|refcount" in self.third.info("commandstats"), 10, "the script has its locks")
        self.assertEqual(self.other.call("MGET", A, B), [b"1", b"1"])
        self.third.call("CONFIG", "SET", "router-max-wait", 1000)
        waiting = [self.raw(self.third) for _ in range(3)]
        for client, command in zip(waiting, (("INCR", B), ("GET", C), ("MSET", A, 2, f"{{{B}}}", 2)), strict=True):
            client.send(encode(*command))
        time.sleep(1.5)
        self.assertEqual([client.has_input(0) for client in waiting], [False] * 3)
        self.other.call("SCRIPT", "KILL")
        self.assertEqual([client.read() for client in waiting], [2, b"1", "OK"])

    def test_a_deletion_of_listed_keys_needs_no_step_for_each(self):
        self.client.pipeline([("SET", f"cache:{number}", 1) for number in range(3000)])
        purge = ("local n = 0 for _, key in ipairs(redis.call('KEYS', 'cache:*')) do n = n + redis.call('DEL', key) end "
                 "return {n, redis.call('DEL', 'cache:1'), redis.call('DBSIZE')}")
        self.assertEqual(self.client.call("EVAL", purge, 0), [3000, 0, 0])
        self.assertRegex(self.second.info("commandstats")["cmdstat_exec"], r"^calls=\d\d?,")

    def test_a_flush_is_a_part_of_its_transaction(self):
        for database in (1, 0):
            self.client.pipeline([("SELECT", database), *(("SET", number, 1) for number in range(2500))])
        self.assertEqual(transaction(self.client, ("SET", A, 1), ("FLUSHDB",), ("SET", C, 1), ("KEYS", "*")),
                         ["OK", "OK", "OK", [C.encode()]])
        self.assertEqual(self.other.pipeline([("SELECT", 1), ("DBSIZE",)]), ["OK", 2500])
        self.assertIsNone(self.client.call("EVAL", "redis.call('FLUSHALL', 'ASYNC') return redis.call('GET', KEYS[1])", 1, C))
        self.assertEqual(self.other.call("DBSIZE"), 0)


class Details(ThreePrimaries):
    def test_events_name_the_clients_command(self):
        self.client.call("SADD", A, 1)
        self.client.call("CONFIG", "SET", "notify-keyspace-events", "EA")
        self.other.call("PSUBSCRIBE", "__keyevent@0__:*")
        for command, events in ((("RENAME", A, B), ["rename_from", "rename_to"]), (("COPY", B, C), ["copy_to"]),
                                (("SINTERSTORE", A, B, C), ["sinterstore"]), (("SORT", B, "STORE", A), ["sortstore"]),
                                (("EVAL", "redis.call('FLUSHDB') redis.call('SET', KEYS[1], 1)", 1, A), ["set"])):
            self.client.call(*command)
            self.assertEqual(sorted(self.other.read()[2].decode().partition(":")[2] for _ in events), events)

    def test_scripts_see_one_server(self):
        draws = self.client.pipeline([("EVAL", "return math.random(2000000000)", 1, number) for number in range(100)])
        self.assertGreater(len(set(draws)), 98)
        for keys in ((), (B,), (A, B)):
            self.assertEqual(self.client.call("EVAL", "#!lua flags=no-cluster\nreturn 1", len(keys), *keys), 1)
        self.assertEqual(self.client.call("CONFIG", "GET", "cluster-enabled"), [b"cluster-enabled", b"no"])


class Functions(RouterCase):
    def test_a_load_waits_for_the_replicas(self):
        first, _, replica, _ = self.routed(2, 1, cluster_node_timeout=15000, router_max_wait=20000).servers
        client = self.raw(first)
        replica.freeze()
        client.send(encode("FUNCTION", "LOAD", "#!lua name=app\nredis.register_function('one', function() return 1 end)"))
        has_answered = client.has_input(0.3)
        replica.thaw()
        self.assertEqual((has_answered, client.read()), (False, b"app"))
        self.assertEqual(self.raw(replica).call("FCALL", "one", 2, A, C), 1)

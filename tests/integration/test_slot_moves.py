"""Moves of whole slots: big and busy values, the copies at the target, and the commands that users give."""

import itertools
import random
import threading
import time

from integration.lib import admin, moves
from integration.lib.data import Writer
from integration.lib.marks import slow
from integration.lib.resp import Connection, ReplyError
from integration.lib.router import RouterCase
from integration.lib.server import GUCCHO, kill_at_once
from integration.lib.slots import names_in, slot_of
from integration.lib.wait import hold, until

STARTS_FIRST = True
TAG = "{b}"
SLOT = slot_of(TAG)  # of the first of two primaries, as the next one
OTHER = "{f}"
SLOTS = (0, 4000)
FAR = 4_000_000_000_000
ELEMENTS = 3000  # a value with more than 1,024 travels in parts


class MoveCase(RouterCase):
    def setUp(self):
        super().setUp()
        if GUCCHO.name != "guccho":
            self.skipTest("the tests of Valkey's moves are in compat/valkey")

    def pair(self, replicas=1, **directives):
        """No node is replaced while a busy machine lets it wait."""
        self.nodes = self.routed(2, replicas, **{"cluster_node_timeout": 15000, **directives})
        self.source, self.target = self.nodes.servers[:2]
        self.nodes.wait_replicated()

    def fill(self, count, size=10):
        names = names_in(*SLOTS, count)
        with self.source.connect() as connection:
            self.assertEqual({"OK"}, set(connection.pipeline([("SET", name, name.ljust(size)) for name in names])))
        return names

    def keys_at(self, server):
        return sum(int(fields.split(",")[0].removeprefix("keys=")) for fields in server.info("keyspace").values())

    def expect_keys(self, at_source, at_target):
        """At the primaries and at their replicas."""
        for number, server in enumerate(self.nodes.servers):
            wanted = at_target if number % 2 else at_source
            until(lambda server=server, wanted=wanted: self.keys_at(server) == wanted, 30, f"{server} has {wanted} keys")


class Beside:
    """Calls each function again and again, each on a thread, and raises the first exception at the end."""

    def __init__(self, *works):
        self._stop, self._broken, self.rounds = threading.Event(), [], [0] * len(works)
        self._threads = [threading.Thread(target=self._run, args=each) for each in enumerate(works)]

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        self.go_on()
        return self

    def __exit__(self, *_):
        self._stop.set()
        for thread in self._threads:
            thread.join()
        if self._broken:
            raise self._broken[0]

    def go_on(self):
        before = list(self.rounds)
        until(lambda: self._broken or all(now > then + 1 for now, then in zip(self.rounds, before, strict=True)),
              60, "all get on")

    def _run(self, number, work):
        try:
            while not self._stop.is_set():
                work()
                self.rounds[number] += 1
        except Exception as problem:
            self._broken.append(problem)


def big_values():
    numbers = range(ELEMENTS)
    yield "HSET", TAG + "hash", *itertools.chain.from_iterable((f"f{n}", n) for n in numbers)
    yield "HPEXPIREAT", TAG + "hash", FAR, "FIELDS", 2, "f1", "f2999"
    yield "SADD", TAG + "set", *(f"m{n}" for n in numbers)
    yield "ZADD", TAG + "zset", "-inf", "least", *itertools.chain.from_iterable((n / 7, f"m{n}") for n in numbers)
    yield "RPUSH", TAG + "list", *numbers, "x" * 20_000
    yield "SET", TAG + "string", bytes(range(256)) * 8192, "PXAT", FAR
    yield from (("XADD", TAG + "stream", f"1-{n + 1}", "n", n) for n in numbers)
    yield "XGROUP", "CREATE", TAG + "stream", "group", 0
    yield "XREADGROUP", "GROUP", "group", "reader", "COUNT", 5, "STREAMS", TAG + "stream", ">"
    yield "XDEL", TAG + "stream", "1-2"  # it stays pending
    yield "PEXPIREAT", TAG + "list", FAR
    yield "HSET", TAG + "small", "a", 1, "b", 2
    yield "HPEXPIREAT", TAG + "small", FAR, "FIELDS", 1, "a"


def any_write(chance, turn):
    n, side = chance.randrange(2 * ELEMENTS), chance.choice(("LEFT", "RIGHT"))
    rare = [("RENAME", TAG + "set", TAG + "set2"), ("SUNIONSTORE", TAG + "set", TAG + "set", TAG + "set2"),
            ("COPY", TAG + "zset", OTHER + "zset", "REPLACE"), ("DEL", OTHER + "zset"),
            ("COPY", TAG + "hash", TAG + "hash", "DB", 5, "REPLACE"), ("SORT", TAG + "list", "ALPHA", "STORE", TAG + "sorted")]
    usual = [("HINCRBY", TAG + "hash", f"f{n}", 3), ("HDEL", TAG + "hash", f"f{n}"), ("HSETNX", TAG + "hash", f"f{n}", 1),
             ("SADD", TAG + "set", f"m{n}"), ("SMOVE", TAG + "set", OTHER + "set", f"m{n}"),
             ("SMOVE", OTHER + "set", TAG + "set", f"m{n}"), ("ZINCRBY", TAG + "zset", 0.1, f"m{n}"),
             ("ZREMRANGEBYRANK", TAG + "zset", n, n), ("LPUSH", TAG + "list", turn), ("LSET", TAG + "list", n % 1000, turn),
             ("LMOVE", TAG + "list", OTHER + "list", side, "LEFT"), ("LMOVE", OTHER + "list", TAG + "list", "RIGHT", side),
             ("RPOPLPUSH", TAG + "list", TAG + "list"), ("SETRANGE", TAG + "string", n * 300, turn),
             ("XADD", TAG + "stream", "MAXLEN", ELEMENTS, f"2-{turn}", "n", n),
             ("XREADGROUP", "GROUP", "group", f"reader{n % 3}", "COUNT", 1, "STREAMS", TAG + "stream", ">"),
             ("SET", f"{OTHER}{n % 50}", turn), ("DEL", f"{OTHER}{n % 50}"), ("PEXPIREAT", f"{OTHER}{n % 50}", FAR + n)]
    return chance.choice(rare if chance.random() < 0.01 else usual)


def contents(server):
    """All keys with their values and expiries, by database."""
    held = {(0, key): value for key, value in Writer.held_by(server, read_counts=False).items()}
    with server.connect() as connection:
        connection.ask("READONLY")
        for _, key in list(held):
            held[0, key] = held[0, key], connection.call("PEXPIRETIME", key)
        for key in ("hash", "small"):
            held["fields", key] = connection.call("HPEXPIRETIME", TAG + key, "FIELDS", 4, "a", "b", "f1", "f2999")
        connection.call("SELECT", 5)
        for key in connection.call("KEYS", "*"):
            pairs = connection.call("HGETALL", key)
            held[5, key] = dict(zip(pairs[::2], pairs[1::2], strict=True))
    return held


@slow
class Values(MoveCase):
    def test_big_values_of_each_type_move_while_they_are_written(self):
        self.pair(io_threads=2)
        model = self.server(cluster=False)
        turns, chance = itertools.count(1), random.Random(26)
        with self.raw(self.source) as client, model.connect() as expected:
            def write_both(commands):
                self.assertEqual(expected.pipeline(commands), client.pipeline(commands), commands[:20])

            write_both(list(big_values()))
            with Beside(lambda: write_both([any_write(chance, next(turns)) for _ in range(20)])) as writer:
                for name, (source, target) in enumerate([(self.source, self.target), (self.target, self.source)] * 2):
                    admin.migrate(source, target.node_id(), [SLOTS], str(name), 8_000_000)
                    end = admin.finished(source, str(name))
                    self.assertEqual("STATE_DONE", end["state"], end)
                    writer.go_on()
                moves.move(self.source, self.target, *SLOTS)
        self.nodes.wait_replicated()
        wanted = contents(model)
        for server in self.nodes.servers[1::2]:
            held = contents(server)
            self.assertEqual([], [key for key in wanted.keys() | held.keys() if held.get(key) != wanted.get(key)])
        self.expect_keys(0, self.keys_at(model))

    def test_values_above_the_bulk_limit_move(self):
        self.pair()
        self.source.call("RPUSH", TAG + "list", *["x" * 1000] * 3000, "y" * 3_000_000)
        self.source.call("SET", TAG + "string", "z" * 3_000_000)
        for server in self.nodes.servers:
            server.call("CONFIG", "SET", "proto-max-bulk-len", "1mb", "client-query-buffer-limit", "1mb")
        moves.move(self.source, self.target, SLOT, SLOT)
        self.assertEqual(3001, self.target.call("LLEN", TAG + "list"))
        self.assertEqual(b"y" * 3_000_000, self.target.call("LINDEX", TAG + "list", -1))
        self.assertEqual(b"z" * 3_000_000, self.target.call("GET", TAG + "string"))
        self.expect_keys(0, 2)

    def test_a_move_ends_although_a_big_value_is_replaced_all_the_time(self):
        self.pair(replicas=0)
        self.source.call("SADD", TAG + "model", *(f"m{n}" for n in range(300_000)))  # no copy fits between two swaps
        with self.raw(self.source) as client:
            swap = [("RENAME", TAG + "model", TAG + "busy"), ("RENAME", TAG + "busy", TAG + "model")] * 10
            with Beside(lambda: self.assertEqual({"OK"}, set(client.pipeline(swap)))):
                moves.move(self.source, self.target, SLOT, SLOT)
        self.assertEqual(300_000, self.target.call("SCARD", TAG + "model"))
        self.expect_keys(0, 1)

    def test_a_key_whose_expiry_is_put_off_does_not_expire_at_the_target(self):
        self.pair()
        self.source.call("HSET", TAG + "hash", *itertools.chain.from_iterable((n, n) for n in range(ELEMENTS)))
        self.source.call("PEXPIRE", TAG + "hash", 2000)
        stalled = self.nodes.servers[3]
        stalled.freeze()
        moves.begin(self.source, self.target, SLOT, SLOT)
        until(lambda: moves.listed(self.source)[0]["state"] == "catching-up", 30, "the hash is copied")
        self.target.freeze()
        kept = self.source.call("PERSIST", TAG + "hash")
        time.sleep(2.2)
        self.target.thaw()
        stalled.thaw()
        self.assertEqual("success", moves.ended(self.source)["state"])
        self.assertEqual(ELEMENTS * kept, self.target.call("HLEN", TAG + "hash"))


class Switch(MoveCase):
    def test_clients_of_both_ports_get_no_error(self):
        self.pair(io_threads=2)
        counted = dict.fromkeys(("plain", "exec", "script", "cluster"), 0)
        routers = [self.raw(server) for server in self.nodes.servers[:3]]
        direct = {server.port: self.enterContext(server.connect()) for server in (self.source, self.target)}

        def count(name, reply):
            counted[name] += 1
            self.assertEqual(counted[name], reply, name)

        def follow():
            reply, hops = direct[self.source.port].ask("INCR", TAG + "cluster"), 0
            while isinstance(reply, ReplyError) and str(reply).startswith("MOVED") and (hops := hops + 1) < 5:
                reply = direct[int(str(reply).rsplit(":", 1)[1])].ask("INCR", TAG + "cluster")
            count("cluster", reply)

        with Beside(lambda: count("plain", routers[0].ask("INCR", TAG + "plain")),
                    lambda: count("exec", routers[1].pipeline([("MULTI",), ("INCR", TAG), ("INCR", OTHER), ("EXEC",)])[3][1]),
                    lambda: count("script", routers[2].ask("EVAL", "return redis.call('INCR', KEYS[1])", 1, TAG + "script")),
                    follow) as clients:
            for _ in range(8):
                for source, target in ((self.source, self.target), (self.target, self.source)):
                    moves.move(source, target, *SLOTS)
                    clients.go_on()
        for server in (self.source, self.target):
            self.assertNotIn("errorstat_TRYAGAIN", server.info("errorstats"))

    @slow
    def test_a_stalled_replica_of_the_target_is_waited_for_and_named(self):
        self.pair(cluster_node_timeout=1000)
        names = self.fill(1000)
        stalled = self.nodes.servers[3]
        name = stalled.node_id()
        stalled.freeze()
        moves.begin(self.source, self.target, *SLOTS)
        until(lambda: f"replica {name} of the target" in moves.listed(self.source)[0]["message"], 30, "the move says so")
        until(lambda: any(node.failed for node in self.target.cluster_nodes()), 30, "the replica counts as failed")
        hold(lambda: self.source.call("SET", names[0], "new") == "OK", 0.5, "the source serves")
        stalled.thaw()
        self.assertEqual("success", moves.ended(self.source)["state"])
        self.assertNotIn("errorstat_TRYAGAIN", self.target.info("errorstats"), "the source's asking again is no error")
        self.assertEqual(1000, self.keys_at(stalled))
        self.expect_keys(0, 1000)

    @slow
    def test_the_keys_are_in_the_files_of_the_target_and_its_replica(self):
        for directives in ({"save": "3600 1000000"}, {"appendonly": "yes", "appendfsync": "no"}):
            with self.subTest(**directives):
                self.pair(**directives)
                self.fill(1000)
                moves.move(self.source, self.target, *SLOTS)
                kill_at_once(self.nodes.servers)
                for server in self.nodes.servers[1::2]:
                    server.restart()
                    until(lambda server=server: self.keys_at(server) == 1000, 30, f"{server} loads the keys")
                    server.kill()

    def test_the_user_of_the_moves_needs_no_right_to_write(self):
        self.pair(replicas=0)
        self.fill(10)
        self.target.call("ACL", "SETUSER", "mover", "on", ">secret", "+cluster", "+select")
        self.source.call("CONFIG", "SET", "masteruser", "mover", "masterauth", "secret")
        moves.move(self.source, self.target, *SLOTS)
        self.expect_keys(0, 10)
        with Connection(self.target.port) as mover:
            mover.call("AUTH", "mover", "secret")
            mover.ask("CLUSTER", "IMPORTSLOTS", "OPEN", self.source.node_id(), "token", SLOT, SLOT, 0)
            self.assertIn("not arriving", str(mover.ask("SET", TAG, "x")))
            self.assertIn("NOPERM", str(mover.ask("GET", TAG)))


class Commands(MoveCase):
    def test_wrong_orders_move_nothing(self):
        self.pair()
        me, other, replica = (server.node_id() for server in (self.source, self.target, self.nodes.servers[3]))
        for words, error in [(f"SLOTSRANGE 5 2 NODE {other}", "Start slot number 5 is greater than end slot number 2."),
                             (f"SLOTSRANGE 1 20000 NODE {other}", "Invalid or out of range slot"),
                             (f"SLOTSRANGE a 2 NODE {other}", "No slot ranges specified"),
                             (f"SLOTSRANGE 1 2 2 3 NODE {other}", "Slot range 2-3 overlaps with previous range 1-2."),
                             (f"SLOTSRANGE 1 2 NODE {other} SLOTSRANGE 2 3 NODE {other}", "Slot ranges in migrations overlap"),
                             (f"SLOTSRANGE 9000 9001 NODE {other}", "Slots are not served by this node."),
                             (f"SLOTSRANGE 8000 9001 NODE {other}", "Requested slots span multiple shards"),
                             (f"SLOTSRANGE 1 2 NODE {me}", "Target node can not be this node."),
                             (f"SLOTSRANGE 1 2 NODE {replica}", "Target node is a replica."),
                             ("SLOTSRANGE 1 2 NODE abc", "Invalid node name: abc"),
                             (f"SLOTSRANGE 1 2 NODE {'0' * 40}", f"Unknown node name: {'0' * 40}"),
                             (f"SLOTSRANGE 1 2 NODE {other} more", "syntax error"), ("SLOTSRANGE 1 2", "syntax error")]:
            self.assertEqual("ERR " + error, str(self.source.ask("CLUSTER", "MIGRATESLOTS", *words.split())))
        self.assertIn("only be used on primary", str(self.nodes.servers[2].ask("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 1, 2)))
        self.assertEqual("ERR No migrations ongoing", str(self.source.ask("CLUSTER", "CANCELSLOTMIGRATIONS")))
        self.assertEqual([], moves.listed(self.source))

    def test_one_order_may_name_several_targets(self):
        source, *targets = self.routed(3).servers
        source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 1, 2, 9, 9, "NODE", targets[0].node_id(),
                    "SLOTSRANGE", 20, 30, "NODE", targets[1].node_id())
        moves.ended(source)
        shown = ("operation", "slot_ranges", "source_node", "target_node", "state")
        self.assertEqual([["EXPORT", "20-30", source.node_id(), targets[1].node_id(), "success"],
                          ["EXPORT", "1-2 9-9", source.node_id(), targets[0].node_id(), "success"]],
                         [[entry[field] for field in shown] for entry in moves.listed(source)])
        self.assertEqual(["IMPORT", "1-2 9-9", source.node_id(), targets[0].node_id(), "success"],
                         [moves.ended(targets[0])[field] for field in shown])

    @slow
    def test_a_cancel_at_any_moment_leaves_one_owner_with_all_keys(self):
        self.pair()
        self.fill(3000)
        ends = [self.source, self.target]
        for moment in range(16):
            moves.begin(*ends, *SLOTS)
            time.sleep(moment * 0.002)
            ends[0].ask("CLUSTER", "CANCELSLOTMIGRATIONS")
            state = moves.ended(ends[0])["state"]
            self.assertIn(state, ("success", "cancelled"))
            if state == "success":
                ends.reverse()
            self.expect_keys(*((3000, 0) if ends[0] is self.source else (0, 3000)))
            until(lambda: all(entry["state"] in moves.ENDED for end in ends for entry in moves.listed(end)), 30, "both know it")

    def test_a_slot_cannot_be_ordered_twice_and_a_waiting_move_is_cancelled(self):
        self.pair()
        self.fill(100)
        self.nodes.servers[3].freeze()
        moves.begin(self.source, self.target, *SLOTS)
        with self.assertRaisesRegex(ReplyError, "I am already migrating slot 7."):
            moves.begin(self.source, self.target, 7, 8)
        until(lambda: self.keys_at(self.target) == 100, 30, "the keys are copied")
        self.assertEqual("OK", self.source.call("CLUSTER", "CANCELSLOTMIGRATIONS"))
        self.assertEqual("cancelled", moves.ended(self.source)["state"])
        self.nodes.servers[3].thaw()
        self.expect_keys(100, 0)

    @slow
    def test_a_full_target_is_told_with_the_key(self):
        for policy in ("noeviction", "allkeys-lru"):
            with self.subTest(policy=policy):
                self.pair()
                self.fill(2000, 10_000)
                self.target.call("CONFIG", "SET", "maxmemory", "8mb", "maxmemory-policy", policy)
                moves.begin(self.source, self.target, *SLOTS)
                end = moves.ended(self.source)
                self.assertEqual("failed", end["state"])
                self.assertRegex(end["message"], f'the target {self.target.node_id()} refuses the key "k.*": OOM')
                self.expect_keys(2000, 0)
                self.target.call("CONFIG", "SET", "maxmemory", 0)
                moves.move(self.source, self.target, *SLOTS)
                self.expect_keys(0, 2000)

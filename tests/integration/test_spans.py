"""Commands, transactions and scripts on keys of several primaries. The differential test compares their replies with Redis'."""

import os
import time

from integration.lib import resp
from integration.lib.background import Background
from integration.lib.marks import slow
from integration.lib.router import RouterCase, move_slots
from integration.lib.slots import slot_of
from integration.lib.spans import BESIDE_A, A, B, C, counter, step, transaction
from integration.lib.wait import until

STARTS_FIRST = True
SWAP = "local a = redis.call('GET', KEYS[1]); redis.call('SET', KEYS[1], redis.call('GET', KEYS[2])); " \
       "return redis.call('SET', KEYS[2], a)"


class SpanCase(RouterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.routed(3, 0, io_threads=2, router_max_wait=20000)
        self.first, self.second, self.third = self.nodes.servers
        self.client, self.other = self.raw(self.first), self.raw(self.third)


class Transactions(SpanCase):
    def test_a_watch_holds_at_each_primary(self):
        for watches in ([(A, B, C)], [(A,), (B,), (C,)], [(C,), (B, A)]):
            for changed in (A, B, C, None):
                self.client.pipeline([("WATCH", *keys) for keys in watches])
                if changed:
                    self.other.call("SET", changed, "theirs")
                self.assertEqual(transaction(self.client, ("SET", B, "mine")), None if changed else ["OK"], (watches, changed))

    def test_a_watch_is_lost_with_its_slot(self):
        for key, source in ((A, self.first), (B, self.second)):
            self.client.call("WATCH", key)
            move_slots(source, self.third, [slot_of(key)], key[0])
            self.other.call("SET", key, "theirs")
            self.assertIsNone(transaction(self.client, ("SET", "x", 1), ("SET", "b", 1), ("SET", "c", 1)))

    def test_one_owner_that_refuses_stops_all_parts(self):
        self.client.call("MSET", A, 1, B, 1)
        for setting, error in ((("maxmemory", 1), "OOM"), (("min-replicas-to-write", 1), "NOREPLICAS")):
            self.second.call("CONFIG", "SET", *setting)
            self.assertRegex(str(transaction(self.client, ("INCR", A), ("INCR", B), ("INCR", C))), f"^EXECABORT .*{error}")
            for keys in ((B, A), (A, B)):
                self.assertRegex(str(self.client.ask("EVAL", SWAP, 2, *keys)), f"^{error}")
            self.assertEqual(transaction(self.client, ("GET", A), ("GET", B), ("GET", C)), [b"1", b"1", None])
            self.second.call("CONFIG", "SET", setting[0], 0)

    @slow
    def test_a_value_that_does_not_fit_its_owner_holds_nobody_up(self):
        self.second.call("CONFIG", "SET", "memory-limit", "64mb")
        value = os.urandom(24 << 20)
        self.assertRegex(str(transaction(self.client, ("INCR", C), ("MSET", A, 1, B, value))), "^EXECABORT .*OOM")
        self.client.call("SET", A, value)
        self.assertRegex(str(transaction(self.client, ("INCR", C), ("RENAME", A, B))), "OOM")
        self.assertEqual(self.other.pipeline([("STRLEN", A), ("EXISTS", B, C)]), [len(value), 0])

    def test_a_pause_holds_all_parts_back(self):
        self.second.call("CLIENT", "PAUSE", 20000, "WRITE")
        self.client.pipeline([("MULTI",), ("INCR", A), ("INCR", B)])
        self.client.send(resp.encode("EXEC"))
        self.assertFalse(self.client.has_input(0.2))
        self.assertEqual(transaction(self.other, ("GET", A), ("GET", B)), [None, None])
        self.second.call("CLIENT", "UNPAUSE")
        self.assertEqual(self.client.read(), [1, 1])

    def test_reads_that_wait_for_a_lock_go_on_while_writes_are_paused(self):
        coordinator = self.first.node_id()
        self.second.call("CLIENT", "PAUSE", 20000, "WRITE")
        reads = [[("GET", B)], [("MULTI",), ("GET", B), ("CONFIG", "GET", "hz"), ("EXEC",)]]
        # Connections take the workers in turn, so each read runs at the slot's worker and at the other one.
        readers = [(self.enterContext(self.second.connect(timeout=5)), read) for read in reads for _ in range(2)]
        step(self.second, coordinator, "TRYLOCK", 7, 0, ("EXISTS", B), need="READ")
        for reader, read in readers:
            reader.send(b"".join(resp.encode(*command) for command in read))
        time.sleep(0.1)
        step(self.second, coordinator, "UNLOCK", 7, 0, ("EXISTS", B), need="READ")
        self.assertEqual([[reader.read() for _ in read][-1] for reader, read in readers],
                         [None] * 2 + [[None, [b"hz", b"10"]]] * 2)

    def test_databases_and_rights(self):
        self.assertEqual(transaction(self.client, ("SET", A, 0), ("SELECT", 2), ("MSET", A, 2, B, 2), ("SELECT", 99))[:3],
                         ["OK"] * 3)
        self.assertEqual((self.client.call("MGET", A, B), self.other.call("MGET", A, B)), ([b"2", b"2"], [b"0", None]))
        self.other.call("ACL", "SETUSER", "app", "on", "nopass", "+@all", "-dump", "-restore", f"~{A}", f"~{B}")
        self.client.call("AUTH", "app", "any")
        self.assertEqual(self.client.call("RENAME", A, B), "OK")
        self.assertRegex(str(self.client.ask("EVAL", "return redis.call('GET', ARGV[1])", 2, A, B, C)), "ACL failure in script")

    def test_msetex_which_redis_7_lacks(self):
        setting = ("MSETEX", 2, A, 1, B, 2)
        self.assertEqual(self.client.pipeline([(*setting, "XX"), (*setting, "NX", "EX", 100), (*setting, "NX"),
                                               (*setting, "XX", "KEEPTTL"), ("MGET", A, B)]), [0, 1, 0, 1, [b"1", b"2"]])
        self.assertEqual([self.client.call("TTL", key) > 90 for key in (A, B)], [True, True])
        self.assertRegex(str(self.client.ask(*setting, "EX", 0)), "invalid expire time")

    def test_lmovem_which_redis_7_lacks(self):
        self.client.call("RPUSH", A, 1, 2, 3)
        self.client.call("SET", C, "text")
        move = ("LMOVEM", A, B, "RIGHT", "RIGHT")
        self.assertRegex(str(self.client.ask("LMOVEM", A, C, "LEFT", "LEFT")), "^WRONGTYPE")
        self.assertEqual(self.client.pipeline([(*move, "EXACTLY", 4, "OBO"), (*move, "COUNT", 2, "BULK"), move, move,
                                               ("LRANGE", B, 0, -1)]), [None, [b"2", b"3"], [b"1"], [], [b"2", b"3", b"1"]])

    @slow
    def test_many_commands_and_a_big_value(self):
        self.client = self.raw(self.third, timeout=120)
        self.client.send(resp.encode("MULTI") + resp.encode("INCR", A) + resp.encode("INCR", B) * 100_000 + resp.encode("EXEC"))
        self.assertEqual([self.client.read() for _ in range(100_003)][-1], [1, *range(1, 100_001)])
        self.client.call("SETRANGE", B, 65 << 20, "x")
        self.client.call("RENAME", B, A)
        self.assertEqual(self.client.call("STRLEN", A), (65 << 20) + 1)
        self.assertEqual(self.client.pipeline([("EXISTS", A), ("EXISTS", B)]), [1, 0])

    def test_a_directive_keeps_the_refusal(self):
        self.client.call("CONFIG", "SET", "router-span-primaries", "no")
        for reply in (self.other.ask("RENAME", A, B), self.other.ask("BLPOP", A, B, 0), self.other.ask("EVAL", SWAP, 2, A, B),
                      transaction(self.other, ("INCR", A), ("INCR", B))):
            self.assertRegex(str(reply), "^CROSSSLOT")
        self.assertEqual(self.other.pipeline([("MULTI",), ("INCR", A), ("INCR", BESIDE_A)]), ["OK", "QUEUED", "QUEUED"])
        self.assertRegex(str(self.other.ask("INCR", B)), "^CROSSSLOT", "where phpredis looks for an error")

    def test_only_a_router_sends_parts(self):
        words = ("MULTI", "TRYLOCK", 1, 0, "READ", self.first.node_id(), 0)
        for reply in (self.client.ask(*words), self.first.ask(*words)):
            self.assertRegex(str(reply), "wrong number of arguments")

    def test_a_step_that_cannot_be_parsed_runs_nothing(self):
        with self.first.connect() as link:
            link.call("CLUSTER", "ROUTER", "HELLO")
            negative_time = ("MULTI", "PART", 1, 1, "READ", self.second.node_id(), 0, -30, 0, "")
            replies = link.pipeline([("MULTI",), negative_time, ("SET", A, "written"), ("EXEC",)])
        self.assertEqual([str(reply).split()[0] for reply in replies], ["OK", "ERR", "QUEUED", "EXECABORT"])
        self.assertNotEqual(self.client.call("GET", A), b"written")


class Counting(Background):
    """Half of the clients count two keys together. The others count one of them down and up again, in a pipeline."""

    def __init__(self, ports):
        self.ports = iter(ports)
        super().__init__(self, len(ports))

    def connect(self):
        return resp.Connection(next(self.ports))

    def work(self, connection, client, turn):
        if client % 2 == 0:
            first, second = transaction(connection, ("INCR", A), ("INCR", B)) if client % 4 else \
                connection.call("EVAL", "return {redis.call('INCR', KEYS[1]), redis.call('INCR', KEYS[2])}", 2, B, A)
            self.problems += [] if first == second else [(first, second)]
            return
        key = f"{{{B}}}{client}"
        replies = connection.pipeline([("INCR", key)] * 20)
        self.problems += [] if replies == list(range(20 * turn - 19, 20 * turn + 1)) else [replies]


class Reaching(Counting):
    """Each client counts all three keys. Two scripts do not declare the first, and one of these has written by then."""

    WRITTEN = "return {redis.call('INCR', KEYS[1]), redis.call('INCR', ARGV[1]), redis.call('INCR', KEYS[2])}"
    UNWRITTEN = "return {redis.call('INCR', ARGV[1]), redis.call('INCR', KEYS[1]), redis.call('INCR', KEYS[2])}"

    def work(self, connection, client, turn):
        key, *declared = [(A, B, C), (B, C, A), (C, A, B)][turn % 3]
        counts = transaction(connection, ("INCR", A), ("INCR", B), ("INCR", C)) if client % 3 == 0 else \
            connection.ask("EVAL", self.WRITTEN if client % 3 == 1 else self.UNWRITTEN, 2, *declared, key)
        self.problems += [] if isinstance(counts, list) and len(set(counts)) == 1 else [counts]


class Scripts(SpanCase):
    def test_an_undeclared_key_is_locked_beside_waiting_transactions(self):
        with Reaching([server.router_port for server in self.nodes.servers] * 2) as reaching:
            until(lambda: not reaching.is_short_of(40), 60, "all have counted")
        self.assertEqual(reaching.problems, [])

    def test_scripts_functions_and_undeclared_keys(self):
        self.client.call("MSET", A, "a", B, "b", C, "c")
        self.client.call("EVALSHA", self.other.call("SCRIPT", "LOAD", SWAP), 2, A, B)
        self.client.call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('all', function(keys, more) "
                         "return redis.call('MGET', keys[1], keys[2], more[1]) end)")
        self.assertEqual(self.other.call("FCALL", "all", 2, A, B, C), [b"b", b"a", b"c"])

    @slow
    def test_keys_do_not_expire_within_it(self):
        self.client.call("SET", B, "here", "PX", 250)
        script = ("local before = redis.call('GET', KEYS[2]); "
                  "for i = 1, 100 do redis.call('GET', KEYS[1]); for j = 1, 1e6 do end end; "
                  "return {before, redis.call('GET', KEYS[2])}")
        before, after = self.client.call("EVAL", script, 2, A, B)
        self.assertEqual(before, after)
        until(lambda: not self.client.call("EXISTS", B), 5, "it expires afterwards")

    @slow
    def test_they_are_isolated_and_pipelines_keep_their_order(self):
        with Counting([server.router_port for server in self.nodes.servers] * 4) as counting:
            until(lambda: not counting.is_short_of(3000), 60, "all have counted")
        self.assertEqual(counting.problems, [])
        self.assertGreater(sum(counter(server, "router_lock_conflicts") for server in self.nodes.servers), 0)


class BlockingPops(SpanCase):
    def wait_in(self, client, *command):
        before = int(self.first.info("clients")["blocked_clients"])
        client.send(resp.encode(*command))
        until(lambda: int(self.first.info("clients")["blocked_clients"]) > before, 5, "it waits")
        self.assertFalse(client.has_input(0.03))

    def test_each_kind_is_served_by_any_of_its_keys(self):
        a, b, c = (key.encode() for key in (A, B, C))
        entry = [[b"1-1", [b"f", b"v"]]]
        self.client.pipeline([("XGROUP", "CREATE", key, "g", "$", "MKSTREAM") for key in ("{a}s", "{b}s")])
        for command, push, reply in (
                (("BRPOP", A, B, C, 0), ("LPUSH", C, "x"), [c, b"x"]),
                (("BLMPOP", 0, 2, A, B, "LEFT", "COUNT", 5), ("RPUSH", A, "x", "y"), [a, [b"x", b"y"]]),
                (("BZPOPMIN", A, B, 0), ("ZADD", B, 1, "x"), [b, b"x", b"1"]),
                (("BZMPOP", 0, 2, C, B, "MAX"), ("ZADD", C, 1, "x"), [c, [[b"x", b"1"]]]),
                (("BLMOVE", C, A, "LEFT", "LEFT", 0), ("LPUSH", C, "x"), b"x"),
                (("XREAD", "BLOCK", 0, "STREAMS", B, C, "$", "$"), ("XADD", C, "1-1", "f", "v"), [[c, entry]]),
                (("XREADGROUP", "GROUP", "g", "me", "BLOCK", 0, "STREAMS", "{a}s", "{b}s", ">", ">"),
                 ("XADD", "{b}s", "1-1", "f", "v"), [[b"{b}s", entry]])):
            self.client.send(resp.encode(*command))
            self.assertFalse(self.client.has_input(0.1), command)
            self.other.call(*push)
            self.assertTrue(self.client.has_input(0.7), "its peek wakes it, and not the peek's timeout")
            self.assertEqual(self.client.read(), reply)
        self.assertEqual(self.client.call("LRANGE", A, 0, -1), [b"x"])

    def test_each_element_goes_to_one_of_many_waiters(self):
        waiters = [self.raw(server) for server in self.nodes.servers for _ in range(10)]
        for waiter in waiters:
            waiter.send(resp.encode("BLPOP", A, B, C, 0))
        self.assertFalse(waiters[-1].has_input(0.2))
        self.other.pipeline([("RPUSH", key, *range(first, first + 10)) for key, first in ((A, 0), (B, 10), (C, 20))])
        self.assertEqual(sorted(int(waiter.read()[1]) for waiter in waiters), list(range(30)))

    def line_up(self, *commands):
        """One waiter for each command, at the nodes in turn."""
        waiters = []
        for number, command in enumerate(commands):
            before = self.blocked()
            waiters.append(self.raw(self.nodes.servers[number % 3]))
            waiters[-1].send(resp.encode(*command))
            until(lambda before=before: self.blocked() > before, 5, "it waits")
            self.assertFalse(waiters[-1].has_input(0.1))
        self.assertFalse(waiters[-1].has_input(0.3), "its peeks arrive")
        return waiters

    def blocked(self):
        return sum(int(server.info("clients")["blocked_clients"]) for server in self.nodes.servers)

    def test_the_client_that_has_waited_longest_is_served_first(self):
        kinds = (("BLPOP", A, B, 0), ("BLPOP", B, 0), ("BLPOP", C, B, 0), ("BLMPOP", 0, 2, B, C, "LEFT"))
        waiters = self.line_up(*kinds * 3, ("BLMOVE", B, BESIDE_A, "LEFT", "LEFT", 0))
        replies = self.other.pipeline([("RPUSH", B, *"abcdefghijklmn"), ("LPOP", B)])
        self.assertEqual([str(waiter.read()).rstrip("']")[-1] for waiter in waiters], list("abcdefghijklm"))
        self.assertEqual(replies[1], b"n")

    def test_waiters_keep_their_order_when_the_slot_moves(self):
        target = self.nodes.servers[2]
        waiters = [self.raw(server) for server in (self.first, self.second, self.first)]
        for count, waiter in enumerate(waiters, 1):
            waiter.send(resp.encode("BLPOP", B, 0))
            until(lambda count=count: int(self.second.info("clients")["blocked_clients"]) == count, 10, "it waits")
            self.assertFalse(waiter.has_input(1))  # far longer than the way to the new owner
        move_slots(self.second, target, [slot_of(B)])
        until(lambda: int(target.info("clients")["blocked_clients"]) == 3, 10, "all wait at the new owner")
        self.other.call("RPUSH", B, *"abc")
        self.assertEqual([waiter.read()[1] for waiter in waiters], [b"a", b"b", b"c"])

    def test_a_later_client_takes_nothing_from_a_waiting_one(self):
        self.client.pipeline([("XGROUP", "CREATE", key, "g", "$", "MKSTREAM") for key in ("{a}s", "{b}s")])
        read = ("XREADGROUP", "GROUP", "g", "me")
        for command, push, take in (
                (("BRPOPLPUSH", B, BESIDE_A, 0), ("RPUSH", B, "x"), ("RPOPLPUSH", B, BESIDE_A)),
                (("BZPOPMIN", A, C, 0), ("ZADD", C, 1, "x"), ("ZMPOP", 1, C, "MIN")),
                (("BLPOP", A, B, 0), ("RPUSH", B, "x"), ("EVAL", "return redis.call('LPOP', KEYS[1])", 1, B)),
                ((*read, "BLOCK", 0, "STREAMS", "{a}s", "{b}s", ">", ">"), ("XADD", "{a}s", "*", "f", "v"),
                 (*read, "STREAMS", "{a}s", ">"))):
            waiter, = self.line_up(command)
            self.assertIsNone(self.other.pipeline([push, take])[1], command)
            self.assertIsNotNone(waiter.read())

    def test_a_frozen_router_keeps_an_element_only_for_a_moment(self):
        for server in self.nodes.servers:
            server.call("CONFIG", "SET", "cluster-node-timeout", 15000)
        self.line_up(("BLPOP", B, C, 0))
        with self.second.connect() as owner, self.second.connect() as behind:
            behind.send(resp.encode("BLPOP", B, 0))
            self.first.freeze()
            owner.pipeline([("RPUSH", B, "x"), ("CLIENT", "PAUSE", 60000, "WRITE")])
            paused_at = owner.call("LLEN", B)
            self.assertEqual(behind.has_input(0.7), paused_at == 0, "the end of a reservation writes nothing in a pause")
            owner.call("CLIENT", "UNPAUSE")
            self.assertEqual(behind.read(), [B.encode(), b"x"])

    def test_a_wait_ends_without_taking(self):
        began = time.monotonic()
        self.assertIsNone(self.client.call("BLPOP", B, C, 0.2))
        self.assertGreaterEqual(time.monotonic() - began, 0.2)
        number = self.client.call("CLIENT", "ID")
        self.wait_in(self.client, "BLPOP", B, C, 0)
        self.assertEqual(self.other.call("CLIENT", "UNBLOCK", number, "ERROR"), 1)
        self.assertRegex(str(self.client.read()), "^UNBLOCKED")
        self.wait_in(self.client, "BLPOP", B, C, 0)
        self.client.close()
        until(lambda: self.first.info("clients")["blocked_clients"] == "0", 5, "its wait has ended")
        self.other.call("RPUSH", B, "x")
        time.sleep(0.1)
        self.assertEqual(self.other.call("LLEN", B), 1)

    def test_a_wait_goes_on_when_its_keys_move_apart(self):
        for near, source in ((f"{{{A}}}", self.first), (f"{{{B}}}", self.second)):
            far = next(key for key in map(str, range(1000)) if self.nodes.owner_of(slot_of(key)) is source)
            self.client.send(resp.encode("BLPOP", near, far, 0))
            self.assertFalse(self.client.has_input(0.1))
            move_slots(source, self.third, [slot_of(far)], far)
            self.other.call("RPUSH", far, "x")
            self.assertEqual(self.client.read(), [far.encode(), b"x"])

    def test_a_waiter_sees_nothing_before_the_transaction_ends(self):
        self.other.send(resp.encode("BLPOP", B, 0))
        self.assertFalse(self.other.has_input(0.1))
        script = "redis.call('RPUSH', KEYS[2], 'x'); redis.call('GET', KEYS[1]); return redis.call('LLEN', KEYS[2])"
        self.assertEqual(self.client.call("EVAL", script, 2, A, B), 1)
        self.assertEqual(self.other.read(), [B.encode(), b"x"])

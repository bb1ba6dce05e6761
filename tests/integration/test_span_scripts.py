"""Scripts on keys that they do not declare, and on all keys, where the cluster has several primaries."""

import hashlib
from pathlib import Path

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.pages import metrics
from integration.lib.router import RouterCase
from integration.lib.spans import BESIDE_A, A, B, C, counter, transaction
from integration.lib.wait import until

MOVE = "redis.call('PUBLISH', 'moves', 1); return redis.call('RPUSH', ARGV[1], redis.call('LPOP', KEYS[1]))"


class AnyKey(RouterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.routed(3, 0, pages=True, io_threads=2)
        self.first, self.second, self.third = self.nodes.servers
        # Two connections in a row are at both workers of a node.
        self.clients = [self.raw(self.first), self.raw(self.first), self.raw(self.third)]
        self.client, _, self.other = self.clients

    def aborts(self, cause):
        """Of one cause, since an attempt may also meet the lock of the last one, whose unlock is still under way."""
        return metrics(self.third)[f'guccho_transaction_aborts_total{{cause="{cause}"}}']

    def test_an_undone_trial_leaves_no_write_and_no_message(self):
        self.first.call("CONFIG", "SET", "notify-keyspace-events", "El")
        listener = self.first.connect()
        self.addCleanup(listener.close)
        self.client.call("RPUSH", A, *range(5000))
        for channel in ("moves", "__keyevent@0__:lpop"):
            listener.call("SUBSCRIBE", channel)
        for number, client in enumerate(self.clients):
            # A node has not seen these texts, so each begins as a trial.
            alone, queued, watched = (("EVAL", f"{MOVE} --{number}{way}", 1, A, B) for way in "abc")
            self.assertEqual(client.call(*alone), 3 * number + 1)
            self.assertEqual(transaction(client, ("INCR", BESIDE_A), queued), [number + 1, 3 * number + 2])
            client.call("WATCH", A)
            self.assertEqual(transaction(client, watched), [3 * number + 3])
        self.assertEqual(self.other.pipeline([("LLEN", A), ("LRANGE", B, 0, -1)]), [4991, [b"%d" % i for i in range(9)]])
        self.assertEqual(sum(listener.read()[1] == b"moves" for _ in range(18)), 9)
        self.assertFalse(listener.has_input(0.1))

    @slow
    def test_a_pipeline_keeps_its_order_when_a_known_script_first_reaches_out(self):
        for number, client in enumerate(self.clients):
            script = f"if ARGV[1] then redis.call('INCR', ARGV[1]) end return redis.call('INCR', KEYS[1]) --{number}"
            near = [("EVAL", script, 1, A), ("INCR", A)] * 150
            client.call("DEL", A)
            self.assertEqual(client.pipeline([*near, ("EVAL", script, 1, A, B)] * 2 + near), list(range(1, 903)))
        self.assertEqual(self.other.call("GET", B), b"6")

    def test_a_transaction_runs_the_script_that_it_loads(self):
        sha = hashlib.sha1(MOVE.encode()).hexdigest()
        replies = transaction(self.other, ("RPUSH", A, "x"), ("SCRIPT", "LOAD", MOVE), ("EVALSHA", sha, 1, A, B))
        self.assertEqual(replies, [1, sha.encode(), 1])

    def test_a_script_sees_the_keys_of_all_primaries(self):
        self.client.pipeline([("SELECT", 3), ("MSET", A, 1, B, 2)])
        script = ("redis.call('SET', ARGV[1], 3); return {redis.call('DBSIZE'), redis.call('KEYS', '*'), "
                  "redis.call('SCAN', 0, 'COUNT', 100000)[2]}")
        size, keys, page = self.client.call("EVAL", script, 0, C)
        names = sorted(key.encode() for key in (A, B, C))
        self.assertEqual((size, sorted(keys), sorted(page)), (3, names, names))
        self.assertEqual(transaction(self.client, ("DBSIZE",), ("DEL", A, B), ("KEYS", "*")), [3, 2, [C.encode()]])
        self.assertEqual(transaction(self.client, ("DBSIZE",)), [1])

    def test_sort_follows_its_patterns_to_any_primary(self):
        for i in range(20):
            self.client.pipeline([("RPUSH", A, i), ("SET", f"weight:{i}", -i), ("HSET", f"item:{i}", "name", f"n{i}")])
        options = ("BY", "weight:*", "LIMIT", 0, 2, "GET", "item:*->name", "GET", "#")
        expected = [b"n19", b"19", b"n18", b"18"]
        self.assertEqual(self.other.call("SORT", A, *options), expected)
        self.assertEqual(self.other.call("EVAL", "return redis.call('SORT', KEYS[1], unpack(ARGV))", 1, A, *options), expected)
        self.assertEqual(transaction(self.client, ("SORT", A, *options, "STORE", A), ("LRANGE", A, 0, -1)), [4, expected])

    def test_an_own_error_commits_and_a_refusal_does_not(self):
        both = "redis.call('INCR', KEYS[1]); redis.call('INCR', ARGV[1]); "
        self.assertRegex(str(self.other.ask("EVAL", both + "redis.call('LPOP', KEYS[1])", 1, A, B)), "^WRONGTYPE")
        self.assertRegex(str(self.other.ask("EVAL", both + "redis.pcall('SWAPDB', 0, 1)", 1, A, B)), "^CROSSSLOT")
        swapping = ("EVAL", "redis.call('SWAPDB', 0, 1)", 0)
        self.assertRegex(str(transaction(self.client, swapping, ("INCR", B))), "^EXECABORT .*CROSSSLOT")
        for directive, error in (("min-replicas-to-write", "^NOREPLICAS"), ("maxmemory", "^OOM")):
            self.second.call("CONFIG", "SET", directive, 1)
            self.assertRegex(str(self.other.ask("EVAL", both, 1, A, B)), error)
            self.second.call("CONFIG", "SET", directive, 0)
        self.assertEqual(self.other.call("MGET", A, B), [b"1", b"1"])
        self.assertEqual([counter(self.third, "transaction_commits"), self.aborts("refused")], [1, 3])

    def test_a_journal_that_does_not_fit_leaves_nothing_written(self):
        self.client.call("SETRANGE", B, 1 << 20, "x")
        self.second.call("CONFIG", "SET", "memory-limit", "64mb")
        script = ("redis.call('INCR', KEYS[1]); local text = string.rep('y', 2^20); "
                  "for i = 1, 300 do redis.pcall('SETRANGE', KEYS[2], 0, text) end")
        self.assertRegex(str(self.other.ask("EVAL", script, 2, A, B)), "^OOM .*nothing was written")
        self.assertEqual(self.other.pipeline([("GET", A), ("BITCOUNT", B)]), [None, 4])

    def test_a_script_within_one_primary_that_runs_out_of_memory_is_undone_too(self):
        self.second.call("CONFIG", "SET", "memory-limit", "64mb")
        script = "local text = string.rep('y', 2^20); for i = 1, 300 do redis.call('RPUSH', KEYS[1], text) end"
        for client in (self.other, self.raw(self.second), self.raw(self.second)):
            self.assertRegex(str(client.ask("EVAL", script, 1, B)), "^OOM")
            self.assertEqual(client.call("EXISTS", B), 0)
        self.assertEqual([counter(server, "router_spans") for server in (self.second, self.third)], [0, 0], "it takes no lock")

    def test_the_coordinator_stays_within_its_memory_limit(self):
        self.client.call("SETRANGE", A, 26 << 20, "x")
        self.third.call("CONFIG", "SET", "memory-limit", "100mb")
        self.assertRegex(str(self.other.ask("EVAL", "redis.call('SET', KEYS[2], redis.call('GET', KEYS[1]))", 2, A, B)), "^OOM")
        status = Path(f"/proc/{self.third.info('server')['process_id']}/status").read_text()
        self.assertLess(int(status.split("VmHWM:")[1].split()[0]), 100 << 10)

    def test_script_kill_undoes_a_script_that_has_written(self):
        self.first.call("CONFIG", "SET", "busy-reply-threshold", 100)
        for loop in ("", "redis.pcall('INCR', KEYS[2])", "pcall(function() while true do end end)"):
            self.client.send(resp.encode("EVAL", f"redis.call('INCR', KEYS[1]) while true do {loop} end", 2, A, B))
            self.assertEqual([self.raw(self.first).call("GET", BESIDE_A) for _ in range(2)], [None, None])
            until(lambda: self.other.ask("SCRIPT", "KILL") == "OK", 10, "the script can be killed")
            self.assertRegex(str(self.client.read()), "killed by user")
            self.assertEqual(self.other.call("MGET", A, B), [None, None])

    def test_a_wrong_prediction_makes_the_script_begin_again(self):
        self.second.call("CONFIG", "SET", "stream-node-max-entries", 2)
        script = ("redis.call('INCR', KEYS[1]); for i = 1, 6 do redis.call('XADD', KEYS[2], i, 'f', 'v') end "
                  "return redis.call('XTRIM', KEYS[2], 'MAXLEN', '~', 2)")
        self.assertEqual(self.other.pipeline([("EVAL", script, 2, A, B), ("GET", A), ("XLEN", B)]), [4, b"1", 2])
        self.assertEqual(self.aborts("misprediction"), 1)

    def test_a_refused_member_of_a_group_fails_alone(self):
        script = ("redis.call('INCR', KEYS[1]); if ARGV[1] == '0' then redis.call('SWAPDB', 0, 1) end "
                  "return redis.call('INCR', KEYS[2])")
        clients = [self.raw(self.third) for _ in range(16)]
        for number, client in enumerate(clients):
            client.send(resp.encode("EVAL", script, 2, A, B, number % 4) * 10)
        replies = [[client.read() for _ in range(10)] for client in clients]
        self.assertTrue(all(str(reply).startswith("CROSSSLOT") for own in replies[::4] for reply in own))
        del replies[::4]
        self.assertEqual(sorted(reply for own in replies for reply in own), list(range(1, 121)))
        self.assertEqual(self.other.call("MGET", A, B), [b"120", b"120"])

    @slow
    def test_a_big_set_is_not_copied_for_a_small_one(self):
        self.client.pipeline([("SADD", A, "m1", "m2", "other"), ("SADD", B, *(f"m{i}" for i in range(5000))),
                              ("ZADD", C, *(word for i in range(2, 5000) for word in (i / 4, f"m{i}")))])
        self.assertEqual(self.client.pipeline([("SINTERCARD", 2, B, A), ("SDIFF", A, B), ("ZINTER", 3, C, B, A, "WITHSCORES")]),
                         [2, [b"other"], [b"m2", b"2.5"]])
        self.assertRegex(str(self.client.ask("SINTER", A, C)), "^WRONGTYPE")
        self.assertEqual(self.client.pipeline([("SINTERSTORE", B, B, BESIDE_A), ("EXISTS", B)]), [0, 0])
        self.assertFalse(any("cmdstat_dump" in server.info("commandstats") for server in (self.second, self.third)))

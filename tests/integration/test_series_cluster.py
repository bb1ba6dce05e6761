"""Time series over several shards, and on their ways to replicas, files and other nodes."""

import threading

from integration.lib import moves
from integration.lib.resp import Connection
from integration.lib.series import info_of, samples_of
from integration.lib.slots import slot_of
from integration.lib.transfer import Program, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until


def contents_of(server, keys):
    with server.connect() as client:
        client.ask("READONLY")
        return [(info_of(client, key), client.call("TS.RANGE", key, "-", "+", "LATEST")) for key in keys]


def fill_big(server, source, destination):
    """Makes two series that snapshots and slot moves take in parts."""
    with server.connect() as client:
        run_all(client, [("TS.CREATE", source, "LABELS", "size", "big"), ("TS.CREATE", destination),
                         ("TS.CREATERULE", source, destination, "AGGREGATION", "sum", 2),
                         ("TS.MADD", *(word for time in range(40_000) for word in (source, time, time % 7)))])


class Queries(TransferCase):
    def test_both_ports_find_the_series_of_all_shards(self):
        cluster, port = self.routed(3, io_threads=2)
        routed, direct = self.enterContext(Connection(port)), self.enterContext(cluster.servers[1].connect())
        keys = sorted(b"s%d" % number for number in range(4000))
        run_all(routed, (("TS.CREATE", key, "LABELS", "all", "yes", "rest", int(key[1:]) % 3) for key in keys))
        self.assertEqual(routed.call("TS.MADD", *(word for key in keys for word in (key, 10, key[1:]))), [10] * len(keys))
        sums = [[b"rest=%d" % rest, [], [[10, str(sum(range(rest, len(keys), 3)))]]] for rest in (0, 2)]
        for client in (routed, direct):
            self.assertTrue(client.call("TS.QUERYINDEX", "all=yes") == keys)
            self.assertTrue(client.call("TS.MGET", "FILTER", "all=yes", "rest=(1,7)")
                            == [[key, [], [10, key[1:].decode()]] for key in keys if int(key[1:]) % 3 == 1])
            groups = client.call("TS.MREVRANGE", "-", "+", "FILTER", "all=yes", "rest!=1", "GROUPBY", "rest", "REDUCE", "sum")
            self.assertEqual(groups, sums)
            self.assertIn("at least one matcher", str(client.ask("TS.MRANGE", "-", "+", "FILTER", "all!=yes")))

        with self.subTest("a transaction of the router port sees its own writes"):
            transaction = [("MULTI",), ("TS.ADD", "new", 1, 2, "LABELS", "age", 0), ("TS.MGET", "FILTER", "age=0"), ("EXEC",)]
            self.assertEqual(routed.pipeline(transaction)[-1], [1, [[b"new", [], [1, "2"]]]])
            self.assertEqual(routed.call("EVAL", "return redis.call('TS.QUERYINDEX', 'age=0')", 0), [b"new"])
            self.assertIn("needs all primaries", str(direct.pipeline([transaction[0], *transaction[2:]])[-1][0]))

        with self.subTest("a slot that moves key by key"):
            source = cluster.owner_of(slot_of("new"))
            target = next(server for server in cluster.servers if server is not source)
            routed.call("TS.CREATE", "{new}2", "LABELS", "age", 0)
            target.call("CLUSTER", "SETSLOT", slot_of("new"), "IMPORTING", source.node_id())
            source.call("CLUSTER", "SETSLOT", slot_of("new"), "MIGRATING", target.node_id())
            source.call("MIGRATE", "127.0.0.1", target.port, "new", 0, 5000)
            self.assertEqual(routed.call("TS.QUERYINDEX", "age=0"), [b"new", b"{new}2"])

        with self.subTest("a user needs the right to each key"):
            routed.call("ACL", "SETUSER", "few", "on", "nopass", "+@all", "~new")
            for client in (routed, direct):
                client.call("AUTH", "few", "x")
                self.assertRegex(str(client.ask("TS.MGET", "FILTER", "age=0")), "^NOPERM")
            self.assertIn("NOPERM", str(routed.pipeline([transaction[0], *transaction[2:]])[-1]))

    def test_a_rule_needs_one_slot_once_there_are_several_primaries(self):
        cluster, port = self.routed(2, io_threads=2)
        client, alone = self.enterContext(Connection(port)), self.server(cluster=False)
        run_all(client, [("TS.CREATE", key) for key in ("a", "{a}sums", "b", "c", "d")])
        for other in "bcd":
            self.assertRegex(str(client.ask("TS.CREATERULE", "a", other, "AGGREGATION", "sum", 5)), "^CROSSSLOT")
        # A rule ends when its destination leaves the slot. The key d lies on the primary of a.
        self.assertIs(cluster.owner_of(slot_of("d")), cluster.owner_of(slot_of("a")))
        run_all(client, [("TS.CREATERULE", "a", "{a}sums", "AGGREGATION", "sum", 5), ("RENAME", "{a}sums", "d")])
        self.assertEqual((info_of(client, "a")["rules"], client.call("TS.ADD", "a", 1, 1)), ([], 1))

        for request in (("TS.CREATE", "a"), ("TS.CREATE", "b"), ("TS.CREATERULE", "a", "b", "AGGREGATION", "sum", 5)):
            alone.call(*request)
        client.call("RESTORE", "a", 0, alone.call("DUMP", "a"), "REPLACE")
        self.assertRegex(str(client.ask("TS.ADD", "a", 1, 1)), "^CROSSSLOT.*TS.DELETERULE")
        client.call("TS.DELETERULE", "a", "b")
        self.assertEqual(client.call("TS.ADD", "a", 1, 1), 1)


class Copies(TransferCase):
    def test_a_replica_and_an_aof_with_other_defaults_get_the_same_series(self):
        cluster, port = self.routed(1, 1, io_threads=3, appendonly="yes", ts_retention_policy=3, ts_duplicate_policy="first")
        primary, replica = cluster.servers
        primary.call("CONFIG", "SET", "ts-retention-policy", 0, "ts-duplicate-policy", "sum", "ts-chunk-size-bytes", 64)
        with Connection(port) as client:
            client.pipeline([("TS.ADD", "now", "*", 1), ("TS.MADD", "now", "*", 2), ("TS.INCRBY", "counter", 2, "LABELS", "k", 1),
                             ("TS.CREATE", "s"), ("TS.CREATE", "x"), ("TS.CREATERULE", "s", "x", "AGGREGATION", "twa", 10),
                             *(("TS.ADD", "s", time % 70, time) for time in range(0, 300, 3)), ("RENAME", "x", "twa"),
                             ("TS.MADD", "s", 80, 1, "absent", 1, 1, "s", "bad", 1, "s", 95, 2), ("TS.DEL", "s", 15, 44)])
            primary.call("CONFIG", "SET", "ts-compaction-policy", "max:5m:0")
            run_all(client, [("TS.ADD", "auto", 1, 1), ("TS.ADD", "auto", 9, 1), ("TS.ADD", "auto_MAX_5", 0, 4)])
            client.call("WAIT", 1, 10000)
        keys = ("now", "counter", "s", "twa", "auto", "auto_MAX_5")
        contents = contents_of(primary, keys)
        self.assertEqual((len(contents[3][1]), contents[5][1]), (7, [[0, "5"], [5, "1"]]))
        self.assertEqual(contents_of(replica, keys), contents)
        replica.terminate()
        replica.start()
        self.assertEqual(until(lambda: contents_of(replica, keys), 20, "it has loaded"), contents)
        self.assertEqual(primary.info("stats")["sync_full"], "1")

    def test_big_series_go_through_a_file_and_a_restore(self):
        source, target = self.server(cluster=False), self.server(cluster=False)
        keys = ("s", "sums")
        fill_big(source, *keys)
        contents = contents_of(source, keys)
        source.call("SAVE")
        Program("restore", "--from", f"{source.directory}/dump.rdb", "--to", uri(target)).result()
        source.terminate()
        source.start()
        for server in (source, target):
            self.assertTrue(until(lambda server=server: contents_of(server, keys), 20, "it has loaded") == contents)
            self.assertEqual(server.call("TS.QUERYINDEX", "size=big"), [b"s"])
        self.assertEqual(Program("compare", "--from", uri(source), "--to", uri(target)).result()["keys"], 2)

    def test_a_rule_over_two_slots_is_not_brought_into_several_primaries(self):
        source, (cluster, port) = self.server(cluster=False, appendonly="yes"), self.routed(2)
        client, target = self.enterContext(Connection(port)), uri(cluster.servers[0])
        client.call("SET", "precious", 1)

        def expect_refused(*arguments):
            for keys in (["--replace"], ["--match", "[ab]"]):
                error = Program(*arguments, "--to", target, *keys).error()
                self.assertIn('rule from "a" to "b" has its keys in two slots', error)
                self.assertEqual(client.call("KEYS", "*"), [b"precious"])

        for request in (("TS.CREATE", "a"), ("TS.CREATE", "b"), ("TS.CREATERULE", "a", "b", "AGGREGATION", "sum", 5), ("SAVE",)):
            source.call(*request)
        for place in ("dump.rdb", "appendonlydir"):
            expect_refused("restore", "--from", f"{source.directory}/{place}")
        expect_refused("import", "--from", uri(source))
        restored = self.server(cluster=False, appendonly="yes")
        restored.call("RESTORE", "a", 0, source.call("DUMP", "a"))
        expect_refused("restore", "--from", f"{restored.directory}/appendonlydir")

        with self.subTest("the keys get one hash tag"):
            source.call("RENAME", "b", "{a}b")
            source.call("SAVE")
            Program("restore", "--from", f"{source.directory}/dump.rdb", "--to", target, "--replace").result()
            run_all(client, [("TS.ADD", "a", 1, 7), ("TS.ADD", "a", 9, 1)])
            self.assertEqual(samples_of(client.call("TS.RANGE", "{a}b", "-", "+")), [(0, 7)])

        with self.subTest("a cluster takes its own backup back"):
            client.call("RESTORE", "a", 0, restored.call("DUMP", "a"), "REPLACE")
            backups = self.folder()
            Program("backup", "--from", target, "--to", backups).result()
            self.assertEqual(Program("restore", "--from", backups, "--to", target, "--replace").result()["keys"], 2)

    def test_big_series_move_with_their_slot_while_their_rule_runs(self):
        cluster, port = self.routed(2)
        source = cluster.owner_of(slot_of("s"))
        (target,) = (server for server in cluster.servers if server is not source)
        fill_big(source, "s", "{s}sums")
        mover = threading.Thread(target=moves.move, args=(source, target, slot_of("s"), slot_of("s")))
        end = 40_000
        with Connection(port) as client:
            mover.start()
            while mover.is_alive():
                client.call("TS.ADD", "s", end, end % 7)
                self.assertEqual(client.call("TS.QUERYINDEX", "size=big"), [b"s"])
                end += 1
        (_, samples), (_, sums) = contents_of(target, ("s", "{s}sums"))
        self.assertTrue(samples_of(samples) == [(time, time % 7) for time in range(end)])
        self.assertTrue(samples_of(sums) == [(time, sum(each % 7 for each in range(time, min(time + 2, end))))
                                             for time in range(0, end, 2)])

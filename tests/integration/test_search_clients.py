"""FT commands in transactions, FT.HYBRID, and the replies that depend on the client's library."""

import random
import struct

from integration.lib.router import RouterCase
from integration.lib.spans import A, B, C, transaction

SCHEMA = ("SCHEMA", "t", "TEXT", "n", "NUMERIC", "v", "VECTOR", "FLAT", 6, "TYPE", "FLOAT32", "DIM", 2, "DISTANCE_METRIC", "L2")
COUNT = ("FT.SEARCH", "i", "tea", "LIMIT", 0, 0)


def vector(x, y=0):
    return struct.pack("2f", x, y)


class Transactions(RouterCase):
    def test_searches_run_after_the_commit_and_keep_their_places(self):
        for client in (self.raw(self.routed(3, 0).servers[0]), self.enterContext(self.server(cluster=False).connect())):
            replies = transaction(client, ("FT.CREATE", "i", *SCHEMA), ("HSET", A, "t", "tea"), ("HSET", B, "t", "tea"), COUNT,
                                  ("HGET", A, "t"), ("FT.SEARCH", "other", "*"), ("PING",), ("FT.AGGREGATE", "i", "@t:milk"))
            self.assertEqual([str(each) if isinstance(each, Exception) else each for each in replies],
                             ["OK", 1, 1, [2], b"tea", "other: no such index", "PONG", [0]])
            self.assertEqual(transaction(client, COUNT), [[2]])

    def test_a_write_after_a_search_discards_the_transaction(self):
        client = self.raw(self.routed(3, 0).servers[0])
        client.call("FT.CREATE", "i", *SCHEMA)
        for search, write in (
            (COUNT, ("DEL", B)),
            (COUNT, ("EVAL", "return 1", 1, B)),
            (COUNT, ("SELECT", 1)),
            (("FT.DROPINDEX", "i", "DD"), ("HSET", B, "t", "tea")),
            (("FT.CREATE", "j", *SCHEMA), ("FLUSHALL",)),
        ):
            replies = client.pipeline([("MULTI",), ("HSET", A, "t", "tea"), search, write, ("EXEC",)])
            self.assertIn("runs after the commit", str(replies[3]))
            self.assertIn("EXECABORT", str(replies[4]))
        self.assertEqual([client.call("DBSIZE"), client.call("FT._LIST")], [0, [b"i"]])

    def test_a_broken_watch_runs_no_ft_command(self):
        first = self.routed(3, 0).servers[0]
        alone = self.server(cluster=False)
        for client, other, keys in ((self.raw(first), self.raw(first), (A, B, C)),
                                    (self.enterContext(alone.connect()), self.enterContext(alone.connect()), (A,))):
            for key in keys:
                client.call("WATCH", key)
                other.call("HSET", key, "t", "tea")
                self.assertIsNone(transaction(client, ("FT.CREATE", "i", *SCHEMA)))
                client.call("WATCH", key)
                self.assertEqual(
                    transaction(client, ("FT.CREATE", "i", *SCHEMA), ("HSET", key, "t", "milk"), COUNT), ["OK", 0, [0]]
                )
                client.call("FT.DROPINDEX", "i")

    def test_the_cluster_port_still_redirects_the_keys(self):
        first = self.routed(3, 0).servers[0]
        first.call("FT.CREATE", "i", *SCHEMA)
        with first.connect() as client:
            self.assertEqual(transaction(client, ("HSET", A, "t", "tea"), COUNT), [1, [1]])
            self.assertIn("MOVED", str(client.pipeline([("MULTI",), ("HSET", B, "t", "tea"), COUNT, ("EXEC",)])[1]))


class Hybrid(RouterCase):
    def rows(self, client, text, *more):
        reply = client.call("FT.HYBRID", "i", "SEARCH", text, *more, "PARAMS", 2, "q", vector(0))
        return [{name.decode(): value.decode() for name, value in zip(row[::2], row[1::2], strict=True)} for row in reply[3]]

    def test_both_methods_and_the_steps(self):
        client = self.raw(self.routed(3, 0).servers[0])
        client.call("FT.CREATE", "i", *SCHEMA)
        for key, text, x in (("both", "tea milk", 1), ("text", "tea tea", 9), ("near", "milk", 0), ("far", "milk", 5)):
            client.call("HSET", key, "t", text, "n", x, "v", vector(x))
        knn = ("VSIM", "@v", "$q", "KNN", 2, "K", 2)
        self.assertEqual(self.rows(client, "tea", *knn, "COMBINE", "RRF", 2, "CONSTANT", 0),
                         [{"__key": key, "__score": "1"} for key in ("both", "near", "text")])
        self.assertEqual(
            self.rows(
                client,
                "tea",
                "SCORER",
                "DISMAX",
                "YIELD_SCORE_AS",
                "a",
                *knn,
                "YIELD_SCORE_AS",
                "b",
                "COMBINE",
                "LINEAR",
                6,
                "ALPHA",
                1,
                "BETA",
                10,
                "YIELD_SCORE_AS",
                "sum",
                "LOAD",
                1,
                "@n",
            ),
            [{"b": "1", "sum": "10", "n": "0"}, {"a": "1", "b": "0.5", "sum": "6", "n": "1"}, {"a": "2", "sum": "2", "n": "9"}],
        )
        self.assertEqual(
            self.rows(
                client,
                "none",
                "VSIM",
                "@v",
                "$q",
                "RANGE",
                2,
                "RADIUS",
                30,
                "FILTER",
                "@n:[1 +inf]",
                "GROUPBY",
                0,
                "REDUCE",
                "SUM",
                1,
                "@n",
                "AS",
                "all",
            ),
            [{"all": "6"}],
        )
        self.assertEqual(self.rows(client, "tea", *knn, "LOAD", 1, "@__key", "SORTBY", 2, "@n", "DESC", "LIMIT", 1, 1),
                         [{"__key": "both", "n": "1"}])
        for wrong, error in ((("VSIM", "@t", "$q"), "not a VECTOR"), (("VSIM", "@v", "$other"), "No such parameter"),
                             ((*knn, "COMBINE", "RRF", 2, "ALPHA", 1), "ALPHA"), (("KNN", "@v", "$q"), "Expected VSIM")):
            self.assertIn(error, str(client.ask("FT.HYBRID", "i", "SEARCH", "tea", *wrong, "PARAMS", 2, "q", vector(0))))

    def test_ranks_do_not_depend_on_the_number_of_shards(self):
        results = []
        for shards, workers in ((1, 1), (3, 2)):
            client, dice = self.raw(self.routed(shards, 0, io_threads=workers).servers[0]), random.Random(1)
            client.call("FT.CREATE", "i", *SCHEMA)
            client.pipeline([("HSET", f"k{n}", "t", " ".join(dice.choices(["tea", "milk", "pot"], k=dice.randint(1, 5))),
                              "v", vector(dice.randrange(9), dice.randrange(9))) for n in range(400)])
            results.append(
                [
                    self.rows(client, "tea|pot", "VSIM", "@v", "$q", "KNN", 2, "K", 30, "COMBINE", method, 0, "LIMIT", 0, 100)
                    for method in ("RRF", "LINEAR")
                ]
            )
        self.assertEqual(results[0], results[1])
        self.assertGreater(len(results[0][0]), 40)


class Libraries(RouterCase):
    def named(self, server, library, **options):
        client = self.enterContext(server.connect(**options))
        client.call("CLIENT", "SETINFO", "LIB-NAME", library)
        return client

    def test_the_error_for_an_unknown_index_and_the_shape_of_replies(self):
        node = self.server(cluster=False)
        redis_py, valkey_py, glide = (
            self.named(node, name, protocol=3) for name in ("redis-py(redisvl)", "valkey-py", "GlidePy")
        )
        self.assertEqual(str(redis_py.ask("FT.INFO", "i")), "Unknown index name")
        for request in ("FT.INFO", "FT.DROPINDEX"):
            self.assertEqual(str(valkey_py.ask(request, "i")), "Unknown index name: `i` was not found")
        node.call("FT.CREATE", "i", *SCHEMA)
        self.assertEqual([type(client.call(*COUNT)) for client in (redis_py, valkey_py, glide)], [dict, dict, list])

    def test_jedis_may_send_each_change_to_all_primaries(self):
        servers = self.routed(3, 0).servers
        clients = [self.named(server, "jedis") for server in servers]
        for change in (("FT.CREATE", "i", *SCHEMA), ("FT.ALTER", "i", "SCHEMA", "ADD", "g", "TAG"), ("FT.ALIASADD", "a", "i"),
                       ("FT.ALIASDEL", "a")):
            self.assertEqual([client.ask(*change) for client in clients], ["OK"] * 3, change)
        self.assertIn("already exists", str(clients[0].ask("FT.CREATE", "i", "SCHEMA", "other", "TAG")))
        self.assertIn("Duplicate", str(servers[0].ask("FT.ALTER", "i", "SCHEMA", "ADD", "g", "TAG")))
        self.assertEqual([client.ask("FT.DROPINDEX", "i") for client in clients], ["OK"] * 3)

    def test_ft_drop_deletes_the_documents_unless_it_keeps_them(self):
        node = self.server(cluster=False)
        node.call("HSET", "k", "t", "tea")
        for option, keys in (("KEEPDOCS", 1), ("", 0)):
            node.call("FT.CREATE", "i", *SCHEMA)
            node.call("FT.DROP", "i", option)
            self.assertEqual([node.call("DBSIZE"), node.call("FT._LIST")], [keys, []])

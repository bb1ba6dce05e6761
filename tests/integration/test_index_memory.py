"""Indexes in a full node: a cache evicts keys for them, and another node says that one is missing."""

from integration.lib.marks import slow
from integration.lib.pages import metrics, readiness
from integration.lib.resp import ReplyError
from integration.lib.router import RouterCase
from integration.lib.transfer import run_all
from integration.lib.wait import until

MIB = 1 << 20


def words(first, count):
    return " ".join(f"w{number}" for number in range(first, first + count))


def fill(connection, size):
    for first in range(0, size // 10_000, 100):
        connection.pipeline([("SET", f"filler:{number}", "x" * 10_000, "EX", 3600) for number in range(first, first + 100)])


def count(connection, query="*"):
    reply = connection.ask("FT.SEARCH", "texts", query, "LIMIT", 0, 0)
    return reply if isinstance(reply, ReplyError) else reply[0]


class FullNode(RouterCase):
    def indexed_node(self, **directives):
        server = self.routed(1, 0, pages=True, io_threads=1, memory_limit="64mb", **directives).servers[0]
        connection = self.raw(server)
        connection.call("FT.CREATE", "texts", "PREFIX", 1, "text:", "SCHEMA", "body", "TEXT")
        run_all(connection, [("HSET", f"text:{number}", "body", words(number * 20, 20), "more", words(-number * 20, 20))
                             for number in range(1000)])
        return server, connection

    def test_a_cache_evicts_for_a_large_document_and_for_a_changed_index(self):
        server, connection = self.indexed_node(maxmemory_policy="volatile-lru")
        fill(connection, 64 * MIB)
        connection.call("HSET", "text:large", "body", words(10**6, 50_000))
        until(lambda: count(connection, "w1000001") == 1, 20, "the large document is found")
        fill(connection, 64 * MIB)
        connection.call("FT.ALTER", "texts", "SCHEMA", "ADD", "more", "TEXT")
        self.assertEqual((count(connection), server.info("guccho")["incomplete"]), (1001, ""))

    def test_a_query_that_does_not_fit_costs_a_cache_few_keys(self):
        _, connection = self.indexed_node(maxmemory_policy="volatile-lru")
        run_all(connection, [("HSET", f"text:{number}", "padding", "x" * 8000) for number in range(1000)])
        fill(connection, 64 * MIB)
        keys = connection.call("DBSIZE")
        for _ in range(2):
            self.assertIn("OOM", str(connection.ask("FT.SEARCH", "texts", "*", "LIMIT", 0, 1000))[:100])
        self.assertGreater(connection.call("DBSIZE"), 0.9 * keys)

    @slow
    def test_a_missing_index_is_a_reason_until_there_is_memory(self):
        server, connection = self.indexed_node()
        fill(connection, 64 * MIB)
        connection.pipeline([("DEL", f"filler:{number}") for number in range(200)])
        connection.call("HSET", "text:large", "body", words(10**6, 100_000))
        until(lambda: server.info("guccho")["incomplete"] == "IndexMissing", 20, "the node says what it lacks")
        self.assertIn("OOM", str(count(connection)))
        page = metrics(server)
        self.assertEqual((page["guccho_incomplete_stalled"], readiness(server)), (1, "ok"))
        self.assertGreater(page['guccho_incomplete_seconds{reason="IndexMissing"}'], 0)
        connection.call("DEL", *connection.call("KEYS", "filler:*"))
        until(lambda: count(connection) == 1001, 30, "the index is whole again")
        self.assertEqual(server.info("guccho")["incomplete"], "")

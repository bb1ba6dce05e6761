"""A long document is indexed whole and in steps, and one that no index can take is an error."""

import json
import time

from integration.lib.case import Case
from integration.lib.resp import ReplyError


def words(first, count):
    return " ".join(f"w{number}" for number in range(first, first + count))


class LongDocuments(Case):
    def indexed(self, *definition):
        self.node = self.server(cluster=False, io_threads=1, search_timeout=60_000)
        self.client = self.enterContext(self.node.connect(timeout=60))
        self.client.call("FT.CREATE", "i", *definition)

    def found(self, query, index="i"):
        reply = self.client.ask("FT.SEARCH", index, query, "NOCONTENT")
        return str(reply) if isinstance(reply, ReplyError) else b" ".join(reply[1:]).decode()

    def test_other_commands_run_while_it_is_indexed_and_removed(self):
        self.indexed("PREFIX", 1, "book", "SCHEMA", "t", "TEXT")
        query = self.enterContext(self.node.connect(timeout=60))
        for write, result in ((("HSET", "book", "t", words(0, 250_000)), [1, b"book"]), (("DEL", "book"), [0])):
            self.client.call(*write)
            # Each turn of the worker indexes for 2 ms, and the whole work takes longer than these round trips.
            self.assertEqual([self.client.call("INCR", "other") > 0 for _ in range(3)], [True] * 3)
            terms = self.client.call("FT.INFO", "i")
            self.assertIn(terms[terms.index("num_terms") + 1], range(1, 250_000) if write[0] == "DEL" else range(250_000))
            self.assertEqual(query.call("FT.SEARCH", "i", '"w249998 w249999"', "NOCONTENT"), result)

    def test_writes_during_the_steps_count(self):
        self.indexed("SCHEMA", "t", "TEXT", "n", "NUMERIC")
        for later, wanted in (
            ([("HSET", "book", "n", 1)], {"w0 w29999 @n:[1 1]": "book"}),
            ([("HSET", "book", "t", "short"), ("HSET", "note", "t", "w7")], {"w7": "note", "short": "book"}),
            ([("RENAME", "book", "moved")], {"w29999": "moved"}),
            ([("DEL", "book", "moved")], {"w29999": ""}),
            ([("FT.CREATE", "j", "SCHEMA", "t", "TEXT"), ("FT.ALTER", "i", "SCHEMA", "ADD", "g", "TAG")], {"w29999": "book"}),
        ):
            self.client.call("HSET", "book", "t", words(0, 30_000) + f" {time.monotonic_ns()}")
            self.client.pipeline(later)
            self.assertEqual({query: self.found(query) for query in wanted}, wanted)
        self.assertEqual(self.found("w29999", "j"), "book")

    def test_a_document_beyond_the_limits_fails_the_queries_of_its_index(self):
        self.indexed("ON", "JSON", "SCHEMA", "$.n", "AS", "n", "NUMERIC")
        self.client.call("FT.CREATE", "j", "ON", "JSON", "SCHEMA", "$.m", "AS", "m", "NUMERIC")
        self.client.call("JSON.SET", "small", "$", '{"n":1}')
        for mend in (("DEL", "wide"), ("JSON.SET", "wide", "$.n", '"no number"')):
            self.client.call("JSON.SET", "wide", "$", json.dumps({"n": [1] * 140_000, "m": 1}))
            self.assertRegex(self.found("@n:[1 1]"), "cannot take the key `wide`.*131072 values")
            self.assertEqual(self.found("@m:[1 1]", "j"), "wide")
            self.client.call(*mend)
            self.assertEqual(self.found("@n:[1 1]"), "small")

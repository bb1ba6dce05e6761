"""Imports from servers with modules for JSON, search or time series. Servers without one stand in for them."""

import contextlib
import select
import socket
import socketserver
import threading

from compat.test_import import AT_ONCE, ImportCase
from integration.lib.marks import slow
from integration.lib.resp import Connection, encode
from integration.lib.server import REDIS, VALKEY
from integration.lib.transfer import Program, run_all, uri
from integration.lib.wait import until

SILENT_SET = "redis.set_repl(redis.REPL_NONE) return redis.call('SET', KEYS[1], ARGV[1], unpack(ARGV, 2))"


@slow
class JsonOfValkey(ImportCase):
    def write(self, key, value, *options):
        """The key changes, and the stream has only a JSON command, which would fail at the target."""
        return [("EVAL", SILENT_SET, 1, key, value, *options), ("DEBUG", "REPLICATE", "JSON.CLEAR", key, "$.member")]

    def test_keys_take_their_values_from_the_source_and_no_later_write_counts_twice(self):
        source, node = self.server(VALKEY, cluster=False, enable_debug_command="yes", **AT_ONCE), self.server(cluster=False)
        program = self.follow(source, node)
        program.wait_following()
        with source.connect() as client:
            for turn in range(20):
                client.pipeline([*self.write("a", 10, "EX", 1000), ("INCR", "a"), ("RENAME", "a", f"b{turn}"),
                                 ("INCR", f"b{turn}"), ("COPY", f"b{turn}", "c", "DB", 1, "REPLACE"), ("INCR", f"b{turn}"),
                                 *self.write("gone", 1), ("DEL", "gone"), ("INCR", "plain")])
        Program("takeover", "--to", uri(node)).result()
        program.result()
        self.assertEqual(
            node.call("MGET", "a", "gone", "plain", *(f"b{turn}" for turn in range(20))), [None, None, b"20"] + [b"13"] * 20
        )
        self.assertGreater(node.call("TTL", "b0"), 0)
        with node.connect() as client:
            self.assertEqual(client.pipeline([("SELECT", 1), ("GET", "c")]), ["OK", b"12"])

    def test_a_user_without_the_right_to_dump_is_told(self):
        source, node = self.server(VALKEY, cluster=False, enable_debug_command="yes", **AT_ONCE), self.server(cluster=False)
        source.call("ACL", "SETUSER", "default", "-dump")
        program = self.follow(source, node)
        program.wait_following()
        with source.connect() as client:
            client.pipeline(self.write("a", 1))
        self.assertIn("reads the key by DUMP", program.error())


class WithModule(socketserver.ThreadingTCPServer):
    """Stands before a server, and lets a Guccho node answer the commands that begin with `prefix`."""

    daemon_threads = True

    def __init__(self, server, module, prefix):
        super().__init__(("127.0.0.1", 0), None)
        self._server, self._module, self._mark, self.port = server, module, b"\r\n" + prefix, self.server_address[1]
        self.changes = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, client, _address):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self._server.port)) as server, \
                Connection(self._module.port) as module:
            while True:
                for side in select.select([client, server], [], [])[0]:
                    if not (data := side.recv(1 << 16)):
                        return
                    if side is client and self._mark in data:
                        module.send(data)
                        reply = b"".join(module.read_with_bytes()[1] for _ in range(data.count(self._mark)))
                        for old, new in self.changes.items():
                            reply = reply.replace(old, new)
                        client.sendall(reply)
                    else:
                        (server if side is client else client).sendall(data)


class Indexes(ImportCase):
    def setUp(self):
        super().setUp()
        self.source = self.server(REDIS, cluster=False, enable_debug_command="yes", **AT_ONCE)
        self.search, self.node = self.server(cluster=False), self.server(cluster=False)
        self.front = WithModule(self.source, self.search, b"FT.")
        self.addCleanup(self.front.server_close)
        self.addCleanup(self.front.shutdown)
        self.source.call("HSET", "k:1", "t", "grüne Tees", "g", "A;b")
        self.search.call(
            "FT.CREATE",
            "first",
            "PREFIX",
            1,
            "k:",
            "LANGUAGE",
            "german",
            "STOPWORDS",
            1,
            "der",
            "SCHEMA",
            "t",
            "AS",
            "name",
            "TEXT",
            "WEIGHT",
            2,
            "SORTABLE",
            "g",
            "TAG",
            "SEPARATOR",
            ";",
            "CASESENSITIVE",
            "v",
            "VECTOR",
            "HNSW",
            8,
            "TYPE",
            "FLOAT16",
            "DIM",
            3,
            "DISTANCE_METRIC",
            "COSINE",
            "M",
            5,
        )

    def start_import(self, *flags):
        return self.start("import", "--from", f"redis://127.0.0.1:{self.front.port}", "--to", uri(self.node), *flags)

    def change(self, *command):
        self.search.call(*command)
        self.source.call("DEBUG", "REPLICATE", *command)

    def test_they_arrive_and_follow_the_source(self):
        program = self.start_import()
        program.wait_following()
        self.assertEqual(self.node.call("FT.INFO", "first")[:8], self.search.call("FT.INFO", "first")[:8])
        self.assertEqual(self.node.call("FT.SEARCH", "first", "der grün @g:{A}", "NOCONTENT"), [1, b"k:1"])
        self.change("FT.CREATE", "second", "SCHEMA", "g", "TAG")
        self.change("FT.ALIASADD", "live", "second")
        self.change("FT.DROPINDEX", "first")
        until(lambda: self.node.ask("FT._LIST") == [b"second"], 20, "the target has the new definitions")
        self.source.call("EVAL", "redis.set_repl(redis.REPL_NONE) return redis.call('DEL', 'k:1')", 0)
        self.change("FT.DROPINDEX", "second", "DD")
        until(lambda: [self.node.ask("FT._LIST"), self.node.ask("DBSIZE")] == [[], 0], 20, "the documents are gone too")
        Program("takeover", "--to", uri(self.node)).result()
        self.assertEqual(program.result()["skippedModuleCommands"], 1)

    def test_an_index_that_cannot_be_read_whole_is_named(self):
        self.search.call("FT.CREATE", "sounds", "SCHEMA", "t", "TEXT", "NOSTEM")
        self.front.changes = {b"$6\r\nNOSTEM\r\n": encode("PHONETIC").partition(b"\r\n")[2]}
        self.assertRegex(self.start_import().error(), '"sounds".*PHONETIC is not supported')
        self.start_import("--skip-modules").wait_following()
        self.assertEqual(self.node.call("FT._LIST"), [b"first"])


# RedisTimeSeries 1.12.2 dumps this after TS.ADD t 1000 1.5. It has version 8 of the format, and no duplicate policy.
SERIES_OF_REDIS_7 = (b"\a\x81M \xc1\xf96\x0f\x10\b\x05\x01t\x02\x00\x02P\x00\x02\x02\x02C\xe8\x04\x00\x00\x00\x00\x00\x00\xf8?"
                     b"\x02\x01\x02\x00\x02\x00\x02\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00\x02\x00\x02\x00\x02\x01\x02P\x00"
                     b"\x02\x01\x02\x00\x02\x81?\xf8\x00\x00\x00\x00\x00\x00\x02C\xe8\x02C\xe8\x02\x00"
                     b"\x02\x81?\xf8\x00\x00\x00\x00\x00\x00\x02 \x02 \x05\xc36P\x00\x01\x00\x00" + b"\xe0\xff\x00" * 15
                     + b"\xe0{\x00\x01\x00\x00\x00\x0c\x00\xa7\xd1\x18\xae\xfa:\xd3G")


class TimeSeries(ImportCase):
    def with_rules_outside_the_payloads(self, destination):
        """Returns a source whose TS.INFO shows two rules that its DUMP omits."""
        source, module = self.server(cluster=False), self.server(cluster=False)
        for server in (source, module):
            with server.connect() as client:
                run_all(client, [*(("TS.CREATE", key) for key in (destination, "{s}max", "alone")), ("SET", "text", "x"),
                                 *(("TS.ADD", "s", time, time) for time in (1, 14, 15)), ("EXPIRE", "s", 1000)])
        module.call("TS.CREATERULE", "s", destination, "AGGREGATION", "sum", 10, 3)
        module.call("TS.CREATERULE", "s", "{s}max", "AGGREGATION", "max", 20)
        source.call("ACL", "SETUSER", "default", "-psync")
        front = WithModule(source, module, b"TS.")
        self.addCleanup(front.server_close)
        self.addCleanup(front.shutdown)
        return f"127.0.0.1:{front.port}", module

    def test_a_scan_brings_the_rules_with_their_open_buckets(self):
        source, _ = self.with_rules_outside_the_payloads("sums")
        for keys in ([], ["--match", "*"]):
            with self.subTest(keys=keys):
                node = self.server(cluster=False)
                Program("import", "--from", source, "--to", uri(node), *keys).result()
                Program("takeover", "--to", uri(node)).result()
                self.assertEqual(Program("compare", "--from", source, "--to", uri(node)).result()["keys"], 5)
                node.call("TS.MADD", "s", 22, 1, "s", 23, 1)
                self.assertEqual([node.call("TS.RANGE", key, "-", "+") for key in ("sums", "{s}max", "alone")],
                                 [[[13, "30"]], [[0, "15"]], []])
                self.assertGreater(node.call("TTL", "s"), 0)

    def test_a_scan_stops_at_rules_that_it_cannot_bring(self):
        (source, module), cluster = self.with_rules_outside_the_payloads("sums"), self.cluster(2, 0)
        arguments = ("import", "--from", source, "--to", uri(cluster.servers[0]))
        self.assertIn('rule from "s" to "sums" has its keys in two slots', Program(*arguments).error())
        module.call("ACL", "SETUSER", "default", "-ts.info")
        self.assertIn("with the right +ts.info", Program(*arguments).error())
        self.assertEqual([server.call("DBSIZE") for server in cluster.servers], [0, 0])

    def test_an_unset_duplicate_policy_equals_the_default(self):
        source, node = self.server(cluster=False), self.server(cluster=False)
        source.call("RESTORE", "t", 0, SERIES_OF_REDIS_7)
        node.call("TS.ADD", "t", 1000, 1.5)
        arguments = ("compare", "--from", uri(source), "--to", uri(node))
        self.assertEqual(Program(*arguments).result()["keys"], 1)
        node.call("TS.ALTER", "t", "DUPLICATE_POLICY", "last")
        self.assertEqual(Program(*arguments).end()["result"]["different"], 1)

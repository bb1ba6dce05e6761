"""Search on one node beside each feature that changes, carries or guards keys."""

import re
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from integration.lib.archive_case import ArchiveCase, write
from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.server import ROOT
from integration.lib.transfer import Program, uri
from integration.lib.wait import until
from integration.search_model import Model

FILL = "for i = 1, ARGV[1] do redis.call('HSET', 'k:' .. i, 't', 'all a' .. i .. ' b' .. i .. ' c' .. i, 'n', i) end"


class OnOneNode(Case):
    def indexed(self, **directives):
        self.node = self.server(cluster=False, enable_debug_command="yes", **directives)
        self.node.call("FT.CREATE", "i", "PREFIX", 1, "k:", "SCHEMA", "n", "NUMERIC")
        return self.node

    def found(self, query="@n:[0 +inf]"):
        return b" ".join(self.node.call("FT.SEARCH", "i", query, "NOCONTENT")[1:]).decode()

    def test_the_example_of_the_manual(self):
        node = self.server(cluster=False)
        example = re.findall(r"^    > (.*)\n    (.*)$", Path(ROOT, "docs/search.md").read_text(), re.MULTILINE)
        printed = subprocess.check_output(["redis-cli", "-2", "--json", "-p", str(node.port)], text=True,
                                          input="\n".join(line for line, _ in example))
        self.assertEqual(printed.strip().split("\n"), [reply for _, reply in example])

    def test_each_way_to_change_a_key(self):
        node = self.indexed()
        node.call("CONFIG", "SET", "cluster-enabled", "yes")
        for request, wanted in (("HSET k:a n 1", "k:a"), ("COPY k:a k:b", "k:a k:b"), ("RENAME k:a other", "k:b"),
                                ("RENAME other k:c", "k:b k:c"), ("HSET k:b n wrong", "k:c"), ("HSET k:b n -1", "k:c"),
                                ("HINCRBY k:b n 1", "k:b k:c"), ("MOVE k:b 1", "k:c"), ("SWAPDB 0 1", "k:b"),
                                ("HSET k:a n 1", "k:a k:b"), ("DEBUG RELOAD", "k:a k:b"), ("SET k:a string", "k:b"),
                                (f"CLUSTER FLUSHSLOT {node.call('CLUSTER', 'KEYSLOT', 'k:b')}", "")):
            node.call(*request.split())
            self.assertEqual(self.found(), wanted, request)

    def test_expired_keys_and_fields_are_hidden_before_they_are_deleted(self):
        node = self.indexed()
        with node.connect() as client:
            client.pipeline([*(("HSET", f"k:{name}", "n", 1, "other", 1) for name in "abc"), ("PEXPIRE", "k:a", 100),
                             ("HPEXPIRE", "k:b", 100, "FIELDS", 1, "n"), ("CLIENT", "PAUSE", 20_000, "WRITE")])
        time.sleep(0.15)
        self.assertEqual([self.found(), self.found("*")], ["k:c", "k:b k:c"])
        node.call("CLIENT", "UNPAUSE")

    def test_definitions_return_from_the_append_only_file(self):
        node = self.indexed(appendonly="yes", appendfsync="always")
        node.call("HSET", "k:a", "t", "word")
        node.call("FT.ALTER", "i", "SCHEMA", "ADD", "t", "TEXT")
        node.kill()
        node.start()
        self.assertEqual(self.found("word"), "k:a")
        node.call("FLUSHDB")
        node.kill()
        node.start()
        self.assertEqual(node.call("FT._LIST"), [])

    def test_a_user_needs_the_right_to_all_keys_of_each_prefix(self):
        node = self.indexed()
        node.call("FT.CREATE", "wide", "PREFIX", 2, "k:", "secret:", "SCHEMA", "n", "TAG")
        for keys, may_search in (("~k:", False), ("~k:a*", False), ("%W~k*", False), ("~*:", False), ("%R~k*", True)):
            node.call("ACL", "SETUSER", "user", "reset", "on", ">pw", keys, "+@search", "+cluster")
            with node.connect() as user:
                user.call("AUTH", "user", "pw")
                self.assertEqual(user.ask("FT.SEARCH", "i", "*") == [0], may_search, keys)
                for request in ("FT.SEARCH wide *", "FT.AGGREGATE wide *", "FT.TAGVALS wide n", "FT.INFO wide",
                                "FT.CURSOR READ wide 1", "FT.DROPINDEX wide", "FT.DROPINDEX i DD", "FT.ALIASADD a wide",
                                "FT.CREATE all SCHEMA n TAG", "CLUSTER SEARCH x", "CLUSTER SETINDEXES x",
                                "CLUSTER USEINDEXES x"):
                    self.assertIn("NOPERM", str(user.ask(*request.split())), request)

    @slow
    def test_an_index_that_does_not_fit_leaves_nothing(self):
        node = self.indexed(io_threads=1)
        node.call("EVAL", FILL, 0, 100_000)  # more keys than a worker notes in one turn
        self.assertEqual(node.call("FT.SEARCH", "i", "*", "LIMIT", 0, 0, "TIMEOUT", 0), [100_000])
        self.assertIn("Timeout", str(node.ask("FT.AGGREGATE", "i", "*", "LOAD", "*", "TIMEOUT", 1)))
        time.sleep(0.3)  # INFO's figures are up to 0.1 s old
        used = int(node.info()["used_memory"])
        node.call("CONFIG", "SET", "maxmemory", used + (2 << 20))
        for request in ("FT.CREATE words SCHEMA t TEXT", "FT.ALTER i SCHEMA ADD t TEXT"):
            self.assertIn("OOM", str(node.ask(*request.split())))
            self.assertEqual([node.call("FT._LIST"), self.found("all"), self.found("@n:[7 7]")], [[b"i"], "", "k:7"])
        node.call("FT.DROPINDEX", "i")
        until(lambda: node.info()["search_memory_bytes"] == "0", 20, "the indexes are freed")
        self.assertLess(int(node.info()["used_memory"]), used - (2 << 20))

    @slow
    def test_many_large_results_stay_within_the_memory_limit(self):
        node = self.indexed(io_threads=2, memory_limit="100mb")
        with node.connect() as client:
            client.pipeline([("HSET", f"k:{number}", "n", 1, "long", "x" * 10_000) for number in range(2000)])
        clients = [self.enterContext(node.connect()) for _ in range(150)]
        for client in clients:
            client.send(encode("FT.SEARCH", "i", "*", "LIMIT", 0, 90, "TIMEOUT", 0))
        with ThreadPoolExecutor(len(clients)) as pool:
            replies = set(pool.map(lambda client: str(client.read())[:3], clients))
        self.assertEqual(replies - {"OOM"}, {"[20"})
        peak_kb = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[1]
        self.assertLess(int(peak_kb), 120 << 10)  # with the program's own pages, which do not count

    @slow
    def test_a_full_node_indexes_a_long_text_and_can_delete_its_documents(self):
        node = self.indexed(io_threads=2, memory_limit="64mb")
        node.call("FT.ALTER", "i", "SCHEMA", "ADD", "t", "TEXT")
        node.call("HSET", "k:long", "t", "several repeated words " * 45_000)
        self.assertEqual(self.found("repeated"), "k:long")
        with node.connect() as client:
            for batch in range(100):
                replies = client.pipeline([("HSET", f"k:{batch}:{number}", "n", 1, "long", "x" * 900) for number in range(500)])
        self.assertIn("OOM", str(replies))
        node.call("FT.DROPINDEX", "i", "DD")
        self.assertEqual(node.call("DBSIZE"), 0)

    def test_the_cursors_of_an_index_end_with_it(self):
        node = self.indexed()
        node.call("FT.CREATE", "other", "SCHEMA", "n", "NUMERIC")
        node.call("EVAL", FILL, 0, 3)
        cursors = [node.call("FT.AGGREGATE", index, "*", "WITHCURSOR", "COUNT", 1)[1] for index in ("i", "other")]
        node.call("FT.DROPINDEX", "i")
        until(lambda: node.info()["search_cursors"] == "1", 10, "the cursor is freed")
        self.assertEqual(node.call("FT.CURSOR", "READ", "other", cursors[1])[1], cursors[1])

    def test_pasted_text_is_found_and_highlighted(self):
        node = self.indexed()
        node.call("FT.ALTER", "i", "SCHEMA", "ADD", "t", "TEXT")
        node.call("HSET", "k:a", "t", "dry “red” wines")
        search = ("FT.SEARCH", "i", "dry\u00a0wine")
        self.assertEqual(node.call(*search, "HIGHLIGHT")[2][1].decode(), "<b>dry</b> “red” <b>wines</b>")
        self.assertEqual(node.call("FT.SEARCH", "i", "red", "HIGHLIGHT")[2][1].decode(), "dry “<b>red</b>” wines")
        self.assertEqual(node.call("FT.SEARCH", "i", "dry\u00a0wines", "VERBATIM", "NOCONTENT"), [1, b"k:a"])

    def test_the_errors_that_clients_match(self):
        node = self.indexed()
        for request, error in (("FT.INFO x", "Unknown index name: `x` was not found"), ("FT.DROPINDEX x", "Unknown Index name"),
                               ("FT.SEARCH x *", "x: no such index"), ("FT.CREATE i SCHEMA n TAG", "Index already exists"),
                               ("FT.SEARCH i a|)", "Syntax error at offset 2.*"),
                               ("FT.CREATE j ON JSON SCHEMA $[ AS a TAG", "Invalid JSONPath.*offset 2.*"),
                               ("EVAL redis.call('FT._LIST') 0", "ERR A script cannot run FT commands.*")):
            self.assertRegex(str(node.ask(*request.split())), f"^{error}$")
        self.assertEqual(list(node.info("errorstats")), ["errorstat_ERR"])


@slow
class Transfers(ArchiveCase):
    def setUp(self):
        super().setUp()
        source, self.port = self.routed(2, cluster_node_timeout=15000)
        self.source, self.target = source.servers[0], self.routed(3, cluster_node_timeout=15000)[0].servers[0]
        self.first, self.second = Model("hash", 1), Model("json", 1)
        write(self.port, self.first.create(), *self.first.fill(), *self.second.fill())
        self.target.call("FT.CREATE", "own", "SCHEMA", "t", "TEXT")

    def test_the_archive_restores_the_definitions_of_each_moment(self):
        archive = self.archive(self.source)
        early = archive.checkpoint()
        write(self.port, self.second.create(), ("FT.DROPINDEX", "hash"))
        for moment, model in ((archive.checkpoint(), self.second), (early, self.first)):
            archive.restore(self.target, moment, "--replace").result()
            self.assertEqual(self.target.call("FT._LIST"), [model.index.encode()])
            model.check(self.target.ask)

    def test_a_restore_whose_indexes_do_not_fit_deletes_nothing(self):
        source, target, place = self.server(cluster=False), self.server(cluster=False), self.folder()
        source.call("EVAL", FILL, 0, 10_000)
        source.call("FT.CREATE", "words", "SCHEMA", "t", "TEXT")
        source.call("HSET", "k:number", "t", 1)
        source.call("FT.CREATE", "failing", "SCHEMA", "t", "NUMERIC")  # one document, and 10,000 failures
        Program("backup", "--from", uri(source), "--to", place).result()
        used, of_indexes = (int(source.info()[name]) for name in ("used_memory", "search_memory_bytes"))
        target.call("SET", "own", 1)
        target.call("CONFIG", "SET", "maxmemory", used - of_indexes // 2)
        restore = ("restore", "--from", place, "--to", uri(target), "--replace")
        self.assertIn("too small", Program(*restore).error())
        self.assertEqual(target.call("KEYS", "*"), [b"own"])
        target.call("CONFIG", "SET", "maxmemory", used + of_indexes // 4)
        Program(*restore).result()
        self.assertEqual(target.call("FT.SEARCH", "words", "all", "LIMIT", 0, 0), [10_000])

    def test_an_import_by_scan_keeps_the_targets_own_index(self):
        write(self.port, ("ACL", "SETUSER", "scanner", "on", "nopass", "~*", "+@all", "-psync", "-sync"))
        Program("import", "--from", uri(self.source).replace("//", "//scanner:any@"), "--to", uri(self.target)).result()
        self.assertEqual(self.target.call("FT._LIST"), [b"hash", b"own"])
        self.first.check(self.target.ask)

    def test_an_import_follows_the_definitions(self):
        self.start("import", "--from", uri(self.source), "--to", uri(self.target)).wait_following()
        self.first.check(self.target.ask)
        write(self.port, self.second.create(), ("FT.DROPINDEX", "hash"))
        Program("takeover", "--to", uri(self.target)).result()
        self.assertEqual(self.target.call("FT._LIST"), [b"json", b"own"])
        self.second.check(self.target.ask)

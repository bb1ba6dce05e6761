"""A restore's check knows the memory of indexes at the target, and a standby has its source's definitions."""

import json
import random

from integration.lib.archive_case import ArchiveCase
from integration.lib.marks import slow
from integration.lib.transfer import Program, run_all, uri
from integration.lib.wait import until

INDEXES = [("FT.CREATE", "texts", "PREFIX", 1, "text:", "SCHEMA", "body", "TEXT", "id", "TAG", "n", "NUMERIC"),
           ("FT.CREATE", "points", "ON", "JSON", "PREFIX", 1, "point:", "SCHEMA", "$.name", "AS", "name", "TEXT", "SORTABLE",
            "$.at", "AS", "at", "VECTOR", "HNSW", 6, "TYPE", "FLOAT32", "DIM", 8, "DISTANCE_METRIC", "L2")]


def write_documents(server):
    """Most words occur at each worker, so the dictionaries grow with the workers."""
    rng = random.Random(1)
    words = [f"w{number}" for number in range(10_000)]
    texts = [("HSET", f"text:{n}", "body", " ".join(rng.choices(words, k=30)), "id", f"id{n}", "n", n) for n in range(5000)]
    points = [("JSON.SET", f"point:{n}", "$", json.dumps({"name": rng.choice(words), "at": [rng.random() for _ in range(8)]}))
              for n in range(2000)]
    with server.connect() as connection:
        run_all(connection, [*texts, *points])


def data_bytes(server):
    until(lambda: server.info("guccho")["incomplete"] == "", 30, "the indexes are built")
    return int(server.info("memory")["mem_account_data"])


class Room(ArchiveCase):
    def node(self, **directives):
        return self.cluster(1, 0, **directives).servers[0]

    def indexed(self, server):
        for definition in INDEXES:
            server.call(*definition)
        return server

    def expect_estimate(self, target, *source):
        restore = ("restore", "--from", *source, "--to", uri(target))
        estimate = Program(*restore, "--dry-run").result()["primaries"][0]["bytes"]
        before = data_bytes(target)
        Program(*restore).result()
        self.assertAlmostEqual(estimate / (data_bytes(target) - before), 1, delta=0.07)

    def test_the_estimate_follows_the_targets_workers_and_indexes(self):
        source, with_indexes, without = self.node(io_threads=1), self.folder(), self.folder()
        write_documents(source)
        Program("backup", "--from", uri(source), "--to", without).result()
        Program("backup", "--from", uri(self.indexed(source)), "--to", with_indexes).result()
        self.expect_estimate(self.node(io_threads=1), with_indexes)
        self.expect_estimate(self.node(io_threads=16), with_indexes)
        self.expect_estimate(self.indexed(self.node(io_threads=4)), without)

    @slow
    def test_the_archive_counts_documents_and_definitions_that_came_after_its_base(self):
        source = self.node(io_threads=1)
        archive = self.archive(source)
        write_documents(self.indexed(source))
        data_bytes(source)
        self.expect_estimate(self.node(io_threads=8), archive.place, "--at", archive.checkpoint())

    @slow
    def test_a_target_with_more_workers_refuses_and_keeps_its_keys(self):
        source, folder = self.indexed(self.node(io_threads=1, appendonly="yes")), self.folder()
        write_documents(source)
        Program("backup", "--from", uri(source), "--to", folder).result()
        target = self.node(io_threads=16, maxmemory=data_bytes(source) * 3 // 2)
        target.call("SET", "old", 1)
        for words in (("restore", "--from", folder), ("restore", "--from", f"{source.directory}/appendonlydir"),
                      ("import", "--from", uri(source))):
            self.assertIn("too small", Program(*words, "--to", uri(target), "--replace").error())
            self.assertEqual(target.call("GET", "old"), b"1")

    @slow
    def test_a_first_import_counts_the_targets_own_indexes(self):
        source = self.node(io_threads=1)
        write_documents(source)
        target = self.indexed(self.node(io_threads=4, maxmemory=2 * data_bytes(source)))
        self.assertIn("too small", Program("import", "--from", uri(source), "--to", uri(target)).error())


class Definitions(ArchiveCase):
    @slow
    def test_a_standby_follows_its_restored_source_and_compare_sees_each_difference(self):
        source, standby = (self.cluster(primaries, 0).servers[0] for primaries in (2, 3))
        both, folder = ("--from", uri(source), "--to", uri(standby)), self.folder()

        def create(server, name):
            server.call("FT.CREATE", name, "SCHEMA", "n", "NUMERIC")

        def expect_names(*names):
            until(lambda: sorted(standby.call("FT._LIST")) == list(names), 30, f"the standby has {names}")

        create(source, "good")
        source.call("FT.ALIASADD", "live", "good")
        Program("backup", "--from", uri(source), "--to", folder).result()
        follower = self.start("import", *both)
        create(source, "bad")
        source.call("FT.ALIASUPDATE", "live", "bad")
        expect_names(b"bad", b"good")
        follower.kill()
        self.start("import", *both).wait_following()
        source.call("FT.DROPINDEX", "good")
        expect_names(b"bad")
        Program("restore", "--from", folder, "--to", uri(source), "--replace").result()
        expect_names(b"good")
        Program("takeover", "--to", uri(standby)).result()
        self.assertEqual(Program("compare", *both).result()["indexes"], [])

        standby.call("FT.ALIASDEL", "live")
        standby.call("FT.ALTER", "good", "SCHEMA", "ADD", "other", "TAG")
        create(standby, "own")
        compare = Program("compare", *both)
        self.assertEqual([(each["kind"], each["name"]) for each in compare.end()["result"]["indexes"]],
                         [("definition", '"good"'), ("missing", '"live"')])
        self.assertEqual(compare.process.returncode, 1)
        source.call("FT.ALIASDEL", "live")
        source.call("FT.DROPINDEX", "good")
        self.assertEqual(Program("compare", *both).end()["result"]["indexes"], [{"kind": "extra", "name": '"good"'}])

"""Bloom filters, suggestions and an index that folds accents open from each kind of file of release 0.5.0."""

import itertools

from compat.test_files import RELEASED
from integration.lib.files import FilesCase, copy_released, serve_all
from integration.lib.router import RouterCase
from integration.lib.transfer import Program, uri
from integration.lib.wait import until

FILES = RELEASED / "0a889af4/filters"
# Each filter's capacity, layers, items and expansion.
SHAPES = {"grown": [260, 3, 100, 3], "full": [10, 1, 10, None], "default": [100, 1, 1, 2], "inserted": [500, 1, 2, 2]}
EXPIRY = 9999999999999  # of `inserted` and `streets`


def numbers_in(client, key):
    return list(itertools.compress(range(1000), client.call("BF.MEXISTS", key, *range(1000))))


def shape_of(client, key):
    capacity, _size, *rest = client.call("BF.INFO", key)[1::2]
    return [capacity, *rest]


class ReleasedFilters(FilesCase, RouterCase):
    def expect_values(self, client):
        self.assertEqual({key: shape_of(client, key) for key in SHAPES}, SHAPES)
        # The numbers above 100 are the false positives that the release gave. Other bits or another hash would change them.
        self.assertEqual(numbers_in(client, "grown"), [*range(100), 331, 342, 572])
        self.assertEqual(numbers_in(client, "full"), [*range(10), 154, 331, 342, 591, 854])
        self.assertIn("full", str(client.ask("BF.ADD", "full", "another")))
        self.assertEqual([client.call("BF.MEXISTS", key, "alice", "bob", "carol") for key in ("default", "inserted")],
                         [[1, 0, 0], [0, 1, 1]])
        self.assertEqual(client.call("FT.SUGGET", "cities", "ber", "WITHSCORES", "WITHPAYLOADS"),
                         [b"Bern", b"5.656854152679443", b"ch", b"Berlin", b"1.5", b"de"])
        self.assertEqual(client.call("FT.SUGGET", "streets", "STRASS"), ["Straße".encode()])

    def expect_all(self, client):
        self.expect_values(client)
        self.assertEqual([client.call("PEXPIRETIME", key) for key in ("inserted", "streets")], [EXPIRY] * 2)
        for index, word in (("folded", "creme"), ("exact", "crème")):
            until(lambda index=index, word=word: client.ask("FT.SEARCH", index, word, "NOCONTENT") == [1, b"dish:1"], 30,
                  f"{index} finds {word}")
        self.assertEqual(client.call("FT.SEARCH", "exact", "creme"), [0])

    def test_the_snapshot_file_and_the_aof(self):
        for appendonly, source in (("no", "disk"), ("yes", "append only file")):
            with self.subTest(source):
                server = self.unstarted(appendonly=appendonly)
                copy_released(FILES / "node", server.directory)
                self.expect_all(serve_all(server.start()))
                self.assertIn(f"DB loaded from {source}", server.log())

    def test_the_payloads(self):
        server = self.node()
        for path in (FILES / "payloads").glob("*.dump"):
            server.call("RESTORE", path.stem, 0, path.read_bytes())
        self.expect_values(server)

    def test_the_backup_and_the_aof_fill_a_cluster_of_another_size(self):
        target = self.routed(2, 0).servers[0]
        for place in ("backups", "node/appendonlydir"):
            with self.subTest(place):
                Program("restore", "--from", FILES / place, "--to", uri(target), "--replace").result()
                self.expect_all(self.raw(target))

    def test_the_archive_is_restored_at_two_times(self):
        target = self.routed(2, 0).servers[0]
        client = self.raw(target)
        Program("restore", "--from", FILES / "archive", "--to", uri(target), "--at", "2027-01-05T14:13:43.878Z").result()
        self.assertEqual(shape_of(client, "grown"), [80, 2, 50, 3])
        self.assertEqual(client.call("FT.SUGGET", "cities", "ber"), [b"Berlin", b"Bergen", b"Bern"])
        self.assertEqual(client.call("FT._LIST"), [b"folded"])
        Program("restore", "--from", FILES / "archive", "--to", uri(target), "--at", "latest", "--replace").result()
        self.expect_all(client)

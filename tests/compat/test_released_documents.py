"""JSON documents, index definitions and aliases open from each kind of file of each release since 0.4.0."""

import json
import struct

from compat.test_files import RELEASED
from integration.lib.files import FilesCase, copy_released, serve_all
from integration.lib.router import RouterCase
from integration.lib.transfer import Program, uri
from integration.lib.wait import until

DOCUMENTS = {
    "item:1": {"name": "Green tea", "price": 5, "at": [0, 0], "tags": ["drink", "hot"]},
    "item:2": {"name": "Pot for all teas", "price": 30.5, "at": [3, 4], "size": {"litres": 1.5, "lid": True}},
    "item:3": {"name": "Crème \"brûlée\"\n", "price": -9007199254740993, "at": [6, 8], "note": None},
    "long": list(range(600)),
}
EXPIRY = 9999999999999  # of item:2
ORIGIN = struct.pack("<2f", 0, 0)


def nearest(client, index):
    """The two keys whose vectors are nearest to the origin, with their squared distances."""
    return client.call("FT.SEARCH", index, "*=>[KNN 2 @at $p AS d]", "PARAMS", 2, "p", ORIGIN, "RETURN", 1, "d", "DIALECT", 2)


class ReleasedDocuments(FilesCase, RouterCase):
    files = RELEASED / "3cb09ee9/documents"
    time_of_the_base = "2027-01-03T14:03:52.791Z"

    def expect_documents(self, client):
        self.assertEqual({key: json.loads(client.call("JSON.GET", key)) for key in DOCUMENTS}, DOCUMENTS)

    def expect_all(self, client):
        self.expect_documents(client)
        self.assertEqual(client.call("PEXPIRETIME", "item:2"), EXPIRY)
        self.assertEqual(sorted(client.call("FT._LIST")), [b"items", b"notes"])
        for name in ("items", "shop"):
            until(lambda name=name: isinstance(client.ask("FT.SEARCH", name, "*"), list), 30, f"{name} is built")
            self.assertEqual(client.call("FT.SEARCH", name, "tea", "SORTBY", "price", "DESC", "NOCONTENT"),
                             [2, b"item:2", b"item:1"])
            self.assertEqual(nearest(client, name), [2, b"item:1", [b"d", b"0"], b"item:2", [b"d", b"25"]])
        for name in ("notes", "diary"):
            self.assertEqual(client.call("FT.SEARCH", name, "@text:boil @kind:{recipe}", "NOCONTENT"), [1, b"note:1"])
            self.assertEqual(nearest(client, name), [2, b"note:2", [b"d", b"1"], b"note:1", [b"d", b"4"]])

    def test_the_snapshot_file_and_the_aof(self):
        for appendonly, source in (("no", "disk"), ("yes", "append only file")):
            with self.subTest(source):
                server = self.unstarted(appendonly=appendonly)
                copy_released(self.files / "node", server.directory)
                self.expect_all(serve_all(server.start()))
                self.assertIn(f"DB loaded from {source}", server.log())

    def test_the_payloads(self):
        server = self.node()
        for path in (self.files / "payloads").glob("*.dump"):
            server.call("RESTORE", path.stem.replace("_", ":"), 0, path.read_bytes())
        self.expect_documents(server)

    def test_the_backup_fills_a_cluster_of_another_size(self):
        target = self.routed(2, 0).servers[0]
        Program("restore", "--from", self.files / "backups", "--to", uri(target)).result()
        self.expect_all(self.raw(target))

    def test_the_archive_is_restored_at_two_times(self):
        target = self.routed(2, 0).servers[0]
        client = self.raw(target)
        Program("restore", "--from", self.files / "archive", "--to", uri(target), "--at", self.time_of_the_base).result()
        self.assertEqual(client.call("JSON.GET", "item:1", "$.price"), b"[4]")
        self.assertEqual(client.call("FT.SEARCH", "shop", "@price:[0 10]", "NOCONTENT"), [1, b"item:1"])
        self.assertEqual(client.call("FT._LIST"), [b"items"])
        Program("restore", "--from", self.files / "archive", "--to", uri(target), "--at", "latest", "--replace").result()
        self.expect_all(client)


class ReleasedDocumentsWithChecksums(ReleasedDocuments):
    files = RELEASED / "0a889af4/documents"
    time_of_the_base = "2027-01-05T14:13:36.572Z"

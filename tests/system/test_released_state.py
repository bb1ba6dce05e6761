"""The state directory and the import of a release go on. Their ports are fixed, so each test gets a network of its own."""

import json
import unittest
from pathlib import Path

from integration.lib.files import FilesCase, copy_released
from integration.lib.local import LocalCluster
from integration.lib.resp import Connection
from integration.lib.server import ROOT
from integration.lib.transfer import Program, uri
from integration.lib.wait import until
from system.isolation import isolate


class ReleasedState(unittest.TestCase):
    def client_of(self, commit):
        """Starts the cluster that this commit left, with the same six nodes."""
        isolate()
        self.cluster = cluster = LocalCluster(3, 1)
        self.addCleanup(cluster.remove)
        self.describe = cluster.describe
        released = f"{ROOT}/tests/compat/released/{commit}/state/whole"
        copy_released(released, cluster.state)
        if (store := Path(cluster.state, "store.json")).exists():  # it has the absolute path of the archive
            store.write_text(store.read_text().replace("/srv/state/guccho", cluster.directory))
        nodes = cluster.up(file=False).wait_settled().nodes()
        with open(f"{released}/status.json") as file:
            status = file.read()
        self.assertEqual([node.id in status for node in nodes], [True] * 6)
        return self.enterContext(Connection(nodes[0].router_port))

    def test_the_same_nodes_serve_again(self):
        self.assertEqual(self.client_of("c1e3da2").pipeline([("SET", key, 1) for key in "abc"]), ["OK"] * 3)

    def test_nodes_with_files_serve_their_keys_again(self):
        self.expect_keys(self.client_of("324818f"))

    def test_live_settings_users_and_the_ca_stay(self):
        self.expect_live_settings(self.client_of("0838aff"), "0838aff")

    def test_transactions_linearizable_reads_usernames_and_the_last_backup_stay(self):
        self.expect_transactions_and_usernames(self.client_of("15e9b1b"), "15e9b1b")

    def test_the_hash_seed_documents_indexes_and_the_archive_stay(self):
        self.expect_documents_and_archive(self.client_of("3cb09ee9"), "3cb09ee9", b"4MlLZnVLdSq9oGhDHtLCnioRSiQiQTDn")

    def test_filters_suggestions_further_ports_and_keys_that_were_set_aside_stay(self):
        client = self.client_of("0a889af4")
        self.assertEqual(client.call("BF.MEXISTS", "seen", "alice", "bob"), [1, 0])
        self.assertEqual(client.call("FT.SUGGET", "cities", "ber"), [b"Berlin"])
        with Connection(7500) as reader, Connection(7600) as sentinel:
            self.assertEqual([reader.call("ROLE")[0], sentinel.call("ROLE")[0]], [b"slave", b"sentinel"])
        until(lambda: self.cluster.condition("CopySetAside") == "True", 30, "the operator reports the file")
        self.assertEqual(json.loads(self.cluster.run("recover", "--json").stdout.splitlines()[-1])["result"]["different"], 1)
        self.expect_documents_and_archive(client, "0a889af4", b"dATjA2rjhUVSZ8kYwOAlhmOVbVb0l5rS")

    def expect_documents_and_archive(self, client, commit, hash_seed):
        self.assertEqual({node.call("CONFIG", "GET", "hash-seed")[1] for node in self.cluster.nodes()}, {hash_seed})
        self.assertEqual(client.call("JSON.GET", "item:1"), b'{"name":"Green tea"}')
        self.assertEqual(client.call("FT.SEARCH", "shop", "tea", "NOCONTENT"), [1, b"item:1"])
        until(lambda: list(Path(self.cluster.directory).glob("backups/default/test/*/log/*.segment")), 60, "the archiver writes")
        self.expect_transactions_and_usernames(client, commit)

    def expect_transactions_and_usernames(self, client, commit):
        released = Path(ROOT, "tests/compat/released", commit, "state/whole")
        self.assertEqual([client.call("LRANGE", f"{{{key}}}paid", 0, -1) for key in "abc"], [[b"a"], [b"b"], [b"c"]])
        self.assertEqual({node.call("CONFIG", "GET", "linearizable-reads")[1] for node in self.cluster.nodes()}, {b"yes"})
        self.assertIn((released / "last-backup").read_text().split()[1], self.cluster.run("status", "--json").stdout)
        self.expect_live_settings(client, commit)
        client.call("AUTH", "Till_1", (released / "logins/Till_1/password").read_text().strip())
        self.assertEqual(client.call("GET", "b"), b"2")

    def expect_live_settings(self, client, commit):
        self.expect_keys(client)
        for node in self.cluster.nodes():
            self.assertEqual([node.call("CONFIG", "GET", name)[1] for name in ("acknowledge", "slowlog-max-len")],
                             [b"replica", b"77"])
        until(lambda: sum(b"acknowledge_copies:2" in node.call("INFO", "guccho") for node in self.cluster.nodes() if node.slots)
              == 3, 30, "each primary has an in-sync replica")
        self.assertEqual(client.call("MSET", "a", 1, "b", 2, "c", 3), "OK")
        login = Path(ROOT, f"tests/compat/released/{commit}/state/whole/logins/cart")
        client.call("AUTH", "cart", (login / "password").read_text().strip())
        self.assertEqual(client.call("GET", "a"), b"1")
        self.assertRegex(str(client.ask("GET", "b")), "^NOPERM")
        self.assertIn((login / "ca.crt").read_text().strip(), Path(self.cluster.state, "logins/cart/ca.crt").read_text())

    def expect_keys(self, client):
        for database in (0, 3):
            client.call("SELECT", database)
            self.assertEqual(client.call("MGET", *"abc"), [f"{key} in {database}".encode() for key in "abc"])
        self.assertEqual(client.call("FCALL", "kept", 0), 7)


class ReleasedImport(FilesCase):
    commit = "15e9b1b"

    def started_on(self, name, **directives):
        server = self.unstarted(cluster=False, **directives)
        copy_released(Path(ROOT, "tests/compat/released", self.commit, name), server.directory)
        return server.start()

    def test_it_resumes_at_its_checkpoint(self):
        isolate()
        source, standby = self.started_on("source", port=7100, appendonly="yes"), self.started_on("standby", appendonly="yes")
        self.assertEqual((source.call("INCR", "n"), standby.call("GET", "n")), (3, b"2"))
        self.addCleanup(Program("import", "--from", uri(source), "--to", uri(standby)).kill)
        until(lambda: standby.ask("GET", "n") == b"3", 20, "the import goes on")
        self.assertEqual([source.info("stats")[name] for name in ("sync_full", "sync_partial_ok")], ["0", "1"])


class ReleasedImportWithHistories(ReleasedImport):
    commit = "3cb09ee9"


class ReleasedImportWithChecksums(ReleasedImport):
    commit = "0a889af4"

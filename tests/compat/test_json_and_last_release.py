"""JSON documents and indexes pass between this build and the last release, in both directions."""

from compat import last_release
from compat.test_way_back import released_kind
from integration.lib import moves
from integration.lib.marks import slow
from integration.lib.server import GUCCHO
from integration.lib.slots import slot_of
from integration.lib.transfer import Program, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until


def add_document_and_index(server):
    server.call("JSON.SET", "b", "$", '{"name":"Green tea"}')
    server.call("FT.CREATE", "i", "ON", "JSON", "SCHEMA", "$.name", "AS", "name", "TEXT")
    server.call("FT.ALIASADD", "shop", "i")


def wait_found(server, word):
    until(lambda: server.ask("FT.SEARCH", "shop", word, "NOCONTENT") == [1, b"b"], 30, f"{server} finds {word}")


@slow
class LastRelease(TransferCase):
    def mixed(self, primaries, replicas):
        return self.cluster(primaries, replicas, kinds=[GUCCHO, released_kind()], cluster_node_timeout=15000)

    def test_each_takes_over_as_the_replica_of_the_other(self):
        cluster = self.mixed(1, 1)
        new, old = cluster.servers
        add_document_and_index(new)
        for primary, replica, word in ((new, old, "coffee"), (old, new, "cocoa")):
            primary.call("JSON.SET", "b", "$.name", f'"{word}"')
            replica.call("CLUSTER", "FAILOVER")
            cluster.wait_failover(0, primary)
            cluster.wait_healthy()
            wait_found(replica, word)

    def test_a_slot_moves_there_and_back(self):
        cluster = self.mixed(2, 0)
        new, old = cluster.servers
        add_document_and_index(new)
        for source, target in ((new, old), (old, new)):
            moves.move(source, target, slot_of("b"), slot_of("b"))
            cluster.wait_healthy()
            self.assertEqual(target.call("JSON.GET", "b"), b'{"name":"Green tea"}')
            for server in cluster.servers:
                wait_found(server, "tea")

    def test_a_half_upgraded_cluster_finds_no_less_and_a_restart_brings_the_new_analysis(self):
        cluster = self.cluster(2, 0, kinds=[released_kind()] * 2, cluster_node_timeout=15000)
        first, second = cluster.servers
        first.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT")
        for server, key in ((first, "b"), (second, "a")):
            server.call("HSET", key, "t", "আমি গান গাই। “hello world” l’utilisateur 文件系统 Straße 5€")
        queries = [
            '"গান গাই।"',
            '"গান গাই"',
            "গাই",
            "“hello",
            '"hello world"',
            "l’util*",
            "utilis*",
            "文件系统",
            "文件*",
            "*件系*",
            "文件",
            "straße",
            "5€",
            "%straßa%",
            "w'l’*r'",
        ]

        def counts(server):
            return [
                until(lambda query=query: server.call("FT.SEARCH", "i", query, "WITHSCORES", "DIALECT", 2), 30, "it answers")[0]
                for query in queries
            ]

        before = counts(first)
        for upgraded in cluster.servers:
            upgraded.call("SAVE")
            upgraded.terminate()
            upgraded.kind = GUCCHO
            upgraded.start()
            cluster.wait_healthy()
            for server in cluster.servers:
                self.assertEqual(
                    [query for query, old, new in zip(queries, before, counts(server), strict=True) if new < old], []
                )
            if upgraded is first:
                self.assertIn("0.5.0", str(first.ask("FT.CREATE", "j", "FOLDACCENTS", "SCHEMA", "t", "TEXT")))
        self.assertEqual((min(before), counts(first)), (0, [2] * len(queries)))

    def test_the_last_release_restores_a_backup_of_this_build(self):
        class Released(Program):
            executable = last_release.program("guccho")
        source, target, place = self.server(cluster=False), self.server(released_kind(), cluster=False), self.folder()
        add_document_and_index(source)
        Program("backup", "--from", uri(source), "--to", place).result()
        Released("restore", "--from", place, "--to", uri(target)).result()
        wait_found(target, "tea")

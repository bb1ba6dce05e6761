"""JSON documents, indexes, Bloom filters and suggestions pass between this build and the last release, in both directions."""

from compat import features, last_release
from compat.test_way_back import released_kind
from integration.lib import moves
from integration.lib.marks import slow
from integration.lib.resp import Connection
from integration.lib.server import GUCCHO
from integration.lib.slots import slot_of
from integration.lib.transfer import Program, uri
from integration.lib.transfer_case import TransferCase


@slow
class LastRelease(TransferCase):
    def mixed(self, primaries, replicas):
        return self.routed(primaries, replicas, kinds=[GUCCHO, released_kind()], cluster_node_timeout=15000)

    def test_each_takes_over_as_the_replica_of_the_other(self):
        cluster, _ = self.mixed(1, 1)
        new, old = cluster.servers
        features.add(new)
        for primary, replica, word in ((new, old, "coffee"), (old, new, "cocoa")):
            primary.call("JSON.SET", "dish:b", "$.drink", f'"{word}"')
            primary.call("BF.ADD", "drunk", word)
            primary.call("FT.SUGADD", "drinks", word, 1)
            replica.call("CLUSTER", "FAILOVER")
            cluster.wait_failover(0, primary)
            cluster.wait_healthy()
            features.expect(replica)
            self.assertEqual(replica.call("FT.SEARCH", "menu", f"@drink:{word}", "NOCONTENT"), [1, b"dish:b"])
            self.assertEqual(replica.call("BF.EXISTS", "drunk", word), 1)
            self.assertEqual(replica.call("FT.SUGGET", "drinks", word[:3]), [word.encode()])

    def test_a_shard_refuses_sketches_while_it_has_a_replica_of_the_last_release(self):
        new, old = self.mixed(1, 1)[0].servers
        for request in (("CF.ADD", "k", "a"), ("CMS.INITBYDIM", "k", 9, 2), ("TOPK.RESERVE", "k", 3), ("TDIGEST.CREATE", "k")):
            self.assertIn("TypeUnknown", str(new.ask(*request)))
        self.assertEqual((new.call("DBSIZE"), old.info("replication")["master_link_status"]), (0, "up"))

    def test_slots_move_there_and_back(self):
        cluster, router_port = self.mixed(2, 0)
        new, old = cluster.servers
        client = self.enterContext(Connection(router_port))
        features.add(client)
        for source, target in ((new, old), (old, new)):
            keys = source.call("KEYS", "*")
            self.assertTrue(keys)
            for slot in map(slot_of, keys):
                moves.move(source, target, slot, slot)
            cluster.wait_healthy()
            features.expect(client)

    def test_the_last_release_restores_a_backup_of_this_build(self):
        class Released(Program):
            executable = last_release.program("guccho")
        source, target, place = self.server(cluster=False), self.server(released_kind(), cluster=False), self.folder()
        features.add(source)
        Program("backup", "--from", uri(source), "--to", place).result()
        Released("restore", "--from", place, "--to", uri(target)).result()
        features.expect(target)

"""Nodes of release 0.3.0 cannot hold JSON documents. Each way to them is refused by name, and loses nothing."""

from compat.last_release import OLDER_VERSION
from compat.test_way_back import released_kind
from integration.lib import moves
from integration.lib.marks import older_release
from integration.lib.resp import ReplyError
from integration.lib.server import GUCCHO
from integration.lib.slots import slot_of
from integration.lib.transfer import Program, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until


@older_release
class OlderRelease(TransferCase):
    def mixed(self, primaries, replicas):
        kinds = [GUCCHO, released_kind(OLDER_VERSION)]
        return self.cluster(primaries, replicas, kinds=kinds, cluster_node_timeout=15000).servers

    def test_the_first_document_and_an_index_are_refused_beside_a_replica(self):
        primary, _ = self.mixed(1, 1)
        for command in ("JSON.SET", "JSON.MSET", "JSON.MERGE"):
            self.assertIn("JsonUnknown", str(primary.ask(command, "b", "$", "[1]")))
        self.assertIn("0.4.0", str(primary.ask("FT.CREATE", "i", "SCHEMA", "t", "TEXT")))
        self.assertEqual([primary.call("DBSIZE"), primary.call("FT._LIST")], [0, []])

    def test_a_replica_is_refused_until_the_last_document_is_gone(self):
        primary, replica = self.cluster(1, 0).servers[0], self.server(released_kind(OLDER_VERSION))
        primary.call("JSON.SET", "b", "$", "[1]")
        primary.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT")
        replica.call("CLUSTER", "MEET", "127.0.0.1", primary.port)
        until(lambda: replica.ask("CLUSTER", "REPLICATE", primary.node_id()) == "OK", 30, "the replica knows its primary")
        until(lambda: "JsonUnknown" in replica.log(), 30, "the replica learns why it is refused")
        self.assertEqual(replica.info("replication")["master_link_status"], "down")
        primary.call("SET", "b", "plain")
        until(lambda: replica.ask("DBSIZE") == 1, 60, "the replica has the key")
        primary.call("FT.DROPINDEX", "i")
        primary.call("SET", "c", "plain")
        until(lambda: replica.ask("DBSIZE") == 2, 60, "the replica skips the record of the definitions")

    def test_a_move_and_a_restore_are_refused(self):
        new, old = self.mixed(2, 0)
        new.call("JSON.SET", "b", "$", "[1]")
        self.assertIn("0.4.0", str(new.ask("FT.SEARCH", "i", "*")))
        try:
            moves.begin(new, old, slot_of("b"), slot_of("b"))
            outcome = moves.ended(new)
        except ReplyError as error:
            outcome = error
        self.assertIn("JsonUnknown", str(outcome))
        self.assertEqual(new.call("JSON.GET", "b"), b"[1]")

        place, target = self.folder(), self.server(released_kind(OLDER_VERSION), cluster=False)
        target.call("SET", "kept", 1)
        Program("backup", "--from", uri(new), "--to", place).result()
        self.assertIn("JsonUnknown", Program("restore", "--from", place, "--to", uri(target), "--replace").error())
        self.assertEqual(target.call("GET", "kept"), b"1")

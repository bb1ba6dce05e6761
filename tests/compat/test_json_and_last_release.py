"""Nodes of the last release cannot hold JSON documents. Each way to them is refused by name, and loses nothing."""

from compat.test_way_back import released_kind
from integration.lib import moves
from integration.lib.marks import slow
from integration.lib.resp import ReplyError
from integration.lib.server import GUCCHO
from integration.lib.slots import slot_of
from integration.lib.transfer import Program, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until


@slow
class LastRelease(TransferCase):
    def with_document(self, primaries, replicas):
        cluster = self.cluster(primaries, replicas, kinds=[GUCCHO, released_kind()], cluster_node_timeout=15000)
        cluster.servers[0].call("CONFIG", "SET", "json-commands", "yes")
        cluster.servers[0].call("JSON.SET", "b", "$", "[1]")
        return cluster.servers

    def test_a_replica_is_refused_until_the_last_document_is_gone(self):
        primary, replica = self.with_document(1, 1)
        until(lambda: "JsonUnknown" in replica.log(), 30, "the replica learns why it is refused")
        self.assertEqual(replica.info("replication")["master_link_status"], "down")
        primary.call("SET", "b", "plain")
        until(lambda: replica.call("DBSIZE") == 1, 60, "the replica has the key")

    def test_a_move_and_a_restore_are_refused(self):
        new, old = self.with_document(2, 0)
        try:
            moves.begin(new, old, slot_of("b"), slot_of("b"))
            outcome = moves.ended(new)
        except ReplyError as error:
            outcome = error
        self.assertIn("JsonUnknown", str(outcome))
        self.assertEqual(new.call("JSON.GET", "b"), b"[1]")

        place, target = self.folder(), self.server(released_kind(), cluster=False)
        target.call("SET", "kept", 1)
        Program("backup", "--from", uri(new), "--to", place).result()
        self.assertIn("JsonUnknown", Program("restore", "--from", place, "--to", uri(target), "--replace").error())
        self.assertEqual(target.call("GET", "kept"), b"1")

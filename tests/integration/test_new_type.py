"""A value type that consists of the folder tally/ and its name in a registry works with every feature that carries data."""

import tempfile

from integration.lib import moves
from integration.lib.case import Case
from integration.lib.resp import ReplyError
from integration.lib.server import BINARIES, Kind
from integration.lib.slots import slot_of
from integration.lib.transfer import FAR, Program, uri

WITH_TALLY = Kind("guccho", f"{BINARIES}/tally-node", {"appendonly": "no"})
SUMS = {"{b}small": -7, "{b}large": 2**62, "{a}other": 42}
SLOT = slot_of("{b}")  # of the first of two primaries


class TallyProgram(Program):
    executable = f"{BINARIES}/tally-guccho"


class NewType(Case):
    def nodes(self, primaries, replicas=0):
        return self.cluster(primaries, replicas, kinds=[WITH_TALLY] * primaries * (1 + replicas), cluster_node_timeout=15000)

    def filled(self, primaries, replicas=0):
        cluster = self.nodes(primaries, replicas)
        for key, number in SUMS.items():
            owner = cluster.owner_of(slot_of(key))
            self.assertEqual([1, number], [owner.call("TALLY", key, 1), owner.call("TALLY", key, number - 1)])
            owner.call("PEXPIREAT", key, FAR)
        return cluster

    def expect_tallies(self, cluster):
        for key, number in SUMS.items():
            owner = cluster.owner_of(slot_of(key))
            found = owner.call("TYPE", key), owner.call("TALLY", key, 0), owner.call("PEXPIRETIME", key)
            self.assertEqual(("tally", number, FAR), found, key)

    def test_dump_and_copy(self):
        server = self.filled(1).servers[0]
        payload = server.call("DUMP", "{b}small")
        server.call("RESTORE", "{b}restored", 0, payload)
        server.call("COPY", "{b}restored", "{b}copy")
        self.assertEqual([-6, -5], [server.call("TALLY", "{b}restored", 1), server.call("TALLY", "{b}copy", 2)])
        self.assertRaisesRegex(ReplyError, "WRONGTYPE", server.call, "GET", "{b}copy")
        without_it = self.cluster(1, 0).servers[0]
        self.assertRaisesRegex(ReplyError, "Bad data format", without_it.call, "RESTORE", "key", 0, payload)

    def test_a_snapshot(self):
        cluster = self.filled(1)
        cluster.servers[0].call("SAVE")
        cluster.servers[0].kill()
        cluster.servers[0].restart()
        cluster.wait_healthy()
        self.expect_tallies(cluster)

    def test_a_full_sync(self):
        cluster = self.filled(1, 1)
        primary, replica = cluster.servers
        syncs = int(primary.info("stats")["sync_full"])
        replica.kill()
        replica.restart()
        cluster.wait_healthy()
        cluster.wait_replicated()
        replica.call("CLUSTER", "FAILOVER")
        cluster.wait_failover(SLOT, primary)
        cluster.wait_healthy()
        self.assertGreater(int(primary.info("stats")["sync_full"]), syncs)
        self.expect_tallies(cluster)

    def test_a_slot_move(self):
        cluster = self.filled(2)
        moves.move(*cluster.servers, SLOT, SLOT)
        cluster.wait_healthy()
        self.assertEqual(len(SUMS), cluster.servers[1].call("DBSIZE"))
        self.expect_tallies(cluster)

    def test_a_backup_and_its_restore_into_another_shape(self):
        source, target = self.filled(2), self.nodes(1)
        place = self.enterContext(tempfile.TemporaryDirectory())
        TallyProgram("backup", "--from", uri(source.servers[0]), "--to", place).result()
        TallyProgram("restore", "--from", place, "--to", uri(target.servers[0])).result()
        self.expect_tallies(target)

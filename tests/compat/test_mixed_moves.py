"""Slots move in clusters with nodes of the last release or of Redis."""

import itertools

from compat import last_release
from integration.lib import admin
from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.server import GUCCHO, REDIS, Kind
from integration.lib.slots import names_in

SLOTS = (0, 4000)


@slow
class MixedMoves(Case):
    def move_along(self, cluster, owners, confirmed):
        names = names_in(*SLOTS, 2000)
        with owners[0].connect() as connection:
            connection.pipeline([("SET", name, name) for name in names])
            connection.call("RPUSH", "{b}list", *range(3000))
            connection.call("BF.ADD", "{b}filter", "alice")
            connection.call("FT.SUGADD", "{b}cities", "Berlin", 1)
        for number, (source, target) in enumerate(itertools.pairwise(owners)):
            cluster.wait_healthy()
            cluster.wait_replicated()
            admin.migrate(source, target.node_id(), [SLOTS], str(number))
            end = admin.finished(source, str(number))
            self.assertEqual("STATE_DONE", end["state"], end)
            with target.connect() as connection:
                self.assertEqual([name.encode() for name in names], connection.pipeline([("GET", name) for name in names]))
            self.assertEqual((3000, 0), (target.call("LLEN", "{b}list"), source.call("DBSIZE")))
            self.assertEqual(target.call("BF.MEXISTS", "{b}filter", "alice", "bob"), [1, 0])
            self.assertEqual(target.call("FT.SUGGET", "{b}cities", "ber"), [b"Berlin"])
            self.assertEqual("A majority has confirmed" in source.log(), confirmed)

    def test_to_an_old_node_back_and_beside_it(self):
        old = Kind("guccho", last_release.program("guccho-node"), {})
        cluster = self.cluster(3, 1, kinds=[GUCCHO, old, GUCCHO] * 2, cluster_node_timeout=15000)
        first, released, third = cluster.servers[:3]
        self.move_along(cluster, [first, released, third, first], confirmed=True)

    def test_beside_a_redis_voter_without_a_confirmation(self):
        cluster = self.cluster(3, 1, kinds=[GUCCHO, REDIS, GUCCHO] * 2, cluster_node_timeout=15000, repl_diskless_sync_delay=0)
        first, _, third = cluster.servers[:3]
        self.move_along(cluster, [first, third, first], confirmed=False)

"""Slots move between nodes of the last release and of this build, by the protocol that all of them know."""

from compat import last_release
from integration.lib import admin
from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.server import GUCCHO, Kind
from integration.lib.slots import names_in

SLOTS = (0, 4000)


@slow
class MixedMoves(Case):
    def test_to_an_old_node_back_and_beside_it(self):
        old = Kind("guccho", str(last_release.tree() / last_release.BINARIES / "guccho-node"), {})
        cluster = self.cluster(3, 1, kinds=[GUCCHO, old, GUCCHO] * 2, cluster_node_timeout=15000)
        first, older, third = cluster.servers[:3]
        names = names_in(*SLOTS, 2000)
        with first.connect() as connection:
            connection.pipeline([("SET", name, name) for name in names])
            connection.call("RPUSH", "{b}list", *range(3000))
        for number, (source, target) in enumerate([(first, older), (older, third), (third, first)]):
            cluster.wait_healthy()
            cluster.wait_replicated()
            admin.migrate(source, target.node_id(), [SLOTS], str(number))
            end = admin.finished(source, str(number))
            self.assertEqual("STATE_DONE", end["state"], end)
            with target.connect() as connection:
                self.assertEqual([name.encode() for name in names], connection.pipeline([("GET", name) for name in names]))
            self.assertEqual((3000, 0), (target.call("LLEN", "{b}list"), source.call("DBSIZE")))
            self.assertNotIn("A majority has confirmed", source.log())

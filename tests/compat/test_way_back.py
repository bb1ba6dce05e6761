"""A cluster over three zones rolls from the last release to this build and back, without an operator and under load."""

from compat import last_release
from integration.lib import zones
from integration.lib.marks import slow
from integration.lib.members import wait_members
from integration.lib.router import routed_cluster
from integration.lib.server import GUCCHO, Kind
from integration.lib.wait import until
from integration.test_rollout import Counter
from integration.test_zones import ZoneCase


@slow
class WayBack(ZoneCase):
    def roll(self, kind):
        for server in reversed(self.nodes.servers):
            server.terminate()
            server.kind = kind
            server.start()
            wait_members(self.nodes)

    def test_the_voters_are_chosen_and_become_the_primaries_again(self):
        old = Kind("guccho", str(last_release.tree() / last_release.BINARIES / "guccho-node"), {})
        self.form(zones.spread(routed_cluster(3, 1, kinds=[old] * 6, io_threads=1, acknowledge="replica", appendonly="yes")))
        wait_members(self.nodes)
        with Counter([server.router_port for server in self.nodes.servers], "counted") as counter:
            self.roll(GUCCHO)
            zones.wait_chosen(self.nodes)
            self.roll(old)
            done = counter.done
            until(lambda: counter.done > done + 100 or counter.problems, 10, "the client goes on")
        self.assertEqual(counter.problems, [])
        self.assertEqual({server.info("guccho")["electorate_size"] for server in self.nodes.servers}, {"3"})
        self.nodes.owner_of(0).kill()
        zones.wait_served(self.nodes.living(), self.keys)

"""Nodes of the last release can give no proof on the bus. A member of that release is exempt until its first one."""

from compat import last_release
from integration.lib.marks import slow
from integration.lib.server import GUCCHO, Kind
from integration.lib.wait import until
from integration.test_bus_guard import PASSWORD, Guarded, hears, meet, protection, wait_protection


@slow
class LastRelease(Guarded):
    def setUp(self):
        super().setUp()
        self.old = Kind("guccho", last_release.program("guccho-node"), {})

    @staticmethod
    def restart_as(server, kind):
        server.terminate()
        server.kind = kind
        server.restart()

    def test_a_cluster_with_a_password_is_rolled_and_one_node_goes_back(self):
        cluster = self.routed(3, kinds=[self.old] * 3, password=PASSWORD, appendonly="yes")
        first, second, third = cluster.servers
        self.logged_in(third).call("ACL", "SETUSER", "early", "on", "nopass")
        for server in cluster.servers:
            self.restart_as(server, GUCCHO)
            cluster.wait_healthy()
            self.assertEqual(self.logged_in(first).call("MSET", "a", 1, "b", 1, "c", 1), "OK")
            until(lambda at=server: b"early" in at.call("ACL", "USERS"), 20, "it has the old nodes' user")
            if server is not third:
                self.assertEqual(protection(first), "open")
                self.assertNotIn("Bad message", third.log())
        wait_protection(cluster.servers, "secret")

        self.restart_as(third, self.old)
        until(lambda: f"ignores node {third.node_id()}" in first.log() and not hears(first, third), 20, "its exemption has ended")
        meet(second, third)
        cluster.wait_healthy()
        until(lambda: b"early" in third.call("ACL", "USERS"), 20, "it has the new nodes' user")

    def test_a_new_node_joins_old_ones_and_an_old_stranger_does_not(self):
        cluster = self.routed(2, kinds=[self.old] * 2, password=PASSWORD)
        new = self.join(cluster, password=PASSWORD)
        stranger = self.server(self.old)
        meet(stranger, new)
        until(lambda: f"ignores node {stranger.node_id()}" in new.log(), 20, "the stranger is refused")
        self.assertEqual(len(new.cluster_nodes()), 3)

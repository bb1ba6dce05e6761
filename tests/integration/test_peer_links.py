"""Links between nodes with `tls-replication yes` and `tls-cluster no`, and the versions that nodes know of each other."""

import select
import socket
import tempfile

from .lib import admin, ports, resp
from .lib.case import Case
from .lib.cluster import Cluster
from .lib.server import GUCCHO, REDIS, VERSION
from .lib.slots import slot_of
from .lib.tls import Certificates
from .lib.wait import until

# The first of two primaries owns the slots of these keys.
WHOLE, OPENED, MIGRATED = "b", "c", "f"


class PeerLinks(Case):
    def setUp(self):
        super().setUp()
        if GUCCHO.name != "guccho":
            self.skipTest("the router port and NodeAdmin are ours")
        self.certificates = Certificates(self.enterContext(tempfile.TemporaryDirectory()))

    def pair(self, source_directives, target_directives):
        """Two primaries that log in to each other with a password. The source has a router port and wants TLS."""
        cluster = Cluster(2, 0, user="nodes on >secret ~* &* +@all", masteruser="nodes", masterauth="secret")
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        source, target = cluster.servers
        source.directives.update(source_directives, **{"router-port": ports.take()[0]})
        target.directives.update(target_directives)
        return cluster.start().form().servers

    def with_tls(self):
        return {**self.certificates.directives(), "tls-cluster": "no", "tls-port": ports.take()[0]}

    def test_slot_moves_and_the_router_use_tls(self):
        # The target announces this socket as its plain port, so a link in plain text would arrive here.
        plain = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        source, target = self.pair(self.with_tls(), {**self.with_tls(), "cluster-announce-port": plain.getsockname()[1]})
        for key in (WHOLE, OPENED, MIGRATED):
            source.call("SET", key, key)
        with resp.Connection(source.directives["router-port"]) as client:
            # The source knows the target's TLS port once this has been forwarded.
            until(lambda: client.ask("SET", "a", "a") == "OK", 20, "the router reaches the target")
            # A slot that SETSLOT has opened moves key by key, on a link of its own.
            target.call("CLUSTER", "SETSLOT", slot_of(OPENED), "IMPORTING", source.node_id())
            source.call("CLUSTER", "SETSLOT", slot_of(OPENED), "MIGRATING", target.node_id())
            admin.migrate(source, target.node_id(), [(slot_of(key), slot_of(key)) for key in (WHOLE, OPENED)], "move")
            end = admin.finished(source, "move")
            self.assertEqual(select.select([plain], [], [], 0)[0], [], "a node connected to the plain port")
            self.assertEqual(end["state"], "STATE_DONE", end)
            self.assertEqual([target.call("GET", key) for key in (WHOLE, OPENED)], [b"b", b"c"])

        # As in Redis, MIGRATE follows tls-cluster alone.
        target.call("CLUSTER", "SETSLOT", slot_of(MIGRATED), "IMPORTING", source.node_id())
        self.assertEqual(source.call("MIGRATE", "127.0.0.1", target.port, MIGRATED, 0, 20000), "OK")

    def test_a_peer_without_tls_gets_commands_but_no_slots(self):
        source, target = self.pair(self.with_tls(), {})
        with resp.Connection(source.directives["router-port"]) as client:
            until(lambda: client.ask("SET", "a", "a") == "OK", 20, "the router reaches the target")
        source.call("SET", WHOLE, "stays")
        with self.assertRaisesRegex(admin.Refused, "announced no TLS port"):
            admin.migrate(source, target.node_id(), [(slot_of(WHOLE), slot_of(WHOLE))], "move")
        self.assertEqual(source.call("GET", WHOLE), b"stays")

    def test_cluster_info_counts_the_versions_of_the_members(self):
        ours = self.cluster(3, 0, kinds=[GUCCHO, GUCCHO, REDIS]).servers[0]
        expected = f"guccho-{VERSION}=2,redis=1"
        until(lambda: ours.cluster_info()["cluster_node_versions"] == expected, 20, f"the versions are {expected}")

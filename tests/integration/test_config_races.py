"""CONFIG SET parks only the workers. The other threads must end with the new configuration, whichever thread runs first."""

import contextlib
import tempfile
from pathlib import Path

from integration.lib import ports, tls
from integration.lib.case import Case
from integration.lib.cluster import Cluster
from integration.lib.server import BINARIES
from integration.lib.wait import hold, until


@contextlib.contextmanager
def stall(server, call):
    """tools/thread_stalls.cc explains the calls."""
    path = Path(server.directory, call)
    path.touch()
    try:
        yield
    finally:
        path.unlink()


def replicas_at(primary):
    return [(replica[0].decode(), int(replica[1])) for replica in primary.call("ROLE")[2]]


class ConfigRaces(Case):
    def primary_and_replica(self, with_tls_ports=False, **directives):
        """The test may stall the threads of the replica."""
        cluster = Cluster(1, 1, cluster_node_timeout=15000, **directives)
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        primary, replica = cluster.servers
        replica.environment = {"LD_PRELOAD": f"{BINARIES}/libthread_stalls.so", "GUCCHO_THREAD_STALLS": replica.directory}
        if with_tls_ports:
            for server in cluster.servers:
                server.directives["tls-port"] = ports.take()[0]
        cluster.start().form()
        return primary, replica

    def expect_replica_at(self, primary, ip, port):
        until(lambda: replicas_at(primary) == [(ip, port)], 20, f"the primary shows its replica at {ip}:{port}")
        self.assertEqual(primary.info("stats")["sync_full"], "1")

    def test_the_primary_learns_a_new_port_when_the_worker_is_slow(self):
        primary, replica = self.primary_and_replica()
        port = ports.take()[0]
        with stall(replica, "listen"):
            self.assertEqual(replica.call("CONFIG", "SET", "port", port), "OK")
        replica.port = port
        self.expect_replica_at(primary, "127.0.0.1", port)

    def test_the_primary_learns_an_announced_address(self):
        primary, replica = self.primary_and_replica()
        port = ports.take()[0]
        replica.call("CONFIG", "SET", "replica-announce-port", port)
        self.expect_replica_at(primary, "127.0.0.1", port)
        replica.call("CONFIG", "SET", "replica-announce-ip", "127.0.0.2")
        self.expect_replica_at(primary, "127.0.0.2", port)

    def test_a_primary_with_a_new_port_keeps_its_role(self):
        """A replica that dials the old port has the voters probe it, so they must learn the new port before a heartbeat."""
        cluster = self.cluster(2, 1, cluster_node_timeout=60000)
        primary = cluster.servers[0]
        port = ports.take()[0]
        primary.call("CONFIG", "SET", "port", port)
        primary.port = port
        until(lambda: port in {node.port for node in primary.cluster_nodes()}, 20, "the cluster core has the new port")
        primary.call("CLIENT", "KILL", "TYPE", "replica")
        hold(lambda: primary.call("ROLE")[0] == b"master", 1, "the primary keeps its role")
        self.expect_replica_at(primary, "127.0.0.1", cluster.servers[2].port)

    def test_a_new_router_port_leaves_the_link_to_the_primary(self):
        primary, replica = self.primary_and_replica()
        link = primary.call("CLIENT", "LIST", "TYPE", "replica").split()[0]
        replica.call("CONFIG", "SET", "router-port", ports.take()[0])
        hold(lambda: primary.call("CLIENT", "LIST", "TYPE", "replica").split()[:1] == [link], 0.5, "the link stays")

    def test_tls_ends_while_a_thread_dials_with_it(self):
        """With live settings, a node drops its certificates when no directive needs them."""
        directory = self.enterContext(tempfile.TemporaryDirectory())
        live = Path(directory, "live-settings")
        live.write_text("guccho-live-settings 1\nopen\n")
        directives = {**tls.Certificates(directory).directives(), "tls-cluster": "no"}
        primary, replica = self.primary_and_replica(with_tls_ports=True, live_settings_file=live, **directives)
        with stall(replica, "connect"):
            primary.call("CLIENT", "KILL", "TYPE", "replica")
            until(Path(replica.directory, "held").exists, 20, "the replica has dialled")
            self.assertEqual(replica.call("CONFIG", "SET", "tls-replication", "no", "tls-port", 0), "OK")
        self.expect_replica_at(primary, "127.0.0.1", replica.port)

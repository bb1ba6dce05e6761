"""Members that lost their memory, hosts that fall silent, and addresses that belong to another cluster by now."""

import socket

from integration.lib import admin
from integration.lib.case import Case
from integration.lib.data import Writer
from integration.lib.marks import slow
from integration.lib.server import KINDS, SUBJECT, Server
from integration.lib.wait import hold, until

SLOTS = 16384
SEVERAL_TIMEOUTS = 6.0


def members(server):
    return {node.id for node in server.cluster_nodes()}


class SilentHost(Case):
    """A host without power neither accepts nor refuses connections."""

    @slow
    def test_a_voter_that_was_restarted_suspects_it(self):
        cluster = self.cluster(3, 1, cluster_node_timeout=1000)
        silent, voter = cluster.servers[:2]
        voter.kill()
        silent.kill()
        with socket.socket() as listener:
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            listener.bind(("127.0.0.1", silent.port + 10000))
            listener.listen(0)
            attempts = [socket.socket() for _ in range(4)]  # its queue is full from now on
            for attempt in attempts:
                attempt.setblocking(False)
                attempt.connect_ex(listener.getsockname())
            voter.restart()
            try:
                cluster.wait_failover(0, silent)
            finally:
                for attempt in attempts:
                    attempt.close()


class SmallCluster(Case):
    def test_clients_learn_that_the_only_replica_died(self):
        cluster = self.cluster(1, 1, cluster_node_timeout=1000)
        primary, replica = cluster.servers
        gone = replica.node_id()
        replica.kill()
        until(lambda: any(node.id == gone and "fail" in node.flags for node in primary.cluster_nodes()), 10, "it is missed")
        ((_, _, *nodes),) = primary.call("CLUSTER", "SLOTS")
        self.assertEqual([port for _, port, *_ in nodes], [primary.port])


class Identity(Case):
    def test_a_hard_reset_gives_a_name_that_all_commands_know(self):
        server = self.server()
        old = server.node_id()
        server.call("CLUSTER", "RESET", "HARD")
        (me,) = until(lambda: [node for node in server.cluster_nodes() if node.id != old], 5, "it has a new name")
        self.assertEqual(server.call("CLUSTER", "MYID").decode(), me.id)

    def test_the_announced_address_is_shown_at_once_after_a_restart(self):
        server = self.server()
        server.call("CLUSTER", "ADDSLOTSRANGE", 0, SLOTS - 1)
        for address in ("127.0.0.2", "127.0.0.3"):  # as a pod that gets another one
            server.kill()
            server.directives["cluster-announce-ip"] = address
            server.restart()
            for view in ("NODES", "SLOTS", "SHARDS"):
                self.assertIn(address, str(server.call("CLUSTER", view)), view)


class ReusedAddress(Case):
    """On Kubernetes a pod's address is another's within seconds."""

    def stranger_at(self, port):
        """A cluster of one node with all slots and keys of its own."""
        stranger = Server(SUBJECT, port=port, cluster_node_timeout=1000)
        self._started.append(stranger)
        self.addCleanup(stranger.remove)
        stranger.start()
        stranger.call("CLUSTER", "ADDSLOTSRANGE", 0, SLOTS - 1)
        until(lambda: stranger.cluster_info()["cluster_state"] == "ok", 10, "it serves")
        stranger.call("SET", "mine", "stranger")
        return stranger

    @slow
    def test_a_late_meet_joins_no_two_clusters(self):
        cluster = self.cluster(3, 1, cluster_node_timeout=1000)
        writer = Writer(cluster)
        writer.write(200)
        cluster.wait_replicated()
        before = members(cluster.servers[0])
        gone = cluster.servers[0]
        name = gone.node_id()
        gone.kill()
        stranger = self.stranger_at(gone.port)
        cluster.wait_failover(0, gone)
        for server in cluster.living():
            admin.meet(server, "127.0.0.1", stranger.port, stranger.port + 10000, expected=name)
        hold(lambda: members(stranger) == {stranger.node_id()}, SEVERAL_TIMEOUTS, "the stranger knows nobody")
        for server in cluster.living():
            self.assertEqual(members(server), before, server)
            self.assertIn(f"node {stranger.node_id()} answers there, {name} was expected", server.log())
        writer.verify()
        self.assertEqual((stranger.call("GET", "mine"), stranger.call("DBSIZE")), (b"stranger", 1))

    def test_a_meet_that_names_the_node_that_answers_joins_it(self):
        for kind in dict.fromkeys((SUBJECT.name, "redis")):
            with self.subTest(kind=kind):
                first = self.server(cluster_node_timeout=1000)
                second = self.server(KINDS[kind], cluster_node_timeout=1000)
                both = {first.node_id(), second.node_id()}
                admin.meet(first, "127.0.0.1", second.port, second.port + 10000, expected=second.node_id())
                until(lambda: members(first) == members(second) == both, 10, "they know each other")

    @slow
    def test_a_replica_does_not_copy_a_stranger(self):
        cluster = self.cluster(3, 1, cluster_node_timeout=1000, cluster_replica_no_failover="yes")
        Writer(cluster).write(200)
        cluster.wait_replicated()
        gone = cluster.servers[0]
        (replica,) = cluster.replicas_of(gone)
        size = replica.call("DBSIZE")
        gone.kill()
        self.stranger_at(gone.port)
        hold(lambda: replica.call("DBSIZE") == size, SEVERAL_TIMEOUTS, "it keeps what it has")


class HostNames(Case):
    def test_nodes_whose_addresses_all_changed_find_each_other(self):
        old = {"bind": "127.0.0.1 127.0.0.2", "cluster_announce_ip": "127.0.0.2"}
        servers = [self.server(cluster_node_timeout=1000, cluster_announce_hostname="localhost", **old) for _ in range(2)]
        servers[0].call("CLUSTER", "MEET", "127.0.0.2", servers[1].port)

        def linked(address):
            lines = [node.line for server in servers for node in server.cluster_nodes()]
            return len(lines) == 4 and all(f" {address}:" in line and " connected" in line for line in lines)

        until(lambda: linked("127.0.0.2"), 10, "they know each other")
        until(lambda: all(open(f"{server.directory}/nodes.conf").read().count(",localhost") == 2 for server in servers), 10,
              "they have saved the host names")
        for server in servers:
            server.kill()
            server.directives.update({"bind": "127.0.0.1", "cluster-announce-ip": "127.0.0.1"})
        for server in servers:
            server.restart()
        until(lambda: linked("127.0.0.1"), 20, "they found each other")

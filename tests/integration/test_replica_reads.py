"""router-read-from: replicas serve reads, and no connection goes back in time."""

from integration.lib.background import Background
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.wait import until


def hits(server):
    return int(server.info("stats")["keyspace_hits"])


class Counting(Background):
    def work(self, connection, client, turn):
        connection.pipeline([("INCR", "count")] * 50)


class ReplicaReads(RouterCase):
    def read_until_served_by(self, client, key, server):
        def served():
            before = hits(server)
            for _ in range(20):
                client.call("GET", key)
            return hits(server) == before + 20
        until(served, 10, f"{server} serves the reads")

    def test_who_serves(self):
        servers = self.routed(3, 1).servers
        self.raw(servers[0]).call("MSET", "a", 1, "b", 1)
        for mode, at, of_b, of_a in (("primary", 3, 0, 2), ("replica", 0, 3, 5), ("nearest", 3, 3, 2), ("nearest", 0, 0, 2)):
            client = self.raw(servers[at])
            client.call("CONFIG", "SET", "router-read-from", mode)
            self.read_until_served_by(client, "b", servers[of_b])
            self.read_until_served_by(client, "a", servers[of_a])

    @slow
    def test_nearest_prefers_the_zone(self):
        servers = self.routed(3, 1, router_read_from="nearest").servers
        client = self.raw(servers[1])
        client.call("MSET", "a", 1, "b", 1)
        for server, zone in zip(servers, ("west", "east", "east", "east", "west", "east"), strict=True):
            server.call("CONFIG", "SET", "availability-zone", zone)
        self.read_until_served_by(client, "b", servers[3])
        self.read_until_served_by(client, "a", servers[2])

    @slow
    def test_a_replica_that_lags_is_not_read_after_a_write(self):
        primary, replica = self.routed(1, 1, router_read_from="replica", cluster_node_timeout=15000).servers
        clients = [self.raw(primary), self.raw(replica)]
        primary.call("SET", "a", "old")
        for client in clients:
            self.read_until_served_by(client, "a", replica)
        primary.call("ACL", "SETUSER", "default", "-psync", "-sync")
        primary.call("CLIENT", "KILL", "TYPE", "replica")
        for number, client in enumerate(clients):
            client.call("SET", "a", number)
            self.assertEqual({client.call("GET", "a") for _ in range(500)}, {b"%d" % number})
        primary.call("ACL", "SETUSER", "default", "+@all")
        self.read_until_served_by(clients[0], "a", replica)

    @slow
    def test_reads_never_go_back_while_replicas_die(self):
        primary, *replicas = self.routed(1, 3, router_read_from="replica", io_threads=2, cluster_node_timeout=15000).servers
        clients = dict.fromkeys([self.raw(server) for server in (primary, primary, primary, replicas[0])], 0)
        with Counting(primary, 1):
            for turn in range(600):
                if turn in (200, 400):
                    replicas.pop().kill()
                for client, last in clients.items():
                    first = [("INCR", "count")] if turn % 50 == 0 else []
                    seen = [last, *map(int, client.pipeline(first + [("GET", "count")] * 5))]
                    self.assertEqual(seen, sorted(seen))
                    clients[client] = seen[-1]
        self.assertGreater(hits(replicas[0]), 0)

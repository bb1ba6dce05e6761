"""With linearizable-reads, each read waits for the in-sync replicas. system/test_disasters.py checks the histories."""

from integration.lib.background import Background
from integration.lib.cluster import offset
from integration.lib.marks import slow
from integration.lib.members import wait_members
from integration.lib.resp import encode
from integration.lib.router import RouterCase
from integration.lib.wait import until
from integration.lib.zones import shard_keys


class Readers(Background):
    def __init__(self, server, connections, key):
        super().__init__(server, len(connections))
        self._connections, self._key = connections, key

    def work(self, connection, client, turn):
        assert self._connections[client].call("GET", self._key) == b"1"


class LinearizableReads(RouterCase):
    def form(self, **directives):
        self.nodes = self.routed(3, 1, io_threads=2, acknowledge="replica", linearizable_reads="yes", **directives)
        wait_members(self.nodes)
        self.primary, self.replica, self.keys = self.nodes.servers[0], self.nodes.servers[3], shard_keys(self.nodes)
        self.primary.call("SET", self.keys[0], 1)

    @slow
    def test_each_kind_of_read_waits_for_the_replica_and_a_pipeline_shares_its_probe(self):
        self.form(cluster_node_timeout=15000, repl_ping_replica_period=3600)
        key, script = self.keys[0], "return redis.call('get', KEYS[1])"
        for server in self.nodes.servers[:2]:
            client = self.raw(server)
            for read in (("GET", key), ("MGET", *self.keys), ("EVAL_RO", script, 1, key), ("SINTER", f"{{{key}}}", self.keys[1])):
                expected = client.call(*read)
                self.nodes.wait_replicated()
                self.replica.freeze()
                client.send(encode(*read))
                self.assertFalse(client.has_input(0.2), read)
                self.replica.thaw()
                self.assertEqual(client.read(), expected)
        before = offset(self.primary)
        self.assertEqual(set(self.raw(self.primary).pipeline([("GET", key)] * 500)), {b"1"})
        self.assertLess(offset(self.primary) - before, 500)

    @slow
    def test_a_hand_over_ends_while_clients_read(self):
        self.form()
        clients = [self.raw(server) for server in self.nodes.servers[:2]]
        with Readers(self.primary, clients, self.keys[0]):
            self.replica.call("CLUSTER", "FAILOVER")
            until(lambda: self.primary.role() == "slave", 10, "the roles have changed")

    def test_it_refuses_settings_that_would_break_its_promise(self):
        server = self.server(acknowledge="primary")
        self.assertRegex(str(server.ask("CONFIG", "SET", "linearizable-reads", "yes")), "needs 'acknowledge replica'")
        server.call("CONFIG", "SET", "linearizable-reads", "yes", "acknowledge", "replica")
        self.assertRegex(str(server.ask("CONFIG", "SET", "router-read-from", "nearest")), "needs 'router-read-from primary'")

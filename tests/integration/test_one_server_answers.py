"""Figures and orders on which libraries and monitors rely, as one server has them."""

from integration.lib import resp
from integration.lib.router import RouterCase
from integration.lib.spans import A, B, C
from integration.lib.wait import until


class OneServer(RouterCase):
    def figure(self, server, section, name):
        return self.plain(server).info(section)[name]

    def test_each_router_port_counts_each_blocked_client_once(self):
        servers = self.routed(3, 0).servers
        for keys in ((A,), (B,), (A, B, C)):
            self.raw(servers[0]).send(resp.encode("BLPOP", *keys, 0))
        until(lambda: [self.figure(server, "clients", "blocked_clients") for server in servers] == [3] * 3, 10, "all count 3")

    def test_wait_for_connected_slaves_can_succeed_at_each_shard(self):
        cluster = self.routed(3, 1)
        first = cluster.servers[0]
        self.assertEqual(self.figure(first, "replication", "connected_slaves"), 1)
        cluster.servers[5].kill()
        until(lambda: self.figure(first, "replication", "connected_slaves") == 0, 20, "the shard without a replica counts")

    def test_an_unlock_script_waits_for_a_write_script(self):
        first, second, third = self.routed(3, 0).servers
        client = self.raw(first)
        work = [("EVAL", "return redis.call('SET', KEYS[1], 1)", 1, B), ("EVAL", "return redis.call('DEL', KEYS[1])", 1, C)]
        for _ in range(110):  # until then a script runs alone
            client.pipeline(work)
        client.call("SET", C, "held")
        second.call("CLIENT", "PAUSE", 20000, "WRITE")
        client.send(b"".join(resp.encode(*command) for command in work))
        self.assertFalse(client.has_input(0.2))
        self.assertEqual(third.call("GET", C), b"held")
        second.call("CLIENT", "UNPAUSE")
        self.assertEqual([client.read(), client.read()], ["OK", 1])

    def test_the_figures_of_an_index_have_no_null(self):
        client = self.raw(self.routed(1, 0).servers[0])
        client.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT")
        self.assertNotIn(None, client.call("FT.INFO", "i"))

"""Huge requests and replies, clients that do not read, and silent nodes, on the router port."""

import re
from pathlib import Path

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.server import REDIS
from integration.lib.wait import until

MB = 1 << 20


def peak_memory(server):
    return int(re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{server.process.pid}/status").read_text())[1]) * 1024


class BadInput(RouterCase):
    @slow
    def test_a_million_keys_and_a_reply_of_many_parts(self):
        server = self.routed(cluster_node_timeout=15000, router_max_wait=20000).servers[0]
        client, other, before = self.raw(server), self.raw(server), peak_memory(server)
        parts = [b"%d" % number for number in range(100_000)]
        client.call("RPUSH", "a", *parts)
        self.assertTrue(client.call("LRANGE", "a", 0, -1) == parts)
        client.call("MSET", 0, "first", 999_999, "last")
        client.send(resp.encode("MGET", *range(1_000_000)))
        self.assertEqual(other.call("LLEN", "a"), len(parts))
        self.assertTrue(client.read() == [b"first", *[None] * 999_998, b"last"])
        self.assertLess(peak_memory(server) - before, 200 * MB)

    @slow
    def test_a_client_that_never_reads(self):
        servers = self.routed(cluster_node_timeout=15000).servers
        other, value = self.raw(servers[0]), b"x" * MB
        other.call("MSET", "a", value, "b", value, "c", value)
        before = [peak_memory(server) for server in servers]
        for request in (("GET", "a"), ("GET", "b"), ("MGET", "a", "b", "c")):
            deaf = self.raw(servers[0])
            deaf.send(resp.encode(*request) * 2000)
            for _ in range(100):
                self.assertEqual(other.call("STRLEN", "a"), MB)
            self.assertIn(deaf.read(), (value, [value] * 3))
            deaf.close()
        for server, was in zip(servers, before, strict=True):
            self.assertLess(peak_memory(server) - was, 400 * MB, "of 10 GB that were asked for")

    def test_a_silent_node_is_named_with_what_was_done(self):
        first, silent, _ = self.routed(cluster_node_timeout=1000, router_max_wait=300, cluster_require_full_coverage="no").servers
        client, other, name = self.raw(first), self.raw(first), silent.node_id()
        client.call("MSET", "a", 1, "b", 1, "c", 1)
        silent.freeze()
        client.send(resp.encode("KEYS", "*"))
        self.assertEqual(other.call("MGET", "a", "b"), [b"1", b"1"])
        self.assertRegex(str(client.read()), f"{name}.*KEYS had found 1 keys")
        until(lambda: any(node.failed() for node in first.cluster_nodes()), 10, "it counts as failed")
        self.assertRegex(str(client.ask("MSET", "a", 3, "b", 3, "c", 3)), f"^CLUSTERDOWN .*{name}")
        self.assertEqual(other.call("MGET", "a", "b"), [b"1", b"1"])
        first.call("CONFIG", "SET", "router-atomic-commands", "no")
        self.assertRegex(str(client.ask("MSET", "a", 2, "b", 2, "c", 2)), f"{name}.*done for 2 of 3 keys")
        self.assertRegex(str(client.ask("FLUSHALL")), f"{name}.*No primary has done it")
        self.assertEqual(other.call("MGET", "a", "b"), [b"2", b"2"])
        self.assertIn(b"db0:keys=2,", client.call("INFO"))

    def test_a_cursor_that_is_none(self):
        redis, client = self.server(REDIS, cluster=False), self.raw(self.routed().servers[0])
        for words in (["x"], [""], ["1.5"], [" 1"], [-1], [2**64], [2**64 - 1], [2**53], [0, "COUNT", 0], [0, "MATCH"]):
            self.assertEqual(client.ask("SCAN", *words), redis.ask("SCAN", *words), words)

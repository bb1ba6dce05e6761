"""A long value of SET goes from the socket straight into the store. A connection does that from its second one on."""

import random
import socket
import time

from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.router import RouterCase
from integration.lib.wait import until

SIZE = 200_000


class LongValues(RouterCase):
    def begin(self, **directives):
        self.dice = random.Random(1)
        self.node = self.server(cluster=False, io_threads=1, **directives)
        self.client = self.enterContext(self.node.connect())
        self.client.call("SET", "k", self.value())

    def value(self, size=SIZE):
        return self.dice.randbytes(size)

    @slow
    def test_pipelines_in_any_pieces_reach_each_worker_and_replica(self):
        cluster, self.dice, wanted = self.routed(2, 1, io_threads=2), random.Random(2), {}
        client = self.raw(cluster.servers[0])
        for _ in range(40):
            commands, replies = [], []
            for key in self.dice.choices(range(12), k=4):
                value, old = self.value(self.dice.choice((SIZE, SIZE, 131_072, 327_680, 327_681))), wanted.get(key)
                command, reply, wanted[key] = self.dice.choice((
                    (("SET", key, value), "OK", value), (("setex", key, 900, value), "OK", value),
                    (("SET", key, value, "GET", "EX", 900), old, value), (("SET", key, value, "PXAT", 1), "OK", None),
                    (("SET", key, value, "NX"), None if old else "OK", old or value)))
                commands.append(encode(*command))
                replies.append(reply)
            cut = len(commands[0]) + self.dice.choice((-SIZE // 2, -3, -2, -1, 0, 5, 2000))
            client.send(b"".join(commands)[:cut])
            time.sleep(0.005)
            client.send(b"".join(commands)[cut:])
            self.assertTrue([client.read() for _ in replies] == replies)
        cluster.wait_replicated()
        primary = cluster.owner_of(0)
        cluster.replicas_of(primary)[0].call("CLUSTER", "FAILOVER")
        cluster.wait_failover(0, primary)
        self.assertTrue(client.call("MGET", *wanted) == list(wanted.values()))

    def test_a_value_that_waits_or_is_queued_stays_whole(self):
        self.begin()
        paused, first, queued = self.value(), self.value(), self.value()
        self.node.call("CLIENT", "PAUSE", 200, "WRITE")
        self.client.call("SET", "paused", paused)
        self.client.pipeline([("MULTI",), ("SET", "first", first), ("SET", "queued", queued), ("EXEC",)])
        self.assertTrue(self.node.call("MGET", "paused", "first", "queued") == [paused, first, queued])

    def test_refused_and_cut_requests_change_nothing_and_leave_no_memory(self):
        self.begin()
        old, used = self.node.call("GET", "k"), self.node.info("memory")["used_memory_dataset"]
        self.assertIn("syntax", str(self.client.ask("SET", "k", self.value(), "NOW")))
        with socket.create_connection(("127.0.0.1", self.node.port), 30) as cut:
            cut.sendall(encode("SET", "k", old) + encode("SET", "k", self.value())[:-1])
            cut.shutdown(socket.SHUT_WR)
            self.assertEqual(b"".join(iter(lambda: cut.recv(100), b"")), b"+OK\r\n")
        self.node.call("CONFIG", "SET", "maxmemory", 1)
        self.assertIn("OOM", str(self.client.ask("SET", "k", self.value())))
        self.assertTrue(self.node.call("GET", "k") == old)
        self.assertEqual(self.node.info("memory")["used_memory_dataset"], used)

    def test_the_node_reads_on_when_the_sender_is_slow(self):
        self.begin()
        value = self.value()
        request, before = encode("SET", "k", value), int(self.node.info("stats")["total_net_input_bytes"])
        self.client.send(request[:SIZE // 2])
        until(lambda: int(self.node.info("stats")["total_net_input_bytes"]) >= before + SIZE // 2, 10, "the half is read")
        self.client.send(request[SIZE // 2:])
        self.assertEqual(self.client.read(), "OK")
        self.assertTrue(self.client.call("GET", "k") == value)

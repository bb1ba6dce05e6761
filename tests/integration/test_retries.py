"""A forwarded write takes effect once, and its client gets the real reply, when the link or the primary fails."""

import contextlib
import socket
import threading

from integration.lib import resp
from integration.lib.marks import length, slow
from integration.lib.members import wait_members
from integration.lib.router import RouterCase, Units
from integration.lib.server import Server
from integration.lib.wait import until

KILLS = length("GUCCHO_TEST_KILLS", 3, 20)
PIPELINE = [
    (("SETNX", "k", "first"), 0), (("DEL", "k"), 1),  # sent again, the SETNX would stay
    (("INCR", "n"), 2), (("LPOP", "l"), b"a"), (("APPEND", "s", "x"), 1), (("LPOP", "none"), None),
    (("EVAL", "return redis.call('INCRBY', KEYS[1], 10)", 1, "n"), 12),
]


class DeafProxy:
    """Stands before a node's port. While it is deaf, requests pass and replies are lost."""

    def __init__(self, port, target):
        self.listener, self.target, self.deaf, self.sockets = socket.create_server(("127.0.0.1", port)), target, False, []
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                near = self.listener.accept()[0]
                try:
                    far = socket.create_connection(("127.0.0.1", self.target))
                except OSError:
                    near.close()
                    continue
                self.sockets += [near, far]
                link = {"greeted": False, "router": False}
                threading.Thread(target=self.carry, args=(near, far, link, False), daemon=True).start()
                threading.Thread(target=self.carry, args=(far, near, link, True), daemon=True).start()

    def carry(self, source, sink, link, replies):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                link["router"] |= link["greeted"] and not replies
                link["greeted"] |= b"NUMBER" in data
                if link["router"]:
                    self.near = sink if replies else source
                if not (replies and link["router"] and self.deaf):
                    sink.sendall(data)
        if replies:
            with contextlib.suppress(OSError):
                sink.shutdown(socket.SHUT_RDWR)

    def reset_router(self):
        """The node's end stays open, as when the network has lost the router's."""
        self.deaf = False
        self.near.shutdown(socket.SHUT_RDWR)

    def close(self):
        for each in (self.listener, *self.sockets):
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)
            each.close()


class LostReplies(RouterCase):
    def setUp(self):
        super().setUp()
        # The whole pipeline must be under way when its replies are lost.
        self.nodes = self.routed(1, 2, io_threads=2, router_max_wait=20000, pipeline_order="slot")
        self.primary, self.entry, _ = self.nodes.servers
        port = self.spare_port()
        self.proxy = DeafProxy(port, self.primary.port)
        self.addCleanup(self.proxy.close)
        self.primary.call("CONFIG", "SET", "cluster-announce-port", port)
        until(lambda: self.entry.info("replication")["master_port"] == str(port), 10, "the entry knows the proxy")
        self.client = self.raw(self.entry, timeout=30)
        self.client.pipeline([("SET", "k", "old"), ("SET", "n", 1), ("RPUSH", "l", "a", "b"), ("WAIT", 2, 10000)])

    def lose_replies(self, commands, last_key):
        self.proxy.deaf = True
        self.client.send(b"".join(resp.encode(*command) for command in commands))
        until(lambda: self.primary.call("EXISTS", last_key), 10, "the primary has run them")
        offset = int(self.primary.info("replication")["master_repl_offset"])
        until(lambda: all(int(each.info("replication")["master_repl_offset"]) >= offset for each in self.nodes.servers), 10,
              "the replicas have them")
        self.assertFalse(self.client.has_input(0))

    def expect_pipeline(self, fault):
        self.lose_replies([*(command for command, _ in PIPELINE), ("SET", "last", 1)], "last")
        fault()
        self.assertEqual([self.client.read() for _ in range(len(PIPELINE) + 1)], [*(reply for _, reply in PIPELINE), "OK"])
        self.assertEqual(self.client.pipeline([("MGET", "k", "n", "s"), ("LLEN", "l")]), [[None, b"12", b"x"], 1])
        self.assertEqual(self.entry.info("guccho")["router_retries"], str(len(PIPELINE) + 1))

    def test_the_successor_has_the_replies(self):
        self.expect_pipeline(self.primary.kill)

    def test_the_primary_has_them_after_a_broken_link(self):
        self.expect_pipeline(self.proxy.reset_router)

    @slow
    def test_a_late_request_does_not_run_when_its_node_is_the_primary_again(self):
        link = self.enterContext(self.primary.connect())
        link.pipeline([("CLUSTER", "ROUTER", "HELLO"), ("CLUSTER", "ROUTER", "NUMBER"), ("INCR", "n")])
        for successor in (self.entry, self.primary):
            self.nodes.wait_healthy()
            successor.call("CLUSTER", "FAILOVER")
            until(lambda node=successor: node.role() == "master", 20, "the role has passed")
        self.nodes.wait_healthy()
        self.assertRaises((EOFError, OSError), link.call, "INCR", "n")
        self.assertEqual(self.primary.call("GET", "n"), b"2")

    def test_a_transaction_and_a_command_over_several_slots(self):
        self.client.pipeline([("MULTI",), ("INCR", "n"), ("SET", "done", 1)])
        self.lose_replies([("EXEC",)], "done")
        self.proxy.reset_router()
        self.assertEqual(self.client.read(), [2, "OK"])
        self.lose_replies([("MSETNX", "a", 1, "b", 2)], "b")
        self.primary.kill()
        self.assertEqual(self.client.read(), 1)

    def test_a_blocking_pop_keeps_its_element(self):
        self.lose_replies([("BLMOVE", "l", "taken", "LEFT", "LEFT", 0)], "taken")
        self.primary.kill()
        self.assertEqual(self.client.read(), b"a")
        self.assertEqual(self.client.call("LRANGE", "l", 0, -1), [b"b"])

    def test_a_read_does_not_see_a_later_write_of_its_pipeline(self):
        self.assertEqual(self.client.pipeline([("GET", "n"), ("INCR", "n")]), [b"1", 2])
        self.lose_replies([("GET", "n"), ("INCR", "n"), ("GET", "n"), ("SET", "last", 1)], "last")
        self.primary.kill()
        self.assertEqual([self.client.read() for _ in range(4)], [b"2", 3, b"3", "OK"])

    def test_a_write_that_no_replica_has_runs_at_the_successor(self):
        self.primary.freeze()
        self.client.send(resp.encode("INCR", "n"))
        self.assertFalse(self.client.has_input(0.1))
        self.primary.kill()
        self.assertEqual(self.client.read(), 2)

    def test_a_reply_that_is_too_long_to_keep_is_uncertain(self):
        self.client.call("SET", "k", "x" * 300_000)
        self.lose_replies([("GETDEL", "k"), ("SET", "last", 1)], "last")
        self.primary.kill()
        self.assertRegex(str(self.client.read()), "^UNCERTAIN")
        self.assertEqual(self.client.read(), "OK")


class NoSuccessor(RouterCase):
    def test_a_restarted_primary_does_not_guess(self):
        cluster = self.routed(1, 0, appendonly="yes", appendfsync="always", router_max_wait=20000)
        primary = cluster.servers[0]
        client = self.raw(self.join(cluster, router_max_wait=20000), timeout=30)
        client.call("SET", "n", 1)
        primary.freeze()
        client.send(resp.encode("INCR", "n"))
        self.assertFalse(client.has_input(0.1))
        primary.kill()
        primary.restart()
        self.assertRegex(str(client.read()), "^UNCERTAIN")

    def test_only_a_user_that_may_replicate_gets_replies(self):
        server = Server()
        self.addCleanup(server.remove)
        server.start().call("ACL", "SETUSER", "u", "on", ">p", "+cluster")
        with server.connect() as client:
            client.pipeline([("AUTH", "u", "p"), ("CLUSTER", "ROUTER", "HELLO")])
            self.assertRegex(str(client.ask("CLUSTER", "ROUTER", "OUTCOMES", 1, 1, 1)), "^NOPERM")


class UnderLoad(RouterCase):
    @slow
    def test_primaries_die_and_no_client_notices(self):
        options = {"acknowledge": "replica", "router_max_wait": 30000, "io_threads": 2}
        cluster = self.routed(3, 1, **options)
        entry = self.join(cluster, **options)
        with Units(entry.router_port, 3) as units:
            for kill in range(KILLS):
                wait_members(cluster)
                slot = kill % 3 * 6000
                victim = cluster.owner_of(slot)
                victim.kill()
                cluster.wait_failover(slot, victim)
                victim.restart()
        self.assertEqual(units.problems, [])
        self.assertGreater(units.rounds, KILLS)

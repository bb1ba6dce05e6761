"""Databases other than 0: on both ports, at replicas, in files, in moves of slots, and beside redis-server."""

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.router import RouterCase, move_slots
from integration.lib.server import GUCCHO, REDIS
from integration.lib.slots import slot_of
from integration.lib.wait import until

WRITES = [("SET", "a", 0), ("SET", "b", 0), ("MOVE", "b", 2), ("SELECT", 1), ("SET", "a", 1), ("COPY", "a", "a", "DB", 15),
          ("MULTI",), ("INCR", "a"), ("SELECT", 2), ("SET", "a", 3), ("EXEC",),
          ("EVAL", "redis.call('SELECT', 3) redis.call('SET', KEYS[1], 4)", 1, "a"), ("INCR", "b"),
          ("SELECT", 4), ("SET", "c", 1), ("FLUSHDB",), ("SELECT", 0)]
WRITTEN = {0: {b"a": b"0"}, 1: {b"a": b"2"}, 2: {b"a": b"3", b"b": b"1"}, 3: {b"a": b"4"}, 15: {b"a": b"1"}}


def write(port, commands):
    with resp.Connection(port) as client:
        for command in commands:
            client.call(*command)


def held_at(port):
    held = {}
    with resp.Connection(port) as client:
        client.ask("READONLY")
        for number in range(16):
            _, keys, size = client.pipeline([("SELECT", number), ("KEYS", "*"), ("DBSIZE",)])
            if size:
                held[number] = {key: client.call("GET", key) for key in keys}
                assert b"db%d:keys=%d," % (number, size) in client.call("INFO", "keyspace")
    return held


class Databases(RouterCase):
    @slow
    def test_replicas_get_them_by_the_stream_and_by_a_full_sync(self):
        cluster = self.routed(1, 1, io_threads=2)
        primary = cluster.servers[0]
        write(primary.port, [*WRITES, ("SWAPDB", 0, 2)])
        self.join(cluster, io_threads=3).call("CLUSTER", "REPLICATE", primary.node_id())
        cluster.wait_healthy()
        cluster.wait_replicated()
        for port in (port for server in cluster.servers for port in (server.port, server.router_port)):
            self.assertEqual(held_at(port), WRITTEN | {0: WRITTEN[2], 2: WRITTEN[0]})

    def test_move_replaces_a_key_in_words_that_redis_server_knows(self):
        server = self.server(cluster=False, appendonly="yes")
        write(server.port, [("SET", "a", "new"), ("SELECT", 1), ("RPUSH", "a", "old")])
        self.assertEqual([server.call("MOVE", "a", 1, *option) for option in ([], ["REPLACE"], ["REPLACE"])], [0, 1, 0])
        self.assertEqual(held_at(server.port), {1: {b"a": b"new"}})
        server.terminate()
        self.assertEqual(held_at(self.server(REDIS, cluster=False, directory=server.directory, appendonly="yes").port),
                         {1: {b"a": b"new"}})

    def test_files_keep_them_and_redis_server_reads_those(self):
        for files in ({"appendonly": "yes"}, {"save": "3600 1"}):
            server = self.server(cluster=False, io_threads=2, **files)
            write(server.port, WRITES)
            server.terminate()
            self.assertEqual(held_at(server.restart().port), WRITTEN)
            server.terminate()
            server.directives["databases"] = 4
            self.assertEqual(server.restart(wait=False).process.wait(20), 1)
            self.assertRegex(server.tail(), "database 15|offset .* DB index is out of range")
            self.assertEqual(held_at(self.server(REDIS, cluster=False, directory=server.directory, **files).port), WRITTEN)

    @slow
    def test_a_slot_moves_with_all_of_them(self):
        cluster = self.routed(3, 1, io_threads=2)
        first, second, third = cluster.servers[:3]
        write(second.router_port, WRITES)
        self.assertRegex(str(self.raw(second).ask("SWAPDB", 0, 1)), "^CROSSSLOT")
        self.assertIn("DatabasesInSlot", str(third.ask("CLUSTER", "SETSLOT", slot_of("a"), "MIGRATING", first.node_id())))
        move_slots(third, first, [slot_of("a")])
        cluster.wait_healthy()
        cluster.wait_replicated()
        self.assertEqual([held_at(port) for port in (second.router_port, first.port, cluster.servers[3].port)], [WRITTEN] * 3)
        until(lambda: not third.info("keyspace") and not cluster.servers[5].info("keyspace"), 10, "the old shard is empty")

    def test_waiting_watching_and_expiry_know_their_database(self):
        server = self.server(cluster=False, io_threads=2, notify_keyspace_events="Ex")
        waiter, watcher, listener = (self.enterContext(server.connect()) for _ in range(3))
        waiter.call("SELECT", 1)
        waiter.send(resp.encode("BLPOP", "a", 0))
        for change, outcome in ((("RPUSH", "a", "x"), []), (("SWAPDB", 0, 1), None)):
            self.assertFalse(waiter.has_input(0.1))
            watcher.pipeline([("SELECT", 1), ("WATCH", "a"), ("MULTI",)])
            server.call(*change)
            self.assertEqual(watcher.call("EXEC"), outcome)
        self.assertEqual(waiter.read(), [b"a", b"x"])
        listener.call("PSUBSCRIBE", "*")
        waiter.call("SET", "b", 1, "PX", 1)
        self.assertEqual(listener.read()[2:], [b"__keyevent@1__:expired", b"b"])

    def test_eviction_takes_from_all(self):
        server = self.server(cluster=False, maxmemory="20mb", maxmemory_policy="allkeys-lru")
        for number in (5, 0):
            write(server.port, [("SELECT", number), *(("SET", key, "x" * 50000) for key in range(600))])
        self.assertLess(int(server.info("keyspace").get("db5", "keys=0").split(",")[0][5:]), 300)

    def test_they_and_a_redis_member_exclude_each_other(self):
        ours = self.routed(2, 0, kinds=[GUCCHO, REDIS]).servers[0]
        for ask in (ours.ask, self.raw(ours).ask):
            for command in (("SELECT", 1), ("MOVE", "b", 1), ("COPY", "b", "b", "DB", 1)):
                self.assertIn("DatabasesUnknown", str(ask(*command)))
        ours = self.routed(1, 0).servers[0]
        write(ours.port, WRITES)
        self.server(REDIS).call("CLUSTER", "MEET", "127.0.0.1", ours.port)
        until(lambda: "DatabasesUnknown" in ours.log(), 10, "the refusal")
        self.assertEqual(held_at(ours.port), WRITTEN)

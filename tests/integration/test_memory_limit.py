"""A node under `memory-limit`: its account, and how it answers clients near the limit. system/test_memory.py has the kernel's."""

import os
import socket
import threading

from integration.lib.marks import slow
from integration.lib.resp import ReplyError, encode
from integration.lib.router import RouterCase, key_in
from integration.lib.stalled_replica import begin_full_sync
from integration.lib.wait import until

MIB = 1 << 20
LIMIT = 128 * MIB
VALUE = os.urandom(100_000)
PARTS = ("data", "fragmentation", "clients", "replication", "snapshots", "loads", "scripts", "queues",
         "threads", "program", "other")


def status_bytes(server, field):
    with open(f"/proc/{server.process.pid}/status") as file:
        return next(int(line.split()[1]) * 1024 for line in file if line.startswith(field))


def fill(server, count, value=VALUE, prefix="key"):
    """Returns the replies that are not OK."""
    with server.connect() as connection:
        step = max(1, min(count, 2 * MIB // len(value)))
        return [reply for first in range(0, count, step)
                for reply in connection.pipeline([("SET", f"{prefix}{n}", value) for n in range(first, min(count, first + step))])
                if reply != "OK"]


class LimitCase(RouterCase):
    def node(self, limit=LIMIT, **directives):
        return self.server(cluster=False, save='""', memory_limit=limit, **{"io_threads": 2, **directives})

    def assert_within_limit(self, server):
        """The kernel can drop the program's pages, so they do not count."""
        self.assertLess(status_bytes(server, "VmHWM") - status_bytes(server, "RssFile"), LIMIT)

    def assert_oom(self, reply, words):
        self.assertIsInstance(reply, ReplyError)
        self.assertRegex(str(reply), f"^OOM .*{words}")


class Account(LimitCase):
    def expect(self, server, part, least):
        """The part has grown, and the parts explain the resident memory."""
        def holds():
            memory = server.info("memory")
            parts = {name: int(memory[f"mem_account_{name}"]) for name in PARTS}
            self.assertEqual(sum(parts.values()), int(memory["mem_account_total"]))
            if parts[part] < least or parts["other"] > 8 * MIB or abs(sum(parts.values()) / server.resident_bytes() - 1) > 0.05:
                raise ValueError(f"{parts}, resident {server.resident_bytes()}")
            return True
        until(holds, 20, f"the account has {least} bytes of {part}, and is within 5 % of the resident memory")

    @slow
    def test_data_holes_clients_and_scripts(self):
        server = self.node(1024 * MIB, activedefrag="no")
        self.expect(server, "program", MIB)
        for size in (200, 2000, 100_000, 3 * MIB):
            fill(server, min(60_000, 24 * MIB // size), b"v" * size, f"{size}-")
        self.expect(server, "data", 80 * MIB)
        with server.connect() as connection:
            for first in range(0, 60_000, 10_000):
                connection.pipeline([("DEL", f"{size}-{n}") for size in (200, 2000) for n in range(first, first + 10_000, 2)])
            self.expect(server, "fragmentation", 8 * MIB)
            connection.send(encode("GET", f"{3 * MIB}-0") * 10)
            self.expect(server, "clients", 20 * MIB)
        server.call("FUNCTION", "LOAD", "#!lua name=hoard\nlocal kept = {}\nredis.register_function('keep', function() "
                                        "for i = 1, 300 do kept[i] = string.rep('x', 100000 + i) end end)")
        server.call("FCALL", "keep", 0)
        self.expect(server, "scripts", 25 * MIB)

    @slow
    def test_what_a_replica_that_does_not_read_costs(self):
        server = self.node(1024 * MIB)
        fill(server, 600)
        with server.connect() as replica:
            begin_full_sync(replica, "capa", "eof")
            fill(server, 600)
            self.expect(server, "snapshots", 30 * MIB)
            self.expect(server, "replication", 50 * MIB)

    def test_an_empty_node_with_64_workers_takes_at_most_64_megabytes(self):
        server = self.node(0, io_threads=64)
        self.expect(server, "threads", 2 * MIB)
        self.assertLess(server.resident_bytes(), 64_000_000)


class NearTheLimit(LimitCase):
    def test_writes_are_refused_and_deletions_make_room(self):
        server = self.node()
        refused = fill(server, 1400)
        self.assert_oom(refused[0], "memory limit")
        self.assertEqual(server.call("DBSIZE"), 1400 - len(refused))
        self.assertGreater(server.call("DBSIZE") * len(VALUE), 0.65 * LIMIT)
        self.assertEqual(server.call("DEL", *(f"key{n}" for n in range(100))), 100)
        self.assertEqual(fill(server, 50, prefix="new"), [])
        self.assert_within_limit(server)

    @slow
    def test_a_lower_limit_shrinks_a_cache_and_no_limit_ends_that(self):
        server = self.node(0, maxmemory=0, maxmemory_policy="allkeys-random")
        fill(server, 1400)
        server.call("CONFIG", "SET", "memory-limit", LIMIT)
        until(lambda: status_bytes(server, "RssAnon") < 0.8 * LIMIT, 20, "the node has shrunk")
        self.assertGreater(server.call("DBSIZE"), 800)
        server.call("CONFIG", "SET", "memory-limit", 0)
        until(lambda: server.info("memory")["mem_limit"] != str(LIMIT), 20, "the limit is gone")
        fill(server, 1400)
        self.assertEqual(server.call("DBSIZE"), 1400)

    @slow
    def test_a_request_that_does_not_fit_is_refused_and_the_connection_goes_on(self):
        server = self.node()
        fill(server, 600)
        with server.connect() as connection:
            many = ("RPUSH", "list", *[VALUE[:1000]] * 60_000)
            replies = connection.pipeline([("SET", "big", b"x" * 60 * MIB), ("PING",), many, ("MULTI",), ("SET", "small", 1),
                                           many, ("EXEC",), ("EXISTS", "big", "list", "small")])
        for refused in (0, 2, 5):
            self.assert_oom(replies[refused], "request")
        self.assertEqual([replies[1], str(replies[6]).split()[0], replies[7]], ["PONG", "EXECABORT", 0])
        self.assert_within_limit(server)

    @slow
    def test_a_cache_evicts_for_a_large_request(self):
        # Under allkeys-lru the large value could be evicted too: all keys have the same age in whole seconds.
        server = self.node(maxmemory_policy="volatile-lru")
        value = os.urandom(20 * MIB)
        with server.connect() as connection:
            for n in range(1400):
                connection.call("SET", f"key{n}", VALUE, "EX", 3600)
            self.assertEqual(connection.call("SET", "big", value), "OK")
            self.assertTrue(connection.call("GET", "big") == value)
        self.assert_within_limit(server)

    def test_a_reply_that_does_not_fit_is_refused_and_takes_nothing(self):
        server = self.node()
        server.call("SETRANGE", "big", 70 * MIB, "x")
        for _ in range(4):  # connections go to the workers in turn
            with server.connect() as connection:
                replies = connection.pipeline([("GET", "big"), ("GETDEL", "big"), ("MULTI",), ("GET", "big"), ("EXEC",),
                                               ("EVAL", "return redis.pcall('GET', KEYS[1])", 1, "big"), ("STRLEN", "big")])
            for refused in (replies[0], replies[1], replies[4][0], replies[5]):
                self.assert_oom(refused, "")
            self.assertEqual(replies[6], 70 * MIB + 1)
        self.assert_within_limit(server)

    @slow
    def test_a_pipeline_that_is_read_late_keeps_its_order_and_delays_nobody(self):
        server = self.node(io_threads=3)
        fill(server, 800)
        commands = [command for n in range(800) for command in [("GET", f"key{n}"), ("INCR", f"{{key{n % 7}}}count")] * 2]
        with server.connect() as late:
            late.pipeline([("GET", "small")] * 5000)  # no earlier reply tells of the size of the next
            late.send(b"".join(encode(*command) for command in commands))
            self.assertEqual(fill(server, 5, prefix="other"), [])
            counts = dict.fromkeys((command[1] for command in commands), 0)
            for name, key in commands:
                counts[key] += 1
                self.assertTrue(late.read() == (VALUE if name == "GET" else counts[key]), f"the reply to {name} {key}")
        self.assert_within_limit(server)

    def test_the_commands_of_a_client_that_closes_without_reading_still_run(self):
        server = self.node()
        fill(server, 800)
        with socket.create_connection(("127.0.0.1", server.port)) as link:
            link.sendall(b"".join(encode("GET", f"key{n}") + encode("INCR", f"{{key{n % 2}}}count") for n in range(500)))
            until(lambda: server.call("GET", "{key0}count"), 20, "the node has begun")
        until(lambda: server.call("MGET", "{key0}count", "{key1}count") == [b"250", b"250"], 20, "all commands have run")

    @slow
    def test_many_clients_write_and_read_large_values_at_once(self):
        server = self.node(maxmemory_policy="allkeys-lru")
        fill(server, 1400)
        value = os.urandom(2 * MIB)
        replies = []

        def client(number):
            with server.connect() as connection:
                replies.extend([connection.ask("SET", f"large{number % 4}", value), connection.ask("GET", f"large{number % 4}")])
        threads = [threading.Thread(target=client, args=(number,)) for number in range(40)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual([reply for reply in replies if reply not in ("OK", value, None)], [])
        self.assertEqual(len(replies), 80)
        self.assert_within_limit(server)

    def test_a_transaction_or_script_cannot_outgrow_the_limit(self):
        for workers, size in ((2, 3000), (1, 1000)):
            server = self.node(io_threads=workers)
            # No journal can take a flush back.
            server.call("EVAL", "redis.call('SET', 'k2', 1) redis.call('FLUSHALL') redis.call('SET', 'k1', 'old')", 0)
            reply = server.ask("EVAL", "for i = 1, 1e7 do redis.call('SET', 'k' .. i, ARGV[1]) end", 0, VALUE[:size])
            self.assertRegex(str(reply), "OOM")
            self.assertEqual([server.call("DBSIZE"), server.call("GET", "k1")], [1, b"old"])
            self.assert_within_limit(server)

    @slow
    def test_a_transaction_needs_room_to_run(self):
        server = self.node()
        with server.connect() as connection:
            replies = connection.pipeline([("MULTI",), *(("SET", f"key{n}", VALUE) for n in range(700)), ("EXEC",), ("DBSIZE",)])
        self.assertRegex(str(replies[-2]), "^EXECABORT .*OOM")
        self.assertEqual(replies[-1], 0)
        self.assert_within_limit(server)

    @slow
    def test_reads_of_everything_are_refused_or_cut_short(self):
        server = self.node()
        with server.connect() as connection:
            for _ in range(40):
                connection.pipeline([("XADD", "stream", "*", "field", VALUE)] * 10)
                connection.pipeline([("SET", os.urandom(100_000), 1) for _ in range(10)])
            connection.call("XGROUP", "CREATE", "stream", "group", 0)
            for command in [("KEYS", "*"), ("SCAN", 0, "COUNT", 10**9), ("XRANGE", "stream", "-", "+"),
                            ("XREAD", "STREAMS", "stream", 0), ("DUMP", "stream")]:
                self.assert_oom(connection.ask(*command), "")
            sizes = []
            while reply := connection.call("XREADGROUP", "GROUP", "group", "reader", "STREAMS", "stream", ">"):
                sizes.append(len(reply[0][1]))
        self.assertEqual(sum(sizes), 400)
        self.assertGreater(len(sizes), 1)
        self.assert_within_limit(server)

    def test_a_message_that_other_nodes_could_not_refuse_is_refused(self):
        server = self.cluster(2, 0, save='""', memory_limit=LIMIT).servers[0]
        self.assert_oom(server.ask("PUBLISH", "news", b"x" * 5 * MIB), "request")
        self.assertEqual(server.call("PUBLISH", "news", b"x" * MIB), 0)

    @slow
    def test_a_forwarded_reply_that_does_not_fit_the_routers_node(self):
        entry, owner = self.routed(2, 0, save='""').servers
        entry.call("CONFIG", "SET", "memory-limit", LIMIT)
        until(lambda: entry.info("memory")["mem_limit"] == str(LIMIT), 20, "the limit holds")
        big, small = key_in(8192, 16383, "big"), key_in(8192, 16383, "small")
        owner.call("SETRANGE", big, 80 * MIB, "x")
        owner.call("SET", small, VALUE)
        replies = self.raw(entry).pipeline([("GET", small), ("GET", big), ("GET", small)])
        self.assert_oom(replies[1], "reply")
        self.assertTrue(replies[0] == replies[2] == VALUE)
        self.assert_within_limit(entry)


@slow
class Replicas(LimitCase):
    def shard(self):
        primary, replica = self.cluster(1, 1, save='""', memory_limit=LIMIT, maxmemory_policy="allkeys-lru", io_threads=2,
                                        cluster_node_timeout=60000).servers
        self.assertEqual(fill(primary, 1400), [])
        return primary, replica

    def test_a_frozen_replica_is_let_go_before_a_write_is_refused(self):
        primary, replica = self.shard()
        keys = primary.call("DBSIZE")
        replica.freeze()
        self.assertEqual(fill(primary, 1400, prefix="new"), [])
        self.assertGreater(primary.call("DBSIZE"), 0.85 * keys)
        replica.thaw()
        until(lambda: replica.call("DBSIZE") == primary.call("DBSIZE") and replica.call("ROLE")[3] == b"connected"
              and primary.info("stats")["sync_full"] == "2", 60, "the replica is in sync again")
        for server in (primary, replica):
            self.assert_within_limit(server)

    def test_writes_are_refused_before_a_stalled_sync_is_given_up(self):
        server = self.node(maxmemory_policy="allkeys-lru")
        fill(server, 1400)
        with server.connect() as replica:
            begin_full_sync(replica, "capa", "eof")

            def write():
                return fill(server, 1, prefix=os.urandom(8).hex())

            def replicas():
                return server.info("replication")["connected_slaves"]
            # The newlines are signs of life, so the replica's silence begins with the write that has to wait.
            self.assert_oom(until(lambda: replica.send(b"\n") or write(), 60, "a write is refused")[0], "")
            self.assertEqual(replicas(), "1")
            # Single writes still pass meanwhile, since the node deals its last room out slowly.
            until(lambda: write() is not None and replicas() == "0", 60, "the sync is given up")
            until(lambda: not write(), 60, "writes go on")
        self.assertGreater(server.call("DBSIZE"), 700)
        self.assert_within_limit(server)

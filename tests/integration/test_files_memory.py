"""A load needs only a few MB beside the data. Measured by the kernel's high-water mark, so for release builds only."""

import os
from pathlib import Path

from integration.lib.files import FilesCase, serve_all
from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.wait import until

MB = 1 << 20
SPARE = 9 * MB  # for batches, buffers and the pages that a worker keeps
FAR = 4102444800000


def loop(count, body):
    return ("EVAL", f"local v = string.rep('v', 1000) for i = 1, {count} do redis.call({body}) end", 1, "k")


# Each takes about 16 MB.
VALUES = {
    "sorted set": [loop(40_000, "'ZADD', 'k', i, i .. v:sub(1, 360)")],
    "hash": [loop(16_000, "'HSET', 'k', i, v")],
    "hash with expiries": [loop(16_000, f"'HSETEX', 'k', 'PXAT', '{FAR}', 'FIELDS', 1, i, v")],
    "set": [loop(16_000, "'SADD', 'k', i .. v")],
    "list": [loop(16_000, "'RPUSH', 'k', v")],
    "stream": [loop(16_000, "'XADD', 'k', '*', 'f', v"), ("XGROUP", "CREATE", "k", "g", 0),
               loop(16, "'XREADGROUP', 'GROUP', 'g', i, 'COUNT', 1000, 'STREAMS', 'k', '>'")],
    "string": [("SETRANGE", "k", 16 * MB, "end")],
    "compressed strings": [loop(160, "'SET', '{k}' .. i, v:rep(100)")],
}


def peak(server):
    status = Path(f"/proc/{server.process.pid}/status").read_text()
    return int(status.split("VmHWM:")[1].split()[0]) * 1024


def restart(server):
    server.terminate()
    return serve_all(server.restart())


def data_bytes(server):
    with server.connect() as connection:
        return sum(connection.pipeline([("MEMORY", "USAGE", key) for key in connection.call("KEYS", "*")]))


class Loads(FilesCase):
    @slow
    def test_a_start_and_debug_reload_with_each_type(self):
        server = self.node(enable_debug_command="yes")
        empty = server.resident_bytes()
        for name, commands in VALUES.items():
            server.call("FLUSHALL", "SYNC")
            for command in commands:
                server.call(*command)
            expires = server.call("PEXPIREAT", "k", FAR)
            built = data_bytes(server)
            server.call("SAVE")
            self.assertLess(peak(restart(server)), empty + built + SPARE, f"the start with: {name}")
            server.call("DEBUG", "RELOAD")
            self.assertLess(peak(server), empty + built + SPARE, f"DEBUG RELOAD with: {name}")
            self.assertTrue(0.9 < data_bytes(server) / built < 1.01, name)
            self.assertEqual(server.call("PEXPIRETIME", "k"), FAR if expires else -2)

    @slow
    def test_commands_of_the_aof(self):
        server = self.node(appendonly="yes", auto_aof_rewrite_percentage=0, io_threads=4)
        empty, value = server.resident_bytes(), os.urandom(16 * MB)
        server.call("SET", "k", value)
        server.call("DEL", "k")
        server.call("SET", "other", value, "PXAT", FAR)
        server.call("SET", "small", 1)
        self.assertLess(peak(restart(server)), empty + len(value) + SPARE)
        self.assertTrue(server.call("GET", "other") == value)
        self.assertEqual([server.call("PEXPIRETIME", "other"), server.call("DBSIZE")], [FAR, 2])

    def test_other_long_commands_are_held_once(self):
        server = self.node(appendonly="yes", auto_aof_rewrite_percentage=0)
        empty, value = server.resident_bytes(), os.urandom(16 * MB)
        server.call("HSET", "k", "f", value)
        self.assertLess(peak(restart(server)), empty + 2 * len(value) + SPARE)
        with server.connect() as connection:
            connection.send(encode("MULTI") + encode("RPUSH", "list", value[:MB]) * 5 + encode("EXEC"))
            self.assertEqual([connection.read() for _ in range(7)][-1], [1, 2, 3, 4, 5])
        self.assertEqual(restart(server).call("LLEN", "list"), 5)
        self.assertTrue(server.call("HGET", "k", "f") == value)

    @slow
    def test_a_full_sync_over_old_data(self):
        cluster = self.cluster(2, 0, io_threads=2)
        old, new = cluster.owner_of(7629), cluster.owner_of(15495)  # of "k" and "a"
        old.call(*VALUES["set"][0])
        new.call("EVAL", VALUES["sorted set"][0][1].replace("'k'", "'a'"), 1, "a")
        replica = self.unstarted(appendonly="yes").start()
        empty = replica.resident_bytes()
        replica.call("CLUSTER", "MEET", "127.0.0.1", old.port)
        for primary, key in ((old, b"k"), (new, b"a")):
            until(lambda p=primary: replica.ask("CLUSTER", "REPLICATE", p.node_id()) == "OK", 20, "it follows")
            until(lambda k=key: replica.ask("KEYS", "*") == [k] and replica.info()["master_link_status"] == "up", 30,
                  "it has the key")
        self.assertLess(peak(replica), empty + max(data_bytes(old), data_bytes(new)) + SPARE)

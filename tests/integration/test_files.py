"""One node's snapshot file and AOF, by its commands and directives."""

import os
import subprocess
import time
from pathlib import Path

from integration.lib.files import ALWAYS, Counters, FilesCase, aof_files, crash, figure, finish_jobs, serve_all
from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.wait import until


def shut_down(server, *options):
    with server.connect() as client:
        client.send(encode("SHUTDOWN", *options))
        assert server.process.wait(20) == 0


class SnapshotFile(FilesCase):
    def test_nothing_is_written_unless_asked_for(self):
        server = self.node()
        server.call("SET", "k", 1)
        server.terminate()
        self.assertEqual([name for name in os.listdir(server.directory) if "dump" in name or "append" in name], [])

    def test_save_and_bgsave(self):
        server = self.node()
        started = server.call("LASTSAVE")
        until(lambda: int(server.call("TIME")[0]) > started, 5, "the next second begins")
        for command in (("SAVE",), ("BGSAVE",), ("BGSAVE", "SCHEDULE")):
            value = server.call("INCR", "k")
            self.assertEqual(figure(server, "rdb_changes_since_last_save"), "1")
            server.call(*command)
            finish_jobs(server)
            self.assertEqual(figure(server, "rdb_changes_since_last_save"), "0")
            self.assertGreater(server.call("LASTSAVE"), started)
            server.call("INCR", "k")
            self.assertEqual(int(crash(server).call("GET", "k")), value)

    def test_save_points(self):
        server = self.node(save=["900 1", "1 3"])
        self.assertEqual(server.call("CONFIG", "GET", "save")[1], b"900 1 1 3")
        for key in "abc":
            server.call("SET", key, 1)
        until(lambda: figure(server, "rdb_saves") == "1", 10, "it saves")
        self.assertEqual(crash(server).call("DBSIZE"), 3)
        server.call("CONFIG", "SET", "save", "50 1 60 2")
        server.call("CONFIG", "REWRITE")
        self.assertIn("save 50 1\nsave 60 2\n", Path(server.directory, "redis.conf").read_text())
        server.call("FLUSHALL")
        finish_jobs(server)
        self.assertEqual(crash(server).call("DBSIZE"), 0)

    def test_what_a_shutdown_saves(self):
        for points, options, kept in (("900 1", [], 1), ("900 1", ["NOSAVE"], 0), ('""', ["SAVE"], 1), ('""', [], 0)):
            server = self.node(save=points)
            server.call("SET", "k", 1)
            shut_down(server, *options)
            self.assertEqual(server.restart().call("DBSIZE"), kept, (points, options))

    def test_an_orderly_end_keeps_every_acknowledged_write(self):
        for directives in ({"save": "900 1"}, {"appendonly": "yes", "appendfsync": "no"}):
            server = self.node(**directives)
            with Counters(server) as counters:
                self.assertEqual(server.terminate(), 0)
            counters.verify(serve_all(server.restart()))

    def test_debug_reload_loses_no_write(self):
        server = self.node(enable_debug_command="yes", **ALWAYS)
        server.call("SADD", "shrunk", 1, "x")
        server.call("SREM", "shrunk", "x")
        with Counters(server) as counters:
            for _ in range(5):
                server.call("DEBUG", "RELOAD")
        self.assertEqual(server.call("OBJECT", "ENCODING", "shrunk"), b"intset")
        counters.verify(server)
        counters.verify(crash(server))

    def test_name_compression_and_checksum(self):
        for answer in ("yes", "no"):
            server = self.node(dbfilename="my.rdb", rdbcompression=answer, rdbchecksum=answer)
            server.call("SET", "k", "x" * 500)
            server.call("SAVE")
            saved = Path(server.directory, "my.rdb").read_bytes()
            self.assertEqual([b"x" * 500 in saved, saved.endswith(bytes(8))], [answer == "no"] * 2)
            self.assertEqual(crash(server).call("STRLEN", "k"), 500)


class Aof(FilesCase):
    def test_a_kill_under_load(self):
        for policy, seconds in (("always", 0), ("no", 0), ("everysec", 1)):
            server = self.node(appendonly="yes", appendfsync=policy)
            with Counters(server) as counters:
                time.sleep(0.3 + seconds)
                server.kill()
            counters.verify(crash(server), before=max(counters.acknowledged[0])[0] - 1 if seconds else float("inf"))

    def test_a_key_that_outlived_its_first_expiry(self):
        server = self.node(**ALWAYS)
        with server.connect() as client:
            client.pipeline([line.split() for line in (
                "MULTI", "SET {k}kept 1 PX 300", "INCR {k}kept", "PERSIST {k}kept", "SET {k}gone 1 PX 300", "INCR {k}gone",
                "HSET {k}h a 1 b 2", "HPEXPIRE {k}h 300 FIELDS 2 a b", "HPERSIST {k}h FIELDS 1 a", "EXEC")])
        server.kill()
        time.sleep(0.3)
        self.assertEqual(crash(server).call("MGET", "{k}kept", "{k}gone"), [b"2", None])
        self.assertEqual(server.call("HGETALL", "{k}h"), [b"a", b"1"])

    def test_a_script_over_several_slots_with_another_number_of_workers(self):
        server = self.node(**ALWAYS)
        server.call("EVAL", "for i = 1, 20 do redis.call('SET', i, i) end", 0)
        server.directives["io-threads"] = 3
        crash(server)
        self.assertEqual([int(server.call("GET", key)) for key in range(1, 21)], list(range(1, 21)))

    def test_it_rewrites_by_itself_under_load(self):
        server = self.node(auto_aof_rewrite_min_size="10kb", **ALWAYS)
        with Counters(server) as counters:
            until(lambda: int(figure(server, "aof_rewrites")) >= 5, 30, "five rewrites")
        server.call("CONFIG", "SET", "auto-aof-rewrite-percentage", 0)
        time.sleep(0.2)  # one that was due just then has begun
        finish_jobs(server)
        self.assertEqual(set(aof_files(server)[0].parent.glob("*.[0-9]*")), set(aof_files(server)))
        counters.verify(crash(server))

    def test_switched_on_and_off_under_load(self):
        server = self.node(appendfsync="always")
        with Counters(server) as counters:
            for pause in (0, 0.001, 0.003, 0.01, 0.03, 0.1):
                for answer in ("no", "yes"):
                    server.call("CONFIG", "SET", "appendonly", answer)
                    time.sleep(pause)
            self.assertEqual(server.call("WAITAOF", 1, 0, 15000), [1, 0])
            server.kill()
        server.directives["appendonly"] = "yes"
        counters.verify(crash(server))

    def test_bgrewriteaof_without_appendonly_writes_a_base_only(self):
        server = self.node()
        server.call("SET", "k", 1)
        server.call("BGREWRITEAOF")
        finish_jobs(server)
        server.call("SET", "k", 2)
        server.directives["appendonly"] = "yes"
        self.assertEqual(crash(server).call("GET", "k"), b"1")

    @slow
    def test_mass_insertion_and_a_value_larger_than_all_buffers(self):
        server = self.node(**ALWAYS)
        commands = encode("SET", "big", b"x" * (70 << 20)) + b"".join(encode("SET", n, n) for n in range(50_000))
        subprocess.run(["redis-cli", "-p", str(server.port), "--pipe"], input=commands, check=True, capture_output=True,
                       timeout=60)
        self.assertEqual([crash(server).call("DBSIZE"), server.call("STRLEN", "big")], [50_001, 70 << 20])

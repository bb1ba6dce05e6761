"""A disk that fails or hangs, and a kill before each step of writing files."""

import contextlib
import itertools
import re
from pathlib import Path

from integration.lib.files import (
    ALWAYS,
    Counters,
    FilesCase,
    allow_faults,
    aof_files,
    check_with_redis_tools,
    crash,
    fault,
    figure,
    finish_jobs,
    serve_all,
)
from integration.lib.marks import slow
from integration.lib.pages import metrics, open_pages, readiness
from integration.lib.resp import encode
from integration.lib.wait import until


class FailingDisk(FilesCase):
    def watched(self, **directives):
        server = self.unstarted(**directives)
        allow_faults(server)
        open_pages(server, self.addCleanup)
        serve_all(server.start()).call("SET", "k", 1)
        return server

    def expect_misconf(self, server, why):
        until(lambda: why in figure(server, "persistence_error") if figure(server, "persistence_error") else None, 20, why)
        for write in (("SET", "k", 9), ("FLUSHALL",), ("EVAL", "redis.call('SET', 'k', 9)", 1, "k")):
            self.assertRegex(str(server.ask(*write)), "^MISCONF")
        self.assertEqual(server.call("GET", "k"), b"1")
        self.assertEqual(server.call("PUBLISH", "news", 1), 0)
        self.assertEqual(metrics(server)["guccho_persistence_failing"], 1)
        self.assertIn(why, readiness(server, "/disk"))
        self.assertEqual(readiness(server), "ok")

    def expect_recovery(self, server):
        until(lambda: server.ask("SET", "k", 2) == "OK" and readiness(server, "/disk") == "ok", 20, "it recovers")

    @slow
    def test_the_aof(self):
        for policy, words, why in (("always", "fail write *", "Input/output"), ("always", "fail sync *", "Input/output"),
                                   ("everysec", "fail sync *", "Input/output"), ("always", "hang sync *", "not answered"),
                                   ("everysec", "hang write *", "not answered")):
            with self.subTest(policy=policy, fault=words):
                server = self.watched(appendonly="yes", appendfsync=policy)
                base = aof_files(server)[0]
                with Counters(server) as counters, fault(server, words):
                    self.expect_misconf(server, why)
                    self.assertEqual(aof_files(server)[0], base)
                self.expect_recovery(server)
                if words == "fail sync *":
                    self.assertNotEqual(aof_files(server)[0], base, "a sync is never repeated")
                server.terminate()
                check_with_redis_tools(server)
                counters.verify(crash(server))
                self.assertEqual(server.call("GET", "k"), b"2")

    def test_appendonly_no_is_a_way_out(self):
        server = self.watched(**ALWAYS)
        with fault(server, "fail * *"):
            self.assertRaises((OSError, EOFError), server.call, "SET", "uncertain", 1)
            server.call("CONFIG", "SET", "appendonly", "no")
            self.expect_recovery(server)

    def test_with_always_nobody_sees_what_is_not_synced(self):
        server = self.watched(**ALWAYS)
        writer, reader, waiter = (self.enterContext(server.connect()) for _ in range(3))
        waiter.send(encode("BLPOP", "list", 0))
        until(lambda: server.info()["blocked_clients"] == "1", 10, "it waits")
        with fault(server, "hang sync *"):
            writer.send(encode("RPUSH", "list", "a", "b"))
            until(lambda: b"RPUSH" in aof_files(server)[-1].read_bytes(), 10, "the write has run")
            reader.send(encode("LLEN", "list"))
            for client in (writer, reader, waiter):
                self.assertFalse(client.has_input(0.2))
        self.assertEqual([client.read() for client in (writer, reader, waiter)], [2, 1, [b"list", b"a"]])

    def test_waitaof_waits_for_the_sync(self):
        server = self.watched(appendonly="yes", appendfsync="no")
        with server.connect() as client:
            with fault(server, "hang sync *"):
                client.call("SET", "k", 2)
                self.assertEqual(client.call("WAITAOF", 1, 0, 100), [0, 0])
            self.assertEqual(client.call("WAITAOF", 1, 0, 0), [1, 0])

    @slow
    def test_the_snapshot_file(self):
        for call in ("write", "sync", "rename"):
            server = self.watched(save="900 1")
            server.call("SAVE")
            dump = Path(server.directory, "dump.rdb")
            good = dump.read_bytes()
            server.call("SET", "more", 1)
            with fault(server, f"fail {call} *"):
                self.assertIn("Input/output", str(server.ask("SAVE")))
                self.expect_misconf(server, "Input/output")
                self.assertIn("Errors trying to SHUTDOWN", str(server.ask("SHUTDOWN")))
                self.assertEqual(dump.read_bytes(), good)
            self.expect_recovery(server)
            self.assertEqual(crash(server).call("GET", "more"), b"1")

    def test_attempts_that_fail_at_the_manifest_leave_no_files(self):
        server = self.watched(**ALWAYS)
        with fault(server, "fail rename *.manifest"):
            server.call("BGREWRITEAOF")
            until(lambda: int(figure(server, "aof_rewrites_consecutive_failures")) >= 2, 20, "two attempts")
        self.expect_recovery(server)
        self.assertEqual(set(aof_files(server)[0].parent.glob("*.[0-9]*")), set(aof_files(server)))

    def test_a_failed_rewrite_stops_no_write(self):
        server = self.watched(**ALWAYS)
        with fault(server, "fail sync *.base"):
            server.call("BGREWRITEAOF")
            finish_jobs(server)
            self.assertEqual(figure(server, "aof_last_bgrewrite_status"), "err")
            server.call("SET", "k", 2)
        until(lambda: figure(server, "aof_last_bgrewrite_status") == "ok", 20, "it tries again")
        self.assertEqual(crash(server).call("GET", "k"), b"2")


@slow
class Kills(FilesCase):
    def kill_at_each_step(self, attempt):
        """attempt(words) returns a server. Returns the names of the steps."""
        steps = set()
        # The calls of each group come from one thread, and so in one order. The load's own writes and syncs are in none.
        for call in ("* *dump.rdb", "* *.base", "* *.manifest", "sync appendonlydir", "rename *.[0-9]*", "unlink *.[0-9]*"):
            for nth in itertools.count(1):
                server = attempt(f"kill {call} {nth}")
                server.kill()
                step = re.search("killed before: (.*)", server.log())
                if not step:
                    break
                steps.add(re.sub(r"\d+", "N", step[1]).replace("appendonly.aof", "A"))
        return steps

    def test_save_and_rewrite(self):
        def attempt(words):
            server = self.node(faults=True, **ALWAYS)
            with Counters(server) as counters, fault(server, words):
                with contextlib.suppress(OSError, EOFError):
                    server.call("SAVE")
                    server.call("BGREWRITEAOF")
                until(lambda: not server.alive() or figure(server, "aof_rewrites") == "1", 20, "the rewrite ends")
            counters.verify(crash(server))
            return server

        self.assertEqual(self.kill_at_each_step(attempt), {
            "write temp-dump.rdb", "sync temp-dump.rdb", "rename dump.rdb", "write temp-A.base", "sync temp-A.base",
            "rename A.N.base.rdb", "write temp-A.manifest", "sync temp-A.manifest", "rename A.manifest", "sync appendonlydir",
            "unlink A.N.base.rdb", "unlink A.N.incr.aof"})

    def test_the_first_start_with_an_aof(self):
        for nth in itertools.count(1):
            server = self.node(faults=True)
            server.call("SET", "k", 1)
            server.call("SAVE")
            server.kill()
            server.directives.update(ALWAYS)
            with fault(server, f"kill * * {nth}"):
                server.start(wait=False)
                until(lambda s=server: not s.alive() or s.ask("SET", "other", 1) == "OK", 20, "it serves or is killed")
                server.terminate()
            self.assertEqual(crash(server).call("GET", "k"), b"1")
            server.kill()
            if "killed before" not in server.log():
                break
        self.assertGreater(nth, 20)

    def test_a_full_sync(self):
        def attempt(words):
            primary, replica = self.node(), self.unstarted(save="900 1", **ALWAYS)
            primary.call("RPUSH", "k", 1)
            allow_faults(replica)
            replica.start().call("CLUSTER", "MEET", "127.0.0.1", primary.port)
            until(lambda: primary.node_id() in Path(replica.directory, "nodes.conf").read_text(), 20, "they have met")
            replica.call("FUNCTION", "FLUSH")  # answered when the files of the start are written
            with fault(replica, words):
                until(lambda: not replica.alive() or replica.ask("CLUSTER", "REPLICATE", primary.node_id()) == "OK", 20,
                      "it follows")
                until(lambda: not replica.alive() or replica.info()["master_link_status"] == "up", 20, "it syncs or is killed")
                replica.kill()
            replica.restart()
            until(lambda: replica.call("DBSIZE") == 1 and replica.info()["master_link_status"] == "up", 20, "it has the data")
            primary.kill()
            return replica

        self.assertLess({"rename A.N.incr.aof", "rename A.N.base.rdb", "rename dump.rdb"}, self.kill_at_each_step(attempt))

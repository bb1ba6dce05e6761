"""An import that runs for long: it goes on after restarts, and keeps its copy when its source goes back in time."""

import random
import re
import threading
import time
from pathlib import Path

from compat.test_import import AT_ONCE, ImportCase
from integration.lib import moves
from integration.lib.marks import length, slow
from integration.lib.server import REDIS, kill_at_once
from integration.lib.transfer import Program, everything, expect_same, run_all, uri
from integration.lib.wait import until


def full_syncs(server):
    return int(server.info("stats")["sync_full"])


def rewind_name(program):
    return re.search(r"--accept-rewind (\w+)", program.error())[1]


class Counting(threading.Thread):
    """Writes that show any command which is applied twice, not at all, or in another database."""

    def __init__(self, source):
        super().__init__()
        self._source, self._ended, self.done = source, threading.Event(), 0
        self.start()

    def run(self):
        pick = random.Random(1).randrange
        with self._source.connect() as connection:
            while not self._ended.wait(0.002):
                run_all(connection, [("SELECT", pick(3)), *(("INCR", pick(50)) for _ in range(4))])
                self.done += 4

    def end(self):
        self._ended.set()
        self.join()


class Resuming(ImportCase):
    def source(self, **directives):
        return self.server(REDIS, cluster=False, **{"repl_backlog_size": "64mb", **AT_ONCE, **directives})

    def counting(self, source):
        load = Counting(source)
        self.addCleanup(load.end)
        return load

    @slow
    def test_after_kills_under_load(self):
        source, target, chance = self.source(), self.cluster(3, 0), random.Random(1)
        load = self.counting(source)
        for _ in range(length("GUCCHO_KILL_ROUNDS", 6, 100)):
            program = self.follow(source, target.servers[0])
            program.wait_following()
            time.sleep(chance.uniform(0, 0.1))
            program.kill()
        self.switch_over(load, self.follow(source, target.servers[0]), lambda: [source], target)
        self.assertEqual(full_syncs(source), 1)

    @slow
    def test_after_sigterm_amid_commands_over_several_shards(self):
        source, target = self.source(), self.cluster(2, 0)
        load = self.changes(lambda: source.port, anywhere=True)
        for _ in range(4):
            program = self.follow(source, target.servers[0])
            program.wait_following()
            program.process.terminate()
            self.assertEqual(program.error(), "stopped by a signal")
        self.switch_over(load, self.follow(source, target.servers[0]), lambda: [source], target)
        self.assertEqual(full_syncs(source), 1)

    @slow
    def test_through_failovers_of_the_target(self):
        source, target = self.source(), self.cluster(3, 1)
        load, program = self.counting(source), self.follow(source, target.servers[0])
        program.wait_following()
        heir = target.replicas_of(target.servers[1])[0]
        heir.call("CLUSTER", "FAILOVER")
        until(lambda: heir.role() == "master", 20, "the planned failover")
        target.wait_healthy()
        program.wait_following()
        victim = target.owner_of(16383)
        victim.kill()
        target.wait_failover(16383, victim, 60)
        self.switch_over(load, program, lambda: [source], target)
        self.assertEqual(full_syncs(source), 1)

    def test_from_an_old_snapshot_or_a_torn_log_of_the_target(self):
        for directives in ({"appendonly": "yes", "appendfsync": "always"}, {"save": "3600 1"}):
            source, node = self.source(), self.server(cluster=False, **directives)
            program = self.follow(source, node)
            program.wait_following()
            node.call("SAVE")
            source.call("INCR", "n")
            until(lambda node=node: node.call("GET", "n") == b"1", 10, "the write has arrived")
            program.kill()
            node.kill()
            for log in Path(node.directory).glob("*/*.incr.aof"):
                log.write_bytes(log.read_bytes().rpartition(b"EXEC")[0])
            source.call("INCR", "n")
            self.follow(source, node.restart()).wait_following()
            self.assertEqual((node.call("GET", "n"), full_syncs(source)), (b"2", 1))

    def test_beyond_the_backlog_it_copies_anew(self):
        source, node = self.source(repl_backlog_size="16kb"), self.server(cluster=False)
        source.call("SET", "old", 1)
        program = self.follow(source, node)
        program.wait_following()
        program.kill()
        until(lambda: source.info()["connected_slaves"] == "0", 10, "the source has noticed")
        for _ in range(20):
            source.call("SET", "long", "x" * 50_000)
        source.call("FLUSHALL")
        self.follow(source, node).wait_following()
        self.assertEqual((node.call("DBSIZE"), full_syncs(source)), (0, 2))

    def test_a_command_that_failed_is_never_passed(self):
        source, node = self.source(databases=32), self.server(cluster=False)
        program = self.follow(source, node)
        program.wait_following()
        with source.connect() as connection:
            run_all(connection, [("INCR", "n"), ("SELECT", 20), ("SET", "n", 50), ("DEL", "n"), ("SELECT", 0), ("INCR", "n")])
        self.assertIn("SELECT 20", program.error())
        self.assertEqual(node.call("GET", "n"), b"1")
        self.follow(source, node).wait_following()
        self.assertEqual(node.call("GET", "n"), b"2")

    def test_slots_that_left_and_came_back_meanwhile(self):
        source, node = self.cluster(2, 0), self.server(cluster=False)
        home, away = source.servers
        home.call("MSET", "{b}kept", 1, "{b}gone", 1)
        home.call("RPUSH", "{b}list", 1)
        program = self.follow(home, node)
        program.wait_following()
        program.kill()
        moves.move(home, away, 3300, 3300)
        away.call("DEL", "{b}gone")
        away.call("RPUSH", "{b}list", 2)
        moves.move(away, home, 3300, 3300)
        self.follow(home, node)
        Program("takeover", "--to", uri(node)).result()
        expect_same(everything([node]), everything(source.servers))


class Rewinds(ImportCase):
    def test_older_values_need_consent_each_time(self):
        source, node = self.server(REDIS, cluster=False, **AT_ONCE), self.server(cluster=False, save="3600 1")
        program, flags = self.follow(source, node), ()
        program.wait_following()
        for _ in range(2):
            with source.connect() as connection:
                run_all(connection, [("SET", "k", "old"), ("SAVE",), ("SET", "k", "new")])
            until(lambda: node.call("GET", "k") == b"new", 10, "the write has arrived")
            source.kill()
            source.restart()
            name = rewind_name(program)
            node.terminate()
            self.assertEqual(rewind_name(self.follow(source, node.restart(), *flags)), name)
            self.assertEqual((node.call("GET", "k"), full_syncs(source)), (b"new", 0))
            flags = ("--accept-rewind", name)
            program = self.follow(source, node, *flags)
            program.wait_following()
            self.assertEqual(node.call("GET", "k"), b"old")

    def test_a_clean_restart_needs_none(self):
        source, node = self.server(REDIS, cluster=False, save="3600 1", **AT_ONCE), self.server(cluster=False)
        program = self.follow(source, node)
        program.wait_following()
        source.call("INCR", "n")
        source.terminate()
        source.restart().call("INCR", "n")
        until(lambda: node.ask("GET", "n") == b"2", 10, "the import goes on")

    @slow
    def test_one_name_covers_all_primaries(self):
        source, node = self.cluster(2, 0, kinds=[REDIS] * 2, **AT_ONCE), self.server(cluster=False)
        for primary, key in zip(source.servers, "ba", strict=True):
            primary.call("SET", key, 1)
        program = self.follow(source.servers[0], node)
        program.wait_following()
        program.kill()
        kill_at_once(source.servers)
        source.start()
        name = rewind_name(self.follow(source.servers[0], node))
        self.assertEqual(rewind_name(self.follow(source.servers[0], node, "--accept-rewind", name[:len(name) // 2])), name)
        self.assertEqual(node.call("DBSIZE"), 2)
        self.follow(source.servers[0], node, "--accept-rewind", name).wait_following()
        self.assertEqual(node.call("DBSIZE"), 0)

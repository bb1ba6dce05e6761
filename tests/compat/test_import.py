"""`guccho import`, `compare` and `takeover`, from Redis, Valkey and Guccho."""

import contextlib
import os
import random
import subprocess
import time
from pathlib import Path

from compat.changes import Changes
from compat.moving import Client
from integration.lib import moves, pages
from integration.lib.goals import expect_in_time
from integration.lib.marks import length, slow
from integration.lib.resp import Connection
from integration.lib.server import GUCCHO, REDIS, REDIS_8, VALKEY, Server
from integration.lib.tls import Certificates
from integration.lib.transfer import LIBRARY, Program, everything, expect_same, fill, keys_of_every_kind, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import hold, until

AT_ONCE = {"repl_diskless_sync_delay": 0}


class ImportCase(TransferCase):
    def follow(self, source, target, *more, **environment):
        return self.start("import", "--from", uri(source), "--to", uri(target), *more, **environment)

    def changes(self, *arguments, **options):
        load = Changes(*arguments, **options)
        self.addCleanup(load.end)
        return load

    def switch_over(self, load, program, sources, target):
        done = load.done
        until(lambda: load.done > done + 1000, 60, "the writers have changed keys")
        program.wait_following()
        load.end()
        began = time.monotonic()
        self.assertTrue(Program("takeover", "--to", uri(target.living()[0])).result()["complete"])
        stopped = time.monotonic() - began
        program.result()
        time.sleep(0.05)  # for the keys that live 5 ms
        expect_same(everything(target.current_primaries()), everything(sources()))
        expect_in_time("writers stopped", stopped, 2)


class FromOneServer(ImportCase):
    def move(self, kind):
        source, target = self.server(kind, cluster=False, **AT_ONCE), self.cluster(3, 0)
        fill(source.port, timed_fields=kind is not REDIS)
        load = self.changes(lambda: source.port, anywhere=True, timed_fields=kind is not REDIS)
        program = self.follow(source, target.servers[0])
        program.wait_following()
        with source.connect() as connection:
            run_all(connection, [("SWAPDB", 5, 6), ("RENAME", "big stream", "b"), ("RENAME", "big zset", "c"), ("MOVE", "log", 2),
                                 ("FUNCTION", "DELETE", "kept"), ("FUNCTION", "LOAD", LIBRARY.replace("7", "8")),
                                 ("SELECT", 3), ("MSET", "a", 1, "b", 2), ("FLUSHDB",), ("SET", "c", 3)])
            if kind is REDIS_8:
                run_all(connection, [("XADD", "once", "IDMP", "p", "i", "*", "idmp", 1), ("MSETEX", 2, "x", 1, "y", 2, "EX", 999),
                                     ("XADD", "once", "NOMKSTREAM", "IDMPAUTO", "p", "MAXLEN", 9, "*", "a", 1)])
        self.switch_over(load, program, lambda: [source], target)

    @slow
    def test_redis_7(self):
        self.move(REDIS)

    @slow
    def test_valkey(self):
        self.move(VALKEY)

    @slow
    def test_redis_8(self):
        self.move(REDIS_8)

    def test_the_copy_refuses_writes_and_lets_no_key_expire(self):
        source, node = self.server(REDIS, cluster=False, enable_debug_command="yes", **AT_ONCE), Server()
        pages.open_pages(node, self.addCleanup)
        node.directives["cluster-enabled"] = "no"
        self.addCleanup(node.remove)
        self.follow(source, node.start()).wait_following()
        source.call("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        source.call("SET", "k", 1, "PX", 1)
        until(lambda: node.call("DBSIZE") == 1 and node.call("GET", "k") is None, 10, "the key has arrived, and its time is over")
        hold(lambda: node.call("GET", "k") is None and node.call("DBSIZE") == 1, 0.3, "the key is hidden and kept")
        for write in (("SET", "k", 2), ("FLUSHALL",), ("EVAL", "return redis.call('set', 'k', 2)", 0), ("BLPOP", "l", 0)):
            self.assertIn("READONLY", str(node.ask(*write)))
        source.kill()
        until(lambda: pages.metrics(node)["guccho_follow_lag_seconds"] > 1, 10, "the lag grows")
        self.assertIn("has not caught up", Program("takeover", "--to", uri(node), "--wait", 1).error())
        self.assertFalse(Program("takeover", "--to", uri(node), "--force").result()["complete"])
        node.call("SET", "own", 1)

    def test_a_source_that_comes_back_empty_is_not_copied(self):
        source, target = self.server(REDIS, cluster=False, **AT_ONCE), self.cluster(2, 0)
        source.call("MSET", "a", 1, "b", 2)
        wanted, program = everything([source]), self.follow(source, target.servers[0])
        program.wait_following()
        source.kill()
        source.restart()
        self.assertIn("may have lost its data", program.error())
        self.assertIn("may have lost its data", self.follow(source, target.servers[0]).error())
        expect_same(everything(target.servers), wanted)
        self.follow(source, target.servers[0], "--replace").wait_following()
        self.assertEqual(everything(target.servers), {})

    def test_own_keys_are_never_lost_to_an_import(self):
        source, node = self.server(REDIS, cluster=False, **AT_ONCE), self.cluster(1, 0).servers[0]
        source.call("SET", "k", "theirs")
        self.assertIn("the target itself", self.follow(node, node).error())
        first = self.follow(source, node)
        first.wait_following()
        second = self.follow(source, node)
        self.assertIn("another program", first.error())
        second.wait_following()
        Program("takeover", "--to", uri(node), "--force").result()
        node.call("SET", "k", "ours")
        self.assertIn("has taken over", second.error())
        self.assertIn("the cluster has 1 keys", self.follow(source, node).error())
        self.assertEqual(node.call("GET", "k"), b"ours")

    def test_the_mark_outlives_a_restart(self):
        source = self.server(REDIS, cluster=False, **AT_ONCE)
        for directives in ({"appendonly": "yes"}, {"save": "3600 1"}):
            node = self.server(cluster=False, **directives)
            program = self.follow(source, node)
            program.wait_following()
            program.kill()
            node.terminate()
            self.assertIn("READONLY", str(node.restart().ask("SET", "k", 1)))
            Program("takeover", "--to", uri(node), "--force").result()
            node.terminate()
            node.restart().call("SET", "k", 1)

    @slow
    def test_a_server_that_refuses_psync_is_scanned_over_tls(self):
        certificates = Certificates(str(self.folder()))
        plain = self.server(REDIS, cluster=False)
        fill(plain.port, timed_fields=False)
        plain.call("SAVE")
        os.rename(Path(plain.directory, "dump.rdb"), (folder := self.folder()) / "dump.rdb")
        managed = Server(REDIS, cluster=False, tls=certificates, directory=str(folder), rename_command='PSYNC ""',
                         requirepass="secret",
                         tls_cluster="no")
        self.addCleanup(managed.remove)
        target, login = self.cluster(2, 0), {"GUCCHO_SOURCE_PASSWORD": "secret"}
        self.assertIn("certificate", self.follow(managed.start(), target.servers[0], **login).error())
        flags = ("--from", uri(managed), "--to", uri(target.servers[0]), "--source-cacert", certificates.ca)
        self.assertIn("NOAUTH", Program("import", *flags).error())
        self.assertTrue(Program("import", *flags, **login).result()["byScan"])
        Program("takeover", "--to", uri(target.servers[0])).result()
        expect_same(everything(target.servers), everything([plain]))
        self.assertEqual(Program("compare", *flags, **login).result()["different"], 0)

    def test_compare_names_each_kind_of_difference(self):
        source, (target, port) = self.server(VALKEY, cluster=False), self.routed(2)
        for each in (source.port, port):
            with Connection(each) as connection:
                run_all(connection,
                        [("RPUSH", "list", 1, 2), ("SET", "soon", 1), ("SADD", "same", "a", "b"), ("XADD", "x", "1-1", "a", 1)])
        source.call("SET", b"only\x00\x1b", 1)
        with Connection(port) as connection:
            run_all(connection, [("LMOVE", "list", "list", "LEFT", "RIGHT"), ("EXPIRE", "soon", 100), ("SET", "more", 1),
                                 ("XGROUP", "CREATE", "x", "g", 0), ("FUNCTION", "LOAD", LIBRARY)])
        program = Program("compare", "--from", uri(source), "--to", uri(target.servers[0]))
        result = program.end()["result"]
        self.assertEqual((program.process.returncode, result["keys"], result["librariesDiffer"]), (1, 6, True))
        self.assertEqual({each["key"]: each["kind"] for each in result["examples"]},
                         {'"list"': "value", '"x"': "value", '"soon"': "expiry", '"more"': "extra", r'"only\x00\x1b"': "missing"})

    @slow
    def test_killed_at_random_moments_and_run_again(self):
        source, target, chance = self.server(REDIS, cluster=False, **AT_ONCE), self.cluster(3, 1), random.Random(1)
        fill(source.port, 5000, timed_fields=False)
        load = self.changes(lambda: source.port, anywhere=True)
        for _ in range(length("GUCCHO_KILL_ROUNDS", 8, 100)):
            program = self.follow(source, target.servers[0])
            time.sleep(chance.uniform(0, 0.6))
            program.kill()
        self.switch_over(load, self.follow(source, target.servers[0]), lambda: [source], target)


@slow
class FromACluster(ImportCase):
    def filled(self, kind, **directives):
        source = self.cluster(3, 1, kinds=[kind] * 6, **AT_ONCE, **directives)
        with contextlib.closing(Client(source.servers[0].port)) as client:
            for command in keys_of_every_kind(100, kind is not REDIS):
                client.call(command[{"XGROUP": 2, "XREADGROUP": -2}.get(command[0], 1)], *command)
        for primary in source.current_primaries():
            primary.call("FUNCTION", "LOAD", "REPLACE", LIBRARY)
        source.wait_replicated(60)
        return source, self.changes(lambda: source.living()[0].port, anywhere=False, timed_fields=kind is not REDIS)

    def fail_over(self, cluster):
        victim = cluster.owner_of(16383)
        victim.kill()
        cluster.wait_failover(16383, victim, 60)

    def move(self, kind):
        (source, load), target = self.filled(kind), self.cluster(2, 0)
        first, second = source.servers[:2]
        program = self.follow(source.servers[2], target.servers[0])
        program.wait_following()
        subprocess.run(["redis-cli", "--cluster", "reshard", f"127.0.0.1:{first.port}", "--cluster-yes", "--cluster-slots", "300",
                        "--cluster-from", first.node_id(), "--cluster-to", second.node_id()], check=True, capture_output=True)
        self.fail_over(source)
        self.switch_over(load, program, source.current_primaries, target)

    def test_a_library_that_conflicts_with_another_shard_is_reported(self):
        source, target = self.cluster(2, 0), self.server(cluster=False)
        program = self.follow(source.servers[0], target)
        program.wait_following()
        for n, shard in enumerate(source.servers):
            shard.call("FUNCTION", "LOAD", f"#!lua name=v{n}\nredis.register_function('f', function() return 1 end)")
        until(lambda: "Function f already exists" in str(program.lines), 30, "the import names the function")

    def test_redis_7(self):
        self.move(REDIS)

    def test_valkey(self):
        self.move(VALKEY)

    def test_redis_8(self):
        self.move(REDIS_8)

    def test_a_standby_follows_through_failovers_on_both_sides(self):
        (source, load), target = self.filled(GUCCHO), self.cluster(3, 1)
        program = self.follow(source.servers[0], target.servers[0])
        program.wait_following()
        moves.move(source.servers[0], source.servers[1], 0, 2000)
        program.wait_following()
        for cluster in (source, target):
            self.fail_over(cluster)
            program.wait_following()
        self.assertIn("READONLY", str(target.owner_of(16383).ask("FLUSHALL")))
        moves.move(target.servers[0], target.servers[1], 0, 999)
        self.switch_over(load, program, source.current_primaries, target)

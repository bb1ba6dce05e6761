"""Imports from servers as users have them, and refusals that leave the target as it was."""

import random
from pathlib import Path

from compat.test_import import AT_ONCE, ImportCase
from integration.lib.marks import slow
from integration.lib.server import REDIS, Server
from integration.lib.transfer import LIBRARY, Program, everything, expect_same, run_all, uri
from integration.lib.wait import until

NO_PSYNC = {"rename_command": 'PSYNC ""'}


def write_strings(server, count, size, prefix=""):
    with server.connect() as connection:
        run_all(connection, [("SET", f"{prefix}{n}", "v" * size) for n in range(count)])


class Refusals(ImportCase):
    def expect_refusal(self, source, node, words, *flags, **environment):
        node.call("SET", "mine", 1)
        self.assertIn(words, self.follow(source, node, "--replace", *flags, **environment).error())
        self.assertEqual((node.call("INCR", "mine"), node.call("DBSIZE")), (2, 1))

    @slow
    def test_too_little_room_or_too_few_rights(self):
        for directives in (AT_ONCE, NO_PSYNC):
            source, node = self.server(REDIS, cluster=False, **directives), self.server(cluster=False, maxmemory="2mb")
            write_strings(source, 100, 100_000)
            self.expect_refusal(source, node, "too small")
            node.call("CONFIG", "SET", "maxmemory", 0)
            node.call("ACL", "SETUSER", "ops", "on", ">pw", "~mine*", "+@all")
            self.expect_refusal(source, node, "NOPERM", GUCCHO_USER="ops", GUCCHO_PASSWORD="pw")

    def test_all_primaries_must_fit_together_and_answer(self):
        source, node = self.cluster(2, 0), self.server(cluster=False, maxmemory="10mb")
        for primary, tag in zip(source.servers, ("{b}", "{a}"), strict=True):
            write_strings(primary, 80, 100_000, tag)
        self.expect_refusal(source.servers[0], node, "too small")
        source.servers[1].kill()
        self.expect_refusal(source.servers[0], node, "cannot be read", "--wait", 1)

    def test_a_scan_that_fails_late(self):
        source = self.server(REDIS, cluster=False, **NO_PSYNC)
        write_strings(source, 500, 1, "app:")
        source.call("SET", "secret", 1)
        source.call("ACL", "SETUSER", "default", "resetkeys", "~app:*")
        self.expect_refusal(source, self.server(cluster=False), "NOPERM")

    def test_servers_named_by_mistake(self):
        node, sentinel = self.server(cluster=False), Server(REDIS, cluster=False)
        self.addCleanup(sentinel.remove)
        sentinel.directives = {}
        self.expect_refusal(sentinel.start(arguments=["--sentinel"]), node, "is a Sentinel")
        replica = self.server(REDIS, cluster=False, replicaof=f"127.0.0.1 {node.port}")
        until(lambda: replica.info()["master_link_status"] == "up", 20, "the replica is in sync")
        self.expect_refusal(replica, node, "a replica of it")
        self.assertIn("the target itself", Program("compare", "--from", uri(node), "--to", uri(node)).error())

    def test_search_indexes_are_left_out_only_on_request(self):
        # TIME answers with two strings, as the search module does for two indexes.
        source = self.server(REDIS, cluster=False, rename_command=['PSYNC ""', "TIME FT._LIST"])
        node = self.server(cluster=False)
        self.expect_refusal(source, node, "2 index definitions")
        self.assertEqual(self.follow(source, node, "--replace", "--skip-modules").result()["skippedModuleRecords"], 2)

    def test_commands_of_modules_are_left_out_only_on_request(self):
        source, node = self.server(REDIS, cluster=False, rename_command="HSET GRAPH.ADD", **AT_ONCE), self.server(cluster=False)
        program = self.follow(source, node)
        program.wait_following()
        source.call("GRAPH.ADD", "first", "$", 1)
        self.assertIn("--skip-modules", program.error())
        program = self.follow(source, node, "--skip-modules")
        program.wait_following()
        with source.connect() as connection:
            run_all(connection, [("GRAPH.ADD", "second", "$", 1), ("RENAME", "second", "third"), ("INCR", "n")])
        Program("takeover", "--to", uri(node)).result()
        self.assertEqual((program.result()["skippedModuleCommands"], node.call("GET", "n")), (1, b"1"))

    def test_a_write_without_an_effect_here_ends_the_import_and_the_next_one_copies_anew(self):
        source, node = self.server(REDIS, cluster=False, rename_command="HSET JSON.SET", **AT_ONCE), self.server(cluster=False)
        program = self.follow(source, node)
        program.wait_following()
        source.call("JSON.SET", "cart", "$", "{}")
        source.call("JSON.SET", "cart", "$.a.b", 1)
        self.assertRegex(program.error(), "does nothing here.*JSON.SET cart")
        self.follow(source, node).wait_following()
        self.assertEqual(node.call("HGET", "cart", "$.a.b"), b"1")


class OrdinarySources(ImportCase):
    def test_a_read_only_user_scans_twice(self):
        source, node = self.server(REDIS, cluster=False), self.server(cluster=False)
        source.call("ACL", "SETUSER", "reader", "on", ">pw", "~*", "+@read", "+@connection", "+info")
        login = {"GUCCHO_SOURCE_USER": "reader", "GUCCHO_SOURCE_PASSWORD": "pw"}
        for keys in (100, 150):
            write_strings(source, keys, 1)
            self.assertEqual(self.follow(source, node, **login).result()["keys"], keys)
        source.call("FUNCTION", "LOAD", LIBRARY)
        self.assertIn("+function|dump", self.follow(source, node, **login).error())
        self.assertEqual(node.call("DBSIZE"), 150)

    def test_compare_with_the_rights_of_a_replica(self):
        source, node = self.server(REDIS, cluster=False, **AT_ONCE), self.server(cluster=False)
        source.call("SET", "k", 1)
        source.call("ACL", "SETUSER", "default", "-@all", "+psync", "+replconf", "+info")
        self.assertEqual(Program("compare", "--from", uri(source), "--to", uri(node)).end()["result"]["different"], 1)

    def test_members_whose_own_addresses_cannot_be_reached(self):
        source, node = self.cluster(2, 0, kinds=[REDIS] * 2, **AT_ONCE), self.server(cluster=False)
        for primary, key in zip(source.servers, "ba", strict=True):
            primary.call("SET", key, 1)
        named, other = source.servers
        # The test's own ports, at a loopback address where they do not listen.
        other.call("CONFIG", "SET", "cluster-announce-ip", "127.0.0.9")
        named.call("SAVE")
        named.kill()
        members = Path(named.directory, "nodes.conf")
        bus = f":{other.port}@{other.port + 10000}"
        members.write_text(members.read_text().replace(f"127.0.0.1{bus}", f"127.0.0.9{bus},localhost"))
        other.call("CONFIG", "SET", "cluster-announce-hostname", "localhost")
        named.directives["cluster-announce-ip"] = "127.0.0.9"
        self.follow(named.restart(), node).wait_following()
        self.assertEqual(node.call("DBSIZE"), 2)

    def test_both_sides_close_idle_connections(self):
        source = self.server(REDIS, cluster=False, timeout=1, repl_diskless_sync_delay=3)
        self.follow(source, self.server(cluster=False, timeout=1)).wait_following()
        self.assertEqual(source.info("stats")["sync_full"], "1")

    def test_a_source_whose_buffer_overflows_gets_pauses(self):
        source = self.server(REDIS, cluster=False, rdb_key_save_delay=5000, client_output_buffer_limit="replica 1mb 0 0",
                             **AT_ONCE)
        write_strings(source, 200, 1)
        program = self.follow(source, self.server(cluster=False))

        def pauses():
            source.call("SET", "hot", "v" * 2_000_000)
            return any("client-output-buffer-limit" in line.get("note", "") for line in program.lines)
        until(pauses, 30, "the import names the cause")

    @slow
    def test_a_full_source_fits_a_standby_of_its_size(self):
        for policy in ("allkeys-lru", "noeviction"):
            source, node = (self.server(cluster=False, maxmemory="8mb", maxmemory_policy=policy) for _ in range(2))
            chance = random.Random(1)

            def churn(source=source, chance=chance):
                with source.connect() as connection:
                    for _ in range(400):
                        key, value = chance.randrange(300), "v" * chance.choice((10, 500, 20_000, 300_000))
                        connection.ask(*chance.choice([("SET", key, value), ("RPUSH", key, value), ("HSET", key, 1, value),
                                                       ("SADD", key, value), ("XADD", key, "*", 1, value), ("DEL", key)]))
            churn()
            program = self.follow(source, node)
            program.wait_following()
            churn()
            source.call("CONFIG", "SET", "maxmemory", 0)
            source.call("SET", "last", 1)
            until(lambda node=node: node.ask("GET", "last") == b"1", 30, "the standby has all writes")
            expect_same(everything([node]), everything([source]))

"""Valkey's commands and directives that are about the node, where no comparison of replies would show a mistake."""

import contextlib
import datetime
import grp
import json
import os
import shlex
import time

from integration.lib import files
from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.server import GUCCHO, REDIS, Server
from integration.lib.wait import hold, until


class NewerWords(Case):
    def test_clients_are_chosen_by_filters(self):
        server = self.server(cluster=False)
        admin, a, b = (self.enterContext(server.connect()) for _ in range(3))
        a.pipeline([("CLIENT", "SETNAME", "a"), ("CLIENT", "SETINFO", "LIB-NAME", "x"), ("SELECT", 2), ("READONLY",)])
        b.pipeline([("CLIENT", "SETNAME", "b"), ("CLIENT", "SETINFO", "LIB-VER", "1"), ("CLIENT", "CAPA", "redirect")])
        time.sleep(2.1)
        number = b.call("CLIENT", "ID")

        def listed(words):
            text = admin.call("CLIENT", "LIST", *words.split(), "SKIPME", "yes").decode()
            return "".join(sorted(word[5:] for word in text.split() if word.startswith("name=")))

        self.assertEqual([listed(words) for words in ("IDLE 2", "MAXAGE 2", "MAXAGE 1000", "NAME a DB 0")], ["a", "ab", "", ""])
        for words, chosen, others in (("NAME a", "a", "b"), ("LIB-NAME x", "a", "b"), ("LIB-VER 1", "b", "a"), ("DB 2", "a", "b"),
                                      ("FLAGS r", "a", "b"), ("CAPA r", "b", "a"), (f"ID {number} 999", "b", "a"),
                                      ("IP 127.0.0.1", "ab", ""), ("IP 127.0.0", "", "ab"), ("TYPE primary", "", "ab")):
            self.assertEqual((listed(words), listed("NOT-" + words)), (chosen, others), words)
        both = f"ID {a.call('CLIENT', 'ID')} ID {number}"
        twice = (both, "NAME a name b", "TYPE pubsub TYPE normal", "NOT-NAME a NOT-NAME b")
        self.assertEqual([listed(words) for words in twice], ["ab", "b", "ab", ""])
        self.assertEqual(admin.call("CLIENT", "LIST", *both.split()).count(b"\n"), 2)
        self.assertEqual((admin.call("CLIENT", "KILL", "NOT-NAME", "b"), listed("")), (1, "b"))

    def test_replicas_and_the_aof_have_a_groups_counter(self):
        """redis-server 7.0 would count 2 by itself."""
        def counter(server):
            with server.connect() as client:
                client.call("READONLY")
                return client.call("XINFO", "GROUPS", "s")[0][-4:]

        cluster = self.cluster(1, 2, kinds=[GUCCHO, REDIS, GUCCHO], repl_diskless_sync_delay=0)
        alone = self.server(cluster=False, appendonly="yes", appendfsync="always")
        for server, replicas in ((cluster.servers[0], 2), (alone, 0)):
            with server.connect() as client:
                for line in ("XGROUP CREATE s g 0 MKSTREAM", "XADD s 1 f v", "XREADGROUP GROUP g c STREAMS s >",
                             "XADD s 2 f v", "XADD s 3 f v", "XDEL s 2", "XREADGROUP GROUP g c STREAMS s >"):
                    client.call(*line.split())
                self.assertEqual(client.call("WAIT", replicas, 15000), replicas)
        alone.kill()
        for server in (*cluster.servers, alone.restart()):
            # A replica acknowledges a command before it applies it.
            until(lambda server=server: counter(server) == [b"entries-read", 3, b"lag", 0], 10, f"{server} has the counter")

    def test_a_script_may_call_waitaof(self):
        self.assertEqual(self.server(cluster=False).call("EVAL", "return redis.call('waitaof', 0, 0, 0)", 0), [0, 0])

    def test_errors_about_transactions_are_counted(self):
        server = self.server(cluster=False)
        with server.connect() as client:
            client.pipeline([("EXEC",), ("DISCARD",), ("MULTI",), ("MULTI",), ("WATCH", "a"), ("SET", "a"), ("EXEC",)])
        self.assertEqual(server.info("errorstats"), {"errorstat_ERR": "count=5", "errorstat_EXECABORT": "count=1"})
        self.assertRegex(server.info("commandstats")["cmdstat_exec"], "^calls=2,.*failed_calls=2")

    def test_an_empty_node_uses_memory(self):
        server = self.server(cluster=False, maxmemory=1)
        self.assertGreater(int(server.info("memory")["used_memory"]), 1)
        self.assertRegex(str(server.ask("SET", "a", 1)), "^OOM command not allowed when used memory")

    def test_large_requests_and_replies_are_logged(self):
        server = self.server(cluster=False, commandlog_request_larger_than=100, commandlog_reply_larger_than=90,
                             commandlog_large_request_max_len=2)
        for size in (72, 73, 74, 83):
            server.call("SET", "k", "x" * size)
            server.call("GET", "k")
        replies, requests = (server.call("COMMANDLOG", "GET", -1, log) for log in ("large-reply", "large-request"))
        self.assertEqual([(entry[2], entry[3]) for entry in replies], [(90, [b"GET", b"k"])])
        self.assertEqual([(entry[0], entry[2]) for entry in requests], [(2, 110), (1, 101)])
        server.call("COMMANDLOG", "RESET", "large-request")
        self.assertEqual(server.call("COMMANDLOG", "LEN", "large-request"), 0)

    def test_a_save_is_cancelled(self):
        server = Server(cluster=False)
        self.addCleanup(server.remove)
        files.allow_faults(server)
        server.start().call("EVAL", "for i = 1, 3000 do redis.call('SET', i, ARGV[1]) end", 0, os.urandom(10000))
        with files.fault(server, "hang write temp-dump*"):
            server.call("BGSAVE")
            until(lambda: files.figure(server, "rdb_current_bgsave_time_sec") != "-1", 10, "it saves")
            self.assertEqual(server.call("BGSAVE", "CANCEL"), "Background saving cancelled")
        until(lambda: files.figure(server, "rdb_current_bgsave_time_sec") == "-1", 10, "it ends")
        self.assertFalse(os.path.exists(f"{server.directory}/dump.rdb"))
        self.assertEqual(files.figure(server, "rdb_last_bgsave_status"), "ok")
        self.assertIn("not in progress", str(server.ask("BGSAVE", "CANCEL")))
        self.assertEqual(server.call("SAVE"), "OK")

    @slow
    def test_a_safe_shutdown_needs_a_successor(self):
        cluster = self.cluster(3, 1, cluster_allow_replica_migration="no")
        alone, followed, _, leaving, successor, _ = cluster.servers
        alone.call("SET", "b", 1)
        cluster.wait_replicated()
        leaving.call("CLUSTER", "REPLICATE", "NO", "ONE")
        until(lambda: not alone.call("CLUSTER", "REPLICAS", alone.node_id()) and leaving.call("DBSIZE") == 0, 10, "it has left")
        self.assertNotEqual(leaving.call("CLUSTER", "MYSHARDID"), alone.call("CLUSTER", "MYSHARDID"))
        self.assertIn("Errors trying to SHUTDOWN", str(alone.ask("SHUTDOWN", "SAFE")))
        hold(lambda: alone.call("SET", "b", 1, "GET") == b"1", 0.5, "it serves")
        with contextlib.suppress(EOFError, ConnectionError):
            followed.call("SHUTDOWN", "SAFE", "NOW", "FAILOVER")
        self.assertEqual((followed.process.wait(20), successor.role()), (0, "master"))

    def test_a_slot_is_flushed_in_all_databases(self):
        cluster = self.cluster(1, 1, io_threads=2)
        with cluster.servers[0].connect() as client:
            client.pipeline([("SET", "a", 1), ("SET", "b", 1), ("SELECT", 3), ("SET", "a", 1), ("WATCH", "a")])
            cluster.servers[0].call("CLUSTER", "FLUSHSLOT", client.call("CLUSTER", "KEYSLOT", "a"))
            self.assertIsNone(client.pipeline([("MULTI",), ("EXEC",)])[1])
        cluster.wait_replicated()
        for server in cluster.servers:
            self.assertEqual((server.call("KEYS", "*"), list(server.info("keyspace"))), ([b"b"], ["db0"]))

    def test_the_log_has_three_forms(self):
        server = self.server(cluster=False, log_format="json", log_timestamp_format="iso8601")
        server.call("EVAL", r"redis.log(redis.LOG_WARNING, 'a \"b\" \\ \255')", 0)
        lines = [json.loads(line) for line in server.log().splitlines()]
        self.assertIn(("warning", 'a "b" \\ \xff'), [(line["level"], line["message"]) for line in lines])
        self.assertAlmostEqual(datetime.datetime.fromisoformat(lines[-1]["timestamp"]).timestamp(), time.time(), delta=60)
        server.call("CONFIG", "SET", "log-format", "logfmt", "log-timestamp-format", "milliseconds")
        server.call("SAVE")
        last = dict(word.split("=", 1) for word in shlex.split(server.tail(1)))
        self.assertEqual((last["pid"], last["role"]), (str(server.process.pid), "primary"))
        self.assertAlmostEqual(int(last["timestamp"]) / 1000, time.time(), delta=60)

    def test_the_unix_socket_gets_its_group(self):
        group = grp.getgrnam("daemon") if os.getuid() == 0 else grp.getgrgid(os.getgid())
        server = self.server(unixsocket="s", unixsocketgroup=group.gr_name)
        self.assertEqual(os.stat(f"{server.directory}/s").st_gid, group.gr_gid)
        with self.assertRaisesRegex(AssertionError, "unixsocketgroup: .*'nobodys': no such group"):
            self.server(unixsocket="s", unixsocketgroup="nobodys")

    @slow
    def test_a_manual_failover_ends_at_its_timeout(self):
        primary, replica = self.cluster(1, 1, cluster_manual_failover_timeout=200, cluster_node_timeout=10000).servers
        primary.freeze()
        replica.call("CLUSTER", "FAILOVER")
        until(lambda: "Manual failover timed out" in replica.log(), 4, "it gives up")
